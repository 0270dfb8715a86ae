"""Counts the instructions, allocations and wake-ups of running processes with callgrind."""

import contextlib
import re
import socket
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster.processes import PATIENCE_SECONDS, Failure, Process, Workspace, find_program

ALLOCATOR_CALLS = re.compile(
    r"^cfn=(?:malloc|calloc|realloc|memalign|posix_memalign|aligned_alloc)(?:'\d+)?\ncalls=(\d+)", re.MULTILINE)
# A thread that has waited in one of these wakes up.
WAITING_CALLS = re.compile(
    r"^cfn=(?:epoll_p?wait2?|p?poll|pthread_cond_(?:timed)?wait|sem_(?:timed)?wait|(?:clock_)?nanosleep)"
    r"(?:@\S+?)?(?:'\d+)?\ncalls=(\d+)", re.MULTILINE)
ENVIRONMENT = {
    "SWIFT_DETERMINISTIC_HASHING": "1",
    # callgrind counts `rep stosb` and `rep movsb` once for each byte, which is far above their cost.
    "GLIBC_TUNABLES": "glibc.cpu.x86_rep_stosb_threshold=0x1000000:glibc.cpu.x86_rep_movsb_threshold=0x1000000",
}


@dataclass
class Profile:
    """What one process did between two calls of `Callgrind.take_profiles`."""

    path: Path
    instructions: int
    allocations: int
    wake_ups: int

    @classmethod
    def read(cls, path: Path) -> "Profile":
        text = path.read_text(errors="replace")
        total = re.findall(r"^totals: (\d+)", text, re.MULTILINE)[0]
        allocations, wake_ups = (sum(map(int, calls.findall(text))) for calls in (ALLOCATOR_CALLS, WAITING_CALLS))
        return cls(path, int(total), allocations, wake_ups)


class Callgrind:
    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.valgrind = find_program("valgrind")
        self.library = workspace.compile(Path(__file__).with_name("counter.c"), "-shared", "-fPIC")
        self.controls: dict[Process, socket.socket] = {}

    def start(self, name: str, words: Sequence[object], env: dict[str, str]) -> Process:
        control, theirs = socket.socketpair()
        control.settimeout(PATIENCE_SECONDS)
        with theirs:
            process = self.workspace.start(
                name, [self.valgrind, "--tool=callgrind", "--quiet", "--vgdb=no", "--instr-atstart=no",
                       "--compress-strings=no", f"--callgrind-out-file={name}.out", *words],
                stdin=theirs, env={**env, **ENVIRONMENT, "LD_PRELOAD": str(self.library)})
        self.controls[process] = self.workspace.enter_context(control)
        return process

    def take_profiles(self, processes: list[Process]) -> list[Profile]:
        """Returns the counts since the previous call. The first call starts the counting."""
        for process in processes:
            self.controls[process].sendall(b".")
        return [self.receive_profile(process) for process in processes]

    def receive_profile(self, process: Process) -> Profile:
        if not self.controls[process].recv(1):
            raise Failure(f"{process.name} has ended:\n{process.log_end()}")
        paths = self.workspace.folder.glob(f"{process.name}.out.*")
        return Profile.read(max(paths, key=lambda path: int(path.suffix[1:])))

    def wait_until_asleep(self) -> None:
        """Waits until no thread has work, so that the next message wakes each process on its path."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while running := [process.name for process in self.controls if is_running(process)]:
            if time.monotonic() > deadline:
                raise Failure(f"still busy without messages: {', '.join(running)}")
            time.sleep(0.0005)


def is_running(process: Process) -> bool:
    for thread in Path(f"/proc/{process.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if b") R " in (thread / "stat").read_bytes():
                return True
    return False
