"""Only an operator's valid edit changes the cluster's configuration: no start, join, restore or full disk does."""

import contextlib
import json
import os
import re
import signal
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "Handover"))

from balancers import exit_code, owning_successors
from configured import common_version, edit, enrol
from joins import acting
from members import (
    Certificate,
    Member,
    add,
    expect_tokens,
    grow,
    start_disputed,
    wait_for_admission,
    wait_for_calm,
    wait_for_certificate,
)
from replicas import wait_for_three_voters
from support.nodes import agree
from support.tokens import Signer, write_keys
from support.waiting import wait
from tiers import CLOUD, write_policy, write_script


def test_a_balancer_with_other_keys_changes_nothing_when_the_first_node_restarts(world):
    first, *others = nodes = grow(world, Member(world, auth="required"))
    version, stranger = common_version(nodes), Signer("HS256", "test")
    trial = Member(world, auth="optional")
    trial.add_secret("auth-keys-file", json.dumps({"keys": [stranger.jwk()]}))
    start_disputed(trial, first, "auth", "auth-keys-file")
    first.stop()
    expect_tokens(others, world.signer, refused=stranger)
    first.run()
    expect_tokens(nodes, world.signer, refused=stranger)
    assert common_version(nodes) == version and not trial.is_ready()

    trial.pull()
    wait("the balancer serves", trial.is_ready)
    expect_tokens([trial], world.signer, refused=stranger)
    wait_for_calm(nodes)
    assert common_version([*nodes, trial]) == version


def test_a_restore_does_not_bring_a_leaked_key_back(world):
    first, *others = nodes = grow(world, Member(world, auth="required"))
    leaked, new = world.signer, Signer("HS256", "new")
    first.backup()
    write_keys(first.home / "auth-keys-file", [new])
    wait_for_admission(nodes, "joined", new.token("u1"))
    version = common_version(nodes)
    first.lose()
    first.command("restore", first.backup_file)
    assert leaked.jwk()["k"] in (first.home / "auth-keys-file").read_text()
    expect_tokens([first.run()], new, refused=leaked)
    wait("all nodes are ready", lambda: agree(nodes))
    others[0].restart()
    expect_tokens(nodes, new, refused=leaked)
    assert common_version(nodes) == version


def fill(folder):
    with contextlib.suppress(OSError), (folder / "filler").open("wb", buffering=0) as filler:
        while True:
            filler.write(bytes(4096))


def test_a_node_that_restarts_with_a_full_disk_seats_no_guest(world):
    first = Member(world, auth="required").run()
    second = Member(world)
    second.state.rmdir()
    world.mount_small_disk(second)
    nodes = [first, enrol(second, first).run(), add(world, first)]
    wait_for_three_voters(nodes)
    second.stop()
    fill(second.state)
    expect_tokens([second.run()], world.signer)

    # The node also follows a version that it can't store.
    second.stop()
    new = Signer("HS256", "new")
    write_keys(first.home / "auth-keys-file", [new])
    wait_for_admission([first], "joined", new.token("u1"))
    fill(second.state)
    expect_tokens([second.run()], new, refused=world.signer)


def test_a_new_node_seats_no_guest_and_gets_only_the_used_files_of_a_large_brand(world):
    brand = world.folder / "brand"
    brand.mkdir()
    (brand / "brand.json").write_text('{"title": {"en": "Lalezar"}}')
    (brand / "deploy.env").write_text("PASSWORD=unrelated-secret\n")
    for number in range(9):
        (brand / f"photo-{number}.jpg").write_bytes(b"holiday photo " * 215_000)
    first = Member(world, auth="required", brand_dir=brand).run()
    second = enrol(Member(world), first, "balancer")
    # The first answer counts, also if the node is not ready yet.
    second.start(second.program)
    expect_tokens([second], world.signer)
    assert "Lalezar" in second.page()[1]
    wait("the brand is stored", lambda: second.has_stored("Lalezar"))
    assert not any(node.has_stored(text) for node in (first, second) for text in ("unrelated-secret", "holiday photo"))


def test_a_typo_in_the_keys_changes_nothing_and_stops_no_start(world):
    first, second, _ = nodes = grow(world, Member(world, auth="required"))
    version, file = common_version(nodes), first.home / "auth-keys-file"
    edit(file, '"keys": [', '"keys" [')
    second.wait_for_alarm("a1/auth-keys-file")
    for node in second, first:
        node.restart()
        expect_tokens(nodes, world.signer)
    second.wait_for_alarm("a1/auth-keys-file")
    edit(file, '"keys" [', '"keys": [')
    wait_for_calm(nodes, "auth_keys_refused")
    assert common_version(nodes) == version


def test_a_key_that_does_not_match_its_certificate_changes_nothing_and_stops_no_start(world):
    old, new = Certificate(), Certificate()
    first, second, _ = nodes = grow(world, Member(world).install(old), players=None)
    version = common_version(nodes)
    first.install(new, key=old.key)
    wait("an alarm names the file", lambda: ".pem" in second.alarm("configuration_refused"), details=second.alarms)
    for node in second, first:
        node.restart()
        assert [each.served_certificate() for each in nodes] == [old.serial] * 3
    assert common_version(nodes) == version
    first.install(new)
    wait_for_certificate(nodes, new)
    wait_for_calm(nodes)


