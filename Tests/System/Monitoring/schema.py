"""Checks the names, types and enumerations in a dashboard's JSON, and its layout. Started by `schema`."""

import enum
import json
import re
import sys
import typing
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from grafana_foundation_sdk.cog.variants import Dataquery
from grafana_foundation_sdk.models import dashboard, prometheus, stat, timeseries

PANELS = {"stat": stat, "timeseries": timeseries}
# The Prometheus data source adds these fields to an annotation.
PLUGIN_FIELDS = {(dashboard.AnnotationQuery, "titleFormat"), (dashboard.AnnotationQuery, "expr")}


def faults(value: Any, model: Any, path: str) -> Iterator[str]:
    origin, arguments = typing.get_origin(model), typing.get_args(model)
    if origin is typing.Union:
        alternatives = [list(faults(value, each, path)) for each in arguments]
        yield from alternatives[0] if all(alternatives) else []
    elif origin is typing.Literal or isinstance(model, enum.EnumMeta):
        if value not in (arguments or [each.value for each in model]):
            yield f"{path}: {value!r} is not allowed"
    elif origin in (list, dict) and isinstance(value, origin):
        for key, each in value.items() if origin is dict else enumerate(value):
            yield from faults(each, arguments[-1], f"{path}[{key}]")
    elif model is Dataquery:
        yield from faults(value, prometheus.Dataquery, path)
    elif hasattr(model, "to_json") and isinstance(value, dict):
        fields = {name.removesuffix("_val"): hint for name, hint in typing.get_type_hints(model).items()}
        for key, each in value.items():
            if hint := fields.get(re.sub("[A-Z]", r"_\g<0>", key).lower()):
                yield from faults(each, hint, f"{path}.{key}")
            elif (model, key) not in PLUGIN_FIELDS:
                yield f"{path}: unknown field {key}"
    elif not isinstance(value, (int, float) if model is float else origin or model):
        yield f"{path}: {value!r} has the wrong type"


def check(document: dict[str, Any]) -> Iterator[str]:
    yield from faults(document, dashboard.Dashboard, "dashboard")
    if len({panel["id"] for panel in document["panels"]}) < len(document["panels"]):
        yield "two panels have the same id"
    taken: set[tuple[int, int]] = set()
    for panel in document["panels"]:
        title, place = panel["title"], panel["gridPos"]
        cells = {(place["x"] + x, place["y"] + y) for x in range(place["w"]) for y in range(place["h"])}
        if cells & taken or place["x"] + place["w"] > 24:
            yield f"{title}: overlaps another panel or the edge"
        taken |= cells
        if panel["type"] != "row":
            models = PANELS[panel["type"]]
            yield from faults(panel["options"], models.Options, title)
            if custom := panel["fieldConfig"]["defaults"].get("custom"):
                yield from faults(custom, models.FieldConfig, title)


def main(file: str) -> None:
    text = Path(file).read_text()
    if found := list(check(json.loads(text))):
        sys.exit("\n".join(found))
    for right, wrong in [('"legendFormat"', '"legendFormats"'), ('"colorMode": "none"', '"colorMode": "no"'),
                         ('"min": 0', '"min": "0"'), ('"x": 3', '"x": 2')]:
        assert list(check(json.loads(text.replace(right, wrong, 1)))), f"the check overlooks {wrong}"
    print("monitoring: the dashboard fits Grafana's schema")


if __name__ == "__main__":
    main(sys.argv[1])
