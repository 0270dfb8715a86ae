"""The cluster's key changes with one command, and no node or backup is locked out for good."""

import re

from configured import ConfiguredNode, start_cluster
from support.nodes import agree
from support.waiting import wait
from world import World

# A node refuses to remove a key for a minute.
ROTATION_SECONDS = 150


def keys(node: ConfiguredNode, use: str) -> list[str]:
    return re.findall(rf"(?m)^(\w{{8}}) +{use}", node.command("keys", "list"))


def test_a_backup_from_before_a_rotation_rejoins_by_the_printed_remedy(world: World) -> None:
    first, second, third = nodes = start_cluster(world, 3)
    order = {"seats": [{"user": "u1"}, {"user": "u2"}], "join_within": "10m"}
    assert first.request("/v1/matches/open", order, "PUT")[0] == 201
    old = keys(first, "active")
    third.backup()
    third.stop()
    assert "a3 is not running" in first.command("keys", "rotate", fails=True)
    assert keys(first, "active") == old and not keys(first, "accepted")
    third.run()
    wait("all nodes are ready", lambda: agree(nodes))

    first.patience = ROTATION_SECONDS
    first.command("keys", "rotate")
    new = keys(first, "active")
    assert new != old
    for node in nodes:
        assert [keys(node, use) for use in ("active", "accepted", "removed")] == [new, [], old]

    third.lose()
    wait("the loss is known", lambda: third.name not in second.members())
    remedy = third.command("restore", third.backup_file, fails=True)
    assert "--found" not in remedy, remedy
    third.command(*second.command("invite").split()[2:], *remedy.partition("these words to it: ")[2].split())
    third.run()
    wait("all nodes are ready", lambda: agree(nodes))
    third.cancel("open")
    world.site.wait_for(["open"])


def test_a_backup_needs_no_invitation_while_the_cluster_accepts_its_key(world: World) -> None:
    first, _, third = nodes = start_cluster(world, 3)
    third.backup()
    third.lose()
    wait("the loss is known", lambda: third.name not in first.members())
    first.command("keygen", "--out", "new.key")
    first.command("keys", "add", "new.key")
    first.command("keys", "use", *keys(first, "accepted"))
    third.command("restore", third.backup_file)
    third.run()
    wait("all nodes are ready", lambda: agree(nodes))


def test_a_node_that_cannot_write_its_key_file_keeps_its_key(world: World) -> None:
    node = ConfiguredNode(world).run()
    old = keys(node, "active")
    # Even root can't replace a folder by a file.
    file = node.home / "key-file"
    file.unlink()
    file.mkdir()
    assert "a1 cannot write its key-file" in node.command("keys", "rotate", fails=True)
    assert keys(node, "active") == old and not keys(node, "accepted")
