"""A single node with a site, through a restart and with PostgreSQL. Each check starts a node of its own."""

import asyncio
import contextlib
import select
import socket
import socketserver
import sys
import threading
from typing import Any

from cluster import Cluster, wait
from selenium.webdriver import Chrome
from support.paths import ROOT
from tab import Tab

sys.path.append(str(ROOT / "Tests" / "System" / "BadDays"))

from access import as_nobody, command
from databases import run_one
from rooms import connect, open_rooms
from world import SiteNode, new_world


async def report_and_stop(node: SiteNode) -> None:
    async with connect(node) as host, connect(node) as guest:
        table = await host.ask("create", name="Ana", options={"hosted": True})
        await guest.expect("joined", "join", room=table["room"], name="Bijan")
        await guest.expect("ok", "report", seat=table["seat"])
        wait("the report is counted", lambda: node.get("/v1/history?range=live")["totals"]["names_reported"])
        node.stop()


def a_single_node_is_green_and_shows_its_downtime_deliveries_and_reports(_: Cluster, driver: Chrome) -> None:
    with new_world() as world:
        node = world.node()
        node.shift_clock(0)
        open_rooms(node.run(), 1)
        asyncio.run(report_and_stop(node))
        node.shift_clock(135)
        node.run()
        world.site.answer_all(500)
        node.finish("owed", 2)
        open_rooms(node, 1)
        with Tab(driver, f"http://{node.admin_address}") as tab:
            tab.shows("h1", "Everything works")
            tab.shows("#answer-number", "p99")
            tab.shows("#rooms-number", "every move is on disk")
            tab.shows("#events", "a1 restarted, and was down for 2m")
            tab.shows("#availability", r"Today \d[\d.]* %, down for 2 min")
            tab.shows("#moves", "Longest pause of a room .* Down for all players 2 min")
            tab.shows("#deliveries", "Sent by a1 .* Waiting events 2 .* the site answered 500")
            tab.shows("#reports", "Names reported 1")
            tab.shot("single-node")
            tab.check_fit()
            tab.check_access()


def a_fresh_node_lacks_nothing_and_offers_only_the_seats_that_it_can_connect(_: Cluster, driver: Chrome) -> None:
    with new_world() as world:
        node = world.node({"dry-run": "true", "connections-max": "2000"}).run()
        with Tab(driver, f"http://{node.admin_address}") as tab:
            tab.shows("#players-number", "of 2,000 seats")
            tab.shows("#nodes", "Players, of 2,000")
            tab.shows("#servers-number", "scaler in mode dry-run")
            assert "wanted" not in tab.text("#servers-number")
            tab.has("#plot .now")
            assert tab.run("""const plot = document.querySelector("#plot").getBoundingClientRect();
                return [...document.querySelectorAll("#plot text")]
                    .every((label) => label.getBoundingClientRect().top >= plot.top - 2)""")
            tab.shot("fresh-node")


def postgresql_shows_its_connection_its_commits_and_its_failure(_: Cluster, driver: Chrome) -> None:
    with new_world() as world:
        database, node = run_one(world)
        with Tab(driver, f"http://{node.admin_address}") as tab:
            tab.has("#storage")
            open_rooms(node, 1)
            tab.shows("#storage",
                      rf"127.0.0.1:{database.port}/site Connected nodes 1 of 1 .* Commit latency, p99 [\d.]+ ms")
            database.crash()
            tab.shows("#storage", "Connected nodes 0 of 1")
            tab.shows("main", "a1 cannot use PostgreSQL: Connection refused")
            tab.shot("postgresql")
            tab.check_fit()
            tab.check_access()


class Tunnel(socketserver.ThreadingTCPServer):
    """Forwards connections to a node's admin port as another user, as `ssh -L` does."""

    daemon_threads = True
    opening = threading.Lock()

    def __init__(self, node: SiteNode) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.node = node
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: Any, _: object) -> None:
        with self.opening, as_nobody():
            port = socket.socket()
        with port, contextlib.suppress(ConnectionError):
            port.connect(("127.0.0.1", self.node.ports["admin"]))
            while data := (source := select.select([request, port], [], [])[0][0]).recv(65536):
                (port if source is request else request).sendall(data)


def a_user_behind_a_tunnel_looks_at_once_and_acts_with_a_token(_: Cluster, driver: Chrome) -> None:
    with new_world() as world:
        node = world.node().run()
        tunnel = world.cleanup.enter_context(Tunnel(node))
        world.cleanup.callback(tunnel.shutdown)
        with Tab(driver, f"http://127.0.0.1:{tunnel.server_address[1]}") as tab:
            tab.shows("h1", "Everything works")
            tab.has("#announce:disabled")
            tab.click("#sign-in")
            tab.shows("dialog", "Run sudo hokmd token on the node's machine")
            tab.fill("secret", "w" * 32)
            tab.click("#confirm")
            tab.shows("dialog [role=alert]", "does not accept this token")
            tab.shot("sign-in")
            tab.fill("secret", command(node, "token").stdout.strip())
            tab.confirm()
            tab.lacks("#sign-in")
            tab.click("#announce")
            tab.fill("message", "Tea at five")
            tab.fill("by", "on-call")
            tab.confirm()
            tab.has("#done")


CHECKS = [a_user_behind_a_tunnel_looks_at_once_and_acts_with_a_token,
          a_single_node_is_green_and_shows_its_downtime_deliveries_and_reports,
          a_fresh_node_lacks_nothing_and_offers_only_the_seats_that_it_can_connect,
          postgresql_shows_its_connection_its_commits_and_its_failure]
