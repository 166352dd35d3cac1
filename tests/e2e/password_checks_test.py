"""A password is hashed once, ends when it is changed, and cannot be guessed quickly. Hashes are
counted by the proxy's CPU time. SCRIMP_ENGINE names the proxy."""

import base64
import contextlib
import glob
import itertools
import os
import re
import socket
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from guard_bypass_test import Bypasses
from harness import haproxy, login
from harness.case import WEB
from harness.fleet import ENGINE, HTTPS_PORT, PATIENCE, VISITOR, Server
from harness.proxy import read
from harness.wait import wait_until
from one_machine_test import OTHER

# The password of these two hashes is "secret".
CHEAP = "$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"
COSTLY = "$2y$12$scrimpscrimpscrimpscru9URxgtOqAgPWCrrZ4Qgxv7T/zevWi3."
CHANGED = "$2y$05$scrimpscrimpscrimpscruyZ9zrvTXl5uzG9Te4LQqorl7Si/9PRC"  # Of "changed".
OWNER, GUESSER = "192.0.2.1", "198.51.100.1"
NUMBERS, PORTS = itertools.count(), itertools.count(8000)


def authorization(credentials):
    return "Basic " + base64.b64encode(credentials.encode()).decode()


class PasswordCase(Bypasses):
    def setUp(self):
        super().setUp()
        self.lb = self.start(trusted_proxies=[VISITOR])

    def serve(self, balancer, domain, *options):
        """The base class's application has too short a backlog for a page's 50 connections."""
        server = Server(domain, "127.0.0.1", next(PORTS))
        with balancer.network.enter():
            server.start()
        self.addCleanup(server.stop)
        self.type(balancer, "serve", domain, str(server.port), *options)

    def get(self, credentials, client=OWNER, domain=WEB, path="/", method="GET", **headers):
        headers["X-Forwarded-For"] = client
        if credentials:
            headers["Authorization"] = authorization(credentials)
        return self.lb.get(domain, path, headers=headers, method=method, seconds=PATIENCE)

    def statuses(self, *credentials, **options):
        return [self.get(each, **options).status for each in credentials]

    def load_page(self, credentials="ann:secret", client=OWNER):
        with ThreadPoolExecutor(50) as pool:
            responses = pool.map(lambda _: self.get(credentials, client), range(50))
        return {response.status for response in responses}

    def cpu_time(self):
        return sum(int(read(path).split()[0]) for pid in self.lb.proxy.workers()
                   for path in glob.glob(f"/proc/{pid}/task/*/schedstat") if read(path))

    def serve_costly_site(self):
        self.serve(self.lb, WEB, "--basic-auth", f"ann:{COSTLY}")
        wait_until(lambda: sum("cache" not in read(f"/proc/{pid}/cmdline")
                               for pid in self.lb.proxy.workers()) == 1,
                   PATIENCE, "old workers have ended")
        before = self.cpu_time()
        self.assertEqual(self.get("ann:first", "203.0.113.1").status, 401)
        self.hash_time = self.cpu_time() - before

    @contextlib.contextmanager
    def assert_hashes(self, least, most):
        before = self.cpu_time()
        yield
        hashes = (self.cpu_time() - before) / self.hash_time
        self.assertTrue(least <= hashes <= most, f"the CPU time of {hashes:.1f} hashes")

    def start_guesses(self, clients):
        """Sends a new guess for each item. Returns the connections, which have not been read."""
        connections = [self.enterContext(self.lb.connect()) for _ in clients]
        for connection, client in zip(connections, clients):
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.setblocking(False)
            connection.sendall(
                f"GET / HTTP/1.1\r\nHost: {WEB}:{HTTPS_PORT}\r\nX-Forwarded-For: {client}\r\n"
                f"Authorization: {authorization(f'ann:{next(NUMBERS)}')}\r\n\r\n".encode())
        return connections

    @staticmethod
    def collect(connections, responses):
        """Adds the responses that have arrived, and returns all statuses."""
        for connection in set(connections) - set(responses):
            with contextlib.suppress(OSError):
                responses[connection] = connection.recv(4096).decode().lower()
        return [int(response.split()[1]) for response in responses.values()]


