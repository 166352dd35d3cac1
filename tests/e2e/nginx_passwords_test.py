"""nginx remembers right passwords through undocumented behavior, so the job with the newest proxies
runs these tests too. Checks fail closed, nothing reaches the disk, and guesses are slowed down."""

import base64
import glob
import os
import pathlib
import re
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from guard_bypass_test import Bypasses
from harness import login
from harness.case import WEB
from harness.fleet import ENGINE, FAILED, PATIENCE, VISITOR
from harness.proxy import read
from harness.wait import wait_until
from one_machine_test import OTHER
from proxy_problems_test import hold_port

OWNER, GUESSER = "192.0.2.1", "198.51.100.1"
PORT = 488
"""The default port of nginx's loopback servers."""


def user(name, password):
    """conda-forge's nginx has no bcrypt."""
    return name + ":" + subprocess.run(["openssl", "passwd", "-apr1", password], check=True,
                                       text=True, capture_output=True).stdout.strip()


@unittest.skipUnless(ENGINE == "nginx", "these mechanisms exist only in nginx")
class PasswordCase(Bypasses):
    def setUp(self):
        super().setUp()
        self.lb = self.start(trusted_proxies=[VISITOR])

    def get(self, credentials, client=OWNER, domain=WEB, path="/", **headers):
        headers["X-Forwarded-For"] = client
        if credentials:
            headers["Authorization"] = "Basic " + base64.b64encode(credentials.encode()).decode()
        return self.lb.get(domain, path, headers=headers, seconds=PATIENCE)

    def statuses(self, *credentials, **options):
        return [self.get(each, **options).status for each in credentials]

    def reload_with(self, path, old, new):
        proxy, before = self.lb.proxy, set(self.lb.proxy.workers())
        self.assertIn(old, text := read(path))
        pathlib.Path(path).write_text(text.replace(old, new))
        subprocess.run(proxy.reload_command(), check=True)
        wait_until(lambda: proxy.workers() and not before & set(proxy.workers()), PATIENCE,
                   "nginx has reloaded")

    def serve_site(self, domain=WEB, *options):
        self.serve(self.lb, domain, "--basic-auth", user("ann", "secret"), *options)
        self.lb.wait_for_old_workers()

    def password_files(self):
        return glob.glob(os.path.join(os.path.dirname(self.lb.proxy.target), ".*.with-*"))


class Remembering(PasswordCase):
    def test_a_right_password_is_remembered_in_memory_while_the_node_is_stopped(self):
        self.serve_site()
        self.lb.node.kill()
        self.assertEqual(self.statuses("ann:secret", "ann:wrong", "ann:wrong", "bob:secret", ""),
                         [200, 401, 401, 401, 401])
        self.assertEqual(self.get("").headers["www-authenticate"],
                         f'Basic realm="Password for {WEB}"')
        self.assertRegex(self.lb.proxy.log(), f'user "ann": password mismatch, client: {OWNER},')
        for path in self.password_files():
            os.unlink(path)
        self.assertEqual(self.statuses("ann:secret", "ann:other"), [200, 403])
        self.assertEqual(self.statuses("ann:secret", client=GUESSER), [403])
        folder, = re.findall(r'proxy_cache_path "(.*?)"', self.lb.proxy.text())
        self.assertEqual(os.listdir(folder), [])
        for path in pathlib.Path(self.lb.proxy.prefix).rglob("*"):
            if path.is_file():
                self.assertNotIn(base64.b64encode(b"ann:secret"), path.read_bytes(), path)
        self.lb.proxy.stop()
        self.lb.start_proxy()
        self.assertEqual(self.statuses("ann:secret"), [403])

    def test_the_operators_settings_and_a_failing_check_allow_nobody(self):
        self.serve_site()
        self.lb.node.kill()
        folder = os.path.join(self.lb.proxy.prefix, "cache")
        self.reload_with(self.lb.proxy.main, "http {", f"""http {{
            proxy_cache_path {folder} keys_zone=all:1m; proxy_cache all; proxy_cache_valid any 1h;
            proxy_cache_key $uri; proxy_intercept_errors on; expires 1h; satisfy any; allow all;
            limit_req_dry_run on; error_page 401 403 429 =200 /welcome;""")
        wrong = [f"ann:{number}" for number in range(6)]  # The last ones take the slow lane.
        self.assertEqual(self.statuses("ann:secret", *wrong, "", "ann:secret"),
                         [200, *[401] * 7, 200])
        self.assertEqual(os.listdir(folder), [])
        self.reload_with(self.lb.proxy.target, f":{PORT} max_fails", ":9 max_fails")
        self.assertEqual(self.statuses("ann:new", "ann:0", ""), [503] * 3)


