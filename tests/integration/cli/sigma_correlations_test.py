"""Sigma correlations against a naive oracle, with wrong clocks and disorder.   usage: sigma_correlations_test.py PROGRAM"""
import collections
import datetime
import json
import operator
import os
import pathlib
import random
import statistics
import subprocess

from api import Api
from program import Program, assert_names, main, read_until, terminate
from waiting import wait_until

START = datetime.datetime(2026, 3, 2, 9, tzinfo=datetime.UTC)
HOUR, YEAR = 3600, 365 * 86400
RELATIONS = {"gt": operator.gt, "gte": operator.ge, "lt": operator.lt, "lte": operator.le, "eq": operator.eq, "neq": operator.ne}
MEASURES = {"event_count": len, "value_count": lambda values: len(set(values)), "value_sum": sum, "value_avg": statistics.fmean,
            "value_median": statistics.median}


def section(kind, rules, span=15, **condition):
    field = {"field": "n"} if kind.startswith("value") else {}
    return {"type": kind, "rules": list(rules), "group-by": ["user"], "timespan": f"{span}s"} | ({"condition": condition | field} if condition else {})


MONOTONE = {
    "count": section("event_count", "ab", gte=3),
    "distinct": section("value_count", "a", gt=2),
    "sum": section("value_sum", "ab", gt=12),
    "temporal": section("temporal", "abc"),
    "ordered": section("temporal_ordered", "abc"),
    "pairs": section("event_count", "a", gte=2) | {"group-by": ["user", "peer"]},
    "inner": section("event_count", "a", gte=2),
    "chain": section("temporal_ordered", ["inner", "c"]),
}
LOWER = MONOTONE | {
    "equal": section("event_count", "a", eq=3),
    "avg": section("value_avg", "a", gt=3),
    "median": section("value_median", "a", gt=3),
    "all": section("event_count", "a", gte=4) | {"group-by": []},
    "alias": section("temporal", "ac") | {"group-by": ["who"], "aliases": {"who": {"a": "user", "c": "peer"}}},
}
UPPER = {
    "lt": section("event_count", "ab", lt=3),
    "range": section("value_sum", "a", 200, gt=5, lte=60),
    "neq": section("value_count", "a", neq=2),
}
DELAYED = UPPER | {
    "few": section("event_count", "a", lte=2),
    "then": section("temporal_ordered", ["few", "c"], 5),
    "both": section("temporal", ["few", "b"], 4),
    "rare": section("event_count", ["both"], 9, lt=3),
    "deep": section("event_count", ["rare", "c"], 6, eq=2),
}
GUESSING = {"guessing": section("event_count", "a", 60, gte=3)}
FEW = {"few": section("event_count", "a", 300, lt=3)}
UPGRADED = {name: each | {"timespan": "40s"} for name, each in LOWER.items()} | {"open": section("event_count", "a", 150, lt=99)}


def event(at, kind="a", user="ann", **more):
    return {"at": at, "kind": kind, "user": user} | more


def random_events(seed, steps=(1, 1, 2, 3), count=400):
    chance, at = random.Random(seed), 0
    return [event(at := at + chance.choice(steps), chance.choice(["a", "a", "b", "c", "ab", "x"]), chance.choice(["ann", "ANN", "bob", None]),
                  peer=chance.choice(["ann", "bob"]), n=chance.randint(1, 6)) for _ in range(count)]


def lines(events):
    return "".join(json.dumps({"timestamp": (START + datetime.timedelta(seconds=each["at"])).isoformat()} | each) + "\n" for each in events)


def rules_text(sections):
    documents = [{"title": kind, "name": kind, "logsource": {}, "detection": {"s": {"kind|contains": kind}, "condition": "s"}}
                 for kind in "abc" if any(kind in each["rules"] for each in sections.values())]
    return "\n---\n".join(map(json.dumps, documents + [{"title": name, "name": name, "correlation": each} for name, each in sections.items()]))


def metric(spec, rows):
    if spec["type"] == "temporal":
        return len({step for _, step in rows})
    if spec["type"] != "temporal_ordered":
        return MEASURES[spec["type"]]([row.get("n") for row, _ in rows])

    def completes(i):
        return rows[i][1] == 0 or any(step == rows[i][1] - 1 and row is not rows[i][0] and completes(j) for j, (row, step) in enumerate(rows[:i]))
    return rows[-1][1] + 1 if completes(len(rows) - 1) else 0


