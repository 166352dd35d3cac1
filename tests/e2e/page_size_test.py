"""nginx serves every kind of site with memory pages of 4, 16 and 64 kB. A Raspberry Pi 5 has pages
of 16 kB, and some ARM servers have pages of 64 kB. nginx sizes its shared memory in pages.

A preloaded library reports the page size to nginx and to the nodes."""

import os
import pathlib
import re
import shutil
import socket
import tempfile
import unittest.mock

from harness.case import ClusterCase
from harness.cluster import Cluster
from harness.network import free_port
from harness.nginx import Nginx
from harness.node import application
from harness.process import run
from harness.wait import wait_until

LIBRARY = """#include <unistd.h>
long __sysconf(int);
int getpagesize(void) { return PAGE; }
long sysconf(int name) { return name == _SC_PAGESIZE ? PAGE : __sysconf(name); }
"""
SITES = {"plain": {}, "limited": {"rate-limit": "100/s"}, "counted": {"concurrency-limit": 5},
         "sticky": {"sticky-cookie": "seat"}, "saved": {"buffer-uploads": True}}
"""Together with a TCP site, these use every zone and every buffer setting."""


class SmallPages(ClusterCase):
    page_bytes = 4096

    def make_cluster(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "page.c").write_text(LIBRARY)
        run(shutil.which("cc") or "clang-19", "-shared", "-fPIC", f"-DPAGE={self.page_bytes}",
            "-o", folder / "page.so", folder / "page.c")
        self.enterContext(unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(folder / "page.so")))
        self.assertEqual(int(run("getconf", "PAGESIZE")), self.page_bytes)
        return Cluster(engine=Nginx)

    def test_every_kind_of_site_is_served(self):
        cluster, tcp_port = self.cluster, free_port()
        self.start("first")  # The zone is smallest with one site.
        backend = cluster.add_backend("second", "other")
        backend.node.config["backend-config"]["applications"] = [
            application("tcp", tcp_port, backend.server.port, protocol="tcp"),
            *({**application(name, cluster.nginx.https_port, backend.server.port), **options}
              for name, options in SITES.items())]
        backend.start()
        for name in SITES:
            wait_until(lambda name=name: cluster.get(f"{name}.scrimp.test").backend == "second", 20,
                       f"{name} responds")
        with socket.create_connection(("127.0.0.1", tcp_port), 10) as connection:
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            self.assertRegex(connection.recv(100), rb"^HTTP/1\.. 200")
        self.assert_nginx_whole()
        self.assertEqual(re.findall(r".*(?:no memory|slab_alloc).*", cluster.nginx.log()), [])


class RaspberryPi5(SmallPages):
    page_bytes = 16384


class LargePages(SmallPages):
    page_bytes = 65536
