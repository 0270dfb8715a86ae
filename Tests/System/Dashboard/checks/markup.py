"""Text from a node stays text, in every field of every route."""

import re
from datetime import UTC, datetime
from typing import Any

from cluster import Cluster, wait
from proxy import SOURCES, Proxy
from samples import replace, with_everything
from selenium.webdriver import Chrome, Keys
from tab import Tab

MARKUP = "<img src=x onerror=alert(1)>"
TAIL = MARKUP + "x" * 200
# The page chooses what to show by these fields and by times.
SELECTORS = {"status", "state", "modes", "kind", "severity", "action", "role", "error"}
OPTIONAL_TEXTS = {"name", "by", "rule", "reason", "refusal", "todo", "paused", "unready_reason", "turned_away_reason"}
TIME = re.compile(r"\d{4}-\d\d-\d\d")


def marked(value: Any, is_total: bool, key: str = "") -> Any:
    """Appends markup to each text. If `is_total`, also to selectors, times and numbers."""
    if isinstance(value, dict):
        return {name + TAIL * (key == "figures"): marked(part, is_total, name) for name, part in value.items()}
    if isinstance(value, list):
        return [marked(part, is_total, key) for part in value[:50]]
    if value is None or isinstance(value, bool):
        return TAIL if key in OPTIONAL_TEXTS else value
    is_text = isinstance(value, str) and key not in SELECTORS and not TIME.match(value)
    return f"{value}{TAIL}" if is_text or is_total else value


def with_rare_texts(path: str, answer: Any) -> Any:
    if path == "/v1/status":
        replace(answer, ready=False, players=0, connections=0, rooms=answer["rooms"] | {"total": 0})
        replace(answer["nodes"][-1], version="0.0.1")
    if path == "/v1/scaling" and answer.get("decisions"):
        replace(answer, override={"policy": "target", "replaces": "buffer", "by": "ops", "until": None})
        replace(answer["decisions"][0], result={"state": "failed", "reason": "no capacity"})
    if path == "/v1/events":
        answer["events"].insert(0, {"at": datetime.now(UTC).isoformat(), "kind": "failure", "text": "s2 failed"})
    if path == "/v1/interruptions":
        answer = {"rooms": ["0A1B2C"], "missing": ["s2"]}
    return with_everything(path, answer)


def find_room(cluster: Cluster, tab: Tab) -> None:
    servers = wait("a room is listed", lambda: cluster.entry.get("/v1/rooms?forward=true")["elsewhere"])
    tab.click("#find-room")
    tab.fill("code", servers[0]["listed"][0]["room"])
    tab.click("#confirm")


def check_text(tab: Tab, *places: str) -> None:
    for place in places:
        tab.shows(place, re.escape(MARKUP))
    findings = tab.run("""
        const findings = [...document.querySelectorAll("img, [onerror]")].map((element) => element.outerHTML);
        const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
        for (let text; text = texts.nextNode();) {
          const isIsolated = text.parentElement.matches("bdi, option") && text.length <= 200;
          if (text.data.includes("<img") && !isIsolated) findings.push(text.parentElement.outerHTML);
        }
        for (const element of document.querySelectorAll("svg, svg *, a, [style]")) {
          findings.push(...[...element.attributes].map(({ value }) => value).filter((value) => /NaN|Infinity|<img/.test(value)));
        }
        return findings;""")
    assert not findings, findings


def markup_in_every_text_stays_text(cluster: Cluster, driver: Chrome) -> None:
    def change(path: str, answer: Any) -> Any:
        return marked(with_rare_texts(path, answer), is_total=False)

    with Proxy(cluster.entry.address("admin"), change) as proxy, Tab(driver, proxy.url) as tab:
        tab.click("#nodes [value^=s1]")
        # The node refuses the changed names, so its reasons get onto the page too.
        check_text(tab, "#bar", "#headline", "#alarms", "#empty", "#events", "#nodes", ".details .foot", "#suggestion")
        tab.click("#drain")
        tab.click("#confirm")
        check_text(tab, "#question", "dialog [role=alert]")
        tab.keys(Keys.ESCAPE)
        tab.click("#events button.rooms")
        check_text(tab, "dialog .rooms")
        tab.click("#cancel")
        tab.click("nav [href='#scaling']")
        tab.click("#decisions td button")
        check_text(tab, "#headline", "#policies", ".legend", "#evidence", "#rollout")
        for button in ("#switch", "#switch-back"):
            tab.click(button)
            check_text(tab, "dialog i")
            tab.click("#cancel")


def markup_in_numbers_times_and_states_does_no_harm(cluster: Cluster, driver: Chrome) -> None:
    changed = set()

    def change(path: str, answer: Any) -> Any:
        changed.add(path.split("/")[2])
        if path.startswith("/v1/nodes/"):
            answer = cluster.entry.ask("/v1/nodes/s1/history")
        return marked(with_rare_texts(path, answer), is_total=True)

    routes = {name for file in SOURCES.rglob("*.js") for name in re.findall(r"resource\(./v1/(\w+)", file.read_text())}
    with Proxy(cluster.entry.address("admin"), change) as proxy, Tab(driver, proxy.url) as tab:
        tab.click("#nodes [value^=s1]")
        wait("the page has asked for all routes of this tab",
             lambda: changed >= routes - {"scaling", "rooms", "interruptions"})
        check_text(tab, "#alarms", "#nodes", "#suggestion")
        find_room(cluster, tab)
        check_text(tab, "dialog .events", "dialog .crit")
        tab.click("#cancel")
        tab.click("nav [href='#scaling']")
        check_text(tab, "#policies", "#decisions table")
    # Only an event whose kind is intact links to the interrupted rooms.
    assert changed == routes - {"interruptions"} | {"status"}, changed


CHECKS = [markup_in_every_text_stays_text, markup_in_numbers_times_and_states_does_no_harm]
