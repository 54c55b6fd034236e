"""Throughput and CPU time of a three-member cluster beside a single server, and of a pipeline with 1 to 8 tasks.

usage: ./dev bench cluster
"""
import collections
import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import os
import pathlib
import random
import ssl
import statistics
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from clusters import Member
from machine_test import TOKEN, Host
from program import Program, main
from waiting import wait_until

KEY = "key-of-the-benchmark"
BATCH, BATCHES, CLIENTS, USERS, ROUNDS = 1000, 1600, 16, 1000, 3
RULES = "stream Totals = Payment .partition_by(user) .window(100) .aggregate(total: sum(amount)) .emit(user: user, total: total)"


@dataclasses.dataclass
class Measurement:
    events_per_second: float
    ns_per_event: dict[int, float]  # CPU time by process

    @property
    def total(self) -> float:
        return sum(self.ns_per_event.values())


def process_tree(pid: int) -> Iterator[int]:
    yield pid
    for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError):  # the thread has ended
            for child in children.read_text().split():
                yield from process_tree(int(child))


def cpu_seconds(pid: int) -> float:
    """Includes finished children, which write checkpoints."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def role(pid: int) -> str:
    program, command, *_ = pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0")
    return command if command in ("server", "coordinator", "cluster") else pathlib.Path(program).name


def connect(url: str) -> contextlib.closing[http.client.HTTPConnection]:
    address = urllib.parse.urlsplit(url)
    if address.scheme == "http":
        return contextlib.closing(http.client.HTTPConnection(address.netloc, timeout=120))
    # The nodes are children of this process, and have their own certificate authority.
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return contextlib.closing(http.client.HTTPSConnection(address.netloc, timeout=120, context=context))


def request(connection: http.client.HTTPConnection, method: str, url: str, body: bytes | None) -> Any:
    connection.request(method, urllib.parse.urlsplit(url).path, body, {"x-api-key": KEY, "Content-Type": "application/json"})
    response = connection.getresponse()
    text = response.read()
    if response.status >= 300:
        raise RuntimeError(f"{method} {url} returned {response.status}: {text[:500]!r}")
    return json.loads(text)


def call(method: str, url: str, body: object = None) -> Any:
    with connect(url) as connection:
        return request(connection, method, url, None if body is None else json.dumps(body).encode())


def send(url: str, batch: bytes, count: int) -> int:
    """Returns the number of results."""
    def client(_: int) -> int:
        with connect(url) as connection:
            return sum(len(request(connection, "POST", url, batch)["output_events"]) for _ in range(count // CLIENTS))

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        return sum(pool.map(client, range(CLIENTS)))


class Benchmark(Program):
    def start_cluster(self) -> list[Host]:
        first, *others = hosts = [Host(self, name) for name in ("a", "b", "c")]
        token = first.launch("init", *first.options, "--api-key", KEY).await_saying(TOKEN)
        for each in others:
            each.launch("join", token, *each.options).await_saying(r" runs coordinator \d")

        def is_replicated() -> bool:
            with contextlib.suppress(OSError, RuntimeError):  # the leader can change while members join
                status = call("GET", f"http://127.0.0.1:{first.port}/api/v1/cluster/status")
                return len(status["workers"]) == 3 and status["jetstream"].get("replicas_in_sync") == 3
            return False

        wait_until(is_replicated, "three replicas of the journal", 180)
        return hosts

    def measure(self, server: str, processes: list[int], tasks: int) -> Measurement:
        generator = random.Random(1)
        batch = json.dumps({"events": [{"event_type": "Payment", "fields": {"user": f"user-{i % USERS}", "amount": generator.randrange(1000)}}
                                       for i in range(BATCH)]}).encode()
        pipeline = f"{server}/api/v1/pipelines/rules"
        call("POST", f"{server}/api/v1/pipelines", {"name": "rules", "source": RULES, "partitions": tasks})
        wait_until(lambda: call("GET", pipeline)["status"] == "running", "the pipeline")
        url = call("GET", pipeline).get("ingest_url", f"{pipeline}/events") + "-batch"
        time.sleep(3)  # a few heartbeats, so that all workers know the placements
        send(url, batch, 400)
        before, start = {pid: cpu_seconds(pid) for pid in processes}, time.monotonic()
        results = send(url, batch, BATCHES)
        seconds, events = time.monotonic() - start, BATCH * BATCHES
        measurement = Measurement(events / seconds, {pid: (cpu_seconds(pid) - before[pid]) * 1e9 / events for pid in processes})
        self.assertEqual(results, events // 100)
        call("DELETE", pipeline)
        return measurement

    def test_measure(self) -> None:
        single = Member(self, "single", "server", key=KEY)  # with a state directory, a server syncs before every response
        hosts = self.start_cluster()
        members = [pid for host in hosts for pid in process_tree(host.process.pid)]
        runs: dict[str, list[Measurement]] = collections.defaultdict(list)
        for _ in range(ROUNDS):
            runs["single server"].append(self.measure(single.url, [single.process.pid], 1))
            for tasks in (1, 2, 4, 8):
                runs[f"cluster, `--partitions {tasks}`"].append(self.measure(f"http://127.0.0.1:{hosts[0].port}", members, tasks))
        report(runs)


def report(runs: dict[str, list[Measurement]]) -> None:
    print("| Setup | Events/s | Relative | CPU per event | Workers | JetStream | Coordinators | Busiest process |\n" + "|---" * 8 + "|")
    baseline = statistics.median(each.events_per_second for each in runs["single server"])
    for name, rounds in runs.items():
        rate = statistics.median(each.events_per_second for each in rounds)
        median = sorted(rounds, key=lambda each: each.total)[len(rounds) // 2]
        roles = [sum(ns for pid, ns in median.ns_per_event.items() if role(pid) == each) for each in ("server", "nats-server", "coordinator")]
        times = " | ".join(f"{ns:,.0f} ns" for ns in (median.total, *roles))
        print(f"| {name} | {round(rate, -3):,.0f} | {rate / baseline:.2f} | {times} | {max(median.ns_per_event.values()) / median.total:.0%} |")


if __name__ == "__main__":
    main()
