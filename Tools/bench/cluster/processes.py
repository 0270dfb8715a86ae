"""Starts, measures and ends the processes of a benchmark."""

import argparse
import contextlib
import ctypes
import functools
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from support import processes
from support.keys import certify
from support.waiting import Failure

PATIENCE_SECONDS = 180


class Process(processes.Process):
    """A process whose figures include its descendants, such as the workers of nginx."""

    def __init__(self, log: Path, words: Sequence[object], **options: Any) -> None:
        super().__init__(log, words, PATIENCE_SECONDS, process_group=0, **options)

    def pids(self) -> list[int]:
        members = []
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with contextlib.suppress(ProcessLookupError):
                if os.getpgid(pid) == self.pid:
                    members.append(pid)
        return members

    def cpu_clock(self) -> Callable[[], float]:
        """Returns a function that reads the CPU seconds so far, in user space and in the kernel."""
        clocks = {pid: ctypes.c_int() for pid in self.pids()}
        for pid, clock in clocks.items():
            if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
                raise Failure(f"a process of {self.name} has ended:\n{self.log_end()}")
        return lambda: sum(time.clock_gettime(clock.value) for clock in clocks.values())

    def user_seconds(self) -> float:
        """The CPU time in user space. The kernel samples it, so it is exact only over seconds."""
        ticks = sum(int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11]) for pid in self.pids())
        return ticks / os.sysconf("SC_CLK_TCK")

    def memory(self) -> int:
        """Resident anonymous bytes."""
        statuses = "".join(Path(f"/proc/{pid}/status").read_text() for pid in self.pids())
        return 1024 * sum(map(int, re.findall(r"RssAnon:\s*(\d+)", statuses)))

    def end(self) -> None:
        if self.returncode is None:
            os.killpg(self.pid, signal.SIGKILL)
        self.wait()


class Workspace(contextlib.ExitStack):
    """A temporary folder and processes, which all end with the `with` block."""

    def __init__(self) -> None:
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="hokmd-bench-")))

    def start(self, name: str, words: Sequence[object], **options: Any) -> Process:
        process = Process(self.folder / f"{name}.log", words, cwd=self.folder, **options)
        self.callback(process.end)
        return process

    def compile(self, source: Path, *flags: str) -> Path:
        output = self.folder / source.stem
        subprocess.run([find_program("cc"), "-O2", "-Wall", "-Wextra", source, "-o", output, *flags], check=True)
        return output

    @functools.cached_property
    def certificate(self) -> Path:
        """A self-signed P-256 certificate. Its key has the same path with `.key` added."""
        path = self.folder / "localhost.crt"
        certify(path, f"{path}.key", days=90)
        return path


def find_program(name: str) -> Path:
    if path := shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin"):
        return Path(path).absolute()
    raise Failure(f"{name} is not a program" if "/" in name else f"{name} is missing: run `make bench-dependencies`")


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a positive whole number")
    return int(text)


def run_main(main: Callable[[Workspace], None]) -> None:
    """Runs a benchmark. Its processes end with it, also after a signal."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    _, descriptors_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(descriptors_max, 65536), descriptors_max))
    try:
        with Workspace() as workspace:
            main(workspace)
    except Failure as failure:
        sys.exit(f"{sys.argv[0]}: {failure}")
