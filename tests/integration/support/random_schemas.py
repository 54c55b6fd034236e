"""Random nested Avro and Protobuf schemas with values, and the JSON that docs/guide/schemas.md specifies for them."""
import base64
import datetime
import decimal
import io
import random
import uuid
from collections.abc import Callable
from typing import Any

Maker = Callable[[], Any]
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


def as_json(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: as_json(each) for key, each in value.items()}
    if isinstance(value, list):
        return [as_json(each) for each in value]
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, datetime.datetime | datetime.time):
        digits = "microseconds" if value.microsecond % 1000 else "milliseconds" if value.microsecond else "seconds"
        return value.isoformat(timespec=digits).replace("+00:00", "Z")
    if isinstance(value, datetime.date | uuid.UUID):
        return str(value)
    return float(value) if isinstance(value, decimal.Decimal) else value


def avro_record(name: str, **fields: Any) -> dict[str, Any]:
    return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


def avro_bytes(schema: Any, value: Any) -> bytes:
    import fastavro
    out = io.BytesIO()
    fastavro.schemaless_writer(out, schema, value)
    return out.getvalue()


def avro_value(schema: Any, payload: bytes) -> Any:
    import fastavro
    return fastavro.schemaless_reader(io.BytesIO(payload), schema)


class Values(random.Random):
    def signed(self, bits: int) -> int:
        return self.choice([0, -2**(bits - 1), 2**(bits - 1) - 1, self.randint(-200, 200), self.getrandbits(bits) - 2**(bits - 1)])

    def text(self) -> str:
        return "".join(self.choices('abc xyz\n\\"\0\x1fæ€😀', k=self.choice([0, 1, 5, 9, 13, 200])))

    def double(self) -> float:
        return self.uniform(-1, 1) * 10.0**self.randint(-30, 30)

    def moment(self, unit_us: int = 1) -> datetime.datetime:
        return EPOCH + datetime.timedelta(microseconds=self.randint(-10**15, 4 * 10**15) // unit_us * unit_us)

    def name(self) -> str:
        return f"N{self.getrandbits(40)}"


class AvroSchemas(Values):
    def scalar(self) -> tuple[Any, Maker]:
        def amount() -> decimal.Decimal:
            return decimal.Decimal(self.signed(40)).scaleb(-3)

        money = {"logicalType": "decimal", "precision": 20, "scale": 3}
        kinds: list[tuple[Any, Maker]] = [
            ("boolean", lambda: self.random() < 0.5), ("int", lambda: self.signed(32)), ("long", lambda: self.signed(64)),
            ("float", lambda: self.signed(20) / 8), ("double", self.double), ("string", self.text), ("bytes", lambda: self.randbytes(self.randrange(20))),
            ({"type": "fixed", "name": self.name(), "size": 5}, lambda: self.randbytes(5)),
            ({"type": "enum", "name": self.name(), "symbols": list("ABC")}, lambda: self.choice("ABC")),
            ({"type": "bytes"} | money, amount), ({"type": "fixed", "name": self.name(), "size": 12} | money, amount),
            ({"type": "string", "logicalType": "uuid"}, lambda: uuid.UUID(int=self.getrandbits(128))),
            ({"type": "int", "logicalType": "date"}, lambda: self.moment().date()),
            ({"type": "int", "logicalType": "time-millis"}, lambda: self.moment(1000).time()),
            ({"type": "long", "logicalType": "time-micros"}, lambda: self.moment().time()),
            ({"type": "long", "logicalType": "timestamp-millis"}, lambda: self.moment(1000)),
            ({"type": "long", "logicalType": "timestamp-micros"}, self.moment),
            ({"type": "long", "logicalType": "local-timestamp-micros"}, lambda: self.moment().replace(tzinfo=None))]
        return self.choice(kinds)

    def field(self, depth: int) -> tuple[Any, Maker]:
        shape = self.choice(["scalar"] * 4 + ["array", "map", "record", "optional", "union"]) if depth else "scalar"
        if shape == "scalar":
            return self.scalar()
        item, make = self.record(depth - 1) if shape in ("record", "union") else self.field(depth - 1)
        if shape == "array":
            return {"type": "array", "items": item}, lambda: [make() for _ in range(self.randrange(4))]
        if shape == "map":
            return {"type": "map", "values": item}, lambda: {self.text(): make() for _ in range(self.randrange(4))}
        if shape == "union":
            return ["string", "long", item, "double", "null"], lambda: self.choice([self.text(), self.signed(64), make(), self.double(), None])
        return (item, make) if shape == "record" or isinstance(item, list) else (["null", item], lambda: self.choice([None, make()]))

    def record(self, depth: int = 3) -> tuple[Any, Maker]:
        fields = {f"f{i}": self.field(depth) for i in range(self.randint(2, 3 + 2 * depth))}
        return avro_record(self.name(), **{name: kind for name, (kind, _) in fields.items()}), lambda: {name: make() for name, (_, make) in fields.items()}


def proto_class(file: Any, name: str) -> Any:
    from google.protobuf import (
        descriptor_pool,
        message_factory,
        struct_pb2,
        timestamp_pb2,
        wrappers_pb2,
    )
    pool = descriptor_pool.DescriptorPool()
    for module in (struct_pb2, timestamp_pb2, wrappers_pb2):
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(name))


