"""Adds to real answers what a small, young and healthy cluster does not have."""

from datetime import UTC, datetime, timedelta
from typing import Any


def with_backtest(path: str, answer: Any) -> Any:
    """The policy in force costs 150, and `target` is suggested at 120."""
    if path != "/v1/policies" or "policies" not in answer:
        return answer
    start = (datetime.now(UTC) - timedelta(days=7)).isoformat()
    now = datetime.now(UTC).isoformat()
    for policy in answer["policies"]:
        replace(policy, cost={"buffer": 150, "target": 120}.get(policy["name"], 165), short_minutes=0, least_free=0.05,
                scalings=186, reversals=28, seats=[100 * len(policy["name"])] * 168)
    return replace(answer, computed_at=now, took_seconds=6, to=now, begins_at=None, spent=151.5, deviation=-0.01,
                   suggestion="target", start=start, step_seconds=3600, **{"from": start})


def with_alarms(path: str, answer: Any) -> Any:
    """An alarm of each severity."""
    if path != "/v1/status":
        return answer
    alarm = {"text": "it broke", "summary": "it broke", "todo": "run `hokmd status`", "node": "s2",
             "since": answer["now"], "age_seconds": 0}
    return replace(answer, alarms=[alarm | {"name": level, "severity": level} for level in ("critical", "warning", "info")])


def with_rollout(path: str, answer: Any) -> Any:
    """A canary that has paused itself. checks/rollouts.py compares its fields with those of a real one."""
    if path != "/v1/rollout" or "rollout" not in answer:
        return answer
    now = datetime.now(UTC).isoformat()
    old = {"servers": 9, "starting": 0, "rooms": 280, "requests": 41200, "errors": 3, "response_seconds": 0.0012, "crashes": 0}
    return replace(answer, rollout={
        "version": "0.3.0", "from": "0.2.0", "strategy": "canary", "phase": "observing", "active": True, "paused": True,
        "failed": True, "text": "The rollout of 0.3.0 is paused: too many errors.", "by": "ops", "started_at": now,
        "since": now, "step": 2, "steps": 4, "share": 0.25, "unmanaged": ["s1"],
        "old": old, "new": old | {"servers": 3, "starting": 1, "rooms": 61, "errors": 900}})


def with_everything(path: str, answer: Any) -> Any:
    return with_alarms(path, with_backtest(path, with_rollout(path, answer)))


def replace(answer: dict[str, Any], **fields: Any) -> dict[str, Any]:
    """Fails if the node does not send such a field, so that the samples cannot drift from the product."""
    assert fields.keys() <= answer.keys(), f"the answer lacks {fields.keys() - answer.keys()}"
    answer.update(fields)
    return answer
