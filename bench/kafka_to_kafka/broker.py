"""The topics of the benchmark, on the Kafka broker of the tests."""
import pathlib
import sys
from collections.abc import Iterable
from typing import Any

from .shop import PARTITIONS, Event

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "integration"))
from kafka_broker import KafkaBroker, KafkaClient  # type: ignore[import-not-found, unused-ignore]


class Broker:
    def __init__(self) -> None:
        self.server = KafkaBroker()
        self.address = f"127.0.0.1:{self.server.port}"
        self.client = KafkaClient(self.server.port)
        self.producer = self.client.make_producer({"compression.type": "lz4", "linger.ms": 5, "queue.buffering.max.messages": 0})

    def close(self) -> None:
        self.server.close()

    def create(self, topic: str) -> None:
        self.client.make_topic(topic, PARTITIONS, message_timestamp_type="LogAppendTime")

    def send(self, topic: str, events: Iterable[Event]) -> None:
        for event in events:
            self.producer.produce(topic, event.json(), event.account, event.partition)

    def fill(self, topic: str, events: Iterable[Event]) -> None:
        self.send(topic, events)
        if unsent := self.producer.flush(300):
            sys.exit(f"error: Kafka did not accept {unsent} messages for {topic}. Hint: check the free disk space")

    def consumer(self, topic: str) -> Any:
        import confluent_kafka  # type: ignore[import-not-found, unused-ignore]
        consumer = confluent_kafka.Consumer(self.client.address | {"group.id": "benchmark", "enable.auto.commit": False})
        consumer.assign([confluent_kafka.TopicPartition(topic, partition, 0) for partition in range(PARTITIONS)])
        return consumer
