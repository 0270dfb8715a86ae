"""What differs between phones: the engine, its age, and the room that the browser leaves for the page."""

import json
from random import Random

from friend import Friend
from page import PHONE, Page, expect
from play import open_table
from readable import each_view, expect_readable, set_view, unreadable
from selenium.webdriver import Chrome, Keys
from server import Server
from situations import LONG_NAMES, situations
from staged import StagedPage

from scenarios.reading import PANELS, PEOPLE, font_size
from scenarios.returning import GOLDEN

# The part of an iPhone's screen that Safari leaves to the page.
IPHONE = (390, 664, True)
PHONES = [(320, 568, 100), (360, 640, 100), (390, 664, 100), (390, 844, 100), (667, 375, 100), (844, 390, 100)]
# Returns the cards of the trick and the hand that are too small, or under the chat, the scores or a message.
HIDDEN_CARDS = """const covers = [...document.querySelectorAll(".chat, .bar, .toast-text")];
    return [...document.querySelectorAll(".cloth .played, .held")].filter((card) => {
      const { left, right, top, bottom, width } = card.getBoundingClientRect();
      return width < 40 || covers.map((cover) => cover.getBoundingClientRect())
        .some((box) => right > box.left + 2 && left < box.right - 2 && bottom > box.top + 2 && top < box.bottom - 2);
    }).map(({ dataset }) => dataset.card)"""
# Returns the first whole line that the chat shows, and its position.
READING = """const { top } = document.querySelector(".lines").getBoundingClientRect();
    const line = [...document.querySelectorAll(".line")].find((one) => one.getBoundingClientRect().top >= top);
    return [line.lastChild.textContent, Math.round(line.getBoundingClientRect().top)]"""
SMALL = [(360, 640, 100), (640, 360, 100), (360, 640, 200), (640, 360, 200)]
# Each dialog with the situation and the buttons that open it. The replay has scenarios of its own.
FRONT_DIALOGS = [("practice", None, ["[data-action=practice]"]), ("picture", None, ["[data-tool=picture]"]),
                 ("rules", None, ["[data-tool=rules]"]), ("standings", None, [".own-tables .round"]),
                 ("moving", None, ["[data-action=moving]"])]
TABLE_DIALOGS = [*(panel for panel in PANELS if panel[0] != "chat"),
                 ("remove", "waiting", [".chair-top", "[data-action=remove]"]),
                 *((name, "table", ["[data-tool=menu]", f"[data-action={name}]"]) for name in ("concede", "device"))]
# Returns the main buttons that are not wholly in sight, and the controls that stay covered when they get the focus.
OUT_OF_SIGHT = """const all = (css) => [...document.querySelectorAll(`dialog :is(${css})`)]
      .filter((control) => !control.closest("[hidden], details:not([open])"));
    const isHit = (control, downs) => downs.every((down) => {
      const { left, top, width, height } = control.getBoundingClientRect();
      return control.contains(document.elementFromPoint(left + width / 2, top + height * down));
    });
    return [...all(".button.primary, .row .button, .dialog-close").filter((button) => !isHit(button, [0.05, 0.95])),
      ...all("button, .choice label").filter((control) => {
        control.scrollIntoView({ block: "nearest" });
        return !isHit(control, [0.5]) && !isHit(control, [0.1]);
      })].map((control) => `"${control.innerText}" is out of sight`)"""
AT_END = "((list) => list.scrollHeight - list.scrollTop - list.clientHeight < 2)(document.querySelector('.lines'))"


def front_page(server: Server, driver: Chrome, draw: Random) -> None:
    """No line of the front page lies on another, with and without the count of players."""
    for language in PEOPLE:
        page = Page(driver, server.url, IPHONE, language)
        page.until("document.querySelector('.online').textContent !== ''")
        # A screenshot or another size would make the browser compute all styles anew.
        findings = unreadable(page)
        expect(not findings, "; ".join(findings))
        page.shot(f"front-{language}")
        expect_readable(page, "front", PHONES)
        page.close()


