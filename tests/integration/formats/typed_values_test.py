"""Comparisons, keys and aggregates on typed columns give the same results in each file format, and in DuckDB."""
import datetime
import json
import pathlib
import random
import sys
from decimal import Decimal

from arrow_tables import TableProgram, openpyxl, pa, pq, times
from program import assert_names, main

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "build/duckdb"))

import duckdb
import fastavro

START = datetime.datetime.fromisoformat("2026-03-02T09:00:00")
SIMS = [89014103211118510720 + i for i in range(3)]
ROWS = 60
# The Arrow type, the Avro type, the formats beside Parquet and Arrow that preserve it, and a random value.
KINDS = {
    "float32": (pa.float32(), "float", ["avro", "xlsx"], lambda chance: chance.randint(-9999, 9999) / 1000),
    "decimal": (pa.decimal128(12, 3), {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 3}, ["avro", "xlsx"],
                lambda chance: Decimal(chance.randint(-9999, 9999)) / 1000),
    "uint64": (pa.uint64(), None, [], lambda chance: chance.choice([3, 2**63, 2**64 - 4]) + chance.randint(-3, 3)),
    "wide": (pa.decimal128(25, 0), None, [], lambda chance: Decimal(chance.choice([-1, 1]) * chance.choice([7, *SIMS]))),
    "time": (pa.timestamp("ms"), None, ["xlsx"], lambda chance: START + datetime.timedelta(milliseconds=500 * chance.randrange(9))),
}


