"""A site that orders matches, and users who play them through any fault."""

import asyncio
import contextlib
import http.client
import json
import random
import threading
import time
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field

import websockets
from rooms import connect
from support.player import Message, Player
from support.waiting import PATIENCE
from world import DAY, SiteNode, World

ORDER = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "options": {"target": 1, "turn_seconds": 0},
         "join_within": "10m"}
# A user whose table is silent for so many seconds tries another node.
SILENCE_MAX = 5
NETWORK_ERRORS = (OSError, http.client.HTTPException, websockets.WebSocketException)


@dataclass
class Seen:
    """What the site and the user have received about one match, apart from the webhook."""

    room: str = ""
    score: list[int] | None = None
    seeds: list[str] = field(default_factory=list)


class User(Player):
    """Takes a seat at any point of a match."""

    async def attend(self, token: str, seen: Seen) -> None:
        """Returns at the end of the match, and at any error."""
        self.entered = await asyncio.wait_for(self.ask("join", room=seen.room, auth=token), SILENCE_MAX)
        if self.entered["type"] != "joined":
            return
        await self._continue(self.entered["state"], seen)
        while seen.score is None:
            message = await asyncio.wait_for(self.receive(), SILENCE_MAX)
            if message["type"] == "error":
                return
            for event in message.get("events", []):
                if event["type"] == "hand":
                    seen.seeds.append(event["reveal"]["seed"])
                if event["type"] == "match":
                    seen.score = event["score"]
                await self._handle(event)
        await self.send("leave")

    async def _continue(self, state: Message, seen: Seen) -> None:
        self.cards, self.led = state["cards"], state["trick"][0]["card"][1] if state["trick"] else None
        if state["phase"] == "over":
            seen.score = state["score"]
        elif state["turn"] is not None:
            action = "trump" if state["phase"] == "choosing_trump" else "play"
            await self._handle({**state, "type": "turn", "seat": state["turn"], "action": action})


class Matches:
    """Plays matches in the background. Each attempt takes a random one of `nodes`, which may change."""

    def __init__(self, world: World, nodes: Sequence[SiteNode], at_once: int = 12, patience: float = PATIENCE) -> None:
        self.site, self.nodes, self.patience = world.site, nodes, patience
        self.token = world.signer.token("u1", name="Mina", exp=int(time.time()) + 100 * DAY)
        self.seen: dict[str, Seen] = {}
        self.plays: list[Future[None]] = []
        self._pool, self._is_over = ThreadPoolExecutor(at_once), threading.Event()
        world.cleanup.callback(self._pool.shutdown, cancel_futures=True)
        world.cleanup.callback(self._is_over.set)

    def order(self, match: str, node: SiteNode) -> Message | None:
        """Returns None unless the order is accepted."""
        seen = self.seen.setdefault(match, Seen())
        status, text = node.request(f"/v1/matches/{match}", ORDER, "PUT")
        if status in (0, 503):
            return None
        assert status == 200 or (status == 201 and not seen.room), f"{match}, ordered as {seen}: {status} {text}"
        answer: Message = json.loads(text)
        assert seen.room in ("", answer["room"]), f"{match} has a second room"
        seen.room = answer["room"]
        return answer

    def play(self, matches: Sequence[str]) -> None:
        self.plays += [self._pool.submit(self._play, match) for match in matches]

    def ended(self) -> int:
        """The number of finished matches. Raises the failure of any."""
        return len([play.result() for play in self.plays if play.done()])

    def _play(self, match: str) -> None:
        seen, deadline = self.seen.setdefault(match, Seen()), time.monotonic() + self.patience

        async def attend(node: SiteNode) -> None:
            async with User(connect(node).url, close_timeout=0) as user:
                await user.attend(self.token, seen)
        while seen.score is None and not self._is_over.wait(0.1):
            assert time.monotonic() < deadline, f"{match} has not ended: {seen}"
            node = random.choice(self.nodes)
            with contextlib.suppress(*NETWORK_ERRORS):
                if answer := self.order(match, node):
                    asyncio.run(attend(node))
                    # A bot has finished the match while the user was away.
                    if answer["state"] == "ended":
                        return

    def expect_one_result_each(self, beside_guests: bool = False) -> None:
        """The IDs of guests' matches begin with a tilde."""
        for play in self.plays:
            play.result()
        self.site.wait_for(self.seen)
        events = self.site.events.copy()
        ordered = {match for match in events if not (beside_guests and match.startswith("~"))}
        assert ordered == self.seen.keys(), ordered - self.seen.keys()
        for match, seen in self.seen.items():
            assert len(self.site.events[match]) == 1, f"{match} has several results: {self.site.events[match]}"
            [(_, body)] = self.site.events[match]
            result = json.loads(body)["data"]
            score = seen.score or result["score"]
            expected = {"room": seen.room, "reason": "completed", "score": score, "winner": score.index(max(score))}
            assert result | expected == result and all(seed.encode() in body for seed in seen.seeds), (seen, result)
        assert len({key for [(key, _)] in events.values()}) == len(events), "matches share a webhook-id"