class Remembering(PasswordCase):
    def test_a_page_costs_one_hash(self):
        self.serve_costly_site()
        for credentials, status in (("ann:secret", 200), ("ann:outdated", 401)):
            with self.assert_hashes(0.3, 5):
                if ENGINE == "caddy":  # Caddy 2.6.2 hashes each of several first requests.
                    self.get(credentials)
                self.assertEqual(self.load_page(credentials), {status})

    def test_an_unknown_user_costs_no_hash(self):
        self.serve_costly_site()
        with self.assert_hashes(0, 0.9):
            self.assertEqual(self.statuses("root:a", "an:b", "ann;:c", "anna:d"), [401] * 4)

    def test_only_the_current_password_of_the_place_is_allowed(self):
        users = ("ann", "anna", "annie")  # Each length has a different end in base64.
        self.serve(self.lb, WEB, *(f"--basic-auth={user}:{CHEAP}" for user in users))
        self.type(self.lb, "set", f"{WEB}/admin", "basic-auth", f"ann:{CHANGED}")
        self.serve(self.lb, OTHER, "--basic-auth", f"ann:{CHANGED}")
        self.lb.wait_for_old_workers()
        self.assertEqual(self.statuses(*(f"{user}:secret" for user in users)), [200] * 3)
        self.assertEqual(self.statuses("ann:changed", "ann:", "bob:secret", "ann", ""), [401] * 5)
        self.assertIn("Basic realm=", self.get("bob:secret").headers["www-authenticate"])
        for place in ({"path": "/admin"}, {"domain": OTHER}):
            self.assertEqual(self.statuses("ann:secret", "ann:changed", **place), [401, 200])
        self.type(self.lb, "set", WEB, "basic-auth", "--add", f"ann:{CHANGED}")
        self.lb.wait_for_old_workers()
        self.assertEqual(self.statuses("ann:secret", "ann:changed", "anna:secret"), [401, 200, 200])
        self.type(self.lb, "set", WEB, "basic-auth", "--remove", "anna")
        self.lb.wait_for_old_workers()
        self.assertEqual(self.statuses("anna:secret", "annie:secret"), [401, 200])

    def test_a_remembered_password_skips_no_other_guard(self):
        guard = ("--basic-auth", f"ann:{CHEAP}", "--allow", OWNER)
        self.serve_login(self.lb)
        self.serve(self.lb, WEB, *guard, "--forward-auth", "sso" + login.PATH)
        self.serve(self.lb, either := "either.scrimp.test", *guard, "--satisfy", "any",
                   "--skip-auth-preflight")
        self.lb.wait_for_old_workers()
        tried = ("ann:secret", "ann:secret", "ann:wrong", "")
        self.assertEqual(self.statuses(*tried, Cookie="session=ann"), [200, 200, 401, 401])
        self.assertEqual(self.statuses(*tried), [302, 302, 401, 401])
        self.assertEqual(self.statuses(*tried, client=GUESSER, Cookie="session=ann"), [403] * 4)
        self.assertEqual(self.statuses(*tried, domain=either), [200] * 4)
        self.assertEqual(self.statuses(*tried, domain=either, client=GUESSER), [200, 200, 401, 401])
        preflight = {"Origin": "https://a.example", "Access-Control-Request-Method": "GET"}
        # The test's application responds to OPTIONS with 501.
        self.assertEqual(self.statuses(*tried, domain=either, client=GUESSER, method="OPTIONS",
                                       **preflight), [501] * 4)


