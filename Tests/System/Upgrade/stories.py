"""What players do in a mixed cluster. At a story's `yield`, the caller may kill a server or upgrade a balancer."""

import asyncio
import contextlib
import json
import secrets
import ssl
from collections.abc import AsyncIterator
from typing import Any, TypeVar

from support.nodes import BareNode
from support.player import Message, Player
from support.tokens import Signer
from support.waiting import wait

Story = AsyncIterator[None]
Role = TypeVar("Role", bound="Guest")
SIGNER = Signer("HS256")
HOSTED = {"hosted": True, "stand_in": True, "turn_seconds": 0}


class Guest(Player):
    """Keeps the messages that arrive while it waits for an answer."""

    def __init__(self, url: str, **options: Any) -> None:
        super().__init__(url, **options)
        self.seen: list[Message] = []

    async def receive(self) -> Message:
        self.seen.append(await super().receive())
        return self.seen[-1]

    def has_seen(self, kind: str) -> bool:
        return any(message["type"] == kind for message in self.seen)

    async def find(self, kind: str, **fields: Any) -> Message:
        """Waits for a frame or an event with these fields, and drops all messages up to it."""
        while True:
            if not self.seen:
                await self.receive()
            message = self.seen.pop(0)
            for part in message, *message.get("events", []):
                if {"type": kind, **fields}.items() <= part.items():
                    return part

    async def catch_up(self) -> None:
        """Waits until the session has reached the room's present server, and drops all messages so far."""
        await self.ask("back")
        self.seen.clear()


class Stepper(Guest):
    """Plays a card only when the story calls `play_card`."""

    plays_max = 0
    turn: Message | None = None

    async def _handle(self, event: Message) -> None:
        if event["type"] == "turn" and self.plays >= self.plays_max:
            self.turn = event
        else:
            await super()._handle(event)

    def take_up(self, state: Message) -> None:
        """Continues from the `state` of `joined`."""
        self.cards = list(state["cards"])
        self.led = state["trick"][0]["card"][1] if state["trick"] else None
        self.turn = {"type": "turn", "seat": state["turn"], "hand": state["hand"], "ply": state["ply"],
                     "action": "trump" if state["phase"] == "choosing_trump" else "play"}

    async def play_card(self) -> None:
        self.plays_max = self.plays + 1
        turn, self.turn = self.turn, None
        if turn:
            await self._handle(turn)
        await self.play(until=self.plays_max)


class Hoarder(Guest):
    """Keeps its high cards for the end of a hand, and stops playing when it may claim."""

    async def _handle(self, event: Message) -> None:
        self.cards.sort(key=lambda card: "23456789TJQKA".index(card[0]))
        if event["type"] == "turn" and event["seat"] == self.entered["seat"] and not self.led:
            # An offer arrives before this answer.
            await self.ask("back")
            if self.has_seen("claimable"):
                self.winner = self.entered["seat"] % 2
                return
        await super()._handle(event)


class Port:
    """The player port of a balancer. `cleanup` closes its connections."""

    def __init__(self, node: BareNode, cleanup: contextlib.AsyncExitStack, tls: ssl.SSLContext | None = None) -> None:
        self.node, self.cleanup, self.tls = node, cleanup, tls
        # The guests that move in a handover.
        self.staying: set[Guest] = set()

    async def follow_handover(self) -> None:
        async def follow(guest: Guest) -> None:
            answer = await guest.move()
            assert (answer["type"], answer.get("seat")) == ("joined", guest.entered["seat"]), answer
        await asyncio.gather(*(follow(guest) for guest in self.staying))

    async def enter_plainly(self, kind: str, **fields: Any) -> Stepper:
        return await self.enter(kind, Stepper, **fields)

    async def enter(self, kind: str, role: type[Role] = Guest, **fields: Any) -> Role:
        url = f"{'wss' if self.tls else 'ws'}://{self.node.address('players')}/v1/play"
        guest = await self.cleanup.enter_async_context(role(url, ssl=self.tls))
        guest.entered = await guest.ask(kind, **{"name": "Ana", **fields})
        if guest.entered["type"] == "queued":
            guest.entered = await guest.find("joined")
        assert guest.entered["type"] == "joined", (self.node.name, kind, guest.entered)
        return guest

    async def resume(self, player: Guest) -> Stepper:
        """Returns to the player's seat with its token, on a new connection of a plain client."""
        back = await self.enter_plainly("resume", token=player.token, version=0)
        assert (back.entered["room"], back.entered["seat"]) == (player.entered["room"], player.entered["seat"])
        back.take_up(back.entered["state"])
        return back


async def ordered_match(first: Port, second: Port, match: str) -> Story:
    """One user offers to concede, and the partner agrees on the next server."""
    users = [f"{match}.{seat}" for seat in (0, 2)]
    order = {"seats": [seat for user in users for seat in ({"user": user}, {"bot": "easy"})], "ref": {"of": match},
             "options": {"turn_seconds": 0}}

    def answer() -> Message | None:
        status, text = first.node.request(f"/v1/matches/{match}", order, "PUT")
        assert status in (200, 201, 503), text
        return None if status == 503 else json.loads(text)
    room = (await asyncio.to_thread(wait, f"{match} is ordered", answer))["room"]
    one = await first.enter("join", room=room, auth=SIGNER.token(users[0]))
    partner = await second.enter("join", room=room, auth=SIGNER.token(users[1]))
    await asyncio.gather(one.play(until=2), partner.play(until=2))
    for agrees in True, False, True:
        await one.expect("ok", "concede", agree=agrees)
        await partner.find("table", conceding=[0] * agrees, conceded=False)
    yield
    await one.catch_up()
    await partner.expect("ok", "concede")
    for user in one, partner:
        await user.find("match", conceded=True, winner=1)


