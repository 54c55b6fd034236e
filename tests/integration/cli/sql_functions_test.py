"""Dates, decimals, the spellings of other dialects, and warnings about misleading SQL. The values follow from docs/reference/sql-functions.md."""
import json

from api import Api
from program import Program, assert_names, main
from waiting import wait_until

DAY = "FROM t GROUP BY TUMBLE(ts, INTERVAL '1' DAY)"


def match(measures, condition="TRUE", pattern="A+", rows=""):
    return f"SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES {measures} {rows} PATTERN ({pattern}) DEFINE A AS {condition})"


class Queries(Program):
    def query(self, query, values=(None,), *options):
        """The column `v` and the messages, for rows one second apart whose `x` has the values. The day is a Sunday."""
        rows = [{"ts": f"2026-05-03T20:07:{second:02}Z", "x": x, "n": 3, "s": "a,b,,c", "nothing": None} for second, x in enumerate(values)]
        table = self.path("t.jsonl", "".join(json.dumps(row) + "\n" for row in rows))
        done = self.run_program("run", "-e", query, "--event-type", "t", *options, table)
        return [json.loads(line)["v"] for line in done.stdout.splitlines()], done.stderr

    def check(self, query, values, wanted):
        with self.subTest(query):
            found, messages = self.query(query, values)
            self.assertEqual(json.dumps(found), json.dumps(wanted))
            self.assertNotIn("warning", messages)

    def check_values(self, cases):
        for value, wanted in cases:
            self.check(f"SELECT {value} AS v FROM t", [0.1], [wanted])


class Types(Queries):
    def test_dates_as_text(self):
        self.check_values([("CAST(CAST(ts AS DATE) AS VARCHAR) = '2026-05-03'", True), ("DATE(ts) || '!'", "2026-05-03!"),
                           ("CONCAT(DATE_ADD('day', 2, TO_DATE(ts)))", "2026-05-05"), ("CONCAT(DATE(ts) + INTERVAL '1' HOUR)", "2026-05-03 01:00:00"),
                           ("CONCAT(COALESCE(DATE(ts), CAST(ts AS TIMESTAMP)))", "2026-05-03 00:00:00")])
        self.check("SELECT CAST(d AS VARCHAR) AS v FROM (SELECT CAST(ts AS DATE) AS d FROM t)", [1], ["2026-05-03"])

    def test_decimals(self):
        d = "CAST(x AS DECIMAL(10, 2))"
        self.check_values([(f"{d} + {d} + {d}", 0.3), (f"{d} * 3 > 0.30", False), (f"{d} * n", 0.3), (f"CAST({d} * 1.5 AS VARCHAR)", "0.150"),
                           (f"CONCAT({d} * x)", "0.01"), (f"CONCAT({d} * x * x)", "0.001"), (f"MOD({d} * 3, 0.1)", 0.0), (f"CONCAT(COALESCE(NULLIF({d}, 0.1), 0))", "0.00"),
                           ("CAST(1.005 AS DECIMAL(4, 2))", 1.01), ("CONCAT(DECIMAL '1.50')", "1.50"), ("CONCAT(CAST(n AS DECIMAL))", "3"),
                           ("CAST(x AS DECIMAL(38, 18)) + 0.2", 0.3), ("CONCAT(CAST(x AS NUMBER(38, 18)))", "0.100000000000000000"),
                           (f"CONCAT(-{d} * 0)", "0.00"), ("x + 0.2", 0.1 + 0.2)])

    def test_sums_of_decimals(self):
        fees = "(SELECT ts, n, CAST(x AS DECIMAL(10, 2)) AS x FROM t)"
        for query in [f"SELECT @ {DAY}", match("@")]:
            for value, wanted in [("SUM(x) > 0.30", False), ("SUM(x) || ''", "0.30"), ("SUM(x * n)", 0.9), ("MIN(x) + MAX(x) * 2", 0.3)]:
                self.check(query.replace("@", value + " AS v").replace("FROM t", "FROM " + fees), [0.1] * 3, [wanted])
        self.check(f"SELECT SUM(CAST(x AS DECIMAL(9, 2)) * n) AS v {DAY}", [1000.1, -1000], [0.3])
        self.check(match("COUNT(*) AS v", "SUM(CAST(x AS DECIMAL(3, 1))) <= 0.3"), [0.1] * 4, [3, 1])
        self.check(f"SELECT v || '' AS v FROM ({match('LAST(CAST(x AS DECIMAL(3, 2))) AS v')})", [0.1], ["0.10"])

    def test_the_precision_limit_is_reported(self):
        for query, values in [("SELECT CAST(x AS DECIMAL(30, 2)) AS v FROM t", ["123456789012345678.91"]),
                              (f"SELECT SUM(CAST(x AS DECIMAL(30, 2))) AS v {DAY}", [9999999999999.99, 9999999999999.97])]:
            assert_names(self.query(query, values)[1], "warning", "DECIMAL", "15 digits")


