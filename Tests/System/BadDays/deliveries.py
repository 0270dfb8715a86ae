"""A site that refuses some results, asks for a pause, or stays away."""

from support.waiting import wait


def test_an_operator_sees_a_pause_and_ends_it(world):
    node = world.node().run()
    for number, command in enumerate((["resend"], ["test"], ["resend", "first2-000"])):
        world.site.answer_all(503, {"Retry-After": "3600"})
        owed = node.finish(f"first{number}", 1)
        wait("status shows the pause", lambda: "a1 is paused for" in node.webhooks("status"))
        world.site.answer_all(200)
        owed += node.finish(f"second{number}", 1)
        assert node.get("/v1/webhooks")["keepers"][0]["paused_seconds"] > 3000
        assert not world.site.accepted & set(owed)
        node.webhooks(*command)
        world.site.wait_for(owed)
        assert "paused" not in node.webhooks("status")


def test_results_that_always_fail_delay_no_other(world):
    for status in 404, 500:
        world.site.answer = lambda match, status=status: 200 if match.startswith("good") else status
        node = world.node().run()
        node.finish("bad", 60)
        [good] = node.finish(f"good{status}", 1)
        first = len(world.site.requests)
        world.site.wait_for([good])
        # At most the requests that were under way come before it.
        assert world.site.requests.index(good) - first <= 16
        node.kill()


def test_owed_results_that_fill_the_space_stop_orders_until_they_are_given_up(world):
    world.site.answer_all(503, {"Retry-After": "3600"})
    node, owed = world.node({"results-size": "1MiB", "audit-log": "audit.log"}).run(), []
    while (answer := node.order(match := f"owed-{len(owed)}"))[0] == 201:
        node.cancel(match)
        owed.append(match)
        assert len(owed) < 1000, "orders are not refused"
    assert answer[0] == 503 and "results-size" in answer[1], answer
    assert node.order(owed[0])[0] == 200
    node.wait_for_alarm("orders are refused")

    # A start without the webhook does not make them expendable, however old they seem.
    node.stop()
    usual, node.settings = node.settings, node.settings | {"webhook-url": None, "webhook-secret-file": None}
    node.shift_clock(3600)
    node.run().wait_for_alarm("orders are refused")
    assert node.results() == set(owed)
    node.stop()
    node.shift_clock(0)
    node.settings = usual

    node.run().results()
    assert "is given up" in node.webhooks("give-up", owed[0])
    node.wait_for_backlog(len(owed) - 1)
    assert f"{len(owed) - 1} events" in node.webhooks("give-up", "--before", "2100-01-01")
    assert "webhooks give-up" in (world.folder / "audit.log").read_text()
    node.finish("later", 1)
    wait("the file shrinks", lambda: node.metric("hokmd_results_pruned_total") > 0)
