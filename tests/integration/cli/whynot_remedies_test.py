"""Each change that whynot suggests produces a match when it is made as worded.   usage: whynot_remedies_test.py PROGRAM"""
import collections
import json
import random
import re
from collections.abc import Callable, Sequence

from program import Program, Row, assert_names, main

UNITS = {"h": 3600, "m": 60, "s": 1}
FORBIDS_COOLING = "stream R = A where v > 90 as a -> NOT A where v <= 90 .partition_by(k) .within(10m) .emit(k: k)\n"


def event(seconds: int, kind: str, **fields: object) -> Row:
    return {"event_type": kind, "timestamp": f"2025-05-04T{8 + seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}Z", "k": "x"} | fields


def random_events(draw: random.Random, kinds: str) -> list[Row]:
    events, seconds = [], 0
    for _ in range(draw.randint(4, 16)):
        seconds += draw.choice((1, 2, 5, 9, 25))
        events.append(event(seconds, draw.choice(kinds), k=draw.choice("xxxy"), tag=draw.choice("pq"), **{name: draw.randint(0, 9) for name in "stuvw"}))
    return events + [event(seconds + 600, "Z")] * draw.randint(0, 1)


# Each condition of a random rule reads its own field, so that its text occurs once.
def threshold(draw: random.Random, field: str) -> str:
    return draw.choice((f"{field} > {draw.randint(3, 9)}", f"{field} >= {draw.randint(4, 10)}", f"{field} < {draw.randint(0, 5)}"))


def maybe(draw: random.Random, share: float, *texts: str) -> str:
    return draw.choice(texts) if draw.random() < share else ""


def sequence_rule(draw: random.Random) -> str:
    upstream = maybe(draw, 0.25, f"stream Up = A .where({threshold(draw, 's')})\n")
    forbidden = "C" + maybe(draw, 0.6, " where w > 2", " where k == a.k", " where w >= a.w", " where k == a.k and w < 8")
    if draw.random() < 0.2:
        upstream += "stream Low = C .where(t < 8)\n"
        forbidden = forbidden.replace("C", "Low")
    forbidden = maybe(draw, 0.15, "A", "B where w < 5") or forbidden
    place = draw.choice(("none", "none", "first gap", "first gap", "last gap", "end", "end", "call"))
    steps = [("Up" if "Up" in upstream else "A") + maybe(draw, 0.25, f" where {threshold(draw, 'u')}") + " as a"]
    steps += ["NOT " + forbidden] * (place == "first gap")
    repeats = maybe(draw, 0.45, "+", "{2}", "{3}", "{3,}", "{4,5}")
    if place != "end" or draw.random() < 0.5:
        steps.append(f"B{repeats}" + maybe(draw, 0.5, f" where {threshold(draw, 'v')}", " where v > a.v", ' where tag == "p"') + " as b"
                     + maybe(draw, 0.15, " .step_within(3s)"))
    if place == "last gap" or draw.random() < 0.2:
        steps += ["NOT " + forbidden] * (place == "last gap") + ["A as z"]
    steps += ["NOT " + forbidden] * (place == "end")
    calls = [f".not({forbidden})" * (place == "call"), maybe(draw, 0.5, ".partition_by(k)"), f".within({draw.choice((8, 20, 60, 200))}s)",
             maybe(draw, 0.2, ".watermark(out_of_order: 10s)"), maybe(draw, 0.25, ".strict()", ".strict()", ".stnm()", ".skip(past_last)"),
             maybe(draw, 0.15, f".where({threshold(draw, 'a.t')})", *[".where(count(b) >= 3)"] * any("B+" in step for step in steps))]
    return f"{upstream}stream R = {' -> '.join(steps)} {' '.join(calls)} .emit(k: a.k)\n"


