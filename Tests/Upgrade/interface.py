"""Checks that today's program has the commands, options and configuration keys of a release."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any

SCHEMA = Path(__file__).parents[2] / "config/policy.schema.json"


def commands(program: str, words: tuple[str, ...] = ()) -> set[str]:
    """Each command, option and listed value in the program's help, as a user would type it."""
    text = subprocess.check_output([program, *words, "--help"], text=True)
    found = {" ".join(words)}
    for option, value in re.findall(r"^  (?:-\w, )?(--[\w-]+)(?: (<\S+|\S+$))?", text, re.MULTILINE):
        values = ["VALUE", *(value.split("|") if "|" in value else [])] if value else [""]
        found |= {" ".join([*words, option, each]).strip() for each in values}
    names = re.findall(r"^  ([a-z][\w-]*)", text.partition("SUBCOMMANDS:")[2], re.MULTILINE)
    # `check` takes a node's options, and prints the help of the whole program.
    if words != ("check",):
        for name in names:
            found |= commands(program, (*words, name))
    return found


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
    policy = f"{package}/etc/hokmd/policy.yaml"
    subprocess.check_output([program, "policy", "check", policy])
    flags = ["--state-dir", package, "--audit-log", f"{package}/audit.log", "--policy", policy]
    for port in ("gossip", "link", "admin", "players"):
        flags += [f"--{port}", "127.0.0.1:0"]
    subprocess.check_output([program, "check", "--config", f"{package}/etc/hokmd/hokmd.yaml", *flags])


def check(program: str, package: str) -> None:
    """`package` is the folder into which the release's package was extracted."""
    released = commands(f"{package}/usr/bin/hokmd")
    released |= policy_keys(json.loads(Path(f"{package}/usr/share/hokmd/policy.schema.json").read_bytes()))
    examples = {"--mode scaler", "--echo", "keys use --json", "load ramp --url VALUE", ".limits.min", ".mode=off"}
    assert examples <= released, f"not found in the release: {examples - released}"
    missing = released - commands(program) - policy_keys(json.loads(SCHEMA.read_bytes()))
    assert not missing, f"today's program lacks {sorted(missing)}"
    check_files(program, package)
    print(f"upgrade: all {len(released)} commands, options and policy keys of the release exist", flush=True)
