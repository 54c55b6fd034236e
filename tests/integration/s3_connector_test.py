"""Objects of S3, as source and as sink.   usage: s3_connector_test.py PROGRAM"""
import csv
import gzip
import io
import json
import pathlib
import random
import unittest
from collections.abc import Iterable

import amazon
import backlog
from connectors import Conformance, Run, SinkConformance, SourceConformance
from program import Program, Row, main
from relay import Relay
from waiting import wait_until
from written_tables import arrow_table, require_readers

from server import free_port


def setUpModule() -> None:
    if not amazon.is_here():
        raise unittest.SkipTest("moto is not installed")


class Bucket:
    """One server for all tests of a class: it takes a second to start, and each test has a bucket of its own."""
    amazon: amazon.Amazon
    count = 0

    @classmethod
    def setUpClass(cls) -> None:
        cls.amazon = amazon.Amazon()
        cls.s3 = cls.amazon.client("s3")

    @classmethod
    def tearDownClass(cls) -> None:
        cls.amazon.close()

    def make(self) -> None:
        self.server = self.amazon.server
        Bucket.count += 1
        self.bucket = f"events-{Bucket.count}"
        self.objects = 0
        self.s3.create_bucket(Bucket=self.bucket)

    def declaration(self, **changes: str) -> str:
        parameters = {"url": f'"{self.amazon.url}"', "bucket": f'"{self.bucket}"', "poll_interval": "100ms"}
        parameters |= {name: f'"{value}"' for name, value in amazon.KEYS.items()} | changes
        return f"connector C = s3({', '.join(f'{name}: {value}' for name, value in parameters.items())})"

    def contents(self, prefix: str = "") -> dict[str, bytes]:
        pages = self.s3.get_paginator("list_objects_v2").paginate(Bucket=self.bucket, Prefix=prefix)
        keys = [entry["Key"] for page in pages for entry in page.get("Contents", [])]
        return {key: self.s3.get_object(Bucket=self.bucket, Key=key)["Body"].read() for key in keys}


class Source(Bucket, SourceConformance, Program):
    subscription = 'prefix: "in/"'
    kills = 3

    def setUp(self) -> None:
        super().setUp()
        self.make()

    def publish(self, payloads: Iterable[str]) -> None:
        self.objects += 1
        self.s3.put_object(Bucket=self.bucket, Key=f"in/{self.objects:06}.jsonl", Body="".join(f"{each}\n" for each in payloads))

    def test_backlog_of_overlapping_objects(self) -> None:
        """Orders are in objects large enough to be paused, and payments in more objects than can be open."""
        events, expected = backlog.shop(6000)
        last = events.pop()  # its result tells the output of the second run from that of the first
        for kind, per_period, padding in (("Order", len(events), 2000), ("Payment", 300, 0)):
            lines = [json.dumps(each | {"padding": "x" * padding}) + "\n" for each in events if each["event_type"] == kind]
            for begin in range(0, len(lines), per_period):
                for host in range(3):
                    self.s3.put_object(Bucket=self.bucket, Key=f"{kind}/{begin:05}-{host}", Body="".join(lines[begin + host:begin + per_period:3]))
        rules = 'stream Orders = Order.from(C, prefix: "Order/")\nstream Payments = Payment.from(C, prefix: "Payment/")\n' + backlog.rules()
        run = self.begin(rules)
        wait_until(lambda: self.rows() != [], "a result")
        run.kill()
        self.s3.put_object(Bucket=self.bucket, Key="Payment/last", Body=json.dumps(last))
        run = self.begin(rules)
        wait_until(lambda: any(row["id"] == last["id"] for row in self.rows()), "the last result")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertTrue(backlog.results(self.rows()) == expected, run.said())

    def test_small_objects_wait_in_the_bucket_while_the_merge_is_blocked(self) -> None:
        for number in range(60):
            self.publish_numbers(number, number + 1)
        run = self.begin(f'connector Away = mqtt(host: "127.0.0.1", port: {free_port()}, max_wait: 2s)\nstream Payments = Payment.from(Away)\n'
                         f'stream Orders = Order.from(C, prefix: "in/")\n{backlog.rules()}')
        log = pathlib.Path(self.amazon.moto.home.name, "log")
        wait_until(lambda: f"GET /{self.bucket}/in/000060" in log.read_text(), "the last object")
        self.assertIn("`max_wait`", run.said())

    def test_compressed_tables(self) -> None:
        self.s3.put_object(Bucket=self.bucket, Key="in/b.csv.gz", Body=gzip.compress(b'id,name\n0,"order, 0"\n1,x\n'))
        run = self.begin(self.rules(), format='"csv"')
        self.wait_for(run, 1)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([(row["id"], row["name"]) for row in self.rows()], [(0, "order, 0"), (1, "x")])

    def test_parquet_objects_in_hive_partitions(self) -> None:
        from arrow_tables import pa, pq

        content = io.BytesIO()
        pq.write_table(pa.table({"id": range(3000)}), content)
        self.s3.put_object(Bucket=self.bucket, Key="in/name=a/cut", Body=content.getvalue()[:-9])
        self.s3.put_object(Bucket=self.bucket, Key="in/name=b/whole", Body=content.getvalue())
        run = self.begin(self.rules(), format='"parquet"')
        self.wait_for(run, 2999)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([(row["id"], row["name"]) for row in self.rows()], [(i, "b") for i in range(3000)])
        self.assertIn("skipped object in/name=a/cut", run.said())

    def test_an_archived_object_is_passed_over_once(self) -> None:
        self.s3.put_object(Bucket=self.bucket, Key="in/0-cold.jsonl", Body=b'{"id": -1}\n', StorageClass="GLACIER")
        self.s3.put_object(Bucket=self.bucket, Key="in/0-empty.jsonl", Body=b"")
        for last in (0, 1):
            self.publish_numbers(last, last + 1)
            run = self.begin(self.rules())
            self.wait_for(run, last)
            self.assertEqual(run.stop(), 0, run.said())
        self.check_all(2, run.said())
        self.assertEqual(run.said().count("skipped object "), 1, run.said())
        self.assertIn("skipped object in/0-cold.jsonl (1 since startup): the object is archived", run.said())

    def test_objects_that_no_one_answer_brings_in_time(self) -> None:
        """The network carries 700 KB of an answer."""
        slow = Relay(self.amazon.moto.port, 700_000)
        self.addCleanup(slow.close)
        chance = random.Random(1)
        lines = [json.dumps({"id": i, "padding": chance.randbytes(2000).hex()}) + "\n" for i in range(400)]
        self.s3.put_object(Bucket=self.bucket, Key="in/1.jsonl.gz", Body=gzip.compress("".join(lines).encode(), 1))
        run = self.begin(self.rules(), url=f'"http://127.0.0.1:{slow.port}"', timeout="500ms")
        self.wait_for(run, 399)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(400, run.said())

    def test_an_object_of_many_pieces(self) -> None:
        """Stopped on the way. One line is longer than what is fetched ahead."""
        lines = [json.dumps({"id": i, "padding": "x" * 1000}) for i in range(12_000)]
        self.publish([*lines[:100], "x" * 5_000_000, *lines[100:]])
        run = self.begin(self.rules())
        self.wait_for(run, 0)
        self.assertEqual(run.stop(), 0, run.said())
        run = self.begin(self.rules())
        self.wait_for(run, 11_999)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(12_000, run.said())

    def stall_in_an_object(self) -> Run:
        """The network carries the first 4 MB of 8, and then stalls."""
        self.slow = Relay(self.amazon.moto.port, 4_000_000)
        self.addCleanup(self.slow.close)
        self.publish(json.dumps({"id": i, "padding": "x" * 1000}) for i in range(8000))
        run = self.begin(self.rules(), url=f'"http://127.0.0.1:{self.slow.port}"', timeout="5m")
        self.wait_for(run, 0)
        return run

    def check_rest_passed_over(self, run: Run, why: str) -> None:
        self.wait_for(run, 9000)
        self.assertEqual(run.stop(), 0, run.said())
        lines = len(self.ids()) - 1
        self.assertEqual(self.ids(), [*range(lines), 9000])
        self.assertRegex(run.said(), rf"skipped the rest of .* after {lines} lines \(1 since startup\): {why}")

    def test_an_object_that_is_replaced_while_it_is_read(self) -> None:
        run = self.stall_in_an_object()
        self.objects -= 1
        self.publish_numbers(9000, 9001)
        self.slow.stop()
        self.slow.start()
        self.check_rest_passed_over(run, "the object was replaced")

    def test_an_object_that_is_removed_between_two_runs(self) -> None:
        self.stall_in_an_object().kill()
        self.s3.delete_object(Bucket=self.bucket, Key="in/000001.jsonl")
        self.publish_numbers(9000, 9001)
        self.check_rest_passed_over(self.begin(self.rules()), "the object was deleted or replaced")

    def test_a_bucket_that_is_not_there(self) -> None:
        run = self.begin(self.rules(), bucket='"nowhere"')
        wait_until(lambda: "create the bucket first" in run.said(), run.said())
        run.kill()


