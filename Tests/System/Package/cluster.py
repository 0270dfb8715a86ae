"""Runs a cluster in the chroot of check-package, with nothing but its configuration files.

Each node has its own /etc/hokmd, /var/lib/hokmd and /run/hokmd. All nodes share one network
namespace, in which each has its own loopback address. They are started with the command of the
systemd unit, and are ready when they notify the service manager.
"""

import asyncio
import os
import re
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from support.admin import Admin
from support.keys import certify, write_secret
from support.player import connect_to_package
from support.processes import Process
from support.waiting import PATIENCE, wait

STOP_SECONDS = 90
work = sys.argv[1]
root = f"{work}/root"


def run(*words):
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, f"{words}: {done.stdout}"


class Node(Admin):
    def __init__(self, name, address, mode, changes):
        super().__init__(f"{address}:7801")
        self.name = name
        self.folder = f"{work}/{name}"
        self.manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.manager.bind(f"\0hokmd-check-{name}")
        self.manager.settimeout(PATIENCE)
        for part in ("etc", "state", "run"):
            os.makedirs(f"{self.folder}/{part}")
        shutil.copytree(f"{root}/etc/hokmd", f"{self.folder}/etc", dirs_exist_ok=True)
        for secret, part in (("cluster.key", "state"), ("cert.pem", "etc"), ("key.pem", "etc")):
            shutil.copy(f"{work}/secrets/{secret}", f"{self.folder}/{part}/")
        self.configure({
            "mode": mode, "name": name, "gossip": f"{address}:7946", "link": f"{address}:7947",
            "admin": f"{address}:7801", "key-file": "/var/lib/hokmd/cluster.key",
            "bootstrap-expect": "3", "bot-think": "0", **changes})
        for part in ("state", "run", "etc"):
            run("chown", "-R", owner(), f"{self.folder}/{part}")

    def configure(self, changes):
        """Changes values of the installed file, as an operator with an editor does."""
        path = f"{self.folder}/etc/hokmd.yaml"
        text = open(path).read()
        for key, value in changes.items():
            text, count = re.subn(rf"(?m)^(# )?{key}: .*$", f"{key}: {value}", text)
            text += f"{key}: {value}\n" * (count == 0)
        open(path, "w").write(text)

    def start(self):
        unit = open(f"{root}/lib/systemd/system/hokmd.service").read()
        command = re.search(r"(?m)^ExecStart=(.*)$", unit).group(1)
        mounts = " && ".join(
            f"mount --bind {self.folder}/{part} {root}/{target}"
            for part, target in (("etc", "etc/hokmd"), ("state", "var/lib/hokmd"), ("run", "run/hokmd")))
        os.makedirs(f"{root}/run/hokmd", exist_ok=True)
        identity = "--reuid hokmd --regid hokmd --init-groups --no-new-privs"
        self.process = Process(
            Path(f"{self.folder}/{self.name}.log"),
            ["unshare", "--mount", "sh", "-c",
             f"{mounts} && exec chroot {root} setpriv {identity} {command}"],
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "XDG_RUNTIME_DIR": "/run/hokmd",
                 "SWIFT_BACKTRACE": "enable=no", "NOTIFY_SOCKET": f"@hokmd-check-{self.name}"})

    def hears(self, word):
        while True:
            try:
                message = self.manager.recv(4096).decode()
            except TimeoutError:
                raise AssertionError(f"{self.name} does not say {word}; its log:\n{self.process.text()}")
            if word in message:
                return message

    def resident(self):
        status = open(f"/proc/{self.process.pid}/status").read()
        return int(re.search(r"VmRSS:\s+(\d+)", status).group(1))


def owner():
    for line in open(f"{root}/etc/passwd"):
        fields = line.split(":")
        if fields[0] == "hokmd":
            return f"{fields[2]}:{fields[3]}"
    raise AssertionError("no user hokmd")


