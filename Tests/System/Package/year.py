"""Lives through a cluster's first year on booted Debians, with the shipped firewall rules and the manual's commands.

    unshare --net Tests/System/Package/year.py ROOT HOKMD.deb [EARLIER.deb]

A site orders matches all the time, and must get exactly one result of each. Refereed players sit through each step.
After each step, no alarm may stand. With the package of the release before, the cluster begins on that release, loses
each machine in turn, renames one, and uses HTTPS at the end.
"""

import contextlib
import itertools
import json
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[3] / folder) for folder in ("Tests/System", "Tests/System/BadDays")]
import mistakes
from authority import Authority
from hosts import TOKEN, Host
from matches import ORDER, Matches
from network import BRIDGE, DOMAIN, launched, make_bridge, until
from support.load import Players, summary
from support.tokens import Signer
from support.webhook import Site, make_webhook_secret

BACKUP = "hokmd.backup"
# In seconds. A stored room may wait 150 s for a machine that is gone.
MATCH_TIME_MAX = 300


def say(text: str) -> None:
    print(f"year: {text}", flush=True)


class Year:
    def __init__(self, cleanup: contextlib.ExitStack, template: str, package: str) -> None:
        self.cleanup, self.template, self.package = cleanup, template, package
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        subprocess.run(["dpkg-deb", "--extract", package, self.folder], check=True)
        self.site, self.signer = cleanup.enter_context(Site(BRIDGE)), Signer("HS256")
        cleanup.callback(self.site.shutdown)
        make_webhook_secret(self.folder)
        self.hosts: list[Host] = []
        self.backups: dict[str, bytes] = {}
        self.matches = Matches(self, self.hosts, at_once=4, patience=MATCH_TIME_MAX)
        self._numbers = itertools.count(1)

    def new_host(self, address: str, earlier: str | None = None) -> Host:
        host = Host(self.cleanup, self.template, f"m{next(self._numbers)}", address, self.package)
        if earlier:
            (host.root / "earlier.deb").write_bytes(Path(earlier).read_bytes())
            host.run("apt-get", "install", "/earlier.deb")
        else:
            host.follow("installing.md", "install")
        return host

    def connect_to_site(self, host: Host) -> None:
        secrets = {"auth-keys-file": json.dumps({"keys": [self.signer.jwk()]}), "admin-token-file": TOKEN,
                   "webhook-secret-file": (self.folder / "webhook.secret").read_text()}
        for option, text in secrets.items():
            host.add_secret(f"/etc/hokmd/{option}", text)
        host.machine.configure(**{option: f"/etc/hokmd/{option}" for option in secrets}, auth="optional",
                               bot_think="5ms..20ms", webhook_url=f"http://{BRIDGE}:{self.site.server_port}/")
        host.run("systemctl", "restart", "hokmd")

    def copy_admin_token(self, host: Host) -> None:
        """The cluster gives a new machine all other options of the site."""
        host.add_secret("/etc/hokmd/admin-token-file", TOKEN)
        host.machine.configure(admin_token_file="/etc/hokmd/admin-token-file")
        host.run("systemctl", "restart", "hokmd")

    def join(self, host: Host, *flags: str, fails: bool = False) -> str:
        line = self.hosts[0].follow("clusters.md", "invite").splitlines()[-1]
        return str(host.run("sh", "-c", " ".join([line, "--mode all", *flags]), fails=fails))

    def expect_all_well(self) -> None:
        def is_well(host: Host) -> bool:
            status = host.get("/v1/status") or {"ready": False}
            return bool(
                status["ready"] and status["storage"] and all(alarm["severity"] == "info" for alarm in status["alarms"])
                and {each.name for each in self.hosts} == set(status["storage"]["keepers"])
                and (len(self.hosts) < 3 or {each.name for each in self.hosts} == set(status["view"]["voters"])))
        for host in self.hosts:
            until(f"{host.name} has no alarm", host.machine, lambda host=host: is_well(host))

    @contextlib.contextmanager
    def step(self, what: str, seat_at: Host | None = None) -> Iterator[None]:
        """The site orders matches meanwhile. The refereed players of `seat_at` must lose nothing."""
        began, is_over = time.monotonic(), threading.Event()

        def order() -> None:
            while not is_over.wait(0.3):
                if len(self.matches.plays) - sum(play.done() for play in self.matches.plays) < 4:
                    self.matches.play([f"match-{len(self.matches.plays)}"])
        with contextlib.ExitStack() as stack:
            if seat_at:
                players = stack.enter_context(Players(
                    str(self.folder / "usr/bin/hokmd"), f"ws://{seat_at.host}:8080", 12, ["--max-closed", "1000"]))
                until("the players sit", seat_at.machine, lambda: seat_at.get("/v1/status")["connections"] >= 12)
            (ordering := threading.Thread(target=order)).start()
            stack.callback(ordering.join)
            stack.callback(is_over.set)
            yield
            self.expect_all_well()
            report = players.finish() if seat_at else None
        assert not report or report["ended_rooms"] == report["lost_moves"] == report["new_deals"] == 0, report
        self.matches.expect_one_result_each(beside_guests=True)
        say(f"{what}: {time.monotonic() - began:.0f} s, {len(self.matches.seen)} results so far"
            + (f"; {summary(report)}" if report else ""))

    def found(self, earlier: str | None) -> None:
        first = self.new_host("10.77.0.2", earlier)
        self.connect_to_site(first)
        if not earlier:
            mistakes.move_the_state(first)
            mistakes.expose_the_token(first, "/etc/hokmd/admin-token-file")
            mistakes.check_without_sudo(first)
            mistakes.reload_too_much(first)
            mistakes.start_before_the_address(first)
        self.hosts.append(first)
        image_key = first.run("cat", "/var/lib/hokmd/development.key").split()[-1]
        for address in "10.77.0.3", "10.77.0.4":
            host = self.new_host(address, earlier)
            if earlier:
                self.connect_to_site(host)
            text = self.join(host)
            if not earlier:
                assert "admin-token-file" in text.partition("copy these")[2], text
                self.copy_admin_token(host)
            self.hosts.append(host)
        assert earlier or image_key not in first.run("cat", "/var/lib/hokmd/cluster.key"), "a clone has the key"

    def upgrade(self) -> None:
        """dpkg gets no answer to a question."""
        for host in self.hosts:
            host.follow("installing.md", "install")
            until("the node is back", host.machine, host.is_ready)

    def edit_policy(self, host: Host, servers: int) -> None:
        """An edit must not undo that of another machine, so it begins with the cluster's policy."""
        host.follow("scaling.md", "copy")
        # A machine gets several servers only if each has a part of its seats.
        host.run("sed", "-i", "-E", "-e", f"s/\\b(min|max): [0-9]+/\\1: {servers}/g",
                 "-e", "s/playersPerInstance: auto/playersPerInstance: 1000/", "/etc/hokmd/policy.yaml")

        def is_in_force(node: Host) -> bool:
            latest = node.get("/v1/config")["changes"][0]
            return latest["node"] == host.name and "policy:limits.min" in latest["settings"]
        for each in self.hosts:
            until(f"the edit on {host.name} is in force", each.machine, lambda each=each: is_in_force(each))
        self.expect_servers(servers)

    def expect_servers(self, count: int) -> None:
        machine = self.hosts[-1].machine
        until(f"{count} launched servers", machine, lambda: len(launched(machine)) == count)

    def back_up(self, host: Host) -> None:
        host.follow("operating.md", "backup")
        self.backups[host.name] = (host.root / BACKUP).read_bytes()

    def enable_backups(self, host: Host) -> None:
        host.follow("operating.md", "timer")
        assert "hokmd-backup.service" in host.run("systemctl", "list-timers")
        folder = "/var/backups/hokmd"
        host.run("mkdir", "-p", folder)
        host.run("touch", "--date=16 days ago", f"{folder}/old-2020-01-01T030000Z.backup")
        host.run("systemctl", "start", "hokmd-backup.service")
        (name,) = host.run("ls", folder).split()
        assert "is whole" in host.run("hokmd", "verify", f"{folder}/{name}")

    def link_configuration(self, host: Host) -> None:
        host.run("sh", "-c", "mv /etc/hokmd/hokmd.yaml /srv && ln -s /srv/hokmd.yaml /etc/hokmd")

    def restore(self, lost: Host, block: str = "restore") -> str:
        """The new machine has the address of the lost one, and another host name."""
        host = self.new_host(lost.host)
        (host.root / BACKUP).write_bytes(self.backups[lost.name])
        text = host.follow("troubleshooting.md" if block == "found" else "operating.md", block)
        host.name = lost.name
        self.hosts.append(host)
        return text

    def lose(self, host: Host) -> None:
        self.hosts.remove(host)
        host.lose()

    def remove(self, host: Host) -> None:
        self.hosts.remove(host)
        host.follow("clusters.md", "leave")
        assert host.machine.show("hokmd", "ActiveState", "UnitFileState") == {
            "ActiveState": "inactive", "UnitFileState": "disabled"}

    def lose_all(self, authority: Authority | None) -> None:
        saved = self.hosts[0]
        if authority:
            authority.resolve_to(saved.host)
            saved.machine.write("/etc/letsencrypt/cli.ini", f"server = {authority.url}\nno-verify-ssl = true\n"
                                "agree-tos = true\nregister-unsafely-without-email = true\n")
            assert "the test has succeeded" in saved.run("hokmd", "https", DOMAIN, "--", "--dry-run")
            assert not (saved.root / "etc/hokmd/https.pem").exists()
            saved.follow("installing.md", "https")
            self.expect_all_well()
        assert saved.request("/v1/matches/open", ORDER, "PUT")[0] == 201
        self.back_up(saved)
        lost = list(self.hosts)
        for host in lost:
            self.lose(host)
        text = self.restore(saved, "found")
        assert "\nopen\t" in text, text
        (founder,) = self.hosts
        assert founder.request("/v1/matches/open", ORDER, "PUT")[0] == 409
        assert all(founder.get(f"/v1/matches/{match}")["state"] == "ended" for match in self.matches.seen)
        assert "whole" in founder.run("hokmd", "audit", "verify", "/var/lib/hokmd/audit.log")
        text = founder.run("hokmd", "leave", fails=True)
        assert "no other machine has" in text, text
        if authority:
            authority.trust().wrap_socket(socket.create_connection((saved.host, 443)), server_hostname=DOMAIN).close()
            founder.run("certbot", "renew", "--force-renewal", "--no-random-sleep-on-renew")
            assert "has rejoined" in self.restore(lost[1])
        self.expect_all_well()
        self.matches.expect_one_result_each(beside_guests=True)
        say("all machines were lost, and one backup has all results")

    def run(self, earlier: str | None) -> None:
        self.found(earlier)
        first, second, third = self.hosts
        if earlier:
            with self.step("an upgrade"):
                self.upgrade()
        with self.step("scaling on, and the policy edited on each machine", seat_at=third):
            for host in self.hosts:
                host.follow("scaling.md", "act")
            for host, servers in (first, 3), (second, 1), (third, 2):
                self.edit_policy(host, servers)
                self.back_up(host)
            self.enable_backups(second)
            self.link_configuration(first)
            self.back_up(first)
            ports = re.findall(r"auto-\d+ +alive +ready .*?:(\d+) +\S+:(\d+)", first.run("hokmd", "members"))
            assert ports and all(7700 <= int(port) <= 7799 for pair in ports for port in pair), ports
        for host in [first, second, third] if earlier else [first]:
            with self.step(f"{host.name} lost and restored", seat_at=next(h for h in self.hosts if h is not host)):
                self.lose(host)
                self.expect_servers(2)
                text = self.restore(host)
                assert f"{host.name} has rejoined" in text, text
                self.expect_servers(2)
        if earlier:
            with self.step("a machine renamed", seat_at=self.hosts[0]):
                self.remove(host := self.hosts[1])
                # To the cluster this is a new node with another policy, so it does not serve.
                text = self.join(host, "--name", "renamed", fails=True)
                assert "is not ready" in text and "hokmd config pull" in text, text
                host.name = "renamed"
                self.hosts.append(host)
                until("the node reports its policy file", host.machine,
                      lambda: "has joined with other values" in host.run("hokmd", "status"))
                host.follow("scaling.md", "copy")
        with self.step("a machine removed", seat_at=self.hosts[0]):
            self.remove(self.hosts[-1])
        self.lose_all(self.cleanup.enter_context(Authority(BRIDGE)) if earlier else None)
        # This is faster than a shutdown.
        for host in list(self.hosts):
            self.lose(host)


def main() -> None:
    make_bridge()
    with contextlib.ExitStack() as cleanup:
        Year(cleanup, *sys.argv[1:3]).run(sys.argv[3] if sys.argv[3:] else None)


main()
