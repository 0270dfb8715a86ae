"""A single node with a site, through a restart and with PostgreSQL. Each check starts a node of its own."""

import asyncio
import sys

from cluster import Cluster, wait
from selenium.webdriver import Chrome
from support.paths import ROOT
from tab import Tab

sys.path.append(str(ROOT / "Tests" / "System" / "BadDays"))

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
            tab.shows("#storage", rf"127.0.0.1:{database.port}/site Connected nodes 1 of 1 .* a commit, p99 [\d.]+ ms")
            database.crash()
            tab.shows("#storage", "Connected nodes 0 of 1")
            tab.shows("main", "a1 cannot use PostgreSQL: Connection refused")
            tab.shot("postgresql")
            tab.check_fit()
            tab.check_access()


CHECKS = [a_single_node_is_green_and_shows_its_downtime_deliveries_and_reports,
          a_fresh_node_lacks_nothing_and_offers_only_the_seats_that_it_can_connect,
          postgresql_shows_its_connection_its_commits_and_its_failure]
