"""Tells schemathesis the rules of the API that a JSON Schema can't express."""

import re
from typing import Any

import schemathesis
from schemathesis.openapi.checks import RejectedPositiveData

# The reasons for which the node may answer 400 to a request that fits its schema.
RULES = re.compile("|".join([
    # Lengths in bytes, and text that is visible.
    r"must be 1 to \d+ bytes of visible text",
    r"may have at most \d+ bytes",
    r"user must be 1 to 128 bytes",
    r'"user" must be the ID of a user',
    r"pool must be at most 128 bytes",
    # Values that depend on each other.
    r"has another seat already",
    r"options\.players must be the number of seats",
    r"time_limit needs a turn_seconds above 0",
    # A text needs a visible character, and may have no control character.
    r"^(stake|title) must be a text of",
    r"name either a match or a time",
    r"^needs either",
    r'"until" needs a policy',
    r"^before must be a time",
    r"^since is only for ended matches",
    # Values that depend on the time or on the cluster.
    r"is in the past",
    r"is neither policy nor an option of the cluster",
    r"cursor must come from an earlier answer",
    # The range of a time with its unit, of a year, and of an offset from UTC.
    r"must be a time .*, not '((?!19|2)\d{4}-.*|.*[+-](1[4-9]|2\d):\d\d)'",
    r"(join_within|time_bank|time_limit) must be a time from",
    r"^'[\d.usmhd]+…?' where a time of up to 24h",
]))


@schemathesis.hook
def filter_failure(_context: Any, failure: Any, _case: Any, response: Any) -> bool:
    is_refusal = isinstance(failure, RejectedPositiveData) and response.status_code == 400
    return not (is_refusal and RULES.search(response.json()["reason"]))
