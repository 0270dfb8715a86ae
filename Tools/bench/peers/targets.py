"""The balancers that are compared, each with an echo server in a process of its own."""

import os
import socket
import string
from dataclasses import dataclass
from pathlib import Path

from cluster.nodes import Cluster, connect
from cluster.processes import Process, Workspace, find_program

HERE = Path(__file__).parent


@dataclass
class Target:
    scheme: str
    port: int
    balancer: Process
    server: Process

    def warm_up(self) -> None:
        """Waits for a first echo, so that one-time setup does not count as the cost of connections."""
        def echoes() -> bool:
            try:
                with connect(self.scheme, self.port, "/v1/echo?room=000000") as client:
                    client.echo()
                return True
            except ConnectionRefusedError:
                return False
        self.balancer.wait_until("an echo", echoes)


def start_hokmd(program: Path, workspace: Workspace, scheme: str) -> Target:
    cluster = Cluster(workspace, program)
    server, balancer = cluster.add_server(), cluster.add_balancer(scheme)
    cluster.wait_until_ready()
    return Target(scheme, balancer.ports["players"], balancer.process, server.process)


def start_proxy(name: str, wsecho: Path, workspace: Workspace, scheme: str) -> Target:
    with listen() as backend:
        backend.setblocking(False)
        server = workspace.start("wsecho", [wsecho], stdin=backend)
        return start_proxy_before(name, server, backend.getsockname()[1], workspace, scheme)


def start_proxy_before(name: str, server: Process, port: int, workspace: Workspace, scheme: str,
                       last_lines: str = "") -> Target:
    with listen() as plain, listen() as secure:
        ports = {"backend": port, "ws": plain.getsockname()[1], "wss": secure.getsockname()[1]}
    file, flags = {
        "haproxy": ("haproxy.cfg", ["-db", "-f"]),
        "nginx": ("nginx.conf", ["-e", "stderr", "-p", workspace.folder, "-c"]),
    }[name]
    configuration = workspace.folder / f"{ports[scheme]}-{file}"
    # One thread for each core, as hokmd has.
    configuration.write_text(string.Template((HERE / file).read_text()).substitute(
        ports, certificate=workspace.certificate, threads=len(os.sched_getaffinity(0))) + last_lines)
    return Target(scheme, ports[scheme], workspace.start(name, [find_program(name), *flags, configuration]), server)


def listen() -> socket.socket:
    return socket.create_server(("127.0.0.1", 0), backlog=4096)
