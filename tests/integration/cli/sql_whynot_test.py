"""whynot explains SQL in the words of the query.   usage: sql_whynot_test.py PROGRAM"""
import json
import random
import re
from collections.abc import Iterable

from program import Program, Row, assert_names, main

# Seconds after 08:00, pump and pressure.
GAUGE = [(5, "p1", 4), (20, "p2", 9), (40, "p1", 6), (70, "p1", 7), (90, "p2", 3), (110, "p1", 2)]
RISING = "PATTERN (R{3}) DEFINE R AS bar > PREV(bar)"
MEANS = """SELECT pump AS unit, AVG(bar) AS mean FROM TABLE(TUMBLE(TABLE gauge, DESCRIPTOR(ts), INTERVAL '1' HOUR))
WHERE bar > 2 GROUP BY pump, window_start, window_end HAVING COUNT(*) >= 2 AND MAX(bar) > 10"""
GENERATED = re.compile(r"#\d|sql\.|key_\d|[A-Z]_\d|_partition|==|\.where|where\(|\\u00")


def pattern(rest: str, after: str = "") -> str:
    return f"SELECT * FROM gauge MATCH_RECOGNIZE (PARTITION BY pump ORDER BY ts MEASURES COUNT(*) AS n {rest}) {after}"


def reasons(of: Row) -> list[tuple[str, str | None]]:
    return [(each["condition"], each.get("found")) for each in of["reasons"]]


def changes(answer: Row) -> list[str]:
    return [each["change"] for each in answer["changes"]]


def positions(run: Row) -> list[int]:
    return [each["position"] for each in run["events"]]


