"""`varpulis chaos`: worked out by hand, and against runs of `varpulis run` over the events that it saves.

usage: chaos_test.py PROGRAM"""
import collections
import json
import pathlib
import random
from typing import Any

from program import Program, Row, main

PAIR = "stream Pair = A as a -> B where k == a.k as b .within(1s) .emit(k: a.k)\n"
PAIRS = "".join(f"@{10_000 * k}ms A {{k: {k}}}\n@{10_000 * k + 100}ms B {{k: {k}}}\n" for k in range(1, 6))
FATES = ("gained", "lost", "changed")


def keys_of(alerts: list[Row]) -> list[Any]:
    return [each["fields"]["k"] for each in alerts]


class Disturbed(Program):
    def chaos(self, fault: str, rules: str, events: str, *options: str) -> Any:
        self.path("rules.vpl", rules)
        self.path("events.evt", events)
        done = self.run_program("chaos", "rules.vpl", "events.evt", "--fault", fault, "--format", "json", *options)
        (finding,) = json.loads(done.stdout)["faults"]
        return finding

    def assert_cured(self, finding: Any, *operators: str) -> None:
        advice = finding["advice"]
        self.assertEqual(([each["operator"] for each in advice["operators"]], advice["remaining"]), (list(operators), 0), finding)
        self.assertEqual(advice["without_fault"], dict.fromkeys(FATES, 0))


class Faults(Disturbed):
    def test_a_sequence_depends_on_order_until_it_has_a_watermark(self) -> None:
        late, reordered = (self.chaos(fault, PAIR, PAIRS, "--delay", "300ms") for fault in ("late", "reordered"))
        # Every event is hit in some round; a B that is late in the same round may still come behind its A.
        self.assertEqual(keys_of(reordered["lost"]), [1, 2, 3, 4, 5])
        self.assertTrue(late["lost"] and not late["gained"])
        for finding in (late, reordered):
            self.assert_cured(finding, ".watermark(out_of_order: 300ms)")

    def test_a_delay_below_the_gaps_changes_nothing(self) -> None:
        for fault in ("late", "reordered", "clocks"):
            finding = self.chaos(fault, PAIR, PAIRS, "--delay", "50ms")
            self.assertEqual([finding[each] for each in (*FATES, "advice")], [[], [], [], None])

    def test_a_watermark_that_is_too_short_is_made_longer(self) -> None:
        for call in ("out_of_order: 10ms", "", "late_to: Late"):
            rules = PAIR.replace(".within", f".watermark({call}) .within")
            events = PAIRS.replace("@10100ms", "@10050ms A {k: 0}\n@10060ms B {k: 0}\n@10100ms")
            self.assert_cured(self.chaos("late", rules, events, "--delay", "300ms"), ".watermark(out_of_order: 300ms)")

    def test_no_watermark_orders_events_of_one_time(self) -> None:
        finding = self.chaos("reordered", PAIR, "@1s A {k: 1}\n@1s B {k: 1}\n")
        self.assertEqual((keys_of(finding["lost"]), finding["advice"], [each["remaining"] for each in finding["tried"]]), ([1], None, [1]))

    def test_doubled_events(self) -> None:
        finding = self.chaos("doubled", "stream Sum = A .window(1h) .aggregate(k: count()) .emit(k: k)\n", PAIRS, "--share", "1", "--delay", "1s")
        self.assertEqual(finding["changed"][0]["values"], [{"name": "k", "old": 5, "new": 10}])
        self.assert_cured(finding, ".distinct(per: timestamp, within: 1s)")
        finding = self.chaos("doubled", PAIR, PAIRS, "--delay", "1s")
        self.assertEqual(keys_of(finding["gained"]), [1, 2, 3, 4, 5])
        self.assert_cured(finding, *(f"stream {name}Once = {name} .distinct(per: timestamp, within: 1s)" for name in "AB"))

    def test_doubled_events_in_trends(self) -> None:
        rules = "stream Ways = A as a -> all A as more .window(1h) .trend_aggregate(k: count_trends()) .emit(k: k)\n"
        self.assert_cured(self.chaos("doubled", rules, PAIRS, "--delay", "1s"), "stream AOnce = A .distinct(per: timestamp, within: 1s)")

    def test_a_lost_event_raises_a_false_alarm_and_has_no_remedy(self) -> None:
        finding = self.chaos("lost", "stream Alone = A as a -> NOT B .partition_by(k) .within(1s) .emit(k: k)\n", PAIRS + "@99s C {}\n", "--rounds", "100")
        self.assertEqual((keys_of(finding["gained"]), finding["lost"], finding["advice"]), ([1, 2, 3, 4, 5], [], None))

    def test_clocks_that_differ(self) -> None:
        # A clock for each k moves both events of a pair alike; one for each type parts them.
        self.assertEqual(self.chaos("clocks", PAIR, PAIRS, "--delay", "2s", "--clock-per", "k")["lost"], [])
        finding = self.chaos("clocks", PAIR, PAIRS, "--delay", "2s", "--rounds", "1")
        self.assertEqual(keys_of(finding["lost"]), [1, 2, 3, 4, 5])
        self.assert_cured(finding, ".within(3s)")

    def test_a_restart_loses_open_matches_unless_there_is_a_checkpoint(self) -> None:
        finding = self.chaos("restart", PAIR, PAIRS)
        self.assertEqual(keys_of(finding["lost"]), [1, 2, 3, 4, 5])
        self.assert_cured(finding)
        self.assertEqual([self.chaos("restart", "stream All = A .emit(k: k)\n", PAIRS)[each] for each in FATES], [[], [], []])


