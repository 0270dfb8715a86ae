"""The runs of `make bench-crowd`. Each measures one program, and returns its figures by their titles.

`tool` is the program that plays. It is the same for all measured programs, unless the load tool itself is measured.
"""

import os
import statistics
import time
from collections.abc import Sequence
from pathlib import Path

from cluster.nodes import Cluster, Node
from cluster.processes import Failure, Process, Workspace
from crowd.players import Crowd, cores_used, declared_failed, start_cluster
from peers.loads import LoadGenerator
from peers.targets import HERE as PEERS
from peers.targets import start_hokmd, start_proxy

Figures = dict[str, float]

MEASURED_SECONDS = 10
# A new cluster chooses its voters in this time.
SETTLING_SECONDS = 15
PLAYERS_PER_BALANCER = 17_000
# At twice this rate, two cores refuse newcomers long before the seated players fill them.
ARRIVALS_PER_SECOND = 1_000


def processes(nodes: Sequence[Node]) -> list[Process]:
    return [node.process for node in nodes]


def false_failures(cluster: Cluster, *killed: Node) -> int:
    failed = declared_failed([node.text() for node in cluster.servers + cluster.balancers])
    if missing := {node.name for node in killed} - failed:
        raise Failure(f"no log reports the failure of {missing}")
    return len(failed) - len(killed)


def load_tool(workspace: Workspace, program: Path, _tool: Path) -> Figures:
    cluster = start_cluster(workspace, program, servers=2, balancers=1)
    url = f"ws://{cluster.balancers[0].address('players')}"
    players = workspace.start("players", [program, "load", "ramp", "--url", url, "--players", "1-10000",
                                          "--duration", "5s", "--plateau", "1h"])
    players.wait_until("all had a seat",
                       lambda: sum(node.metric("hokmd_players ") for node in cluster.servers) >= 10000)
    tool, nodes = cores_used([[players], processes(cluster.servers + cluster.balancers)], MEASURED_SECONDS)
    return {"CPU of `hokmd load` ÷ the cluster's": tool / nodes}


