"""Many players, from `hokmd load`."""

import json
import signal
import subprocess
from collections.abc import Sequence
from typing import Any

from support.waiting import PATIENCE

# A report has this refusal if a player's room stayed out of reach. `--max-closed` would excuse that.
OUT_OF_REACH = "close code 1013"


class Players:
    """A load generator whose players stay in matches until `finish`."""

    def __init__(self, program: str, url: str, count: int, flags: Sequence[str] = ()) -> None:
        self.process = subprocess.Popen(
            [program, "load", "ramp", "--url", url, "--players", f"1-{count}", "--duration", "1s",
             "--plateau", "10m", "--think", "100ms..300ms", "--json", *flags],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)

    def __enter__(self) -> "Players":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def finish(self) -> dict[str, Any]:
        """Returns the report. The generator's referee must have found nothing wrong."""
        self.process.send_signal(signal.SIGINT)
        report = json.loads(self.process.communicate(timeout=PATIENCE)[0])
        assert self.process.returncode == 0, json.dumps(report, indent=1)[:4000]
        assert OUT_OF_REACH not in report["refusals"], report["refusals"]
        return report


def summary(report: dict[str, Any]) -> str:
    event = report["latency"]["event"]
    return (f"{report['players']} players, {report['moves']} moves, {report['lost_moves']} lost, "
            f"{report['closed_sockets']} sockets closed; move to event p50 {event['p50_ms']} ms, "
            f"p99 {event['p99_ms']} ms, at most {event['max_ms']} ms")