class TypedValues(TableProgram):
    def write_formats(self, rows, arrow_type, avro_type, formats):
        table = pa.Table.from_pylist(rows, pa.schema({"id": pa.int64(), "a": arrow_type, "b": arrow_type}))
        self.parquet("T.parquet", table, row_group_size=7)
        self.arrow("T.arrow", table)
        if "avro" in formats:
            fields = [{"name": name, "type": "long" if name == "id" else avro_type} for name in rows[0]]
            with open(self.path("T.avro"), "wb") as file:
                fastavro.writer(file, {"type": "record", "name": "T", "fields": fields}, rows)
        if "xlsx" in formats:
            book = openpyxl.Workbook()
            for row in [rows[0], *(each.values() for each in rows)]:
                book.active.append(list(row))
            book.save(self.path("T.xlsx"))

    def test_random_tables_agree_with_duckdb(self):
        for seed, (name, (arrow_type, avro_type, formats, make)) in enumerate([*KINDS.items()] * 2):
            chance = random.Random(seed)
            values = [make(chance) for _ in range(8)]
            self.write_formats([{"id": i, "a": chance.choice(values), "b": chance.choice(values)} for i in range(ROWS)], arrow_type, avro_type, formats)
            operands = ["b", values[0]] if avro_type else ["b"] if name == "time" else ["b", 5]
            conditions = [f"a {operator} {other}" for operator in ("<", "<=", "==", "!=", ">=", ">") for other in operands]
            queries = {f".where({each}) .emit(v: id)": f"SELECT id FROM t WHERE {each} ORDER BY id" for each in conditions} | {
                ".distinct(a) .emit(v: id)": "SELECT min(id) FROM t GROUP BY a ORDER BY 1",
                f".window({ROWS}) .aggregate(v: count_distinct(a)) .emit()": "SELECT count(DISTINCT a) FROM t",
                ".partition_by(a) .window(2) .aggregate(v: last(id)) .emit(v: v)":
                    "SELECT id FROM t QUALIFY row_number() OVER (PARTITION BY a ORDER BY id) % 2 = 0 ORDER BY id"}
            with duckdb.connect() as database:
                database.read_parquet(self.path("T.parquet")).create_view("t")
                wanted = {rule: [row[0] for row in database.execute(query).fetchall()] for rule, query in queries.items()}
            rules = "\n".join(f"stream S{i} = T {rule}" for i, rule in enumerate(queries))
            for extension in ["parquet", "arrow", *formats]:
                with self.subTest(seed=seed, type=name, format=extension):
                    found = self.outputs(rules, f"T.{extension}", "--time-field", "none", "--batch-size", chance.choice(["7", "8192"]))
                    self.assertEqual({rule: [row["v"] for row in found if row["event_type"] == f"S{i}"] for i, rule in enumerate(queries)}, wanted)

    def test_statistics_do_not_skip_a_value_at_the_threshold(self):
        self.parquet("T", {"id": range(4), "x": pa.array([0.1, 0.7, 7.4, 21.3], pa.float32()), "n": pa.array([1, 2, 2**64 - 1, 3], pa.uint64())}, row_group_size=1)
        for condition, ids in [("x >= 0.7", [1, 2, 3]), ("x > 7.4", [3]), ("x <= 7.4", [0, 1, 2]), ("x == 21.3", [3]), ("n > 3", [2]),
                               (f'n == "{2**64 - 1}"', [2])]:
            self.assertEqual(self.column("id", "T", "--batch-size", "1", rules=f"stream S = T .where({condition}) .emit(id: id)"), ids, condition)

    def test_wide_identifiers_stay_exact_when_sorted_sharded_and_restored(self):
        sims = pa.array([Decimal(each) for each in SIMS], pa.decimal128(20, 0))
        self.parquet("T/a.parquet", {"timestamp": times([2, 1, 0]), "sim": sims})
        self.assertEqual(self.column("sim", "T", "--order", "time", rules="stream S = T .where(sim > 5) .emit()"), SIMS[::-1])
        rules = "stream S = T as a -> T where sim == a.sim as b .within(1h) .partition_by(sim) .emit(sim: a.sim)"
        self.assertEqual(self.outputs(rules, "T", "--checkpoint-dir", "state", "--workers", "2"), [])
        self.parquet("T/b.parquet", {"timestamp": times([3, 4, 5]), "sim": sims})
        self.assertEqual(self.column("sim", "T", "--checkpoint-dir", "state", "--workers", "2", rules=rules), SIMS)

    def test_rounded_decimals_are_counted(self):
        self.parquet("T", {"x": pa.array(map(Decimal, ["0.1", "2500.75", "1.000000000000000001"]), pa.decimal128(38, 18))})
        self.assertEqual(self.column("x", "T", "--stats=json"), [0.1, 2500.75, 1.0])
        self.assertEqual(json.loads(self.said.splitlines()[-1])["input"]["decimals_rounded"], 1)

    def test_the_unit_of_written_timestamps(self):
        stamps = [-1, 1_772_442_000_123_456_000]
        self.parquet("T", {"timestamp": pa.array(stamps, pa.timestamp("ns", "UTC"))})
        rules = "stream S = T .emit(times: [event_time()])"
        for unit, size in [("ns", 1), ("us", 1000), ("ms", 10**6)]:
            for name, read in [("out.parquet", pq.read_table), ("out.arrow", lambda path: pa.ipc.open_file(path).read_all())]:
                self.outputs(rules, "T", "--output", name, "--timestamp-unit", unit)
                table = read(self.path(name))
                for column in (table["timestamp"], table["times"].combine_chunks().flatten()):
                    self.assertEqual((column.type, column.cast(pa.int64()).to_pylist()), (pa.timestamp(unit, "UTC"), [each // size for each in stamps]))
                self.assertEqual(f"{2 * sum(each % size != 0 for each in stamps)} timestamps in" in self.said, unit != "ns", self.said)
        sink = 'connector Lake = file(path: "hits.parquet", format: "{}", timestamp_unit: "{}")\n' + rules + " .to(Lake)"
        self.outputs(sink.format("parquet", "us"), "T")
        self.assertEqual(pq.read_schema(self.path("hits.000000000000002.parquet")).field("timestamp").type.unit, "us")
        for settings, cause in [(("parquet", "s"), "ms, us or ns"), (("csv", "us"), "only to Parquet and Arrow")]:
            assert_names(self.run_program("run", "-e", sink.format(*settings), "T", code=1).stderr, "timestamp_unit", cause)
        assert_names(self.refusal("T", "--timestamp-unit", "us"), "--timestamp-unit")


if __name__ == "__main__":
    main()
