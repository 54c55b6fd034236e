"""The syntax, names, errors and limits of SQL queries.   usage: sql_queries_test.py PROGRAM"""
import json
import pathlib
import random
import sqlite3
import subprocess

from program import Program, assert_names, main

TABLE = "ts,user,value\n2026-05-04T08:00:00Z,ann,3\n2026-05-04T08:01:00Z,bo,1\n2026-05-04T08:12:00Z,ann,2\n"
TEN = "INTERVAL '10' MINUTE"
TUMBLE = f"TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), {TEN}))"
MATCH = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES COUNT(*) AS n"

# By code: a query with § at the position of its only error, and a part of the message or hint.
ERRORS = {
    "E270": [
        ("SELECT a,\r\n  §FROM t", "extra comma"),
        ("SELECT a b §c FROM t", "`,` or FROM"),
        ("SELECT a FROM t §WHERE\n", "the end of the query"),
        ("SELECT a FROM t WHERE a = §\u2018x\u2019", "typographic quote"),
        ("SELECT§\u00a0a FROM t", "no-break space"),
        ("SELECT §'a FROM t", "unterminated string"),
        ("SELECT a FROM t §/* b", "unterminated comment"),
        ("§# note\nSELECT a FROM t", "`--`"),
        ("SELECT a FROM t WHERE a §== 1", "write `=`"),
        ("SELECT §5m FROM t", "INTERVAL"),
        ("SELECT a FROM §'t.csv'", "event type"),
        ("SELECT t.a FROM t JOIN u §WHERE t.a = u.a", "ON or USING"),
        ("SELECT a FROM t\n§SELECT b FROM t", "`;`"),
        ("SELECT * FROM t §MATCH_RECOGNISE (ORDER BY ts PATTERN (A))", "MATCH_RECOGNIZE"),
        (f"{MATCH}, §PATTERN (A))", "extra comma"),
        (f"{MATCH} PATTERN (A B §DEFINE A AS a > 1)", "`)`"),
        (f"{MATCH} PATTERN (A B) DEFINE A AS a > 1 §B AS a > 2)", "commas"),
    ],
    "E271": [
        ("SELECT t.a FROM t §NATURAL JOIN u", "ON or USING"),
        ("SELECT t.a FROM t, §LATERAL (SELECT a FROM u)", "ROW_NUMBER"),
        ("SELECT §* FROM t JOIN u ON t.a = u.a", "CREATE TABLE"),
        ("SELECT t.a FROM t LEFT JOIN u ON t.a = u.a AND §t.b < u.b", "bounds on their time columns"),
        ("SELECT t.a FROM t JOIN u FOR SYSTEM_TIME AS OF §t.ts ON t.a = u.a", "PRIMARY KEY"),
        (("CREATE TABLE u (ts TIMESTAMP(3), a INT, PRIMARY KEY (a) NOT ENFORCED, WATERMARK FOR ts AS ts); INSERT INTO u SELECT ts, a FROM v; "
          "SELECT t.a FROM t JOIN §u FOR SYSTEM_TIME AS OF t.ts ON t.a = u.a"), "second script"),
        ("SELECT t.a FROM t §FULL JOIN 'u.csv' u ON t.a = u.a", "LEFT JOIN"),
        ("SELECT t.a FROM t §JOIN 'u.csv' u ON t.a < u.a", "equal key"),
        ("SELECT §LEAD(a) OVER (ORDER BY ts) FROM t", "NEXT"),
        ("SELECT §RANK() OVER (ORDER BY ts) FROM t", "ROW_NUMBER"),
        ("SELECT SUM(a) OVER (ORDER BY ts ROWS BETWEEN 1 PRECEDING AND §1 FOLLOWING) FROM t", "CURRENT ROW"),
        ("SELECT SUM(a) OVER (ORDER BY ts RANGE §5 PRECEDING) FROM t", "INTERVAL"),
        ("SELECT a FROM t UNION ALL §SELECT * FROM u", "list the columns"),
        ("SELECT a FROM t §EXCEPT SELECT a FROM u", "LEFT JOIN"),
        (f"SELECT 1 FROM (SELECT a, MAX(ts) AS ts FROM t GROUP BY a) GROUP BY TUMBLE(§ts, {TEN})", "event time"),
        ("SELECT a FROM t WHERE a IN (§SELECT a FROM u)", "subquery"),
        ("SELECT a FROM t WHERE EXISTS (§SELECT a FROM u)", "subquery"),
        ("WITH §RECURSIVE r AS (SELECT a FROM r) SELECT a FROM r", "RECURSIVE"),
        (f"SELECT a FROM TABLE(§SESSION(TABLE t, DESCRIPTOR(ts), {TEN}))", "window_start"),
        (f"SELECT a FROM §SESSION(TABLE t, DESCRIPTOR(ts), {TEN}) GROUP BY a, window_start", "PARTITION BY"),
        (f"SELECT 1 FROM {TUMBLE} WHERE §window_end > ts GROUP BY window_end", "HAVING"),
        ("SELECT 1 FROM t GROUP BY TUMBLE(ts, §INTERVAL '1' MONTH)", "1mo"),
        (f"SELECT 1 FROM (SELECT ts + {TEN} AS later FROM t) GROUP BY TUMBLE(§later, {TEN})", "event time"),
        (f"SELECT 1 FROM ({MATCH}, FIRST(ts) AS f PATTERN (A B))) GROUP BY TUMBLE(§f, {TEN})", "MATCH_ROWTIME"),
        ("SELECT * FROM t MATCH_RECOGNIZE (ORDER BY §ts DESC PATTERN (A))", "descending"),
    ],
    "E272": [
        ("SELECT §AMOUNTS FROM (SELECT amount FROM t)", "did you mean `amount`?"),
        ('SELECT §"A" FROM (SELECT a FROM t)', "did you mean `a`?"),
        (f"{MATCH} PATTERN (A)) WHERE §price > 1", "available columns: n"),
        ("SELECT §u.* FROM t", "`t`"),
        ("SELECT §b FROM t JOIN u ON t.a = u.a", "`t.b`"),
        ("SELECT SUM(a) OVER §w FROM t", "WINDOW w AS"),
    ],
    "E273": [
        ("SELECT §a FROM (SELECT a, b AS a FROM t)", "ambiguous"),
        ("SELECT a FROM t WHERE §MAX(a) > 1", "MAX"),
        (f"SELECT §a FROM {TUMBLE} GROUP BY window_start", "neither grouped nor aggregated"),
        ("SELECT §a FROM (SELECT a FROM t) x JOIN (SELECT a FROM u) y ON x.a = y.a", "`x.a`"),
        ("SELECT t.a FROM t JOIN §t ON t.a = t.b", "alias"),
        ("SELECT a FROM t WHERE §LAG(a) OVER (ORDER BY ts) > 1", "QUALIFY"),
        ("SELECT a FROM t UNION ALL §SELECT a, b FROM u", "2 columns"),
        (f"SELECT a FROM TABLE(§CUMULATE(TABLE t, DESCRIPTOR(ts), INTERVAL '3' MINUTE, {TEN}))", "multiple"),
        ("SELECT a FROM t ORDER BY §2", "position 2"),
        ("SELECT §INTERVAL '999999' DAY FROM t", "999999"),
        ("SELECT 1 FROM t GROUP BY TUMBLE(ts, §INTERVAL '0' DAY)", "positive"),
        ("CREATE VIEW t AS SELECT a FROM §t", "before it is defined"),
        ("CREATE VIEW v AS SELECT a FROM t; CREATE VIEW §V AS SELECT a FROM t", "twice"),
        (f"{MATCH} PATTERN (A§{{3,2}}))", "maximum"),
    ],
}


