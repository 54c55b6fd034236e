"""The tasks of a pipeline read the partitions of a Kafka topic or a JetStream stream without a shuffle.

usage: source_partitions_test.py PROGRAM
"""
import json
import os
import time
import unittest
import urllib.request

from clusters import Cluster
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
from waiting import wait_until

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
        pairs = sorted(((row["user"], row["a"], row["b"]) for row in rows()), key=lambda each: each[0])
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
        assert_names(cluster.pipelines()["rules"], "increase the topic to 12 partitions", "`varpulis resume`")
        client.add_partitions("in", 12)
        cluster.command("resume", "rules")
        KafkaClient(broker.port).publish("in", [json.dumps({"user": -1, "v": v}) for v in (1, 2)], partition=11)
        wait_until(lambda: len(rows_of(reader.read())) > 5 * USERS, "a row from a new partition")

    def test_both_remedies_for_an_indivisible_partition_count(self):
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client, server = KafkaClient(broker.port), Machine(self, "server")
        client.make_topic("in", 3)
        source = f"""connector Log = kafka(brokers: "127.0.0.1:{broker.port}", topic_metadata_refresh_interval_ms: 500)
stream Pairs = T.from(Log, topic: "in", auto_offset_reset: "earliest", partitioned_by: "user") {PAIRS} .alert(message: "{{a}} {{b}}")"""

        def send(*values):
            client.publish("in", [json.dumps({"user": 1, "v": v}) for v in values], partition=0)

        def wait_for_pair(text):
            wait_until(lambda: text in [each["message"] for each in server.call("GET", "/api/v1/alerts").json["alerts"]], text)

        def hint_after_growth(count):
            client.add_partitions("in", count)
            wait_until(lambda: "not a multiple" in server.pipelines()["rules"], "the tasks to stop")
            return server.pipelines()["rules"]

        self.assertEqual(deploy(server, source, 3).status, 201)
        send(1)
        wait_until(lambda: processed(server) == 1, "the open window")
        assert_names(hint_after_growth(4), "increase the topic to 6 partitions", "`varpulis resume`")
        client.add_partitions("in", 6)
        server.command("resume", "rules")
        send(2)
        wait_for_pair("1 2")
        wait_until(lambda: client.offsets("varpulis-Log", "in", 1) == [2], "the commit")
        assert_names(hint_after_growth(8), "undeploy", "--partitions that divides 8")
        server.command("undeploy", "rules")
        self.assertEqual(deploy(server, source, 4).status, 201)
        send(3, 4)
        wait_for_pair("3 4")


