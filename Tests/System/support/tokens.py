"""A site's keys and its players' tokens, from PyJWT."""

import json
import secrets
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from support.keys import write_secret

GENERATORS = {
    "HS256": lambda: secrets.token_bytes(32),
    "HS512": lambda: secrets.token_bytes(64),
    "EdDSA": ed25519.Ed25519PrivateKey.generate,
    "ES256": lambda: ec.generate_private_key(ec.SECP256R1()),
    "RS256": lambda: rsa.generate_private_key(65537, 2048),
    "PS256": lambda: rsa.generate_private_key(65537, 2048),
}


class Signer:
    """A new key. Its `kid` is the name of its algorithm, unless `kid` gives another."""

    def __init__(self, algorithm: str, kid: str | None = None) -> None:
        self.algorithm, self.kid, self.key = algorithm, kid or algorithm, GENERATORS[algorithm]()

    def jwk(self) -> dict[str, Any]:
        public = self.key if isinstance(self.key, bytes) else self.key.public_key()
        return {**json.loads(jwt.get_algorithm_by_name(self.algorithm).to_jwk(public)), "kid": self.kid}

    def token(self, user: str, **claims: Any) -> str:
        """Valid for an hour, unless `claims` has `exp`."""
        claims = {"sub": user, "exp": int(time.time()) + 3600, **claims}
        return jwt.encode(claims, self.key, self.algorithm, {"kid": self.kid})


def write_keys(path: Path, signers: Iterable[Signer]) -> None:
    """Replaces the file in one step, so that a node never reads a part of it."""
    draft = path.with_suffix(".new")
    write_secret(draft, json.dumps({"keys": [signer.jwk() for signer in signers]}))
    draft.replace(path)