def negation_rule(draw: random.Random) -> str:
    """Little but the NOT or the strategy can prevent a match."""
    forbidden = "C" + maybe(draw, 0.6, " where w > 1", " where k == a.k", " where w + 3 >= a.w", " where k == a.k and w < 8")
    pattern = draw.choice((f"A as a -> NOT {forbidden} -> B as b", f"A as a -> NOT {forbidden}", f"A as a -> B+ as b -> NOT {forbidden}",
                           f"A+ as a -> NOT {forbidden} -> B as b", f"A as a -> B as b .not({forbidden})",
                           f"A as a -> NOT {forbidden} -> (B as b AND A as z)", "A as a -> B where v > 2 as b -> C as c .strict()"))
    return (f"stream R = {pattern} {maybe(draw, 0.5, '.partition_by(k)')} .within({draw.choice((40, 200))}s) "
            f"{maybe(draw, 0.3, '.watermark(out_of_order: 10s)')} .emit(k: a.k)\n")


def window_rule(draw: random.Random) -> str:
    window = draw.choice(("20s", "1m", "3", "30s, sliding: 10s"))
    aggregate = f".partition_by(k) {maybe(draw, 0.3, '.watermark(out_of_order: 10s)')} .window({window}) .aggregate(n: count(), total: sum(v))"
    test = draw.choice((f"n >= {draw.randint(2, 5)}", f"total > {draw.randint(8, 30)}", "n > 1 and total < 6"))
    source = "A " + maybe(draw, 0.6, f".where({threshold(draw, 's')})")
    return draw.choice((f"stream R = {source} {aggregate} .where({test}) .emit(k: k)\n",
                        f"stream Sums = {source} {aggregate}\nstream R = Sums .where({test}) .emit(k: k)\n",
                        f"stream Sums = {source} {aggregate}\nstream R = B as b -> NOT Sums where n > 0 .partition_by(k) .within(2m) .emit(k: k)\n",
                        f"stream R = {source} .where({threshold(draw, 'u')} and {threshold(draw, 'v')}) .emit(k: k)\n",
                        f"stream R = A {draw.choice(('.limit(1)', '.distinct(tag)'))} .emit(k: k)\n"))


def query(draw: random.Random) -> str:
    if draw.random() < 0.25:
        return (f"SELECT k FROM TABLE(TUMBLE(TABLE A, DESCRIPTOR(timestamp), INTERVAL '1' MINUTE)) WHERE {threshold(draw, 's')} "
                f"GROUP BY k, window_start, window_end HAVING SUM(v) > {draw.randint(8, 30)}")
    if draw.random() < 0.25:
        return ("SELECT k FROM A MATCH_RECOGNIZE (PARTITION BY k ORDER BY timestamp MEASURES COUNT(*) AS n PATTERN (P Q{2,} S) "
                f"WITHIN INTERVAL '{draw.randint(3, 9)}' SECOND DEFINE S AS v > 3)")
    within = maybe(draw, 0.7, "WITHIN INTERVAL '2' SECOND", "WITHIN INTERVAL '9' SECOND")
    return (f"SELECT k FROM A MATCH_RECOGNIZE (PARTITION BY k ORDER BY timestamp MEASURES COUNT(*) AS n "
            f"PATTERN ({draw.choice(('P Q{3}', 'P Q{2,} S', 'P Q+ S', 'P{2} (Q | S)'))}) {within} "
            f"DEFINE P AS {threshold(draw, 'u')}, Q AS {draw.choice(('v > PREV(v)', threshold(draw, 'v')))}) " + maybe(draw, 0.2, "WHERE n > 3"))


def replaced(text: str, old: str, new: str) -> str:
    assert text.count(old) == 1, (text, old)
    return text.replace(old, new)


