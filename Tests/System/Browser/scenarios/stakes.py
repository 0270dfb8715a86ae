"""Matches with coins at stake: the countdown to a forfeit, a dispute, and a ban."""

import tempfile
from pathlib import Path
from random import Random

from framed import Tab, running_example, signing_node
from page import DESKTOP, expect, start_browser
from play import MINE, play_on
from scenarios.embedding import hurry, log_in
from scenarios.saving import open_file
from selenium.webdriver import Chrome
from server import Server
from support.admin import Admin
from support.waiting import wait


def start_match(tab: Tab) -> None:
    tab.click("#sit")
    tab.click("#bots")
    tab.enter()
    tab.until("s.ordered && s.hand === 1")
    hurry(tab)


def dispute_and_ban(server: Server, driver: Chrome, draw: Random) -> None:
    """The example's referee reads the record of a disputed match, opens it on the page, and bans a user."""
    with running_example(server) as (url, state), tempfile.TemporaryDirectory() as folder, start_browser() as other:
        user, referee = Tab(driver), Tab(other, DESKTOP)
        log_in(user, url)
        start_match(user)
        play_on(user, draw, "s.phase === 'over'")
        wait("the site has the result", lambda: user.go(url) or user.text("#dispute"))
        user.click("#dispute")
        wait("the match is disputed", lambda: user.text("#disputed"))

        referee.go(f"{url}/referee/")
        referee.find("[name=password]").send_keys((state / "referee.password").read_text())
        referee.click("#login")
        referee.click(".dispute")
        own = wait("the record", lambda: referee.text("#moves .player"))
        expect(int(own) >= 7 and referee.text("#moves .bot") == "0", f"the user has made {own} moves")
        expect("joined" in referee.text("#presence"), "the record lacks the user's arrival")
        referee.shot("site-dispute")
        referee.cdp("Browser.setDownloadBehavior", behavior="allow", downloadPath=folder)
        referee.click("#download")
        file = wait("the download", lambda: next(Path(folder).glob("*.json"), None))
        referee.click("#page")
        referee.until("m.screen === 'lobby'")
        open_file(referee, file)
        expect(referee.text(".verdict.fair"), "the page does not open the record")
        referee.shot("site-record")

        start_match(user)
        play_on(user, draw, MINE)
        referee.go(f"{url}/referee/")
        referee.shot("site-referee")
        referee.click(".ban")
        user.until("m.screen === 'lobby'")
        expect("signed you out" in user.text(), "the user does not learn of the ban")
        user.shot("site-banned")
        wait("the ban has cost the match", lambda: user.go(url) or "forfeit" in user.text("#last"))
        expect(user.text("#banned") and not user.text("#sit"), "the user may sit down again")
        referee.close()
        user.close()


def countdown(server: Server, driver: Chrome, draw: Random) -> None:
    """A user who stalls sees the countdown, and so does the opponent. A move ends it."""
    with signing_node(server, "--auth", "required", "--state-dir", "state") as (node, signer), start_browser() as other:
        order = {"seats": [{"user": "ann"}, {"bot": "easy"}, {"user": "bob"}, {"bot": "easy"}],
                 "options": {"turn_seconds": 1}, "on_absence": "forfeit", "join_within": "2m"}
        admin = Admin(node.admin_address)
        wait("the order", lambda: admin.request("/v1/matches/m1", order, "PUT")[0] in (200, 201))
        room, tabs = admin.get("/v1/matches/m1")["room"], [Tab(driver), Tab(other)]
        for tab, user, language in zip(tabs, ("ann", "bob"), ("en", "fa"), strict=True):
            token = signer.token(user, name=user.title())
            tab.go(f"http://{node.address('players')}/hokm/#auth={token}&room={room}&language={language}")
            hurry(tab)
        seat = tabs[0].until("s.forfeits.length > 0 && [s.forfeits[0].seat]")[0]
        late, waiting = tabs if seat == 0 else tabs[::-1]
        for tab, name in ((late, "late"), (waiting, "waiting")):
            tab.until("document.querySelector('.forfeit')?.innerText")
            tab.audit("the countdown to a forfeit")
            tab.shot(f"forfeit-{name}")
        expect(("Ann" if seat == 0 else "Bob") in waiting.text(".forfeit"), "the countdown names no player")
        play_on(late, draw, f"s.forfeits[0]?.seat !== {seat}")
        waiting.until(f"s.forfeits[0]?.seat !== {seat}")
        for tab in tabs:
            tab.close()


SCENARIOS = [dispute_and_ban, countdown]
