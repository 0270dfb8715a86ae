"""Follows scaling.md from three machines to a cluster that grows and shrinks in both tiers, over HTTPS.

A launched server and a launched balancer lose power on the way. The scaler keeps an unreachable server for eleven
minutes, which decides how long this takes. Meanwhile a copy from a backup runs with the same cloud and name server.
"""

import datetime
import os
import re
import shutil
import ssl
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from authority import Authority
from browsers import Browsers
from datacentre import Datacentre, entry
from hetzner_mock import TOKEN, Hetzner
from network import BRIDGE, DOCS, DOMAIN, follow, ip, status, until
from support.load import Players, summary

# Small limits, so that a hundred players need six servers and four balancers.
CAPACITY, CONNECTIONS, RAMP, BURST, TIME_TO_LIVE = 30, 60, 60, 44, 5
FIXED = {"203.0.113.1", "203.0.113.2"}
BEGAN = time.monotonic()


def say(text):
    print(f"growth: {time.monotonic() - BEGAN:4.0f} s: {text}", flush=True)


def policy():
    """That of the manual, with short waits."""
    (text,) = re.findall(r"(?ms)^```yaml machines\n(.*?)^```$", (DOCS / "scaling.md").read_text())
    assert len(text.splitlines()) <= 15
    for old, new in (("hold: 15m", "hold: 20s"), ("balancers: {", "balancers: {hold: 20s, "),
                     ("dns:\n", f"dns:\n  ttl: {TIME_TO_LIVE}s\n"), (", m3: 203.0.113.3", "")):
        assert old in text, old
        text = text.replace(old, new)
    return text


class Cloud:
    """Boots a machine for each server of the mock."""

    def __init__(self, datacentre):
        self.datacentre, self.machines, self.ordered = datacentre, {}, {}
        self.worker = datacentre.enter_context(ThreadPoolExecutor(1))
        self.mock = datacentre.enter_context(Hetzner(BRIDGE, self.start, self.end))

    def start(self, server, user_data):
        name = server["labels"]["hokmd-name"]
        self.ordered[name] = time.time()
        self.machines[name] = self.worker.submit(self.datacentre.start, name, 100 + server["id"], user_data)

    def end(self, server):
        self.worker.submit(lambda: self.machines[server["labels"]["hokmd-name"]].result().switch_off())

    def cut_power(self, name):
        machine = self.machines[name].result()
        machine.switch_off()
        next(each for each in self.mock.servers if each["labels"]["hokmd-name"] == name)["status"] = "off"
        say(f"{name} has lost power")
        return machine


def logged_at(machine, unit, pattern):
    journal = machine.run("journalctl", "--no-pager", "--output=short-iso-precise", f"--unit={unit}")
    found = re.search(rf"(?m)^(\S+) .*{pattern}", journal)
    return found and datetime.datetime.fromisoformat(found[1]).timestamp()


