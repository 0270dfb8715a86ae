"""Status and history tell the truth about a single node, a restart, a certificate and a lost balancer."""

import asyncio
import time

from rooms import connect, open_rooms
from support.keys import certify
from support.waiting import wait
from world import DAY


def totals(node, span):
    return (node.get(f"/v1/history?range={span}") or {}).get("totals", {})


def test_a_healthy_single_node_has_no_alarm_and_measures_its_moves(world):
    node = world.node().run()
    open_rooms(node, 2)
    status = wait("a move is measured", lambda: (status := node.get("/v1/status"))["commit_p99_seconds"] and status)
    assert (status["rooms"]["unreplicated"], status["alarms"]) == (2, []), status


def test_the_time_between_a_crash_and_the_restart_counts_as_down(world):
    node = world.node()
    node.shift_clock(0)
    node.run()

    async def crash_in_a_hand():
        async with connect(node) as player:
            await player.begin(turn_seconds=0)
            await player.play(until=2)
            wait("the node notes its players", lambda: (node.state / "recent").read_bytes()[2])
            node.kill()
    asyncio.run(crash_in_a_hand())
    node.shift_clock(135)
    node.run()
    wait("the outage is counted", lambda: node.get("/v1/status")["availability_today"]["down_seconds"])
    for span in "live", "24h":
        counted = wait(f"{span} has it", lambda span=span: (found := totals(node, span)).get("down_seconds") and found)
        assert 135 <= counted["down_seconds"] <= 200, counted
    live = totals(node, "live")
    assert live["pause_max_seconds"] >= 135 and live["connections_new"] == 1, live
    events = wait("the event", lambda: node.get("/v1/events?kind=failure")["events"])
    assert events[0]["text"].startswith("a1 restarted after a crash, and was down for 2m"), events

    node.stop()
    node.shift_clock(135 + DAY)
    node.run()
    days = wait("both days have their part", lambda: len(days := [
        day["down_seconds"] for day in (node.get("/v1/costs") or {}).get("days", [])]) == 2 and min(days) > 1 and days)
    assert DAY + 135 <= sum(days) <= DAY + 260, days


def test_the_restart_of_one_of_three_nodes_is_no_outage(world):
    first, *_ = [world.node() for _ in range(3)]
    first.shift_clock(0)
    world.run_cluster()
    # Starts are known to a second, from reports that are a second old. A later one may seem to follow the stop.
    wait("the others run", lambda: all((n["uptime_seconds"] or 0) >= 4 for n in first.get("/v1/status")["nodes"]))
    first.stop()
    first.run()
    wait("the event", lambda: "a1 restarted, and was down" in str(first.get("/v1/events")))
    wait("the node has all reports", lambda: all(n["uptime_seconds"] for n in first.get("/v1/status")["nodes"]))
    assert totals(first, "live")["down_seconds"] == 0


def test_the_loss_of_the_only_balancer_raises_an_alarm_and_counts_as_down(world):
    balancer, server, _ = [world.node({"mode": mode}) for mode in ("balancer", "server", "server")]
    for node in world.nodes[1:]:
        del node.ports["players"]
    world.run_cluster()
    ready_at = server.get("/v1/status")["uptime_seconds"]
    wait("the server has measured since", lambda: server.get("/v1/status")["uptime_seconds"] > ready_at + 1)
    balancer.kill()
    server.wait_for_alarm("No balancer takes players' connections.")
    wait("the outage is counted", lambda: server.metric("hokmd_cluster_down_today_seconds") >= 1)


def test_a_certificate_raises_an_alarm_before_and_after_its_end(world):
    certify(world.folder / "cert.pem", world.folder / "key.pem")
    node = world.node({"tls-cert": "cert.pem", "tls-key": "key.pem"})
    node.shift_clock(0)
    assert node.run().alarms() == ""
    left = node.metric("hokmd_tls_certificate_expiry_timestamp_seconds") - time.time()
    node.shift_clock(left - 3600)
    node.wait_for_alarm("The certificate expires at")
    node.shift_clock(left + 1)
    node.wait_for_alarm("Browsers refuse the certificate")
