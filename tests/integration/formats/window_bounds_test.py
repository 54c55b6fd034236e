"""`window_start` and `window_end` work in the argument of every aggregate, or the program is rejected.

usage: window_bounds_test.py PROGRAM
"""
import datetime
import json
from typing import Any

from program import Program, main

SECONDS = (1, 4, 9, 12, 13, 27, 28, 55, 58)  # of the events; `at` holds it, and `k` its parity
WINDOWS = (
    ".window(10s)", ".window(10s, early: 2s)", ".window(10s, align: true)", ".window(10s, sliding: 5s)", ".window(10s, sliding: 5s, align: true)",
    ".window(session: 4s)", ".window(3)", ".window(3, sliding: 1)", ".window(10s, align: true, empty: true)",
    ".window(10s, sliding: 5s, align: true, empty: true)", ".window(10s, align: true, time: end)", '.window(1d, align: true, zone: "Europe/Oslo")')
SETTINGS = ("", ".partition_by(k)", ".watermark(out_of_order: 2s)", ".partition_by(k) .watermark(out_of_order: 2s) .allowed_lateness(5s)")
FUNCTIONS = "fn age(t: timestamp) -> float:\n    return (t - window_start) / 1s\nfn outer(t: timestamp) -> float:\n    return age(t)\n"
AGE = "(timestamp - window_start) / 1s"
# Each is the number of seconds since the start of the window.
NESTINGS = (AGE, f"if at > 0 then {AGE} else null", f"coalesce({AGE}, 1000)", f"abs({AGE})", "(timestamp - A.window_start) / 1s",
            "first([timestamp].map(t => (t - window_start) / 1s))", "outer(timestamp)", f"[{AGE}][0]", f"{{age: {AGE}}}.age")
AGGREGATES = ("avg(X)", "collect(X)", "count(X)", "count_distinct(X)", "count_if(X > 2)", "ema(X, 3)", "first(X)", "lag(X, 1)", "last(X)", "lead(X, 1)",
              "max(X)", "median(X)", "min(X)", "mode(X)", "p95(X)", "p99(X)", "percentile(X, 0.3)", "rank(X)", "regr_intercept(at, X)",
              "regr_slope(X, at)", "stddev(X)", "sum(X)", "variance(X)")
MODES = ([], ["--batch-size", "1"], ["--batch-size", "2", "--workers", "2"])
ORIGIN = datetime.datetime(2026, 3, 2, 9, tzinfo=datetime.UTC)


def second_of(time: str) -> float:
    return (datetime.datetime.fromisoformat(time) - ORIGIN).total_seconds()


