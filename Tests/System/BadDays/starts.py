"""Starts with another host name, a wrong setting or a busy file."""

import contextlib
import sqlite3
import subprocess

from rooms import expect_exact, open_rooms
from world import set_host_name

from support.keys import make_cluster_key
from support.paths import BINARY


def edit(file, statement):
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(statement)


def test_a_node_keeps_its_name_on_a_renamed_machine_and_a_clone_does_not(world):
    set_host_name("first")
    node = world.node({"name": None}).run()
    rooms = open_rooms(node)
    for host in "second", "third":
        node.kill()
        # The second round has the files of release 0.3.0.
        if host == "third":
            (node.state / "machine").unlink()
        clone = world.node({"name": None})
        subprocess.run(["cp", "-a", node.state, clone.state], check=True)
        set_host_name(host)
        expect_exact(node.run(), rooms)
        assert node.members() == {"first"} and node.former_files() == []
        assert clone.run().members() == {host} and clone.get("/v1/status")["rooms"]["total"] == 0
        clone.kill()


def test_a_start_with_a_wrong_setting_fails_and_the_next_has_all_rooms(world):
    (world.folder / "other").mkdir()
    make_cluster_key(BINARY, world.folder / "other")
    node = world.node().run()
    rooms = open_rooms(node)
    node.kill()
    for settings, remedy in [
        ({"key-file": "other/cluster.key"}, "put the former key back"),
        ({"key-file": None}, "key-file is no longer set"),
        ({"name": "typo"}, "set name to a1"),
        ({"cluster": "typo"}, "set cluster to hokm"),
        ({"durability": "off", "webhook-url": None, "webhook-secret-file": None}, "set it to auto or move"),
    ]:
        assert remedy in (line := node.refusal(settings)), line
    for change, undo, remedy in [
        ("PRAGMA user_version = 2", "PRAGMA user_version = 1", "run that release"),
        ("ALTER TABLE records RENAME TO other", "ALTER TABLE other RENAME TO records", "undo that change"),
    ]:
        edit(node.state / "rooms.db", change)
        assert remedy in (line := node.refusal()), line
        edit(node.state / "rooms.db", undo)
    expect_exact(node.run(), rooms)
    assert node.former_files() == []

    # The remedy for a change that is meant.
    node.stop()
    for file in node.state.glob("rooms.*"):
        file.rename(world.folder / file.name)
    node.settings["name"] = "meant"
    assert node.run().members() == {"meant"}


def test_other_wrong_settings_start_and_lose_nothing(world):
    node = world.node().run()
    rooms, usual = open_rooms(node, 3), node.settings
    for settings in {"mode": "balancer"}, {"region": "typo", "capacity": 1, "bootstrap-expect": 3}:
        node.stop()
        node.settings = usual | settings
        node.start(BINARY)
        node.wait_for_log("store opened")
        node.stop()
        node.settings = usual
        expect_exact(node.run(), rooms)


def test_a_bad_picture_that_earlier_releases_ignored_prevents_no_start(world):
    (world.folder / "brand").mkdir()
    (world.folder / "brand/logo.jpeg").write_text("no picture")
    world.node({"brand-dir": "brand"}).run().wait_for_log("logo.jpeg: it is not an image of this format")


def test_wrong_permissions_do_not_cost_the_development_key(world):
    node = world.node({"key-file": None}).run()
    rooms = open_rooms(node, 1)
    node.kill()
    # A reboot deletes the shared key.
    for file in world.folder.glob("hokmd-*.key"):
        file.unlink()
    (node.state / "development.key").chmod(0o644)
    assert "chmod 600" in node.refusal()
    (node.state / "development.key").chmod(0o600)
    expect_exact(node.run(), rooms)


def test_a_start_waits_for_busy_files(world):
    world.site.answer_all(404)
    node = world.node().run()
    owed, rooms = node.finish("owed", 3), open_rooms(node)
    node.stop()
    world.site.answer_all(200)
    readers = {name: sqlite3.connect(node.state / name) for name in ("rooms.db", "results.db")}
    for reader in readers.values():
        reader.execute("BEGIN EXCLUSIVE")
    node.spawn(BINARY)
    for name, reader in readers.items():
        node.wait_for_log(f"another process has {name} open")
        reader.close()
    node.process.wait_until("it is ready", node.is_ready)
    expect_exact(node, rooms)
    world.site.wait_for(owed)
    assert node.former_files() == []


def test_results_wait_until_a_change_of_their_tables_is_undone(world):
    world.site.answer_all(404)
    node = world.node().run()
    owed = node.finish("owed", 3)
    node.stop()
    edit(node.state / "results.db", "ALTER TABLE cursors RENAME TO other")
    world.site.answer_all(200)
    node.run().wait_for_alarm("the tables of results.db were changed")
    edit(node.state / "results.db", "ALTER TABLE other RENAME TO cursors")
    world.site.wait_for(owed)
    assert node.former_files() == []


def test_the_rooms_of_a_former_cluster_stay_in_a_file(world):
    node = world.node()
    for former in "rooms.db.old", "rooms.db.old.2":
        open_rooms(node.run(), 2)
        node.stop()
        (node.state / "promises").write_text("damaged")
        node.run().wait_for_alarm("belongs to another cluster")
        node.stop()
        with contextlib.closing(sqlite3.connect(node.state / former)) as database:
            assert database.execute("SELECT count(*) FROM records WHERE key >= 0").fetchone() == (2,)
    assert {"promises.old", "promises.old.2"} < set(node.former_files())
