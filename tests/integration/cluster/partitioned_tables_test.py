"""In each partition mode, tables and computed time limits give the results of one pipeline, and inspection lists each entry once.

usage: partitioned_tables_test.py PROGRAM
"""
import collections
import json
import random
import re
import unittest

from clusters import Cluster
from kafka_broker import IS_HERE, MISSING
from keyed_load import NEVER_IDLE, Sink
from machines import Machine
from program import Program, assert_names, main
from table_topics import START_MS, Topics, assert_table, await_rows, inspect, state_page
from upgrades import TO_HOOK
from waiting import wait_until

TASKS, STEP_MS, DAY_MS = 4, 10, 86_400_000
CUSTOMERS = [f"customer-{number:02}" for number in range(24)]
CURRENCIES, SHOPS, BLOCKED = ("chf", "dkk", "eur", "gbp", "usd"), ("bakery", "casino", "kiosk", "pawnshop"), ("casino", "pawnshop")
TYPES = ("LimitChange", "RateChange", "OrderChange", "Payment", "Receipt")
# Limits and Orders are divided by customer, and each task has a copy of Rates. No deadline equals the time of an event.
RULES = """
table Limits = LimitChange {LimitChange} .key(customer) .delete_when(max < 0)
table Rates = RateChange {RateChange} .key(currency) .delete_when(rate < 0)
table Orders = OrderChange {OrderChange} .key(customer, item) .delete_when(total < 0)
table Blocked = file("blocked.txt")
stream Payments = Payment {Payment}
stream Receipts = Receipt {Receipt}
stream Over = Payment .where(amount * Rates[currency].rate > Limits[customer].max)
    .emit(customer: customer, id: id, rate: Rates[currency].rate, max: Limits[customer].max) SINK
stream Flagged = Payment .where(shop in Blocked) .emit(customer: customer, id: id) SINK
stream Unconfirmed = Payment as p -> NOT Receipt where customer == p.customer .partition_by(customer) .within(p.steps * 10ms + 5ms)
    .emit(customer: p.customer, id: p.id) SINK
"""
# Only one pipeline and a shuffle accept aggregates.
ORDERED = "stream Ordered = Orders .partition_by(customer) .aggregate(n: count(), top: max(total)) .emit(customer: customer, n: n, top: coalesce(top, -1.0)) SINK\n"
TIERS = "stream Tiers = Limits .partition_by(tier) .aggregate(n: count(), top: max(max)) .emit(tier: tier, n: n, top: coalesce(top, -1.0)) SINK\n"
TABLES = {"LimitChange": ("Limits", ("customer",), "max"), "RateChange": ("Rates", ("currency",), "rate"), "OrderChange": ("Orders", ("customer", "item"), "total")}
AGGREGATES = {"Orders": ("Ordered", "customer", "total"), "Limits": ("Tiers", "tier", "max")}


