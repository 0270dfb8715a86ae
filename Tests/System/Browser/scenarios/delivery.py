"""How the page reaches a phone: its size, caching, upgrades, no network, installation."""

import gzip
import json
import struct
from random import Random

from page import BLANK, PHONE, Page, expect
from relay import CLOSE, SILENCE, relay_to, response
from selenium.webdriver import Chrome
from server import Server

# All responses of a visit, with their headers, compressed (docs/decisions/game.md#one-response).
FIRST_VISIT_BYTES_MAX = 150_000
# A later visit above this has downloaded the page again instead of using the cache.
LATER_VISIT_BYTES_MAX = 30_000
# The browser decides whether and when it requests these. The game does not wait for them.
OPTIONAL = {"/worker.js", "/manifest.webmanifest", "/icon.svg", "/img/icon-192.png", "/img/icon-512.png",
            "/favicon.ico"}


def compressed(server: Server, driver: Chrome, draw: Random) -> str:
    """The compressed page is valid gzip, and equal to the plain one."""
    packed = server.get("/", {"Accept-Encoding": "gzip"})[2]
    expect(gzip.decompress(packed) == server.get("/")[2], "the two encodings differ")
    return f"{len(packed)} bytes"


def visits(server: Server, driver: Chrome, draw: Random) -> None:
    """The first visit is small, the next one uses the cache, and the front page opens without a server."""
    with relay_to(server.url) as relay:
        page = Page(driver, relay.url, PHONE, "en", path="/?room=AAAAAA")
        page.wait_for_worker()
        expect(set(relay.paths) - OPTIONAL - {"/v1/lobby", "/v1/play"} == {"/"}, f"the first visit requests {relay.paths}")
        expect(relay.bytes <= FIRST_VISIT_BYTES_MAX, f"the first visit takes {relay.bytes} bytes")

        relay.reset_counts()
        driver.get(f"{relay.url}/?table={'B' * 18}")
        page.until(f"m.invitation === '{'B' * 18}'")
        expect(relay.bytes <= LATER_VISIT_BYTES_MAX, f"the next visit takes {relay.bytes} bytes")

        relay.answer = lambda path: response("200 OK", "<h1>Upgraded</h1>") if path == "/" else None
        load_until(page, "document.querySelector('h1').textContent === 'Upgraded'")
        relay.answer = lambda path: None
        load_until(page, "Boolean(globalThis.hokm) && (await (await caches.match('/')).text()).length > 100")

        for room, failure in (("CCCCCC", CLOSE), ("DDDDDD", response("502 Bad Gateway")), ("EEEEEE", SILENCE)):
            relay.answer = lambda path, failure=failure: failure if path == "/" else None
            driver.get(f"{relay.url}/?table={room * 3}")
            expect(room in page.text(".invited"), f"no front page after {failure!r}")
        for event in ("offline", "online"):
            page.run("dispatchEvent(new Event(arguments[0]))", event)
            expect(("You are offline" in page.text(".banner")) == (event == "offline"), f"the banner when {event}")


def load_until(page: Page, condition: str) -> None:
    """A busy machine can take so long that the worker shows its copy, so one load may not be enough."""
    for _ in range(10):
        page.driver.get(page.url)
        if page.run(f"return (async () => {condition})()"):
            return
    expect(False, f"never came: {condition}")


def one_request(server: Server, driver: Chrome, draw: Random) -> None:
    """A match starts although all requests after the page reach a balancer that lacks the files."""
    with relay_to(server.url) as relay:
        relay.answer = lambda path: None if path in ("/", "/v1/play", BLANK) else response("404 Not Found")
        page = Page(driver, relay.url, PHONE)
        page.press("[data-way=bots]")
        page.until("s.cards.length > 0")
        page.audit("a table without further files")


def installable(server: Server, driver: Chrome, draw: Random) -> None:
    """Chromium accepts the manifest, and the icons have the sizes that it states."""
    for icon in json.loads(server.get("/manifest.webmanifest")[2])["icons"]:
        _, headers, body = server.get(icon["src"])
        expect("immutable" in headers["Cache-Control"], f"{icon['src']} is not cached")
        if icon["type"] == "image/png":
            expect("%dx%d" % struct.unpack(">II", body[16:24]) == icon["sizes"], f"the size of {icon['src']}")
    page = Page(driver, server.url, PHONE)
    errors = page.cdp("Page.getInstallabilityErrors")["installabilityErrors"]
    expect(not errors, f"the page cannot be installed: {errors}")
    page.close()


SCENARIOS = [compressed, visits, one_request, installable]
