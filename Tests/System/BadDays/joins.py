"""A joined machine behaves like its cluster: it has the same options, and follows the same policy."""

import os
import re
import time

from configured import ConfiguredNode, common_version, edit, enrol, join, replace
from replicas import wait_for_three_voters
from support.waiting import wait
from world import DAY

POLICY = """apiVersion: hokmd/v1
kind: ScalingPolicy
policy: {name}
limits: {{min: 1, max: 3}}
capacity: {{playersPerInstance: 100, startTime: 1s}}
policies: {{one: {{fixed: 1}}, two: {{fixed: 1}}, three: {{fixed: 1}}, new: {{fixed: 1}}, old: {{fixed: 1}}}}
provisioner: {provisioner}
"""


def write_policy(path, name, provisioner="{type: process}", age=0):
    replace(path, POLICY.format(name=name, provisioner=provisioner))
    os.utime(path, (time.time() - age,) * 2)
    return path


def policy_of(node):
    """The name of the policy in force, and the node whose file has changed it last."""
    policy = node.get("/v1/scaling")["policy"] or {}
    return policy.get("name"), policy.get("node")


def expect_policy(nodes, name, author):
    wait(f"all scalers follow {name} of {author.name}", lambda: {policy_of(n) for n in nodes} == {(name, author.name)},
         details=lambda: [policy_of(node) for node in nodes])


def acting(node):
    return node.get("/v1/status")["scaler"]["acting"]


def test_a_joined_balancer_admits_no_guest_and_its_edit_reaches_the_first_node(world):
    first = ConfiguredNode(world, auth="required", brand_dir="brand", base_path="/")
    (world.folder / "brand").mkdir()
    (world.folder / "brand/brand.json").write_text('{"title": {"en": "Café"}}')
    first.add_secret("word-filter", "idiot\n")
    first.run()
    second = join(world, first, "balancer")
    assert "copy these" not in second.joining, second.joining
    assert not any(option in second.configuration.read_text() for option in ("auth", "brand", "webhook", "word"))
    token = world.signer.token("u1")
    assert (second.admission(), second.admission(token)) == ("auth_required", "joined")
    assert "Café" in second.page()[1]

    second.stop()
    second.add_secret("word-filter", "mina\n")
    second.run()
    wait("the first node refuses the name", lambda: first.admission(token) != "joined", pause=0.2)
    assert not first.alarm("configuration_refused")


def test_a_join_copies_no_admin_token(world):
    first = ConfiguredNode(world)
    first.token = "sesame-" * 6
    first.add_secret("admin-token-file", first.token)
    _, _, _, address, secret, *_ = first.run().command("invite", "--admin-token-file", "a1/admin-token-file").split()
    second = ConfiguredNode(world)
    text = second.command("join", address, secret, "--mode", "server", "--config", "a2/hokmd.yaml")
    assert "copy these options from the other node: admin-token-file" in text, text
    assert not [path for path in second.home.rglob("*") if path.is_file() and b"sesame" in path.read_bytes()]


def test_only_a_node_with_a_scaler_brings_dry_run_and_the_package_s_value_is_no_difference(world):
    first = ConfiguredNode(world, dry_run="false", policy=write_policy(world.folder / "policy.yaml", "one")).run()
    version = common_version([first])
    nodes = [first, join(world, first, "server"), join(world, first)]
    assert all("dry-run: true" in node.configuration.read_text() for node in nodes[1:])
    assert common_version(nodes) == version
    for node in nodes:
        wait("the scaler acts", lambda node=node: node.get("/v1/status")["scaler_mode"] == "act")
    assert not first.alarm("configuration_refused")


def test_a_reload_fails_if_a_change_needs_a_restart(world):
    node = ConfiguredNode(world).run()
    reload = ("upgrade", "--or-reload", "--pid", str(node.process.pid))
    node.configure({"bots": "easy", "log-level": "notice"})
    assert "bots takes effect only after a restart" in node.command(*reload, fails=True)
    node.wait_for_alarm("The change of bots takes effect only after a restart")
    assert node.get("/v1/log-level")["level"] == "notice"
    node.configure({"auth": "perhaps"})
    assert "refused the configuration" in node.command(*reload, fails=True)
    node.configure({"auth": "required", "bots": None})
    node.command(*reload)
    assert node.admission() == "auth_required"
    wait("the alarms end", lambda: not node.alarms(), details=node.alarms)


def test_an_edit_on_any_scaler_applies_whatever_the_time_of_its_file_is(world):
    files = [write_policy(world.folder / f"policy-{number}.yaml", name) for number, name in enumerate(["one", "new"])]
    first = ConfiguredNode(world, policy=files[0]).run()
    wait("the first scaler acts", lambda: acting(first))
    second = enrol(ConfiguredNode(world, policy=files[1]), first)
    second.start(second.program)
    second.wait_for_log("has joined with other values than its cluster for policy")
    assert not second.is_ready() and policy_of(first) == ("one", "a1")
    second.pull()
    wait("the second node serves", second.is_ready)
    nodes = [first, second, join(world, first)]
    expect_policy(nodes, "one", first)
    write_policy(files[1], "two")
    expect_policy(nodes, "two", second)
    assert first.get("/v1/config")["changes"][0]["node"] == "a2"
    assert re.search("configuration in force .*of=a2", first.command("audit", "list", first.state / "audit.log"))

    # A comment is no edit, and the outdated value below it does not count.
    replace(files[0], "# a note\n" + files[0].read_text())
    first.stop()
    first.run()
    expect_policy(nodes, "two", second)
    for node, file in (first, files[0]), (second, files[1]):
        node.stop()
        write_policy(file, "old", age=DAY)
        node.run()
        expect_policy(nodes, "old", first)
    second.stop()
    first.stop()
    write_policy(files[0], "three", "{type: command, command: [/bin/false]}")
    first.run()
    second.run()
    expect_policy(nodes, "three", first)


