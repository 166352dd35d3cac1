"""The receiver of `notify` messages in the tests of a fleet."""

import json
import threading

from .fleet import PATIENCE, VISITOR
from .http_service import HttpService, Reply, Request
from .wait import wait_until


class Receiver(HttpService):
    """A webhook on the test's own address. It answers only while `is_awake` is set."""

    def __init__(self) -> None:
        super().__init__(VISITOR)
        self.is_awake = threading.Event()
        self.is_awake.set()

    def answer(self, request: Request) -> Reply:
        self.is_awake.wait()
        return Reply(200)

    def stop(self) -> None:
        self.is_awake.set()
        super().stop()

    def wait_messages(self, count: int) -> None:
        wait_until(lambda: len(self.requests) >= count, PATIENCE, f"{count} messages")

    def states(self) -> list[list[str]]:
        return [[alert["state"] for alert in json.loads(request.body)["alerts"]]
                for request in self.requests]
