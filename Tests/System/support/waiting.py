"""Waits for a condition that no event announces."""

import time
from collections.abc import Callable
from typing import TypeVar

# The usual time limit, in seconds. Only a failing test uses it up, so it allows for a very busy machine.
PATIENCE = 60

Value = TypeVar("Value")


class Failure(AssertionError):
    """Ends a test or a benchmark with a message."""


def wait(what: str, condition: Callable[[], Value | None], seconds: float = PATIENCE, *, pause: float = 0.05,
         tolerated: tuple[type[Exception], ...] = (), details: Callable[[], object] = str) -> Value:
    """Returns the first true value of `condition`.

    An exception in `tolerated` counts as "not yet". After `seconds`, the failure's message ends with `details()`.
    """
    deadline, cause = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if value := condition():
                return value
        except tolerated as error:
            cause = error
        time.sleep(pause)
    raise Failure(f"not within {seconds:g} s: {what}\n{details()}".rstrip()) from cause
