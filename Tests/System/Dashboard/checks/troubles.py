"""Nodes fail while the page is open. Each check gets a cluster without nodes."""

import signal

from cluster import Cluster, wait
from selenium.webdriver import Chrome
from tab import Tab


def a_node_fails_and_then_the_one_that_serves_the_page(cluster: Cluster, driver: Chrome) -> None:
    cluster.start("b1 s1 s2", "--bootstrap-expect", "3")
    wait("all three vote", lambda: len((cluster.status()["view"] or {}).get("voters", [])) == 3)
    with Tab(driver, cluster.entry.url) as tab:
        tab.shows("h1", "Everything works")
        tab.shows("#empty", f"Players connect to {cluster.entry.address('players')}")
        tab.shows("#no-scaler", "No scaler runs in this cluster")
        tab.has(".range [value=live][aria-pressed=true]")
        cluster.nodes["s2"].kill()
        tab.shows("h1", "Needs attention")
        tab.shows("#alarms", r"Warning .*s2.* since .*\d\d:\d\d.* node_failed")
        tab.shows("#nodes tbody", "^1 node does not answer s2 c no answer")
        tab.click("#nodes [value=s2]")
        tab.click("#forget")
        tab.fill("by", "ops")
        tab.fill("typed", "s")
        tab.has("#confirm:disabled")
        tab.fill("typed", "s2")
        tab.confirm()
        tab.lacks("#nodes [value=s2]")
        tab.shows("h1", "Everything works")

        cluster.entry.kill()
        tab.skip(10)
        tab.shows("#old", r"b1 has not answered for .* from \d\d:\d\d:\d\d. Try another node: s1")
        tab.shows(".stale #servers-number", "Servers 1")
        tab.has("#announce:disabled")
        tab.check_access()
        tab.has(f"#old a[href='//{cluster.nodes['s1'].address('admin')}/']")


def without_a_majority_the_page_names_the_missing_voters(cluster: Cluster, driver: Chrome) -> None:
    cluster.generate_history("sc1", days=1)
    cluster.start("b1 s1 s2 s3 sc1")
    wait("all five vote", lambda: len(cluster.status()["view"]["voters"]) == 5)
    cluster.wait_for_scaler()
    with Tab(driver, cluster.entry.url + "/#overview?node=s1") as tab:
        tab.has("#drain:enabled")
        tab.shows("#players", r"last 24 h Peak \d")
        # All stop before any connection closes. Otherwise the others could vote the first one out.
        for how in (signal.SIGSTOP, signal.SIGKILL):
            for name in ("s2", "s3", "sc1"):
                cluster.send_signal(name, how)
        tab.shows("#headline", "Players are affected .* 2 of 5 voters reachable")
        tab.shows("#alarms", "Critical .*s2.*s3.*sc1.* Announcements also work.* no_quorum")
        tab.shows(".details", "not possible without a majority")
        tab.has("#drain:disabled")
        tab.click("#nodes [value=s2]")
        tab.has("#forget:disabled[title*=majority]")
        tab.has("#announce:enabled")
        tab.shows("#no-scaler", "The chart continues with what b1 measured itself")
        tab.click("nav [href='#scaling']")
        tab.has("#switch:disabled[title*=majority]")
        wait("the node's cache has expired", lambda: all("error" in cluster.entry.ask(path)
                                                         for path in ("/v1/costs", "/v1/history?range=7d")))
        driver.refresh()
        tab.shows("#no-scaler", "the last hour that b1 measured itself")
        tab.shows("#costs", "The costs are missing")
        tab.has("#plot path.players[d^=M]")


def a_failure_leads_to_the_story_of_its_rooms(cluster: Cluster, driver: Chrome) -> None:
    cluster.start("b1 s1 s2 s3 sc1")
    wait("all five vote", lambda: len(cluster.status()["view"]["voters"]) == 5)
    cluster.wait_for_scaler()
    cluster.play(4)
    wait("four players sit", lambda: cluster.status()["players"] == 4)
    owner = wait("the room is listed", lambda: cluster.entry.get("/v1/rooms?forward=true")["elsewhere"])[0]
    code = owner["listed"][0]["room"]
    cluster.send_signal(owner["node"], signal.SIGSTOP)
    with Tab(driver, cluster.entry.url) as tab:
        tab.click("#events button.rooms")
        tab.click(f"dialog button[value='{code}']")
        tab.shows("dialog", f"Room {code} It runs on s.* Server side. Its server {owner['node']} failed")
        tab.check_fit()
        tab.shot("room-story")
        tab.click("#cancel")
        for text, answer in (("none", "there is no room or match none"), (code.lower(), "The session of seat 3 began")):
            tab.click("#find-room")
            tab.fill("code", text)
            tab.click("#confirm")
            tab.shows("dialog", answer)
            tab.click("#cancel")


CHECKS = [a_failure_leads_to_the_story_of_its_rooms, a_node_fails_and_then_the_one_that_serves_the_page,
          without_a_majority_the_page_names_the_missing_voters]
