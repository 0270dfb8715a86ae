"""Restarts as players see them: the same table, a new deal, or a table that is gone."""

import contextlib
import signal
import tempfile
import time
from collections.abc import Iterator
from random import Random

from cluster import CLUSTER_PATIENCE, cluster_of
from friend import Friend, finish_match
from page import DESKTOP, PHONE, Page, expect
from play import MINE, legal, open_table
from scenarios.learning import open_replay
from scenarios.meeting import wording
from scenarios.troubles import at_table, hear
from selenium.webdriver import Chrome
from server import BOT_THINK, Server, page_url
from support.nodes import BareNode

TABLE = "[s.room, s.seat, s.hand, s.score, s.trump, s.cards, s.trick, s.tricks, s.commitment]"
IN_SECOND_TRICK = "s.lastTrick && s.turn?.seat === s.seat"
RING = "Number(document.querySelector('.seat.turn .ring-time').getAttribute('stroke-dashoffset'))"
IS_BACK = "m.status.kind === 'open' && m.screen === 'table'"
# The page tries every 2 s at the latest. The limit allows for a busy machine.
RETURN_SECONDS_MAX = 10


class SingleNode(BareNode):
    url: str


@contextlib.contextmanager
def single_node(binary: str, has_disk: bool) -> Iterator[SingleNode]:
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder:
        disk = ["--state-dir", f"{folder}/state"] if has_disk else []
        node = SingleNode(folder, "node", "all", flags=["--dry-run", *BOT_THINK, *disk])
        try:
            node.start(binary)
            node.url = page_url(node)
            yield node
        except Exception:
            print(node.text()[-3000:])
            raise
        finally:
            node.kill()


def play_until(page: Friend, condition: str) -> None:
    page.play_while(f"!({condition})")
    page.until(f"{condition} && {MINE}")
    page.play_while("false")


def watch(page: Page) -> Page:
    page.press("[data-action=watch]")
    page.until(IS_BACK)
    return page


def expect_banner(page: Page, words: str) -> None:
    page.to_front().until(f"document.querySelector('.banner').textContent.includes('{words}')")


def start_again(node: SingleNode, pages: list[Page]) -> float:
    """Returns how many seconds after the start the last page was at its table."""
    node.start(node.binary)
    began = time.monotonic()
    for page in pages:
        page.to_front().until(IS_BACK, RETURN_SECONDS_MAX)
    return time.monotonic() - began


def restarted(server: Server, driver: Chrome, draw: Random) -> str:
    """A player, a watcher and a host in a waiting room are back without a click, after a stop and after a crash."""
    with single_node(server.binary, has_disk=True) as node:
        player = Friend(node, driver, draw, "Mina", view=PHONE)
        room = open_table(player, turn_seconds=60)
        player.press("[data-action=start]")
        play_until(player, IN_SECOND_TRICK)
        table = player.see(TABLE)
        host = Page(driver, node.url, PHONE, "fa")
        waiting_room = open_table(host)
        watcher = watch(Page(driver, node.url, DESKTOP, "fa", path=f"/?room={room}"))
        watcher.wait_for_worker()
        pages = [player, host, watcher]

        node.stop()
        expect_banner(player, "The server is restarting")
        ring, deadline = player.see(f"[{RING}, s.turn.endsAt]")
        player.shot("restarting-en-phone")
        for page in (host, watcher):
            expect_banner(page, "دوباره راه‌اندازی")
        watcher.shot("restarting-fa-wide")
        driver.refresh()
        expect_banner(watcher, "به میزتان وصل")
        player.to_front().until("performance.getEntriesByName(`${location.origin}/readyz`).length")
        expect(player.see(RING) == ring, "the countdown runs without a server")
        expect("restarting" in player.text(".banner"), "a refused connection changes the banner")
        after_stop = start_again(node, pages)
        expect(player.to_front().see(TABLE) == table and not player.text(".banner"), "the stop changed the table")
        expect(player.see("s.turn.endsAt") > deadline + 500, "the time without a server counts against the turn")

        card = draw.choice(legal(player))
        node.process.send_signal(signal.SIGSTOP)
        player.press(f".held[data-card='{card}']")
        player.until("m.pending")
        node.kill()
        expect_banner(player, "Connection lost")
        host.to_front()
        driver.refresh()
        after_crash = start_again(node, pages)
        player.to_front().until(f"{MINE} && s.cards.length === {len(table[5]) - 1}")
        expect(player.see("s.lastTrick.cards.find(({ seat }) => seat === s.seat).card") == card, f"{card} was lost")
        watcher.to_front().until(f"s.spectator && s.room === '{room}' && s.counts[{table[1]}] === {len(table[5]) - 1}")
        expect(host.to_front().see("[s.room, s.phase, s.host === s.seat]") == [waiting_room, "waiting", True],
               "the waiting room changed")
        for page in pages:
            page.close()
    return f"back {after_stop:.1f} s after a stop and {after_crash:.1f} s after a crash"


