"""A whole machine loses power."""

import contextlib
import os
import signal
import subprocess

from rooms import expect_exact, open_rooms
from support.paths import BINARY
from support.waiting import PATIENCE, wait

POLICY = """apiVersion: hokmd/v1
kind: ScalingPolicy
policy: three
limits: {min: 3, max: 3, maxUp: 3}
capacity: {playersPerInstance: 100, startTime: 1s}
policies: {three: {fixed: 3}}
provisioner: {type: process}
"""


def wait_for_survival(node, text):
    def screen():
        return subprocess.run([BINARY, "status", "--admin", node.admin_address], capture_output=True, text=True,
                              timeout=PATIENCE, check=False).stdout
    wait(f"{node.name} survives {text}", lambda: f"\nsurvives {text}\n" in screen(), details=screen)


def join(world, seed, machine):
    return world.node({"machine": machine, "dry-run": "false", "join": seed.address("gossip")}).run()


def test_two_machines_continue_without_a_third_and_its_launched_servers(world):
    (world.folder / "policy.yaml").write_text(POLICY)
    first = world.node({"machine": "m1", "dry-run": "false", "policy": "policy.yaml"})
    first.environment["HOKMD_INSTANCE_END_WITH_SCALER"] = "1"
    first.run()
    wait("three servers are launched", lambda: len(first.members()) == 4)
    second, third = join(world, first, "m2"), join(world, first, "m3")
    wait_for_survival(third, "the loss of any one node or machine")
    launched = [member for member in third.get("/v1/members")["members"] if member["node"].startswith("auto-")]
    assert [member["machine"] for member in launched] == ["m1"] * 3, launched
    rooms = open_rooms(second, 12)
    assert second.order("open")[0] == 201

    # A stopped process neither answers nor refuses, like a machine without power.
    children = subprocess.check_output(["pgrep", "--parent", str(first.process.pid)])
    processes = [first.process.pid, *map(int, children.split())]
    assert len(processes) == 1 + len(launched)
    with contextlib.ExitStack() as ending:
        for process in processes:
            ending.callback(os.kill, process, signal.SIGKILL)
            os.kill(process, signal.SIGSTOP)
        wait("the others serve alone", lambda: sorted(third.get("/v1/status")["view"]["serving"]) == ["a2", "a3"])
        expect_exact(third, rooms)
        third.cancel("open")
        world.site.wait_for(["open"])


def test_a_second_machine_stores_the_results_although_the_first_has_all_votes(world):
    first, *_ = [world.node({"machine": "m1"}) for _ in range(3)]
    world.run_cluster()
    matches = first.finish("early", 3)
    other = join(world, first, "m2")
    wait_for_survival(other, "the loss of any one node\nneeds    machine m1 (without it, the cluster loses the quorum)")
    other.kill()
    assert other.stored_results() == set(matches)