def changed_vpl(rule: str, change: str) -> tuple[str, str]:
    """The kind of the change, and the rule as a reader of its words would edit it."""
    if found := re.fullmatch(r"`(within|step_within)[^`]*` of (.*) instead of .*", change):
        seconds = sum(int(count) * UNITS[unit] for count, unit in re.findall(r"(\d+)(\w+)", found[2]))
        return found[1], re.sub(rf"\.{found[1]}\(\w+\)", f".{found[1]}({seconds}s)", rule)
    if found := re.fullmatch(r"(\d+(?: to \d+)?) B instead of (\d+): .*", change):
        return "count", replaced(rule, "B{" + found[2], "B{" + found[1].replace(" to ", ","))
    if found := re.fullmatch(r"if `((\S+) \S+ (\S+))` had held: (\S+) is (?:\S+ below|\S+ above|equal to) ([^;]+).*", change):
        return "distance", replaced(rule, found[1], f"({found[1]} or ({found[2]} == {found[4]} and {found[3]} == {found[5]}))")
    if found := re.fullmatch(r"without `(NOT (\w+).*)`", change):
        # A pattern that ends with NOT still waits for its deadline.
        is_last = f"{found[1]} ->" not in rule
        return "no negation", replaced(rule, f"-> {found[1]}", f"-> NOT {found[2]} where false" if is_last else "")
    if found := re.fullmatch(r"without `(\..*)`", change):
        return "no call", replaced(rule, found[1], "")
    found = re.fullmatch(r"without `(.*)`|if `(.*)` had held: .*", change)
    assert found, change
    return "no condition", replaced(rule, found[1] or found[2], "true")


def changed_sql(rule: str, change: str) -> tuple[str, str]:
    quoted = re.findall(r"`([^`]*)`", change)
    if change.startswith("with "):
        return "SQL skip", replaced(rule, "PATTERN", quoted[0] + " PATTERN")
    if change.startswith("without "):
        return "SQL no condition", replaced(rule, quoted[0], "TRUE")
    kind = quoted[0].split()[0]
    return f"SQL {kind if kind in ('WITHIN', 'PATTERN') else 'threshold'}", replaced(rule, quoted[1], quoted[0])


