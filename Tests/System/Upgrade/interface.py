"""Checks that today's program has the commands, options, configuration keys and provisioner calls of a release."""

import functools
import json
import re
import subprocess
from pathlib import Path
from typing import Any

from support.nodes import Node, cluster
from support.paths import ROOT
from support.waiting import wait

SCHEMA = ROOT / "config/policy.schema.json"
# Patterns of what today's program lacks. The changelog has the upgrade step for each of these.
REMOVED: list[str] = []
PROVISIONER = """#!/bin/sh
cd FOLDER
case $2 in
launch) touch "$3" ;;
terminate) rm -f "$3" ;;
list) ls | grep ^auto- ;;
esac
{ env | grep ^HOKMD_; echo done; } | sed "s/^/$*: /" >>calls
"""


@functools.cache
def commands(program: str, words: tuple[str, ...] = ()) -> frozenset[str]:
    """Each command, option and listed value in the program's help, as a user would type it."""
    text = subprocess.check_output([program, *words, "--help"], text=True)
    # The help refers to these lists instead of containing them.
    for topic in set(re.findall(r"hokmd\s+help\s+(options|commands)", text)):
        text += subprocess.check_output([program, "help", topic], text=True)
    found = {" ".join(words)}
    for option, value in re.findall(r"^  (?:-\w, )?(--[\w-]+)(?: (<\S+|\S+$))?", text, re.MULTILINE):
        values = ["VALUE", *(value.split("|") if "|" in value else [])] if value else [""]
        found |= {" ".join([*words, option, each]).strip() for each in values}
    names = re.findall(r"^  ([a-z][\w-]*)", text.partition("SUBCOMMANDS:")[2], re.MULTILINE)
    for name in names:
        found |= commands(program, (*words, name))
    return frozenset(found)


def policy_keys(schema: Any, path: str = "") -> set[str]:
    """The path of each key and listed value in a JSON schema."""
    if isinstance(schema, list):
        return {key for inner in schema for key in policy_keys(inner, path)}
    if not isinstance(schema, dict):
        return set()
    found = {f"{path}={value}" for value in [*schema.get("enum", []), schema.get("const")] if value is not None}
    for name, inner in schema.get("properties", {}).items():
        found |= {f"{path}.{name}"} | policy_keys(inner, f"{path}.{name}")
    return found | policy_keys([inner for name, inner in schema.items() if name != "properties"], path)


def check_files(program: str, package: str) -> None:
    """The package's configuration must pass `check`, with free ports and paths of the test."""
    # Packages before 0.4.0 have these files in /etc.
    [folder] = [path for name in ("usr/share/hokmd/defaults", "etc/hokmd") if (path := Path(package, name)).exists()]
    policy = f"{folder}/policy.yaml"
    subprocess.check_output([program, "policy", "check", policy])
    flags = ["--state-dir", package, "--audit-log", f"{package}/audit.log", "--policy", policy]
    for port in ("gossip", "link", "admin", "players"):
        flags += [f"--{port}", "127.0.0.1:0"]
    subprocess.check_output([program, "check", "--config", f"{folder}/hokmd.yaml", *flags])


def without_id(text: str) -> str:
    """Removes the digits of the cluster's ID from the names of launched servers."""
    return re.sub(r"auto-\d{6}(?=\d)", "auto-", text)


def provisioner_calls(program: str, folder: str) -> set[str]:
    """The arguments and variables that a `command` provisioner gets for a server that never becomes ready."""
    node = Node(folder, "sc1", "scaler", flags=["--policy", f"{folder}/policy.yaml"])
    nodes = [node, *(Node(folder, name, "balancer", node) for name in ("b1", "b2"))]
    script, calls = Path(folder, "servers"), Path(folder, "calls")
    with cluster(program, folder, nodes):
        calls.touch()
        script.write_text(PROVISIONER.replace("FOLDER", folder))
        script.chmod(0o755)
        Path(folder, "policy.yaml").write_text(json.dumps({
            "apiVersion": "hokmd/v1", "kind": "ScalingPolicy", "policy": "one", "limits": {"min": 1, "max": 1},
            "capacity": {"playersPerInstance": 100}, "policies": {"one": {"fixed": 1}},
            "guards": {"failedAction": {"readyWithin": "1s"}},
            "provisioner": {"type": "command", "command": [str(script), "eu-1"]}}))
        for each in nodes:
            each.start(program)
        wait("the server is terminated", lambda: "terminate auto-1: done" in without_id(calls.read_text()))
    return {re.sub(r":\d+", ":PORT", line).split(",")[0] for line in without_id(calls.read_text()).splitlines()
            if "auto-" not in line or "auto-1" in line}


def check(program: str, package: str) -> None:
    """`package` is the folder into which the release's package was extracted."""
    released = commands(f"{package}/usr/bin/hokmd")
    released |= policy_keys(json.loads(Path(f"{package}/usr/share/hokmd/policy.schema.json").read_bytes()))
    examples = {"--mode scaler", "--echo", "keys use --json", "load ramp --url VALUE", ".limits.min", ".mode=off"}
    assert examples <= released, f"not found in the release: {examples - released}"
    missing = released - commands(program) - policy_keys(json.loads(SCHEMA.read_bytes()))
    missing = {each for each in missing if not any(re.search(pattern, each) for pattern in REMOVED)}
    assert not missing, f"today's program lacks {sorted(missing)}"
    calls = provisioner_calls(f"{package}/usr/bin/hokmd", f"{package}/calls-released")
    assert {"eu-1 list: HOKMD_CLUSTER=hokm", "eu-1 launch auto-1: HOKMD_INSTANCE=auto-1"} <= calls, calls
    missing = calls - provisioner_calls(program, f"{package}/calls-today")
    assert not missing, f"a provisioner no longer gets {sorted(missing)}"
    print("upgrade: the commands, options and policy keys of the release exist, "
          "and a provisioner gets the same calls", flush=True)
