"""The table on every screen: nothing covers anything else, nothing is cut off."""

from random import Random

from page import DESKTOP, HERE, expect
from selenium.webdriver import Chrome
from server import Server
from staged import CARDS, NAMING, PLAYS, TRICK, StagedPage, joined, seats, turn

# Whole screens, and what a browser's own bars leave of three of them.
SIZES = [(360, 640), (375, 553), (390, 844), (844, 390), (768, 1024), (820, 1180), (1280, 577), (1280, 720),
         (1366, 625), (1366, 768), (1440, 900), (1536, 864), (1920, 1080), (2560, 1440)]
LONG_NAMES = seats("Mohammad Reza of Isfahan", "محمدرضا و دوستان قدیمی", "W" * 24, "Amir Hossein")
TAKEN = {"type": "trick", "winner": 2, "tricks": [7, 0]}
PHASES = [
    ("naming the trump", joined(1, **NAMING, seats=LONG_NAMES)),
    ("dealt", joined(1, seats=LONG_NAMES, cards=CARDS + ["2S", "2C", "2H"], trick=TRICK, turn=None, score=[14, 12])),
    ("playing", {"type": "events", "version": 2, "events": [TAKEN, *PLAYS, turn(0)]}),
    ("after a hand", {"type": "events", "version": 3, "events": [
        TAKEN, {"type": "hand", "winner": 0, "points": 3, "kot": "hakem_kot", "score": [17, 12]}]}),
    ("over", {"type": "events", "version": 4, "events": [{"type": "match", "winner": 0, "score": [17, 12]}]}),
    ("waiting", joined(1, phase="waiting", seats=LONG_NAMES[:2] + [None, None], turn=None, trump=None, cards=[], hand=0)),
]
# One script goes through all phases, so that the browser lays them out without painting each.
CHECK = "const overlaps = () => {" + (HERE / "overlaps.js").read_text() + """};
    return arguments[0].flatMap(([phase, frame]) => {
      wire.onmessage({ data: JSON.stringify(frame) });
      const isShown = hokm.model.state.version === frame.version;
      return (isShown ? overlaps() : ["not shown"]).map((finding) => `${phase}: ${finding}`);
    })"""


def screens(server: Server, driver: Chrome, draw: Random) -> None:
    """Each phase of a match in both languages, with long names and a full hand."""
    findings = []
    for language in ("fa", "en"):
        page = StagedPage(server, driver, DESKTOP, language)
        for size in SIZES:
            page.resize(*size)
            findings += [f"{language} {size} {finding}" for finding in page.run(CHECK, PHASES)]
        page.close()
    expect(not findings, "\n".join(findings))


SCENARIOS = [screens]
