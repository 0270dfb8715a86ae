"""What networks and servers do to a player. The server's part is played here: a test cannot wait for
two machines to fail at once."""

import json

from page import BLANK, DESKTOP, PHONE, Page, expect
from selenium.webdriver.common.keys import Keys

WIRE = """const Real = WebSocket;
    globalThis.WebSocket = class extends Real {
      constructor(url, protocol) {
        super(sessionStorage.getItem("cut") ? `${url}/nowhere` : url, protocol);
        // A look at a table has no such handler.
        queueMicrotask(() => { if (this.onmessage) globalThis.wire = this; });
      }
    }"""

# A version after which nothing that the server itself says is news.
LAST = 1_000_000


def at_table(driver, server, language, view=DESKTOP):
    """A page in a match with bots, with its socket at hand as `wire`."""
    page = Page(driver, server.url, view, language)
    page.cdp("Page.addScriptToEvaluateOnNewDocument", source=WIRE)
    driver.refresh()
    page.press("[data-way=bots]")
    page.until("s.turn !== null && s.turn.seat === s.seat")
    return page


def hear(page, frame):
    page.run("wire.onmessage({ data: arguments[0] })", json.dumps(frame))


def back_again(server, driver, draw):
    """Who is back is not called offline, though the table has yet to tell that he was away."""
    page = at_table(driver, server, "en")
    expect("offline" in page.interrupt(".seat-bottom")[0], "a lost connection is seen at one's own seat")
    missed = {"type": "presence", "seat": page.see("s.seat"), "online": False}
    hear(page, {"type": "events", "version": LAST, "events": [missed]})
    page.until("s.seats[s.seat].online === false")
    expect("offline" not in page.text(".seat-bottom"), "and its return too")
    page.close()


def room_lost(server, driver, draw):
    """Who loses the table is told so, in his language, and returns if it does; a button leads on."""
    page = at_table(driver, server, "fa")
    hear(page, {"type": "notice", "code": "room_lost", "text": "this room was lost"})
    page.run("sessionStorage.setItem('cut', 'yes'); wire.onclose({ code: 1013 })")
    page.until("m.screen === 'lost'")
    page.audit("a lost table", with_axe=True)
    page.shot("lost-fa-wide")
    expect("در دسترس نیست" in page.text("h1") and page.text(".last-score"), "the loss is said")
    expect(not page.text(".toast") and not page.text(".banner"), "and nothing beside it")
    page.run("sessionStorage.removeItem('cut')")
    page.until("m.screen === 'table' && m.status.kind === 'open'")
    hear(page, {"type": "notice", "code": "room_lost", "text": "this room was lost"})
    page.press(".quiet .button:not(.primary)")
    page.until("m.screen === 'lobby' && !m.invitation")
    expect(page.see("m.kept !== null"), "the way back is kept: one of the servers may come back")
    page.close()

    page = at_table(driver, server, "en")
    room = page.see("s.room")
    hear(page, {"type": "notice", "code": "room_lost", "text": "this room was lost"})
    page.press(".quiet .primary")
    page.until(f"m.screen === 'table' && s.room !== '{room}' && s.turn !== null")
    page.close()


def no_way_back(server, driver, draw):
    """Who comes back and finds no server is told so, and need not wait for it."""
    page = at_table(driver, server, "en")
    page.run("sessionStorage.setItem('cut', 'yes')")
    driver.refresh()
    page.until("m.status.kind === 'reconnecting' && m.status.code")
    expect("Connecting" in page.text(".banner"), "that there is no way is said")
    page.point("[data-way=bots]")
    # Between two steps, the page could reconnect and return to the former table.
    page.run("sessionStorage.removeItem('cut'); document.querySelector('[data-way=bots]').click()")
    page.until("m.screen === 'table' && s.turn !== null")
    expect(page.text(".banner") == "", "and no longer than that")
    page.close()


def said_offline(server, driver, draw):
    """What is said while there is no connection is heard once there is one again; what was lost on the
    way is in the field again."""
    page = at_table(driver, server, "en")
    page.run("sessionStorage.setItem('cut', 'yes'); hokm.drop()")
    page.until("m.status.kind === 'reconnecting'")
    page.press(".chat-field")
    page.keys("one moment", Keys.ENTER)
    page.press("[data-emote=sorry]")
    page.run("sessionStorage.removeItem('cut')")
    page.until("s.chat.length === 2")
    expect("one moment" in page.text(".lines") and "Sorry" in page.text(".lines"), "both are heard")
    page.run("wire.send = () => {}")
    page.press(".chat-field")
    page.keys("lost", Keys.ENTER)
    page.run("hokm.drop()")
    page.until("document.querySelector('.chat-field').value === 'lost'")
    page.close()


