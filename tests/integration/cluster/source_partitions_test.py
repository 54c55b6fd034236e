"""The tasks of a pipeline read the partitions of a Kafka topic or a JetStream stream without a shuffle.

usage: source_partitions_test.py PROGRAM
"""
import json
import unittest

from clusters import Cluster
from connectors import wait_until
from kafka_broker import (
    IS_HERE,
    MISSING,
    KafkaBroker,
    KafkaClient,
    KafkaReader,
    rows_of,
)
from machines import Machine
from nats_server import Nats
from program import Program, assert_names, main

USERS, PARTITIONS = 24, 8
PAIRS = ".partition_by(user) .window(2) .aggregate(a: first(v), b: last(v)) .emit(user: user, a: a, b: b)"


def deploy(server, source, tasks=4):
    return server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source, "partitions": tasks})


def processed(server):
    return server.call("GET", "/api/v1/pipelines/rules/metrics").json.get("events_processed")


class Assigned(Program):
    def check_pairs(self, server, source, publish, rows, interrupt):
        """Every user has an open window during the interruption."""
        def send(values):
            for user in range(USERS):
                publish(user, [json.dumps({"user": user, "v": v}) for v in values])

        answer = deploy(server, source)
        self.assertEqual(answer.status, 201, answer)
        send(range(5))
        wait_until(lambda: processed(server) == 5 * USERS, "the sum of all tasks")
        interrupt()
        send(range(5, 10))
        wait_until(lambda: len(rows()) >= 5 * USERS, "all rows")
        pairs = sorted(((row["data"]["user"], row["data"]["a"], row["data"]["b"]) for row in rows()), key=lambda each: each[0])
        self.assertEqual(pairs, [(user, v, v + 1) for user in range(USERS) for v in range(0, 10, 2)])
        wait_until(lambda: processed(server) == 10 * USERS, "each event to count once")
        self.assertEqual(server.pipelines(), {"rules": "running"})


class JetStream(Assigned):
    def check(self, server, interrupt):
        nats = Nats()
        self.addCleanup(nats.close)
        nats.add_stream("IN", "in.>")
        nats.add_stream("OUT", "out")

        def publish(user, payloads):
            with nats.client() as client:
                client.ask_all([(f"in.{user % PARTITIONS}.{user}", payload) for payload in payloads])

        source = f"""connector Bus = nats(url: "nats://127.0.0.1:{nats.port}")
stream Pairs = T.from(Bus, stream: "IN", topic: "in.*.*", partitioned_by: "user", partitions: {PARTITIONS})
    {PAIRS} .to(Bus, stream: "OUT", topic: "out")
"""
        self.check_pairs(server, source, publish, lambda: [json.loads(each) for each in nats.messages("OUT")], interrupt)

    def test_a_server_is_killed(self):
        server = Machine(self, "server")
        self.check(server, server.restart)

    def test_a_worker_is_killed(self):
        cluster = Cluster(self)
        self.check(cluster, cluster.workers["w1"].kill)


@unittest.skipIf(not IS_HERE, MISSING)
class Kafka(Assigned):
    def test_a_worker_is_killed_and_partitions_are_added(self):
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client = KafkaClient(broker.port)
        client.make_topic("in", PARTITIONS)
        client.make_topic("out")
        reader = KafkaReader(broker.port, "out")
        self.addCleanup(reader.close)
        cluster = Cluster(self)
        source = f"""connector Log = kafka(brokers: "127.0.0.1:{broker.port}", topic_metadata_refresh_interval_ms: 1000)
stream Pairs = T.from(Log, topic: "in", auto_offset_reset: "earliest", partitioned_by: "user")
    {PAIRS} .to(Log, topic: "out", exactly_once: true)
"""
        self.check_pairs(cluster, source, lambda user, payloads: client.publish("in", payloads, key=str(user)),
                         lambda: rows_of(reader.read()), cluster.workers["w1"].kill)
        client.add_partitions("in", PARTITIONS + 1)
        wait_until(lambda: "not a multiple" in json.dumps(cluster.call("GET", "/api/v1/pipelines/rules").json), "the tasks to stop")


class Refusals(Program):
    def test_what_independent_tasks_cannot_compute(self):
        server = Machine(self, "server")
        connectors = f"""connector Bus = nats(url: "nats://127.0.0.1:{server.port}", stream: "IN", topic: "in.*", partitions: 8)
connector Disk = file(path: "out.jsonl")
"""
        keyed = f'stream Pairs = T.from(Bus, partitioned_by: "user") {PAIRS}'
        for rules, tasks, names in [
            (f'stream Pairs = T.from(Bus, partitioned_by: "shop") {PAIRS}', 4, ("`shop`", "T by user")),
            (f'stream Pairs = T.from(Bus, partitioned_by: "user", durable: "d") {PAIRS}', 4, ("`durable`",)),
            (f"{keyed}\nstream Others = U.from(Bus) .emit(v: v)", 4, ("U.from(Bus)", "`partitioned_by`")),
            (f"{keyed}\nstream First = Pairs .limit(3) .emit(a: a)", 4, (".limit(3)",)),
            (f"{keyed} .to(Disk)", 4, ("Disk",)),
            (keyed, 3, ("8", "3 tasks")),
        ]:
            with self.subTest(rules):
                answer = deploy(server, connectors + rules, tasks)
                self.assertEqual(answer.status // 100, 4, answer)
                assert_names(answer.json["error"], *names)
                self.assertEqual(server.pipelines(), {})


if __name__ == "__main__":
    main()
