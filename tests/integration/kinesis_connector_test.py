"""Streams of Kinesis, as source and as sink.   usage: kinesis_connector_test.py PROGRAM"""
import base64
import json
import time
import unittest
from collections.abc import Iterable

import amazon
import backlog
from aws_mock import AwsMock, Response
from binary_messages import Registry, framed
from connectors import Conformance, SinkConformance, SourceConformance
from program import Program, Row, main
from random_schemas import avro_bytes, avro_record
from waiting import wait_until


def setUpModule() -> None:
    if not amazon.is_here():
        raise unittest.SkipTest("moto is not installed")


class Stream:
    amazon: amazon.Amazon
    count = 0

    @classmethod
    def setUpClass(cls) -> None:
        cls.amazon = amazon.Amazon()
        cls.kinesis = cls.amazon.client("kinesis")

    @classmethod
    def tearDownClass(cls) -> None:
        cls.amazon.close()

    def make(self, shards: int = 1) -> None:
        self.server = self.amazon.server
        Stream.count += 1
        self.stream = f"events-{Stream.count}"
        self.kinesis.create_stream(StreamName=self.stream, ShardCount=shards)
        self.kinesis.get_waiter("stream_exists").wait(StreamName=self.stream, WaiterConfig={"Delay": 1})

    def declaration(self, **changes: str) -> str:
        parameters = {"url": f'"{self.amazon.url}"', "stream": f'"{self.stream}"'} | {name: f'"{value}"' for name, value in amazon.KEYS.items()} | changes
        return f"connector C = kinesis({', '.join(f'{name}: {value}' for name, value in parameters.items())})"