class AgainstRuns(Disturbed):
    RULES = ("stream Pair = A as a -> B as b .partition_by(k) .within(3s) .emit(k: k, sum: a.v + b.v)\n"
             "stream Top = A .partition_by(k) .window(5s, align: true) .aggregate(top: max(v), n: count()) .emit(k: k, top: top, n: n)\n"
             "stream Large = B .where(v > 900) .emit(v: v)\n")

    def outputs(self, program: str, events: str) -> collections.Counter[str]:
        return collections.Counter(json.dumps(json.loads(line), sort_keys=True) for line in self.run_program("run", program, events).stdout.splitlines())

    def test_findings_and_advice_hold_for_plain_runs(self) -> None:
        def lines(alerts: list[Row]) -> collections.Counter[str]:
            return collections.Counter(json.dumps({"event_type": each["event_type"], "timestamp": each["timestamp"]} | each["fields"], sort_keys=True) for each in alerts)

        for seed, fault in enumerate(("late", "reordered", "doubled", "lost")):
            with self.subTest(fault):
                chance = random.Random(seed)
                events = "".join(f"@{i * 400}ms {chance.choice('AB')} {{k: {chance.randrange(3)}, v: {chance.randrange(1000)}}}\n" for i in range(1500))
                finding = self.chaos(fault, self.RULES, events, "--rounds", "1", "--seed", str(seed), "--save", "saved")
                calm, disturbed = self.outputs("rules.vpl", "events.evt"), self.outputs("rules.vpl", f"saved/{fault}.jsonl")
                self.assertNotEqual(calm, disturbed)
                self.assertEqual(lines(finding["gained"] + finding["changed"]), disturbed - calm)
                self.assertEqual(lines(finding["lost"] + [each["before"] for each in finding["changed"]]), calm - disturbed)
                if fault != "lost":
                    self.assertEqual(finding["advice"]["remaining"], 0)
                    self.assertEqual(self.outputs(f"saved/{fault}.vpl", f"saved/{fault}.jsonl"), self.outputs(f"saved/{fault}.vpl", "events.evt"))


