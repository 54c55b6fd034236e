"""A program has one life: the same tests for `varpulis run`, the server and an embedding program.   usage: life_test.py PROGRAM"""
import contextlib
import http.server
import json
import os
import random
import sqlite3
import threading
import time
import unittest
from typing import TYPE_CHECKING

from changed_connectors_test import Changed, rows_of
from drivers import ByEmbedding, ByRun, ByServer, Driver, Event
from program import main
from score_test import linear_model
from sources import installed
from waiting import wait_until

from server import free_port

if TYPE_CHECKING:
    Base = Changed
else:
    Base = object  # no test by itself: it has no driver

HOUR = 3_600_000
# With VARPULIS_DOWN_SECONDS=180 the sink stays down for minutes before anything is asked of the program.
DOWN_SECONDS = float(os.environ.get("VARPULIS_DOWN_SECONDS", "0"))


def sums(version: int) -> str:
    return f"""connector Out = file(path: "out.jsonl")
stream Sums = Events .partition_by(k) .window(3) .aggregate(k: last(k), total: sum(v)) .emit(k: k, total: total, version: {version}) .to(Out)"""


def one_or_two_rows(asking: str) -> str:
    """A recovery that got other answers would give other rows under the same numbers."""
    return f"""connector Store = database(url: "sqlite:rows.db", table: "rows")
{asking}
stream First = Asked .emit(v: v, copy: 1, copies: copies) .to(Store)
stream Second = Asked .where(copies == 2) .emit(v: v, copy: 2, copies: copies) .to(Store)"""


class Fickle(http.server.BaseHTTPRequestHandler):
    """Answers 1 or 2, whatever it said before."""
    protocol_version = "HTTP/1.1"
    chance = random.Random(1)

    def do_GET(self) -> None:
        body = json.dumps({"copies": self.chance.randint(1, 2)})
        with contextlib.suppress(OSError):  # the program was killed
            self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            super().handle()


