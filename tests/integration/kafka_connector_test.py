"""Programs that take events from Kafka and give it their rows, while they and the broker are killed.

usage: kafka_connector_test.py PROGRAM [--kills N] [--server-kills N] [--seed N]
"""
import argparse
import contextlib
import itertools
import json
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
import urllib.request
from collections.abc import Iterable
from typing import Any

import backlog
from api import Api
from clusters import Cluster
from connectors import Conformance, Run, SinkConformance, SourceConformance
from frozen import freeze
from kafka_broker import (
    IS_HERE,
    MISSING,
    KafkaBroker,
    KafkaClient,
    KafkaReader,
    rows_of,
)
from machines import Machine
from program import Program, Row, assert_names, main
from source_backlog import SourceBacklog, assert_results, of_type
from waiting import wait_until

from server import free_port


class KafkaTest(Conformance, Program):
    """All share one broker, since it takes seconds to start; each has topics of its own."""
    broker: KafkaBroker
    client: KafkaClient
    numbers = itertools.count()
    more = ""  # in the declaration

    @classmethod
    def setUpClass(cls) -> None:
        if not hasattr(KafkaTest, "broker"):
            KafkaTest.broker = KafkaBroker()
            unittest.addModuleCleanup(KafkaTest.broker.close)
            KafkaTest.client = KafkaClient(KafkaTest.broker.port)

    def setUp(self) -> None:
        super().setUp()
        self.server = self.broker
        self.topic = f"topic-{next(self.numbers)}"
        self.client.make_topic(self.topic)

    def declaration(self, **changes: str) -> str:
        parameters = {"brokers": f'"127.0.0.1:{self.broker.port}"', "topic": f'"{self.topic}"'} | changes
        return f"connector C = kafka({', '.join(f'{name}: {value}' for name, value in parameters.items())}{self.more})"


class KafkaSource(KafkaTest, SourceConformance):
    kills = server_kills = 1
    refusal = "(?i)authentication failed"

    def setUp(self) -> None:
        super().setUp()
        self.subscription = f'topic: "{self.topic}"'
        signed = {"brokers": f'"127.0.0.1:{self.broker.ports["SASL_PLAINTEXT"]}"', "security_protocol": '"sasl_plaintext"', "username": '"rules"'}
        self.refused = signed | {"password": '"wrong-secret"'}
        self.signed = signed | {"password": '"geheim"'}
        self.encrypted = {"brokers": f'"127.0.0.1:{self.broker.ports["SSL"]}"', "security_protocol": '"ssl"', "ca_file": f'"{self.broker.certificate}"'}

    def publish(self, payloads: Iterable[str]) -> None:
        self.client.publish(self.topic, payloads)


class KafkaSink(KafkaTest, SinkConformance):
    sink_kills = sink_server_kills = 1
    sink_promise = "at least once"
    doubles = True

    def setUp(self) -> None:
        super().setUp()
        self.destination = f'topic: "{self.topic}"'
        self.reader = KafkaReader(self.broker.port, self.topic)
        self.addCleanup(self.reader.close)

    def received(self) -> list[Row]:
        return rows_of(self.reader.read())


class KafkaSinkExactlyOnce(KafkaSink):
    more = ", exactly_once: true"
    sink_promise = "exactly once"
    doubles = False