class Warnings(Queries):
    def test_a_column_that_is_divided_in_two_ways(self):
        for query in ["SELECT x / 2 AS v FROM t", "SELECT 1 AS v FROM t WHERE x > 15 AND x / 2 > 0", match("COUNT(*) AS v", "x / 2 > PREV(n) OR TRUE")]:
            for size in ["1", "100"]:
                with self.subTest(query, size=size):
                    messages = self.query(query, [4, 15, 15, 15.5, 17], "--batch-size", size)[1]
                    self.assertEqual(messages.count("integer division in some rows"), 1, messages)
        self.check("SELECT x / 2 AS v FROM t", [15, 17], [7, 8])
        self.check("SELECT x / 2 AS v FROM t", [4, 15.5], [2, 7.75])
        self.check("SELECT x / 2 + n / 2 AS v FROM t", [1.0, 3.0], [1.5, 2.5])

    def test_quoted_numbers(self):
        for query in ["SELECT x > '9' AS v FROM t", "SELECT x BETWEEN '1' AND '9' AS v FROM t", "SELECT GREATEST(x, '9') AS v FROM t",
                      f"SELECT COUNT(x) AS c, MAX(x) AS v {DAY}", f"SELECT MIN_BY(n, x) AS v {DAY}", match("MIN(x) AS v"), match("MAX_BY(n, x) AS v"),
                      match("COUNT(*) AS v", "x > PREV(x)")]:
            with self.subTest(query):
                assert_names(self.query(query, ["80.00", "1200.00"])[1], "warning", "ordered as text", "CAST")
        self.check(f"SELECT MAX(CAST(x AS VARCHAR)) AS v {DAY}", ["80", "1200"], ["80"])
        self.check(f"SELECT MAX(x) AS v {DAY}", ["007", "012", "a"], ["a"])
        self.check("SELECT x > '10' AS v FROM t", ["20"], [True])

    def test_a_server_warns_too(self):
        api = Api(self)
        self.run_program("deploy", self.path("q.sql", "SELECT x / 2 AS half FROM t WHERE s < '9'"), "--server", api.url)
        for x in [15, 15.5]:
            api.inject("q", "t", x=x, s="10")

        def has_warned():
            status = str(api.call("GET", "/api/v1/overview/q").json["notes"])
            return "ordered as text" in status and "integer division" in status

        wait_until(has_warned, "both warnings")

    def test_labels_that_classifier_never_returns(self):
        labeled = match("ANY_VALUE(CLASSIFIER()) AS v")
        for query, hint in [(labeled + " WHERE v = 'a'", "'A'"), (f"SELECT v FROM ({labeled}) WHERE v IN ('A', 'B')", "no such variable"),
                            (match("CASE CLASSIFIER() WHEN 'a' THEN 1 END AS v"), "upper case"), (match("1 AS v", "'a' <> PREV(CLASSIFIER())"), "upper case"),
                            (match("CLASSIFIER AS v"), "CLASSIFIER()")]:
            with self.subTest(query):
                messages = self.query(query)[1]
                self.assertIn("W270", messages)
                self.assertIn(hint, messages)
        self.check(labeled + " WHERE v = 'A'", [1], ["A"])
        self.check(match("CLASSIFIER() AS v", pattern='"a" | A') + " WHERE v = 'a'", [1], ["a"])

    def test_a_date_plus_a_number(self):
        for query in ["SELECT x + 1 AS v FROM t", match("1 AS v", "ts = PREV(x) + 1")]:
            self.assertIn("INTERVAL '1' DAY", self.query(query, ["2026-05-01", "2026-05-02"])[1])


