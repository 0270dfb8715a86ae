"""A blocking WebSocket client. It sends each message with one write and nothing on its own, so that
equal calls cause equal work in the balancer."""

import contextlib
import socket
import ssl
import struct

from cluster.processes import PATIENCE_SECONDS, Failure

TEXT, PING, PONG = 0x81, 0x89, 0x8A
MASK = b"hokm"


class Client(contextlib.ExitStack):
    def __init__(self, scheme: str, port: int, path: str) -> None:
        super().__init__()
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if scheme == "wss":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            # Some systems prefer P-384, which is slow under valgrind.
            context.set_ecdh_curve("prime256v1")
            self.socket = context.wrap_socket(self.socket)
        self.enter_context(self.socket)
        self.input = self.enter_context(self.socket.makefile("rb"))
        self.socket.sendall(
            f"GET {path} HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n".encode())
        if b" 101 " not in (status := self.input.readline()):
            raise Failure(f"the upgrade of {path} was refused: {status!r}")
        while self.input.readline().strip():
            pass

    def send(self, payload: bytes, kind: int = TEXT) -> None:
        assert len(payload) < 126, "only short frames are supported"
        masked = bytes(byte ^ MASK[index % 4] for index, byte in enumerate(payload))
        self.socket.sendall(bytes([kind, 0x80 | len(payload)]) + MASK + masked)

    def receive(self) -> bytes:
        while len(header := self.input.read(2)) == 2:
            kind, length = header
            payload = self.input.read(struct.unpack(">H", self.input.read(2))[0] if length == 126 else length)
            if kind == TEXT:
                return payload
            if kind != PING:
                raise Failure(f"received the unexpected frame {header + payload!r}")
            self.send(payload, PONG)
        raise Failure("the balancer closed a connection")

    def echo(self) -> None:
        message = b"0123456789abcdef" * 4
        self.send(message)
        if (answer := self.receive()) != message:
            raise Failure(f"received the wrong echo {answer!r}")
