"""The page's texts in use: the rules of the player's own table, and sentences about the player."""

import re
from random import Random

from friend import Friend, finish_match
from page import DESKTOP, Page, expect
from play import open_table, set_options
from scenarios.learning import open_replay
from selenium.webdriver import Chrome
from server import Server

VIEWS = {"en": (390, 844, True), "fa": (320, 568, True)}
# Each table changes the one before it: the options, the terms with their numbers, and the rules.
TABLES = [
    ({"players": 3, "target": 5, "turn_seconds": 15, "no_trump": True}, {"target": 5, "turn": 15},
     "1.three 2.three 5.three no_trump 6"),
    ({"players": 2, "target": 1, "turn_seconds": 0, "redeal": True}, {"target.one": 1, "no.limit": 0},
     "1.two 2.two redeal stock 5 no_trump 6.two"),
]


def rule_text(page: Page, key: str, n: int = 0) -> str:
    return page.run("return hokm.t(...arguments)", f"rules.{key}", {"n": n})


def expect_guide(page: Page, terms: dict[str, int], rules: str, picture: str) -> None:
    page.until("document.querySelector('dialog[open] .rules') !== null")
    title, *sentences = [rule_text(page, key, n) for key, n in terms.items()]
    expect(page.text(".house-rule") == f"{title}: {' '.join(sentences)}", page.text(".house-rule"))
    shown = page.text(".rules").splitlines()
    expect(shown == [rule_text(page, key) for key in rules.split()], f"the rules are {shown}")
    expect("rules." not in page.text("dialog"), "a text is missing")
    page.audit(picture)
    page.shot(picture)
    page.press(".dialog-close")


def own_rules(server: Server, driver: Chrome, draw: Random) -> None:
    """The guide has the table's own rules, and no others."""
    for language, view in VIEWS.items():
        page = Page(driver, server.url, view, language)
        page.resize(*DESKTOP[:2])
        page.press("[data-tool=rules]")
        page.press("[data-action='terms.rules']")
        expect_guide(page, {"usual": 0, "target": 7}, "5 6", f"guide-{language}-4")
        page.resize(*view[:2])
        open_table(page)
        for options, terms, rules in TABLES:
            set_options(page, **options)
            page.press("[data-tool=menu]")
            page.press("dialog [data-action=rules]")
            expect_guide(page, {"table": 0, **terms}, rules, f"guide-{language}-{options['players']}")
        page.close()


def second_person(server: Server, driver: Chrome, draw: Random) -> None:
    """The replay addresses the player in the second person, and the others in the third."""
    for language, own, other in (("en", "You played", "\u2069 played"), ("fa", "شما [^.]+ انداختید", r"انداخت\.")):
        page = Friend(server, driver, draw, "Mina", language, VIEWS[language])
        open_table(page, target=1, turn_seconds=0)
        page.press("[data-action=start]")
        finish_match([page])
        page.shot(f"wording-{language}-end")
        open_replay(page)
        page.press("[data-action='next.trick']")
        spoken = page.until("m.subject.step === 1 && document.querySelector('dialog > [aria-live]').textContent")
        expect([len(re.findall(pattern, spoken)) for pattern in (own, other)] == [1, 3], spoken)
        page.point(".verdict.fair")
        page.shot(f"wording-{language}-replay")
        page.close()


SCENARIOS = [own_rules, second_person]
