"""A result that a backup must keep, and the manual's commands that make the backup."""

import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

ORDER = {"seats": [{"user": "u1"}, {"bot": "easy"}, {"bot": "easy"}, {"bot": "easy"}], "ref": {"stake": 50}}
PATH = "/v1/matches/backed-up"

# Sends a method and an optional body to PATH, and returns the JSON of a successful answer.
Request = Callable[[str, object], Any]


def documented(name: str) -> str:
    return subprocess.check_output([Path(__file__).with_name("documented"), name], text=True)


def backup_command(engine: str) -> str:
    """The block has a comment before the command of each engine."""
    return next(part for part in documented("engine-backup").split("# ") if part.startswith(engine)).partition("\n")[2]


def make_result(request: Request, wait: Callable[..., Any]) -> Any:
    wait("an order", lambda: request("PUT", ORDER))
    request("DELETE", None)
    wait("its result", lambda: request("GET", None).get("result"))
    return request("GET", None)["result"]