class KafkaBacklog(KafkaTest, SourceBacklog):
    """Partitions are merged by event time."""
    more = ', auto_offset_reset: "earliest"'

    def setUp(self) -> None:
        super().setUp()
        self.other, self.topic = self.topic, f"{self.topic}.six"
        self.client.make_topic(self.topic, 6)

    def test_two_topics_with_empty_partitions_and_small_queues(self) -> None:
        def publish(name: str, rows: list[Row]) -> None:
            topic, partitions = (self.topic, 2) if name == "orders" else (self.other, 1)
            self.client.publish_by_id(topic, rows, partitions)

        self.more += ", queued_max_messages_kbytes: 512"
        self.check_backlog(publish, 'C, order: "time"', f'C, topic: "{self.other}", max_wait: 10m')

    def test_transactions_and_a_missing_topic_do_not_block(self) -> None:
        events, expected = backlog.shop(1000)
        self.client.publish_by_id(self.topic, of_type(events, "Order"), 2)
        producer = self.client.make_producer({"transactional.id": self.topic, "transaction.timeout.ms": 600_000})
        producer.init_transactions(60)
        uncommitted = [each | {"event_type": "Payment"} for each in of_type(events, "Order")]
        for rows, partitions, finish in ((of_type(events, "Payment"), (2,), producer.commit_transaction),
                                         (uncommitted, (0, 3), producer.abort_transaction), (uncommitted, (1, 4), producer.flush)):
            producer.begin_transaction()
            for row, partition in itertools.product(rows, partitions):
                producer.produce(self.topic, json.dumps(row), partition=partition)
            producer.flush(60)
            finish(60)
        self.addCleanup(producer.abort_transaction, 60)
        run = self.begin_shop("C", "C", 'stream Refunds = Refund.from(C, topic: "absent")')
        self.check_results(run, expected)
        self.assertIn("unknown topic absent", run.said())

    def test_a_restart_after_a_kill(self) -> None:
        events, expected = backlog.shop(20_000)
        self.client.publish_by_id(self.topic, events, 6)
        self.options = ("--state-dir", "state", "--checkpoint-interval", "20ms")
        run = self.begin_shop("C", "C", queued_min_messages="60")
        output = pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: output.exists() and output.stat().st_size > 0, "the first results")
        run.kill()
        self.check_results(self.begin_shop("C", "C"), expected)

    def test_a_suspended_process_and_new_partitions(self) -> None:
        events, expected = backlog.shop(3000)
        self.client.publish_by_id(self.topic, [{"event_type": "Probe", "timestamp": events[0]["timestamp"], "id": n} for n in range(6)], 6)
        run = self.begin_shop("C", "C", "stream Probes = Probe.from(C) .emit(id: id) .to(Out)")
        wait_until(lambda: len(self.rows()) == 6, "the pipeline to catch up")
        freeze(run.process.pid)
        self.client.add_partitions(self.topic, 12)
        wait_until(lambda: len(self.client.producer.list_topics(self.topic, 60).topics[self.topic].partitions) == 12, "the partitions")
        self.client.publish_by_id(self.topic, events, 12)
        time.sleep(2.5)  # long enough to count as a stall
        run.process.send_signal(signal.SIGCONT)
        self.check_results(run, expected)

    def test_a_cluster_worker_is_killed(self) -> None:
        events, expected = backlog.shop(20_000)
        # The padding makes the backlog larger than the pipeline's buffers.
        self.client.publish_by_id(self.topic, [each | {"note": "x" * 2000} for each in events], 6)
        reader = KafkaReader(self.broker.port, self.other)
        self.addCleanup(reader.close)
        sink = f'kafka(brokers: "127.0.0.1:{self.broker.port}", topic: "{self.other}", exactly_once: true)'
        rules = backlog.rules().replace('file(path: "out.jsonl")', sink)
        # No fetch reaches this size, so each waits, and the backlog lasts for seconds on any host.
        slow = self.declaration(fetch_min_bytes="100000000", fetch_wait_max_ms="200")
        cluster = Cluster(self)
        source = f"{slow}\nstream Orders = Order.from(C)\nstream Payments = Payment.from(C)\n{rules}"
        answer = cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source})
        self.assertEqual(answer.status, 201, answer)
        self.assertTrue(reader.wait_for(1))
        cluster.owner().kill()
        assert_results(self, lambda: rows_of(reader.read()), expected, cluster.logs)

    def check_windows_after_backfill(self, has_trial_run: bool) -> None:
        """One event per second: ten minutes of history, and an hour in the topic."""
        events = [{"event_type": "T", "timestamp": 1_700_000_040 + n, "id": n} for n in range(3620)]
        self.client.publish_by_id(self.topic, events, 6)
        self.more = ""
        if has_trial_run:
            trial = self.begin("stream Seen = T.from(C) .emit(id: id)", "--state-dir", "trial")
            wait_until(lambda: "connected" in trial.said(), "the connection")
            wait_until(lambda: sum(self.client.offsets("varpulis-C", self.topic, 6)) == len(events), "the commit")
            trial.kill()
        history = self.path("history.jsonl", "".join(json.dumps(each) + "\n" for each in events[:600]))
        self.begin('connector Out = file(path: "out.jsonl")\nstream Counts = T.from(C) .watermark(out_of_order: 10s) .window(1m)'
                   " .aggregate(n: count()) .emit(n: n) .to(Out)", *self.options, "--backfill", history)
        wait_until(lambda: len(self.rows()) >= 60, "all windows")
        self.assertEqual([row["n"] for row in self.rows()[:60]], [60] * 60)

    def test_windows_after_a_backfill(self) -> None:
        self.check_windows_after_backfill(has_trial_run=False)

    def test_a_backfill_ignores_the_offsets_of_a_trial_run(self) -> None:
        self.check_windows_after_backfill(has_trial_run=True)


