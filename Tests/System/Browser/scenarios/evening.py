"""Friends spend an evening at one table of a real cluster, in English and Persian."""

from random import Random

from cluster import CLUSTER_PATIENCE, Cluster, cluster_of
from friend import MATCH_PATIENCE, Friend, finish_match
from page import DESKTOP, PHONE, expect
from play import MINE, open_table, set_options
from relay import Relay, relay_to
from selenium.webdriver import Chrome
from server import Server

ABSENT_TURN_MILLISECONDS_MAX = 2000
# The rule is 10 s. The limit allows for a busy machine, but not for waiting until the socket times out.
STAND_IN_SECONDS_MAX = 40
# Times the turns of a seat from the moment when a bot stands in. A busy machine can make the cluster
# pause the room; such a turn does not count.
STOPWATCH = """const seat = arguments[0];
    let since = null;
    globalThis.absence = { turns: [], lost: performance.now() };
    wire.addEventListener("message", ({ data, timeStamp }) => {
      const frame = JSON.parse(data);
      if (frame.type === "waiting") since = null;
      for (const event of (frame.events ?? []).filter((event) => event.seat === seat)) {
        if (event.type === "presence" && event.stand_in) absence.replaced ??= timeStamp;
        if (event.type === "turn" && absence.replaced) since = timeStamp;
        if (["played", "trump"].includes(event.type) && since) absence.turns.push(timeStamp - since);
      }
    })"""


def evening(server: Server, driver: Chrome, draw: Random) -> str:
    with cluster_of(server.binary) as cluster, relay_to(cluster.url) as laptop:
        def arrive(name: str, language: str, view: tuple[int, int, bool], room: str | None = None) -> Friend:
            friend = Friend(laptop if name == "امید" else cluster, driver, draw, name, language, view, room)
            friend.patience = CLUSTER_PATIENCE
            return friend

        host = arrive("Mina", "en", PHONE)
        room = open_table(host, turn_seconds=0)
        friends = [host] + [arrive(*guest, room).sit() for guest in
                            (("سارا", "fa", PHONE), ("امید", "fa", DESKTOP), ("Kian", "en", DESKTOP))]
        change_partners(friends)
        friends[3].to_front().press("[data-tool=chat]")
        friends[3].press("[data-emote=hello]")
        friends[3].press(".chat-close")
        host.to_front().press("[data-action=start]")
        note = close_laptop(friends, friends[2], laptop)
        finish_match(friends)
        expect_same_result(friends)

        host.to_front().press("[data-action=partners]")
        for friend in reversed(friends):
            friend.to_front().until("document.querySelector('.waiting') !== null")
        set_options(host, target=1)
        host.press("[data-action=start]")
        kill_server(cluster, friends, room)
        finish_match(friends)

        leave(friends.pop())
        rematch(friends, room, 3)
        play_into_trick(friends)
        friends.append(take_bots_seat(arrive("Reza", "en", PHONE, room).sit(), host))
        last = arrive("لیلا", "fa", PHONE, room).sit()
        last.until("s.spectator && s.queued === 1")
        expect("نفر ۱" in last.text(".watcher"), f"the friend without a seat reads: {last.text('.watcher')}")
        finish_match(friends)

        rematch(friends, room, 4)
        finish_match(friends)
        leave(friends.pop(0))
        friends[0].to_front().until("s.host === s.seat && document.querySelector('[data-action=partners]') !== null")
        rematch(friends, room, 5)
        last.to_front().until("s.seat === 0 && s.hand === 1")
        friends.append(last)
        finish_match(friends)
        expect_same_result(friends)
        expect(friends[0].to_front().see("s.chat.map((line) => line.name)") == ["Kian"], "the chat did not stay")
        for friend in friends:
            friend.close()
        return note


def change_partners(friends: list[Friend]) -> None:
    """The host steps through all pairings, and ends with a new partner."""
    host, sara, omid, kian = friends
    expect("Mina\u2069 starts the game" in kian.text(".desk"), "a guest is not told who starts")
    expect(kian.see("!document.querySelector('[data-action=start], .pairing:not([hidden])')"), "a guest has the host's buttons")
    host.wait_for_name("left", kian.name)
    for partner in (sara, kian, omid, sara):
        host.press(".pairing")
        partner.wait_for_name("top", host.name)
        host.wait_for_name("top", partner.name)
    omid.wait_for_name("top", kian.name)