def proto_json(message: Any) -> Any:
    from google.protobuf import json_format
    if message.DESCRIPTOR.full_name.startswith("google.protobuf."):
        return json_format.MessageToDict(message)

    def item(field: Any, value: Any) -> Any:
        if field.message_type:
            return proto_json(value)
        return field.enum_type.values_by_number[value].name if field.enum_type else as_json(value)

    result = {}
    for field in message.DESCRIPTOR.fields:
        value = getattr(message, field.name)
        if field.message_type and field.message_type.GetOptions().map_entry:
            result[field.name] = {str(key): item(field.message_type.fields[1], each) for key, each in value.items()}
        elif field.is_repeated:
            result[field.name] = [item(field, each) for each in value]
        elif not field.has_presence or message.HasField(field.name):
            result[field.name] = item(field, value)
    return result


class ProtoSchemas(Values):
    """Field types are numbered as in descriptor.proto."""

    def kind(self) -> dict[str, Any]:
        number = self.choice([*range(1, 10), *range(11, 19), 11, 11, 11, 11, 11])
        if number == 11:
            return {"type": 11, "type_name": self.choice([".M0", ".M1", ".M2", ".google.protobuf." + self.choice(["Timestamp", "Int32Value", "Struct"])])}
        return {"type": 14, "type_name": ".Color"} if number == 14 else {"type": number}

    def file(self) -> Any:
        from google.protobuf import descriptor_pb2
        file = descriptor_pb2.FileDescriptorProto(name="random.proto", syntax=self.choice(["proto2", "proto3"]),
                                                  dependency=[f"google/protobuf/{name}.proto" for name in ("struct", "timestamp", "wrappers")])
        file.enum_type.add(name="Color", value=[{"name": "RED", "number": 0}, {"name": "GREEN", "number": 5}, {"name": "BLUE", "number": -1}])
        for name in ("M0", "M1", "M2"):
            message = file.message_type.add(name=name, oneof_decl=[{"name": "choice"}])
            for i, number in enumerate(self.sample([*range(1, 12), 300, 2**29 - 1], 9)):
                shape = self.kind() | ({"label": 1, "oneof_index": 0} if i > 5 else {"label": self.choice([1, 1, 3])})
                if i == 5:
                    message.nested_type.add(name="F5Entry", options={"map_entry": True}, field=[
                        {"name": "key", "number": 1, "label": 1, "type": self.choice([3, 4, 9, 17])}, {"name": "value", "number": 2, "label": 1} | self.kind()])
                    shape = {"label": 3, "type": 11, "type_name": f".{name}.F5Entry"}
                message.field.add(name=f"f{i}", number=number, **shape)
        return file

    def scalar(self, kind: int) -> Any:
        special = {1: self.double(), 2: self.signed(20) / 8, 4: self.getrandbits(63), 6: self.getrandbits(63), 7: self.getrandbits(32), 8: self.random() < 0.5,
                   9: self.text(), 12: self.randbytes(self.randrange(20)), 13: self.getrandbits(32), 14: self.choice([0, 5, -1])}
        return special.get(kind, self.signed(32 if kind in (5, 15, 17) else 64))

    def fill(self, message: Any, depth: int = 3) -> Any:
        message.SetInParent()
        if message.DESCRIPTOR.name == "Timestamp":
            message.FromDatetime(self.moment())
        elif message.DESCRIPTOR.name == "Struct":
            message.update({self.text(): [None, self.random(), {"a": True}], "b": self.text()})
        elif depth:
            for field in message.DESCRIPTOR.fields:
                for _ in range(self.randrange(3)):
                    self.fill_field(message, field, depth - 1)
        return message

    def fill_field(self, message: Any, field: Any, depth: int) -> None:
        value = getattr(message, field.name)
        if field.name == "f5":
            key, item = field.message_type.fields
            if item.message_type:
                self.fill(value[self.scalar(key.type)], depth)
            else:
                value[self.scalar(key.type)] = self.scalar(item.type)
        elif field.message_type:
            self.fill(value.add() if field.is_repeated else value, depth)
        elif field.is_repeated:
            value.append(self.scalar(field.type))
        else:
            setattr(message, field.name, self.scalar(field.type))
