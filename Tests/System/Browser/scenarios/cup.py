"""The example site's knock-out evening."""

import contextlib
import tempfile
from pathlib import Path
from random import Random

from framed import Tab, example_in
from friend import MATCH_PATIENCE
from page import HERE, expect, start_browser
from play import MINE
from scenarios.embedding import hurry, log_in
from selenium.webdriver import Chrome
from server import Server
from support.waiting import wait

PICTURES = "[...document.querySelectorAll('img.photo')].filter((one) => one.naturalWidth > 0).length"


def visit(tab: Tab, url: str, css: str) -> str:
    """Loads a page of the site until it has the element, and returns that element's text."""
    return wait(css, lambda: tab.go(url) or tab.text(css))


def take_seat(tab: Tab, url: str, way: str) -> None:
    """`way` is the class of a link in the bracket."""
    visit(tab, f"{url}/cup", f".{way}")
    tab.click(f".{way}")
    if not way.endswith("link"):
        tab.enter()
    tab.until("s.room")


def start_cup(referee: Tab, url: str, state: Path) -> None:
    referee.go(f"{url}/referee/")
    referee.find("[name=password]").send_keys((state / "referee.password").read_text())
    referee.click("#login")
    referee.click("#start-cup")


def begin_semi_final(url: str, watcher: Tab, framed: Tab, linked: Tab, draw: Random) -> None:
    take_seat(framed, url, "play")
    take_seat(linked, url, "play-link")
    take_seat(watcher, url, "watch")
    watcher.until("s.hand === 1 && s.seat === null")
    for tab in (framed, linked):
        tab.until(f"s.hand === 1 && s.terms.title === 'Cup, semi-final' && {PICTURES} === 2")
        hurry(tab)
        tab.run((HERE / "autoplay.js").read_text(), draw.randrange(1, 1 << 30))
        tab.run("autoplay.wanted = (s) => s.tricks[0] + s.tricks[1] < 2")
    for tab in (framed, linked, watcher):
        tab.until("s.tricks[0] + s.tricks[1] === 2", MATCH_PATIENCE)
    framed.shot("cup-table")
    expect(visit(watcher, f"{url}/cup", ".tie:last-child .score") == "0 : 0", "the bracket lacks the running score")


def finish_semi_final(url: str, framed: Tab, linked: Tab) -> Tab:
    """Returns the winner."""
    for tab in (framed, linked):
        tab.run("autoplay.wanted = () => true")
    for tab in (framed, linked):
        tab.until("s.phase === 'over'", MATCH_PATIENCE)
        expect(tab.see("s.hand") == 1, "the restart has cost a hand")
    framed.until("document.querySelector('.site-note')?.innerText.includes('a rating of')")
    framed.shot("cup-end")
    winner = framed if framed.see("s.match.winner === s.seat") else linked
    for tab in (framed, linked):
        tab.press("[data-action=home]")
        tab.leave()
        wait("the way back", lambda tab=tab: tab.driver.current_url == f"{url}/cup")
    return winner


def forfeit_final(url: str, stayer: Tab, leaver: Tab) -> None:
    take_seat(stayer, url, "play-link")
    take_seat(leaver, url, "play")
    leaver.until(f"s.hand === 1 && s.terms.title === 'Cup, final' && (s.turn.seat !== s.seat || {MINE})")
    for css in ("[data-tool=menu]", "[data-action=leave]", "[data-action=leave-now]"):
        leaver.press(css)
    stayer.until("m.screen === 'ended'")
    stayer.press("[data-action=report]")
    stayer.press("[data-action='report.stalling']")
    stayer.until("m.toast?.kind === 'good'")
    expect("stalling" in visit(stayer, f"{url}/referee/", ".report"), "the referee lacks the reason")


def knock_out_evening(server: Server, driver: Chrome, draw: Random) -> None:
    """Three users play the cup, in the frame and by link. Site and node restart during the semi-final."""
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder, contextlib.ExitStack() as stack:
        tabs = [Tab(driver), *(Tab(stack.enter_context(start_browser())) for _ in range(2))]
        seeded, framed, linked = tabs
        with example_in(folder, server) as ports:
            url = f"http://127.0.0.1:{ports[0]}"
            for tab, name in zip(tabs, ("Mina", "<b>Kian</b>", "سارا"), strict=True):
                log_in(tab, url, name)
                tab.click("#cup")
                tab.click("#enter")
                wait("the user has entered", lambda tab=tab, name=name: name in tab.text("#entrants"))
            start_cup(seeded, url, Path(folder, "state"))
            begin_semi_final(url, seeded, framed, linked, draw)
            seeded.go("about:blank")
        with example_in(folder, server, ports):
            forfeit_final(url, seeded, finish_semi_final(url, framed, linked))
            expect(visit(seeded, f"{url}/cup", "section:first-child .winner") == "Mina", "Mina has not won the cup")
            seeded.shot("cup-bracket")
            seeded.click("section:nth-child(2) .replay")
            seeded.until("m.panel === 'replay'")
            expect(seeded.text(".verdict.fair"), "the link shows no fair replay")
            expect(int(visit(seeded, url, ".rating")) > 1500, "the ratings have not changed")
            for tab in tabs:
                tab.go("about:blank")
                tab.close()


SCENARIOS = [knock_out_evening]
