"""A mistake in a file that protects nothing stops no game, and an alarm names it."""

import subprocess
from pathlib import Path

from configured import ConfiguredNode
from rooms import ask, expect_exact, open_rooms
from support.keys import make_cluster_key
from support.paths import BINARY, ROOT
from support.waiting import PATIENCE, wait
from world import SiteNode, World

POLICY = (ROOT / "config/policy.yaml").read_text()
ZONED = POLICY.replace("policies:\n", """policies:
  evening:
    chain:
    - {id: late, schedule: {cron: "0 20 * * *", duration: 1h, timezone: Nowhere}, use: buffer}
    - {id: else, use: buffer}
""")


def alarm_names(node: SiteNode) -> set[str]:
    return {alarm["name"] for alarm in node.get("/v1/status")["alarms"]}


def policy_in_force(node: SiteNode) -> str | None:
    return ((node.get("/v1/status")["scaler"] or {}).get("policy") or {}).get("name")


def with_policy(world: World, text: str) -> tuple[SiteNode, Path]:
    file = world.folder / "policy.yaml"
    file.write_text(text)
    return world.node({"policy": file}), file


def test_a_node_restarts_with_its_last_good_policy(world: World) -> None:
    node, file = with_policy(world, POLICY)
    rooms = open_rooms(node.run(), 2)
    file.write_text(POLICY.replace("policy: predictive", "policy: buffer"))
    wait("the edit is in force", lambda: policy_in_force(node) == "buffer")
    for text, reason in (POLICY.replace("policy: predictive", "policy: bufer"), "bufer"), (None, "no such file"):
        file.write_text(text) if text else file.unlink()
        node.stop()
        expect_exact(node.run(), rooms)
        node.wait_for_alarm(reason)
        wait("the last good policy is in force", lambda: policy_in_force(node) == "buffer")
    file.write_text(POLICY)
    wait("the file counts again", lambda: policy_in_force(node) == "predictive")
    wait("the alarm ends", lambda: "policy_refused" not in alarm_names(node))


def test_a_node_without_a_good_policy_plays_without_scaling(world: World) -> None:
    node, file = with_policy(world, ZONED)
    assert "tzdata-legacy" in node.refusal({"mode": "scaler"})
    rooms = open_rooms(node.run(), 1)
    node.wait_for_alarm("No scaler acts")
    assert "no time zone 'Nowhere'" in node.alarms(), node.alarms()
    node.stop()
    expect_exact(node.run(), rooms)
    file.write_text(ZONED.replace("Nowhere", "Asia/Tehran"))
    wait("the scaler runs", lambda: policy_in_force(node) == "predictive")
    wait("the alarm ends", lambda: "policy_refused" not in alarm_names(node))


def page(node: SiteNode) -> str:
    return subprocess.check_output(["curl", "-fsS", "--noproxy", "*", node.address("players")], text=True)


def test_a_node_restarts_with_its_last_good_words_and_brand(world: World) -> None:
    words, brand = world.folder / "words", world.folder / "brand/brand.json"
    brand.parent.mkdir()
    node = world.node({"word-filter": words, "brand-dir": brand.parent})
    both = {"word_filter_refused", "brand_refused"}
    for was_repaired in False, True:
        words.write_bytes(b"\xff")
        brand.write_text("{")
        node.run()
        wait("both alarms", lambda: both <= alarm_names(node))
        assert (ask(node, "create", name="idiot")["type"] == "error") == was_repaired
        assert ("Lalezar" in page(node)) == was_repaired
        words.write_text("idiot\n")
        brand.write_text('{"title":{"en":"Lalezar","fa":"Lalezar"}}')
        wait("both alarms end", lambda: not both & alarm_names(node))
        node.stop()


def test_a_node_that_stays_alone_names_its_seed_and_the_remedy(world: World) -> None:
    other = world.node().run()
    (world.folder / "own").mkdir()
    make_cluster_key(BINARY, world.folder / "own")
    for key, seed, cause in (None, "192.0.2.1:7946", "has no key-file"), (
            "own/cluster.key", other.address("gossip"), "refuses this node"):
        node = world.node({"key-file": key})
        rooms = open_rooms(node.run(), 1)
        node.stop()
        node.settings["join"] = seed
        expect_exact(node.run(), rooms)
        node.wait_for_alarm("runs alone")
        assert all(text in node.alarms() for text in (seed, cause, "hokmd invite")), node.alarms()
        node.wait_for_log("seeds not joined")
        assert seed in node.process.text() and node.is_ready()


def test_a_check_knows_the_running_node_after_an_edit_of_its_addresses(world: World) -> None:
    for options in {}, {"state_dir": None, "audit_log": None, "webhook_url": None, "webhook_secret_file": None}:
        node = ConfiguredNode(world, **options).run()
        node.configure({port: node.address(port) for port in node.ports} | {"admin": "127.0.0.2:0"})
        words = [BINARY, "check", "--config", node.configuration]
        done = subprocess.run(words, cwd=world.folder, env=node.environment, capture_output=True, text=True,
                              timeout=PATIENCE, check=False)
        assert done.returncode == 0 and "used by the running node" in done.stdout, done
        # The port of another program is still taken.
        node.configure({"admin": f"127.0.0.1:{world.site.server_port}"})
        assert "port admin" in node.command(*words[1:], fails=True).splitlines()[-1]
