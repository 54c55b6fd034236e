"""Keys that are ints in one input and strings in another are reported once, for every keyed operator.

usage: key_types_test.py PROGRAM
"""
import json
import re
from collections.abc import Callable
from typing import Any

from api import Api
from program import Program, main

BOTH = "merge(A, B)"
JOIN = "(A, B) .on(A.k == B.k) .window(1m)"
# Operators whose events must have equal keys to meet. `{S}` is the name of the stream.
LINKING = {
    "Sequence": "A -> B .within(1m) .partition_by(k)",
    "Absence": "A -> NOT B .within(1m) .partition_by(k)",
    "Between": "A -> NOT B -> A .within(1m) .partition_by(k)",
    "Leading": "NOT B within 10s -> A .within(1m) .partition_by(k)",
    "Cancel": "A -> A .within(1m) .not(B) .partition_by(k)",
    "AnyOrder": "A -> (A as x AND B as y) .within(1m) .partition_by(k)",
    "Repeated": "A -> all B .within(1m) .partition_by(k)",
    "Composite": "A -> NOT B .within(1m) .partition_by(site, k)",
    "Link": "A as a -> B where k == a.k .within(1m)",
    "Reversed": "A as a -> B as b where a.k == b.k .within(1m)",
    "Either": "A as a -> B where k == a.k or v > 100 .within(1m)",
    "Negated": "A as a -> NOT B where k == a.k .within(1m)",
    "AfterMatch": "A as a -> B as b .within(1m) .where(a.k == b.k)",
    "Episode": "A -> B .within(1m) .partition_by(k) .episode(gap: 5m)",
    "Trend": "A -> all B .within(1m) .partition_by(k) .trend_aggregate(n: count_trends())",
    "TrendLink": "A as a -> all B where k == a.k .within(1m) .trend_aggregate(n: count_trends())",
    "Forecast": "A -> B .within(1m) .partition_by(k) .forecast(confidence: 0.7)",
    "Join": f"join{JOIN}",
    "LeftJoin": f"left_join{JOIN}",
    "RightJoin": f"right_join{JOIN}",
    "FullJoin": f"full_join{JOIN}",
    "Pairs": "join(A, B) .on(A.site == B.site and A.k == B.k, pairs: all) .window(1m)",
    "AfterJoin": "join(A, B) .on(A.site == B.site) .window(1m) .where(A.k == B.k)",
    "AsOf": "asof_join(A, B) .on(A.k == B.k, before: 1m)",
    "Lookup": "A .select(x: {S}Table[k].v)",
    "Member": "A .where(k not in {S}Table)",
    "SourceLookup": "A where k in {S}Table",
    "StepLookup": "A -> A where k in {S}Table .within(1m)",
    "AggregateLookup": "A .window(1m) .aggregate(n: sum({S}Table[k].v))",
}
# Operators that group the events of several inputs, and keys that are not plain fields.
GROUPING = {
    "Tumbling": f"{BOTH} .partition_by(k) .window(1m) .aggregate(n: count())",
    "Sliding": f"{BOTH} .partition_by(k) .window(1m, sliding: 10s) .aggregate(n: count())",
    "Session": f"{BOTH} .partition_by(k) .window(session: 1m) .aggregate(n: count())",
    "Counted": f"{BOTH} .partition_by(site, k) .window(2)",
    "Empty": f"{BOTH} .partition_by(k) .window(1m, align: true, empty: true) .aggregate(n: count())",
    "Top": f"{BOTH} .partition_by(k) .window(1m, align: true) .aggregate(n: count()) .top(1, by: n desc)",
    "Groups": f"{BOTH} .window(1m) .partition_by(k) .aggregate(n: count())",
    "CountDistinct": f"{BOTH} .window(1m) .aggregate(n: count_distinct(k))",
    "Distinct": f"{BOTH} .distinct(k)",
    "Capped": f"{BOTH} .distinct(site, per: k, max_keys: 100)",
    "Throttle": f"{BOTH} .throttle(1m, per: k)",
    "Limit": f"{BOTH} .limit(1, per: k)",
    "Previous": f"{BOTH} .partition_by(k) .where(v > prev(v))",
    "Correlate": f'{BOTH} .correlate("count", within: 1m, per: k)',
    "Fork": f"{BOTH} .fork(one: .select(id: k) .distinct(id), two: .where(v > 1))",
    "Renamed": f"{BOTH} .select(id: k) .distinct(id)",
    "Default": f"{BOTH} .distinct(coalesce(k, site))",
    "Nested": "A -> NOT B .within(1m) .partition_by(user.id)",
    "NestedLink": "A as a -> B where user.id == a.user.id .within(1m)",
    "NestedJoin": "join(A, B) .on(A.user.id == B.user.id) .window(1m)",
    "CompositeLookup": "A .where([site, k] in {S}Pairs)",
    "Merged": "A .where(k in {S}Both)",
}
TABLES = {"Table": "B .key(k)", "Pairs": "B .select(s: site, id: k) .key(s, id)", "Both": f"{BOTH} .key(k)"}
# Rules between the input B and the operator.
EARLIER_RULES = (
    "B .where(v > 0)",
    "B .emit(k: k, site: site, v: v, user: user)",
    "B as a -> B as b .within(1m) .emit(k: a.k, site: b.site, v: b.v, user: b.user)",
    "B .partition_by(site) .window(1) .aggregate(k: last(k), v: sum(v), user: first(user))",
    "join(B, C) .on(B.site == C.site) .window(1m) .select(k: B.k, site: B.site, v: B.v, user: B.user)",
)
UNION = "(SELECT timestamp, k, site, v FROM A UNION ALL SELECT timestamp, k, site, v FROM B)"
MINUTE = "INTERVAL '1' MINUTE"
QUERIES = (
    "SELECT a.v FROM A a JOIN B b ON a.k = b.k",
    "SELECT a.v FROM A a FULL JOIN B b ON a.site = b.site AND a.k = b.k",
    f"SELECT a.v FROM A a LEFT JOIN B b ON a.k = b.k AND b.timestamp BETWEEN a.timestamp AND a.timestamp + {MINUTE}",
    "SELECT a.v FROM A a JOIN B b ON a.K = b.K JOIN A c ON c.site = b.site",
    f"SELECT DISTINCT site, k FROM {UNION}",
    "SELECT k FROM A UNION SELECT k FROM B",
    f"SELECT k, COUNT(*) FROM {UNION} GROUP BY k",
    f"SELECT site, k, COUNT(*) FROM {UNION} GROUP BY site, k",
    f"SELECT COUNT(DISTINCT k) FROM {UNION}",
    f"SELECT k, COUNT(*) FROM {UNION} GROUP BY k, TUMBLE(timestamp, {MINUTE})",
    f"""WITH u AS {UNION} SELECT k, COUNT(*) FROM TABLE(CUMULATE(TABLE u, DESCRIPTOR(timestamp), {MINUTE}, INTERVAL '2' MINUTE))
        GROUP BY k, window_start, window_end""",
    f"SELECT SUM(v) OVER (PARTITION BY site, k ORDER BY timestamp) FROM {UNION}",
    f"SELECT * FROM (SELECT k, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v DESC) AS r FROM {UNION}) WHERE r <= 1",
    f"SELECT * FROM (SELECT k, ROW_NUMBER() OVER (PARTITION BY k ORDER BY timestamp) AS r FROM {UNION}) WHERE r <= 1",
    f"SELECT * FROM {UNION} MATCH_RECOGNIZE (PARTITION BY k ORDER BY timestamp MEASURES Y.v AS w PATTERN (X Y) DEFINE Y AS v > 0)",
    """CREATE TABLE B (k STRING, v INT, `timestamp` TIMESTAMP(3), PRIMARY KEY (k) NOT ENFORCED, WATERMARK FOR `timestamp` AS `timestamp`);
       SELECT b.v FROM A a JOIN B FOR SYSTEM_TIME AS OF a.timestamp AS b ON a.k = b.k""",
)
MODES = ([], ["--batch-size", "1"], ["--batch-size", "3", "--workers", "3"])
ALL = LINKING | GROUPING
Key = Callable[[int], Any]


