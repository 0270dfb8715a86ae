"""No user pays an entry for a match that the user did not see, and a balancer's outage costs none."""

import asyncio
import contextlib
import json
import signal
import time

import websockets
from databases import run_one
from pools import PAIRS, queue, rooms
from replicas import add_node
from stakes import Match, connect
from support.player import Message, Player
from support.waiting import wait
from users import until
from world import SiteNode, World


async def pay(world: World, node: SiteNode, user: str, pool: str) -> Player:
    return await queue(world, node, user, pool, entry=f"of-{user}", on_absence="forfeit", **PAIRS)


async def withdraw(node: SiteNode, user: str) -> Message:
    status, body = await asyncio.to_thread(node.request, f"/v1/entries/of-{user}", method="DELETE")
    assert status == 200, body
    return json.loads(body)


async def rest_of(player: Player) -> list[str]:
    """Returns the types of the messages until the socket closes, without the queue's progress."""
    kinds = []
    with contextlib.suppress(websockets.ConnectionClosed):
        while True:
            kinds.append((await player.receive())["type"])
    return [kind for kind in kinds if kind != "queued"]


async def a_sleeping_user_keeps_the_entry(world: World, node: SiteNode) -> None:
    sleeper = await pay(world, node, "sleeper", "sleep")
    sleeper.socket.transport.pause_reading()
    first = await pay(world, node, "first", "sleep")
    # A frozen page answers Pings, but not the frame. Its draw comes with that of the others.
    frozen = await connect(node)
    hokm = {"pool": "frozen", "entry": "of-frozen", "on_absence": "forfeit", **PAIRS}
    await frozen.expect("queued", "quick", auth=world.signer.token("frozen", hokm=hokm), confirms=True)
    await pay(world, node, "other", "frozen")
    assert await rest_of(frozen) == ["drawn"] and frozen.socket.close_code == 1013
    assert len(set(await rooms([first, await pay(world, node, "second", "sleep")]))) == 1
    sleeper.socket.transport.resume_reading()
    assert "joined" not in await rest_of(sleeper)
    assert [(await withdraw(node, user))["used"] for user in ("sleeper", "frozen")] == [False, False]


async def a_withdrawal_leaves_the_queue(world: World, node: SiteNode) -> None:
    lone = await pay(world, node, "lone", "withdrawal")
    await withdraw(node, "lone")
    assert (await until(lone, "notice"))["code"] == "bad_entry"
    late, waiting = [await pay(world, node, user, "withdrawal") for user in ("late", "waiting")]
    await withdraw(node, "late")
    assert await rest_of(late) == ["notice"]
    assert len(set(await rooms([waiting, await pay(world, node, "next", "withdrawal")]))) == 1


async def a_used_entry_names_its_match(world: World, node: SiteNode) -> None:
    ann, _ = [await pay(world, node, user, "used") for user in ("ann", "bob")]
    joined = await until(ann, "joined")
    while not any(event["type"] == "deal" for event in (await until(ann, "events"))["events"]):
        pass
    await ann.expect("ok", "leave")
    notice = await until(await pay(world, node, "ann", "used"), "notice")
    assert (notice["code"], notice["room"], notice["match"]) == ("bad_entry", joined["room"], joined["terms"]["match"])
    assert await withdraw(node, "ann") == {"id": "of-ann", "used": True, "match": notice["match"]}


def test_only_a_user_who_is_there_pays_with_either_store(world: World) -> None:
    nodes = [add_node(world).run(), run_one(world)[1]]
    cases = (a_sleeping_user_keeps_the_entry, a_withdrawal_leaves_the_queue, a_used_entry_names_its_match)

    async def play() -> None:
        await asyncio.gather(*(case(world, node) for node in nodes for case in cases))
    asyncio.run(play())


def add_balancer(world: World, node: SiteNode) -> SiteNode:
    return add_node(world, {"mode": "balancer", "state-dir": None, "join": node.address("gossip")}).run()


def test_the_sessions_of_a_balancer_that_returns_take_no_seat_and_no_time(world: World) -> None:
    node = add_node(world).run()
    balancer = add_balancer(world, node)
    match = Match(world, node, ["cy", "di"], reserve=60, players=2, turn_seconds=4)

    async def play() -> None:
        # These sockets stay open, and answer Pings.
        former = [await pay(world, balancer, user, "gold") for user in ("ann", "bob")]
        seated = [await match.join(user, balancer) for user in ("cy", "di")]
        while (turn := (await until(seated[1], "events"))["events"][-1])["type"] != "turn":
            pass
        balancer.process.send_signal(signal.SIGSTOP)
        live = [await pay(world, node, user, "gold") for user in ("ann", "bob")]
        await rooms(live)
        # The fault lasts longer than the first turn, its events and the lag allowance.
        await asyncio.sleep(9)
        balancer.process.send_signal(signal.SIGCONT)
        assert (await until(seated[turn["seat"]], "deadline"))["deadline_ms"] > 3_000
        for player in former:
            assert "joined" not in await rest_of(player)
        for player in live:
            await player.expect("ok", "back")
    asyncio.run(play())


def test_a_balancer_that_is_cut_off_refuses_at_once(world: World) -> None:
    node = add_node(world).run()
    balancer = add_balancer(world, node)
    match = Match(world, node, ["ann", "bob"], reserve=60, players=2)

    async def join() -> None:
        player = await connect(balancer)
        node.process.send_signal(signal.SIGSTOP)
        await asyncio.to_thread(wait, "the balancer notices", lambda: not balancer.is_ready())
        start = time.monotonic()
        await player.expect("unavailable", "join", room=match.room, auth=world.signer.token("ann"))
        assert time.monotonic() - start < 10, "the balancer has held the request"
    try:
        asyncio.run(join())
    finally:
        node.process.send_signal(signal.SIGCONT)
