"""The page as the program serves it, and the requests that it sends."""

import re
import urllib.request

from cluster import PATIENCE, Cluster, wait
from proxy import SOURCES, embedded_files
from selenium.webdriver import Chrome
from tab import Tab

BYTES_MAX = 120_000


def the_page_is_small_and_has_every_source(cluster: Cluster, _: Chrome) -> None:
    with urllib.request.urlopen(cluster.entry.url, timeout=PATIENCE) as answer:
        page = answer.read()
    files = [SOURCES / name for name in embedded_files()]
    assert max(len(page), sum(file.stat().st_size for file in files)) <= BYTES_MAX
    for file in set(files) - {SOURCES / "dashboard.html"}:
        for line in file.read_text().splitlines():
            if not re.fullmatch(r'import \{ \w+(?:, \w+)* \} from ".*";', line):
                assert line.encode() in page, f"the program lacks this line of {file.name}: {line}"


def the_policy_forbids_other_code_and_markup(cluster: Cluster, driver: Chrome) -> None:
    with urllib.request.urlopen(cluster.entry.url, timeout=PATIENCE) as answer:
        policy = answer.headers["Content-Security-Policy"]
    assert "unsafe" not in policy and len(re.findall(r"(?:script|style)-src 'sha256-[^ ]+';", policy)) == 2, policy
    with Tab(driver, cluster.entry.url) as tab:
        tab.shows("#bar", "Node b1")
        assert not tab.complaints()
        assert tab.run("try { document.body.innerHTML = '<b>' } catch (error) { return error.name }") == "TypeError"
        wait("the browser reports the violation", lambda: "TrustedHTML" in "".join(tab.complaints()))


def a_hidden_tab_asks_nothing(cluster: Cluster, driver: Chrome) -> None:
    with Tab(driver, cluster.entry.url) as tab:
        tab.shows("#costs", "€")
        tab.run("""const send = fetch;
            Object.assign(window, { sent: 0, fetch: (...request) => (sent++, send(...request)) });
            Object.defineProperty(document, "hidden", { value: true, configurable: true });""")
        tab.skip(600)
        # Timers fire in order, so the page's own has fired before this one.
        assert tab.run("""document.dispatchEvent(new Event("visibilitychange"));
            return new Promise((done) => setTimeout(() => done(sent), 600))""") == 0
        tab.run("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))")
        wait("the visible page asks again", lambda: tab.run("return sent"))


CHECKS = [the_page_is_small_and_has_every_source, the_policy_forbids_other_code_and_markup, a_hidden_tab_asks_nothing]
