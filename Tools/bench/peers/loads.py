"""Runs one kind of load against a balancer and measures its cost."""

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from cluster.processes import Failure
from peers.targets import Target

# Each load with its share of `seconds`. `idle` is first, because it needs a process that has freed no memory yet.
LOADS = {"idle": 0.05, "rate": 1.0, "busy": 0.5, "connect": 0.5}
CONCURRENT_CONNECTS = 64


@dataclass
class LoadGenerator:
    wsload: Path
    connections: int = 1000
    rate: int = 8000
    seconds: float = 2

    def measure(self, load: str, target: Target) -> dict[str, float]:
        """Returns `memory` in KB a connection for the load `idle`, and times in microseconds for the others."""
        connections = CONCURRENT_CONNECTS if load == "connect" else self.connections
        words = [self.wsload, target.scheme, target.port, load, connections, self.seconds * LOADS[load], self.rate]
        clocks = [target.balancer.cpu_clock(), target.server.cpu_clock()]
        memory_before = target.balancer.memory()
        with subprocess.Popen(map(str, words), stdin=subprocess.PIPE, stdout=subprocess.PIPE) as generator:
            def next_line() -> bytes:
                if line := generator.stdout.readline():
                    return line
                raise Failure(f"the load '{load}' failed on {target.balancer.name}:\n{target.balancer.log_end()}")

            next_line()
            begin = [clock() for clock in clocks]
            next_line()
            balancer, server = (clock() - before for clock, before in zip(clocks, begin))
            memory = target.balancer.memory() - memory_before
            generator.stdin.close()
            result = json.loads(next_line())
        if load == "idle":
            return {"memory": memory / 1000 / connections}
        if not (echoes := result["echoes"]):
            raise Failure(f"{target.balancer.name} sent no echo in the measured time of the load '{load}'")
        return {"cpu": balancer * 1e6 / echoes, "server": server * 1e6 / echoes,
                "p50": result["p50"], "p99": result["p99"]}
