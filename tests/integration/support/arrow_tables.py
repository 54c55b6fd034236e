"""Random Arrow tables, and the events that the manual promises for them. pyarrow writes the files and supplies the values."""
import base64
import json
import math
import pathlib
import sys
from decimal import Decimal

from program import Program

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "build/formats"))

import openpyxl
import pyarrow as pa
import pyarrow.parquet as pq

__all__ = ["ALL", "TableProgram", "expected_rows", "openpyxl", "pa", "pq", "random_table", "random_value", "times"]

ALL = "stream S = T .emit()"
NS = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
LEAVES = [pa.bool_(), pa.int8(), pa.int16(), pa.int32(), pa.int64(), pa.uint8(), pa.uint16(), pa.uint32(), pa.uint64(), pa.float32(), pa.float64(),
          pa.string(), pa.string(), pa.large_string(), pa.binary(), pa.binary(3), pa.date32(), pa.time32("ms"), pa.time64("us"), pa.timestamp("ms"),
          pa.timestamp("us", "Asia/Tokyo"), pa.timestamp("ns", "UTC"), pa.decimal128(7, 2), pa.decimal128(18, 0), pa.decimal128(38, 9),
          pa.decimal256(60, 30), pa.null()]


def times(seconds):
    """From 2026-03-02T09:00:00Z."""
    return pa.array([None if each is None else (1772442000 + each) * 1000 for each in seconds], pa.timestamp("ms", "UTC"))


def random_type(chance, for_ipc, depth=0):
    kind = chance.randrange(10 if depth < 3 else 1)
    if kind < 6:
        return chance.choice(LEAVES + [pa.string_view(), pa.binary_view(), pa.duration("ms"), pa.timestamp("s")] * for_ipc)
    inner = [random_type(chance, for_ipc, depth + 1) for _ in range(chance.randint(1, 3))]
    if kind == 6:
        return pa.struct([pa.field(f"m{i}", each, each == pa.null() or chance.random() < 0.7) for i, each in enumerate(inner)])
    if kind == 7:
        return pa.map_(chance.choice([pa.string(), pa.int32()]), inner[0])
    return chance.choice([pa.list_, pa.large_list] + [pa.list_view, lambda each: pa.list_(each, 2)] * for_ipc)(inner[0])


def random_leaf(chance, kind):
    if pa.types.is_integer(kind):
        return chance.getrandbits(chance.choice([3, kind.bit_width])) - (2 ** (kind.bit_width - 1) if pa.types.is_signed_integer(kind) else 0)
    if pa.types.is_decimal(kind):
        return Decimal(f"{chance.choice('+-')}{chance.randrange(10 ** chance.randint(1, kind.precision))}e-{kind.scale}")
    if pa.types.is_time(kind):
        return chance.randrange(86400 * 10**9 // NS[kind.unit])
    if pa.types.is_temporal(kind):
        return chance.randint(-700_000, 2_900_000) if pa.types.is_date(kind) else chance.randint(-9 * 10**18, 9 * 10**18) // NS[kind.unit]
    if pa.types.is_floating(kind):
        return chance.choice([0.0, 1.5, chance.uniform(-1e9, 1e9)])
    if "string" in str(kind):
        return "".join(chance.choices('ab"\n é€😀', k=chance.choice([0, 1, 2, 7, 30])))
    return chance.random() < 0.5 if kind == pa.bool_() else chance.randbytes(3 if kind == pa.binary(3) else chance.randrange(20))


def random_value(chance, kind, nulls, nullable=True):
    if kind == pa.null() or (nullable and chance.random() < nulls):
        return None
    if pa.types.is_struct(kind):
        return {each.name: random_value(chance, each.type, nulls, each.nullable) for each in kind}
    count = getattr(kind, "list_size", chance.randrange(4))
    if pa.types.is_map(kind):
        return list({random_leaf(chance, kind.key_type): random_value(chance, kind.item_type, nulls) for _ in range(count)}.items())
    return [random_value(chance, kind.value_type, nulls) for _ in range(count)] if kind.num_fields else random_leaf(chance, kind)


def random_table(chance, for_ipc):
    rows, columns = chance.choice([1, 9, 70, 70, 300, 1100]), {}
    for i in range(chance.randint(1, 6)):
        kind, nulls = random_type(chance, for_ipc), chance.choice([0, 0, 0.2, 0.9])
        column = pa.array([random_value(chance, kind, nulls) for _ in range(rows)], kind)
        columns[f"c{i}"] = column.dictionary_encode() if for_ipc and kind in (pa.string(), pa.int32()) and chance.random() < 0.6 else column
    return pa.table(columns)


def expected_plain(value):
    if isinstance(value, bytes):
        try:
            return value.decode()
        except UnicodeDecodeError:
            return base64.b64encode(value).decode()
    if isinstance(value, Decimal):
        value = int(value) if value.as_tuple().exponent == 0 or (abs(int(value)) >= 2**53 and value == int(value)) else float(value)
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, int):
        return value
    text = str(value)
    return text.removesuffix("000") if hasattr(value, "microsecond") else text


def expected(scalar):
    """As JSON output shows the value."""
    kind = scalar.type
    if not scalar.is_valid:
        return None
    if pa.types.is_timestamp(kind) or pa.types.is_duration(kind):
        return ns if abs(ns := scalar.value * NS[kind.unit]) < 2**63 else None
    if kind == pa.float32():  # pyarrow prints the shortest decimal
        return expected_plain(float(scalar.cast(pa.string()).as_py()))
    if pa.types.is_struct(kind):
        return {name: expected(member) for name, member in scalar.items()}
    if pa.types.is_map(kind):
        return {str(expected(entry[0])): expected(entry[1]) for entry in scalar.values}
    return [expected(each) for each in scalar.values] if kind.num_fields else expected_plain(scalar.as_py())


def expected_rows(table):
    return [dict(zip(table.column_names, row, strict=True)) for row in zip(*(map(expected, column) for column in table.columns), strict=True)]


class TableProgram(Program):
    def parquet(self, name, columns, **options):
        path = pathlib.Path(self.path(name))
        path.parent.mkdir(parents=True, exist_ok=True)
        pq.write_table(pa.table(columns), path, **options)
        return path

    def arrow(self, name, table, new=pa.ipc.new_file, batch_rows=None, **options):
        with new(self.path(name), table.schema, options=pa.ipc.IpcWriteOptions(**options)) as writer:
            writer.write_table(table, batch_rows)

    def outputs(self, rules, *arguments):
        done = self.run_program("run", "-e", rules, *arguments)
        self.said = done.stderr
        return [json.loads(line) for line in done.stdout.split("\n")[:-1]]

    def column(self, name, *arguments, rules=ALL):
        return [row[name] for row in self.outputs(rules, *arguments)]

    def refusal(self, *arguments):
        return self.run_program("run", "-q", "-e", ALL, *arguments, code=1).stderr

    def assert_rows(self, wanted, *arguments):
        found = self.outputs(ALL, *arguments)
        self.assertEqual(len(found), len(wanted), self.said)
        for number, (row, other) in enumerate(zip(found, wanted, strict=True)):
            # The text distinguishes 1 from 1.0 and true, and has the order of fields.
            self.assertEqual(json.dumps(dict(list(row.items())[2:])), json.dumps(other), f"row {number}")
