"""A client of hokm.v1. Its WebSocket library answers pings while the test waits for something else."""

import asyncio
import json
import math
import ssl
from collections.abc import Container
from typing import Any, Self

import websockets

from support.waiting import PATIENCE

Message = dict[str, Any]


class Player:
    """One connection. `entered` is the answer to its request for a place, and `token` its newest token."""

    def __init__(self, url: str, pause: float = 0, **options: Any) -> None:
        """`pause` is the seconds before each request. `options` are those of `websockets.connect`."""
        self.url, self.pause = url, pause
        self.options = {"open_timeout": PATIENCE, "ping_interval": None, "max_queue": None, **options}
        self.number = 0
        self.entered: Message = {}
        self.token = ""
        self.version = 0
        self.move_token = ""
        self.cards: list[str] = []
        self.led: str | None = None
        self.plays = 0
        self.winner: int | None = None

    async def connect(self) -> Self:
        self.socket = await websockets.connect(self.url, **self.options)
        return self

    async def __aenter__(self) -> Self:
        return await self.connect()

    async def __aexit__(self, *_: object) -> None:
        await self.socket.close()

    async def send(self, kind: str, **fields: Any) -> None:
        await asyncio.sleep(self.pause)
        self.number += 1
        await self.socket.send(json.dumps({"type": kind, "id": self.number, **fields}))

    async def receive(self) -> Message:
        message: Message = json.loads(await asyncio.wait_for(self.socket.recv(), PATIENCE))
        self.token = message.get("token") or self.token
        self.move_token = message.get("move_token") or self.move_token
        if message["type"] in ("joined", "events"):
            self.version = message["version"]
        return message

    async def move(self, url: str | None = None) -> Message:
        """Waits until the balancer asks for it, and continues on a second socket. Returns the answer there."""
        # The events on the first socket are dropped, so the second one must repeat them.
        version = self.version
        while not self.move_token:
            await self.receive()
        token, self.move_token = self.token or self.move_token, ""
        first, self.url = self.socket, url or self.url
        await self.connect()
        answer = await self.ask("resume", token=token, version=version)
        await first.close()
        return answer

    async def ask(self, kind: str, **fields: Any) -> Message:
        """Returns the answer, and drops the messages before it."""
        await self.send(kind, **fields)
        while (message := await self.receive()).get("re") != self.number:
            pass
        return message

    async def expect(self, outcome: str, kind: str, **fields: Any) -> None:
        """`outcome` is the type of the answer, or its error code."""
        reply = await self.ask(kind, **fields)
        assert reply.get("code", reply["type"]) == outcome, (kind, reply)

    async def open_table(self, **options: Any) -> None:
        await self.send("create", name="Ana", options=options)
        self.entered = await self.receive()
        assert self.entered["type"] == "joined", self.entered

    async def begin(self, **options: Any) -> None:
        """Opens a table, and fills it with bots."""
        await self.open_table(**options)
        await self.send("bots")

    async def play(self, until: float = math.inf, only: Container[str] | None = None) -> None:
        """Plays until the match is over, or until the player has played `until` cards in it.

        No message may be an error. With `only`, each message must have one of these types.
        """
        while self.winner is None and self.plays < until:
            message = await self.receive()
            assert message["type"] != "error" and (only is None or message["type"] in only), message
            await self.follow(message)

    async def follow(self, message: Message) -> None:
        """Handles the events of a message, and moves if they give the player the turn."""
        if message["type"] == "events":
            for event in message["events"]:
                await self._handle(event)

    async def _handle(self, event: Message) -> None:
        is_own = event.get("seat") == self.entered["seat"]
        match event["type"]:
            case "cards":
                self.cards = event["cards"]
            case "hakem" | "trick" | "hand":
                self.led = None
            case "played":
                self.led = self.led or event["card"][1]
                if is_own:
                    self.cards.remove(event["card"])
                    self.plays += 1
            case "match":
                self.winner = event["winner"]
            case "turn" if is_own and event["action"] == "trump":
                await self.send("trump", suit=self.cards[0][1])
            case "turn" if is_own:
                # Trying one card after the other would exceed the rate limit.
                legal = [card for card in self.cards if card[1] == self.led] or self.cards
                await self.send("play", card=legal[0], hand=event["hand"], ply=event["ply"])


async def connect_to_package(url: str, certificate: str) -> Player:
    """Connects to a balancer with the package's rate limit, which refuses clients that are faster than humans."""
    context = ssl.create_default_context(cafile=certificate)
    return await Player(url, pause=0.07, ssl=context, subprotocols=["hokm.v1"], open_timeout=20).connect()
