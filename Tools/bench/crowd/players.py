"""A crowd of simulated players, and the cluster that it plays on."""

import json
import os
import re
import signal
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from cluster.nodes import Cluster, Node
from cluster.processes import PATIENCE_SECONDS, Failure, Process, Workspace

# No server of these benchmarks is limited by its seats.
CAPACITY = 400_000
# Each address has 28,000 ports for each balancer. The kernel finds a free one quickly while most are free.
SOURCES = [f"127.0.1.{number}" for number in range(1, 9)]


def start_cluster(workspace: Workspace, program: Path, servers: int, balancers: int, scheme: str = "ws",
                  flags: Sequence[object] = ()) -> Cluster:
    cluster = Cluster(workspace, program, flags)
    for _ in range(servers):
        cluster.add_server(CAPACITY)
    for _ in range(balancers):
        cluster.add_balancer(scheme)
    cluster.wait_until_ready()
    return cluster


def cores_used(groups: Sequence[Sequence[Process]], seconds: float) -> list[float]:
    """Watches groups of processes, and returns the cores that each group has used."""
    clocks = [[process.cpu_clock() for process in group] for group in groups]
    before = [sum(clock() for clock in group) for group in clocks]
    time.sleep(seconds)
    return [(sum(clock() for clock in group) - start) / seconds for group, start in zip(clocks, before, strict=True)]


def declared_failed(logs: Sequence[str]) -> set[str]:
    """The nodes that one of these logs reports as failed."""
    return {name for log in logs for name in re.findall(r" member .*\bnode=(\S+) .*\bstatus=failed", log)}


class Crowd:
    """`hokmd load ramp`, whose players stay until `finish`."""

    def __init__(self, workspace: Workspace, tool: Path, balancers: Sequence[Node], players: int, *, think: str,
                 ramp_seconds: float, scheme: str = "ws", flags: Sequence[object] = ()) -> None:
        self.players, self.began = players, time.monotonic()
        self.seats_due = ramp_seconds + PATIENCE_SECONDS
        self.process = workspace.start(f"crowd-{time.monotonic_ns()}", [
            tool, "load", "ramp", "--players", f"1-{players}", "--duration", f"{round(ramp_seconds * 1000)}ms",
            "--plateau", "1h", "--think", think, "--seed", 1, "--json", *flags,
            *(f"--url={scheme}://{node.address('players')}" for node in balancers),
            *(f"--source={address}" for address in SOURCES), *["--insecure"] * (scheme == "wss")])
        self.report: dict[str, Any] = {}

    def age(self) -> float:
        return time.monotonic() - self.began

    def lower_priority(self) -> None:
        """Keeps the clients' half of the TLS handshakes from delaying the nodes. For a crowd of one process."""
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            os.setpriority(os.PRIO_PROCESS, int(thread.name), 19)

    def wait_for_seats(self, servers: Sequence[Node], others: int = 0) -> None:
        """`others` are the players of other crowds. The servers are asked only once a second, since that is load."""
        while (seated := sum(node.metric("hokmd_players ") for node in servers) - others) < self.players:
            if self.age() > self.seats_due or self.process.poll() is not None:
                raise Failure(f"only {seated:,.0f} of {self.players:,} players got a seat\n{self.process.log_end()}")
            time.sleep(1)

    def finish(self) -> dict[str, Any]:
        self.process.send_signal(signal.SIGINT)
        self.process.wait(2 * PATIENCE_SECONDS)
        if (start := self.process.text().find('{"title"')) < 0:
            raise Failure(f"the players made no report\n{self.process.log_end()}")
        self.report = json.JSONDecoder().raw_decode(self.process.text(), start)[0]
        return self.report

    def require_success(self) -> None:
        if failures := self.finish()["failures"]:
            raise Failure("\n".join(failures + self.report["wrongs"]))

    def samples(self, figure: str, start: float, end: float) -> list[float]:
        """After `finish`: a figure for each second between two ages."""
        return [sample[figure] for sample in self.report["samples"] if start <= sample["time_ms"] / 1000 <= end]
