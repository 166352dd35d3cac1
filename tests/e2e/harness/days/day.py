"""The steps of an operator, and how they are drawn."""

import collections
import contextlib
import functools
import itertools
import pathlib
import random
import shlex
import subprocess
from collections.abc import Callable, Iterator

from ..fleet import PATIENCE, WELL, Balancer, FleetCase, Host
from ..node import SCRIMPLB, scrimplb
from ..process import Process, run
from ..proxy import make_certificate
from ..wait import wait_until
from .checks import Checks, expect
from .machines import Backend, add_balancer
from .model import APPLICATIONS, BLOG, GUARDS, SITES, Files, Model, Options, Site, family
from .samples import NEEDS, SOURCES, option_keys, samples

Step = Callable[[], object]


class Day:
    def __init__(self, case: FleetCase, seed: int) -> None:
        self.diary: list[str] = []
        self.outcomes = collections.Counter[str]()
        self._random = random.Random(seed)
        self._number = 0
        self._folder = case.directory
        keys = [key for key in option_keys() if key not in GUARDS]
        self._keys = itertools.cycle(self._random.sample(keys, len(keys)))
        case.write("page.html", "<p>Back soon</p>")
        for source in SOURCES.values():
            run("ip", "addr", "replace", f"{source}/24", "dev", "machines")
        self._balancers = [add_balancer(case, name) for name in ("lb1", "lb2")]
        self._backends = [Backend(case, name) for name in ("b1", "b2")]
        self._hosts = case.hosts
        self._model = Model(["b1", "b2"], ["lb1", "lb2"])
        self._checks = Checks(self._model, self._balancers, [each.host for each in self._backends],
                              make_certificate(case.directory))
        self._checks.settle()

    def take_step(self) -> None:
        self._number += 1
        weights, kinds = zip(*(each for each in self._possible_steps() if each[1]))
        self._random.choice(self._random.choices(kinds, weights)[0])()
        self._model.end_step({site for site in SITES if len(self._names(site)) > 1})
        self._checks.settle()

    def _possible_steps(self) -> Iterator[tuple[int, list[Step]]]:
        """By kind, with its weight."""
        model, step = self._model, functools.partial
        backends = [each for each in self._backends if each.name not in model.off]
        balancers = [each for each in self._balancers if each.name not in model.off]
        places = [(backend, site) for backend in backends for site in SITES
                  if (site.parent or site) in model.files[backend.name]]
        served = [(backend, site) for backend, site in places if not site.parent]
        vacant = [site for site in APPLICATIONS if not model.running(site)]
        yield 8, [step(self._serve_anew, each, site) for each in backends for site in vacant]
        yield 5, [step(self._serve_anew, each, site) for each in backends for site in APPLICATIONS]
        yield 8, [step(self._set, *place) for place in places]
        yield 4, [step(self._unset, backend, site, key) for backend, site in places
                  for key in model.files[backend.name].get(site, {})]
        yield 1, [step(self._release, lb, *place) for lb in balancers for place in served
                  if model.inherited(place[1])]
        yield 4, [step(self._move, old, site, new) for old, site in served for new in backends
                  if site not in model.files[new.name]]
        yield 3, [step(self._edit, *place) for place in served]
        yield 2, [step(self._rename, *place) for place in served]
        yield 2, [step(self._deploy, *place) for place in served]
        yield 3, [step(self._unserve, *place) for place in served]
        yield 2, [step(self._switch_off, each.host) for each in backends]
        yield 1, [step(self._switch_off, each) for each in balancers if len(balancers) > 1]
        yield 6, [step(self._switch_on, each) for each in self._hosts if each.name in model.off]
        yield 2, [step(self._restart, each) for each in self._hosts if each.name not in model.off]
        yield 3, [step(self._restart, *balancers)]
        yield 2, [step(self._break, each) for each in balancers if not model.broken]
        yield 10, [step(self._mend, each) for each in balancers if each.name in model.broken]

    def _note(self, text: str) -> None:
        self.diary.append(f"{self._number:4}  {text}")

    def _draw_guard(self, site: Site) -> str:
        """`client-ca` cannot stand beside paths."""
        return self._random.choice(sorted(GUARDS if site == BLOG else GUARDS - {"client-ca"}))

    def _values(self, backend: Backend, *keys: str) -> Options:
        values = samples(self._folder, backend.host.address, self._number)
        return {each: values[each] for key in keys for each in (key, *NEEDS.get(key, ()))}

    def _serve_anew(self, backend: Backend, site: Site) -> None:
        guards = [self._draw_guard(site) for _ in range(self._random.choice((0, 1, 2, 2)))]
        options = self._values(backend, "response-headers", *guards,
                               *itertools.islice(self._keys, 2))
        flags = ["--drop-guards"] if self._random.random() < 0.15 else []
        self._serve(backend, site, options, *flags)

    def _rename(self, backend: Backend, site: Site) -> None:
        options = self._model.files[backend.name][site] | self._values(backend, "response-headers")
        self._serve(backend, site, options, f"--name=name{self._number}")

    def _move(self, old: Backend, site: Site, new: Backend) -> None:
        if self._serve(new, site, {}):
            self._unserve(old, site)

    def _without(self, backend: Backend, site: Site) -> Files:
        return {each: options for each, options in self._model.files[backend.name].items()
                if each not in family(site)}

    def _serve(self, backend: Backend, site: Site, options: Options, *flags: str) -> bool:
        dropped = self._model.files[backend.name].get(site, {}).keys() - options.keys()
        words = ["serve", str(site), str(site.port), "--force", *flags,
                 *(["--paths=/"] if site.path == "/" else []),
                 *(f"--{key}={value}" for key, value in options.items())]
        if not self._change(backend, site, self._without(backend, site) | {site: options}, words):
            return False
        is_alone = self._model.running(site) == [backend.name]
        opened = dropped if is_alone else set()
        self._checks.is_served(backend.name, site,
                               GUARDS - options.keys() if "--drop-guards" in flags else opened,
                               self._number if is_alone and options else None)
        return True

    def _set(self, backend: Backend, site: Site) -> None:
        key = self._random.choice([self._draw_guard(site)] * 2 + ["response-headers", ""])
        key = key or next(self._keys)
        value = self._values(backend, key)[key]
        files = self._model.files[backend.name]
        if self._change(backend, site, files | {site: files.get(site, {}) | {key: value}},
                        ["set", str(site), key, value]):
            self._checks.is_served(backend.name, site, set(),
                                   self._number if key == "response-headers" else None)

    def _unset(self, backend: Backend, site: Site, key: str) -> None:
        files = dict(self._model.files[backend.name])
        files[site] = {each: value for each, value in files[site].items() if each != key}
        if site.parent and not files[site]:
            del files[site]
        if self._change(backend, site, files, ["unset", str(site), key]):
            inherited = self._model.wanted[site.parent] if site.parent else set()
            self._checks.is_served(backend.name, site, {key} - inherited, None)

    def _edit(self, backend: Backend, site: Site) -> None:
        options = self._values(backend, self._random.choice(("allow", "deny", "basic-auth")))
        self._note(f"{backend.name}: an editor gives {site} {options}")
        backend.edit(site, options)
        files = self._model.files[backend.name]
        self._model.write(backend.name, files | {site: files[site] | options})
        if self._type(backend.host, ["reload"], any(map(self._is_hindered, APPLICATIONS))):
            self._checks.is_served(backend.name, site, set(), None)

    def _unserve(self, backend: Backend, site: Site) -> None:
        """A domain without a path means all its sites."""
        files = {each: options for each, options in self._model.files[backend.name].items()
                 if not str(each).startswith(str(site))}
        if self._change(backend, site, files, ["unserve", str(site)]):
            self._checks.is_withdrawn(backend.name, site)

    def _release(self, lb: Balancer, backend: Backend, site: Site) -> None:
        place, inherited = site.domain + (site.path or "/"), self._model.inherited(site)
        self._model.release(site)
        if self._type(lb, ["release", place], self._is_hindered(site)):
            self._checks.is_served(backend.name, site, inherited, None)

    def _deploy(self, backend: Backend, site: Site) -> None:
        words = ["deploy", backend.application(site), "--", "true"]
        if self._type(backend.host, words, self._is_hindered(site)):
            self._checks.is_served(backend.name, site, set(), None)

    def _names(self, site: Site) -> set[str]:
        return {each.application(site) for each in self._backends
                if each.name in self._model.running(site.parent or site)}

    def _is_hindered(self, site: Site) -> bool:
        """Whether a balancer may be unable to follow a change."""
        return bool(site in self._model.contested or self._model.broken
                    or any(each.name in self._model.off for each in self._balancers))

    def _change(self, backend: Backend, site: Site, files: Files, words: list[str]) -> bool:
        """Types a verb that shall leave the backend with `files`. Returns whether it succeeded."""
        before = backend.file(site)
        is_valid = scrimplb(*words, "--print", "--config-file", backend.host.node.config_path,
                            stdin=subprocess.DEVNULL).returncode == WELL
        if is_valid:
            self._model.ask(backend.name, files, site)
            if "satisfy" in files.get(site, {}):
                self._checks.lenient.update(family(site))
        has_others = set(self._model.running(site.parent or site)) - {backend.name}
        may_be_outvoted = "--drop-guards" in words or bool(has_others
                                                           and words[0] in ("set", "unset"))
        # An earlier backend's guard may keep the path closed.
        gives_path_back = site.parent is not None and site not in files
        may_fail = not is_valid or may_be_outvoted or gives_path_back or self._is_hindered(site)
        has_succeeded = self._type(backend.host, words, may_fail)
        is_kept = has_succeeded or backend.file(site) != before
        expect(is_valid or not is_kept, "it has made a change that --print refuses")
        self._model.write(backend.name, files if is_kept else self._model.files[backend.name])
        return has_succeeded

    def _type(self, host: Host, words: list[str], may_fail: bool) -> bool:
        """Strangers ask while the verb runs."""
        self._note(f"{host.name}$ scrimplb {shlex.join(words)}")
        log = pathlib.Path(self._folder, "verb.log")
        log.write_text("")
        seconds = 2 if may_fail else PATIENCE
        timeout = [] if words[0] in ("reload", "release") else [f"--timeout={seconds}s"]
        verb = Process([SCRIMPLB, words[0], "--config-file", host.node.config_path,
                        *timeout, *words[1:]], log)

        def has_ended() -> bool:
            with contextlib.suppress(subprocess.TimeoutExpired):
                verb.wait(0.2)
                return True
            self._checks.nothing_has_opened()
            return False

        try:
            wait_until(has_ended, 4 * PATIENCE, "the verb ends")
        finally:
            if (status := verb.kill()) != WELL:
                self._note(f"  exit status {status}: {' | '.join(log.read_text().splitlines())}")
        expect(status >= 0, "a signal has ended it")
        expect(status == WELL or may_fail, "it has failed without a cause")
        self.outcomes["succeeded" if status == WELL else "failed"] += 1
        return bool(status == WELL)

    def _switch_off(self, host: Host) -> None:
        kills = self._random.random() < 0.5
        self._note(f"{host.name} {'is killed' if kills else 'stops'}")
        self._model.switch_off(host.name)
        if kills:
            host.node.kill()
        else:
            expect(host.node.stop(PATIENCE) == WELL, "it has not stopped in order")

    def _switch_on(self, host: Host) -> None:
        self._note(f"{host.name} starts")
        host.start()
        self._model.switch_on(host.name)

    def _restart(self, *hosts: Host) -> None:
        """All are off at once, so none can remind another."""
        for host in hosts:
            self._switch_off(host)
        for host in hosts:
            self._switch_on(host)

    def _break(self, lb: Balancer) -> None:
        self._note(f"{lb.name}: a file of nginx gets a typo")
        pathlib.Path(lb.proxy.target).with_name("own.conf").write_text("gzipp on;\n")
        self._model.broken.add(lb.name)

    def _mend(self, lb: Balancer) -> None:
        self._note(f"{lb.name}: the typo is removed; scrimplb reload")
        pathlib.Path(lb.proxy.target).with_name("own.conf").unlink()
        lb.verb("reload")
        self._model.broken.remove(lb.name)
