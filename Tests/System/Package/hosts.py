"""A machine of a cluster with a firewall, as a site and an operator reach it."""

import contextlib
import ctypes
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from machine import CLONE_NEWNET
from network import boot, follow, ip
from support.admin import Admin

RULES = Path(__file__).resolve().parents[3] / "packaging/examples/hokmd.nft"
TOKEN = "token-of-the-site-and-its-operator"


def enter(namespace: int) -> None:
    assert ctypes.CDLL(None, use_errno=True).setns(namespace, CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())


class Host(Admin):
    """A fresh Debian. `name` is that of its node, which a restore may change."""

    def __init__(self, stack: contextlib.ExitStack, template: str, name: str, host: str, package: str) -> None:
        super().__init__("127.0.0.1:7801", TOKEN, patience=10)
        self.name, self.host, self.cable, self.root = name, host, name, Path(f"{template}-{name}")
        subprocess.run(["cp", "-a", template, self.root], check=True)
        self.machine = boot(stack, str(self.root), name, host, package)
        self.run = self.machine.run
        self._network = os.open(f"/proc/{self.machine.leader}/ns/net", os.O_RDONLY)
        stack.callback(os.close, self._network)
        # The shipped rules, with all other ports closed.
        rules = RULES.read_text().replace("10.0.0.0/24", "10.77.0.0/24").replace("policy accept", "policy drop")
        subprocess.run(["nsenter", "-t", self.machine.leader, "-n", "nft", "-f", "-"], input=rules, text=True,
                       check=True)

    def follow(self, page: str, name: str, fails: bool = False) -> str:
        return follow(self.machine, page, name, fails)

    def address(self, _: str) -> str:
        return f"{self.host}:8080"

    def request(self, path: str, body: object = None, method: str | None = None) -> tuple[int, str]:
        with self._on_machine():
            answer: tuple[int, str] = super().request(path, body, method)
            return answer

    @contextlib.contextmanager
    def _on_machine(self) -> Iterator[None]:
        """The admin port is on loopback. A namespace applies to one thread."""
        with open("/proc/thread-self/ns/net", "rb") as own:
            enter(self._network)
            try:
                yield
            finally:
                enter(own.fileno())

    def add_secret(self, path: str, text: str) -> None:
        self.run("install", "-m", "640", "-g", "hokmd", "/dev/stdin", path, text=text)

    def lose(self) -> None:
        """The machine falls silent, and its disk is gone."""
        ip(f"link delete {self.cable}")
        os.kill(int(self.machine.leader), signal.SIGKILL)
        self.machine.container.wait()
        self.machine.leader = None
        shutil.rmtree(self.root)
