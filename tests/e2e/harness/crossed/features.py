"""The features. Each one is a site, and knows how to operate the site's first instance.

To add a feature, write a subclass with the decorator @feature.
"""

import dataclasses
import hashlib
import pathlib
import shutil
import tempfile

from ..booted import BootedCase
from ..containers import Engine
from ..fleet import OFFICE
from ..machines.systemd import SystemdMachine
from ..unattended import application
from ..unattended.visitors import Visitor, Visitors
from ..unattended.world import Site, World, start_application
from ..wait import wait_until

LIMIT = 20
_SECOND_PORT_OFFSET, _NEW_PORT_OFFSET = 100, 200
_LINK_SECRET = "5" * 32
_LINK_HASH = hashlib.md5(_LINK_SECRET.encode()).hexdigest()
_PHP_APPLICATION = f"""<?php
if ($_SERVER['REQUEST_URI'] == '/slow') sleep({application.SLOW_SECONDS:.0f});
header('X-Served-By: php lb');
"""
_PHP_POOL = """[global]
error_log=syslog
process_control_timeout=10s
[www]
user=www-data
listen=127.0.0.1:{port}
pm=static
pm.max_children=60
"""
_PHP_UNIT = """[Service]
Type=notify
ExecStart=sh -c 'exec /usr/sbin/php-fpm[0-9]* -F -y /srv/{unit}.conf'
KillSignal=SIGQUIT
KillMode=mixed
[Install]
WantedBy=multi-user.target
"""


class Feature:
    """By default, the site runs on two backends, and has an HTTP health check."""

    site: Site
    options: tuple[str, ...] = ()
    """The keys of the site options that the feature covers."""
    flags = ""
    has_spare = True
    """Another instance takes over all requests of the first one, even those that are running."""
    has_process = True

    def __init__(self, world: World) -> None:
        self.world = world
        self.port = self.site.port
        self.unit = self.site.name

    @property
    def machine(self) -> SystemdMachine:
        return self.world.machines[self.site.machines[0]]

    @property
    def selector(self) -> str:
        """The arguments that select the first instance in `deploy` and `drain`."""
        return self.site.name

    def serve_on(self, name: str, flags: str, targets: str = "") -> None:
        self.world.machines[name].run(
            f"scrimplb serve {self.site.domain} {targets or self.port} --name {self.site.name} "
            f"--health-check /health {flags}")

    def set_up(self) -> None:
        for name in self.site.machines:
            start_application(self.world.machines[name], self.site)
            self.serve_on(name, self.flags)

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [Visitor(self.site),
                Visitor(self.site, "/slow", usual_seconds=application.SLOW_SECONDS)]

    def signal(self, name: str) -> None:
        self.machine.kill(self.unit, name)

    def stop(self) -> None:
        self.machine.run(f"systemctl stop {self.unit}")

    def start(self) -> None:
        self.machine.run(f"systemctl start {self.unit}")

    def deploy(self) -> None:
        self.machine.run(f"scrimplb deploy {self.selector} -- systemctl restart {self.unit}")

    def switch(self) -> None:
        """Starts a new instance on another port, moves the site to it, and stops the old one."""
        old_unit = self.unit
        self.port += _NEW_PORT_OFFSET
        self.unit = f"{self.site.name}-{self.port}"
        start_application(self.machine, dataclasses.replace(self.site, port=self.port), self.unit)
        self.point_to_new_port()
        self.machine.run(f"systemctl stop {old_unit}")

    def point_to_new_port(self) -> None:
        self.machine.run(f"scrimplb set {self.site.name} port {self.port}")


FEATURES: dict[str, type[Feature]] = {}


def feature(kind: type[Feature]) -> type[Feature]:
    FEATURES[kind.site.name] = kind
    return kind


@feature
class Limit(Feature):
    site = Site("limit", 8001, ("b1", "b2"))
    options = ("concurrency-limit", "health-check", "name", "domains", "application-port")
    flags = f"--concurrency-limit {LIMIT}"


@feature
class Targets(Feature):
    site = Site("targets", 8002, ("b1",))
    second = dataclasses.replace(site, port=site.port + _SECOND_PORT_OFFSET)

    @property
    def selector(self) -> str:
        return f"{self.site.name} --target {self.port}"

    def set_up(self) -> None:
        start_application(self.machine, self.site)
        start_application(self.machine, self.second, "second")
        self.point_to_new_port()

    def point_to_new_port(self) -> None:
        self.serve_on(self.machine.name, "", f"{self.port} {self.second.port}")

    def deploy(self) -> None:
        super().deploy()
        # This command restarts both targets, and the second one does not come back.
        failed = self.machine.try_run(f"scrimplb deploy {self.site.name} --timeout 45s -- sh -c "
                                      f"'systemctl stop second; systemctl restart {self.unit}' &"
                                      "sleep 35; systemctl start second; wait $!")
        assert failed.returncode == 0, failed.stdout


@feature
class Standby(Feature):
    site = Site("standby", 8003, ("b1",))
    options = ("standby", "shared-data")
    has_spare = False

    def set_up(self) -> None:
        self.world.balancer.run("scrimplb set failback-delay 5s")
        super().set_up()
        start_application(self.world.machines["b2"], self.site)
        self.serve_on("b2", "--standby --shared-data")


