"""SQL finds its table, columns and time in frames and dicts."""
import pathlib
import warnings

import pandas as pd
import polars as pl
import varpulis
from program import Program, main

RISES = """SELECT * FROM ticks MATCH_RECOGNIZE (ORDER BY sold MEASURES B.price AS high
  AFTER MATCH SKIP TO NEXT ROW PATTERN (A B) DEFINE B AS PRICE > PREV(price))"""


def frame():
    return pd.DataFrame({"Sold": pd.to_datetime(["2026-03-03", "2026-03-01", "2026-03-02"]), "Price": [3, 1, 2]})


def highs(result):
    return result["Query"].to_pandas()["high"].tolist()


class Frames(Program):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings(action="error"))

    def test_any_data_is_the_only_table_and_is_sorted(self):
        for data in (frame(), frame().set_index("Sold"), frame().assign(Sold=[30, 4, 20]), frame().assign(Sold=frame().Sold.dt.date),
                     frame().set_index(pd.date_range("2026-01-01", periods=3, name="loaded")), pl.from_pandas(frame()),
                     frame().to_dict("records"), {"TICKS": frame()}, frame().to_csv(index=False).encode()):
            self.assertEqual(highs(varpulis.run(RISES, data)), [2, 3], data)

    def test_run_replaces_the_connectors_of_a_script(self):
        script = """CREATE TABLE ticks (Price DOUBLE) WITH ('connector' = 'kafka', 'topic' = 'ticks', 'format' = 'json',
          'properties.bootstrap.servers' = '127.0.0.1:1'); SELECT Price / 2 AS high FROM ticks ORDER BY Price"""
        result = varpulis.run(varpulis.Program(script), frame())
        self.assertEqual(highs(result), [0.5, 1, 1.5])
        self.assertIn("replace the connectors", " ".join(result.warnings))

    def test_paths_and_text(self):
        path = self.path("rises.sql", RISES)
        for source in (path, pathlib.Path(path)):
            self.assertEqual(highs(varpulis.run(source, frame())), [2, 3])
        self.assertEqual(highs(varpulis.run("SELECT high FROM t ORDER BY t.sql", [{"high": 1, "sql": 1}])), [1])

    def test_type_is_a_column(self):
        for column in ("type", "event_type"):
            data = frame().assign(**{column: ["a", "b", "a"]})
            for given in (data, data.to_dict("records")):
                self.assertEqual(highs(varpulis.run(f"SELECT price AS high FROM t WHERE {column} = 'a'", given)), [3, 2])

    def test_a_missing_or_conflicting_time_column_is_an_error(self):
        with self.assertRaisesRegex(varpulis.InputError, "`sold`"):
            varpulis.run(RISES, frame().rename(columns={"Sold": "timestamp"}))
        with self.assertRaisesRegex(varpulis.InputError, "`Price`.*`sold`"):
            varpulis.run(RISES, frame(), time="Price")

    def test_single_events(self):
        engine = varpulis.compile(RISES).engine()
        self.assertEqual([row["high"] for n in range(3) for row in engine.feed({"SOLD": n, "Price": n})], [1, 2])


if __name__ == "__main__":
    main()