class Growth:
    def __init__(self, datacentre):
        self.datacentre, self.cloud = datacentre, Cloud(datacentre)
        self.fixed = [datacentre.start(f"m{number}", number).install(datacentre.package) for number in (1, 2, 3)]
        self.first = self.fixed[0]

    def ready(self, mode):
        return {each["node"] for each in status(self.first)["nodes"]
                if mode in each["modes"] and (each["status"], each["state"]) == ("alive", "ready")}

    def expect(self, servers, balancers, seconds=300):
        until(f"{servers} servers and {balancers} balancers", self.first,
              lambda: (len(self.ready("server")), len(self.ready("balancer")), len(entry()))
              == (servers, balancers, balancers), seconds)
        say(f"{servers} servers and {balancers} balancers are ready, and the DNS has {sorted(entry())}")

    def join(self):
        self.first.add_secret("/etc/hokmd/admin.token", "token-of-the-site-and-its-operator\n")
        self.first.configure(capacity=CAPACITY, connections_max=CONNECTIONS, admin_token_file="/etc/hokmd/admin.token")
        self.first.run("systemctl", "restart", "hokmd")
        for machine, mode in zip(self.fixed[1:], ("all", "scaler"), strict=True):
            machine.configure(capacity=CAPACITY, connections_max=CONNECTIONS)
            line = follow(self.first, "clusters.md", "invite").splitlines()[-1]
            machine.run("sh", "-c", f"{line} --mode {mode}")

    def secure(self):
        """Only the first machine orders a certificate, and the authority asks the second one."""
        authority = self.datacentre.enter_context(Authority(BRIDGE))
        authority.resolve_to("203.0.113.2")
        self.first.write("/etc/letsencrypt/cli.ini", f"server = {authority.url}\nno-verify-ssl = true\n"
                         "agree-tos = true\nregister-unsafely-without-email = true\n")
        follow(self.first, "installing.md", "https")
        trust, hosts = self.datacentre.folder / "trust.pem", self.datacentre.folder / "hosts"
        trust.write_text("".join(map(ssl.DER_cert_to_PEM_cert, authority.trust().get_ca_certs(binary_form=True))))
        os.environ["SSL_CERT_FILE"] = str(trust)
        hosts.write_text(f"127.0.0.1 localhost {DOMAIN}\n")
        subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)

    def let_the_scalers_act(self):
        for machine in self.fixed:
            machine.add_secret("/etc/hokmd/cloud.env", f"HCLOUD_TOKEN={TOKEN}\nHCLOUD_ENDPOINT={self.cloud.mock.url}\n")
            machine.add_secret("/etc/hokmd/nsupdate.key", self.datacentre.key)
        # The first edit applies to all scalers, so each needs its secrets before that.
        for machine in self.fixed:
            machine.write("/etc/hokmd/policy.yaml", policy())
            follow(machine, "scaling.md", "machines")

    def report_start_times(self):
        """The boot lasts from the provider's answer until cloud-init runs its commands."""
        times = []
        for name in self.ready("server") | self.ready("balancer"):
            if name in self.cloud.machines:
                machine = self.cloud.machines[name].result()
                decided = min(filter(None, (logged_at(each, "hokmd", f"launch:{name} ") for each in self.fixed)))
                booted, joined = (logged_at(machine, "cloud-final", text) for text in ("Starting", "has joined"))
                times.append((self.cloud.ordered[name] - decided, booted - self.cloud.ordered[name], joined - booted))
        call, boot, setup = (statistics.median(column) for column in zip(*times, strict=True))
        say(f"medians of {len(times)} launches: {call:.1f} s to the provider, {boot:.1f} s of boot, "
            f"{setup:.1f} s to install and join")

    def play(self):
        browsers = Browsers(TIME_TO_LIVE)
        program, url = f"{self.first.root}/usr/bin/hokmd", f"wss://{DOMAIN}"
        flags = ["--think", "1s..2s", "--plateau", "30m", "--max-closed", "100000"]
        with Players(program, url, RAMP, [*flags, "--duration", "90s"]) as ramp:
            servers = until("a launched server has rooms", self.first, lambda: [
                each["node"] for each in status(self.first)["nodes"]
                if re.fullmatch(r"auto-\d+", each["node"]) and each["rooms"]], 180)
            self.cloud.cut_power(min(servers))
            self.expect(4, 3)
            with Players(program, url, BURST, flags) as burst:
                self.expect(6, 4)
                until("all players sit", self.first, lambda: status(self.first)["players"] == RAMP + BURST, 120)
                until("no balancer is overloaded", self.first,
                      lambda: max(browsers.open.values()) <= CONNECTIONS * 0.75, 180)
                say(f"connections: {dict(browsers.open)}")
                self.report_start_times()
                self.start_copy()
                balancer = min(self.ready("balancer") & self.cloud.machines.keys())
                until("a launched balancer has players", self.first, lambda: browsers.open[self.address(balancer)])
                cut = browsers.open[self.address(balancer)]
                address = self.cloud.cut_power(balancer).address
                until("it leaves the DNS", self.first, lambda: address not in entry())
                say("it has left the DNS")
                self.expect(6, 4)
                reports = [burst.finish()]
            self.expect(4, 3)
            reports.append(ramp.finish())
        for report in reports:
            say(summary(report))
        assert sum(report["closed_sockets"] for report in reports) <= cut, f"{cut} were on the lost balancer"

    def start_copy(self):
        """It reaches the cloud and the name server, but no node of the cluster."""
        self.first.run("hokmd", "backup", "/hokmd.backup")
        self.copy = self.datacentre.start("staging", 9).install(self.datacentre.package)
        for number in 1, 2, 3:
            for address in f"10.77.0.{number + 1}", f"203.0.113.{number}":
                ip(f"route add blackhole {address}", self.copy)
        shutil.copy(f"{self.first.root}/hokmd.backup", self.copy.root)
        assert "is a copy" in self.copy.run("hokmd", "restore", "--found", "--force", "/hokmd.backup")
        say("a copy runs")

    def check_copy(self):
        assert "restored_copy" in [alarm["name"] for alarm in status(self.copy)["alarms"]]
        assert logged_at(self.copy, "hokmd", "scaler runs")
        assert not logged_at(self.copy, "hokmd", "(publishing balancers|action=(launch|drain|terminate):)")

    def address(self, name):
        return self.cloud.machines[name].result().address

    def run(self):
        self.join()
        self.secure()
        self.let_the_scalers_act()
        self.expect(2, 2)
        self.play()
        self.expect(2, 2)
        assert entry() == FIXED
        until("no machine is left", self.first, lambda: not self.cloud.mock.running(), 700)
        say(f"all {len(self.cloud.mock.servers)} launched machines are deleted")
        self.check_copy()


with Datacentre(*sys.argv[1:4]) as place:
    Growth(place).run()