class KafkaDetails(KafkaTest):
    """What is Kafka's own."""

    def ended(self, run: Run) -> str:
        wait_until(lambda: run.process.poll() is not None, f"an end: {run.said()}")
        self.assertNotEqual(run.process.returncode, 0)
        return run.said()

    def read(self, topic: str, count: int) -> list[Any]:
        reader = KafkaReader(self.broker.port, topic)
        self.addCleanup(reader.close)
        return reader.wait_for(count)

    def test_what_is_known_of_a_message(self) -> None:
        topic = f"{self.topic}.three"
        self.client.make_topic(topic, 3)
        run = self.begin('connector Out = file(path: "out.jsonl")\n'
                         f'stream Seen = Order.from(C, topic: "{topic}", auto_offset_reset: "earliest")\n'
                         "    .emit(id: id, key: _key, partition: _partition, offset: _offset, headers: _headers, topic: _topic) .to(Out)")
        sent_at = int(time.time()) - 3600  # the broker deletes messages that are older than seven days, perhaps before they are read
        for i in range(6):
            self.client.publish(topic, [json.dumps({"id": i})], key=f'k"{i}', partition=i % 3, headers=[("from", "a"), ("step", "1"), ("step", "2")], timestamp=sent_at * 1000 + i)
        self.client.publish(topic, [None], key="gone", partition=0)
        wait_until(lambda: len(self.rows()) >= 7 or run.process.poll() is not None, f"7 rows: {run.said()}")
        self.assertEqual(run.stop(), 0, run.said())
        rows = {row["key"]: row for row in self.rows()}
        for i in range(6):
            row = rows[f'k"{i}']
            self.assertEqual((row["id"], row["partition"], row["offset"], row["topic"]), (i, i % 3, i // 3, topic))
            self.assertEqual(row["headers"], {"from": "a", "step": ["1", "2"]})
            self.assertEqual(row["timestamp"][:19], time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(sent_at)))
        self.assertEqual(rows["gone"].get("id"), None)
        # Others see there how far it is.
        self.assertEqual(self.client.offsets("varpulis-C", topic, 3), [3, 2, 2])

    def test_a_late_event_is_named_by_topic_partition_and_offset(self) -> None:
        run = self.begin("stream Ordered = Order.from(C) .watermark(out_of_order: 10s) .emit(id: id)", auto_offset_reset='"earliest"')
        self.client.publish(self.topic, [json.dumps({"id": i, "timestamp": 1_700_000_000 + second}) for i, second in enumerate((60, 55, 38))])
        wait_until(lambda: "is late, 12s behind the watermark" in run.said(), "it is told")
        self.assertRegex(run.said(), f'is late, .*"topic": "{self.topic}".*"_partition": 0, "_offset": 2')
        self.assertEqual(run.stop(), 0, run.said())

    def test_partitions_that_are_added(self) -> None:
        run = self.begin('connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .emit(id: id) .to(Out)', topic_metadata_refresh_interval_ms="300")
        wait_until(lambda: "connected" in run.said(), f"connected: {run.said()}")
        self.client.add_partitions(self.topic, 2)
        self.client.publish(self.topic, ['{"id": 1}'], partition=1)
        wait_until(lambda: len(self.rows()) == 1, f"a row: {run.said()}")
        self.assertEqual(run.stop(), 0, run.said())

    @staticmethod
    def unpaid_rules(sink, watermark=""):
        return (f"connector Out = {sink}\nstream Orders = Order.from(C)\nstream Payments = Payment.from(C)\n"
                f"stream Unpaid = Order as o -> NOT Payment where id == o.id {watermark} .partition_by(id) .within(40s) .emit(id: o.id) .to(Out)")

    def test_a_fast_producer_in_a_backlog_is_judged_by_its_successors(self):
        self.check_fast_producer(1)

    def test_a_fast_producer_in_one_of_four_partitions(self):
        self.client.add_partitions(self.topic, 4)
        self.check_fast_producer(4)

    def check_fast_producer(self, partitions):
        start = int(time.time() * 1000) - 4_000_000
        events = [(1000 * i + delay, kind, i, 0) for i in range(3000) for kind, delay in (("Order", 0), ("Payment", 30_500))]
        events += [(37_000 * i + 100, "Payment", -1, 600_000) for i in range(3, 70)]
        events += [(3_100_000, "Order", -2, 0), (3_150_000, "Payment", -3, 0)]
        producer = self.client.make_producer({"batch.num.messages": 37})
        for at, kind, key, error in sorted(events):
            stamp = start + at + error
            producer.produce(self.topic, json.dumps({"event_type": kind, "id": key, "timestamp": stamp}), timestamp=stamp, partition=key % partitions)
        producer.flush(60)
        run = self.begin(self.unpaid_rules('file(path: "out.jsonl")'), auto_offset_reset='"earliest"', queued_max_messages_kbytes="128")
        wait_until(lambda: -2 in self.ids_of_rows(), run.said)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["id"] for row in self.rows()], [-2], run.said())

    def test_the_watermark_waits_for_an_active_partition(self):
        self.client.add_partitions(self.topic, 2)
        producer = self.client.make_producer({"linger.ms": 0})
        start = int(time.time()) - 7200

        def send(kind, key, second, partition):
            producer.produce(self.topic, json.dumps({"event_type": kind, "id": key, "timestamp": start + second}), partition=partition)

        def send_next():
            key = next(keys)
            send("Payment", key - 20, 10 * (key - 20) + 5, 1)  # 195 s behind the other partition
            if key >= 10:  # by then, every pipeline has seen that partition
                send("Order", key, 10 * key, 0)
            producer.flush(60)
            return key

        keys = itertools.count()
        server, readers, mark = Machine(self, "one"), {}, ".watermark(out_of_order: 1s)"
        for name, settings in ("single", {}), ("shuffle", {"partitions": 2}), ("readers", {"partitions": 2, "partition_mode": "independent"}):
            topic = f"{self.topic}.{name}"
            self.client.make_topic(topic)
            readers[name] = KafkaReader(self.broker.port, topic)
            self.addCleanup(readers[name].close)
            rules = self.unpaid_rules(f'kafka(brokers: "127.0.0.1:{self.broker.port}", topic: "{topic}")', mark)
            rules += f"\nstream Paid = Order as o -> Payment {mark} .partition_by(id) .within(40s) .emit(id: o.id) .to(Out)"
            source = self.declaration(auto_offset_reset='"earliest"', group_id=f'"{topic}"') + "\n" + rules
            answer = server.call("POST", "/api/v1/pipelines", {"name": name, "source": source} | settings)
            self.assertEqual(answer.status, 201, answer)
        wait_until(lambda: send_next() >= 60, "the events")
        send("Payment", -1, 3600, 0)
        send("Order", -2, 3600, 0)
        producer.flush(60)
        for name, reader in readers.items():
            wait_until(lambda reader=reader: len(rows_of(reader.read())) >= 51, name)
            self.assertEqual(backlog.results(rows_of(reader.read())), [("Paid" if key <= 40 else "Unpaid", key) for key in range(10, 61)], name)

    def test_added_partitions_are_found_within_the_watermark(self):
        run = self.begin('connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .watermark(out_of_order: 20s) .emit(id: id) .to(Out)')
        wait_until(lambda: "connected" in run.said(), run.said)
        self.client.add_partitions(self.topic, 2)

        def publish(key, partition, age=3600):
            self.client.publish(self.topic, [json.dumps({"id": key, "timestamp": int(time.time()) - age})], partition=partition)

        publish(1, partition=1)
        wait_until(lambda: publish(0, partition=0) or "1 more partition" in run.said(), "the new partition")
        publish(0, partition=1, age=3500)  # advances the watermark
        wait_until(lambda: 1 in self.ids_of_rows() or "is late" in run.said(), "the row of the new partition")
        self.assertIn(1, self.ids_of_rows(), run.said())

    def test_rows_without_topic_go_to_that_of_their_stream(self) -> None:
        large, small = f"Large{next(self.numbers)}", f"Small{next(self.numbers)}"
        for topic in large, small:
            self.client.make_topic(topic)
        run = self.begin(f'connector Out = kafka(brokers: "127.0.0.1:{self.broker.port}")\n'
                         'stream Orders = Order.from(C, auto_offset_reset: "earliest")\n'
                         f"stream {large} = Orders .where(id >= 3) .emit(id: id) .to(Out)\n"
                         f"stream {small} = Orders .where(id < 3) .emit(id: id) .to(Out, exactly_once: true)")
        self.client.publish(self.topic, (json.dumps({"id": i}) for i in range(5)))
        self.assertEqual([row["id"] for row in rows_of(self.read(large, 2))], [3, 4])
        self.assertEqual([row["id"] for row in rows_of(self.read(small, 3))], [0, 1, 2])
        self.assertEqual(run.stop(), 0, run.said())
        assert_names(run.said(), "note[W221]", "`Out`", "`topic`", f'"{large}"')

    def check_recreated_topic(self, new_count: int) -> None:
        run = self.begin('connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .emit(id: id) .to(Out)', auto_offset_reset='"earliest"', topic_metadata_refresh_interval_ms="300")
        self.client.publish(self.topic, (json.dumps({"id": i}) for i in range(5)))
        wait_until(lambda: len(self.rows()) == 5, f"5 rows: {run.said()}")
        self.client.delete_topic(self.topic)
        wait_until(lambda: f"unknown topic {self.topic}" in run.said(), f"no topic: {run.said()}")
        run.process.send_signal(signal.SIGSTOP)  # it must find the new topic with all its messages
        self.client.make_topic(self.topic)
        # The broker removes the old partition asynchronously, and until then it may append to that one.
        wait_until(lambda: self.client.end_offset(self.topic) == 0, "an empty topic")
        self.client.publish(self.topic, (json.dumps({"id": 5 + i}) for i in range(new_count)))
        self.assertEqual(self.client.end_offset(self.topic), new_count)
        run.process.send_signal(signal.SIGCONT)
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: 4 + new_count in self.ids_of_rows() or run.process.poll() is not None, "the last row")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual(self.ids_of_rows(), list(range(5 + new_count)), run.said())
        self.assertEqual(run.said().count("was recreated"), 1, run.said())

    def ids_of_rows(self) -> list[int]:
        return [row["id"] for row in self.rows()]

    def test_a_topic_that_is_deleted_and_made_anew(self) -> None:
        self.check_recreated_topic(3)

    def test_a_recreated_topic_that_is_longer_than_the_old_one(self) -> None:
        self.check_recreated_topic(8)

    def begin_without_state(self, **changes: str) -> Run:
        """In a group that is called as the topic."""
        return self.begin('connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .emit(id: id) .to(Out)', "--durability", "none", group_id=f'"{self.topic}"', **changes)

    def wait_for_place(self, offset: int) -> None:
        wait_until(lambda: self.client.offsets(self.topic, self.topic, 1) == [offset], f"the group at {offset}")

    def test_the_place_in_a_quiet_topic_is_kept(self) -> None:
        self.client.publish(self.topic, ['{"id": 0}', '{"id": 1}'])
        run = self.begin_without_state(topic_metadata_refresh_interval_ms="300")
        self.wait_for_place(2)
        self.client.forget(self.topic)
        self.wait_for_place(2)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertIn("has no committed offset for 1 partition with existing messages, which are skipped", run.said())
        self.client.publish(self.topic, ['{"id": 2}'])
        self.begin_without_state()
        wait_until(lambda: [row["id"] for row in self.rows()] == [2], "what came in between")

    def test_a_commit_that_is_refused_is_repeated(self) -> None:
        self.client.publish(self.topic, ['{"id": 0}', '{"id": 1}'])
        member = self.client.join(self.topic, self.topic)
        run = self.begin_without_state(auto_offset_reset='"earliest"')
        wait_until(lambda: len(self.rows()) == 2 and "did not accept the offset commit" in run.said(), "a refusal")
        member.close()
        self.wait_for_place(2)
        self.assertIn("other consumers use this group", run.said())

    def lag(self, run: Run) -> dict[str, int]:
        """As Prometheus would read it."""
        found = re.search(r"http://[^ ]*/metrics", run.said())
        if found is None:
            return {}
        with urllib.request.urlopen(found[0], timeout=10) as answer:
            return {name: int(value) for name, value in re.findall(r'varpulis_source_lag\{connector="C",partition="([^"]*)"\} (\d+)', answer.read().decode())}

    def test_how_much_is_left_to_read(self) -> None:
        """Nobody takes the results, so the program has no room for more."""
        topic = f"{self.topic}.two"
        self.client.make_topic(topic, 2)
        rules = (f'connector Away = kafka(brokers: "127.0.0.1:{free_port()}", topic: "results")\n'
                 f'stream Copy = Order.from(C, topic: "{topic}", auto_offset_reset: "earliest") .emit(text: text) .to(Away)')
        self.client.publish(topic, itertools.repeat(json.dumps({"text": "x" * 200_000}), 900), partition=0)
        self.client.publish(topic, ['{"text": "a"}'] * 3, partition=1)

        def lags() -> dict[str, int]:
            """At the end of a run."""
            run = self.begin(rules, "--state-dir", "state", "--stats=json")
            wait_until(lambda: "Away: the pipeline is blocked" in run.said(), f"that it waits: {run.said()[-900:]}")
            run.stop()
            (source,) = json.loads(next(line for line in reversed(run.said().splitlines()) if line.startswith("{")))["live"]["sources"]
            return dict(source.get("lag", {}))

        wait_until(lambda: lags().get(f"{topic}/0", 0) > 100, "a lag")

    def test_nothing_is_left_behind_a_transaction(self) -> None:
        """Its end has an offset too."""
        self.path("in.jsonl", '{"id": 1}\n')
        copy = self.begin('connector In = file(path: "in.jsonl")\nstream Order = T.from(In) .emit(id: id) .to(C, exactly_once: true)')
        self.assertEqual(len(self.read(self.topic, 1)), 1, copy.said())
        self.assertEqual(copy.stop(), 0, copy.said())
        run = self.begin("stream Seen = Order.from(C) .emit(id: id)", "--metrics", "0", auto_offset_reset='"earliest"')
        wait_until(lambda: self.lag(run) == {f"{self.topic}/0": 0}, f"{self.lag(run)}: {run.said()}")

    def test_deleted_transaction_markers_are_not_a_loss(self):
        rules = 'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .emit(id: id) .to(Out)'
        for options in (("--state-dir", "state"), ("--durability", "none")):
            with self.subTest(options):
                self.topic += ".next"
                self.client.make_topic(self.topic)
                pathlib.Path(self.path("out.jsonl")).unlink(missing_ok=True)
                settings = {"auto_offset_reset": '"earliest"', "group_id": f'"{self.topic}"'}
                run = self.begin(rules, *options, **settings)
                producer = self.client.make_producer({"transactional.id": self.topic})
                producer.init_transactions(60)
                for key, finish in enumerate((producer.commit_transaction, producer.abort_transaction)):
                    producer.begin_transaction()
                    producer.produce(self.topic, json.dumps({"id": key}))
                    producer.flush()
                    finish(60)
                self.wait_for_place(4)  # two messages and two markers
                self.assertEqual(run.stop(), 0, run.said())
                self.assertEqual(self.ids_of_rows(), [0])
                self.client.delete_before(self.topic, 4)
                self.client.publish(self.topic, ['{"id": 2}'])
                run = self.begin(rules, *options, **settings)
                wait_until(lambda run=run: 2 in self.ids_of_rows() or run.process.poll() is not None, "the new row")
                self.assertEqual(run.stop(), 0, run.said())

    def test_messages_that_were_deleted_before_they_were_read(self) -> None:
        rules = 'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C) .emit(id: id) .to(Out)'
        run = self.begin(rules, auto_offset_reset='"earliest"')
        self.client.publish(self.topic, (json.dumps({"id": i}) for i in range(3)))
        wait_until(lambda: len(self.rows()) == 3, f"3 rows: {run.said()}")
        self.assertEqual(run.stop(), 0, run.said())
        self.client.publish(self.topic, (json.dumps({"id": i}) for i in range(3, 10)))
        self.client.delete_before(self.topic, 8)
        said = self.ended(self.begin(rules, auto_offset_reset='"earliest"'))
        self.assertIn("now starts at offset 8, but the pipeline must resume at 3: 5 messages in between were deleted", said)
        run = self.begin(rules, accept_loss="true")
        wait_until(lambda: len(self.rows()) == 5, f"5 rows: {run.said()}")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["id"] for row in self.rows()], [0, 1, 2, 8, 9])

    def test_rows_that_the_broker_refuses(self) -> None:
        for exactly_once in ("false", "true"):
            with self.subTest(exactly_once=exactly_once):
                topic = f"{self.topic}.{exactly_once}"
                self.client.make_topic(topic, max_message_bytes="2000")
                sizes = [10] * 40
                sizes[17] = sizes[33] = 5000
                self.path("in.jsonl", "".join(json.dumps({"id": i, "text": "x" * size}) + "\n" for i, size in enumerate(sizes)))
                run = self.begin('connector In = file(path: "in.jsonl")\nstream Alert = Order.from(In) .emit(id: id, text: text) .to(C)', "--state-dir", exactly_once,
                                 topic=f'"{topic}"', compression_type='"none"', exactly_once=exactly_once, batch_size="1500", key='"id"')
                records = self.read(topic, 38)
                # A stop would keep a row that is still being retried for the next run.
                letters = f"{exactly_once}/dead-letters.jsonl"
                wait_until(lambda file=letters: len(self.rows(file)) >= 2, "both rejections")
                self.assertEqual(run.stop(), 0, run.said())
                self.assertEqual([row["id"] for row in rows_of(records)], [i for i, size in enumerate(sizes) if size == 10])
                self.assertEqual(records[0].key(), b"0")
                refused = [json.loads(row["raw"])["id"] for row in self.rows(letters)]
                self.assertEqual(refused, [17, 33])

    def test_a_program_that_another_process_has_taken_up(self) -> None:
        self.path("in.jsonl", '{"id": 1}\n')
        rules = 'connector In = file(path: "in.jsonl")\nstream Alert = Order.from(In) .emit(id: id) .to(C, exactly_once: true)'
        first = self.begin(rules)
        self.assertEqual(len(self.read(self.topic, 1)), 1, first.said())
        wait_until(lambda: any(pathlib.Path(self.folder.name, "state").rglob("checkpoint-*")), "a checkpoint")
        shutil.copytree(self.path("state"), self.path("copy"))
        second = self.begin(rules, "--state-dir", "copy")
        ids = itertools.count(2)

        def has_ended() -> bool:
            """Whoever was replaced learns it when it writes the next time."""
            with open(self.path("in.jsonl"), "a") as file:
                file.write(json.dumps({"id": next(ids)}) + "\n")
            time.sleep(0.3)  # the interval of a poll
            return first.process.poll() is not None or second.process.poll() is not None

        wait_until(has_ended, "an end")
        self.assertIn("another process took over this pipeline", first.said())
        count = next(ids) - 1
        self.assertEqual([row["id"] for row in rows_of(self.read(self.topic, count))], list(range(1, count + 1)))

    def test_who_signs_in(self) -> None:
        self.client.add_user("ann", "geheim")
        for user, mechanism in (("rules", "PLAIN"), ("ann", "SCRAM-SHA-256")):
            changes = {"brokers": f'"127.0.0.1:{self.broker.ports["SASL_PLAINTEXT"]}"', "security_protocol": '"sasl_plaintext"', "username": f'"{user}"',
                       "password": '"geheim"', "sasl_mechanism": f'"{mechanism}"'}
            self.path("rules.vpl", self.declaration(**changes) + "\nstream S = Order.from(C) .emit(id: id)\n")
            command = [self.program, "connector", "test", "rules.vpl"]
            known = "connected to|librdkafka .* cannot authenticate to Kafka 4.0 or later with SCRAM" if mechanism.startswith("SCRAM") else "connected to"
            self.assertRegex(subprocess.run(command, cwd=self.folder.name, capture_output=True, text=True, timeout=60, check=False).stdout, known)

    def test_settings_that_cannot_be(self) -> None:
        for changes, said in (({"fetch_min_bytez": "1"}, "no option `fetch.min.bytez`"), ({"username": '"ann"'}, "a user name is set but has no effect"), ({"enable_auto_commit": "true"}, "cannot be overridden"),
                              ({"compression_type": '"zip"'}, "`compression_type` has an invalid value"), ({"auto_offset_reset": '"first"'}, "must be latest or earliest")):
            with self.subTest(changes=changes):
                self.assertIn(said, self.ended(self.begin("stream S = Order.from(C) .emit(id: id)", **changes)))

    def test_brokers_that_a_tenant_may_not_reach(self) -> None:
        source = f"{self.declaration()}\nstream Alert = T .emit(v: v) .to(C)"
        closed = Api(self, key="secret")
        closed.inject(closed.deploy(source), "T", v=1)
        allowed = Api(self, "--allow-network", "127.0.0.0/8", key="secret")
        allowed.inject(allowed.deploy(source), "T", v=2)
        self.assertEqual([row["v"] for row in rows_of(self.read(self.topic, 1))], [2])


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=1)
    options.add_argument("--server-kills", type=int, default=1)
    options.add_argument("--seed", type=int, default=1)
    given, rest = options.parse_known_args()
    KafkaSource.kills = KafkaSink.sink_kills = given.kills
    KafkaSource.server_kills = KafkaSink.sink_server_kills = given.server_kills
    Conformance.seed = given.seed
    sys.argv[1:] = [given.program, *rest]
    if not IS_HERE:
        print(f"skipped: {MISSING}")
        sys.exit()
    main()
