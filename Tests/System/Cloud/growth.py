"""Follows scaling.md from three machines to a cluster that grows and shrinks in both tiers, over HTTPS.

A launched server and a launched balancer lose power on the way. The scaler keeps an unreachable server for eleven
minutes, which decides how long this takes. Meanwhile a copy from a backup runs with the same cloud and name server.
"""

import re
import statistics
import sys

from browsers import Browsers
from datacentre import Datacentre, entry
from network import DOMAIN, status, until
from production import CONNECTIONS, TIME_TO_LIVE, Production, logged_at, say
from support.load import Players, summary

RAMP, BURST = 60, 44
FIXED = {"203.0.113.1", "203.0.113.2"}


class Growth(Production):
    def report_start_times(self):
        """The boot lasts from the provider's answer until cloud-init runs its commands."""
        times = []
        for name in self.ready("server") | self.ready("balancer"):
            if name in self.cloud.machines:
                machine = self.cloud.machines[name].result()
                decided = min(filter(None, (logged_at(each, "hokmd", f"launch:{name} ") for each in self.fixed)))
                booted = logged_at(machine, "cloud-final", "Starting")
                # On Debian 13, the commands run in the unit cloud-init-main.
                joined = logged_at(machine, "cloud-*", "has joined")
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

    def run(self):
        self.join()
        self.secure()
        self.give_secrets()
        self.set_policy()
        self.let_the_scalers_act()
        self.expect(2, 2)
        self.play()
        self.expect(2, 2)
        assert entry() == FIXED
        until("no machine is left", self.first, lambda: not self.cloud.rented(), 700)
        say(f"all {len(self.cloud.machines)} launched machines are deleted")
        self.check_copy()


with Datacentre(*sys.argv[1:4]) as place:
    # The players must not wait for minutes. first_day.py has the cloud's real times.
    Growth(place, speed=10).run()
