"""The rollout that the test of each engine makes while players play."""

import json
from collections.abc import Callable

Wait = Callable[[str, Callable[[], object]], None]


def switch_and_go_back(version: str, hokmd: Callable[[str], str], images: Callable[[], list[str]], wait: Wait) -> None:
    """`hokmd` runs a command on a node, and `images` asks the engine for the image of each server."""
    def tags() -> list[str]:
        return sorted(image.rpartition(":")[2] for image in images())

    def has_switched() -> bool:
        rollout = json.loads(hokmd("rollout status --json"))["rollout"]
        assert not rollout["failed"], rollout
        return bool(rollout["phase"] in ("observing", "holding") and rollout["new"]["rooms"] > rollout["old"]["rooms"] == 0)

    before = tags()
    hokmd(f"rollout start --version {version} --strategy blue-green")
    wait("the new servers have all rooms", has_switched)
    assert tags() == sorted(before + [version] * len(before)), tags()
    hokmd("rollout undo --wait")
    wait("only the old servers are left", lambda: tags() == before)
