"""A cluster of a balancer and servers on loopback."""

import contextlib
import tempfile
from collections.abc import Iterator

from server import BOT_THINK, page_url
from support.nodes import Node, agree, cluster
from support.waiting import wait

# Forming a cluster and taking over its rooms takes long on a busy machine.
CLUSTER_PATIENCE = 90


class Cluster:
    def __init__(self, nodes: list[Node]) -> None:
        self.nodes = {node.name: node for node in nodes}
        self.balancer = nodes[0]
        self.url = page_url(self.balancer)

    def wait_until_ready(self) -> None:
        wait("the cluster is ready", lambda: agree(list(self.nodes.values())), CLUSTER_PATIENCE)

    def kill_owner(self, room: str) -> None:
        self.wait_until_ready()
        self.nodes.pop(self.balancer.get(f"/v1/rooms/{room}")["owner"]).kill()


@contextlib.contextmanager
def cluster_of(binary: str, servers: int = 3) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as top:
        folder = f"{top}/cluster"
        nodes = [Node(folder, "b1", "balancer", None, BOT_THINK, patience=CLUSTER_PATIENCE)]
        nodes += [Node(folder, name, "server", nodes[0], [*BOT_THINK, "--machine", name], patience=CLUSTER_PATIENCE)
                  for name in ("s1", "s2", "s3")[:servers]]
        with cluster(binary, folder, nodes):
            for node in nodes:
                node.start(binary)
            running = Cluster(nodes)
            running.wait_until_ready()
            yield running
