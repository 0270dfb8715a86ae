"""The workload of a real site: pages over `wss`, signed users, disks, a webhook, and a move every 3 s at each table."""

import json
import shutil
import statistics
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster.processes import Failure, Process, Workspace
from crowd.players import SOURCES
from support.nodes import BareNode
from support.tokens import Signer, write_keys
from support.webhook import Site, make_webhook_secret

SECONDS_PER_MOVE = 3
SEATS = 4
# With these flags, the players of `hokmd load` act like the page on the site of `start_site`.
PAGE_FLAGS = ["--page", "--auth-keys-file", "keys.json"]
# Both sides of each TLS handshake run on the cores of the nodes.
ARRIVALS_PER_SECOND = 400


def start_site(workspace: Workspace) -> list[object]:
    """Starts a webhook, and returns the flags of a node that serves this site."""
    site = Site()
    workspace.callback(site.shutdown)
    make_webhook_secret(workspace.folder)
    write_keys(workspace.folder / "keys.json", [Signer("HS256")])
    return ["--auth", "required", "--auth-keys-file", "keys.json", "--webhook-secret-file", "webhook.secret",
            "--webhook-url", f"http://127.0.0.1:{site.server_port}/"]


@dataclass
class Period:
    """What the players saw in some seconds. Percentiles are those of the median second, in milliseconds."""

    moves_per_second: float
    p50: float
    p99: float
    longest: float


class Visitors:
    """A crowd that grows in steps. Each step is a worker of `hokmd load`, since a worker reports each second."""

    def __init__(self, workspace: Workspace, tool: Path, think: str = f"{SECONDS_PER_MOVE}s",
                 flags: Sequence[str] = (), name: str = "visitors") -> None:
        self.workspace, self.name, self.flags = workspace, name, ["--think", think, *PAGE_FLAGS, *flags]
        # Nodes that ran from the same file would find their code in the processor's caches, and a baseline would not.
        self.tool = shutil.copy(tool, workspace.folder / name)
        self.workers: list[Process] = []
        self.players = 0

    def add(self, players: int, balancers: Sequence[BareNode], patience: float = 20,
            per_second: int = ARRIVALS_PER_SECOND) -> bool:
        """Returns whether they have got their seats in time."""
        return self.add_at(players, [node.address("players") for node in balancers], patience, per_second)

    def add_at(self, players: int, addresses: Sequence[str], patience: float, per_second: int) -> bool:
        seconds, number = players / per_second, len(self.workers)
        self.workers.append(self.workspace.start(f"{self.name}-{number}", [
            self.tool, "load", "ramp", "--players", f"1-{players}", "--duration", f"{round(seconds * 1000)}ms",
            "--plateau", "1h", "--seed", number + 1, "--insecure", *self.flags,
            "--processes", 1, "--worker", 0, "--source", SOURCES[number % len(SOURCES)],
            *(f"--url=wss://{address}" for address in addresses)]))
        self.players += players
        time.sleep(seconds)
        end = time.monotonic() + patience
        while not self.are_seated() and time.monotonic() < end:
            time.sleep(1)
        return self.are_seated()

    def are_seated(self) -> bool:
        """Some players are always coming or going."""
        return self.total("seated") >= 0.99 * self.players

    def samples(self) -> list[list[dict[str, int]]]:
        for worker in self.workers:
            if worker.poll() is not None:
                raise Failure(f"the players have ended\n{worker.log_end()}")
        return [[json.loads(line)["sample"] for line in worker.text().split("\n")[:-1]] for worker in self.workers]

    def total(self, figure: str) -> int:
        """`problems` are lost moves and rooms, closed sockets, and all that the referee finds."""
        return sum(samples[-1][figure] for samples in self.samples() if samples)

    def last(self, seconds: int) -> Period:
        """The percentiles are those of the slowest worker."""
        workers = [samples[-seconds - 1:] for samples in self.samples()]
        p50, p99 = (max(statistics.median(each[rank] for each in samples[1:]) for samples in workers) / 1e6
                    for rank in ("median", "tail"))
        return Period(sum(1e9 * sum(each["moves"] for each in samples[1:]) / (samples[-1]["time"] - samples[0]["time"])
                          for samples in workers),
                      p50, p99, max(each["max"] for samples in workers for each in samples[1:]) / 1e6)
