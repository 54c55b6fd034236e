#!/usr/bin/env python3
"""Throughput and peak memory of a pipeline that catches up on a Kafka backlog, with and without the merge by event time.

usage: bench/catch_up.py [--program build/release/varpulis] [--baseline PROGRAM] [--events 1500000] [--repeat 3]

The default backlog is three times the prefetch and merge buffers. Needs Linux, the broker that `./dev test` installs,
and 3 GB of temporary disk space."""
import argparse
import contextlib
import dataclasses
import pathlib
import sys
import tempfile
import time

from live_connectors import counting_rules, run_command, running

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "integration"))
from kafka_broker import KafkaBroker, KafkaClient  # type: ignore[import-not-found, unused-ignore]

PARTITIONS, GROWTH = 64, 10
READING = b'{"timestamp": %d, "id": %d, "machine": "M%d", "celsius": 20.5, "state": "running"}'


@dataclasses.dataclass(order=True)
class Result:
    rate: float  # events per second, from the connection to the last event
    megabytes: float


class Backlog:
    """A topic whose events are one millisecond apart, and distributed round-robin among the first `filled` partitions."""

    def __init__(self, port: int, partitions: int, filled: int) -> None:
        self.port, self.partitions, self.filled, self.count = port, partitions, filled, 0
        self.topic = f"readings-{partitions}-{filled}"
        self.client = KafkaClient(port)
        self.client.make_topic(self.topic, partitions)

    def grow_to(self, count: int) -> None:
        # The batch size is the default of the Java producer.
        producer = self.client.make_producer({"batch.size": 16_384, "linger.ms": 50})
        for n in range(self.count, count):
            producer.produce(self.topic, READING % (1_700_000_000_000 + n, n, n % 100), partition=n % self.filled)
            while n % 10_000 == 0 and len(producer) > 80_000:
                producer.poll(0.01)
        assert producer.flush(120) == 0
        self.count = count

    def read(self, program: str, parameters: str = "") -> Result:
        rules = counting_rules(f'kafka(brokers: "127.0.0.1:{self.port}", topic: "{self.topic}", group_id: "{time.time_ns()}",'
                               f' auto_offset_reset: "earliest"{parameters})', self.count)
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            with running(run_command(program, folder, rules, "sync"), folder) as receiver:
                receiver.wait_until(lambda: "connected" in receiver.log.read_text())
                connected = receiver.cost.elapsed
                receiver.wait_for_count(self.count)
                status = pathlib.Path(f"/proc/{receiver.process.pid}/status").read_text()
        return Result(self.count / (receiver.cost.elapsed - connected), int(status.split("VmHWM:")[1].split()[0]) / 1024)


def print_row(backlog: Backlog, name: str, result: Result, comparison: str) -> None:
    print(f"| {backlog.filled} of {backlog.partitions} | {backlog.count:,} | {name} | {result.rate:,.0f} | {result.megabytes:.0f} | {comparison} |", flush=True)


def compare(backlog: Backlog, variants: dict[str, tuple[str, str]], repeat: int) -> Result:
    """Prints the best of interleaved runs, and returns that of the merge."""
    rounds = [{name: backlog.read(*variant) for name, variant in variants.items()} for _ in range(repeat)]
    best = {name: max(each[name] for each in rounds) for name in variants}
    goal = 0.97 if backlog.partitions == 1 else 0.8
    for name, result in best.items():
        print_row(backlog, name, result, "" if name == "merge" else f"the merge reaches {best['merge'].rate / result.rate:.2f} (goal: {goal})")
    return best["merge"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default="build/release/varpulis")
    parser.add_argument("--baseline", help="another build to compare with")
    parser.add_argument("--events", type=int, default=1_500_000)
    parser.add_argument("--repeat", type=int, default=3)
    options = parser.parse_args()
    variants = {"merge": (options.program, ""), "arrival": (options.program, ', order: "arrival"')}
    if options.baseline:
        variants["baseline"] = (options.baseline, "")
    print("| Partitions with events | Events | Variant | Events/s | Peak memory, MB | Comparison |\n|---|---|---|---|---|---|")
    with contextlib.closing(KafkaBroker()) as broker:
        for partitions, filled in (1, 1), (PARTITIONS, 1), (PARTITIONS, PARTITIONS):
            backlog = Backlog(broker.port, partitions, filled)
            backlog.grow_to(options.events)
            short = compare(backlog, variants, options.repeat)
        backlog.grow_to(GROWTH * options.events)
        long = backlog.read(options.program)
        print_row(backlog, "merge", long, f"{long.megabytes / short.megabytes:.2f} times the memory (goal: 1)")


if __name__ == "__main__":
    main()
