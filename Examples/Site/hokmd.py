"""Everything that the site sends to hokmd or receives from it."""

import json
import time
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import jwt
from standardwebhooks import Webhook

KEY_ID = "site-1"
AUDIENCE = "hokmd"
# hokmd checks a token only when its user joins, so a match may last much longer.
TOKEN_SECONDS = 600


@dataclass(frozen=True, repr=False)
class Hokmd:
    page_url: str
    admin_url: str
    admin_token: str
    signing_key: bytes
    webhook_secret: str

    def token(self, user: str, name: str) -> str:
        """Signs who a player is. hokmd has the same key in its `auth-keys-file`."""
        claims = {"sub": user, "name": name, "aud": AUDIENCE, "exp": int(time.time()) + TOKEN_SECONDS}
        return jwt.encode(claims, self.signing_key, algorithm="HS256", headers={"kid": KEY_ID})

    def order(self, match: str, users: list[str], target: int, stake: int) -> str:
        """Returns the match's room. After an OSError, call it again: the same ID and body give the same room."""
        order = {
            "seats": [{"user": user} for user in users] + [{"bot": "normal"}] * (4 - len(users)),
            "options": {"target": target},
            "join_within": "2m",
            # With a stake, a player who leaves must lose.
            "on_absence": "forfeit",
            "ref": {"stake": stake},
        }
        request = urllib.request.Request(
            f"{self.admin_url}/v1/matches/{match}", json.dumps(order).encode(), method="PUT",
            headers={"Authorization": f"Bearer {self.admin_token}", "Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=10) as answer:
            return str(json.load(answer)["room"])

    def event(self, body: bytes, headers: Mapping[str, str]) -> Any:
        """Parses a webhook's body. Raises WebhookVerificationError if its signature or its time is wrong."""
        return Webhook(self.webhook_secret).verify(body, dict(headers))
