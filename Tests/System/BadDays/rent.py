"""An operator lists rented machines and gives them back, and what they have noted outlives them."""

import asyncio
import json
import re

from clouds import boot, start_with_cloud
from configured import edit, join
from joins import acting
from originals import stays
from support.paths import BINARY
from support.player import Player
from support.waiting import wait


def rent_server(world, program=BINARY):
    """Returns the only scaler, its policy file, the file of the rented machine, and that machine's process."""
    node, machines = start_with_cloud(world)
    policy = world.folder / "policy.yaml"
    edit(policy, "min: 0, max: 3}", "min: 1, max: 3}\ncost: {pricePerInstanceHour: 2, billingStep: 1h}")
    (machine,) = wait("a machine is rented", lambda: [path for path in machines.iterdir() if path.read_text()])
    process = boot(world, machine, program)
    wait("it is ready", lambda: " ready " in node.command("machines"), details=lambda: node.command("status"))
    return node, policy, machine, process


def switch_off(node, policy):
    edit(policy, "policy: one", "policy: one\nmode: off")
    wait("the scaler is off", lambda: node.get("/v1/status")["scaler_mode"] == "off")


def test_machines_that_stay_rented_are_named_and_can_be_given_back(world):
    node, policy, machine, process = rent_server(world)
    (listed,) = json.loads(node.command("machines", "--json"))["machines"]
    assert (listed["name"], listed["mode"], listed["cost"], listed["addresses"]) == (
        machine.name, "server", 2, ["127.0.0.1"]), listed
    assert "mode: off" in node.command("machines", "return", "--all", fails=True)
    join(world, node, "server")
    assert machine.name in node.command("leave", "--admin", node.admin_address, fails=True)

    node.configure({"dry-run": "true"})
    wait("an alarm names the machine", lambda: machine.name in node.alarm("scaler_foreign_instances"))
    assert "dry run" in node.command("machines", "return", machine.name, fails=True)
    switch_off(node, policy)
    node.configure({"dry-run": "false"})
    wait("the order is accepted", lambda: node.command("machines", "return", "--all"), tolerated=(AssertionError,))
    wait("the machine is deleted", lambda: not machine.exists())
    process.end()
    wait("the list is empty", lambda: "No machine" in node.command("machines"))
    wait("the alarm has ended", lambda: not node.alarm("scaler_foreign_instances"))


def test_a_scaler_that_is_off_promises_no_replacement(world):
    node, policy, machine, process = rent_server(world)
    switch_off(node, policy)
    process.kill()
    wait("the alarm is true", lambda: "neither replaces nor deletes" in node.alarm("node_failed"), details=node.alarms)
    assert machine.name in node.alarm("scaler_foreign_instances") and not node.alarm("server_replaced")


def test_the_timelines_and_warnings_of_a_rented_machine_outlive_it(world):
    node, policy, machine, process = rent_server(world)
    other = join(world, node, "server")

    def story(code):
        events = node.get(f"/v1/rooms/{code}?timeline=true")["timeline"]["events"]
        return [event["text"] for event in events if event["node"] == machine.name]

    async def play():
        players = [await Player(f"ws://{node.address('players')}/v1/play").connect() for _ in range(24)]
        codes = [(await player.ask("create", name="Mina"))["room"] for player in players]
        other.kill()
        await asyncio.to_thread(node.wait_for_log, "launched node logged")
        return await asyncio.to_thread(wait, "the machine has taken a room over", lambda: [
            code for code in codes if any(f"{other.name} failed" in text for text in story(code))])
    code = asyncio.run(play())[0]

    switch_off(node, policy)
    node.command("machines", "return", machine.name)
    wait("the machine is deleted", lambda: not machine.exists())
    process.end()
    assert sum(f"{other.name} failed" in text for text in story(code)) == 1, story(code)


def test_a_node_that_left_before_the_start_is_not_listed(world):
    node, policy, machine, process = rent_server(world)
    switch_off(node, policy)
    node.command("machines", "return", machine.name)
    wait("the machine is deleted", lambda: not machine.exists())
    process.end()
    wait("it has left", lambda: re.search(rf"{machine.name} +left", node.command("members")))
    later = join(world, node, "server")
    assert machine.name not in later.command("members") + later.command("status")


def test_a_restored_cluster_does_not_join_the_rented_machines_of_its_original(world):
    node, _, machine, _ = rent_server(world)
    node.backup()
    node.lose()
    node.command("restore", "--found", "--original-is-gone", node.backup_file)
    for _ in range(2):
        node.run()
        stays("the new cluster serves", 6, node.is_ready)
        assert node.get("/v1/status")["view"]["serving"] == [node.name]
        wait("it knows the machine", lambda: machine.name in node.command("machines"), tolerated=(AssertionError,))
        node.stop()


def test_the_machines_of_a_former_provisioner_still_count_as_rented(world):
    node, policy, machine, _ = rent_server(world)
    switch_off(node, policy)
    policy.write_text(re.sub(r"provisioner: .*", "provisioner: {type: process}", policy.read_text()))
    wait("the edit is in force", lambda: "provisioner" in node.command("config"))
    join(world, node, "server")
    stays("an alarm names the machine", 5, lambda: machine.name in node.alarm("scaler_foreign_instances"))
    assert machine.name in node.command("leave", "--admin", node.admin_address, fails=True)
    assert not json.loads(node.command("machines", "--json"))["local"]


def test_a_machine_stays_named_while_its_former_provisioner_fails(world):
    node, policy, machine, process = rent_server(world)
    switch_off(node, policy)
    cloud = world.folder / "cloud"
    cloud.rename(world.folder / "away")
    policy.write_text(re.sub(r"provisioner: .*", "provisioner: {type: process}", policy.read_text()))
    wait("the edit is in force", lambda: "provisioner" in node.command("config"))
    node.stop()
    process.kill()
    node.run()
    wait("the scaler acts", lambda: acting(node))
    stays("the machine is listed", 5, lambda: machine.name in node.command("machines"))
    assert machine.name in node.alarm("scaler_foreign_instances") and not node.alarm("scaler_provisioner_silent")
    for typo in ("a9", "auto-9"):
        assert typo in node.command("forget", machine.name, typo, fails=True)
    stays("a refused command forgets nothing", 3, lambda: machine.name in node.command("machines"))
    wait("it can be forgotten", lambda: node.command("forget", machine.name), tolerated=(AssertionError,))
    wait("the list is empty", lambda: "No machine" in node.command("machines"))
