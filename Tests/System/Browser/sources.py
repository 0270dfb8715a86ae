"""Serves the client's files from the source tree in front of a server, so that a change needs no build."""

import mimetypes
import threading

from relay import Relay
from support.paths import ROOT

CLIENT = ROOT / "Sources" / "hokmd" / "WebClient"


def source_file(path: str) -> bytes | None:
    file = (CLIENT / (path.removeprefix("/hokm").lstrip("/") or "index.html")).resolve()
    if not file.is_relative_to(CLIENT) or not file.is_file():
        return None
    body = file.read_bytes()
    return (f"HTTP/1.1 200 OK\r\nContent-Type: {mimetypes.guess_type(file)[0]}\r\nCache-Control: max-age=600\r\n"
            f"Content-Length: {len(body)}\r\n\r\n").encode() + body


def serve_sources(url: str) -> str:
    """Returns the URL that replaces the server's `url` until this program ends."""
    relay = Relay(url)
    relay.answer = source_file
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    return relay.url
