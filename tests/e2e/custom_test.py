"""A proxy of the operator's own, with a template, a check and a reload command of theirs: the generator
`custom` behind an HAProxy that it knows nothing of.
"""

import os
import re
import unittest

from harness.case import WEB, ClusterCase
from harness.cluster import Cluster
from harness.haproxy import HAPROXY, Haproxy
from harness.node import scrimplb
from harness.proxy import read
from harness.wait import wait_until

TEMPLATE = """\
# {{generation}}
frontend mine
    mode http
    timeout client 10s
    bind 127.0.0.1:{{https_port}} ssl crt {{tls_chain}}
{{#applications}}
    use_backend {{name}} if { req.hdr(host),field(1,:),lower{{#domains}} {{domain}}{{/domains}} }
{{/applications}}
{{#applications}}

backend {{name}}
    mode http
    timeout connect 5s
    timeout server 10s
{{#sticky_cookie}}
    cokie {{.}} insert
{{/sticky_cookie}}
{{#upstreams}}
    server {{member}} {{endpoint}} weight {{weight}}
{{/upstreams}}
{{/applications}}
"""
"""Its author never tried a sticky cookie: an application that asks for one is not understood."""


class Own(Haproxy):
    generator = "custom"

    def __init__(self, directory, workers):
        super().__init__(directory, workers)
        self.template = os.path.join(self.prefix, "own.mustache")
        self.write_template(TEMPLATE)

    def write_template(self, text):
        with open(self.template, "w", encoding="utf-8") as file:
            file.write(text)

    def settings(self):
        return {"template": self.template}

    def check_command(self):
        return [HAPROXY, "-c", "-f", self.main, "-f", "{candidate}"]

    def routes(self):
        routes = {}
        for name, body in re.findall(r"^backend (\S+)\n((?:(?:    .*)?\n)*)", self.text(), re.M):
            routes[name] = sorted(re.findall(r"^    server \S+ (\S+)", body, re.M))
        return routes


class Custom(ClusterCase):
    def make_cluster(self):
        return Cluster(engine=Own)

    def test_joins_and_leaves_reach_the_file_and_what_the_check_refuses_does_not(self):
        own = self.cluster.nginx
        one, two = self.start("one", "two")
        self.assertEqual(own.routes(), {"web": sorted([one.upstream, two.upstream])})
        self.assertEqual(two.stop(), 0)
        self.cluster.wait_out(two)
        wait_until(lambda: self.cluster.is_answered_by(WEB, {"one"}), 10, "the rest answers")

        bad = self.cluster.add_backend("bad", "bad")
        bad.node.config["backend-config"]["applications"][0]["sticky-cookie"] = "me"
        bad.start()
        self.cluster.balancer.wait_log("rollout rejected", "left out application 'bad'",
                                       "[ALERT]", seconds=20)
        self.assertNotIn("cokie", own.text())

        three = self.cluster.add_backend("three").start()
        self.cluster.wait_routed(three)
        self.assertEqual(own.routes(), {"web": sorted([one.upstream, three.upstream])})
        wait_until(lambda: self.cluster.is_answered_by(WEB, {"three"}), 10, "the new one answers")
        self.assert_nginx_whole()
        self.assertEqual(read(own.target).count("# "), 1)

    def test_a_mistake_in_the_template_is_found_when_the_configuration_is_read(self):
        own, balancer = self.cluster.nginx, self.cluster.balancer
        own.write_template(TEMPLATE.replace("{{weight}}", "{{wieght}}"))
        balancer.write_config()
        said = scrimplb("validate", balancer.config_path)
        self.assertNotEqual(said.returncode, 0)
        self.assertIn("template: there is no 'wieght' (did you mean 'weight'?)",
                      said.stdout + said.stderr)


if __name__ == "__main__":
    unittest.main()
