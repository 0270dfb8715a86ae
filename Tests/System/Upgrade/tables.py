"""Checks hosted tables while the servers of a cluster go back to the previous release and are upgraded again."""

import asyncio
from collections.abc import Callable
from typing import Any

from support.player import Player

# New rooms go to the emptiest server, so this many reach both servers.
TABLES = 4
FRIENDS = {"hosted": True, "stand_in": True, "turn_seconds": 0}
HOUSE_RULES = {**FRIENDS, "players": 3, "public": True}


class Balancer:
    """The player port of a node."""

    def __init__(self, address: str) -> None:
        self.url = f"ws://{address}/v1/play"
        self.clients: list[Player] = []

    async def connect(self) -> Player:
        client = await Player(self.url).connect()
        self.clients.append(client)
        return client

    async def enter(self, kind: str, **fields: Any) -> Player:
        client = await self.connect()
        reply = await client.ask(kind, **{"name": "Ana", **fields})
        while reply["type"] == "queued":
            reply = await client.receive()
        assert reply["type"] == "joined", (kind, fields, reply)
        client.entered = reply
        return client


async def running_match(new: Balancer) -> Player:
    """A friend who came as a watcher, took a seat and was moved to seat 2 before the match began."""
    host = await new.enter("create", options=FRIENDS)
    friend = await new.enter("watch", room=host.entered["room"])
    await friend.expect("joined", "sit", name="Omid", seat=1)
    await host.expect("ok", "arrange", seats=[0, 2, 1, 3])
    await host.expect("ok", "start")
    return friend


async def match_with_latecomers(new: Balancer) -> tuple[Player, Player]:
    """The host and an admitted friend of a match whose record also has a watcher in line."""
    host = await new.enter("create", options=FRIENDS)
    await host.expect("ok", "start")
    friend, watcher = [await new.enter("watch", room=host.entered["room"]) for _ in range(2)]
    await friend.expect("queued", "sit", name="Omid", seat=2)
    while not (line := (await host.receive()).get("waiting")):
        pass
    await host.expect("ok", "admit", ticket=line[0]["ticket"])
    await watcher.expect("queued", "sit", name="Kian", seat=3)
    return host, friend


async def conceded_match(new: Balancer, old: Balancer) -> Player:
    """The winner of a match whose record has a concession, a tally and the bots' strength."""
    host = await new.enter("create", options=FRIENDS)
    winner = await old.enter("join", room=host.entered["room"], seat=1)
    await host.expect("ok", "strength", bots="easy")
    await host.expect("ok", "start")
    await host.expect("ok", "concede")
    return winner


async def check_new_tables(new: Balancer, old: Balancer) -> None:
    """Players of both balancers meet at tables with house rules."""
    for first, second in [(new, old), (old, new)] * (TABLES // 2):
        room = (await first.enter("create", options={**HOUSE_RULES, "public": False})).entered["room"]
        await second.enter("join", room=room)


async def check_strangers(new: Balancer, old: Balancer) -> None:
    """Players of both balancers get a table from the lobby."""
    first = await new.enter("quick", late=True, short=True)
    assert first.entered["state"]["target"] == 3, first.entered
    second = await old.enter("quick")
    assert second.entered["seat"] is not None, second.entered
    for client in (first, second):
        await client.expect("ok", "leave")


async def check(new: Balancer, old: Balancer, replace: Callable[[int, bool], None]) -> None:
    """`replace` restarts the first or second server, as the release (True) or as today's program."""
    try:
        hosts = [await balancer.enter("create", options=HOUSE_RULES) for balancer in (new, old)]
        seeker = await new.enter("quick")
        assert seeker.entered["room"] not in [host.entered["room"] for host in hosts]
        friends = [await running_match(balancer) for balancer in (new, old) * (TABLES // 2)]
        late_host, late_friend = await match_with_latecomers(new)
        friends.append(late_friend)
        winner = await conceded_match(new, old)
        for is_released in (True, False):
            for server in (0, 1):
                await asyncio.to_thread(replace, server, is_released)
                for client in hosts + friends:
                    await client.expect("ok", "say", text="still here")
                await check_new_tables(new, old)
                await check_strangers(new, old)
            await late_host.expect("stale", "admit", ticket=0)
            await late_host.expect("ok", "concede", agree=False)
            await winner.expect("ok", "back")
            state = (await new.enter("watch", room=winner.entered["room"])).entered["state"]
            assert (state["phase"], state["score"]) == ("over", [0, 7]), state
        for host in hosts:
            state = (await old.enter("join", room=host.entered["room"])).entered["state"]
            assert state["options"]["players"] == 3, state
        for friend in friends:
            joined = (await old.enter("resume", token=friend.token, version=0)).entered
            assert joined["seat"] == 2 and joined["state"]["hand"] == 1, joined
    finally:
        await asyncio.gather(*(client.socket.close() for client in new.clients + old.clients))
