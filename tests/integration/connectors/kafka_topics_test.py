"""Kafka sources with a topic pattern, and sinks that write headers.

usage: kafka_topics_test.py PROGRAM
"""
import json
import pathlib
import re
import unittest

from clusters import Cluster
from connectors import Run
from kafka_broker import IS_HERE, MISSING, KafkaReader, rows_of
from keyed_load import NEVER_IDLE
from machines import Machine
from program import Program, assert_names, main
from table_topics import START_MS, Topics, await_rows
from waiting import wait_until

EARLIEST = ', auto_offset_reset: "earliest"'
SCHEMA = {"type": "record", "name": "Note", "fields": [{"name": "text", "type": "string"}]}


class WithTopics(Program):
    def setUp(self):
        super().setUp()
        self.topics = Topics(self, partitions=2)
        self.sink, self.results = self.topics.results()
        self.pattern, self.expected, self.now = f"^{self.topics.group}-in-", [], START_MS

    def send(self, topic, is_read=True):
        self.now += 1000
        self.topics.send(topic, str(self.now), self.now, {"id": self.now})
        self.topics.flush()
        if is_read:
            self.expected.append({"event_type": "Seen", "id": self.now, "origin": topic})

    def copy(self, options=""):
        return self.topics.connector() + f'stream Seen = Order.from(Log, topic: "{self.pattern}"{options}) .emit(id: id, origin: _topic) {self.sink}\n'

    def begin(self, rules):
        self.path("rules.vpl", rules)
        return Run(self, "--state-dir", "state", "--checkpoint-interval", "100ms")

    def check(self):
        await_rows(self, self.results, self.expected)

    def reader(self, topic):
        reader = KafkaReader(self.topics.broker.port, topic)
        self.addCleanup(reader.close)
        return reader


@unittest.skipIf(not IS_HERE, MISSING)
class Patterns(WithTopics):
    def test_only_topics_that_appear_later_are_read_from_their_beginning(self):
        first, other = self.topics.create("in-a"), self.topics.create("other")
        self.send(first, is_read=False)
        run = self.begin(self.copy())
        wait_until(lambda: "reading 2 partitions" in run.said(), run.said)
        self.send(other, is_read=False)
        self.send(first)
        self.send(self.topics.create("in-b"))
        self.check()
        run.kill()
        self.send(first)
        self.send(self.topics.create("in-c"))
        self.begin(self.copy())
        self.check()

    def test_a_pattern_without_a_topic_is_reported_and_waits(self):
        run = self.begin(self.copy())
        wait_until(lambda: f"no topic matches {self.pattern}" in run.said(), run.said)
        self.assertEqual(run.stop(), 0)
        self.send(self.topics.create("in-a"))
        self.begin(self.copy())
        self.check()

    def test_the_connection_test_counts_topics_but_not_internal_ones(self):
        self.topics.create("in-a")
        self.topics.create("in-b")
        self.topics.uncommitted()  # creates __consumer_offsets
        for pattern, code, said in ((self.pattern, 0, "matches 2 topics"), ("^__", 1, "no topic matches ^__")):
            self.path("rules.vpl", self.copy().replace(self.pattern, pattern))
            done = self.run_program("connector", "test", "rules.vpl", code=code)
            self.assertIn(said, done.stdout + done.stderr)

    def test_invalid_patterns_are_rejected(self):
        self.topics.create("in-a")
        second = f'stream Again = Refund.from(Log, topic: "{self.topics.group}-in-a", accept_loss: true)'
        for rules, said in ((self.copy().replace(self.pattern, "^in-("), "not a valid regular expression"),
                            (self.copy().replace(self.pattern, "in-*"), "starts with `^`"),
                            (self.copy() + 'stream Back = Order .to(Log, topic: "^out")', "cannot write to the topic pattern"),
                            (self.copy() + second, "with different parameters")):
            with self.subTest(said):
                self.assertIn(said, self.run_program("run", "-e", rules, code=1).stderr)


