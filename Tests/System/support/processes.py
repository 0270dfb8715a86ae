"""A child process with a log file."""

import contextlib
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from support.waiting import PATIENCE, Failure, Value, wait


class Process(subprocess.Popen[bytes]):
    """Appends its output to `log`. A `with` block ends the process, and prints the end of the log after a failure."""

    def __init__(self, log: Path, words: Sequence[object], patience: float = PATIENCE, **options: Any) -> None:
        self.name, self.log, self.patience = log.stem, log, patience
        with log.open("ab") as output:
            self._log_start = output.tell()
            super().__init__([str(word) for word in words], stdout=output, stderr=output,
                             **{"stdin": subprocess.DEVNULL, **options})

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        if failure:
            print(f"--- {self.name}\n{self.log_end()}", file=sys.stderr)
        self.end()

    def text(self) -> str:
        """The log since the start of this process."""
        return self.log.read_bytes()[self._log_start:].decode(errors="replace")

    def log_end(self) -> str:
        return self.text()[-3000:]

    def wait_until(self, what: str, condition: Callable[[], Value | None]) -> Value:
        """Like `wait`, but fails at once if the process ends."""
        def while_running() -> Value | None:
            if self.poll() is not None:
                raise Failure(f"{self.name} ended with {self.returncode} before {what}:\n{self.log_end()}")
            return condition()
        return wait(f"{self.name}: {what}", while_running, self.patience, details=self.log_end)

    def wait_for_success(self, seconds: float | None = None) -> None:
        if code := self.wait(seconds or self.patience):
            raise Failure(f"{self.name} ended with {code}:\n{self.log_end()}")

    def stop(self, seconds: float | None = None) -> None:
        """Asks the process to end, which it must do with success."""
        self.send_signal(signal.SIGTERM)
        self.wait_for_success(seconds)

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        self.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.send_signal(signal.SIGCONT)

    def end(self) -> None:
        """Kills the process, unless it has ended."""
        self.kill()
        self.wait(self.patience)
