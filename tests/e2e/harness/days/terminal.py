"""Runs the operator's commands while strangers try the guards, and keeps the day's diary."""

import collections
import contextlib
import itertools
import pathlib
import shlex
import subprocess
import time
from collections.abc import Callable, Set

from ..fleet import FAILED, PATIENCE, WELL, Host
from ..node import SCRIMPLB
from ..process import Process
from ..wait import wait_until
from .checks import Checks, expect
from .sites import SITES

SHORT_TIMEOUT = 2
"""Seconds for a command that may fail."""


class Command:
    def __init__(self, host: Host, words: list[str], seconds: int, log: pathlib.Path) -> None:
        self.verb = words[0]
        self.sites = [site for site in SITES if site.domain in " ".join(words).lower()] or SITES
        """Strangers try these while the command runs, and all sites afterwards."""
        self._log = log
        self.status: int | None = None
        self.deadline = time.monotonic() + seconds
        self.has_used_its_time = False
        timeout = [] if self.verb in ("reload", "release") else [f"--timeout={seconds}s"]
        with host.network.enter():
            self.process = Process([SCRIMPLB, self.verb, "--config-file", host.node.config_path,
                                    *timeout, *words[1:]], log)

    @property
    def output(self) -> str:
        return self._log.read_text(errors="replace")

    @property
    def needs_consent(self) -> bool:
        return self.status == FAILED and "repeat the command with --drop-guards" in self.output


class Terminal:
    latest: Command
    """The command that has finished last."""

    def __init__(self, folder: str, checks: Checks) -> None:
        self.step = 0
        self.diary: list[str] = []
        self.outcomes = collections.Counter[str]()
        self._logs = (pathlib.Path(folder, f"command-{number}.log") for number in itertools.count())
        self._checks = checks

    def note(self, text: str) -> None:
        self.diary.append(f"{self.step:4}  {text}")

    def start(self, host: Host, words: list[str], seconds: int) -> Command:
        self.note(f"{host.name}$ scrimplb {shlex.join(words)}")
        return Command(host, words, seconds, next(self._logs))

    def _has_ended(self, command: Command) -> bool:
        with contextlib.suppress(subprocess.TimeoutExpired):
            command.process.wait(0.2)
            return True
        self._checks.nothing_has_opened(command.sites)
        return False

    def let_run(self, command: Command, seconds: float,
                until: Callable[[], object] = lambda: False) -> None:
        """Gives the command a head start. No assertion depends on how far it gets."""
        deadline = time.monotonic() + seconds
        while not (self._has_ended(command) or until() or time.monotonic() > deadline):
            pass

    def finish(self, command: Command, may_fail: bool, successes: Set[int] = {WELL},
               may_open: bool = False) -> bool:
        """Waits for the command to end, and returns whether it succeeded. With `may_open`, it may
        ask for --drop-guards."""
        try:
            wait_until(lambda: self._has_ended(command), 4 * PATIENCE, "the verb ends")
        finally:
            if (status := command.process.kill()) != WELL:
                self.note(f"  exit status {status} of {command.verb}: "
                          + " | ".join(command.output.splitlines()))
        command.status, command.has_used_its_time = status, time.monotonic() > command.deadline
        self.latest = command
        expect(status >= 0, "a signal has ended it")
        expect(status in successes or may_fail or (may_open and command.needs_consent),
               "it has failed without a cause")
        return status in successes

    def run(self, host: Host, words: list[str], may_fail: bool,
            successes: Set[int] = {WELL}, may_open: bool = False) -> bool:
        """Runs a command that is meant to succeed, and counts its outcome."""
        command = self.start(host, words, SHORT_TIMEOUT if may_fail else PATIENCE)
        has_succeeded = self.finish(command, may_fail, successes, may_open)
        self.outcomes["succeeded" if has_succeeded else "failed"] += 1
        return has_succeeded
