"""Compares the balancer's status and its recorded history with what the visitors saw."""

import contextlib
import datetime
import itertools
import json
import subprocess
import threading
import time
from collections.abc import Iterator
from typing import Any

from ..wait import join
from .judge import PROMPT_SECONDS, SLACK_SECONDS
from .visitors import Visit, Visitor
from .world import Site, World

DELAY_SECONDS = 20 + SLACK_SECONDS
"""docs/monitoring.md states this delay."""

Span = tuple[float, float]


def _monotonic(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp() - time.time() + time.monotonic()


def _is_near(moment: float, spans: list[Span]) -> bool:
    return any(start - DELAY_SECONDS <= moment <= end + DELAY_SECONDS for start, end in spans)


class Truth:
    def __init__(self, world: World, visits: list[Visit]) -> None:
        self._world = world
        self._visits = visits
        self._samples: list[tuple[float, dict[str, Any]]] = []
        """The time of each status, and the sites that were down."""

    def _ask(self, route: str) -> Any:
        return json.loads(self._world.balancer.run(
            "curl --silent --show-error --fail --max-time 10 "
            f"--unix-socket /run/scrimplb/admin.sock http://localhost/v1/{route}"))

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        done = threading.Event()

        def watch() -> None:
            while not done.wait(2):
                # The node or its machine may be down, and then there is no status to compare.
                with contextlib.suppress(AssertionError, OSError, subprocess.SubprocessError):
                    troubled = self._ask("status")["sites"]["troubled"]
                    self._samples.append((time.monotonic(), {
                        each["name"]: each for each in troubled if each["state"] == "down"}))

        thread = threading.Thread(target=watch, daemon=True)
        thread.start()
        try:
            yield
        finally:
            done.set()
            join(thread)

    def _failures(self, site: Site) -> list[Span]:
        """Returns the spans in which no visitor received the site promptly."""
        visits = [each for each in self._visits if each.visitor == Visitor(site) and each.end]
        runs = [list(run) for is_served, run in itertools.groupby(
            visits, lambda each: each.succeeded and each.delay < PROMPT_SECONDS) if not is_served]
        return [(run[0].start, run[-1].start) for run in runs]

    def check(self) -> str:
        """Raises AssertionError if they disagree for longer than the delay. Returns a summary."""
        events = self._ask("history")["events"]
        errors, outages, lag = [], 0, 0.0
        for site in self._world.sites:
            failures = self._failures(site)
            place = f"{site.domain}:{site.listen_port}"
            recorded = [(_monotonic(each["at"]), _monotonic(each["until"])) for each in events
                        if each["kind"] == "outage" and place in each["places"]]
            outages += len(recorded)
            for moment, down in self._samples:
                lasted = next((moment - start for start, end in failures
                               if start <= moment <= end), 0)
                is_recorded = any(start <= moment <= end for start, end in recorded)
                lag = max(lag, 0 if site.domain in down else lasted)
                when = f"{site.name}, {time.monotonic() - moment:.0f} s ago"
                if lasted > DELAY_SECONDS and not (site.domain in down
                                                   and _is_near(moment, recorded)):
                    errors.append(f"{when}: an outage of {lasted:.0f} s is missing; down: {down}")
                if (site.domain in down or is_recorded) and not _is_near(moment, failures):
                    errors.append(f"{when}: it counts as down, but visitors were served: "
                                  f"{down.get(site.domain, 'in the history')}")
        assert self._samples and not errors, "\n".join([*errors[:20], *map(str, events)])
        return (f"{len(self._samples)} statuses and {outages} recorded outages agree with the "
                f"visits; status lagged by up to {lag:.1f} s")
