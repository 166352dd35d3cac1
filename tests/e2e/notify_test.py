"""`notify`: a person gets one message when a site goes down, and one when it is back."""

import json
import os

from harness.case import WEB
from harness.fleet import DEGRADED, PATIENCE, WELL, FleetCase
from harness.proxy import read
from harness.receiver import Receiver
from harness.wait import holds_for, wait_until

SECOND_BALANCER_SECONDS = 17
"""A little more than the second balancer waits before it sends what nobody has sent."""


class Notify(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.receiver = self.enterContext(Receiver())

    def test_a_url_gets_one_message_each_way_although_there_are_two_balancers(self):
        first, second = (self.balancer(name, notify=f"{self.receiver.url}/hook")
                         for name in ("lb1", "lb2"))
        (b1,) = self.serving(first, 1)
        second.wait_answered_by(b1)
        b1.server.stop()
        second.wait_status(DEGRADED, "0 of 1 site up")
        self.receiver.wait_messages(1)
        request = self.receiver.requests[0]
        self.assertEqual((request.method, request.path), ("POST", "/hook"))
        self.assertEqual(request.headers["Content-Type"], "application/json")
        self.assertIn(f"{WEB} is down", json.loads(request.body)["text"])
        self.assertEqual(json.loads(request.body)["alerts"][0]["code"], "app-not-listening")
        holds_for(lambda: len(self.receiver.requests) == 1, SECOND_BALANCER_SECONDS, "one message")
        b1.server.start()
        self.receiver.wait_messages(2)
        holds_for(lambda: len(self.receiver.requests) == 2, SECOND_BALANCER_SECONDS, "two messages")
        self.assertEqual(self.receiver.states(), [["down"], ["up"]])

    def test_a_command_reads_the_message_and_can_be_added_by_a_reload(self):
        messages = os.path.join(self.directory, "messages")
        balancer = self.balancer()
        (b1,) = self.serving(balancer, 1)
        balancer.configure(notify=["tee", "-a", messages])
        b1.stop()
        wait_until(lambda: read(messages), PATIENCE, "a message")
        b1.start()
        wait_until(lambda: "up again" in read(messages), PATIENCE, "another message")
        down, up = read(messages).splitlines()
        self.assertIn(f"{WEB} is down. b1 ", down)
        self.assertEqual(up, f"{WEB} is up again.")

    def test_a_receiver_that_hangs_blocks_nothing(self):
        balancer = self.balancer(notify=f"ntfy+{self.receiver.url}/secret-topic")
        (b1,) = self.serving(balancer, 1)
        self.receiver.is_awake.clear()
        b1.server.stop()
        self.receiver.wait_messages(1)
        self.assertTrue(self.receiver.requests[0].body.startswith(f"{WEB} is down".encode()))
        b1.server.start()
        balancer.wait_answered_by(b1, self.backend("b2"))
        balancer.wait_status(WELL, "1 of 1 site up")
        balancer.node.wait_log("notify: ", "will be sent again", seconds=PATIENCE)
        self.assertNotIn("secret-topic", balancer.node.log())
