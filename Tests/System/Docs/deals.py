"""Verifies deals by the section "Was the deal fair?" of docs/protocol.md, as the author of a client would.

It shares no code with the program and does not use libsodium. It must reproduce the page's test vector, and the
cards that a real node deals under each house rule.
"""

import hashlib
import itertools
import re
import struct
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from support.nodes import BareNode
from support.paths import BINARY, ROOT
from support.wire import Client, Message

PACKETS = {4: (5, 4, 4), 3: (5, 4, 4, 4), 2: (5,)}
# One hakem in seven may ask for a new deal, so all tries fail in fewer than one of 10^13 runs.
REDEAL_TRIES = 200


def commitment(seed: bytes, room: str, hand: int) -> str:
    message = b"hokmd.deal.v1" + seed + room.encode("ascii") + hand.to_bytes(4, "little")
    return hashlib.blake2b(message, digest_size=32).hexdigest()


def key_stream(seed: bytes) -> Iterator[int]:
    """ChaCha20 (RFC 8439, section 2.3), which Python's standard library lacks."""
    columns = [(0, 4, 8, 12), (1, 5, 9, 13), (2, 6, 10, 14), (3, 7, 11, 15)]
    diagonals = [(0, 5, 10, 15), (1, 6, 11, 12), (2, 7, 8, 13), (3, 4, 9, 14)]
    for counter in itertools.count():
        first = struct.unpack("<16I", b"expand 32-byte k" + seed + counter.to_bytes(4, "little") + b"LibsodiumDRG")
        words = list(first)
        for a, b, c, d in (columns + diagonals) * 10:
            for total, added, rotated, bits in (a, b, d, 16), (c, d, b, 12), (a, b, d, 8), (c, d, b, 7):
                words[total] = (words[total] + words[added]) % 2**32
                mixed = words[rotated] ^ words[total]
                words[rotated] = (mixed << bits | mixed >> (32 - bits)) % 2**32
        yield from struct.pack("<16I", *(sum(pair) % 2**32 for pair in zip(first, words, strict=True)))


def shuffle(stream: Iterator[int]) -> list[str]:
    deck = [rank + suit for suit in "SHDC" for rank in "23456789TJQKA"]
    for i in range(51, 0, -1):
        j = next(byte for byte in stream if byte < 256 - 256 % (i + 1)) % (i + 1)
        deck[i], deck[j] = deck[j], deck[i]
    return deck


def deal(deck: list[str], players: int, hakem: int) -> tuple[list[list[str]], list[str]]:
    """Returns each seat's cards in the order of the deal, and the stock."""
    cards = (card for card in deck if (players, card) != (3, "2C"))
    seats: list[list[str]] = [[] for _ in range(players)]
    for packet, offset in itertools.product(PACKETS[players], range(players)):
        seats[(hakem + offset) % players] += itertools.islice(cards, packet)
    return seats, list(cards)


def vector(seed: bytes, room: str, hand: int, hakem: int) -> dict[str, str]:
    stream = key_stream(seed)
    deck = shuffle(stream)
    return {
        "seed": seed.hex(), "room": room, "hand": str(hand), "hakem": str(hakem),
        "commitment": commitment(seed, room, hand),
        "first 16 bytes": bytes(itertools.islice(key_stream(seed), 16)).hex(),
        "deck": " ".join(deck),
        **{f"seat 0 of {players}": " ".join(deal(deck, players, hakem)[0][0]) for players in PACKETS},
        "deck after redeal": " ".join(shuffle(stream)),
    }


def check_vector() -> None:
    (block,) = re.findall(r"(?ms)^```text vector\n(.*?)^```$", (ROOT / "docs/protocol.md").read_text())
    stated = dict(re.findall(r"(?m)^(.+): +(.+)$", re.sub(r"\n +", " ", block)))
    computed = vector(bytes.fromhex(stated["seed"]), stated["room"], int(stated["hand"]), int(stated["hakem"]))
    assert stated == computed, f"the page's test vector should be {computed}"


def events(client: Client, kind: str) -> list[Message]:
    return [event for message in client.seen for event in message.get("events", []) if event["type"] == kind]


def first_event(client: Client, kind: str) -> Message:
    if not events(client, kind):
        client.until(lambda _: bool(events(client, kind)))
    return events(client, kind)[0]


def check_table(port: int, players: int, redeals: bool) -> bool:
    """Verifies all seats' cards in one hand. Returns False if its hakem may not ask for the required new deal."""
    with ExitStack() as stack:
        clients = [stack.enter_context(Client(port, None)) for _ in range(players)]
        options = {"players": players, "redeal": redeals, "turn_seconds": 0}
        room = clients[0].ask("create", name="Seat 0", options=options)["room"]
        for seat in range(1, players):
            clients[seat].ask("join", name=f"Seat {seat}", room=room, seat=seat)
        hakem = first_event(clients[0], "hakem")["seat"]
        first_five = first_event(clients[hakem], "cards")["cards"]
        if redeals:
            if any(card[0] in "JQKA" for card in first_five):
                return False
            clients[hakem].ask("redeal")
        clients[hakem].ask("trump", suit="S")
        for client in clients:
            first_event(client, "trump")
        held = [events(client, "cards")[-1]["cards"] for client in clients]
        drawn = draw_stock(clients, hakem, held) if players == 2 else []
        # A concession reveals the seed without playing the hand.
        for seat in {4: (0, 2), 3: (0, 1), 2: (0,)}[players]:
            clients[seat].ask("concede", agree=True)
        seed = bytes.fromhex(first_event(clients[0], "match")["reveal"]["seed"])
        announced = first_event(clients[0], "deal")
    case = f"seed {seed.hex()}, room {room}, hakem {hakem}, {options}"
    assert announced["commitment"] == commitment(seed, room, announced["hand"]), f"wrong commitment: {case}"
    stream = key_stream(seed)
    seats, stock = deal(shuffle(stream), players, hakem)
    assert sorted(first_five) == sorted(seats[hakem][:5]), f"wrong first five cards: {case}"
    if redeals:
        seats, stock = deal(shuffle(stream), players, hakem)
    assert list(map(sorted, held)) == list(map(sorted, seats)), f"wrong cards: {case}"
    assert drawn == stock, f"wrong stock: {case}"
    return True


def draw_stock(clients: list[Client], hakem: int, held: list[list[str]]) -> list[str]:
    """Lets two players discard and draw, and returns the stock as they saw it."""
    for seat, count in (hakem, 3), (1 - hakem, 2):
        for card in held[seat][:count]:
            clients[seat].ask("discard", card=card)
    stock = []
    for turn in range(21):
        client = clients[(hakem + turn) % 2]
        client.ask("draw", keep=True)
        stock += [events(client, kind)[-1]["card"] for kind in ("offer", "burned")]
    return stock


def main() -> None:
    check_vector()
    with tempfile.TemporaryDirectory(prefix="hokmd-deals-") as folder:
        node = BareNode(folder, "dealer", "all", flags=["--dry-run"])
        try:
            node.start(BINARY).wait_until("it is ready", node.is_ready)
            for players, redeals in itertools.product(PACKETS, (False, True)):
                tries = (check_table(node.ports["players"], players, redeals) for _ in range(REDEAL_TRIES))
                assert any(tries), "no hakem could ask for a new deal"
        finally:
            node.kill()


if __name__ == "__main__":
    main()
