"""SQL expressions and aggregates: random ones against DuckDB, and errors. VARPULIS_SQL_SEEDS=FIRST:END sets the seeds of the long run."""
import datetime
import json
import math
import os
import pathlib
import random
import sys

from program import Program, main
from sql_expressions import AGGREGATES, TYPES, expression, fill, make_rows

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/duckdb"))  # where ./dev test installs it


def is_same(ours, theirs):
    """The types must agree too."""
    if isinstance(theirs, datetime.datetime):
        theirs -= datetime.datetime(1970, 1, 1)
    if isinstance(theirs, datetime.timedelta):
        theirs = theirs // datetime.timedelta(microseconds=1) * 1000
    if type(ours) is not type(theirs):
        return False
    if isinstance(ours, list):
        return len(ours) == len(theirs) and all(map(is_same, ours, theirs))
    return math.isclose(ours, theirs, rel_tol=1e-9, abs_tol=1e-9) if isinstance(ours, float) else ours == theirs


def json_lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def csv_lines(rows):
    cells = [["" if row.get(name) is None else json.dumps(row[name], ensure_ascii=False).strip('"') for name in TYPES] for row in rows]
    return "".join(",".join(line) + "\n" for line in [TYPES, *cells])


def items(pairs):
    return [",\n".join(f"{pair[side]} AS c{n}" for n, pair in enumerate(pairs)) for side in (0, 1)]


def queries(chance):
    """Pairs for Varpulis and DuckDB. The columns `n` and `z` identify a row."""
    ours, theirs = items([expression(chance, kind, 3) for kind in "BBBIIFSTD" * 2])
    yield f"SELECT id AS n, 0 AS z, {ours} FROM t", f"SELECT id AS n, 0 AS z, {theirs} FROM t"
    for _ in range(4):
        ours, theirs = expression(chance, "B", 3)
        yield f"SELECT id AS n, 0 AS z FROM t WHERE {ours}", f"SELECT id AS n, 0 AS z FROM t WHERE {theirs}"
        # A condition on another variable is evaluated row by row.
        clause = "ORDER BY ts MEASURES A.id AS n, 0 AS z AFTER MATCH SKIP TO NEXT ROW PATTERN (A B) DEFINE B AS " + ours.replace("@", "A.")
        yield (f"SELECT * FROM t MATCH_RECOGNIZE ({clause})",
               f"SELECT id AS n, 0 AS z FROM t WHERE {theirs} AND id < (SELECT MAX(id) FROM t)")
    ours, theirs = items([fill(chance, form, 1) for form in chance.sample(AGGREGATES, 8)])
    for window, slide in [("TUMBLE(TABLE t, DESCRIPTOR(ts)", 12), ("HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '4' MINUTE", 4)]:
        yield (f"SELECT MIN(id) AS n, MAX(id) AS z, k, {ours} FROM TABLE({window}, INTERVAL '12' MINUTE)) GROUP BY k, window_start, window_end",
               f"SELECT MIN(id) AS n, MAX(id) AS z, k, {theirs} FROM t, range(-12, 99, {slide}) WHERE id - range BETWEEN 0 AND 11 GROUP BY k, range")
    yield (f"SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES MIN(id) AS n, 0 AS z, {ours} PATTERN (A{{5}}) DEFINE A AS TRUE)",
           f"SELECT MIN(id) AS n, 0 AS z, {theirs} FROM t GROUP BY id // 5")


class Differential(Program):
    def check(self, database, seed):
        chance = random.Random(seed)
        rows = make_rows(chance, 70)
        table = self.path("t.jsonl", json_lines(rows))
        database.execute(f"CREATE OR REPLACE TABLE t AS FROM read_json('{table}', columns = {TYPES})")
        pairs = [[text.replace("@", "") for text in pair] for pair in queries(chance)]
        program = self.path("q.sql", "".join(f"CREATE VIEW q{n} AS {ours};\n" for n, (ours, _) in enumerate(pairs)))
        self.path("t.csv", csv_lines(rows))
        database.execute(f"COPY t TO '{self.path('t.parquet')}'")
        done = self.run_program("run", program, "--event-type", "t", ["t.csv", "t.jsonl", "t.parquet"][seed % 3])
        self.assertNotRegex(done.stderr, "error|NULL|no value|failed")
        outputs = sorted(map(json.loads, done.stdout.splitlines()), key=lambda row: (row["n"], row["z"]))
        for n, (ours, theirs) in enumerate(pairs):
            cursor = database.execute(theirs + " ORDER BY n, z")
            wanted, found = cursor.fetchall(), [row for row in outputs if row["event_type"] == f"q{n}"]
            self.assertEqual([(row["n"], row["z"]) for row in found], [row[:2] for row in wanted], ours)
            for row, values in zip(found, wanted, strict=True):
                for (name, *_), value in zip(cursor.description, values, strict=True):
                    if not is_same(row[name], value):
                        self.fail(f"{row[name]!r} is not {value!r} for {rows[row['n']]} in q{n}: {ours.split(f' AS {name}')[0].splitlines()[-1]}")

    def compare(self, seeds):
        import duckdb

        database = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
        for seed in seeds:
            with self.subTest(seed=seed):
                self.check(database, seed)

    def test_short_run(self):
        self.compare(range(18))

    def test_long_run(self):
        self.compare(range(*map(int, os.environ.get("VARPULIS_SQL_SEEDS", "0:240").split(":"))))


