"""Kafka and Apicurio Registry with Confluent's serializers at both ends, a schema change and a kill -9.   usage: kafka_registry_test.py PROGRAM"""
import base64
import json
import pathlib
import subprocess
import sys
import unittest
from collections.abc import Callable
from decimal import Decimal
from typing import Any

import backlog
from binary_messages import Pipeline, fields_of, framed, raw_of
from kafka_broker import IS_HERE, KafkaBroker, KafkaClient, KafkaReader
from program import Row, main
from random_schemas import avro_bytes, avro_record, proto_class, proto_json
from waiting import wait_until

from server import Server

FOLDER = pathlib.Path(__file__).resolve().parents[3] / "build/registry"
sys.path.insert(0, str(FOLDER / "python"))
COUNT = 900


class Apicurio(Server):
    ready = ""  # it can take longer than Server waits
    account = staticmethod(dict)

    def prepare(self) -> None:
        self.url = f"http://127.0.0.1:{self.port}/apis/ccompat/v6"

    def wait_until_ready(self) -> None:
        wait_until(lambda: "Listening on" in pathlib.Path(self.home.name, "log").read_text(), "Apicurio Registry", 180)

    def command(self) -> list[str]:
        return ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dquarkus.http.host=127.0.0.1", f"-Dquarkus.http.port={self.port}",
                "-jar", str(next((FOLDER / "server").glob("*-runner.jar")))]


