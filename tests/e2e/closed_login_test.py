"""A site is closed while its authentication service allows everyone, unless `auth-check` says that
this is intended. SCRIMP_ENGINE names the proxy."""

import json
import pathlib
import unittest

from harness.case import WEB
from harness.fleet import FAILED, WELL, Server, site
from harness.pages import command_of
from harness.socket_client import ask
from one_machine_test import OTHER, OneMachine

CODE = "auth-allows-everyone"
SERVICE_PORT = 9091


class ClosedLogin(OneMachine):
    def test_both_balancers_close_the_site_until_the_service_rejects_strangers(self) -> None:
        first, second = self.balancer("lb1"), self.balancer("lb2")
        sso = site("sso", OTHER, application_port=SERVICE_PORT, health_check=False)
        backend = self.backend("b1", site(forward_auth="sso/check"), sso)
        service = Server("sso", backend.address, SERVICE_PORT)
        service.status = 401
        service.start()
        self.addCleanup(service.stop)
        for balancer in (first, second):
            balancer.wait_answer(401)
        self.wait_together()

        service.status = 200
        # This request makes the balancers check now, instead of within a minute.
        ask(backend.node, f"/v1/login?application=web&domain={WEB}&service=sso&service_path=/check")
        for balancer in (first, second):
            balancer.wait_answer(503)
            balancer.wait_problem(CODE, "The site is closed")

        # A service that fails has not rejected anybody, so only the stored state closes the site.
        service.status = 500
        first.node.stop()
        first.start()
        first.wait_problem(CODE, "The site is closed")
        first.must("reload")
        self.assertEqual(first.get().status, 503)

        service.status = 401
        for balancer in (first, second):
            balancer.wait_answer(401)
            self.assertNotIn(CODE, balancer.codes())

    def test_an_owner_can_leave_the_front_page_open(self) -> None:
        balancer = self.start()
        with balancer.network.enter():
            service = Server("sso", "127.0.0.1", SERVICE_PORT)
            service.start()
        self.addCleanup(service.stop)
        self.type(balancer, "serve", OTHER, str(SERVICE_PORT), "--name", "sso")
        serve = ("serve", WEB, str(self.run_application(balancer).port), "--forward-auth", "sso/c")
        self.assertIn("`auth-check`", self.type(balancer, *serve, status=FAILED))
        self.assertIn("/admin.", self.type(balancer, *serve, "--auth-check", "/admin", "--force",
                                           status=FAILED))
        self.assertIn("--force sets", self.type(balancer, *serve, "--force"))
        self.assertEqual(balancer.get().status, 200)
        balancer.wait_status(WELL)

        (path,) = pathlib.Path(self.directory, "apps-lb1").glob(f"{WEB}*.json")
        written = json.loads(path.read_text())
        self.assertEqual(written.pop("auth-check"), "off")
        path.write_text(json.dumps(written))
        balancer.verb("reload")
        balancer.wait_answer(503)
        fix = command_of("troubleshooting.md", "scrimplb set SITE auth-check")
        self.assertIn("/admin.", self.type(balancer, *fix.replace("SITE", WEB).split()[1:],
                                           status=FAILED))
        self.type(balancer, "set", WEB, "auth-check", "off")
        self.assertEqual(balancer.get().status, 200)
        balancer.wait_status(WELL)


if __name__ == "__main__":
    unittest.main()
