"""Checks that rooms, orders and results pass from the files of release 0.3.0 into the store, and back."""

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from store import ask, cancel, downgrade, open_table, order, outcome, site_flags
from support.nodes import BareNode, Node, agree, cluster
from support.waiting import PATIENCE, wait
from support.webhook import Site, make_webhook_secret

OLD_FILES = {"rooms.db", "results.db"}


def files(node: BareNode) -> set[str]:
    return {path.name for path in Path(node.folder, node.name).glob("*.db")}


class Stock:
    """The data of a cluster. The site refuses the results named `owed-*` until `check_site`."""

    def __init__(self, nodes: Sequence[BareNode], site: Site) -> None:
        self.node, self.site = nodes[0], site
        self.tables: list[dict[str, Any]] = []
        self.matches: dict[str, list[Any]] = {}
        site.answer = lambda match: 400 if str(match).startswith("owed") else 200
        make_webhook_secret(self.node.folder)
        flags = [*site_flags(self.node.folder), "--webhook-url", f"http://127.0.0.1:{site.server_port}/",
                 "--webhook-secret-file", "webhook.secret", "--dry-run", "--drain-spread", "100ms"]
        for node in nodes:
            node.flags = [*node.flags, *flags]

    def match(self, name: str) -> list[Any]:
        answer = wait(f"an answer for {name}", lambda: self.node.get(f"/v1/matches/{name}"))
        return [answer.get(field) for field in ("room", "state", "ref", "result")]

    def named(self, *kinds: str) -> list[str]:
        return [name for name in self.matches if name.startswith(kinds)]

    def check_and_add(self) -> None:
        """Checks all data, ends the open orders, and adds a table, an order, a delivered and an undelivered result."""
        for table in self.tables:
            assert outcome(self.node, table) == "joined", "a room is lost"
            assert ask(self.node, ("resume", {"token": table["token"], "version": 0}))["type"] == "joined"
        found = {name: self.match(name) for name in self.matches}
        assert found == self.matches, (found, self.matches)
        earlier = self.named("open")[-1:]
        opened, *ended = (f"{kind}-{len(self.tables)}" for kind in ("open", "paid", "owed"))
        for name in opened, *ended:
            order(self.node, name)
        self.tables.append(open_table(self.node))
        for name in earlier + ended:
            cancel(self.node, name)
        for name in opened, *earlier, *ended:
            self.matches[name] = self.match(name)
            assert ("waiting" if name == opened else "ended") in self.matches[name], self.matches
        self.wait_for_backlog(len(self.tables))

    def wait_for_backlog(self, count: int) -> None:
        wait(f"{count} results are undelivered",
             lambda: (self.node.get("/v1/webhooks") or {}).get("undelivered") == count,
             details=lambda: self.node.request("/v1/webhooks"))

    def check_site(self) -> None:
        """The site gets each result, under one `webhook-id` and with the same bytes."""
        results = {name: match[-1] for name, match in self.matches.items() if "ended" in match}
        self.site.answer_all(200)
        wait("the results are sent again", lambda: self.node.request("/v1/webhooks/resend", {})[0] == 200)
        self.site.wait_for(results)
        self.wait_for_backlog(0)
        events = {name: [json.loads(body)["data"] for _, body in each]
                  for name, each in self.site.events.items() if name}
        assert events == {name: [result] for name, result in results.items()}, self.site.events
        listed = json.loads(self.node.read("/v1/matches"))["matches"]
        assert sorted(match["id"] for match in listed) == sorted(results), listed


def start(nodes: Sequence[BareNode], binary: str) -> None:
    for node in nodes:
        node.start(binary)
    wait("all are ready", lambda: agree(nodes))


def wait_for_store(nodes: Sequence[BareNode]) -> None:
    wait("the nodes have only the store", lambda: all(files(node) == {"store.db"} for node in nodes),
         details=lambda: [(files(node), node.get("/v1/status")["migration"]) for node in nodes])
    for node in nodes:
        assert node.get("/v1/status")["migration"] is None
        assert "discarded" not in node.text() and "not written" not in node.text()


def crash(nodes: Sequence[BareNode], binary: str) -> None:
    for node in nodes:
        node.kill()
    start(nodes, binary)


def check_single(folder: str, program: str, released: str) -> None:
    node = BareNode(folder, "a1", "all", flags=["--key-file", "cluster.key", "--state-dir", "a1"])
    with Site() as site, cluster(program, folder, [node]):
        stock = Stock([node], site)
        start([node], released)
        stock.check_and_add()
        node.stop()
        start([node], program)
        wait_for_store([node])
        assert all(Path(folder, "a1", f"{name}.old").exists() for name in OLD_FILES)
        crash([node], program)
        stock.check_and_add()

        node.stop()
        assert node.spawn(released).wait(PATIENCE) == 69, "the release runs without the store's data"
        start([node], program)
        downgrade(program, node)
        screen = subprocess.check_output([program, "status", "--admin", node.address("admin")], text=True)
        assert "format   that of 0.3.0, for a1\n" in screen and files(node) == OLD_FILES, (screen, files(node))
        crash([node], released)
        stock.check_and_add()

        Path(folder, "a1/store.db.old").rename(f"{folder}/a1/store.db")
        crash([node], program)
        wait_for_store([node])
        stock.check_and_add()
        stock.check_site()


def check_cluster(folder: str, program: str, released: str) -> None:
    first = Node(folder, "b1", "balancer")
    nodes = [first, *(Node(folder, name, "server", first) for name in ("s1", "s2"))]
    late = Node(folder, "b2", "balancer", first)
    with Site() as site, cluster(program, folder, [*nodes, late]):
        stock = Stock([*nodes, late], site)
        for node in *nodes, late:
            node.environment["HOKMD_MACHINE"] = node.name
        start(nodes, released)
        stock.check_and_add()

        # A rolling upgrade.
        for node in nodes:
            assert not any("store.db" in files(each) for each in nodes)
            node.stop()
            node.start(program)
            wait(f"{node.name} is back", lambda: agree(nodes))
        wait_for_store(nodes)
        crash(nodes, program)
        stock.check_and_add()

        # A node of the release joins, and takes the place of a keeper.
        late.start(released)
        wait("b2 has joined", lambda: agree([*nodes, late]))
        held = {"state": "keepers", "held_by": ["b2"], "waits_for": None}
        wait("the status names b2", lambda: first.get("/v1/status")["migration"] == held)
        nodes[2].stop()
        wait("b2 is a keeper", lambda: files(late) == OLD_FILES)
        stock.check_and_add()
        nodes[2].start(program)
        wait("s2 is back", lambda: agree([*nodes, late]))

        # It misses the migration, and returns with an order that has ended since.
        late.stop()
        wait("b2 is forgotten", lambda: first.request("/v1/forget", {"node": "b2"})[0] == 200)
        wait_for_store(nodes)
        stock.check_and_add()
        late.start(program)
        wait_for_store([late])
        late.stop()

        # All go back, and are then upgraded while they are stopped.
        downgrade(program, first)
        crash(nodes, released)
        stock.check_and_add()
        for node in reversed(nodes):
            node.stop()
        start(nodes, program)
        wait_for_store(nodes)
        crash(nodes, program)
        stock.check_and_add()
        stock.check_site()
