"""An HTTP proxy in front of one admin port. It can change answers, and serve the page from its sources."""

import contextlib
import http.client
import json
import mimetypes
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from cluster import PATIENCE
from support.paths import ROOT

SOURCES = ROOT / "Sources" / "hokmd" / "Dashboard"
Change = Callable[[str, Any], Any]


def embedded_files() -> list[str]:
    return sorted(str(file.relative_to(SOURCES)) for file in SOURCES.rglob("[!.]*") if file.is_file())


class Proxy(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, admin: str, change: Change = lambda _, answer: answer, serves_sources: bool = False) -> None:
        """`change` gets the path and the JSON of each answer."""
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.admin, self.change, self.serves_sources = admin, change, serves_sources
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Forwarder(BaseHTTPRequestHandler):
    server: Proxy

    def do_GET(self) -> None:
        # The node or the tab may be gone.
        with contextlib.suppress(OSError):
            status, headers, body = self.source() or self.forward()
            self.send_response(status)
            for name, value in (headers | {"Content-Length": str(len(body))}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

    do_POST = do_GET

    def source(self) -> tuple[int, dict[str, str], bytes] | None:
        name = self.path[1:] or "dashboard.html"
        if self.server.serves_sources and name in embedded_files():
            return 200, {"Content-Type": mimetypes.guess_type(name)[0]}, (SOURCES / name).read_bytes()
        return None

    def forward(self) -> tuple[int, dict[str, str], bytes]:
        # Only the proxy's own address is replaced, so the node still refuses other hosts and origins.
        own = self.server.url.removeprefix("http://")
        headers = {name: value.replace(own, self.server.admin) for name, value in self.headers.items()}
        with contextlib.closing(http.client.HTTPConnection(self.server.admin, timeout=PATIENCE)) as node:
            node.request(self.command, self.path, self.rfile.read(int(headers.get("Content-Length", 0))) or None, headers)
            answer = node.getresponse()
            body = answer.read()
        if self.path.startswith("/v1/"):
            body = json.dumps(self.server.change(self.path.split("?")[0], json.loads(body))).encode()
        return answer.status, dict(answer.headers), body

    def log_message(self, *_: object) -> None:
        pass