def program_of(rules: dict[str, str], setting: str = "") -> str:
    lines = []
    for name, rule in rules.items():
        lines += [f"table {name}{table} = {source}" for table, source in TABLES.items() if "{S}" + table in rule]
        lines.append(f"stream {name} = {rule.replace('{S}', name)} {setting} .emit()")
    return "\n".join(lines) + "\n"


def event(kind: str, second: int, key: Any) -> dict[str, Any]:
    return {"event_type": kind, "timestamp": f"2026-03-02T09:00:{second:02}Z", "k": key, "site": "north", "v": second + 1, "user": {"id": key}}


def events(key_of_b: Key) -> list[dict[str, Any]]:
    return [each for n in range(6) for each in (event("A", 2 * n, n % 3), event("B", 2 * n + 1, key_of_b(n % 3)))]


def key_warnings(log: str) -> list[str]:
    return [line for line in log.splitlines() if "digits are equal" in line or "never equals" in line]


def streams_in(warnings: list[str]) -> list[str]:
    return [re.findall(r"(\w+?)(?:Both)?: `", line)[0] for line in warnings]


class KeyTypes(Program):
    maxDiff = None

    def warnings(self, program: str, rows: list[dict[str, Any]], *options: str) -> list[str]:
        files = self.path("rules.vpl", program), self.path("in.jsonl", "".join(json.dumps(row) + "\n" for row in rows))
        return key_warnings(self.run_program("run", "--dead-letter", "none", *options, *files).stderr)

    def assert_reported(self, warnings: list[str], rules: dict[str, str]) -> None:
        self.assertCountEqual(streams_in(warnings), rules)
        for line in warnings:
            self.assertRegex(line, r"`(k|user\.id)` of `A`(, which)? is a number")
            self.assertRegex(line, r"`(k|user\.id)` of `B`(, which)? is a string")

    def test_every_operator_in_every_mode(self) -> None:
        for setting in ("", ".watermark(out_of_order: 2s)"):
            found = [self.warnings(program_of(ALL, setting), events(str), *mode) for mode in MODES]
            self.assert_reported(found[0], ALL)
            self.assertEqual(found, [found[0]] * len(MODES))

    def test_each_operator_alone_on_several_threads(self) -> None:
        for name, rule in ALL.items():
            with self.subTest(name):
                self.assert_reported(self.warnings(program_of({name: rule}), events(str), "--workers", "3"), {name: rule})

    def test_a_time_for_each_key(self) -> None:
        rules = {name: ALL[name] for name in ("Absence", "Tumbling", "Session")}
        self.assert_reported(self.warnings(program_of(rules, ".watermark(per_key: 1h)"), events(str)), rules)

    def test_behind_another_rule(self) -> None:
        chained = re.sub(r"\bB\b", "Earlier", program_of(ALL))
        for rule in EARLIER_RULES:
            with self.subTest(rule):
                self.assert_reported(self.warnings(f"stream Earlier = {rule}\n{chained}", events(str)), ALL)
        routed = "stream First = B .emit as Earlier (k: k, site: site, v: v, user: user)\n"
        self.assert_reported(self.warnings(routed + chained, events(str)), ALL)

    def test_sql(self) -> None:
        for query in QUERIES:
            for mode in (MODES[0], MODES[2]):
                with self.subTest(query=query, mode=mode):
                    found = self.warnings(query, events(str), *mode)
                    self.assertEqual(len(found), 1, found)
                    self.assertRegex(found[0], r"(?i)`k` of `A` is a number.*`(k|to_string\(k\))` of `B`")
            if "CREATE" not in query:
                self.assertEqual(self.warnings(query, events(int)), [], query)

    def test_on_a_server_without_waiting_for_more_events(self) -> None:
        api = Api(self, "--state-dir", "state")
        pipelines = {"rules": program_of(ALL), "query": QUERIES[6]}
        for name, source in pipelines.items():
            api.deploy(source, name)
            api.inject(name, "A", k=1, user={"id": 1})
        self.assertEqual(key_warnings(api.stop()), [])
        api.start()
        for name in pipelines:
            api.inject(name, "B", k="1", user={"id": "1"})
        self.assert_reported(key_warnings(api.stop()), ALL | {"Query": QUERIES[6]})

    def test_keys_of_one_type_are_not_reported(self) -> None:
        for key_of_b in (int, float, lambda _: None):
            self.assertEqual(self.warnings(program_of(ALL), events(key_of_b)), [])
        self.assertEqual(self.warnings(program_of(ALL), [row | {"k": "7", "user": {"id": "7"}} for row in events(int)]), [])

    def test_other_strings_are_reported_only_where_nothing_can_match(self) -> None:
        for key_of_b in (lambda n: f"A{n}", lambda n: f"00{n}"):
            self.assert_reported(self.warnings(program_of(LINKING), events(key_of_b)), LINKING)
            self.assertEqual(self.warnings(program_of({name: rule for name, rule in GROUPING.items() if BOTH in rule}), events(key_of_b)), [])
        self.assertEqual(self.warnings(program_of(ALL), events(lambda n: n or "unknown")), [])

    def test_programs_that_handle_both_types(self) -> None:
        self.path("sites.csv", "k,city\n1,Oslo\n")
        for program in (
                "stream S = A -> NOT B .within(1m) .partition_by(to_string(k)) .emit()",
                "stream S = A as a -> B where to_int(k) == a.k .within(1m) .emit()",
                "stream S = join(A, B) .on(to_string(A.k) == B.k) .window(1m) .emit()",
                "stream T = B .select(k: to_int(k))\nstream S = A -> NOT T .within(1m) .partition_by(k) .emit()",
                f"stream T = {BOTH} .where(is_int(k))\nstream S = T .distinct(k) .emit()",
                "stream S = A .distinct(k) .emit()\nstream T = B .distinct(k) .emit()",
                "stream S = join(A, B) .on(A.site == B.site) .window(1m) .distinct(B.k) .emit()",
                "event B:\n    k: int\nstream S = A -> NOT B .within(1m) .partition_by(k) .emit()",
                # These compare their keys as strings.
                f'table Sites = file("sites.csv") .key(k)\nstream S = {BOTH} .where(k in Sites) .emit()',
                f'stream S = {BOTH} .alert(message: "seen", key: k)',
                "SELECT a.v FROM A a JOIN B b ON a.k = CAST(b.k AS INT)"):
            self.assertEqual(self.warnings(program, events(str)), [], program)

    def test_converting_the_wrong_side(self) -> None:
        (found,) = self.warnings("stream T = B .select(k: to_string(k))\nstream S = A -> T .within(1m) .partition_by(k) .emit()", events(int))
        self.assertIn("`to_string(k)` of `B` is a string", found)

    def test_a_type_that_changes_long_after_the_sample(self) -> None:
        for early, late in ((7, "7"), ("7", 7)):
            rows = [event("A", 0, early)] * 12_000 + [event("A", 1, late)]
            for mode in (MODES[0], ["--batch-size", "999", "--workers", "2"]):
                (found,) = self.warnings("stream S = A .distinct(k) .distinct(k, within: 1m) .emit()", rows, *mode)
                self.assertIn("`k` of `A` is a number in some events and a string in others", found)


if __name__ == "__main__":
    main()
