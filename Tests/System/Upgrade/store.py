"""Checks stored rooms, orders and results while nodes go back to a release and are upgraded again."""

import asyncio
import json
import re
from pathlib import Path
from typing import Any

from support.keys import write_secret
from support.nodes import BareNode, Node, agree, cluster
from support.player import Player
from support.waiting import wait

WITHOUT_STORE = ("0.1.0", "0.2.0")
ORDER = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "join_within": "10m", "ref": {"stake": 50}}


def site_flags(folder: str) -> list[str]:
    """The options with which a node accepts orders."""
    write_secret(f"{folder}/keys.json", json.dumps({"keys": [{"kty": "oct", "k": "BQUF" * 11}]}))
    return ["--auth", "optional", "--auth-keys-file", f"{folder}/keys.json"]


def order(node: BareNode, name: str) -> None:
    wait(f"{name} is ordered", lambda: node.request(f"/v1/matches/{name}", ORDER, "PUT")[0] in (200, 201))


def cancel(node: BareNode, name: str) -> None:
    wait(f"{name} is cancelled", lambda: node.request(f"/v1/matches/{name}", method="DELETE")[0] == 200)


def ask(node: BareNode, *requests: tuple[str, dict[str, Any]]) -> dict[str, Any]:
    """Sends the requests on a new connection, and returns the first reply."""
    async def exchange() -> dict[str, Any]:
        async with Player(f"ws://{node.address('players')}/v1/play") as player:
            return [await player.ask(kind, **fields) for kind, fields in requests][0]
    return asyncio.run(exchange())


def open_table(node: BareNode) -> dict[str, Any]:
    joined = ask(node, ("create", {"name": "Ana", "options": {"turn_seconds": 0}}), ("bots", {}))
    assert joined["type"] == "joined", joined
    return joined


def outcome(node: BareNode, table: dict[str, Any]) -> str:
    """The answer to a spectator, once the node is sure whether the room exists."""
    def answer() -> str | None:
        reply = ask(node, ("watch", {"room": table["room"]}))
        return None if reply.get("code") == "unavailable" else reply.get("code", reply["type"])
    return wait(f"an answer for room {table['room']}", answer, pause=0.2, details=lambda: node.text()[-2000:])


def check_cluster(folder: str, program: str, released: str) -> None:
    """The balancer keeps today's program and its store, while a stored room ends on servers of the release."""
    balancer = Node(folder, "b1", "balancer")
    servers = [Node(folder, name, "server", balancer) for name in ("s1", "s2")]
    nodes = [balancer, *servers]

    def replace_servers(binary: str) -> None:
        for server in servers:
            server.stop()
            server.start(binary)
            wait(f"{server.name} is back", lambda: agree(nodes))

    with cluster(program, folder, nodes):
        for node in nodes:
            node.start(program)
        wait("all are ready", lambda: agree(nodes))
        assert not [*Path(folder).glob("*/rooms.db*"), *Path(folder).glob("*/results.db*")], "old files exist"
        ending, lasting = open_table(balancer), open_table(balancer)
        replace_servers(released)
        joined = ask(balancer, ("resume", {"token": ending["token"], "version": 0}), ("leave", {}))
        assert joined["type"] == "joined", joined
        wait("the room ends", lambda: outcome(balancer, ending) == "no_such_room")
        replace_servers(program)
        for node in reversed(nodes):
            node.stop()
        for node in nodes:
            node.start(program)
        wait("all are ready", lambda: agree(nodes))
        assert outcome(balancer, lasting) == "joined", "a room that came from the release is lost"
        assert ask(balancer, ("watch", {"room": ending["room"]}))["type"] == "error", "an old room is back"
        assert re.search(r" store opened .* rooms=1\b", balancer.process.text()), "an old room is still stored"
