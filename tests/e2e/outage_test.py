"""`notify` reports a dead balancer: on backends if it was the last one, else on a balancer."""

import json

from harness.fleet import PATIENCE, VISITOR, FleetCase, Host, Json
from harness.process import run
from harness.receiver import Receiver
from harness.wait import holds_for, wait_until

QUIET_SECONDS = 8
"""Longer than any other backend of these tests would wait before it sends."""


class OutageCase(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.receiver = self.enterContext(Receiver())

    def notifying(self, delay: str | None = "2s") -> Json:
        return {"notify": f"{self.receiver.url}/hook", **({"notify-delay": delay} if delay else {})}

    def alerts(self) -> list[tuple[str, str]]:
        return [(alert["code"], alert["state"]) for request in self.receiver.requests
                for alert in json.loads(request.body)["alerts"]]

    def assert_no_further_message(self, seconds: float = QUIET_SECONDS) -> None:
        count = len(self.receiver.requests)
        holds_for(lambda: len(self.receiver.requests) == count, seconds, "no further message")

    @staticmethod
    def wait_sent(backend: Host) -> None:
        backend.node.wait_log("notify: sent", seconds=PATIENCE)


class Short(OutageCase):
    def test_backends_send_one_message_each_way(self) -> None:
        balancer = self.balancer()
        self.backend("b1")
        backends = [self.backend(name, config=self.notifying()) for name in ("b2", "b3")]
        self.wait_together()
        balancer.stop()
        self.receiver.wait_messages(1)
        body = json.loads(self.receiver.requests[0].body)
        self.assertEqual(sorted(body),
                         ["alerts", "allowed_mentions", "balancer", "content", "text"])
        self.assertIn("lb1", body["text"])
        sender = next(each for each in backends if each.name == body["balancer"])
        self.wait_sent(sender)
        self.assert_no_further_message(QUIET_SECONDS / 2)
        sender.stop()
        balancer.start()
        self.receiver.wait_messages(2)
        sender.start()
        self.assert_no_further_message()
        self.assertEqual(self.alerts(), [("no-balancer", "down"), ("no-balancer", "up")])

    def test_a_backend_that_boots_during_the_outage_reports_it_once(self) -> None:
        balancer = self.balancer()
        backend = self.backend("b1", config=self.notifying())
        self.backend("stranger", seeds="other.json", config=self.notifying())
        balancer.wait_answered_by(backend)
        backend.stop()
        balancer.crash()
        backend.start()
        self.wait_sent(backend)
        backend.stop()
        backend.start()
        self.assert_no_further_message(QUIET_SECONDS / 2)
        balancer.start()
        self.receiver.wait_messages(2)
        self.assertEqual(self.alerts(), [("no-balancer", "down"), ("no-balancer", "up")])

    def test_the_living_balancer_reports_the_other(self) -> None:
        self.balancer(config=self.notifying())
        second = self.balancer("lb2")
        self.backend("b1", config=self.notifying())
        self.wait_together()
        second.stop()
        self.receiver.wait_messages(1)
        second.start()
        self.receiver.wait_messages(2)
        self.assertEqual(self.alerts(), [("machine-offline", "down"), ("machine-offline", "up")])


class Long(OutageCase):
    def test_a_lost_connection_is_not_blamed_on_the_balancer(self) -> None:
        balancer = self.balancer()
        backend = self.backend("b1", config=self.notifying("20s"))
        self.wait_together()
        run("nft", "table ip line { chain out { type filter hook output priority 0; "
                   f"ip daddr {{ {balancer.address}, {VISITOR} }} drop; }}; }}")
        backend.node.wait_log("notify: ", "will be sent again", seconds=PATIENCE)
        self.assert_no_further_message(25)
        run("nft", "delete table ip line")
        self.receiver.wait_messages(1)
        self.assertEqual(self.alerts(), [("no-balancer", "up")])
        self.assertIn(b"its own network connection", self.receiver.requests[0].body)

    def test_the_default_delay_outlasts_a_slow_reboot(self) -> None:
        balancer = self.balancer()
        self.backend("b1", config=self.notifying(None))
        self.wait_together()
        balancer.crash()
        self.assert_no_further_message(180)
        wait_until(lambda: self.receiver.requests, 180 + PATIENCE, "a message")
        self.assertEqual(self.alerts(), [("no-balancer", "down")])
