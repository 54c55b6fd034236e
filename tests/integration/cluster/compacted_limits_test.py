"""A table from a compacted Kafka topic gives exact alerts through kills, a reload and a change from two workers to four.

usage: compacted_limits_test.py PROGRAM
"""
import concurrent.futures
import contextlib
import random
import threading
import unittest

from clusters import Cluster
from kafka_broker import IS_HERE, MISSING
from keyed_load import NEVER_IDLE, await_spread, deploy_independent
from program import Program, main
from table_topics import HOUR_MS, START_MS, Topics, assert_table, await_rows, inspect
from waiting import wait_until

TASKS, ON_TWO, ON_FOUR = 4, [2, 2], [1, 1, 1, 1]
RULES = """
table Limits = LimitChange .from(Log, topic: "{limits}"{options}) {order} .key(customer)
stream Payments = Payment .from(Log, topic: "{payments}", auto_offset_reset: "earliest"{options})
stream Over = Payment {order} .where(amount > Limits[customer].max) .emit(id: id, max: Limits[customer].max) {sink}
stream Unknown = Payment {order} .where(customer not in Limits) .emit(id: id) {sink}
"""
# It reads a field of the table that no stream has read before.
AUDIT = "stream Audit = Payment {order} .where(audited and customer in Limits) .emit(id: id, tier: Limits[customer].tier) {sink}\n"
SECOND_TABLE = "table Gold = LimitChange .key(customer) .delete_when(tier != \"gold\")\n"


def name_of(number):
    return f"customer-{number:07}"


