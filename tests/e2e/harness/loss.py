"""What a row of the zero-loss table says: an event, the traffic through it, and who was to blame for
every request that failed.

What a proxy does not promise is counted under its name, and only where it has the marks that its page
in docs gives it: a request that is lost in any other way fails the test behind that proxy as well.
"""

import os
from typing import Callable, NamedTuple

from .proxy import SHORT_SHUTDOWN_SECONDS
from .size import WHOLE
from .traffic import blamed_upstreams

HAS_HANDOVER = bool(os.environ.get("SCRIMP_HANDOVER"))

SLACK = 3
"""Seconds by which a proxy may be late: the moment of a reload is known to the second."""

TROUBLE_SECONDS = 12
"""For so long a host that is gone may be one's trouble: until it is noticed, at most 6 s, and until
nobody tries it any more, as long again."""

UNPROMISED_SHARE_MAX = 0.04
"""Of the requests of a row that may be lost in the ways that the proxy does not promise to avoid,
WebSockets apart. With Caddy it is 2 % when hosts vanish one after another, and 0.3 % at most else."""


class NotPromised(str):
    """A cause that the proxy does not promise to avoid, of requests that may be repeated as well."""


class Row(NamedTuple):
    event: str
    times: int
    seconds: float
    requests: int
    idempotent: list
    """Failures of requests that may be repeated: there must be none."""
    causes: dict
    """{why: how many} of those that are accounted for."""
    unaccounted: list
    resent: int
    moved: int
    """WebSockets that ended well because their host said goodbye."""
    quiet: dict
    """The phase before the event: Sent, P50Ms, P99Ms, SlowestMs."""
    during: dict
    reloads: int

    @property
    def failures(self):
        return self.idempotent + self.unaccounted

    @property
    def accounted(self):
        return sum(count for why, count in self.causes.items() if not isinstance(why, NotPromised))

    @property
    def unpromised_talks(self):
        return self.causes.get(CLOSED_TALKS, 0)

    @property
    def unpromised_requests(self):
        return sum(self.causes.values()) - self.accounted - self.unpromised_talks


class Evidence(NamedTuple):
    dead: list
    blamed: dict
    """{number of a request: upstreams that had been tried}, as far as the proxy says."""
    reloads: list
    unannounced: list
    saw: Callable


def account(failures, dead, proxy, since, saw, unannounced=None):
    """(idempotent, {why: how many}, unaccounted), as a Row has them: `dead` are the backends that died,
    `since` the length of proxy.failed_requests() before, `saw` tells which host got the POST of a
    number. `unannounced` has the moments of the reloads that were not announced; by default, any
    may not have been."""
    reloads = proxy.reload_moments()
    evidence = Evidence(dead, blamed_upstreams(proxy.failed_requests()[since:]),
                        reloads, reloads if unannounced is None else unannounced, saw)
    idempotent, causes, unaccounted = [], {}, []
    for failure in failures:
        why = next((why for cause in CAUSES[proxy.generator] if (why := cause(failure, evidence))), None)
        if why and (isinstance(why, NotPromised) or not _is_repeated(failure, proxy.generator)):
            causes[why] = causes.get(why, 0) + 1
        else:
            (idempotent if failure.idempotent else unaccounted).append(failure)
    return idempotent, causes, unaccounted


def _death(failure, evidence):
    blamed = evidence.blamed.get(failure.number, set())
    if any(failure.number in backend.server.lost or backend.name == failure.backend
           or backend.upstream in blamed for backend in evidence.dead):
        return "WebSockets of hosts that died" if failure.kind == "talk" else \
            "in flight to hosts that died"
    return None


def _is_repeated(failure, generator):
    """A backend that was silent for a second may be frozen, and still carry out a PUT. HAProxy cannot
    tell that case from others."""
    return failure.idempotent and not (
        failure.kind == "PUT" and (generator == "haproxy" or failure.seconds >= 1))


def _end_of_old_worker(failure, evidence):
    if failure.kind == "talk" and any(
            failure.began <= moment + SLACK
            and 0 <= failure.ended - moment - SHORT_SHUTDOWN_SECONDS <= SLACK
            for moment in evidence.reloads):
        return f"WebSockets of workers that were old for {SHORT_SHUTDOWN_SECONDS} s"
    return None


def _end_of_kept_connection(failure, evidence):
    """nginx before 1.27.4 ends idle connections with the worker, maybe in the moment at which the
    client sends on one. The balancer prevents that by announcing a reload, unless it is urgent."""
    if _crossed_an_end(failure, evidence.unannounced) and not evidence.saw(failure.number):
        return (f"over {failure.protocol}, on kept connections that nginx ended when it was "
                "reloaded unannounced; no host got them")
    return None


