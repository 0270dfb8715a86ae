"""A minimal Debian that is booted as a container, with systemd as its process 1."""

import contextlib
import ctypes
import os
import re
import subprocess
import time
import uuid
from pathlib import Path

from support.waiting import PATIENCE

CLONE_NEWNET = 0x40000000


def make_control_groups():
    """Without a manager, nspawn takes the caller's control group. Two containers must not share one."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    name, groups = f"hokmd-check-{uuid.uuid4().hex}", []
    for mount, controller in (("", ""), ("/unified", ""), ("/systemd", "name=systemd")):
        parent = Path(f"/sys/fs/cgroup{mount}{own.get(controller)}")
        if os.access(parent / "cgroup.procs", os.W_OK):
            groups.append(parent / name)
            groups[-1].mkdir()
    return groups


class Machine:
    """A booted container."""

    def __init__(self, root):
        self.root = root
        self.output = Path(f"{root}.console").open("w+")
        self.groups = make_control_groups()
        self.start("--private-network")

    def __enter__(self):
        return self

    def __exit__(self, _, error, __):
        if isinstance(error, Exception) and self.leader:
            journal = self.run("journalctl", "--no-pager", "--unit=hokmd*", fails=True).splitlines()
            print(*[line for line in journal if not re.search(" link (up|down) ", line)][-90:], sep="\n")
        self.end()

    def start(self, *network):
        enter = "".join(f"echo $$ >'{group}/cgroup.procs'; " for group in self.groups) + 'exec "$@"'
        # Nothing of it is registered with this machine's manager, which may be another than systemd.
        self.container = subprocess.Popen(
            ["sh", "-ec", enter, "-", "systemd-nspawn", "--register=no", "--keep-unit", *network, "--quiet",
             "--resolv-conf=off", "--timezone=off", "--link-journal=no", "--console=pipe",
             "--directory", self.root, "--boot"],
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

    def run(self, *words, fails=False, text=""):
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
        os.makedirs(os.path.dirname(f"{self.root}{path}"), exist_ok=True)
        with open(f"{self.root}{path}", "w", opener=lambda p, f: os.open(p, f, mode)) as file:
            file.write(text)

    def configure(self, **changes):
        path = f"{self.root}/etc/hokmd/hokmd.yaml"
        text = open(path).read()
        for key, value in changes.items():
            key = key.replace("_", "-")
            text, count = re.subn(rf"(?m)^(# )?{key}: .*$", f"{key}: {value}", text)
            text += f"{key}: {value}\n" * (count == 0)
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
        for group in self.groups:
            for folder, _, _ in os.walk(group, topdown=False):
                with contextlib.suppress(OSError):
                    os.rmdir(folder)
