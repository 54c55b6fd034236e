"""Seeded random frames and dicts pass through a program unchanged."""
import datetime as dt
import math
import random
import sys
from unittest import mock

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import polars.testing
import pyarrow as pa
import varpulis
from program import Program, main

SAME = "stream S = T .emit()"
START = dt.datetime(2026, 3, 2, tzinfo=dt.UTC)
SCALARS = {
    pa.int64(): lambda chance: chance.randrange(-2**63, 2**63) >> chance.randrange(64),
    pa.float64(): lambda chance: chance.choice([chance.uniform(-1e9, 1e9), 2.0, 5e-324, math.inf]),
    pa.bool_(): lambda chance: chance.random() < 0.5,
    pa.large_string(): lambda chance: "".join(chance.choices('a1 "\\\né🙂\0', k=chance.randrange(20))),
    pa.timestamp("ns", "UTC"): lambda chance: START + dt.timedelta(seconds=chance.randrange(-2**31, 2**31)),
    pa.duration("ns"): lambda chance: dt.timedelta(seconds=chance.randrange(2**30)),
}
TOP_LEVEL = SCALARS | {
    pa.timestamp("us"): SCALARS[pa.timestamp("ns", "UTC")],
    pa.timestamp("ms", "Asia/Tokyo"): SCALARS[pa.timestamp("ns", "UTC")],
    pa.duration("ms"): SCALARS[pa.duration("ns")],
    pa.dictionary(pa.int32(), pa.large_string()): lambda chance: chance.choice(["pump", "", "a long name of a category"]),
}


def random_type(chance, depth=0):
    if depth < 2 and chance.random() < 0.3:
        members = [(name, random_type(chance, depth + 1)) for name in "xy"]
        return chance.choice([pa.list_(members[0][1]), pa.struct(members)])
    chosen = chance.choice(list(SCALARS if depth else TOP_LEVEL))
    return pa.string() if depth and chosen == pa.large_string() else chosen


def random_value(chance, kind, nulls):
    if chance.random() < nulls:
        return None
    if pa.types.is_list(kind):
        return [random_value(chance, kind.value_type, nulls) for _ in range(chance.randrange(0 if nulls else 1, 4))]
    if pa.types.is_struct(kind):
        return {field.name: random_value(chance, field.type, nulls) for field in kind}
    return TOP_LEVEL[pa.large_string() if kind == pa.string() else kind](chance)


def random_table(chance):
    """It has offsets and several chunks. The last row has no nulls, so that it determines every type."""
    rows, skipped = chance.choice([1, 9, 70, 300]), chance.randrange(11)
    count = rows + skipped
    columns = {"ts": pa.array(range(count), pa.timestamp("ms")), "keep": [chance.random() < 0.7 for _ in range(count - 1)] + [True]}
    for name in "abcde":
        kind, nulls = random_type(chance), chance.choice([0, 0, 0.02, 0.5])
        values = [random_value(chance, kind, nulls if row < count - 1 else 0) for row in range(count)]
        columns[name] = pa.array(values, kind.value_type).dictionary_encode() if pa.types.is_dictionary(kind) else pa.array(values, kind)
    return pa.Table.from_batches(pa.table(columns).slice(skipped).to_batches(chance.choice([5, 33, 1000])))


def filtered(data, **options):
    return varpulis.run("stream S = T .where(keep) .emit()", data, event_type="T", time="ts", **options)["S"]