def with_chain(length, items):
    steps = ", ".join(f"w{n + 1} AS (SELECT {items} FROM w{n})" for n in range(length))
    return f"WITH w0 AS (SELECT value AS x FROM t), {steps} SELECT * FROM w{length}"


class SqlQueries(Program):
    def rows(self, query, table=TABLE):
        done = self.run_program("run", self.path("q.sql", query), self.path("t.csv", table), "--strict")
        self.assertNotIn("warning", done.stderr, query[:200])
        return [{name: value for name, value in json.loads(line).items() if name not in ("event_type", "timestamp")} for line in done.stdout.splitlines()]

    def values(self, query, table=TABLE):
        return [tuple(row.values()) for row in self.rows(query, table)]

    def errors(self, query):
        self.path("q.sql", query)
        done = self.run_program("check", "q.sql", code=1)
        return done.stdout + done.stderr

    def test_errors_have_a_position_and_a_remedy(self):
        for code, cases in ERRORS.items():
            for marked, words in cases:
                with self.subTest(marked):
                    before = marked.partition("§")[0].split("\n")
                    said = self.errors(marked.replace("§", ""))
                    self.assertEqual(said.count("error: ["), 1, said)
                    for part in (f" {len(before)}:{len(before[-1]) + 1}: error: [{code}]", words):
                        self.assertIn(part, said)

    def test_each_statement_reports_its_syntax_error(self):
        self.assertEqual(self.errors("SELECT FROM t; SELECT a FROM t; ALTER VIEW v").count("error: ["), 2)

    def test_oversized_queries_are_rejected(self):
        many = 50_000
        queries = ["SELECT " + part * many + "a FROM t"
                   for part in ("(", "- ", "+ ", "NOT ", "a + ", "a || ", "a OR ", "a, ", "a.", "ABS(", "POSITION(", "CASE WHEN ", "* FROM (SELECT ")]
        queries += ["SELECT a" + "[1]" * many, "SELECT a" + "::INT" * many, f"{MATCH} PATTERN " + "(" * many, f"{MATCH} PATTERN (A{{99999999999}}))",
                    "SELECT " + "(" * 50 + "a" + (" + 1" * 150 + ")") * 50, "SELECT a FROM t;" * many, "SELECT a FROM t" + "\n" * 2_000_000,
                    with_chain(900, "x"), with_chain(40, "*, " * 99 + "*")]
        for query in queries:
            with self.subTest(query[:80]):
                self.assertIn("E274", self.errors(query)[:200])

    def test_large_queries_within_the_limits_run(self):
        self.assertEqual(self.values(f"SELECT user FROM t WHERE value IN ({', '.join(map(str, range(3, 50_000)))})"), [("ann",)])
        self.assertEqual(self.values(f"SELECT user FROM t WHERE {' OR '.join(f'value = {n}' for n in range(3, 1003))}"), [("ann",)])
        self.assertEqual(self.values(f"SELECT value{' + 1' * 190} FROM t LIMIT 1"), [(193,)])
        self.assertEqual(self.values(with_chain(60, "x + x AS x")), [(3 << 60,), (1 << 60,), (2 << 60,)])

    def test_output_columns(self):
        whole = {"ts": "2026-05-04T08:00:00Z", "user": "ann", "value": 3}
        for query, row in {
            "SELECT x.* FROM t x": whole,
            "SELECT *, VALUE * 2 twice FROM t": whole | {"twice": 6},
            "SELECT TWICE + value AS s FROM (SELECT *, value * 2 twice FROM t)": {"s": 9},
            "SELECT (value + 1), t.user, user, 0 AS user_1 FROM t": {"_col0": 4, "user": "ann", "user_2": "ann", "user_1": 0},
            "SELECT 1 AS a, *, 2 AS context FROM (SELECT user FROM t)": {"a": 1, "user": "ann", "context": 2},
            "WITH t (a, b) AS (SELECT user, value FROM t) SELECT b, a FROM t": {"b": 3, "a": "ann"},
            '\ufeff-- a\r\n/* b */ select `user` as "a ""b""", \'it\'\'s\' AS größe\r\nfrom "t"': {'a "b"': "ann", "größe": "it's"},
        }.items():
            with self.subTest(query):
                self.assertEqual([list(each.items()) for each in self.rows(query + " LIMIT 1;")], [list(row.items())])
        self.assertEqual(self.rows("SELECT user FROM t WHERE FALSE LIMIT 0"), [])

    def test_keywords_are_names(self):
        names = "value,user,mode,time,date,interval,final,running,pattern,end,left,order,offset,desc,count"
        self.assertEqual(self.values(f"SELECT {names} FROM t WHERE final IN (1) AND interval - 1 = 0", names + "\n" + "1," * 14 + "1\n"), [(1,) * 15])
        self.assertEqual(self.values("""SELECT * FROM t MATCH_RECOGNIZE (ORDER BY timestamp
            MEASURES START.value first, CASE WHEN IN.value = 1 THEN END.value END AS last AFTER MATCH SKIP TO LAST END
            PATTERN (START IN{-UP?-}END$) DEFINE IN AS IN.value < START.value, END AS TRUE) MR""", TABLE.replace("ts", "timestamp")), [(3, 2)])

    def test_spellings_of_an_interval(self):
        spellings = ["'1:30' HOUR TO MINUTE", "'90 minutes'", "90 MINUTES", "'1.5' HOUR", "-'-90' MINUTE(3)", "'0 01:30:00.0' DAY TO SECOND"]
        items = ", ".join(f"INTERVAL {each} = INTERVAL '5400' SECOND" for each in spellings)
        self.assertEqual(self.values(f"SELECT {items} FROM t LIMIT 1"), [(True,) * len(spellings)])

    def test_group_keys_and_legacy_windows(self):
        self.assertEqual(self.values(f"""SELECT UPPER(t.user) || '!', value > 1, MINUTE(TUMBLE_END(ts, {TEN})), COUNT(*) FILTER (WHERE value > 2)
            FROM t GROUP BY upper(USER), 2, TUMBLE(ts, {TEN}) ORDER BY MAX(value)"""), [("BO!", False, 10, 0), ("ANN!", True, 20, 0), ("ANN!", True, 10, 1)])
        self.assertEqual(self.values(f"SELECT MINUTE(SESSION_END(at, {TEN})) FROM (SELECT ts AS at FROM t) GROUP BY SESSION(at, {TEN})"), [(11,), (22,)])

    def test_order_by_agrees_with_sqlite(self):
        rng = random.Random(1)
        table = [(n, rng.choice([None, -1, 2, 2.5, 10]), rng.choice([None, "a", "B", "ab"])) for n in range(3000)]
        database = sqlite3.connect(":memory:")
        self.addCleanup(database.close)
        database.execute("CREATE TABLE t (n, x, s)")
        database.executemany("INSERT INTO t VALUES (?, ?, ?)", table)
        text = "n,x,s\n" + "".join(",".join("" if cell is None else str(cell) for cell in row) + "\n" for row in table)
        for _ in range(10):
            keys = [key + rng.choice(["", " DESC"]) + rng.choice([" NULLS FIRST", " NULLS LAST"]) for key in rng.sample(["x", "t.x", "s", "2", "n % 7", "s > 'a'"], 2)]
            query = f"SELECT n, -x AS x FROM t ORDER BY {', '.join(keys)}, n DESC {rng.choice(['', '', 'LIMIT 0', 'LIMIT 1', 'LIMIT 700'])}"
            self.assertTrue(self.values(query.replace(" NULLS LAST", ""), text) == database.execute(query).fetchall(), query)

    def test_order_by_keeps_a_prefix_at_the_memory_budget(self):
        self.path("t.csv", "n\n" + "".join(f"{n * 7919 % 20_000}\n" for n in range(20_000)))
        done = self.run_program("run", "-e", "SELECT n FROM t ORDER BY n", "t.csv", "--max-state-memory", "1", "--stats=json")
        found = [json.loads(line)["n"] for line in done.stdout.splitlines()]
        self.assertTrue(found and found == list(range(len(found))))
        assert_names(done.stderr, "ORDER BY", "--max-state-memory")
        self.assertEqual(json.loads(done.stderr.splitlines()[-1])["streams"][0]["counters"], {"matches_not_produced": 20_000 - len(found)})

    def test_order_by_resumes_from_a_stored_checkpoint(self):
        """The sort holds a total of 1. For the next window, a match of 4 waits behind an open match of 2."""
        fixture, = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/sql-sort.tar.gz")
        subprocess.run(["tar", "xzf", fixture, "-C", self.folder.name], check=True)
        live = self.start("run", "q.sql", "-", "--order", "arrival", "--checkpoint-dir", "state")
        output, said = live.process.communicate('{"ts": "2026-05-04T08:00:21Z", "k": "a", "v": 3}\n', timeout=60)
        self.assertEqual([json.loads(line)["total"] for line in output.splitlines()], [6, 3, 1], said)

    def test_frames_groups_and_ranks_resume_from_a_stored_checkpoint(self):
        """The state has the values 1 and 2, a second apart."""
        fixture, = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/sql-frames.tar.gz")
        subprocess.run(["tar", "xzf", fixture, "-C", self.folder.name], check=True)
        live = self.start("run", "q.sql", "-", "--checkpoint-dir", "state")
        output, said = live.process.communicate('{"ts": "2026-05-04T08:00:03Z", "k": "a", "v": 4}\n', timeout=60)
        found = {}
        for row in map(json.loads, output.splitlines()):
            found.setdefault(row["event_type"], []).append(row["n"])
        self.assertEqual(found, {"frames": [3, 6], "steps": [7, 7], "best": [4, 2], "totals": [8]}, said)

    def test_a_joined_file_has_unique_keys_in_any_case(self):
        query = "SELECT t.value, c.city FROM t JOIN 'cities.csv' c ON t.user = c.user"
        self.path("cities.csv", "USER,City\nann,Oslo\n")
        self.assertEqual(self.values(query), [(3, "Oslo"), (2, "Oslo")])
        self.path("cities.csv", "user,city\nann,Oslo\nann,Bergen\n")
        assert_names(self.run_program("run", "q.sql", "t.csv", code=1).stderr, "E241", "`ann`", "several rows")

    def test_a_window_ranks_by_booleans(self):
        self.assertEqual(self.values(f"SELECT user FROM {TUMBLE} QUALIFY ROW_NUMBER() OVER (PARTITION BY window_end ORDER BY value > 2) = 1"), [("bo",), ("ann",)])

    def test_orders_other_than_the_time(self):
        self.assertEqual(self.values("SELECT value, SUM(value) OVER (PARTITION BY user), LAG(value) OVER (ORDER BY value DESC) FROM t"),
                         [(3, 5, None), (2, 5, 3), (1, 1, 2)])
        self.assertEqual(self.values("SELECT user, SUM(value) FROM t GROUP BY user QUALIFY ROW_NUMBER() OVER (ORDER BY SUM(value)) = 2"), [("ann", 5)])
        self.assertEqual(self.values("SELECT DISTINCT UPPER(user) FROM t ORDER BY UPPER(user) DESC LIMIT 1"), [("BO",)])

    def test_a_changelog_has_the_latest_row_of_each_key(self):
        script = "CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, tags ARRAY<INT>) WITH ('connector' = 'postgres-cdc'); SELECT * FROM t"
        changes = '{"id": 1, "tags": [1]}\n{"id": 2, "tags": null}\n{"id": 1, "tags": [0, 5]}\n{"id": 2, "_op": "delete"}\n'
        def rows(output, *names):
            return [tuple(json.loads(line)[name] for name in names) for line in output.splitlines()]
        self.assertEqual(rows(self.run_program("run", self.path("q.sql", script), self.path("t.jsonl", changes)).stdout, "id", "tags"), [(1, [0, 5])])
        output, said = self.start("run", "q.sql", "-").process.communicate(changes, timeout=60)
        self.assertEqual(rows(output, "id", "tags", "_deleted"), [(1, [1], False), (2, None, False), (1, [0, 5], False), (2, None, True)], said)

    def test_an_update_of_a_group_can_follow_its_cause_in_a_match(self):
        self.path("counts.sql", "CREATE VIEW Counts AS SELECT k, COUNT(*) AS n FROM Login GROUP BY k")
        self.path("main.vpl", 'import "counts.sql"\nstream Counted = Login as l -> Counts as c .partition_by(k) .within(1m) .emit(id: l.id, n: c.n)\n')
        logins = "".join(json.dumps({"event_type": "Login", "timestamp": f"2026-03-02T09:00:0{i}Z", "k": 1, "id": i}) + "\n" for i in (1, 2))
        output, said = self.start("run", "main.vpl", "-").process.communicate(logins, timeout=60)
        matches = [(row["id"], row["n"]) for row in map(json.loads, output.splitlines()) if row["event_type"] == "Counted"]
        self.assertEqual(matches, [(1, 1), (2, 2)], said)

    def test_stream_names_of_several_files(self):
        self.path("a.sql", "CREATE VIEW low AS SELECT user FROM t WHERE value = 1; SELECT * FROM LOW; CREATE VIEW kept AS SELECT * FROM low")
        self.path("b.sql", "SELECT user FROM t LIMIT 1")
        self.path("main.vpl", 'import "a.sql"\nimport "b.sql"\nstream Query = low .emit(user: user)\n')
        rows = map(json.loads, self.run_program("run", "main.vpl", self.path("t.csv", TABLE)).stdout.splitlines())
        self.assertCountEqual([(row["event_type"], row["user"]) for row in rows], [("Query", "bo"), ("Query2", "bo"), ("kept", "bo"), ("Query3", "ann")])

    def test_vpl_that_starts_like_sql(self):
        for start in ("select(1)\nfn select(x: int) -> int:\n    x", "# SELECT a FROM t", "/* a */ values({a: 1})"):
            self.run_program("check", self.path("p.vpl", start + "\nstream S = T .emit()\n"))


if __name__ == "__main__":
    main()
