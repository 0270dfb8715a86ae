"""A TCP relay between the browser and the server. It counts requests and bytes, and can answer in the
server's place. Its port is a new origin, so the browser starts with empty caches."""

import contextlib
import re
import select
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator
from urllib.parse import urlsplit

# Answers that are no HTTP response: close the connection, or leave the request unanswered.
CLOSE, SILENCE = b"close", b""


def response(status: str, html: str = "") -> bytes:
    return (f"HTTP/1.1 {status}\r\nContent-Type: text/html\r\nCache-Control: no-cache\r\n"
            f"Content-Length: {len(html)}\r\n\r\n{html}").encode()


class Relay(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, url: str) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.target = urlsplit(url)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        # Gets the connections that the target refuses.
        self.second_port = self.target.port
        self.paths: list[str] = []
        self.bytes = 0
        # Returns the answer for a path, or None to forward the request.
        self.answer: Callable[[str], bytes | None] = lambda path: None
        # While this is cleared, no byte passes and no connection closes, as if the browser's machine slept.
        self.awake = threading.Event()
        self.awake.set()

    def reset_counts(self) -> None:
        self.paths, self.bytes = [], 0

    def finish_request(self, browser: socket.socket, address: object) -> None:
        ends = [browser]
        with contextlib.suppress(OSError), socket.socket() as server:
            while True:
                source = select.select(ends, [], [])[0][0]
                self.awake.wait()
                if not (data := source.recv(65536)):
                    return
                if source is server:
                    self.bytes += len(data)
                    browser.sendall(data)
                elif (answer := self.intercept(data)) is None:
                    if server not in ends:
                        if server.connect_ex((self.target.hostname, self.target.port)):
                            server.connect((self.target.hostname, self.second_port))
                        ends.append(server)
                    server.sendall(data)
                elif answer == CLOSE:
                    return
                else:
                    browser.sendall(answer)

    def intercept(self, data: bytes) -> bytes | None:
        request = re.match(rb"GET (/[^ ?]*)", data)
        if not request:
            return None
        self.paths.append(request[1].decode())
        return self.answer(request[1].decode())


@contextlib.contextmanager
def relay_to(url: str) -> Iterator[Relay]:
    with Relay(url) as relay:
        threading.Thread(target=relay.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield relay
        finally:
            relay.shutdown()
