"""docs/health.md to the letter: an application is drained, taken out and given another share, by
its backend and by a balancer. The names of the nodes are the page's."""

import re
import unittest

from harness.load import Load
from harness.pages import command_of, commands_of, files_of, section_of
from harness.site_case import BACKEND, BALANCER, DOMAIN, OTHER, SiteCase
from harness.wait import wait_until


class HealthPage(SiteCase):
    """`shop` runs on b6 and b7, and `blog` on b7 alone."""

    def setUp(self):
        super().setUp()
        self.balancer = self.start_balancer(BALANCER)

        def add_blog(configuration):
            applications = configuration["backend-config"]["applications"]
            applications.append({**applications[0], "name": "blog", "domains": ["blog.test"]})
            configuration["node-name"] = "b7"
        self.one = self.add_backend(self.balancer, BACKEND,
                                    change=lambda each: each.update({"node-name": "b6"}))
        self.add_backend(self.balancer, OTHER, change=add_blog)
        self.wait_served(self.balancer, 2)

    def routes(self):
        return self.balancer.root.run("scrimplb", "routes")

    def test_a_unit_drains_its_application_and_a_killed_node_takes_nothing_along(self):
        unit, = files_of(section_of("health.md", "Drain"), "ini")
        drop_in = self.one.file("/etc/systemd/system/shop.service.d/drain.conf")
        drop_in.parent.mkdir(parents=True)
        drop_in.write_text(unit)
        self.one.install("shop", "the new shop")
        _, restart, _ = commands_of("deployments.md", "Drain a backend")
        kill = command_of("migration.md", "systemctl kill")
        with Load(self.trusted, DOMAIN, 443, rate=50, address=BALANCER) as load:
            self.carry_out(restart, self.one)
            self.wait_answered(self.balancer, "the new shop")
            self.carry_out(kill, self.one)
            self.carry_out("systemctl start scrimplb", self.one)
            self.wait_served(self.balancer, 2)
        self.assertEqual(load.failed, [], load.summary())

    def test_an_application_goes_out_for_maintenance_and_gets_another_share(self):
        on, off, on_at_balancer, off_at_balancer = commands_of("deployments.md", "Maintenance mode")
        self.carry_out(on, self.one)
        self.wait_for("taken it out of service: new disk", self.routes)
        self.wait_served(self.balancer, 1, backends=2)
        apps = command_of("health.md", "scrimplb apps")
        self.assertIn("new disk", self.carry_out(apps, self.one))
        self.carry_out(off, self.one)
        self.wait_served(self.balancer, 2)

        printed, = re.findall(r"^maintenance of .*\n.*\n",
                              section_of("deployments.md", "Maintenance mode"), re.M)
        self.assertEqual(self.carry_out(on_at_balancer, self.balancer), printed)
        self.assertIn("slow since noon", self.routes())
        self.carry_out(off_at_balancer, self.balancer)
        self.wait_served(self.balancer, 2)

        self.carry_out(command_of("deployments.md", "scrimplb weight shop 10"), self.one)
        self.wait_for(" 10%", self.routes)
        self.carry_out(command_of("deployments.md", "scrimplb weight shop default"), self.one)
        wait_until(lambda: " 10%" not in self.routes(), 60, "it has its whole share again")


if __name__ == "__main__":
    unittest.main()
