"""Runs the package's units under a real systemd, in the minimal Debian of check-package.

The Debian is booted as a container: systemd is process 1 there, with its own namespaces, control
groups and network. Every unit runs with SystemCallErrorNumber=kill here, so that a system call that
the sandbox refuses ends the node instead of returning EPERM.

    Tests/System/Package/service.py ROOT HOKMD.deb NEXT.deb

The exit status is 0 for success, 1 for a fault, and 77 if this machine can't boot a container.
"""

import asyncio
import contextlib
import functools
import json
import os
import re
import shutil
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import interruptions
from machine import Machine
from support import waiting
from support.admin import ready_members
from support.keys import certify
from support.player import connect_to_package

WATCHDOG_SECONDS = 5
root, package, following = sys.argv[1:4]
wait = functools.partial(waiting.wait, pause=0.1)


def say(text):
    print(f"service: {text}", flush=True)


def is_active(machine, unit):
    shown = machine.show(unit, "ActiveState", "SubState")
    assert shown["ActiveState"] != "failed", f"{unit} failed:\n{machine.log(unit)}"
    return shown["SubState"] == "running"


def installed(machine):
    """Checks that apt installs and starts the service, and that its sandbox holds."""
    machine.run("apt-get", "install", "--yes", "/hokmd.deb")
    shown = machine.show(
        "hokmd", "Type", "ActiveState", "SubState", "StatusText", "MainPID", "NRestarts", "UnitFileState")
    assert shown["Type"] == "notify" and shown["SubState"] == "running", shown
    assert shown["UnitFileState"] == "enabled" and shown["NRestarts"] == "0", shown
    assert "is ready" in shown["StatusText"], shown
    status = machine.run("cat", f"/proc/{shown['MainPID']}/status")
    facts = dict(re.findall(r"(?m)^(\w+):\s+(.*)$", status))
    assert facts["Uid"].split()[0] == machine.run("id", "-u", "hokmd").strip() != "0", facts["Uid"]
    assert int(facts["CapBnd"], 16) == int(facts["CapEff"], 16) == 0, facts
    assert facts["NoNewPrivs"] == "1" and facts["Seccomp"] == "2", facts
    limits = machine.run("cat", f"/proc/{shown['MainPID']}/limits")
    assert re.search(r"(?m)^Max core file size +0 +0 ", limits), limits
    assert "quorum" in (told := machine.run("hokmd", "status")), told
    say(f"apt installed it, systemd says: {shown['StatusText']}")