def dialogs(server: Server, driver: Chrome, draw: Random) -> None:
    """A short dialog is as high as its content, and a long one scrolls."""
    for language, names in PEOPLE.items():
        page = StagedPage(server, driver, IPHONE, language)
        page.show(situations(names)["table"])
        for action, is_long in (("leave", False), ("settings", True)):
            page.press("[data-tool=menu]")
            page.press(f"[data-action={action}]")
            page.until(f"m.panel === '{action}'")
            page.shot(f"dialog-{action}-{language}")
            spare, below = page.run("""
                const bottom = (css) => document.querySelector(css).getBoundingClientRect().bottom;
                return [bottom("dialog") - bottom(".dialog-body > :last-child"), innerHeight - bottom("dialog")]""")
            expect((spare < 0 if is_long else 0 < spare < 30) and below > 0, f"{action} has {spare} px to spare")
            expect_readable(page, action, PHONES[::2])
            page.press(".dialog-close")
        page.close()


def main_buttons(server: Server, driver: Chrome, draw: Random) -> None:
    """Each dialog shows its main buttons and its way out without scrolling, and can scroll to all other controls."""
    findings = []
    staged = situations(LONG_NAMES)
    for language in PEOPLE:
        front = Page(driver, server.url, PHONE, language)
        front.run("localStorage['hokm.tables'] = JSON.stringify({ version: 1, list: arguments[0] })",
                  json.loads(GOLDEN.read_text())["tables"])
        front.run("dispatchEvent(new Event('storage'))")
        for page, panels in ((front, FRONT_DIALOGS), (StagedPage(server, driver, PHONE, language), TABLE_DIALOGS)):
            page.to_front()
            for view in each_view(page, [view for view in SMALL if page.is_chromium or view[2] == 100]):
                for name, situation, buttons in panels:
                    if situation:
                        page.show(staged[situation])
                    page.run("for (const css of arguments[0]) document.querySelector(css).click()", buttons)
                    page.until(f"m.panel === '{name}' && document.getAnimations().length === 0")
                    if name in ("options", "device", "concede", "rules", "standings"):
                        page.shot(f"dialog-{name}-{view}")
                    findings += [f"{view} {name}: {finding}" for finding in page.run(OUT_OF_SIGHT)]
                    page.run("document.querySelector('.dialog-close').click()")
            page.close()
    expect(not findings, "\n".join(findings))


def kept_changes(server: Server, driver: Chrome, draw: Random) -> None:
    """No way to close a dialog drops what the player has changed in it."""
    page = Page(driver, server.url, PHONE, "en")
    ways = (lambda: page.press(".dialog-close"), lambda: page.press_at(180, 5), lambda: page.keys(Keys.ESCAPE),
            lambda: page.run("history.back()"))
    for opening, kept in (("practice", "m.settings.practice?.target"), ("options", "s.target")):
        for close, value in zip(ways, (1, 3, 5, 10), strict=True):
            page.press(f"[data-action={opening}]")
            page.press(f"[data-option=target] [value='{value}'] + label")
            close()
            page.until(f"m.panel === null && !history.state.depth && {kept} === {value}", 10)
        if opening == "practice":
            room = open_table(page)

    guests = [Friend(server, driver, draw, name, room=room).sit() for name in ("Omid", "Kian")]
    page.to_front()
    page.press("[data-action=options]")
    for css in ("[value=strong] + label", "[data-option=players] [value='2'] + label", ".dialog-close"):
        page.press(css)
    page.until("s.notes.bots === 'strong' && m.toast?.text.includes('More people')")

    watcher = Friend(server, driver, draw, "", room=room)
    for css in ("[data-action=watch]", ".chair.free"):
        watcher.press(css)
    watcher.keys("Sara", Keys.ESCAPE)
    watcher.press(".chair.free")
    watcher.until("document.querySelector('dialog #name')?.value === 'Sara'", 10)
    for one in (watcher, *guests, page):
        one.close()


