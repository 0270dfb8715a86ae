"""With one fault that never heals, or a refill that never ends, orders are answered and results delivered."""

import contextlib
import os

from replicas import add_node, broken_disk, wait_for_replicas, wait_for_three_voters
from store import run_three
from support.nodes import agree
from support.paths import BINARY
from support.waiting import wait
from world import SiteNode, World


def expect_delivery(world: World, node: SiteNode, prefix: str) -> None:
    world.site.wait_for(node.finish(prefix, 1))


def voters(node: SiteNode) -> list[str]:
    return node.get("/v1/status")["view"]["voters"]


def restart_beside_hung_disk(world: World, hung_index: int) -> None:
    run_three(world)
    wait_for_three_voters(world.nodes)
    hung = world.nodes[hung_index]
    healthy = [node for node in world.nodes if node is not hung]
    with broken_disk(hung, "hung"):
        for stopping, staying in healthy, healthy[::-1]:
            stopping.settings["join"] = staying.address("gossip")
            stopping.stop()
            # The hung disk counts as missing too, so the third node waits.
            assert len(voters(staying)) == 3 and staying.order(f"without-{stopping.name}")[0] == 503
            stopping.run()
            wait_for_replicas(healthy)
            expect_delivery(world, stopping, f"with-{stopping.name}")


def test_healthy_nodes_restart_while_the_disk_of_the_first_hangs(world: World) -> None:
    restart_beside_hung_disk(world, 0)


def test_healthy_nodes_restart_while_the_disk_of_the_third_hangs(world: World) -> None:
    restart_beside_hung_disk(world, 2)


def test_results_arrive_although_the_primary_cannot_reach_the_site(world: World) -> None:
    first = add_node(world)
    first.environment["REFUSED_PORT"] = str(world.site.server_port)
    first.run()
    for _ in range(2):
        add_node(world, {"join": first.address("gossip")}).run()
    assert wait_for_replicas(world.nodes)[0] is first
    world.site.wait_for(first.finish("match", 3))
    first.wait_for_backlog(0)
    assert len(world.site.requests) == 3


def test_no_order_waits_for_the_refills_of_new_machines(world: World) -> None:
    first = add_node(world).run()
    early = first.finish("early", 3)
    others = [add_node(world, {"join": first.address("gossip")}) for _ in range(2)]
    with contextlib.ExitStack() as faults:
        for node in others:
            faults.enter_context(broken_disk(node, "no_draft"))
            node.run()
        wait_for_three_voters(world.nodes)
        during = first.finish("during", 3)
        assert first.get("/v1/status")["storage"]["keepers"] == [first.name]
    wait_for_replicas(world.nodes)
    first.kill()
    assert others[0].results() == {*early, *during}


def test_a_stop_of_one_node_after_the_other_needs_no_refill(world: World) -> None:
    run_three(world)
    first, second, last = world.nodes
    matches = last.finish("early", 2)
    for node in world.nodes:
        node.stop()
    with contextlib.ExitStack() as faults:
        for node in world.nodes:
            faults.enter_context(broken_disk(node, "no_draft"))
        second.start(BINARY)
        matches += last.run().finish("later", 2)
        first.start(BINARY)
        wait("all nodes are ready", lambda: agree(world.nodes))
        wait_for_replicas(world.nodes)
    assert first.results() == set(matches)


def test_a_disk_without_space_for_a_refill_has_an_alarm(world: World) -> None:
    node = add_node(world)
    world.mount_small_disk(node)
    node.run().finish("match", 20)
    assert node.alarms() == ""
    filler = node.state / "filler"
    size = wait("the store's size", lambda: (node.get("/v1/status")["storage"] or {}).get("bytes"))
    space = os.statvfs(node.state)
    filler.write_bytes(bytes(space.f_bavail * space.f_frsize - size))
    node.wait_for_alarm("a new copy of the store needs")
    filler.unlink()
    wait("the alarm ends", lambda: node.alarms() == "", details=node.alarms)
