"""The table stays readable: under messages, with a large default font, and with a Persian zero."""

import os
from random import Random

from friend import Friend, finish_match
from page import PHONE, Page, expect
from play import open_table
from readable import LARGE_TEXT, NORMAL_TEXT, READABLE, View, each_view, expect_readable, set_view, unreadable
from scenarios.learning import open_replay
from selenium.webdriver import Chrome
from server import Server
from situations import LONG_NAMES, NAMES, PERSIAN_NAMES, Frame, situations
from staged import TRICK, StagedPage, turn

# Without ALL_VIEWS=1, only the smallest screen gets every situation in both languages. That halves the time.
ALL_VIEWS = bool(os.environ.get("ALL_VIEWS"))
PEOPLE = {"en": NAMES, "fa": PERSIAN_NAMES}
CHAT = {"en": "Why did you trump my ace? I was winning that trick anyway. ",
        "fa": "چرا آس من را بریدی؟ این دست که مال خودمان بود. "}
NOTICE = {"en": "Mohammad Reza of Isfahan is the host now", "fa": "حالا محمدرضا و دوستان قدیمی میزبان است"}
PANEL_VIEWS = [(320, 568, 200), (320, 568, 150), (844, 390, 200), (1280, 800, 200)]
MENU = "[data-tool=menu]"
# A dialog, the situation that has it, and the buttons that open it.
PANELS = [("options", "waiting", ["[data-action=options]"]), ("person", "waiting", [".chair-top"]),
          ("menu", "table", [MENU]), ("last", "table", [MENU, "[data-action='last.trick']"]),
          ("sheet", "three", ["[data-tool=sheet]"]), ("chat", "table", ["[data-tool=chat]"]),
          *[(name, "table", [MENU, f"[data-action={name}]"]) for name in ("rules", "settings", "leave")]]
# Situations a script. A busy machine must finish them within the time limit of a script.
BATCH = 7
# One script shows and measures a situation, so that no timer can remove a message in between.
CHECK = READABLE + """return arguments[0].flatMap(([name, frames, expected]) => {
      for (const frame of frames) wire.onmessage({ data: JSON.stringify(frame) });
      const missing = expected.filter((css) =>
        !document.querySelector(css)?.checkVisibility({ visibilityProperty: true }));
      if (hokm.model.state.matchNumber !== frames[0].state.match) missing.push("the situation");
      return [...missing.map((what) => `${what} is not shown`), ...readable()].map((finding) => `${name}: ${finding}`);
    })"""
# Returns the opacity in the middle of a zero in the element's font, and the zero's width in em.
ZERO = """const { fontWeight, fontFamily } = getComputedStyle(document.querySelector(arguments[0]));
    const pen = document.createElement("canvas").getContext("2d");
    pen.font = `${fontWeight} 100px ${fontFamily}`;
    const { actualBoundingBoxLeft: left, actualBoundingBoxRight: right, actualBoundingBoxAscent: above,
      actualBoundingBoxDescent: below } = pen.measureText("۰");
    pen.fillText("۰", left, above);
    return [pen.getImageData((left + right) / 2, (above + below) / 2, 1, 1).data[3], (left + right) / 100]"""


def talking(frames: list[Frame], text: str) -> list[Frame]:
    """Adds a message of the greatest length from each seat, or an emote if the text is empty."""
    line = {"type": "said", "text": (text * 200)[:200]} if text else {"type": "emoted", "emote": "bravo"}
    events = [{**line, "seat": seat} for seat, player in enumerate(frames[0]["state"]["seats"]) if player]
    # Another room has an empty chat. A long one would be slow to lay out.
    first = {**frames[0], "room": f"WM2Q{frames[0]['state']['match']:02}"}
    return [first, *frames[1:], {"type": "events", "version": 3, "events": events}]


def share(views: list[View], language: str) -> list[View]:
    """Returns the first view and every second of the others, so that the languages share them."""
    return views if ALL_VIEWS else [views[0], *views[1 + (language == "fa")::2]]