class Signatures(Bucket, Conformance, Program):
    def test_a_store_that_checks_them(self) -> None:
        self.make()
        self.s3.put_object(Bucket=self.bucket, Key="in-1.jsonl", Body=b'{"id": 1}\n')
        keys = self.amazon.check_signatures()
        rules = 'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C, prefix: "in") .emit(id: id) .to(Out)'
        run = self.begin(rules, **keys | {"secret_key": '"wrong-secret"'})
        wait_until(lambda: "check `access_key` and `secret_key`" in run.said(), "a refusal")
        run.kill()
        run = self.begin(rules, **keys)
        wait_until(lambda: len(self.rows()) == 1, "a row")
        self.assertEqual(run.stop(), 0, run.said())


class Sink(Bucket, SinkConformance, Program):
    destination = 'prefix: "out"'
    sink_kills = 3

    def setUp(self) -> None:
        super().setUp()
        self.make()

    def received(self) -> list[Row]:
        return [json.loads(line) for content in self.contents("out/").values() for line in content.splitlines()]

    def test_compressed_tables(self) -> None:
        self.append(0, 5)
        run = self.begin(self.sink_rules(), format='"csv"', compression='"gzip"', max_bytes="100")
        wait_until(lambda: len(self.contents("out/")) >= 3, run.said())
        self.assertEqual(run.stop(), 0, run.said())
        rows = [row for content in self.contents("out/").values() for row in csv.DictReader(io.StringIO(gzip.decompress(content).decode(), newline=""))]
        self.assertEqual([(row["id"], row["name"]) for row in rows], [(str(i), f'"{i}"\tæ\n') for i in range(5)])


class ParquetSink(Bucket, SinkConformance, Program):
    destination = 'prefix: "out"'
    sink_kills = 3

    def setUp(self) -> None:
        require_readers()
        super().setUp()
        self.make()

    def declaration(self, **changes: str) -> str:
        return super().declaration(format='"parquet"', **changes)

    def received(self) -> list[Row]:
        objects = self.contents("out/")
        self.assertTrue(all(key.endswith(".parquet") for key in objects), list(objects))
        return [row for content in objects.values() for row in arrow_table(content).drop_columns("timestamp").to_pylist()]


if __name__ == "__main__":
    main()
