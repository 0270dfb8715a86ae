"""A cluster with a balancer and two servers in each region."""

from collections.abc import Sequence

from network import ANYCAST, Region
from support.nodes import BareNode, agree
from support.processes import Process
from support.waiting import wait

PLAYERS_URL = f"ws://{ANYCAST}:8080"


class RegionalNode(BareNode):
    """Number 0 is the region's balancer. The ports are fixed, since the namespace belongs to the test."""

    def __init__(self, folder: str, region: Region, number: int, flags: Sequence[str]) -> None:
        super().__init__(folder, f"{region.name}{number}", "server" if number else "balancer",
                         flags=["--region", region.name, "--loops", "1", "--key-file", "cluster.key",
                                "--state-dir", f"{region.name}{number}", "--machine", f"{region.name}{number}", *flags])
        self.region, self.number = region, number
        self.admin_address = self.address("admin")

    def address(self, port: str) -> str:
        return {"gossip": f"0.0.0.0:{7100 + self.number}", "link": f"0.0.0.0:{7200 + self.number}",
                "admin": f"127.0.0.1:{7300 + self.number}", "players": "0.0.0.0:8080"}[port]

    def launch(self, words: Sequence[object]) -> Process:
        with self.region.entered():
            return super().launch(words)

    def request(self, path: str, body: object = None) -> tuple[int, str]:
        with self.region.entered():
            return super().request(path, body)


class World:
    def __init__(self, program: str, folder: str, regions: Sequence[Region], copies: str) -> None:
        self.program, self.regions, self.copies = program, regions, copies
        # With fewer founders than a majority, each region founds a cluster before the others' packets arrive.
        flags = ["--bootstrap-expect", "5", "--region-copies", copies,
                 "--join", ",".join(f"{region.address}:7100" for region in regions)]
        self.nodes = [RegionalNode(folder, region, number, flags) for region in regions for number in range(3)]
        self.named = {node.name: node for node in self.nodes}

    def inside(self, region: Region) -> list[RegionalNode]:
        return [node for node in self.nodes if node.region is region]

    def outside(self, region: Region) -> list[RegionalNode]:
        return [node for node in self.nodes if node.region is not region]

    def start(self, nodes: Sequence[RegionalNode]) -> None:
        for node in nodes:
            node.spawn(self.program)
        self.settle()

    def voters(self, region: Region) -> int:
        return sum(self.named[name].region is region for name in self.nodes[0].ask("/v1/status")["view"]["voters"])

    def settle(self) -> None:
        def is_whole(node: RegionalNode) -> bool:
            status = node.ask("/v1/status")
            return (status["quorum"] and len(status["view"]["serving"]) == 2 * len(self.regions)
                    and status["rooms"]["unreplicated"] == status["rooms"]["paused"] == 0)

        wait("all nodes are in the cluster", lambda: agree(self.nodes) and all(map(is_whole, self.nodes)), pause=0.2,
             details=lambda: self.nodes[0].request("/v1/status"))
        wait("the voters are spread evenly", lambda: sorted(map(self.voters, self.regions)) == [1, 2, 2])