@feature
class Sticky(Feature):
    site = Site("sticky", 8004, ("b1", "b2"))
    options = ("sticky-cookie",)
    flags = "--sticky-cookie backend"

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        first, = wait_until(lambda: [each for each in visitors.rush(Visitor(self.site), 1)
                                     if each.backend == "b1"], 60, "b1 sets its cookie")
        return [*super().visitors(visitors), Visitor(self.site, cookie=first.cookie, stays_on="b1")]


@feature
class Canary(Feature):
    site = Site("canary", 8005, ("b1", "b2"))
    options = ("canary", "label")

    def set_up(self) -> None:
        for name in self.site.machines:
            start_application(self.world.machines[name], self.site)
            self.serve_on(name, f"--label {name} --canary label=b1 --canary share=40")


@feature
class ForwardAuth(Feature):
    site = Site("login", 8006, ("b1", "b2"))
    options = ("forward-auth", "auth-check", "underscore-headers")
    flags = "--forward-auth auth/auth --auth-check /admin --underscore-headers"

    def set_up(self) -> None:
        service = Site("auth", 8100, ("lb",))
        start_application(self.world.balancer, service)
        self.world.balancer.run(f"scrimplb serve {service.domain} {service.port} --name auth")
        super().set_up()

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [*super().visitors(visitors), Visitor(self.site, is_stranger=True)]


@feature
class GuardedPath(Feature):
    site = Site("guarded", 8007, ("b1", "b2"))
    options = ("allow", "path-options")

    def set_up(self) -> None:
        super().set_up()
        self.machine.run(f"scrimplb set {self.site.domain}/admin allow {OFFICE}")

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [*super().visitors(visitors), Visitor(self.site, "/admin"),
                Visitor(self.site, "/admin", is_stranger=True)]


@feature
class Link(Feature):
    site = Site("link", 8013, ("b1", "b2"), link_key=_LINK_HASH[:8] + _LINK_SECRET)
    options = ("share",)

    def set_up(self) -> None:
        super().set_up()
        self.machine.run(f"scrimplb set {self.site.domain} share gran:{_LINK_HASH};"
                         f"scrimplb share {self.site.domain} guest")

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [*super().visitors(visitors), Visitor(self.site, is_stranger=True)]


@feature
class Bots(Feature):
    """The strangers pose as a browser without the cookie, and as a crawler."""

    site = Site("bots", 8014, ("b1", "b2"))
    options = ("bots",)
    flags = "--bots challenge"

    def set_up(self) -> None:
        super().set_up()
        self.machine.run("scrimplb ban 203.0.113.7")

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        browser = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
        return [*super().visitors(visitors),
                Visitor(self.site, agent=browser, cookie="scrimplb_browser=1"),
                *(Visitor(self.site, agent=each, is_stranger=True)
                  for each in (browser, "GPTBot/1.2"))]


@feature
class Container(Feature):
    """The engine is a program of the test's machine, and runs in the backend's network."""

    site = Site("container", 8008, ("b2",))
    has_spare = False

    def set_up(self) -> None:
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.world.case.folder), "engine")
        self.engine = Engine(folder, self.machine.network.command(),
                             socket=self.machine.file("/run/docker.sock"))
        self.world.case.addCleanup(self.engine.close)
        self.machine.run("scrimplb setup backend --containers")
        self._run()

    def _run(self) -> None:
        programs = [each for each in ("/usr", "/lib", "/lib64") if pathlib.Path(each).exists()]
        self.engine("run", "--detach", f"--name={self.unit}", f"--hostname={self.machine.name}",
                    f"--publish={self.machine.address}:{self.port}:80",
                    f"--label=scrimplb.domains={self.site.domain}", "--label=scrimplb.port=80",
                    f"--label=scrimplb.name={self.site.name}",
                    *(f"--volume={each}:{each}:ro" for each in programs),
                    f"--volume={application.__file__}:/application.py:ro",
                    "--entrypoint=/usr/bin/python3", "app", "/application.py", self.site.name, "80")

    def signal(self, name: str) -> None:
        self.engine("kill", f"--signal={name}", self.unit)

    def stop(self) -> None:
        self.engine("stop", self.unit)

    def start(self) -> None:
        self.engine("start", self.unit)

    def deploy(self) -> None:
        """The machine cannot run the engine's client, so its command waits for the test's."""
        self.machine.run("mkfifo /run/drained /run/restarted; systemd-run --unit=deploy --collect "
                         f"scrimplb deploy {self.selector} -- "
                         "sh -c 'echo >/run/drained; cat /run/restarted'; cat /run/drained")
        self.engine("restart", self.unit)
        self.machine.run("echo >/run/restarted; rm /run/drained /run/restarted;"
                         "while systemctl is-active deploy; do sleep 0.2; done")

    def switch(self) -> None:
        old_unit = self.unit
        self.port += _NEW_PORT_OFFSET
        self.unit = f"{self.site.name}-{self.port}"
        # Debian 12's Podman gives its bridge no address of its own, so the bridge would change its
        # address when the old container ends, and cut off the new one.
        self.machine.run("ip link set podman0 address $(cat /sys/class/net/podman0/address)")
        self._run()
        wait_until(lambda: f"{self.machine.address}:{self.port}" in self._healthy_routes(), 60,
                   "the new container receives requests", 0.5)
        self.engine("stop", old_unit)
        self.engine("rm", old_unit)

    def _healthy_routes(self) -> str:
        lines = self.world.balancer.try_run("scrimplb routes").stdout.splitlines()
        return "\n".join(line for line in lines if " healthy" in line)


