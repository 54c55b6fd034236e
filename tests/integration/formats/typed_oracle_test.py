"""Comparisons, keys and aggregates on typed columns give the results of DuckDB in each format of files and messages.

python/tests/typed_frames_test.py runs the same tables as frames.
"""
import json
from decimal import Decimal

from arrow_tables import TableProgram, openpyxl
from binary_messages import BrokerPipeline
from program import main
from random_schemas import avro_bytes, avro_record
from typed_tables import random_cases

CASES = random_cases()


def avro_schema(case):
    return avro_record("R", id="long", a=case.kind.avro, b=case.kind.avro)


def protobuf_messages(case):
    """The descriptor set, and the rows as the protobuf package encodes them."""
    from google.protobuf import (
        descriptor_pb2,
        duration_pb2,
        message_factory,
        timestamp_pb2,
    )
    file, field = descriptor_pb2.FileDescriptorProto, descriptor_pb2.FieldDescriptorProto

    def message(name, **kinds):
        return {"name": name, "field": [
            field(name=label, number=i + 1, **({"type_name": f".{kind}"} if "." in kind else {"type": f"TYPE_{kind.upper()}"}))
            for i, (label, kind) in enumerate(kinds.items())]}

    def value_of(value):
        if not isinstance(value, Decimal):
            return value
        scale = -value.as_tuple().exponent
        return {"value": int(value.scaleb(scale)).to_bytes(16, signed=True), "scale": scale}

    files = [file.FromString(each.DESCRIPTOR.serialized_pb) for each in (duration_pb2, timestamp_pb2)]
    files.append(file(name="decimal.proto", syntax="proto3", package="confluent.type",
                      message_type=[message("Decimal", value="bytes", precision="uint32", scale="int32")]))
    files.append(file(name="r.proto", syntax="proto3", dependency=[each.name for each in files],
                      message_type=[message("R", id="int64", a=case.kind.protobuf, b=case.kind.protobuf)]))
    make = message_factory.GetMessages(files)["R"]
    return (descriptor_pb2.FileDescriptorSet(file=files).SerializeToString(),
            [make(**{name: value_of(value) for name, value in row.items()}).SerializeToString() for row in case.rows])


class TypedOracle(BrokerPipeline, TableProgram):
    def write_files(self, case):
        import fastavro
        self.parquet(f"{case.type}.parquet", case.table, row_group_size=7)
        self.arrow(f"{case.type}.arrow", case.table)
        yield from ("parquet", "arrow")
        if case.kind.avro:
            with open(self.path(f"{case.type}.avro"), "wb") as file:
                fastavro.writer(file, avro_schema(case), case.rows, sync_interval=100)
            yield "avro"
        if case.kind.has_cells:
            book = openpyxl.Workbook()
            for row in [case.rows[0], *(each.values() for each in case.rows)]:
                book.active.append(list(row))
            book.save(self.path(f"{case.type}.xlsx"))
            yield "xlsx"

    def check_live(self, cases):
        rows = self.rows(sum(len(results) for case in cases for results in case.wanted.values()))
        for case in cases:
            self.assertEqual(case.results(rows), case.wanted, case.type)

    def test_files(self):
        for case in CASES:
            for extension in self.write_files(case):
                for order in ([], ["--order", "time"]):
                    with self.subTest(case.type, format=extension, order=order):
                        found = self.outputs(case.rules(), f"{case.type}.{extension}", "--time-field", "none", "--batch-size", str(case.batch_size), *order)
                        self.assertEqual(case.results(found), case.wanted)

    def test_files_of_a_connector(self):
        rules = ""
        for i, case in enumerate(CASES):
            extension = list(self.write_files(case))[1 if i < len(CASES) / 2 else -1]
            rules += (f'connector C{i} = file(path: "{case.type}.{extension}", time_field: "none")\n'
                      f'stream In{i} = {case.type}.from(C{i}) .where(id < 0)\n{case.rules(".to(Out)")}')
        self.begin(rules)
        self.check_live(CASES)

    def check_messages(self, parameters, encoded, condition):
        for case, (schema, _) in encoded.items():
            self.path(case.type, schema)
        self.connect(parameters, "".join(
            f'stream In{case.type} = {case.type}.from(Bus, topic: "{case.type}", schema: "{case.type}") .where({condition}) .emit(id: id)\n'
            + case.rules(".to(Out)") for case in encoded))
        self.publish((case.type, payload) for case, (_, payloads) in encoded.items() for payload in payloads)
        self.check_live(encoded)

    def test_avro_messages(self, condition="id < 0"):
        self.check_messages('format: "avro"', {case: (json.dumps(avro_schema(case)), [avro_bytes(avro_schema(case), row) for row in case.rows])
                                               for case in CASES if case.kind.avro}, condition)

    def test_protobuf_messages(self, condition="id < 0"):
        self.check_messages('format: "protobuf", message: "R"', {case: protobuf_messages(case) for case in CASES if case.kind.protobuf}, condition)

    def test_avro_messages_with_metadata(self):
        self.test_avro_messages('_topic == ""')

    def test_protobuf_messages_with_metadata(self):
        self.test_protobuf_messages('_topic == ""')


if __name__ == "__main__":
    main()
