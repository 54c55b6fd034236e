"""Random tables with two columns of one logical type, rules on them, and the results that DuckDB gives."""
import dataclasses
import datetime
import pathlib
import random
import sys
from decimal import Decimal

sys.path += [str(pathlib.Path(__file__).resolve().parents[3] / "build" / name) for name in ("formats", "duckdb")]

import duckdb
import pyarrow as pa

START = datetime.datetime.fromisoformat("2026-03-02T09:00:00")
SIMS = [89014103211118510720 + i for i in range(3)]
ROWS = 60


@dataclasses.dataclass
class Kind:
    """None: the format has no such type."""
    arrow: object
    make: object
    avro: object = None
    protobuf: str | None = None
    has_cells: bool = False  # in Excel
    constant: object = None  # of a value: a literal in VPL and in SQL
    has_sum: bool = False


def logical(base, name, **members):
    return {"type": base, "logicalType": name} | members


def number(value):
    return value, value


def step(chance):
    return datetime.timedelta(milliseconds=500 * chance.randrange(9))


KINDS = {
    "int": Kind(pa.int64(), lambda chance: chance.randint(-10**10, 10**10), "long", "sint64", True, number, True),
    "float32": Kind(pa.float32(), lambda chance: chance.randint(-9999, 9999) / 1000, "float", "float", True, number, True),
    "decimal": Kind(pa.decimal128(12, 3), lambda chance: Decimal(chance.randint(-9999, 9999)).scaleb(-3),
                    logical("bytes", "decimal", precision=12, scale=3), "confluent.type.Decimal", True, number, True),
    "uint64": Kind(pa.uint64(), lambda chance: chance.choice([3, 2**63, 2**64 - 4]) + chance.randint(-3, 3), None, "uint64", constant=lambda _: (5, 5)),
    "wide": Kind(pa.decimal128(25, 0), lambda chance: Decimal(chance.choice([-1, 1]) * chance.choice([7, *SIMS])),
                 logical("bytes", "decimal", precision=25, scale=0), "confluent.type.Decimal", constant=lambda _: (5, 5)),
    "instant": Kind(pa.timestamp("ms", "UTC"), lambda chance: START.replace(tzinfo=datetime.UTC) + step(chance),
                    logical("long", "timestamp-millis"), "google.protobuf.Timestamp"),
    "local": Kind(pa.timestamp("us"), lambda chance: START + step(chance), logical("long", "local-timestamp-micros"), has_cells=True),
    "date": Kind(pa.date32(), lambda chance: START.date() + datetime.timedelta(chance.randint(-400, 400)), logical("int", "date"), has_cells=True,
                 constant=lambda value: (f'"{value}"', f"DATE '{value}'")),
    "duration": Kind(pa.duration("us"), step, None, "google.protobuf.Duration", True, constant=lambda _: ("2s", "INTERVAL 2 SECONDS")),
    "bytes": Kind(pa.binary(), lambda chance: chance.choice([b"\xff" + chance.randbytes(5), b"[%d]" % chance.randrange(9)]), "bytes", "bytes"),
    "whole": Kind(pa.decimal128(38, 10), lambda chance: Decimal(f"{chance.choice([2**53, -2**63, SIMS[0]]) + chance.randint(-1, 1)}.{0:010}"),
                  logical("bytes", "decimal", precision=38, scale=10), "confluent.type.Decimal", constant=lambda _: number(2**53 + 1)),
}


class Case:
    def __init__(self, seed, name):
        chance = random.Random(seed)
        self.kind, self.type = KINDS[name], f"{name.title()}Seed{seed}"
        self.batch_size = chance.choice([7, 8192])
        values = [self.kind.make(chance) for _ in range(8)]
        self.rows = [{"id": i, "a": chance.choice(values), "b": chance.choice(values)} for i in range(ROWS)]
        self.table = pa.Table.from_pylist(self.rows, pa.schema({"id": pa.int64(), "a": self.kind.arrow, "b": self.kind.arrow}))
        with duckdb.connect() as database:
            database.from_arrow(self.table).create("t")
            self.wanted = {rule: [row[0] for row in database.execute(query).fetchall()] for rule, query in self.queries(name, values[0]).items()}

    def queries(self, name, value):
        operands = [("b", "b")] + ([self.kind.constant(value)] if self.kind.constant else [])
        operators = ["==", "!="] + ([] if name == "bytes" else ["<", "<=", ">=", ">"])  # bytes are ordered by their text
        conditions = {f"a {operator} {ours}": f"a {operator} {theirs}" for operator in operators for ours, theirs in operands}
        aggregates = {"count_distinct(a)": "count(DISTINCT a)"}
        if name in ("instant", "local"):
            conditions["a > b + 1s"] = "a > b + INTERVAL 1 SECOND"
            aggregates["(max(a) - min(b)) / 1ms"] = "epoch_ms(max(a)) - epoch_ms(min(b))"
        if name == "duration":
            conditions["a > b + 1s"] = "a > b + INTERVAL 1 SECOND"
            aggregates["sum(a) / 1ms"] = "sum(epoch_ms(a))"
        if self.kind.has_sum:
            aggregates |= {f"round({each}(a) * 1000)": f"round({each}(a) * 1000)::DOUBLE" for each in ("sum", "min", "max")}
        return {f".where({ours}) .emit(v: id)": f"SELECT id FROM t WHERE {theirs} ORDER BY id" for ours, theirs in conditions.items()} | {
            f".window({ROWS}) .aggregate(v: {ours}) .emit()": f"SELECT {theirs} FROM t" for ours, theirs in aggregates.items()} | {
            ".distinct(a) .emit(v: id)": "SELECT min(id) FROM t GROUP BY a ORDER BY 1",
            ".partition_by(a) .window(2) .aggregate(v: last(id)) .emit(v: v)":
                "SELECT id FROM t QUALIFY row_number() OVER (PARTITION BY a ORDER BY id) % 2 = 0 ORDER BY id"}

    def rules(self, sink=""):
        return "".join(f"stream {self.type}_{i} = {self.type} {rule} {sink}\n" for i, rule in enumerate(self.wanted))

    def results(self, rows):
        return {rule: [row.get("v") for row in rows if row["event_type"] == f"{self.type}_{i}"] for i, rule in enumerate(self.wanted)}


def random_cases():
    return [Case(seed, name) for seed, name in enumerate([*KINDS] * 2)]
