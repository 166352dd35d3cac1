"""The measurements beside their goals.

A Count, such as failed requests, fails if it exceeds its goal. A Measure also depends on the
machine, so it is first shown as missed. A time fails at `allowance` times its goal, and memory at
twice its goal. The last column has the original Go program's figure on two cores, if it is known.

"Sent again" counts requests on a keep-alive connection that nginx closed at the same moment.
Clients repeat such requests (harness/load_generator.py), so they are not failures.
"""

import statistics
from dataclasses import dataclass, field

allowance = 5
"""A busy machine misses a goal by a small factor, and a broken daemon by much more."""


@dataclass
class Measure:
    step: str
    unit: str
    goal: float
    original: str = ""
    samples: list[float] = field(default_factory=list)

    @property
    def value(self) -> float:
        return statistics.median(self.samples)

    @property
    def held(self) -> bool:
        factor = allowance if self.unit == "s" else 2
        return bool(self.samples) and self.value <= factor * self.goal

    @property
    def verdict(self) -> str:
        if not self.held:
            return "FAILED"
        return "ok" if self.value <= self.goal else "missed"

    @property
    def measured(self) -> str:
        if not self.samples:
            return "nothing"
        spread = ""
        if len(self.samples) > 1:
            spread = f"  ({min(self.samples):.3f} to {max(self.samples):.3f})"
        return f"{self.value:.3f} {self.unit}{spread}"

    def as_json(self) -> dict[str, object]:
        return {"step": self.step, "unit": self.unit, "goal": self.goal, "median": self.value,
                "original": self.original,
                "samples": [round(sample, 4) for sample in self.samples],
                "verdict": self.verdict}


@dataclass
class Count:
    step: str
    goal: int
    original: str = ""
    samples: list[int] = field(default_factory=list)
    of: int = 0
    resent: int = 0
    notes: list[str] = field(default_factory=list)

    @property
    def value(self) -> int:
        return max(self.samples)

    @property
    def held(self) -> bool:
        return bool(self.samples) and self.value <= self.goal

    @property
    def verdict(self) -> str:
        return "ok" if self.held else "FAILED"

    @property
    def measured(self) -> str:
        if not self.samples:
            return "nothing"
        shown = f"{sum(self.samples)} of {self.of}" if self.of else f"{self.value}"
        resent = [f"{self.resent} sent again"] if self.resent else []
        return "; ".join([shown, *resent, *self.notes])

    def as_json(self) -> dict[str, object]:
        return {"step": self.step, "goal": self.goal, "max": self.value, "of": self.of,
                "resent": self.resent, "original": self.original, "samples": self.samples,
                "notes": self.notes, "verdict": self.verdict}


Row = Measure | Count


def render(rows: list[Row]) -> str:
    """Lines of aligned columns: step, measured, goal, verdict, the original."""
    cells = [("step", "measured (median of several)", "goal", "", "the original")]
    for row in rows:
        goal = f"<= {row.goal:g} {row.unit}" if isinstance(row, Measure) else f"<= {row.goal}"
        cells.append((row.step, row.measured, goal, row.verdict, row.original))
    widths = [max(len(line[column]) for line in cells) for column in range(5)]
    return "\n".join("  ".join(cell.ljust(width) for cell, width in zip(line, widths)).rstrip()
                     for line in cells)
