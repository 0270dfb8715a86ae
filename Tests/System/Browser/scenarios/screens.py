"""The table on every screen: nothing covers anything else, nothing is cut off."""

from random import Random

from page import DESKTOP, HERE, PHONE, expect
from readable import unreadable
from scenarios.reading import PANELS, talking
from selenium.webdriver import Chrome
from server import Server
from situations import LONG_NAMES, situations
from staged import StagedPage

# Whole screens, and what a browser's own bars leave of three of them.
SIZES = [(360, 640), (375, 553), (390, 844), (844, 390), (768, 1024), (820, 1180), (1280, 577), (1280, 720),
         (1366, 625), (1366, 768), (1440, 900), (1536, 864), (1920, 1080), (2560, 1440)]
PHASES = list(situations(LONG_NAMES).items())
# One script goes through all phases, so that the browser lays them out without painting each.
CHECK = "const overlaps = () => {" + (HERE / "overlaps.js").read_text() + """};
    return arguments[0].flatMap(([phase, frames]) => {
      for (const frame of frames) wire.onmessage({ data: JSON.stringify(frame) });
      const isShown = hokm.model.state.matchNumber === frames[0].state.match && hokm.model.state.version === frames[1].version;
      return (isShown ? overlaps() : ["not shown"]).map((finding) => `${phase}: ${finding}`);
    })"""
WIDE_NAMES = [("fa", ("\ufdfd" * 24,) * 4), ("en", ("\U0001242b" * 24,) * 4), ("en", ("W" * 24,) * 4),
              ("fa", ("\U0001f600" * 24,) * 4), ("en", ("a" + "\u030d" * 23,) * 4)]
# Finds texts whose ink rises far above their line.
EXCESS = """const pen = document.createElement("canvas").getContext("2d"), findings = [];
    const walker = document.createTreeWalker(document.getElementById("app"), NodeFilter.SHOW_TEXT);
    pen.font = `100px ${getComputedStyle(document.body).fontFamily}`;
    while (walker.nextNode()) {
      const { data, parentElement } = walker.currentNode;
      const isTower = /\\p{M}{4}/u.test(data) || pen.measureText(data).actualBoundingBoxAscent > 180;
      if (isTower && parentElement.checkVisibility()) findings.push(`accents rise from .${parentElement.className}`);
    }
    return findings"""


def screens(server: Server, driver: Chrome, draw: Random) -> None:
    """Each phase of a match in both languages, with long names and a full hand, and again with hints."""
    findings = []
    hinted = [phase for phase in PHASES if phase[0] in ("trump-house", "table", "draw")]
    for language, phases in (("fa", PHASES), ("en", PHASES), ("en", hinted)):
        page = StagedPage(server, driver, DESKTOP, language, settings={"hints": phases is hinted})
        for size in SIZES:
            page.resize(*size)
            findings += [f"{language} {size} {finding}" for finding in page.run(CHECK, phases)]
        page.close()
    expect(not findings, "\n".join(findings))


def wide_names(server: Server, driver: Chrome, draw: Random) -> None:
    """Four names of the widest letters, or of one letter with 23 accents, push nothing out of sight and cover nothing."""
    findings = []
    for language, names in WIDE_NAMES:
        page = StagedPage(server, driver, PHONE, language)
        staged = situations(names)
        for size in ((844, 390), (360, 640)):
            page.resize(*size)
            findings += [f"{names[0][0]} {size} {finding}" for finding in page.run(CHECK, list(staged.items()))]
        for name, situation, buttons in [("end", "end-three", []), *PANELS]:
            page.show(talking(staged[situation], names[0]) if name == "chat" else staged[situation])
            page.run("for (const css of arguments[0]) document.querySelector(css).click()", buttons)
            findings += [f"{names[0][0]} {name}: {finding}" for finding in unreadable(page) + page.run(EXCESS)]
            page.run("document.querySelector('.dialog-close').click()")
        page.close()
    expect(not findings, "\n".join(findings))


SCENARIOS = [screens, wide_names]
