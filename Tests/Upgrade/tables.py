"""Checks tables of level 2 while the servers of a cluster go back to release 0.1.0 and are upgraded again."""

import asyncio
import json
from collections.abc import Callable
from typing import Any

import websockets

from nodes import PATIENCE

Message = dict[str, Any]

# New rooms go to the emptiest server, so this many reach both servers.
TABLES = 4
FRIENDS = {"hosted": True, "stand_in": True, "turn_seconds": 0}
HOUSE_RULES = {**FRIENDS, "players": 3, "public": True}


class Client:
    """One connection. `entered` is the answer to its request for a place, and `token` its newest token."""

    def __init__(self, socket: Any) -> None:
        self.socket = socket
        self.number = 0
        self.entered: Message = {}
        self.token = ""

    async def receive(self) -> Message:
        message: Message = json.loads(await asyncio.wait_for(self.socket.recv(), PATIENCE))
        self.token = message.get("token") or self.token
        return message

    async def ask(self, kind: str, **fields: Any) -> Message:
        self.number += 1
        await self.socket.send(json.dumps({"type": kind, "id": self.number, **fields}))
        while (message := await self.receive()).get("re") != self.number:
            pass
        return message

    async def expect(self, outcome: str, kind: str, **fields: Any) -> None:
        reply = await self.ask(kind, **fields)
        assert reply.get("code", reply["type"]) == outcome, (kind, reply)

    async def closed(self) -> tuple[int, Message]:
        """Returns the close code and the last message before it."""
        last: Message = {}
        try:
            while True:
                last = await self.receive()
        except websockets.ConnectionClosed:
            return self.socket.close_code, last


class Balancer:
    """The player port of a node."""

    def __init__(self, address: str) -> None:
        self.url = f"ws://{address}/v1/play"
        self.clients: list[Client] = []

    async def connect(self) -> Client:
        client = Client(await websockets.connect(self.url, open_timeout=PATIENCE, ping_interval=None, max_queue=None))
        self.clients.append(client)
        return client

    async def enter(self, outcome: int | str, kind: str, **fields: Any) -> Client:
        """Asks for a place at level 2. `outcome` is the level that must be granted, or the error."""
        client = await self.connect()
        reply = await client.ask(kind, **{"name": "Ana", "level": 2, **fields})
        while reply["type"] == "queued":
            reply = await client.receive()
        assert reply.get("code", reply.get("level", 1)) == outcome, (kind, fields, reply)
        client.entered = reply
        return client


async def running_match(new: Balancer) -> Client:
    """A friend who came as a watcher, took a seat and was moved to seat 2 before the match began."""
    host = await new.enter(2, "create", options=FRIENDS)
    friend = await new.enter(2, "watch", room=host.entered["room"])
    await friend.expect("joined", "sit", name="Omid", seat=1)
    await host.expect("ok", "arrange", seats=[0, 2, 1, 3])
    await host.expect("ok", "start")
    return friend


async def check_upgraded(new: Balancer, old: Balancer) -> Client:
    """Returns the host of a table with house rules, which no old client can enter."""
    house = await new.enter(2, "create", options=HOUSE_RULES)
    room = house.entered["room"]
    await new.enter("needs_level_2", "join", room=room, level=1)
    await old.enter("room_full", "join", room=room)
    await old.enter("room_full", "watch", room=room)
    host = await new.enter(2, "create", options=FRIENDS)
    await old.enter(1, "join", room=host.entered["room"])
    return house


async def check_ended(new: Balancer, house: Client) -> None:
    # The room's notice comes too late if the balancer installs the new view first.
    code, notice = await house.closed()
    assert code in (1012, 1013) or "house rules" in notice["text"], (code, notice)
    reply = await (await new.connect()).ask("resume", token=house.token, version=0, level=2)
    assert reply.get("code") in ("bad_token", "unavailable"), reply


async def check_mixed(new: Balancer) -> None:
    for _ in range(TABLES):
        await new.enter("not_supported", "create", options=HOUSE_RULES)
    for _ in range(TABLES):
        host = await new.enter(1, "create", options=FRIENDS)
        await host.expect("needs_level_2", "start")
        await host.expect("ok", "bots")


async def check(new: Balancer, old: Balancer, replace: Callable[[int, bool], None]) -> None:
    """`replace` restarts the first or second server, as release 0.1.0 (True) or as today's program."""
    try:
        house = await check_upgraded(new, old)
        seeker = await new.enter(2, "quick")
        assert seeker.entered["room"] != house.entered["room"]
        friends = [await running_match(new) for _ in range(TABLES)]

        await asyncio.to_thread(replace, 0, True)
        await check_ended(new, house)
        await check_mixed(new)

        await asyncio.to_thread(replace, 1, True)
        await check_mixed(new)
        for index, friend in enumerate(friends):
            assert (await friend.closed())[0] == 1012
            friends[index] = await new.enter(1, "resume", token=friend.token, version=0)
            joined = friends[index].entered
            assert joined["seat"] == 2 and joined["state"]["hand"] == 1, joined

        for server in (0, 1):
            await asyncio.to_thread(replace, server, False)
        for friend in friends:
            await friend.expect("ok", "say", text="still here")
        await check_upgraded(new, old)
    finally:
        await asyncio.gather(*(client.socket.close() for client in new.clients + old.clients))
