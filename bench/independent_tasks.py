#!/usr/bin/env python3
"""CPU time, journal bytes and memory of independent tasks on four workers, beside an unpartitioned pipeline.

usage: bench/independent_tasks.py [--program build/release/varpulis] [--parts http kafka leader memory] [--tasks 1 4 16]
                                  [--batches 100 5000 50000] [--seconds 3] [--rates 1000 10000 100000] [--events 500000] [--keys 400000]

Journals are replicated to one JetStream server. Their size is what that process writes, including its acknowledgments.
Needs Linux, and the nats-server and Kafka that `./dev test` installs."""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import os
import pathlib
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from live_server import KEY, Connection, processor_seconds, request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "integration"))
from clusters import Cluster  # type: ignore[import-not-found, unused-ignore]
from kafka_broker import KafkaBroker, KafkaClient  # type: ignore[import-not-found, unused-ignore]
from program import Program  # type: ignore[import-not-found, unused-ignore]
from waiting import wait_until  # type: ignore[import-not-found, unused-ignore]

WORKERS, CLIENTS, USERS, PARTITIONS = 4, 16, 10_000, 16
UNPARTITIONED = 0  # in place of a number of tasks
FIRST_TENTH = 16_000_000_000  # of a second; each request gets the next one, so that it carries time marks
TENTHS = itertools.count(FIRST_TENTH)
PIPELINE = "/api/v1/pipelines/rules"
TOTALS = "stream Totals = Payment{source} .partition_by(user) .window(100) .aggregate(total: sum(amount)) .emit(user: user, total: total)"
OPEN_SEQUENCES = "stream Refunded = Payment as p -> Refund .partition_by(user) .within(1d) .emit(amount: p.amount)"


@dataclasses.dataclass
class Cost:
    events: int
    seconds: float
    journal_bytes: int
    leader: float  # this and the rest: CPU seconds
    nats: float
    workers: list[float]


def payment(user: int) -> dict[str, object]:
    return {"user": f"user-{user:08}", "amount": user % 1000}


def encoded_batches(users: int, size: int) -> list[bytes]:
    def event(n: int) -> dict[str, object]:
        return {"event_type": "Payment", "timestamp": FIRST_TENTH * 100_000 + n % size, "fields": payment(n % users)}

    return [request("POST", f"{PIPELINE}/events-batch", {"events": [event(n) for n in range(first, first + size)]}) for first in range(0, users, size)]


def proc_number(pid: int, file: str, name: str) -> int:
    return int(pathlib.Path(f"/proc/{pid}/{file}").read_text().partition(f"{name}:")[2].split()[0])


