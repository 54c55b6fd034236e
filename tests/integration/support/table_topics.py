"""Kafka topics that fill tables, and the rows that a running pipeline lists."""
import collections
import contextlib
import functools
import itertools
import json
import time
import unittest
import zlib
from collections.abc import Callable, Iterable
from typing import Any

from kafka_broker import KafkaBroker, KafkaClient, KafkaReader, rows_of
from machines import Machine
from program import Program, Row
from waiting import wait_until

HOUR_MS = 3_600_000
# Messages have their event time as their timestamp, which must be within the broker's retention.
START_MS = int(time.time()) // 3600 * HOUR_MS - 12 * HOUR_MS
NUMBERS = itertools.count()


@functools.cache
def shared_broker() -> tuple[KafkaBroker, KafkaClient]:
    """One for all tests of a file."""
    broker = KafkaBroker()
    unittest.addModuleCleanup(broker.close)
    return broker, KafkaClient(broker.port)


class Topics:
    """The topics and the consumer group of one test."""

    def __init__(self, test: Program, partitions: int = 1) -> None:
        self.broker, self.client = shared_broker()
        self.test, self.partitions, self.group = test, partitions, f"test-{next(NUMBERS)}"
        self.ends: dict[str, list[int]] = {}

    def connector(self) -> str:
        return f'connector Log = kafka(brokers: "127.0.0.1:{self.broker.port}", group_id: "{self.group}")\n'

    def create(self, name: str, partitions: int | None = None, **settings: str) -> str:
        topic = f"{self.group}-{name}"
        self.ends[topic] = [0] * (partitions or self.partitions)
        self.client.make_topic(topic, len(self.ends[topic]), **settings)
        return topic

    def results(self) -> tuple[str, Callable[[], list[Row]]]:
        """An exactly-once sink, and a function that returns its committed rows."""
        topic = f"{self.group}-results"
        self.client.make_topic(topic)
        reader = KafkaReader(self.broker.port, topic)
        rows: list[Row] = []
        self.test.addCleanup(reader.close)

        def committed() -> list[Row]:
            rows.extend(rows_of(reader.read()[len(rows):]))
            return rows

        return f'.to(Log, topic: "{topic}", exactly_once: true)', committed

    def send(self, topic: str, key: str | bytes, time_ms: int, value: Row | None) -> None:
        """A value of None is a tombstone."""
        key = key.encode() if isinstance(key, str) else key
        partition = zlib.crc32(key) % len(self.ends[topic])
        self.client.producer.produce(topic, None if value is None else json.dumps(value), key=key, partition=partition, timestamp=time_ms)
        self.ends[topic][partition] += 1
        if len(self.client.producer) > 50_000:
            self.flush()

    def flush(self) -> None:
        self.test.assertEqual(self.client.producer.flush(120), 0)

    def uncommitted(self) -> int:
        return sum(end - max(offset, 0) for topic, ends in self.ends.items()
                   for end, offset in zip(ends, self.client.offsets(self.group, topic, len(ends)), strict=True))

    def await_commit(self) -> None:
        """Without a watermark, only this orders later messages of one topic after those of another."""
        self.flush()
        wait_until(lambda: self.uncommitted() == 0, lambda: f"the commit of {self.uncommitted()} messages", progress=self.uncommitted, interval=0.1)


def assert_same_rows(test: Program, found: Iterable[Row], expected: Iterable[Row]) -> None:
    """In any order, and without their timestamps. Unlike assertCountEqual, it needs linear time and reports few rows."""
    def counted(rows: Iterable[Row]) -> collections.Counter[str]:
        return collections.Counter(repr(sorted(item for item in row.items() if item[0] != "timestamp")) for row in rows)

    actual, wanted = counted(found), counted(expected)
    if actual != wanted:
        differences = {"missing": wanted - actual, "wrong or duplicated": actual - wanted}
        test.fail(f"of {wanted.total()} rows:\n" + "\n".join(f"{rows.total()} {name}: {list(rows)[:5]}" for name, rows in differences.items()))


def await_rows(test: Program, rows: Callable[[], list[Row]], expected: list[Row]) -> None:
    test.assertTrue(expected)
    with contextlib.suppress(TimeoutError):  # the comparison shows what is missing
        wait_until(lambda: len(rows()) >= len(expected), "all rows", 30, progress=lambda: len(rows()))
    assert_same_rows(test, rows(), expected)


def inspect(server: Machine, *arguments: str) -> list[Row]:
    return [json.loads(line) for line in server.command("inspect", "rules", *arguments).stdout.splitlines()]


def state_page(server: Machine, query: str) -> Row:
    answer = server.call("GET", f"/api/v1/pipelines/rules/state?{query}")
    server.test.assertEqual(answer.status, 200, answer)
    return dict(answer.json)


def assert_table(server: Machine, table: str, rows: dict[Any, Row], page_size: int = 100_000) -> None:
    """The pages of the API list each of `rows` once, by ascending key, and no other row."""
    test, listed, after = server.test, [], ""
    while True:
        page = state_page(server, f"stream={table}&limit={page_size}&after={after}")
        for entry in page["entries"]:
            key = tuple(entry["key"]) if isinstance(entry["key"], list) else entry["key"]
            test.assertEqual(entry["fields"], rows.get(key), f"{table}[{key}]")
            listed.append(key)
        test.assertEqual(page["totals"], [{"stream": table, "kind": "row", "count": len(rows)}])
        if not (after := page.get("next")):
            break
    if listed != sorted(rows):
        test.fail(f"{table} lists {len(listed)} entries with {len(set(listed))} keys instead of {len(rows)} ascending keys: {listed[:20]}")
