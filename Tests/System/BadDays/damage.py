"""Single bits that flip in stored files."""

import contextlib
import sqlite3

from replicas import wait_for_replicas
from rooms import ask, expect_exact, open_rooms

from support.stored_files import flip_value
from support.waiting import wait


def flip(file, offset):
    content = bytearray(file.read_bytes())
    content[offset] ^= 1
    file.write_bytes(content)


def pay_and_owe(world, node):
    paid = node.finish("paid", 10)
    node.wait_for_backlog(0)
    world.site.answer_all(404)
    return paid, node.finish("owed", 10)


def test_a_flipped_bit_costs_one_result(world):
    node = world.node().run()
    paid, owed = pay_and_owe(world, node)
    for offset in 1, 400:
        node.stop()
        lost = paid.pop()
        with contextlib.closing(sqlite3.connect(node.state / "store.db")) as database, database:
            value = bytearray(*database.execute("SELECT value FROM entries WHERE key = ?", [lost]).fetchone())
            value[offset] ^= 1
            database.execute("UPDATE entries SET value = ? WHERE key = ?", [value, lost])
        assert node.run().results() == {*paid, *owed}
        node.wait_for_alarm(f"and {len(paid + owed)} entries")
    assert [node.order(match)[0] for match in paid] == [200] * len(paid)
    world.site.answer_all(200)
    world.site.wait_for(owed)


def test_a_damaged_index_costs_no_result_and_each_former_file_stays(world):
    node = world.node().run()
    paid, owed = pay_and_owe(world, node)
    file, former = node.state / "store.db", {}
    for name in "store.db.old", "store.db.old.2":
        node.stop()
        with contextlib.closing(sqlite3.connect(file)) as database:
            [page] = database.execute("SELECT rootpage FROM sqlite_schema WHERE name LIKE '%autoindex%'").fetchone()
            [size] = database.execute("PRAGMA page_size").fetchone()
        flip(file, (page - 1) * size)
        former[name] = file.read_bytes()
        assert node.run().order(paid[0])[0] == 200
        assert node.results() == {*paid, *owed}
        node.wait_for_alarm("and 20 entries")
    assert {name: (node.state / name).read_bytes() for name in former} == former
    world.site.answer_all(200)
    world.site.wait_for(owed)


def test_a_flipped_bit_costs_at_most_one_room(world):
    node = world.node().run()
    rooms = open_rooms(node)
    for table, count in ("summary", 6), ("rooms", 5):
        node.stop()
        flip_value(node.state / "store.db", f"SELECT value FROM {table}")
        node.run()
        rooms = [room for room in rooms if ask(node, "watch", room=room.code)["type"] == "joined"]
        assert len(rooms) == count
        expect_exact(node, rooms)
        node.wait_for_alarm(f"rebuilt with {count} rooms")


def test_other_nodes_replace_a_damaged_room_and_result(world):
    nodes = [world.node({"durability": "move"}) for _ in range(3)]
    world.run_cluster()
    node = wait_for_replicas(nodes)[0]
    paid, rooms = node.finish("paid", 5), open_rooms(node, 3)
    node.wait_for_backlog(0)
    for each in nodes:
        each.kill()
    flip_value(node.state / "store.db", "SELECT value FROM entries")
    flip_value(node.state / "store.db", "SELECT value FROM rooms")
    world.run_cluster()
    expect_exact(node, rooms)
    node.wait_for_alarm("and 4 entries")
    assert node.results() == set(paid)
    wait("the disk is refilled", (node.state / "store.db.replaced").exists)
    wait_for_replicas(nodes)
    paid += node.finish("later", 1)
    node.kill()
    assert node.stored_results() == set(paid)


def test_a_damaged_log_raises_an_alarm(world):
    node = world.node().run()
    paid = node.finish("paid", 3)
    node.stop()
    node.run()
    # In the header, in the first transaction, and in the middle.
    for number, place in enumerate((lambda _: 20, lambda _: 100, lambda size: size // 2)):
        node.finish(f"lost{number}", 6)
        node.kill()
        log = node.state / "store.db-wal"
        flip(log, place(log.stat().st_size))
        node.run().wait_for_alarm("committed data is missing from store.db")
        # These two lose the whole last run, which the view reveals.
        if number < 2:
            node.recover_store()
        assert node.results() >= set(paid)
    node.finish("kept", 2)
    node.kill()
    node.run().results()
    assert "discarded" not in node.process.text()


def test_a_damaged_log_of_rooms_keeps_the_earlier_ones(world):
    node = world.node().run()
    rooms = open_rooms(node, 3)
    log = node.state / "store.db-wal"
    node.stop()
    node.run().finish("lost", 1)
    node.kill()
    flip(log, 100)
    node.run().wait_for_alarm("committed data is missing from store.db")
    node.recover_store()
    expect_exact(node, rooms)


def test_files_that_are_deleted_under_a_node_are_written_again(world):
    node = world.node({"durability": "move"}).run()
    paid, rooms = node.finish("paid", 3), open_rooms(node, 2)
    for file in node.state.glob("store.db*"):
        file.unlink()
    paid += node.finish("later", 1)
    node.kill()
    assert node.run().results() == set(paid)
    expect_exact(node, rooms)
