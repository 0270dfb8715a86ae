"""The life of a cluster on an orchestrator that runs its nodes as Docker containers.

ecs/run and nomad/run use it, inside with-docker.
"""

import contextlib
import functools
import json
import select
import socket
import socketserver
import subprocess
import threading
from collections.abc import Callable, Iterator
from typing import Any, Protocol

from rollouts import switch_and_go_back
from support import waiting
from support.admin import Admin
from support.load import OUT_OF_REACH

PLAYERS = 40
WAIT_SECONDS = 300

# A failed command counts as "not yet": containers come and go.
wait = functools.partial(waiting.wait, seconds=WAIT_SECONDS, pause=0.5, tolerated=(ChildProcessError,))


class Orchestrator(Protocol):
    health_path: str

    def deploy(self, servers: int) -> None:
        """Starts balancers and scaler, or replaces them one by one, with a policy of so many servers."""

    def upgrade(self, image: str) -> None:
        """Makes this the image of the two servers, without stopping one."""

    def stop_server(self, name: str) -> None:
        """Stops a server behind the scaler's back, as the reclaim of a machine does."""

    def kill(self, victims: list[str]) -> None:
        """Kills these containers at once. The orchestrator then restarts those that it keeps running."""

    def balancers(self) -> list[tuple[str, int]]:
        """The addresses of the player ports."""


def run(*command: str) -> str:
    result = subprocess.run(command, capture_output=True, text=True, timeout=2 * WAIT_SECONDS, check=False)
    if result.returncode != 0:
        raise ChildProcessError(f"{' '.join(command)}: {result.stdout}{result.stderr}")
    return result.stdout.strip()


def load_image(path: str) -> str:
    return run("docker", "load", "--quiet", "--input", path).split()[-1]


def containers() -> list[str]:
    return run("docker", "ps", "--quiet").split()


def status(container: str) -> Any:
    return json.loads(run("docker", "exec", container, "hokmd", "status", "--json"))


def is_ready(address: tuple[str, int], path: str) -> bool:
    try:
        return Admin(f"{address[0]}:{address[1]}", patience=5).request(path)[0] == 200
    except OSError:
        return False


class Proxy(socketserver.ThreadingTCPServer):
    """Stands for the load balancer: passes each connection to a balancer that is ready."""

    daemon_threads = True
    request_queue_size = 2 * PLAYERS

    def __init__(self, orchestrator: Orchestrator) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.orchestrator = orchestrator
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: Any, client_address: Any) -> None:
        path = self.orchestrator.health_path
        target = next((each for each in self.orchestrator.balancers() if is_ready(each, path)), None)
        if target is None:
            return
        with contextlib.suppress(OSError), socket.create_connection(target) as balancer:
            other = {request: balancer, balancer: request}
            while True:
                for source in select.select(list(other), [], [])[0]:
                    if not (data := source.recv(65536)):
                        return
                    other[source].sendall(data)


class Lifecycle:
    def __init__(self, orchestrator: Orchestrator, image: str) -> None:
        self.orchestrator = orchestrator
        self.image = image
        self.proxy = Proxy(orchestrator)
        self.load = ""
        # The container of each node, as of the last call of `settle`.
        self.nodes: dict[str, str] = {}
        self.passed = 0

    def check(self, further_steps: Callable[[], None]) -> None:
        try:
            self.steps()
            further_steps()
        except Exception:
            for container in run("docker", "ps", "--all", "--quiet").split():
                print(f"--- {container}", flush=True)
                subprocess.run(["docker", "logs", "--tail", "25", container], check=False)
            raise
        print(f"{self.passed} passed, 0 failed")

    def steps(self) -> None:
        self.orchestrator.deploy(servers=2)
        self.settle("the first start", servers=2, gone=[])
        with self.players():
            self.orchestrator.deploy(servers=3)
            self.settle("a rolling deployment that adds a server", servers=3, gone=self.voters())
            reclaimed = min(name for name in self.nodes if name.startswith("auto-"))
            self.orchestrator.stop_server(reclaimed)
            self.settle("the reclaim of a server", servers=3, gone=[self.nodes[reclaimed]])
            self.orchestrator.deploy(servers=2)
            self.settle("a rolling deployment that removes a server", servers=2, gone=self.voters())
            self.roll_out()
        self.orchestrator.kill(self.voters())
        self.settle("the loss of balancers and scaler", servers=2, gone=self.voters())
        everything = list(self.nodes.values())
        self.orchestrator.kill(everything)
        self.settle("the loss of all nodes", servers=2, gone=everything)
        with self.players():
            self.orchestrator.kill(server := [self.nodes[min(self.nodes)]])
            self.settle("the crash of a server", servers=2, gone=server)

    def roll_out(self) -> None:
        def hokmd(words: str) -> str:
            return run("docker", "exec", self.voters()[0], "hokmd", *words.split())

        def images() -> list[str]:
            servers = set(containers()) - {self.load, *self.voters()}
            return run("docker", "inspect", "--format", "{{.Config.Image}}", *servers).split()

        for tag in "green", "next":
            run("docker", "tag", self.image, f"hokmd:{tag}")
        switch_and_go_back("green", hokmd, images, wait)
        self.settle("a blue-green release and its undo", servers=2, gone=[])
        self.orchestrator.upgrade("hokmd:next")
        self.settle("a new image", servers=2, gone=list(set(self.nodes.values()) - set(self.voters())))
        hokmd("rollout status --wait")
        assert images() == ["hokmd:next"] * 2, images()

    def voters(self) -> list[str]:
        return [container for name, container in self.nodes.items() if not name.startswith("auto-")]

    def settle(self, event: str, servers: int, gone: list[str]) -> None:
        """Waits until exactly two balancers, a scaler and the servers run, and all have the same view."""

        def is_settled() -> bool:
            running = set(containers()) - {self.load}
            if len(running) != 3 + servers or running & set(gone):
                return False
            reports = {container: status(container) for container in running}
            self.nodes = {report["self"]: container for container, report in reports.items()}
            view = reports[min(reports)]["view"]
            return (
                all(each["ready"] and each["quorum"] and each["view"] == view for each in reports.values())
                and len(view["serving"]) == servers
                and set(view["serving"] + view["voters"]) == set(self.nodes)
            )

        wait(f"one working cluster after {event}", is_settled)
        self.passed += 1
        print(f"ok: one working cluster after {event}: {' '.join(sorted(self.nodes))}", flush=True)

    @contextlib.contextmanager
    def players(self) -> Iterator[None]:
        """Players play meanwhile. Their sockets may close, but no move and no room may be lost."""
        command = (
            f"docker run --detach --network host --no-healthcheck {self.image} load burst --size {PLAYERS}"
            f" --duration 1h --max-closed 1000 --url ws://127.0.0.1:{self.proxy.server_address[1]}"
        )
        self.load = run(*command.split())[:12]

        def are_seated() -> bool:
            return bool(status(self.voters()[0])["players"] >= PLAYERS)

        wait("the players", are_seated)
        yield
        wait("the players", are_seated)
        run("docker", "kill", "--signal", "INT", self.load)
        code = run("docker", "wait", self.load)
        report = run("docker", "logs", self.load)
        print(report, flush=True)
        assert code == "0" and OUT_OF_REACH not in report, "the players' report has a fault"
        self.passed += 1