class Rules(Program):
    ROW = (("ts", "2026-05-04T08:00:00Z"), ("zero", 0), ("s", "abc"), ("nothing", None))
    WINDOW = "FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end"

    def values(self, query, rows=({}, {}), *options):
        table = self.path("t.jsonl", json_lines(dict(self.ROW) | row for row in rows))
        done = self.run_program("run", "-e", query, "--event-type", "t", *options, table)
        return [json.loads(line)["v"] for line in done.stdout.splitlines()], done.stderr

    def places(self, value):
        """Queries, and their results if the value is NULL."""
        match = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES {} AS v PATTERN (A B) DEFINE B AS {})"
        plain, earlier = value.replace("@", ""), value.replace("@", "A.")
        return [(f"SELECT {plain} AS v FROM t", [None, None]), (f"SELECT 1 AS v FROM t WHERE ({plain}) IS NOT NULL", []),
                (f"SELECT COUNT({plain}) AS v {self.WINDOW}", [0]), (match.format(earlier, "TRUE"), [None]),
                (match.format(f"MAX({plain})", "TRUE"), [None]), (match.format(1, f"({earlier}) IS NOT NULL"), []),
                (match.format(1, f"({plain}) IS NOT NULL"), []), (match.format(1, f"PREV({plain}) IS NOT NULL"), [])]

    def test_errors_are_reported_in_every_clause(self):
        for value, reason in [("COALESCE(@nothing, 1 / @zero, 1)", "division by zero"), ("@s <> 1", 'string "abc", int 1'), ("@s IN (1, 2)", "`in`"),
                              ("CASE WHEN @zero = 0 THEN CAST(@s AS INT) ELSE 1 / @zero END", "cannot cast string"), ("@s + @s", "`+`"),
                              ("@zero + 9223372036854775807 + 1", "overflow"), ("@s + INTERVAL '1' DAY", '"abc"'), ("@s.part", "requires a map")]:
            for query, wanted in self.places(value):
                with self.subTest(query):
                    found, messages = self.values(query)
                    self.assertEqual(found, wanted)
                    self.assertIn(reason, messages)
                    self.assertIn("evaluations that failed", messages)

    def test_a_misspelled_column_is_reported_in_every_clause(self):
        for query, wanted in self.places("@zerro"):
            with self.subTest(query):
                found, messages = self.values(query)
                self.assertEqual(found, wanted)
                self.assertIn("`zerro` is missing", messages)

    def test_results_in_which_duckdb_differs(self):
        for value, wanted in [("SUBSTR(s, 0)", ""), ("SUBSTR(s, -2)", "bc"), ("SUBSTR(s, -4)", ""), ("CONCAT(s, nothing)", None), ("TRY(1 / zero)", None),
                              ("1 / zero = 1 AND zero <> 0", False), ("TRY_CAST(128 AS TINYINT)", None), ("CAST(s AS VARCHAR(2))", "ab"),
                              ("CAST(1.25 AS DECIMAL(2, 1))", 1.3), ("-9223372036854775808", -2**63), ("ARRAY_JOIN(ARRAY[1, nothing, 2], '-')", "1-2"),
                              ("TO_UNIXTIME(FROM_UNIXTIME(1.5))", 1.5), ("EXTRACT(MINUTE FROM INTERVAL '-90' MINUTE)", -30),
                              ("FLOOR(ts TO DAY) = DATE '2026-05-04'", True), ("ts = '2026-05-04T10:00:00+02:00'", True)]:
            with self.subTest(value):
                found, messages = self.values(f"SELECT {value} AS v FROM t", [{}])
                self.assertTrue(is_same(found, [wanted]), found)
                self.assertNotIn("warning", messages)

    def test_aggregates_report_overflow_and_mixed_types(self):
        for call, values in [("SUM(x)", [2**62, 2**62]), ("MAX(x)", [1, "a"]), ("SUM(x)", ["a", "b"])]:
            for rest in [f"{call} AS v {self.WINDOW}", f"* FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES {call} AS v PATTERN (A+) DEFINE A AS TRUE)"]:
                with self.subTest(rest, values=values):
                    found, messages = self.values("SELECT " + rest, [{"x": x} for x in values])
                    self.assertEqual(found, [None])
                    self.assertIn("evaluations that failed", messages)

    def test_times_are_read_as_the_input_reads_them(self):
        rows = [{"ts": "2026-03-29 01:30:00", "later": "2026-03-29 03:30:00"}]
        self.assertEqual(self.values("SELECT ts - later AS v FROM t", rows, "--time-zone", "Europe/Paris")[0], [-3600 * 10**9])
        rows = [{"ts": "2026-05-04T09:00:00+02:00"}, {}]
        self.assertEqual(self.values(f"SELECT MIN(ts) AS v {self.WINDOW}", rows)[0], [rows[0]["ts"]])
        query = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES B.ts - A.ts AS v PATTERN (A B) DEFINE B AS B.ts - A.ts = INTERVAL '5' SECOND)"
        self.assertEqual(self.values(query, [{"ts": 1777881600}, {"ts": 1777881605}])[0], [5])

    def test_rejected_calls(self):
        for value, message in [("NOW()", "clock"), ("CURRENT_TIMESTAMP", "clock"), ("RANDOM()", "chance"), ("SOUNDEX(s)", "unknown function `SOUNDEX`"),
                               ("ABS(1, 2)", "takes 1 argument"), ("DATE_DIFF('eon', ts, ts)", "unknown unit `eon`"), ("CAST(s AS JSON)", "type JSON"),
                               ("s LIKE 'a!' ESCAPE '!'", "ESCAPE"), ("REGEXP_LIKE(s, '(')", "regular expression"), ("INTERVAL '1' MONTH", "months")]:
            with self.subTest(value):
                done = self.run_program("check", self.path("q.sql", f"SELECT {value} AS v FROM t"), code=1)
                self.assertIn(message, done.stdout + done.stderr)


if __name__ == "__main__":
    main()
