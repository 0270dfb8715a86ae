"""A cut or a firewall between running machines costs no user a stake, and no innocent server its rooms."""

import asyncio
import itertools
import re
from collections.abc import Iterable

import websockets
from lan import Machine, Network
from replicas import wait_for_replicas, wait_for_three_voters
from stakes import Match
from support.nodes import agree
from support.paths import BINARY
from support.player import Player
from support.waiting import PATIENCE, wait
from world import World

# A lost session is awaited for 30 s, a user is absent after 10 s more, and then the reserve runs.
RESERVE, FORFEIT_AFTER = 3, 43
# At the usual level, the log has only the first change of a peer's links.
EVERY_LINK = {"log-level": "debug"}


def host(machine: Machine) -> str:
    return f"10.0.0.{machine.name[1:]}"


def add_machine(world: World, lan: Network, **options: object) -> Machine:
    """A machine that has joined the first one, but does not run yet."""
    machine = Machine(world, hold="5s", **options)
    machine.plug(lan, f"{host(machine)}/24")
    if machine is not world.nodes[0]:
        machine.join(*world.nodes[0].invite())
    return machine


def three_machines(world: World, lan: Network, **options: object) -> list[Machine]:
    machines = [add_machine(world, lan, **options).run() for _ in range(3)]
    wait("all nodes are ready", lambda: agree(machines))
    wait_for_replicas(machines)
    wait_for_three_voters(machines)
    return machines


def set_path(pairs: Iterable[tuple[Machine, Machine]], is_open: bool) -> None:
    """Packets on a closed path go to a card that does not exist, so their sender gets no error."""
    for pair in pairs:
        for one, other in itertools.permutations(pair):
            one.namespace.ip(f"neigh delete {host(other)} dev eth1" if is_open else
                             f"neigh replace {host(other)} lladdr 02:00:00:00:00:01 dev eth1 nud permanent")


def dialled_links(machine: Machine, peer: Machine) -> int:
    events = re.findall(f"link (up|down) direction=dialled .*node={peer.name} ", machine.process.text())
    return events.count("up") - events.count("down")


async def open_room(machine: Machine) -> str:
    async with Player(f"ws://{host(machine)}:8080/v1/play") as player:
        await player.open_table()
        return player.entered["room"]


async def close_code(player: Player) -> int | None:
    try:
        while True:
            await player.receive()
    except websockets.ConnectionClosed:
        return player.socket.close_code


def test_a_cut_off_machine_sends_its_users_away_and_their_clocks_stand(world: World) -> None:
    lan = Network(world, "10.0.0.100/24")
    first, second, third = three_machines(world, lan)
    # The rooms are spread over the three servers.
    matches = [Match(world, first, [f"near{number}", f"far{number}", None, None], RESERVE, name=f"m{number}")
               for number in range(12)]

    async def join(match: Match, user: str, machine: Machine) -> Player:
        return await match.enter(await Player(f"ws://{host(machine)}:8080/v1/play", pause=0.05).connect(), user)

    async def cut() -> None:
        near = [await join(match, f"near{number}", first) for number, match in enumerate(matches)]
        far = [await join(match, f"far{number}", third) for number, match in enumerate(matches)]
        set_path([(first, third), (second, third)], is_open=False)
        # Each match soon waits for its far user.
        games = [asyncio.create_task(player.play()) for player in near]
        fault = asyncio.create_task(asyncio.sleep(FORFEIT_AFTER + 7))
        codes = await asyncio.wait_for(asyncio.gather(*map(close_code, far)), PATIENCE)
        assert set(codes) == {1013}, codes
        assert not third.is_ready()
        await fault
        assert [first.get(match.path)["result"] for match in matches] == [None] * len(matches)
        # Once the balancer is back, a user who stays away is absent.
        set_path([(first, third), (second, third)], is_open=True)
        for number, match in enumerate(matches):
            assert await asyncio.to_thread(match.outcome) == ("forfeit", [f"far{number}"])
        await asyncio.gather(*(player.socket.close() for player in near))
        await asyncio.gather(*games, return_exceptions=True)

    with lan.entered():
        asyncio.run(cut())


def test_a_new_node_that_a_firewall_keeps_from_a_server_does_not_remove_it(world: World) -> None:
    lan = Network(world, "10.0.0.100/24")
    machines = first, second, _ = three_machines(world, lan)
    for mode in "all", "balancer":
        new = add_machine(world, lan)
        new.configure({"mode": mode})
        set_path([(new, second)], is_open=False)
        new.start(BINARY)
        first.wait_for_alarm(f"{new.name} can't reach the link port of {second.name}")
        wait("the new node is not ready", lambda new=new: not new.is_ready())
        set_path([(new, second)], is_open=True)
        machines = [*machines, new]
        wait("all nodes are ready", lambda machines=machines: agree(machines))
    views = second.process.text().partition(" servers=3 serving=3 ")[2]
    assert views and " servers=2 " not in views, views


def test_rooms_wait_for_no_healed_path_when_their_last_server_stops(world: World) -> None:
    lan = Network(world, "10.0.0.100/24")
    first, second, third = three_machines(world, lan, **EVERY_LINK)
    with lan.entered():
        rooms = [asyncio.run(open_room(first)) for _ in range(6)]
    # Each lost link doubles the time for which a healed path still counts as broken.
    for _ in range(5):
        set_path([(first, second)], is_open=False)
        wait("the links are down", lambda: dialled_links(first, second) == dialled_links(second, first) == 0)
        set_path([(first, second)], is_open=True)
        wait("the links are up", lambda: min(dialled_links(first, second), dialled_links(second, first)) > 1)
    wait("one server is left", lambda: first.get("/v1/status")["view"]["serving"] == [third.name])
    number = first.get("/v1/status")["view"]["number"]
    third.stop()
    assert "rooms-left=some" not in third.process.text(), "the rooms have not moved during the stop"
    assert first.get("/v1/status")["view"]["number"] - number < 20
    wait("both servers are back", lambda: agree([first, second]), details=first.alarms)
    wait("the rooms run", lambda: sorted(rooms) == sorted(
        room["room"] for node in (first, second) for room in node.get("/v1/rooms")["rooms"]))


def test_a_server_that_freezes_again_and_again_waits_for_its_rooms(world: World) -> None:
    first, _, third = three_machines(world, Network(world, "10.0.0.100/24"), **EVERY_LINK)

    def is_listed() -> bool:
        return third.name in first.get("/v1/status")["view"]["serving"]

    def is_alive() -> bool:
        return third.name in first.hosts_of_members()

    def freeze() -> None:
        with third.process.frozen():
            wait("the server is taken for dead", lambda: not is_alive() and not is_listed())
        wait("the server is alive", is_alive)

    links = dialled_links(first, third)
    freeze()
    # Only a freeze that breaks a link counts.
    wait("the server returns", lambda: is_listed() and dialled_links(first, third) >= links)
    start = len(first.process.text())
    for _ in range(2):
        freeze()
        first.wait_for_alarm(f"No rooms run on {third.name}")
    views = first.process.text()[start:].partition(" serving=2 ")[2]
    assert " serving=3 " not in views, views
    wait("the server returns once it stays", is_listed)
    wait("the alarm ends", lambda: "No rooms run" not in first.alarms())
