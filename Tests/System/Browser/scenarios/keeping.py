"""A player keeps the seat without storage and on another device, and learns of a silent connection."""

import json
from random import Random

from framed import Tab, signing_node
from page import BLANK, DESKTOP, Page, expect, start_browser
from play import MINE, open_table
from relay import relay_to
from scenarios.embedding import HOST
from scenarios.links import decoded
from scenarios.meeting import wording
from scenarios.troubles import at_table
from selenium.webdriver import Chrome
from server import Server, page_url

VIEWS = {"en": (390, 844, True), "fa": (320, 568, True)}
PLACE = "m.status.kind === 'open' && m.screen === 'table' && [s.room, s.seat, [...s.cards].sort(), m.name]"
# Chromium's setting "Don't allow sites to save data".
BLOCKED = {"profile.default_content_setting_values.cookies": 2}
IS_REFUSED = "try { sessionStorage.setItem('x'.repeat(20), ''); return false; } catch { return true; }"
FILL = """for (const store of [localStorage, sessionStorage]) {
      for (let size = 1 << 22, i = 0; size > 0; ) {
        try { store.setItem(i++, "x".repeat(size)); } catch { size >>= 1; }
      }
    }"""
RECORD_SENT = """{ const { send } = WebSocket.prototype;
    globalThis.sent = [];
    WebSocket.prototype.send = function (text) { sent.push(JSON.parse(text)); send.call(this, text); } }"""


def reload(page: Page) -> None:
    """Reloads the page, also within a frame."""
    page.run("delete globalThis.hokm; location.reload()")


def keeps_seat(tab: Tab, language: str, name: str) -> None:
    tab.until("m.screen === 'lobby'")
    expect(tab.run(IS_REFUSED), "the storage works")
    if tab.see("m.settings.language") != language:
        tab.press(f".lobby-top [lang={language}]")
    tab.find("#name").send_keys("Mina")
    room = open_table(tab)
    before, key = tab.until(PLACE), tab.see("sent[0].key")
    # Each reload replaces the token, so the entry below the menu's has an outdated one.
    for _ in range(3):
        tab.press("[data-tool=menu]")
        tab.until("m.panel")
        reload(tab)
        expect(tab.until(PLACE) == before, f"{name}: the seat is {tab.see(PLACE)}, not {before}")
        tab.until("!history.state.depth")
    after = tab.see("[sent[0].key, m.settings.language, location.search + location.hash]")
    address = f"?room={room}&table={tab.see('s.table')}"
    expect(after == [key, language, address], f"{name}: key, language and address are {after}")
    expect(not tab.see("sent.some(({ type }) => type === 'visit')"), "a tab counts as a visitor")
    tab.shot(f"storage-{name}-{language}")
    tab.press("[data-tool=menu]")
    tab.press("[data-action=leave]")
    tab.until("m.screen === 'lobby' && !history.state.depth && !location.search")
    reload(tab)
    expect(tab.until("[m.busy, m.kept, m.name]") == [False, None, "Mina"], "a seat that was given up returns")


def recording_tab(driver: Chrome, language: str, url: str) -> Tab:
    tab = Tab(driver, VIEWS[language])
    tab.cdp("Page.addScriptToEvaluateOnNewDocument", source=RECORD_SENT)
    tab.go(url)
    return tab


def without_storage(server: Server, driver: Chrome, draw: Random) -> None:
    """A reload keeps seat, key and name if the storage is full or blocked, also in a frame and for a user."""
    with relay_to(server.url) as origin:
        tab = recording_tab(driver, "en", origin.url + BLANK)
        tab.run(FILL)
        tab.go(origin.url)
        keeps_seat(tab, "en", "full")
        tab.run("localStorage.clear()")
        tab.close()
    with start_browser(BLOCKED) as strict, relay_to(server.url) as host, signing_node(
            server, "--auth", "optional", "--embed-origin", host.url) as (node, signer):
        game = page_url(node) + "/hokm/"
        keeps_seat(recording_tab(strict, "fa", game), "fa", "blocked")
        host.answer = lambda path: HOST
        tab = recording_tab(strict, "en", f"{host.url}/#{game}")
        tab.enter()
        keeps_seat(tab, "en", "framed")

        tab.go(f"{game}#auth={signer.token('ann', name='Ann')}")
        open_table(tab)
        before = tab.until(PLACE)
        reload(tab)
        expect(tab.until(PLACE) == before and tab.see("m.user.id") == "ann", "a reload signs the user out")
        expect(seat_link(tab) is None and before[0] in tab.text("dialog"), "a user gets a link that needs no sign-in")
        tab.shot("device-user")


