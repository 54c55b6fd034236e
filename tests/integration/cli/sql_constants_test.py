"""Named constants in SQL, and backtests that vary them.   usage: sql_constants_test.py PROGRAM"""
import json
import random
import re

from program import Program, Row, assert_names, main

BEGIN = 1_772_000_000
WRITTEN = {"top": "60", "n": "2", "hold": "INTERVAL '20' SECOND", "kind": "'a'", "strict": "TRUE", "low": "-1.5"}
# For --vary, and each value as the report and as SQL write it.
VALUES: dict[str, tuple[str, dict[object, str]]] = {
    "top": ("40,70.5", {40: "40", 70.5: "70.5"}),
    "n": ("1..3:2", {1: "1", 3: "3"}),
    "hold": ("4500ms,1m", {"4500ms": "INTERVAL '4.5' SECOND", "1m": "INTERVAL '60' SECOND"}),
    "kind": ("b,'it''s, a'", {"b": "'b'", "it's, a": "'it''s, a'"}),
    "strict": ("true,false", {True: "TRUE", False: "FALSE"}),
    "low": ("-3,20", {-3: "-3.0", 20: "20.0"}),
}
QUERIES = [
    "SELECT m FROM R WHERE v > $top AND (m = $kind OR NOT $strict)",
    "SELECT m FROM R WHERE v -$low > @TOP LIMIT $n",
    "SELECT m FROM R WHERE v BETWEEN $low AND $top AND m IN ($kind, 'c')",
    "SELECT m FROM TABLE(TUMBLE(TABLE R, DESCRIPTOR(ts), $hold)) WHERE v > $top GROUP BY m, window_start, window_end HAVING COUNT(*) >= $n",
    "SELECT COUNT(*) AS c FROM R GROUP BY HOP(ts, INTERVAL $n SECOND, INTERVAL '6' SECOND) HAVING MIN(v) > $top",
    "SELECT * FROM R MATCH_RECOGNIZE (PARTITION BY m ORDER BY ts MEASURES COUNT(*) AS c PATTERN (A{$n} B) WITHIN $hold DEFINE A AS v > $top)",
    "SELECT * FROM R MATCH_RECOGNIZE (PARTITION BY m ORDER BY ts MEASURES COUNT(*) AS c PATTERN (A{1,$n} $) WITHIN $hold DEFINE A AS v > PREV(v, $n))",
]
REFERENCE = re.compile(r"[$@](\w+)")


def declared(query: str) -> str:
    return "".join(f"SET {name} = {value};\n" for name, value in WRITTEN.items()) + query


def inlined(query: str, values: dict[str, str]) -> str:
    return REFERENCE.sub(lambda found: " " + (WRITTEN | values)[found[1].lower()], query)


