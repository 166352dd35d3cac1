"""Visitors ask the balancers. Their answers are compared with the model, and with `status`."""

import json
from collections.abc import Iterator, Set

from .. import socket_client
from ..client import Client, Response
from ..fleet import HTTPS_PORT, PATIENCE, WELL, Balancer, Host, Json
from ..wait import NotInTime, wait_until
from .model import GUARDS, SITES, Model, Site, family, keys_at
from .samples import CREDENTIALS, MARK, SOURCES

ALTERNATIVES = {"allow", "basic-auth", "forward-auth"}
"""With `satisfy`, one of these is enough."""


def expect(is_so: object, fault: str) -> None:
    if not is_so:
        raise AssertionError(fault)


class Checks:
    def __init__(self, model: Model, balancers: list[Balancer], backends: list[Host],
                 identity: tuple[str, str]) -> None:
        self._model = model
        self._balancers = balancers
        self._backends = backends
        self._clients = {
            (lb, source, has_certificate): Client(lb.proxy.chain, lb.address, source,
                                                  identity=identity if has_certificate else None)
            for lb in balancers for source in SOURCES.values() for has_certificate in (True, False)}
        self.lenient: set[Site] = set()
        """Sites that a step has given `satisfy`."""

    def _running(self) -> list[Balancer]:
        return [lb for lb in self._balancers if lb.name not in self._model.off]

    def _visit(self, lb: Balancer, site: Site, passes: Set[str] = GUARDS) -> Response:
        """As a visitor who has only what the guards in `passes` ask for."""
        source = SOURCES["allow" in passes, "deny" in passes]
        headers = dict(header for key, header in CREDENTIALS.items() if key in passes)
        try:
            return self._clients[lb, source, "client-ca" in passes].get(
                site.domain, HTTPS_PORT, site.path or "/", headers, PATIENCE)
        except OSError as error:  # An unknown name has no handshake.
            return Response(0, repr(error))

    def _missing(self, lb: Balancer, site: Site, guards: Set[str]) -> list[str]:
        """Those of the guards that admit a stranger who passes all others."""
        def lacks(guard: str) -> set[str]:
            return ALTERNATIVES if site in self.lenient and guard in ALTERNATIVES else {guard}

        return [guard for guard in sorted(guards & GUARDS)
                if self._visit(lb, site, GUARDS - lacks(guard)).backend]

    def nothing_has_opened(self) -> None:
        """Also behind a balancer whose node is off, since its nginx runs on."""
        for lb in self._balancers:
            for site, guards in self._model.promised[lb.name].items():
                lost = self._missing(lb, site, guards)
                expect(not lost, f"{site} has lost {lost} on {lb.name}, and no step asked for that")

    def is_served(self, backend: str, site: Site, opened: Set[str], mark: int | None) -> None:
        """Right after a verb's exit status 0. The guards `opened` must be gone."""
        for lb in self._running():
            where = f"exit status 0, but {site} on {lb.name}"
            missing = self._missing(lb, site, keys_at(self._model.files[backend], site))
            expect(not missing, f"{where} lacks {missing}")
            answer = self._visit(lb, site, GUARDS - opened)
            expect(answer.backend.endswith(f":{site.port}"), f"{where} answers {answer}")
            expect(mark is None or answer.headers.get(MARK) == str(mark),
                   f"{where} has the options of step {answer.headers.get(MARK)}")

    def is_withdrawn(self, backend: str, site: Site) -> None:
        for lb in self._running():
            for each in family(site) * len(self._backends):
                expect(self._visit(lb, each).backend != f"{backend}:{site.port}",
                       f"exit status 0, but {lb.name} still sends {each} to {backend}")

    def settle(self) -> None:
        """Until answers and reports are as they should be. Nothing may open meanwhile."""
        def is_settled() -> bool:
            self.nothing_has_opened()
            return next(self._differences(), None) is None

        try:
            wait_until(is_settled, PATIENCE, "the cluster settles", every=0.2)
        except NotInTime as late:
            raise NotInTime("\n".join([str(late), *self._differences()])) from None
        for lb in self._running():
            if lb.name not in self._model.broken:
                for site in SITES:
                    self._model.promised[lb.name][site] |= self._model.wanted[site]

    def _differences(self) -> Iterator[str]:
        hosts = [host for host in (*self._balancers, *self._backends)
                 if host.name not in self._model.off]
        for host in hosts:
            if (members := host.members()) != sorted(each.name for each in hosts):
                yield f"{host.name} knows {members}"
        for lb in self._running():
            is_broken = lb.name in self._model.broken
            for difference in self._of_broken(lb) if is_broken else self._of_working(lb):
                yield f"{lb.name}: {difference}"

    def _of_broken(self, lb: Balancer) -> Iterator[str]:
        for backend in self._backends:
            for site, options in self._model.files[backend.name].items():
                if backend.name in self._model.off or not self._missing(lb, site, options.keys()):
                    continue
                for host in (lb, backend):
                    if host.verb("status").returncode == WELL:
                        yield f"{site} lacks a guard, and `status` on {host.name} exits with 0"
        for site, row in self._rows(lb).items():
            if missing := self._missing(lb, site, set(row["guards"])):
                yield f"{site} lacks {missing}, which `apps` shows"

    def _of_working(self, lb: Balancer) -> Iterator[str]:
        rollout = lb.status()["rollout"]
        if rollout["phase"] != "idle" or rollout["revision"] != rollout["latest_revision"]:
            yield f"the rollout is {rollout}"
        # After a crash a balancer may remember a backend that is off, and count its vote.
        routes = socket_client.ask(lb.node, "/v1/routes").json["routes"]
        routed = {each["member"] for route in routes
                  for each in route["upstreams"] if each["in_rotation"]}
        if routed & self._model.off and routed - self._model.off:
            yield f"it still routes to {routed & self._model.off}"
        rows = self._rows(lb)
        for site in SITES:
            for difference in self._of_site(lb, site, rows.get(site)):
                yield f"{site} {difference}"
        done = lb.verb("status", "--format=json")
        status = json.loads(done.stdout)
        down = {str(site) for site, row in rows.items() if row["state"] == "down"}
        if down - {row["name"] for row in status["sites"]["troubled"]} or (
                down and done.returncode == WELL):
            yield f"{down} are down, and `status` says: {status['headline']}"
        may_differ = any(len(self._model.running(site.parent or site)) > 1
                         or set(row["guards"]) - self._model.announced(site)
                         for site, row in rows.items())
        if done.returncode != WELL and not (down or may_differ or self._model.off
                                            or self._model.broken):
            yield f"all is well, and `status` warns: {status['warnings']}"

    def _of_site(self, lb: Balancer, site: Site, row: Json | None) -> Iterator[str]:
        shown = set(row["guards"]) if row else set()
        proven = self._model.promised[lb.name][site]
        if missing := self._missing(lb, site, (self._model.wanted[site] | shown) - proven):
            yield f"lacks {missing}; `apps` shows {row}"
        answer = self._visit(lb, site, shown)
        servers = [f"{name}:{site.port}" for name in self._model.running(site.parent or site)]
        # The path of a refused rival stays closed.
        is_closed = site.parent in self._model.contested and answer.status == 503
        if self._model.running(site) and answer.backend not in servers and not is_closed:
            yield f"answers {answer}, though {servers} serve it; `apps` shows {row}"
        is_up = row is not None and row["state"] != "down"
        # Without a guard, that path belongs to the site around it. Its row tells of the refusal.
        is_rivals = site.parent in self._model.contested and not is_up
        is_answered = answer.backend.endswith(f":{site.port}")
        if (row or not site.parent) and not is_rivals and is_up != is_answered:
            yield f"answers {answer}, but `apps` shows {row}"

    @staticmethod
    def _rows(lb: Balancer) -> dict[Site, Json]:
        """What `apps` shows. Of rivals for a site, the one with traffic counts."""
        rows = socket_client.ask(lb.node, "/v1/applications").json["applications"]
        named = {row["site"]["name"]:
                 {key: row["site"][key] for key in ("state", "reason", "guards")}
                 for row in sorted(rows, key=lambda row: row["state"] == "served")}
        return {site: named[str(site)] for site in SITES if str(site) in named}
