"""Guards hold despite the operator's own settings, the balancer's rules and a client's choice of
address, and no folder publishes the balancer's files. SCRIMP_ENGINE names the proxy."""

import http.client
import json
import os
import subprocess
import unittest

from harness import login
from harness.case import WEB
from harness.fleet import DEGRADED, ENGINE, OFFICE, PATIENCE, VISITOR, WELL, Balancer, site
from harness.proxy import make_certificate, read
from harness.secret_server import SECRET, serve_on_port
from harness.wait import wait_until
from one_machine_test import OTHER, OneMachine

USER = "joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"


class Bypasses(OneMachine):
    def serve(self, balancer: Balancer, domain: str, *options: str) -> None:
        with balancer.network.enter():
            port = serve_on_port(self)
        self.type(balancer, "serve", domain, port, *options)

    def serve_login(self, balancer: Balancer) -> None:
        with balancer.network.enter():
            service = login.Login("127.0.0.1")
        self.addCleanup(service.close)
        self.type(balancer, "serve", OTHER, str(service.server_port), "--name", "sso")


class Redirects(Bypasses):
    def test_an_open_path_redirects_everybody_and_a_renewed_session_is_kept(self) -> None:
        balancer = self.start()
        self.serve_login(balancer)
        rule = {"application": "sso", "path": login.PATH, "open-paths": ["/.well-known"]}
        self.serve(balancer, WEB, "--forward-auth", json.dumps(rule), "--redirects",
                   "/.well-known/caldav=/dav/", "--redirects", "/album=/s/1")
        self.assertEqual(balancer.get(path="/.well-known/caldav").headers["location"], "/dav/")
        self.assertIn(login.PORTAL, balancer.get(path="/album").headers["location"])
        headers = balancer.get(path="/album", headers={"Cookie": "session=old"}).headers
        self.assertEqual((headers["location"], [headers["set-cookie"]]),
                         ("/s/1", login.RENEWED["old"]))

    def test_a_preflight_request_reveals_no_redirect_or_file(self) -> None:
        balancer = self.start()
        guard = ("--basic-auth", USER, "--skip-auth-preflight")
        self.serve(balancer, WEB, *guard, "--redirects", f"/album=/s/{SECRET}")
        self.type(balancer, "serve", OTHER, *guard, "--redirect-to", f"https://{WEB}/{SECRET}")
        places = [(WEB, "/album"), (OTHER, "/")]
        if ENGINE != "haproxy":  # HAProxy serves no folders.
            folder = os.path.dirname(self.write("public/index.html", SECRET))
            self.type(balancer, "serve", "files.scrimp.test", folder, *guard)
            places.append(("files.scrimp.test", "/"))
        balancer.wait_for_old_workers()
        preflight = {"Origin": "https://a.example", "Access-Control-Request-Method": "GET"}
        for domain, path in places:
            response = balancer.get(domain, path, method="OPTIONS", headers=preflight)
            self.assertNotIn(SECRET, repr(response), domain)
            # The test's application answers OPTIONS with 501.
            self.assertIn(response.status, (401, 501) if domain == WEB else (401,), domain)


class HttpBlockOfNginx(Bypasses):
    def add_to_http_block(self, balancer: Balancer, directives: str) -> None:
        """As an operator does who reloads nginx directly, so that no check of ours runs."""
        proxy, before = balancer.proxy, set(balancer.proxy.workers())
        self.write(proxy.main, read(proxy.main).replace("http {", "http {\n" + directives))
        subprocess.run(proxy.reload_command(), check=True)
        wait_until(lambda: not before & set(proxy.workers()), PATIENCE, "nginx has reloaded")

    def test_merge_slashes_off_opens_no_guarded_or_closed_path(self) -> None:
        balancer = self.start()
        self.serve(balancer, WEB, "--paths", "/")
        self.type(balancer, "set", f"{WEB}/a/admin", "allow", OFFICE)
        self.serve(balancer, f"{WEB}/a/shop", "--name", "shop")
        balancer.must("maintenance", "on", "shop")
        self.add_to_http_block(balancer, "merge_slashes off;")
        for start in ("/a/", "//a/", "/a//", "///a///", "/a/%2f"):
            self.assertEqual(balancer.get(path=start + "admin/x").status, 403, start)
            self.assertEqual(balancer.get(path=start + "shop").status, 503, start)
        self.assertEqual(balancer.get(path="//a/admin", source=OFFICE).body, SECRET)

    def test_satisfy_any_and_a_dry_run_weaken_no_guard(self) -> None:
        balancer = self.start()
        self.serve(balancer, WEB, "--allow", OFFICE, "--basic-auth", USER)
        self.serve(balancer, OTHER, "--rate-limit", "1/m")
        self.add_to_http_block(balancer, "satisfy any; limit_req_dry_run on;")
        self.assertEqual(balancer.get(source=OFFICE).status, 401)
        self.assertEqual([balancer.get(OTHER).status for _ in range(2)], [200, 429])

    def test_a_cache_does_not_reuse_another_visitors_login(self) -> None:
        balancer = self.start()
        self.serve_login(balancer)
        self.serve(balancer, WEB, "--forward-auth", "sso" + login.PATH)
        self.add_to_http_block(balancer, f"""
            proxy_cache_path {balancer.proxy.prefix}/cache keys_zone=pages:1m;
            proxy_cache pages; proxy_cache_valid 200 1h;""")
        self.assertEqual(balancer.get(headers={"Cookie": "session=ann"}).body, SECRET)
        self.assertEqual(balancer.get().status, 302)


