"""A cluster of hokmd processes on free ports of loopback."""

import contextlib
import http.client
import json
import re
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster.processes import PATIENCE_SECONDS, Process, Workspace


@dataclass
class Node:
    process: Process

    def port(self, name: str) -> int:
        pattern = re.compile(rf" listening .*\b{name}=127\.0\.0\.1:(\d+)\s")
        match = self.process.wait_until(f"it opened '{name}'", lambda: pattern.search(self.process.log.read_text()))
        return int(match[1])

    def get(self, path: str) -> str | None:
        """Returns the admin port's answer, or None if its status is not 200."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port("admin"), PATIENCE_SECONDS)) as admin:
            admin.request("GET", path)
            response = admin.getresponse()
            return response.read().decode() if response.status == 200 else None

    def metric(self, name: str) -> float:
        return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.get("/metrics") or "", re.MULTILINE)))


class Cluster:
    def __init__(self, workspace: Workspace, program: Path, flags: Sequence[object] = (),
                 start: Callable[..., Process] | None = None) -> None:
        """`flags` are for all nodes. `start` replaces `Workspace.start`, to run the nodes under a tool."""
        self.workspace, self.program, self.flags = workspace, program, flags
        self.start = start or workspace.start
        self.servers: list[Node] = []
        self.balancers: list[Node] = []
        subprocess.run([program, "keygen", "--out", "key"], cwd=workspace.folder, check=True, capture_output=True)

    def add_server(self) -> Node:
        self.servers.append(self.start_node(f"server-{len(self.servers) + 1}", "--mode", "server", "--capacity", 30000))
        return self.servers[-1]

    def add_balancer(self, scheme: str) -> Node:
        flags: list[object] = ["--mode", "balancer", "--players", "127.0.0.1:0"]
        if scheme == "wss":
            flags += ["--tls-cert", self.workspace.certificate, "--tls-key", f"{self.workspace.certificate}.key"]
        self.balancers.append(self.start_node(f"balancer-{scheme}", *flags))
        return self.balancers[-1]

    def start_node(self, name: str, *flags: object) -> Node:
        words = [self.program, "--name", name, "--key-file", "key", "--echo", *flags, *self.flags]
        for port in ("gossip", "link", "admin"):
            words += [f"--{port}", "127.0.0.1:0"]
        if self.servers:
            words += ["--join", f"127.0.0.1:{self.servers[0].port('gossip')}"]
        return Node(self.start(name, words, env={"HOKMD_TESTING": "1", "SWIFT_BACKTRACE": "enable=no"}))

    def wait_until_ready(self) -> None:
        """Waits until every node has a view in which all servers take rooms."""
        for node in self.servers + self.balancers:
            node.process.wait_until("it was ready", lambda: self.is_ready(node))

    def is_ready(self, node: Node) -> bool:
        status = json.loads(node.get("/v1/status") or "{}")
        return bool(status.get("ready")) and len(status["view"]["serving"]) == len(self.servers)

    def start_players(self, balancer: Node, scheme: str, *flags: object) -> Process:
        """Starts `hokmd load burst` with these flags."""
        url = f"{scheme}://127.0.0.1:{balancer.port('players')}"
        trust = ["--insecure"] if scheme == "wss" else []
        return self.workspace.start("players", [self.program, "load", "burst", "--url", url, *trust, *flags])
