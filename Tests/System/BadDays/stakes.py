"""A user loses a stake only by own doing: not by a bad link, a frozen node, a shared address or another user."""

import asyncio
import contextlib
import json
import select
import signal
import socket
import subprocess
from collections.abc import Callable

import websockets
from replicas import add_node
from support.paths import BINARY
from support.player import Message, Player
from support.waiting import PATIENCE, wait
from users import player_at
from world import SiteNode, World

CARRIER = "203.0.113.7"


class Match:
    """An ordered match with forfeits. `None` in `users` is a bot."""

    def __init__(self, world: World, node: SiteNode, users: list[str | None], reserve: int, name: str = "m1",
                 **options: object) -> None:
        self.world, self.node, self.path = world, node, f"/v1/matches/{name}"
        order = {"seats": [{"user": user} if user else {"bot": "easy"} for user in users], "on_absence": "forfeit",
                 "join_within": f"{reserve}s", "options": {"target": 1, "turn_seconds": 0, **options}}
        wait("the order", lambda: node.request(self.path, order, "PUT")[0] in (200, 201))
        self.room = node.get(self.path)["room"]

    async def enter(self, player: Player, user: str) -> Player:
        token = self.world.signer.token(user)
        player.entered = await player.ask("join", room=self.room, auth=token)
        assert player.entered["type"] == "joined", player.entered
        return player

    async def join(self, user: str, node: SiteNode | None = None, **options: object) -> Player:
        return await self.enter(await connect(node or self.node, **options), user)

    def result(self) -> Message:
        return wait("the result", lambda: (self.node.get(self.path) or {}).get("result"))

    def outcome(self) -> tuple[str, list[str]]:
        """The reason, and the users who have forfeited."""
        result = self.result()
        return result["reason"], [seat["user"] for seat in result["seats"] if seat["forfeited"]]


async def connect(node: SiteNode, **options: object) -> Player:
    return await player_at(node, **options).connect()


async def until(player: Player, holds: Callable[[Message], bool]) -> Message:
    while not holds(message := await player.receive()):
        pass
    return message


async def play_until(player: Player, kind: str) -> Message:
    while (message := await player.receive())["type"] != kind:
        await player.follow(message)
    return message


def test_a_link_that_stalls_costs_only_the_time_of_its_absence(world: World) -> None:
    match = Match(world, add_node(world).run(), ["ann", "bob", None, None], reserve=8)

    async def stall() -> None:
        ann, bob = await match.join("ann"), await match.join("bob")
        ann.socket.transport.pause_reading()
        # Her clock starts when the match waits for her.
        [clock] = (await play_until(bob, "forfeit"))["seats"]
        assert clock == {"seat": 0, "in_ms": 8_000}
        # The client sends nothing but its pongs.
        ann.socket.transport.resume_reading()
        assert (await until(bob, lambda message: message["type"] in ("forfeit", "notice")))["seats"] == []
        await ann.socket.close()
        [clock] = (await until(bob, lambda message: message["type"] == "forfeit"))["seats"]
        assert 6_000 < clock["in_ms"] < 8_000, "the time bank is not refilled"
        await bob.expect("ok", "leave")
    asyncio.run(stall())
    assert match.outcome() == ("forfeit", ["bob"])


def test_a_frozen_node_takes_no_time_from_its_users(world: World) -> None:
    node = add_node(world).run()

    async def freeze() -> None:
        running = Match(world, node, ["ann", "bob", None, None], reserve=5, turn_seconds=3)
        waiting = Match(world, node, ["cy", "di", None, None], reserve=5, name="m2")
        early = await connect(node)
        players = [await running.join("ann"), await running.join("bob")]
        node.process.send_signal(signal.SIGSTOP)
        arrivals = asyncio.gather(waiting.enter(early, "cy"), waiting.join("di"))
        games = asyncio.gather(*(player.play() for player in players))
        # The fault lasts longer than each time limit of the two matches, and that of an idle socket.
        await asyncio.sleep(12)
        node.process.send_signal(signal.SIGCONT)
        await asyncio.gather(games, *(player.play() for player in await arrivals))
        assert running.outcome() == waiting.outcome() == ("completed", [])
    asyncio.run(freeze())


def test_a_frozen_balancer_takes_no_time_from_its_users(world: World) -> None:
    node = add_node(world).run()
    balancer = add_node(world, {"mode": "balancer", "state-dir": None, "join": node.address("gossip")}).run()
    match = Match(world, node, ["ann", "bob", None, None], reserve=3, turn_seconds=2)

    async def freeze() -> None:
        players = [await match.join("ann", balancer), await match.join("bob")]
        balancer.process.send_signal(signal.SIGSTOP)
        games = asyncio.gather(*(player.play() for player in players))
        # The fault lasts longer than a turn and the reserve.
        await asyncio.sleep(9)
        balancer.process.send_signal(signal.SIGCONT)
        await games
    asyncio.run(freeze())
    assert match.outcome() == ("completed", [])


