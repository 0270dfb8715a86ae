"""Checks that the package's own setup keeps all rooms when it is restarted, installed again and rebooted.

service.py calls it. The players' referee compares each table before and after every interruption.
"""

import json
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from support.admin import Admin, ready_members
from support.load import Players, summary
from support.waiting import wait

ROOMS = 50
PLAYERS = 4 * ROOMS
FLAGS = ["--think", "300ms..900ms", "--max-closed", "100000"]
RESUMES = 'hokmd_gateway_resumes_total{outcome="done"}'


def status(machine: Any) -> Any:
    return json.loads(machine.run("hokmd", "status", "--json"))


def wait_for_players(machine: Any, has_copies: bool) -> None:
    def are_back() -> bool:
        now = status(machine)
        rooms = now["rooms"]
        return bool(
            now["players"] == now["connections"] == PLAYERS and rooms["total"] == ROOMS and rooms["paused"] == 0
            and (not has_copies or (len(now["view"]["serving"]) > 1 and rooms["unreplicated"] == 0)))

    wait(f"{PLAYERS} players are in {ROOMS} rooms", are_back, pause=0.2, tolerated=(AssertionError,),
         details=lambda: machine.run("hokmd", "status", fails=True))


def change_keys(machine: Any, say: Callable[[str], None]) -> None:
    """After a first key and after a replaced one, no launched server may run outside the cluster."""
    def are_members() -> bool:
        listed = machine.run("systemctl", "list-units", "--state=active,activating,deactivating", "hokmd-server@*")
        units = set(re.findall(r"@(auto-\d+)", listed))
        return len(units) >= 2 and units <= set(ready_members(json.loads(machine.run("hokmd", "members", "--json"))))

    wait("two launched servers", are_members, pause=0.2)
    machine.configure(key_file="/var/lib/hokmd/cluster.key")
    for what in ("a first key", "another key"):
        began = time.monotonic()
        machine.run("install", "-o", "hokmd", "-m", "600", "/dev/stdin", "/var/lib/hokmd/cluster.key",
                    text=machine.run("hokmd", "keygen"))
        machine.run("systemctl", "restart", "hokmd")
        wait(f"the servers have {what}", are_members, pause=0.2)
        say(f"{what}: the launched servers are back after {time.monotonic() - began:.1f} s")


def check(machine: Any, root: str, say: Callable[[str], None]) -> None:
    """Leaves the service stopped, without state."""

    def survive(what: str, action: Callable[[], object], has_copies: bool = True) -> None:
        began = time.monotonic()
        action()
        wait("all players have resumed", lambda: Admin("127.0.0.1:7801").metric(RESUMES) >= PLAYERS, pause=0.2)
        wait_for_players(machine, has_copies)
        say(f"{what}: {ROOMS} rooms continue after {time.monotonic() - began:.1f} s")

    def restart() -> None:
        machine.run("systemctl", "restart", "hokmd")

    def reinstall() -> None:
        machine.run("dpkg", "--install", "/hokmd.deb")

    def remove_and_install() -> None:
        machine.run("dpkg", "--remove", "hokmd")
        reinstall()

    with Players(f"{root}/usr/bin/hokmd", "ws://127.0.0.1:8080", PLAYERS, FLAGS) as players:
        wait_for_players(machine, has_copies=False)
        survive("a removal and an installation", remove_and_install, has_copies=False)
        survive("a reboot", machine.reboot, has_copies=False)
        # A machine gets several servers only if each has a part of its seats.
        machine.run("sed", "-i", "s/playersPerInstance: auto/playersPerInstance: 1000/", "/etc/hokmd/policy.yaml")
        machine.configure(dry_run="false")
        survive("systemctl restart", restart)
        survive("systemctl restart with launched servers", restart)
        survive("a reinstallation with launched servers", reinstall)
        survive("a removal and an installation with launched servers", remove_and_install)
        survive("a reboot with launched servers", machine.reboot)
        report = players.finish()
    assert report["ended_rooms"] == report["lost_moves"] == report["new_deals"] == 0, report
    assert report["tables"] == ROOMS, report
    say(summary(report))

    change_keys(machine, say)
    machine.run("systemctl", "stop", "hokmd")
    machine.run("systemctl", "stop", "hokmd-server@*")
    assert Path(root, "var/lib/hokmd/store.db").exists(), "the store is not where a purge deletes it"
    machine.run("find", "/var/lib/hokmd", "-mindepth", "1", "-delete")
    machine.configure(dry_run="true")
