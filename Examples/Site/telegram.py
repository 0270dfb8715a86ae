"""Checks the `initData` that Telegram passes to a mini app. That needs no request to Telegram.

https://core.telegram.org/bots/webapps#validating-data-received-via-the-mini-app
"""

import hmac
import json
import time
from urllib.parse import parse_qsl

# Stolen data would otherwise be a password for ever.
AGE_SECONDS_MAX = 3600
AGE_WITH_TICKET_SECONDS_MAX = 86_400


def ticket(init_data: str, bot_token: str) -> str:
    """Proves that the page has shown this data while it was fresh."""
    return hmac.digest(bot_token.encode(), b"ticket " + init_data.encode(), "sha256").hex()


def invited_room(init_data: str) -> str | None:
    """Telegram passes on the `startapp` of an invitation's link."""
    return dict(parse_qsl(init_data)).get("start_param")


def verified_user(init_data: str, bot_token: str, shown_ticket: str = "") -> tuple[str, str] | None:
    """Returns the user's ID and name, or None if the data is forged, old or without a user."""
    fields = dict(parse_qsl(init_data, keep_blank_values=True))
    received = fields.pop("hash", "")
    signed = "\n".join(f"{name}={value}" for name, value in sorted(fields.items()))
    key = hmac.digest(b"WebAppData", bot_token.encode(), "sha256")
    if not hmac.compare_digest(received.encode(), hmac.digest(key, signed.encode(), "sha256").hex().encode()):
        return None
    has_ticket = hmac.compare_digest(shown_ticket.encode(), ticket(init_data, bot_token).encode())
    age_max = AGE_WITH_TICKET_SECONDS_MAX if has_ticket else AGE_SECONDS_MAX
    if time.time() - int(fields["auth_date"]) > age_max or "user" not in fields:
        return None
    user = json.loads(fields["user"])
    return f"telegram:{user['id']}", user["first_name"]
