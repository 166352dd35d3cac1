"""The goals of Scrimp LB with nginx."""

import dataclasses
import operator

from .results import CADDY, TRAEFIK, Results, Row

COMPARISONS = {"<": operator.lt, "≤": operator.le, "≥": operator.ge}


@dataclasses.dataclass(frozen=True)
class Goal:
    """Limits the median of a row. With `rival`, it limits the ratio to that product instead, and
    with `base_sites` the ratio to the product's own median at that number of sites."""

    row: Row
    sites: int
    comparison: str
    limit: float
    rival: str | None = None
    base_sites: int | None = None

    def label(self) -> str:
        if self.rival:
            return f"{self.row.value}; ratio to {self.rival}"
        if self.base_sites:
            return f"{self.row.value}; ratio to {self.base_sites} sites"
        return self.row.value

    def value(self, results: Results, product: str) -> float | None:
        """Returns None if the run has not measured what the goal needs."""
        if self.rival:
            return results.ratio(self.row, self.sites, product, self.rival)
        median = results.median(self.row, self.sites, product)
        if self.base_sites:
            base = results.median(self.row, self.base_sites, product)
            return median / base if median and base else None
        return median

    def is_met(self, value: float) -> bool:
        """Compares the value as the report prints it, with two decimals."""
        return bool(COMPARISONS[self.comparison](round(value, 2), self.limit))


GOALS = [
    Goal(Row.FULL_HANDSHAKE_CPU, 10, "≤", 1, TRAEFIK),
    Goal(Row.ZIPF_HANDSHAKE_CPU, 20, "≤", 1, TRAEFIK),
    Goal(Row.BASIC_AUTH_CPU, 10, "≤", 0.5, TRAEFIK),
    Goal(Row.BASIC_AUTH_TIME, 10, "≤", 1, TRAEFIK),
    Goal(Row.PRIVATE_MEMORY, 10, "≤", 0.8, CADDY),
    Goal(Row.HTTP2_RATE, 10, "≥", 2, TRAEFIK),
    Goal(Row.SET_CPU, 1000, "≤", 3, base_sites=10),
    *(Goal(Row.PRIVATE_MEMORY, sites, "<", 1, CADDY) for sites in (10, 20)),
    # These limits were set for the kernel's PSS, which lies between the two kinds of memory.
    *(Goal(row, 20, "≤", 12) for row in (Row.NGINX_PRIVATE_MEMORY, Row.NGINX_MEMORY)),
    *(Goal(row, 20, "≤", 30) for row in (Row.RELOADED_PRIVATE_MEMORY, Row.RELOADED_MEMORY)),
    *(Goal(Row.TOTAL_MEMORY, sites, "≤", 0.25, TRAEFIK) for sites in (20, 200)),
    # Memory must not fall as sites are added.
    *(Goal(Row.PRIVATE_MEMORY, sites, "≥", 1, base_sites=fewer)
      for fewer, sites in ((10, 20), (20, 200), (200, 1000))),
    Goal(Row.NEW_SITE, 20, "≤", 2, TRAEFIK),
    Goal(Row.NEW_SITE, 200, "≤", 1, TRAEFIK),
    *(Goal(Row.HTTP1_RATE, sites, "≥", 2, TRAEFIK) for sites in (10, 20, 200, 1000)),
    *(Goal(Row.HTTP2_RATE, sites, "≥", 1.5, TRAEFIK) for sites in (10, 20, 200, 1000)),
    Goal(Row.GZIP_SIZE, 10, "≤", 1, TRAEFIK),
    Goal(Row.GZIP_CPU, 10, "≤", 1, TRAEFIK),
    Goal(Row.IDLE_CPU, 1000, "≤", 0.5),
    Goal(Row.SERVE_CPU, 1000, "≤", 2, base_sites=10),
    Goal(Row.SET_CPU, 1000, "≤", 2, base_sites=10),
]
