"""Stands in for a later release that has no protocol version in common with today's.

It implements only the formats that never change: the version notice of gossip, and the hello of links.
"""

import base64
import contextlib
import ctypes
import hashlib
import os
import socket
import socketserver
import struct
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

from support.waiting import PATIENCE

CLUSTER = b"hokm"
SODIUM = ctypes.CDLL("libsodium.so.23")


def text(value: bytes) -> bytes:
    return bytes([len(value)]) + value


def notice(oldest: int, newest: int, node: str, release: str) -> bytes:
    return struct.pack("<HH", oldest, newest) + text(node.encode()) + text(release.encode())


def request(port: int, packet: bytes) -> bytes:
    """Sends a packet to a gossip port by TCP. The answer is empty if the node sends none."""
    with socket.create_connection(("127.0.0.1", port), PATIENCE) as stream:
        stream.sendall(struct.pack(">I", len(packet)) + packet)
        return stream.makefile("rb").read()[4:]


class FutureNode:
    """The node `f1` of hokmd 9.0.0, with the versions 7 and 8 of both protocols."""

    NOTICE = notice(7, 8, "f1", "9.0.0") + b"a later field"

    def __init__(self, key_file: str) -> None:
        self.key = base64.b64decode(Path(key_file).read_bytes().split()[-1])
        self.key_id = hashlib.blake2b(self.key, digest_size=32).digest()[:4]

    def seal(self, plain: bytes, version: int = 0, like: bytes = b"") -> bytes:
        """With `like`, the header and the nonce are those of that packet."""
        start = like[:55] or b"Hk" + bytes([version]) + self.key_id[::-1] + bytes(24) + os.urandom(24)
        associated = start[:31] + CLUSTER
        sealed = ctypes.create_string_buffer(len(plain) + 16)
        SODIUM.crypto_aead_xchacha20poly1305_ietf_encrypt(
            sealed, None, plain, ctypes.c_uint64(len(plain)), associated, ctypes.c_uint64(len(associated)),
            None, start[31:], self.key)
        return start + sealed.raw

    @contextlib.contextmanager
    def seed(self) -> Iterator[int]:
        """Listens on a gossip port, and answers nothing but notices."""
        answer = self.seal(self.NOTICE)

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                if self.rfile.read(int.from_bytes(self.rfile.read(4), "big")).startswith(b"Hk\0"):
                    self.wfile.write(struct.pack(">I", len(answer)) + answer)

        with socketserver.TCPServer(("127.0.0.1", 0), Handler) as server:
            threading.Thread(target=server.serve_forever, args=[0.05]).start()
            try:
                yield server.server_address[1]
            finally:
                server.shutdown()

    def dial(self, address: str, name: str) -> None:
        """Sends the hello of the member `name` to a link port, and waits until the link is closed."""
        # This is libsodium's crypto_kdf.
        secret = hashlib.blake2b(key=self.key, digest_size=32, salt=struct.pack("<Q", 1), person=b"hokmdLnk")
        hello = b"HKLK" + struct.pack("<HH", 7, 8) + text(CLUSTER) + text(name.encode()) + bytes(19)
        subprocess.run(
            ["openssl", "s_client", "-quiet", "-connect", address, "-tls1_3", "-psk", secret.hexdigest(),
             "-psk_identity", f"hokmd-link-1/{self.key_id.hex()}"],
            input=struct.pack("<IB", len(hello), 0) + hello, capture_output=True, timeout=PATIENCE, check=False)