def start_with_one_policy(world, *modes):
    """A first node and one of each mode, which have copies of one file."""
    files = [write_policy(world.folder / f"policy-{number}.yaml", "one", age=DAY) for number in range(len(modes) + 1)]
    first = ConfiguredNode(world, policy=files[0]).run()
    wait("the first scaler acts", lambda: acting(first))
    nodes = [first, *(join(world, first, mode, policy=file) for mode, file in zip(modes, files[1:], strict=True))]
    wait("all nodes know the policy", lambda: all(node.get("/v1/scaling")["policy"] for node in nodes))
    expect_policy(nodes, "one", first)
    return nodes, files


def wait_for_calm(nodes):
    def alarms():
        return [each for node in nodes for each in node.get("/v1/status")["alarms"] if each["name"] == "policy_refused"]
    wait("no alarm about the policy", lambda: not alarms(), details=alarms)


def policy_differences(node):
    """The values of the cluster that the node's file lacks."""
    return {each["name"]: each.get("cluster") for each in node.get("/v1/config")["settings"]
            if each["state"] == "outdated"}


def test_an_edit_of_an_outdated_file_keeps_a_newer_edit_of_another_value(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    _, second, third = nodes
    edit(files[1], "max: 3", "max: 5")
    expect_policy(nodes, "one", second)
    edit(files[2], "policy: one", "policy: two")
    expect_policy(nodes, "two", third)
    third.stop()
    expect_policy([third.run()], "two", third)
    assert list(policy_differences(third).values()) == ["5"]
    wait_for_calm(nodes)


def test_an_edit_that_would_undo_a_newer_one_is_refused_and_names_the_way_out(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    first, second, third = nodes
    wait_for_three_voters(nodes)
    third.stop()
    edit(files[1], "max: 3", "max: 5")
    expect_policy(nodes[:2], "one", second)
    edit(files[2], "max: 3", "max: 4")
    third.run()
    complaint = "would undo a later change of"
    first.wait_for_alarm(complaint)
    assert all(text in first.alarm("policy_refused") for text in (f"{files[2]}:", "config pull", "config push"))
    assert complaint in first.command("status") and complaint in third.text()
    third.stop()
    third.run().wait_for_alarm(complaint)
    expect_policy(nodes, "one", second)

    third.pull()
    assert "max: 5" in files[2].read_text()
    wait_for_calm(nodes)
    edit(files[2], "policy: one", "policy: two")
    expect_policy(nodes, "two", third)


def test_the_policy_of_a_machine_that_is_gone_stays_and_can_be_pulled(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    first, second, third = nodes
    wait_for_three_voters(nodes)
    edit(files[2], "policy: one", "policy: two")
    expect_policy(nodes, "two", third)
    third.lose()
    second.pull()
    expect_policy([first, second], "two", third)
    edit(files[1], "policy: two", "policy: three")
    expect_policy([first, second], "three", second)


def test_an_edit_without_a_scaler_applies_and_one_file_for_all_machines_is_calm(world):
    nodes, files = start_with_one_policy(world, "all", "server")
    first, _, server = nodes
    version = common_version(nodes)
    for name in "two", "three":
        for node, file in zip(reversed(nodes), reversed(files), strict=True):
            write_policy(file, name)
            common_version(nodes, after=version)
            wait("the node has read its file", lambda node=node: not policy_differences(node))
        expect_policy(nodes, name, server)
        version += 1
        assert common_version(nodes) == version
    assert not any("policy refused" in node.text() for node in nodes)

    edit(files[0], "old: {fixed: 1}", "old: {fixed: 9}")
    first.wait_for_log("policy edit has no effect yet")
    expect_policy(nodes, "three", first)


def test_scalers_that_begin_to_act_together_release_no_server(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    wait_for_three_voters(nodes)
    for node, file in zip(nodes, files, strict=True):
        edit(file, "one: {fixed: 1}", "one: {fixed: 3}")
        node.configure({"dry-run": "false"})
    wait("all servers are ready", lambda: all("\nservers  6 ready, 6 wanted\n" in n.command("status") for n in nodes))
    assert len({acting(node) for node in nodes}) == 1
    assert not any("server released" in node.text() for node in nodes)


def test_the_scaler_with_launched_servers_stays_and_a_dry_run_applies_to_all(world):
    # Without ranks, the order of the IDs would make one of the later nodes act.
    first = ConfiguredNode(world, dry_run="false", policy=write_policy(world.folder / "policy.yaml", "one"))
    first.run()
    wait("a server is launched", lambda: "auto-1" in first.members())
    others = [join(world, first) for _ in range(2)]
    expect_policy(others, "one", first)
    assert {acting(node) for node in others} == {"a1"}
    assert not any("server released" in node.text() for node in world.nodes)
    for node, value, mode in (first, "true", "dry-run"), (others[1], "false", "act"):
        node.configure({"dry-run": value})
        wait(f"all report {mode}",
             lambda mode=mode: all(each.get("/v1/status")["scaler_mode"] == mode for each in world.nodes))
    assert not any("server released" in node.text() for node in world.nodes)
