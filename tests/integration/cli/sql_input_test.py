"""How SQL finds its tables, columns and times in every kind of input.   usage: sql_input_test.py PROGRAM"""
import gzip
import importlib
import json
import os
import random
import subprocess

import written_tables
from machines import Machine
from nats_server import Nats
from program import Program, assert_names, main, read_until, terminate

RISES = """SELECT * FROM ticks MATCH_RECOGNIZE (PARTITION BY sym ORDER BY ts MEASURES A.price AS low, B.PRICE AS high
  AFTER MATCH SKIP TO NEXT ROW PATTERN (A B) DEFINE B AS Price > PREV(pRICE))"""
ORDER = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY id MEASURES A.n AS n PATTERN (A) DEFINE A AS TRUE)"
ARRIVALS = """SELECT * FROM t MATCH_RECOGNIZE (ORDER BY proctime MEASURES A.n AS a, B.n AS b
  AFTER MATCH SKIP TO NEXT ROW PATTERN (A B) DEFINE A AS TRUE)"""
FORMATS = ("csv", "jsonl", "json", "parquet", "arrow", "avro", "xlsx", "csv.gz", "jsonl.gz")
BROKER = 'connector Bus = nats(url: "nats://127.0.0.1:1")\n'
WRAPPER = 'stream Ticks = Tick.from(Bus, stream: "IN", topic: "in.*") .watermark(out_of_order: 5s)\nimport "q.sql"\n'


def tick(second, price, symbol="a"):
    return {"Ts": f"2020-01-01T{second // 3600:02}:{second // 60 % 60:02}:{second % 60:02}Z", "SYM": symbol, "Price": price}


def ticks(count):
    dice = random.Random(1)
    return [tick(second, dice.randrange(100), f"s{dice.randrange(9)}") for second in range(count)]


def rises(rows):
    last, found = {}, []
    for row in sorted(rows, key=lambda row: row["Ts"]):
        if row["Price"] > last.get(row["SYM"], 1000):
            found.append((row["SYM"], last[row["SYM"]], row["Price"]))
        last[row["SYM"]] = row["Price"]
    return sorted(found)


def triples(rows):
    return sorted((row["sym"], row["low"], row["high"]) for row in rows)


def respelled(rows):
    dice = random.Random(2)
    return [{dice.choice([str.lower, str.upper, str.title])(name): value for name, value in row.items()} for row in rows]


def neighbors(count):
    return [{"a": n, "b": n + 1} for n in range(count - 1)]