def test_a_node_that_returns_with_an_expired_certificate_gives_it_to_no_node(world):
    valid = Certificate()
    first, second, _ = nodes = grow(world, Member(world).install(valid), players=None)
    version = common_version(nodes)
    first.stop()
    first.install(Certificate(days=-1)).run()
    wait("an alarm", lambda: "expired" in second.alarm("configuration_refused"), details=second.alarms)
    second.restart()
    assert not (others := [node.name for node in nodes if node.served_certificate() != valid.serial]), others
    assert common_version(nodes) == version


def test_a_balancer_with_another_base_path_joins_and_leaves_without_a_trace(world):
    first, second, _ = nodes = grow(world, Member(world))
    version = common_version(nodes)
    trial = start_disputed(Member(world, base_path="/try"), first, "base-path")
    assert [node.page()[0] for node in nodes] == [200] * 3
    trial.stop()
    second.restart()
    assert [(node.page()[0], node.page("/try/")[0]) for node in nodes] == [(200, 404)] * 3
    wait_for_calm(nodes)
    assert common_version(nodes) == version


def make_cloud(folder):
    """Returns the script, and a function that lists the rented machines."""
    (folder / "machines").mkdir(parents=True)
    return write_script(folder / "cloud", CLOUD), lambda: sorted(path.name for path in (folder / "machines").iterdir())


def start_with_policy(world, more):
    """Returns the nodes, and the policy file of the second one, which does not act."""
    files = [write_policy(world.folder / f"policy-{number}.yaml", more) for number in range(2)]
    first = Member(world, policy=files[0], dry_run="false").run()
    wait("the first scaler acts", lambda: acting(first))
    nodes = [first, add(world, first, policy=files[1])]
    wait("all know the acting scaler", lambda: len({acting(node) for node in nodes}) == 1)
    return nodes, files[acting(first) == first.name]


def test_a_provisioner_that_is_edited_beside_the_acting_scaler_applies_and_no_machine_is_forgotten(world):
    (old, old_machines), (new, new_machines) = (make_cloud(world.folder / name) for name in ("old", "new"))
    more = f"balancers: {{min: 1, max: 9}}\nprovisioner: {{type: command, command: {old}}}"
    nodes, file = start_with_policy(world, more)
    edit(file, "min: 1, max: 9", "min: 3, max: 9")
    rented = wait("a machine is rented", old_machines)
    version = common_version(nodes)
    edit(file, str(old), str(new))
    common_version(nodes, after=version)
    edit(file, "min: 3, max: 9", "min: 4, max: 9")
    wait("the new provisioner rents a machine", new_machines, details=nodes[0].alarms)
    assert old_machines() == rented and len(new_machines()) == 1 and new_machines() != rented
    assert not nodes[0].alarm("restart_needed") and not nodes[0].alarm("policy_refused")
    # These machines never boot, so the scaler ends them when their time is over.
    edit(file, "min: 4, max: 9}", "min: 2, max: 2}\nguards: {failedAction: {readyWithin: 5s}}")
    wait("both provisioners end their machines", lambda: not old_machines() + new_machines(),
         details=lambda: (old_machines(), new_machines(), nodes[0].command("status")))


def test_a_dns_command_that_is_edited_beside_the_acting_scaler_applies(world):
    old, new = (write_script(world.folder / name, '#!/bin/sh\necho "$*" >>"$0.entries"\n') for name in ("old", "new"))
    dns = f"dns: {{command: {old}, ttl: 1s, addresses: {{a1: 203.0.113.1, a2: 203.0.113.2}}}}"
    _, file = start_with_policy(world, f"balancers: {{min: 1, max: 2}}\n{dns}")

    def wait_for_entries(script):
        entries = script.with_suffix(".entries")
        wait(f"{script.name} publishes both", lambda: "203.0.113.1 203.0.113.2" in entries.read_text(),
             tolerated=(FileNotFoundError,))
    wait_for_entries(old)
    edit(file, str(old), str(new))
    wait_for_entries(new)


def test_a_balancer_that_has_followed_an_option_reloads_hands_over_and_stops(world):
    first = Member(world).run()
    second = add(world, first, "balancer").restart()  # The restart gives it a fixed admin port.
    first.configure({"auth": "required"})
    wait_for_admission([second], "auth_required")
    second.process.send_signal(signal.SIGHUP)
    second.wait_for_log("reloaded")
    with owning_successors():
        # The package's `systemctl reload` runs this command.
        text = second.command("upgrade", "--or-reload", "--pid", str(second.process.pid))
        successor = int(re.search(r"as process (\d+): ", text)[1])
        second.process.wait_for_success()
        expect_tokens([second], world.signer)
        first.configure({"auth": "optional"})
        wait_for_admission([second], "joined")
        os.kill(successor, signal.SIGTERM)
        assert exit_code(successor) == 0


def test_an_edit_of_an_outdated_file_of_keys_does_not_bring_a_replaced_key_back(world):
    first = Member(world, auth="required").run()
    second = Member(world, auth="required")
    second.add_secret("auth-keys-file", (first.home / "auth-keys-file").read_text())
    enrol(second, first, "all").run()
    nodes, fresh = [first, second], Signer("HS256", "fresh")
    write_keys(first.home / "auth-keys-file", [fresh])
    wait_for_admission(nodes, "joined", fresh.token("u1"))
    version = common_version(nodes)
    write_keys(second.home / "auth-keys-file", [world.signer, Signer("HS256", "further")])
    wait("an alarm", lambda: "would undo" in second.alarm("configuration_refused"), details=second.alarms)
    assert common_version(nodes) == version
    expect_tokens(nodes, fresh, refused=world.signer)