def secrets():
    """A key and a certificate, as an operator makes them."""
    os.makedirs(f"{work}/secrets")
    write_secret(f"{work}/secrets/cluster.key", subprocess.check_output(["chroot", root, "hokmd", "keygen"], text=True))
    certify(f"{work}/secrets/cert.pem", f"{work}/secrets/key.pem")


async def owner_of(room, servers):
    """Returns the room's owner, once a successor has a copy: then the owner may fail."""
    def reports():
        return [server.get(f"/v1/rooms/{room}") for server in servers.values()]

    def agreed():
        found = reports()
        return all(found) and all(
            report["epoch"] == found[0]["epoch"] and report["successors"] for report in found) and found[0]["owner"]
    return await asyncio.to_thread(wait, f"room {room} has a copy", agreed, pause=0.1, details=reports)


async def match(servers):
    player = await connect_to_package("wss://127.0.0.1:8443/v1/play", f"{work}/secrets/cert.pem")
    await player.begin(target=7, turn_seconds=0)
    await player.play(until=5)
    for _ in range(2):
        victim = servers[await owner_of(player.entered["room"], servers)]
        began = time.monotonic()
        victim.process.end()
        await player.play(until=player.plays + 3)
        assert player.winner is None, "the match was too short for this"
        print(f"cluster: {victim.name} killed, three cards later after "
              f"{time.monotonic() - began:.2f} s", flush=True)
        victim.start()
        victim.hears("READY=1")
    await player.play(until=10_000)
    assert player.winner is not None
    print(f"cluster: the match is over after {player.plays} cards of ours, on one socket", flush=True)
    await player.socket.close()


def main():
    run("ip", "link", "set", "lo", "up")
    secrets()
    tls = {"players": "127.0.0.1:8443", "tls-cert": "/etc/hokmd/cert.pem", "tls-key": "/etc/hokmd/key.pem"}
    nodes = {
        "b1": Node("b1", "127.0.0.1", "balancer", {"join": "[127.0.0.2:7946]", **tls}),
        "s1": Node("s1", "127.0.0.2", "server", {"join": "[127.0.0.1:7946]"}),
        "s2": Node("s2", "127.0.0.3", "server", {"join": "[127.0.0.1:7946]"})}
    evict_program()
    try:
        for node in nodes.values():
            node.start()
        for node in nodes.values():
            node.hears("READY=1")
        asyncio.run(match({name: nodes[name] for name in ("s1", "s2")}))
        for node in nodes.values():
            print(f"cluster: {node.name} has {node.resident()} KiB resident", flush=True)
            assert node.resident() <= 40_000, f"{node.name} grew"
        for node in nodes.values():
            node.process.stop(STOP_SECONDS)
        idle()
    finally:
        for node in nodes.values():
            node.process.end()


def evict_program():
    """Empties the page cache of the program and its libraries, as a boot does.

    The kernel maps cached pages in blocks, whose size depends on how the file was last read or written. That changes
    the resident memory by up to 2 MB.
    """
    for path in Path(root, "usr/bin/hokmd"), *Path(root, "usr/lib").glob("*-linux-gnu/*.so*"):
        if not path.is_symlink():
            with path.open("rb") as file:
                os.fsync(file.fileno())
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def idle():
    """Checks that an idle node of each mode takes at most 30 MB of memory."""
    for number, mode in enumerate(("all", "server", "balancer", "scaler")):
        node = Node(f"idle-{mode}", f"127.0.1.{number + 1}", mode, {"bootstrap-expect": "1", "dry-run": "true"})
        evict_program()
        node.start()
        try:
            node.hears("READY=1")
            node.read("/metrics")
            time.sleep(2)
            print(f"cluster: {mode} idle, {node.resident()} KiB resident", flush=True)
            assert node.resident() * 1024 <= 30_000_000, f"{mode} is larger than 30 MB"
            node.process.stop(STOP_SECONDS)
        finally:
            node.process.end()


main()