class WhyNot(Program):
    def setUp(self) -> None:
        super().setUp()
        self.events(GAUGE)

    def events(self, rows: Iterable[tuple[int, str, int | None]]) -> None:
        self.path("gauge.jsonl", "".join(
            json.dumps({"type": "gauge", "ts": f"2025-05-04T{8 + at // 3600:02}:{at // 60 % 60:02}:{at % 60:02}Z", "pump": pump, "bar": bar}) + "\n"
            for at, pump, bar in rows))

    def text(self, program: str, rule: str, *options: str) -> str:
        """The report, on one line."""
        return self.run_program("whynot", program, "--rule", rule, "--events", "gauge.jsonl", "--time-field", "ts", *options).stdout.replace("\n", " ")

    def why(self, query: str, *options: str, rule: str = "Query") -> Row:
        self.path("q.sql", query)
        text = self.text("q.sql", rule, *options).replace('pump == "p1"', "")
        self.assertIsNone(GENERATED.search(text), text)
        answer: Row = json.loads(self.text("q.sql", rule, "--json", *options))
        return answer

    def test_where_names_the_conjunct_that_failed(self) -> None:
        answer = self.why("SELECT * FROM gauge WHERE PUMP = 'p1'\n  AND bar  >  /* high */ 10")
        self.assertEqual([(each["operator"], each["events"]) for each in answer["stops"]], [("WHERE PUMP = 'p1' AND bar > 10", 6)])
        self.assertEqual(reasons(answer["nearest_miss"]), [("bar > 10", "7 is 3 below 10")])
        self.assertEqual(changes(answer), ["`bar >= 7` instead of `bar > 10`"])

    def test_predicates_show_their_values(self) -> None:
        self.events([(0, "it's", 4)])
        for condition, found in (("pump = 'p1'", "'it''s' is not 'p1'"), ("pump <> 'it''s'", "both are 'it''s'"), ("pump IN ('a', 'b')", "pump is 'it''s'"),
                                 ("pump ILIKE 'P%'", "pump is 'it''s'"), ("bar IS NULL", "bar is 4"), ("bar NOT BETWEEN 1 AND 5", "bar is 4"),
                                 ("bar BETWEEN 1 AND 3", "4 is 1 above 3"), ("psi > 1", "psi is NULL"), ("bar > psi", "psi is NULL"),
                                 ("(bar < 1 OR bar > 9)", None)):
            self.assertEqual(reasons(self.why(f"SELECT * FROM gauge WHERE {condition}")["nearest_miss"]), [(condition, found)])
        self.assertIn("division by zero", str(self.why("SELECT * FROM gauge WHERE 1 / (bar - 4) > 0")["nearest_miss"]))
        self.assertEqual(changes(self.why("SELECT * FROM gauge WHERE bar BETWEEN 1 AND 3")), ["`bar BETWEEN 1 AND 4` instead of `bar BETWEEN 1 AND 3`"])
        self.assertEqual(changes(self.why("SELECT * FROM gauge WHERE 5 < bar")), ["`bar >= 4` instead of `5 < bar`"])

    def test_having_follows_the_group_of_the_filter(self) -> None:
        self.assertEqual(reasons(self.why(MEANS)["nearest_miss"]), [("MAX(bar) > 10", "9 is 1 below 10")])
        for where in ("pump = 'p1'", 'pump == "p1"'):
            answer = self.why(MEANS, "--where", where)
            self.assertEqual(reasons(answer["nearest_miss"]), [("MAX(bar) > 10", "7 is 3 below 10")])
            self.assertEqual([answer["nearest_miss"]["event"]["fields"][name] for name in ("pump", "COUNT(*)")], ["p1", 3])
            self.assertEqual(list(answer["went_into"].values()), [3])
            self.assertEqual(changes(answer), ["`MAX(bar) >= 7` instead of `MAX(bar) > 10`"])
        self.assertIn("no column `bar`", str(self.why(MEANS, "--where", "bar = 4")["notes"]))

    def test_around_selects_the_window_that_contains_the_time(self) -> None:
        self.events([(5, "p1", 4), (3000, "p1", 5), (4000, "p1", 9), (4100, "p1", 9)])
        self.assertEqual(reasons(self.why(MEANS, "--around", "08:00")["nearest_miss"]), [("MAX(bar) > 10", "5 is 5 below 10")])

    def test_limit(self) -> None:
        for rest in ("LIMIT 1", "ORDER BY bar LIMIT 1"):
            answer = self.why(f"SELECT * FROM gauge {rest}", "--where", "pump = 'p2'")
            self.assertEqual([("LIMIT" in each["operator"], each["events"]) for each in answer["stops"]], [(True, 2)])

    def test_define_that_failed(self) -> None:
        answer = self.why("CREATE VIEW Climb AS " + pattern(RISING), rule="Climb")
        run = answer["runs"][0]
        self.assertEqual((positions(run), run["end"], run["ended_by"]["position"]), ([2, 3], "broken", 5))
        self.assertEqual(reasons(answer["nearest_miss"]), [("bar > PREV(bar)", "2 is 5 below 7")])
        self.assertEqual(changes(answer)[0], "`PATTERN (R{2})` instead of `PATTERN (R{3})`")
        other = self.why(pattern(RISING), "--where", "pump = 'p2'")
        self.assertEqual([reasons(each)[0][1] for each in other["not_opened"]], ["3 is 6 below 9", "PREV(bar) is NULL"])

    def test_define_reads_the_match(self) -> None:
        answer = self.why(pattern("PATTERN (a b+ c) DEFINE a AS bar = 4, b AS bar > 5, c AS c.bar < 1 AND SUM(b.bar) + a.bar > 20"))
        self.assertEqual(positions(answer["runs"][0]), [0, 2, 3])
        self.assertEqual(reasons(answer["nearest_miss"]), [("c.bar < 1", "2 is 1 above 1"), ("SUM(b.bar) + a.bar > 20", "17 is 3 below 20")])

    def test_a_funnel_reports_its_furthest_step_and_not_its_longest_run(self) -> None:
        answer = self.why(pattern("PATTERN (A X* B X* C) DEFINE A AS bar = 4, B AS bar = 6, C AS bar > 8"))
        self.assertEqual((answer["nearest_miss"]["steps_matched"], answer["runs"][0]["end"]), (2, "open"))
        self.assertEqual(reasons(answer["nearest_miss"]), [("bar > 8", "7 is 1 below 8")])

    def test_within(self) -> None:
        answer = self.why(pattern("PATTERN (A B+ C) WITHIN INTERVAL '80' SECOND DEFINE A AS bar = 4, B AS bar > 5, C AS bar < 3"))
        self.assertEqual((answer["runs"][0]["end"], answer["runs"][0]["deadline"]), ("expired", "2025-05-04T08:01:25Z"))
        self.assertIn("`WITHIN INTERVAL '105' SECOND` instead of `WITHIN INTERVAL '80' SECOND`", changes(answer))

    def test_end_of_input_and_anchors(self) -> None:
        self.assertIn("the input ended; expected B", self.why(pattern("PATTERN (A B) DEFINE A AS bar = 2"))["nearest_miss"]["summary"])
        self.assertIn("end of the partition", self.why(pattern("PATTERN (A $) DEFINE A AS bar = 7"))["nearest_miss"]["summary"])
        self.assertIn("not the first row", str(self.why(pattern("PATTERN (^ A) DEFINE A AS bar = 7"))["not_opened"]))

    def test_after_match_skip(self) -> None:
        answer = self.why(pattern(", FIRST(bar) AS low PATTERN (A B) DEFINE B AS bar > A.bar", "WHERE low > 5"), "--where", "pump = 'p1'")
        self.assertEqual([(each["positions"], each["stopped_by"]["operator"]) for each in answer["matches"]], [([0, 2], "WHERE low > 5")])
        self.assertIn("`AFTER MATCH SKIP PAST LAST ROW` consumed 1", answer["notes"][0])
        self.assertEqual([each["positions"] for each in answer["changes"] if each["change"] == "with `AFTER MATCH SKIP TO NEXT ROW`"], [[2, 3]])

    def test_unmatched_rows_are_no_matches(self) -> None:
        answer = self.why(pattern("ALL ROWS PER MATCH WITH UNMATCHED ROWS " + RISING))
        self.assertEqual((answer["matches"], answer["nearest_miss"]["steps_matched"]), ([], 2))

    def test_chains_of_windows_and_patterns(self) -> None:
        counted = f"""WITH climbs AS ({pattern(", MATCH_ROWTIME() AS t " + RISING)})
            SELECT COUNT(*) AS n FROM TABLE(TUMBLE(TABLE climbs, DESCRIPTOR(t), INTERVAL '1' HOUR)) GROUP BY window_start, window_end HAVING COUNT(*) > 1"""
        self.assertEqual(reasons(self.why(counted)["nearest_miss"]), [("bar > PREV(bar)", "2 is 5 below 7")])
        self.assertEqual(reasons(self.why(counted.replace("{3}", "{2}"))["nearest_miss"]), [("COUNT(*) > 1", "1 is equal to 1")])
        over_windows = """WITH peaks AS (SELECT pump, window_time AS t, MAX(bar) AS top
              FROM TABLE(TUMBLE(TABLE gauge, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY pump, window_start, window_end, window_time)
            SELECT * FROM peaks MATCH_RECOGNIZE (PARTITION BY pump ORDER BY t MEASURES B.top AS top PATTERN (A B) DEFINE B AS top > A.top + 2)"""
        self.assertEqual(reasons(self.why(over_windows, "--where", "pump = 'p1'")["nearest_miss"]), [("top > A.top + 2", "7 is 1 below 8")])

    def test_vpl_rules_that_read_views(self) -> None:
        view = f"CREATE VIEW Climb AS {pattern(RISING)};\nCREATE VIEW High AS SELECT * FROM gauge WHERE bar > 10"
        rules = "stream Long = Climb .where(n > 1) .emit()\nstream Twice = High as a -> High as b .within(1h) .emit()\nstream Both = Climb -> Climb .emit()\n"
        self.path("views.sql", view)
        self.path("main.vpl", 'import "views.sql"\n' + rules)
        self.path("deployed.vpl", 'import "gone.sql"\n' + "".join(f"#sql|{line}\n" for line in view.splitlines()) + rules)
        for program in ("main.vpl", "deployed.vpl"):
            assert_names(self.text(program, "Long"), "2 is 5 below 7", "`PATTERN (R{2})`")
            assert_names(self.text(program, "Twice"), "`WHERE bar > 10` of High", "9 is 1 below 10", "would have matched")
            assert_names(self.text(program, "Both"), "the view Climb did not match")

    def test_constants_are_quoted_by_name(self) -> None:
        answer = self.why("SET most = 10; SELECT * FROM gauge WHERE bar > $most")
        self.assertEqual((reasons(answer["nearest_miss"]), changes(answer)), ([("bar > $most", "9 is 1 below 10")], ["`bar >= 9` instead of `bar > $most`"]))

    def test_observing_changes_no_match_and_suggestions_work(self) -> None:
        draw = random.Random(7)
        for _ in range(25):
            self.events((10 * i, draw.choice(("p1", "p2")), draw.choice((None, *range(8)))) for i in range(draw.randint(5, 40)))
            query = pattern(f"PATTERN ({draw.choice(('A B{3} C', 'A (B | C){4}', 'PERMUTE(A, B, C) B{2}', 'A B*? C{2} $', 'A{2} B+ C'))}) "
                            f"{draw.choice(('', "WITHIN INTERVAL '1' MINUTE"))} DEFINE A AS bar > {draw.randint(1, 6)}, "
                            f"B AS {draw.choice(('bar > PREV(bar)', 'bar <> A.bar', 'NEXT(bar) < 5'))}, C AS {draw.choice(('bar < 2', 'SUM(bar) > 20'))}")
            answer = self.why(query)
            self.assertEqual(answer["matches_seen"], len(self.run_program("run", "q.sql", "gauge.jsonl").stdout.splitlines()), query)
            self.assertEqual("nearest_miss" in answer, answer["matches_seen"] == 0, query)
            for change in changes(answer):
                *new, old = re.findall(r"`([^`]*)`", change)
                self.path("changed.sql", query.replace(old, new[0] if new else "TRUE"))
                self.assertNotEqual(self.run_program("run", "changed.sql", "gauge.jsonl").stdout, "", (query, change))

    def test_long_failed_attempts_take_linear_time(self) -> None:
        self.events((i, "p1", 1) for i in range(20_000))
        self.path("q.sql", pattern("PATTERN (A B* C) DEFINE C AS bar > 1"))
        assert_names(self.text("q.sql", "Query"), "19,999 rows as B", "too many attempts")


if __name__ == "__main__":
    main()