class Queries(Program):
    def write(self, rows, name):
        if name.endswith(".jsonl"):
            return self.path(name, "".join(json.dumps(row) + "\n" for row in rows))
        if name.endswith(".csv"):
            return self.path(name, "".join(",".join(map(str, cells)) + "\n" for cells in [rows[0], *(row.values() for row in rows)]))
        if name.endswith(".evt"):
            return self.path(name, "".join(f"TICKS {json.dumps(row)}\n" for row in rows))
        if name.endswith(".json"):
            return self.path(name, json.dumps(rows, indent=1))
        if name.endswith(".gz"):
            with open(self.path(self.write(rows, name.removesuffix(".gz"))), "rb") as plain:
                return self.path(name, gzip.compress(plain.read()))
        written_tables.require_readers()
        if name.endswith(".xlsx"):
            book = importlib.import_module("openpyxl").Workbook()
            for cells in [rows[0], *(row.values() for row in rows)]:
                book.active.append(list(cells))
            book.save(self.path(name))
            return name
        arrow = written_tables.pyarrow
        table = arrow.Table.from_pylist(rows)
        with open(self.path(name), "wb") as file:
            if name.endswith(".parquet"):
                arrow.parquet.write_table(table, file)
            elif name.endswith(".arrow"):
                with arrow.ipc.new_file(file, table.schema) as writer:
                    writer.write(table)
            else:
                fields = [{"name": field, "type": "long" if isinstance(value, int) else "string"} for field, value in rows[0].items()]
                written_tables.fastavro.writer(file, {"type": "record", "name": "R", "fields": fields}, rows)
        return name

    def query(self, sql, rows, *options, name="anything.jsonl", vpl="", code=0):
        """The output rows without their envelope. Standard error is in `self.messages`."""
        self.path("q.sql", sql)
        done = self.run_program("run", self.path("main.vpl", vpl) if vpl else "q.sql", self.write(rows, name), *options, code=code)
        self.messages = done.stderr
        self.assertNotIn("\x1a", done.stderr)
        return [{key: value for key, value in json.loads(line).items() if key not in ("event_type", "timestamp")} for line in done.stdout.splitlines()]

    def piped(self, sql, rows, *options):
        """The same for standard input, with the envelope."""
        done = subprocess.run([self.program, "run", self.path("q.sql", sql), *options], input="".join(json.dumps(row) + "\n" for row in rows),
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.messages = done.stderr
        return [json.loads(line) for line in done.stdout.splitlines()]


class Names(Queries):
    def test_every_format_sorted_and_shuffled(self):
        rows = ticks(3000)
        for extension in ("csv", "jsonl", "evt", "parquet", "arrow", "avro"):
            for given in (rows, random.Random(3).sample(rows, len(rows)), [*rows[1:], rows[0]]):
                with self.subTest(extension):
                    self.assertEqual(triples(self.query(RISES, given, name=f"anything.{extension}")), rises(rows))
                    self.assertNotIn("warning", self.messages)

    def test_spelling_varies_by_row_with_any_batches_and_threads(self):
        rows = ticks(3000)
        given = [row | {"event_type": ["Ticks", "TICKS", "ticks"][i % 3]} for i, row in enumerate(respelled(rows))]
        for options in ((), ("--batch-size", "1"), ("--workers", "3", "--batch-size", "500")):
            self.assertEqual(triples(self.query(RISES, given, *options)), rises(rows))

    def test_star_keeps_the_input_spelling(self):
        every_row = "SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY sym ORDER BY ts ALL ROWS PER MATCH PATTERN (A+) DEFINE A AS price >= 0)"
        for rows in (ticks(50), respelled(ticks(50))):
            for sql in ("SELECT * FROM t WHERE price >= 0 AND PRICE < 100", every_row, every_row + " WHERE PRice >= 0 ORDER BY prICE",
                        "CREATE VIEW v AS SELECT * FROM t WHERE price >= 0; SELECT * FROM v WHERE PRICE >= 0"):
                for size in ("7", "1000"):
                    self.assertCountEqual(self.query(sql, rows, "--batch-size", size), rows, sql)

    def test_the_exact_spelling_wins(self):
        self.assertEqual(self.query("SELECT ab AS x, AB AS y FROM t", [{"AB": 1, "ab": 2}, {"AB": 3, "ab": None}]), [{"x": 2, "y": 1}, {"x": None, "y": 3}])
        self.assertNotIn("warning", self.messages)
        rows = [{"ID": -n, "id": n, "n": n} for n in range(200)]
        for name in ("t.csv", "t.jsonl"):
            self.assertEqual([row["n"] for row in self.query(ORDER, rows, name=name)], list(range(200)))

    def test_ambiguity_is_reported(self):
        for sql, row in (("SELECT id FROM t", {"Id": 1, "ID": 2}), (ORDER, {"Id": 1, "ID": 2, "n": 1}), ("SELECT o.id FROM t", {"o": {"Id": 1, "ID": 2}})):
            self.query(sql, [row])
            assert_names(self.messages, "ambiguous", "`Id`", "`ID`")
        for declarations in ("event t { Id: int, ID: int }", "event Ab { id: int }\nevent AB { id: int }"):
            self.query("SELECT id FROM t; SELECT id FROM ab", [], vpl=declarations + '\nimport "q.sql"', code=1)
            assert_names(self.messages, "ambiguous")

    def test_a_missing_column_is_reported(self):
        for column in ("prcie", '"price"'):
            self.assertEqual(self.query(f"SELECT {column} AS p FROM t", [{"Price": 1}]), [{"p": None}])
            assert_names(self.messages, "warning", column.strip('"'), "missing")

    def test_a_pseudo_column_has_a_hint(self):
        forms = {"CLASSIFIER": "CLASSIFIER()", "match_number": "MATCH_NUMBER()", "ROWNUM": "ROW_NUMBER() OVER", "RowId": "ROW_NUMBER() OVER",
                 "ROWTIME": "$rowtime", "PROCTIME": "PROCTIME()"}
        for column, form in forms.items():
            sql = ORDER.replace("A.n", column)
            self.assertEqual(self.query(sql, [{"id": 1}]), [{"n": None}])
            assert_names(self.messages, column, form)
            self.assertEqual(self.query(sql, [{"id": 1, column: 7}]), [{"n": 7}])
            self.assertNotIn("missing", self.messages)
            self.assertEqual(self.query(ORDER.replace("A.n", f'"{column}"'), [{"id": 1, column: 7}]), [{"n": 7}])
            self.assertNotIn("warning", self.messages)
        self.query(ORDER.replace("BY id", "BY rowtime"), [{"n": 1}], code=1)
        assert_names(self.messages, "`rowtime`", "$rowtime")

    def test_the_timestamp_of_an_envelope(self):
        found = self.query("SELECT t.Timestamp AS a, t.timestamp AS b FROM t", [{"event_type": "t", "timestamp": "1970-01-01T00:00:01Z"}])
        self.assertEqual(found, [{"a": 10**9, "b": 10**9}])
        self.assertNotIn("warning", self.messages)

    def test_nested_members(self):
        rows = [{"Who": {"Home": {"City": "Oslo"}, "Age": 3, "pad": "x" * 200}}] * 2000
        vpl = 'import "q.sql"\nstream V = t .where(Who.Age > 5) .emit(n: 1)'
        self.assertEqual(self.query('SELECT who.HOME.city AS a, t."Who".home."City" AS b FROM t', rows, vpl=vpl), [{"a": "Oslo", "b": "Oslo"}] * 2000)

    def test_vpl_keeps_exact_names_and_its_variables(self):
        vpl = 'const price = 7\nconst other = 8\nimport "q.sql"\nstream V = T .emit(a: coalesce(size, 0), b: price)'
        found = self.query('SELECT price, size, "other" FROM t', [{"Price": 1, "Size": 2}], vpl=vpl)
        self.assertEqual(found, [{"price": 1, "size": 2, "other": None}, {"a": 0, "b": 7}])

    def test_vpl_streams_and_declared_events(self):
        rows = ticks(200)[::-1]
        for vpl in ("event TICKS { Ts: str, SYM: str, Price: int }", "stream Ticks = Raw .where(Price >= 0)",
                    "stream Ticks = Raw .select(TS: Ts, Sym: SYM, PRICE: Price)", "stream Ticks = Raw .window(10)"):
            self.assertEqual(triples(self.query(RISES, rows, vpl=vpl + '\nimport "q.sql"')), rises(rows), vpl)
            # The rows of a count window can wait without limit.
            self.assertNotIn("warning", self.messages.replace("warning[W229]", "") if ".window" in vpl else self.messages)

    def test_only_the_named_columns_are_decoded(self):
        plan = self.run_program("explain", self.path("q.sql", RISES)).stdout
        self.assertNotIn("all fields", plan)
        self.assertNotIn("\x1a", plan)

    def test_a_type_member_is_a_column_if_the_query_names_it(self):
        for column in ("type", "event_type"):
            for name in ("a.csv", "a.jsonl"):
                rows = [{column: "view", "n": 1}, {column: "buy", "n": 2}]
                self.assertEqual(self.query(f"SELECT n FROM t WHERE {column} = 'buy'", rows, name=name), [{"n": 2}])
            self.assertEqual(self.query("SELECT n FROM BUY", rows), [{"n": 2}])

    def test_several_tables(self):
        found = self.query(f"{RISES}; {ORDER}", ticks(50)[::-1], self.write([{"ID": 2, "n": 2}, {"ID": 1, "n": 1}], "T.csv"), name="Ticks.csv")
        self.assertEqual(found[:2], [{"n": 1}, {"n": 2}])
        self.assertEqual(triples(found[2:]), rises(ticks(50)))


class Files(Queries):
    PAGES = "SELECT n FROM visits"

    def test_a_file_without_the_type_belongs_to_the_table(self):
        rows = [{"event_type": "view", "n": 1}, {"event_type": "click", "n": 2}]
        for extension in FORMATS:
            for name in ("VISITS", "anything"):
                with self.subTest(name=name, extension=extension):
                    self.assertEqual(self.query(self.PAGES, rows, name=f"{name}.{extension}"), [{"n": 1}, {"n": 2}])
                    self.assertEqual("including those of type `view`" in self.messages, name == "anything")
                    self.assertNotIn("warning", self.messages)

    def test_every_type_member_becomes_a_column(self):
        for rows in ([{"type": "view", "n": 1}], [{"EventID": 4624, "n": 1}], [{"n": 0}, {"type": "view", "n": 1}]):
            self.assertEqual(self.query("SELECT * FROM visits", rows), rows)
        self.path("escaped.jsonl", '{"\\u0074ype": "view", "n": 1}\n{"\\u0074ype": "visits", "n": 2}\n')
        self.assertEqual(json.loads(self.run_program("run", self.path("q.sql", self.PAGES), "escaped.jsonl").stdout)["n"], 2)

    def test_one_late_row_of_the_type_makes_types_select(self):
        for extension in FORMATS:
            count = 2000 if extension == "xlsx" else 60_000
            rows = [*({"event_type": "view", "n": n} for n in range(count)), {"event_type": "Visits", "n": -1}]
            with self.subTest(extension):
                self.assertEqual(self.query(self.PAGES, rows, name=f"visits.{extension}"), [{"n": -1}])
        untyped = [{"n": 0}] * 300_000
        self.assertEqual(self.query(self.PAGES + " WHERE n > 0", [*untyped, {"type": "view", "n": 1}]), [{"n": 1}])
        self.assertEqual(self.query(self.PAGES + " WHERE n > 0", [*untyped, {"type": "view", "n": 1}, {"type": "visits", "n": 2}]), [{"n": 2}])

    def test_a_directory_is_one_file(self):
        os.mkdir(self.path("all"))
        self.write([{"event_type": "view", "n": 1}], "all/a.csv")
        self.write([{"type": "click", "n": 2}], "all/b.jsonl")

        def found():
            return [json.loads(line)["n"] for line in self.run_program("run", self.path("q.sql", self.PAGES), "all").stdout.splitlines()]

        self.assertEqual(found(), [1, 2])
        self.write([{"event_type": "visits", "n": 3}], "all/c.csv")
        self.assertEqual(found(), [3])

    def test_other_files_keep_their_types(self):
        other = self.write([{"event_type": "alarm", "n": 2}], "alarms.jsonl")
        self.assertEqual(self.query(self.PAGES, [{"event_type": "view", "n": 1}], other, name="visits.csv"), [{"n": 1}])

    def test_types_select_the_rows_of_standard_input(self):
        rows = [{"type": "view", "n": 1}]
        self.assertEqual(self.piped(self.PAGES, rows), [])
        assert_names(self.messages, "--type-field none")
        self.assertEqual([row["n"] for row in self.piped(self.PAGES, rows, "--type-field", "none")], [1])

    def test_each_file_goes_to_its_table_and_one_without_time_comes_first(self):
        sql = f"{ORDER}; SELECT name FROM service"
        readings = [{"ID": 1, "n": 1, "event_type": "service"}, {"ID": 0, "n": 0, "event_type": "check"}]
        for time in ("installed_at", "timestamp"):
            services = [{"name": name, time: f"20{year}-01-01T00:00:00Z"} for name, year in (("b", 22), ("a", 21), ("c", 23))]
            for extension in FORMATS:
                with self.subTest(time=time, extension=extension):
                    found = self.query(sql, readings, self.write(services, f"Service.{extension}"), name=f"T.{extension}")
                    self.assertEqual(found, [{"name": "b"}, {"name": "a"}, {"name": "c"}, {"n": 0}, {"n": 1}])
                    self.assertNotRegex(self.messages, "warning|note")

    def test_the_files_of_a_directory_go_to_their_tables(self):
        os.makedirs(self.path("all/service"))
        self.write([{"id": 1, "n": 1}], "all/t.jsonl")
        self.write([{"name": "a"}], "all/service/2020.csv")
        found = self.run_program("run", self.path("q.sql", f"{ORDER}; SELECT name FROM service"), "all").stdout
        self.assertEqual([list(json.loads(line).values())[-1] for line in found.splitlines()], ["a", 1])

    def test_the_time_field_is_for_the_table_without_a_time_column(self):
        service = self.write([{"name": "a", "since": 5}], "service.jsonl")
        found = self.query(f"{ORDER}; SELECT name FROM service", [{"id": 9, "n": 9}, {"id": 1, "n": 1}], service, "--time-field", "since", name="t.csv")
        self.assertEqual(found, [{"n": 1}, {"name": "a"}, {"n": 9}])


class ArrivalOrder(Queries):
    SECONDS = (30, 10, 50, 40, 20)

    def rows(self, column):
        return [{"n": n, column: tick(second, 0)["Ts"]} for n, second in enumerate(self.SECONDS)]

    def test_files_keep_their_order(self):
        for extension in FORMATS:
            for column in ("ts", "timestamp"):
                with self.subTest(extension=extension, column=column):
                    self.assertEqual(self.query(ARRIVALS, self.rows(column), name=f"t.{extension}"), neighbors(5))
                    self.assertNotRegex(self.messages, "warning|note")

    def test_a_real_column_sorts(self):
        for extension in FORMATS:
            with self.subTest(extension):
                self.assertEqual([row["a"] for row in self.query(ARRIVALS, self.rows("ProcTime"), name=f"t.{extension}")], [1, 4, 0, 3])
        self.assertEqual([row["a"] for row in self.piped(ARRIVALS, self.rows("proctime"), "--order", "time")], [1, 4, 0, 3])

    def test_times_never_go_back(self):
        for options in ((), ("--order", "time")):
            found = self.piped(ARRIVALS, self.rows("timestamp"), *options)
            self.assertEqual([(row["b"], row["timestamp"][-3:]) for row in found], [(1, "30Z"), (2, "50Z"), (3, "50Z"), (4, "50Z")])

    def test_beside_a_file_that_is_sorted(self):
        for count in (5, 60_000):
            rows = [{"n": n, "timestamp": 10**12 + (n ^ 1) * 1000} for n in range(count)]
            other = self.write(ticks(count)[::-1], "ticks.csv")
            found = self.query(f"{ARRIVALS}; {RISES}", rows, other, "--workers", "2", name="t.jsonl")
            self.assertEqual([row for row in found if "a" in row], neighbors(count))
            self.assertEqual(triples(row for row in found if "sym" in row), rises(ticks(count)))


class Times(Queries):
    def test_numbers_and_dates_keep_their_order(self):
        for values in ([-5, 0, 9, 10, 999_999_999, 1_000_000_000], [40_000, 40_001, 40_002], [20260130, 20260131, 20260132, 20260201],
                       [2 * 10**10 + n for n in range(3)], [2**62 + n for n in range(3)], ["1901-01-01", "2020-02-29", "2200-01-01"]):
            rows = [{"Id": value, "n": n} for n, value in enumerate(values)]
            for name in ("t.csv", "t.jsonl", "t.parquet", "t.avro"):
                with self.subTest(values=values, name=name):
                    self.assertEqual([row["n"] for row in self.query(ORDER, [*rows[1:], rows[0]], name=name)], list(range(len(rows))))
                    self.assertNotIn("warning", self.messages)

    def test_numbers_of_different_units_are_an_error(self):
        rows = [{"id": 2 * 10**9, "n": 0}, {"id": 2 * 10**11, "n": 1}]
        for name in ("t.csv", "t.jsonl", "t.parquet", "t.avro"):
            self.query(ORDER, rows, name=name, code=1)
            assert_names(self.messages, "200000000000", "--time-unit")
            self.assertEqual(self.query(ORDER, rows, "--time-unit", "ns", name=name), [{"n": 0}, {"n": 1}])

    def test_sorting_is_stable_and_optional(self):
        rows = [{"id": n % 3, "n": n} for n in range(9)]
        self.assertEqual([row["n"] for row in self.query(ORDER, rows, "--tie-order", "keep")], [0, 3, 6, 1, 4, 7, 2, 5, 8])
        self.assertEqual([row["n"] for row in self.query(ORDER, rows, "--order", "arrival")][:3], [0, 1, 2])

    def test_a_missing_or_unparsable_column_is_an_error(self):
        for row in ({"timestamp": 1, "n": 1}, {"ID": "first", "n": 1}):
            for name in ("t.csv", "t.jsonl", "t.parquet", "t.avro"):
                self.assertEqual(self.query(ORDER, [row] * 3, name=name, code=1), [])
                assert_names(self.messages, "`id`", "query")

    def test_a_row_without_time_is_reported(self):
        self.query(ORDER, [*({"id": n, "n": n} for n in range(2000)), {"n": 0}])
        assert_names(self.messages, "line 2001", "`id`")

    def test_conflicts(self):
        rows = [{"ID": 1, "n": 1}]
        self.assertEqual(self.query(ORDER, rows, "--time-field", "ID"), [{"n": 1}])
        self.query(ORDER, rows, "--time-field", "n", code=1)
        assert_names(self.messages, "`id`", "`n`")
        self.query(f"{ORDER}; {ORDER.replace('BY id', 'BY n')}", rows, code=1)
        assert_names(self.messages, "E215", "`id`", "`n`")
        for vpl in ("event T @time(field: n) { ID: int, n: int }", "stream T = Raw .select(id: 0 - ID, n: n)"):
            self.query(ORDER, rows, vpl=vpl + '\nimport "q.sql"', code=1)
            assert_names(self.messages, "E215", "`id`")

    def test_rule_files_that_share_an_input_must_agree(self):
        events = self.write([{"id": 1, "n": 1}], "t.csv")
        for other, names in ((ORDER.replace("BY id", "BY n"), ("`id`", "`n`")), ("SELECT n FROM T", ("`t`", "`T`"))):
            done = self.run_program("detect", "-r", self.path("a.sql", ORDER), "-r", self.path("b.sql", other), events, code=1)
            assert_names(done.stderr, *names)

    def test_formats_of_options_and_declarations_apply(self):
        rows = [{"ID": "01|01|2021", "n": 1}, {"ID": "01|02|2020", "n": 0}]
        self.assertEqual(self.query(ORDER, rows, "--time-format", "%d|%m|%Y"), [{"n": 0}, {"n": 1}])
        self.assertEqual(self.query(ORDER, rows, vpl='event T @time(format: "%d|%m|%Y") { ID: str, n: int }\nimport "q.sql"'), [{"n": 0}, {"n": 1}])


class Streams(Queries):
    DISORDERED = (tick(10, 1), tick(13, 3), tick(12, 2), tick(30, 0), tick(11, 9), tick(60, 0))
    EXPECTED = (("a", 1, 2), ("a", 2, 3))

    def test_queries_inherit_the_watermark(self):
        through_view = "CREATE VIEW v AS SELECT * FROM ticks WHERE price >= 0; " + RISES.replace("ticks", "v")
        for sql in (RISES, RISES.replace("ticks", "tick"), through_view):
            for wrapper in (WRAPPER, WRAPPER.replace(".watermark", ".where(Price >= 0) .watermark")):
                self.assertCountEqual(triples(self.query(sql, self.DISORDERED, "--order", "arrival", vpl=BROKER + wrapper)), self.EXPECTED)
                assert_names(self.messages, "1", "late")

    def test_windows_over_long_matches_lose_no_row(self):
        sql = """CREATE VIEW m AS SELECT * FROM ticks MATCH_RECOGNIZE (PARTITION BY sym ORDER BY ts
                   MEASURES MATCH_ROWTIME() AS ended, COUNT(*) AS n PATTERN (A+) DEFINE A AS price > 10);
                 SELECT window_start, SUM(n) AS n FROM TABLE(TUMBLE(TABLE m, DESCRIPTOR(ended), INTERVAL '10' SECOND)) GROUP BY window_start, window_end"""
        rows = ticks(1000)
        found = self.query(sql, [rows[i ^ 3] for i in range(1000)], "--order", "arrival", vpl=BROKER + WRAPPER)
        self.assertEqual(sum(row["n"] for row in found), sum(row["Price"] > 10 for row in rows))
        self.assertEqual(found, self.query(sql, rows))

    def test_messages(self):
        nats = Nats()
        self.addCleanup(nats.close)
        nats.add_stream("IN", "in.>")
        with nats.client() as client:
            client.ask_all([("in.0", json.dumps(row)) for row in respelled(self.DISORDERED)])
        self.path("q.sql", RISES)
        live = self.start("run", self.path("main.vpl", BROKER.replace(':1"', f':{nats.port}"') + WRAPPER))
        self.assertCountEqual(triples(map(json.loads, read_until(live.process.stdout, '"high": 3}').splitlines())), self.EXPECTED)

    def test_a_message_without_its_time_is_rejected(self):
        untimed = [tick(0, 9) | {"Ts": value} for value in ("", "soon")]
        rows = [*untimed, tick(10, 1), *untimed, tick(11, 2), tick(60, 0)]
        self.path("q.sql", RISES)
        for name, settings in (("in.jsonl", ""), ("in.csv", ', format: "csv", columns: "Ts,SYM,Price"')):
            vpl = f'connector In = file(path: "{self.write(rows, name)}"{settings})\nstream Ticks = Tick.from(In)\nimport "q.sql"\n'
            live = self.start("run", self.path("main.vpl", vpl))
            self.assertEqual(triples(map(json.loads, read_until(live.process.stdout, '"high": 2}').splitlines())), [("a", 1, 2)])
            terminate(live.process)
            messages = live.process.communicate()[1]
            assert_names(messages, "not a valid event", "time column `ts`")
            assert_names(messages, "bad records", ": 4")

    def test_server_with_tasks(self):
        server, rows = Machine(self, "server"), ticks(300)
        events = [{"event_type": "TICKS", "fields": row} for row in respelled(rows)]
        for name, settings in {"one": {}, "ordered": {"partitions": 3}, "independent": {"partitions": 3, "partition_mode": "independent"}}.items():
            answer = server.call("POST", "/api/v1/pipelines", {"name": name, "source": RISES} | settings)
            self.assertEqual(answer.status, 201, answer)
            answer = server.post("events-batch", {"events": events}, name)
            self.assertEqual(triples(answer.json["output_events"]), rises(rows), name)

    def test_a_final_order_needs_finite_input(self):
        sql = "SELECT price FROM ticks ORDER BY price"
        self.path("q.sql", sql)
        assert_names(self.run_program("run", self.path("main.vpl", BROKER + WRAPPER), code=1).stderr, "ORDER BY", "finite")
        server = Machine(self, "server")
        answer = server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": sql})
        self.assertEqual((answer.status, server.pipelines()), (400, {}))
        assert_names(str(answer.json), "ORDER BY", "finite")

    def test_a_stream_with_the_name_of_its_type_is_rejected(self):
        self.query(RISES, [], vpl=BROKER + WRAPPER.replace("Tick.from", "Ticks.from"), code=1)
        assert_names(self.messages, "`Ticks`", "twice")


if __name__ == "__main__":
    main()
