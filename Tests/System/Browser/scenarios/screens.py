"""The table on every screen: nothing covers anything else, nothing is cut off."""

from random import Random

from page import DESKTOP, HERE, expect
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


SCENARIOS = [screens]
