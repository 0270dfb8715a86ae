"""Rooms that wait in the middle of a hand for their only human."""

import asyncio

from support.player import Player
from support.waiting import wait


def connect(node):
    return Player(f"ws://{node.address('players')}/v1/play")


def ask(node, kind, **fields):
    """The first answer other than `unavailable`."""
    async def exchange():
        async with connect(node) as player:
            reply = await player.ask(kind, **fields)
            return None if reply.get("code") == "unavailable" else reply
    return wait(f"an answer to {kind}", lambda: asyncio.run(exchange()), pause=0.2)


class Room:
    def __init__(self, node):
        async def play():
            async with connect(node) as player:
                await player.begin(turn_seconds=0)
                await player.play(until=2)
                return player
        player = asyncio.run(play())
        self.code, self.token = player.entered["room"], player.token
        wait("the bots have moved", lambda: self.position(node)["turn"] == player.entered["seat"])
        self.expected = self.position(node)

    def position(self, node):
        reply = ask(node, "watch", room=self.code)
        assert reply["type"] == "joined", reply
        return {name: value for name, value in reply["state"].items() if name not in ("seats", "version")}

    def expect_exact(self, node):
        assert (position := self.position(node)) == self.expected, (position, self.expected)
        reply = ask(node, "resume", token=self.token, version=0)
        assert reply["type"] == "joined", reply


def open_rooms(node, count=6):
    return [Room(node) for _ in range(count)]


def expect_exact(node, rooms):
    for room in rooms:
        room.expect_exact(node)