def seat_link(page: Page) -> str | None:
    page.to_front().press("[data-tool=menu]")
    page.press("[data-action=device]")
    page.until("m.panel === 'device'")
    return page.see("document.querySelector('.device input')?.value")


def other_device(server: Server, driver: Chrome, draw: Random) -> None:
    """The QR code moves a seat with its cards. An outdated or broken link is explained, and costs no seat."""
    for language, view in VIEWS.items():
        laptop = Page(driver, server.url, DESKTOP, language)
        laptop.press("[data-way=bots]")
        before = laptop.until(f"{MINE} && {PLACE}")
        link = seat_link(laptop)
        expect(decoded(laptop) == [link], "the QR code is not the link")
        expect(wording(laptop, "device.warning") in laptop.text("dialog"), "the warning is missing")
        laptop.press("[data-action='device.copy']")
        laptop.until("document.querySelector('.device [role=status]').innerText")
        laptop.shot(f"device-desktop-{language}")

        path = link.removeprefix(server.url)
        phone = Page(driver, server.url, view, language, name="", path=path)
        expect(phone.until(PLACE) == before, f"the phone has {phone.see(PLACE)}, not {before}")
        entries = phone.cdp("Page.getNavigationHistory")["entries"]
        expect(not any("#" in entry["url"] for entry in entries), "the token stays in an address")
        reload(phone)
        phone.until(PLACE)
        phone.run("location.hash = arguments[0]", path[1:])
        outdated = json.dumps(wording(phone, "device.outdated"))
        expect(phone.until(f"m.toast?.text === {outdated} && !location.hash && {PLACE}") == before, "the seat is lost")
        expect(seat_link(phone) != link, "the link is not renewed")
        phone.audit("the link to a seat", with_axe=True)
        phone.shot(f"device-phone-{language}")

        laptop.to_front().until("m.screen === 'taken'")
        laptop.run("localStorage.removeItem('hokm.seat')")
        laptop.press(".quiet .primary")
        expect(laptop.until("m.refusal") == wording(laptop, "device.moved"), "the way back is not explained")
        for bad in (link, link + "x" * 9000) if language == "en" else (link[:-9], f"{server.url}/#seat="):
            driver.get(server.url + BLANK)
            driver.get(bad)
            laptop.until(f"m.refusal === {outdated} && !location.hash")
        laptop.shot(f"device-outdated-{language}")
        laptop.close()
        driver.switch_to.window(phone.handle)
        phone.close()


def black_hole(server: Server, driver: Chrome, draw: Random) -> str:
    """The page warns while no byte passes. The unit tests assert the times; this scenario reports the real ones."""
    times = []
    for language, view in VIEWS.items():
        with relay_to(server.url) as relay:
            page = at_table(driver, relay, language, view)
            page.run("addEventListener('click', () => { globalThis.movedAt = performance.now(); })")
            page.run("""const look = () => {
                  const banner = document.querySelector(".banner");
                  if (banner.hidden) return requestAnimationFrame(look);
                  const { opacity } = getComputedStyle(banner);
                  globalThis.warning = [performance.now() - movedAt, banner.innerText, opacity, wire.readyState];
                };
                look()""")
            text = wording(page, "silent")
            relay.awake.clear()
            page.press(".held.legal, .trump-card button")
            after, *shown = page.until("globalThis.warning")
            expect(shown == [text, "1", 1], f"text, opacity and the socket's state are {shown}")
            times.append(round(after))
            page.shot(f"silent-{language}")
            relay.awake.set()
            page.until("m.status.kind === 'open' && document.querySelector('.banner').hidden")
            page.close()
    return f"shown {times} ms after a move"


SCENARIOS = [without_storage, other_device, black_hole]
