"""A joined machine behaves like its cluster: it has the same options, and follows the same policy."""

import os
import shutil
import signal
import time

from configured import ConfiguredNode, join
from replicas import wait_for_three_voters
from support.keys import write_secret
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
    path.write_text(POLICY.format(name=name, provisioner=provisioner))
    os.utime(path, (time.time() - age,) * 2)
    return path


def edit(path, old, new):
    assert old in path.read_text()
    draft = path.with_suffix(".new")
    draft.write_text(path.read_text().replace(old, new))
    draft.replace(path)


def deciding(node):
    policy = node.get("/v1/scaling")["policy"]
    return policy["name"], policy["node"]


def expect_policy(nodes, name, author):
    wait(f"all scalers follow {name} of {author.name}", lambda: {deciding(n) for n in nodes} == {(name, author.name)},
         details=lambda: [deciding(node) for node in nodes])


def acting(node):
    return node.get("/v1/status")["scaler"]["acting"]


def test_a_joined_balancer_admits_no_guest_and_a_difference_raises_an_alarm(world):
    first = ConfiguredNode(world, auth="required", brand_dir="brand", base_path="/")
    (world.folder / "brand").mkdir()
    (world.folder / "brand/brand.json").write_text('{"title": {"en": "Café"}}')
    first.add_secret("word-filter", "idiot\n")
    first.run()
    second = join(world, first, "balancer")
    assert "copy these" not in second.joining and "on loopback" in second.joining, second.joining
    assert (second.admission(), second.admission(world.signer.token("u1"))) == ("auth_required", "joined")
    assert (second.state / "cluster-options/brand-dir/brand.json").read_text() == '{"title": {"en": "Café"}}'
    assert (second.home / "shared/webhook-secret-file").stat().st_mode & 0o77 == 0

    second.stop()
    second.add_secret("word-filter", "fool\n")
    second.run()
    first.wait_for_alarm("The nodes differ in word-filter: a1 against a2.")
    write_secret(first.home / "word-filter", "fool\r\n")
    wait("the alarm ends", lambda: "differ" not in first.alarms())


def test_only_a_node_with_a_scaler_passes_dry_run_on(world):
    first = ConfiguredNode(world).run()
    server = join(world, first, "server", dry_run="false")
    assert "dry-run: true" in server.configuration.read_text()
    assert "dry-run: false" in join(world, server, "balancer", dry_run="false").configuration.read_text()


def test_a_reload_fails_if_a_change_needs_a_restart(world):
    node = ConfiguredNode(world).run()
    reload = ("upgrade", "--or-reload", "--pid", str(node.process.pid))
    node.configure({"auth": "required", "log-level": "notice"})
    assert "auth takes effect only after a restart" in node.command(*reload, fails=True)
    node.wait_for_alarm("The change of auth takes effect only after a restart")
    assert node.get("/v1/log-level")["level"] == "notice"
    node.configure({"auth": "perhaps"})
    assert "refused the configuration" in node.command(*reload, fails=True)
    node.configure({"auth": "optional"})
    node.command(*reload)
    assert node.alarms() == ""


def test_an_edit_on_any_scaler_decides_whatever_the_time_of_its_file_is(world):
    files = [write_policy(world.folder / f"policy-{number}.yaml", name) for number, name in enumerate(["one", "new"])]
    first = ConfiguredNode(world, policy=files[0]).run()
    wait("the first scaler acts", lambda: acting(first))
    nodes = [first, join(world, first, policy=files[1]), join(world, first)]
    _, second, _ = nodes
    expect_policy(nodes, "one", first)
    write_policy(files[1], "two")
    expect_policy(nodes, "two", second)
    assert f"\npolicy   {files[1]} of a2 decides\n" in first.command("status")
    assert "policy adopted of=a2" in first.command("audit", "list", first.state / "audit.log")

    # Neither a comment nor the provisioner is an edit of the cluster's policy.
    files[0].write_text("# a note\n" + files[0].read_text())
    first.wait_for_log("policy file does not decide")
    assert deciding(first) == ("two", "a2")
    for node, file in (first, files[0]), (second, files[1]):
        node.stop()
        write_policy(file, "old", age=DAY)
        node.run()
        wait("the scaler runs", lambda node=node: node.get("/v1/scaling")["policy"])
        expect_policy(nodes, "old", first)
    assert "\nunused   the policy file of a3, which differs\n" in first.command("status")
    second.stop()
    first.stop()
    write_policy(files[0], "three", "{type: command, command: [/bin/false]}")
    first.run()
    expect_policy([first, nodes[2]], "three", first)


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


