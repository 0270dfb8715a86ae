"""Runs whose sides carry their crowds at the same time, so that all meet the same noise of the machine.

They have the form of those in scenarios.py.
"""

import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cluster.nodes import Node
from cluster.processes import Failure, Process, Workspace
from crowd.players import cores_used, start_cluster
from crowd.scenarios import MEASURED_SECONDS, Figures, processes
from crowd.visitors import SECONDS_PER_MOVE, Visitors, start_site
from crowd.workload import start_site_cluster
from peers.targets import start_proxy_before

# Two clusters with so many fit on two cores, and each server has enough of them to gather its work.
PAIRED_PLAYERS = 6_000
# Three such crowds fit on two slow cores.
PROXIED_PLAYERS = 4_000
# Of all sides together. Both ends of each handshake run on the cores that the seated players need.
ARRIVALS_PER_SECOND = 240
PATIENCE_SECONDS = 60
SECONDS = 2 * MEASURED_SECONDS


@dataclass
class Side:
    visitors: Visitors
    addresses: Sequence[str]
    measured: Sequence[Process]


@dataclass
class Cost:
    microseconds: float
    p99: float


def addresses(balancers: Sequence[Node]) -> list[str]:
    return [node.address("players") for node in balancers]


def measure(sides: Sequence[Side], players: int) -> list[Cost]:
    """Returns the CPU time and the latency of a move on each side."""
    with ThreadPoolExecutor() as pool:
        ramps = [pool.submit(side.visitors.add_at, players, side.addresses, PATIENCE_SECONDS,
                             ARRIVALS_PER_SECOND // len(sides)) for side in sides]
        if not all(ramp.result() for ramp in ramps):
            raise Failure(f"some players got no seat: {[side.visitors.total('seated') for side in sides]} are seated")
    time.sleep(SECONDS_PER_MOVE)
    cores = cores_used([side.measured for side in sides], SECONDS)
    periods = [side.visitors.last(SECONDS) for side in sides]
    if problems := sum(side.visitors.total("problems") for side in sides):
        raise Failure(f"the players have found {problems} problems")
    return [Cost(1e6 * used / period.moves_per_second, period.p99) for used, period in zip(cores, periods, strict=True)]


def whole_cluster(workspace: Workspace, program: Path, tool: Path, flags: Sequence[str] = ()) -> Side:
    cluster = start_site_cluster(workspace, program)
    return Side(Visitors(workspace, tool, flags=flags), addresses(cluster.balancers),
                processes(cluster.servers + cluster.balancers))


def paired(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """Runs the cluster of `growth` beside one of the tool. The tool's own column shows the error of this method."""
    with Workspace() as second:
        ours, other = measure([whole_cluster(workspace, program, tool), whole_cluster(second, tool, tool)],
                              PAIRED_PLAYERS)
    return {f"{PAIRED_PLAYERS:,} pages: CPU of a move, % of that in a cluster of hokmd beside it":
            100 * ours.microseconds / other.microseconds}


def staked(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """Runs a cluster whose matches have a stake, and so store every move, beside one whose matches have none."""
    with Workspace() as second:
        stakes, plain = measure([whole_cluster(workspace, program, tool, ["--staked"]),
                                 whole_cluster(second, program, tool)], PAIRED_PLAYERS)
    return {f"{PAIRED_PLAYERS:,} pages with stakes: {title}": value for title, value in {
        "CPU of a move, µs": stakes.microseconds,
        "% of that without stakes": 100 * stakes.microseconds / plain.microseconds,
        "p99 of a move, ms": stakes.p99, "p99 without stakes, ms": plain.p99}.items()}


def proxies(workspace: Workspace, program: Path, tool: Path, players: int = PROXIED_PLAYERS) -> Figures:
    """Compares a balancer over `wss` with nginx and HAProxy, each of which stands before a balancer without TLS."""
    cluster = start_cluster(workspace, program, 2, 1, "wss", ["--state-dir", "{name}", *start_site(workspace)])
    sides = {"the balancer": Side(Visitors(workspace, tool), addresses(cluster.balancers),
                                  processes(cluster.balancers))}
    for name in "nginx", "haproxy":
        plain = cluster.add_balancer("ws")
        cluster.wait_until_ready()
        proxy = start_proxy_before(name, plain.process, plain.ports["players"], workspace, "wss")
        proxy.warm_up()
        sides[name] = Side(Visitors(workspace, tool, name=f"{name}-visitors"), [f"127.0.0.1:{proxy.port}"],
                           [proxy.balancer])
    costs = dict(zip(sides, measure(list(sides.values()), players), strict=True))
    figures = {f"CPU of a move in {name}, µs": cost.microseconds for name, cost in costs.items()}
    figures["the balancer, % of nginx"] = 100 * costs["the balancer"].microseconds / costs["nginx"].microseconds
    figures["p99 of a move through the balancer, ms"] = costs["the balancer"].p99
    return {f"{players:,} pages: {title}": value for title, value in figures.items()}
