"""Time indexes, unused columns, ordered categories and time zones, against the programs that read them."""
import itertools
import warnings
from unittest import mock

import duckdb
import pandas as pd
import polars as pl
import pyarrow as pa
import varpulis
from program import Program, assert_names, main

HOURLY = "stream S = Sale .window(1h, align: true) .aggregate(n: sum(n)) .emit()"
PLAIN = "stream S = Sale .emit(n: n)"
HIGH = 'stream S = Sale .where(level >= "high") .emit(level: level)'
HOUR = "stream S = Sale .emit(n: hour(ts))"
LEVELS = ["low", "medium", "high", "critical"]


def without_pyarrow():
    return mock.patch("varpulis._frames.is_installed", lambda name: name != "pyarrow")


def sales(zone=None):
    return pd.DataFrame({"n": [1, 2, 3, 4]}, index=pd.date_range("2026-03-02 06:00", periods=4, freq="30min", name="sold_at", tz=zone))


def levels(categories=LEVELS, ordered=True):
    return pd.DataFrame({"ts": pd.date_range("2026-03-02", periods=4, freq="h"), "level": pd.Categorical(LEVELS, categories, ordered)})


def mornings(zone):
    return pd.DataFrame({"ts": pd.date_range("2026-03-02 09:00", periods=2, freq="h", tz=zone), "n": 1})


class Columns(Program):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings(action="ignore", category=varpulis.VarpulisWarning))

    def values(self, source, data, field="n", **options):
        result = varpulis.run(source, data, event_type="Sale", **options)
        self.said = "\n".join(result.warnings)
        return [row.get(field) for row in result.to_list()]


class TimeIndex(Columns):
    def test_it_precedes_a_column_of_its_days(self):
        for frame in (sales(), sales("Asia/Tokyo")):
            for days in (frame.index.date, frame.index.normalize(), frame.index.strftime("%Y-%m-%d")):
                dated = frame.assign(date=days)
                for data in (dated, dated.assign(shop="a").set_index("shop", append=True), dated.iloc[[2, 0, 3, 1]], dated.assign(time=0.5)):
                    self.assertEqual((self.values(HOURLY, data, order="time"), self.said), ([3, 7], ""))
                with without_pyarrow():
                    self.assertEqual(self.values(HOURLY, dated), [3, 7])

    def test_an_explicit_time_precedes_it(self):
        frame = sales().assign(date=pd.Timestamp("2026-03-02"))
        self.assertEqual(self.values(HOURLY, frame, time="date"), [10])
        self.assertEqual(self.values(HOURLY, frame.rename(columns={"date": "timestamp"})), [10])
        self.assertEqual(self.values("event Sale @time(field: date) { date: timestamp, n: int }\n" + HOURLY, frame), [10])

    def test_a_column_of_other_times_precedes_it_with_a_warning(self):
        self.assertEqual(self.values(HOURLY, sales().assign(ts=pd.date_range("2026-04-01", periods=4))), [1, 2, 3, 4])
        assert_names(self.said, "`ts`", 'time="sold_at"')

    def test_analyses_read_a_frame_as_run_does(self):
        frame = sales().assign(date=sales().index.date, state=["rest", 46] * 2)
        difference = varpulis.compare(HOURLY.replace(".emit", ".having(n > 99) .emit"), HOURLY, frame, event_type="Sale")
        self.assertEqual([row["n"] for row in difference.gained], [3, 7])


class UnusedColumns(Columns):
    def test_they_need_not_be_convertible(self):
        frame = pd.DataFrame({"ts": pd.date_range("2026-03-02", periods=2), "n": [1, 2]})
        for state, time in itertools.product((["rest", 46], [object(), None], [1j, 2j], [2**70, 1]), ("ts", None)):
            self.assertEqual((self.values(PLAIN, frame.assign(state=state), time=time), self.said), ([1, 2], ""))
            with without_pyarrow():
                self.assertEqual(self.values(PLAIN, frame.assign(state=state), time=time), [1, 2])
        objects = pl.DataFrame(frame).with_columns(state=pl.Series(["rest", 46], dtype=pl.Object))
        self.assertEqual(self.values(PLAIN, objects), [1, 2])

    def test_needed_columns_must_be(self):
        for source, name, time in [("stream S = Sale .emit()", "state", None), ("stream S = Sale .emit(n: state.code)", "state", None),
                                   (PLAIN, "state", "state"), (PLAIN, "ts", None), (PLAIN, "event_type", None)]:
            with self.subTest(source=source, name=name), self.assertRaisesRegex(varpulis.InputError, f"column {name}"):
                self.values(source, pd.DataFrame({"n": [1, 2], name: ["rest", 46]}), time=time)


