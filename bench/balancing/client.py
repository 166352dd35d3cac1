"""Sends each request at its scheduled time, whether or not earlier ones have been answered."""

import asyncio
import contextlib
import dataclasses
import random
import re
import time

DOMAIN = "shop.scrimp.test"
TIMEOUT_SECONDS = 15
POST_EVERY = 5
LATE_SECONDS_MAX = 1


@dataclasses.dataclass(frozen=True)
class Outcome:
    sent_at: float
    seconds: float
    """Measured from the scheduled time."""
    backend: str
    """Empty if the request has failed."""
    method: str


def arrivals(chance: random.Random, rate: float, start: float, end: float) -> list[float]:
    return sorted(chance.uniform(start, end) for _ in range(round(rate * (end - start))))


async def _backend_of(address: str, method: str) -> str:
    with contextlib.suppress(OSError, EOFError):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            reader, writer = await asyncio.open_connection(address, 80)
            with contextlib.closing(writer):
                length = "Content-Length: 0\r\n" if method == "POST" else ""
                writer.write(f"{method} / HTTP/1.1\r\nHost: {DOMAIN}\r\n{length}\r\n".encode())
                head = (await reader.readuntil(b"\r\n\r\n")).decode()
        if match := re.match(r"(?is)HTTP/1.1 200.*x-backend: (\S+)", head):
            return match[1]
    return ""


async def send(address: str, schedule: list[float]) -> list[Outcome]:
    start = time.monotonic()

    async def request(number: int, due: float) -> Outcome:
        if time.monotonic() - start - due > LATE_SECONDS_MAX:
            raise RuntimeError("the client cannot keep its schedule, because the machine is busy")
        method = "GET" if number % POST_EVERY else "POST"
        backend = await _backend_of(address, method)
        return Outcome(due, time.monotonic() - start - due, backend, method)

    requests = []
    for number, due in enumerate(schedule):
        if (pause := start + due - time.monotonic()) > 0:
            await asyncio.sleep(pause)
        requests.append(asyncio.create_task(request(number, due)))
    return [await each for each in requests]