class WindowBounds(Program):
    def run_rules(self, program: str, *options: str, code: int = 0, **fields: Any) -> tuple[list[dict[str, Any]], str]:
        rows = ({"event_type": "A", "timestamp": f"2026-03-02T09:00:{at:02}Z", "at": at, "k": at % 2} | fields for at in SECONDS)
        files = self.path("rules.vpl", program), self.path("in.jsonl", "".join(json.dumps(row) + "\n" for row in rows))
        done = self.run_program("run", "--times", "text", "--dead-letter", "none", *options, *files, code=code)
        return [json.loads(line) for line in done.stdout.splitlines()], done.stderr

    def results(self, program: str, *options: str, **fields: Any) -> list[dict[str, Any]]:
        rows, log = self.run_rules(program, *options, **fields)
        self.assertNotIn("`window_", log)
        self.assertTrue(rows)
        return rows

    def test_every_window_has_the_same_results_and_the_bounds_of_its_items(self) -> None:
        for setting in SETTINGS:
            for window in WINDOWS:
                if ("early" if ".watermark" in setting else "time: end") in window:
                    continue
                for ranking in ("", ".top(1, by: n desc)") if "align" in window else ("",):
                    self.check_window(f"A {setting} {window}", ranking)

    def check_window(self, source: str, ranking: str) -> None:
        def program(more: str) -> str:
            return (f"stream S = {source} .aggregate(n: count(), events: collect(at){more}) {ranking}"
                    f" .emit(n: n, events: events, from: window_start, to: window_end{', starts: starts, ends: ends' if more else ''})")

        with self.subTest(source=source, ranking=ranking):
            expected = [row | {"starts": [row["from"]] * row["n"], "ends": [row["to"]] * row["n"]} for row in self.results(program(""))]
            for mode in (MODES[0], MODES[2]):
                self.assertEqual(self.results(program(", starts: collect(window_start), ends: collect(if at > 0 then window_end else null)"), *mode), expected)

    def test_every_nesting(self) -> None:
        for window in (".window(10s)", ".window(3, sliding: 1)", ".window(10s, sliding: 5s, align: true)", ".window(10s) .where(at > 0)"):
            streams = [f"stream S{n} = A {window} .aggregate(from: window_start, events: collect(at), ages: collect({age})) .emit()"
                       for n, age in enumerate(NESTINGS)]
            for mode in MODES:
                rows = self.results(FUNCTIONS + "\n".join(streams), *mode)
                self.assertEqual(len({row["event_type"] for row in rows}), len(NESTINGS))
                for row in rows:
                    self.assertEqual(row["ages"], [at - second_of(row["from"]) for at in row["events"]], (window, row))

    def test_every_aggregate(self) -> None:
        def program(window: str, age: str) -> str:
            items = (f"a{n}: {call.replace('X', f'(if at > 0 then {age} else null)')}" for n, call in enumerate(AGGREGATES))
            return f"stream S = A {window} .aggregate({', '.join(items)}) .emit()"

        for window in (".window(10s, align: true)", ".window(10s, align: true, empty: true)", ".watermark(out_of_order: 1s) .window(10s)"):
            self.assertEqual(self.results(program(window, AGE)), self.results(program(window, "float(at % 10)")), window)

    def test_forks_and_second_windows(self) -> None:
        items = ".aggregate(n: max(if at > 0 then second(window_start) else null))"
        for stream in (f"A .fork(one: .window(10s, align: true) {items}, two: .where(false))",
                       f"A .fork(one: .window(10s, align: true) .where(at > 0) {items}, two: .where(false))",
                       f"A .fork(one: .window(10s, align: true), two: .where(false)) {items}",
                       f"A .window(10s, align: true) .fork(one: {items}, two: .where(false))",
                       f"T .window(10s, align: true) {items}"):
            rows = self.results(f"stream T = A .window(1) .aggregate(at: last(at))\nstream S = {stream} .emit(n: n)")
            self.assertEqual([row["n"] for row in rows], [0, 10, 20, 50], stream)

    def test_a_field_takes_precedence(self) -> None:
        for declaration in ("", "event A:\n    window_start: int\n"):
            for window in (".window(20s)", ".window(20s, sliding: 10s, align: true)"):
                rows = self.results(f"{declaration}stream S = A {window} .aggregate(n: max(window_start)) .emit()", window_start=5)
                self.assertEqual({row["n"] for row in rows}, {5})

    def test_without_a_window_the_missing_bound_is_reported(self) -> None:
        _, log = self.run_rules("stream S = A .aggregate(n: max(if at > 0 then window_end else null)) .emit()")
        self.assertIn("only after `.window`", log)

    def test_rejected_programs(self) -> None:
        for stream, part in (("A .window(10s) .select(t: timestamp) .aggregate(n: sum(outer(t)))", "replaced the fields"),
                             ("A .window(10s) .aggregate(n: count_if(k in T and outer(timestamp) > 2))", "look up a table"),
                             ("A .window(10s, time: end) .aggregate(n: sum(outer(timestamp)))", "`time: end`"),
                             ("A -> all A as a .within(1m) .window(1m) .trend_aggregate(n: max_trends(window_start))", "window_start"),
                             ("A -> all A as a .within(1m) .window(1m) .emit(n: sum(if window_start > a.timestamp then a.at else 0))", "window_start")):
            _, log = self.run_rules(f"{FUNCTIONS}table T = A .key(k)\nstream S = {stream} .emit()", code=1)
            self.assertIn(part, log)

    def test_sql_rejects_them(self) -> None:
        ten, five = "INTERVAL '10' SECOND", "INTERVAL '5' SECOND"
        for window in (f"TUMBLE(TABLE A, DESCRIPTOR(timestamp), {ten})", f"HOP(TABLE A, DESCRIPTOR(timestamp), {five}, {ten})",
                       f"CUMULATE(TABLE A, DESCRIPTOR(timestamp), {five}, {ten})", f"SESSION(TABLE A, DESCRIPTOR(timestamp), {five})"):
            for item in ("MAX(window_end)", "MAX(CASE WHEN k > 0 THEN window_start END)", "COUNT(DISTINCT COALESCE(window_time, timestamp))",
                         "SUM(k) FILTER (WHERE timestamp > WINDOW_START)"):
                _, log = self.run_rules(f"SELECT {item} FROM TABLE({window}) GROUP BY window_start, window_end", code=1)
                self.assertIn("a window bound", log)
        _, log = self.run_rules(f"SELECT MAX(IF(k > 0, TUMBLE_END(timestamp, {ten}), NULL)) FROM A GROUP BY TUMBLE(timestamp, {ten})", code=1)
        self.assertIn("a window bound", log)

    def test_sql_aggregates_them_as_columns(self) -> None:
        rows = self.results("""SELECT k, MAX(CASE WHEN k >= 0 THEN EXTRACT(SECOND FROM window_start) END) AS n
            FROM TABLE(TUMBLE(TABLE A, DESCRIPTOR(timestamp), INTERVAL '10' SECOND)) GROUP BY k""")
        self.assertEqual([row["n"] for row in rows], [50, 50])


if __name__ == "__main__":
    main()
