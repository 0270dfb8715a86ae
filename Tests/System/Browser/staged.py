"""A table in a state that the test chooses. The page joins a real room, which then stays silent, and the
test passes frames to the page's socket. So no scenario depends on the luck of a deal or on a deadline."""

from page import PHONE, Page
from scenarios.troubles import WIRE, hear
from selenium.webdriver import Chrome
from server import Server

CARDS = ["KS", "9S", "5S", "KD", "4D", "AC", "6C", "JH", "8H", "3H"]
TRICK = [{"seat": 1, "card": "QD"}, {"seat": 2, "card": "AD"}, {"seat": 3, "card": "7D"}]
PLAYS = [{"type": "played", **play} for play in TRICK]
NAMING = {"phase": "choosing_trump", "hakem": 0, "trump": None, "turn": 0, "cards": ["KS", "9S", "5S", "KD", "AC"],
          "tricks": [0, 0], "counts": [5, 0, 0, 0]}
# Keeps the player's messages from the room, which would refuse them.
RECORD = """globalThis.moves = [];
    globalThis.sent = [];
    const send = wire.send.bind(wire);
    wire.send = (text) => {
      const { type, card, suit, id } = JSON.parse(text);
      if (type === "ping" || type === "visit") return send(text);
      sent.push(JSON.parse(text));
      if (card ?? suit) moves.push(card ?? suit);
      queueMicrotask(() => wire.onmessage({ data: JSON.stringify({ type: "ok", re: id }) }));
    }"""


def seats(*names: str) -> list[dict[str, object]]:
    return [{"name": name, "bot": False, "online": True} for name in names]


def turn(seat: int, ply: int = 15, deadline_ms: int | None = None) -> dict[str, object]:
    return {"type": "turn", "seat": seat, "action": "play", "hand": 5, "ply": ply, "deadline_ms": deadline_ms}


def joined(version: int, **changes: object) -> dict[str, object]:
    """Returns a frame that replaces the table's state. By default, seat 1 leads the fourth trick."""
    state = {"phase": "playing", "seats": seats("Mina", "Sara", "Omid", "Kian"), "target": 7, "score": [3, 2],
             "hand": 5, "hakem": 1, "trump": "S", "cards": CARDS, "counts": [10] * 4, "trick": [],
             "tricks": [2, 1], "turn": 1, "match": 1, "host": None, "ready": [], "options": {}, **changes}
    state.setdefault("ply", 4 * sum(state["tricks"]) + len(state["trick"]))
    return {"type": "joined", "room": "K7M2QX", "seat": 0, "version": version, "state": state}


class StagedPage(Page):
    """A page at seat 0. It starts in the waiting room."""

    def __init__(self, server: Server, driver: Chrome, view: tuple[int, int, bool] = PHONE, language: str = "en",
                 **options: object) -> None:
        super().__init__(driver, server.url, view, language, "Mina", **options)
        self.version = 1000
        self.run(WIRE)
        self.press("[data-way=friends]")
        self.until("s.phase === 'waiting'")
        self.run(RECORD)

    def stage(self, **changes: object) -> None:
        hear(self, joined(self.version, **changes))

    def show(self, frames: list[dict[str, object]]) -> None:
        for frame in frames:
            hear(self, frame)

    def events(self, *events: dict[str, object]) -> None:
        self.version += 1
        hear(self, {"type": "events", "version": self.version, "events": events})
        self.until(f"s.version === {self.version}")

    def frames(self, count: int) -> None:
        self.run("""return (async () => {
            for (let i = 0; i < arguments[0]; i++) await new Promise(requestAnimationFrame); })()""", count)

    def settle(self) -> None:
        """Waits until no animation runs."""
        self.frames(3)
        self.until("document.getAnimations().length === 0")
        self.frames(3)