class RateLimit(Bypasses):
    def test_an_ipv6_subnet_is_one_client(self) -> None:
        balancer = self.start(trusted_proxies=[VISITOR])
        self.serve(balancer, WEB, "--rate-limit", "1/m")
        for client, status in (("2001:db8:0:a::1", 200), ("2001:db8:0:a:ffff::2", 429),
                               ("2001:db8:0:b::1", 200), ("192.0.2.1", 200), ("192.0.2.2", 200),
                               ("192.0.2.1", 429), ("::ffff:192.0.2.3", 200),
                               ("::ffff:192.0.2.4", 200), ("64:ff9b::c000:205", 200),
                               ("64:ff9b::c000:206", 200), ("64:ff9b::c000:206", 429)):
            response = balancer.get(headers={"X-Forwarded-For": client})
            self.assertEqual(response.status, status, client)
        self.serve(balancer, OTHER, "--rate-limit", "1/m")
        balancer.wait_for_old_workers()
        for domain in (WEB, OTHER):  # Each site counts the client separately.
            statuses = [balancer.get(domain, headers={"X-Forwarded-For": "192.0.2.9"}).status
                        for _ in range(2)]
            self.assertEqual(statuses, [200, 429], domain)


class PrivateFolders(Bypasses):
    def test_a_folder_with_the_balancers_files_is_not_served(self) -> None:
        balancer = self.start()
        public = os.path.dirname(self.write("public/index.html", "public"))
        for folder, reason in (
                (self.directory, "would publish"), (public + "/..", "would publish"),
                (os.path.dirname(balancer.proxy.target), f"would publish {balancer.proxy.target}"),
                (os.path.dirname(balancer.proxy.key), "would publish"),
                (balancer.config["state-dir"], "would publish"), ("/proc/self", "is inside /proc")):
            self.write("apps-lb1/web.json", {"domains": [WEB], "folder": folder})
            balancer.verb("reload")
            refusal = f"folder: {folder} {reason}"
            wait_until(lambda: refusal in balancer.node.log(), PATIENCE, refusal)
            self.assertIn("folder: ", balancer.must("status", status=DEGRADED))
            self.assertEqual(balancer.get(path="/public/index.html").status, 503, folder)
        self.write("apps-lb1/web.json", {"domains": [WEB], "folder": public})
        balancer.wait_answer(200)


class RulesOfTheBalancer(Bypasses):
    def plain_status(self, balancer: Balancer, source: str) -> int:
        connection = http.client.HTTPConnection(balancer.address, 80, PATIENCE, (source, 0))
        self.addCleanup(connection.close)
        connection.request("GET", "/", headers={"Host": WEB})
        return connection.getresponse().status

    def test_a_rule_with_paths_keeps_a_guarded_path(self) -> None:
        balancer = self.balancer(applications={"web": {"paths": ["/"]}})
        guarded = self.backend("b1", site(path_options=[{"path": "/admin", "allow": [OFFICE]}]))
        self.backend("b2", site("api", paths=["/api"]))
        balancer.wait_answered_by(guarded)
        balancer.wait_answer(200, path="/api")
        self.assertEqual(balancer.get(path="/admin").status, 403)
        self.assertEqual(balancer.get(path="/admin", source=OFFICE).backend, "b1")
        guarded.stop()
        balancer.wait_answer(503)
        # A replacement without the guard serves the site, but not the remembered path.
        balancer.wait_answered_by(self.backend("b3", site()))
        self.assertEqual(balancer.get(path="/admin").status, 503)
        self.assertEqual(balancer.get(path="/api").backend, "b2")

    def test_a_rule_by_name_guards_the_plain_twin(self) -> None:
        balancer = self.balancer(applications={"web": {"allow": [OFFICE]}})
        self.backend("b1", site(), site("web-80", listen_port=80))
        balancer.wait_status(WELL, "2 of 2 sites up")
        balancer.wait_answer(200, source=OFFICE)
        wait_until(lambda: self.plain_status(balancer, OFFICE) == 200, PATIENCE, "the twin is up")
        self.assertEqual(self.plain_status(balancer, VISITOR), 403)
        os.mkdir(laptop := os.path.join(self.directory, "laptop"))
        balancer.configure(applications={"web": {"client-ca": make_certificate(laptop)[0]}})
        wait_until(lambda: self.plain_status(balancer, VISITOR) == 503, PATIENCE,
                   "the twin is closed")


if __name__ == "__main__":
    unittest.main()
