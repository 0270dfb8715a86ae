"""Friends come back: a link that lasts, the browser's tables and history, mutes, and waiting for people."""

import contextlib
import json
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from random import Random

from cluster import Cluster, cluster_of
from friend import Friend, finish_match
from page import BLANK, HERE, PHONE, Page, expect
from play import open_table, set_options
from relay import Relay, relay_to
from selenium.webdriver import Chrome, Keys
from server import Server
from support.keys import make_cluster_key
from support.paths import ROOT
from support.waiting import wait

from scenarios.meeting import wording
from scenarios.restarts import single_node
from scenarios.strangers import say

GOLDEN = ROOT / "Tests/Fixtures/Formats/0.5.0/tables.json"
PEOPLE = (("Mina", "en"), ("امید", "fa"), ("Sara", "en"), ("Reza", "fa"))
RESULTS = """m.tables.map(({ link, matches }) => [link, matches.map(({ id, winner, score }) => [id, winner, score])])"""


@contextlib.contextmanager
def browsers(url: str, count: int) -> Iterator[list[Relay]]:
    """Each relay is an origin with a storage of its own."""
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(relay_to(url)) for _ in range(count)]


def friends_at(origins: list[Relay], driver: Chrome, draw: Random) -> list[Friend]:
    return [Friend(origin, driver, draw, *PEOPLE[number], PHONE) for number, origin in enumerate(origins)]


def visit(page: Page, path: str) -> Page:
    """Opens an address as a new tab of the same browser would."""
    page.to_front().driver.get(page.url + BLANK)
    page.run("sessionStorage.clear()")
    page.driver.get(page.url + path)
    page.until("m.screen === 'lobby'")
    return page


def wait_for_text(page: Page, css: str, words: str) -> None:
    page.to_front().until(f"document.querySelector({json.dumps(css)})?.innerText.includes({json.dumps(words)})")


def first_words(page: Page) -> str:
    """How the invitation to a table without a room ends."""
    return wording(page, "invited.first").split("}")[1]


def look(page: Page, name: str) -> None:
    page.to_front().audit(name, with_axe=page.is_chromium)
    page.shot(f"{name}-{page.see('m.settings.language')}")


def lose_everything(cluster: Cluster) -> None:
    nodes = list(cluster.nodes.values())
    for node in nodes:
        node.kill()
        shutil.rmtree(Path(node.folder, node.name))
    Path(nodes[0].folder, "cluster.key").unlink()
    make_cluster_key(nodes[0].binary, nodes[0].folder)
    for node in nodes:
        node.start(node.binary)
    cluster.wait_until_ready()


def sit_at_once(pages: list[Friend]) -> None:
    """All pages press in the same moment."""
    moment = pages[0].to_front().run("return Date.now() + 2000")
    for page in pages:
        page.to_front().until("document.querySelector('[data-action=sit]')")
        page.run("setTimeout(() => document.querySelector('[data-action=sit]').click(), arguments[0] - Date.now())",
                 moment)


def expect_together(pages: list[Friend]) -> None:
    for page in pages:
        page.to_front().until(f"m.screen === 'table' && s.seats.filter((one) => one?.online).length === {len(pages)}")
    seats = {page.to_front().see("s.seat") for page in pages}
    expect(len(seats) == len(pages), f"the friends have the seats {seats}")


