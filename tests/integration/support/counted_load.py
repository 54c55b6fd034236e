"""Events that are sent while something is done to a server or a cluster, and the proof that each has counted once."""
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import threading
import unittest
import urllib.request
from collections.abc import Iterator
from typing import Any

from waiting import wait_until

KEY = "choose-a-long-one"  # as on the pages


def call(url: str, body: Any = None, **headers: str) -> Any:
    """None: no answer, or a refusal."""
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(),
                                     {"x-api-key": KEY, "content-type": "application/json"} | {name.replace("_", "-"): value for name, value in headers.items()})
    with contextlib.suppress(OSError, http.client.HTTPException), urllib.request.urlopen(request, timeout=30) as answer:
        return json.load(answer)
    return None


class Load:
    """All events fall into one window. An event too few, or too many, changes when it closes and what its sum is."""

    def __init__(self, test: unittest.TestCase, url: str, name: str, window: int = 20_000, batch: int = 1) -> None:
        self.test, self.url, self.window, self.batch = test, f"{url}/api/v1/pipelines/{name}/events-batch", window, batch
        self.numbers, self.acknowledged = itertools.count(1), list[int]()

        def is_deployed() -> bool:
            """A change of leader may leave open whether it was written."""
            listed = call(f"{url}/api/v1/pipelines")
            if listed and name not in [each["name"] for each in listed["pipelines"]]:
                return bool(call(f"{url}/api/v1/pipelines", {"name": name, "source": f"stream Total = T .window({window}) .aggregate(sum: sum(v)) .emit(sum: sum)"}))
            return bool(listed)

        wait_until(is_deployed, f"the deployment of {name}", 300)

    def send(self, values: list[int], key: str) -> Any:
        """As a careful client: what is not acknowledged is sent again under its key."""
        batch = {"events": [{"event_type": "T", "fields": {"v": v}} for v in values]}
        return wait_until(lambda: call(self.url, batch, idempotency_key=key), f"{self.url} to accept events", 300, interval=0.1)

    def add(self, requests: int) -> None:
        for number in itertools.islice(self.numbers, requests):
            self.send([number] * self.batch, str(number))
            self.acknowledged.append(number)

    @contextlib.contextmanager
    def running(self, senders: int = 1, pause: float = 0.1) -> Iterator[None]:
        ends = threading.Event()

        def keep_sending() -> None:
            while not ends.wait(pause):
                self.add(1)

        with concurrent.futures.ThreadPoolExecutor(senders) as pool:
            sending = [pool.submit(keep_sending) for _ in range(senders)]
            try:
                self.wait_for_more()
                yield
                self.wait_for_more()
            finally:
                ends.set()
            for each in sending:
                each.result()

    def wait_for_more(self, requests: int = 10) -> None:
        wanted = len(self.acknowledged) + requests
        wait_until(lambda: len(self.acknowledged) >= wanted, "acknowledged events", 300, progress=lambda: len(self.acknowledged))

    def check(self) -> None:
        """Fills the window up with zeros."""
        missing = self.window - len(self.acknowledged) * self.batch
        self.test.assertGreater(missing, 0, "the window is too small for this test")
        for done in range(1, missing, 5000):
            self.test.assertEqual(self.send([0] * min(5000, missing - done), f"zeros-{done}")["output_events"], [])
        self.test.assertEqual([row["sum"] for row in self.send([0], "last")["output_events"]], [sum(self.acknowledged) * self.batch])
