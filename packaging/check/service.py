"""Runs the package's units under a real systemd, in the minimal Debian of check-package.

The Debian is booted as a container: systemd is process 1 there, with its own namespaces, control
groups and network. Every unit runs with SystemCallErrorNumber=kill here, so that a system call that
the sandbox refuses ends the node instead of returning EPERM.

    packaging/check/service.py ROOT HOKMD.deb NEXT.deb

The exit status is 0 for success, 1 for a fault, and 77 if this machine can't boot a container.
"""

import asyncio
import contextlib
import ctypes
import functools
import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/System"))
import interruptions
from support import waiting
from support.admin import ready_members
from support.keys import certify
from support.player import connect_to_package
from support.waiting import PATIENCE

WATCHDOG_SECONDS = 5
CLONE_NEWNET = 0x40000000
root, package, following = sys.argv[1:4]
wait = functools.partial(waiting.wait, pause=0.1)


def say(text):
    print(f"service: {text}", flush=True)


class Machine:
    """A booted container."""

    def __init__(self):
        self.output = open(f"{root}.console", "w+")
        self.start("--private-network")

    def start(self, *network):
        # Nothing of it is registered with this machine's manager, which may be another than systemd.
        self.container = subprocess.Popen(
            ["systemd-nspawn", "--register=no", "--keep-unit", *network, "--quiet",
             "--resolv-conf=off", "--timezone=off", "--link-journal=no", "--console=pipe",
             "--directory", root, "--boot"],
            env={**os.environ, "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"},
            stdin=subprocess.DEVNULL, stdout=self.output, stderr=self.output)
        self.leader = None

    def boot(self):
        """Returns whether the container boots."""
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline and self.container.poll() is None:
            if self.leader is None:
                self.leader = self.child()
            elif self.run("systemctl", "is-system-running", fails=True).strip() in ("running", "degraded"):
                return True
            time.sleep(0.2)
        return False

    def reboot(self):
        """Keeps the container's network, in which the players wait. With --keep-unit, nspawn ends instead."""
        network = os.open(f"/proc/{self.leader}/ns/net", os.O_RDONLY)
        self.run("systemctl", "--no-block", "reboot", fails=True)
        assert self.container.wait(PATIENCE) == 133, self.console()
        # --private-network implies this capability. Without it, newer kernels hide /proc/self/net from the units.
        self.start(f"--network-namespace-path=/proc/{os.getpid()}/fd/{network}", "--capability=CAP_NET_ADMIN")
        assert self.boot(), self.console()
        os.close(network)

    def child(self):
        try:
            path = f"/proc/{self.container.pid}/task/{self.container.pid}/children"
            for number in open(path).read().split():
                # It first is a child that makes the namespaces.
                if os.readlink(f"/proc/{number}/exe").endswith("systemd/systemd"):
                    return number
        except OSError:
            pass
        return None

    def console(self):
        self.output.seek(0)
        return self.output.read().strip()

    def run(self, *words, fails=False, text=None):
        done = subprocess.run(
            ["nsenter", "-t", self.leader, "-m", "-u", "-i", "-n", "-p", "-C", "--", "env", "-i",
             "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8", "DEBIAN_FRONTEND=noninteractive",
             *words], input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert fails or done.returncode == 0, f"{' '.join(words)}: {done.returncode}\n{done.stdout}"
        return done.stdout

    def enter_network(self):
        """Moves this process into the container's network, so that its player can connect there."""
        network = os.open(f"/proc/{self.leader}/ns/net", os.O_RDONLY)
        assert ctypes.CDLL(None, use_errno=True).setns(network, CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        os.close(network)

    def show(self, unit, *names):
        lines = self.run("systemctl", "show", unit, *(f"--property={name}" for name in names))
        return dict(line.split("=", 1) for line in lines.splitlines())

    def log(self, unit):
        return self.run("journalctl", "--no-pager", "--output=cat", f"--unit={unit}")

    def write(self, path, text, mode=0o644):
        os.makedirs(os.path.dirname(f"{root}{path}"), exist_ok=True)
        with open(f"{root}{path}", "w", opener=lambda p, f: os.open(p, f, mode)) as file:
            file.write(text)

    def configure(self, **changes):
        path = f"{root}/etc/hokmd/hokmd.yaml"
        text = open(path).read()
        for key, value in changes.items():
            key = key.replace("_", "-")
            text, count = re.subn(rf"(?m)^(# )?{key}: .*$", f"{key}: {value}", text)
            assert count == 1, f"{key} stands {count} times in hokmd.yaml"
        open(path, "w").write(text)

    def end(self):
        if self.leader and self.container.poll() is None:
            self.run("systemctl", "--no-block", "poweroff", fails=True)
            try:
                self.container.wait(PATIENCE)
            except subprocess.TimeoutExpired:
                pass
        if self.container.poll() is None:
            if self.leader:
                subprocess.run(["kill", "-KILL", self.leader], check=False)
            self.container.kill()
        self.container.wait()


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
    """Sets up a balancer and two servers on one machine, as docs/clusters.md describes."""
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
        await player.play(until=player.plays + 1)
    say("systemctl reload: a new process, the same socket")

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
    say(f"the match is over after {player.plays} cards of ours, on one socket")
    await player.socket.close()


def holder(machine, room):
    def owner():
        report = json.loads(machine.run("hokmd", "rooms", room, "--json", fails=True) or "{}")
        return report.get("successors") and report.get("owner")
    return wait(f"room {room} has a copy", owner)


def scaled(machine):
    """Checks that the scaler controls servers through systemd, as in docs/provisioners.md."""
    machine.run("systemctl", "stop", "hokmd-server@s1", "hokmd-server@s2")
    # The view still lists one, so the node's next start takes ten seconds, and systemd queues its launches.
    machine.run("install", "-D", "-m", "644", "/usr/share/doc/hokmd/examples/50-hokmd-scaler.rules",
                "/etc/polkit-1/rules.d/50-hokmd-scaler.rules")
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
        machine.run("apt-get", "install", "--yes", "-o", "Dpkg::Options::=--force-confold", "/next.deb")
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
    machine = Machine()
    try:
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
    except Exception:
        journal = machine.run("journalctl", "--no-pager", "--unit=hokmd*", fails=True).splitlines()
        print(*[line for line in journal if not re.search(" link (up|down) ", line)][-90:], sep="\n")
        raise
    finally:
        machine.end()


main()