class Constants(Program):
    def setUp(self) -> None:
        super().setUp()
        draw = random.Random(3)
        self.path("r.jsonl", "".join(json.dumps({"type": "R", "ts": BEGIN + 2 * i, "m": draw.choice(("a", "b", "it's, a")), "v": draw.randint(0, 99)}) + "\n"
                                     for i in range(300)))
        self.path("incidents.csv", "start,end\n" + "".join(f"{BEGIN + at},{BEGIN + at + 30}\n" for at in (10, 150, 340, 560)))

    def rows(self, query: str) -> list[Row]:
        self.path("q.sql", query)
        return [json.loads(line) for line in self.run_program("run", "q.sql", "r.jsonl", "--time-field", "ts").stdout.splitlines()]

    def error(self, query: str) -> str:
        self.path("q.sql", query)
        done = self.run_program("check", "q.sql", code=1)
        return " ".join((done.stdout + done.stderr).split())

    def backtest(self, program: str, *options: str) -> Row:
        done = self.run_program("backtest", program, "r.jsonl", "--time-field", "ts", "--incidents", "incidents.csv", "--format", "json", *options)
        report: Row = json.loads(done.stdout)
        return report

    def test_a_constant_is_its_literal(self) -> None:
        for query in QUERIES:
            expected = self.rows(inlined(query, {}))
            self.assertNotEqual(expected, [], query)
            self.assertEqual(self.rows(declared(query)), expected, query)

    def test_declarations(self) -> None:
        for declaration, value in (("SET x = 7", 3), ("set variable X = -7", -3), ("SET @x = +7.0", 3.5), ("DECLARE x DEFAULT 7", 3),
                                   ("DECLARE x INT64 DEFAULT 7", 3), ("DECLARE x FLOAT64 DEFAULT 7", 3.5)):
            self.assertEqual(self.rows(f"{declaration}; SELECT $x / 2 AS half FROM R LIMIT 1")[0]["half"], value, declaration)
        for declaration in ("SET d = DATE '2024-02-29'", "DECLARE d DATE DEFAULT '2024-02-29'"):
            self.assertEqual(self.rows(f"{declaration}; SELECT YEAR($d) AS y, '$d' AS s FROM R LIMIT 1")[0]["y"], 2024)

    def test_the_anchor_stays_an_anchor(self) -> None:
        for name in ("b", "rowtime"):
            query = f"SET b = 1; SELECT * FROM R MATCH_RECOGNIZE (ORDER BY ts MEASURES COUNT(*) AS c PATTERN (A ${name}? {{- ${name}* -}}))"
            self.assertEqual([row["c"] for row in self.rows(query)], [1])

    def test_errors(self) -> None:
        for query, *parts in (("SELECT $top FROM R", "unknown constant `$top`", "SET top ="),
                              ("SELECT $top FROM R; SET top = 1", "unknown constant", "earlier"),
                              ("SET limit_high = 1; SELECT @limit_hihg FROM R", "did you mean `@limit_high`"),
                              ("SET top = 1; SET TOP = 2; SELECT $top FROM R", "declared twice", "rename"),
                              ("SET top = 1 + 2; SELECT $top FROM R", "one literal"),
                              ("SET top = v; SELECT $top FROM R", "expected a literal"),
                              ("SET rowtime = 1; SELECT v FROM R", "another name"),
                              ("DECLARE top INT64; SELECT $top FROM R", "DEFAULT"),
                              ("DECLARE top INT64 DEFAULT 1.5; SELECT $top FROM R", "type INT64"),
                              ("DECLARE top DEFAULT 1; SELECT v FROM R WHERE v > top", "write `$top`"),
                              ("SET n = 'x'; SELECT v FROM R LIMIT $n", "q.sql:1:36"),
                              (f"SET s = '{'x' * 100_000}'; SELECT v FROM R WHERE m IN ({'$s, ' * 30} '')", "E274")):
            assert_names(self.error(query), *parts)

    def assert_equals_separate_runs(self, query: str, program: str, importer: str = "") -> None:
        names = sorted({name.lower() for name in REFERENCE.findall(query)})
        options = [word for name in names for word in ("--vary", f"{name.upper()}={VALUES[name][0]}")]
        report = self.backtest(program, *options, *(("--vary", "most=50,90") if importer else ()))
        self.assertEqual(len(report["combinations"]), 2 ** (len(names) + bool(importer)))
        for each in report["combinations"]:
            self.path("one.sql", inlined(query, {name: VALUES[name][1][each["values"][name]] for name in names}))
            self.path("one.vpl", f'import "one.sql"\nconst most = {each["values"].get("most")}\n{importer}')
            alone = self.backtest("one.vpl" if importer else "one.sql")["as_written"]
            self.assertEqual((each["earlier"], each["later"]), (alone["earlier"], alone["later"]), (query, each["values"]))
        self.assertGreater(len({each["later"]["alerts"] + each["earlier"]["alerts"] for each in report["combinations"]}), 1, query)

    def test_each_combination_equals_a_separate_run(self) -> None:
        for query in QUERIES:
            self.path("q.sql", declared(query))
            self.assert_equals_separate_runs(query, "q.sql")

    def test_imported_and_deployed_sql(self) -> None:
        view = "CREATE VIEW Hot AS " + QUERIES[5].replace("COUNT(*) AS c", "B.v AS v")
        rule = "stream S = Hot .where(v < most) .emit(m: m)\n"
        self.path("hot.sql", declared(view))
        for head in ('import "hot.sql"\n', 'import "gone.sql"\n' + "".join(f"#sql|{line}\n" for line in declared(view).splitlines())):
            self.path("main.vpl", f"{head}const most = 10\n{rule}")
            self.assert_equals_separate_runs(view, "main.vpl", rule)

    def test_mistakes_in_vary(self) -> None:
        self.path("q.sql", declared(f"SET age = INTERVAL '1' MONTH; {QUERIES[5]}; SELECT m FROM R WHERE v < $low"))
        self.path("main.vpl", 'import "q.sql"\nconst top = 1\n')
        for program, vary, code, *parts in (("q.sql", "speed=1", 2, "SET speed = 90;", "available: top"), ("q.sql", "hold=5", 2, "duration"),
                                            ("q.sql", "age=1d", 2, "interval of months"), ("main.vpl", "top=1", 2, "several files"),
                                            ("q.sql", "n=1,0", 1, "invalid with n = 0", "q.sql:7")):
            done = self.run_program("backtest", program, "r.jsonl", "--incidents", "incidents.csv", "--vary", vary, code=code)
            assert_names(" ".join(done.stderr.split()), *parts)
        for name in ("kind", "low"):
            self.assertIn(f"varying `{name}` has no effect", str(self.backtest("q.sql", "--rule", "Query", "--vary", f"{name}=1,2")["notes"]))


if __name__ == "__main__":
    main()
