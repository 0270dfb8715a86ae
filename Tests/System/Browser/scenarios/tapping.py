"""No move is made that the player did not choose. These scenarios need nothing but standard WebDriver."""

from random import Random

from friend import Friend
from page import PHONE, Page, expect
from play import MINE, open_table
from selenium.webdriver import Chrome, Keys
from selenium.webdriver.common.actions.action_builder import ActionBuilder
from selenium.webdriver.common.actions.pointer_input import PointerInput
from server import Server
from slow_link import SlowLink, slow_link_to
from staged import NAMING, PLAYS, StagedPage, turn

from scenarios.troubles import hear

Spot = list[float]

# The players, the taps for a card, and whether a finger taps.
TABLES = ((4, 1, True), (2, 2, True), (3, 1, False))
MOVES_A_TABLE = 12
TURN_SECONDS = 6
OFFERED = ".held.legal, .trump-card button, .draws:not([hidden]) button:not([aria-disabled])"
ABSENT = "s.seats[s.seat].stand_in"
# A busy machine may deliver a tap of a series so late that it is a new choice. This drops it and the rest.
DROP_LATE_TAPS = """globalThis.series = {};
    addEventListener("click", (event) => {
      series.isLate ||= event.timeStamp - series.latest > 500;
      series.latest = performance.now();
      if (series.isLate && !series.isChoice && event.target.closest(".tray, .center")) event.stopPropagation();
    }, { capture: true })"""
# Records the moves that the page sends, each as the name of its button.
RECORD_MOVES = """if (message.options) message.options.turn_seconds = %d;
    const { type, keep, card, suit, call } = message;
    const move = { draw: keep ? "keep" : "pass", claim: type, redeal: type }[type] ?? card ?? suit ?? call;
    if (move) (globalThis.moves ??= []).push(move)"""
NAMES = """return [...document.querySelectorAll(arguments[0])].map(({ dataset }) => Object.entries(dataset)[0])"""
MIDDLES = """return [...document.querySelectorAll(arguments[0])].map((element) => element.getBoundingClientRect())
    .filter(({ height }) => height > 0).map(({ left, top, height }) => [left + 20, top + height * 0.3])"""


def tap(page: Page, spots: list[Spot], draw: Random, is_choice: bool = False) -> None:
    """Taps the spots in one series, with the gaps of a hasty finger."""
    kind = "touch" if page.touch and page.is_chromium else "mouse"
    actions = ActionBuilder(page.driver, mouse=PointerInput(kind, kind), duration=0)
    for index, (x, y) in enumerate(spots):
        actions.pointer_action.pause(draw.uniform(0.06, 0.3) if index else 0)
        actions.pointer_action.move_to_location(round(x), round(y)).pointer_down().pointer_up()
    page.run("globalThis.series = { isChoice: arguments[0] }", is_choice)
    actions.perform()


class Tapper:
    """A player who chooses each move with care, and taps carelessly before and after it."""

    def __init__(self, page: Friend, link: SlowLink, draw: Random, taps: int) -> None:
        self.page, self.link, self.draw, self.taps = page, link, draw, taps
        self.chosen: list[str] = []
        self.strays = 0

    def stray(self, first: Spot | None = None, repeats: bool = False) -> None:
        """Goes on from the first tap with more of them, on the same spot or on any move."""
        spots = self.page.run(MIDDLES, ".held, .trump-card button, .draws:not([hidden]) button")
        first = first or self.draw.choice(spots)
        more = [first if repeats else self.draw.choice(spots) for _ in range(self.draw.randint(2, 4))]
        tap(self.page, [first, *more], self.draw)
        self.strays += len(more)
        # A stray tap may have opened something.
        if self.page.see("m.panel"):
            self.page.keys(Keys.ESCAPE)

    def close_by_backdrop(self) -> None:
        self.page.press("[data-tool=menu]")
        self.page.until("m.panel === 'menu'")
        self.stray([self.draw.uniform(60, 300), 612], repeats=True)

    def close_by_button(self) -> None:
        panel, close = self.draw.choice((("menu", ".dialog-close"), ("chat", ".chat-close")))
        self.page.press(f"[data-tool={panel}]")
        self.page.until(f"m.panel === '{panel}' && document.getAnimations().length === 0")
        self.stray(self.page.point(close))

    def skip(self) -> None:
        self.stray(self.page.point(".score-side"))

    def stay_away(self) -> None:
        self.page.until(f"{ABSENT} && s.deserted")

    def choose(self, move: tuple[str, str]) -> None:
        page, (attribute, name) = self.page, move
        if self.draw.random() < 0.1:
            self.link.stall()
        spot = page.point(f":is({OFFERED})[data-{attribute}='{name}']")
        if attribute == "card" and self.taps == 2 and page.is_chromium:
            tap(page, [spot], self.draw, is_choice=True)
        self.chosen.append(name)
        self.stray(spot, repeats=True)
        page.until(f"!m.pending && (globalThis.moves?.length >= {len(self.chosen)} || {ABSENT})")

    def take_turn(self, number: int) -> None:
        page = self.page
        if page.until(f"{ABSENT} ? 'away' : {MINE}") == "away":
            self.stay_away()
            self.stray(repeats=self.draw.random() < 0.5)
            page.until(f"!{ABSENT}")
        elif number == 3:
            self.stay_away()
        else:
            self.draw.choice((self.close_by_backdrop, self.close_by_button, self.skip))()
            self.check()
            # If the turn has run out meanwhile, a bot stands in, and the page takes no move.
            page.until(f"hokm.isSteady() || {ABSENT}")
            # The ring shows whether there is still time.
            if page.see(f"{MINE} && !{ABSENT} && !m.panel && s.turn.endsAt - Date.now() > 2000"):
                self.choose(self.draw.choice(page.run(NAMES, OFFERED)))
        self.check()

    def check(self) -> None:
        moves, early = self.page.see("[globalThis.moves ?? [], m.early]")
        expect(moves == self.chosen and not early, f"chosen: {self.chosen}; sent: {moves}; to be played next: {early}")


