"""A pool forms each table that it may, keeps friends and avoided users apart, and loses its removed users."""

import asyncio
import json
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "Handover"))

from balancers import owning_successors, upgrade
from replicas import add_node, wait_for_replicas, wait_for_three_voters
from support.paths import BINARY
from support.player import Player
from support.waiting import PATIENCE, wait
from users import outcome, player_at, until
from world import SiteNode, World

PAIRS = {"options": {"players": 2}, "bots": False}


async def queue(world: World, node: SiteNode, user: str, pool: str, **hokm: object) -> Player:
    player = await player_at(node, close_timeout=0).connect()
    token = world.signer.token(user, iat=int(time.time()), hokm={"pool": pool, **hokm})
    await player.expect("queued", "quick", auth=token)
    return player


async def rooms(players: Sequence[Player]) -> list[str]:
    return [(await until(player, "joined"))["room"] for player in players]


async def fitting_ratings_meet(world: World, nodes: Sequence[SiteNode]) -> None:
    players = [await queue(world, nodes[0], f"r{rating}", "ratings", rating=rating, bots=False,
                           max_rating_difference=100) for rating in (1470, 1620, 1500, 1510, 1580, 1590)]
    assert len(set(await rooms(players[2:]))) == 1


async def regions_meet(world: World, nodes: Sequence[SiteNode]) -> None:
    players = [await queue(world, node, f"at-{node.name}", "regions", **PAIRS) for node in nodes[:2]]
    assert len(set(await rooms(players))) == 1


async def bots_keep_users_apart(world: World, nodes: Sequence[SiteNode]) -> None:
    start = time.monotonic()
    single = await queue(world, nodes[0], "single", "bots", avoid=["second"])
    party = [await queue(world, nodes[1], user, "bots", party="p") for user in ("first", "second")]
    own, first, second = await rooms([single, *party])
    assert own != first == second
    assert time.monotonic() - start > 9.5


async def removed_user_leaves_the_queue(world: World, nodes: Sequence[SiteNode]) -> None:
    cheat = await queue(world, nodes[0], "cheat", "removal", **PAIRS)
    assert (await asyncio.to_thread(nodes[1].request, "/v1/users/remove", {"user": "cheat"}))[0] == 200
    assert (await until(cheat, "notice"))["code"] == "auth_revoked"
    honest = [await queue(world, node, f"honest-{node.name}", "removal", **PAIRS) for node in nodes[:2]]
    assert len(set(await rooms(honest))) == 1


async def friends_meet(world: World, node: SiteNode, pool: str) -> bool:
    """The friends come first, and two strangers follow each second."""
    friends = await asyncio.gather(*(queue(world, node, f"{pool}-{user}", pool, **PAIRS) for user in "ab"))
    seated = asyncio.create_task(rooms(friends))
    strangers = []
    while not (await asyncio.wait([seated], timeout=0.5))[0]:
        strangers.append(await queue(world, node, f"{pool}-{len(strangers)}", pool, **PAIRS))
    return len(set(seated.result())) == 1


def test_pools_form_the_tables_that_their_settings_allow_and_draw_them(world: World) -> None:
    nodes = [add_node(world, {"region": region}) for region in ("eu", "us", "us")]
    world.run_cluster()
    wait_for_replicas(nodes)

    async def play() -> None:
        cases = [fitting_ratings_meet, regions_meet, bots_keep_users_apart, removed_user_leaves_the_queue]
        others = asyncio.gather(*(case(world, nodes) for case in cases))
        # They meet in about one of nine draws, so this fails in fewer than one of 10,000 runs.
        meetings = await asyncio.gather(*(friends_meet(world, nodes[number % 3], f"p{number}") for number in range(12)))
        assert sum(meetings) <= 7, meetings
        await others
    asyncio.run(play())
    for value in ("u2", [None], list(range(101))):
        assert outcome(nodes[0], "quick", auth=world.signer.token("u1", hokm={"avoid": value})) == "auth_claims"


def test_a_removal_covers_the_tokens_of_a_site_whose_clock_is_ahead(world: World) -> None:
    nodes = [add_node(world) for _ in range(2)]
    world.run_cluster()
    wait_for_replicas(nodes)

    def token(user: str, ahead: int) -> str:
        return world.signer.token(user, iat=int(time.time()) + ahead)

    def remove(user: str) -> None:
        assert nodes[1].request("/v1/users/remove", {"user": user})[0] == 200

    async def remove_from_table(user: str, ahead: int) -> None:
        async with player_at(nodes[0]) as player:
            await player.expect("joined", "create", auth=token(user, ahead))
            remove(user)
            assert (await until(player, "notice"))["code"] == "auth_revoked"

    unused = token("unseen", 59)
    remove("unseen")
    asyncio.run(remove_from_table("punctual", 0))
    assert outcome(nodes[0], auth=token("punctual", 2)) == "joined"
    assert outcome(nodes[0], auth=unused) == "auth_revoked"
    unused = token("cheat", 59)
    asyncio.run(remove_from_table("cheat", 20))
    assert [outcome(node, auth=unused) for node in nodes] == ["auth_revoked"] * 2
    assert outcome(nodes[0], auth=token("cheat", 62)) == "joined"
    asyncio.run(remove_from_table("in another time zone", 3600))