class Categories(Columns):
    def test_each_library(self):
        table, enum = pa.table(levels()), pl.DataFrame({"level": pl.Series(LEVELS, dtype=pl.Enum(LEVELS))})
        relation = duckdb.sql(f"select unnest({LEVELS})::enum{tuple(LEVELS)} as level")
        for data in (levels(), table, table.to_batches()[0], table.to_reader(), enum, enum.lazy(), relation):
            self.assertEqual(self.values(HIGH, data, "level"), ["low", "medium", "high"])
            assert_names(self.said, "`>=`", "categories of `level`", "Hint")
        with without_pyarrow():
            self.values(HIGH, levels())
        self.assertIn("categories of `level`", self.said)

    def test_no_warning_without_a_custom_order(self):
        for data in (levels(ordered=False), levels(sorted(LEVELS)), pl.DataFrame({"level": pl.Series(LEVELS, dtype=pl.Categorical)})):
            self.values(HIGH, data)
            self.assertNotIn("categories", self.said)

    def test_an_engine_warns_once(self):
        engine = varpulis.compile(HIGH).engine()
        for rows in (levels()[:2], levels()[2:]):
            engine.feed_batch(rows, event_type="Sale")
        self.assertEqual(len(engine.warnings), 1)

    def test_operations(self):
        for rule, warns in {
            ".window(4) .order_by(level desc) .emit()": True,
            "as a -> Sale where level > a.level as b .within(1d) .emit(n: 1)": True,
            '.window(2) .aggregate(x: last(level)) .emit(y: x)\nstream U = S .where(y < "low") .emit()': True,
            '.where(severe(level)) .emit()\nfn severe(x: str) -> bool:\n    let y = x\n    return y >= "high"\n': True,
            '.where(level == "high" or level in ["low"] or len(level) > 6) .emit()': False,
            ".select(level: len(level)) .where(level > 3) .emit()": False,
            '.emit(n: 1)\nstream U = Other .where(level > "a") .emit()': False,
        }.items():
            with self.subTest(rule):
                self.values(f"stream S = Sale {rule}", levels(), time="ts")
                self.assertEqual("categories of `level`" in self.said, warns)


class Zones(Columns):
    def test_each_library(self):
        frame = mornings("Asia/Tokyo")
        for data in (frame, frame.set_index("ts"), pl.DataFrame(frame), pa.table(frame), pa.table(frame).to_reader()):
            self.assertEqual(self.values(HOUR, data, time="ts"), [0, 1])
            assert_names(self.said, "`hour` uses UTC", "`ts`", '"Asia/Tokyo"')
        with without_pyarrow():
            self.values(HOUR, frame)
        self.assertIn("uses UTC", self.said)
        self.assertEqual(self.values(HOUR, mornings(None), time_zone="Asia/Tokyo"), [0, 1])
        self.assertIn("uses UTC", self.said)

    def test_only_offsets_that_matter(self):
        for source, zone, warns in [(HOUR, None, False), (HOUR, "UTC", False), (HOUR, "Atlantic/Reykjavik", False), (HOUR, "-03:00", True),
                                    (HOURLY, "Asia/Tokyo", False), (HOURLY, "Asia/Kolkata", True)]:
            self.values(source, mornings(zone))
            self.assertEqual("uses UTC" in self.said, warns, (source, zone))

    def test_operations(self):
        count = ".aggregate(n: count()) .emit()"
        for rule, warns in {
            ".emit(n: day_of_week(event_time()))": True, '.emit(n: date_trunc("day", ts))': True, '.emit(n: format_time(ts, "%H"))': True,
            f".window(1d, align: true) {count}": True, f".window(1mo, align: true) {count}": True,
            '.emit(n: hour(ts, "Asia/Tokyo"), m: hour(ts, "UTC"))': False, '.emit(n: minute(ts), m: date_trunc("hour", ts))': False,
            f'.window(1d, align: true, zone: "UTC") {count}': False, f".window(1d) {count}": False, ".emit(n: hour(naive))": False,
        }.items():
            with self.subTest(rule):
                self.values(f"stream S = Sale {rule}", mornings("Asia/Tokyo").assign(naive=pd.Timestamp("2026-03-02")))
                self.assertEqual("uses UTC" in self.said, warns)


if __name__ == "__main__":
    main()
