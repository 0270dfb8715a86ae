"""Control groups that limit the CPU of servers. The caller must be allowed to create groups below its own."""

import contextlib
import os
import signal
from collections.abc import Sequence
from pathlib import Path

from cluster.processes import Failure, Workspace
from support.waiting import wait

PERIOD_MICROSECONDS = 100_000


class ServerGroups:
    """A parent for one group of each server. Its processes and groups end with the workspace."""

    def __init__(self, workspace: Workspace, cores: float) -> None:
        own = {name: line.split(":", 2)[2] for line in Path("/proc/self/cgroup").read_text().splitlines()
               for name in line.split(":")[1].split(",")}
        parent, self.limit = (f"cpu{own['cpu']}", "cpu.cfs_quota_us") if "cpu" in own else (own[""], "cpu.max")
        self.group = Path(f"/sys/fs/cgroup/{parent}/{workspace.folder.name}")
        self.quota = round(cores * PERIOD_MICROSECONDS)
        try:
            self.group.mkdir()
            workspace.callback(self.remove)
            if self.limit == "cpu.max":
                (self.group / "cgroup.subtree_control").write_text("+cpu")
        except OSError as error:
            raise Failure(f"cannot limit the CPU in {self.group}: {error}") from error

    def confine(self, name: str, words: Sequence[object]) -> list[object]:
        """Returns a command that runs these words in a group of their own."""
        group = self.group / name
        group.mkdir(exist_ok=True)
        (group / self.limit).write_text(str(self.quota))
        return ["/bin/sh", "-c", 'echo $$ >"$0" && exec "$@"', group / "cgroup.procs", *words]

    def pids(self) -> list[int]:
        return [int(pid) for each in sorted(self.group.glob("*/cgroup.procs")) for pid in each.read_text().split()]

    def remove(self) -> None:
        for pid in self.pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        wait("the servers have ended", lambda: not self.pids())
        for group in [*self.group.glob("*/"), self.group]:
            group.rmdir()