def dealt_anew(server: Server, driver: Chrome, draw: Random) -> None:
    """All nodes die in the second hand. The score stands, and the sheet and the replay have no gap."""
    with cluster_of(server.binary, servers=2) as cluster:
        player = Friend(cluster, driver, draw, "Mina", view=PHONE)
        player.patience = CLUSTER_PATIENCE
        # The shortest match that is sure to have a second hand.
        player.rewrite("if (message.options) message.options.target = 4")
        room = open_table(player, turn_seconds=0)
        player.press("[data-action=start]")
        play_until(player, f"s.hand === 2 && {IN_SECOND_TRICK}")
        score, hakem, commitment = player.see("[s.score, s.hakem, s.commitment]")
        watcher = watch(Page(driver, cluster.url, DESKTOP, "fa", path=f"/?room={room}"))

        nodes = cluster.nodes.values()
        for node in nodes:
            node.process.send_signal(signal.SIGSTOP)
        player.to_front().press(".held.legal")
        player.until("m.pending")
        for node in nodes:
            node.kill()
        for node in nodes:
            node.start(server.binary)
        player.until(f"s.isDealtAnew && {MINE}")
        expect("new deal. The score stands" in player.text(".anew"), "no line explains the new deal")
        expect(player.see("[s.hand, s.score, s.hakem, s.tricks]") == [6, score, hakem, [0, 0]], "the match changed")
        expect(player.see("s.commitment") != commitment, "the deal is the old one")
        shown = player.see("""[document.querySelectorAll('.held').length, document.querySelectorAll('.played').length,
            s.trick.length, !!document.querySelector('.pending, .mark.won, .recap-trick, .toast-text')]""")
        expect(shown[0] in (5, 13) and shown[1] == shown[2] and not shown[3], f"the void hand is still shown: {shown}")
        player.audit("a new deal", with_axe=True)
        player.shot("dealt-anew-en-phone")
        watcher.to_front().until(f"{IS_BACK} && s.hand === 6", CLUSTER_PATIENCE)
        expect(wording(watcher, "dealt.anew") in watcher.text(".anew"), "the watcher gets no line")
        watcher.shot("dealt-anew-fa-wide")
        watcher.close()

        play_until(player, IN_SECOND_TRICK)
        expect(not player.text(".anew"), "the line stays after the first trick")
        finish_match([player])
        expect_all_hands(player)
        player.close()


def expect_all_hands(page: Page) -> None:
    count = page.see("s.hands.length")
    expect(f"{count} hands" in page.text(".story"), "the result counts the void hand")
    page.press("[data-tool=menu]")
    page.press("dialog [data-action=sheet]")
    rows = page.until("[...document.querySelectorAll('.sheet th:has(.fair)')].map((th) => th.textContent)")
    expect(rows == [str(number + 1) for number in range(count)], f"the sheet's fair hands are {rows}")
    page.press(".dialog-close")
    open_replay(page)
    for number in range(count):
        page.until(f"document.querySelector('.of-hand b').textContent === 'Hand {number + 1} of {count}'")
        expect(page.text(".verdict.fair"), f"hand {number + 1} is called unfair")
        page.press("[data-action='next.hand']")


