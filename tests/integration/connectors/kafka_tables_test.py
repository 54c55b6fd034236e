"""A table reads a Kafka topic as a changelog: from its beginning, with tombstones, and in the order of event time.

usage: kafka_tables_test.py PROGRAM
"""
import json
import unittest

from kafka_broker import IS_HERE, MISSING
from keyed_load import NEVER_IDLE
from machines import Machine
from program import Program, main
from table_topics import START_MS, Topics, assert_table, await_rows, inspect
from waiting import wait_until

TABLE = 'table Limits = LimitChange .from(Log, topic: "{limits}"{options}) .key(customer)\n'
SEEN = 'stream Seen = Payment .from(Log, topic: "{payments}", auto_offset_reset: "earliest") {order} .emit(id: id, max: coalesce(Limits[customer].max, -1)) {sink}\n'
BY_LIMIT = "table ByLimit = LimitChange .key(max)\n"
WATERMARK = ".watermark(out_of_order: 10s)"


@unittest.skipIf(not IS_HERE, MISSING)
class Changelog(Program):
    def setUp(self):
        super().setUp()
        self.topics = Topics(self, partitions=3)
        self.limits, self.payments = self.topics.create("limits"), self.topics.create("payments")
        self.sink, self.results = self.topics.results()
        self.server = Machine(self, "server", "--checkpoint-interval", "200ms")
        self.now, self.expected = START_MS, []

    def source(self, rules=TABLE + SEEN, options="", order=""):
        self.topics.flush()
        return NEVER_IDLE + self.topics.connector() + rules.format(limits=self.limits, payments=self.payments, sink=self.sink, options=options, order=order)

    def reload(self, rules, order=""):
        answer = self.server.post("reload", {"source": self.source(rules, order=order)})
        self.assertEqual(answer.status, 200, answer)

    def publish(self, key, value):
        self.now += 1000
        self.topics.send(self.limits, key, self.now, value)

    def change(self, customer, limit, key=None):
        self.publish(key or customer, {"customer": customer, "max": limit})

    def expect(self, **limits):
        """Publishes a payment for each customer, whose lookup must give this limit; -1: no row."""
        for customer, limit in limits.items():
            self.now += 1000
            self.topics.send(self.payments, customer, self.now, {"id": self.now, "customer": customer})
            self.expected.append({"event_type": "Seen", "id": self.now, "max": limit})

    def advance_watermark(self):
        """This payment stays behind the watermark itself."""
        self.topics.send(self.payments, "ada", self.now + 60_000, {"id": 0, "customer": "ada"})

    def check(self, **limits):
        """Compares the results, and the table with `limits`."""
        self.topics.flush()
        await_rows(self, self.results, self.expected)
        assert_table(self.server, "Limits", {customer: {"customer": customer, "max": limit} for customer, limit in limits.items()})

    def publish_history(self):
        self.expect(ada=-1)
        self.change("ada", 1)
        self.change("bob", 2)
        self.expect(ada=1, bob=2)
        self.change("ada", 3)
        self.publish("bob", None)
        self.publish("nobody", None)
        self.expect(ada=3, bob=-1)
        self.change("bob", 4)
        self.publish("ada", None)
        self.expect(ada=-1, bob=4)

    def test_a_backlog_sees_no_later_change_and_a_restart_keeps_the_message_keys(self):
        self.publish_history()
        self.server.deploy(self.source())
        self.check(bob=4)
        self.server.kill()
        self.expect(bob=4)
        self.publish("bob", None)
        self.change("eve", 5)
        self.expect(bob=-1, eve=5)
        self.topics.flush()
        self.server.start()
        self.check(eve=5)

    def test_a_watermark_orders_a_tombstone_by_its_message_timestamp(self):
        self.publish_history()
        self.advance_watermark()
        self.server.deploy(self.source(order=WATERMARK))
        self.check(bob=4)

    def test_a_tombstone_does_not_hold_the_watermark_of_its_table(self):
        self.publish_history()
        self.advance_watermark()
        self.topics.send(self.limits, "eve", self.now + 60_000, {"customer": "eve", "max": 0})  # stays behind the watermark
        self.server.deploy(self.source(TABLE.replace(".key", f"{WATERMARK} .key") + SEEN, order=WATERMARK))
        self.check(bob=4)

    def test_payments_that_wait_for_the_watermark_see_their_limits_although_the_topic_is_read_again(self):
        self.publish_history()
        self.server.deploy(self.source(order=WATERMARK))
        self.topics.await_commit()
        self.reload(TABLE + SEEN + BY_LIMIT, WATERMARK)
        self.expect(ada=-1, bob=4)
        self.advance_watermark()
        self.check(bob=4)

    def test_a_tombstone_removes_the_rows_last_written_under_its_message_key(self):
        for customer, key in (("ada", "family"), ("bob", "family"), ("cy", "family"), ("cy", "own"), ("dan", b"\xff\x01"), ("eve", b"\xfe\x01")):
            self.change(customer, 1, key)
        for key in ("family", "cy", b"\xff\x01"):
            self.publish(key, None)
        self.expect(ada=-1, bob=-1, cy=1, dan=-1, eve=1)
        self.server.deploy(self.source())
        self.check(cy=1, eve=1)

    def test_the_message_key_of_a_numeric_key_is_compared_as_a_string(self):
        for customer, key in ((1, "1"), (2, "02"), (3, "3"), (4, "04"), (5, "6"), (6, "5")):
            self.change(customer, 1, key)
        self.server.deploy(self.source())
        self.topics.await_commit()
        self.server.stop()
        for key in ("1", "2", "03", "04", "5"):
            self.publish(key, None)
        self.expect(ada=-1)
        self.topics.flush()
        self.server.start()
        await_rows(self, self.results, self.expected)
        assert_table(self.server, "Limits", {customer: {"customer": customer, "max": 1} for customer in (2, 3, 5)})

    def test_a_new_table_ignores_the_offsets_of_the_group(self):
        self.change("ada", 1)
        self.change("bob", 2)
        self.server.deploy(self.source('stream Changes = LimitChange .from(Log, topic: "{limits}", auto_offset_reset: "earliest") .emit(max: max)'))
        wait_until(lambda: self.topics.uncommitted() == 0, "the offsets of the group")
        self.server.command("undeploy", "rules")
        self.expect(ada=1, bob=2)
        self.server.deploy(self.source(options=', auto_offset_reset: "latest"'))
        self.check(ada=1, bob=2)

    def test_a_reload_reads_the_topic_again_only_for_other_tables(self):
        def processed():
            return self.server.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"]

        self.publish_history()
        self.server.deploy(self.source())
        self.check(bob=4)
        before = processed()
        self.reload(TABLE + SEEN + 'stream Refunds = Refund .from(Log, topic: "{payments}", auto_offset_reset: "earliest") .where(id < 0) .emit(id: id)')
        self.expect(bob=4)
        self.check(bob=4)
        wait_until(lambda: processed() >= before + 2, "the payment, as both types")
        self.assertEqual(processed(), before + 2)
        self.reload(TABLE + SEEN + BY_LIMIT)
        self.expect(ada=-1, bob=4)
        self.check(bob=4)
        assert_table(self.server, "ByLimit", {4: {"customer": "bob", "max": 4}})

    def test_a_reload_fills_a_table_whose_filter_has_changed(self):
        self.change("ada", 1)
        self.change("bob", 20)
        self.expect(ada=-1, bob=20)
        self.server.deploy(self.source(TABLE.replace(".key", ".where(max > 10) .key") + SEEN))
        self.check(bob=20)
        self.reload(TABLE + SEEN)
        self.expect(ada=1, bob=20)
        self.check(ada=1, bob=20)

    def test_a_rollback_fills_the_table_that_it_restores(self):
        self.publish_history()
        self.server.deploy(self.source(TABLE + SEEN + BY_LIMIT))
        self.check(bob=4)
        self.reload(TABLE + SEEN)
        self.server.command("rollback", "rules")
        self.expect(bob=4)
        self.check(bob=4)
        assert_table(self.server, "ByLimit", {4: {"customer": "bob", "max": 4}})

    def test_a_topic_that_only_a_table_reads_is_a_changelog(self):
        self.publish_history()
        self.server.deploy(self.source('stream Changes = LimitChange .from(Log, topic: "{limits}")\ntable Limits = Changes .key(customer)\n' + SEEN))
        self.check(bob=4)

    def test_debezium_deletes_and_tombstones_remove_rows(self):
        def capture(operation, customer, before=None, after=None):
            rows = {name: None if row is None else {"customer": customer} | row for name, row in (("before", before), ("after", after))}
            self.publish(json.dumps({"customer": customer}), rows | {"op": operation, "source": {"table": "limits", "ts_ms": self.now + 1000}})

        for customer in ("ada", "bob", "cy", "dan"):
            capture("r", customer, after={"max": 1})
        capture("c", "eve", after={"max": 2})
        capture("u", "ada", {"max": 1}, {"max": 3})
        self.expect(ada=3, bob=1, cy=1, dan=1, eve=2)
        capture("d", "bob", before={})  # only the primary key
        capture("d", "cy", before={"max": 1})
        self.expect(bob=-1, cy=-1)
        for customer in ("cy", "dan"):  # compaction has removed the delete of the latter
            self.publish(json.dumps({"customer": customer}), None)
        capture("c", "cy", after={"max": 4})
        self.expect(ada=3, bob=-1, cy=4, dan=-1, eve=2)
        self.server.deploy(self.source(options=', envelope: "debezium"'))
        await_rows(self, self.results, self.expected)
        self.assertEqual([(row["key"], row["fields"]["max"]) for row in inspect(self.server, "Limits")], [("ada", 3), ("cy", 4), ("eve", 2)])
        self.assertEqual(self.server.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], 0)


if __name__ == "__main__":
    main()
