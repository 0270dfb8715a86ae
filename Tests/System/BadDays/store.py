"""The store keeps each order and gives it one result, through full, hung and retired disks."""

import os
import re
import signal
import subprocess

from matches import Matches
from replicas import add_node, broken_disk, wait_for_replicas
from rooms import Room, ask
from support.paths import BINARY
from support.waiting import PATIENCE, wait
from world import SiteNode, World


def run_three(world: World) -> list[SiteNode]:
    nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    return wait_for_replicas(nodes)


def test_two_full_disks_and_a_crash_of_the_third_node_give_no_second_result(world: World) -> None:
    healthy, second, third = nodes = run_three(world)
    matches, names = Matches(world, nodes), [f"match-{number}" for number in range(6)]
    assert all(matches.order(match, healthy) for match in names[:3])
    with broken_disk(second, "full"), broken_disk(third, "full"):
        matches.play(names)
        healthy.wait_for_alarm(f"The store waits for {', '.join(sorted([second.name, third.name]))}")
        assert not matches.ended() and not world.site.events
        healthy.kill()
    matches.expect_one_result_each()
    healthy.run()
    wait_for_replicas(nodes)
    assert [matches.order(match, healthy)["state"] for match in names] == ["ended"] * 6
    healthy.wait_for_backlog(0)
    matches.expect_one_result_each()


def test_a_node_that_is_replaced_leaves_its_undelivered_results_to_the_new_one(world: World) -> None:
    old = add_node(world).run()
    paid = old.finish("paid", 30)
    old.wait_for_backlog(0)
    world.site.answer_all(404)
    owed = old.finish("owed", 6)
    new = add_node(world, {"join": old.address("gossip")})
    # The fault stands for a copy that takes longer than the rest of the stop.
    with broken_disk(new, "full"):
        new.run()
        old.process.terminate()
        old.wait_for_log("drained")
    old.process.wait_for_success()
    assert "without a successor" not in old.text()
    world.site.answer_all(200)
    world.site.wait_for(owed)
    assert new.results() == {*paid, *owed}


def test_webhooks_go_on_while_the_disk_of_the_primary_hangs(world: World) -> None:
    primary, *others = nodes = run_three(world)
    matches = Matches(world, nodes)
    with broken_disk(primary, "hung"):
        matches.play([f"match-{number}" for number in range(6)])
        matches.expect_one_result_each()
        wait_for_replicas(others)
        assert len(primary.get("/v1/matches")["matches"]) == 6
        primary.webhooks("resend", "match-0")
        wait("the result is sent again", lambda: world.site.requests.count("match-0") > 1)
    matches.expect_one_result_each()


def test_a_player_who_claims_a_later_version_after_a_crash_gets_no_new_deal(world: World) -> None:
    node = add_node(world).run()
    room = Room(node)
    version = ask(node, "watch", room=room.code)["version"]
    node.kill()
    node.run()
    room.token = ask(node, "resume", token=room.token, version=version + 1).get("token", room.token)
    room.expect_exact(node)


def test_the_only_replica_hands_its_file_over_to_its_next_process(world: World) -> None:
    balancer = add_node(world, {"mode": "balancer"})
    balancer.start(BINARY)
    add_node(world, {"state-dir": None, "join": balancer.address("gossip")}).run()
    world.site.answer_all(404)
    owed = balancer.finish("before", 2)
    answer = subprocess.check_output([BINARY, "upgrade", "--pid", str(balancer.process.pid)], text=True,
                                     env=balancer.environment, timeout=PATIENCE)
    world.cleanup.callback(os.kill, int(re.findall(r"as process (\d+)", answer)[0]), signal.SIGKILL)
    world.site.answer_all(200)
    world.site.wait_for(owed + balancer.finish("after", 2))
    assert len(balancer.results()) == 4 and "not written" not in balancer.text()
