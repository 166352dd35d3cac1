"""Debian's Knot as the primary server of one zone, with a TSIG key for `public-dns`."""

import os
import pathlib
import shutil
import subprocess

from .network import free_port
from .process import Process
from .wait import wait_until


def _program(name):
    return shutil.which(name, path=os.environ["PATH"] + ":/usr/sbin") or name


class Knot:
    """Use as a context manager. `stop` and `start` keep records and address.

    The key may change A, AAAA and TXT records: of the whole zone, or only of `names`, which are
    whole names. `records` are further lines of the zone file. `wrapper` is a command that runs the
    server and our questions to it, such as `ip netns exec NAME`; give a `port` with it. The zone's
    name server is ns.ZONE, at `address`.
    """

    def __init__(self, address, directory, zone="example.test", port=None, names=(), records=(),
                 wrapper=(), algorithm="hmac-sha256"):
        self.address = address
        self.port = port or free_port(address, udp=True)
        self.zone = zone
        self.server = f"[{address}]:{self.port}" if ":" in address else f"{address}:{self.port}"
        self._directory = pathlib.Path(directory, "knot").absolute()
        self._directory.mkdir(parents=True)
        self.key_file = str(self._directory / "key.conf")
        self._wrapper = list(wrapper)
        self._process = None
        key = subprocess.run([_program("keymgr"), "-t", "scrimplb", algorithm], check=True,
                             capture_output=True, text=True, timeout=60).stdout
        pathlib.Path(self.key_file).write_text(key)
        self._key = key.splitlines()[0].lstrip("# ")
        (self._directory / "zone").write_text("\n".join([
            f"$ORIGIN {zone}.", "$TTL 60", "@ SOA ns admin 1 3600 600 86400 1", "@ NS ns",
            f"ns {'AAAA' if ':' in address else 'A'} {address}", *records, ""]))
        owners = ", ".join(name + "." for name in names)
        narrowed = f"""
    update-owner: name
    update-owner-match: equal
    update-owner-name: [{owners}]""" if names else ""
        (self._directory / "knot.conf").write_text(f"""
server:
    listen: {address}@{self.port}
    rundir: {self._directory}
    udp-workers: 1
    tcp-workers: 1
    background-workers: 1
database:
    storage: {self._directory}
    journal-db-mode: asynchronous
    journal-db-max-size: 20M
log:
  - target: stderr
    any: info
{key}
acl:
  - id: balancers
    key: scrimplb
    action: update
    update-type: [A, AAAA, TXT]{narrowed}
zone:
  - domain: {zone}
    file: {self._directory}/zone
    zonefile-sync: -1
    acl: balancers
""")

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def start(self):
        self._process = Process(
            [*self._wrapper, _program("knotd"), "-c", str(self._directory / "knot.conf")],
            str(self._directory / "knot.log"))
        wait_until(lambda: self.values(self.zone, "SOA"), 30, "Knot serves its zone", every=0.05)
        return self

    def stop(self):
        if self._process and self._process.alive:
            self._process.stop()

    def public_dns(self, *names, **keys):
        """The value of `public-dns` for this server."""
        return {"provider": "rfc2136", "zone": self.zone, "names": list(names),
                "provider-config": {"server": self.server, "key-file": self.key_file}, **keys}

    def values(self, name, kind="A"):
        """The set of a whole name's values; texts without their outer quotation marks. Raises
        OSError if the server does not answer."""
        asked = subprocess.run(
            [*self._wrapper, "kdig", "+tcp", "+noall", "+answer", "-p", str(self.port),
             "@" + self.address, "-q", name, "-t", kind],
            capture_output=True, text=True, check=False, timeout=60)
        if asked.returncode != 0:
            raise OSError(asked.stderr)
        records = (line.split(None, 4) for line in asked.stdout.splitlines() if line.strip())
        return {each[4].removeprefix('"').removesuffix('"') for each in records
                if each[0] == name + "." and each[3] == kind}

    def update(self, *commands):
        """Changes records as somebody else would: "add lb.example.test. 60 A 192.0.2.9"."""
        script = [f"server {self.address} {self.port}", f"zone {self.zone}.", *commands, "send\n"]
        subprocess.run([*self._wrapper, "knsupdate", "-v", "-y", self._key], check=True, text=True,
                       input="\n".join(script), capture_output=True, timeout=60)