def play_into_trick(friends: list[Friend]) -> None:
    """Plays until a person must add a card to a trick that is not the first."""
    stop = "s.tricks[0] + s.tricks[1] > 0 && s.trick.length > 0"
    for friend in friends:
        friend.play_while(f"!({stop})")
    for friend in friends:
        friend.to_front().until(f"{stop} && s.turn !== null && !s.seats[s.turn.seat].bot")


def close_laptop(friends: list[Friend], absent: Friend, laptop: Relay) -> str:
    """Two hands give at most six points, so the match still runs when the player returns in the third."""
    play_into_trick(friends)
    host = friends[0]
    seat = absent.to_front().see("s.seat")
    absent.play_while("false")
    host.to_front().run(STOPWATCH, seat)
    laptop.awake.clear()
    others = [friend for friend in friends if friend is not absent]
    for friend in others:
        friend.play_while("s.hand < 3")
    host.to_front().until("s.hand === 3", MATCH_PATIENCE)
    expect(host.see("document.querySelectorAll('.seat.offline .bot-badge:not([hidden])').length") == 1, "no badge of a bot")
    absence = host.see("absence")
    turns, seconds = absence["turns"], (absence["replaced"] - absence["lost"]) / 1000
    expect(seconds < STAND_IN_SECONDS_MAX, f"a bot stood in after {seconds} s")
    expect(len(turns) >= 7 and max(turns) < ABSENT_TURN_MILLISECONDS_MAX, f"the absent seat's turns took {turns} ms")

    laptop.awake.set()
    absent.to_front().until("s.hand === 3")
    absent.keys("x")
    absent.until(f"s.hand === 3 && s.seat === {seat} && s.seats[s.seat].online && !s.seats[s.seat].stand_in")
    for friend in others:
        friend.play_while("true")
    absent.to_front().until(MINE)
    return f"a bot stood in after {seconds:.1f} s; the slowest of its {len(turns)} turns took {max(turns):.0f} ms"


def kill_server(cluster: Cluster, friends: list[Friend], room: str) -> None:
    play_into_trick(friends)
    trick = friends[0].to_front().see("s.trick")
    cluster.kill_owner(room)
    for friend in friends:
        friend.play_while("s.trick.length > 0")
    for friend in friends:
        finished = friend.to_front().until("s.trick.length === 0 && s.lastTrick.cards")
        expect(finished[:len(trick)] == trick, f"the trick {trick} ended as {finished}")


def rematch(friends: list[Friend], room: str, number: int) -> None:
    seats = [friend.to_front().see("s.seat") for friend in friends]
    for ready, friend in enumerate(friends):
        friend.to_front().until(f"document.querySelectorAll('.readiness .tick').length === {ready}")
        friend.press("[data-action=rematch]")
    for seat, friend in zip(seats, friends):
        friend.to_front().until(f"s.matchNumber === {number} && s.turn !== null")
        table = friend.see("[s.room, s.seat, s.score, s.hands]")
        expect(table == [room, seat, [0, 0], []], f"{friend.name} starts the rematch with {table}")


def take_bots_seat(late: Friend, host: Friend) -> Friend:
    seat = late.see("s.seats.findIndex((player) => player.bot)")
    expect(late.see("s.spectator && s.cards.length === 0"), "a late friend does not start as a watcher")
    count = late.see(f"s.counts[{seat}]")
    host.to_front().until("s.latecomers.waiting.length === 1")
    host.press("[data-action='late.admit']")
    late.to_front()
    late.until(f"s.seat === {seat} && document.querySelectorAll('.held').length === {count}")
    host.to_front().until(f"s.seats[{seat}]?.name === '{late.name}'")
    return late


def leave(friend: Friend) -> None:
    friend.to_front().press("[data-action=home]")
    friend.until("m.screen === 'lobby'")
    friend.close()


def expect_same_result(friends: list[Friend]) -> None:
    results = [friend.to_front().see("[s.score, s.hands.map((hand) => hand.points)]") for friend in friends]
    score, points = results[0]
    expect(all(result == results[0] for result in results) and sum(score) == sum(points), f"the pages show {results}")


SCENARIOS = [evening]