def check_situations(page: StagedPage, language: str, views: list[View]) -> list[str]:
    """Returns the findings for each situation with bubbles and a toast, and for some with more messages."""
    staged = situations(LONG_NAMES)
    toast = {"type": "notice", "text": NOTICE[language]}
    cases = [(name, [*talking(frames, CHAT[language]), toast], [".bubble", ".toast-text"])
             for name, frames in staged.items()]
    cases += [(f"paused {name}", [*talking(staged[name], "W"), toast, {"type": "waiting"}], [".banner"])
              for name in ("full-hand", "end")]
    announcement = {**toast, "text": CHAT[language] * 3}
    cases.append(("announcement", [*talking(staged["full-hand"], ""), announcement], [".emote"]))
    findings = []
    for index, view in enumerate(each_view(page, share(views, language))):
        chosen = cases if ALL_VIEWS or index == 0 else cases[index % 2::2]
        for start in range(0, len(chosen), BATCH):
            findings += [f"{view} {finding}" for finding in page.run(CHECK, chosen[start:start + BATCH])]
    return findings


def uncovered(server: Server, driver: Chrome, draw: Random) -> None:
    """No bubble, toast, banner, hint or line about latecomers covers the trick, the hand or the score."""
    findings = []
    for language, names in PEOPLE.items():
        page = StagedPage(server, driver, PHONE, language, settings={"hints": True})
        for view in each_view(page, [(320, 568, 100), (390, 844, 100), (1280, 800, 100)]):
            page.show(talking(situations(names)["table"], CHAT[language]))
            page.shot(f"bubbles-{view}")
        findings += check_situations(page, language, NORMAL_TEXT)
        page.close()
    expect(not findings, "\n".join(findings))


def turn_in_chat(server: Server, driver: Chrome, draw: Random) -> None:
    """The chat shows the turn and leaves the score free. It stays open, or a tap on a phrase could play a card."""
    for language in PEOPLE:
        page = StagedPage(server, driver, PHONE, language)
        page.stage(trick=TRICK, turn=None)
        page.press("[data-tool=chat]")
        page.events(turn(0))
        for _ in each_view(page, [(320, 568, 200), (844, 390, 100)]):
            for css in (".chat-prompt.mine", ".chat-close", ".score-side.ours", ".score-side.theirs", ".trump-badge"):
                page.point(css)
        page.close()


def newest_line(server: Server, driver: Chrome, draw: Random) -> None:
    """The chat opens at its newest line, although the table then takes a part of its height."""
    page = StagedPage(server, driver, PHONE)
    page.show(talking(situations()["table"], CHAT["en"]))
    page.press("[data-tool=chat]")
    page.until("m.panel === 'chat'")
    below = page.run("const l = document.querySelector('.lines'); return l.scrollHeight - l.scrollTop - l.clientHeight")
    expect(below < 2, f"{below} px of the chat lie below its edge")
    page.close()


def font_size(page: Page, css: str) -> float:
    return page.run("return parseFloat(getComputedStyle(document.querySelector(arguments[0])).fontSize)", css)


def large_table(server: Server, driver: Chrome, draw: Random) -> None:
    """Each situation with a default font size of 150 % and 200 %. The table's text grows where it has room."""
    findings = []
    for language, names in PEOPLE.items():
        page = StagedPage(server, driver, PHONE, language, settings={"hints": True})
        page.show(situations(names)["table"])
        for screen, growth in (((320, 568), 1), ((390, 844), 1.15), ((1280, 800), 1.2)):
            set_view(page, (*screen, 100))
            normal = font_size(page, ".prompt span")
            set_view(page, (*screen, 200))
            expect(font_size(page, ".prompt span") >= normal * growth, f"the text does not grow on {screen}")
            page.shot(f"large-table-{language}-{screen[0]}")
        findings += check_situations(page, language, LARGE_TEXT)
        page.close()
    expect(not findings, "\n".join(findings))