class Source(Stream, SourceConformance, Program):
    subscription = 'begin: "start"'
    kills = 3

    def setUp(self) -> None:
        super().setUp()
        self.make()

    def publish(self, payloads: Iterable[str]) -> None:
        records = [{"Data": each.encode(), "PartitionKey": "k"} for each in payloads]
        for begin in range(0, len(records), 500):
            self.kinesis.put_records(StreamName=self.stream, Records=records[begin:begin + 500])

    def test_backlog_of_avro_shards_behind_a_registry_outage(self) -> None:
        """Each shard has its own schema, so each is delayed separately."""
        self.make(3)
        registry, schema = Registry(self), avro_record("R", kind="string", at="long", id="long")
        ids = [registry.add(schema) for _ in range(3)]
        events, expected = backlog.shop(200)
        records = [{"Data": framed(ids[i % 3], avro_bytes(schema, {"kind": each["event_type"], "at": each["timestamp"], "id": each["id"]})),
                    "PartitionKey": "k", "ExplicitHashKey": str(2**128 // 3 * (i % 3) + 9)} for i, each in enumerate(events)]
        for begin in range(0, len(records), 500):
            self.kinesis.put_records(StreamName=self.stream, Records=records[begin:begin + 500])
        registry.failure = 503
        run = self.begin('stream All = R.from(C, begin: "start", format: "avro", time_field: "at")\n'
                         'stream Orders = All .where(kind == "Order")\nstream Payments = All .where(kind == "Payment")\n' + backlog.rules(),
                         schema_registry=registry.parameter.partition(": ")[2])
        wait_until(lambda: len(registry.requests) > 2, "retries")
        registry.failure = 0
        wait_until(lambda: len(backlog.results(self.rows())) >= len(expected), "all results")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertTrue(backlog.results(self.rows()) == expected, run.said())

    def test_shards_that_others_are_made_of_come_first(self) -> None:
        self.publish_numbers(0, 100)
        (shard,) = self.kinesis.list_shards(StreamName=self.stream)["Shards"]
        self.kinesis.split_shard(StreamName=self.stream, ShardToSplit=shard["ShardId"], NewStartingHashKey=str(2**127))
        self.publish_numbers(100, 200)
        run = self.begin(self.rules())
        self.wait_for(run, 199)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(200, run.said())

    def test_a_shard_that_has_expired(self) -> None:
        """Shards of moto never expire: a stream of the same name without that shard takes the place of the first."""
        self.make(2)
        self.kinesis.put_record(StreamName=self.stream, Data=b'{"id": 0}', PartitionKey="k", ExplicitHashKey=str(2**128 - 2))
        for last in range(3):
            if last == 1:
                self.kinesis.delete_stream(StreamName=self.stream)
                self.kinesis.create_stream(StreamName=self.stream, ShardCount=1)
            self.publish_numbers(max(last, 1), last + 1)
            run = self.begin(self.rules())
            self.wait_for(run, last)
            self.assertEqual(run.stop(), 0, run.said())
        self.check_all(3, run.said())
        self.assertEqual(run.said().count("expired before"), 1, run.said())
        self.assertIn("shard shardId-000000000001 expired before it was fully read (1 since startup)", run.said())


class ReshardedStream(AwsMock):
    """What moto lacks: shards that end, and empty responses before the end. Shard `a` was split into `a1` and `a2`."""

    def __init__(self, test: Program, events: list[Row]) -> None:
        super().__init__(test)
        orders = [each for each in events if each["event_type"] == "Order"]
        payments = [each for each in events if each["event_type"] == "Payment"]
        self.pages = {"a": [payments[:100], [], payments[100:200]], "a1": [[], payments[200::2]], "a2": [payments[201::2]], "b": [orders]}
        self.reads = dict.fromkeys(self.pages, 0)

    def execute(self, operation: str, name: str, query: dict[str, str], body: bytes) -> Response:
        request = json.loads(body)
        if operation == "ListShards":
            return 200, json.dumps({"Shards": [{"ShardId": each, "ParentShardId": each[:-1]} for each in self.pages]})
        if operation == "GetShardIterator":
            return 200, json.dumps({"ShardIterator": request["ShardId"]})
        shard = request["ShardIterator"]
        self.reads[shard] += 1
        pages = self.pages[shard]
        records = [{"Data": base64.b64encode(json.dumps(each).encode()).decode(), "SequenceNumber": "1"} for each in (pages.pop(0) if pages else [])]
        return 200, json.dumps({"Records": records, "MillisBehindLatest": 1000 * len(pages), "NextShardIterator": shard if pages or shard != "a" else None})


class ParentWithoutLag(ReshardedStream):
    """The last records of `a` have a lag of 0, and only the next response ends the shard."""

    def execute(self, operation, name, query, body):
        was_open = bool(self.pages["a"])
        status, text = super().execute(operation, name, query, body)
        answer = json.loads(text)
        if operation == "ListShards":
            answer["Shards"][0]["SequenceNumberRange"] = {"EndingSequenceNumber": "1"}
        elif was_open and json.loads(body).get("ShardIterator") == "a":
            answer["NextShardIterator"] = "a"
        return status, json.dumps(answer)


class Resharding(Conformance, Program):
    def declaration(self, **changes: str) -> str:
        return f'connector C = kinesis(url: "{self.stream.url}", stream: "s", begin: "start", access_key: "static", secret_key: "secret")'

    def test_backlog_across_a_split_within_the_rate_limit(self) -> None:
        self.check_backlog(ReshardedStream)

    def test_a_closed_shard_is_behind_until_it_ends(self):
        self.check_backlog(ParentWithoutLag)

    def check_backlog(self, mock):
        events, expected = backlog.shop(500)
        self.stream, start = mock(self, events), time.monotonic()
        run = self.begin("stream Orders = Order.from(C)\nstream Payments = Payment.from(C)\n" + backlog.rules())
        wait_until(lambda: len(backlog.results(self.rows())) >= len(expected), "all results")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertTrue(backlog.results(self.rows()) == expected, run.said())
        self.assertLessEqual(max(self.stream.reads.values()), 1 + 5 * (time.monotonic() - start))


class Sink(Stream, SinkConformance, Program):
    destination = 'partition_key: "name"'
    sink_promise = "at least once"
    doubles = True
    sink_kills = 3

    def setUp(self) -> None:
        super().setUp()
        self.make(2)

    def received(self) -> list[Row]:
        rows = []
        for shard in self.kinesis.list_shards(StreamName=self.stream)["Shards"]:
            iterator = self.kinesis.get_shard_iterator(StreamName=self.stream, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")["ShardIterator"]
            while records := (page := self.kinesis.get_records(ShardIterator=iterator, Limit=10000))["Records"]:
                rows += [json.loads(record["Data"]) for record in records]
                iterator = page["NextShardIterator"]
        return sorted(rows, key=lambda row: row["id"])


if __name__ == "__main__":
    main()
