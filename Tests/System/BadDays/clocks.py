"""Clocks that are wrong at a start, for a moment, or all the time."""

import time

from rooms import expect_exact, open_rooms
from world import DAY

from support.waiting import wait


def wait_for_retries(site, matches):
    """Two more attempts of each take more than a second, in which the nodes have also pruned."""
    first = len(site.requests)
    wait("retries", lambda: all(site.requests[first:].count(match) >= 2 for match in matches))


def test_deliveries_go_on_after_a_start_with_the_clock_ahead(world):
    node = world.node()
    for restarts in False, True:
        node.shift_clock(3.5 * 3600)
        world.site.answer_all(503)
        owed = node.run().finish(f"owed{restarts}", 10)
        wait("the site has refused them", lambda owed=owed: set(owed) <= set(world.site.requests))
        node.shift_clock(0)
        if restarts:
            node.kill()
            node.run()
        world.site.answer_all(200)
        world.site.wait_for(owed + node.finish(f"later{restarts}", 1))
        node.kill()


def test_a_wrong_clock_expires_nothing(world):
    node = world.node()
    node.shift_clock(0)
    paid = node.run().finish("paid", 3)
    node.wait_for_backlog(0)
    world.site.answer_all(404)
    owed, rooms = node.finish("owed", 2), open_rooms(node, 2)
    history = node.state / "history" / time.strftime("figures-%Y-%m-%d", time.gmtime(time.time() - DAY))
    history.parent.mkdir(exist_ok=True)
    history.touch()
    for shift, restarts in (400 * DAY, False), (0, True), (400 * DAY, True), (-400 * DAY, True), (0, True):
        if restarts:
            node.stop()
        node.shift_clock(shift)
        if restarts:
            node.run()
        expect_exact(node, rooms)
        assert node.results() == {*paid, *owed}
        wait_for_retries(world.site, node.finish(f"tick{len(owed)}", 1))
        owed.append(f"tick{len(owed)}-000")
    assert "stored rooms expired deleted=0 kept=" in node.text() and history.exists()
    world.site.answer_all(200)
    world.site.wait_for(owed)


def test_a_node_that_is_forty_days_behind_costs_no_result_and_no_seat(world):
    nodes = [world.node() for _ in range(3)]
    nodes[2].shift_clock(-40 * DAY)
    world.site.answer_all(404)
    world.run_cluster()
    owed = nodes[0].finish("owed", 24)
    wait_for_retries(world.site, owed)
    world.site.answer_all(200)
    world.site.wait_for(owed)
    nodes[0].wait_for_backlog(0)
    rooms = open_rooms(nodes[0])
    nodes[2].kill()
    expect_exact(nodes[0], rooms)
    for node in nodes:
        node.kill()
        assert node.stored_results() == set(owed)
