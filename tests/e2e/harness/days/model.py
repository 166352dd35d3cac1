"""Which guards an operator may rely on after the steps so far. It does no I/O."""

import collections

from .sites import GUARDS, SITES, Files, Options, Site, family, keys_at, twin_of


class Model:
    def __init__(self, backends: list[str], balancers: list[str]) -> None:
        self.files: dict[str, Files] = {name: {} for name in (*backends, *balancers)}
        self.off: set[str] = set()
        self.broken: set[str] = set()
        """Balancers whose nginx loads no change."""
        self.full: set[str] = set()
        """Machines whose disk is full."""
        self.lenient: set[Site] = set()
        """Sites that a step has given `satisfy`."""
        self.used: set[Site] = set()
        """Applications that a step has tried to serve. Visitors skip the others."""
        self._path_sharers: dict[Site, set[str]] = collections.defaultdict(set)
        """For each path, the machines that have served its site while the path had options."""
        self.contested: set[Site] = set()
        """Sites whose running backends are rivals, since their applications differ in name."""
        self.wanted: dict[Site, set[str]] = collections.defaultdict(set)
        """Guards that each working balancer must come to apply."""
        self.promised = {name: {site: set[str]() for site in SITES} for name in balancers}
        """Those of them that a balancer has applied. They must hold at every moment."""
        self._waived: dict[Site, set[str]] = collections.defaultdict(set)
        """Guards that the operator has removed, and has not set since."""
        self.shared: dict[Site, set[str]] = collections.defaultdict(set)
        """Keys that a command or an edit may have changed for the whole cluster."""
        self.typed: dict[Site, set[str]] = collections.defaultdict(set)
        """Those of them that `set` has changed."""
        self._removed: dict[Site, set[str]] = collections.defaultdict(set)
        """Those of them whose latest change may be a removal, which supersedes all files."""
        self._left_under: dict[str, dict[Site, set[str]]] = {}
        """The guards that were wanted when a machine went off, and have been ever since."""

    def running(self, site: Site) -> list[str]:
        """The backends that serve it."""
        return [name for name, files in self.files.items()
                if site in files and name not in self.off]

    def announced(self, site: Site) -> set[str]:
        """The keys of its running backends."""
        return {key for name in self.running(site.application)
                for key in self.keys_in_force(name, site)}

    def keys_in_force(self, backend: str, site: Site) -> set[str]:
        return {key for each in (site, site.application)
                for key in self.files[backend].get(each, {}).keys() - self._removed[each]}

    def in_force(self, backend: str) -> Files:
        """The machine's files, without the keys that another machine may have removed."""
        return {site: {key: options[key] for key in options.keys() - self._removed[site]}
                for site, options in self.files[backend].items()}

    def has_guarded_neighbor(self, site: Site) -> bool:
        """Whether its domain may have a guard that a change of this site would bypass."""
        return any(GUARDS & self.wanted[each].union(self.shared[each], *(
            files.get(each, {}) for files in self.files.values()))
            for each in SITES if each.domain == site.domain)

    def confirm_set(self, site: Site, key: str) -> None:
        self._removed[site].discard(key)
        for each in family(site):
            self._waived[each].discard(key)

    def note_edit(self, backend: str, site: Site, options: Options) -> None:
        before = self.files[backend].get(site)
        self.shared[site] |= {key for key, value in options.items()
                              if before is not None and before.get(key) != value}

    def confirm_unserve(self, site: Site) -> None:
        """The changes of a site end with its last backend."""
        if self.off or any(site in files for files in self.files.values()):
            return
        for each in family(site):
            self.shared[each].clear()
            self.typed[each].clear()
            self._removed[each].clear()

    def ask(self, backend: str, files: Files, site: Site) -> None:
        """A verb for `site` begins. It shall lead to `files`."""
        before = self.files[backend]
        self.used.add(site.application)
        if "satisfy" in files.get(site, {}):
            self.lenient.update(family(site))
        for each in family(site) if site.application in files else []:
            self._waived[each] |= keys_at(before, each) - keys_at(files, each)
            dropped = before.get(each, {}).keys() - files.get(each, {}).keys()
            self._removed[each] |= dropped & self.shared[each]
            self._waived[each] |= self._removed[each] | self._removed[each.application]
        self.files[backend] = files
        self._end_guards()
        self.files[backend] = before

    def write(self, backend: str, files: Files) -> None:
        """The verb has ended, and has left these files."""
        for site in SITES:
            self._waived[site] -= keys_at(files, site) - keys_at(self.files[backend], site)
        self.files[backend] = files
        for path in {site for each in self.files.values() for site in each if site.parent}:
            self._path_sharers[path].update(
                name for name, each in self.files.items() if path.application in each)

    def may_be_closed(self, machine: str, path: Site) -> bool:
        """A path that had options while another machine served its site may return 503 until it is
        set again or released."""
        return bool(self._path_sharers[path] - {machine})

    def confirm(self, backend: str, site: Site) -> None:
        """A verb has exited with status 0, so the site's guards on `backend` hold from now on."""
        for name, guards in self.promised.items():
            if name not in self.off:
                guards[site] |= self.wanted[site] & self.keys_in_force(backend, site)

    def is_hindered(self, site: Site) -> bool:
        """Whether a balancer or a disk may be unable to follow a change."""
        return bool(site in self.contested or self.broken or self.full
                    or self.off & self.promised.keys())

    def inherited(self, site: Site) -> set[str]:
        """Its guards that only an earlier backend's file has."""
        return self.wanted[site] - self.announced(site) - self.shared[site]

    def release(self, site: Site) -> None:
        """`release` names no port, so it includes the twin."""
        for each in (*family(site), *family(twin_of(site) or site)):
            self.wanted[each] &= self._binding(each)
        self._end_guards()

    def switch_off(self, machine: str) -> None:
        self.off.add(machine)
        self._left_under[machine] = {site: set(self.wanted[site]) for site in SITES}
        self._end_guards()

    def switch_on(self, machine: str) -> None:
        self.off.remove(machine)
        del self._left_under[machine]

    def end_step(self, contested: set[Site]) -> None:
        self.contested = contested
        self._end_guards()
        for site in SITES:
            self.wanted[site] |= self._binding(site)

    def _binding(self, site: Site) -> set[str]:
        """A rival may be the refused one. Then it cannot add a guard, nor keep a waived one."""
        return set() if site in self.contested else self.announced(site) & GUARDS

    def _end_guards(self) -> None:
        """A guard ends when all backends that ran under it have given the site up, or once it is
        waived and no running backend has it."""
        for site in SITES:
            if not self.running(site.application):
                self.wanted[site] &= {guard for name, files in self.files.items()
                                      if site.application in files
                                      for guard in self._left_under[name][site]}
            self.wanted[site] -= self._waived[site] - self._binding(site)
            for guards in (*self.promised.values(), *self._left_under.values()):
                guards[site] &= self.wanted[site]