@unittest.skipIf(not IS_HERE, MISSING)
class Headers(WithTopics):
    def test_fields_move_from_the_payload_to_the_headers(self):
        received = [("trace", b"a\nb\x1f\\h"), ("hop", b"1"), ("hop", b"2"), ("empty", b""), ("none", None), ("\u00e6", "\u00f8".encode())]
        source = self.topics.create("in", 1)
        self.topics.client.publish(source, ['{"id": 1, "level": 3}'], headers=received)
        self.topics.client.publish(source, ['{"id": 2, "level": null}'])
        for exactly_once in ("false", "true"):
            with self.subTest(exactly_once=exactly_once):
                sink = self.topics.create(exactly_once, 1)
                self.path("rules.vpl", self.topics.connector().replace('")', f'-{exactly_once}")') + f"""
                    stream Copy = Order.from(Log, topic: "{source}"{EARLIEST}) .emit(id: id, received: _headers, level: level, added: {{"ce-type": "order"}})
                        .to(Log, topic: "{sink}", key: "level", headers: ["received", "level", "added", "levle"], exactly_once: {exactly_once})""")
                run = Run(self, "--state-dir", exactly_once)
                first, second = self.reader(sink).wait_for(2)
                self.assertEqual(first.headers(), [*received, ("level", b"3"), ("ce-type", b"order")])
                self.assertEqual((first.key(), second.headers()), (b"3", [("ce-type", b"order")]))
                self.assertEqual([sorted(row) for row in rows_of([first, second])], [["event_type", "id", "timestamp"]] * 2)
                self.assertEqual(run.stop(), 0)
                self.assertIn("rows without the field `levle`", run.said())

    def test_a_replayed_dead_letter_keeps_its_headers_and_key(self):
        from confluent_kafka.admin import AlterConfigOpType, ConfigEntry, ConfigResource
        text = "x" * 5000
        self.path("note.avsc", json.dumps(SCHEMA))
        self.path("in.jsonl", json.dumps({"id": 7, "text": text}) + "\n")
        avro = bytes([10_000 & 0x7F | 0x80, 10_000 >> 7]) + text.encode()  # the length as a zigzag varint
        for name, options in (("json", ""), ("avro", ', format: "avro", schema: "note.avsc"')):
            with self.subTest(name):
                sink = self.topics.create(name, 1, max_message_bytes="2000")
                self.path("rules.vpl", self.topics.connector() + f"""connector In = file(path: "in.jsonl")
                    stream Copy = Note.from(In) .emit(id: id, text: text) .to(Log, topic: "{sink}", key: "id", headers: "id", compression_type: "none"{options})""")
                run, letters = Run(self, "--state-dir", name), pathlib.Path(self.path(f"{name}/dead-letters.jsonl"))
                wait_until(lambda file=letters: file.exists() and file.read_text().endswith("\n"), run.said)
                self.assertEqual(run.stop(), 0)
                raised = ConfigResource("topic", sink, incremental_configs=[ConfigEntry("max.message.bytes", "9000", incremental_operation=AlterConfigOpType.SET)])
                admin = self.topics.client.admin
                admin.incremental_alter_configs([raised])[raised].result(60)
                wait_until(lambda topic=raised, client=admin: client.describe_configs([topic])[topic].result(60)["max.message.bytes"].value == "9000", "the new limit")
                self.run_program("dlq", "replay", name, "-f", "rules.vpl")
                [record] = self.reader(sink).wait_for(1)
                self.assertEqual((record.key(), record.headers()), (b"7", [("id", b"7")]))
                self.assertEqual(record.value() if name == "avro" else json.loads(record.value())["text"], avro if name == "avro" else text)

    def test_a_literal_header_is_rejected_with_the_form_that_works(self):
        for value in ('"Origin: rules"', '{"origin": "rules"}', "[]"):
            with self.subTest(value):
                self.path("rules.vpl", self.topics.connector() + f'stream Copy = Order .to(Log, topic: "out", key: "id", headers: {value})')
                done = self.run_program("check", "rules.vpl", code=1)
                assert_names(done.stdout + done.stderr, "not a list of field names", 'headers: "meta"')