class Life(Base):
    kind: type[Driver]

    def test_results_are_the_same_through_reloads_kills_and_restarts(self) -> None:
        driver, chance = self.kind(self, 300), random.Random(7)
        version, count = 1, 0
        windows: dict[str, list[int]] = {}
        expected: list[tuple[str, int, int]] = []

        def results() -> list[tuple[str, int, int]]:
            return [(row["k"], row["total"], row["version"]) for row in rows_of(driver.file("out.jsonl"))]

        driver.start(sums(version))
        for action in ("kill", "reload", "kill", "refused", "stop", "sources", "kill", "refused", "kill", "sources", "reload", "stop") * 2:
            events: list[Event] = [(count + i, chance.choice("abc"), chance.randint(1, 99)) for i in range(chance.randint(5, 20))]
            count += len(events)
            driver.feed(events)
            for _, key, value in events:
                windows.setdefault(key, []).append(value)
                if len(windows[key]) == 3:
                    expected.append((key, sum(windows.pop(key)), version))
            if action in ("kill", "stop"):
                driver.kill() if action == "kill" else driver.stop()
                driver.start(sums(version))
                driver.post([(count, f"alone{count}", 0)])
                continue
            # The version that runs now takes all that is acknowledged.
            wait_until(lambda: len(results()) >= len(expected), "the results are there")
            if action == "refused":
                port, driver.port = driver.port, self.closed_port
                self.assertIn("in use", driver.reload(sums(99)))
                driver.port = port
                driver.post([(count, f"alone{count}", 0)])
                continue
            if action == "sources":
                driver.port = free_port()
            version += 1
            self.assertEqual(driver.reload(sums(version)), "")
            driver.post([(count, f"alone{count}", 0)])
        wait_until(lambda: len(results()) >= len(expected), "all results are there")
        driver.stop()
        self.assertEqual(results(), expected)

    def test_nothing_waits_for_a_sink_that_is_down(self) -> None:
        def large(version: int) -> str:
            return f"""connector Hook = http(url: "http://127.0.0.1:{self.closed_port}/")
stream Out = Events .emit(v: v, version: {version}, ballast: range(40000)) .to(Hook)"""

        driver = self.kind(self, 200)
        driver.start(large(1))
        if isinstance(driver, ByServer):  # the first epochs are small, and the request would wait for the sink between two
            driver.server().call("POST", "/api/v1/pipelines/rules/events-batch", {"events": [{"event_type": "Other"}] * 200})
        driver.feed([(v, "a", v) for v in range(50)])  # their rows are more than the sink holds
        wait_until(lambda: driver.says("Hook: the pipeline is blocked until the sink accepts rows"), "it says that it waits")
        wait_until(lambda: any(path.stat().st_size > 10_000_000 for path in driver.checkpoints()), "a checkpoint has the rows")
        time.sleep(DOWN_SECONDS)  # the length of the outage
        self.assertEqual(driver.reload(large(2)), "")
        if isinstance(driver, ByServer):
            saved = driver.server().call("POST", "/api/v1/pipelines/rules/checkpoint").json["checkpoint"]
            self.assertEqual(driver.server().call("POST", "/api/v1/pipelines/rules/restore", {"checkpoint": saved}).status, 200)
        driver.stop()
        self.assertTrue(driver.says("50 rows have not reached the sink Hook and are saved for delivery"))
        driver.start(large(2))
        driver.kill()
        self.closed.close()
        receiver = self.receiver(self.closed_port)
        driver.start(large(2))
        receiver.wait_for(50)
        driver.feed([(50, "a", 50)])
        self.assertEqual(self.received(receiver, 51), [(v, 1) for v in range(50)] + [(50, 2)])
        self.assertEqual(len({headers["Idempotency-Key"] for _, _, headers in receiver.requests}), 51)

    def table(self, driver: Driver) -> list[tuple[int, int, int]]:
        try:
            with contextlib.closing(sqlite3.connect(f"file:{driver.file('rows.db')}?mode=rw", uri=True, timeout=30)) as database:
                return list(database.execute("SELECT v, copy, copies FROM rows ORDER BY v, copy"))
        except sqlite3.OperationalError:  # the first row makes it
            return []

    def check_each_row_once(self, driver: Driver, count: int) -> None:
        wait_until(lambda: any(v == count - 1 for v, _, _ in self.table(driver)), "the last row is there", 30)
        driver.stop()
        rows = self.table(driver)
        copies = {v: int(of) for v, _, of in rows}
        self.assertEqual(rows, [(v, copy + 1, copies.get(v)) for v in range(count) for copy in range(copies.get(v, 1))])
        self.assertEqual(set(copies.values()), {1, 2})

    def test_a_numbered_sink_has_each_row_once_although_lookups_answer_differently_after_kills(self) -> None:
        if not installed("sqlite") or not installed("http"):
            self.skipTest("varpulis_sqlite.so or varpulis_http.so is not built")
        service = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Fickle)
        threading.Thread(target=service.serve_forever, daemon=True).start()
        self.addCleanup(service.server_close)
        self.addCleanup(service.shutdown)
        rules = one_or_two_rows(f"""connector Service = http(url: "http://127.0.0.1:{service.server_port}/")
stream Asked = Events .enrich(Service, key: v, fields: [copies], timeout: 1m)""")
        driver, chance = self.kind(self, HOUR), random.Random(3)
        for life in range(9):
            driver.start(rules)
            driver.feed([(v, "a", v) for v in range(20 * life, 20 * life + 20)])
            if life == 8:
                break
            if life % 2 == 0:
                wait_until(lambda life=life: any(v >= 20 * life for v, _, _ in self.table(driver)), "rows have left")  # type: ignore[misc]
            time.sleep(chance.random() / 20)
            driver.kill()
        self.check_each_row_once(driver, 180)

    def test_the_same_with_a_model_that_is_exchanged(self) -> None:
        if not installed("sqlite") or not installed("onnx") or self.kind is ByServer:
            self.skipTest("needs varpulis_sqlite.so, varpulis_onnx.so, and a folder for the model before the start")
        rules = one_or_two_rows('stream Asked = Events .score(model: "model.onnx", inputs: [v], outputs: [copies])')
        driver = self.kind(self, HOUR)
        for life in range(4):
            self.path("model.onnx", linear_model([[0.0]], [2.0 - life % 2]))  # type: ignore[no-untyped-call]
            driver.start(rules)
            driver.feed([(v, "a", v) for v in range(10 * life, 10 * life + 10)])
            if life < 3:
                wait_until(lambda life=life: any(v >= 10 * life for v, _, _ in self.table(driver)), "rows have left")  # type: ignore[misc]
                driver.kill()
        self.check_each_row_once(driver, 40)

    def test_a_late_event_is_named_with_its_origin_and_its_delay(self) -> None:
        driver = self.kind(self, HOUR)
        driver.start("stream Ordered = Events .watermark(out_of_order: 10s) .emit(v: v)")
        driver.post([(60, "a", 1), (55, "a", 2), (38, "a", 3)])
        wait_until(lambda: driver.says("at 2023-11-14T22:13:58Z is late, 12s behind the watermark; from {"), "it is told")
        self.assertTrue(driver.says("Ordered: Events {") and driver.says("v: 3}"))


class OfRun(Life, Changed):
    kind = ByRun


class OfServer(Life, Changed):
    kind = ByServer


class OfEmbedding(Life, Changed):
    kind = ByEmbedding

    def setUp(self) -> None:
        if not os.path.exists(os.path.join(os.path.dirname(self.program), "embedded_driver")):
            raise unittest.SkipTest("embedded_driver is built with the tests")
        super().setUp()

    def test_the_commands_read_its_folder(self) -> None:
        driver = ByEmbedding(self, HOUR)
        self.path("in.jsonl", '{"v": \n{"v": 1}\n')
        driver.start('connector Lines = file(path: "in.jsonl")\nconnector Copy = file(path: "copy.jsonl")\n'
                     "stream Read = Line.from(Lines) .emit(v: v) .to(Copy)\n" + sums(1))
        wait_until(lambda: len(rows_of(driver.file("copy.jsonl"))) == 1, "the file is read")
        driver.feed([(v, "a", v) for v in range(4)])
        before = driver.checkpoints()
        self.assertEqual(driver.ask("checkpoint"), "")
        self.assertEqual(len(driver.checkpoints() - before), 1)
        driver.kill()
        self.assertRegex(self.run_program("state", "show", "state").stdout, r"(?s)\b5 events.*Sums")
        (letter,) = self.run_program("dlq", "list", "state", "--json").stdout.splitlines()
        self.assertEqual((json.loads(letter)["kind"], json.loads(letter)["connector"]), ("unreadable", "Lines"))


if __name__ == "__main__":
    main()
