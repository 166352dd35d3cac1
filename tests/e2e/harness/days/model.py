"""Which guards an operator may rely on after the steps so far. It does no I/O."""

import collections
import dataclasses

GUARDS = frozenset({"allow", "deny", "basic-auth", "forward-auth", "client-ca"})

Options = dict[str, str]
"""Values as they are typed."""


@dataclasses.dataclass(frozen=True)
class Site:
    domain: str
    path: str
    """Empty: the domain is not shared."""
    port: int
    parent: "Site | None" = None
    """Of a path that is no application: `set` gives it options in its parent's file."""

    def __str__(self) -> str:
        return self.domain + self.path.rstrip("/")


SHOP = Site("shop.scrimp.test", "/", 8081)
ADMIN = Site(SHOP.domain, "/admin", 8082)
BLOG = Site("blog.scrimp.test", "", 8083)
WIKI = Site("wiki.scrimp.test", "", 8084)
PRIVATE = Site(WIKI.domain, "/private", WIKI.port, WIKI)
APPLICATIONS = (SHOP, ADMIN, BLOG, WIKI)
SITES = (*APPLICATIONS, PRIVATE)

Files = dict[Site, Options]
"""What one backend is configured to serve."""


def keys_at(files: Files, site: Site) -> set[str]:
    """A path has the options of its parent too."""
    return {*files.get(site, {}), *files.get(site.parent or site, {})}


def family(site: Site) -> list[Site]:
    """The site, and the paths in its file."""
    return [each for each in SITES if site in (each, each.parent)]


class Model:
    def __init__(self, backends: list[str], balancers: list[str]) -> None:
        self.files: dict[str, Files] = {name: {} for name in backends}
        self.off: set[str] = set()
        self.broken: set[str] = set()
        """Balancers whose nginx loads no change."""
        self.contested: set[Site] = set()
        """Sites whose running backends are rivals, since their applications differ in name."""
        self.wanted: dict[Site, set[str]] = collections.defaultdict(set)
        """Guards that each working balancer must come to apply."""
        self.promised = {name: {site: set[str]() for site in SITES} for name in balancers}
        """Those of them that a balancer has applied. They must hold at every moment."""
        self._waived: dict[Site, set[str]] = collections.defaultdict(set)
        """Guards that the operator has removed, and has not set since."""
        self._left_under: dict[str, dict[Site, set[str]]] = {}
        """The guards that were wanted when a machine went off, and have been ever since."""

    def running(self, site: Site) -> list[str]:
        """The backends that serve it."""
        return [name for name, files in self.files.items()
                if site in files and name not in self.off]

    def announced(self, site: Site) -> set[str]:
        """The keys of its running backends."""
        return {key for name in self.running(site.parent or site)
                for key in keys_at(self.files[name], site)}

    def ask(self, backend: str, files: Files, site: Site) -> None:
        """A verb for `site` begins. It shall lead to `files`."""
        before = self.files[backend]
        for each in family(site) if (site.parent or site) in files else []:
            self._waived[each] |= keys_at(before, each) - keys_at(files, each)
        self.files[backend] = files
        self._end_guards()
        self.files[backend] = before

    def write(self, backend: str, files: Files) -> None:
        """The verb has ended, and has left these files."""
        for site in SITES:
            self._waived[site] -= keys_at(files, site) - keys_at(self.files[backend], site)
        self.files[backend] = files

    def inherited(self, site: Site) -> set[str]:
        """Its guards that no running backend announces."""
        return self.wanted[site] - self.announced(site)

    def release(self, site: Site) -> None:
        for each in family(site):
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
            if not self.running(site.parent or site):
                self.wanted[site] &= {guard for name, files in self.files.items()
                                      if (site.parent or site) in files
                                      for guard in self._left_under[name][site]}
            self.wanted[site] -= self._waived[site] - self._binding(site)
            for guards in (*self.promised.values(), *self._left_under.values()):
                guards[site] &= self.wanted[site]
