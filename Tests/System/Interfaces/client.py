"""Generates a client from the OpenAPI description with openapi-python-client, and uses it as a site does."""

import asyncio
import base64
import importlib
import json
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import ModuleType
from typing import Any

import attrs
from described import API
from site_node import WEBHOOKS_NOT_SENT, SiteNode, site_node

from support.paths import FIXTURES, ROOT
from support.player import Player
from support.tokens import Signer, write_keys

# The module of each operation in the generated package.
MODULES = {each["operationId"]: each["tags"][0] + "." + re.sub("(?=[A-Z])", "_", each["operationId"]).lower()
           for item in API["paths"].values() for each in item.values()}


def generate(folder: Path) -> None:
    """The generator gets the file without its neighbours. Its hooks would only format the code."""
    shutil.copy(ROOT / "schemas/openapi.yaml", folder)
    (folder / "config.yaml").write_text("post_hooks: []")
    subprocess.run([Path(sys.executable).with_name("openapi-python-client"), "generate", "--path", "openapi.yaml",
                    "--config", "config.yaml", "--meta", "none", "--output-path", "hokmd_client", "--fail-on-warning"],
                   cwd=folder, check=True)
    sys.path.append(str(folder))


def require_typed(value: Any) -> None:
    """A model that fails to read a nullable object returns that as a dict, without an error."""
    assert not isinstance(value, dict), f"the client has no model for {value}"
    if isinstance(value, list):
        for element in value:
            require_typed(element)
    elif attrs.has(type(value)):
        for field in attrs.fields(type(value)):
            if field.name not in ("ref", "additional_properties"):
                require_typed(getattr(value, field.name))


class Site:
    """Calls a node through the generated client."""

    def __init__(self, node: SiteNode) -> None:
        package = importlib.import_module("hokmd_client")
        self.client = package.AuthenticatedClient(f"http://{node.admin_address}", node.token, timeout=node.patience,
                                                  httpx_args={"trust_env": False})
        self.called: set[str] = set()

    def call(self, operation: str, *path: str, status: int = 200, **arguments: Any) -> Any:
        module = importlib.import_module(f"hokmd_client.api.{MODULES[operation]}")
        answer = module.sync_detailed(*path, client=self.client, **arguments)
        assert answer.status_code == status and answer.parsed is not None, (operation, answer)
        assert "Ignored-Parameters" not in answer.headers, (operation, answer)
        require_typed(answer.parsed)
        self.called.add(operation)
        return answer.parsed


def orders_lists_and_cancels(site: Site, models: ModuleType) -> None:
    name = "league:7.a"
    order = models.Order([models.UserSeat("u2"), models.BotSeat(models.BotSeatBot.EASY)], ref={"stake": 50},
                         options=models.OrderOptionsType0(target=3), title="Cup, round 1", time_limit="20m")
    room = site.call("orderMatch", name, body=order, status=201).room
    assert site.call("orderMatch", name, body=order).room == site.call("getRoom", room).room == room
    story = site.call("getRoom", name, timeline=True)
    assert story.room == room and story.timeline.events[0].text == "The room opened."
    assert site.call("getInterruptions", at=datetime.now(UTC)).rooms == []
    running = site.call("listMatches", state=models.ListMatchesState.RUNNING)
    assert [(match.id, match.ref, match.score) for match in running.matches] == [(name, {"stake": 50}, [0, 0])]
    assert site.call("cancelMatch", name).result.reason == "cancelled"
    ended = site.call("listMatches", since=datetime.now(UTC) - timedelta(hours=1), user="u2")
    assert [match.id for match in ended.matches] == [name]
    assert site.call("getMatch", "unknown", status=404).error == "not_found"
    assert site.call("withdrawEntry", "unused").used is False


async def reads_a_played_match(site: Site, models: ModuleType, node: SiteNode) -> None:
    seats = [models.UserSeat("u1"), *[models.BotSeat(models.BotSeatBot.EASY)] * 3]
    order = models.Order(seats, options=models.OrderOptionsType0(target=1))
    room = site.call("orderMatch", "played", body=order, status=201).room
    async with Player(node.play_url) as player:
        player.entered = await player.ask("join", room=room, auth=node.signers["EdDSA"].token("u1", name="Mina"))
        await player.play()
    assert site.call("getMatch", "played").result.hands
    assert [type(part) for part in site.call("getMatchRecord", "played")] == [models.RecordHeader, models.RecordedHand]
    assert site.call("getReplayKey", "played").replay


async def has_a_player_reported(node: SiteNode) -> None:
    async with Player(node.play_url) as host, Player(node.play_url) as guest:
        room = (await host.ask("create", name="Host", options={"hosted": True}))["room"]
        await guest.expect("joined", "join", room=room, name="Guest")
        await host.expect("ok", "say", text="Salaam")
        await guest.expect("ok", "report", seat=0, reason="chat")


