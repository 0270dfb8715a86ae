"""Everything that the site sends to hokmd or receives from it."""

import json
import time
import urllib.error
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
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

    def token(self, user: str, name: str, traits: Mapping[str, object], hokm: object = None,
              paid_at: int | None = None) -> str:
        """Signs who a player is, with `picture`, `label` and `muted`. hokmd has the key in its `auth-keys-file`."""
        now = int(time.time())
        # By `iat`, hokmd tells the tokens before a ban from those after it, and the entries before a restore.
        claims = {"sub": user, "name": name, "aud": AUDIENCE, "iat": paid_at or now, "exp": now + TOKEN_SECONDS,
                  "hokm": hokm, **traits}
        return jwt.encode(claims, self.signing_key, algorithm="HS256", headers={"kid": KEY_ID})

    def order(self, match: str, users: list[str], target: int, stake: int) -> str:
        """Returns the match's room. After an OSError, call it again: the same ID and body give the same room."""
        order = {
            "seats": [{"user": user} for user in users] + [{"bot": "normal"}] * (4 - len(users)),
            "options": {"target": target},
            "join_within": "2m",
            # With a stake, a player who leaves must lose.
            "on_absence": "forfeit",
            "stake": f"{stake} coins",
            "ref": {"stake": stake},
        }
        return str(self._call("PUT", f"/v1/matches/{match}", order)["room"])

    def order_tie(self, match: str, users: list[str], target: int, title: str) -> str:
        """The same for a match of the cup, which others watch, and for which the next round waits."""
        order = {"seats": [{"user": user} for user in users], "options": {"target": target}, "title": title,
                 "join_within": "5m", "on_absence": "forfeit", "time_limit": "20m", "watchers": True, "hints": False}
        return str(self._call("PUT", f"/v1/matches/{match}", order)["room"])

    def match(self, match: str) -> Any:
        return self._call("GET", f"/v1/matches/{match}")

    def replay_key(self, match: str) -> str:
        """The key for a link with which any visitor can see the cards of a match that has ended."""
        return str(self._call("GET", f"/v1/matches/{match}/replay")["replay"])

    @staticmethod
    def duel(entry: str, target: int, stake: int) -> object:
        """The claim `hokm` for one match against a stranger. hokmd lets the entry pay for only one."""
        return {"pool": "duel", "entry": entry, "options": {"players": 2, "target": target}, "bots": False,
                "on_absence": "forfeit", "stake": f"{stake} coins", "hints": False, "title": "Duel"}

    def withdraw(self, entry: str) -> bool:
        """Ends an entry for which the site has no result. Returns False if a result will still have it."""
        try:
            return not self._call("DELETE", f"/v1/entries/{entry}")["used"]
        except urllib.error.HTTPError as error:
            # hokmd was restored from a backup, and sends no result for a match that it has lost.
            if error.code == HTTPStatus.CONFLICT:
                return True
            raise

    def remove(self, user: str) -> None:
        """Takes a user from all tables, and has the user's present tokens refused."""
        self._call("POST", "/v1/users/remove", {"user": user})

    def mute(self, user: str) -> None:
        """Silences a user at all tables, and with the user's present tokens."""
        self._call("POST", "/v1/users/mute", {"user": user})

    def record(self, match: str) -> Any:
        """Each move of a match that has ended, and when its players left and returned."""
        return self._call("GET", f"/v1/matches/{match}/record")

    def _call(self, method: str, path: str, body: object = None) -> Any:
        request = urllib.request.Request(
            self.admin_url + path, None if body is None else json.dumps(body).encode(), method=method,
            headers={"Authorization": f"Bearer {self.admin_token}", "Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=10) as answer:
            return json.load(answer)

    def event(self, body: bytes, headers: Mapping[str, str]) -> Any:
        """Parses a webhook's body. Raises WebhookVerificationError if its signature or its time is wrong."""
        return Webhook(self.webhook_secret).verify(body, dict(headers))