def oracle(name, sections, events):
    """The results of one rule for sorted events. `turn` orders those of one time."""
    if name not in sections:
        return [each for each in events if name in each["kind"]]
    spec, groups, results = sections[name], collections.defaultdict(list), {}
    inputs = [(row, step) for step, rule in enumerate(spec["rules"]) for row in oracle(rule, sections, events)]
    for row, step in sorted(inputs, key=lambda each: (each[0]["at"], each[0]["turn"])):
        key = [row[spec.get("aliases", {}).get(field, {}).get(spec["rules"][step], field)] for field in spec["group-by"]]
        if None not in key:
            rows = groups[tuple(map(str.lower, key))]
            if spec["type"].startswith("temporal") or not rows or rows[-1][0] is not row:
                rows.append((row, step))
    span, bounds = int(spec["timespan"][:-1]), spec.get("condition", {"gte": len(spec["rules"])})
    for key, rows in groups.items():
        end = -YEAR
        for i, (row, _) in enumerate(rows):
            if not bounds.keys() & {"lt", "lte", "neq"}:
                end, turn, seen = row["at"], row["turn"] + 0.1, rows[:i + 1]
            elif end < row["at"] <= events[-1]["at"] - span:
                end, turn, seen = row["at"] + span, len(events), rows
            else:
                continue
            value = metric(spec, [each for each in seen if end - span <= each[0]["at"] <= end])
            if all(RELATIONS[word](value, bound) for word, bound in bounds.items() if word != "field"):
                results.setdefault((end, key), dict(zip(spec["group-by"], key, strict=True), at=end, turn=turn, key=key, metric=value))
    return list(results.values())


def expected(sections, events):
    events = [each | {"turn": turn} for turn, each in enumerate(events)]
    outer = sections.keys() - {rule for each in sections.values() for rule in each["rules"]}
    return sorted((name, row["at"], row["key"], row["metric"]) for name in outer for row in oracle(name, sections, events))


def parsed(sections, output):
    def one(alert):
        spec = sections[alert["rule"]]
        return (alert["rule"], (datetime.datetime.fromisoformat(alert["timestamp"]) - START).total_seconds(),
                tuple(alert[field].lower() for field in spec["group-by"]), alert.get(spec["type"], alert.get("rule_count")))
    return sorted(one(json.loads(line)) for line in output.splitlines())


