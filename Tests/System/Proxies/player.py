"""A player who comes by way of a proxy, from an address of choice."""

import asyncio
import json

import websockets

ANSWER_SECONDS = 60


class Player:
    def __init__(self, name, proxy, address, trust):
        self.connecting = websockets.connect(
            f"wss://{name}/v1/play", host=proxy, port=443, ssl=trust, server_hostname=name, origin=f"https://{name}",
            subprotocols=["hokm.v1"], local_addr=(address, 0), open_timeout=ANSWER_SECONDS,
            extra_headers={"Cookie": "site=" + "x" * 32_000})

    async def __aenter__(self):
        self.socket = await self.connecting.__aenter__()
        return self

    async def __aexit__(self, *reason):
        await self.connecting.__aexit__(*reason)

    async def send(self, **message):
        await self.socket.send(json.dumps(message))

    async def receive(self):
        return json.loads(await asyncio.wait_for(self.socket.recv(), ANSWER_SECONDS))

    async def is_connected(self):
        """Whether the socket still reaches hokmd."""
        try:
            await self.send(type="ping", id=99)
            return (await self.receive())["type"] == "pong"
        except websockets.ConnectionClosed:
            return False

    async def sit(self) -> dict:
        """Opens a table. The server closes a connection that has no seat after ten seconds."""
        await self.send(type="create", id=1, name="Ada", options={"target": 1})
        joined = await self.receive()
        assert joined["type"] == "joined", joined
        return joined

    async def play_match(self):
        """Plays one hand against bots, to the end of the match.

        It plays only legal cards: trying one card after the other would exceed the rate limit.
        """
        joined = await self.sit()
        await self.send(type="bots", id=2)
        hand, played, number = [], [], 2
        while True:
            frame = await self.receive()
            assert frame["type"] in ("events", "ok"), frame
            for event in frame.get("events", []):
                mine = event.get("seat") == joined["seat"]
                if event["type"] == "match":
                    return
                if event["type"] == "cards":
                    hand = event["cards"]
                elif event["type"] == "played":
                    played.append(event["card"])
                    if mine:
                        hand.remove(event["card"])
                elif event["type"] == "turn" and mine:
                    number += 1
                    if event["action"] == "trump":
                        await self.send(type="trump", id=number, suit=hand[0][1])
                    else:
                        trick = played[len(played) // 4 * 4:]
                        following = [card for card in hand if trick and card[1] == trick[0][1]]
                        await self.send(type="play", id=number, card=(following or hand)[0])


async def refusal(player):
    """The status by which a connection is refused; None where it is accepted."""
    try:
        async with player:
            return None
    except websockets.InvalidStatusCode as error:
        return error.status_code
