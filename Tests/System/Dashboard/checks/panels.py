"""What the panels show of a working cluster with eight players and eight days of history."""

import threading
from typing import Any

from cluster import PATIENCE, Cluster, wait
from proxy import Proxy
from samples import replace, with_backtest
from selenium.webdriver import Chrome
from tab import Tab


def outline(tab: Tab, line: str) -> str:
    return tab.run("return document.querySelector(arguments[0])?.getAttribute('d') ?? ''", f"#plot path.{line}")


def the_overview_shows_the_cluster_and_its_past(cluster: Cluster, driver: Chrome) -> None:
    with Tab(driver, cluster.entry.url) as tab:
        tab.shows("#players-number", r"Players 8 of \d+0 seats \d % full")
        tab.shows("#rooms-number", "each has a copy")
        tab.shows("#cost-number", r"€\d+\.\d\d of €32 €\d+\.\d\d expected")
        tab.shows("#headline", r"on all \d nodes")
        tab.shows("#nodes", r"Node Zone State Players, of 150 .* s1 b ready\D+\d \d \d+ % \d+ MiB .* sc1 a ready acts")
        tab.shows("#players", r"Median stay \d+ min .* 1 / 7 days \d+ % / \d+ %")
        tab.shows("#matches", r"Started [\d,]+ Completed [\d,]+ Abandoned \d+")
        tab.shows("#storage", r"Stored rooms [1-9] Size [\d,.]+ KB Write latency")
        tab.shows("#availability", r"of \d+ days below 99.9 % Today .*\d %.* All \d+ days 99\.\d+ %, [\d,]+ missed")
        tab.has("#availability .met")
        tab.shows("#totals", r"Revenue from 1,000 matches €6.50 .* €14.40 a day Suggestions begin on \d")
        tab.shows("#events", r"Drained b2 by ops .* \d+ (scalings|events) since")
        for mark in ("#scaling-lane .up", "#scaling-lane .down", "#failure-lane .fail", "#deploy-lane rect", "#operator-lane .op"):
            tab.has(mark)
        tab.click("#fold")
        wait("the list unfolds", lambda: tab.count("#events :is(.up, .down)") > 10)


def a_reload_keeps_the_history_and_the_view(cluster: Cluster, driver: Chrome) -> None:
    with Tab(driver, cluster.entry.url) as tab:
        for control in (".range [value='7d']", ".filters [value=failure]", "#nodes [value=s1]"):
            tab.click(control)
        driver.refresh()
        tab.has(".range [value='7d'][aria-pressed=true]")
        wait("the chart has a week", lambda: outline(tab, "players").count("L") > 600)
        tab.shows("#events", "failed with 29 rooms")
        assert tab.count(".events .icon:not(.fail)") == 0
        tab.has(".details path.players[d^=M]")


def policies_and_decisions_can_be_compared(cluster: Cluster, driver: Chrome) -> None:
    # From the sources, which also shows that they work as separate modules.
    with Proxy(cluster.entry.address("admin"), with_backtest, serves_sources=True) as proxy, Tab(driver, proxy.url) as tab:
        tab.shows("#suggestion", "target would have cost 20 % less last week, €120.00 instead of €150.00.* 1 % off")
        tab.click("#suggestion a")
        tab.shows("#policies", "€150.00 .* in force target €120.00 −20 % 0 min 5 % 186 28 Switch")
        tab.click("#policies [value='buffer:10']")
        tab.shows(".legend", r"10 % free \(backtest\)")
        assert outline(tab, "backtest")
        wait("each day has a bar", lambda: tab.count("#days .up") >= 8)
        tab.shows("#decisions", r"\d+ → \d+ buffer .* (ready|gone) after")
        tab.click("#decisions td button")
        tab.shows("#evidence", r"Evidence at .* players \d")
        tab.click("#older")
        tab.lacks("#evidence")
        tab.shows("#decisions", r"\d+ → \d+")
        tab.click("#newest")
        tab.has("#evidence")


def loading_names_the_node_and_gaps_stay_gaps(cluster: Cluster, driver: Chrome) -> None:
    released = threading.Event()

    def change(path: str, answer: Any) -> Any:
        released.wait(PATIENCE)
        if path == "/v1/history" and answer.get("range") == "24h":
            replace(answer, players=[None] * 100 + [500] * 100 + [None] * 100 + [500] * 420)
        if path == "/v1/status":
            replace(answer, alarms=[{"name": "note", "severity": "info", "summary": "only a note"}])
        return answer

    with Proxy(cluster.entry.address("admin"), change) as proxy, Tab(driver, proxy.url) as tab:
        tab.shows(".figures", "Players – Waiting for a seat –")
        tab.skip(2)
        tab.shows("#headline", "Waiting for 127.0.0.1")
        released.set()
        wait("the line starts at the axis and has one gap",
             lambda: (line := outline(tab, "players")).startswith("M64,") and line.count("M") == 2)
        tab.shows("main", "Everything works .* Info Only a note")


def losses_and_what_really_decides_are_named(cluster: Cluster, driver: Chrome) -> None:
    def change(path: str, answer: Any) -> Any:
        if path == "/v1/status":
            replace(answer, players=0, connections=0, rooms=answer["rooms"] | {"total": 0}, scaler_mode="dry-run",
                    policy_fallback="target", policy_fallback_reason="the forecast has too little history",
                    seats_per_server=20, seats_reason="its capacity is 40")
            replace(answer["storage"], write_p99_seconds=0.003)
            replace(answer["matches_today"], completed=0, lost=80, ended=119)
            replace(answer["availability_today"], requests_in_time=99_899, requests_missed=101)
        if path == "/v1/members":
            for member in answer["members"]:
                replace(member, players=member["players"] or "10.77.0.1:33565")
        if path == "/v1/history" and "totals" in answer:
            replace(answer["totals"], rooms_moved=7, rooms_move_failed=80, rooms_restored=12, rooms_dealt_anew=5)
        if path == "/v1/costs" and "days" in answer:
            replace(answer, revenue_field="fee", revenue_week=1250.5, results={"completed": 2000})
        return answer

    with Proxy(cluster.entry.address("admin"), change) as proxy, Tab(driver, proxy.url) as tab:
        tab.shows("#empty", rf"Players connect to {cluster.entry.address('players')} \(b1\)\.$")
        tab.shows("#totals", "Revenue in 7 days €1,250.50, 2,000 completed matches")
        tab.shows("#matches-number", "0 of 119 today; 80 lost")
        tab.shows("#moves", "Rooms lost 80 Moved without a loss 8 % Restored from a disk 12 Of these, dealt again 5")
        tab.shows("#storage", "Write latency, p99 3(.0)? ms")
        tab.shows("#availability .warn", "99.89 %, 101 missed")
        tab.has("#availability .below:last-child")
        tab.click("nav a[href^='#scaling']")
        tab.shows("#headline", "Policy target decides in place of buffer, because the forecast has too .* dry run")
        tab.shows("#headline", "20 seats per server: its capacity is 40")


CHECKS = [the_overview_shows_the_cluster_and_its_past, losses_and_what_really_decides_are_named,
          a_reload_keeps_the_history_and_the_view,
          policies_and_decisions_can_be_compared, loading_names_the_node_and_gaps_stay_gaps]