def test_an_edit_that_would_undo_a_newer_one_is_refused_and_names_the_way_out(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    first, second, third = nodes
    edit(files[1], "max: 3", "max: 5")
    expect_policy(nodes, "one", second)
    edit(files[2], "policy: one", "policy: two")
    complaint = f"the edit of {files[2]} would undo a newer one (limits.max: 5). Edit {files[1]} on a2 instead."
    first.wait_for_alarm(complaint)
    assert complaint in first.command("status") and complaint in third.text()
    third.stop()
    third.run().wait_for_alarm(complaint)
    expect_policy(nodes, "one", second)

    shutil.copyfile(third.state / "cluster-policy.yaml", files[2])
    edit(files[2], "policy: one", "policy: two")
    expect_policy(nodes, "two", third)
    wait_for_calm(nodes)
    assert "max: 5" in (first.state / "cluster-policy.yaml").read_text()
    wait("the copy is gone", lambda: not (third.state / "cluster-policy.yaml").exists())


def test_the_file_of_a_machine_that_is_gone_is_not_named(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    first, second, third = nodes
    wait_for_three_voters(nodes)
    edit(files[2], "policy: one", "policy: two")
    expect_policy(nodes, "two", third)
    third.lose()
    wait("each scaler names its copy", lambda: all(
        node.get("/v1/scaling")["policy"]["file"].endswith(f"{node.name}/state/cluster-policy.yaml")
        for node in (first, second)))
    shutil.copyfile(second.state / "cluster-policy.yaml", files[1])
    expect_policy([first, second], "two", second)


def test_an_edit_without_a_scaler_is_reported_and_one_file_for_all_machines_is_calm(world):
    nodes, files = start_with_one_policy(world, "all", "server")
    first, second, server = nodes
    for name in "two", "three":
        for file in reversed(files):
            write_policy(file, name)
            time.sleep(1)
        wait(f"all follow one file with {name}",
             lambda name=name: deciding(first)[0] == name and len({deciding(node) for node in nodes}) == 1)
    time.sleep(11)
    assert not any("policy refused" in node.text() or "no effect" in node.text() for node in nodes)

    edit(files[2], "max: 3", "max: 5")
    complaint = f"The edit of {files[2]} has no effect, because a3 runs no scaler. The policy file of a"
    first.wait_for_alarm(complaint)
    assert complaint in server.text()
    server.stop()
    server.run().wait_for_alarm(complaint)
    edit(files[0], "max: 3", "max: 6")
    wait_for_calm(nodes)
    edit(files[0], "old: {fixed: 1}", "old: {fixed: 9}")
    first.wait_for_log("policy edit has no effect yet")
    expect_policy([first, second], "three", first)


def test_scalers_that_begin_to_act_together_release_no_server(world):
    nodes, files = start_with_one_policy(world, "all", "all")
    wait_for_three_voters(nodes)
    for node, file in zip(nodes, files, strict=True):
        edit(file, "one: {fixed: 1}", "one: {fixed: 3}")
        node.configure({"dry-run": "false"})
    for node in nodes:
        node.process.send_signal(signal.SIGHUP)
    wait("all servers are ready", lambda: all("\nservers  6 ready, 6 wanted\n" in n.command("status") for n in nodes))
    assert len({acting(node) for node in nodes}) == 1
    assert not any("server released" in node.text() for node in nodes)


def test_the_scaler_with_launched_servers_stays_and_one_in_a_dry_run_never_acts_beside_it(world):
    # Without ranks, the order of the IDs would make one of the later nodes act.
    first = ConfiguredNode(world, dry_run="false", policy=write_policy(world.folder / "policy.yaml", "one"))
    first.run()
    wait("a server is launched", lambda: "auto-1" in first.members())
    others = [join(world, first) for _ in range(2)]
    expect_policy(others, "one", first)
    assert {acting(node) for node in others} == {"a1"}
    assert not any("server released" in node.text() for node in world.nodes)
    for active, dry in others, reversed(others):
        for node in first, dry, active:
            node.configure({"dry-run": str(node is not active).lower()})
            node.process.send_signal(signal.SIGHUP)
        wait(f"{active.name} acts", lambda active=active: {acting(node) for node in world.nodes} == {active.name})