def next_evening(server: Server, driver: Chrome, draw: Random) -> None:
    """Four friends play, the cluster loses all its state, and their link seats them again with their standings."""
    with cluster_of(server.binary, servers=2) as cluster, browsers(cluster.url, 4) as origins:
        friends = friends_at(origins, driver, draw)
        host = friends[0].to_front()
        room = open_table(host, target=1, turn_seconds=60)
        link = "/" + host.until("location.search.includes('turn_seconds') && location.search")
        for guest in friends[1:]:
            visit(guest, link).sit().run((HERE / "autoplay.js").read_text(), draw.randrange(1, 1 << 30))
        host.to_front().press("[data-action=start]")
        finish_match(friends)
        for page in friends:
            page.to_front().until("localStorage.getItem('hokm.replays')?.includes('played')")
        results = host.to_front().see(RESULTS)
        winners = host.see("s.seats.filter((_, seat) => seat % 2 === s.match.winner).map(({ name }) => name)")
        for page in friends[:3]:
            page.to_front().driver.get(page.url + BLANK)

        lose_everything(cluster)
        visit(host, "/").until("m.kept === null")
        wait_for_text(host, ".own-tables", wording(host, "own.empty"))
        expect(all(name in host.text(".own-tables") for name, _ in PEOPLE[1:]), host.text(".own-tables"))
        look(host, "own-tables-empty")
        # For a friend who has been at the table, its code is enough.
        for page, path in zip(friends[:3], (link, link, f"/?room={room}"), strict=True):
            wait_for_text(visit(page, path), ".inviter", first_words(page))
        look(friends[1], "invited-first")
        # The last friend's tab has stayed open.
        sit_at_once(friends)
        expect_together(friends)
        for page in friends:
            found = page.to_front().see(f"[s.room, s.target, s.options.turn_seconds, {RESULTS}]")
            expect(found == [room, 1, 60, results], f"{page.name} has {found}")
            expect(page.text(".match-tally"), f"{page.name} sees no standings")
            page.press("[data-tool=menu]")
            page.press("[data-action=standings]")
            best = page.see("[...document.querySelectorAll('.standings bdi')].map((name) => name.textContent)")
            expect(sorted(best[:2]) == sorted(winners) and len(best) == 4, f"{page.name} has the standings {best}")
            look(page, "standings")
            page.press(".past-matches button")
            page.until("m.panel === 'replay' && m.subject.replay.isFair")
        for page in friends[:2]:
            wait_for_text(visit(page, "/"), ".own-tables .present", "Sara")
            wait_for_text(page, "[data-way=return]", wording(page, "return.about").split("{")[0])
            look(page, "own-tables")
        for page in friends:
            page.close()


def during_failover(server: Server, driver: Chrome, draw: Random) -> None:
    """Two friends open their table while its server dies, with the options of the link."""
    with cluster_of(server.binary) as cluster, browsers(cluster.url, 3) as origins:
        host, *friends = friends_at(origins, driver, draw)
        room = open_table(host.to_front(), target=3, players=3, bots="strong")
        link = "/" + host.until("location.search.includes('bots') && location.search")
        owner = cluster.balancer.get(f"/v1/rooms/{room}")["owner"]
        host.press("[data-tool=menu]")
        host.press("[data-action=leave]")
        wait_for_text(host, ".own-tables", wording(host, "own.empty"))
        for page in friends:
            wait_for_text(visit(page, link), ".inviter", first_words(page))
        sit_at_once(friends)
        cluster.nodes.pop(owner).kill()
        expect_together(friends)
        friends[0].to_front().until("s.target === 3 && s.seats.length === 3 && s.notes.bots === 'strong'")
        host.to_front().press(".own-tables .item")
        expect_together([host, *friends])
        for page in (host, *friends):
            page.close()


def taken_code(server: Server, driver: Chrome, draw: Random) -> None:
    """While a stranger's room has a table's code, the friends meet beside it, and stay together after its end."""
    with browsers(server.url, 3) as origins:
        stranger, *friends = friends_at(origins, driver, draw)
        room = open_table(stranger.to_front())
        link = f"/?room={room}&table={room}0123456789AB"
        wait_for_text(visit(friends[0], link), ".inviter", first_words(friends[0]))
        expect(friends[0].sit().see("s.room") != room, "a link leads to a stranger's table")
        stranger.to_front().press("[data-tool=menu]")
        stranger.press("[data-action=leave]")
        stranger.until("m.screen === 'lobby'")
        visit(friends[1], link).sit()
        expect_together(friends)
        for page in (stranger, *friends):
            page.close()


