"""Streams of Kinesis, as source and as sink.   usage: kinesis_connector_test.py PROGRAM"""
import json
import unittest
from collections.abc import Iterable

import amazon
from connectors import SinkConformance, SourceConformance
from program import Program, Row, main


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
