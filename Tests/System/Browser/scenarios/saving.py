"""A match as a file."""

import json
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from random import Random

from friend import Friend, finish_match
from page import Page, expect
from play import open_table
from relay import CLOSE, relay_to
from scenarios.keeping import VIEWS
from scenarios.meeting import wording
from scenarios.learning import open_replay
from selenium.webdriver import Chrome
from selenium.webdriver.common.keys import Keys
from server import Server
from support.paths import ROOT
from support.waiting import wait

GOLDEN = ROOT / "Tests/Fixtures/Formats/0.3.0/replay.json"
STEPS = "m.subject.replay.steps.map(({ held, trick, tricks }) => [held, trick.map(({ card }) => card), tricks])"


def open_file(page: Page, file: Path) -> str:
    """Returns the verdict on the first deal, or the refusal."""
    page.run("document.querySelector('dialog[open] .dialog-close')?.click()")
    page.until("m.panel === null && !history.state.depth")
    page.find(".open-replay input").send_keys(str(file))
    return page.until("""!document.querySelector('.open-replay input').value
        && (document.querySelector('.verdict') ?? document.querySelector('.open-replay .problem')).innerText.trim()""")


def verify(server: Server, file: Path) -> int:
    return subprocess.check_output([server.binary, "verify", file], text=True).count("dealt as promised")


def saved_match(server: Server, driver: Chrome, draw: Random) -> None:
    """A saved match opens without the server, and `hokmd verify` reads it."""
    for language, players in (("en", 4), ("fa", 2)):
        with tempfile.TemporaryDirectory() as folder, relay_to(server.url) as relay:
            page = Friend(relay, driver, draw, "مینا", language, VIEWS[language])
            page.cdp("Browser.setDownloadBehavior", behavior="allow", downloadPath=folder)
            page.rewrite(f"Object.assign(message.options ?? {{}}, {{ target: {players // 2}, players: {players} }})")
            file = Path(folder, f"hokm-{open_table(page)}-1.json")
            page.press("[data-action=start]")
            finish_match([page])
            open_replay(page)
            steps, hands = page.see(f"[{STEPS}, s.hands.length]")
            page.press("[data-action='file.save']")
            wait("the download", lambda file=file: file.exists() and file.stat().st_size)
            page.shot(f"replay-save-{language}")
            expect(verify(server, file) == hands, "the command does not check each hand")
            page.press(".dialog-close")
            page.press("[data-action=home]")
            page.until("m.screen === 'lobby' && !location.search")
            page.wait_for_worker()
            relay.answer = lambda path: CLOSE
            driver.refresh()
            open_file(page, file)
            expect(page.text(".verdict.fair") and page.see(STEPS) == steps, "the file shows another hand")
            page.keys(*[Keys.PAGE_DOWN] * hands)
            page.press("[data-action='next.trick']")
            page.until(f"m.subject.replay.hand === {hands} && m.subject.step === 1 && m.subject.replay.isFair")
            page.audit("a saved match", with_axe=True)
            page.shot(f"replay-file-{language}")
            expect(not any("Uncaught" in line for line in page.complaints()), "the page has failed")


def changed_files() -> Iterator[tuple[str, bytes]]:
    """Yields the expected outcome and the file."""
    text = GOLDEN.read_text()
    header, first, *_ = parts = json.loads(text)
    yield "fair", text.encode()
    for encoding in ("utf-8-sig", "utf-16"):
        yield "fair", json.dumps(parts, indent=2, sort_keys=True).replace("\n", "\r\n").encode(encoding)
    for outcome, old, new in (
            ("fair", "مینا", "<img src=x>"),
            ("fair", '"events":[', '"events":[{"type":"unknown"},'),
            ("fair", '"type":"played"', '"type":"played","x":' + "[" * 50_000 + "]" * 50_000),
            ("unfair", first["events"][-1]["reveal"]["seed"], "0" * 64),
            ("unfair", '"seen":{"commitment":"', '"seen":{"commitment":"0'),
            ("newer", '"version":1', '"version":2'),
            ("damaged", '"cards":["', '"cards":["../'),
            ("damaged", '"type":"played"', '"type":"Played"'),
            ("damaged", '"type":"played"', '"type":"__proto__"'),
            ("damaged", '"winner":', '"winner":9'),
            ("damaged", "مینا", "x" * 5000)):
        expect(old in text, f"the golden file lacks {old}")
        yield outcome, text.replace(old, new, 1).encode()
    yield "fair", json.dumps([header, first]).encode()
    yield "empty", json.dumps([header]).encode()
    yield "large", b" " * (9 << 20)
    yield "foreign", b""
    yield "foreign", bytes(range(256))
    yield "damaged", json.dumps([header, first, first]).encode()
    yield "damaged", text.encode()[:-99]


def replay_files(server: Server, driver: Chrome, draw: Random) -> None:
    """The golden file opens, also after an editor has saved it. Other files are explained."""
    expect(verify(server, GOLDEN) > 1, "the command does not read the golden file")
    cases = list(changed_files())
    with tempfile.TemporaryDirectory() as folder:
        for language, view in VIEWS.items():
            page = Page(driver, server.url, view, language)
            page.shot(f"replay-front-{language}")
            for index, (outcome, content) in enumerate(cases if language == "en" else dict(cases).items()):
                file = Path(folder, f"{language}{index}.json")
                file.write_bytes(content)
                shown = open_file(page, file)
                expect(shown == wording(page, f"file.{outcome}"), f"{file.name} is not {outcome}: {shown}")
                expect(not page.see("document.querySelector('dialog img')"), "a name is markup")
            page.shot(f"replay-refused-{language}")
            page.close()


SCENARIOS = [saved_match, replay_files]
