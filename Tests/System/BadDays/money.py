"""A power cut deals no staked hand anew, and a restore gives an order no second `webhook-id`."""

import asyncio
import json
import shutil
from typing import Any

from configured import ConfiguredNode
from replicas import add_node, wait_for_replicas, wait_for_three_voters
from rooms import ask, expect_exact, open_rooms
from support.nodes import agree
from support.waiting import wait
from users import player_at
from world import SiteNode, World


def cut_power(nodes: list[SiteNode]) -> None:
    """All nodes stand still before the first one ends, so that none sees another's end."""
    with nodes[0].process.frozen(), nodes[1].process.frozen(), nodes[-1].process.frozen():
        for node in nodes:
            node.kill()
    for node in nodes:
        node.start(node.program)
    wait("all nodes are ready", lambda: agree(nodes))


def position(node: SiteNode, token: str, room: str) -> dict[str, Any] | None:
    """What the user sees; None unless it is the user's turn."""
    state = ask(node, "join", room=room, auth=token)["state"]
    seen = {name: state[name] for name in ("cards", "trick", "trump", "commitment", "score", "hand", "ply")}
    return seen if state["turn"] == 0 else None


def test_the_hand_of_an_order_outlasts_a_power_cut_of_three_machines(world: World) -> None:
    nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    wait_for_replicas(nodes)
    wait_for_three_voters(nodes)
    order = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "options": {"turn_seconds": 0}}
    token, seen = world.signer.token("u1"), {}

    async def play(room: str) -> None:
        async with player_at(nodes[0]) as player:
            player.entered = await player.ask("join", room=room, auth=token)
            await player.play(until=3)

    for match in range(6):
        path = f"/v1/matches/m{match}"
        wait("the order", lambda path=path: nodes[0].request(path, order, "PUT")[0] in (200, 201))
        room = nodes[0].get(path)["room"]
        asyncio.run(play(room))
        seen[room] = wait("the user's turn", lambda room=room: position(nodes[0], token, room))
    cut_power(nodes)
    assert {room: position(nodes[1], token, room) for room in seen} == seen


def test_a_copy_on_the_same_machine_does_not_replace_the_disk(world: World) -> None:
    nodes = [add_node(world, {"machine": "one"}) for _ in range(3)]
    world.run_cluster()
    wait_for_three_voters(nodes)
    rooms = open_rooms(nodes[0])
    cut_power(nodes)
    expect_exact(nodes[0], rooms)


def test_an_order_that_is_repeated_after_a_restore_keeps_its_webhook_id(world: World) -> None:
    node = ConfiguredNode(world).run()
    node.backup()
    world.site.wait_for(node.finish("paid", 2))
    node.lose()
    node.command("restore", "--original-is-gone", node.backup_file)
    world.site.accepted.clear()
    world.site.wait_for(node.run().finish("paid", 2))
    first, second = (world.site.events[match] for match in ("paid-000", "paid-001"))
    assert len({json.loads(body)["data"]["room"] for _, body in first}) == 2, "the match was not played twice"
    assert len(dict(first)) == len(dict(second)) == 1 and dict(first).keys() != dict(second).keys(), first

    # Another body is another order, and so is one in another cluster.
    for options, ref in ({}, "other"), ({"cluster": "second"}, None):
        node.kill()
        shutil.rmtree(node.state)
        node.configure(options)
        node.run()
        order = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "ref": ref or "<paid-000>".ljust(900, ".")}
        wait("the order", lambda order=order: node.request("/v1/matches/paid-000", order, "PUT")[0] in (200, 201))
        count = len(dict(first))
        node.cancel("paid-000")
        wait("a new ID", lambda count=count: len(dict(first)) == count + 1)