class Correlations(Program):
    def files(self, sections, events):
        return self.path("rules.yml", rules_text(sections)), self.path("events.jsonl", lines(events))

    def piped(self, sections, events, *options):
        done = subprocess.run([self.program, "run", self.path("rules.yml", rules_text(sections)), *options], input=lines(events),
                              capture_output=True, text=True, cwd=self.folder.name, timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def alerts(self, sections, events, *options):
        return parsed(sections, self.piped(sections, events, *options).stdout)

    def assert_same(self, found, wanted):
        self.assertTrue(wanted)
        self.assertEqual((sorted(set(found) - set(wanted))[:5], sorted(set(wanted) - set(found))[:5], len(found)), ([], [], len(wanted)))

    def test_lower_bounds(self):
        for seed, steps in enumerate([(1, 2, 3), (0, 0, 1, 5), (1, 1, 1, 2, 15, 40)]):
            events = random_events(seed, steps)
            self.assert_same(self.alerts(LOWER, events), expected(LOWER, events))

    def test_upper_bounds_and_their_chains(self):
        for seed, steps in enumerate([(1, 2, 3), (0, 1, 5), (1, 2, 3) * 9 + (HOUR,), (1, 2, 7, 8, 100)]):
            events = random_events(seed, steps)
            self.assert_same(self.alerts(DELAYED, events), expected(DELAYED, events))
            output = self.run_program("detect", "-f", "json", "-r", *self.files(DELAYED, events)).stdout
            self.assert_same(parsed(DELAYED, output), expected(DELAYED, events))

    def test_a_wrong_clock_changes_no_other_group(self):
        sections, events = MONOTONE | DELAYED, random_events(5, count=200)
        wanted = expected(sections, events)
        for offset in (HOUR, -HOUR, YEAR, -YEAR):
            for kind, places in (("x", [0]), ("a", [90] * 20), ("ab", range(0, 200, 3))):
                mixed = list(events)
                for place in reversed(places):
                    mixed.insert(place, events[place] | event(events[place]["at"] + offset, kind, "eve"))
                with self.subTest(offset=offset, kind=kind):
                    self.assert_same([alert for alert in self.alerts(sections, mixed) if "eve" not in alert[2]], wanted)

    def test_disorder_within_a_group(self):
        events = random_events(6)
        lagging = sorted(events, key=lambda each: each["at"] + 12 * (each["peer"] == "bob"))
        self.assert_same([alert[:3] for alert in self.alerts(MONOTONE, lagging)], [alert[:3] for alert in expected(MONOTONE, events)])

    def test_one_wrong_timestamp_does_not_blind_its_group(self):
        for wrong in (100, 122, 123, HOUR, -HOUR, YEAR):
            self.assertEqual(self.alerts(GUESSING, map(event, (1, 2, wrong, 3))), [("guessing", 3, ("ann",), 3)])

    def test_a_burst_satisfies_no_upper_bound(self):
        done = self.piped(FEW, map(event, range(10)))
        self.assertEqual(done.stdout, "")
        assert_names(done.stderr, "1 left open")
        self.assertEqual(self.alerts(FEW, [*map(event, range(10)), event(HOUR, "x")]), [])

    def test_idle_time_decides_a_silent_group(self):
        sections = {"few": section("event_count", "a", 1, lt=3), "outer": section("event_count", ["few"], 1, lt=2)}
        live = self.start("run", self.path("rules.yml", rules_text(sections)), "--idle-timeout", "1s")
        self.assertEqual(parsed(sections, live.ask(lines([event(0), event(HOUR, "x"), event(0)]).strip())), [("outer", 2, ("ann",), 1)])

    def test_once(self):
        events = [event(at) for at in (*range(200), 270, 271, 272, 273)]
        self.assertEqual([alert[1] for alert in self.alerts(GUESSING, events, "--correlation-alerts", "once")], [2, 272])

    def test_provenance_keeps_the_rare_event_and_marks_truncation(self):
        sections = GUESSING | {"outer": section("temporal", ["b", "guessing", "c"], 600)}
        for count in (3, 300):
            events = [event(0, "b", host="dc1"), *map(event, range(1, count + 1)), event(400, "c")]
            match = json.loads(self.piped(sections, events, "--provenance").stdout)["_match"]
            self.assertEqual((len(match["events"]), match["events_omitted"] > 0), (min(count + 2, 100), count > 3))
            self.assertEqual(match["events"][0]["fields"]["host"], "dc1")

    def test_a_stored_alert_has_the_original_events(self):
        api = Api(self, key="a-key-for-the-sigma-tests")
        self.run_program("deploy", self.path("rules.yml", rules_text(GUESSING)), "--server", api.url, "--api-key", api.key)
        for at in (1, HOUR, 2, 3):
            fields = json.loads(lines([event(at, address=f"198.51.100.{at}")]))
            api.call("POST", "/api/v1/pipelines/rules/events", {"event_type": "SigmaEvent", "timestamp": fields.pop("timestamp"), "fields": fields})
        wait_until(lambda: api.call("GET", "/api/v1/alerts").json["alerts"], "the alert is stored")
        alert, = api.call("GET", "/api/v1/alerts").json["alerts"]
        events = api.call("GET", f"/api/v1/alerts/{alert['id']}").json["events"]
        self.assertEqual([each["fields"]["address"] for each in events], [f"198.51.100.{at}" for at in (1, 2, 3)])

    def test_whynot_and_compare_name_the_bound(self):
        rules, events = self.files(GUESSING, [event(1), event(2), event(70)])
        text = self.run_program("whynot", rules, "--rule", "SigmaGuessing", "--events", events, "--where", 'user == "ann"').stdout
        assert_names(text, "metric >= 3", "2")
        lower = self.path("lower.yml", rules_text({"guessing": section("event_count", "a", 60, gte=2)}))
        assert_names(self.run_program("compare", lower, rules, events, code=3).stdout, "dropped by", "metric >= 3")

    def test_eviction_is_counted_and_spares_active_groups(self):
        events = [event(i // 500, user=f"user{i}" if i % 500 else "ann") for i in range(5000)]
        done = self.piped(GUESSING, events, "--max-state-memory", "1")
        self.assertEqual(len(done.stdout.splitlines()), 8)
        assert_names(done.stderr, "evicted at the memory limit")

    def test_reloading_another_rule_keeps_the_counts(self):
        rules = self.path("rules.yml", rules_text(GUESSING))
        live = self.start("run", rules, "--watch")
        live.ask(lines(map(event, (1, 2, 3))).strip())
        os.replace(self.path("edited", rules_text(FEW | GUESSING)), rules)
        read_until(live.process.stderr, "reloaded")
        self.assertEqual(json.loads(live.ask(lines([event(4)]).strip()))["event_count"], 4)

    def test_the_state_of_patterns_and_windows_continues(self):
        self.resume("sigma-patterns")

    def test_stored_state_continues(self):
        self.resume("sigma-correlate")

    def resume(self, name):
        """The fixture has processed the first 60 events."""
        fixture, = pathlib.Path(__file__).resolve().parents[2].glob(f"stored/*/{name}.tar.gz")
        subprocess.run(["tar", "xzf", fixture, "-C", self.folder.name], check=True)
        events = random_events(7, count=120)
        events += [event(events[-1]["at"] + 1, user="last", peer="last", n=6)]
        with open(self.path("events.jsonl"), "a", encoding="utf-8") as log:
            log.write(lines(events[60:]))
        live = self.start("run", "rules", "--state-dir", "state")
        output = read_until(live.output, '"last"')
        terminate(live.process)
        rest, messages = live.process.communicate(timeout=60)
        self.assertNotIn("saved state of", messages)
        self.assert_same(parsed(UPGRADED, output + rest), [alert for alert in expected(UPGRADED, events) if alert[1] > events[59]["at"]])


if __name__ == "__main__":
    main()
