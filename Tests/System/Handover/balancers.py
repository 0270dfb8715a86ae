"""Balancers whose process changes, and the command that changes it."""

import contextlib
import ctypes
import os
import pathlib
import re
import signal
import ssl
import subprocess
from collections.abc import Iterator
from typing import Any

from support.nodes import Node
from support.waiting import PATIENCE, wait
from support.wire import Client

PR_SET_CHILD_SUBREAPER = 36


@contextlib.contextmanager
def owning_successors() -> Iterator[None]:
    """Makes this process the parent of orphaned successors, and ends all its later children afterwards."""
    listing = pathlib.Path(f"/proc/self/task/{os.getpid()}/children")
    earlier = set(listing.read_text().split())
    assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    try:
        yield
    finally:
        while children := set(listing.read_text().split()) - earlier:
            for child in children:
                os.kill(int(child), signal.SIGKILL)
                os.waitpid(int(child), 0)


def exit_code(pid: int) -> int:
    """Waits for the end of a child process."""
    return wait(f"process {pid} ends", lambda: os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT)).si_status


def upgrade(program: str, *flags: object) -> tuple[int, str]:
    done = subprocess.run([program, "upgrade", *map(str, flags)], text=True, check=False, timeout=3 * PATIENCE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


class Balancer(Node):
    """A balancer with TLS. It is started through a symbolic link, which `install` changes."""

    def __init__(self, folder: str, name: str, seed: Node) -> None:
        self.configuration = pathlib.Path(f"{folder}/{name}.yaml")
        self.link, self.audit = f"{folder}/{name}-program", f"{folder}/{name}.audit"
        super().__init__(folder, name, "balancer", seed, [
            "--config", str(self.configuration), "--audit-log", self.audit, "--echo",
            "--tls-cert", f"{folder}/cert.pem", "--tls-key", f"{folder}/key.pem"])

    def start(self, binary: str) -> None:
        self.program = binary
        self.install(binary)
        self.configuration.touch()
        super().start(self.link)
        self.pid = self.process.pid
        self.tls = ssl.create_default_context(cafile=f"{self.folder}/cert.pem")

    def install(self, program: str) -> None:
        os.symlink(program, f"{self.link}.new")
        os.rename(f"{self.link}.new", self.link)

    def connect(self, **options: Any) -> Client:
        return Client(self.ports["players"], self.tls, **options)

    def upgrade(self) -> None:
        """Returns once the old process has ended."""
        code, text = upgrade(self.program, "--pid", self.pid, "--timeout", f"{PATIENCE}s")
        found = re.search(r"as process (\d+): ", text)
        assert code == 0 and found, text
        assert exit_code(self.pid) == 0
        self.pid = int(found[1])

    def stop(self) -> None:
        os.kill(self.pid, signal.SIGTERM)
        assert exit_code(self.pid) == 0

    def fail_upgrade(self, reason: str, seconds: int = PATIENCE) -> None:
        code, text = upgrade(self.program, "--pid", self.pid, "--timeout", f"{seconds}s")
        assert code == 1 and f"process {self.pid} goes on" in text and reason in text, text
        wait("the admin port answers again", self.is_ready)
