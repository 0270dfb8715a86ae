"""What a store may have lost counts as unknown, and no older file undoes an erasure or frees an ID."""

import asyncio
import hashlib
import json
import shutil
import struct
import time

from configured import ConfiguredNode, start_cluster
from erasing import USER, erase, finish, traces
from pools import PAIRS
from replicas import add_node, wait_for_replicas, wait_for_three_voters
from support.nodes import agree
from support.waiting import wait
from users import player_at, until
from world import DAY, SiteNode, World


def sign(world: World, entry: str, **claims: object) -> str:
    return world.signer.token(f"of-{entry}", **{"iat": int(time.time()), **claims},
                              hokm={"pool": "gold", "entry": entry, "on_absence": "forfeit", **PAIRS})


def play(world: World, node: SiteNode, tokens: list[str]) -> str:
    """Two users meet, and one gives up. Returns the match when the site has its result."""
    async def meet() -> str:
        async with player_at(node) as first, player_at(node) as second:
            for player, token in zip((first, second), tokens, strict=True):
                await player.expect("queued", "quick", auth=token)
            match = (await until(first, "joined"))["terms"]["match"]
            while not any(event["type"] == "deal" for event in (await until(first, "events"))["events"]):
                pass
            await first.ask("leave")
            return match
    match = asyncio.run(meet())
    world.site.wait_for([match])
    return match


def expect_refusal(node: SiteNode, tokens: list[str]) -> None:
    async def notice(token: str) -> str:
        async with player_at(node) as player:
            await player.expect("queued", "quick", auth=token)
            return (await until(player, "notice"))["code"]

    async def notices() -> list[str]:
        return await asyncio.gather(*map(notice, tokens))
    assert asyncio.run(notices()) == ["bad_entry"] * len(tokens)


def withdraw(node: SiteNode, entry: str) -> object:
    """`used`, or the status of an error."""
    status, text = wait("an answer", lambda: (reply := node.request(f"/v1/entries/{entry}", method="DELETE"))[0] != 503
                        and reply)
    assert (status == 200) == ("used" in json.loads(text)), text
    return json.loads(text)["used"] if status == 200 else status


def sign_later(world: World, *entries: str) -> list[str]:
    """Tokens whose `iat` is more than a minute after the present second, from a site whose clock is that far ahead."""
    second = int(time.time())
    wait("the next second", lambda: time.time() >= second + 1)
    return [sign(world, entry, iat=second + 61) for entry in entries]


def test_entries_that_were_used_after_a_backup_pay_for_no_second_match(world: World) -> None:
    node = ConfiguredNode(world).run()
    play(world, node, [sign(world, "a"), sign(world, "b")])
    assert withdraw(node, "spare") is False
    node.backup()
    tokens = [sign(world, "c"), *sign_later(world, "d")]
    play(world, node, tokens)
    node.lose()
    assert "iat" in node.command("restore", "--original-is-gone", node.backup_file)
    expect_refusal(node.run(), [*tokens, world.signer.token("e", hokm={"pool": "gold", "entry": "e", **PAIRS})])
    for _ in range(2):
        assert [withdraw(node, entry) for entry in ("a", "spare", "c")] == [True, False, 409]
        node.stop()
        node.run()
    play(world, node, sign_later(world, "f", "g"))
    assert withdraw(node, "f") is True
    assert len(world.site.events) == 3


def test_the_entries_that_the_original_uses_beside_its_copy_are_unknown_too(world: World) -> None:
    node = ConfiguredNode(world).run()
    node.backup()
    node.lose()
    node.command("restore", node.backup_file)
    node.run()
    assert withdraw(node, "a") == 409
    tokens = sign_later(world, "b", "c")
    node.command("restore", "--original-is-gone")
    expect_refusal(node, tokens)


def test_a_newer_backup_shows_that_an_unknown_entry_was_used(world: World) -> None:
    first, second = nodes = start_cluster(world, 2)
    first.backup()
    play(world, first, [sign(world, "a"), sign(world, "b")])
    second.backup()
    for node in nodes:
        node.lose()
    first.command("restore", "--found", "--original-is-gone", first.backup_file)
    assert withdraw(first.run(), "a") == 409
    second.command("restore", second.backup_file)
    second.run().wait_for_log("results imported")
    assert withdraw(first, "a") is True


