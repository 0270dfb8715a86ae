"""Validates values against the published schemas.

These allow fields that a later release adds. Here they allow none, so that a field without a description fails.
"""

import functools
import re
from typing import Any
from urllib.parse import quote

import yaml
from jsonschema import Draft202012Validator
from jsonschema.exceptions import best_match
from referencing import Registry
from referencing.jsonschema import DRAFT202012

from support.paths import ROOT

FILES = [*(ROOT / "schemas").iterdir(), ROOT / "config/hokmd.schema.json"]
DOCUMENTS = {file.name: yaml.load(file.read_text(), yaml.CSafeLoader) for file in FILES}
API = DOCUMENTS["openapi.yaml"]


def closed(schema: Any) -> Any:
    if isinstance(schema, list):
        return [closed(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    parts = {key: closed(part) for key, part in schema.items()}
    return {"additionalProperties": False, **parts} if "properties" in schema else parts


REGISTRY = Registry().with_resources(
    (name, DRAFT202012.create_resource(closed(document))) for name, document in DOCUMENTS.items()).crawl()


@functools.cache
def validator(reference: str) -> Draft202012Validator:
    return Draft202012Validator({"$ref": reference}, registry=REGISTRY,
                                format_checker=Draft202012Validator.FORMAT_CHECKER)


def require(reference: str, value: Any) -> None:
    error = best_match(validator(reference).iter_errors(value))
    assert not error, f"{reference}, at {error.json_path}: {error.message}\n{value}"


def pointer(*keys: str) -> str:
    return "".join("/" + quote(key.replace("/", "~1")) for key in keys)


def route_of(target: str) -> str:
    """The key in `paths` for a request's target."""
    return next(path for path in API["paths"] if re.fullmatch(re.sub(r"{\w+}", "[^/]+", path), target.split("?")[0]))


def answer_schema(method: str, target: str, status: int) -> str:
    """Only a refusal may fall under `default`."""
    route = route_of(target)
    responses = API["paths"][route][method.lower()]["responses"]
    key = str(status) if str(status) in responses or status < 400 else "default"
    response = responses[key].get("$ref") or "#" + pointer("paths", route, method.lower(), "responses", key)
    return "openapi.yaml" + response + pointer("content", "application/json", "schema")


def webhook_schema(kind: str) -> str:
    return "openapi.yaml#" + pointer("webhooks", kind, "post", "requestBody", "content", "application/json", "schema")
