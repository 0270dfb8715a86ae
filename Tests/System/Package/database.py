"""A booted Debian with the package and Debian's PostgreSQL reboots, and its running hands continue.

    unshare --net Tests/System/Package/database.py ROOT HOKMD.deb
"""

import asyncio
import contextlib
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from network import boot, make_bridge, status, until
from support.player import Player

HOST = "10.77.0.2"
URL = f"ws://{HOST}:8080/v1/play"


async def begin():
    async with Player(URL, pause=0.07) as player:
        await player.begin(turn_seconds=0)
        await player.play(until=2)
        return player


async def resume(player):
    async with Player(URL) as again:
        return await again.ask("resume", token=player.token, version=0)


make_bridge()
with contextlib.ExitStack() as stack:
    machine = boot(stack, sys.argv[1], "first", HOST, sys.argv[2])
    sql = "CREATE ROLE hokmd LOGIN PASSWORD 'secret'; CREATE DATABASE site OWNER hokmd;"
    until("the database runs", machine, lambda: machine.run("runuser", "-u", "postgres", "psql", text=sql))
    machine.run("dpkg", "--unpack", f"/{Path(sys.argv[2]).name}")
    machine.run("useradd", "--system", "--user-group", "hokmd")
    machine.run("install", "-D", "-m", "640", "-g", "hokmd", "/dev/stdin", "/etc/hokmd/store.url",
                text="postgresql://hokmd:secret@127.0.0.1/site\n")
    machine.write("/etc/hokmd/hokmd.yaml", "state-dir: /var/lib/hokmd\nstore-url-file: /etc/hokmd/store.url\n"
                                           "bot-think: 0\n")
    machine.run("dpkg", "--configure", "hokmd")
    until("the node is ready", machine, lambda: status(machine)["ready"])
    player = asyncio.run(begin())
    machine.reboot()
    until("the room is back", machine, lambda: status(machine)["rooms"]["total"] and status(machine)["ready"])
    state = asyncio.run(resume(player))["state"]
    assert (state["hand"], sorted(state["cards"])) == (1, sorted(player.cards)), state
    print("database: a hand continues after a reboot")
