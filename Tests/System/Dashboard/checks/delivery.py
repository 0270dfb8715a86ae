"""The page as the program serves it, and the requests that it sends."""

import gzip
import re
import urllib.request

from cluster import PATIENCE, Cluster, wait
from proxy import SOURCES, embedded_files
from selenium.webdriver import Chrome
from tab import Tab

# What a browser downloads, compressed (docs/decisions/game.md#one-response).
DOWNLOAD_BYTES_MAX = 150_000


def download(url: str, encoding: str) -> bytes:
    request = urllib.request.Request(url, headers={"Accept-Encoding": encoding})
    with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
        return answer.read()


def the_download_is_compressed_and_small(cluster: Cluster, _: Chrome) -> None:
    packed = download(cluster.entry.url, "gzip, deflate, br")
    assert gzip.decompress(packed) == download(cluster.entry.url, "identity")
    assert len(packed) <= DOWNLOAD_BYTES_MAX, f"the page has {len(packed)} bytes"


def the_page_has_every_source(cluster: Cluster, _: Chrome) -> None:
    page = download(cluster.entry.url, "identity").decode()
    for name in set(embedded_files()) - {"dashboard.html"}:
        for line in (SOURCES / name).read_text().splitlines():
            code = line.strip().removeprefix("export ")
            if not code.startswith(("import ", "//", "/*", "*")):
                assert code in page, f"the program lacks this line of {name}: {line}"


def the_policy_forbids_other_code_and_markup(cluster: Cluster, driver: Chrome) -> None:
    with urllib.request.urlopen(cluster.entry.url, timeout=PATIENCE) as answer:
        policy = answer.headers["Content-Security-Policy"]
    assert "unsafe" not in policy, policy
    assert len(re.findall(r"(?:script|style)-src(?: 'sha256-[^ ]+')+(?:;|$)", policy)) == 2, policy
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


CHECKS = [the_download_is_compressed_and_small, the_page_has_every_source, the_policy_forbids_other_code_and_markup,
          a_hidden_tab_asks_nothing]
