"""Producers that send to workers, and the counters that show which node has served them."""
import concurrent.futures
import contextlib
import re
import threading
import urllib.request
from collections.abc import Callable, Iterator, Sequence

from api import Answer
from clusters import Member
from waiting import wait_until

KEY = "key-of-the-data-path"
ECHO = "stream Echo = T .emit(v: v)"
# A row shows that two consecutive events of a producer were processed once each, and in order.
STEPS = "stream Steps = T .partition_by(producer) .window(2) .aggregate(a: first(v), b: last(v)) .emit(a: a, b: b)"


def is_direct(worker: Member) -> bool:
    return bool(worker.call("GET", "/health").json["direct_ingestion"])


def served(node: Member, route: str = "/events") -> int:
    """The number of requests that the node has answered itself, on the routes that contain `route`."""
    request = urllib.request.Request(f"{node.url}/metrics", headers={"x-api-key": node.key})
    with urllib.request.urlopen(request, timeout=node.patience, context=node.tls) as response:
        return sum(map(int, re.findall(rf'^varpulis_http_requests_total{{.*route="[^"]*{route}.* (\d+)$', response.read().decode(), re.MULTILINE)))


def send(node: Member, count: int = 1, pipeline: str = "rules", **headers: str) -> Answer:
    return node.post("events-batch", {"events": [{"event_type": "T", "v": v} for v in range(count)]}, pipeline, **headers)


def await_route(worker: Member, **headers: str) -> None:
    """Waits until the worker's snapshot has the key and the pipeline. Sends no events."""
    def is_served() -> bool:
        before = served(worker)
        return send(worker, 0, "rules", **headers).status == 200 and served(worker) > before

    wait_until(is_served, f"the snapshot of {worker.name}")


@contextlib.contextmanager
def producers(nodes: Sequence[Member], sent: dict[str, int]) -> Iterator[Callable[[], None]]:
    """Sends events for STEPS to each node without retries, and counts them in `sent`. Yields a wait for progress."""
    stop = threading.Event()

    def produce(node: Member) -> None:
        while not stop.wait(0.005):
            v = sent[node.name]
            answer = node.post("events", {"event_type": "T", "producer": node.name, "v": v})
            node.test.assertEqual(answer.status, 200, answer)
            if not answer.json.get("repeated"):
                node.test.assertEqual([(row["a"], row["b"]) for row in answer.json["output_events"]], [(v - 1, v)] * (v % 2))
            sent[node.name] += 1

    def progress() -> None:
        goals = {node.name: sent[node.name] + 20 for node in nodes}
        wait_until(lambda: any(each.done() for each in running) or all(sent[name] >= goal for name, goal in goals.items()), "more events")
        for each in running:
            if each.done():
                each.result()

    for node in nodes:
        sent.setdefault(node.name, 0)
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        running = [pool.submit(produce, node) for node in nodes]
        try:
            progress()
            yield progress
            progress()
        finally:
            stop.set()
    for each in running:
        each.result()
