"""A broker of Kafka for tests, and a client that is not ours. Both are installed by `./dev test`."""
import contextlib
import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterable
from typing import Any

from waiting import wait_until

from server import Server, free_port

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "build" / "kafka"
IS_HERE = (FOLDER / "server").is_dir() and (FOLDER / "python").is_dir()
MISSING = "build/kafka has no broker: ./dev test installs it"
sys.path.insert(0, str(FOLDER / "python"))

Options = dict[str, str | int | float | bool]


class KafkaBroker(Server):
    """One node with everything. Its ports: for everybody; for users with a password; encrypted."""
    ready = "Kafka Server started"
    account = staticmethod(dict)  # that of the test, which may read its own folder

    def prepare(self) -> None:
        self.ports = {"PLAINTEXT": self.port, "SASL_PLAINTEXT": free_port(), "SSL": free_port(), "CONTROLLER": free_port()}
        self.certificate = os.path.join(self.home.name, "certificate.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-keyout", f"{self.home.name}/key.pem", "-out", self.certificate], check=True, capture_output=True)
        both = pathlib.Path(self.home.name, "both.pem")
        both.write_text(pathlib.Path(self.home.name, "key.pem").read_text() + pathlib.Path(self.certificate).read_text())
        listeners = ",".join(f"{name}://127.0.0.1:{port}" for name, port in self.ports.items())
        plain = "org.apache.kafka.common.security.plain.PlainLoginModule required"
        scram = "org.apache.kafka.common.security.scram.ScramLoginModule required"
        settings: dict[str, str | int] = {
            "process.roles": "broker,controller", "node.id": 1, "controller.quorum.voters": f"1@127.0.0.1:{self.ports['CONTROLLER']}",
            "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL",
            "listeners": listeners, "advertised.listeners": listeners.rpartition(",")[0], "controller.listener.names": "CONTROLLER", "log.dirs": self.data,
            "offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1, "transaction.state.log.num.partitions": 1,
            "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1, "group.initial.rebalance.delay.ms": 0,
            "share.coordinator.state.topic.replication.factor": 1, "share.coordinator.state.topic.min.isr": 1, "share.coordinator.state.topic.num.partitions": 1,
            "log.retention.check.interval.ms": 1000, "log.cleaner.backoff.ms": 500, "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config": f'{plain} user_rules="geheim";',
            "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config": f"{scram};",
            "ssl.keystore.type": "PEM", "ssl.keystore.location": str(both)}
        pathlib.Path(self.home.name, "settings").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        # As `kafka-storage format` writes it, without a process of its own.
        pathlib.Path(self.data, "meta.properties").write_text("version=1\ncluster.id=dmFycHVsaXMtdGVzdHMtMQ\nnode.id=1\ndirectory.id=dmFycHVsaXMtdGVzdHMtMg\n")

    def command(self) -> list[str]:
        return ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info", "-cp", f"{FOLDER}/server/*", "kafka.Kafka", f"{self.home.name}/settings"]


class KafkaClient:
    """Publishes to topics and reads what is committed there."""

    def __init__(self, port: int) -> None:
        from confluent_kafka.admin import AdminClient
        self.address: Options = {"bootstrap.servers": f"127.0.0.1:{port}", "reconnect.backoff.max.ms": 200, "log_level": 0}
        self.admin = AdminClient(self.address)
        self.producer = self.make_producer({"linger.ms": 1})

    def make_producer(self, options: Options) -> Any:
        from confluent_kafka import Producer
        return Producer(self.address | {"enable.idempotence": True} | options)

    def make_topic(self, name: str, partitions: int = 1, **settings: str) -> None:
        from confluent_kafka.admin import NewTopic
        self.admin.create_topics([NewTopic(name, partitions, 1, config={key.replace("_", "."): value for key, value in settings.items()})])[name].result(60)

    def delete_topic(self, name: str) -> None:
        self.admin.delete_topics([name])[name].result(60)

    def end_offset(self, topic: str) -> int | None:
        """Of partition 0, or None while it has no leader."""
        from confluent_kafka import Consumer, KafkaException, TopicPartition
        consumer = Consumer(self.address | {"group.id": "observer"})
        try:
            ends = consumer.get_watermark_offsets(TopicPartition(topic, 0), timeout=10)
        except KafkaException:
            return None
        finally:
            consumer.close()
        return None if ends is None else int(ends[1])

    def first_offset(self, topic: str, partition: int) -> int | None:
        """Of the oldest message that compaction has left, or None if none arrives."""
        from confluent_kafka import Consumer, TopicPartition
        consumer = Consumer(self.address | {"group.id": "observer", "enable.auto.commit": False, "queued.min.messages": 1, "fetch.wait.max.ms": 10})
        try:
            consumer.assign([TopicPartition(topic, partition, 0)])
            message = consumer.poll(10)
            return None if message is None or message.error() else message.offset()
        finally:
            consumer.close()

    def add_partitions(self, topic: str, count: int) -> None:
        from confluent_kafka.admin import NewPartitions
        self.admin.create_partitions([NewPartitions(topic, count)])[topic].result(60)

    def add_user(self, name: str, password: str) -> None:
        from confluent_kafka.admin import (
            ScramCredentialInfo,
            ScramMechanism,
            UserScramCredentialUpsertion,
        )
        credential = UserScramCredentialUpsertion(name, ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password.encode())
        self.admin.alter_user_scram_credentials([credential])[name].result(60)

    def delete_before(self, topic: str, offset: int) -> None:
        from confluent_kafka import TopicPartition
        for done in self.admin.delete_records([TopicPartition(topic, 0, offset)]).values():
            done.result(60)

    def offsets(self, group: str, topic: str, partitions: int) -> list[int]:
        from confluent_kafka import (
            ConsumerGroupTopicPartitions,
            KafkaError,
            KafkaException,
            TopicPartition,
        )
        asked = ConsumerGroupTopicPartitions(group, [TopicPartition(topic, partition) for partition in range(partitions)])
        starting = (KafkaError.COORDINATOR_LOAD_IN_PROGRESS, KafkaError.COORDINATOR_NOT_AVAILABLE, KafkaError.NOT_COORDINATOR)

        def ask() -> Any:
            try:
                return self.admin.list_consumer_group_offsets([asked])[group].result(60)
            except KafkaException as error:
                if error.args[0].code() not in starting:
                    raise
                return None

        return [place.offset for place in wait_until(ask, "the group coordinator").topic_partitions]

    def forget(self, group: str) -> None:
        """Its places are gone, as when they expire."""
        self.admin.delete_consumer_groups([group])[group].result(60)

    def join(self, group: str, topic: str) -> Any:
        """A consumer that is a member of the group until it is closed, and commits nothing."""
        from confluent_kafka import Consumer
        member = Consumer(self.address | {"group.id": group, "enable.auto.commit": False})
        member.subscribe([topic])

        def is_assigned() -> bool:
            member.poll(0.05)
            return bool(member.assignment())

        wait_until(is_assigned, "the group to accept the consumer", interval=0)
        return member

    def publish(self, topic: str, payloads: Iterable[str | None], **options: Any) -> None:
        """Returns when the broker has them."""
        failures: list[object] = []
        for payload in payloads:
            self.producer.produce(topic, payload, on_delivery=lambda error, _: failures.append(error) if error else None, **options)
            self.producer.poll(0)
        assert self.producer.flush(120) == 0 and not failures, failures[:1]

    def publish_by_id(self, topic: str, events: list[dict[str, Any]], partitions: int) -> None:
        for partition in range(partitions):
            self.publish(topic, (json.dumps(each) for each in events if each["id"] % partitions == partition), partition=partition)


class KafkaReader:
    """Reads one topic from its beginning on: what transactions have committed."""

    def __init__(self, port: int, topic: str, partitions: int = 1) -> None:
        from confluent_kafka import Consumer, TopicPartition
        self.consumer = Consumer({"bootstrap.servers": f"127.0.0.1:{port}", "group.id": "reader", "enable.auto.commit": False, "auto.offset.reset": "earliest",
                                  "isolation.level": "read_committed", "reconnect.backoff.max.ms": 200, "log_level": 0})
        self.consumer.assign([TopicPartition(topic, partition, 0) for partition in range(partitions)])
        self.records: list[Any] = []

    def read(self) -> list[Any]:
        """All records so far."""
        while records := self.consumer.consume(5000, 0.05):
            self.records += [record for record in records if record.error() is None]
        return self.records

    def wait_for(self, count: int) -> list[Any]:
        with contextlib.suppress(TimeoutError):  # the caller's comparison shows what is missing
            wait_until(lambda: len(self.read()) >= count, progress=lambda: len(self.records), interval=0)
        return self.records

    def close(self) -> None:
        self.consumer.close()


def rows_of(records: Iterable[Any]) -> list[dict[str, Any]]:
    return [json.loads(record.value()) for record in records]
