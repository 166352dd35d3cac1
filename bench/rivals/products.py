"""The three products, each on a machine of its own and with its default settings."""

import abc
import base64
import contextlib
import http.client
import json
import pathlib
import re
import shlex
import socket
from typing import Any

from harness.client import Client  # type: ignore
from harness.process import Process  # type: ignore
from harness.wait import wait_until  # type: ignore

from . import origin, usage
from .certificates import Authority
from .machines import ENVIRONMENT, Network
from .sites import LOGIN, Site

USER, PASSWORD = "admin", "correct horse battery staple"
AUTHORIZATION = "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
CERTIFICATES = "/etc/certificates"
START_SECONDS = 180


class Product(abc.ABC):
    """Call its clients within `network()`."""

    def __init__(self, name: str, image: str, network: Network, authority: Authority) -> None:
        self.name = name
        self.sites: list[Site] = []
        self.machine = network.add_machine(image)
        self.client = Client(str(authority.root))
        self._network = network
        self._authority = authority
        self.file(CERTIFICATES).mkdir()
        self.start_server(origin.web_server_command(network.folder / f"{self.machine.name}-web"),
                          origin.WEB_PORT)
        self.start_server(origin.command_for("application"), origin.APPLICATION_PORT)

    @abc.abstractmethod
    def start(self, sites: list[Site]) -> None:
        """Starts the product with these sites and their certificates."""

    @abc.abstractmethod
    def add_site(self, site: Site) -> None:
        """Adds a site whose certificate is installed. The site need not be served on return."""

    @abc.abstractmethod
    def reconfigure(self, sites: list[Site], spare: list[Site]) -> None:
        """Keeps only `sites`, and installs certificates for the `spare` sites too."""

    @abc.abstractmethod
    def version(self) -> str:
        """Returns the names and versions of the programs."""

    def network(self) -> Any:
        return self.machine.network.enter()

    def file(self, path: str) -> pathlib.Path:
        return pathlib.Path(self.machine.file(path))

    def shell(self, command: str) -> str:
        """Runs a command on the machine as root, and returns its output."""
        variables = (f"{name}={value}" for name, value in ENVIRONMENT.items())
        return str(self.machine.root.run("env", *variables, "bash", "-ec", command))

    def pids(self) -> list[int]:
        return usage.processes_in(self.machine.root.path)

    def start_server(self, command: list[str], port: int) -> None:
        """Starts a server that is not a part of the product."""
        with self.network():
            self._network.addCleanup(Process(command, self.machine.log_path).kill)
            wait_until(lambda: socket.create_connection(("127.0.0.1", port)), 30,
                       f"{command} listens").close()

    def get(self, site: Site) -> Any:
        """Sends a request on a new connection, and verifies the site's certificate."""
        headers = {"Authorization": AUTHORIZATION} if site.basic_auth else {}
        return self.client.get(site.domain, origin.HTTPS_PORT,
                               headers={**headers, "Cookie": "session=1"})

    def check_options(self, site: Site) -> None:
        """Fails unless the site's guard rejects an anonymous visitor, and its header is sent."""
        if site.basic_auth or site.guarded_path or site.forward_auth:
            path = site.guarded_path or "/"
            if self.client.get(site.domain, origin.HTTPS_PORT, path).status != 401:
                raise RuntimeError(f"{self.name} does not guard {site.url(path)}")
        if site.response_header:
            name, value = site.response_header
            if self.get(site).headers.get(name.lower()) != value:
                raise RuntimeError(f"{self.name} does not send {name} for {site.domain}")

    def wait_until_served(self, site: Site, every: float = 0.1) -> None:
        # The body is compared because Caddy responds to unknown sites with an empty 200.
        wait_until(lambda: self.get(site).body == origin.BODY, START_SECONDS,
                   f"{self.name} serves {site.domain}", every=every)

    def wait_for_certificates(self, sites: list[Site]) -> None:
        with self.network():
            for site in sites:
                wait_until(lambda: self.get(site), START_SECONDS,
                           f"{self.name} presents the certificate of {site.domain}", every=0.2)

    def create_folder(self, folder: str) -> None:
        self.file(folder).mkdir(parents=True, exist_ok=True)
        self.file(f"{folder}/index.html").write_text(origin.BODY)

    def _write(self, path: str, text: str) -> None:
        """Writes the file outside of its folder and then moves it there, as deployment tools do."""
        self.file("/etc/next").write_text(text)
        self.file("/etc/next").rename(self.file(path))

    def _install_certificates(self, sites: list[Site]) -> list[str]:
        """Removes all other certificates, and returns the paths of those of `sites`."""
        paths = {f"{CERTIFICATES}/{site.domain}.pem": site.domain for site in sites}
        for file in self.file(CERTIFICATES).iterdir():
            if f"{CERTIFICATES}/{file.name}" not in paths:
                file.unlink()
        for path, domain in paths.items():
            if not self.file(path).exists():
                self._write(path, self._authority.chain_and_key(domain))
        return list(paths)


