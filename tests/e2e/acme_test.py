"""ACME's HTTP-01 challenges: a real client runs on a backend, every balancer answers, and a real
server asks whichever it likes. SCRIMP_ENGINE names the proxy of the
first balancer; the second's is nginx."""

import concurrent.futures
import http.client
import json
import os
import re
import subprocess
import unittest

from harness.acme import Pebble, certbot, dehydrated, names_of
from harness.caddy import Caddy
from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.dns_server import DnsServer
from harness.nginx import Nginx
from harness.node import scrimplb
from harness.wait import wait_until

PATH = "/.well-known/acme-challenge/"
TOKEN = "-Zx4" + "t" * 39  # The first character looks like an option's.
ANSWER = TOKEN + "." + "k" * 43
DENIED = "127.0.0.9"
NAMES = ["plain.scrimp.test", "shop.scrimp.test", "www.shop.scrimp.test"]


class Acme(ClusterCase):
    def setUp(self):
        super().setUp()
        cluster = self.cluster
        elsewhere = os.path.join(cluster.directory, "second")
        os.makedirs(elsewhere)
        self.second = Nginx(elsewhere, workers=1)
        self.second.start()
        self.addCleanup(self.second.stop)
        self.other = cluster.make_balancer("second", self.second)
        cluster.start_balancer()
        self.other.start()
        self.addCleanup(self.other.stop)
        # Both proxies share this machine, so the second cannot open the application's port. It
        # must have its first configuration before the backend joins.
        wait_until(lambda: all(self.get(port, "shop.scrimp.test", path="/")[0] == 301
                               for port in self.ports), 20, "both answer")
        # An application that has port 80 to itself, and a client of its own perhaps.
        self.backend = cluster.add_backend("b1", "plain", ["plain.scrimp.test"])
        (plain,) = self.backend.node.config["backend-config"]["applications"]
        plain["listen-port"] = str(cluster.nginx.http_port)
        self.backend.node.config["backend-config"]["applications"].append(
            {**plain, "name": "closed", "domains": ["closed.scrimp.test"], "deny": [f"{DENIED}/32"]})
        self.backend.start()
        for node in (self.backend.node, cluster.balancer, self.other):
            cluster.wait_members(["b1", "balancer", "second"], node)
        wait_until(lambda: "b1" in self.get(self.ports[0], "plain.scrimp.test", path="/")[1], 20,
                   "the application answers")
        cluster.nginx.wait_for_old_workers(20)

    @property
    def ports(self):
        return self.cluster.nginx.http_port, self.second.http_port

    def get(self, port, host, token="unknown", path=PATH, source=""):
        """Status and body of a challenge's place, or another; 0 if nobody answers."""
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=5,
                                                source_address=(source, 0))
        try:
            connection.request("GET", path + (token if path == PATH else ""), headers={"Host": host})
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except OSError:
            return 0, ""
        finally:
            connection.close()

    def ask(self, *words):
        return scrimplb("challenge", *words[:1], "--config-file", self.backend.node.config_path,
                        "--", *words[1:])

    def test_every_balancer_answers_and_real_clients_get_their_certificates(self):
        said = self.ask("add", TOKEN, ANSWER)
        self.assertEqual((said.returncode, said.stdout), (0, "held by balancer, second\n"),
                         said.stderr)
        for port in self.ports:
            for host in NAMES:
                self.assertEqual(self.get(port, host, TOKEN), (200, ANSWER))
        # What is not ours goes on: to the application that has the port, or to HTTPS.
        self.assertIn("b1", self.get(self.ports[0], "plain.scrimp.test")[1])
        self.assertEqual(self.get(self.ports[0], "shop.scrimp.test")[0], 301)
        self.assertNotEqual(self.ask("add", TOKEN, ANSWER + "\n").returncode, 0)
        # By no way does it reach an application that is closed to who asks.
        self.assertEqual(self.get(self.ports[0], "closed.scrimp.test", source=DENIED)[0], 403)
        self.assertIn("b1", self.get(self.ports[0], "closed.scrimp.test", path="/")[1])
        with concurrent.futures.ThreadPoolExecutor(40) as crowd:
            asked = crowd.map(lambda _: self.get(self.ports[0], "shop.scrimp.test", TOKEN), range(40))
            self.assertEqual(set(asked), {(200, ANSWER)})

        # A balancer that restarts hears of it again.
        self.other.stop()
        self.other.start()
        wait_until(lambda: self.get(self.ports[1], "x.test", TOKEN) == (200, ANSWER), 20,
                   "the restarted one answers too")
        self.assertEqual(self.ask("remove", TOKEN).returncode, 0)
        for port in self.ports:
            wait_until(lambda port=port: self.get(port, "x.test", TOKEN)[0] == 301, 5,
                       "it is over")

        names = self.enterContext(
            DnsServer(self.cluster.addresses.take(), self.cluster.directory))
        names.start(*(f"host-record={name},127.0.0.1" for name in NAMES))
        # dehydrated starts some fifty programs for each name.
        for client, port, wanted in ((certbot, self.ports[1], NAMES),
                                     (dehydrated, self.ports[0], NAMES[1:2])):
            with Pebble(self.cluster.directory, self.cluster.nginx.chain, self.cluster.nginx.key,
                        port, names.name) as pebble:
                chain = client(pebble, self.backend.node.config_path, *wanted)
                self.assertEqual(names_of(chain), wanted)

    def test_a_balancer_that_takes_none_is_named(self):
        third = self.cluster.make_balancer("third", generator="dummy", challenges=["b2*"])
        for key in ("check-command", "reload-command", "generator-target",
                    *self.cluster.nginx.settings()):
            del third.config["load-balancer-config"][key]
        third.start()
        self.addCleanup(third.stop)
        self.cluster.wait_members(["b1", "balancer", "second", "third"], self.backend.node)
        said = self.ask("add", TOKEN, ANSWER)
        self.assertEqual(said.returncode, 1)
        self.assertIn("held by balancer, second; third refuses challenges", said.stderr)