def test_users_stay_apart_after_a_handover_of_their_balancer_and_the_loss_of_the_lobby(world: World) -> None:
    balancer, other, server = nodes = [add_node(world) for _ in range(3)]
    balancer.mode = other.mode = "balancer"
    world.run_cluster()
    wait_for_replicas(nodes)
    wait_for_three_voters(nodes)

    def move_lobby() -> None:
        add_node(world, {"state-dir": None, "join": other.address("gossip")}).run()
        server.kill()

    async def play() -> None:
        apart = [await queue(world, balancer, "ann", "gold", avoid=["bob"], **PAIRS),
                 await queue(world, other, "bob", "gold", **PAIRS)]
        (code, text), moved = await asyncio.gather(
            asyncio.to_thread(upgrade, str(balancer.program), "--pid", balancer.process.pid), apart[0].move())
        assert code == 0 and moved["type"] == "queued", (text, moved)
        await asyncio.to_thread(move_lobby)
        # When this pool has had its draw, the first one has had one too.
        await rooms([await queue(world, node, f"clock-{node.name}", "silver", **PAIRS) for node in (balancer, other)])
        newcomers = [await queue(world, other, user, "gold", **PAIRS) for user in ("cyrus", "dara")]
        assert len(set(await rooms(apart))) == len(set(await rooms(newcomers))) == 2
    with owning_successors():
        asyncio.run(play())


def test_an_entry_buys_one_match_through_a_failover_and_a_power_cut(world: World) -> None:
    nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    wait_for_replicas(nodes)
    wait_for_three_voters(nodes)

    def withdraw(node: SiteNode, entry: str) -> dict:
        answer = wait("an answer", lambda: (reply := node.request(f"/v1/entries/{entry}", method="DELETE"))[0] == 200
                      and reply[1])
        return json.loads(answer)

    async def is_refused(node: SiteNode, user: str, entry: str, **claims: object) -> bool:
        player = await player_at(node, close_timeout=0).connect()
        token = world.signer.token(user, hokm={"pool": "gold", "entry": entry, **PAIRS}, **claims)
        await player.expect("queued", "quick", auth=token)
        return (await until(player, "notice"))["code"] == "bad_entry"

    async def play() -> None:
        players = [await queue(world, nodes[0], user, "gold", entry=f"of-{user}", on_absence="forfeit", **PAIRS)
                   for user in ("ann", "bob")]
        joined = await until(players[0], "joined")
        match = joined["terms"]["match"]
        while not any(event["type"] == "deal" for event in (await until(players[0], "events"))["events"]):
            pass
        owner = next(node for node in nodes if node.name == nodes[0].get(f"/v1/rooms/{joined['room']}")["owner"])
        owner.kill()
        left = next(node for node in nodes if node is not owner)
        assert withdraw(left, "of-ann") == {"id": "of-ann", "used": True, "match": match}
        assert withdraw(left, "spare") == {"id": "spare", "used": False, "match": None}
        async with player_at(left) as ann:
            await ann.expect("joined", "resume", token=players[0].token, version=0)
            await ann.expect("ok", "leave")
        world.site.wait_for([match])
        [(_, body)] = world.site.events[match]
        assert {seat["entry"] for seat in json.loads(body)["data"]["seats"]} == {"of-ann", "of-bob"}

        for node in nodes:
            node.kill()
        world.run_cluster()
        wait_for_replicas(nodes)
        assert all(await asyncio.gather(
            is_refused(nodes[0], "ann", "of-ann"), is_refused(nodes[1], "cy", "of-bob"),
            is_refused(nodes[2], "di", "spare"), is_refused(nodes[0], "ed", "late", exp=int(time.time()) - 57)))
        assert not withdraw(nodes[1], "late")["used"]
        assert [each["id"] for each in nodes[1].get("/v1/matches")["matches"]] == [match]
    asyncio.run(play())


def test_simulated_players_with_stakes_meet_in_pools_and_forfeit_by_leaving(world: World) -> None:
    node = add_node(world).run()
    # A pool gathers its users for 4 s.
    subprocess.run([BINARY, "load", "burst", "--size", "8", "--duration", "12s", "--think", "100ms", "--staked",
                    "--url", f"ws://{node.address('players')}", "--auth-keys-file", world.folder / "keys.json"],
                   check=True, timeout=PATIENCE)
    wait("both results", lambda: len(node.results()) == 2)
    matches = [node.get(f"/v1/matches/{match}")["result"] for match in node.results()]
    assert [match["reason"] for match in matches] == ["forfeit"] * 2, matches
