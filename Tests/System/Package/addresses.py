"""Two booted Debians install the package, invite, join and play, behind the shipped firewall, in three networks.

    unshare --net Tests/System/Package/addresses.py TEMPLATE HOKMD.deb
"""

import asyncio
import contextlib
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from hosts import RULES
from network import boot, follow, ip, make_bridge, members, until
from support.player import Player

TEMPLATE, PACKAGE = sys.argv[1:]


def install(stack, name, addresses, has_nat_card):
    root = f"{TEMPLATE}-{name}"
    subprocess.run(["cp", "-a", TEMPLATE, root], check=True)
    stack.callback(shutil.rmtree, root)
    machine = boot(stack, root, name, addresses, PACKAGE)
    if has_nat_card:
        # All machines have the same address there, as in VirtualBox.
        for words in ("link add nat0 up type veth peer name host0", "link set host0 up",
                      "address add 10.0.2.15/24 dev nat0", "route add default via 10.0.2.2"):
            ip(words, machine)
    subprocess.run(["nsenter", "-t", machine.leader, "-n", "nft", "-f", "-"], text=True, check=True,
                   input=RULES.read_text().replace("10.0.0.0/24", "10.77.0.0/24"))
    follow(machine, "installing.md", "install")
    return machine


async def play(host):
    async with Player(f"ws://{host}:8080/v1/play", pause=0.07) as player:
        await player.begin(target=1, turn_seconds=0)
        await player.play(until=2)


def check(number, form, hosts, has_nat_cards=False):
    """`form` has a machine's addresses, and `hosts` those in URLs, with {} for its number."""
    with contextlib.ExitStack() as stack:
        first, second = (install(stack, f"m{each}", form.format(each), has_nat_cards) for each in (number, number + 1))
        line = follow(first, "clusters.md", "invite").splitlines()[-1]
        if has_nat_cards:
            assert "has several addresses" in (text := second.run("sh", "-c", line, fails=True)), text
            line = line.replace("10.0.2.15", hosts[0].format(number))
        assert f"{hosts[0].format(number)}:7946" in line, line
        second.run("sh", "-c", line)
        until("both nodes are ready", second, lambda: len(members(second)) == 2)
        for host in hosts:
            asyncio.run(play(host.format(number)))
        print(f"addresses: two machines play at {form.format(number)}", flush=True)


make_bridge()
ip("address add fd00::1/64 dev bridge0 nodad")
check(10, "fd00::{0}", ["[fd00::{}]"])
check(20, "10.77.0.{0} fd00::{0}", ["10.77.0.{}", "[fd00::{}]"])
check(30, "10.77.0.{0}", ["10.77.0.{}"], has_nat_cards=True)
