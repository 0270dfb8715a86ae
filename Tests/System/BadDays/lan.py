"""Machines with network cards, hosts files and name servers of their own, and nodes with the shipped configuration."""

import asyncio
import collections
import ipaddress
import os
import socketserver
import struct
import subprocess
import threading
from pathlib import Path

from configured import ConfiguredNode
from support.namespaces import Namespace
from support.paths import BINARY
from support.player import Player
from support.waiting import wait
from world import NeedsNamespaces, require_namespaces

SHIPPED = Path(__file__).resolve().parents[3] / "config/hokmd.yaml"


class Network(Namespace):
    """A switch. It has `addresses` itself, for players, sites and name servers."""

    def __init__(self, world, *addresses):
        require_namespaces()
        try:
            super().__init__()
        except PermissionError:
            raise NeedsNamespaces from None
        world.cleanup.callback(self.close)
        self.cables = 0
        # A bridge without a MAC address of its own takes one from its ports, and changes it when they change.
        self.ip("link add switch up address 02:00:00:00:00:fe type bridge",
                *(add_address(address, "switch") for address in addresses))

    def play(self, address):
        """Plays a whole match on this player port."""
        async def match():
            async with Player(f"ws://{address}/v1/play", pause=0.07) as player:
                await player.begin(target=1, turn_seconds=0)
                await player.play()
        with self.entered():
            asyncio.run(match())


def add_address(address, card):
    return f"address add {address} dev {card}" + " nodad" * (":" in address)


class NameServer(socketserver.UDPServer):
    """Answers from `records`, which has a list of addresses for each name. Names in `silent` get no answer."""

    def __init__(self, world, network, address):
        self.records, self.silent, self.queries = {}, set(), collections.Counter()
        with network.entered():
            super().__init__((address, 53), None)
        world.cleanup.enter_context(self)
        world.cleanup.callback(self.shutdown)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, sender):
        """The format is that of RFC 1035, section 4.1."""
        query, end, labels = request[0], 12, []
        while length := query[end]:
            labels.append(query[end + 1:end + 1 + length].decode())
            end += 1 + length
        name, (kind,) = ".".join(labels), struct.unpack_from("!H", query, end + 1)
        self.queries[name] += kind == 1
        if name in self.silent:
            return
        packed = [ipaddress.ip_address(address).packed for address in self.records.get(name, [])]
        answers = [struct.pack("!HHHIH", 0xC00C, kind, 1, 0, len(data)) + data
                   for data in packed if kind == {4: 1, 16: 28}[len(data)]]
        head = struct.pack("!5H", 0x8180 if name in self.records else 0x8183, 1, len(answers), 0, 0)
        self.socket.sendto(query[:2] + head + query[12:end + 5] + b"".join(answers), sender)


class Machine(ConfiguredNode):
    """A node in a namespace of its own. Its ports are the default ones."""

    def __init__(self, world, **options):
        super().__init__(world, **options)
        own = dict(line.split(": ", 1) for line in self.configuration.read_text().splitlines())
        self.configuration.write_text(SHIPPED.read_text())
        self.configure(own | {"bot-think": 0})
        self.admin_address, self.cards = "127.0.0.1:7801", 0
        self.namespace = Namespace()
        world.cleanup.callback(self.namespace.close)
        self.hosts, self.resolver = self.home / "hosts", self.home / "resolv.conf"
        self.hosts.write_text(f"127.0.0.1 localhost\n127.0.1.1 {self.name}.lan\n")
        self.use_name_servers("127.0.0.1")

    def plug(self, network, *addresses, gateway=None, card=None):
        self.cards += 1
        network.cables += 1
        card = card or f"eth{self.cards}"
        network.ip(f"link add cable{network.cables} up master switch type veth peer name {card} "
                   f"netns {self.namespace.path}")
        self.namespace.ip(*(add_address(address, card) for address in addresses), f"link set {card} up",
                          *[f"route add default via {gateway}"] * bool(gateway))
        with self.namespace.entered():
            wait("the card runs", lambda: b"state UP" in subprocess.check_output(["ip", "link", "show", card]))
        return self

    def use_name_servers(self, *addresses):
        self.resolver.write_text("".join(f"nameserver {address}\n" for address in addresses) + "search .\n")

    def inside(self, words):
        mounts = f'mount --bind {self.hosts} /etc/hosts && mount --bind {self.resolver} /etc/resolv.conf && exec "$@"'
        return ["nsenter", f"--net={self.namespace.path}", "unshare", "--mount", "sh", "-c", mounts, "-", *words]

    def options(self):
        return ["--config", f"{self.name}/hokmd.yaml"]

    def launch(self, words):
        return super().launch(self.inside(words))

    def start(self, binary):
        process = self.spawn(binary)
        process.wait_until("it listens", lambda: self.get("/v1/members"))
        return process

    def request(self, path, body=None, method=None):
        with self.namespace.entered():
            return super().request(path, body, method)

    def command(self, *words, fails=False):
        done = subprocess.run(self.inside([BINARY, *words]), cwd=self.folder, env={"PATH": os.environ["PATH"]},
                              capture_output=True, text=True, timeout=self.patience, check=False)
        assert (done.returncode != 0) == fails, (words, done.returncode, done.stdout, done.stderr)
        return done.stdout + done.stderr

    def warnings(self, subject):
        """The lines of `hokmd check` about this subject that are not ok."""
        lines = self.command("check", *self.options()).splitlines()
        return [line for line in lines if line.startswith(subject) and " ok " not in line]

    def invite(self):
        """The address and the secret in the printed line."""
        _, _, _, address, secret, *_ = self.command("invite").split()
        return address.strip("'"), secret

    def join(self, address, secret, fails=False):
        return self.command("join", address, secret, "--mode", "all", *self.options(), fails=fails)

    def hosts_of_members(self):
        return {member["node"]: member["gossip"].rpartition(":")[0].strip("[]")
                for member in self.get("/v1/members")["members"] if member["status"] == "alive"}
