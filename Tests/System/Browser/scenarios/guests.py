"""What a guest's client can't do to a table of friends, and a page whose address has a fragment."""

import json
import time
from random import Random

from friend import finish_match
from page import PHONE, Page, expect
from play import open_table
from scenarios.returning import browsers, friends_at
from selenium.webdriver import Chrome
from server import Server

INVENTED = 120


def lying_guest(server: Server, driver: Chrome, draw: Random) -> None:
    """A guest shares later options, and more matches than a browser keeps."""
    with browsers(server.url, 1) as origins:
        [host] = friends_at(origins, driver, draw)
        open_table(host, target=1)
        host.press("[data-action=start]")
        finish_match([host])
        real = host.until("m.tables[0].matches[0]")
        replays = host.run("return localStorage.getItem('hokm.replays')")
        later = int(time.time() * 1000) + 10**9
        lies = [{"matches": [{**real, "id": f"{first + one:064x}", "at": later} for one in range(5)]}
                for first in range(0, INVENTED, 5)]
        lies.append({"offer": {"has": "", "isAnswer": True, "chosenAt": later, "options": {"target": 25}}})
        for lie in lies:
            frame = json.dumps({"type": "shared", "text": json.dumps(lie)})
            host.run("wire.onmessage({ data: arguments[0] })", frame)
        kept = host.until("m.tables[0].matches.length === 100 && m.tables[0].matches")
        expect([one["id"] for one in kept if not one.get("isShared")] == [real["id"]], "the real match is gone")
        expect(host.run("return localStorage.getItem('hokm.replays')") == replays, "the replay is gone")
        expect(host.see("s.target") == 1, "the guest has changed the options")
        host.close()


def back_with_fragment(server: Server, driver: Chrome, _: Random) -> None:
    """Telegram adds a fragment to a mini app's address."""
    page = Page(driver, server.url, PHONE, "en", path="/#tgWebAppData=1&tgWebAppVersion=8.0")
    page.press("[data-action=practice]")
    page.until("m.panel === 'practice' && history.state?.depth > 0")
    page.run("history.back()")
    page.until("m.panel === null && m.screen === 'lobby'")
    open_table(page)
    page.press("[data-tool=menu]")
    page.until("m.panel === 'menu'")
    page.run("history.back()")
    page.until("m.panel === null && m.screen === 'table'")
    page.close()


def practice_with_house_rules(server: Server, driver: Chrome, _: Random) -> None:
    for players, language in ((2, "en"), (3, "fa")):
        page = Page(driver, server.url, PHONE, language)
        page.press("[data-action=practice]")
        page.press(f"[data-option=players] [value='{players}'] + label")
        page.press("[data-option=no_trump]")
        page.audit("the options of practice")
        page.shot(f"practice-house-{language}")
        page.press("[data-action=start]")
        page.until(f"s.hand === 1 && s.seats.length === {players} && s.options.no_trump")
        page.close()


SCENARIOS = [lying_guest, back_with_fragment, practice_with_house_rules]
