"""Random schemas: what fastavro and protobuf write gives the events of its JSON, and they read our output back equal.

usage: schema_properties_test.py PROGRAM
"""
import datetime
import io
import json
import struct
import zlib
from typing import Any

from binary_messages import BrokerPipeline, fields_of, varint
from program import Program, Row, assert_names, main
from random_schemas import (
    AvroSchemas,
    ProtoSchemas,
    as_json,
    avro_bytes,
    avro_record,
    avro_value,
    proto_class,
    proto_json,
)
from written_tables import require_readers

SEEDS, COUNT = range(20), 12


class Messages(BrokerPipeline):
    def relay(self, parameters: str, payloads: list[list[bytes]], expected: list[list[Row]], condition: str) -> list[list[bytes]]:
        """Each seed has a topic, which is read whole and with a projection. Returns the events, encoded again."""
        self.connect(parameters, "".join(
            f'stream All{i} = A{i}.from(Bus, topic: "in/{i}", schema: "s{i}") {condition} .emit() .to(Out)\n'
            f'stream Back{i} = A{i} .emit({", ".join(f"{name}: {name}" for name in sorted(set().union(*expected[i])))}) '
            f'.to(Bus, topic: "out/{i}", schema: "s{i}")\n'
            f'stream One{i} = B{i}.from(Bus, topic: "one/{i}", schema: "s{i}") .emit(f1: f1) .to(Out)\n' for i in SEEDS))
        self.publish((f"{prefix}/{i}", payload) for i in SEEDS for prefix in ("in", "one") for payload in payloads[i])
        rows = self.rows(2 * len(SEEDS) * COUNT)
        for i in SEEDS:
            whole = [{name: value for name, value in fields_of(row).items() if name != "_topic"} for row in rows if row["event_type"] == f"All{i}"]
            self.assertEqual(whole, expected[i], f"seed {i}")
            self.assertEqual(json.dumps(whole, sort_keys=True), json.dumps(expected[i], sort_keys=True), f"ints and floats of seed {i}")
            self.assertEqual([row.get("f1") for row in rows if row["event_type"] == f"One{i}"], [row.get("f1") for row in expected[i]], f"seed {i}")
        topics = self.received(len(SEEDS) * COUNT)
        return [topics[f"out/{i}"] for i in SEEDS]

    def test_avro(self, condition: str = "") -> None:
        schemas = [AvroSchemas(seed).record() for seed in SEEDS]
        values = [[make() for _ in range(COUNT)] for _, make in schemas]
        for i in SEEDS:
            self.path(f"s{i}", json.dumps(schemas[i][0]))
        back = self.relay('format: "avro"', [[avro_bytes(schemas[i][0], value) for value in values[i]] for i in SEEDS], as_json(values), condition)
        for i in SEEDS:
            self.assertEqual([avro_value(schemas[i][0], payload) for payload in back[i]], values[i], f"seed {i}")

    def test_avro_with_metadata_takes_the_general_path(self) -> None:
        self.test_avro('.where(_topic != "")')

    def test_protobuf(self) -> None:
        from google.protobuf import descriptor_pb2
        classes, payloads = [], []
        for seed in SEEDS:
            chance = ProtoSchemas(seed)
            file = chance.file()
            self.path(f"s{seed}", descriptor_pb2.FileDescriptorSet(file=[file]).SerializeToString())
            classes.append(proto_class(file, "M1"))
            # Concatenated messages are merged.
            payloads.append([b"".join(chance.fill(classes[-1]()).SerializeToString() for _ in range(n % 3)) for n in range(COUNT)])
        messages = [[classes[i].FromString(payload) for payload in payloads[i]] for i in SEEDS]
        back = self.relay('format: "protobuf", message: "M1"', payloads, [[proto_json(each) for each in messages[i]] for i in SEEDS], "")
        for i in SEEDS:
            self.assertEqual([classes[i].FromString(payload) for payload in back[i]], messages[i], f"seed {i}")


def sized(data: bytes) -> bytes:
    return varint(2 * len(data)) + data


def container(schema: Any, block: bytes, count: int = 1, codec: str = "null") -> bytes:
    header = b"".join(sized(each.encode()) for each in ("avro.schema", json.dumps(schema), "avro.codec", codec))
    return b"Obj\1\4" + header + b"\0" + b"m" * 16 + varint(2 * count) + sized(block) + b"m" * 16


class Containers(Program):
    def setUp(self) -> None:
        super().setUp()
        require_readers()
        self.path("rules.vpl", "stream S = T .emit()\n")

    def events(self, name: str, content: str | bytes) -> list[Row]:
        return [json.loads(line) for line in self.run_program("run", "rules.vpl", self.path(name, content), "--event-type", "T").stdout.split("\n")[:-1]]

    def test_files_give_the_events_of_their_json(self) -> None:
        import fastavro
        for seed in SEEDS:
            schema, make = AvroSchemas(100 + seed).record()
            schema["fields"].append({"name": "timestamp", "type": "long"})
            values, file = [make() | {"timestamp": 1772442000 + i} for i in range(COUNT)], io.BytesIO()
            fastavro.writer(file, schema, values, codec=("null", "deflate")[seed % 2], sync_interval=500)
            expected = self.events("in.jsonl", "".join(json.dumps(as_json(value)) + "\n" for value in values))
            self.assertEqual(len(expected), COUNT)
            self.assertEqual(self.events("in", file.getvalue()), expected, f"seed {seed}")

    def test_snappy_and_zstandard(self) -> None:
        import pyarrow
        schema = avro_record("R", never={"type": "array", "items": {"type": "int", "logicalType": "date"}})
        rows = avro_bytes(schema, {"never": [datetime.date.max]}) * 50
        for codec, block in (("snappy", pyarrow.compress(rows, "snappy", asbytes=True) + struct.pack(">I", zlib.crc32(rows))),
                             ("zstandard", pyarrow.compress(rows, "zstd", asbytes=True))):
            self.assertEqual([row["never"] for row in self.events("in.avro", container(schema, block, 50, codec))], [["9999-12-31"]] * 50)

    def test_corrupt_and_oversized_files_are_refused(self) -> None:
        plain = avro_record("R", v="long")
        for content, cause in ((container(plain, b"\2")[:-3], "truncated"), (container(plain, b"\2")[:-1] + b"x", "sync marker"),
                               (container(plain, b"\2", codec="bzip2"), "bzip2"), (container(plain, b"\2", 2**40), "rows"),
                               (container(plain, b"\1\0\2crc!", codec="snappy"), "checksum"), (container(plain, b"\2\2"), "bytes remain"),
                               (container(plain, b"")[:-17] + varint(2**41), "256 MB"), (container(avro_record("R", v="R"), b""), "100 levels"),
                               (container(avro_record("R", v={"type": "array", "items": "null"}), varint(2**50)), "2000 times"),
                               (container(avro_record("R", v="Other"), b""), "Other")):
            assert_names(self.run_program("run", "rules.vpl", self.path("T.avro", content), code=1).stderr, "Avro", cause, "Hint")


if __name__ == "__main__":
    main()
