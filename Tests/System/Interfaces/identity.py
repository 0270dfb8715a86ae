"""Tokens from PyJWT at a node's player port."""

import asyncio
import json
import re
import subprocess
import time

import jwt
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from site_node import SiteNode, site_node

from support.paths import BINARY
from support.player import Player
from support.tokens import Signer, write_keys

CLAIMS = {"iss": "site", "aud": "hokm"}
sent: list[str] = []


async def enter(node: SiteNode, token: str | None) -> str:
    """The player's name at a new table, or the code of the refusal."""
    sent.extend([token] if token else [])
    async with Player(node.play_url) as player:
        reply = await player.ask("create", **({"auth": token} if token else {"name": "Guest"}))
        return reply.get("code") or reply["state"]["seats"][0]["name"]


async def each_algorithm_admits_its_user(node: SiteNode) -> None:
    for algorithm, signer in node.signers.items():
        assert await enter(node, signer.token(algorithm, name="<b>مینا</b>", **CLAIMS)) == "<b>مینا</b>", algorithm
    largest = node.signers["HS256"].token("u", name="Large", more="x" * 5970, **CLAIMS)
    assert 8140 < len(largest) <= 8192 and await enter(node, largest) == "Large"


async def each_refusal_has_its_code_and_is_counted(node: SiteNode) -> None:
    signer, now = node.signers["ES256"], int(time.time())
    tokens = {
        "required": None,
        "malformed": "no.token",
        "algorithm": jwt.encode({"sub": "u", "exp": now + 60, **CLAIMS}, None, "none"),
        "unknown_key": Signer("ES256", "foreign").token("u", **CLAIMS),
        "signature": Signer("ES256").token("u", **CLAIMS),
        "issuer": signer.token("u", iss="other", aud="hokm"),
        "audience": signer.token("u", iss="site"),
        "no_expiry": signer.token("u", exp=now * 1000, **CLAIMS),
        "expired": signer.token("u", exp=now - 61, **CLAIMS),
        "not_yet_valid": signer.token("u", nbf=now + 600, **CLAIMS),
        "no_subject": signer.token("", **CLAIMS),
        "claims": signer.token("u", hokm={"rating": "high"}, **CLAIMS),
    }
    for reason, token in tokens.items():
        assert await enter(node, token) == f"auth_{reason}", reason
        assert node.metric(f'hokmd_auth_refusals_total{{reason="{reason}"}}') == 1, reason


async def a_refused_file_leaves_the_last_keys_and_a_valid_one_replaces_them(node: SiteNode) -> None:
    def alarm() -> str:
        return "".join(each["text"] for each in node.get("/v1/status")["alarms"] if each["name"] == "auth_keys_refused")

    def run(*command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([BINARY, *command, "--auth", "required", "--auth-keys-file", node.keys_file, *(
            f"--{port}=127.0.0.1:0" for port in node.ports), "--key-file", "cluster.key"],
            cwd=node.folder, capture_output=True, text=True, timeout=node.patience)

    assert node.process
    old, new = node.signers["HS256"].token("u", name="Old", **CLAIMS), Signer("EdDSA", "next")
    node.keys_file.chmod(0o644)
    node.process.wait_until("the alarm names the cause", lambda: "others may read" in alarm())
    assert await enter(node, old) == "Old"
    node.keys_file.write_text(json.dumps({"keys": [{"kty": "oct", "k": "c2hvcnQ"}]}))
    check, start = run("check"), run()
    assert check.returncode == 1 and "key 1: the secret has 5 bytes" in check.stdout, check
    assert start.returncode == 78 and "key 1: the secret has 5 bytes" in start.stderr, start

    write_keys(node.keys_file, [new])
    node.keys_file.chmod(0o644)
    node.process.wait_until("the alarm ends", lambda: not alarm())
    node.process.wait_until("it has the new key", lambda: re.search(r'keys="?EdDSA"?\s', node.text()))
    assert await enter(node, old) == "auth_unknown_key"
    assert await enter(node, new.token("u", name="New", **CLAIMS)) == "New"


async def keys_may_be_pem(node: SiteNode) -> None:
    assert node.process
    signers = [node.signers[algorithm] for algorithm in ("EdDSA", "ES256", "RS256", "PS256")]
    forms = [PublicFormat.SubjectPublicKeyInfo] * 3 + [PublicFormat.PKCS1]
    pairs = zip(signers, forms, strict=True)
    pem = b"".join(signer.key.public_key().public_bytes(Encoding.PEM, form) for signer, form in pairs)
    node.keys_file.write_bytes(pem.replace(b"\n", b"\r\n"))
    node.process.wait_until("it has the keys", lambda: 'keys="EdDSA, ES256, RS256, RS256"' in node.text())
    for signer in signers:
        assert await enter(node, signer.token("u", name="PEM", **CLAIMS)) == "PEM", signer.algorithm


async def main() -> None:
    with site_node("--auth", "required", "--auth-issuer", "site", "--auth-audience", "hokm",
                   "--log-level", "trace") as node:
        await each_algorithm_admits_its_user(node)
        await each_refusal_has_its_code_and_is_counted(node)
        await a_refused_file_leaves_the_last_keys_and_a_valid_one_replaces_them(node)
        await keys_may_be_pem(node)
        log = node.text()
        assert not [part for token in sent for part in token.split(".") if len(part) > 20 and part in log]
    print(f"identity: {len(sent)} tokens had the expected outcome")


asyncio.run(main())