def no_promise(server: Server, driver: Chrome, draw: Random) -> None:
    """A link with only a code shows at once that its room is gone. A lost match leaves the table."""
    with single_node(server.binary, has_disk=False) as node, relay_to(node.url) as other:
        for language in ("en", "fa"):
            host = Friend(node, driver, draw, "Mina", language, PHONE)
            room = host.start_with_bots()
            node.kill()
            node.start(node.binary)
            wait_for_text(host, "h1", wording(host, "reopen.title"))
            look(host, "match-lost")
            guest = Page(driver, other.url, PHONE, language, name="", path=f"/?room={room}")
            guest.until("m.screen === 'gone'")
            guest.close()
            host.to_front().press(".quiet .primary")
            host.until(f"s.phase === 'waiting' && s.room === '{room}' && s.options.turn_seconds === 0")
            host.close()


def open_file(page: Page, file: Path) -> str:
    page.run("hokm.model.toast = null")
    page.find(".open-replay input").send_keys(str(file))
    return page.until("""!document.querySelector('.open-replay input').value
        && (m.toast?.text || document.querySelector('.open-replay .problem').innerText)""")


def moved_tables(server: Server, driver: Chrome, draw: Random) -> None:
    """One file moves name, tables, history and mutes. A bad file changes nothing."""
    with tempfile.TemporaryDirectory() as folder, browsers(server.url, 2) as origins:
        old = Page(driver, origins[0].url, PHONE, "en", name="")
        new = Page(driver, origins[1].url, PHONE, "fa", name="")
        golden = json.loads(GOLDEN.read_text())
        file = Path(folder, "edited.json")
        for changes, words in (({"version": 2}, "file.newer"), ({"tables": [{"link": "x"}]}, "file.damaged")):
            file.write_text(json.dumps(golden | changes))
            expect(open_file(old.to_front(), file) == wording(old, words), f"{changes} is not refused")
            expect(old.see("[m.name, m.tables]") == ["", []], "a refused file has changed the page")
        expect(open_file(old, GOLDEN) == wording(old, "file.imported"), "the file of release 0.5.0 does not open")
        old.press(".own-tables .round")
        old.press("#table-name")
        old.keys("Thursdays")
        old.press(".dialog-close")
        old.cdp("Browser.setDownloadBehavior", behavior="allow", downloadPath=folder)
        old.press("[data-action=moving]")
        look(old, "moving")
        old.press("[data-action='moving.save']")
        saved = Path(folder, "hokm-tables.json")
        wait("the download", lambda: saved.exists() and saved.stat().st_size)
        file.write_text(saved.read_text(), encoding="utf-16")
        for each in (file, saved):
            expect(open_file(new.to_front(), each) == wording(new, "file.imported"), f"{each.name} does not open")
        table = golden["tables"][0]
        matches = [match | {"isShared": None} for match in table["matches"]]
        table = table | {"name": "Thursdays", "chosenAt": None, "matches": matches}
        expected = [golden["name"], [table], golden["muted"]]
        found = new.see("[document.querySelector('#name').value, m.tables, JSON.parse(localStorage['hokm.muted'])]")
        expect(found == expected, f"the new device has {found}")
        new.press("[data-action=moving]")
        look(new, "moving")
        new.press(".dialog-close")
        new.press(".own-tables .round")
        new.press(".past-matches button")
        new.until("m.panel === 'replay' && m.subject.replay.isFair")
        new.press(".dialog-close")
        new.press(".own-tables .round")
        new.press(".forget summary")
        look(new, "forget-table")
        new.press(".forget .danger")
        new.until("m.tables.length === 0 && !localStorage['hokm.replays'].includes('played')")
        for page in (old, new):
            page.close()


def lasting_mute(server: Server, driver: Chrome, draw: Random) -> None:
    """A muted player is muted at the next table too, and no other is."""
    with browsers(server.url, 3) as origins:
        host, pest, other = (Friend(origin, driver, draw, "Ali") for origin in origins)
        for evening in range(2):
            room = open_table(visit(host, "/"))
            for page in (pest, other):
                visit(page, f"/?room={room}").sit()
            host.to_front().until("s.people[2]")
            if evening == 0:
                host.press(".chair-right")
                host.press("[data-action=mute]")
            for page, text in ((pest, "noise"), (other, "hello")):
                page.to_front().press("[data-tool=chat]")
                say(page, text)
            heard = host.to_front().until("s.chat.length && s.chat.map(({ text }) => text)")
            expect(heard == ["hello"], f"at table {evening + 1}, the host has read {heard}")
        for page in (host, pest, other):
            page.close()


