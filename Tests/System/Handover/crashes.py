"""Kills or stops either process of a handover at each of its messages."""

import os
import pathlib
import re
import signal
import socket

from balancers import exit_code, upgrade
from single import Single
from support.waiting import PATIENCE, wait
from support.wire import BINARY, Client

# The kinds of the messages are numbered in the order of docs/decisions/network.md#handover.
HELLO, PLAYERS, COMMIT, PROMOTE, RUNNING = 1, 6, 9, 10, 11


class Faulty(Single):
    """A balancer under a service manager, with one client. Its next process runs through the program `faulty`."""

    def __init__(self, program: str, folder: str) -> None:
        self.program, self.link = program, f"{folder}/faulty-{os.urandom(6).hex()}"
        self.manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.manager.bind(f"{self.link}.manager")
        os.symlink(program, self.link)
        super().__init__(self.link, folder, ["env", f"NOTIFY_SOCKET={self.link}.manager"])
        self.client = Client(self.ports["players"], None, "/v1/echo")
        os.unlink(self.link)
        os.symlink(pathlib.Path(__file__).with_name("faulty"), self.link)

    def upgrade(self, kind: int, number: int = signal.SIGKILL, hits_old: bool = False) -> tuple[str, int]:
        """Returns the text of the command, which must fail, and the ID of the new process."""
        target = [self.process.pid] if hits_old else []
        pathlib.Path(f"{self.link}.fault").write_text("\n".join(map(str, [self.program, kind, int(number), *target])))
        self.drain_manager()
        seconds = 3 if number == signal.SIGSTOP else PATIENCE
        code, text = upgrade(self.program, "--pid", self.process.pid, "--timeout", f"{seconds}s")
        assert code == 1, text
        return text, int(re.findall(r"handing over pid=(\d+)", self.log.read_text())[-1])

    def drain_manager(self) -> None:
        """The queue of a datagram socket is short."""
        try:
            while self.manager.recv(4096, socket.MSG_DONTWAIT):
                pass
        except BlockingIOError:
            pass

    def expect_echo(self) -> None:
        self.client.echo(b"still here", BINARY)


def check_crashes(program: str, folder: str, is_full: bool) -> str:
    """Afterwards exactly one process serves, or all have ended with a failure, after which systemd restarts."""
    old = Faulty(program, folder)
    # The other checks kill the new process at its own messages.
    for kind in (2, 4, 7):
        text, _ = old.upgrade(kind)
        assert "goes on" in text, text
        old.expect_echo()
    old.process.kill()

    late = [(kind, signal.SIGKILL) for kind in (COMMIT, PROMOTE, RUNNING)] + [(RUNNING, signal.SIGSTOP)]
    for kind, number in late if is_full else late[:-1]:
        old = Faulty(program, folder)
        text, new = old.upgrade(kind, number)
        assert "took over, but" in text and old.process.wait(PATIENCE) == 1, text + old.log.read_text()
        assert exit_code(new) == signal.SIGKILL

    for kind in sorted(set(range(HELLO, RUNNING + 1)) - {PLAYERS}) if is_full else (COMMIT, PROMOTE):
        old = Faulty(program, folder)
        _, new = old.upgrade(kind, hits_old=True)
        if kind <= COMMIT:
            assert exit_code(new) == 1
        else:
            wait("the new process has taken over", lambda node=old: "took over" in node.log.read_text())
            Client(old.ports["players"], None, "/v1/echo").echo()
            os.kill(new, signal.SIGKILL)
    return "after a crash of either process, one process serves or the service fails"