class LimitLoad:
    """Publishes limits and payments, and computes the table and the alerts that they must give."""

    def __init__(self, test, customers):
        self.topics, self.customers, self.random = Topics(test, partitions=2 * TASKS), customers, random.Random(1)
        # Only the history is old enough to be compacted, so that the versions that payments see remain.
        self.limits = self.topics.create("limits", cleanup_policy="compact", segment_ms=str(HOUR_MS), min_compaction_lag_ms=str(6 * HOUR_MS),
                                         min_cleanable_dirty_ratio="0")
        self.payments = self.topics.create("payments")
        self.now, self.rows, self.alerts, self.rounds, self.is_audited = START_MS, {}, [], 0, False
        self.changed = []  # the customers of the last round
        self.sending = concurrent.futures.Future()

    def change(self, customer):
        self.now += 1
        self.rows[customer] = {"customer": customer, "max": self.random.randrange(1000), "tier": self.random.choice(("gold", "silver", "basic"))}
        self.topics.send(self.limits, customer, self.now, self.rows[customer])

    def delete(self, customer):
        self.now += 1
        self.rows.pop(customer, None)
        self.topics.send(self.limits, customer, self.now, None)

    def change_or_delete(self, customer):
        (self.delete if self.random.random() < 0.3 else self.change)(customer)

    def pay(self, customer):
        self.now += 1
        payment = {"timestamp": self.now, "id": self.now, "customer": customer, "amount": self.random.randrange(1500), "audited": self.is_audited}
        self.topics.send(self.payments, customer, self.now, payment)
        row = self.rows.get(customer)
        if row is None:
            self.alerts.append({"event_type": "Unknown", "id": self.now})
            return
        if payment["amount"] > row["max"]:
            self.alerts.append({"event_type": "Over", "id": self.now, "max": row["max"]})
        if payment["audited"]:
            self.alerts.append({"event_type": "Audit", "id": self.now, "tier": row["tier"]})

    def sample(self, count):
        return [name_of(number) for number in self.random.sample(range(self.customers), count)]

    def publish_history(self):
        """The first message of each partition is superseded, so that its absence proves the compaction."""
        numbers = range(self.customers + self.customers // 20)
        for number in numbers:
            self.change(name_of(number))
        for number in [*numbers[:200], *numbers[200::10]]:
            self.change(name_of(number))
        for customer in self.sample(len(numbers) - self.customers):
            self.delete(customer)
        self.topics.flush()
        self.now = START_MS + 10 * HOUR_MS

    def publish_backlog(self):
        """Payments between the changes of the same customers, which only the merge by event time puts in order."""
        busy = self.sample(200)
        for _ in range(3000):
            self.random.choice((self.change_or_delete, self.pay))(self.random.choice(busy))
        for customer in self.sample(self.customers // 20):
            self.pay(customer)
        self.topics.flush()

    def advance_watermarks(self):
        """These messages stay behind the watermarks themselves, so they have no effect."""
        for customer in self.sample(200):
            for topic in (self.limits, self.payments):
                self.topics.send(topic, customer, self.now + 60_000, {"customer": customer})
        self.topics.flush()

    def is_compacted(self):
        return all(self.topics.client.first_offset(self.limits, partition) for partition in range(self.topics.partitions))

    def publish_round(self):
        """The topics of a live pipeline have no common order, so a customer has either a change or a payment in one round."""
        customers = self.sample(200)
        paying = [*self.changed, *customers[100:]]
        self.changed = [customer for customer in customers[:100] if customer not in paying]
        for customer in self.changed:
            self.change_or_delete(customer)
        for customer in paying:
            self.pay(customer)
        self.topics.await_commit()
        self.rounds += 1

    def await_round(self):
        """One that begins after this call."""
        goal = self.rounds + 2
        wait_until(lambda: self.rounds >= goal or self.sending.done(), "another round", 120, progress=lambda: self.rounds)
        if self.sending.done():
            self.sending.result()

    @contextlib.contextmanager
    def running(self):
        stop = threading.Event()

        def send():
            while not stop.is_set():
                self.publish_round()

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            self.sending = pool.submit(send)
            try:
                yield
                self.await_round()
            finally:
                stop.set()
        self.sending.result()


@unittest.skipIf(not IS_HERE, MISSING)
class CompactedLimits(Program):
    def deploy(self, customers, options="", order=""):
        self.load = load = LimitLoad(self, customers)
        load.publish_history()
        self.assertEqual(len(load.rows), customers)
        load.publish_backlog()
        self.cluster = Cluster(self, workers=4, worker_options=("--checkpoint-interval", "2s"))
        wait_until(load.is_compacted, "the compaction", interval=0.5)
        sink, self.results = load.topics.results()
        settings = {"limits": load.limits, "payments": load.payments, "sink": sink, "options": options, "order": order}
        self.source = lambda rules: NEVER_IDLE + load.topics.connector() + rules.format_map(settings)
        deploy_independent(self.cluster, self.source(RULES), TASKS, workers=2)

    def await_spread(self, shares):
        return await_spread(self.cluster, shares, counts_readers=False)

    def kill_and_restart(self, victim):
        victim.kill()
        self.await_spread(ON_TWO)
        victim.start()

    def reload(self, rules):
        self.cluster.command("deploy", self.path("rules.vpl", self.source(rules)))

    def check(self):
        load = self.load
        await_rows(self, self.results, load.alerts)
        assert_table(self.cluster, "Limits", load.rows)
        for is_stored in (True, False):
            customer = next(each for each in load.changed if (each in load.rows) == is_stored)
            self.assertEqual([entry["fields"] for entry in inspect(self.cluster, "Limits", "--key", customer)], [load.rows[customer]] if is_stored else [])
        await_rows(self, self.results, load.alerts)  # no duplicate has followed

    def check_life_cycle(self, customers, options="", kills_while_loading=False):
        self.deploy(customers, options)
        cluster, load = self.cluster, self.load
        if kills_while_loading:
            unread = sum(map(sum, load.topics.ends.values()))
            wait_until(lambda: load.topics.uncommitted() < unread * 3 // 4, "a quarter of the topic", progress=load.topics.uncommitted)
            self.kill_and_restart(cluster.owner("rules#1" if options else "rules#reader0"))
        load.topics.await_commit()
        with load.running():
            load.await_round()
            self.kill_and_restart(cluster.workers[self.await_spread(ON_TWO)["rules#0"]])
            load.await_round()
            self.reload(RULES + AUDIT)
            load.is_audited = True
            load.await_round()
            cluster.command("scale", "rules", "--workers", "4")
            self.await_spread(ON_FOUR)
        self.assertEqual({alert["event_type"] for alert in load.alerts}, {"Over", "Unknown", "Audit"})
        self.check()

    def test_a_few_limits(self):
        self.check_life_cycle(2000)

    def test_a_million_limits(self):
        self.check_life_cycle(1_000_000, kills_while_loading=True)

    def test_tasks_read_their_own_partitions(self):
        self.check_life_cycle(20_000, ', partitioned_by: "customer"', kills_while_loading=True)

    def test_several_readers_under_a_watermark(self):
        self.deploy(20_000, order=".watermark(out_of_order: 5s)")
        load = self.load
        load.topics.await_commit()
        with load.running():
            load.await_round()
            self.kill_and_restart(self.cluster.owner("rules#reader1"))
        load.advance_watermarks()
        self.check()

    def test_a_new_table_reads_the_topic_again_under_load(self):
        self.deploy(20_000)
        load = self.load
        load.topics.await_commit()
        with load.running():
            load.await_round()
            self.reload(RULES + SECOND_TABLE)
            self.kill_and_restart(self.cluster.owner("rules#reader0"))
        self.check()
        assert_table(self.cluster, "Gold", {customer: row for customer, row in load.rows.items() if row["tier"] == "gold"})


if __name__ == "__main__":
    main()