def test_a_full_address_lets_only_signed_users_return(world: World) -> None:
    server = add_node(world, {"connections-per-address-max": 2}).run()
    node = add_node(world, {"mode": "balancer", "state-dir": None, "join": server.address("gossip"),
                            "proxy-protocol-from": "127.0.0.1", "proxy-protocol": "optional"}).run()
    carrier = {"extra_headers": {"X-Forwarded-For": CARRIER}}
    match = Match(world, node, ["ann", "bob", None, None], reserve=60)

    async def is_turned_away(kind: str, **fields: object) -> bool:
        player = await connect(node, **carrier)
        reply = await player.ask(kind, name="Eve", **fields)
        with contextlib.suppress(websockets.ConnectionClosed):
            assert reply.get("code") == "overloaded", reply
            await player.receive()
        return player.socket.close_code == 1013

    def idle_socket() -> socket.socket:
        idle = world.cleanup.enter_context(socket.create_connection(("127.0.0.1", node.ports["players"]), PATIENCE))
        idle.sendall(f"PROXY TCP4 {CARRIER} 127.0.0.1 1 2\r\n".encode())
        return idle

    async def come_back() -> None:
        ann, guest = await match.join("ann"), await connect(node)
        await guest.open_table()
        neighbours = [await connect(node, **carrier) for _ in range(2)]
        for neighbour in neighbours:
            await neighbour.open_table()
        signed = world.signer.token("eve")
        assert await is_turned_away("create") and await is_turned_away("create", auth=signed)
        assert await is_turned_away("join", room=guest.entered["room"], auth=signed)
        assert await is_turned_away("resume", token=guest.token, version=0)
        assert node.metric('hokmd_gateway_refusals_total{reason="refused_address_limit"}') == 4

        # More sockets than may wait for their refusal: some are closed without an answer, for later ones.
        closed, _, _ = select.select([idle_socket() for _ in range(300)], [], [], PATIENCE)
        assert closed and all(idle.recv(1) == b"" for idle in closed)
        page = idle_socket()
        page.sendall(b"GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        assert page.recv(12) == b"HTTP/1.1 200"
        bob = await match.join("bob", **carrier)
        again = await connect(node, **carrier)
        await again.expect("joined", "resume", token=ann.token, version=0)
        await again.expect("ok", "leave")
        await until(bob, lambda message: message.get("code") == "forfeit")
    asyncio.run(come_back())
    assert match.outcome() == ("forfeit", ["ann"])


def test_a_friend_who_drops_out_does_not_stop_the_clock_of_a_user_who_stalls(world: World) -> None:
    match = Match(world, add_node(world).run(), ["staller", "friend", "ann", "bob"], reserve=11, turn_seconds=1)

    async def drop_again_and_again(friend: Player) -> None:
        while True:
            await friend.socket.close()
            await asyncio.sleep(11)
            friend = await match.join("friend")

    async def collude() -> None:
        staller, friend, ann, bob = [await match.join(user) for user in ("staller", "friend", "ann", "bob")]
        games = [asyncio.create_task(player.play()) for player in (friend, ann, bob)]
        await until(staller, lambda message: message["type"] == "forfeit")
        games[0].cancel()
        drops = asyncio.create_task(drop_again_and_again(friend))
        while (message := await staller.receive())["type"] != "notice":
            assert message["type"] != "forfeit" or message["seats"][0]["seat"] == 0, message
        drops.cancel()
        await asyncio.gather(drops, *games, return_exceptions=True)
    asyncio.run(collude())
    assert match.outcome() == ("forfeit", ["staller"]) and match.result()["winner"] == 1


def test_two_of_three_players_play_on_after_the_third_has_left(world: World) -> None:
    node = add_node(world).run()
    match = Match(world, node, ["ann", "bob", "cy"], reserve=60, target=2)

    async def leave() -> None:
        *others, leaver = [await match.join(user) for user in ("ann", "bob", "cy")]
        await leaver.expect("ok", "leave")
        again = await match.join("cy")
        assert again.entered["seat"] is None
        assert (await until(again, lambda message: message["type"] == "notice"))["code"] == "forfeit"
        assert node.get(match.path)["state"] == "playing"
        await asyncio.gather(*(player.play() for player in others), return_exceptions=True)
    asyncio.run(leave())
    result = match.result()
    assert match.outcome()[1] == ["cy"] and result["winner"] != 2 and result["seats"][2]["bot_moves"] > 0
    (world.folder / "result.json").write_text(json.dumps(result))
    subprocess.run([BINARY, "verify", world.folder / "result.json"], check=True, timeout=PATIENCE)