def test_the_entry_of_a_match_that_is_open_in_a_later_backup_promises_no_result(world: World) -> None:
    first, second = nodes = start_cluster(world, 2)
    first.backup()

    async def back_up_after_the_deal() -> None:
        async with player_at(first) as one, player_at(first) as other:
            for player, entry in (one, "a"), (other, "b"):
                await player.expect("queued", "quick", auth=sign(world, entry))
            await until(one, "joined")
            await asyncio.to_thread(second.backup)
            for node in nodes:
                node.lose()
    asyncio.run(back_up_after_the_deal())
    first.command("restore", "--found", "--original-is-gone", first.backup_file)
    first.run()
    second.command("restore", second.backup_file)
    second.run().wait_for_log("results imported")
    assert withdraw(first, "a") == 409


def test_the_entries_of_a_store_that_an_operator_has_given_up_are_unknown(world: World) -> None:
    node = ConfiguredNode(world).run()
    tokens = [sign(world, "a"), sign(world, "b")]
    play(world, node, tokens)
    node.stop()
    for path in node.state.glob("store.db*"):
        path.unlink()
    node.start(node.program)
    node.follow_advice("results_waiting", "recover --lost a1")
    assert withdraw(node, "a") == 409
    expect_refusal(node, tokens)


def test_the_entries_of_a_node_that_has_lost_its_store_and_its_promises_are_unknown(world: World) -> None:
    node = ConfiguredNode(world).run()
    tokens = [sign(world, "a"), sign(world, "b")]
    play(world, node, tokens)
    node.stop()
    for path in [*node.state.glob("store.db*"), node.state / "promises"]:
        path.unlink()
    node.run()
    assert withdraw(node, "a") == 409
    expect_refusal(node, tokens)


def test_the_entries_that_were_used_after_a_snapshot_without_any_are_unknown(world: World) -> None:
    node = ConfiguredNode(world).run()
    wait("the store answers", lambda: node.request("/v1/matches")[0] == 200)
    node.stop()
    snapshot = shutil.copytree(node.state, world.folder / "snapshot")
    tokens = [sign(world, "a"), sign(world, "b")]
    play(world, node.run(), tokens)
    node.stop()
    node.configure({"state-dir": snapshot})
    assert withdraw(node.run(), "a") == 409
    expect_refusal(node, tokens)


def test_a_copy_of_a_state_directory_waits_for_its_operator(world: World) -> None:
    node = ConfiguredNode(world).run()
    world.site.answer_all(500)
    owed = node.finish("owed", 1)
    node.stop()
    node.configure({"state-dir": shutil.copytree(node.state, world.folder / "copy")})
    world.site.answer_all(200)
    node.run().wait_for_alarm("sends no webhook")
    assert withdraw(node, "a") == 409
    assert not world.site.accepted
    node.command("restore", "--original-is-gone")
    world.site.wait_for(owed)


def restore_both(world: World, founder: ConfiguredNode, other: ConfiguredNode) -> None:
    """Expects that no disk has the user, although one of the two backups has the user's results."""
    for node in founder, other:
        node.lose()
    founder.command("restore", "--found", "--original-is-gone", founder.backup_file)
    other.command("restore", other.backup_file)
    founder.run()
    other.run().wait_for_log("results imported")
    wait("the nodes meet", lambda: agree(world.nodes))
    assert founder.results() == {"m0", "m1", "m2"}
    assert USER not in founder.read("/v1/matches")
    assert "other-1" in founder.read("/v1/matches")


def test_an_erasure_in_a_newer_backup_applies_to_the_restored_store(world: World) -> None:
    first, second = start_cluster(world, 2)
    finish(first, 3)
    first.wait_for_backlog(0)
    first.backup()
    assert erase(first) == 200
    second.backup()
    restore_both(world, first, second)
    wait("no disk has the user", lambda: not traces(first, second), details=lambda: traces(first, second))


def test_a_copy_sends_no_event_as_it_was_before_an_erasure(world: World) -> None:
    first, second = nodes = start_cluster(world, 2)
    world.site.answer_all(503)
    finish(first, 3)
    first.backup()
    world.site.answer_all(200)
    first.wait_for_backlog(0)
    assert erase(first) == 200
    second.backup()
    for node in nodes:
        node.lose()
    first.command("restore", "--found", first.backup_file)
    first.run().wait_for_alarm("sends no webhook")
    second.command("restore", second.backup_file)
    second.run().wait_for_log("results imported")
    requests = len(world.site.requests)
    # Any node takes the command, and not only the store's primary.
    second.command("restore", "--original-is-gone")
    later = first.finish("later", 1)
    world.site.wait_for(later)
    assert world.site.requests[requests:] == later


