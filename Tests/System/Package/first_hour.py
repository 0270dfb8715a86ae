"""Runs the manual's commands, as they stand, on two booted Debians: a table, scaling, a second machine and HTTPS.

    unshare --net Tests/System/Package/first_hour.py ROOT ROOT HOKMD.deb [--load-tests]

The examples of load tests need idle cores, so they run only with that option.
"""

import asyncio
import contextlib
import http.client
import re
import socket
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from authority import Authority
from network import BRIDGE, DOCS, DOMAIN, blocks, boot, follow, launched, make_bridge, status, until
from support.load import Players, summary
from support.player import Player
from support.waiting import PATIENCE, wait

FIRST, SECOND = "10.77.0.2", "10.77.0.3"
READY = "http://127.0.0.1:7801/readyz"
# Small servers, so that few players are a load.
CAPACITY, PLAYERS = 40, 56


def say(text):
    print(f"first hour: {text}", flush=True)


def examples(machine):
    machine.run("useradd", "--create-home", "reader")
    machine.write("/README.md", (DOCS.parent / "README.md").read_text())
    machine.write("/readme", (DOCS.parent / "Tests/System/Docs/readme").read_text())
    scripts = ["bash /readme /README.md"]
    for page in sorted(path.name for path in DOCS.glob("*.md")):
        if blocks(page, "run") and (page != "scaling.md" or "--load-tests" in sys.argv):
            scripts.append("".join(blocks(page, "run")))
    for script in scripts:
        # The unit ends what the example leaves running.
        machine.write("/example", "set -meuo pipefail\ncd $(mktemp -d)\n" + script)
        output = machine.run("systemd-run", "--quiet", "--wait", "--pipe", "--uid=reader",
                             "-p", "KillSignal=KILL", "-p", "RuntimeMaxSec=300", "bash", "/example")
        assert "is taken" not in output, output
    assert '"action"' not in machine.run("cat", "/var/lib/hokmd/audit.log"), "an example has changed the service"
    process = machine.show("hokmd", "MainPID")["MainPID"]
    assert f"taken by hokmd (process {process}, hokmd.service)" in (text := machine.run("hokmd", fails=True)), text
    assert "hokmd.service" in (text := machine.run("runuser", "-u", "reader", "hokmd", fails=True)), text
    assert "with sudo" in (text := machine.run("runuser", "-u", "reader", "hokmd", "invite", fails=True)), text
    say("the manual's examples run beside the service")


def scale(machine):
    process = machine.show("hokmd", "MainPID")
    assert not launched(machine)
    follow(machine, "scaling.md", "act")
    until("the policy's minimum", machine, lambda: len(launched(machine)) == 2)
    assert "auto-3" not in machine.log("hokmd")
    assert machine.show("hokmd", "MainPID") == process


def join(first, second):
    line = follow(first, "clusters.md", "invite").splitlines()[-1]
    assert line.startswith(f"sudo hokmd join {FIRST}:7946 ") and line.endswith(" --mode all"), line
    line += " --mode server"
    assert "accepted" not in (text := first.run("hokmd", "keys", "list")), text
    assert "on the new machine" in (text := first.run("sh", "-c", line, fails=True)), text
    began = time.monotonic()
    text = second.run("sh", "-c", line)
    say(f"{text.strip()}: {time.monotonic() - began:.1f} s")
    assert "used by second" in (text := second.run("sh", "-c", f"{line} --force", fails=True)), text
    assert "invitation used" in first.run("cat", "/var/lib/hokmd/audit.log")
    until("the new machine reaches launched servers", second, lambda: len(launched(second)) >= 2)
    assert "127.0.0.1" not in (text := "".join(re.findall(r".* ready .*", second.run("hokmd", "members")))), text


def certificate(address, trust):
    with trust.wrap_socket(socket.create_connection((address, 443), PATIENCE), server_hostname=DOMAIN) as stream:
        return stream.getpeercert()["serialNumber"]


def check_redirect(address):
    connection = http.client.HTTPConnection(address, timeout=PATIENCE)
    connection.request("GET", "/?room=A", headers={"Host": DOMAIN})
    answer = connection.getresponse()
    assert (answer.status, answer.getheader("Location")) == (308, f"https://{DOMAIN}/?room=A")