class ScrimpLb(Product):
    """Debian's nginx and our packages, configured by the product's own `setup balancer`."""

    CONFIGURATION = "/etc/scrimplb/scrimp.json"
    password_hash = ""
    """The hash that `scrimplb set` has created. The rivals use it too."""

    def start(self, sites: list[Site]) -> None:
        self._set_up(sites)
        for site in sites:
            self.add_site(site)
        self.machine.systemctl("start", "scrimplb")
        with self.network():
            self.wait_until_served(sites[-1])
        for site in sites:
            self._set_options(site)

    def start_with_files(self, sites: dict[Site, dict[str, object]]) -> None:
        """Starts with these options in the sites' files. The sites need not be served on return."""
        self._set_up(list(sites))
        for site, options in sites.items():
            self.write_site(site, options)
        self.machine.systemctl("start", "scrimplb")

    def add_site(self, site: Site) -> None:
        if not site.folder:
            self.write_site(site, {})
        self.sites.append(site)

    def write_site(self, site: Site, options: dict[str, object]) -> None:
        """Writes the file that `scrimplb serve` would write. None removes a key."""
        keys = {"domains": [site.domain], "application-port": site.port, **options}
        self._write(self._site_path(site), json.dumps(
            {key: value for key, value in keys.items() if value is not None}))

    def reconfigure(self, sites: list[Site], spare: list[Site]) -> None:
        for site in set(self.sites) - set(sites):
            self.file(self._site_path(site)).unlink()
        self.sites = list(sites)
        self._install_certificates(sites + spare)
        self.shell("scrimplb reload")

    def version(self) -> str:
        package = self.shell("dpkg-query --show --showformat='${Version}' scrimplb")
        return f"{package} with {self.shell('nginx -v').split()[-1]}"

    def nginx_pids(self) -> list[int]:
        """Includes a running configuration check."""
        return [pid for pid in self.pids() if usage.name_of(pid) == "nginx"]

    def old_workers(self) -> int:
        return sum("is shutting down" in usage.title_of(pid) for pid in self.pids())

    def _set_up(self, sites: list[Site]) -> None:
        """Leaves nginx running, the node stopped, and the certificates of `sites` installed."""
        self.machine.systemctl("start", "scrimplb")
        self.machine.start_nginx()
        self.machine.systemctl("start", "scrimplb-activate.socket")
        self.shell("scrimplb setup balancer")
        self.machine.systemctl("stop", "scrimplb")
        self._use_own_certificates()
        self._install_certificates(sites)

    def _set_options(self, site: Site) -> None:
        """Uses the commands that an operator would type."""
        def run(command: str) -> None:
            self.shell(f"echo {shlex.quote(PASSWORD)} | scrimplb {command} --timeout 2m")

        if site.basic_auth or site.guarded_path:
            run(f"set {site.domain}{site.guarded_path} basic-auth {USER}")
        if site.basic_auth:
            text = self.file(self._site_path(site)).read_text()
            self.password_hash = re.findall(rf'{USER}:(\$[^"]+)', text)[0]
        if site.forward_auth:
            run(f"set {site.domain} forward-auth {LOGIN.domain}{origin.CHECK_PATH}")
        if site.folder:
            self.create_folder(site.folder)
            run(f"serve {site.domain} {site.folder}")
        if site.response_header:
            run(f"set {site.domain} response-headers '{': '.join(site.response_header)}'")

    def _use_own_certificates(self) -> None:
        """No certificate authority is reachable, so the certificates come from a directory.
        automatic-https stays on, with a local URL, and has nothing to order."""
        configuration = json.loads(self.file(self.CONFIGURATION).read_text())
        settings = configuration["load-balancer-config"]
        settings["certificate-directory"] = CERTIFICATES
        settings["automatic-https"] = {"directory": "https://127.0.0.1:1/directory"}
        self.file(self.CONFIGURATION).write_text(json.dumps(configuration))

    @staticmethod
    def _site_path(site: Site) -> str:
        return f"/etc/scrimplb/applications.d/{site.domain}.json"


class Rival(Product):
    password_hash = ""
    """Set it before `start`."""