@unittest.skipIf(not IS_HERE, MISSING)
class Deployed(WithTopics):
    def test_a_deleted_topic_is_reported_and_may_return(self):
        kept, deleted, gone = (self.topics.create(f"in-{name}") for name in "abc")
        for topic in (kept, deleted, deleted, deleted, gone):
            self.send(topic)
        run = self.begin(self.copy(EARLIEST))
        self.check()
        self.topics.client.delete_topic(deleted)
        wait_until(lambda: f"topic {deleted} was deleted" in run.said(), run.said)
        self.send(kept)
        self.check()
        self.send(self.topics.create("in-b"))
        self.check()
        self.assertEqual(run.stop(), 0)
        self.topics.client.delete_topic(gone)
        self.send(kept)
        run = self.begin(self.copy(EARLIEST))
        self.check()
        self.assertRegex(run.said(), f"no longer exist.*: {re.escape(gone)}\n")

    def test_the_backlog_of_many_topics_is_merged_by_time_for_chained_rules(self):
        topics = [self.topics.create(f"in-{number}") for number in range(30)]
        for number in range(3000):
            at = START_MS + number * 1000
            self.topics.send(topics[number % 30], str(number), at, {"event_type": "Order", "id": number})
            if number % 100:
                self.topics.send(topics[number * 7 % 30], "pay", at + 500, {"event_type": "Payment", "id": number})
        self.topics.send(topics[0], "end", START_MS + 4_000_000, {"event_type": "Payment", "id": -1})
        self.topics.flush()
        self.expected = [{"event_type": "Unpaid", "id": number} for number in range(0, 3000, 100)]
        Machine(self, "server").deploy(NEVER_IDLE + self.topics.connector() + f"""
            stream Orders = Order.from(Log, topic: "{self.pattern}"{EARLIEST}) .where(id >= 0)
            stream Unpaid = Orders as o -> NOT Payment where id == o.id .watermark(out_of_order: 1s) .within(5s) .emit(id: o.id) {self.sink}""")
        self.check()

    def test_tasks_share_new_topics_across_a_failover(self):
        cluster = Cluster(self)
        for name, options in (("shuffled", ""), ("own", ', partitioned_by: "id"')):
            with self.subTest(name):
                self.pattern = f"^{self.topics.group}-{name}-"
                first = self.topics.create(f"{name}-a")
                self.send(first)
                rules = self.copy(EARLIEST + options).replace(".emit", ".partition_by(id) .window(1) .aggregate(id: last(id), topic: last(_topic)) .emit")
                cluster.command("deploy", self.path(f"{name}.vpl", rules.replace("origin: _topic", "origin: topic")), "--partitions", "2")
                self.check()
                for suffix in "bc":
                    later = self.topics.create(f"{name}-{suffix}")
                    for topic in (first, later) * 4:
                        self.send(topic)
                    if (name, suffix) == ("own", "b"):
                        cluster.workers["w1"].kill()
                    self.check()

    def test_a_table_is_filled_from_a_pattern(self):
        north, payments = self.topics.create("in-north"), self.topics.create("payments")
        self.topics.send(north, "ada", START_MS, {"customer": "ada", "max": 1})
        self.topics.flush()
        server = Machine(self, "server")
        server.deploy(self.topics.connector() + f"""table Limits = Limit.from(Log, topic: "{self.pattern}") .key(customer)
            stream Seen = Payment.from(Log, topic: "{payments}"{EARLIEST}) .emit(max: Limits[customer].max) {self.sink}""")
        self.topics.send(self.topics.create("in-south"), "bob", START_MS + 1, {"customer": "bob", "max": 2})
        self.topics.await_commit()
        server.restart()
        for customer in ("ada", "bob"):
            self.topics.send(payments, customer, START_MS + 2, {"customer": customer})
        self.topics.flush()
        self.expected = [{"event_type": "Seen", "max": limit} for limit in (1, 2)]
        self.check()


if __name__ == "__main__":
    main()
