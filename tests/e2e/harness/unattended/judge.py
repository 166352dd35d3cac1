"""The rules for visits. Every visit must succeed promptly, unless a fault has declared otherwise.
Nothing excuses a stranger who reaches an application, or a response from the wrong application."""

import contextlib
import dataclasses
import math
import time
from collections.abc import Callable, Iterable, Iterator

from ..size import WHOLE
from .visitors import REGULARS, Visit, Visitor
from .world import Site

SLACK_SECONDS = 0 if WHOLE else 20
"""The short form shares the machine with a compiler, and adds this to every stated time."""
PROMPT_SECONDS = 3
STEADY_SECONDS = 4
"""The sites have recovered when all visits have succeeded for this long."""
REJOIN_SECONDS = 150
"""A balancer holds back a backend that has failed repeatedly for up to two minutes."""
_VISITS_SHOWN = 20


@dataclasses.dataclass
class _Allowance:
    applies: Callable[[Visit], bool]
    may_fail: bool
    delay_seconds: float
    start: float = dataclasses.field(default_factory=time.monotonic)
    end: float = math.inf

    def covers(self, visit: Visit) -> bool:
        return (visit.start <= self.end and self.start <= (visit.end or math.inf)
                and self.applies(visit))


class Judge:
    """Judges `visits` while the list grows. Each method that waits raises AssertionError as soon
    as a visit breaks a rule. All allowances end with the next settle()."""

    def __init__(self, visits: list[Visit], regulars: Iterable[Visitor] = REGULARS) -> None:
        self._visits = visits
        self._regulars = tuple(regulars)
        self._taken = 0
        self._pending: list[Visit] = []
        self._finished: list[Visit] = []
        self._allowances: list[_Allowance] = []
        self._outage_end: float | None = None

    @contextlib.contextmanager
    def outage(self, sites: Iterable[Site], back_within: float) -> Iterator[None]:
        """The sites may fail during the block, and for `back_within` seconds after it."""
        affected = set(sites)
        allowance = _Allowance(lambda visit: visit.visitor.site in affected, True, math.inf)
        self._allowances.append(allowance)
        yield
        self._outage_end = time.monotonic()
        allowance.end = self._outage_end + back_within + SLACK_SECONDS

    def allow_delays(self, sites: Iterable[Site], seconds: float) -> None:
        affected = set(sites)
        self._allowances.append(
            _Allowance(lambda visit: visit.visitor.site in affected, False, seconds))

    def allow_failures(self, applies: Callable[[Visit], bool]) -> None:
        """The matching visits may fail, but must not hang."""
        self._allowances.append(_Allowance(applies, True, 0))

    def allow_disconnects(self, *backends: str) -> None:
        self.allow_failures(lambda visit: visit.is_disconnect and visit.backend in backends)

    def watch(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(0.2)
            self._check()

    def wait_for_running_visits(self) -> None:
        """Waits for the visits that have started, except those to a site with an outage."""
        now = time.monotonic()
        self._check()
        while any(visit.start < now and self._delay_max(visit) < math.inf
                  for visit in self._pending):
            self.watch(0.1)

    def settle(self) -> str:
        """Waits until all sites work steadily on all their backends. Returns a summary of the
        visits since the previous call."""
        deadline = time.monotonic() + REJOIN_SECONDS + SLACK_SECONDS
        since = time.monotonic()
        while (missing := self._missing(since)) or time.monotonic() < since + STEADY_SECONDS:
            if time.monotonic() > deadline:
                raise AssertionError(f"the sites have not settled; still missing: {missing}")
            self.watch(0.1)
            since = max([since, *(each.start for each in self._finished if not each.succeeded)])
        for allowance in self._allowances:
            allowance.end = min(allowance.end, time.monotonic())
        self.wait_for_running_visits()
        summary = self._summary()
        self._finished, self._outage_end = [], None
        return summary

    def _missing(self, since: float) -> list[str]:
        """Names the visitors and backends that have had no successful visit after `since`."""
        good = [visit for visit in self._finished if visit.start > since and visit.succeeded]
        served = {visit.visitor for visit in good
                  if (visit.visitor.listens_to or visit.visitor.stays_on) in ("", visit.backend)}
        serving = {(visit.application, visit.backend) for visit in good}
        return [*(str(visitor) for visitor in self._regulars if visitor not in served),
                *(f"{site.name} on {name}" for site in {each.site for each in self._regulars}
                  for name in site.machines
                  if (site.name, name) not in serving)]

    def _delay_max(self, visit: Visit) -> float:
        allowed = [each.delay_seconds for each in self._allowances if each.covers(visit)]
        return max([PROMPT_SECONDS, *allowed]) + SLACK_SECONDS

    def _violation(self, visit: Visit) -> str:
        if visit.visitor.is_stranger and (visit.application or 200 <= visit.status < 300):
            return "A GUARD IS OPEN"
        if visit.application not in ("", visit.visitor.site.name):
            return "THE WRONG APPLICATION RESPONDED"
        if visit.delay > self._delay_max(visit):
            return "too slow"
        if visit.end and not visit.succeeded and not any(
                each.may_fail and each.covers(visit) for each in self._allowances):
            return "failed"
        return ""

    def _check(self) -> None:
        new = self._visits[self._taken:]
        self._taken += len(new)
        visits, self._pending = self._pending + new, []
        for visit in visits:
            (self._finished if visit.end else self._pending).append(visit)
        violations = [f"{rule}: {visit}" for visit in visits if (rule := self._violation(visit))]
        if violations:
            raise AssertionError("\n".join([*sorted(violations)[:_VISITS_SHOWN], self._summary()]))

    def _summary(self) -> str:
        failed = [visit for visit in self._finished if not visit.succeeded]
        delays = [visit.delay for visit in self._finished if self._delay_max(visit) < math.inf]
        parts = [f"{len(failed)} of {len(self._finished)} visits failed",
                 f"longest delay {max([0, *delays]):.1f} s"]
        down = [visit.start for visit in failed if self._delay_max(visit) == math.inf]
        if down and self._outage_end:
            parts.append(f"down for {max(0, max(down) - self._outage_end):.1f} s after the fault")
        return ", ".join(parts)