class Dialects(Queries):
    def test_strings(self):
        self.check_values([("SPLIT_INDEX(s, ',', 3)", "c"), ("SPLIT_INDEX(s, ',', 4)", None), ("SPLIT_PART(s, ',', 3)", ""), ("SPLIT_PART(s, ',', -1)", "c"),
                           ("CONCAT_WS('/', n, nothing, s)", "3/a,b,,c"), ("CONCAT_WS(nothing, s)", None), ("LPAD(n, 3, '0')", "003"), ("LOCATE('b', s)", 3),
                           ("INITCAP('hELLO wide-world')", "Hello Wide-World"), ("STR_TO_MAP('k:1;l', ';', ':')", {"k": "1", "l": None}),
                           ("'404' SIMILAR TO '4[0-9][[:DIGIT:]]'", True), ("'4040' SIMILAR TO '4[0-9]{2}'", False), ("'ab' SIMILAR TO 'a.'", False),
                           ("'a%' SIMILAR TO 'a!%' ESCAPE '!'", True), ("s REGEXP 'b,+'", True), ("REGEXP_CONTAINS(s, '^b')", False),
                           ("REGEXP_REPLACE(s, ',+')", "abc"), ("REGEXP_REPLACE('é1', 'x*', '-')", "-é-1-"), (r"REGEXP_REPLACE(s, '(\w)', '\1\$')", "a$,b$,,c$"),
                           ("""JSON_VALUE('{"a": [1, {"b c": true}]}', '$.a[1]."b c"')""", "true"), ("""JSON_VALUE('{"a": [1]}', 'lax $.a')""", None),
                           ("JSON_VALUE(s, '$.a')", None)])

    def test_numbers_and_conditions(self):
        self.check_values([("TRUNC(0.29e0, 2)", 0.29), ("TRUNC(-1.27, 1)", -1.2), ("TRUNCATE(-199, -2)", -100), ("DIV0(n, 0)", 0.0), ("DIV0(n, 2)", 1.5),
                           ("ROUND(PI(), 2)", 3.14), ("SAFE_CAST(s AS INT64)", None), ("DECODE(nothing, 1, 'a', NULL, 'b')", "b"), ("DECODE(n, 1, 'a')", None),
                           ("ZEROIFNULL(nothing)", 0), ("CAST(s AS VARCHAR2(3))", "a,b")])

    def test_times(self):
        self.check_values([(f"CAST({value} AS VARCHAR)", wanted) for value, wanted in [
            ("TO_TIMESTAMP_LTZ(n, 0)", "1970-01-01 00:00:03"), ("TIMESTAMP_MILLIS(n * 1000)", "1970-01-01 00:00:03"),
            ("TO_TIMESTAMP(FROM_UNIXTIME(n))", "1970-01-01 00:00:03"), ("FROM_UNIXTIME(n, 'mm:ss')", "00:03"), ("UNIX_TIMESTAMP('2.1.1970', 'd.M.yyyy')", "86400"),
            ("TO_TIMESTAMP('2026-05-03T10+02:00', 'yyyy-MM-dd''T''HHXXX')", "2026-05-03 08:00:00"), ("TO_DATE('03-MAY-2026', 'DD-MON-YYYY')", "2026-05-03"),
            ("DATE_PARSE('3/5/26 7:09', '%e/%c/%y %k:%i')", "2026-05-03 07:09:00"), ("PARSE_DATE('%Y%m%d', '20260503')", "2026-05-03"),
            ("FORMAT_TIMESTAMP('%H:%M', ts)", "20:07"), ("DATE_FORMAT(ts, 'HH:mm:ss.SSS')", "20:07:00.000"), ("CAST(ts AS DATETIME)", "2026-05-03 20:07:00"),
            ("CONVERT_TZ('2026-07-01 12:00:00', 'Europe/Berlin', 'UTC')", "2026-07-01 10:00:00"), ("DATE(ts AT TIME ZONE 'Asia/Tokyo')", "2026-05-04"),
            ("DATEADD(hour, n, ts)", "2026-05-03 23:07:00"), ("DATE_SUB(DATE(ts), INTERVAL n + 1 DAY)", "2026-04-29"),
            ("TIMESTAMP_ADD(ts, INTERVAL '1' HOUR)", "2026-05-03 21:07:00"), ("DATE_TRUNC(DATE(ts), WEEK)", "2026-05-03"),
            ("DATE_TRUNC(DATE(ts), ISOWEEK)", "2026-04-27"), ("DATE_DIFF(DATE(ts), DATE '2026-05-02', WEEK)", "1"),
            ("DATE_DIFF(DATE(ts), DATE '2026-05-02', ISOWEEK)", "0"), ("DATE_DIFF(ts, DATE '2026-04-30', MONTH)", "1"), ("DAYOFMONTH(ts)", "3")]])

    def test_functions_of_a_match(self):
        all_rows = "ALL ROWS PER MATCH"
        self.check(match("x AS v", "x > LAG(x)", "A"), [4, 6, 7, 2], [6, 7])
        self.check(match("LEAD(x, 2) AS v", pattern="A"), [4, 6, 7], [7, None, None])
        self.check(match("MATCH_SEQUENCE_NUMBER() + MATCH_ROW_NUMBER() AS v", "x > 0", rows=all_rows), [1, 1, 0, 1], [2, 4, 2])
        self.check(match("MATCH_PROCTIME() = MATCH_ROWTIME() AS v"), [1], [True])
        self.check(match("DATE_DIFF(LAST(ts), FIRST(ts), SECOND) AS v"), [1, 1, 1], [2])
        self.check(match("PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER BY x) AS v", rows=all_rows), [1, 2, 9], [1.0, 1.5, 2.0])

    def test_aggregates(self):
        for call, wanted in [("REGR_SLOPE(x, TO_UNIXTIME(ts))", -10.0), ("MAX_BY(x, ts)", 880), ("MIN_BY(x, nothing)", None), ("COUNTIF(x > 890)", 2),
                             ("LOGICAL_AND(x > 890)", False), ("STRING_AGG(x)", "900,893,880"), ("LISTAGG(nothing, '')", None),
                             ("MAX_BY(x, ts) FILTER (WHERE x > 890)", 893)]:
            self.check(f"SELECT {call} AS v {DAY}", [900, 893, 880], [wanted])

    def test_rejected_forms_name_the_one_that_works(self):
        for value, hint in [("DATE(ts) + 1", "INTERVAL '1' DAY"), ("LAG(x)", "OVER"), ("DATE_FORMT(ts, 'HH')", "`DATE_FORMAT`"), ("DAYOFWEEK(ts)", "DAY_OF_WEEK"),
                            ("LOG(2, x)", "LN(x) / LN(base)"), ("DATE_FORMAT(ts, 'YYYY-MM-dd')", "'yyyy-MM-dd'"), ("DATE_FORMAT(ts, '%H:%M')", "%i"),
                            ("TO_CHAR(x, '999.99')", "unsupported field"), ("TO_TIMESTAMP(s, 'HH:mm')", "lacks the year"), ("TO_TIMESTAMP_LTZ(x, 2)", "3 for milliseconds"),
                            ("ts AT TIME ZONE 'UTC'", "CONVERT_TZ"), ("CAST(x AS NUMBER)", "NUMBER(p, s)"), ("DATE_DIFF(a, b, c)", "earlier, later"),
                            ("JSON_VALUE(s, '$.a[*]')", "$.a[0].b"), ("s SIMILAR TO '('", "SIMILAR TO"), ("UNIX_TIMESTAMP()", "clock"),
                            ("CAST(x AS DECIMAL(n))", "DECIMAL(10, 2)"), ("LISTAGG(s)", "LISTAGG(x, ',')"), ("PERCENTILE(x, 95)", "0 to 1")]:
            with self.subTest(value):
                rest = DAY if value.startswith(("LISTAGG", "PERCENTILE")) else "FROM t"
                done = self.run_program("check", self.path("q.sql", f"SELECT {value} AS v {rest}"), code=1)
                self.assertIn(hint, done.stdout + done.stderr)


if __name__ == "__main__":
    main()