class OnePipeline(Program):
    def setUp(self):
        super().setUp()
        self.nats = Nats()
        self.addCleanup(self.nats.close)
        self.nats.add_stream("IN", "in.>")
        self.source = f"""connector Bus = nats(url: "nats://127.0.0.1:{self.nats.port}")
stream Pairs = T.from(Bus, stream: "IN", topic: "in.*", partitioned_by: "user", partitions: {PARTITIONS})
    {PAIRS} .alert(message: "first")
"""

    def publish(self, payload):
        with self.nats.client() as client:
            client.ask_all([(f"in.{user % PARTITIONS}", payload(user)) for user in range(USERS)])

    def send(self, server, value):
        self.publish(lambda user: json.dumps({"user": user, "v": value}))
        wait_until(lambda: processed(server) == (value + 1) * USERS, "the sum of all tasks")

    def close_windows(self, server, value, message):
        with urllib.request.urlopen(f"{server.url}/api/v1/pipelines/rules/logs", timeout=server.patience) as stream:
            stream.readline()
            time.sleep(0.3)  # workers learn of a subscriber with their next workload, which no route reports
            self.send(server, value)
            lines = (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))
            rows = [next(lines) for _ in range(2 * USERS)]
        self.assertEqual([row["message"] for row in rows if "message" in row], [message] * USERS)
        self.assertCountEqual([row["data"] for row in rows if "message" not in row], [{"user": user, "a": value - 1, "b": value} for user in range(USERS)])

    def check_letters(self, server):
        def page(query):
            return server.call("GET", f"/api/v1/pipelines/rules/dlq?{query}").json

        self.publish(lambda user: f"{{broken {user}")
        wait_until(lambda: page("")["total"] == USERS, "the dead letters of all tasks")
        letters = [each for offset in range(0, USERS, 10) for each in page(f"limit=10&offset={offset}")["entries"]]
        self.assertCountEqual([each["record"] for each in letters], [f"{{broken {user}" for user in range(USERS)])
        self.assertEqual(server.call("DELETE", f"/api/v1/pipelines/rules/dlq?id={letters[-1]['id']}").json["removed"], 1)
        wait_until(lambda: server.call("GET", "/api/v1/overview/rules").json["program"]["sums"]["dead_letters"] == USERS - 1, "the count")

    def check(self, server, successor):
        pipeline = deploy(server, self.source).json["id"]
        self.send(server, 0)
        for action, body in [("events", {"event_type": "T"}), ("scale", {"partitions": 2}), ("checkpoint", None),
                             ("move", {"to": successor.url}),
                             ("reload", {"source": self.source.replace('partitioned_by: "user", ', "")}),
                             ("reload", {"source": self.source.replace("user", "shop")}),
                             ("reload", {"source": self.source.replace("partitions: 8", "partitions: 6")})]:
            answer = server.post(action, body)
            self.assertEqual(answer.status, 400, (action, answer))
        self.close_windows(server, 1, "first")
        wait_until(lambda: [each["pipeline_id"] for each in server.call("GET", "/api/v1/alerts").json["alerts"]] == [pipeline] * USERS, "all alerts")
        self.send(server, 2)
        self.assertEqual(server.post("reload", {"source": self.source.replace('"first"', '"second"')}).status, 200)
        self.close_windows(server, 3, "second")
        self.send(server, 4)
        wait_until(lambda: [each.get("events") for each in server.call("GET", "/api/v1/pipelines/rules/scaling").json["tasks"]] == [30] * 4, "the loads")
        self.check_letters(server)
        for command in ("pause", "rollback"):
            server.command(command, "rules")
        self.assertIn("1 pipeline,", server.command("backup", "backups").stdout)
        server.command("undeploy", "rules")
        wait_until(lambda: not any(pipeline in path and "store" not in path for path, _, _ in os.walk(self.folder.name)), "the state to be deleted")
        for _ in range(2):
            successor.command("restore", "backups", "--pipeline", "rules", "--replace")
        self.assertEqual(successor.pipelines(), {"rules": "paused"})
        successor.command("resume", "rules")
        self.close_windows(successor, 5, "first")

    def test_both_remedies_for_an_indivisible_subject_count(self):
        server = Machine(self, "server")
        assert_names(deploy(server, self.source, 3).json["error"], "set `partitions` to 9", "--partitions that divides 8")
        self.assertEqual(deploy(server, self.source.replace("partitions: 8", "partitions: 9"), 3).status, 201)
        self.send(server, 0)
        server.command("undeploy", "rules")
        self.assertEqual(deploy(server, self.source, 2).status, 201)

    def test_patterns_store_the_alerts_of_all_tasks(self):
        server = Machine(self, "server")
        answer = deploy(server, self.source.partition("stream Pairs")[0] + f"""
stream Steps = T.from(Bus, stream: "IN", topic: "in.*", partitioned_by: "user", partitions: {PARTITIONS})
stream Rise = T as a -> T where v == a.v + 1 .partition_by(user) .within(1h) .alert(message: "rise {{a.user}}")
stream Last = T where v == 1 as a -> NOT T where user == a.user .partition_by(user) .within(1s) .alert(message: "last {{a.user}}")
""")
        self.assertEqual(answer.status, 201, answer)
        for minute, value in enumerate((0, 1, 5)):
            self.publish(lambda user, v=value, m=minute: json.dumps({"user": user, "v": v, "timestamp": f"2020-01-01T00:0{m}:00Z"}))
            wait_until(lambda m=minute: processed(server) == (m + 1) * USERS, "the sum of all tasks")

        def messages():
            return [each["message"] for each in server.call("GET", "/api/v1/alerts?limit=1000").json["alerts"]]

        wait_until(lambda: len(messages()) >= 2 * USERS, "all alerts")
        self.assertCountEqual(messages(), [f"{rule} {user}" for rule in ("rise", "last") for user in range(USERS)])

    def test_on_a_server(self):
        self.check(Machine(self, "server"), Cluster(self, survives=False))

    def test_on_a_cluster(self):
        self.check(Cluster(self), Machine(self, "server"))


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