def cpu_seconds(pid: int) -> float:
    """Includes finished children, which write checkpoints."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return processor_seconds(pid) + sum(map(int, fields[13:15])) / os.sysconf("SC_CLK_TCK")


@contextlib.contextmanager
def deployed(source: str, tasks: int, *worker_options: str) -> Iterator[Any]:
    """A new cluster, so that no run pays for the cleanup of another."""
    fixture, network = Program(), ("--allow-network", "127.0.0.1")
    fixture.setUp()
    try:
        quotas = fixture.path("quotas.yaml", "tiers:\n  enterprise: {max_events_per_second: 0}\n")
        cluster = Cluster(fixture, *network, "--quotas", quotas, workers=WORKERS, timeout=30, key=KEY, worker_options=(*network, *worker_options))
        mode = {"partitions": tasks, "partition_mode": "independent"} if tasks else {}
        answer = cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source} | mode)
        assert answer.status == 201, answer
        wait_until(lambda: all(each["status"] == "running" and "moves_to" not in each for each in cluster.status()["pipelines"]), "the tasks")
        wait_until(lambda: "pid" in cluster.status()["jetstream"], "JetStream")
        time.sleep(1.2)  # a heartbeat, so that all workers know the placements
        yield cluster
    finally:
        fixture.doCleanups()


def measure(cluster: Any, work: Callable[[], int]) -> Cost:
    """`work` returns its number of events."""
    nats = cluster.status()["jetstream"]["pid"]
    pids = [cluster.process.pid, nats, *(each.process.pid for each in cluster.workers.values())]
    before, written, start = {pid: cpu_seconds(pid) for pid in pids}, proc_number(nats, "io", "wchar"), time.monotonic()
    events = work()
    used = [cpu_seconds(pid) - before[pid] for pid in pids]
    return Cost(events, time.monotonic() - start, proc_number(nats, "io", "wchar") - written, used[0], used[1], used[2:])


def post(connection: Connection, batch: bytes, size: int) -> None:
    response = connection.call(batch.replace(b"%d" % FIRST_TENTH, b"%d" % next(TENTHS)))
    assert response.startswith(b'{"accepted": %d,' % size), response[:300]


def http_cost(cluster: Any, size: int, seconds: float, rate: float = float("inf")) -> Cost:
    batches, ports = encoded_batches(USERS, size), [each.port for each in cluster.workers.values()]

    def send(duration: float) -> int:
        start = time.monotonic()

        def client(index: int) -> int:
            connection, number = Connection(ports[index % WORKERS]), index
            with connection.socket:
                while (due := max(start + number * size / rate, time.monotonic())) < start + duration:
                    time.sleep(max(0, due - time.monotonic()))
                    post(connection, batches[number % len(batches)], size)
                    number += CLIENTS
            return number // CLIENTS * size

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            events = sum(pool.map(client, range(CLIENTS)))
        time.sleep(max(0, start + duration - time.monotonic()))
        return events

    send(seconds)  # fills the buffers and recordings
    return measure(cluster, lambda: send(seconds))


def kafka_cost(port: int, tasks: int, events: int) -> Cost:
    """A transaction releases the whole backlog at once, which excludes the start of the tasks and the pace of the producer."""
    client, topic = KafkaClient(port), f"payments-{tasks}"
    client.make_topic(topic, PARTITIONS)
    producer = client.make_producer({"transactional.id": topic, "transaction.timeout.ms": 600_000, "queue.buffering.max.messages": events, "linger.ms": 100})
    producer.init_transactions(60)
    producer.begin_transaction()
    payloads = [json.dumps(payment(user)).encode() for user in range(USERS)]
    for n in range(events):
        producer.produce(topic, payloads[n % USERS], partition=n % USERS % PARTITIONS)
    assert producer.flush(120) == 0
    source = TOTALS.format(source=f'.from(Log, topic: "{topic}", auto_offset_reset: "earliest", partitioned_by: "user")')
    with deployed(f'connector Log = kafka(brokers: "127.0.0.1:{port}")\n{source}', tasks) as cluster:
        def processed() -> int:
            time.sleep(0.2)  # each query costs the workers CPU time
            return int(cluster.call("GET", f"{PIPELINE}/metrics").json["events_processed"])

        def consume() -> int:
            producer.commit_transaction(60)
            wait_until(lambda: processed() == events, "the end of the backlog", 600)
            return events

        assert processed() == 0
        return measure(cluster, consume)


def print_row(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def print_head(title: str, *columns: str) -> None:
    print(f"\n{title}\n")
    print_row(*columns)
    print("|---" * len(columns) + "|")


def print_costs(title: str, costs: dict[int, Cost]) -> None:
    print_head(title, "Tasks", "Events/s", "Worker CPU per event", "Relative", "NATS CPU per event", "Shares of the workers", "Journal per event")
    fewest = costs[min(tasks for tasks in costs if tasks)]
    for tasks, cost in costs.items():
        total = sum(cost.workers)
        print_row(tasks or "unpartitioned", f"{round(cost.events / cost.seconds, -3):,.0f}", f"{total / cost.events * 1e9:,.0f} ns",
                  f"{total / cost.events / (sum(fewest.workers) / fewest.events):.2f}", f"{cost.nats / cost.events * 1e9:,.0f} ns",
                  ", ".join(f"{each / total:.0%}" for each in cost.workers), f"{cost.journal_bytes / cost.events:.0f} B")


def report_http(options: argparse.Namespace) -> None:
    costs: dict[int, dict[int, Cost]] = {size: {} for size in options.batches}
    for tasks in (UNPARTITIONED, *options.tasks):
        with deployed(TOTALS.format(source=""), tasks) as cluster:
            for size in options.batches:
                costs[size][tasks] = http_cost(cluster, size, options.seconds)
    for size, by_tasks in costs.items():
        print_costs(f"HTTP: {CLIENTS} clients send batches of {size:,} events ({len(encoded_batches(size, size)[0]):,} bytes) to all workers", by_tasks)


def report_kafka(options: argparse.Namespace) -> None:
    with contextlib.closing(KafkaBroker()) as broker:
        print_costs(f"Kafka: a backlog of {options.events:,} events in {PARTITIONS} partitions",
                    {tasks: kafka_cost(broker.port, tasks, options.events) for tasks in (UNPARTITIONED, *options.tasks)})


def report_leader(options: argparse.Namespace) -> None:
    tasks, size = max(options.tasks), 500
    print_head(f"The leader: {tasks} tasks, batches of {size} events", "Offered events/s", "Accepted events/s", "Leader CPU", "Worker CPU")
    with deployed(TOTALS.format(source=""), tasks) as cluster:
        for rate in options.rates:
            cost = http_cost(cluster, size, options.seconds, rate)
            print_row(f"{rate:,}", f"{cost.events / cost.seconds:,.0f}", *(f"{1000 * used / cost.seconds:.1f} ms/s" for used in (cost.leader, sum(cost.workers))))


def report_memory(options: argparse.Namespace) -> None:
    size = 1000
    keys = options.keys // size * size
    batches = encoded_batches(keys, size)
    print_head(f"Resident memory: {keys:,} open sequences, without recording", "Tasks", "All workers at the start", "Growth of each worker", "Per key")
    for tasks in (UNPARTITIONED, max(options.tasks)):
        with deployed(OPEN_SEQUENCES, tasks, "--max-recording", "0") as cluster:
            before = {each.process.pid: proc_number(each.process.pid, "status", "RssAnon") for each in cluster.workers.values()}
            for index, worker in enumerate(cluster.workers.values()):
                connection = Connection(worker.port)
                with connection.socket:
                    for batch in batches[index::WORKERS]:
                        post(connection, batch, size)
            growth = [proc_number(pid, "status", "RssAnon") - kilobytes for pid, kilobytes in before.items()]
            print_row(tasks or "unpartitioned", f"{sum(before.values()) >> 10} MB", ", ".join(f"{each >> 10} MB" for each in growth), f"{1024 * sum(growth) / keys:,.0f} B")


def main() -> None:
    parts = {"http": report_http, "kafka": report_kafka, "leader": report_leader, "memory": report_memory}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="build/release/varpulis")
    parser.add_argument("--parts", nargs="+", choices=parts, default=list(parts))
    parser.add_argument("--tasks", type=int, nargs="+", default=[1, 4, 16], help=f"for Kafka, divisors of {PARTITIONS}")
    parser.add_argument("--batches", type=int, nargs="+", default=[100, 5000, 50_000], help="events per HTTP request")
    parser.add_argument("--seconds", type=float, default=3, help="of each HTTP measurement")
    parser.add_argument("--rates", type=int, nargs="+", default=[1000, 10_000, 100_000], help="events per second at which the leader is measured")
    parser.add_argument("--events", type=int, default=500_000, help="in the Kafka backlog")
    parser.add_argument("--keys", type=int, default=400_000, help="for the memory measurement")
    options = parser.parse_args()
    Program.program = os.path.abspath(options.program)
    for part in options.parts:
        parts[part](options)


if __name__ == "__main__":
    main()
