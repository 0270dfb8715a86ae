"""A cluster of a balancer and three servers on loopback."""

import contextlib
import json
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterator

from page import expect
from server import Server

# Forming a cluster and taking over its rooms takes long on a busy machine.
CLUSTER_PATIENCE = 90


def admin(node: Server, path: str) -> str:
    """Returns the body of a successful answer of the admin port, or else an empty text."""
    try:
        with urllib.request.urlopen(f"http://{node.addresses['admin']}{path}", timeout=CLUSTER_PATIENCE) as answer:
            return answer.read().decode()
    except OSError:
        return ""


class Cluster:
    def __init__(self, nodes: dict[str, Server]) -> None:
        self.nodes = nodes
        self.balancer = nodes["b1"]

    def wait_until_ready(self) -> None:
        end = time.monotonic() + CLUSTER_PATIENCE
        while not all(self.is_ready(node) for node in self.nodes.values()):
            expect(time.monotonic() < end, "the cluster is not ready:\n" + "".join(self.balancer.lines[-30:]))
            time.sleep(0.05)

    def is_ready(self, node: Server) -> bool:
        members = json.loads(admin(node, "/v1/members") or "{}").get("members", [])
        ready = {one["node"] for one in members if (one["status"], one["state"]) == ("alive", "ready")}
        return ready == self.nodes.keys() and bool(admin(node, "/readyz"))

    def kill_owner(self, room: str) -> None:
        self.wait_until_ready()
        self.nodes.pop(json.loads(admin(self.balancer, f"/v1/rooms/{room}"))["owner"]).kill()


@contextlib.contextmanager
def cluster_of(binary: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder, contextlib.ExitStack() as stack:
        subprocess.run([binary, "keygen", "--out", f"{folder}/key"], check=True, capture_output=True)
        nodes: dict[str, Server] = {}
        for name in ("b1", "s1", "s2", "s3"):
            join = ["--join", nodes["b1"].addresses["gossip"]] if nodes else []
            nodes[name] = Server(binary, "server" if nodes else "balancer", [
                "--name", name, "--key-file", f"{folder}/key", "--state-dir", f"{folder}/{name}",
                "--bootstrap-expect", "3", *join])
            stack.callback(nodes[name].kill)
        cluster = Cluster(nodes)
        cluster.wait_until_ready()
        yield cluster