def waiting_for_people(server: Server, driver: Chrome, draw: Random) -> None:
    """A lone player sends the bots away, and a hidden page calls when a stranger sits down."""
    for language in ("en", "fa"):
        with single_node(server.binary, has_disk=False) as node:
            lone = Page(driver, node.url, PHONE, language)
            lone.run((HERE / "device.js").read_text())
            lone.run("device.answer = 'granted'")
            lone.wait_for_worker()
            lone.press("[data-way=quick]")
            lone.until("s.botsAt")
            look(lone, "lone-player")
            lone.press("[data-action='people.wait']")
            room = lone.until("m.screen === 'table' && s.options.bots_after === null && s.botsAt === null && s.room")
            expect(wording(lone, "people.about") in lone.text(".desk"), "the page does not say what happens next")
            look(lone, "waiting-for-people")
            lone.run("device.hide(true)")
            stranger = Page(driver, node.url, name="Omid")
            stranger.press("[data-way=quick]")
            expect(stranger.until("s.room") == room, "the next stranger gets another table")
            called = wording(lone.to_front(), "people.came")
            lone.until(f"document.title.includes('{called}') && device.shown.join() === '{called}'")
            lone.until("s.hand === 1")
            for page in (stranger, lone):
                page.close()


def nameless_practice(server: Server, driver: Chrome, draw: Random) -> None:
    """Practice needs no name, gives the visitor none, and is not one of "Your tables"."""
    with relay_to(server.url) as origin:
        page = Page(driver, origin.url, PHONE, "en", name="")
        page.press("[data-way=bots]")
        page.until("s.hand === 1")
        expect(page.see("[m.name, m.tables]") == ["", []], page.see("[m.name, m.tables]"))
        page.close()


def changed_seats(server: Server, driver: Chrome, draw: Random) -> None:
    """Enter in the name's field accepts an invitation. After a change of seats, a table lists only the others."""
    host = Friend(server, driver, draw, "Mina")
    guest = Friend(server, driver, draw, "Sara", room=open_table(host))
    guest.press("#name")
    guest.keys(Keys.ENTER)
    guest.until("s.seat !== null && m.screen === 'table'")
    seat = guest.see("s.seat")
    guest.run("wire.send(JSON.stringify({ type: 'sit', id: 9000, seat: hokm.model.state.seats.indexOf(null) }))")
    guest.until(f"s.seat !== {seat} && s.seats[s.seat]?.name === 'Sara'")
    guest.until("m.tables[0]?.people.join() === 'Mina'")
    guest.close()
    host.to_front().close()


def missed_evening(server: Server, driver: Chrome, draw: Random) -> None:
    """A friend misses a match and new house rules, and then opens the table by the old link, as its host."""
    with browsers(server.url, 3) as origins:
        host, guest, absent = friends_at(origins, driver, draw)
        open_table(host.to_front(), target=1)
        link = "/" + host.until("location.search.includes('target') && location.search")
        visit(absent, link).sit().press("[data-tool=menu]")
        absent.press("[data-action=leave]")
        visit(guest, link).sit().run((HERE / "autoplay.js").read_text(), draw.randrange(1, 1 << 30))
        set_options(host.to_front(), no_trump=True)
        host.press("[data-action=start]")
        finish_match([host, guest])
        results = host.to_front().until(f"m.tables[0].matches.length === 1 && {RESULTS}")
        for page in (host, guest):
            page.to_front().press("[data-action=home]")
            page.until("m.screen === 'lobby'")
        visit(absent, link).sit().until("s.matchNumber === 1 && s.phase === 'waiting' && !s.options.no_trump")
        visit(guest, link).sit()
        for page in (absent, guest):
            page.to_front().until(f"!s.options.no_trump && s.target === 1 && JSON.stringify({RESULTS}) === "
                                  + json.dumps(json.dumps(results, separators=(",", ":"))))
        for page in (host, guest, absent):
            page.close()


SCENARIOS = [changed_seats, next_evening, missed_evening, during_failover, taken_code, no_promise, moved_tables,
             lasting_mute, waiting_for_people, nameless_practice]