def test_a_copy_that_joins_its_original_brings_no_trial(world: World) -> None:
    original = ConfiguredNode(world).run()
    finish(original, 1)
    original.wait_for_backlog(0)
    original.stop()
    copy = ConfiguredNode(world)
    copy.add_secret("key-file", (original.home / "key-file").read_text())
    copy.run().backup()
    copy.lose()
    copy.command("restore", copy.backup_file)
    copy.run().finish("trial", 2)
    assert erase(copy) == 200
    seed = original.run().address("gossip")
    copy.backup()
    assert "backup of a copy" in copy.command("restore", "--join", seed, copy.backup_file, fails=True)
    copy.stop()
    (copy.state / "promises").unlink()
    copy.configure({"join": seed})
    copy.run().wait_for_log("results of a copy put aside")
    world.site.wait_for(original.finish("later", 1))
    assert original.results() == set(world.site.requests) == {"m0", "later-000"}
    assert USER in original.read("/v1/matches") and "store.db.foreign.old" in copy.former_files()


def test_an_erasure_applies_to_the_results_that_an_import_adds(world: World) -> None:
    node, other = ConfiguredNode(world).run(), world.node().run()
    finish(other, 3)
    other.wait_for_backlog(0)
    assert erase(node) == 200
    other.stop()
    other.settings["join"] = node.address("gossip")
    other.run().wait_for_log("results imported")
    assert node.results() == {"m0", "m1", "m2"}
    assert USER not in node.read("/v1/matches") and "other-1" in node.read("/v1/matches")
    wait("no disk has the user", lambda: not traces(node, other), details=lambda: traces(node, other))

    # The user may return.
    order = {"seats": [{"user": USER}, {"user": "other"}]}
    wait("the order", lambda: node.request("/v1/matches/later", order, "PUT")[0] in (200, 201))
    node.cancel("later")
    assert USER in node.read("/v1/matches/later")


def age_backup(node: ConfiguredNode, days: int) -> None:
    """Adds a revocation from so many days later, which advances the clock of the restored store."""
    def varint(number: int) -> bytes:
        return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)

    content = node.backup_file.read_bytes()[:-21]
    for kind, payload in (3, b"\1\3" + varint(7) + varint(0) + varint(days * DAY * 1000)), (4, b""):
        chunk = struct.pack("<BI", kind, len(payload)) + payload
        content += chunk + hashlib.blake2b(content[-16:] + chunk, digest_size=16).digest()
    node.backup_file.write_bytes(content)


def test_the_id_of_an_expired_result_is_refused_for_good(world: World) -> None:
    node = ConfiguredNode(world).run()
    [match] = node.finish("old", 1)
    node.wait_for_backlog(0)
    for days in 31, 62:
        node.backup()
        age_backup(node, days)
        node.lose()
        node.command("restore", "--original-is-gone", node.backup_file)
        node.run()
        wait("the result has expired", lambda: not node.results())
        status, text = node.order(match)
        assert status == 409 and "the match has ended" in text, text
    world.site.wait_for(node.finish("new", 1))
    assert world.site.requests.count(match) == 1


def test_the_entries_that_only_a_lost_majority_has_used_are_unknown(world: World) -> None:
    *lost, outdated = nodes = start_cluster(world, 3)
    wait_for_three_voters(nodes)
    wait_for_replicas(nodes)
    outdated.kill()
    wait_for_replicas(lost)
    tokens = [sign(world, "a"), sign(world, "b")]
    play(world, lost[0], tokens)
    for node in lost:
        node.kill()
    outdated.start(outdated.program)
    outdated.follow_advice("no_quorum", "recover --lost a1,a2")
    assert withdraw(outdated, "a") == 409
    expect_refusal(outdated, tokens)


def test_a_result_that_waited_for_a_retry_in_the_backup_is_sent_at_once(world: World) -> None:
    node = ConfiguredNode(world).run()
    # Each start moves the clock of the retries ahead.
    node.finish("paid", 1)
    node.stop()
    node.run()
    world.site.answer_all(503)
    owed = node.finish("owed", 1)
    wait("the site has refused it", lambda: owed[0] in world.site.events)
    node.backup()
    node.lose()
    world.site.answer_all(200)
    node.command("restore", "--original-is-gone", node.backup_file)
    node.run()
    world.site.wait_for(owed)


def test_the_entries_that_only_a_forgotten_replica_has_are_unknown(world: World) -> None:
    first, second, voter = nodes = [add_node(world, {"state-dir": None} if index == 2 else {}) for index in range(3)]
    world.run_cluster()
    wait_for_three_voters(nodes)
    wait_for_replicas([first, second])
    snapshot = {path: path.read_bytes() for path in first.state.glob("store.db*")}
    play(world, voter, [sign(world, "a"), sign(world, "b")])
    for node in first, second:
        node.kill()
    for path, content in snapshot.items():
        path.write_bytes(content)
    first.start(first.program)
    first.follow_advice("results_waiting", "forget a2")
    assert withdraw(first, "a") == 409
