"""What the private proxies of the tests have in common: each has files, ports and a certificate of its
own, needs no privileges, and is configured as an operator would for `scrimplb`. What tells them apart
is in nginx.py, haproxy.py and caddy.py.
"""

import os
import re
import subprocess

from .network import free_port
from .process import Process, children_of, run, try_run
from .wait import wait_until

SHORT_SHUTDOWN_SECONDS = 60
"""For tests that must see old workers end. After `scrimplb setup` that takes four hours."""

DOMAIN = "scrimp.test"
"""Applications of the tests live below this one; the certificate covers one level of names."""


def version_of(*command):
    """The first two numbers of the version that the command prints."""
    said = run(*command, stderr=subprocess.STDOUT)
    return tuple(int(part) for part in re.search(r"(\d+)\.(\d+)", said).groups())


def make_certificate(directory, *further_names):
    """Writes chain.pem and key.pem; returns their paths."""
    chain = os.path.join(directory, "chain.pem")
    key = os.path.join(directory, "key.pem")
    names = f"DNS:localhost,DNS:*.localhost,DNS:{DOMAIN},DNS:*.{DOMAIN},IP:127.0.0.1"
    names += "".join(f",DNS:{name}" for name in further_names)
    run("openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", f"/CN={DOMAIN}",
        "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
        # Python 3.13 accepts a certificate's issuer only with this extension.
        "-addext", "keyUsage=digitalSignature,keyCertSign",
        "-addext", f"subjectAltName={names}", "-keyout", key, "-out", chain)
    return chain, key


def make_site_certificate(proxy, domain):
    """Returns a new folder with a certificate that the proxy's default certificate has signed."""
    folder = os.path.join(os.path.dirname(proxy.chain), "site-certificates")
    os.mkdir(folder)
    stem = os.path.join(folder, domain)
    run("openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", f"/CN={domain}",
        "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
        "-CA", proxy.chain, "-CAkey", proxy.key, "-addext", f"subjectAltName=DNS:{domain}",
        "-addext", "basicConstraints=CA:FALSE", "-keyout", f"{stem}.key", "-out", f"{stem}.crt")
    return folder


class Proxy:
    """A proxy says what `generator` writes for it, where the `target` is, and answers what stands below
    without a body. `folder` in its own is made too."""

    generator = None
    target = None

    def __init__(self, directory, folder=""):
        self.prefix = os.path.join(directory, self.generator)
        os.makedirs(os.path.join(self.prefix, folder))
        self.chain, self.key = make_certificate(directory)
        self.http_port = free_port()
        self.https_port = free_port()
        self._output = os.path.join(self.prefix, "output.log")
        self._moments = os.path.join(self.prefix, "reload-moments")
        self._environment = None
        self._process = None

    def command(self):
        """What starts it, in the foreground."""
        raise NotImplementedError

    def is_up(self):
        """Whether it can be told to reload, asked once it was started."""
        raise NotImplementedError

    def reload_command(self):
        """As its page in docs has it."""
        raise NotImplementedError

    def check_command(self):
        """As its page in docs has it for a private one; `scrimplb` is the running program."""
        raise NotImplementedError

    def test_command(self):
        """What has it judge what stands on disk."""
        raise NotImplementedError

    def failed_reloads(self):
        """Lines about configurations that it refused."""
        raise NotImplementedError

    def routes(self):
        """{application: sorted servers} as the generated configuration has them."""
        raise NotImplementedError

    def settings(self):
        """What load-balancer-config needs for this one alone."""
        return {}

    def failed_requests(self):
        """What it says of requests that were not answered as was wished, a line each; nothing, if it
        keeps no such log."""
        return ""

    def reload_moments(self):
        """When it was told to reload, comparable with time.time(), to the second."""
        return [float(moment) for moment in read(self._moments).split()]

    def reloads(self):
        """Times it was told to reload."""
        return len(self.reload_moments())

    def start(self):
        self._process = Process(self.command(), self._output, env=self._environment)
        wait_until(self._has_started, 10, f"{self.generator} is up")

    def _has_started(self):
        if not self._process.alive:
            raise RuntimeError(f"{self.generator} did not start: {self.log()}")
        return self.is_up()

    def stop(self):
        if self._process:
            self._process.stop()

    @property
    def alive(self):
        return self._process.alive

    @property
    def pid(self):
        """Of the process that stays the same through every reload."""
        return self._process.pid

    def workers(self):
        """Process ids of all workers, those that are finishing old requests included."""
        return children_of(self.pid)

    def wait_for_old_workers(self, seconds):
        """Waits until the workers from before a reload accept no more connections."""

    def reload(self):
        run(*self.reload_command())

    def log(self):
        return read(self._output)

    def test(self):
        """(accepted, what it said) of what stands on disk."""
        result = try_run(*self.test_command(), env=self._environment)
        return result.returncode == 0, result.stderr

    def text(self):
        """The generated configuration, empty if there is none yet."""
        return read(self.target)

    def servers(self):
        """Every upstream server there is, sorted."""
        return sorted({server for servers in self.routes().values() for server in servers})


def read(path):
    """A file's text, empty if there is none."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except (FileNotFoundError, ProcessLookupError):
        return ""
