"""The runs of `make bench-crowd` with the workload of a real site. They have the form of those in scenarios.py."""

import os
import socket
import subprocess
import time
from pathlib import Path

from cluster.nodes import Cluster, Node
from cluster.processes import Failure, Workspace
from crowd.players import CAPACITY, cores_used, start_cluster
from crowd.scenarios import MEASURED_SECONDS, Figures, processes
from crowd.visitors import SEATS, SECONDS_PER_MOVE, Visitors, start_site
from peers.targets import HERE as PEERS

COMPARED_PLAYERS = 20_000
SINGLE_NODE_PLAYERS = 10_000
STEP = 5_000
PLAYERS_MAX = 150_000
# Two balancers share the seats of each table. A further pair starts before they run out of descriptors.
PLAYERS_PER_PAIR = 35_000
P99_MAX_MS = 50
PAUSE_MAX_MS = 500
FAILOVER_SECONDS = 5


def start_site_cluster(workspace: Workspace, program: Path) -> Cluster:
    return start_cluster(workspace, program, 4, 2, "wss", ["--state-dir", "{name}", *start_site(workspace)])


def longest_pause(cluster: Cluster, visitors: Visitors) -> float:
    """Kills a server and starts it again. Returns the longest wait for a move, in milliseconds."""
    victim = cluster.servers[-1]
    victim.kill()
    time.sleep(FAILOVER_SECONDS)
    longest = visitors.last(FAILOVER_SECONDS).longest
    victim.start(cluster.program)
    cluster.wait_until_ready()
    return longest


def growth(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """Adds players to four servers, and kills one at each step, until two steps in a row miss a limit."""
    cluster = start_site_cluster(workspace, program)
    visitors, figures, largest = Visitors(workspace, tool), {}, 0
    while visitors.players < min(max(COMPARED_PLAYERS, largest + 2 * STEP), PLAYERS_MAX):
        if visitors.players >= PLAYERS_PER_PAIR * len(cluster.balancers) / 2:
            cluster.add_balancer("wss")
            cluster.add_balancer("wss")
            cluster.wait_until_ready()
        is_seated = visitors.add(STEP, cluster.balancers[-2:])
        time.sleep(SECONDS_PER_MOVE)
        groups = [processes(cluster.servers), processes(cluster.balancers), visitors.workers]
        servers, balancers, clients = cores_used(groups, MEASURED_SECONDS)
        calm, seated = visitors.last(MEASURED_SECONDS), visitors.total("seated")
        memory = [sum(node.memory() for node in group) / seated / 1e3 for group in groups[:2]]
        pause = longest_pause(cluster, visitors)
        if problems := visitors.total("problems"):
            raise Failure(f"{visitors.players:,} players have found {problems} problems")
        if is_seated and calm.p99 < P99_MAX_MS and pause <= PAUSE_MAX_MS:
            largest = visitors.players
        step = {"seated": seated, "cores of all nodes": servers + balancers, "p99 of a move, ms": calm.p99,
                "longest pause at a kill, ms": pause}
        if visitors.players == COMPARED_PLAYERS:
            step |= {"CPU of a move on the servers, µs": 1e6 * servers / calm.moves_per_second,
                     "on the balancers, µs": 1e6 * balancers / calm.moves_per_second, "p50 of a move, ms": calm.p50,
                     "memory for a player, KB": sum(memory), "of that on the servers, KB": memory[0],
                     "cores of the simulated players": clients}
        figures |= {f"{visitors.players:,} pages: {title}": value for title, value in step.items()}
        if not is_seated and visitors.players >= COMPARED_PLAYERS:
            break
    return figures | {f"the largest crowd with p99 < {P99_MAX_MS} ms and no pause > {PAUSE_MAX_MS} ms": largest}


def floor(workspace: Workspace, _program: Path, _tool: Path) -> Figures:
    """Two processes of wsfloor.c take the place of the cluster."""
    wsload, wsfloor = (workspace.compile(PEERS / name, "-lssl", "-lcrypto") for name in ("wsload.c", "wsfloor.c"))
    players, servers, clients = COMPARED_PLAYERS // 2, [], []
    for number in range(2):
        with socket.create_server(("127.0.0.1", 0), backlog=1024) as listener:
            listener.setblocking(False)
            servers.append(workspace.start(
                f"floor-{number}", [wsfloor, workspace.certificate, f"{workspace.certificate}.key"], stdin=listener))
            clients.append(workspace.start(
                f"floor-load-{number}", [wsload, "wss", listener.getsockname()[1], "tables", players, 600,
                                         players // SEATS // SECONDS_PER_MOVE], stdin=subprocess.DEVNULL))
    for client in clients:
        client.wait_until("all were connected", lambda client=client: "begin" in client.text())
    cores = cores_used([servers], MEASURED_SECONDS)[0]
    if any(process.poll() is not None for process in servers + clients):
        raise Failure(f"the floor has failed\n{clients[0].log_end()}{clients[1].log_end()}")
    return {f"the floor for {COMPARED_PLAYERS:,} players, cores": cores}


def written_bytes(folder: Path) -> int:
    """All that the folder's device has written, with the journal of its file system."""
    device = folder.stat().st_dev
    statistics = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    if not statistics.exists():
        raise Failure(f"{folder} is on no block device: set TMPDIR")
    os.sync()
    return 512 * int(statistics.read_text().split()[6])


def single_node(workspace: Workspace, program: Path, tool: Path, seconds: int = 30) -> Figures:
    """One node stores every move. Then it is killed."""
    cluster = Cluster(workspace, program, ["--state-dir", "{name}", *start_site(workspace)])
    node = Node(cluster, "single", "all", ["--capacity", CAPACITY, "--dry-run", "--tls-cert", workspace.certificate,
                                           "--tls-key", f"{workspace.certificate}.key"])
    node.process.wait_until("it was ready", node.is_ready)
    visitors = Visitors(workspace, tool)
    if not visitors.add(SINGLE_NODE_PLAYERS, [node], patience=60):
        raise Failure(f"only {visitors.total('seated'):,} players got a seat")
    before = written_bytes(workspace.folder)
    cores = cores_used([[node.process]], seconds)[0]
    period, written = visitors.last(seconds), written_bytes(workspace.folder) - before
    memory, rooms = node.process.memory(), node.metric("hokmd_rooms ")
    if problems := visitors.total("problems"):
        raise Failure(f"the players have found {problems} problems")
    node.kill()
    visitors.workers[0].end()
    node.start(program)
    node.process.wait_until("it had its rooms", lambda: node.metric("hokmd_rooms ") >= 0.99 * rooms)
    return {f"a single node with {SINGLE_NODE_PLAYERS:,} pages: {title}": value for title, value in {
        "bytes written for a move": written / period.moves_per_second / seconds, "cores": cores,
        "memory for a player, KB": memory / SINGLE_NODE_PLAYERS / 1e3,
        "p50 of a move, ms": period.p50, "p99, ms": period.p99,
        "hands dealt anew after a crash": node.metric("hokmd_rooms_dealt_anew_total")}.items()}