def reads_each_report(site: Site, models: ModuleType) -> None:
    for path, item in API["paths"].items():
        if "get" in item and "{" not in path and path != "/v1/interruptions":
            site.call(item["get"]["operationId"])
    site.call("getNodeHistory", "site")
    assert isinstance(site.call("getHistory", minutes="1"), models.Minutes)
    # These come from clusters, with a rollout and with figures that a new single node lacks.
    for file in (FIXTURES / "AdminReports").iterdir():
        for name, report in json.loads(file.read_text()).items():
            if name not in ("action", "error"):
                model = models.LogLevelReport if name == "log-level" else getattr(models, name.title())
                require_typed(model.from_dict(report))


def takes_each_action(site: Site, models: ModuleType) -> None:
    def act(operation: str, status: int = 200, **fields: Any) -> None:
        body = getattr(models, f"{operation[0].upper()}{operation[1:]}Body")
        site.call(operation, status=status, **({"body": body(**fields)} if fields else {}))

    act("setLogLevel", level=models.LogLevel.INFO)
    act("announce", text="Hello")
    act("testWebhook")
    act("resendWebhooks", id="played")
    act("giveUpWebhooks", before=datetime(2020, 1, 1, tzinfo=UTC))
    act("muteUser", user=7)
    act("removeUser", user=7)
    act("eraseUser", user="unknown")
    act("switchPolicy", policy="buffer")
    act("addKey", key=base64.b64encode(secrets.token_bytes(32)).decode())
    added, first = [key.id for key in sorted(site.call("getKeys").keys, key=lambda key: key.primary)]
    act("useKey", id=first)
    act("removeKey", id=added)
    act("invite", expires="1h")
    act("token", 409)
    # A single node has nothing to do these with, so the client reads refusals.
    act("forget", 404, node="unknown")
    act("leave", 409)
    act("recover", 404, lost="unknown")
    act("startRollout", 409, version="2")
    for operation in "pauseRollout", "resumeRollout", "undoRollout":
        act(operation, 409)
    act("startTrial", 409)
    act("cancelTrial")
    act("returnMachines", 409, node="unknown")
    act("drain", 404, node="unknown")


def reverts_pulls_and_pushes(site: Site, models: ModuleType, node: SiteNode) -> None:
    assert node.process
    first, former_keys = site.call("getConfig").version, node.keys_file.read_bytes()
    write_keys(node.keys_file, [*node.signers.values(), Signer("EdDSA", "next")])
    node.process.wait_until("the edit is in force", lambda: site.call("getConfig").version == first + 1)

    site.call("revertConfig", status=404, body=models.RevertConfigBody(version=str(first + 2)))
    site.call("revertConfig", body=models.RevertConfigBody(version=str(first)))
    [option] = site.call("pullConfig").options
    assert (option.name, base64.urlsafe_b64decode(option.content + "==")) == ("auth-keys-file", former_keys)
    assert "no copy" in site.call("confirmOriginal").done
    site.call("pushConfig", body=models.PushConfigBody(options="auth-keys-file"))
    report = site.call("getConfig")
    assert (report.version, report.changes[0].settings) == (first + 3, ["auth-keys-file"]), report
    assert site.call("pullConfig").options == []


def reads_webhooks(models: ModuleType, node: SiteNode) -> None:
    def bodies() -> list[Any]:
        return [json.loads(body) for _, body in list(node.endpoint.received)]

    assert node.process
    # A missing keys file causes an alarm.
    node.keys_file.unlink()
    kinds = API["webhooks"].keys() - WEBHOOKS_NOT_SENT
    node.process.wait_until(f"it has posted {kinds}", lambda: kinds <= {body["type"] for body in bodies()})
    classes = {kind: getattr(models, f"{kind.title().replace('.', '')}Webhook") for kind in API["webhooks"]}
    for body in bodies():
        require_typed(classes[body["type"]].from_dict(body))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        generate(Path(folder))
        models = importlib.import_module("hokmd_client.models")
        with site_node("--auth", "optional") as node:
            site = Site(node)
            orders_lists_and_cancels(site, models)
            asyncio.run(reads_a_played_match(site, models, node))
            asyncio.run(has_a_player_reported(node))
            takes_each_action(site, models)
            reverts_pulls_and_pushes(site, models, node)
            reads_each_report(site, models)
            reads_webhooks(models, node)
    assert site.called == MODULES.keys(), f"call these too: {MODULES.keys() - site.called}"
    print(f"client: a generated client has called all {len(MODULES)} operations")


main()
