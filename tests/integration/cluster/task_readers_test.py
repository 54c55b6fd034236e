"""Readers divide the input of connectors among independent tasks.

usage: task_readers_test.py PROGRAM
"""
import json
import random
import unittest

from clusters import Cluster
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from machines import Machine
from nats_server import Nats
from program import Program, assert_names, main
from waiting import wait_until

USERS = 24
PAIRS = ".partition_by(user) .window(2) .aggregate(a: first(v), b: last(v)) .emit(user: user, a: a, b: b)"


def event(user, minute, **fields):
    return json.dumps({"user": user, "v": minute, "timestamp": f"2020-01-01T00:{minute:02}:{user:02}Z", **fields})


def pairs(end):
    return [{"user": user, "a": v, "b": v + 1} for user in range(USERS) for v in range(0, end, 2)]


class Readers(Program):
    def setUp(self):
        super().setUp()
        self.nats = Nats()
        self.addCleanup(self.nats.close)
        self.nats.add_stream("OUT", "out")

    def source_of(self, rules):
        return f"""config input {{ idle_timeout: 1h }}
connector Bus = nats(url: "nats://127.0.0.1:{self.nats.port}")
{rules} .to(Bus, stream: "OUT", topic: "out")
"""

    def deploy(self, server, rules, readers=1):
        body = {"name": "rules", "source": self.source_of(rules), "partitions": 4, "partition_mode": "independent"}
        answer = server.call("POST", "/api/v1/pipelines", body)
        self.assertEqual(answer.status, 201, answer)
        self.assertEqual(len(server.call("GET", "/api/v1/pipelines/rules/scaling").json["readers"]), readers)

    def rows(self):
        return [json.loads(each) for each in self.nats.messages("OUT")]

    def expect(self, expected):
        """Each user's rows are in order."""
        wait_until(lambda: len(self.rows()) >= len(expected), "all rows", 90, progress=lambda: len(self.rows()))
        rows = [{name: row.get(name) for name in expected[0]} for row in self.rows()]
        self.assertEqual(sorted(rows, key=lambda row: row["user"]), expected)


class Pushed(Readers):
    def push(self, payloads):
        with self.nats.client() as client:
            client.send(*(f"PUB in {len(each)}\r\n{each}" for each in payloads))
            client.flush()

    def test_whole_events_and_the_time_of_other_keys_reach_each_task(self):
        server = Machine(self, "server")
        self.deploy(server, """stream In = T.from(Bus, topic: "in")
stream Last = T as a -> NOT T where user == a.user .partition_by(user) .within(5m) .emit(user: a.user, tags: a.more.tags, subject: a._topic)""")

        def letters():
            return json.dumps(server.call("GET", "/api/v1/pipelines/rules/dlq").json)

        def is_subscribed():
            self.push(["{broken"])
            return "broken" in letters()

        wait_until(is_subscribed, "the subscription")
        self.push([event(user, 0, more={"tags": [user, 0.5, None]}) for user in range(USERS)])
        self.push([event(USERS, 1, padding=["x" * 200_000] * 4), event(USERS, 10)])
        self.expect([{"user": user, "tags": [user, 0.5, None], "subject": "in"} for user in range(USERS)])
        wait_until(lambda: "route's limit" in letters(), "the dead letter of the large event")


class Lifecycle(Readers):
    def test_a_restart_a_reload_a_pause_and_a_restore(self):
        def send(*minutes):
            with self.nats.client() as client:
                client.ask_all([("in", event(user, minute)) for minute in minutes for user in range(USERS)])

        self.nats.add_stream("IN", "in")
        server = Machine(self, "server")
        rules = f'stream Pairs = T.from(Bus, stream: "IN", topic: "in") {PAIRS}'
        self.deploy(server, rules)
        send(0, 1, 2)
        self.expect(pairs(2))
        server.restart()
        send(3, 4)
        answer = server.post("reload", {"source": self.source_of(f"stream Odd = T .where(v < 0) .emit(v: v)\n{rules}")})
        self.assertEqual(answer.status, 200, answer)
        server.command("pause", "rules")
        send(5)
        server.command("resume", "rules")
        self.expect(pairs(6))
        send(6)
        server.command("backup", "backups")
        server.kill()
        Machine(self, "successor").command("restore", "backups", "--pipeline", "rules")
        send(7)
        self.expect(pairs(8))


@unittest.skipIf(not IS_HERE, MISSING)
class Kafka(Readers):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        broker = KafkaBroker()
        cls.addClassCleanup(broker.close)
        cls.client = KafkaClient(broker.port)
        cls.connector = f'connector Log = kafka(brokers: "127.0.0.1:{broker.port}", topic_metadata_refresh_interval_ms: 1000)'

    def scatter(self, topic, partitions, minutes):
        chance = random.Random(minutes.start)
        events = [(chance.randrange(partitions), event(user, minute)) for minute in minutes for user in range(USERS)]
        for partition in range(partitions):
            self.client.publish(topic, [text for chosen, text in events if chosen == partition], partition=partition)

    def test_a_backlog_is_merged_and_the_reader_is_moved_and_killed(self):
        self.client.make_topic("scattered", 5)
        self.scatter("scattered", 5, range(20))
        cluster = Cluster(self)
        self.deploy(cluster, f'{self.connector}\nstream Pairs = T.from(Log, topic: "scattered", auto_offset_reset: "earliest") {PAIRS}')
        self.expect(pairs(20))
        self.scatter("scattered", 1, range(20, 25))
        first = cluster.wait_until_running("rules#reader0")
        cluster.command("cluster", "move", "rules#reader0", "w2" if first.name == "w1" else "w1")
        second = cluster.wait_until_running("rules#reader0", away_from=first)
        self.scatter("scattered", 1, range(25, 35))
        second.kill()
        self.scatter("scattered", 1, range(35, 40))
        self.expect(pairs(40))

    def test_four_readers_share_fewer_partitions_and_find_new_ones(self):
        def sums(end):
            return [{"user": user, "total": 2 * v + 1} for user in range(USERS) for v in range(0, end, 2)]

        self.client.make_topic("growing", 2)
        self.scatter("growing", 2, range(11))
        server = Machine(self, "server")
        watermark = ".watermark(out_of_order: 10s)"
        rules = f"""{self.connector}
stream Sums = T.from(Log, topic: "growing", auto_offset_reset: "earliest") {watermark}
    .partition_by(user) .window(2m) .aggregate(total: sum(v)) .emit(user: user, total: total)"""
        self.deploy(server, rules, readers=4)
        self.expect(sums(10))
        answer = server.post("reload", {"source": self.source_of(rules.replace(watermark, ""))})
        self.assertEqual(answer.status, 400, answer)
        assert_names(answer.json["error"], "Sums", "4 readers")
        server.kill()
        self.client.add_partitions("growing", 7)
        wait_until(lambda: len(self.client.producer.list_topics("growing", 30).topics["growing"].partitions) == 7, "the partitions")
        self.scatter("growing", 7, range(11, 21))
        server.start()
        self.expect(sums(20))


if __name__ == "__main__":
    main()