class Aim(Disturbed):
    """Few alerts among many events, and too few rounds to hit all events."""
    SEEDS = ("0", "1", "2", "3")

    @staticmethod
    def events(special: dict[int, str], count: int = 1200) -> str:
        return "".join(f"@{i}s {special.get(i, f'A {{k: {i % 7}, v: 0}}')}\n" for i in range(count))

    def assert_found(self, fault: str, rules: str, events: str, targets: int | None, *options: str) -> None:
        for seed in self.SEEDS:
            with self.subTest(fault, rules=rules, seed=seed):
                finding = self.chaos(fault, rules, events, "--rounds", "2", "--seed", seed, *options)
                self.assertTrue(any(finding[each] for each in FATES), finding)
                coverage = finding["coverage"]
                self.assertEqual(coverage["targets_tried"], coverage["targets"])
                if targets is not None:
                    self.assertEqual(coverage["targets"], targets)

    def test_every_fault_hits_the_events_of_a_match(self) -> None:
        rules = "stream Pair = A where v == 1 as a -> A where v == 2 .within(2s) .emit(k: a.k)\n"
        events = self.events({700: "A {k: 1, v: 1}", 701: "A {k: 1, v: 2}"})
        for fault in ("late", "reordered", "doubled", "lost", "clocks", "restart"):
            self.assert_found(fault, rules, events, 2)

    def test_the_event_of_a_filter(self) -> None:
        self.assert_found("doubled", "stream High = A .where(v > 0) .emit(k: k)\n", self.events({700: "A {k: 1, v: 1}"}), 1)

    def test_the_events_of_a_window(self) -> None:
        # The window from 700s to 714s has two events of each key, and only that of key 1 is an alert.
        rules = "stream Sum = A .partition_by(k) .window(14s, align: true) .aggregate(v: sum(v), n: count()) .where(v > 0) .emit(k: k, n: n)\n"
        for fault in ("lost", "restart"):
            self.assert_found(fault, rules, self.events({701: "A {k: 1, v: 1}"}), 2)

    def test_state_that_no_match_records(self) -> None:
        events = self.events({700: "A {k: 1, v: 1}", 705: "A {k: 1, v: 1}"})
        self.assert_found("restart", "stream Alone = A where v == 1 as a -> NOT B .within(3s) .emit(k: a.k)\n", events, 4)
        self.assert_found("restart", "stream Once = A .where(v == 1) .throttle(1m) .emit(k: k)\n", events, 2)
        self.assert_found("lost", "stream Rise = A .where(v == 1) .where(prev(v) == 1) .emit(k: k)\n", events, 2)
        chain = "stream Twice = A .where(v == 1) .window(2) .aggregate(n: count())\nstream Next = Twice -> B .within(9s) .emit(n: 1)\n"
        self.assert_found("lost", chain, self.events({700: "A {k: 1, v: 1}", 705: "A {k: 1, v: 1}", 707: "B {}"}), 3)

    def test_a_frequent_alert_does_not_crowd_out_the_restarts_of_a_rare_one(self) -> None:
        rules = ("stream Often = A .distinct(timestamp) .emit(k: k)\n"
                 "stream Pair = A where v == 1 as a -> A where v == 2 .within(2s) .emit(k: a.k)\n")
        finding = self.chaos("restart", rules, self.events({700: "A {k: 1, v: 1}", 701: "A {k: 1, v: 2}"}), "--rounds", "2")
        self.assertEqual([each["event_type"] for each in finding["lost"]], ["Pair"])

    def test_the_clocks_of_a_match_are_set_apart(self) -> None:
        rules = "stream Pair = A where v == 1 as a -> A where v == 2 .within(3s) .emit(k: a.k)\n"
        self.assert_found("clocks", rules, self.events({700: "A {k: 0, v: 1}", 702: "A {k: 2, v: 2}"}), 2, "--clock-per", "k")

    def test_a_sample_is_never_an_all_clear(self) -> None:
        files = [self.path("rules.vpl", "stream High = A .where(v > 0) .emit(k: k)\n"), self.path("events.evt", self.events({70: "A {k: 1, v: 1}"}, 300))]
        for options, complete in ((["late", "--rounds", "2"], False), (["late"], True), (["reordered"], True), (["restart"], False),
                                  (["clocks", "--clock-per", "k", "--rounds", "4"], False), (["clocks", "--clock-per", "k", "--rounds", "6"], True)):
            with self.subTest(options):
                done = self.run_program("chaos", *files, "--fail", "--fault", *options)
                self.assertEqual(["no alerts affected\n" in done.stdout, "in this sample" not in done.stdout, "only a sample" not in done.stderr], [complete] * 3)
                coverage = json.loads(self.run_program("chaos", *files, "--format", "json", "--fault", *options).stdout)["faults"][0]["coverage"]
                self.assertEqual(coverage["complete"], complete)
                self.assertIn(f"coverage: {coverage['events_tried']} of {299 if options == ['restart'] else 300} ", done.stdout)

    def test_the_coverage_counts_the_events_that_were_hit(self) -> None:
        finding = self.chaos("lost", "stream All = A .emit(k: k)\n", self.events({}, 300), "--rounds", "3")
        self.assertEqual([finding["coverage"][each] for each in ("events", "events_tried", "targets_tried", "rounds_needed")], [300, *[len(finding["lost"])] * 2, 10])
        self.assertLess(len(finding["lost"]), 150)

    def test_by_default_a_large_input_gets_the_rounds_that_its_alerts_need(self) -> None:
        # 12,600 events alone would get 7 rounds of 10%.
        files = [self.path("rules.vpl", "stream Count = A .window(1d) .aggregate(n: count()) .emit(n: n)\n"), self.path("events.evt", self.events({}, 12_600))]
        report = json.loads(self.run_program("chaos", *files, "--fault", "lost", "--format", "json").stdout)
        self.assertEqual((report["rounds"], report["faults"][0]["coverage"]["targets_tried"]), (10, 12_600))


class Command(Disturbed):
    def test_the_seed_alone_decides(self) -> None:
        events = "".join(f"@{k}s A {{k: {k}}}\n" for k in range(200))
        first, again, other = (self.chaos("lost", "stream All = A .emit(k: k)\n", events, "--rounds", "1", "--seed", seed) for seed in "112")
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_exit_codes_and_wrong_usage(self) -> None:
        files = [self.path("rules.vpl", PAIR), self.path("events.evt", PAIRS)]
        self.assertIn("`.watermark(out_of_order: 300ms)` in Pair", self.run_program("chaos", *files, "--delay", "300ms").stdout)
        self.run_program("chaos", *files, "--fail", code=3)
        self.run_program("chaos", *files, "--fail", "--fault", "late", "--delay", "50ms")
        for wrong in (["--fraction", "0"], ["--fraction", "2"], ["--delay", "0"], ["--fault", "fire"]):
            self.assertIn(wrong[0], self.run_program("chaos", *files, *wrong, code=2).stderr)
        self.assertIn("no events specified", self.run_program("chaos", files[0], code=2).stderr)
        self.assertIn("`host`", self.run_program("chaos", *files, "--clock-per", "host", code=1).stderr)
        self.assertEqual(sorted(each.name for each in pathlib.Path(self.folder.name).iterdir()), ["events.evt", "rules.vpl"])


if __name__ == "__main__":
    main()
