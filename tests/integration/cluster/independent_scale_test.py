"""Independent tasks at their limits: the most tasks, a million keys, all stages together, and automatic scaling.

usage: independent_scale_test.py PROGRAM
"""
import json
import unittest

from clusters import Cluster
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from keyed_load import (
    NEVER_IDLE,
    KeyedLoad,
    Producer,
    Sink,
    assert_results,
    await_spread,
    deploy_independent,
    event,
    processed,
    results_of_run,
)
from machines import Machine
from pipeline_routes_test import GROUPS, request, route
from program import Program, main
from upgrades import TO_HOOK
from waiting import wait_until

SEQUENCE = NEVER_IDLE + 'stream Closed = T where kind == "open" as a -> T where kind == "close" .partition_by(k) .within(1d) .emit(v: a.v)'
BY_KEY = NEVER_IDLE + """
stream Sums = T .where(kind != "tick") .partition_by(k) .window(5m, align: true) .aggregate(s: sum(v)) .emit(s: s)
stream Left = T where kind == "open" as a -> NOT T where k == a.k and kind == "close" .partition_by(k) .within(1m) .emit(v: a.v)
"""
TOTALS = """
stream Total = Sums .window(5m, align: true) .aggregate(n: count(), s: sum(s)) .emit(n: n, s: s) SINK
stream AllLeft = Left .window(5m, align: true) .aggregate(n: count(), s: sum(v)) .emit(n: n, s: s) SINK
"""
SLOW = """fn spin(n: int) -> int:
    var total = 0
    for i in 0..n:
        total := total + len(to_string(i))
    return total
stream Slow = T .where(spin(v) < 0) .limit(1, per: k) .emit(v: v)
"""


class Keys(Program):
    def test_a_million_keys_in_64_tasks_survive_failures_a_reload_and_a_backup(self):
        keys, batch = 1_000_000, 50_000
        cluster = Cluster(self, workers=3)
        deploy_independent(cluster, SEQUENCE, 64)
        producer = Producer(cluster.workers.values())
        for first in range(0, keys, batch):
            producer.send([event("open", n / 1000, f"customer-{n}", n) for n in range(first, first + batch)])
            if first == keys // 2:
                cluster.workers["w1"].kill()
        cluster.restart()
        cluster.add_worker()
        await_spread(cluster, [22, 21, 21])
        wait_until(lambda: processed(cluster) == keys, "each event to count once")
        cluster.command("deploy", self.path("rules.vpl", SEQUENCE + "\nstream Never = T .where(v < 0) .emit(v: v)"))
        cluster.command("backup", "backups")
        copy = Machine(self, "copy")
        copy.command("restore", "backups")
        sample = range(0, keys, 97)
        for nodes in (cluster.workers.values(), [copy]):
            response = Producer(nodes).send([event("close", 2000, f"customer-{n}") for n in sample], "closing")
            self.assertCountEqual([row["v"] for row in response["output_events"]], sample)


@unittest.skipIf(not IS_HERE, MISSING)
class Kafka(Program):
    def setUp(self):
        super().setUp()
        self.broker = KafkaBroker()
        self.addCleanup(self.broker.close)
        self.client = KafkaClient(self.broker.port)
        self.cluster = Cluster(self, *TO_HOOK, workers=3, worker_options=(*TO_HOOK, "--checkpoint-interval", "2s"))

    def topic(self, partitions, options=""):
        """Returns the source, and a function that publishes to it."""
        def publish(events):
            for each in events:
                self.client.producer.produce("in", json.dumps(each), partition=each["k"] % partitions)
            self.assertEqual(self.client.producer.flush(60), 0)

        self.client.make_topic("in", partitions)
        return f"""connector Log = kafka(brokers: "127.0.0.1:{self.broker.port}")
stream Input = T.from(Log, topic: "in", auto_offset_reset: "earliest"{options})
""", publish

    def check_totals(self, source, publish):
        cluster, sink, load = self.cluster, Sink(self), KeyedLoad(publish)
        load.add(20_000)
        members = {"rules": {"source": source + BY_KEY, "replicas": 6, "partition_mode": "independent"}, "totals": sink.attach(NEVER_IDLE + TOTALS)}
        answer = cluster.call("POST", GROUPS, request(members, [route("rules", "totals")]))
        self.assertEqual(answer.status, 201, answer)

        def workers():
            return {task.get("worker_id") for task in cluster.call("GET", "/api/v1/pipelines/rules/scaling").json["tasks"]}

        with load.running():
            victim = cluster.owner("totals")
            victim.kill()
            wait_until(lambda: victim.name not in workers(), "the failover")
            victim.start()
            wait_until(lambda: victim.name in workers(), "the worker's share")
            cluster.command("scale", "rules", "--workers", "1")
            wait_until(lambda: len(workers()) == 1, "the moves")
        load.finish()
        assert_results(self, sink.rows, [row for row in results_of_run(self, BY_KEY + TOTALS, load.events) if "n" in row])

    def test_totals_behind_a_reader_through_a_kill_and_moves(self):
        self.check_totals(*self.topic(1))

    def test_totals_of_partitioned_input_through_a_kill_and_moves(self):
        self.check_totals(*self.topic(6, ', partitioned_by: "k"'))

    def test_sustained_lag_adds_workers(self):
        source, publish = self.topic(2, ', partitioned_by: "k"')
        for first in range(0, 600_000, 50_000):
            publish([event("open", n, n, 5000) for n in range(first, first + 50_000)])
        deploy_independent(self.cluster, source + SLOW, 2, max_workers=2)
        await_spread(self.cluster, [2])
        wait_until(lambda: self.cluster.call("GET", "/api/v1/pipelines/rules/scaling").json["workers"] == 2, "a decision", 100)

        def tasks(member):
            return [task.get(member, 0) for task in self.cluster.call("GET", "/api/v1/pipelines/rules/scaling").json["tasks"]]

        # The moved task is `starting` until it has processed the backlog in its journal.
        wait_until(lambda: len(set(tasks("worker_id")) - {0}) == 2 and all(tasks("events")), "the move")
        before = tasks("events")
        wait_until(lambda: all(now > then + 1000 for now, then in zip(tasks("events"), before, strict=True)), "progress in both tasks")


if __name__ == "__main__":
    main()