class LoopbackPort(PasswordCase):
    def assert_password_works(self, port):
        self.assertIn(f":{port} max_fails", self.lb.proxy.text())
        self.assertEqual(self.statuses("ann:secret", "ann:wrong"), [200, 401])
        self.assertEqual(self.lb.proxy.failed_reloads(), [])

    def test_the_ports_of_a_program_and_of_a_site_are_skipped(self):
        with self.lb.network.enter():
            holder = hold_port(self, "0.0.0.0", PORT)
        self.serve(self.lb, f"https://{OTHER}:{PORT + 1}")
        self.serve_site()
        self.assert_password_works(PORT + 2)
        # Old workers would lose their server if it moved back.
        holder.close()
        self.lb.stop()
        self.lb.start()
        self.serve(self.lb, "third.scrimp.test")
        self.assert_password_works(PORT + 2)

    def test_a_later_site_with_that_port_is_rejected(self):
        self.serve_site()
        output = self.type(self.lb, "serve", f"https://{OTHER}:{PORT}", "8080", status=FAILED)
        self.assertIn(f"TCP port {PORT} is already in use on lb1 (by nginx, for passwords and the "
                      "cache). Choose another port.", " ".join(output.split()))
        self.serve(self.lb, "third.scrimp.test")
        self.assert_password_works(PORT)


class Guessing(PasswordCase):
    def guess(self, clients):
        """Sends a different guess from each of the clients at once. Returns the futures."""
        pool = self.enterContext(ThreadPoolExecutor(len(clients)))
        self.addCleanup(self.lb.proxy.stop)  # This ends the waiting guesses.
        return [pool.submit(self.get, f"ann:{number}", client)
                for number, client in enumerate(clients)]

    def test_a_guesser_is_slowed_down_and_locks_nobody_out(self):
        self.serve_login(self.lb)
        self.serve_site(WEB, "--forward-auth", "sso" + login.PATH)
        guesses = self.guess([f"2001:db8:0:a::{number}" for number in range(80)])

        def responses():
            return [each.result() for each in guesses if each.done()]

        wait_until(lambda: len(responses()) >= 30, PATIENCE, "many guesses have ended")
        self.assertEqual({(each.status, each.headers.get("retry-after")) for each in responses()},
                         {(401, None), (429, "10")})
        with ThreadPoolExecutor(50) as pool:
            page = pool.map(lambda _: self.get("ann:secret", Cookie="session=ann"), range(50))
        self.assertEqual({response.status for response in page}, {200})
        self.assertLess(len(responses()), len(guesses))

    def test_a_first_login_does_not_wait_for_the_guessers_of_another_site(self):
        # Nobody uses this hash, but its work factor slows all checks down to four a second.
        costly = ("--basic-auth", "bob:$2y$11$" + "." * 53)
        for domain in (WEB, OTHER):
            self.serve_site(domain, *costly)
        guesses = self.guess([f"198.51.100.{number}" for number in range(60)])
        wait_until(lambda: sum(each.done() for each in guesses) >= 4, PATIENCE, "guesses end")
        self.assertEqual(self.get("ann:secret", domain=OTHER).status, 200)
        self.assertLess(sum(each.done() for each in guesses), 55)


if __name__ == "__main__":
    unittest.main()