def _crossed_a_reload(failure, evidence):
    """README's limit of nginx without our module. In the full form, clients pause for so long that an
    announcement of the reload can miss them."""
    if WHOLE and _crossed_an_end(failure, evidence.reloads) and not evidence.saw(failure.number):
        return NotPromised(f"over {failure.protocol}, on kept connections that a reload closed")
    return None


def _crossed_an_end(failure, reloads):
    return failure.kept and failure.kind != "talk" and not failure.begun and not failure.backend \
        and not failure.reason[:3].isdigit() and _at_a_reload(failure, reloads)


def _at_a_reload(failure, reloads):
    return any(0 <= failure.ended - moment <= SLACK for moment in reloads)


# What Caddy 2.6 does not promise (docs/caddy.md).

CLOSED_TALKS = NotPromised("WebSockets that a load closed")


def _closed_talk(failure, evidence):
    return CLOSED_TALKS if failure.kind == "talk" and _at_a_reload(failure, evidence.reloads) else None


def _crossed_a_load(failure, evidence):
    """As with nginx; but Go looks whether a connection is idle and closes it in two steps, and a host may
    get what comes between them."""
    if failure.protocol == "h1" and not failure.idempotent and _crossed_an_end(
            failure, evidence.reloads):
        return NotPromised("POSTs on kept connections that a load closed")
    return None


def _cut_answer(failure, evidence):
    """Caddy 2.6 ignores a request that crosses its GOAWAY. If the client then resets that stream,
    Go 1.19 reports a protocol error, and closes the connection a second later."""
    if failure.protocol == "h2" and "GOAWAY" in failure.reason and any(
            0 <= failure.ended - moment <= TROUBLE_SECONDS for moment in evidence.reloads):
        return NotPromised("over h2, on connections that Caddy closed after a reload")
    return None


def _met_one_that_is_gone(failure):
    refused = "bad status" if failure.kind == "upgrade" else "503"
    return failure.reason.startswith(refused) and not failure.backend


def _ended_tries(failure, evidence):
    """The tries for another host end with the configuration that they began in."""
    if _met_one_that_is_gone(failure) and _at_a_reload(failure, evidence.reloads) and _is_one_gone(
            failure, evidence.dead):
        return NotPromised("503: met a host that had died, and a load ended the tries for another")
    return None


def _lost_body(failure, evidence):
    """What has a body is not sent again, as Caddy 2.6 does not keep it."""
    if _met_one_that_is_gone(failure) and failure.kind in ("PUT", "POST", "upload") and _is_one_gone(
            failure, evidence.dead):
        return NotPromised("503: met a host that was gone, with a body, which Caddy does not keep")
    return None


def _is_one_gone(failure, backends):
    return any(0 <= failure.ended - each.server.gone <= TROUBLE_SECONDS for each in backends)


CAUSES = {"nginx": (_death,) if HAS_HANDOVER else (
              _death, _end_of_old_worker, _crossed_a_reload, _end_of_kept_connection),
          "haproxy": (_death, _end_of_old_worker),
          "caddy": (_closed_talk, _cut_answer, _ended_tries, _lost_body, _death, _crossed_a_load)}
"""By engine. What none of them explains fails the test."""


_HEADINGS = ("event", "times", "s", "requests", "failed: idempotent", "others, accounted for",
             "others, not", "not promised", "WebSockets", "resent", "p50", "p99", "slowest",
             "quiet p99", "reloads")


def table(rows):
    """As text, times in milliseconds. `WebSockets` are those that are not promised either."""
    lines = [_HEADINGS] + [(
        row.event, str(row.times), f"{row.seconds:.0f}", f"{row.requests:,}",
        str(len(row.idempotent)), str(row.accounted), str(len(row.unaccounted)),
        str(row.unpromised_requests), str(row.unpromised_talks), str(row.resent),
        f"{row.during['P50Ms']:.1f}", f"{row.during['P99Ms']:.1f}", f"{row.during['SlowestMs']:.0f}",
        f"{row.quiet['P99Ms']:.1f}", str(row.reloads)) for row in rows]
    widths = [max(len(line[i]) for line in lines) for i in range(len(_HEADINGS))]
    text = [" | ".join(cell.ljust(width) if i == 0 else cell.rjust(width)
                       for i, (cell, width) in enumerate(zip(line, widths))) for line in lines]
    text.insert(1, "-|-".join("-" * width for width in widths))
    for row in rows:
        for why, count in sorted(row.causes.items()):
            note = "not promised: " if isinstance(why, NotPromised) else ""
            text.append(f"{row.event}: {note}{count} {why}")
        if row.moved:
            text.append(f"{row.event}: {row.moved} WebSockets looked elsewhere, as their host asked")
    return "\n".join(text)