class Model:
    """Generates events, and computes the tables and the results of RULES, ORDERED and TIERS."""

    def __init__(self):
        self.random, self.now = random.Random(1), START_MS
        self.tables = {name: {} for name, _, _ in TABLES.values()}
        self.results, self.waiting = [], []

    def emit(self, stream, **fields):
        self.results.append({"event_type": stream} | fields)

    def group(self, table, value):
        _, field, measure = AGGREGATES[table]
        values = [row[measure] for row in self.tables[table].values() if row[field] == value]
        return {field: value, "n": len(values), "top": float(max(values, default=-1))}

    def change(self, kind, row):
        table, key_fields, measure = TABLES[kind]
        rows, key = self.tables[table], tuple(row[field] for field in key_fields) if len(key_fields) > 1 else row[key_fields[0]]
        groups = dict.fromkeys(each[AGGREGATES[table][1]] for each in (rows.get(key), row) if each) if table in AGGREGATES else {}
        before = [self.group(table, value) for value in groups]
        rows.pop(key, None)
        if row[measure] >= 0:
            rows[key] = row
        for value, earlier in zip(groups, before, strict=True):
            if self.group(table, value) != earlier:
                self.emit(AGGREGATES[table][0], **self.group(table, value))

    def pay(self, payment):
        customer = payment["customer"]
        limit, rate = self.tables["Limits"].get(customer), self.tables["Rates"].get(payment["currency"])
        if limit and rate and payment["amount"] * rate["rate"] > limit["max"]:
            self.emit("Over", customer=customer, id=payment["id"], rate=rate["rate"], max=limit["max"])
        if payment["shop"] in BLOCKED:
            self.emit("Flagged", customer=customer, id=payment["id"])
        self.waiting.append((self.now + payment["steps"] * STEP_MS + 5, payment))

    def apply(self, kind, **fields):
        self.now += STEP_MS
        for deadline, payment in sorted(self.waiting, key=lambda each: each[0]):
            if deadline < self.now:
                self.emit("Unconfirmed", customer=payment["customer"], id=payment["id"])
        self.waiting = [(deadline, payment) for deadline, payment in self.waiting
                        if deadline > self.now and (kind, fields.get("customer")) != ("Receipt", payment["customer"])]
        if kind == "Payment":
            self.pay(fields)
        elif kind in TABLES:
            self.change(kind, fields)
        return kind, self.now, fields

    def payment(self, customer, steps):
        pick = self.random.choice
        return self.apply("Payment", id=self.now, customer=customer, currency=pick(CURRENCIES), shop=pick(SHOPS), amount=self.random.randrange(100), steps=steps)

    def random_event(self):
        pick = self.random.choice
        kind, customer = pick((*TYPES, "Payment")), pick(CUSTOMERS)
        value = -1 if self.random.random() < 0.2 else self.random.randrange(200)
        if kind == "Payment":
            return self.payment(customer, self.random.randrange(1, 300))
        return self.apply(kind, **{"LimitChange": {"customer": customer, "max": value, "tier": pick(("gold", "silver", "basic"))},
                                   "RateChange": {"currency": pick(CURRENCIES), "rate": min(value, value % 4 + 1)},
                                   "OrderChange": {"customer": customer, "item": pick("abc"), "total": value},
                                   "Receipt": {"customer": customer}}[kind])

    def events(self, count):
        return [self.random_event() for _ in range(count)]

    def last_events(self):
        """They pass all deadlines in each partition, and open one partial match per customer."""
        self.now += 1000 * STEP_MS
        return [self.payment(customer, DAY_MS // STEP_MS) for customer in CUSTOMERS]


def by_key(rows):
    """The rows of one aggregate and group have a defined order."""
    groups = collections.defaultdict(list)
    for row in rows:
        if "n" in row:
            groups[row.get("customer"), row.get("tier")].append((row["n"], row["top"]))
    return groups


class Modes(Program):
    """A subclass provides the input."""

    def setUp(self):
        super().setUp()
        self.model = Model()

    def request_deployment(self, server, source, **settings):
        files = [{"path": "blocked.txt", "content": "".join(f"{shop}\n" for shop in BLOCKED)}]
        return server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": NEVER_IDLE + source, "files": files} | settings)

    def deploy(self, server, source, mode):
        settings = {} if mode is None else {"partitions": TASKS} | ({"partition_mode": mode} if mode == "independent" else {})
        answer = self.request_deployment(server, source, **settings)
        self.assertEqual(answer.status, 201, answer)
        if mode is not None:
            self.assertEqual(server.call("GET", "/api/v1/pipelines/rules/scaling").json["mode"], mode)

    def check(self, server, results, rules):
        streams = set(re.findall(r"^stream (\w+)", rules, re.MULTILINE)) - {"Payments", "Receipts"}
        expected = [row for row in self.model.results if row["event_type"] in streams]
        self.assertEqual({row["event_type"] for row in expected}, streams)
        await_rows(self, results, expected)
        self.assertEqual(by_key(results()), by_key(expected))

        def open_matches():
            return [(entry["key"], len(entry["events"])) for entry in state_page(server, "stream=Unconfirmed")["entries"]]

        wait_until(lambda: open_matches() == [(customer, 1) for customer in CUSTOMERS], open_matches, 30)
        for table, rows in self.model.tables.items():
            assert_table(server, table, rows, page_size=7)
        self.assertEqual([entry["key"] for entry in inspect(server, "Blocked", "--all")], list(BLOCKED))
        for table, keys in (("Limits", CUSTOMERS), ("Rates", CURRENCIES)):
            for key in keys:
                row = self.model.tables[table].get(key)
                self.assertEqual([entry["fields"] for entry in state_page(server, f"stream={table}&key={key}")["entries"]], [row] if row else [], key)
        for key, row in list(self.model.tables["Orders"].items())[:8]:
            self.assertEqual([entry["fields"] for entry in inspect(server, "Orders", "--key", json.dumps(key))], [row])
        customer = min(self.model.tables["Limits"])
        self.assertCountEqual([entry["stream"] for entry in inspect(server, "--key", customer)], ["Limits", "Unconfirmed"])


class Requests(Modes):
    def source(self, rules):
        return rules.format_map(dict.fromkeys(TYPES, ""))

    def check_mode(self, mode, rules, task_counts=()):
        server, sink = Machine(self, "server", *TO_HOOK), Sink(self)
        self.deploy(server, sink.attach(self.source(rules)), mode)

        def send(events):
            body = {"events": [{"event_type": kind, "timestamp": time} | fields for kind, time, fields in events]}
            for _ in range(2):  # the repetition must have no effect
                answer = server.post("events-batch", body, Idempotency_Key=str(self.model.now))
                self.assertEqual((answer.status, answer.json.get("accepted")), (200, len(events)), answer)

        send(self.model.events(400))
        server.restart()
        for count in task_counts:
            send(self.model.events(400))
            server.command("scale", "rules", "--partitions", str(count))
        send(self.model.events(400))
        send(self.model.last_events())
        self.check(server, sink.rows, rules)

    def test_one_pipeline(self):
        self.check_mode(None, RULES + ORDERED + TIERS)

    def test_independent_tasks(self):
        self.check_mode("independent", RULES)

    def test_a_shuffle_with_aggregates(self):
        self.check_mode("shuffle", RULES + ORDERED + TIERS, task_counts=(7, 1, 3))

    def test_a_shuffle_is_rescaled(self):
        self.check_mode("shuffle", RULES, task_counts=(7, 1, 3))

    def test_a_shuffle_runs_the_lookups_in_its_tasks(self):
        self.path("blocked.txt", "casino\n")
        for rules in (RULES, RULES + ORDERED + TIERS):
            report = self.run_program("check", "--partitioning", self.path("rules.vpl", self.source(rules).replace("SINK", ""))).stdout
            assert_names(report, "Tasks:", "Limits", "Rates", "Over", "Unconfirmed")

    def test_independent_tasks_reject_an_aggregate_over_a_table(self):
        server = Machine(self, "server")
        answer = self.request_deployment(server, self.source(RULES + TIERS).replace("SINK", ""), partitions=TASKS, partition_mode="independent")
        self.assertEqual(answer.status, 400, answer)
        assert_names(answer.json["error"], "Tiers", "Hint:")
        self.assertEqual(server.pipelines(), {})


@unittest.skipIf(not IS_HERE, MISSING)
class KafkaInput(Modes):
    def setUp(self):
        super().setUp()
        self.topics = Topics(self, partitions=TASKS)
        # The partitions of a topic that each task reads need not be a multiple of the tasks.
        self.names = {kind: self.topics.create(kind, TASKS - 1 if kind == "RateChange" else TASKS) for kind in TYPES}
        self.sink, self.results = self.topics.results()

    def source(self, rules, divided=()):
        def clause(kind):
            key = ', partitioned_by: "customer"' if kind in divided else ""
            return f'.from(Log, topic: "{self.names[kind]}", auto_offset_reset: "earliest"{key})'

        return self.topics.connector() + rules.format_map({kind: clause(kind) for kind in TYPES}).replace("SINK", self.sink)

    def publish(self, events):
        """Event times are message timestamps. Limits and rates are deleted by tombstones."""
        for kind, time, fields in events:
            is_tombstone = fields.get("max", fields.get("rate", 0)) < 0
            self.topics.send(self.names[kind], fields.get("customer") or fields["currency"], time, None if is_tombstone else fields)
        self.topics.flush()

    def check_mode(self, mode, divided=(), server=None, rules=RULES):
        """Each part of the input is a backlog, which the merge by event time orders exactly."""
        cluster, server = server, server or Machine(self, "server", "--checkpoint-interval", "200ms")
        self.publish(self.model.events(400))
        self.deploy(server, self.source(rules, divided), mode)
        self.topics.await_commit()
        if cluster:
            server.command("pause", "rules")
        else:
            server.kill()
        self.publish(self.model.events(400) + self.model.last_events())
        if cluster:
            server.command("resume", "rules")
        else:
            server.start()
        self.check(server, self.results, rules)


BY_CUSTOMER = ("LimitChange", "OrderChange", "Payment", "Receipt")


class Kafka(KafkaInput):
    def test_one_pipeline(self):
        self.check_mode(None, rules=RULES + ORDERED + TIERS)

    def test_independent_tasks_behind_a_reader(self):
        self.check_mode("independent")

    def test_independent_tasks_with_partitioned_topics(self):
        self.check_mode("independent", BY_CUSTOMER)

    def test_source_partitions(self):
        self.check_mode("source", BY_CUSTOMER)

    def test_source_partitions_read_a_topic_without_a_declared_key_in_each_task(self):
        self.check_mode("source", BY_CUSTOMER[1:])

    def test_a_shuffle(self):
        self.check_mode("shuffle", rules=RULES + ORDERED + TIERS)

    def test_source_partitions_reject_what_a_task_cannot_compute(self):
        server = Machine(self, "server")
        for rules, divided, names in [(RULES + ORDERED, BY_CUSTOMER, ["Ordered", "Hint:"]), (RULES, TYPES, ["Rates", "`partitioned_by`"])]:
            with self.subTest(names[0]):
                answer = self.request_deployment(server, self.source(rules, divided), partitions=TASKS)
                self.assertEqual(answer.status, 400, answer)
                assert_names(answer.json["error"], *names)
                self.assertEqual(server.pipelines(), {})


class OnCluster(KafkaInput):
    def cluster(self):
        return Cluster(self, worker_options=("--checkpoint-interval", "1s"))

    def test_independent_tasks(self):
        self.check_mode("independent", server=self.cluster())

    def test_source_partitions(self):
        self.check_mode("source", BY_CUSTOMER, self.cluster())

    def test_a_shuffle(self):
        self.check_mode("shuffle", server=self.cluster(), rules=RULES + ORDERED + TIERS)


if __name__ == "__main__":
    main()