async def plain_table(first: Port, second: Port) -> Story:
    """A client that ignores the frame `seat` plays on the next two servers.

    It does so on its old socket, and after `resume` at the other balancer.
    """
    player = await first.enter_plainly("create", options={"turn_seconds": 0})
    await player.send("bots")
    await player.play_card()
    for port in second, first:
        yield
        await player.play_card()
        player.token = player.entered["token"]
        cards, player = player.cards, await port.resume(player)
        assert sorted(player.cards) == sorted(cards), player.entered
        await player.play_card()


async def pool(first: Port, second: Port, name: str) -> None:
    """Users with a list of avoided users get a table."""
    claim = {"pool": name, "avoid": ["another"], "options": {"players": 2}, "bots": False}
    users = await asyncio.gather(*(port.enter("quick", auth=SIGNER.token(f"{name}.{port.node.name}", hokm=claim))
                                   for port in (first, second)))
    assert users[0].entered["room"] == users[1].entered["room"]


async def lasting_link(first: Port, second: Port) -> None:
    """A guest joins by the link that the host got from the other balancer."""
    host = await first.enter("create", options=HOSTED)
    guest = await second.enter("join", room=host.entered["room"], table=host.entered["table"])
    assert guest.entered["room"] == host.entered["room"], guest.entered


async def hosted_table(first: Port, second: Port) -> Story:
    """The host sets the bots' strength and draws partners. A latecomer waits, and is admitted on the next server."""
    host = await first.enter("create", options=HOSTED)
    late = await second.enter("watch", room=host.entered["room"])
    for strength in "strong", "normal", "easy":
        await host.expect("ok", "strength", bots=strength)
        await late.find("table", bots=strength)
    await host.expect("ok", "draw_partners")
    await late.find("partners")
    await late.expect("queued", "sit", name="Omid")
    [waiting] = (await host.find("latecomers"))["waiting"]
    yield
    await late.catch_up()
    await host.expect("stale", "admit", ticket=waiting["ticket"] + 1)
    await host.expect("ok", "admit", ticket=waiting["ticket"])
    await late.find("seat", seat=waiting["seat"])
    while True:
        visitor = await first.enter("watch", room=host.entered["room"])
        await visitor.find("table", bots="easy")
        visitor = await second.enter("watch", room=host.entered["room"])
        [seated] = (await visitor.find("latecomers"))["seated"]
        assert (seated["name"], seated["admitted"]) == ("Omid", True), seated
        yield


async def play_for_claim(port: Port) -> tuple[Guest, Guest]:
    """Four players play until one may claim. Returns that player and another."""
    host = await port.enter("create", Hoarder, options={**HOSTED, "target": 25})
    players = [host] + [await port.enter("join", Hoarder, room=host.entered["room"]) for _ in range(3)]
    for player in players:
        # This keeps four players in turn below the rate limit.
        player.pause = 0.015
    await host.send("start")
    tasks = {asyncio.create_task(player.play()): player for player in players}
    try:
        (done, *_), waiting = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
    await done
    if not tasks[done].has_seen("claimable"):
        # The match has ended without such a hand.
        return await play_for_claim(port)
    return tasks[done], tasks[waiting.pop()]


async def claim(port: Port) -> Story:
    """A player gets the offer to claim, and takes it on the next server."""
    claimer, other = await play_for_claim(port)
    yield
    await other.expect("not_your_turn", "claim")
    await claimer.expect("ok", "claim")
    await other.find("claimed", seat=claimer.entered["seat"])
    await other.find("hand", winner=claimer.winner)


async def signed_spectators(changing: Port, steady: Port) -> Story:
    """Sessions keep getting the frame `table`, and a spectator takes a seat as the user of its token.

    The check of a user ends its session, so there is one for each of three handovers and three kills.
    """
    host = await steady.enter("create", options=HOSTED)
    room = host.entered["room"]
    player = await changing.enter("join", room=room)
    tokens = [SIGNER.token(secrets.token_hex(8), name="Mina") for _ in range(6)]
    spectators = [await changing.enter("watch", room=room, auth=token) for token in tokens]
    changing.staying |= {player, *spectators}
    for token, spectator, strength in zip(tokens, spectators, ["easy", "strong"] * 3, strict=True):
        yield
        changing.staying.remove(spectator)
        for guest in host, player, spectator:
            await guest.catch_up()
        await host.expect("ok", "strength", bots=strength)
        for guest in player, spectator:
            await guest.find("table", bots=strength)
        await spectator.expect("joined", "sit", name="Other", seat=3)
        assert (await host.find("seated", seat=3))["name"] == "Mina", "the name of the token is lost"
        device = await steady.enter("join", room=room, auth=token)
        assert device.entered["seat"] == 3, "the seat does not belong to the user"
        await device.expect("ok", "leave")
    changing.staying.remove(player)


async def advance(running: list[Story]) -> None:
    """Runs each story up to its next `yield`, or to its end."""
    async def step(story: Story) -> None:
        await anext(story, None)
    async with asyncio.TaskGroup() as group:
        for story in running:
            group.create_task(step(story))
