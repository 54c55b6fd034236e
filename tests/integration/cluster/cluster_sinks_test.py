"""Sinks with numbers get each row once, although an old owner wakes up with rows in its hands; and checkpoints in S3.

usage: cluster_sinks_test.py PROGRAM
"""
import json
import signal
import time
import unittest
from collections.abc import Callable

import amazon
import kafka_broker
from clusters import Cluster
from database_servers import MariaDb, PostgreSql
from frozen import freeze
from machines import SUMS
from program import Program, main
from redis_server import Redis
from sources import installed
from waiting import wait_until

from server import Server


class OldOwner(Program):
    def check(self, server: Server, declaration: str, destination: str, received: Callable[[], list[int]]) -> None:
        cluster = Cluster(self)
        cluster.deploy(f"connector C = {declaration}\nstream Alert = Order .emit(id: id) .to(C, {destination})")
        sent: list[int] = []

        def send(count: int) -> None:
            for _ in range(count):
                sent.append(len(sent))
                cluster.inject("rules", "Order", id=sent[-1])

        def wait_for_all() -> None:
            try:
                wait_until(lambda: len(received()) >= len(sent), "all rows", 90, progress=lambda: len(received()))
            finally:
                self.assertEqual(received(), sent, cluster.logs())

        send(3)
        wait_for_all()
        # Rows that are acknowledged, and that the owner cannot deliver before it falls asleep.
        sleeper = cluster.owner()
        server.stop()
        send(3)
        freeze(sleeper.process.pid)
        server.start()
        send(3)
        wait_for_all()
        successor = cluster.placement()
        # Only the sink can tell it that it is not the owner any more.
        freeze(cluster.process.pid)
        sleeper.process.send_signal(signal.SIGCONT)
        try:
            wait_until(lambda: "stopped on this worker" in sleeper.said(), "the old owner to be refused")
        finally:
            cluster.process.send_signal(signal.SIGCONT)
        time.sleep(0.5)  # a chance for a wrong failover; the checks hold after any delay
        send(3)
        wait_for_all()
        self.assertEqual(cluster.placement()["generation"], successor["generation"], cluster.logs())

    def check_database(self, database: PostgreSql | MariaDb, url: str) -> None:
        self.addCleanup(database.close)
        database.sql("CREATE TABLE alerts (event_type TEXT, id BIGINT);\n")
        self.check(database, f'database(url: "{url}")', 'table: "alerts"', lambda: [int(each) for each in database.ask("SELECT id FROM alerts ORDER BY id").split()])

    def test_postgresql(self) -> None:
        if not (PostgreSql.folder() and installed("postgresql")):
            self.skipTest("PostgreSQL is missing")
        database = PostgreSql()
        self.check_database(database, f"postgres://ann@127.0.0.1:{database.port}/postgres")

    def test_mariadb(self) -> None:
        if not (MariaDb.folder() and installed("mysql", "mariadb")):
            self.skipTest("MariaDB is missing")
        database = MariaDb()
        self.check_database(database, f"mysql://ann:p%40ss%2Fw%3Frd%3A1@127.0.0.1:{database.port}/shop")

    def test_redis(self) -> None:
        if not installed("redis", "redis-server"):
            self.skipTest("Redis is missing")
        redis = Redis()
        self.addCleanup(redis.close)
        self.check(redis, f'redis_stream(url: "redis://127.0.0.1:{redis.port}")', 'stream_key: "alerts"',
                   lambda: [json.loads(fields[1])["id"] for _, fields in redis.client.ask("XRANGE", "alerts", "-", "+")])

    def test_kafka(self) -> None:
        if not (kafka_broker.IS_HERE and installed("kafka")):
            self.skipTest(kafka_broker.MISSING)
        broker = kafka_broker.KafkaBroker()
        self.addCleanup(broker.close)
        kafka_broker.KafkaClient(broker.port).make_topic("alerts")
        reader = kafka_broker.KafkaReader(broker.port, "alerts")
        self.addCleanup(reader.close)
        self.check(broker, f'kafka(brokers: "127.0.0.1:{broker.port}", topic: "alerts")', "exactly_once: true",
                   lambda: [row["id"] for row in kafka_broker.rows_of(reader.read())])


class Checkpoints(Program):
    @unittest.skipUnless(amazon.is_here(), "moto is not installed")
    def test_in_s3(self) -> None:
        services = amazon.Amazon()
        self.addCleanup(services.close)
        s3 = services.client("s3")
        s3.create_bucket(Bucket="vault")
        cluster = Cluster(self, "--checkpoint-store", "s3://vault/cluster", "--s3-url", services.url, worker_options=("--checkpoint-interval", "100ms"),
                          variables={"AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": "secret"})

        def objects() -> set[str]:
            return {each["Key"] for each in s3.list_objects_v2(Bucket="vault")["Contents"]}

        cluster.deploy(SUMS)
        for value in (1, 2, 3, 4, 5):
            before = objects()
            cluster.sums(value)
            wait_until(lambda before=before: bool(objects() - before), "a checkpoint")  # type: ignore[misc]
        cluster.owner().kill()
        self.assertEqual(cluster.sums(6), [15])
        cluster.call("DELETE", "/api/v1/pipelines/rules")
        wait_until(lambda: objects() == {"cluster/varpulis-cluster"}, "its checkpoints to go")


if __name__ == "__main__":
    main()