def expect_gone(page: Page, score: list[int]) -> None:
    page.to_front().until("m.screen === 'gone'")
    shown = page.see("[...document.querySelectorAll('.last-score dd')].map((dd) => dd.textContent)")
    expect([int(points) for points in shown] == score, f"the last score is {shown}")
    expect(not page.text(".banner") and not page.text(".toast"), "there is a second message")


def table_gone(server: Server, driver: Chrome, draw: Random) -> None:
    """A node without a disk restarts. Each way to its public table ends at one screen, which leads to a new one."""
    with single_node(server.binary, has_disk=False) as node:
        player = Friend(node, driver, draw, "Mina", view=PHONE)
        player.rewrite("if (message.options) message.options.public = true")
        room = open_table(player, turn_seconds=0)
        player.press("[data-action=start]")
        play_until(player, "s.hand === 2")
        score, seat = player.see("[s.score, localStorage.getItem('hokm.seat')]")
        watcher = watch(Page(driver, node.url, DESKTOP, "fa", path=f"/?room={room}"))
        reloaded = watch(Page(driver, node.url, PHONE, "fa", path=f"/?room={room}"))
        reloaded.wait_for_worker()
        node.kill()
        driver.refresh()
        node.start(server.binary)
        for page, name in ((player, "en-phone"), (watcher, "fa-wide"), (reloaded, "fa-phone")):
            expect_gone(page, score)
            page.audit("a table that is gone", with_axe=page is player)
            page.shot(f"gone-{name}")
        watcher.close()
        reloaded.close()

        player.to_front()
        driver.get(f"{node.url}/?room={room}")
        expect_gone(player, score)
        player.press(".quiet .button:not(.primary)")
        driver.refresh()
        expect(player.see("m.screen === 'lobby' && !m.kept && !m.invitation"), "the lobby still leads to the table")

        # A browser that was closed during the restart does not offer its stored seat, but a restored tab asks for it.
        player.run("localStorage.removeItem('hokm.gone'); localStorage.setItem('hokm.seat', arguments[0])", seat)
        driver.refresh()
        player.until("m.screen === 'lobby' && !m.kept")
        player.run("sessionStorage.setItem('hokm.seat', arguments[0])", seat)
        driver.refresh()
        expect_gone(player, score)
        player.press(".quiet .primary")
        player.until(f"s.room !== '{room}' && s.turn !== null && s.options.turn_seconds === 0")

        player.run("localStorage.removeItem('hokm.gone')")
        driver.get(f"{node.url}/?room={room}")
        expect_gone(player, [])
        driver.refresh()
        expect_gone(player, [])
        player.close()


def seat_gone(server: Server, driver: Chrome, draw: Random) -> None:
    """The page never calls a table gone that exists: after a refused token, a close with 1000, or an old note."""
    page = at_table(driver, server, "en")
    room = page.see("s.room")
    hear(page, {"type": "notice", "text": "this room has ended"})
    page.run("globalThis.old = wire; wire.close(1000)")
    page.until(f"wire !== old && {IS_BACK}")

    page.run("""const { send } = WebSocket.prototype;
        WebSocket.prototype.send = function (text) { send.call(this, text.replace('"token":"', '"token":"x')); };
        hokm.drop()""")
    page.until("m.screen === 'lobby' && m.refusal")
    expect("no longer have a seat" in page.text(".problem") and room in page.text(".invited"),
           "a lost seat is not explained")

    page.run("localStorage.setItem('hokm.gone', JSON.stringify({ room: arguments[0], at: Date.now() }))", room)
    driver.get(f"{server.url}/?room={room}")
    page.until(f"m.invitation === '{room}' && !localStorage.getItem('hokm.gone')")
    page.close()


SCENARIOS = [restarted, dealt_anew, table_gone, seat_gone]
