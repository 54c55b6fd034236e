"""500 rows go to a web server while the program is killed six times: none is missing, and only those on their way come twice.

usage: receipts_test.py PROGRAM
"""
import collections
import json
import sys
import threading
import urllib.request
from collections.abc import Callable

from api import Api
from connectors import Run
from program import Program, main
from receiver import Receiver, ReceiverConnection
from waiting import wait_until

from server import free_port

COUNT = 500
KILLED_AT = (1, 70, 71, 200, 333, 499)
WAYS = {"rows": ".emit(v: v) .to(Hook)", "alerts": '.alert(to: Hook, message: "number {v}")'}


class Holding(Receiver):
    """Leaves the request of certain numbers without an answer, once each."""

    def __init__(self, held: tuple[int, ...]) -> None:
        super().__init__()
        self.RequestHandlerClass = HoldingConnection
        self.held, self.holds = set(held), threading.Semaphore(0)


class HoldingConnection(ReceiverConnection):
    server: Holding
    disable_nagle_algorithm = True

    def send_response(self, code: int, message: str | None = None) -> None:
        number = number_in(self.server.requests[-1][1])
        if number in self.server.held:
            self.server.held.remove(number)
            self.server.holds.release()
            self.rfile.read(1)  # until the program is gone
        super().send_response(code, message)


def number_in(body: str) -> int:
    row = json.loads(body)
    return int(row["v"] if "v" in row else row["text"].split()[-1])


class Receipts(Program):
    def hook(self) -> tuple[Holding, str]:
        receiver = Holding(KILLED_AT)
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        return receiver, f'connector Hook = http(url: "http://127.0.0.1:{receiver.server_port}/")\n'

    def check(self, name: str, receiver: Holding, kill_and_start: Callable[[], None]) -> None:
        for _ in KILLED_AT:
            self.assertTrue(receiver.holds.acquire(timeout=60))
            kill_and_start()
        wait_until(lambda: [number_in(body) for _, body, _ in receiver.requests[-2:]] == [COUNT - 1] * 2, "the last one has come again")
        numbers = [number_in(body) for _, body, _ in receiver.requests]
        print(f"{name}: {len(KILLED_AT)} kills, {COUNT - len(set(numbers))} of {COUNT} missing, {len(numbers) - len(set(numbers))} repetitions", file=sys.stderr)
        self.assertEqual(numbers, sorted([*range(COUNT), *KILLED_AT]))
        keys = collections.defaultdict(set)
        for _, body, headers in receiver.requests:
            keys[body].add(headers["Idempotency-Key"])
        self.assertEqual({len(each) for each in keys.values()}, {1})

    def on_server(self, way: str, interval: str) -> None:
        def kill_and_start() -> None:
            # The answer comes at the end of a step, in which the program has asked its sink.
            api.inject("rules", "Other")
            api.kill()
            api.start()

        receiver, connector = self.hook()
        api = Api(self, "--state-dir", f"state-{way}-{interval}", "--checkpoint-interval", interval)
        api.deploy(f"{connector}stream Out = T {WAYS[way]}\n")
        for begin in range(0, COUNT, 50):
            events = [{"event_type": "T", "fields": {"v": v}} for v in range(begin, begin + 50)]
            self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).status, 200)
        self.check(f"server, {way}, checkpoints every {interval}", receiver, kill_and_start)
        api.stop()

    def in_run(self, way: str) -> None:
        def post(events: list[dict[str, object]]) -> None:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/events", json.dumps(events).encode(), timeout=60) as answer:
                self.assertEqual(answer.status, 200)

        def start() -> None:
            self.path("said", "")
            runs.append(Run(self, "--state-dir", f"state-{way}", "--checkpoint-interval", "1h"))
            wait_until(lambda: "listening for events at" in runs[-1].said(), "it listens")

        def kill_and_start() -> None:
            # An event is confirmed before its step ends, so it takes two for a whole step.
            for _ in range(2):
                post([{"event_type": "Other"}])
            runs[-1].kill()
            start()

        receiver, connector = self.hook()
        port = free_port()
        runs: list[Run] = []
        self.path("rules.vpl", f"{connector}connector In = http(port: {port})\nstream Out = T.from(In) {WAYS[way]}\n")
        start()
        post([{"v": v} for v in range(COUNT)])
        self.check(f"run, {way}", receiver, kill_and_start)
        self.assertEqual(runs[-1].stop(), 0, runs[-1].said())

    def test_a_server(self) -> None:
        for way in WAYS:
            self.on_server(way, "1h")
        # Checkpoints hold the alerts that are left.
        self.on_server("alerts", "10ms")

    def test_a_run(self) -> None:
        for way in WAYS:
            self.in_run(way)


if __name__ == "__main__":
    main()
