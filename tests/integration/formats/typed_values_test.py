"""Typed values at the limits of their types, and after sorting, sharding and restarts."""
import json
from decimal import Decimal

from arrow_tables import TableProgram, pa, pq, times
from program import assert_names, main
from typed_tables import SIMS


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
