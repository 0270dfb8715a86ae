"""Each screen of a table as frames for a staged page. Layout checks, axe and screenshots share them."""

from staged import CARDS, NAMING, PLAYS, TRICK, joined, turn

Frame = dict[str, object]

NAMES = ("Mina", "Sara", "Omid", "Kian")
PERSIAN_NAMES = ("مینا", "سارا", "امید", "کیان")
LONG_NAMES = ("Mohammad Reza of Isfahan", "محمدرضا و دوستان قدیمی", "W" * 24, "Amir Hossein")
OPTIONS = {"target": 7, "turn_seconds": 30, "hosted": True, "stand_in": True}
HOUSE = {**OPTIONS, "no_trump": True, "redeal": True}
WEAK = ["9S", "5S", "TD", "4D", "3H"]
HANDS = [{"hand": index + 1, "hakem": index % 2, "trump": trump, "winner": int(winner), "points": int(points),
          "kot": "kot" if points == "2" else "none"}
         for index, (trump, winner, points) in enumerate("S01 H11 S02 D11 C11 C01 H11 D01 S02".split())]
WAITING = {"phase": "waiting", "turn": None, "trump": None, "cards": [], "hand": 0, "hands": []}
DEALT_ANEW = {"type": "notice", "code": "dealt_anew"}
NO_LATECOMERS = {"type": "latecomers", "waiting": [], "seated": []}


def situations(names: tuple[str, ...] = NAMES) -> dict[str, list[Frame]]:
    people = [{"name": name, "bot": False, "online": True, "picture": picture}
              for name, picture in zip(names, (0, 2, 1, 3))]
    bots = [{"name": name, "bot": True, "online": True, "open": True} for name in ("Shirin", "Farhad", "Tahmineh")]
    away = {**people[1], "online": False}
    matches = iter(range(1, 100))

    def table(*events: Frame, seat: int | None = 0, late: Frame = NO_LATECOMERS, **changes: object) -> list[Frame]:
        state = {"seats": people, "host": 0, "options": OPTIONS, "hands": HANDS[:4], "match": next(matches), **changes}
        return [{**joined(1, **state), "seat": seat}, {"type": "events", "version": 2, "events": events},
                late]

    last = [{"seat": seat, "card": card} for seat, card in enumerate(("QH", "AH", "TH", "4H"))]
    taken = {"type": "trick", "winner": 1, "tricks": [2, 1]}
    two = {"seats": people[:2], "counts": [5, 5], "options": HOUSE, "tricks": [0, 0], "turn": 0}
    three = {"seats": people[:3], "counts": [17] * 3, "options": HOUSE, "score": [3, 2, 7], "tricks": [2, 8, 1]}
    over = {"phase": "over", "turn": None, "hand": 9, "hands": HANDS}
    late = {"type": "latecomers", "waiting": [{"name": names[2], "seat": 3, "ticket": 1}],
            "seated": [{"name": names[0], "seat": 1, "hand": 4, "admitted": True}]}
    audience = {"type": "spectators", "count": 4, "chat": True,
                "named": [{"ticket": ticket, "name": name, "picture": 0} for ticket, name in enumerate(names)]}
    return {
        "waiting": table(**WAITING, seats=[*people[:3], None]),
        "waiting-guest": table(**WAITING, seats=[people[0], away, people[2]], host=2, options=HOUSE),
        "trump": table(**NAMING),
        "trump-house": table(**{**NAMING, "cards": WEAK}, options=HOUSE),
        "redeal": table({"type": "redeal", "seat": 1, "cards": WEAK}, **{**NAMING, "hakem": 1}),
        "table": table(taken, *PLAYS, turn(0, deadline_ms=30_000), trick=last),
        "full-hand": table(cards=CARDS + ["2S", "2C", "2H"], trick=TRICK, turn=None, score=[14, 12]),
        "absent": table(seats=[{**people[0], "stand_in": True}, {**away, "stand_in": True}, *people[2:]],
                        trick=TRICK[:2], turn=3),
        "watcher": table(seat=None, seats=[people[0], *bots], cards=[], trick=TRICK, turn=0),
        "discard": table(**two, action="discard", stock=42, cards=WEAK),
        "draw": table({"type": "burned", "card": "2D"}, **two, action="draw", stock=14, offer="QS"),
        "three": table(**three, trump=None, no_trump="tak_naras", trick=TRICK[:2], turn=0,
                       cards=CARDS + ["2S", "3C", "2H", "QS", "TC", "7H", "9D"]),
        "hand": table(taken, {"type": "hand", "winner": 0, "points": 3, "kot": "hakem_kot", "score": [6, 2]}, trick=last),
        "end": table(**over, score=[7, 4], ready=[1, 2], starts_ms=24_000),
        "end-three": table(**over, **three),
        "anew-trump": [*table(**NAMING, hand=6), DEALT_ANEW],
        "anew-trick": [*table(cards=CARDS + ["2S", "2C", "2H"], trick=TRICK, tricks=[0, 0], turn=0, hand=6), DEALT_ANEW],
        "latecomers": table(trick=TRICK, turn=0, late=late),
        "watched": [*table(trick=TRICK, turn=0, late=late), audience],
        "next-deal": [*table(seat=None, seats=[people[0], *bots], cards=[], trick=TRICK, turn=0, late=late, host=None,
                             options={**OPTIONS, "hosted": False, "public": True}), {"type": "queued", "position": 1}],
    }
