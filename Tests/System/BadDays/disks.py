"""A file system that is really full for a while, and one whose reads fail."""

import asyncio
import contextlib
import errno

from damage import flip
from rooms import connect, expect_exact, open_rooms

from support.paths import BINARY
from support.waiting import wait


@contextlib.contextmanager
def full_disk(node):
    filler = node.state / "filler"
    with filler.open("wb", buffering=0) as file:
        def fill():
            try:
                while True:
                    file.write(bytes(4096))
            except OSError as error:
                assert error.errno == errno.ENOSPC
        fill()
        yield fill
    filler.unlink()


def provoke_failure(node, fill):
    """Opens tables until the store has used up the space that it had, and what a checkpoint frees."""
    async def open_table():
        async with connect(node) as player:
            await player.send("create", name="Bo")
            await player.ask("ping")

    def has_failed():
        fill()
        asyncio.run(open_table())
        return "store not written" in node.process.text()
    wait("a write fails", has_failed)


def start_on_small_disk(world, durability):
    node = world.node({"durability": durability})
    world.mount_small_disk(node)
    world.site.answer_all(404)
    node.run()
    return node, node.finish("owed", 3), open_rooms(node)


def expect_everything(world, node, owed, rooms):
    expect_exact(node, rooms)
    world.site.answer_all(200)
    world.site.wait_for(owed)
    assert node.former_files() == []


def test_a_full_disk_before_a_crash_loses_no_room(world):
    for durability in "move", "auto":
        node, owed, rooms = start_on_small_disk(world, durability)
        with full_disk(node) as fill:
            provoke_failure(node, fill)
            node.kill()
        world.site.accepted.clear()
        expect_everything(world, node.run(), owed, rooms)


def test_a_full_disk_during_starts_and_a_stop_loses_no_room(world):
    node, owed, rooms = start_on_small_disk(world, "move")
    node.stop()
    with full_disk(node):
        for end in node.kill, node.stop, lambda: None:
            node.start(BINARY)
            node.wait_for_alarm("the disk is full")
            end()
    expect_everything(world, node, owed, rooms)


def test_reads_that_fail_for_a_while_are_no_damage(world):
    world.site.answer_all(404)
    node, failing = world.node().run(), world.folder / "failing"
    owed, rooms = node.finish("owed", 20), open_rooms(node)
    for offset, end in (0, node.kill), (4096, node.kill), (4096, node.stop), (None, node.stop):
        end()
        middle = (node.state / "store.db").stat().st_size // 2
        failing.touch()
        node.preload("reads", FAILING_FILE=failing, FAILING_FROM=middle if offset is None else offset)
        node.spawn(BINARY)
        node.wait_for_log("the disk reported an I/O error")
        failing.unlink()
        node.process.wait_until("it is ready", node.is_ready)
        assert node.results() == set(owed)
    expect_everything(world, node, owed, rooms)


def test_a_repair_waits_for_space(world):
    node, owed, rooms = start_on_small_disk(world, "move")
    node.stop()
    # The number of free pages in the header.
    flip(node.state / "store.db", 39)
    with full_disk(node):
        node.start(BINARY)
        node.wait_for_log("store not written")
        node.wait_for_log("results not written")
        node.kill()
        assert node.former_files() == []
    world.site.answer_all(200)
    expect_exact(node.run(), rooms)
    world.site.wait_for(owed)
