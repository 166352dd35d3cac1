"""The verbs that change a site. Each one tells the model what it asks for, runs, and is checked."""

from ..fleet import DEGRADED, FAILED, WELL
from . import rules
from .checks import Checks, expect
from .machines import Machine
from .model import Model
from .rules import RELAXING_KEYS
from .sites import APP, APPLICATIONS, GUARDS, SITES, STATIC, Files, Options, Site, family
from .spelling import Spelling
from .terminal import SHORT_TIMEOUT, Command, Terminal


def serve_words(machine: Machine, site: Site, typed: str, options: Options,
                target: str = "") -> list[str]:
    return ["serve", typed, target or machine.target(site), "--force",
            *(["--paths=/"] if site.path == "/" else []),
            *(f"--{key}={value}" for key, value in options.items())]


class Verbs:
    """The methods return whether the command succeeded."""

    def __init__(self, model: Model, machines: list[Machine], terminal: Terminal,
                 checks: Checks) -> None:
        self._model = model
        self._machines = machines
        self._terminal = terminal
        self._checks = checks

    def end_step(self) -> None:
        """Tells the model which sites now have applications with different names."""
        def names(site: Site) -> set[str]:
            return {each.application(site.application) for each in self._machines
                    if each.name in self._model.running(site.application)}

        self._model.end_step({site for site in SITES if len(names(site)) > 1})

    def _is_shared(self, machine: Machine, site: Site) -> bool:
        return bool(set(self._model.running(site.application)) - {machine.name})

    def _may_be_outvoted(self, machine: Machine, site: Site, key: str) -> bool:
        """These keys stay with each backend."""
        return self._is_shared(machine, site) and key in ("proxy-protocol", "tls-passthrough")

    def serve(self, machine: Machine, site: Site, typed: Spelling, options: Options,
              *flags: str) -> bool:
        files = self._model.files[machine.name]
        drops_guards = "--drop-guards" in flags
        served = rules.after_serve(files, site, options,
                                   {} if drops_guards else self._model.in_force(machine.name))
        dropped = files.get(site, {}).keys() - served[site].keys()
        is_rival = self._is_shared(machine, site) and any("--name" in flag for flag in flags)
        # `serve` requests the folder's URL, which a closed index.html closes too.
        may_fail = drops_guards or is_rival or any(
            each.is_index and self._model.may_be_closed(machine.name, each)
            for each in family(site))
        self._model.note_edit(machine.name, site, options)
        if not self._change(machine, site, served,
                            [*serve_words(machine, site, typed.text, options), *flags], may_fail):
            return self._terminal.latest.needs_consent and self.serve(
                machine, site, typed, options, *flags, "--drop-guards")
        is_alone = not self._is_shared(machine, site)
        # A guard that `set` has added stays, unless the command says otherwise.
        opened = dropped - self._model.typed[site] if is_alone else set()
        self._checks.is_served(machine.name, site,
                               GUARDS - options.keys() if drops_guards else opened,
                               options.get("response-headers") if is_alone else None)
        return True

    def set_option(self, machine: Machine, site: Site, typed: Spelling, key: str,
                   value: str) -> bool:
        before = self._model.files[machine.name]
        files = rules.after_set(before, site, key, value, typed.names_port)
        includes_twin = key in rules.TWIN_KEYS and not typed.names_port
        twin = rules.served_twin(before, site) if includes_twin else None
        sites = [site, twin] if twin else [site]
        # A closed path would return with this machine's guards, which may be weaker than its own.
        may_fail = key in RELAXING_KEYS or any(
            self._may_be_outvoted(machine, each, key) or self._model.is_hindered(each)
            or (each not in before and self._model.may_be_closed(machine.name, each))
            or (key in GUARDS and each in self._model.lenient) for each in sites)
        for each in sites:
            self._model.shared[each].add(key)
            self._model.typed[each].add(key)
        follower = twin if twin and files.get(twin, {}).get(key) == value else None
        if not self._change(machine, site, files, ["set", typed.text, key, value], may_fail,
                            follower=follower):
            return False
        self._model.confirm_set(site, key)
        self._checks.is_served(machine.name, site, set(),
                               value if key == "response-headers" else None)
        if twin:
            self._checks.is_guarded(machine.name, twin)
        return True

    def unset_option(self, machine: Machine, site: Site, typed: Spelling, key: str) -> bool:
        before = self._model.files[machine.name]
        files = rules.after_unset(before, site, key)
        # An earlier backend's guard may keep the path closed or guarded.
        gives_path_back = site not in files
        keeps_guard = site.parent is not None and key in self._model.inherited(site.parent)
        may_fail = (gives_path_back or keeps_guard or self._is_shared(machine, site)
                    or (key in GUARDS and site in self._model.lenient))
        self._model.shared[site].add(key)
        if not self._change(machine, site, files, ["unset", typed.text, key], may_fail,
                            rules.can_unset(before, site, key)):
            return False
        inherited = (self._model.wanted[site.parent] | self._model.shared[site.parent]
                     if site.parent else set())
        self._checks.is_served(machine.name, site, {key} - inherited, None)
        return True

    def unserve(self, machine: Machine, site: Site, typed: Spelling, *flags: str) -> bool:
        before = self._model.files[machine.name]
        files = rules.after_unserve(before, site, typed.names_port)
        if not self._change(machine, site, files, ["unserve", typed.text, *flags], may_fail=False):
            return self._terminal.latest.needs_consent and self.unserve(
                machine, site, typed, "--drop-guards")
        for each in APPLICATIONS:
            if each == site or (each in before and each not in files):
                self._checks.is_withdrawn(machine.name, each)
                self._model.confirm_unserve(each)
        return True

    def edit(self, machine: Machine, site: Site, options: Options) -> None:
        self._terminal.note(f"{machine.name}: an editor gives {site} {options}")
        self._model.note_edit(machine.name, site, options)
        machine.edit(site, options)
        files = self._model.files[machine.name]
        self._model.write(machine.name, files | {site: files[site] | options})
        may_fail = any(map(self._model.is_hindered, APPLICATIONS))
        if self._terminal.run(machine.host, ["reload"], may_fail):
            self._checks.is_served(machine.name, site, set(), None)

    def release(self, lb: Machine, machine: Machine, site: Site) -> None:
        place, inherited = site.domain + (site.path or "/"), self._model.inherited(site)
        self._model.release(site)
        if self._terminal.run(lb.host, ["release", place], self._model.is_hindered(site)):
            self._checks.is_served(machine.name, site, inherited, None)

    def deploy(self, machine: Machine, site: Site) -> None:
        words = ["deploy", machine.application(site), "--", "true"]
        if self._terminal.run(machine.host, words, self._model.is_hindered(site)):
            self._checks.is_served(machine.name, site, set(), None)

    def _change(self, machine: Machine, site: Site, files: Files, words: list[str], may_fail: bool,
                is_possible: bool = True, follower: Site | None = None) -> bool:
        """Runs a verb that should leave the machine with `files`. It may rewrite the files of
        `site` and `follower` even if they already have the value in another spelling."""
        model, before = self._model, self._model.files[machine.name]
        if not (is_possible and rules.is_valid(files)):
            self.expect_rejection(machine, [*words, "--dry-run"])
            self.expect_rejection(machine, words)
            return False
        self.expect_no_change(machine, [*words, "--dry-run"])
        dry_run = self._terminal.latest
        stored = {each: machine.file(each) for each in APPLICATIONS}
        may_open = (words[0] in ("serve", "unserve") and "--drop-guards" not in words
                    and model.has_guarded_neighbor(site))
        model.ask(machine.name, files, site)
        # Status 3 says that another balancer cannot read the folder.
        is_local = site.is_folder and not self._is_shared(machine, site)
        # For `serve`, it can also say that an earlier change relaxes a guard that was typed.
        typed = files.get(site, {}).keys() & GUARDS
        is_relaxed = words[0] == "serve" and typed and model.shared[site] & (typed | RELAXING_KEYS)
        has_succeeded = self._terminal.run(machine.host, words, may_fail or model.is_hindered(site),
                                           {WELL, DEGRADED} if is_local or is_relaxed else {WELL},
                                           may_open)
        self._compare(dry_run, self._terminal.latest)
        changed = {each for each in APPLICATIONS if machine.file(each) != stored[each]}
        expect(not (changed and self._terminal.latest.needs_consent),
               "it has changed a file without consent")
        meant = {each.application for each in SITES
                 if each in (site, follower) or before.get(each) != files.get(each)}
        # The application at the root receives `paths` when a folder joins its domain.
        stray = changed - meant - ({APP} if (words[0], site) == ("serve", STATIC) else set())
        expect(not stray, f"it has also changed the files of {list(map(str, stray))}")
        kept = meant if has_succeeded else changed
        model.write(machine.name,
                    {each: options for each, options in before.items()
                     if each.application not in kept}
                    | {each: options for each, options in files.items()
                       if each.application in kept})
        return has_succeeded

    def _compare(self, dry_run: Command, real: Command) -> None:
        """A dry run says that it cannot tell whether the nodes and proxies can load the change. A
        short timeout can also end either command early on a busy machine."""
        if (dry_run.status == FAILED) == (real.status == FAILED):
            outcome = "agreed"
        elif real.status == FAILED and (self._model.broken or self._model.full):
            outcome = "could not check"
        else:
            failed = real if real.status == FAILED else dry_run
            expect(failed.has_used_its_time and "is offline, and its proxy" not in real.output,
                   f"the dry run has another verdict:\n{dry_run.output}\n{real.output}")
            print(f"only one timed out:\n{dry_run.output}\n{real.output}")
            outcome = "differed after a timeout"
        self._terminal.outcomes[f"dry run {outcome}"] += 1

    def expect_rejection(self, machine: Machine, words: list[str]) -> None:
        expect(not self.expect_no_change(machine, words), "it has accepted an invalid command")

    def expect_no_change(self, machine: Machine, words: list[str]) -> bool:
        before = machine.snapshot()
        command = self._terminal.start(machine.host, words, SHORT_TIMEOUT)
        has_succeeded = self._terminal.finish(command, may_fail=True)
        changed = machine.changed_since(before)
        expect(not changed, f"it should change nothing, but has changed {changed}")
        return has_succeeded
