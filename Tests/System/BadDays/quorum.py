"""No stop or failure lowers the number of voters, or of the disks that a commit needs. Only an operator does."""

import itertools
import subprocess
from collections.abc import Sequence

from matches import Matches
from replicas import add_node, broken_disk, wait_for_replicas, wait_for_three_voters
from rooms import Room, expect_exact, open_rooms
from store import run_three
from support.nodes import agree
from support.paths import BINARY
from support.waiting import PATIENCE, wait
from world import SiteNode, World


def three_voters(world: World) -> list[SiteNode]:
    """Returns the primary first."""
    nodes = run_three(world)
    wait_for_three_voters(nodes)
    return wait_for_replicas(nodes)


def voters(node: SiteNode) -> set[str]:
    return set(node.get("/v1/status")["view"]["voters"])


def names(nodes: Sequence[SiteNode]) -> set[str]:
    return {node.name for node in nodes}


def command(node: SiteNode, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BINARY, *words, "--admin", node.admin_address], capture_output=True, text=True,
                          timeout=PATIENCE, check=False)


def wait_for_calm(node: SiteNode) -> None:
    wait(f"{node.name} has no alarm", lambda: not node.alarms(), details=node.alarms)


def test_the_last_of_three_machines_commits_nothing_alone(world: World) -> None:
    *others, rebooting = three_voters(world)
    rebooting.stop()
    doomed, stalled = wait_for_replicas(others)
    reached = [doomed]
    matches, ordered = Matches(world, reached), [f"match-{number}" for number in range(6)]
    for match in ordered:
        wait(f"{match} is ordered", lambda match=match: matches.order(match, doomed))
    with stalled.process.frozen():
        matches.play(ordered)
        doomed.wait_for_alarm("Too few voters")
        assert doomed.order("late")[0] == 503
        assert not matches.ended() and not world.site.events
        doomed.kill()
    rebooting.run()
    reached[:] = [rebooting, stalled]
    matches.expect_one_result_each()


def test_any_two_machines_take_orders_after_a_reboot_and_a_crash(world: World) -> None:
    nodes = three_voters(world)
    for turn, (rebooting, dying, staying) in enumerate([nodes, [nodes[0], nodes[2], nodes[1]]]):
        rebooting.stop()
        staying.wait_for_alarm(f"1 voter stopped: {rebooting.name}")
        assert voters(staying) == names(nodes)
        staying.finish(f"before{turn}", 2)
        dying.kill()
        rebooting.run()
        rebooting.finish(f"after{turn}", 2)
        dying.run()
        wait_for_replicas(nodes)
    assert len(nodes[0].results()) == 8


def test_a_third_machine_that_is_ready_and_calm_replaces_the_first(world: World) -> None:
    first = add_node(world).run()
    paid = first.finish("paid", 3)
    second, third = (add_node(world, {"join": first.address("gossip")}).run() for _ in range(2))
    assert voters(third) == names(world.nodes)
    wait_for_calm(third)
    first.kill()
    later = second.finish("later", 2)
    assert third.results() == {*paid, *later}


def test_nodes_without_disks_keep_three_voters_through_crashes(world: World) -> None:
    nodes = [add_node(world, {"state-dir": None, "webhook-url": None, "webhook-secret-file": None}) for _ in range(3)]
    world.run_cluster()
    wait_for_three_voters(nodes)
    for node in nodes:
        node.settings |= {"bootstrap-expect": None, "join": ",".join(each.address("gossip") for each in nodes)}
    rooms = open_rooms(nodes[0])
    for node in nodes * 2:
        node.kill()
        node.run()
        assert voters(node) == names(nodes)
        expect_exact(node, rooms)
        wait_for_calm(node)


def stop_in_turn(nodes: Sequence[SiteNode], rooms: list[Room]) -> None:
    first, second, third = nodes
    first.stop()
    rooms.append(Room(second))
    second.stop()
    wait("the last machine has no quorum", lambda: not third.is_ready())
    third.stop()
    for node in nodes:
        assert "rooms not saved" not in node.process.text() and " error " not in node.process.text(), node.name


