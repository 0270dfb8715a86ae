"""Booted Debians on one bridge, and the commands of the manual as they stand."""

import contextlib
import json
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from machine import Machine
from support.admin import ready_members
from support.waiting import PATIENCE, Value, wait

DOCS = Path(__file__).resolve().parents[3] / "docs"
BRIDGE = "10.77.0.1"
DOMAIN = "play.example.org"


def blocks(page: str, name: str) -> list[str]:
    return re.findall(rf"(?ms)^```sh {name}\n(.*?)^```$", (DOCS / page).read_text())


def follow(machine: Machine, page: str, name: str, fails: bool = False) -> str:
    (commands,) = blocks(page, name)
    began = time.monotonic()
    output: str = machine.run("bash", "-ec", commands, fails=fails)
    print(f"manual: {commands.splitlines()[-1].split('#')[0].strip()}: {time.monotonic() - began:.1f} s", flush=True)
    return output


def ip(words: str, machine: Machine | None = None) -> None:
    subprocess.run([*(["nsenter", "-t", machine.leader, "-n"] if machine else []), "ip", *words.split()], check=True)


def make_bridge() -> None:
    # A bridge without a MAC address of its own takes one from its ports, and loses it when that machine goes.
    bridge = "link add bridge0 up address 02:00:00:00:00:fe type bridge"
    for words in ("link set lo up", bridge, f"address add {BRIDGE}/24 dev bridge0"):
        ip(words)


def boot(stack: contextlib.ExitStack, root: str, name: str, address: str, package: str) -> Machine:
    """The network has no default route, like many private ones. The package lies in the machine's root folder.

    `address` has no prefix length, and may be several with spaces between them.
    """
    shutil.copy(package, root)
    Path(root, "etc/hostname").write_text(f"{name}\n")
    Path(root, "etc/hosts").write_text(f"127.0.0.1 localhost {name}\n")
    machine: Machine = stack.enter_context(Machine(root))
    assert machine.boot(), machine.console()
    ip(f"link add {name} up master bridge0 type veth peer name eth0 netns {machine.leader}")
    for each in address.split():
        ip(f"address add {each}/64 dev eth0 nodad" if ":" in each else f"address add {each}/24 dev eth0", machine)
    ip("link set eth0 up", machine)
    return machine


def status(machine: Machine) -> Any:
    return json.loads(machine.run("hokmd", "status", "--json"))


def members(machine: Machine) -> set[str]:
    return set(ready_members(json.loads(machine.run("hokmd", "members", "--json"))))


def launched(machine: Machine) -> set[str]:
    return {name for name in members(machine) if name.startswith("auto-")}


def until(what: str, machine: Machine, condition: Callable[[], Value], seconds: float = PATIENCE) -> Value:
    return wait(what, condition, seconds, pause=0.3, tolerated=(AssertionError,),
                details=lambda: machine.run("hokmd", "status", fails=True))
