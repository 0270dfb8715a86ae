"""Starts with another host name, a wrong setting or a busy file."""

import contextlib
import sqlite3
import subprocess

from damage import pay_and_owe
from databases import command
from replicas import wait_for_replicas
from rooms import ask, expect_exact, open_rooms
from world import set_host_name

from support.keys import make_cluster_key
from support.paths import BINARY
from support.waiting import wait


def edit(file, statement):
    with contextlib.closing(sqlite3.connect(file)) as database:
        database.executescript(statement)


def expect_results(world, node, paid, owed):
    """The IDs stay used, and the site gets only the results that it lacks."""
    assert [node.order(match)[0] for match in paid + owed] == [200] * len(paid + owed)
    world.site.answer_all(200)
    node.webhooks("resend")
    world.site.wait_for(owed)
    assert all(world.site.requests.count(match) == 1 for match in paid)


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
    paid, rooms = node.finish("paid", 2), open_rooms(node)
    node.kill()
    for settings, remedy in [
        ({"key-file": "other/cluster.key"}, "put the former key back"),
        ({"key-file": None}, "key-file is no longer set"),
        ({"name": "typo"}, "set name to a1"),
        ({"cluster": "typo"}, "set cluster to hokm"),
        ]:
        assert remedy in (line := node.refusal(settings)), line
    for change, undo, remedy in [
        ("PRAGMA user_version = 5", "PRAGMA user_version = 3", "run that release"),
        ("ALTER TABLE rooms RENAME TO other", "ALTER TABLE other RENAME TO rooms", "undo that change"),
    ]:
        edit(node.state / "store.db", change)
        assert remedy in (line := node.refusal()), line
        edit(node.state / "store.db", undo)
    expect_exact(node.run(), rooms)
    assert node.former_files() == []

    # The remedy for a change that is meant.
    node.stop()
    (node.state / "rooms.discard").touch()
    node.settings["name"] = "meant"
    assert node.run().members() == {"meant"} and node.results() == set(paid)


def test_results_outlive_a_lost_key(world):
    node = world.node().run()
    paid, owed = pay_and_owe(world, node)
    [room] = open_rooms(node, 1)
    node.kill()
    (world.folder / "cluster.key").unlink()
    make_cluster_key(BINARY, world.folder)
    assert "create the empty file rooms.discard" in node.refusal()
    (node.state / "rooms.discard").touch()
    expect_results(world, node.run(), paid, owed)
    assert ask(node, "watch", room=room.code)["code"] == "no_such_room"
    rooms = open_rooms(node, 1)
    node.kill()
    expect_exact(node.run(), rooms)


def test_stored_rooms_continue_when_durability_is_switched_off(world):
    node = world.node().run()
    rooms = open_rooms(node, 2)
    node.stop()
    node.settings |= {"durability": "off", "webhook-url": None, "webhook-secret-file": None}
    expect_exact(node.run(), rooms)
    wait("the records are deleted", lambda: node.metric("hokmd_store_rooms") == 0)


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
    with contextlib.closing(sqlite3.connect(node.state / "store.db")) as reader:
        reader.execute("BEGIN EXCLUSIVE")
        node.spawn(BINARY)
        node.wait_for_log("another process has store.db open")
    node.process.wait_until("it is ready", node.is_ready)
    expect_exact(node, rooms)
    world.site.wait_for(owed)
    assert node.former_files() == []


def test_results_wait_until_a_change_of_their_tables_is_undone(world):
    world.site.answer_all(404)
    node = world.node().run()
    owed = node.finish("owed", 3)
    node.stop()
    edit(node.state / "store.db", "ALTER TABLE entries RENAME TO other")
    world.site.answer_all(200)
    assert "the tables of store.db were changed" in node.refusal()
    edit(node.state / "store.db", "ALTER TABLE other RENAME TO entries")
    node.run()
    world.site.wait_for(owed)
    assert node.former_files() == []


def test_a_former_cluster_leaves_its_results_to_the_next_and_its_rooms_in_a_file(world):
    node = world.node().run()
    paid, owed = pay_and_owe(world, node)
    for former in "store.db.foreign.old", "store.db.foreign.old.2":
        rooms = open_rooms(node, 2)
        node.stop()
        (node.state / "promises").write_text("damaged")
        assert node.run().order(paid[0])[0] == 200
        node.wait_for_alarm("belongs to another cluster")
        node.wait_for_log("results imported")
        assert ask(node, "watch", room=rooms[0].code)["code"] == "no_such_room"
        with contextlib.closing(sqlite3.connect(node.state / former)) as database:
            assert database.execute("SELECT count(*) FROM rooms").fetchone()[0] >= 2
    assert {"promises.old", "promises.old.2"} < set(node.former_files())
    # The node can't know whether other nodes of its former cluster still run.
    node.wait_for_alarm("sends no webhook")
    command(node, "restore", "--original-is-gone")
    expect_results(world, node, paid, owed)


def test_nodes_that_join_another_cluster_bring_their_results(world):
    first, second = world.node(), world.node()
    world.run_cluster()
    # The first one becomes a replica, and the second one does not.
    single, spare = world.node().run(), world.node().run()
    paid, owed = pay_and_owe(world, single)
    owed += spare.finish("spare", 3)
    for node in single, spare:
        node.stop()
        node.settings["join"] = first.address("gossip")
        node.run().wait_for_log("results imported")
        if node is single:
            wait_for_replicas([first, second, single])
    expect_results(world, first, paid, owed)


def test_a_backup_restores_the_results_and_a_move_also_the_rooms(world):
    node = world.node().run()
    paid, owed = pay_and_owe(world, node)
    rooms = open_rooms(node, 1)
    node.stop()
    subprocess.run("mv a1 old && cp -a old a1 && touch a1/rooms.moved", shell=True, cwd=world.folder, check=True)
    expect_exact(node.run(), rooms)
    node.stop()
    assert not (node.state / "rooms.moved").exists()
    expect_exact(node.run(), rooms)
    node.kill()
    subprocess.run("rm -r a1/* && cp -a old/store.db old/store.db-* a1", shell=True, cwd=world.folder, check=True)
    expect_results(world, node.run(), paid, owed)
    assert ask(node, "watch", room=rooms[0].code)["code"] == "no_such_room"