class Traefik(Rival):
    """The file provider with one file for each site. The files contain JSON, which is YAML too."""

    FOLDER = "/etc/traefik/dynamic"

    def start(self, sites: list[Site]) -> None:
        self.file(self.FOLDER).mkdir(parents=True)
        for site in sites:
            self.add_site(site)
        self.reconfigure(sites, [])
        self.machine.start("traefik", f"--entryPoints.websecure.address=:{origin.HTTPS_PORT}",
                           f"--providers.file.directory={self.FOLDER}",
                           "--global.checkNewVersion=false")

    def add_site(self, site: Site) -> None:
        name = site.domain.replace(".", "-")
        middlewares: dict[str, object] = {}
        if site.compress:
            middlewares[f"{name}-compress"] = {"compress": {}}
        password = {"basicAuth": {"users": [f"{USER}:{self.password_hash}"]}}
        if site.basic_auth:
            middlewares[f"{name}-auth"] = password
        if site.forward_auth:
            middlewares[f"{name}-login"] = {"forwardAuth": {
                "address": f"http://127.0.0.1:{LOGIN.port}{origin.CHECK_PATH}",
                "authResponseHeaders": ["Remote-User"]}}
        if site.response_header:
            middlewares[f"{name}-header"] = {
                "headers": {"customResponseHeaders": dict([site.response_header])}}
        router = {"rule": f"Host(`{site.domain}`)", "service": name, "tls": {}}
        routers = {name: router}
        if middlewares:
            router["middlewares"] = list(middlewares)
        if site.guarded_path:
            middlewares[f"{name}-path"] = password
            routers[f"{name}-path"] = {
                **router, "rule": f"{router['rule']} && PathPrefix(`{site.guarded_path}`)",
                "middlewares": list(middlewares)}
        service = {"loadBalancer": {"servers": [{"url": f"http://127.0.0.1:{site.port}"}]}}
        settings: dict[str, object] = {"routers": routers, "services": {name: service}}
        if middlewares:
            settings["middlewares"] = middlewares
        self._write(f"{self.FOLDER}/{site.domain}.yml", json.dumps({"http": settings}))
        self.sites.append(site)

    def reconfigure(self, sites: list[Site], spare: list[Site]) -> None:
        for site in set(self.sites) - set(sites):
            self.file(f"{self.FOLDER}/{site.domain}.yml").unlink()
        self.sites = list(sites)
        files = [{"certFile": path, "keyFile": path}
                 for path in self._install_certificates(sites + spare)]
        self._write(f"{self.FOLDER}/tls.yml", json.dumps({"tls": {"certificates": files}}))

    def version(self) -> str:
        return self.shell("traefik version").split()[1]


class Caddy(Rival):
    """Debian's package and unit, with one block of the Caddyfile for each site."""

    ADMIN_PORT = 2019

    def start(self, sites: list[Site]) -> None:
        self.reconfigure(sites, [])
        for site in sites:
            if site.folder:
                self.create_folder(site.folder)
        self._write("/etc/caddy/Caddyfile", self._caddyfile())
        self.machine.systemctl("start", "caddy")

    def add_site(self, site: Site) -> None:
        """Loads the Caddyfile through the admin API, and does not wait for the response."""
        self.sites.append(site)
        admin = http.client.HTTPConnection("localhost", self.ADMIN_PORT)
        self._network.enterContext(contextlib.closing(admin))
        admin.request("POST", "/load", self._caddyfile(), {"Content-Type": "text/caddyfile"})

    def reconfigure(self, sites: list[Site], spare: list[Site]) -> None:
        self.sites = list(sites)
        self._install_certificates(sites + spare)

    def wait_for_certificates(self, sites: list[Site]) -> None:
        """Caddy reads a certificate with its site. Each reload reads all certificates again."""

    def version(self) -> str:
        return self.shell("caddy version").split()[0]

    def _caddyfile(self) -> str:
        lines = []
        for site in self.sites:
            certificate = f"{CERTIFICATES}/{site.domain}.pem"
            lines += [f"{site.domain} {{", f"tls {certificate} {certificate}"]
            if site.compress:
                lines += ["encode zstd gzip"]
            if site.basic_auth or site.guarded_path:
                lines += [f"basicauth {site.guarded_path}* {{", f"{USER} {self.password_hash}", "}"]
            if site.forward_auth:
                lines += [f"forward_auth 127.0.0.1:{LOGIN.port} {{", f"uri {origin.CHECK_PATH}",
                          "copy_headers Remote-User", "}"]
            if site.response_header:
                lines += ["header " + " ".join(site.response_header)]
            if site.folder:
                lines += [f"root * {site.folder}", "file_server", "}"]
            else:
                lines += [f"reverse_proxy 127.0.0.1:{site.port}", "}"]
        return "\n".join(lines) + "\n"
