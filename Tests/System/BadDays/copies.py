"""An erasure reaches the copies that a node has made, and a node tells a copy of its files from the original."""

import shutil

from configured import start_cluster
from erasing import USER, erase, finish, three_replicas, traces
from rooms import ask, expect_exact, open_rooms
from support.waiting import wait
from world import World, set_host_name


def test_an_erasure_reaches_a_restored_machine_and_no_audit_log_has_the_user(world: World) -> None:
    first, _, lost = nodes = start_cluster(world, 3)
    finish(first, 3)
    first.wait_for_backlog(0)
    lost.backup()
    lost.lose()
    lost.command("restore", lost.backup_file)
    lost.run()
    wait("the restored results are imported", lambda: (lost.state / "store.db.foreign.old").exists())
    wait("all store the results", lambda: len(first.replicas()) == 3)
    replaced = lost.state / "before-restore.1"
    replaced.mkdir()
    shutil.copy(lost.state / "store.db.foreign.old", replaced / "store.db")
    (replaced / "cluster.key").touch()
    wait("the removal", lambda: first.request("/v1/users/remove", {"user": USER})[0] == 200)
    assert "users remove" in (first.state / "audit.log").read_text()
    assert erase(first) == 200
    assert traces(*nodes) == [] and [file.name for file in replaced.iterdir()] == ["cluster.key"]
    assert not any(USER in node.text() for node in nodes)
    assert len(lost.results()) == 3


def test_a_node_that_was_down_deletes_only_the_copies_from_before_the_erasure(world: World) -> None:
    primary, backup, down = three_replicas(world, results=2)
    down.stop()
    for name in "store.db.old", "results.db.old":
        shutil.copy(down.state / "store.db", down.state / name)
    assert erase(primary) == 200
    backup.stop()
    shutil.copy(backup.state / "store.db", down.state / "store.db.old.2")
    backup.run()
    down.run()
    wait("the copies are gone", lambda: not traces(down), details=lambda: traces(down))
    assert "store.db.old.2" in down.former_files()


def test_a_kernel_that_begins_or_ceases_to_report_times_of_birth_costs_no_room(world: World) -> None:
    node = world.node({"name": None})
    node.preload("birth")
    hidden = node.environment["LD_PRELOAD"]
    rooms = open_rooms(node.run(), 2)
    name = node.get("/v1/status")["self"]
    set_host_name("renamed")
    for library in "", hidden, "":
        node.stop()
        node.environment["LD_PRELOAD"] = library
        expect_exact(node.run(), rooms)
        assert node.get("/v1/status")["self"] == name

    # Release 0.5.0 has stored only the inode on such a kernel.
    node.stop()
    lock = node.state / "store.db-lock"
    lock.write_text(str(lock.stat().st_ino))
    expect_exact(node.run(), rooms)

    # A copy is still found without a time of birth.
    node.stop()
    node.settings |= {"name": name, "state-dir": shutil.copytree(node.state, world.folder / "copy")}
    node.environment["LD_PRELOAD"] = hidden
    node.run().wait_for_alarm("a restored backup or a copy")
    assert ask(node, "watch", room=rooms[0].code)["type"] == "error"