def covered(server, driver, draw):
    """Whose turn it is gets through to a player who chats on a phone, and to one who only hears the page."""
    page = at_table(driver, server, "en", PHONE)
    page.press("[data-tool=chat]")
    page.until("m.panel === 'chat'")
    page.point(".chat-prompt")
    words = "You are the hakem" if page.see("s.turn.action") == "trump" else "Your turn"
    expect(words in page.text(".chat-prompt"), f"the chat says whose turn it is: {page.text('.chat-prompt')}")
    page.audit("chat in one's own turn")
    page.shot("chat-en-phone")
    page.press(".chat-close")
    page.press("[data-tool=sheet]")
    page.until("m.panel === 'sheet'")
    turn = {"type": "turn", "seat": page.see("s.seat"), "action": "play", "hand": 1, "ply": 0, "deadline_ms": None}
    hear(page, {"type": "events", "version": LAST, "events": [turn]})
    expect(page.text("dialog[open] .spoken").split(".")[0] == "Your turn", "the turn is spoken where screen readers are")
    page.press(".dialog-close")
    page.until("m.panel === null")
    expect(page.text("body > .spoken") == "", "and not again outside")
    page.close()


def step_back(server, driver, draw):
    """Back closes a panel, and asks before it leaves a match. A panel that is closed costs no step."""
    page = at_table(driver, server, "fa", PHONE)
    steps = page.run("return history.length")
    for tool, panel in (("chat", "chat"), ("menu", "menu")):
        page.press(f"[data-tool={tool}]")
        page.until(f"m.panel === '{panel}'")
        driver.back()
        page.until("m.panel === null && m.screen === 'table'")
    for close in (".chat-close", "[data-tool=chat]"):
        page.press("[data-tool=chat]")
        page.press(close)
        page.until("m.panel === null && history.state?.depth === 1")
    page.press("[data-tool=chat]")
    driver.refresh()
    page.until("m.status.kind === 'open' && history.state?.depth === 1")
    driver.back()
    page.until("m.panel === 'leave'")
    page.press(".leave [data-first]")
    page.until("m.panel === null && m.screen === 'table' && history.state?.depth === 1")
    driver.back()
    page.until("m.panel === 'leave'")
    page.press("[data-action=leave-now]")
    page.until("m.screen === 'lobby' && history.state.depth === 0 && location.search === ''")
    expect(page.run("return history.length") <= steps + 1, "no entry is left behind but those ahead")
    driver.back()
    expect(driver.current_url.endswith(BLANK), f"the next step leads out: {driver.current_url}")
    page.close()


def by_hand(server, driver, draw):
    """Where a browser can neither share nor copy, as over plain http, the link is there to be copied."""
    page = Page(driver, server.url, PHONE, "fa")
    page.run("for (const name of ['share', 'clipboard']) Object.defineProperty(navigator, name, { value: undefined })")
    page.press("[data-way=friends]")
    page.until("s.phase === 'waiting'")
    for tools in (["[data-action=share]"], ["[data-tool=menu]", "dialog [data-action=share]"]):
        for tool in tools:
            page.press(tool)
        page.until("m.panel === 'link'")
        marked = page.run("const { value, selectionStart, selectionEnd } = document.activeElement;"
                          "return value?.slice(selectionStart, selectionEnd)")
        expect(marked == f"{server.url}/?room={page.see('s.room')}&table={page.see('s.table')}", f"the link is marked: {marked}")
        page.audit("the link", with_axe=True)
        page.press(".dialog-close")
        page.until("m.panel === null")
    page.close()


def own_link(server, driver, draw):
    """Whose tab was closed comes back to his seat, by the link of his table too, whatever he tries first."""
    page = at_table(driver, server, "en")
    room, link = page.see("[s.room, s.table]")
    page.run("sessionStorage.clear()")
    driver.refresh()
    expect(page.see("m.screen === 'lobby' && m.invitation") == link, "the address invites him")
    page.shot("own-link-en")
    expect(page.text("[data-way=return]") != "", "and offers him his seat, not another's")
    page.press(".invited .row .button")
    page.press("[data-way=join]")
    page.run("document.querySelector('#code').value = arguments[0]", room)
    page.press("[data-action=watch]")
    page.until("m.screen === 'table' && s.spectator")
    page.press("[data-tool=menu]")
    page.press("[data-action=leave]")
    page.until("m.screen === 'lobby' && m.kept !== null")
    page.press("[data-way=return]")
    page.until("m.screen === 'table' && !s.spectator && s.turn !== null")
    expect(page.see("s.room") == room, "it is the same table")
    page.close()


SCENARIOS = [back_again, room_lost, no_way_back, said_offline, covered, step_back, by_hand, own_link]
