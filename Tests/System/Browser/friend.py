"""A page at a table of friends, with the steps that such scenarios share."""

from random import Random

from page import DESKTOP, HERE, Page
from play import open_table
from relay import Relay
from scenarios.troubles import WIRE
from selenium.webdriver import Chrome
from server import Server

# The limit for a whole match on a busy machine, in seconds.
MATCH_PATIENCE = 300


class Friend(Page):
    def __init__(self, server: Server | Relay, driver: Chrome, draw: Random, name: str, language: str = "en",
                 view: tuple[int, int, bool] = DESKTOP, room: str | None = None) -> None:
        super().__init__(driver, server.url, view, language, name, path=f"/?room={room}" if room else "/")
        self.name = name
        self.run(WIRE)
        self.run((HERE / "autoplay.js").read_text(), draw.randrange(1, 1 << 30))

    def rewrite(self, statement: str) -> None:
        """Runs `statement` on each `message` before the page sends it."""
        self.run(f"""const {{ send }} = WebSocket.prototype;
            WebSocket.prototype.send = function (text) {{
              const message = JSON.parse(text);
              {statement};
              send.call(this, JSON.stringify(message));
            }}""")

    def sit(self) -> "Friend":
        """Accepts the invitation."""
        self.press("[data-action=sit]")
        self.until("m.screen === 'table'")
        return self

    def start_with_bots(self) -> str:
        """Opens a table without a time limit, and plays until the first own card is due. Returns the table's code."""
        room = open_table(self, turn_seconds=0)
        self.press("[data-action=start]")
        self.play_while("s.trump === null")
        self.until("s.trump !== null && s.turn?.seat === s.seat")
        return room

    def play_while(self, condition: str) -> None:
        self.to_front().run(f"autoplay.wanted = (s) => {condition}")

    def wait_for_name(self, place: str, name: str) -> None:
        self.to_front().until(
            f"document.querySelector(':is(.chair-{place}, .seat-{place}) .seat-name')?.textContent === '{name}'")


def finish_match(friends: list[Friend]) -> None:
    for friend in friends:
        friend.play_while("true")
    for friend in friends:
        friend.to_front().until("s.phase === 'over'", MATCH_PATIENCE)
        friend.play_while("false")
