"""The quiet phase: while nothing goes wrong, no safeguard may restart, reload or notify."""

import re
import time

from ..fleet import ENGINE
from .judge import Judge
from .world import World

STATUS_SECONDS = 300
"""`scrimplb status` keeps reporting failed requests for a while after they have ended."""


def wait_for_status(world: World, judge: Judge, *exit_statuses: int) -> None:
    """Waits until `scrimplb status` exits with one of these statuses on every machine."""
    deadline = time.monotonic() + STATUS_SECONDS
    for machine in world.machines.values():
        while (status := machine.try_run("scrimplb status")).returncode not in exit_statuses:
            if time.monotonic() > deadline:
                raise AssertionError(f"{machine.name} still reports a problem:\n{status.stdout}")
            judge.watch(1)


def _activity(world: World) -> dict[str, str]:
    """Returns values that change with every restart, reload or change of the configuration."""
    balancer = world.balancer
    metrics = balancer.run("curl --silent --show-error --fail "
                           "--unix-socket /run/scrimplb/admin.sock http://localhost/metrics")
    counters = dict(re.findall(r"^(scrimplb_proxy_(?:reloads|patches)_total) (.*)", metrics, re.M))
    assert counters, metrics
    # nginx's cache loader exits by itself after a minute.
    pattern = "--full '^nginx: worker'" if ENGINE == "nginx" else f"--exact {ENGINE}"
    return {**counters,
            "the proxy's newest process": balancer.run(f"pgrep --newest {pattern}"),
            # The helper may exit when it is idle, so only its failures count.
            "the helper's failures": balancer.run(
                "journalctl --quiet --lines=1 --priority=warning UNIT=scrimplb-activate.service"),
            **{f"the node on {name}": machine.show("scrimplb", "InvocationID")
               for name, machine in world.machines.items()}}


def assert_quiet(world: World, judge: Judge, seconds: float) -> None:
    before, earlier_alerts = _activity(world), world.alerts()
    judge.watch(seconds)
    events = [f"{name} changed from {before[name]!r} to {value!r}"
              for name, value in _activity(world).items() if value != before[name]]
    # Notifications are rate-limited, so the end of an earlier outage may be reported only now.
    states = {alert["subject"]: alert["state"] for alert in earlier_alerts}
    for alert in world.alerts()[len(earlier_alerts):]:
        if (states.pop(alert["subject"], ""), alert["state"]) != ("down", "up"):
            events.append(f"notification: {alert}")
    if events:
        raise AssertionError("\n".join(["the quiet phase was not quiet:", *events]))