@unittest.skipIf(ENGINE == "caddy", "Caddy cannot limit guesses without a plug-in")
class Guessing(PasswordCase):
    def test_a_guesser_is_slowed_down_and_locks_nobody_out(self):
        self.serve(self.lb, WEB, "--basic-auth", f"ann:{CHEAP}")
        for has_restarted in (False, True):
            if has_restarted:
                self.lb.proxy.stop()
                self.lb.start_proxy()
                self.lb.wait_answer(401)
            guesses, responses = self.start_guesses([f"2001:db8:0:a::{n}" for n in range(80)]), {}
            wait_until(lambda: self.collect(guesses, responses).count(429) >= 40, PATIENCE,
                       "most guesses of the /64 are rejected")
            self.assertRegex(next(each for each in responses.values() if " 429 " in each),
                             r"retry-after: \d+")
            self.assertEqual(self.load_page(client="2001:db8:0:b::1"), {200})
            self.assertEqual(set(self.collect(guesses, responses)), {401, 429})

    def test_many_guessers_delay_neither_a_first_login_nor_another_site(self):
        self.serve(self.lb, OTHER)
        self.serve_costly_site()
        guesses, responses = self.start_guesses([f"2001:db8:0:{n}::1" for n in range(60)]), {}
        wait_until(lambda: self.collect(guesses, responses), PATIENCE, "a guess has been checked")
        for _ in range(5):
            with self.assert_hashes(0, 3):
                self.assertEqual(self.get("", domain=OTHER).status, 200)
        # nginx checks the first eight guesses of a network in the order of their arrival.
        with self.assert_hashes(0.3, 14 if ENGINE == "nginx" else 5):
            self.assertEqual(self.get("ann:secret").status, 200)
        self.assertLess(self.collect(guesses, responses).count(401), 30)

    def test_a_guess_is_not_compared_with_the_remembered_password_of_another_client(self):
        self.serve_costly_site()
        for client in (OWNER, GUESSER):
            with self.assert_hashes(0.3, 3):
                self.assertEqual(self.get("ann:secret", client).status, 200)


@unittest.skipUnless(ENGINE == "haproxy", "only HAProxy uses a script")
class ScriptOfHaproxy(PasswordCase):
    def setUp(self):
        with mock.patch.object(haproxy, "MAIN", haproxy.MAIN.replace("\n", "\n maxconn 256\n", 1)):
            super().setUp()

    def test_waiting_guesses_do_not_use_up_the_sites_connections(self):
        self.serve_costly_site()
        self.assertEqual(self.get("ann:wrong", "2001:db8::1").status, 401)
        guesses, responses = self.start_guesses([f"2001:db8:0:{n}::1" for n in range(220)]), {}
        wait_until(lambda: 429 in self.collect(guesses, responses), PATIENCE, "a guess is rejected")
        self.assertEqual(self.statuses("ann:secret", "ann:secret"), [200, 200])

    def reload_with(self, path, old, new):
        proxy, before = self.lb.proxy, set(self.lb.proxy.workers())
        self.assertIn(old, text := read(path))
        self.write(path, text.replace(old, new))
        subprocess.run(proxy.reload_command(), check=True)
        wait_until(lambda: proxy.workers() and not before & set(proxy.workers()), PATIENCE,
                   "HAProxy has reloaded")

    def test_a_failing_script_rejects_and_a_build_without_lua_hashes(self):
        self.serve(self.lb, WEB, "--basic-auth", f"ann:{CHEAP}")
        self.lb.node.kill()
        self.assertEqual(self.statuses("ann:secret", "ann:wrong", ""), [200, 401, 401])
        script = next(path for path in re.findall(r"lua-load (\S+)", self.lb.proxy.text())
                      if "scrimp_password" in read(path))
        os.chmod(script, 0o640)
        self.reload_with(script, "core.now()", "error()")
        self.assertEqual(self.statuses("ann:secret", "ann:wrong", ""), [401, 401, 401])
        self.reload_with(self.lb.proxy.target, "feature(LUA)", "feature(NONE)")
        self.assertEqual(self.statuses("ann:secret", "ann:wrong", ""), [200, 401, 401])


if __name__ == "__main__":
    unittest.main()
