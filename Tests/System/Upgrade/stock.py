"""Rooms, orders and results that a cluster must keep through a change of its release."""

import json
from collections.abc import Sequence
from typing import Any

from store import ask, cancel, open_table, order, outcome, site_flags
from support.nodes import BareNode
from support.waiting import wait
from support.webhook import Site, make_webhook_secret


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
                  for name, each in self.site.events.items() if name in self.matches}
        wrong = {name: (events.get(name), results.get(name)) for name in events.keys() | results.keys()
                 if events.get(name) != [results.get(name)]}
        assert not wrong, wrong
        listed = json.loads(self.node.read("/v1/matches"))["matches"]
        assert sorted(match["id"] for match in listed if match["ref"]) == sorted(results), listed
