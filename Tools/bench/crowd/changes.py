"""What players notice when servers and balancers come and go. The runs have the form of those in scenarios.py."""

import re
import signal
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from cluster.nodes import Cluster, Node
from cluster.processes import Failure, Process, Workspace
from crowd.groups import ServerGroups
from crowd.players import CAPACITY, cores_used, declared_failed, start_cluster
from crowd.scenarios import MEASURED_SECONDS, Figures
from crowd.visitors import SECONDS_PER_MOVE, Visitors, start_site

# A planned change takes up to 20 s, and a drained server reports its end within a few more.
CHANGE_SECONDS = 24
FIRST_PLAYERS = 2_000
# A balancer and a worker of the load tool each have 20,000 descriptors.
PLAYERS_PER_BALANCER = 16_000
DRAINED_PLAYERS = 10_000
STOP_SECONDS = 75
ARRIVALS_PER_SECOND = 200


class BusyCluster:
    """Balancers, and two servers with a CPU limit, with as many players as take a given share of that limit."""

    def __init__(self, workspace: Workspace, program: Path, tool: Path, cores: float, usage: float) -> None:
        groups = ServerGroups(workspace, cores)

        def start(name: str, words: Sequence[object], **options: Any) -> Process:
            return workspace.start(name, groups.confine(name, words) if "server" in name else words, **options)

        self.cores = cores
        self.cluster = Cluster(workspace, program, ["--state-dir", "{name}", *start_site(workspace)], start)
        self.servers = [self.cluster.add_server(CAPACITY) for _ in range(2)]
        self.visitors = Visitors(workspace, tool)
        step = FIRST_PLAYERS
        while step > 0:
            if self.visitors.players % PLAYERS_PER_BALANCER == 0:
                self.cluster.add_balancer("wss")
                self.cluster.wait_until_ready()
            step = min(step, PLAYERS_PER_BALANCER - self.visitors.players % PLAYERS_PER_BALANCER)
            if not self.visitors.add(step, self.cluster.balancers[-1:], per_second=ARRIVALS_PER_SECOND):
                raise Failure(f"only {self.visitors.total('seated'):,} players got a seat")
            time.sleep(SECONDS_PER_MOVE)
            # Further players cost less than the first, so this estimate stays below the goal.
            missing = usage / self.usage(SECONDS_PER_MOVE) - 1
            step = 4 * round(self.visitors.players * missing / 4) if missing > 0.05 else 0

    def usage(self, seconds: int) -> float:
        """The share of its limit that the busiest server uses."""
        return max(cores_used([[server.process] for server in self.servers], seconds)) / self.cores

    def slowest_move(self, change: Callable[[], object]) -> float:
        """In milliseconds."""
        start = time.monotonic()
        change()
        time.sleep(CHANGE_SECONDS)
        if problems := self.visitors.total("problems"):
            raise Failure(f"the players have found {problems} problems")
        return self.visitors.last(round(time.monotonic() - start)).longest

    def join(self) -> Node:
        server = self.cluster.add_server(CAPACITY)
        server.process.wait_until("it was ready", server.is_ready)
        self.servers.append(server)
        return server

    def stop(self, server: Node) -> None:
        self.servers.remove(server)
        server.process.send_signal(signal.SIGTERM)

    def replace(self) -> None:
        """A step of a rolling upgrade: the old server stops as soon as the new one is ready."""
        old = self.servers[-1]
        self.join()
        self.stop(old)

    def broken_links(self) -> int:
        logs = "".join(node.text() for node in self.cluster.servers + self.cluster.balancers)
        return len(re.findall(r" link down .*\bsilent\b", logs))


def busy(workspace: Workspace, program: Path, tool: Path, cores: float, usage: float) -> Figures:
    """Adds, drains, replaces and kills a server. Fails if a move is lost, a socket closes or a live node fails."""
    site = BusyCluster(workspace, program, tool, cores, usage)
    figures = {"players": site.visitors.players, "CPU of the busier server, %": 100 * site.usage(MEASURED_SECONDS),
               "slowest move when calm, ms": site.visitors.last(MEASURED_SECONDS).longest}
    figures["when a third server joins, ms"] = site.slowest_move(site.join)
    figures["when it is drained, ms"] = site.slowest_move(lambda: site.stop(site.servers[-1]))
    figures["when a server is replaced, ms"] = site.slowest_move(site.replace)
    site.slowest_move(site.join)
    victim = site.servers[-1]
    figures["when a third server is killed, ms"] = site.slowest_move(victim.kill)
    figures["links that fell silent"] = site.broken_links()
    if failed := declared_failed([node.text() for node in site.cluster.servers]) - {victim.name}:
        raise Failure(f"these nodes were declared failed: {failed}")
    return {f"{usage:.0%} of {cores} cores: {title}": value for title, value in figures.items()}


def balancer_drain(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """Stops one of two balancers, and then moves all pages once more. Fails if a move is lost or a socket closes."""
    cluster = start_cluster(workspace, program, 2, 2, "wss", ["--state-dir", "{name}", *start_site(workspace)])
    visitors = Visitors(workspace, tool)
    if not visitors.add(DRAINED_PLAYERS, cluster.balancers):
        raise Failure(f"only {visitors.total('seated'):,} players got a seat")
    time.sleep(MEASURED_SECONDS)
    figures = {"slowest move when calm, ms": visitors.last(MEASURED_SECONDS).longest}
    for balancer, other in cluster.balancers, cluster.balancers[::-1]:
        count, start = balancer.metric("hokmd_gateway_connections "), time.monotonic()
        balancer.process.send_signal(signal.SIGTERM)
        balancer.process.wait(STOP_SECONDS)
        time.sleep(SECONDS_PER_MOVE)
        if problems := visitors.total("problems"):
            raise Failure(f"the players have found {problems} problems")
        title = f"{round(count, -3):,.0f} of them move"
        figures[f"{title}: slowest move, ms"] = visitors.last(round(time.monotonic() - start)).longest
        figures[f"{title}: memory of the other balancer, KB a page"] = other.process.memory() / DRAINED_PLAYERS / 1e3
        balancer.start(program)
        cluster.wait_until_ready()
    return {f"{DRAINED_PLAYERS:,} pages, {title}": value for title, value in figures.items()}


def mass_start(workspace: Workspace, program: Path, _tool: Path, servers: int = 40) -> Figures:
    """Starts a balancer and many servers with disks at once."""
    cluster = Cluster(workspace, program, ["--state-dir", "{name}"])
    cluster.add_server()
    start = time.monotonic()
    cluster.add_servers_at_once(servers - 1)
    cluster.add_balancer("ws")
    cluster.wait_until_ready()
    seconds = time.monotonic() - start
    nodes = cluster.servers + cluster.balancers
    return {f"{servers} servers that start at once: ready after, s": seconds,
            "their CPU time, s": sum(node.process.cpu_clock()() for node in nodes),
            "their links that failed": sum(len(re.findall(r" link (down|failed) ", node.text())) for node in nodes)}