class Remedies(Program):
    def write(self, rule: str, events: Sequence[Row]) -> tuple[str, str]:
        return (self.path("rule.sql" if rule.startswith("SELECT") else "rule.vpl", rule),
                self.path("events.jsonl", "".join(json.dumps(each) + "\n" for each in events)))

    def whynot(self, rule: str, events: Sequence[Row], *options: str) -> str:
        program, path = self.write(rule, events)
        return self.run_program("whynot", program, "--events", path, "--rule", "Query" if program.endswith("sql") else "R", *options).stdout

    def changes(self, rule: str, events: Sequence[Row], *options: str) -> list[Row]:
        found: list[Row] = json.loads(self.whynot(rule, events, "--json", *options))["changes"]
        return found

    def keys(self, rule: str, events: Sequence[Row]) -> list[str]:
        """Of the results of `run`."""
        return [json.loads(line)["k"] for line in self.run_program("run", *self.write(rule, events)).stdout.splitlines()]

    def test_all_events_that_cancel_a_match_are_named(self) -> None:
        events = [event(0, "A", v=95), event(60, "A", v=70), event(90, "A", v=60, k="y"), event(120, "A", v=71), event(600, "A", v=72), event(900, "A", v=72)]
        change = self.changes(FORBIDS_COOLING, events)[0]
        self.assertEqual(change["removed_events"]["positions"], [1, 3, 4])
        assert_names(self.whynot(FORBIDS_COOLING, events), "none of the 3 A events", "(events 1, 3, 4)", "`NOT A where v <= 90`")
        for kept in (None, 1, 3, 4):
            rest = [each for i, each in enumerate(events) if i == kept or i not in (1, 3, 4)]
            self.assertEqual(self.keys(FORBIDS_COOLING, rest), [] if kept else ["x"])

    def test_a_removed_event_does_not_advance_the_time(self) -> None:
        # Only the forbidden event reaches the deadline.
        events = [event(0, "A", v=95), event(600, "A", v=70)]
        self.assertEqual(self.keys(FORBIDS_COOLING, events[:1]), [])
        self.assertEqual([each for each in self.changes(FORBIDS_COOLING, events) if "removed_events" in each], [])

    def test_a_distance_is_named_only_if_it_is_enough(self) -> None:
        rule = "stream R = A as a -> B{2} where v > 10 as b .within(1m) .emit(k: a.k)\n"
        changes = self.changes(rule, [event(0, "A"), event(1, "B", v=9), event(2, "B", v=1)])
        self.assertEqual([each["change"] for each in changes], ["without `v > 10`"])

    def test_reports_name_events_and_count_in_english(self) -> None:
        events = [event(0, "A", v=95), event(1, "A", v=96), event(60, "A", v=70)]
        text = self.whynot(FORBIDS_COOLING, events, "--runs", "1")
        assert_names(text, "Nearest miss", "canceled by the forbidden A at 2025-05-04T08:01:00Z (event 2)")
        self.assertIn("1 more partial match:\n  1 canceled by a forbidden event\n", text)
        self.assertNotIn("_partition", self.whynot("stream R = A .partition_by(k) .window(1m) .aggregate(n: count()) .where(n > 5) .emit(k: k)", events))
        self.run_program("run", *self.write(FORBIDS_COOLING, [*events, event(900, "Z")]), "--html", "page.html")
        with open(self.path("page.html"), encoding="utf-8") as page:
            self.assertIn("would have matched without the A at", page.read())

    def check(self, make: Callable[[random.Random], str], kinds: str, seeds: range) -> collections.Counter[str]:
        """Counts the changes that it has verified, by kind."""
        checked: collections.Counter[str] = collections.Counter()
        for seed in seeds:
            draw = random.Random(seed)
            rule, events, key = make(draw), random_events(draw, kinds), draw.choice((None, "x", "y"))
            # Only a key of all events of a match is also the key of its result.
            key = key if "->" not in rule or ".partition_by(k)" in rule else None
            with self.subTest(seed=seed, rule=rule):
                if any(key in (None, each) for each in self.keys(rule, events)):
                    continue
                for change in self.changes(rule, events, *(("--where", f'k == "{key}"') if key else ())):
                    removed = change.get("removed_events", {}).get("positions", [])
                    if removed:
                        kind, changed = "one event" if len(removed) == 1 else "several events", rule
                        self.assertIn(", ".join(map(str, removed)) + ")", change["change"])
                    else:
                        kind, changed = (changed_sql if make is query else changed_vpl)(rule, change["change"])
                    keys = self.keys(changed, [each for i, each in enumerate(events) if i not in removed])
                    self.assertTrue(key in keys if key else keys, change["change"])
                    checked[kind] += 1
        return checked

    def assert_checked(self, checked: collections.Counter[str], least: int, *kinds: str) -> None:
        self.assertEqual([kind for kind in kinds if checked[kind] < least], [], checked)

    def test_random_patterns(self) -> None:
        self.assert_checked(self.check(sequence_rule, "AABBBCC", range(130)), 2, "within", "step_within", "count", "distance", "no condition")

    def test_random_negations(self) -> None:
        checked = self.check(negation_rule, "ABCCC", range(170))
        self.assert_checked(checked, 3, "one event", "several events", "no call")
        self.assertEqual(checked["no negation"], 0, "input events can be removed instead")

    def test_random_filters_and_windows(self) -> None:
        self.assert_checked(self.check(window_rule, "AAAAB", range(60)), 3, "distance", "no call", "no negation")

    def test_random_queries(self) -> None:
        self.assert_checked(self.check(query, "A", range(60)), 3, "SQL WITHIN", "SQL PATTERN", "SQL threshold", "SQL no condition")

    def test_many_more_random_rules(self) -> None:
        for make, kinds in ((sequence_rule, "AABBBCC"), (negation_rule, "ABCCC"), (window_rule, "AAAAB"), (query, "A")):
            self.assertGreater(self.check(make, kinds, range(1000, 1600)).total(), 100)


if __name__ == "__main__":
    main()
