"""The table of the comparison."""

import statistics
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Row:
    title: str
    load: str
    figure: str
    # The highest ratio to HAProxy for each scheme.
    goals: dict[str, float]
    unit: str = "µs"


ROWS = [
    Row("CPU a message, {rate:,} a second over {connections:,} connections", "rate", "cpu", {"ws": 0.9, "wss": 0.9}),
    Row("median latency there", "rate", "p50", {"ws": 1.2, "wss": 1.2}),
    Row("p99 latency there", "rate", "p99", {"ws": 1.2, "wss": 1.2}),
    Row("CPU a message, all connections busy", "busy", "cpu", {"ws": 0.6, "wss": 0.6}),
    Row("CPU of a new connection", "connect", "cpu", {"ws": 0.9, "wss": 0.9}),
    Row("memory of an idle connection", "idle", "memory", {"ws": 0.9, "wss": 0.5}, "KB"),
    # Behind the proxies it is wsecho, which has no TLS: its figure is a lower bound and no rival's.
    Row("the server's CPU an echo, {rate:,} a second", "rate", "server", {}),
]


class Report:
    def __init__(self, targets: list[str], schemes: list[str]) -> None:
        self.targets, self.schemes = targets, schemes
        self.samples: dict[tuple[str, str, str], list[dict[str, float]]] = defaultdict(list)

    def add(self, target: str, scheme: str, load: str, figures: dict[str, float]) -> None:
        self.samples[target, scheme, load].append(figures)

    def markdown(self, rate: int, connections: int) -> str:
        compared = [name for name in ("baseline", "hokmd") if name in self.targets]
        head = [" / ".join(f"`{scheme}`" for scheme in self.schemes),
                *(f"{name} ÷ HAProxy" for name in compared), "goal", *self.targets]
        lines = [head, ["---"] * len(head)]
        for row in ROWS:
            if any(load == row.load for _, _, load in self.samples):
                lines.append([row.title.format(rate=rate, connections=connections),
                              *(self.ratio_cell(row, name) for name in compared), self.goal_cell(row),
                              *(self.figure_cell(row, name) for name in self.targets)])
        return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)

    def median(self, row: Row, target: str, scheme: str) -> float:
        return statistics.median(sample[row.figure] for sample in self.samples[target, scheme, row.load])

    def ratio(self, row: Row, target: str, scheme: str, base: str = "HAProxy") -> float:
        divisor = self.median(row, base, scheme)
        return self.median(row, target, scheme) / divisor if divisor else float("inf")

    def ratio_cell(self, row: Row, target: str) -> str:
        if row.goals:
            return " / ".join(f"{self.ratio(row, target, scheme):.2f}" for scheme in self.schemes)
        if target == "hokmd" and "baseline" in self.targets:
            ratios = (self.ratio(row, target, scheme, "baseline") for scheme in self.schemes)
            return " / ".join(f"{ratio:.2f}" for ratio in ratios) + " of the baseline"
        return ""

    def goal_cell(self, row: Row) -> str:
        return " / ".join(f"≤ {goal}" + (" (missed)" if self.ratio(row, "hokmd", scheme) > goal else "")
                          for scheme in self.schemes if (goal := row.goals.get(scheme)))

    def figure_cell(self, row: Row, target: str) -> str:
        values = (self.median(row, target, scheme) for scheme in self.schemes)
        return " / ".join(f"{value:,.{int(value < 100)}f}" for value in values) + f" {row.unit}"
