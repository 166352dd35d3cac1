"""A cluster's balancer as the packages run it: a daemon without root, the root helper, and nginx's
workers as www-data. It takes root to make one."""

import contextlib
import os
import pathlib
import pwd
import threading
import time
from collections.abc import Callable, Iterator

from .activator import Activator
from .cluster import Cluster
from .process import Process
from .shared_program import open_to_all

DAEMON = "nobody"
WORKERS = "www-data"


def with_packaged_workers(cluster: Cluster) -> Cluster:
    """Call it before the cluster is entered."""
    main = pathlib.Path(cluster.nginx.main)
    main.write_text(main.read_text().replace("user root;", f"user {WORKERS};"))
    return cluster


def add_helper(cluster: Cluster, **options: str) -> Activator:
    """Gives the balancer's files to DAEMON, and writes its configuration. Nothing is started."""
    account, balancer = pwd.getpwnam(DAEMON), cluster.balancer
    os.chmod(cluster.directory, 0o755)
    seeds = pathlib.Path(cluster.directory, "seeds")
    seeds.mkdir()
    for path in (seeds, balancer.config["state-dir"]):
        os.chown(path, account.pw_uid, account.pw_gid)
    cluster.seeds_path = str(seeds / "seeds.json")
    balancer.config["provider-config"]["path"] = cluster.seeds_path
    helper = Activator(cluster.directory, balancer.config_path, DAEMON, **options)
    balancer.config["load-balancer-config"]["activation-socket"] = helper.path
    balancer.write_config()
    return helper


def start_daemon(cluster: Cluster) -> Process:
    account, balancer = pwd.getpwnam(DAEMON), cluster.balancer
    return Process(["setpriv", f"--reuid={account.pw_uid}", f"--regid={account.pw_gid}",
                    "--clear-groups", "--no-new-privs", open_to_all(balancer.program),
                    "-config-file", balancer.config_path], balancer.log_path)


class Packaged:
    """Daemon and helper, running. The helper ends when it is idle, and starts again at a request.
    `started` gets the id of each process."""

    def __init__(self, cluster: Cluster, helper: Activator,
                 started: Callable[[int], None] = lambda _: None) -> None:
        self._cluster = cluster
        self._helper = helper.start()
        self._daemon = start_daemon(cluster)
        for pid in self.pids():
            started(pid)
        self._stopped = threading.Event()
        self._socket = threading.Thread(target=self._activate, args=(started,), daemon=True)
        self._socket.start()

    def _activate(self, started: Callable[[int], None]) -> None:
        while not self._stopped.is_set():
            if self._helper.alive:
                time.sleep(0.1)
            elif self._helper.is_asked(0.1):
                started(self._helper.start().pid)

    @contextlib.contextmanager
    def daemon_stopped(self) -> Iterator[None]:
        self._daemon.stop()
        yield
        self._daemon = start_daemon(self._cluster)

    def pids(self) -> list[int]:
        return [each.pid for each in (self._daemon, self._helper) if each.alive]

    def stop(self) -> None:
        self._daemon.stop()
        self._stopped.set()
        self._socket.join()
        self._helper.stop()