@feature
class Tunnel(Feature):
    site = Site("tunnel", 8009, ("home",))
    has_spare = False

    def set_up(self) -> None:
        home = self.world.machines["home"] = self.world.case.boot("home")
        for machine in (self.world.balancer, home):
            for program in ("wg", "wireguard-go"):
                shutil.copy(shutil.which(program) or program, machine.file("/usr/bin"))
        self.world.balancer.run(
            f"scrimplb setup balancer --tunnel-endpoint {self.world.balancer.address}")
        self.world.set_up_backend(home, "--tunnel")
        super().set_up()


@feature
class Folder(Feature):
    site = Site("folder", 0, ("lb",))
    options = ("folder", "response-headers")
    has_spare = has_process = False

    def set_up(self) -> None:
        self.port += 1
        folder = f"/srv/www{self.port}"
        self.machine.run(
            f"mkdir {folder}; touch {folder}/index.html {folder}/slow; scrimplb serve "
            f"{self.site.domain} {folder} --name folder --response-headers 'X-Served-By=folder lb'")

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [Visitor(self.site)]

    def deploy(self) -> None:
        self.machine.run(f"cp -r /srv/www{self.port} /srv/next; mv /srv/next/* /srv/www{self.port};"
                         "rmdir /srv/next")

    def switch(self) -> None:
        self.set_up()


@feature
class Cache(Feature):
    site = Site("cache", 8012, ("b1", "b2"))
    options = ("cache", "cache-lifetime")
    flags = "--cache --cache-lifetime 2s"

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        identified = super().visitors(visitors)
        return [*identified, *(dataclasses.replace(each, is_anonymous=True) for each in identified)]


@feature
class Tcp(Feature):
    site = Site("tcp", 8011, ("b1", "b2"), has_tls=False, tcp_port=2222)
    options = ("protocol", "listen-port")
    flags = f"--protocol tcp --listen-port {site.tcp_port}"
    has_spare = False


@feature
class TcpWithTls(Tcp):
    site = Site("tls", 8015, ("b1", "b2"), tcp_port=8883)
    options = ("tls",)
    flags = f"--protocol tcp --listen-port {site.tcp_port} --tls"


@feature
class Php(Feature):
    """The events happen to the master of php-fpm and to all its workers."""

    site = Site("php", 8016, ("lb",))
    options = ("php", "php-fpm", "publish")
    has_spare = False

    def set_up(self) -> None:
        self.machine.run("mkdir -p /srv/php/data; cd /srv/php/data; touch a.txt;"
                         "echo 'Require all denied' >.htaccess;"
                         "echo 'Require valid-user' >../.htaccess")
        self.machine.file("/srv/php/index.php").write_text(_PHP_APPLICATION)
        self.machine.file(f"/srv/{self.unit}.conf").write_text(_PHP_POOL.format(port=self.port))
        self.machine.file(f"/etc/systemd/system/{self.unit}.service").write_text(
            _PHP_UNIT.format(unit=self.unit))
        self.machine.run(f"systemctl enable --now {self.unit}; scrimplb serve {self.site.domain} "
                         f"/srv/php --name php --php-fpm {self.port} --publish /.htaccess")

    def visitors(self, visitors: Visitors) -> list[Visitor]:
        return [*super().visitors(visitors), Visitor(self.site, form_bytes=300_000),
                Visitor(self.site, "/data/a.txt", is_stranger=True, rejections=(403,))]

    def signal(self, name: str) -> None:
        self.machine.run(f"systemctl kill --signal={name} {self.unit}")

    def switch(self) -> None:
        old_unit = self.unit
        self.port += _NEW_PORT_OFFSET
        self.unit = f"php-{self.port}"
        self.set_up()
        self.machine.run(f"systemctl stop {old_unit}")


QUIET = Site("quiet", 8020, ("b2",))
"""No event happens to this site, so it must not lose a request."""
QUIET_VISITORS = (Visitor(QUIET),
                  *(Visitor(QUIET, per_second=1, form_bytes=size) for size in (30_000, 300_000)))


class CrossedWorld(World):
    """`sites` contains the sites of the features, but not QUIET."""

    def __init__(self, case: BootedCase, names: list[str]) -> None:
        self.features = [FEATURES[name](self) for name in names]
        super().__init__(case, tuple(each.site for each in self.features))
        super()._serve(QUIET)

    def _serve(self, site: Site) -> None:
        next(each for each in self.features if each.site == site).set_up()