def large_dialogs(server: Server, driver: Chrome, draw: Random) -> None:
    """The dialogs, the chat and the screen of a lost table follow the default font size in full."""
    findings = []
    staged = situations(LONG_NAMES)
    for language in PEOPLE:
        page = StagedPage(server, driver, PHONE, language)
        for view in each_view(page, share(PANEL_VIEWS, language)):
            for name, situation, buttons in PANELS:
                page.show(talking(staged[situation], CHAT[language]) if name == "chat" else staged[situation][:1])
                page.run("for (const css of arguments[0]) document.querySelector(css).click()", buttons)
                page.until(f"m.panel === '{name}'")
                findings += [f"{view} {name}: {finding}" for finding in unreadable(page)]
                if view.endswith("320x568-200"):
                    page.shot(f"large-{name}-{language}-320")
                    size = font_size(page, ".line-text" if name == "chat" else ".dialog-body")
                    expect(size == 32, f"the text of {name} has {size} px")
                page.run("document.querySelector('.dialog-close').click()")
        page.show([*staged["three"], {"type": "notice", "code": "room_lost"}])
        page.until("m.screen === 'lost'")
        expect_readable(page, "lost", PANEL_VIEWS[:1])
        page.close()
    expect(not findings, "\n".join(findings))


def large_match(server: Server, driver: Chrome, draw: Random) -> None:
    """A player gets from the front page through a match to its replay at 320 px and 200 %."""
    def look(name: str) -> None:
        expect_readable(page, name, share(PANEL_VIEWS, language))
        set_view(page, (320, 568, 200))
        page.shot(f"large-{name}-{language}-320")

    for language, names in PEOPLE.items():
        page = Friend(server, driver, draw, names[0], language, view=PHONE)
        look("front")
        page.press("[data-way=join]")
        page.point(".code")
        look("code")
        page.press(".sheet-card .row > :last-child")
        open_table(page, target=1, turn_seconds=0)
        look("waiting")
        page.press("[data-action=start]")
        finish_match([page])
        look("end")
        open_replay(page)
        look("replay")
        page.close()


def persian_zero(server: Server, driver: Chrome, draw: Random) -> None:
    """A zero is a ring in the scores and in all other text, and stays a digit for screen readers."""
    page = StagedPage(server, driver, (390, 844, True), "fa")
    page.run("return document.fonts.ready.then(() => true)")
    over = {"phase": "over", "turn": None}
    for name, css, changes in (("table", ".side-points", {}), ("end", ".final-points", over)):
        page.stage(score=[0, 10], trump="D", **changes)
        page.shot(f"zero-{name}-fa")
        expect(page.text(css) == "۰", f"the score is {page.text(css)}")
        for place in (css, "body", "dialog", "button"):
            middle, width = page.run(ZERO, place)
            expect(middle == 0 and width > 0.35, f"the zero of {place} is a dot, {width:.2f} em wide")
    page.close()


def injected_faults(server: Server, driver: Chrome, draw: Random) -> None:
    """The checker finds each kind of fault."""
    page = StagedPage(server, driver)
    page.stage(trick=TRICK, turn=0)
    for css, style, wanted in (
        ("[data-tool=menu]", "position: fixed; inset: 0; width: auto; height: auto",
         ["covers .played", "covers .held", "covers .score-side"]),
        (".trick", "--laid: 5px", ["5 px wide"]),
        (".seat-left", "left: auto; right: var(--edge)", [".avatar overlaps .avatar"]),
        (".prompt b", "font-size: 100px", [".prompt b is cut off"]),
        (".prompt b", "width: 1em; white-space: normal; overflow-wrap: anywhere", ["is broken"]),
    ):
        expect(not unreadable(page), f"without a fault: {unreadable(page)}")
        restyle = "document.querySelector(arguments[0]).style.cssText = arguments[1]"
        page.run(restyle, css, style)
        found = "; ".join(unreadable(page))
        expect(all(words in found for words in wanted), f"{style} gives: {found}")
        page.run(restyle, css, "")
    page.close()


SCENARIOS = [injected_faults, uncovered, turn_in_chat, newest_line, large_table, large_dialogs, large_match,
             persian_zero]
