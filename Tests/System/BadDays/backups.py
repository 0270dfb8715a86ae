"""A machine is lost, and `hokmd restore` brings its node back."""

import shutil
import stat

from configured import ConfiguredNode, join, start_cluster
from support.nodes import agree
from support.paths import ROOT
from support.waiting import wait


def test_a_single_node_returns_with_its_results_and_reports_no_open_match(world):
    node = ConfiguredNode(world).run()
    delivered = node.finish("delivered", 3)
    node.wait_for_backlog(0)
    assert node.request("/v1/users/remove", {"user": "cheat"})[0] == 200
    world.site.answer_all(503)
    owed = node.finish("owed", 2)
    assert [node.order(match)[0] for match in ("ended-later", "still-open")] == [201, 201]
    node.backup()
    assert stat.S_IMODE(node.backup_file.stat().st_mode) == 0o600
    node.cancel("ended-later")
    node.lose()

    world.site.answer_all(200)
    text = node.command("restore", "--original-is-gone", node.backup_file)
    assert "\nended-later\t" in text and "\nstill-open\t" in text, text
    assert (node.state / "open-matches.tsv").read_text().count("\n") == 2
    node.run()
    # The IDs are in use from the first answer on.
    assert [wait("an answer", lambda m=match: node.order(m)[0] % 503) for match in (*delivered, "ended-later")] == [
        200, 200, 200, 409]
    assert node.results() == {*delivered, *owed}
    world.site.wait_for(owed)
    node.wait_for_backlog(0)
    assert all(len(events) == 1 for events in world.site.events.values()) and "still-open" not in world.site.events
    assert node.get("/v1/matches?state=running")["matches"] == []
    wait("the removed user stays out", lambda: node.admission(world.signer.token("cheat", iat=1)) != "joined")
    assert node.admission(world.signer.token("honest", iat=1)) == "joined"
    assert "users remove" in node.command("audit", "list", node.state / "audit.log")
    assert "whole" in node.command("audit", "verify", node.state / "audit.log")
    assert node.alarms() == ""


def test_the_first_node_of_three_waits_for_its_cluster_and_changes_no_match(world):
    first, second, third = nodes = start_cluster(world, 3)
    assert [first.order(match)[0] for match in ("ended-later", "still-open")] == [201, 201]
    first.backup()
    first.cancel("ended-later")
    first.lose()
    later = second.finish("later", 2)
    assert "open" not in first.command("restore", first.backup_file)
    first.run()
    wait("all nodes are ready", lambda: agree(nodes))
    first.wait_for_log("results imported")
    assert first.results() == {"ended-later", *later}
    third.cancel("still-open")
    world.site.wait_for(["still-open"])
    wait("no alarm stands", lambda: not any(node.alarms() for node in nodes), details=first.alarms)


def test_a_lost_cluster_is_founded_only_on_request_and_takes_results_from_each_backup(world):
    first, second = nodes = start_cluster(world, 2)
    assert first.order("between")[0] == 201
    first.backup()
    first.cancel("between")
    second.backup()
    for node in nodes:
        node.lose()
    second.command("restore", second.backup_file)
    second.start(second.program)
    second.wait_for_alarm("There is no cluster yet")
    assert "\nbetween\t" in first.command("restore", "--found", "--original-is-gone", first.backup_file)
    first.run()
    wait("the nodes meet", lambda: agree(nodes))
    wait("the newer backup adds its result", lambda: first.results() == {"between"})


def test_a_bad_file_is_refused_before_anything_changes(world):
    node = ConfiguredNode(world).run()
    node.finish("match", 2)
    node.backup()
    assert "is no backup" in node.command("backup", node.configuration, fails=True)
    assert "a1 still runs" in node.command("restore", node.backup_file, fails=True)
    node.stop()
    assert "a node has run in" in node.command("restore", node.backup_file, fails=True)
    node.lose()
    whole, other = node.backup_file.read_bytes(), world.folder / "other"
    flipped = [whole[:place] + bytes([whole[place] ^ 1]) + whole[place + 1:] for place in (17, 99, len(whole) - 40)]
    cases = [(b"", "is no backup"), (b"SQLite format 3\0" * 9, "is no backup"),
             (whole.replace(b"backup 1", b"backup 2", 1), "newer release"),
             *((content, "damaged") for content in (*flipped, whole[:-1], whole[:-21], whole[:len(whole) // 2]))]
    for content, reason in cases:
        other.write_bytes(content)
        text = node.command("restore", other, fails=True)
        assert reason in text, text
        assert not node.home.exists()


def test_a_backup_among_the_saved_files_is_not_saved(world):
    node = ConfiguredNode(world).run()
    node.backup_file = node.state / "history/saved"
    node.backup_file.parent.mkdir(exist_ok=True)
    for _ in range(2):
        node.backup()
    assert node.backup_file.read_bytes().count(b"hokmd backup 1") == 1


def test_only_an_operator_reads_the_pages(world):
    node = ConfiguredNode(world)
    statuses = {"look": 403, "site": 403, "operate": 200}
    node.add_secret("admin-token-file", "".join(f"{role}:{role}:{role * 4}\n" for role in statuses))
    node.run().backup()
    for role, status in statuses.items():
        node.token = role * 4
        assert node.request("/v1/backup")[0] == status
    assert node.request("/v1/backup?cursor=AA")[0] == 400


def test_a_backup_of_format_1_opens(world):
    node = ConfiguredNode(world)
    shutil.rmtree(node.home)
    assert "\nopen\t" in node.command("restore", "--original-is-gone", ROOT / "Tests/Fixtures/Formats/backup-1")
    assert node.run().results() == {"golden-000", "golden-001"}


def test_the_last_node_restarts_alone_after_the_other_has_stopped(world):
    first = ConfiguredNode(world).run()
    second = join(world, first)
    wait("both store the results", lambda: len(second.replicas()) == 2)
    matches = first.finish("early", 2)
    first.stop()
    second.kill()
    assert second.run().results() == set(matches)
