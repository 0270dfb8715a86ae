"""Four players who play the first hand of a match, one message at a time."""

import json
from typing import Any

from support.waiting import Failure
from support.wire import TEXT, Client, frame


class Table:
    # The seventh trick may end the hand, depending on the deal.
    TRICKS = 6

    def __init__(self, players: list[Client]) -> None:
        """Seats the players and names the trump."""
        self.players = players
        self.hands: list[list[str]] = [[] for _ in players]
        self.played: list[str] = []
        self.turn: dict[str, Any] = {}
        self.last_id = 0
        self.send(0, type="create", name="Seat 0")
        self.room: str = self.receive(0)["room"]
        for seat in range(1, len(players)):
            self.send(seat, type="join", room=self.room, name=f"Seat {seat}", seat=seat)
            self.receive(seat)
        self.receive_turn()
        self.move(type="trump", suit="S")

    def play_card(self) -> None:
        hand = self.hands[self.turn["seat"]]
        trick = self.played[len(self.played) // 4 * 4:]
        card = next((card for card in hand if trick and card[1] == trick[0][1]), hand[0])
        hand.remove(card)
        self.played.append(card)
        self.move(type="play", card=card, hand=self.turn["hand"], ply=self.turn["ply"])

    def move(self, **message: object) -> None:
        seat = self.turn["seat"]
        self.send(seat, **message)
        self.receive_turn()
        while self.receive(seat)["type"] != "ok":
            pass

    def receive_turn(self) -> None:
        for seat in range(len(self.players)):
            self.turn = {}
            while not self.turn:
                self.receive(seat)

    def send(self, seat: int, /, **message: object) -> None:
        self.last_id += 1
        text = json.dumps({**message, "id": self.last_id}, separators=(",", ":"))
        self.players[seat].write(frame(TEXT, text.encode()))

    def receive(self, seat: int) -> dict[str, Any]:
        message = json.loads(self.players[seat].payload(opcode=TEXT))
        if message["type"] == "error":
            raise Failure(f"seat {seat} received {message}")
        for event in message.get("events", []):
            if event["type"] == "cards":
                self.hands[seat] = event["cards"]
            elif event["type"] == "turn":
                self.turn = event
        return message
