"""Actions change the real cluster, and the audit log names their author."""

from cluster import Cluster, Node, wait
from selenium.webdriver import Chrome, Keys
from tab import Tab

from .markup import MARKUP, check_text


def expect_record(node: Node, *parts: str) -> None:
    wait(f"the audit log has {parts}", lambda: any(all(part in line for part in parts) for line in node.audit_lines()))


def an_announcement_asks_for_a_name_once(cluster: Cluster, driver: Chrome) -> None:
    with Tab(driver, cluster.entry.url) as tab:
        tab.click("#announce")
        tab.fill("message", MARKUP)
        tab.shows("dialog", "Announce to 8 players .* 484 of 512 bytes left")
        tab.has("#confirm:disabled")
        tab.fill("by", "night-shift")
        tab.fill("message", "س" * 257)
        tab.shows("dialog", "2 bytes too long")
        tab.has("#confirm:disabled")
        tab.fill("message", MARKUP)
        tab.confirm()
        tab.has("#done")
        expect_record(cluster.entry, "announce", "night-shift", "claimed")
        tab.shows("#events", r"by night-shift \(claimed\)")
        check_text(tab, "#events")
        driver.refresh()
        tab.click("#announce")
        tab.shows("dialog", "Recorded as night-shift")
        assert tab.count("dialog [name=by]") == 0


def the_policy_is_switched_and_goes_back_to_the_file(cluster: Cluster, driver: Chrome) -> None:
    scaler = cluster.nodes["sc1"]
    with Tab(driver, cluster.entry.url + "/#scaling") as tab:
        tab.click("#policies [value=target]")
        tab.click("#switch-drawn")
        tab.shows("dialog", r"Let target decide\? At the current load it needs \d+ server")
        tab.tab_to("[name=seconds]")
        tab.keys(Keys.ARROW_DOWN)
        tab.fill("by", "ops")
        tab.confirm()
        tab.shows("#headline", r"Policy target decides switched by ops until .*\d:\d\d ·")
        assert scaler.ask("/v1/scaling")["override"]["until"]
        tab.click("#switch-back")
        tab.confirm()
        wait("the override ends", lambda: scaler.ask("/v1/scaling")["override"] is None)
        tab.shows("h1", "Policy buffer decides")


def only_a_token_that_may_operate_drains_a_server(cluster: Cluster, driver: Chrome) -> None:
    tokens = cluster.write("tokens", f"wall:look:{'l' * 20}\non-call:operate:{'o' * 20}\n")
    cluster.start("b2", "--admin-token-file", tokens)
    with Tab(driver, cluster.nodes["b2"].url + "/#overview?node=s2") as tab:
        tab.fill("secret", "w" * 20)
        tab.keys(Keys.ENTER)
        tab.shows("dialog [role=alert]", "does not accept this token")
        tab.fill("secret", "l" * 20)
        tab.confirm()
        driver.refresh()
        tab.shows(".details", "your token is read-only")
        assert tab.count(":is(#drain, #forget, #announce):disabled") == 3
        tab.click("#operator")
        tab.fill("secret", "o" * 20)
        tab.confirm()
        tab.click("#drain")
        tab.shows("dialog",
                  r"Its \d rooms? and \d players? move .* left. .*scaler.* Recorded as on-call Cancel Drain s2")
        tab.confirm()
        expect_record(cluster.nodes["b2"], "drain", "s2", "on-call")
        wait("s2 drains", lambda: "s2" not in cluster.status()["view"]["serving"])


CHECKS = [an_announcement_asks_for_a_name_once, the_policy_is_switched_and_goes_back_to_the_file,
          only_a_token_that_may_operate_drains_a_server]
