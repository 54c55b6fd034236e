"""Ordered input for partitioned pipelines, and the comparison of each key's results with those of one process."""
import collections
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import random
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from api import Answer
from clusters import Cluster
from machines import Machine
from program import Program, Row
from receiver import Receiver
from waiting import wait_until

START_MS, KEYS = 1_600_000_000_000, 48
NEVER_IDLE = "config input { idle_timeout: 30d }\n"  # a slow failover must not advance time
WINDOWS = NEVER_IDLE + """
stream Sums = T .where(kind != "tick") .partition_by(k) .window(5m, align: true) .aggregate(n: count(), total: sum(v)) .emit(k: k, n: n, total: total) SINK
"""
RULES = WINDOWS + """
stream Closed = T where kind == "open" as a -> T where kind == "close" as b .partition_by(k) .within(1m) .emit(k: a.k, a: a.v, b: b.v) SINK
stream Left = T where kind == "open" as a -> NOT T where k == a.k and kind == "close" .partition_by(k) .within(1m) .emit(k: a.k, v: a.v) SINK
"""


def event(kind: str, second: float, key: Any, v: int = 1) -> Row:
    return {"event_type": "T", "timestamp": START_MS + round(1000 * second), "kind": kind, "k": key, "v": v}


def request_deployment(server: Machine, source: str, tasks: int, name: str = "rules", **options: int) -> Answer:
    return server.call("POST", "/api/v1/pipelines", {"name": name, "source": source, "partitions": tasks, "partition_mode": "independent"} | options)


def deploy_independent(server: Machine, source: str, tasks: int, name: str = "rules", **options: int) -> None:
    answer = request_deployment(server, source, tasks, name, **options)
    server.test.assertEqual(answer.status, 201, answer)
    server.test.assertEqual(server.call("GET", f"/api/v1/pipelines/{name}/scaling").json["mode"], "independent")


def processed(server: Machine, name: str = "rules") -> int | None:
    return server.call("GET", f"/api/v1/pipelines/{name}/metrics").json.get("events_processed")


def await_spread(cluster: Cluster, shares: list[int], name: str = "rules", counts_readers: bool = True) -> dict[str, str]:
    """Waits until live workers run these numbers of tasks and none is moving. Returns the worker of each task."""
    placed: dict[str, str] = {}

    def is_spread() -> bool:
        placed.clear()
        for task in cluster.status()["pipelines"]:
            is_settled = task["name"].startswith(f"{name}#") and task["status"] == "running" and "moves_to" not in task
            if is_settled and cluster.workers[task["worker_id"]].process.poll() is None:
                placed[task["name"]] = task["worker_id"]
        counted = [worker for task, worker in placed.items() if counts_readers or "#reader" not in task]
        return sorted(collections.Counter(counted).values()) == sorted(shares)

    try:
        wait_until(is_spread, f"tasks in shares of {shares}")
    except TimeoutError as error:
        raise AssertionError(f"{error}: {placed}\n{cluster.logs()}") from None
    return placed


def by_key(rows: Iterable[Row]) -> dict[tuple[Any, ...], list[Row]]:
    """Only the rows of one stream and key have a defined order."""
    groups = collections.defaultdict(list)
    for row in rows:
        groups[row["event_type"], row.get("k"), row.get("site")].append(row)
    return groups


def assert_results(test: Program, rows: Callable[[], list[Row]], expected: list[Row]) -> None:
    test.assertTrue(expected)
    with contextlib.suppress(TimeoutError):  # the difference says more
        wait_until(lambda: len(rows()) >= len(expected), "all rows", 30, progress=lambda: len(rows()))
    found, wanted = by_key(rows()), by_key(expected)
    for key in wanted | found:
        for number, (row, wanted_row) in enumerate(itertools.zip_longest(found[key], wanted[key])):
            test.assertEqual(row, wanted_row, f"row {number} of {key}")


def results_of_run(test: Program, rules: str, events: Iterable[Row]) -> list[Row]:
    lines = "".join(json.dumps(each) + "\n" for each in events)
    done = test.run_program("run", test.path("expected.vpl", rules.replace("SINK", "")), test.path("events.jsonl", lines), "--json")
    return [json.loads(line) for line in done.stdout.splitlines()]


class Sink(Receiver):
    """Deduplicates by Idempotency-Key. A result that is computed twice appears twice, and a key that two tasks share loses a row."""

    def __init__(self, test: Program) -> None:
        super().__init__()
        self.by_id: dict[str, Row] = {}
        self.parsed = 0
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def attach(self, rules: str) -> str:
        return f'connector Hook = http(url: "http://127.0.0.1:{self.server_address[1]}/")\n' + rules.replace("SINK", ".to(Hook)")

    def rows(self) -> list[Row]:
        for _, body, headers in self.requests[self.parsed:]:
            self.parsed += 1
            if len(body.encode()) == int(headers["Content-Length"]):  # otherwise the sender was killed
                self.by_id.setdefault(headers["Idempotency-Key"], json.loads(body))
        return list(self.by_id.values())


class Producer:
    """Sends each attempt to the next node, and repeats a request with its key until it is acknowledged."""

    def __init__(self, nodes: Iterable[Machine], pipeline: str = "rules") -> None:
        self.nodes, self.pipeline, self.numbers = itertools.cycle(list(nodes)), pipeline, itertools.count()

    def send(self, events: Sequence[Row], key: str = "") -> Row:
        key, response = key or f"request {next(self.numbers)}", {}

        def is_acknowledged() -> bool:
            node = next(self.nodes)
            with contextlib.suppress(OSError, http.client.HTTPException):
                answer = node.post("events-batch", {"events": events}, self.pipeline, Idempotency_Key=key)
                node.test.assertIn(answer.status, (200, 421, 502, 503), answer)
                response.update(answer.json)
                return answer.status == 200
            return False

        try:
            wait_until(is_acknowledged, key)
        except TimeoutError:
            raise AssertionError(f"{key} was not acknowledged: {response}") from None
        assert response["accepted"] == len(events), response
        return response


class KeyedLoad:
    """Seeded events for RULES, one second apart."""

    def __init__(self, publish: Callable[[list[Row]], object]) -> None:
        self.publish, self.random = publish, random.Random(1)
        self.events: list[Row] = []
        self.sending: concurrent.futures.Future[None] = concurrent.futures.Future()

    def add(self, count: int) -> None:
        first = len(self.events)
        batch = [event(self.random.choice(("open", "close")), n, self.random.randrange(KEYS), n) for n in range(first, first + count)]
        self.publish(batch)
        self.events += batch

    def finish(self, keys: int = 1) -> None:
        """Passes all deadlines. A partitioned source needs a key in each partition."""
        batch = [event("tick", len(self.events) + 600, key) for key in range(keys)]
        self.publish(batch)
        self.events += batch

    def await_progress(self) -> None:
        goal = len(self.events) + 60
        wait_until(lambda: len(self.events) >= goal or self.sending.done(), "more events", 90, progress=lambda: len(self.events))
        if self.sending.done():
            self.sending.result()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()

        def send() -> None:
            while not stop.wait(0.05):
                self.add(self.random.choice((1, 3, 30)))

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            self.sending = pool.submit(send)
            try:
                self.await_progress()
                yield
                self.await_progress()
            finally:
                stop.set()
        self.sending.result()