def test_a_stop_of_all_machines_is_exact_in_any_order(world: World) -> None:
    nodes = three_voters(world)
    rooms = open_rooms(nodes[0])
    for order in itertools.permutations(nodes):
        stop_in_turn(order, rooms)
        first, second, third = order
        second.start(BINARY)
        third.run()
        expect_exact(third, rooms)
        first.run()
        wait_for_replicas(nodes)


def test_a_stop_of_all_machines_is_exact_if_the_last_one_never_returns(world: World) -> None:
    first, second, third = nodes = three_voters(world)
    rooms = open_rooms(first)
    stop_in_turn(nodes, rooms)
    first.start(BINARY)
    second.start(BINARY)
    first.follow_advice("node_failed", f"forget {third.name}")
    wait("the first node is ready", first.is_ready)
    expect_exact(first, rooms)


def test_nodes_leave_without_the_package_until_one_is_left(world: World) -> None:
    nodes = three_voters(world)
    rooms, paid = open_rooms(nodes[0]), nodes[0].finish("paid", 3)
    last = nodes[-1]
    for node in nodes[:-1]:
        result = command(node, "leave")
        assert result.returncode == 0 and f"{node.name} has left" in result.stdout, result
        node.process.wait_for_success()
    assert voters(last) == {last.name}
    result = command(last, "leave")
    assert result.returncode and "join one first" in result.stderr, result
    last.kill()
    last.settings |= {"join": None, "bootstrap-expect": None}
    last.run()
    expect_exact(last, rooms)
    assert {*paid, *last.finish("later", 2)} == last.results()
    wait_for_calm(last)


def test_stopped_machines_count_until_they_are_forgotten(world: World) -> None:
    last, second, third = three_voters(world)
    third.stop()
    last.follow_advice("node_failed", f"forget {third.name}")
    wait("one node votes", lambda: len(voters(last)) == 1)
    second.stop()
    wait("the last node votes", lambda: voters(last) == {last.name})
    last.finish("later", 2)


def test_a_spare_machine_takes_the_place_of_a_stopped_one(world: World) -> None:
    stopped, dying, staying = three_voters(world)
    stopped.stop()
    spare = add_node(world, {"join": staying.address("gossip")}).run()
    wait_for_calm(spare)
    assert voters(spare) == names([dying, staying, spare])
    dying.kill()
    spare.finish("later", 2)


def test_the_alarm_of_a_replaced_disk_ends_when_it_has_space_again(world: World) -> None:
    primary, second, full = three_voters(world)
    spare = add_node(world, {"join": primary.address("gossip")}).run()
    with broken_disk(full, "full"):
        primary.finish("paid", 2)
        primary.wait_for_alarm(f"on {full.name} cannot be written")
        wait_for_replicas([primary, second, spare])
    wait_for_calm(primary)


def test_rooms_stay_exact_on_two_machines_that_have_missed_many_views(world: World) -> None:
    nodes = [add_node(world) for _ in range(5)]
    world.run_cluster()

    def keepers() -> list[str]:
        return (nodes[0].get("/v1/status")["storage"] or {}).get("keepers", [])

    wait("three replicas and five voters", lambda: len(keepers()) == 3 and len(voters(nodes[0])) == 5)
    replicas = keepers()
    running = next(node for node in nodes if node.name in replicas)
    first, second = (node for node in nodes if node.name not in replicas)
    # One room in ten has both its copies on these two.
    rooms = open_rooms(running, 40)
    visitor = add_node(world, {"state-dir": None, "join": running.address("gossip")})

    def number() -> int:
        return running.get("/v1/status")["view"]["number"]

    with first.process.frozen(), second.process.frozen():
        wait("the view has three servers", lambda: len(running.get("/v1/status")["view"]["serving"]) == 3)
        goal = number() + 80
        while number() < goal:
            visitor.run().stop()
    wait("all nodes are ready", lambda: agree(nodes))
    expect_exact(running, rooms)