def fast_tables(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """10,000 players, and a move a second at each table."""
    cluster = start_cluster(workspace, program, servers=2, balancers=1)
    crowd = Crowd(workspace, tool, cluster.balancers, 10_000, think="1s", ramp_seconds=5)
    crowd.wait_for_seats(cluster.servers)
    start = crowd.age()
    time.sleep(2 * MEASURED_SECONDS)
    end = crowd.age()
    figures = {"fast tables: memory of the balancer, MB": cluster.balancers[0].process.memory() / 1e6,
               "fast tables: of a server, MB": max(node.memory() for node in processes(cluster.servers)) / 1e6}
    crowd.require_success()
    return figures | {f"fast tables: {rank} of a move, ms": statistics.median(crowd.samples(f"{rank}_ms", start, end))
                      for rank in ("p50", "p99")}


def failover(workspace: Workspace, program: Path, tool: Path, players: int, durability: str | None) -> Figures:
    """Kills one of four servers. Fails if a move is lost, a socket closes or another node is declared failed."""
    disks = ["--state-dir", "{name}", "--durability", durability] if durability else []
    title = f"{players:,} players" + (f", `{durability}`" if durability else "")
    cluster = start_cluster(workspace, program, 4, -(-players // PLAYERS_PER_BALANCER), flags=["--loops", 1, *disks])
    crowd = Crowd(workspace, tool, cluster.balancers, players, think="10s", ramp_seconds=players / ARRIVALS_PER_SECOND)
    crowd.wait_for_seats(cluster.servers)
    time.sleep(SETTLING_SECONDS)
    nodes = processes(cluster.servers + cluster.balancers)
    cores, memory = cores_used([nodes], MEASURED_SECONDS)[0], sum(node.memory() for node in nodes)
    killed_at = crowd.age()
    cluster.servers[-1].kill()
    time.sleep(MEASURED_SECONDS)
    crowd.require_success()
    if false_failures(cluster, cluster.servers[-1]):
        raise Failure("a healthy node was declared failed")
    return {f"{title}: cores of all nodes": cores, f"{title}: their memory, MB": memory / 1e6,
            f"{title}: p99 of a move, ms":
                statistics.median(crowd.samples("p99_ms", killed_at - MEASURED_SECONDS, killed_at)),
            f"{title}: longest wait in the failover, ms":
                max(crowd.samples("max_ms", killed_at, crowd.age()))}


def rush(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """More players arrive than two cores carry, and those who are refused try again. Then a server is killed."""
    players, ramp_seconds, killed_at = 200_000, 100, 180
    cluster = start_cluster(workspace, program, 4, -(-players // PLAYERS_PER_BALANCER), flags=["--loops", 1])
    crowd = Crowd(workspace, tool, cluster.balancers, players, think="10s", ramp_seconds=ramp_seconds)
    time.sleep(killed_at)
    cluster.servers[-1].kill()
    time.sleep(2 * MEASURED_SECONDS)
    ended_at = crowd.age()
    if wrongs := crowd.finish()["wrongs"]:
        raise Failure("\n".join(wrongs))
    return {f"rush: seated of {players:,}": max(crowd.samples("seated", 0, killed_at)),
            "rush: p99 of a move, ms": statistics.median(crowd.samples("p99_ms", ramp_seconds, killed_at)),
            "rush: p99 of the worst second, ms": max(crowd.samples("p99_ms", 0, killed_at - 1)),
            "rush: longest wait in the failover, ms": max(crowd.samples("max_ms", killed_at, ended_at)),
            "rush: nodes declared failed": false_failures(cluster, cluster.servers[-1])}


def servers_cores(program: Path, tool: Path, servers: int, players: int) -> float:
    with Workspace() as workspace:
        cluster = start_cluster(workspace, program, servers, balancers=1)
        time.sleep(SETTLING_SECONDS)
        if players:
            crowd = Crowd(workspace, tool, cluster.balancers, players, think="1s", ramp_seconds=3)
            crowd.wait_for_seats(cluster.servers)
        return cores_used([processes(cluster.servers)], SETTLING_SECONDS)[0]


def idle(_: Workspace, program: Path, tool: Path) -> Figures:
    few, many = (servers_cores(program, tool, servers, 0) / servers for servers in (4, 40))
    return {"an idle server among 40, % of a core": 100 * many, "÷ one among 4": many / few}


def spread(_: Workspace, program: Path, tool: Path) -> Figures:
    few, many = (servers_cores(program, tool, servers, 4000) for servers in (2, 20))
    return {"20 servers with 4,000 players, % of a core": 100 * many, "÷ 2 servers": many / few}


def echoes(workspace: Workspace, program: Path, _tool: Path) -> Figures:
    wsload, wsecho = (workspace.compile(PEERS / name, "-lssl", "-lcrypto") for name in ("wsload.c", "wsecho.c"))

    def measure(name: str, scheme: str) -> Figures:
        with Workspace() as own:
            target = start_hokmd(program, own, scheme) if name == "hokmd" else start_proxy(name, wsecho, own, scheme)
            target.warm_up()
            return LoadGenerator(wsload).measure("rate", target)

    ours = {scheme: measure("hokmd", scheme) for scheme in ("ws", "wss")}
    figures = {f"CPU a `{scheme}` message ÷ nginx's": ours[scheme]["cpu"] / measure("nginx", scheme)["cpu"]
               for scheme in ours}
    return figures | {"median `ws` latency ÷ HAProxy's": ours["ws"]["p50"] / measure("haproxy", "ws")["p50"]}


def overload(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """The nodes share one core, and 24,000 fast players arrive. Afterwards 400 new ones must get seats."""
    cores = os.sched_getaffinity(0)
    workspace.callback(os.sched_setaffinity, 0, cores)
    os.sched_setaffinity(0, {min(cores)})
    cluster = start_cluster(workspace, program, servers=2, balancers=2)
    os.sched_setaffinity(0, cores - {min(cores)} or cores)
    crowd = Crowd(workspace, tool, cluster.balancers, 24_000, think="250ms", ramp_seconds=40)
    time.sleep(60)
    report = crowd.finish()
    if report["wrongs"]:
        raise Failure("\n".join(report["wrongs"]))
    later = Crowd(workspace, tool, cluster.balancers, 400, think="100ms", ramp_seconds=1)
    time.sleep(MEASURED_SECONDS)
    later.require_success()
    return {"overload: seated of 24,000": statistics.median(crowd.samples("seated", 40, 60)),
            "overload: moves a second": statistics.median(crowd.samples("moves", 40, 60)),
            "overload: p99 of a move, ms": statistics.median(crowd.samples("p99_ms", 40, 60)),
            "overload: p99 of the worst second, ms": max(crowd.samples("p99_ms", 0, 60)),
            "overload: nodes declared failed": false_failures(cluster)}


def balancer_loss(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """8,000 `wss` players move to a balancer that has 2,000."""
    cluster = start_cluster(workspace, program, servers=2, balancers=2, scheme="wss")
    dying, other = cluster.balancers
    moving = Crowd(workspace, tool, [dying], 8_000, think="10s", ramp_seconds=15, scheme="wss",
                   flags=["--fallback-url", f"wss://{other.address('players')}", "--max-closed", 8_000,
                          "--processes", 1])
    moving.wait_for_seats(cluster.servers)
    staying = Crowd(workspace, tool, [other], 2_000, think="1s", ramp_seconds=3, scheme="wss")
    staying.wait_for_seats(cluster.servers, others=moving.players)
    moving.lower_priority()
    time.sleep(2)
    killed_at = staying.age()
    dying.kill()
    while other.metric("hokmd_gateway_resumes_total") < moving.players and staying.age() < killed_at + 60:
        time.sleep(1)
    ended_at = staying.age() + 1
    staying.require_success()
    moving.require_success()
    return {"lost balancer: the last of 8,000 resumes after, s": moving.report["latency"]["resume"]["max_ms"] / 1000,
            "lost balancer: p99 of the other's players, ms":
                statistics.median(staying.samples("p99_ms", killed_at, ended_at)),
            "lost balancer: their longest wait, ms": max(staying.samples("max_ms", killed_at, ended_at)),
            "lost balancer: nodes declared failed": false_failures(cluster, dying)}