def random_taps(server: Server, driver: Chrome, draw: Random) -> str:
    """Through dialogs, absences and lag, the page sends exactly the moves that the player chose."""
    chosen = strays = 0
    for players, taps, is_finger in TABLES:
        with slow_link_to(server.url, draw) as link:
            page = Friend(link, driver, draw, "Sara", draw.choice(("en", "fa")), (*PHONE[:2], is_finger))
            page.rewrite(RECORD_MOVES % TURN_SECONDS)
            open_table(page, players=players, no_trump=True)
            for css in ("[data-tool=menu]", "[data-action=settings]", f"[value='{taps}'] + label", ".dialog-close"):
                page.press(css)
            page.run(DROP_LATE_TAPS)
            link.round_trip = (0.02, 0.7)
            page.press("[data-action=start]")
            tapper = Tapper(page, link, draw, taps)
            for number in range(10 * MOVES_A_TABLE):
                if len(tapper.chosen) < MOVES_A_TABLE:
                    tapper.take_turn(number)
            expect(len(tapper.chosen) == MOVES_A_TABLE, f"only {tapper.chosen} could be chosen")
            chosen, strays = chosen + len(tapper.chosen), strays + tapper.strays
            page.close()
    return f"{chosen} chosen moves and {strays} stray taps"


def stray_keys(server: Server, driver: Chrome, draw: Random) -> None:
    """Keys that close, repeat or wake choose nothing. A player who aims with the keys need not wait."""
    page = StagedPage(server, driver, (390, 664, False))
    # The page gets these in one task, so that no delay of the driver can lie between them.
    enter = "document.activeElement.click();"
    held = """document.activeElement.dispatchEvent(
        new KeyboardEvent("keydown", { key: "%s", repeat: true, bubbles: true }));"""
    page.stage()
    page.events(*PLAYS, turn(0))
    for opening, script in (("s", enter * 2), ("", held % "Enter" + enter),
                            ("", "document.dispatchEvent(new Event('visibilitychange'));" + enter)):
        page.keys(opening)
        page.steady()
        page.run(script)
        expect(page.focused() == "king of diamonds" and page.see("moves") == [], f"{script}: {page.see('moves')}")
    page.keys(Keys.ARROW_RIGHT, Keys.ENTER)
    page.until("moves.join() === '4D'")

    page.stage(**NAMING)
    page.steady()
    page.run(held % "1")
    page.stage(turn=0)
    hear(page, {"type": "claimable", "hand": 5, "ply": 12})
    page.steady()
    page.run("for (const css of ['.cloth', '[data-action=claim]']) document.querySelector(css).click()")
    # The page answers each staged `joined` with `back`.
    sent = [kind for kind in page.see("sent.map(({ type }) => type)") if kind != "back"]
    expect(sent == ["play"], f"the page has sent {page.see('sent')}")
    page.press("[data-action=claim]")
    page.until("sent.at(-1).type === 'claim'")
    page.close()


def insistent_taps(server: Server, driver: Chrome, draw: Random) -> None:
    """A player who keeps tapping a legal card plays it, although the first tap came too early."""
    page = StagedPage(server, driver)
    page.stage()
    page.events(*PLAYS, turn(0))
    page.steady()
    page.run("""const tap = () => moves.length === 0 && document.querySelector("[data-card='4D']").click();
        document.querySelector(".cloth").click();
        tap();
        setInterval(tap, 100);
        globalThis.movesAtFirst = moves.length""")
    page.until("moves.join() === '4D'")
    expect(page.see("movesAtFirst") == 0, "the first tap was not ignored")
    page.close()


SCENARIOS = [random_taps, stray_keys, insistent_taps]
