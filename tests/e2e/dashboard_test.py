"""The page that a node serves at `/`, in a real Chromium: what it shows of a cluster, how it follows
what happens there, what its buttons do, and whether everybody can use it."""

import contextlib
import json
import pathlib
import unittest

from harness import axe, socket_client
from harness.browser import DRIVER, Browser
from harness.case import ClusterCase
from harness.forward import Forward
from harness.gossip import Peer, metadata
from harness.network import free_port, listen_on
from harness.node import application, scrimplb
from harness.wait import wait_until

TOKEN = "a-token-of-this-test"
TAB, ESCAPE = "\ue004", "\ue00c"
PHONE, DESK = (360, 800), (1280, 900)


def demand_token(head):
    """What a node answers over TCP to who has not the token; the page itself is for everybody."""
    if head.startswith("GET / ") or f"authorization: bearer {TOKEN}\r\n" in head.lower():
        return None
    body = json.dumps({"status": 401, "detail": "this is not the token of this node"}).encode()
    return b"HTTP/1.1 401 Unauthorized\r\nContent-Type: application/problem+json\r\n" \
           b"Connection: close\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)


@unittest.skipIf(DRIVER is None, "chromium-driver is not installed")
class Dashboard(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = cls.enterClassContext(Browser())

    def open(self, node, instead=lambda head: None):
        """The node's page, by way of a port like that of `ssh -L`, which is returned."""
        door = self.enterContext(Forward(node.admin_socket, instead))
        self.browser.resize(*DESK)
        self.browser.open("about:blank")  # The previous page would keep polling its closed port.
        self.browser.console()  # What was said and asked before is no matter of this test.
        self.browser.asked()
        self.browser.open(door.url)
        return door

    def see(self, words, selector="main"):
        return self.browser.wait_text(words, selector)

    def assert_quiet(self, door):
        """No error in the console, and nobody was asked but the node."""
        self.assertEqual(self.browser.console(), [])
        self.assertEqual([url for url in self.browser.asked() if not url.startswith(door.url)], [])

    def assert_for_everybody(self, state):
        script = axe.source()
        for scheme, size in (("light", DESK), ("dark", PHONE)):
            self.browser.prefer(prefers_color_scheme=scheme)
            self.browser.resize(*size)
            with self.subTest(state=state, scheme=scheme, width=size[0]):
                self.assertLessEqual(self.browser.run("return document.body.scrollWidth"), size[0])
                if script is None:
                    self.skipTest("axe-core was not fetched: see scripts/setup.sh")
                self.assertEqual(axe.violations(self.browser, script), [])

    def test_a_site_without_its_certificate_is_not_green(self):
        self.start("b1")
        self.cluster.add_backend("b2", "blog", ["blog.example"]).start()
        self.open(self.cluster.balancer)
        self.see("2 of 2 sites up; 1 not ready for browsers", "h1.warn")
        self.see("blog.example", ".site.unready")
        self.assert_for_everybody("unready")

    def test_an_offline_machine_is_one_problem_that_links_to_its_help(self):
        balancer = self.cluster.balancer
        port = free_port()
        balancer.config["admin-listen"] = f"127.0.0.1:{port}"
        balancer.config["admin-token-file"] = token_file = f"{self.cluster.directory}/token"
        self.start("b1")
        home = self.cluster.add_backend("home")
        names = ("films", "notes", "photos")
        home.node.config["backend-config"]["applications"] = [
            application(name, self.cluster.nginx.https_port, home.server.port,
                        [f"{name}.scrimp.test"]) for name in names]
        home.start()
        door = self.open(balancer)
        self.see("4 of 4 sites up", "h1")
        self.see("scrimplb serve DOMAIN PORT", "#sites .how:not(.first)")
        self.see("scrimplb invite", "#members .how:not(.first)")

        home.kill()
        self.see("1 of 4 sites up; 1 machine offline", "h1")
        problem, = json.loads(scrimplb("status", "--format", "json", "--config-file",
                                       balancer.config_path).stdout)["problems"]
        self.see(problem["code"], ".problems")
        self.assertEqual(len(self.browser.find_all(".problems li")), 1)
        for name in names:
            self.assertIn(f"{name}.scrimp.test", self.browser.text(".problems"))
        self.assertEqual(self.browser.text().count("scrimplb force-leave home"), 1)
        self.browser.click("Copy: scrimplb force-leave home")
        self.browser.devtools("Browser.grantPermissions", permissions=["clipboardReadWrite"])
        self.assertEqual(self.browser.run("return navigator.clipboard.readText()"),
                         "scrimplb force-leave home")
        self.assert_for_everybody("an offline machine")

        self.browser.find(".problems .problem-code").click()
        self.see(problem["code"], "article:target")
        self.assert_for_everybody("the troubleshooting page")
        self.assert_quiet(door)

        # Over TCP, a browser cannot send the token when it follows a link.
        self.browser.open(f"http://127.0.0.1:{port}/")
        self.browser.find("dialog input").fill(pathlib.Path(token_file).read_text().strip())
        self.browser.click("Open", "dialog")
        self.browser.find(".problems .problem-code").click()
        self.see(problem["code"], "article:target")
        self.browser.find("#bar a").click()
        self.see("1 machine offline", "h1")

    def test_a_site_shows_its_failed_requests_as_text(self):
        settings = self.cluster.balancer.config["load-balancer-config"]
        settings["access-log"] = f"{self.cluster.directory}/requests.log"
        self.start("b1")
        self.cluster.get("web.scrimp.test", "/<b>x/status/500")
        door = self.open(self.cluster.balancer)
        self.see("500 GET /<b>x/status/500", "#sites .failures")
        self.assert_quiet(door)

    def test_a_balancer_s_page_follows_what_happens(self):
        self.cluster.balancer.config["load-balancer-config"]["traffic-metrics"] = True
        b1, b2 = self.start("b1", "b2")
        door = self.open(self.cluster.balancer)
        self.see("1 of 1 site up", "h1")
        self.assertIn("Requests in the last 10 min",
                      self.browser.find("#sites svg.requests").label())
        self.see("2 of 2", ".facts")
        self.assertIn(b1.upstream, self.browser.text("#sites"))
        self.assertEqual(self.browser.run("return document.title"), "1 of 1 site up · balancer")
        self.assertTrue(self.browser.run("return document.querySelector('#sites a').href").startswith(
            "https://web.scrimp.test:"))

        self.browser.click("Take out: b1 of web")
        self.browser.find("dialog input").fill("new disk")
        self.browser.click("Take out", "dialog")
        self.see("b1 gets no new requests from this load balancer", "dialog")
        self.assertNotIn(b1.upstream, self.cluster.nginx.servers())
        self.browser.press(ESCAPE)
        self.see("web on b1 is in maintenance: new disk", "#sites")
        self.browser.click("Put back: b1 into web")
        self.browser.click("Put back", "dialog")
        self.cluster.wait_routed(b1, b2)
        self.browser.press(ESCAPE)
        self.see("2 of 2", ".facts")

        # Whoever reads and types is not disturbed by what comes.
        self.browser.find("#events input").fill("member")
        before = self.browser.run(
            "const box = document.querySelector('#events input'); box.known = true;"
            "window.scrollTo(0, 40); return window.scrollY")
        b2.kill()
        self.see("1 machine offline", "h1")
        self.see("The backend b2 is offline", "#events")
        self.assertEqual(self.browser.run(
            "return [document.activeElement.known, document.activeElement.value, window.scrollY]"),
            [True, "member", before])

        # Why did it reload? The event says it, and leads to what it changed.
        self.browser.find("#events input").fill("rollout")
        self.see(f"-{b2.upstream} (b2)", "#events li:first-child")
        self.browser.find("#events li:first-child a").click()
        self.see(f"-    server {b2.upstream}", "#configuration pre")
        self.browser.click("Forget: b2")
        self.browser.click("Forget", "dialog")
        self.see("b2", "dialog .said")
        self.browser.press(ESCAPE)
        self.see("1 of 1 site up", "h1")
        wait_until(lambda: "offline" not in self.browser.text("h1"), 20, "b2 is forgotten")
        self.assert_quiet(door)

        self.cluster.balancer.stop()
        self.see("connection is lost")
        self.cluster.balancer.start()
        self.see("site up", "h1")
        wait_until(lambda: "lost" not in self.browser.text(), 20, "connected again")
        self.browser.find("#events input").fill("starts")
        self.see("starts as load balancer balancer", "#events li")
        self.see("2 times", "#events li")

    def test_a_backend_drains_and_is_maintained_by_its_page(self):
        b1, b2 = self.start("b1", "b2")
        door = self.open(b1.node)
        self.see("1 of 1 site up", "h1")
        self.browser.click("Drain: web")
        self.browser.click("Drain", "dialog")
        self.see("safe to stop 'web'; acknowledged by balancer", "dialog")
        self.assertNotIn(b1.upstream, self.cluster.nginx.servers())
        self.browser.click("Close", "dialog")
        self.see("web on this machine is draining", "#sites")
        self.assert_for_everybody("a backend that drains")
        self.browser.resize(*DESK)

        self.browser.click("Undrain: web")
        self.browser.click("Undrain", "dialog")
        self.cluster.wait_routed(b1, b2)
        self.browser.press(ESCAPE)

        self.browser.click("Maintain: web")
        self.browser.find("dialog input").fill("<b>new disk</b>")
        self.browser.click("Begin maintenance", "dialog")
        self.see("maintenance of 'web' is on", "dialog")
        self.browser.press(ESCAPE)
        self.see("<b>new disk</b>", "#sites")
        self.cluster.wait_out(b1)
        self.assert_quiet(door)

    def test_a_guarded_path_is_listed_beside_its_site(self):
        self.start("b1")
        b2 = self.cluster.add_backend("b2")
        b2.node.config["backend-config"]["applications"][0]["path-options"] = [
            {"path": "/admin", "allow": ["192.0.2.0/24"]}]
        door = self.open(self.cluster.balancer)
        b2.start()
        self.see("web.scrimp.test/admin guarded by allow", "#sites")
        self.see("1 of 1 site up", "h1")
        origin = f"https://web.scrimp.test:{self.cluster.nginx.https_port}"
        self.assertCountEqual(self.browser.run(
            "return [...document.querySelectorAll('#sites .name a')].map((each) => each.href)"),
            [f"{origin}/", f"{origin}/admin"])
        self.assert_quiet(door)

    def test_taking_out_the_last_backend_warns_and_shows_on_that_backend(self):
        self.cluster.balancer.config["load-balancer-config"]["traffic-metrics"] = True
        name = "backend-" + 50 * "w"
        backend, = self.start(name)
        self.open(self.cluster.balancer)
        self.see("Its certificate expires in", "#sites")
        self.browser.click(f"Take out: {name} of web")
        self.see("Visitors will receive 503", "dialog")
        self.assert_for_everybody("the last backend")
        self.browser.find("dialog input").fill("new disk")
        self.browser.click("Take out", "dialog")
        self.see("Put back", "#sites")
        self.browser.press(ESCAPE)
        wait_until(lambda: "Put back" in (self.browser.run("return document.activeElement.ariaLabel")
                                          or ""), 20, "the focus is on the new button")
        wait_until(lambda: self.cluster.get("web.scrimp.test").status == 503, 20, "it is closed")
        wait_until(lambda: socket_client.ask(self.cluster.balancer, "/v1/applications").json[
            "applications"][0]["site"].get("requests", {}).get("errors"), 20, "the 503 is counted")
        self.open(backend.node)
        self.see("balancer has taken web out of service", "#sites")
        self.see("0 of 1 site up, 1 in maintenance", "h1")
        self.assertNotIn("In service", self.browser.text())
        self.assert_for_everybody("a long node name")
        ended = scrimplb("maintenance", "off", "--config-file", backend.node.config_path)
        self.assertIn("However, balancer has taken web out of service", ended.stdout)

    def test_a_pinned_configuration_shows_the_backends_that_serve(self):
        b1, = self.start("b1")
        balancer = self.cluster.balancer
        generation = socket_client.ask(balancer, "/v1/status").json["rollout"]["generation"]
        b2 = self.cluster.add_backend("b2").start()
        self.cluster.wait_routed(b1, b2)
        scrimplb("config", "rollback", generation, "--config-file", balancer.config_path)
        self.open(balancer)
        self.assertIn(b2.upstream, self.see("not in the pinned configuration", "#sites tr.out"))
        self.assertIn(b1.upstream, self.see("100 %", "#sites tbody tr:not(.out)"))

    def test_everybody_can_use_it_in_every_state(self):
        """axe-core looks at it by day on a desk, and by night on a phone."""
        self.cluster.start_balancer()
        balancer = self.cluster.balancer
        self.open(balancer, demand_token)
        self.see("This node asks for its token", "dialog")
        self.browser.press(ESCAPE)
        self.browser.find("dialog input").fill("wrong")
        self.browser.click("Open", "dialog")
        self.see("this is not the token", "dialog")
        self.assert_for_everybody("the question for the token")
        self.browser.find("dialog input").fill("wr\u00f6ng\u2026")
        self.browser.click("Open", "dialog")
        wait_until(lambda: self.browser.run(
            "return document.querySelector('dialog[open] input')?.value === ''"), 20, "it asks again")
        self.browser.find("dialog input").fill(f"\u201c{TOKEN}\u201d")
        self.browser.click("Open", "dialog")
        self.see("scrimplb serve DOMAIN PORT", "#sites .how.first")
        self.see("scrimplb invite", "#members .how.first")
        self.assertNotIn("Tunnel", self.browser.text("#members"))
        self.assertNotIn(TOKEN, "".join(self.browser.asked()))
        self.assert_for_everybody("degraded and empty")

        port = free_port()
        with contextlib.ExitStack() as stack:
            for i in range(50):
                address = self.cluster.addresses.take()
                peer = stack.enter_context(Peer(f"web-{i:02}", address))
                stack.enter_context(listen_on(address, port))  # Else the balancer finds nobody there.
                shop = application("shop", self.cluster.nginx.https_port, port)
                withheld = [{**shop, "state": "unhealthy", "reason": "Target.Timeout"}]
                peer.announce(metadata({"type": "backend", "applications": [shop] if i else [],
                                        "withheld": [] if i else withheld}),
                              (balancer.address, balancer.port))
            self.see("49 of 50 backends", "#sites")
            self.assertIn("no answer in time", self.browser.text("#sites"))
            self.see("49 healthy", "#traffic")
            # The status is fetched separately. Until it arrives, the site's row shows this code.
            self.see("app-timeout", ".problems")
            self.browser.resize(*PHONE)
            self.assertTrue(self.browser.run(
                "return document.querySelector('.problems .remedy').getBoundingClientRect().bottom"
                " < innerHeight"), "cause and remedy are on the first screen")
            self.assert_for_everybody("fifty backends")
            self.browser.resize(*DESK)
            self.browser.click("Take out: web-01 of shop")
            self.assert_for_everybody("a question")
            # From here the keyboard alone leads through: the reason has the focus.
            self.browser.press(*"new disk", TAB, ESCAPE)
            self.assertEqual(self.browser.find_all("dialog[open]"), [])
            self.assertEqual(self.browser.run("return document.activeElement.ariaLabel"),
                             "Take out: web-01 of shop")
            # What was typed for one is no reason for another.
            self.browser.click("Take out: web-02 of shop")
            self.assertEqual(self.browser.run("return document.querySelector('dialog input').value"), "")


if __name__ == "__main__":
    unittest.main()