def order(i: int) -> Row:
    return {"id": i, "at": 1772442000 + i, "place": {"city": f"æ\n{i}"}} | ({"price": i / 4} if i >= COUNT // 2 else {})


@unittest.skipUnless(IS_HERE and FOLDER.is_dir(), "Kafka or Apicurio Registry is not installed")
class BothDirections(Pipeline):
    @classmethod
    def setUpClass(cls) -> None:
        from confluent_kafka.schema_registry import SchemaRegistryClient
        cls.broker = KafkaBroker()
        cls.addClassCleanup(cls.broker.close)
        cls.server = Apicurio()
        cls.addClassCleanup(cls.server.close)
        cls.server.wait_until_ready()
        cls.kafka, cls.registry = KafkaClient(cls.broker.port), SchemaRegistryClient({"url": cls.server.url})

    def relay(self, topic: str, sink_format: str, serialize: Callable[[Row, Any], bytes], deserialize: Callable[[bytes, Any], Row]) -> None:
        """The topic is named after its format."""
        from confluent_kafka.serialization import SerializationContext
        for name in (topic, f"{topic}-out"):
            self.kafka.make_topic(name)
        rules = (f'connector K = kafka(brokers: "127.0.0.1:{self.broker.port}", schema_registry: "{self.server.url}")\n'
                 f'stream Seen = Order.from(K, topic: "{topic}", format: "{topic}", time_field: "at", auto_offset_reset: "earliest") .emit() .to(Out)\n'
                 f'stream Copy = Order .emit() .to(K, topic: "{topic}-out", format: "{sink_format}", exactly_once: true)')
        orders, unknown = [order(i) for i in range(COUNT)], framed(9999, b"\xff")
        reader = KafkaReader(self.broker.port, f"{topic}-out")
        self.addCleanup(reader.close)
        self.kafka.publish(topic, [unknown])
        for end in (COUNT // 3, 2 * COUNT // 3, COUNT):
            self.begin(rules, "--checkpoint-interval", "2s")
            self.kafka.publish(topic, [serialize(each, SerializationContext(topic, "value")) for each in orders[end - COUNT // 3:end]])
            self.wait(lambda end=end: len(reader.read()) > end - COUNT // 3)
            if end < COUNT:
                self.live.kill()
            if end == COUNT // 3:
                self.registry.set_compatibility(f"{topic}-out-value", "BACKWARD")
        self.wait(lambda: len(reader.read()) >= COUNT)
        self.assertEqual(self.live.stop(), 0, self.live.said())
        self.assertEqual([fields_of(row) for row in self.rows(COUNT)], orders)
        copies = [deserialize(record.value(), SerializationContext(f"{topic}-out", "value")) for record in reader.read()]
        self.assertEqual([{name: value for name, value in fields_of(row).items() if value is not None} for row in copies], orders)
        self.assertEqual(self.registry.get_versions(f"{topic}-out-value"), [1, 2])
        self.assertEqual([raw_of(letter) for letter in self.letters(1)], [unknown])

    def test_avro(self) -> None:
        from confluent_kafka.schema_registry import Schema, SchemaReference
        from confluent_kafka.schema_registry.avro import (
            AvroDeserializer,
            AvroSerializer,
        )
        self.registry.register_schema("place", Schema(json.dumps(avro_record("geo.Place", city="string")), "AVRO"))
        first = avro_record("Order", id="long", at="long", place="geo.Place")
        second = first | {"fields": [{"name": "price", "type": "double", "default": 0.0}, *first["fields"]]}
        writers = [AvroSerializer(self.registry, Schema(json.dumps(each), "AVRO", [SchemaReference("geo.Place", "place", 1)])) for each in (first, second)]
        self.relay("avro", "avro", lambda row, context: writers["price" in row](row, context), AvroDeserializer(self.registry))

    def test_a_tombstone_without_a_registry(self) -> None:
        self.path("r.avsc", json.dumps(avro_record("R", a="long", b="long", c="long", d="long")))
        self.kafka.make_topic("deletions")
        self.kafka.publish("deletions", [None, "\2\4\6\x08"])
        self.begin(f'connector K = kafka(brokers: "127.0.0.1:{self.broker.port}", schema: "r.avsc")\n'
                   'stream S = R.from(K, topic: "deletions", format: "avro", auto_offset_reset: "earliest") .emit() .to(Out)')
        self.assertEqual([fields_of(row) for row in self.rows(2)], [{"value": None}, {"a": 1, "b": 2, "c": 3, "d": 4}])

    def test_a_typed_backlog_in_four_partitions_with_a_wrong_clock(self) -> None:
        events, expected = backlog.shop(10_000)
        events.insert(5000, {"event_type": "Order", "timestamp": events[0]["timestamp"] + 10**11, "id": -1})
        first_id = 10**20  # as floats, all keys would be equal
        schema = avro_record("R", timestamp={"type": "long", "logicalType": "timestamp-millis"},
                             id={"type": "bytes", "logicalType": "decimal", "precision": 25})
        self.path("r.avsc", json.dumps(schema))
        rules = f'connector K = kafka(brokers: "127.0.0.1:{self.broker.port}", schema: "r.avsc", format: "avro", auto_offset_reset: "earliest")\n'
        for name in ("Order", "Payment"):
            self.kafka.make_topic(name, 4)
            payloads = [avro_bytes(schema, each | {"id": Decimal(first_id + each["id"])}) for each in events if each["event_type"] == name]
            for partition in range(4):
                self.kafka.publish(name, payloads[partition::4], partition=partition)
            rules += f'stream {name}s = {name}.from(K, topic: "{name}")\n'
        self.begin(rules + backlog.rules().partition("\n")[2])

        def results() -> list[backlog.Result]:
            return backlog.results(row | {"id": row["id"] - first_id} for row in self.read("out.jsonl"))

        self.wait(lambda: len(results()) >= len(expected))
        self.assertEqual(results(), expected)
        self.assertEqual(["ahead" in letter["cause"] for letter in self.letters(1)], [True])

    def test_json(self) -> None:
        from confluent_kafka.schema_registry.avro import AvroDeserializer
        from confluent_kafka.schema_registry.json_schema import JSONSerializer
        schema = '{"$schema": "http://json-schema.org/draft-07/schema#", "title": "Order", "type": "object"}'
        self.relay("json", "avro", JSONSerializer(schema, self.registry), AvroDeserializer(self.registry))

    def compiled(self, source: str) -> Any:
        from google.protobuf import descriptor_pb2
        self.path("a.proto", source)
        subprocess.run(["protoc", "-o", "a.desc", "a.proto"], cwd=self.folder.name, check=True)
        return descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(self.path("a.desc")).read_bytes()).file[0]

    def test_protobuf(self) -> None:
        from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
        from confluent_kafka.schema_registry.protobuf import (
            ProtobufDeserializer,
            ProtobufSerializer,
        )
        source = 'syntax = "proto3"; message Place { string city = 1; } message Order { int64 id = 1; int64 at = 2; Place place = 3; '
        classes = [proto_class(self.compiled(source + rest), "Order") for rest in ("}", "double price = 4; }")]
        writers = [ProtobufSerializer(each, self.registry) for each in classes]
        readers = {}

        def deserialize(payload: bytes, context: Any) -> Row:
            schema_id = int.from_bytes(payload[1:5])
            if schema_id not in readers:
                # This Apicurio ignores `format=serialized`, which the deserializer needs, so protoc compiles the registered source.
                file, client = self.compiled(self.registry.get_schema(schema_id).schema_str), SchemaRegistryClient({"url": self.server.url})
                client.get_schema = lambda *_, **__: Schema(base64.b64encode(file.SerializeToString()).decode(), "PROTOBUF")
                readers[schema_id] = ProtobufDeserializer(proto_class(file, "varpulis.derived.Copy"), schema_registry_client=client)
            return proto_json(readers[schema_id](payload, context))

        self.relay("protobuf", "protobuf", lambda row, context: writers["price" in row](classes["price" in row](**row), context), deserialize)


if __name__ == "__main__":
    main()
