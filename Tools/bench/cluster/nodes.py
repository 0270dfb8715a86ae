"""A cluster of hokmd processes on free ports of loopback."""

import ssl
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster.processes import PATIENCE_SECONDS, Process, Workspace
from support.keys import make_cluster_key
from support.nodes import BareNode
from support.wire import Client


def connect(scheme: str, port: int, path: str) -> Client:
    context = None
    if scheme == "wss":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        # Some systems prefer P-384, which is slow under valgrind.
        context.set_ecdh_curve("prime256v1")
    return Client(port, context, path, patience=PATIENCE_SECONDS)


class Node(BareNode):
    """It stands for a machine of its own, since rooms without a copy on another machine store each move."""

    def __init__(self, cluster: "Cluster", name: str, mode: str, flags: Sequence[object]) -> None:
        common = [str(flag).replace("{name}", name) for flag in cluster.flags]
        super().__init__(cluster.workspace.folder, name, mode, cluster.servers[0] if cluster.servers else None,
                         ["--key-file", "cluster.key", "--echo", "--machine", name, *flags, *common],
                         patience=PATIENCE_SECONDS)
        self.cluster = cluster
        self.start(cluster.program)

    def launch(self, words: Sequence[object]) -> Process:
        return self.cluster.start(self.name, words, env={"HOKMD_TESTING": "1", "SWIFT_BACKTRACE": "enable=no"})


class Cluster:
    def __init__(self, workspace: Workspace, program: Path, flags: Sequence[object] = (),
                 start: Callable[..., Process] | None = None) -> None:
        """`flags` are for all nodes, with `{name}` for a node's name.

        `start` replaces `Workspace.start`, to run the nodes under a tool.
        """
        self.workspace, self.program, self.flags = workspace, program, flags
        self.start = start or workspace.start
        self.servers: list[Node] = []
        self.balancers: list[Node] = []
        make_cluster_key(program, workspace.folder)

    def add_server(self, capacity: int = 30000) -> Node:
        self.servers.append(Node(self, f"server-{len(self.servers) + 1}", "server", ["--capacity", capacity]))
        return self.servers[-1]

    def add_servers_at_once(self, count: int, capacity: int = 30000) -> None:
        names = [f"server-{len(self.servers) + number + 1}" for number in range(count)]
        with ThreadPoolExecutor(count) as pool:
            self.servers += list(pool.map(lambda name: Node(self, name, "server", ["--capacity", capacity]), names))

    def add_balancer(self, scheme: str) -> Node:
        flags: list[object] = []
        if scheme == "wss":
            flags += ["--tls-cert", self.workspace.certificate, "--tls-key", f"{self.workspace.certificate}.key"]
        self.balancers.append(Node(self, f"balancer-{len(self.balancers) + 1}-{scheme}", "balancer", flags))
        return self.balancers[-1]

    def wait_until_ready(self) -> None:
        """Waits until every node has a view in which all servers take rooms."""
        for node in self.servers + self.balancers:
            node.process.wait_until("it was ready", lambda: self.is_ready(node))

    def is_ready(self, node: Node) -> bool:
        status = node.get("/v1/status") or {}
        return bool(status.get("ready")) and len(status["view"]["serving"]) == len(self.servers)

    def start_players(self, balancer: Node, scheme: str, *flags: object) -> Process:
        """Starts `hokmd load burst` with these flags."""
        url = f"{scheme}://{balancer.address('players')}"
        trust = ["--insecure"] if scheme == "wss" else []
        return self.workspace.start(f"players-{time.monotonic_ns()}",
                                    [self.program, "load", "burst", "--url", url, *trust, *flags])
