"""Strangers can't spoil a table, and a newcomer gets neither blame nor credit."""

from random import Random

from friend import MATCH_PATIENCE, Friend
from page import BLANK, PHONE, expect
from play import open_table
from selenium.webdriver import Chrome
from server import Server

from scenarios.learning import open_replay
from scenarios.meeting import wording

INSULT = "You are all donkeys"


def say(page: Friend, text: str) -> None:
    page.to_front().press(".chat-field")
    page.keys(text + "\n")
    page.until(f"s.chat.some((line) => line.text === '{text}')")


def namesakes(server: Server, driver: Chrome, draw: Random) -> None:
    """Muting one Ali leaves the other, and holds when the first returns under another name."""
    for language in ("en", "fa"):
        host = Friend(server, driver, draw, "Mina", language, PHONE)
        room = open_table(host)
        pest, other = (Friend(server, driver, draw, "Ali", room=room).sit() for _ in range(2))
        host.to_front().until("s.people[2]")
        host.press(".chair-right")
        host.press("[data-action=mute]")
        for page, text in ((pest, "noise"), (other, "hello")):
            page.to_front().press("[data-tool=chat]")
            say(page, text)
        pest.to_front().press(".chat-close")
        pest.press("[data-tool=menu]")
        pest.press("[data-action=leave]")
        pest.until("m.screen === 'lobby'")
        driver.get(server.url + BLANK)
        pest.run("""localStorage.setItem('hokm.name', '"Reza"')""")
        driver.get(f"{server.url}/?room={room}")
        pest.sit().press("[data-tool=chat]")
        say(pest, "more noise")
        say(other, "bye")
        host.to_front().until("s.chat.at(-1)?.text === 'bye'")
        heard = host.see("s.chat.map(({ text }) => text)")
        expect(heard == ["hello", "bye"] and host.see("s.seats[1].name") == "Reza", f"the host has read {heard}")
        expect(wording(host, "muted") in host.text(".chair-right"), host.text(".chair-right"))
        host.shot(f"muted-namesake-{language}")
        for page in (pest, other, host):
            page.close()


def insulting_name(server: Server, driver: Chrome, draw: Random) -> None:
    """At a public table, where watchers can't chat, a player hides and reports a watcher's name."""
    for language in ("en", "fa"):
        host = Friend(server, driver, draw, "Mina", language, PHONE)
        host.rewrite("if (message.options) Object.assign(message.options, { public: true, turn_seconds: 0 })")
        room = open_table(host)
        host.press("[data-action=start]")
        host.until("s.turn !== null")
        pest = Friend(server, driver, draw, INSULT, room=room)
        pest.press("[data-action=watch]")
        host.to_front().until(f"document.querySelector('.audience')?.innerText.includes('{INSULT}')")
        host.press("[data-tool=chat]")
        host.audit("a watcher in the chat")
        host.shot(f"watcher-name-{language}")
        host.press(".audience-list [data-action=mute]")
        host.press(".audience-list [data-action=report]")
        host.press("[data-action='report.name']")
        host.until("m.toast?.kind === 'good'")
        expect(INSULT not in host.text("#app"), "the name is still shown")
        host.shot(f"watcher-muted-{language}")
        pest.close()
        # Other scenarios count the public tables.
        host.to_front().run("wire.send(JSON.stringify({ type: 'leave' }))")
        host.close()
    expect(server.process is None or INSULT in server.process.log_end(), "the operator's log lacks the name")


def newcomer(server: Server, driver: Chrome, draw: Random) -> None:
    """A player who sits down at a deal is not said to have seen cards, and the earlier hand stays the bot's."""
    host = Friend(server, driver, draw, "Mina", view=PHONE)
    # The shortest match that is sure to have a second hand.
    host.rewrite("if (message.options) message.options.target = 4")
    room = host.start_with_bots()
    late = Friend(server, driver, draw, "سارا", "fa", PHONE, room).sit()
    late.until("s.queued === 1")
    bot = late.see("s.seats[1].name")
    host.play_while("s.hand === 1")
    for page in (host, late):
        page.to_front().until("s.latecomers.seated.length === 1 && s.seats[1].bot === false", MATCH_PATIENCE)
        expect("سارا" not in page.text(".latecomers"), page.text(".latecomers"))
        page.shot(f"newcomer-{page.see('m.settings.language')}")
    for page in (host, late):
        page.play_while("true")
    for page, name in ((host, bot), (late, wording(late, f"bot.{bot}"))):
        page.to_front().until("s.phase === 'over'", MATCH_PATIENCE)
        open_replay(page)
        expect(page.text(".replay-players [data-seat='1'] .seat-name") == name, page.text(".replay-players"))
        page.shot(f"newcomer-replay-{page.see('m.settings.language')}")
        page.press("[data-action='next.hand']")
        page.until("document.querySelector(\".replay-players [data-seat='1']\").innerText.includes('سارا')")
    for page in (late, host):
        page.close()


SCENARIOS = [namesakes, insulting_name, newcomer]