class RoundTrip(Program):
    def test_arrow(self):
        for seed in range(150):
            with self.subTest(seed):
                table = random_table(chance := random.Random(seed))
                result = filtered(table, batch_size=chance.choice([1, 20, None]), order=chance.choice(["arrival", "time"])).to_arrow()
                result.validate(full=True)
                expected = table.add_column(0, "timestamp", table["ts"]).filter(table["keep"])
                self.assertEqual(result.schema, expected.schema)
                self.assertEqual(result.to_pylist(), expected.to_pylist())

    def test_polars(self):
        for seed in range(50):
            with self.subTest(seed):
                frame = pl.DataFrame(random_table(random.Random(seed)))
                polars.testing.assert_frame_equal(filtered(frame).to_polars().drop("timestamp"), frame.filter("keep"), check_exact=True)

    def test_dicts_keep_mixed_types_missing_fields_and_their_order(self):
        for seed in range(50):
            chance = random.Random(seed)
            rows = [{name: random_value(chance, random_type(chance), 0.1) for name in chance.sample("abcd", chance.randrange(5))} for _ in range(30)]
            outputs = varpulis.run(SAME, [{"timestamp": START} | row for row in rows], event_type="T").to_list()
            self.assertEqual(repr(outputs), repr([{"event_type": "S", "timestamp": START} | row for row in rows]), seed)

    def test_pandas(self):
        frame = pd.DataFrame({
            "ts": pd.date_range("2026-03-02", periods=3, tz="Europe/Paris"), "keep": True, "wait": pd.to_timedelta([1, None, 3], "s"),
            "kind": pd.Categorical(["a", None, "b"]), "id": pd.array([2**62 + 1, None, 3], "Int64"), "x": [1.5, math.nan, 3],
            "text": ["a", None, ""], "list": [[2**62 + 1, None], [], None], "struct": [{"a": 1}, {"a": None}, None]})
        pd.testing.assert_frame_equal(filtered(frame.set_index("ts")).to_pandas().drop(columns="timestamp"), frame, check_exact=True)
        expected = filtered(frame).to_list()
        with mock.patch("varpulis._frames.is_installed", lambda name: name != "pyarrow"):
            self.assertEqual(filtered(frame).to_list(), expected)
            self.assertEqual(list(filtered(frame).to_pandas()), ["timestamp", *frame])

    def test_a_period_is_its_start_time(self):
        frame = pd.DataFrame({"n": [1, 2, 3, 4]}, index=pd.period_range("2026-01-30", periods=4, freq="D", name="day"))
        source = "stream S = T .window(1mo, align: true) .aggregate(total: sum(n)) .emit()"
        for data, time in [(frame, "day"), (frame.reset_index(), "day"), (frame.rename_axis(None), None)]:
            before = data.copy()
            self.assertEqual([row["total"] for row in varpulis.run(source, data, event_type="T", time=time).to_list()], [3, 7])
            pd.testing.assert_frame_equal(data, before)

    def test_duckdb_in_both_directions(self):
        table = filtered(duckdb.sql("select make_timestamp(i) ts, i % 2 = 0 keep, i from range(100000) t(i)"))
        self.assertEqual(duckdb.from_arrow(table).sum("i").fetchall(), [(sum(range(0, 100000, 2)),)])

    def test_empty_results_have_their_columns(self):
        result = varpulis.run("stream S = T .emit(v: v)\nstream R = T .emit as X ()", pl.DataFrame({"v": []}), event_type="T")
        self.assertEqual(list(result), ["S", "X"])
        for columns in (result["S"].to_arrow().column_names, result["S"].to_polars().columns, list(result["S"].to_pandas())):
            self.assertEqual(columns, ["timestamp", "v"])

    def test_nanoseconds_are_kept_or_reported(self):
        row = {"timestamp": pd.Timestamp(1001), "at": np.datetime64(1002, "ns"), "wait": np.timedelta64(1003, "ns")}
        table = varpulis.run(SAME, [row], event_type="T")["S"]
        self.assertEqual([column[0].value for column in table.to_arrow().columns], [1001, 1002, 1003])
        self.assertWarnsRegex(varpulis.VarpulisWarning, "truncated", table.to_list)

    def test_mixed_columns(self):
        table = varpulis.run(SAME, [{"n": 1, "m": "a"}, {"n": 2.5, "m": math.nan}], event_type="T")["S"]
        with self.assertWarnsRegex(varpulis.VarpulisWarning, "1 NaN"):
            self.assertEqual(table.to_arrow().select(["n", "m"]).to_pydict(), {"n": [1, 2.5], "m": ['"a"', "null"]})

    def test_a_missing_library_is_named(self):
        with mock.patch.dict(sys.modules, polars=None), self.assertRaisesRegex(ImportError, "pip install polars"):
            varpulis.run(SAME, [])["S"].to_polars()


if __name__ == "__main__":
    main()