def secure(first, second, authority):
    """The authority always asks the balancer that has not made the order. The second order replaces a followed
    certificate by an own one."""
    for machine in (first, second):
        machine.write("/etc/letsencrypt/cli.ini", f"server = {authority.url}\nno-verify-ssl = true\n"
                      "agree-tos = true\nregister-unsafely-without-email = true\n")
        machine.run("tee", "-a", "/etc/hosts", text=f"{FIRST} {DOMAIN}\n{SECOND} {DOMAIN}\n")
    authority.resolve_to(BRIDGE)
    assert "got no certificate" in (text := follow(first, "installing.md", "https", fails=True)), text
    first.run("curl", "-fsSL", "http://127.0.0.1/")
    for machine, address, other in ((first, FIRST, SECOND), (second, SECOND, FIRST)):
        for balancer in (first, second):
            balancer.run("curl", "--retry", "60", "--retry-all-errors", "--retry-delay", "1", "-fs", READY)
        authority.resolve_to(other)
        assert f"https://{DOMAIN}/" in follow(machine, "installing.md", "https")
        check_redirect(address)
        serial = certificate(address, authority.trust())
        if machine is first:
            wait("the other balancer has it", lambda serial=serial: certificate(SECOND, authority.trust()) == serial,
                 tolerated=(OSError,))
        assert machine.run("cat", "/proc/sys/net/ipv4/ip_unprivileged_port_start") == "1024\n"
        machine.run("runuser", "-u", "hokmd", "--", "hokmd", "check", "--config", "/etc/hokmd/hokmd.yaml")


async def renew(machine, address, trust):
    """A player plays through a renewal and a reload, which is a handover for a balancer."""
    player = await Player(f"wss://{address}/v1/play", pause=0.07, ssl=trust, server_hostname=DOMAIN).connect()
    await player.begin(target=3, turn_seconds=0)
    await player.play(until=1)
    before = certificate(address, trust)
    await asyncio.to_thread(machine.run, "certbot", "renew", "--force-renewal", "--no-random-sleep-on-renew")
    wait("the new certificate", lambda: certificate(address, trust) != before, pause=0.3)
    main = ("systemctl", "show", "--property", "MainPID", "hokmd")
    process = machine.run(*main)
    machine.run("systemctl", "reload", "hokmd")
    if machine.run(*main) != process:
        assert (await player.move())["resumed"]
    await player.play(until=3)
    await player.socket.close()
    check_redirect(address)
    say(f"{address} has renewed its certificate, and the match continues")


def lose_permission(machine):
    command = ("hokmd", "check", "--config", "/etc/hokmd/hokmd.yaml")
    assert "may control" in machine.run(*command)
    machine.run("dpkg", "--remove", "polkitd")
    text = machine.run(*command, fails=True)
    assert re.search("hokmd: provisioner: .*Access denied.*needs polkitd", text), text


def main():
    make_bridge()
    with contextlib.ExitStack() as stack:
        first = boot(stack, sys.argv[1], "first", FIRST, sys.argv[3])
        second = boot(stack, sys.argv[2], "second", SECOND, sys.argv[3])
        follow(first, "../README.md", "install")
        follow(second, "installing.md", "install")
        assert "<html" in second.run("curl", "-fsS", f"http://{FIRST}:8080/")
        examples(first)

        first.configure(capacity=CAPACITY, bot_think=0)
        first.run("systemctl", "restart", "hokmd")
        scale(first)
        flags = ["--think", "500ms..1500ms", "--max-closed", "100000"]
        with Players(f"{first.root}/usr/bin/hokmd", f"ws://{FIRST}:8080", PLAYERS, flags) as players:
            until("all players sit", first, lambda: status(first)["players"] == PLAYERS)
            until("the load causes a launch", first, lambda: len(launched(first)) > 2)
            join(first, second)
            until("all players are back", first, lambda: status(first)["players"] == PLAYERS)
            report = players.finish()
        assert report["ended_rooms"] == report["lost_moves"] == report["new_deals"] == 0, report
        say(summary(report))

        second.configure(mode="balancer")
        follow(second, "networks.md", "low-ports")
        authority = stack.enter_context(Authority(BRIDGE))
        trust = authority.trust()
        secure(first, second, authority)
        for machine, address, other in ((first, FIRST, SECOND), (second, SECOND, FIRST)):
            authority.resolve_to(other)
            asyncio.run(renew(machine, address, trust))
        lose_permission(first)
        second.run("dpkg", "--purge", "hokmd")
        assert not (left := second.run("find", "/etc", "-name", "*hokmd*")), f"a purge leaves {left}"


main()