def old_browser(server: Server, driver: Chrome, draw: Random) -> None:
    """A browser without one of the needed features gets advice in both languages, and no game."""
    for feature in ("Array.prototype.findLast", "window.HTMLDialogElement"):
        page = Page(driver, server.url, PHONE)
        expect(not page.see("document.querySelector('.outdated').checkVisibility()"), "a new browser is called old")
        page.cdp("Page.addScriptToEvaluateOnNewDocument", source=f"delete {feature}")
        driver.refresh()
        text = page.text()
        expect(all(words in text for words in ("too old", "قدیمی", "15.4")) and "Opening" not in text, text)
        expect(page.run("return globalThis.hokm") is None and page.complaints(), "the page has started")
        page.shot("outdated")
        page.close()


def large_text(server: Server, driver: Chrome, draw: Random) -> None:
    """With a default font of 200 %, the prompt, the names and the scores grow on every upright phone."""
    for language, names in PEOPLE.items():
        page = StagedPage(server, driver, PHONE, language)
        page.show(situations(names)["table"])
        for screen, growth in (((320, 568), 1.2), ((360, 640), 1.35), ((390, 664), 1.45), ((390, 844), 1.45)):
            sizes = []
            for percent in (100, 200):
                set_view(page, (*screen, percent))
                sizes.append([font_size(page, css) for css in (".prompt span", ".seat-top .seat-name", ".side-points")])
            least = min(large / normal for normal, large in zip(*sizes, strict=True))
            expect(least >= growth, f"{screen}: {sizes}")
            page.shot(f"large-text-{language}-{screen[0]}x{screen[1]}")
        page.close()


def open_chat(server: Server, driver: Chrome, draw: Random) -> None:
    """The open chat leaves the trick and the hand in sight, and a card can be played."""
    for language, names in PEOPLE.items():
        page = StagedPage(server, driver, IPHONE, language)
        staged = situations(names)
        page.show(staged["table"])
        page.press("[data-tool=chat]")
        views = PHONES + [(768, 1024, 100)] + ([(390, 664, 200)] if page.is_chromium else [])
        for view in each_view(page, views):
            for name in ("three", "watched", "full-hand"):
                said = [{"type": "said", "seat": 1, "text": text} for text in names]
                page.show([*staged[name], {"type": "events", "version": 3, "events": said}])
                page.steady()
                if name != "three":
                    page.shot(f"open-chat-{name}-{view}")
                hidden = page.run(HIDDEN_CARDS)
                expect(not hidden, f"{view} {name}: the chat hides {hidden}")
                lines = page.see("document.querySelector('.lines').clientHeight")
                expect(lines >= 44, f"{view} {name}: the lines have {lines} px")
        page.show(staged["table"])
        page.press(".held[data-card=KD]")
        page.until("moves.join() === 'KD' && m.panel === 'chat'")
        page.close()


def reading_chat(server: Server, driver: Chrome, draw: Random) -> None:
    """New lines don't move the one that a player reads, even when the oldest ones are dropped."""
    def say(numbers: range, seat: int = 1) -> None:
        page.events(*({"type": "said", "seat": seat, "text": f"line {number}"} for number in numbers))

    page = StagedPage(server, driver, IPHONE)
    page.stage()
    page.press("[data-tool=chat]")
    say(range(98))
    expect(page.see(AT_END), "the chat does not follow new lines")
    page.run("document.querySelector('.lines').scrollTop -= 700")
    reading = page.run(READING)
    say(range(98, 110))
    after = page.run(READING)
    # A browser scrolls by whole pixels, so each of the ten dropped lines may leave a fraction.
    expect(after[0] == reading[0] and abs(after[1] - reading[1]) < 10, f"the chat jumps from {reading} to {after}")
    say(range(1), seat=0)
    expect(page.see(AT_END), "the player's own line is not shown")
    page.close()


SCENARIOS = [front_page, dialogs, main_buttons, kept_changes, old_browser, large_text, open_chat, reading_chat]
