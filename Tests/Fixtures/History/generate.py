#!/usr/bin/env python3
"""Fills a scaler's state directory with generated figures and events that end now.

The servers follow `buffer: {of: players, free: 20%, hold: 15m}` with 2 to 20 servers. With that policy
in force and the same price and seats, the scaler's backtest agrees with the generated cost.
The formats are those of FigureSegment.swift and TimelineEvent.swift.
"""

import argparse
import json
import math
import random
import struct
import time
import zlib
from collections import defaultdict, deque
from pathlib import Path

RECORD = struct.Struct("<I18f24I9I")
HEADER = b"HKMF" + struct.pack("<BBH", 1, 18, RECORD.size + 4)
STAY_SHARES = [0.02, 0.03, 0.06, 0.08, 0.12, 0.15, 0.33, 0.16, 0.05]
DAY = 1440

Event = dict[str, object]


def daily_share(minute: int) -> float:
    """The share of the peak: few players at night, more at noon, most on a Friday evening."""
    hour = minute % DAY / 60
    noon, evening = math.exp(-(((hour - 11) / 4) ** 2)), math.exp(-(((hour - 18) / 2.4) ** 2))
    return 0.23 + (0.36 * noon + 0.62 * evening) * (1.2 if minute // DAY % 7 == 1 else 1)


def record(minute: int, players: float, servers: int, moved: int, options: argparse.Namespace) -> bytes:
    seats = servers * options.seats
    cpu = min(0.7 * players / seats, 0.9)
    figures = [players, players * 1.005, seats, 0, 0, servers, players / 3.6, players * 1.04]
    figures += [cpu, cpu * 1.1, 0.006 + cpu / 100 + random.random() / 500, 0.3 if moved else 0, 0, 0]
    figures += [60, 60 if players > seats else 0, players / 60, servers * options.price / 60]
    matches, joins = players / 96, players / 34
    rates = [matches, matches * 0.96, matches * 0.04, 0, moved, 0, joins, joins / 9, joins / 3000]
    rates += [players * 9, players / 1000, 0, 0.002, 0, joins / 3, joins / 8, joins / 5]
    rates += [players * 8, players * (0.03 if minute // DAY % 9 == 4 else 0.001)] + [0] * 5
    rates += [joins * share for share in STAY_SHARES]
    body = RECORD.pack(minute, *figures, *(int(rate + random.random()) for rate in rates))
    return body + struct.pack("<I", zlib.crc32(body))


def event(minute: int, kind: str, text: str, **fields: object) -> Event:
    return {"id": f"{kind}:{minute}", "at": minute * 60_000, "kind": kind, "text": text, **fields}


def scaling(minute: int, players: float, before: int, after: int, moved: int) -> Event:
    figures = {"instances": before, "starting": 0, "cpu": 0.6, "memory": 0.4, "players": round(players)}
    change: Event = {"from": before, "to": after, "rule": "buffer", "figures": figures}
    load = f"{players:.0f} players and {players / 5:.0f} free places"
    if after > before:
        change |= {"state": "ready", "seconds": random.randint(38, 45)}
        text = f"Adding 1 server, {after} in all: {load} need {after}."
    else:
        change |= {"state": "gone", "seconds": random.randint(19, 26) / 10, "rooms_moved": moved}
        text = f"Removing 1 server, {after} left: they are enough for {load}."
    return event(minute, "scaling", text, change=change)


def incidents(now: int, days: int, text: str | None) -> list[Event]:
    """A failure, a deploy and two actions on every fourth day, beginning with the last one."""
    events = []
    for number, end in enumerate(range(now, now - days * DAY, -4 * DAY)):
        node, by, version = text or f"auto-{419 - 40 * number}", text or "ops", text or f"0.0.{20 - number}"
        events.append(event(end - 920, "failure", f"{node} failed with 29 rooms", node=node, group="failed"))
        events += [event(end - 490 + 2 * n, "deploy", version, node=f"s{n}", group=version) for n in range(14)]
        events.append(event(end - 450, "operator", "Drained b2", node="b2", by=by))
        events.append(event(end - 160, "operator", f"Announced “{text or 'The cup begins at 23:00'}”", by=by))
    return events


def generate(options: argparse.Namespace) -> None:
    now = int(time.time()) // 60
    files: dict[int, list[bytes]] = defaultdict(lambda: [HEADER])
    events = incidents(now, options.days, options.text)
    needs: deque[int] = deque(maxlen=15)
    servers, noise = 0, 0.0
    for minute in range(now - options.days * DAY, now):
        noise = 0.97 * noise + random.gauss(0, 0.004)
        players = options.peak * daily_share(minute) * (1 + noise)
        needs.append(min(max(math.ceil(players * 1.2 / options.seats), 2), 20))
        before = servers or needs[0]
        servers = min(max(*needs, before - 1), before + 1)
        moved = round(players / before / 3.6) if servers < before else 0
        if servers != before:
            events.append(scaling(minute, players, before, servers, moved))
        files[minute // DAY].append(record(minute, players, servers, moved, options))
    options.state_dir.mkdir(mode=0o700, parents=True, exist_ok=True)
    (options.state_dir / "history").mkdir(exist_ok=True)
    for day, records in files.items():
        name = time.strftime("history/figures-%Y-%m-%d", time.gmtime(day * 86_400))
        (options.state_dir / name).write_bytes(b"".join(records))
    lines = "".join(json.dumps(line) + "\n" for line in events)
    (options.state_dir / "history/events.jsonl").write_text(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("state_dir", type=Path)
    parser.add_argument("--days", type=int, default=35)
    parser.add_argument("--peak", type=float, default=1800, help="the most players")
    parser.add_argument("--seats", type=int, default=150, help="playersPerInstance")
    parser.add_argument("--price", type=float, default=0.1, help="pricePerInstanceHour")
    parser.add_argument("--text", help="use this for names, versions and announcements")
    random.seed(1)
    generate(parser.parse_args())


if __name__ == "__main__":
    main()
