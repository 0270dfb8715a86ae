"""Compares hokmd with the usual stack: HAProxy, two game servers on Node.js, and Redis with a replica.

The runs have the form of those in scenarios.py.
"""

import json
import os
import subprocess
import time
from pathlib import Path

from cluster.processes import Failure, Process, Workspace, find_program
from crowd.players import cores_used, start_cluster
from crowd.scenarios import Figures, processes
from crowd.visitors import SEATS, SECONDS_PER_MOVE, Visitors, start_site
from crowd.workload import written_bytes
from peers.targets import HERE as PEERS
from peers.targets import start_proxy_before
from support.nodes import free_port

PLAYERS = 9_000
# HAProxy needs two descriptors for each.
PLAYERS_PER_BALANCER = 9_000
SECONDS = 20


class UsualStack:
    def __init__(self, workspace: Workspace, proxies: int) -> None:
        self.workspace = workspace
        self.processes: list[Process] = []
        primary = self.start_redis("Ready to accept")
        self.start_redis("Finished with success", "--replicaof", "127.0.0.1", primary)
        first, second = (self.start_relay(primary) for _ in range(2))
        self.ports = []
        for number in range(proxies):
            lines = f"    server s2 127.0.0.1:{second}\n    http-request set-header X-Proxy {number}\n"
            proxy = start_proxy_before("haproxy", self.processes[2], first, workspace, "wss", lines)
            proxy.warm_up()
            self.processes.append(proxy.balancer)
            self.ports.append(proxy.port)

    def start(self, words: list[object], sign: str) -> None:
        process = self.workspace.start(f"usual-{len(self.processes)}", words,
                                       env=os.environ | {"NODE_PATH": "/usr/share/nodejs"})
        process.wait_until("it was ready", lambda: sign in process.text())
        self.processes.append(process)

    def start_redis(self, sign: str, *flags: object) -> int:
        port = free_port()
        self.start([find_program("redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", "",
                    "--repl-diskless-sync-delay", 0, *flags], sign)
        return port

    def start_relay(self, redis: int) -> int:
        port = free_port()
        self.start([find_program("node"), PEERS / "relay.mjs", port, redis], "listening")
        return port

    def connect(self, players: int, seconds: int) -> list[Process]:
        """Returns the crowds, one for each proxy, when all of them play."""
        wsload, crowds = self.workspace.compile(PEERS / "wsload.c", "-lssl", "-lcrypto"), []
        each = players // len(self.ports) // SEATS * SEATS
        for port in self.ports:
            words = [wsload, "wss", port, "tables", each, seconds, each // SEATS // SECONDS_PER_MOVE]
            crowds.append(self.workspace.start(f"usual-load-{port}", words, stdin=subprocess.PIPE))
        for crowd in crowds:
            crowd.wait_until("all were connected", lambda crowd=crowd: "begin" in crowd.text())
        return crowds


def report(crowd: Process) -> dict[str, int]:
    crowd.stdin.close()
    if crowd.wait() != 0:
        raise Failure(f"the usual stack has failed\n{crowd.log_end()}")
    return json.loads(crowd.text().splitlines()[-1])


def usual(workspace: Workspace, program: Path, tool: Path, players: int = PLAYERS, staked: bool = False) -> Figures:
    """Two servers with disks carry their crowd at the same time as the usual stack."""
    balancers = -(-players // PLAYERS_PER_BALANCER)
    cluster = start_cluster(workspace, program, 2, balancers, "wss", ["--state-dir", "{name}", *start_site(workspace)])
    visitors = Visitors(workspace, tool, flags=["--staked"] * staked)
    for balancer in cluster.balancers:
        if not visitors.add(players // balancers, [balancer], patience=60):
            raise Failure(f"only {visitors.total('seated'):,} players got a seat")
    stack = UsualStack(workspace, balancers)
    seconds = SECONDS + 2 * SECONDS_PER_MOVE * balancers
    crowds = stack.connect(players, seconds)
    time.sleep(SECONDS_PER_MOVE)
    groups = [processes(cluster.servers), processes(cluster.balancers), stack.processes]
    before = written_bytes(workspace.folder)
    servers, gateways, others = cores_used(groups, SECONDS)
    period, written = visitors.last(SECONDS), written_bytes(workspace.folder) - before
    memory = [sum(process.memory() for process in group) / 1e6 for group in (groups[0] + groups[1], groups[2])]
    reports = [report(crowd) for crowd in crowds]
    if problems := visitors.total("problems"):
        raise Failure(f"the players have found {problems} problems")
    ours = 1e6 * (servers + gateways) / period.moves_per_second
    theirs = 1e6 * others * seconds / sum(each["echoes"] for each in reports)
    return {f"{players:,} pages{' with stakes' * staked}: {title}": value for title, value in {
        "median of a move, ms": period.p50, "p99, ms": period.p99,
        "median in the usual stack, ms": max(each["p50"] for each in reports) / 1e3,
        "CPU of a move, µs": ours, "of that on the servers, µs": 1e6 * servers / period.moves_per_second,
        "CPU in the usual stack, µs": theirs, "CPU, % of the usual stack": 100 * ours / theirs,
        "memory, MB": memory[0], "memory of the usual stack, MB": memory[1],
        "bytes written for a move": written / period.moves_per_second / SECONDS}.items()}
