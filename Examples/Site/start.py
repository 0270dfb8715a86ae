"""Starts the site and one node of hokmd on this machine. README.md has the variables for Telegram."""

import argparse
import base64
import json
import os
import re
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import waitress

from hokmd import AUDIENCE, KEY_ID, Hokmd
from league import League
from web import TELEGRAM_ORIGIN, create_site


def kept(path: Path, text: str) -> str:
    """Returns the file's content, which is `text` at the first start."""
    if not path.exists():
        path.write_text(text)
    return path.read_text()


def ports(node: subprocess.Popen[bytes], log: Path) -> tuple[str, str]:
    """Waits until the node has logged its addresses for players and for the site."""
    while node.poll() is None:
        found = dict(re.findall(r" (players|admin)=(127\.0\.0\.1:\d+)", log.read_text()))
        if len(found) == 2:
            return found["players"], found["admin"]
        time.sleep(0.05)
    sys.exit(f"hokmd has ended:\n{log.read_text()}")


def brand(state: Path, origin: str) -> Path:
    folder = Path(shutil.copytree(Path(__file__).parent / "static/brand", state / "brand", dirs_exist_ok=True))
    file = folder / "brand.json"
    settings = json.loads(file.read_text()) | {"home": f"{origin}/cup"}
    # A link to hokmd's page would bring an invited friend there without a token, so invitations open the mini app.
    if link := os.environ.get("TELEGRAM_APP_LINK"):
        settings["invitation"] = link + "?startapp={table}"
    file.write_text(json.dumps(settings))
    return folder


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hokmd", default="hokmd", help="the program")
    parser.add_argument("--state", type=Path, default=Path("state"), help="the folder for secrets, games and coins")
    parser.add_argument("--port", type=int, default=8000, help="the site's port; 0 takes a free one")
    parser.add_argument("--game-port", type=int, default=0, help="hokmd's port for players; 0 takes a free one")
    parser.add_argument("--target", type=int, default=1, help="the points that win a match")
    parser.add_argument("flags", nargs="*", help="further flags of hokmd, after --")
    arguments = parser.parse_args()
    state: Path = arguments.state

    try:
        listener = socket.create_server(("127.0.0.1", arguments.port))
    except OSError as error:
        sys.exit(f"{error.strerror}: choose another --port")
    origin = f"http://127.0.0.1:{listener.getsockname()[1]}"

    os.umask(0o077)
    state.mkdir(parents=True, exist_ok=True)
    key = {"kty": "oct", "alg": "HS256", "kid": KEY_ID, "k": secrets.token_urlsafe(48)}
    [key] = json.loads(kept(state / "keys.json", json.dumps({"keys": [key]})))["keys"]
    webhook_secret = kept(state / "webhook.secret", f"whsec_{base64.b64encode(secrets.token_bytes(32)).decode()}")
    tokens = kept(state / "admin.tokens", f"league:site:{secrets.token_hex()}\nyou:operate:{secrets.token_hex()}\n")
    cookie_key = kept(state / "cookie.key", secrets.token_hex())
    referee_password = kept(state / "referee.password", secrets.token_urlsafe())
    bot_token = os.environ.get("TELEGRAM_BOT_TOKEN")

    options = {
        "auth": "required", "auth-keys-file": state / "keys.json", "auth-audience": AUDIENCE,
        "admin-token-file": state / "admin.tokens", "state-dir": state / "hokmd",
        "webhook-url": f"{origin}/webhook", "webhook-secret-file": state / "webhook.secret",
        "webhook-events": "match.ended,player.reported", "picture-origin": origin,
        "embed-origin": f"{origin},{TELEGRAM_ORIGIN}" if bot_token else origin,
        "base-path": "/hokm", "brand-dir": brand(state, origin),
        # One process is enough here, so the scaler launches no servers.
        "name": "league", "dry-run": "true",
        "players": f"127.0.0.1:{arguments.game_port}", **dict.fromkeys(["admin", "gossip", "link"], "127.0.0.1:0"),
    }
    flags = [f"--{name}={value}" for name, value in options.items()] + arguments.flags
    with open(state / "hokmd.log", "w") as log:
        # setpriv ends the node even if this process is killed. Its own session keeps Ctrl-C from reaching it twice.
        node = subprocess.Popen(["setpriv", "--pdeathsig", "TERM", arguments.hokmd, *flags],
                                stdout=log, stderr=log, start_new_session=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    try:
        players, admin = ports(node, state / "hokmd.log")
        hokmd = Hokmd(page_url=f"http://{players}/hokm", admin_url=f"http://{admin}", admin_token=tokens.split()[0],
                      signing_key=base64.urlsafe_b64decode(key["k"]), webhook_secret=webhook_secret)
        league = League(state / "league.db", arguments.target)
        site = create_site(league, hokmd, cookie_key, referee_password, bot_token)
        print(f"site ready: url={origin} game={hokmd.page_url} admin={admin} state={state}", flush=True)
        waitress.serve(site, sockets=[listener])
    finally:
        node.terminate()
        node.wait()


if __name__ == "__main__":
    main()
