"""Checks a node's real frames, answers and webhooks, and the shipped configuration files, against the schemas."""

import asyncio
import json
import re
import subprocess
import tempfile
from typing import Any

import frames
import openapi_spec_validator
import yaml
from described import API, DOCUMENTS, answer_schema, require, validator, webhook_schema
from jsonschema import Draft202012Validator
from site_node import WEBHOOKS_NOT_SENT, SiteNode, site_node
from standardwebhooks import Webhook

from support.paths import BINARY, FIXTURES, ROOT


def documents_are_valid() -> None:
    openapi_spec_validator.validate(API)
    assert not re.findall(r'"\$ref": "[^#][^"]*', json.dumps(API)), "generators can't follow references to other files"
    for name, document in DOCUMENTS.items():
        if name != "openapi.yaml":
            Draft202012Validator.check_schema({"$defs": document} if name == "reports.yaml" else document)


def configuration_files_fit() -> None:
    examples = [ROOT / f"packaging/examples/{mode}.yaml" for mode in ("all", "balancer", "scaler", "server")]
    for file in [ROOT / "config/hokmd.yaml", ROOT / "packaging/compose/config/hokmd.yaml", *examples]:
        require("hokmd.schema.json", yaml.safe_load(file.read_text()))
    for wrong in [{"auth": "on"}, {"loops": 257}, {"hold": 5}, {"webhook_url": "http://a"}, {"results-size": 9}]:
        assert not validator("hokmd.schema.json").is_valid(wrong), wrong


def policies_survive_a_rewrite() -> None:
    """Ansible loads and dumps a file with PyYAML, which turns `off` into false."""
    def check(text: str) -> str:
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(text)
            file.flush()
            result = subprocess.run([BINARY, "policy", "check", file.name], capture_output=True, text=True, check=True)
            return result.stdout.replace(file.name, "")

    for name in "config/policy.yaml", "packaging/examples/policies.yaml", "packaging/compose/config/policy.yaml":
        text = re.sub("(?m)^mode: .*", "", (ROOT / name).read_text()) + "mode: off\n"
        policy = yaml.safe_load(text)
        Draft202012Validator(json.loads((ROOT / "config/policy.schema.json").read_text())).validate(policy)
        assert check(yaml.safe_dump(policy, sort_keys=False)) == check(text), name


def released_reports_fit() -> None:
    """They come from clusters, with a rollout and with figures that a new single node lacks."""
    for file in (FIXTURES / "AdminReports").iterdir():
        for name, report in json.loads(file.read_text()).items():
            if name == "status" and report["scaler"]:
                # The changelog of 0.7.0 has the upgrade step for this field.
                report["scaler"].pop("other_files", None)
            if name not in ("action", "error"):
                require(answer_schema("GET", f"/v1/{name}", 200), report)


def expect(node: SiteNode, status: int, method: str, target: str, body: Any = None) -> Any:
    answer = node.call(method, target, body)
    assert answer.status_code == status, (method, target, answer.text)
    require(answer_schema(method, target, status), answer.json())
    return answer.json()


async def ordered_matches(node: SiteNode) -> None:
    token = node.signers["EdDSA"].token("u1", name="Mina")
    order = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "options": {"target": 1}, "ref": {"stake": 50}}
    require("openapi.yaml#/components/schemas/Order", order)
    room = expect(node, 201, "PUT", "/v1/matches/played", order)["room"]
    expect(node, 200, "PUT", "/v1/matches/played", order)
    expect(node, 409, "PUT", "/v1/matches/played", {**order, "ref": 1})
    async with frames.CheckedPlayer(node.play_url) as player:
        await player.enter("join", room=room, auth=token)
        await player.play()
    assert expect(node, 200, "GET", "/v1/matches/played")["result"]["reason"] == "completed"
    assert len(expect(node, 200, "GET", "/v1/matches/played/record")) == 2

    room = expect(node, 201, "PUT", "/v1/matches/cancelled", {"seats": [{"user": "u1"}, {"user": 2}]})["room"]
    async with frames.CheckedPlayer(node.play_url) as player:
        await player.enter("join", room=room, auth=token)
        expect(node, 200, "GET", f"/v1/rooms/{room}")
        expect(node, 200, "DELETE", "/v1/matches/cancelled")
        await player.until("notice")
    expect(node, 404, "GET", "/v1/matches/unknown")
    assert expect(node, 200, "GET", "/v1/matches?limit=1")["cursor"]


