"""Typed values at the limits of their types, and after sorting, sharding and restarts."""
import json
from decimal import Decimal

from arrow_tables import TableProgram, pa, pq, times
from program import assert_names, main
from typed_tables import SIMS, duckdb


class TypedValues(TableProgram):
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

    def test_a_wide_key_beside_a_small_one_is_not_reported_as_a_string(self):
        ids = [5.0, *SIMS]
        self.parquet("T", {"timestamp": times(range(len(ids))), "k": pa.array(map(Decimal, ids), pa.decimal128(38, 10))})
        self.assertEqual(self.column("n", "T", rules="stream S = T .partition_by(k) .window(1h) .aggregate(n: count()) .emit(n: n)"), [1] * len(ids))
        self.assertNotIn("different keys", self.said)

    def test_whole_decimals_are_exact_in_every_parquet_layout(self):
        ids = [5.0, 2.0**53 - 1, 2**53, 2**53 + 1, -2**53 - 1]
        wide = [*ids, 2**63 - 1, 2**63, -2**63, -2**63 - 1, *SIMS]
        layouts = [(pa.decimal128(18, 2), ids, True, ["PLAIN", "DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"]),
                   (pa.decimal128(38, 10), wide, False, ["PLAIN", "DELTA_BYTE_ARRAY", "BYTE_STREAM_SPLIT"]),
                   (pa.decimal256(76, 40), wide, False, ["PLAIN"])]
        for kind, values, as_integer, encodings in layouts:
            column = pa.array(map(Decimal, values), kind)
            for options in [{}, *({"use_dictionary": False, "column_encoding": {"x": each}} for each in encodings)]:
                with self.subTest(kind=kind, options=options):
                    self.parquet("T", {"x": column, "all": pa.ListArray.from_arrays(range(len(values) + 1), column)},
                                 store_decimal_as_integer=as_integer, **options)
                    self.assert_rows([{"x": each, "all": [each]} for each in values], "T", "--time-field", "none")
                    self.assertNotIn("rounded", self.said)

    def test_whole_decimals_with_a_negative_scale(self):
        self.arrow("T", pa.table({"x": pa.array(map(Decimal, [500, 10**18 + 100, 10**22 + 100]), pa.decimal128(30, -2))}))
        self.assert_rows([{"x": 500.0}, {"x": 10**18 + 100}, {"x": 10**22 + 100}], "T", "--time-field", "none")

    def test_statistics_do_not_skip_a_whole_decimal(self):
        base = 2**56  # floats are 16 apart, so each fraction is rounded past the whole number in its row group
        values = [f"{base + 9}.5", base + 10, base + 19, f"{base + 19}.5"]
        self.parquet("T", {"id": range(4), "x": pa.array(map(Decimal, values), pa.decimal128(18, 1))}, row_group_size=2, store_decimal_as_integer=True)
        for number, ids in ((base + 10, [1]), (base + 19, [2]), (base + 11, [])):
            self.assertEqual(self.column("id", "T", "--time-field", "none", rules=f"stream S = T .where(x == {number}) .emit(id: id)"), ids)

    def test_whole_decimals_match_the_keys_of_other_inputs(self):
        ids = [5, 2**53, 2**53 + 1]
        self.parquet("L.parquet", {"id": pa.array(map(Decimal, ids), pa.decimal128(38, 10)), "n": range(3)})
        self.parquet("T", {"id": ids})
        rules = 'stream S = T .enrich(file("L.parquet"), key: id, fields: [n]) .emit(n: n)'
        self.assertEqual(self.column("n", "T", "--time-field", "none", rules=rules), [0, 1, 2])

    def test_an_interval_without_months_is_a_duration(self):
        hour = 3600 * 10**9
        self.arrow("T.arrow", pa.table({"id": range(5), "took": pa.array([(0, 0, hour), (0, 1, hour), None, (0, 0, -hour), (1, 0, 0)], pa.month_day_nano_interval())}))
        duckdb.sql("SELECT * FROM (VALUES (0, INTERVAL 1 HOUR), (1, INTERVAL '1 day 1 hour')) t(id, took)").write_parquet(self.path("T.parquet"))
        for name in ("T.parquet", "T.arrow"):
            self.assertEqual(self.column("v", name, rules="stream S = T .where(id < 2) .emit(v: took.days)"), [0, 1])
            for order in ([], ["--order", "time"]):
                self.assertEqual(self.column("id", name, *order, rules="stream S = T .where(took == 25h) .emit(id: id)"), [1])
        self.assertEqual(self.column("took", "T.arrow", rules="event T:\n    took: duration\n\nstream S = T .emit()"),
                         [hour, 25 * hour, None, -hour, {"months": 1, "days": 0, "nanoseconds": 0}])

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
