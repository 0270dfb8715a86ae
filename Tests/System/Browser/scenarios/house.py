"""Whole matches with house rules, between real pages."""

from random import Random

from friend import Friend, finish_match
from page import PHONE, expect
from play import MINE, open_table, play_card, set_options
from scenarios.learning import open_replay, shown_cards
from selenium.webdriver import Chrome
from server import Server
from sources import CLIENT

# Records for each trick whether the page had marked the card that the server then named the winner.
MARKS = (CLIENT / "js/rules.js").read_text().replace("export ", "") + """globalThis.marks = [];
    wire.addEventListener("message", ({ data }) => {
      const { lastTrick, trump } = hokm.model.state;
      if (JSON.parse(data).events?.some(({ type }) => type === "trick")) marks.push(winning(lastTrick.cards, trump) === lastTrick.winner);
    })"""


def start(server: Server, driver: Chrome, draw: Random, players: int, **rules: bool) -> list[Friend]:
    """Returns the players of a match to one point, the hakem first."""
    host = Friend(server, driver, draw, "Mina", view=PHONE)
    room = open_table(host)
    friends = [host] + [Friend(server, driver, draw, name, "fa", room=room).sit() for name in ("سارا", "امید")[:players - 1]]
    # The last guest takes the seat that the table is about to lose.
    friends[-1].press(".chair[data-seat='3']")
    host.wait_for_name("left", friends[-1].name)
    set_options(host, players=players, target=1, turn_seconds=0, **rules)
    host.press("[data-action=start]")
    for friend in friends:
        friend.to_front().until(f"s.turn !== null && document.querySelectorAll('.seat').length === {players}")
    return sorted(friends, key=lambda friend: not friend.to_front().see(MINE))


def finish(friends: list[Friend]) -> None:
    finish_match(friends)
    titles = [friend.to_front().text(".match-title") for friend in friends]
    expect(sum(title in ("You won the match", "بازی را بردید") for title in titles) == 1, f"the titles are {titles}")
    expect(friends[-1].see("document.querySelectorAll('.final-points').length") == len(friends), "a score is missing")
    expect(open_replay(friends[0]), "the replay calls the deal unfair")
    cards = set(shown_cards(friends[0], ".open-hand"))
    expect(len(cards) == {2: 26, 3: 51}[len(friends)], f"the replay starts with {cards}")
    friends[0].audit("a replay with house rules")


def two_players(server: Server, driver: Chrome, draw: Random) -> None:
    hakem, other = friends = start(server, driver, draw, 2, redeal=True)
    hakem.to_front().press("[data-suit=H]")
    for friend, discards in ((hakem, 3), (other, 2)):
        for _ in range(discards):
            friend.to_front().until(f"{MINE} && s.turn.action === 'discard'")
            play_card(friend, draw)
    for friend, action, count in ((hakem, "keep", 3), (other, "pass", 4)):
        offer = friend.to_front().until(f"{MINE} && s.offer")
        friend.press(f"[data-action={action}]")
        cards = friend.until(f"s.cards.length === {count} && s.cards")
        expect((offer in cards) == (action == "keep"), f"after {action} of {offer}: {cards}")
    for friend in friends:
        friend.play_while("s.turn.action === 'draw'")
    other.until("s.turn?.action === 'play' && s.counts.join() === '13,13' && !document.querySelector('.stock-card')")
    finish(friends)
    for friend in friends:
        friend.close()


def three_players(server: Server, driver: Chrome, draw: Random) -> str:
    friends = start(server, driver, draw, 3, no_trump=True)
    hakem = friends[0].to_front()
    hakem.run(MARKS)
    call = draw.choice(["saras", "naras", "tak_naras"])
    hakem.press(f"[data-call={call}]")
    for friend in friends:
        friend.to_front().until(f"s.cards.length === 17 && document.querySelector('.trump-badge .suit-{call}') !== null")
    finish(friends)
    marks = hakem.to_front().see("marks")
    expect(len(marks) >= 7 and all(marks), f"the page and the server agree on these tricks: {marks}")
    for friend in friends:
        friend.close()
    return call


SCENARIOS = [two_players, three_players]