class AutomaticHttps(ClusterCase):
    """Caddy is its own client: nobody runs one, and no balancer is asked."""

    def make_cluster(self):
        return Cluster(engine=Caddy)

    def issuer(self, domain):
        """Of the certificate that the proxy shows for a name; empty if it rejects the handshake."""
        said = subprocess.run(
            ["openssl", "s_client", "-connect", f"127.0.0.1:{self.cluster.nginx.https_port}",
             "-servername", domain], input="", capture_output=True, text=True, check=False).stdout
        return "".join(re.findall("^issuer=(.*)$", said, re.M))

    def test_caddy_gets_what_a_routed_domain_lacks_and_nothing_for_other_names(self):
        cluster = self.cluster
        names = self.enterContext(DnsServer(cluster.addresses.take(), cluster.directory))
        names.start("address=/test/127.0.0.1")
        pebble = self.enterContext(Pebble(cluster.directory, cluster.nginx.chain, cluster.nginx.key,
                                          cluster.nginx.http_port, names.name))
        cluster.balancer = cluster.make_balancer(**{"automatic-https": {
            "directory": pebble.url, "ca-location": cluster.nginx.chain}})
        cluster.start_balancer()
        cluster.wait_routed(
            cluster.add_backend("one", domains=[WEB, "*.wild.test", "shop.test"]).start())
        wait_until(lambda: "Pebble" in self.issuer("shop.test"), 20, "shop.test has a certificate")
        self.assertNotIn("Pebble", self.issuer(WEB))  # It has the fallback's.
        self.assertEqual(self.issuer("stranger.test"), "")
        self.assertTrue(cluster.is_answered_by(WEB, ["one"]))
        self.assertEqual(pebble.log().count("Issued certificate"), 1)
        status = ("status", "--format", "json", "--config-file", cluster.balancer.config_path)
        wait_until(lambda: any(each["domains"] == ["shop.test"] for each in
                               json.loads(scrimplb(*status).stdout)["certificates"]), 60,
                   "status has the certificate that Caddy presents")


if __name__ == "__main__":
    unittest.main()