async def an_order_for_two(node: SiteNode) -> None:
    options = {"target": 1, "turn_seconds": 1, "no_trump": True}
    order = {"seats": [{"user": "slow"}, {"bot": "easy"}], "options": options, "on_absence": "forfeit",
             "title": "Final", "time_limit": "1h"}
    room = expect(node, 201, "PUT", "/v1/matches/two", order)["room"]
    async with frames.SlowPlayer(node.play_url) as player:
        await player.enter("join", room=room, auth=node.signers["EdDSA"].token("slow", label="1480"))
        await player.play()
    assert player.clocks and player.clocks[0]["seat"] == 0, player.clocks
    assert expect(node, 200, "GET", "/v1/matches/two")["result"]["reason"] == "completed"
    assert expect(node, 200, "GET", "/v1/matches/two/replay")["replay"]
    expect(node, 200, "POST", "/v1/users/mute", {"user": "slow"})


async def a_user_who_stalls_and_is_removed(node: SiteNode) -> None:
    order = {"seats": [{"user": "idle"}, {"bot": "easy"}], "options": {"turn_seconds": 1}, "on_absence": "forfeit"}
    room = expect(node, 201, "PUT", "/v1/matches/stalled", order)["room"]
    async with frames.CheckedPlayer(node.play_url) as player:
        await player.enter("join", room=room, auth=node.signers["EdDSA"].token("idle"))
        await player.until("forfeit")
        assert expect(node, 200, "GET", "/v1/matches?state=running&user=idle")["matches"]
        expect(node, 409, "GET", "/v1/matches/stalled/record")
        expect(node, 409, "POST", "/v1/users/erase", {"user": "idle"})
        expect(node, 200, "POST", "/v1/users/remove", {"user": "idle"})
        await player.until("notice")
    assert expect(node, 200, "GET", "/v1/matches/stalled/record")[0]["result"]["seats"][0]["forfeited"]
    assert expect(node, 200, "DELETE", "/v1/entries/unused") == {"id": "unused", "used": False, "match": None}
    wrong = [("state=over", "state"), ("user=", "user"), ("state=running&since=2020-01-01T00:00:00Z", "since")]
    for target, field in wrong:
        assert expect(node, 400, "GET", f"/v1/matches?{target}")["reason"].startswith(field)


async def a_draw_asks_for_a_sign_of_life(node: SiteNode) -> None:
    hokm = {"pool": "pairs", "options": {"players": 2}}
    async with frames.CheckedPlayer(node.play_url) as first, frames.CheckedPlayer(node.play_url) as second:
        for user, player in ("first", first), ("second", second):
            await player.expect("queued", "quick", auth=node.signers["EdDSA"].token(user, hokm=hokm), confirms=True)
        await first.until("drawn")


def reports_fit(node: SiteNode) -> None:
    expect(node, 200, "POST", "/v1/announce", {"text": "Hello", "by": "Test"})
    expect(node, 200, "POST", "/v1/policy/switch", {"policy": "buffer"})
    expect(node, 200, "POST", "/v1/webhooks/test")
    expect(node, 200, "POST", "/v1/webhooks/resend", {"id": "played"})
    expect(node, 200, "POST", "/v1/webhooks/give-up", {"before": "2020-01-01T00:00:00Z"})
    expect(node, 200, "POST", "/v1/config/pull")
    expect(node, 200, "POST", "/v1/config/push", {"options": "auth"})
    plain = [path for path, item in API["paths"].items() if "{" not in path and "get" in item
             and "application/json" in item["get"]["responses"]["200"]["content"]]
    plain[plain.index("/v1/interruptions")] += "?at=2020-01-01T00:00:00Z"
    for target in [*plain, "/v1/history?range=live", "/v1/history?minutes=1", "/v1/nodes/site/history"]:
        expect(node, 200, "GET", target)


def webhooks_fit(node: SiteNode) -> None:
    def bodies() -> list[dict[str, Any]]:
        return [Webhook(node.secret).verify(body, headers) for headers, body in list(node.endpoint.received)]

    assert node.process
    # A missing keys file causes an alarm.
    node.keys_file.unlink()
    kinds = API["webhooks"].keys() - WEBHOOKS_NOT_SENT
    node.process.wait_until(f"it has posted {kinds}", lambda: kinds <= {body["type"] for body in bodies()})
    for body in bodies():
        require(webhook_schema(body["type"]), body)


async def main() -> None:
    documents_are_valid()
    configuration_files_fit()
    policies_survive_a_rewrite()
    released_reports_fit()
    with site_node("--auth", "optional") as node:
        await frames.first_example(node.play_url)
        await frames.levels_change_nothing(node.play_url)
        await frames.tour(node.play_url)
        await frames.refused_by_both(node.play_url)
        await ordered_matches(node)
        await an_order_for_two(node)
        await a_user_who_stalls_and_is_removed(node)
        await a_draw_asks_for_a_sign_of_life(node)
        frames.require_all_seen()
        reports_fit(node)
        webhooks_fit(node)
    print("traffic: frames, answers, webhooks and configuration files fit their schemas")


asyncio.run(main())