def clustered(machine):
    """Sets up a balancer and two servers on one machine, like "Join without an invitation" in docs/networks.md."""
    certify(f"{root}/etc/hokmd/cert.pem", f"{root}/etc/hokmd/key.pem")
    machine.run("chown", "root:hokmd", "/etc/hokmd/key.pem")
    machine.run("chmod", "640", "/etc/hokmd/key.pem")
    key = machine.run("hokmd", "keygen")
    machine.run("install", "-o", "hokmd", "-g", "hokmd", "-m", "600", "/dev/stdin",
                "/var/lib/hokmd/cluster.key", text=key)
    machine.configure(
        mode="balancer", name="b1", players="127.0.0.1:8443", tls_cert="/etc/hokmd/cert.pem",
        tls_key="/etc/hokmd/key.pem", key_file="/var/lib/hokmd/cluster.key", bot_think="0")
    for unit in ("hokmd", "hokmd-server@"):
        machine.write(f"/etc/systemd/system/{unit}.service.d/strict.conf",
                      "[Service]\nSystemCallErrorNumber=kill\n")
    # One whose loops stand still is to be found in less than half a minute here.
    machine.write("/etc/systemd/system/hokmd-server@s1.service.d/watchdog.conf",
                  f"[Service]\nWatchdogSec={WATCHDOG_SECONDS}s\n")
    machine.run("systemctl", "daemon-reload")
    machine.run("runuser", "-u", "hokmd", "--", "hokmd", "check", "--config", "/etc/hokmd/hokmd.yaml",
                "--admin", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--link", "127.0.0.1:0")
    machine.run("systemctl", "restart", "hokmd")
    machine.run("systemctl", "start", "hokmd-server@s1", "hokmd-server@s2")
    wait("three members", lambda: len(members(machine)) == 3)
    say("systemctl started a balancer and two servers")


def members(machine):
    return ready_members(json.loads(machine.run("hokmd", "members", "--json")))


@contextlib.contextmanager
def handing_over(machine: Machine) -> Iterator[None]:
    """The body must give the balancer a new main process, without a restart of its unit."""
    process, run = machine.show("hokmd", "MainPID"), machine.show("hokmd", "InvocationID")
    yield
    wait("a new main process", lambda: machine.show("hokmd", "MainPID") != process)
    assert is_active(machine, "hokmd") and machine.show("hokmd", "InvocationID") == run


async def played(machine):
    """Plays a match over wss while nodes are reloaded, killed, suspended and stopped."""
    player = await connect_to_package("wss://127.0.0.1:8443/v1/play", f"{root}/etc/hokmd/cert.pem")
    # At least two hands, and a kot is worth two points.
    await player.begin(target=3, turn_seconds=0)
    await player.play(until=3)

    before = machine.show("hokmd", "MainPID")
    machine.run("sh", "-c", f"kill -HUP {before['MainPID']}")
    wait("a reload", lambda: " reloaded" in machine.log("hokmd"))
    assert machine.show("hokmd", "MainPID") == before, "SIGHUP is no restart"
    for _ in range(2):
        with handing_over(machine):
            machine.run("systemctl", "reload", "hokmd")
        assert (await player.move())["resumed"]
        await player.play(until=player.plays + 1)
    say("systemctl reload: the player moves to a new process")

    unit = f"hokmd-server@{holder(machine, player.entered['room'])}"
    restarts = int(machine.show(unit, "NRestarts")["NRestarts"])
    machine.run("systemctl", "kill", "--signal=KILL", unit)
    began = time.monotonic()
    await player.play(until=player.plays + 3)
    say(f"{unit} killed, three cards later after {time.monotonic() - began:.2f} s")
    wait("systemd restarts it", lambda: int(machine.show(unit, "NRestarts")["NRestarts"]) == restarts + 1
         and is_active(machine, unit))
    await player.play(until=player.plays + 2)

    wait("three members", lambda: len(members(machine)) == 3)
    unit = "hokmd-server@s1"
    restarts = int(machine.show(unit, "NRestarts")["NRestarts"])
    machine.run("systemctl", "kill", "--signal=STOP", unit)
    await player.play(until=player.plays + 3)
    wait("the watchdog", lambda: int(machine.show(unit, "NRestarts")["NRestarts"]) == restarts + 1
         and is_active(machine, unit))
    assert "atchdog timeout" in machine.run("journalctl", "--no-pager", f"--unit={unit}")
    say(f"{unit} hung: the watchdog ended it, and it is back")

    wait("three members", lambda: len(members(machine)) == 3)
    unit = f"hokmd-server@{holder(machine, player.entered['room'])}"
    began = time.monotonic()
    machine.run("systemctl", "stop", unit)
    took = time.monotonic() - began
    shown = machine.show(unit, "ActiveState", "Result", "ExecMainStatus")
    assert shown == {"ActiveState": "inactive", "Result": "success", "ExecMainStatus": "0"}, shown
    assert re.search(r"drained .*rooms-left=0", machine.log(unit)), machine.log(unit)
    say(f"systemctl stop {unit}: drained within {took:.1f} s")
    await player.play(until=10_000)
    assert player.winner is not None
    say(f"the match is over after {player.plays} cards of ours")
    await player.socket.close()


def holder(machine, room):
    def owner():
        report = json.loads(machine.run("hokmd", "rooms", room, "--json", fails=True) or "{}")
        return report.get("successors") and report.get("owner")
    return wait(f"room {room} has a copy", owner)


def scaled(machine):
    """Checks that the scaler controls servers through systemd, as in docs/provisioners.md."""
    # Both may be voters. The one that is stopped already goes first, or the quorum would end.
    for name in sorted(("s1", "s2"), key=lambda name: is_active(machine, f"hokmd-server@{name}")):
        machine.run("systemctl", "stop", f"hokmd-server@{name}")
        machine.run("hokmd", "forget", name)
    machine.configure(mode="all", dry_run="false")
    limits(machine, least=2)
    machine.run("systemctl", "stop", "hokmd")
    assert "not our child" not in machine.log("hokmd"), "systemd would not wait for the drain of a new process"
    assert machine.show("hokmd", "Result", "ExecMainStatus") == {"Result": "success", "ExecMainStatus": "0"}
    machine.run("systemctl", "start", "hokmd")
    wait("two servers by systemd", lambda: servers(machine) == {"auto-1", "auto-2"} <= set(members(machine)))
    process, reloads = machine.show("hokmd", "MainPID"), machine.log("hokmd").count(" reloaded")
    machine.run("systemctl", "reload", "hokmd")
    wait("mode all reloads", lambda: machine.log("hokmd").count(" reloaded") > reloads)
    assert machine.show("hokmd", "MainPID") == process
    # systemd restarts what is killed, before the scaler thinks of another.
    machine.run("systemctl", "kill", "--signal=KILL", "hokmd-server@auto-1")
    wait("auto-1 is back", lambda: int(machine.show("hokmd-server@auto-1", "NRestarts")["NRestarts"]) == 1
         and is_active(machine, "hokmd-server@auto-1"))
    limits(machine, least=1)
    wait("one server is let go", lambda: len(servers(machine)) == 1)
    refusal = machine.run("runuser", "-u", "hokmd", "--", "systemctl", "stop", "dbus", fails=True)
    assert "uthentication" in refusal or "denied" in refusal, refusal
    machine.configure(mode="balancer", dry_run="true")
    machine.run("systemctl", "stop", "hokmd-server@*")
    machine.run("systemctl", "restart", "hokmd")
    say("the scaler had systemd start two servers, and end one")


def limits(machine, least):
    machine.write("/etc/hokmd/policy.yaml", f"""apiVersion: hokmd/v1
kind: ScalingPolicy
policy: few
limits: {{min: {least}, max: 4}}
capacity: {{playersPerInstance: 1000}}
policies:
  few: {{buffer: {{of: players, free: 1, hold: 0s}}}}
  # Rules for emergencies count under every policy. A figure that nobody measures would keep all servers.
  full:
    thresholds:
      rules: [{{name: memory, when: max(memory) > 99%, for: 1m, do: up 1, ignoreCooldown: true}}]
provisioner: {{type: systemd}}
""")


def servers(machine):
    """Returns the scaler's servers that systemd runs."""
    units = machine.run("systemctl", "list-units", "--plain", "--no-legend", "hokmd-server@auto-*")
    return set(re.findall(r"(?m)^hokmd-server@(\S+)\.service .* running ", units))


def refused(machine):
    """Checks that a wrong configuration is reported, not retried, and doesn't end a running node."""
    kept = open(f"{root}/etc/hokmd/hokmd.yaml").read()
    machine.configure(log_level="loud")
    assert "failed" in machine.run("systemctl", "reload", "hokmd", fails=True)
    wait("a refusal", lambda: "reload refused" in machine.log("hokmd"))
    assert is_active(machine, "hokmd")
    machine.run("systemctl", "restart", "hokmd", fails=True)
    shown = machine.show("hokmd", "ActiveState", "NRestarts", "ExecMainStatus")
    assert shown == {"ActiveState": "failed", "NRestarts": "0", "ExecMainStatus": "78"}, shown
    open(f"{root}/etc/hokmd/hokmd.yaml", "w").write(kept)
    machine.run("systemctl", "start", "hokmd")
    say("a wrong configuration: refused by a reload, exit code 78 and no further try by a start")


def upgraded(machine):
    machine.run("systemctl", "start", "hokmd-server@s1")
    wait("a server beside it", lambda: {"b1", "s1"} <= set(members(machine)))
    with handing_over(machine):
        machine.run("apt-get", "install", "--yes", "/next.deb")
    wait("the server is back, too", lambda: {"b1", "s1"} <= set(members(machine)))
    machine.run("apt-get", "purge", "--yes", "hokmd")
    units = machine.run("systemctl", "list-units", "--all", "--plain", "--no-legend", "hokmd*", fails=True)
    running = [line for line in units.splitlines() if " running " in line]
    assert not running, running
    assert not os.path.exists(f"{root}/var/lib/hokmd"), "a purge leaves the stored rooms"
    assert "no such user" in machine.run("id", "hokmd", fails=True)
    say("an upgrade hands the balancer over and restarts the server, a purge ends it")


def main():
    shutil.copy(package, f"{root}/hokmd.deb")
    shutil.copy(following, f"{root}/next.deb")
    with Machine(root) as machine:
        if not machine.boot():
            code = machine.container.poll()
            say(f"no container boots here (systemd-nspawn: {code}): {machine.console()[-600:]}")
            sys.exit(77)
        installed(machine)
        machine.enter_network()
        interruptions.check(machine, root, say)
        clustered(machine)
        asyncio.run(played(machine))
        scaled(machine)
        refused(machine)
        upgraded(machine)


main()
