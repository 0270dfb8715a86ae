"""What a site adds around its matches, on small phones in both languages. Its texts have markup, which stays text."""

import json
from random import Random

from page import expect
from scenarios.embedding import MARKUP, posted, sign_in
from scenarios.endings import STAKE, Tables, User, choose, play_out, running_tables, terms_of
from selenium.webdriver import Chrome
from server import Server
from support.waiting import wait

TITLE = f"The Saffron League's cup, round 1 {MARKUP}"
LABEL = "<s>1480"


def reports(tables: Tables) -> list[dict]:
    bodies = [json.loads(body) for events in list(tables.site.events.values()) for _, body in events]
    return [body["data"] for body in bodies if body["type"] == "player.reported"]


def look_at_all(tables: Tables, name: str, *texts: str) -> None:
    for user in tables.users:
        for text in texts:
            user.tab.until(f"document.body.innerText.includes({json.dumps(text)})")
        expect(not user.tab.see("document.querySelector('img[src=x], #app s')"), f"{name} has a site's markup")
        tables.look(user, f"site-{name}")


def wait_in_pool(tables: Tables, user: User) -> None:
    tables.load(user)
    user.tab.press("[data-way=quick]")
    posted(user.tab, "queued")


def forfeit_in_a_pool(tables: Tables) -> None:
    ann, babak = tables.users
    tables.sign({"pool": "gold", "bots": False, **terms_of("forfeit"), "title": TITLE, "time_limit": "20m"})
    wait_in_pool(tables, babak)
    babak.tab.until("s.missing === 1")
    tables.look(babak, "site-queue")
    babak.tab.press(".quiet button")
    posted(babak.tab, "dequeued")
    wait_in_pool(tables, ann)
    ann.tab.until("/1 more player.*Waiting for 0:0[1-9]/s.test(document.body.innerText)")
    tables.look(ann, "site-queue")
    wait_in_pool(tables, babak)
    match = posted(ann.tab, "started")["match"]
    expect(posted(babak.tab, "started")["match"] == match, "the frames post different matches")
    ann.tab.until("document.querySelector('img.photo')?.naturalWidth > 0")
    look_at_all(tables, "table", LABEL)

    choose(ann, "leave")
    ann.tab.press("[data-action=leave-now]")
    for user in tables.users:
        posted(user.tab, "ended")
        user.tab.leave()
        user.tab.run("frame.contentWindow.postMessage(arguments[0], '*')",
                     {"type": "note", "match": match, "text": f"{MARKUP} 95 coins"})
        user.tab.enter()
    look_at_all(tables, "forfeit", TITLE, STAKE, f"{MARKUP} 95 coins")
    for user in tables.users:
        user.tab.press("[data-action=report]")
    look_at_all(tables, "report")
    for user, reason in ((ann, "other"), (babak, "stalling")):
        user.tab.press(f"[data-action='report.{reason}']")
        user.tab.until("m.toast?.kind === 'good'")
    wait("both reports", lambda: len(reports(tables)) == 2)
    sent = {(one["reporter"]["name"], one["name"], one["reason"], one["match"]) for one in reports(tables)}
    expect(sent == {(ann.name, babak.name, "other", match), (babak.name, ann.name, "stalling", match)}, sent)
    babak.tab.press("[data-action=record]")
    babak.tab.until("m.panel === 'record'")

    ann.tab.press("[data-action='match.next']")
    ann.tab.press("[data-way=quick]")
    posted(ann.tab, "expired")
    sign_in(ann.tab, ann.token)
    ann.tab.until("m.refusal")
    tables.look(ann, "site-dead-end")
    ann.tab.press("[data-action='site.back']")
    posted(ann.tab, "leave")


def time_limit_of_an_order(tables: Tables) -> None:
    ann, babak = tables.users
    order = {"options": {"target": 25}, "on_absence": "forfeit", "stake": STAKE, "title": TITLE, "time_limit": 10}
    room = tables.order(order, present=1)
    ann.tab.until(f"document.body.innerText.includes({json.dumps(TITLE)})")
    tables.look(ann, "site-waiting")
    tables.load(babak, room)
    babak.tab.until("s.hand === 1")

    muted = tables.admin.request("/v1/users/mute", {"user": f"fa-{tables.count}"})
    expect(muted[0] == 200, muted)
    babak.tab.press("[data-tool=chat]")
    babak.tab.press(".chat-field")
    babak.tab.keys("salaam\n")
    babak.tab.until(f"m.toast?.text === {json.dumps(babak.words('error.muted'))}")
    babak.tab.press("[data-tool=chat]")

    play_out(tables.users)
    result = tables.result(room)
    expect(result["reason"] == "time_limit" and result["score"][result["winner"]] == max(result["score"]), result)
    for user in tables.users:
        expect(posted(user.tab, "ended")["score"] == result["score"], "the frame posts another score")
    look_at_all(tables, "time-limit", TITLE, STAKE)
    expect(ann.tab.see("s.chat.length") == 0, "a muted user's line has arrived")

    key = tables.admin.get(f"/v1/matches/{result['id']}/replay")["replay"]
    for user in tables.users:
        tables.load(user)
        sign_in(user.tab, user.token, replay=key)
        user.tab.until("m.panel === 'replay'")


def around_a_match(server: Server, driver: Chrome, draw: Random) -> None:
    with running_tables(server, driver, draw, "--webhook-events", "match.ended,player.reported") as tables:
        tables.claims = {"label": LABEL, "picture": tables.url.split("#")[0] + "face.svg"}
        forfeit_in_a_pool(tables)
        time_limit_of_an_order(tables)


SCENARIOS = [around_a_match]
