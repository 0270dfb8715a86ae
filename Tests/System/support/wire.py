"""A blocking WebSocket client for tests that control single bytes.

It can stop in the middle of a frame or a TLS record. It sends each message with one write, and nothing on its
own but the pong for a ping that it reads, so equal calls cause equal work in the balancer.
"""

import contextlib
import json
import os
import socket
import ssl
import struct
from collections.abc import Callable
from typing import Any, Self

from support.waiting import PATIENCE, Failure

Message = dict[str, Any]
TEXT, BINARY, CLOSE, PING, PONG = 1, 2, 8, 9, 10


class Closed(Failure):
    def __init__(self, code: int | None) -> None:
        super().__init__(f"the balancer closed a connection, with the close code {code}")
        self.code = code


def frame(opcode: int, payload: bytes) -> bytes:
    key = os.urandom(4)
    size = bytes([0x80 | len(payload)]) if len(payload) < 126 else struct.pack(">BH", 0xFE, len(payload))
    mask = int.from_bytes((key * (len(payload) // 4 + 1))[:len(payload)])
    return bytes([0x80 | opcode]) + size + key + (int.from_bytes(payload) ^ mask).to_bytes(len(payload))


class Client:
    """A connection on loopback. `seen` has every message of the game that it has read."""

    def __init__(self, port: int, context: ssl.SSLContext | None, path: str | None = "/v1/play",
                 session: ssl.SSLSession | None = None, patience: float = PATIENCE) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), patience)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.tls = context and context.wrap_bio(
            self.incoming, self.outgoing, server_hostname="127.0.0.1", session=session)
        self.seen: list[Message] = []
        self.number = 0
        if self.tls:
            self.pump(self.tls.do_handshake)
        if path:
            self.open(path)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.socket.close()

    def open(self, path: str) -> None:
        self.write(f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                   f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n\r\n".encode())
        self.expect_status(101)

    def expect_status(self, status: int) -> None:
        head = b""
        while not head.endswith(b"\r\n\r\n"):
            head += self.read(1)
        assert head.startswith(b"HTTP/1.1 %d" % status), head

    def pump(self, call: Callable[..., Any], *arguments: int) -> Any:
        while True:
            with contextlib.suppress(ssl.SSLWantReadError):
                return call(*arguments)
            if self.outgoing.pending:
                self.socket.sendall(self.outgoing.read())
            if not self.incoming.write(self.socket.recv(1 << 16)):
                raise Closed(None)

    def seal(self, data: bytes) -> bytes:
        """The bytes as they go on the wire."""
        if not self.tls:
            return data
        self.tls.write(data)
        return self.outgoing.read()

    def write(self, data: bytes) -> None:
        self.socket.sendall(self.seal(data))

    def read(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            part = self.pump(self.tls.read, count - len(data)) if self.tls else self.socket.recv(count - len(data))
            if not part:
                raise Closed(None)
            data += part
        return data

    def payload(self, answers_pings: bool = True, opcode: int | None = None) -> bytes:
        """The payload of the next frame that is no ping. With `opcode`, it must be a whole message of that kind."""
        while True:
            first, size = self.read(2)
            data = self.read(int.from_bytes(self.read(2)) if size == 126 else size)
            if first & 15 == CLOSE:
                self.socket.close()
                raise Closed(int.from_bytes(data[:2]))
            if first & 15 != PING:
                assert opcode is None or first == 0x80 | opcode, f"unexpected frame {first:#x}: {data!r}"
                return data
            if answers_pings:
                self.write(frame(PONG, data))

    def echo(self, message: bytes = b"0123456789abcdef" * 4, opcode: int = TEXT) -> None:
        """Expects the message back from /v1/echo."""
        self.write(frame(opcode, message))
        answer = self.payload(opcode=opcode)
        assert answer == message, f"wrong echo {answer!r}"

    def until(self, is_wanted: Callable[[Message], bool]) -> Message:
        while True:
            self.seen.append(json.loads(self.payload()))
            if is_wanted(self.seen[-1]):
                return self.seen[-1]

    def request(self, kind: str, **fields: Any) -> bytes:
        self.number += 1
        return frame(TEXT, json.dumps({"type": kind, "id": self.number, **fields}).encode())

    def answer(self) -> Message:
        reply = self.until(lambda message: message.get("re") == self.number)
        assert reply["type"] != "error", reply
        return reply

    def ask(self, kind: str, **fields: Any) -> Message:
        self.write(self.request(kind, **fields))
        return self.answer()

    def close_code(self) -> int | None:
        try:
            while True:
                self.payload()
        except Closed as closed:
            return closed.code
