"""`varpulis compare` and `plan` with events: worked out by hand, and against two runs of `varpulis run`.

usage: compare_test.py PROGRAM"""
import collections
import json
import pathlib
import random
import subprocess
import xml.etree.ElementTree
from typing import Any

from program import Program, Row, main

HOT = "stream Hot = Reading .where(celsius > 90) .emit(machine: machine, celsius: celsius)\n"
READINGS = "".join(f'@{i}s Reading {{machine: "{machine}", celsius: {celsius}}}\n'
                   for i, (machine, celsius) in enumerate([("press", 95), ("pump", 88), ("oven", 99), ("pump", 20)]))
PAID = "stream Paid = Order as o -> Payment where id == o.id and sum > 10 as p .within(1m) .emit(id: o.id)\n"
ORDERS = "@0s Order {id: 1}\n@5s Order {id: 2}\n@10s Payment {id: 1, sum: 8}\n@50s Payment {id: 2, sum: 30}\n"
FATES = ("gained", "lost", "changed")


def changes_of(alert: Row) -> list[tuple[str, str]]:
    return [(each["old"], each["new"]) for each in alert["cause"]["changes"]]


def positions_of(alert: Row) -> list[int]:
    return [each["position"] for each in alert["timeline"]]


class Compared(Program):
    def files(self, old: str, new: str, events: str) -> list[str]:
        for name, content in (("old.vpl", old), ("new.vpl", new), ("events.evt", events)):
            self.path(name, content)
        return ["old.vpl", "new.vpl", "events.evt"]

    def compare(self, old: str, new: str, events: str, *options: str) -> Any:
        done = self.run_program("compare", *self.files(old, new, events), "--format", "json", "--fail-on", "never", *options)
        return json.loads(done.stdout)

    def only(self, fate: str, found: Any) -> Any:
        self.assertEqual({each: len(found[each]) for each in found}, {each: int(each == fate) for each in FATES}, found)
        return found[fate][0]


class Alerts(Compared):
    def test_a_lower_limit_gains_and_a_higher_one_loses(self) -> None:
        gained = self.only("gained", self.compare(HOT, HOT.replace("90", "85"), READINGS))
        self.assertEqual((gained["event_type"], gained["timestamp"], gained["fields"]), ("Hot", "1970-01-01T00:00:01Z", {"machine": "pump", "celsius": 88}))
        self.assertEqual(changes_of(gained), [(".where(celsius > 90)", ".where(celsius > 85)")])
        self.assertEqual(gained["cause"]["conditions"], [{"condition": "celsius > 90", "found": "88 is 2 below 90"}])
        self.assertEqual(positions_of(gained), [1])
        lost = self.only("lost", self.compare(HOT, HOT.replace("90", "96"), READINGS))
        self.assertEqual(lost["cause"]["conditions"], [{"condition": "celsius > 96", "found": "95 is 1 below 96"}])

    def test_other_values_for_the_same_event_are_a_change(self) -> None:
        new = HOT.replace("celsius: celsius", "celsius: min(celsius, 96)")
        changed = self.only("changed", self.compare(HOT, new, READINGS))
        self.assertEqual((changed["before"]["fields"]["celsius"], changed["values"]), (99, [{"name": "celsius", "old": 99, "new": 96}]))
        self.assertEqual(self.compare(HOT, new, READINGS, "--ignore", "unit,celsius"), {each: [] for each in FATES})

    def test_layout_comments_and_the_order_of_fields_are_no_change(self) -> None:
        new = "# hot\nstream Hot = Reading\n    .where((celsius > 90))  # as ever\n    .emit(celsius: celsius, machine: machine)\n"
        done = self.run_program("compare", *self.files(HOT, new, READINGS))
        self.assertIn("0 gained, 0 lost, 0 changed, 2 unchanged", done.stdout)
        self.assertNotIn(".where", done.stdout)

    def test_events_of_one_time_are_not_taken_for_each_other(self) -> None:
        found = self.compare(HOT, HOT.replace(">", "<"), '@0s Reading {machine: "a", celsius: 95}\n@0s Reading {machine: "b", celsius: 5}\n')
        self.assertEqual([len(found[each]) for each in FATES], [1, 1, 0])

    def test_a_message_and_the_output_of_its_row_are_one_alert(self) -> None:
        old = HOT.replace(".emit", '.alert(message: "{machine} is hot") .emit')
        self.assertEqual(self.only("gained", self.compare(old, old.replace("90", "85"), READINGS))["message"], "pump is hot")
        found = self.compare(old, old.replace("is hot", "burns"), READINGS)
        self.assertEqual(found["changed"][0]["values"], [{"name": "message", "old": "press is hot", "new": "press burns"}])

    def test_windows_are_told_apart_by_their_keys(self) -> None:
        old = "stream Many = T .partition_by(k) .window(10s, align: true) .aggregate(n: count()) .where(n >= 3) .emit(k: k, n: n)\n"
        events = "".join(f'@{second}s T {{k: "{key}"}}\n' for second, key in [(1, "a"), (2, "b"), (3, "a"), (4, "a"), (4, "b"), (11, "b")])
        found = self.compare(old, old.replace(">= 3", "== 2"), events)
        self.assertEqual([[each["fields"]["k"] for each in found[fate]] for fate in FATES], [["b"], ["a"], []])
        self.assertEqual((positions_of(found["gained"][0]), positions_of(found["lost"][0])), ([1, 4], [0, 2, 3]))
        self.assertEqual(found["gained"][0]["cause"]["conditions"], [{"condition": "n >= 3", "found": "2 is 1 below 3"}])
        self.assertEqual(self.only("changed", self.compare(old, old.replace("n: n", "n: n + 1"), events))["fields"], {"k": "a", "n": 4})

    def test_the_timeline_of_a_window_has_the_events_that_it_counted(self) -> None:
        events = "".join(f"@{second}s T {{k: {second % 2}}}\n" for second in (0, 1, 2, 4, 5, 9, 10, 12, 20, 21, 30))
        for window in ("5s", "5s, align: true", "4s, sliding: 1s", "4s, sliding: 2s, align: true", "session: 3s", "3", "3, sliding: 1"):
            for form in ("{}", ".partition_by(k) {}", "{} .partition_by(k)", "{} .where(k == 0)", ".watermark(out_of_order: 1s) .partition_by(k) {}"):
                operators = form.format(f".window({window})")
                with self.subTest(operators):
                    new = f"stream W = T {operators} .aggregate(n: count()) .emit({'k: k, ' if '(k)' in form else ''}n: n)\n"
                    gained = self.compare("stream Other = T .where(false) .emit()\n", new, events)["gained"]
                    self.assertTrue(gained)
                    self.assertEqual([len(each["timeline"]) for each in gained], [each["fields"]["n"] for each in gained])


class Effects(Compared):
    SINKS = 'connector Cold = file(path: "cold.jsonl")\nconnector Warm = file(path: "warm.jsonl")\nconnector Bus = mqtt(host: "localhost", password: "old-secret")\n'
    ALERT = '.alert(message: "{machine} is hot")'
    PRESS, OVEN = {"machine": "press", "celsius": 95}, {"machine": "oven", "celsius": 99}

    def hot(self, before: str = "", after: str = "") -> str:
        """Two of the readings reach the operators before and after `.emit`."""
        return self.SINKS + HOT.replace(".emit", f"{before} .emit").rstrip() + f" {after}\n"

    def counts(self, old: str, new: str, *options: str) -> list[int]:
        found = self.compare(old, new, READINGS, *options)
        self.run_program("compare", "old.vpl", "new.vpl", "events.evt", "--fail-on", "lost", *options, code=3 if found["lost"] else 0)
        return [len(found[fate]) for fate in FATES]

    def test_a_deleted_alert_is_lost_and_a_new_one_is_gained(self) -> None:
        for old in (self.hot(self.ALERT), self.hot(after=self.ALERT)):
            self.assertEqual(self.counts(self.hot(), old), [2, 0, 0])
            self.assertEqual(self.counts(old, self.hot()), [0, 2, 0])
            self.assertEqual(self.counts(old, self.hot(), "--ignore", "message,severity"), [0, 2, 0])
            lost = self.compare(old, self.hot(), READINGS)["lost"][0]
            self.assertEqual((lost["message"], lost["severity"], lost["partial"], "fields" in lost), ("press is hot", "medium", True, False))
            self.assertEqual((changes_of(lost), positions_of(lost)), ([(self.ALERT, "")], [0]))

    def test_a_deleted_output_is_lost_although_its_alert_remains(self) -> None:
        new = f"stream Hot = Reading .where(celsius > 90) {self.ALERT}\n"
        self.assertEqual([each.get("fields") for each in self.compare(self.hot(self.ALERT), new, READINGS)["lost"]], [self.PRESS, self.OVEN])

    def test_of_two_alerts_the_deleted_one_is_lost(self) -> None:
        second = ' .alert(message: "second")'
        found = self.compare(self.hot(self.ALERT + second), self.hot(second), READINGS)
        self.assertEqual([[each["message"] for each in found[fate]] for fate in FATES], [[], ["press is hot", "oven is hot"], []])

    def test_the_order_of_alert_emit_and_sinks_is_no_difference(self) -> None:
        self.assertEqual(self.counts(self.hot(self.ALERT, ".to(Cold) .to(Warm)"), self.hot(after=f".to(Warm) {self.ALERT} .to(Cold)")), [0, 0, 0])

    def test_another_message_or_severity_is_one_change(self) -> None:
        old = self.hot('.alert(to: Cold, message: "hot", severity: "low")')
        for new, name, values in ((old.replace('"hot"', '"burns"'), "message", ("hot", "burns")), (old.replace("low", "high"), "severity", ("low", "high"))):
            self.assertEqual(self.counts(old, new), [0, 0, 2])
            changed = self.compare(old, new, READINGS)["changed"][0]
            self.assertEqual((changed["fields"], changed["values"]), (self.PRESS, [{"name": name, "old": values[0], "new": values[1]}]))
            self.assertEqual(self.counts(old, new, "--ignore", name), [0, 0, 0])

    def test_the_receiver_of_an_alert(self) -> None:
        hook = 'webhook: "https://desk.example/first-hook", '
        old = self.hot(f'.alert({hook}message: "hot")')
        for receiver, counts in (("", [0, 2, 0]), ("to: Cold, ", [2, 2, 0]), (hook.replace("first", "second"), [2, 2, 0]), (hook + "to: Cold, ", [2, 0, 0])):
            with self.subTest(receiver):
                self.assertEqual(self.counts(old, old.replace(hook, receiver)), counts)
        self.assertEqual(self.compare(old, old.replace(hook, ""), READINGS)["lost"][0]["sinks"],
                         [{"connector": "desk.example", "event_type": "alert", "fields": {"text": "hot", "stream": "Hot", "severity": "medium"}}])

    def test_rows_that_a_sink_no_longer_receives_are_lost(self) -> None:
        old = self.hot(after=".to(Cold)")
        self.assertEqual(self.counts(old, self.hot()), [0, 2, 0])
        self.assertEqual(self.counts(self.hot(after=".to(Cold) .to(Cold)"), old), [0, 2, 0])
        lost = self.only("lost", self.compare(old, self.hot(after=".where(celsius > 96) .to(Cold)"), READINGS))
        self.assertEqual(lost["sinks"], [{"connector": "Cold", "event_type": "Hot", "fields": self.PRESS}])
        self.assertEqual(lost["cause"]["conditions"], [{"condition": "celsius > 96", "found": "95 is 1 below 96"}])

    def test_a_row_with_all_its_effects_is_one_alert(self) -> None:
        for stream in (f"{self.ALERT} .emit(m: machine) .to(Cold) .to(Warm)", ".to(Cold) .to(Warm)", ".emit as Page (m: machine) .to(Cold) .to(Warm)"):
            with self.subTest(stream):
                old = f"{self.SINKS}stream Hot = Reading .where(celsius > 90) {stream}\n"
                lost = self.only("lost", self.compare(old, old.replace("90", "96"), READINGS))
                self.assertEqual(([each["connector"] for each in lost["sinks"]], "fields" in lost, "partial" in lost), (["Cold", "Warm"], True, False))

    def test_a_redirection_is_lost_and_gained(self) -> None:
        old = self.hot(after='.to(Cold) .to(Bus, topic: "press")')
        for was, now, counts in ((".to(Cold)", ".to(Warm)", [2, 2, 0]), ("cold.jsonl", "other.jsonl", [2, 2, 0]), ("localhost", "elsewhere", [2, 2, 0]),
                                 ('"press"', '"other"', [2, 2, 0]), ('"press"', "machine", [1, 1, 0]),
                                 ("old-secret", "new-secret", [0, 0, 0]), ('"press"', '"press", qos: 0', [0, 0, 0]),
                                 ('"cold.jsonl"', '"cold.jsonl", format: "csv"', [0, 0, 2])):
            with self.subTest(now):
                self.assertEqual(self.counts(old, old.replace(was, now)), counts)
        found = self.compare(old, old.replace('"press"', "machine"), READINGS)
        self.assertEqual([found[fate][0]["sinks"] for fate in ("lost", "gained")],
                         [[{"connector": "Bus", "topic": topic, "event_type": "Hot", "fields": self.OVEN}] for topic in ("press", "oven")])

    def test_other_values_for_a_sink_are_a_change(self) -> None:
        old = self.hot(after=".select(c: celsius) .to(Cold)")
        self.assertEqual(self.compare(old, old.replace("c: celsius", "c: celsius + 1"), READINGS)["changed"][0]["values"], [{"name": "Cold.c", "old": 95, "new": 96}])

    def test_a_sink_that_another_stream_feeds_loses_nothing(self) -> None:
        self.assertEqual(self.compare(self.hot(after=".to(Cold)"), self.hot() + "stream Out = Hot .to(Cold)\n", READINGS)["lost"], [])

    def test_sinks_of_matches_and_windows(self) -> None:
        for stream in (PAID.rstrip(), "stream Two = Order .window(2) .aggregate(n: count()) .emit(n: n)"):
            lost = self.only("lost", self.compare(f"{self.SINKS}{stream} .to(Cold)", self.SINKS + stream, ORDERS))
            self.assertEqual((len(lost["timeline"]), "text" in lost["cause"]), (2, False))

    def test_each_lost_effect_names_its_own_change(self) -> None:
        found = self.compare(self.hot(self.ALERT, ".to(Cold)"), self.hot(self.ALERT.replace("is hot", "burns")), READINGS)
        self.assertEqual(changes_of(found["lost"][0]), [(".to(Cold)", "")])
        self.assertEqual([old for old, _ in changes_of(found["changed"][0])], [self.ALERT])

    def test_text_and_page_name_what_is_lost(self) -> None:
        files = self.files(self.hot(self.ALERT, '.to(Bus, topic: "hot")'), self.hot(), READINGS)
        text = self.run_program("compare", *files, "--html", "page.html", code=3).stdout
        page = "".join(xml.etree.ElementTree.parse(self.path("page.html")).getroot().itertext())
        for shown in (text, page):
            self.assertIn('press is hot  → Bus (topic "hot")', shown)
            self.assertIn('lost only the alert and the delivery to Bus (topic "hot")', shown)
        self.assertIn("0 gained, 2 lost, 0 changed, 2 unchanged", text)

    def test_a_changed_profile_is_reported_as_not_compared(self) -> None:
        old = self.hot(after='.to(Bus, topic: "hot")').replace('password: "old-secret"', 'profile: "east"')
        self.assertIn("addresses in profiles were not compared", self.run_program("compare", *self.files(old, old.replace("east", "west"), READINGS)).stderr)

    def test_sink_rows_differ_as_the_files_of_two_runs_do(self) -> None:
        def written(program: str) -> collections.Counter[str]:
            for name in ("cold.jsonl", "warm.jsonl"):
                pathlib.Path(self.path(name)).unlink(missing_ok=True)
            self.run_program("run", program, "events.evt")
            return collections.Counter(json.dumps([name, json.loads(line)], sort_keys=True) for name in ("Cold", "Warm")
                                       for line in pathlib.Path(self.path(f"{name.lower()}.jsonl")).read_text().splitlines())

        def sent(alerts: list[Row]) -> collections.Counter[str]:
            return collections.Counter(json.dumps([sink["connector"], {"event_type": sink["event_type"], "timestamp": each["timestamp"]} | sink["fields"]], sort_keys=True)
                                       for each in alerts for sink in each.get("sinks", []))

        for seed in range(3):
            with self.subTest(seed=seed):
                chance = random.Random(seed)
                ends = ("", ".to(Cold)", ".to(Warm) .to(Cold)", '.alert(to: Warm, message: "m")', ".limit(20) .to(Warm)")
                old, new = (self.SINKS + "stream Each = B .emit(v: v) .to(Cold) .to(Warm)\n" + "".join(
                    f"stream S{i} = {form.format(chance.randint(3, 4), 5, chance.randint(0, 1))} {chance.choice(ends)}\n"
                    for i, form in enumerate(AgainstTwoRuns.FORMS)) for _ in range(2))
                events = "".join(f"@{i // 2}s {chance.choice('AB')} {{k: {chance.randrange(3)}, v: {chance.randrange(10)}}}\n" for i in range(400))
                found = self.compare(old, new, events)
                before, after = written("old.vpl"), written("new.vpl")
                added, removed = sent(found["gained"] + found["changed"]), sent(found["lost"] + [each["before"] for each in found["changed"]])
                self.assertNotEqual(before, after)
                self.assertEqual((added - removed, removed - added), (after - before, before - after))


class Causes(Compared):
    def test_a_step_that_does_not_take_its_event(self) -> None:
        gained = self.only("gained", self.compare(PAID, PAID.replace("> 10", "> 5"), ORDERS))
        self.assertEqual([(each["step"], each["position"]) for each in gained["timeline"]], [("o", 0), ("p", 2)])
        self.assertEqual(gained["cause"]["conditions"], [{"condition": "sum > 10", "found": "8 is 2 below 10"}])

    def test_what_ends_a_run_or_stops_its_match(self) -> None:
        for new, words in ((PAID.replace("1m", "30s"), "within 30s: 45s after the first event, 15s too late"),
                           (PAID.replace(".emit", ".not(Payment where sum < 9) .emit"), "canceled by the forbidden Payment at"),
                           (PAID.replace(".emit", ".where(p.sum > 40) .emit"), "30 is 10 below 40"),
                           (PAID.replace("Order as", "Order where id < 2 as"), "2 is equal to 2"),
                           ("stream Small = Order .where(id < 2)\n" + PAID.replace("Order as", "Small as"), "in Small")):
            with self.subTest(new):
                self.assertIn(words, self.only("lost", self.compare(PAID, new, ORDERS))["cause"]["text"])

    def test_a_condition_on_the_event_before(self) -> None:
        old = "stream Jump = Reading .where(celsius - prev(celsius) > 20) .emit(from: prev(celsius))\n"
        self.assertIn("prev(celsius) > 20", self.only("gained", self.compare(old, old.replace("20", "10"), READINGS))["cause"]["text"])

    def test_a_run_that_slides(self) -> None:
        old = "stream Three = T{3} as t .within(1m) .stnm() .emit(first: first(t).v)\n"
        found = self.compare(old, old.replace("1m", "10s"), "".join(f"@{second}s T {{v: {second}}}\n" for second in (0, 9, 12, 15)))
        self.assertIn("12s after the first event, 2s too late", found["lost"][0]["cause"]["text"])
        self.assertIn("event 1 did not start a partial match", found["gained"][0]["cause"]["text"])

    def test_of_several_changes_each_alert_names_its_own(self) -> None:
        found = self.compare(PAID, PAID.replace("> 10", "> 5").replace("1m", "30s"), ORDERS)
        self.assertEqual([new for _, new in changes_of(found["gained"][0])], ["-> Payment where id == o.id and sum > 5 as p"])
        self.assertEqual(changes_of(found["lost"][0]), [(".within(1m)", ".within(30s)")])
        self.assertTrue(found["gained"][0]["cause"]["proved"] and found["lost"][0]["cause"]["proved"])

    def test_changes_that_only_work_together_and_those_of_which_either_is_enough(self) -> None:
        old = "const limit = 90\nconst unused = 1\nstream Hot = Reading .where(celsius > limit) .where(machine != \"pump\") .emit(c: celsius)\n"
        new = old.replace("90", "80").replace("pump", "fan").replace("= 1", "= 2")
        both = [("const limit = 90", "const limit = 80"), ('.where(machine != "pump")', '.where(machine != "fan")')]
        self.assertEqual(changes_of(self.only("gained", self.compare(old, new, READINGS))), both)
        self.assertEqual(changes_of(self.only("lost", self.compare(new, old, READINGS))), [(b, a) for a, b in both])

    def test_a_change_that_names_a_new_constant(self) -> None:
        new = "const limit = 96\n" + HOT.replace("90", "limit").replace("machine: machine", "name: machine")
        found = self.compare(HOT, new, READINGS)
        self.assertEqual(changes_of(found["lost"][0]), [(".where(celsius > 90)", ".where(celsius > limit)")])
        self.assertEqual([new[:11] for _, new in changes_of(found["changed"][0])], [".emit(name:"])

    def test_a_stream_that_is_gone(self) -> None:
        cold = "stream Cold = Reading .where(celsius < 30) .emit()"
        self.assertEqual(changes_of(self.only("lost", self.compare(f"{HOT}{cold}\n", HOT, READINGS))), [(cold, "")])


class AgainstTwoRuns(Compared):
    FORMS = ("A .where(v > {0}) .throttle({1}s, per: k) .emit(k: k, v: v + {2})",
             "A .where(v > {2}) .partition_by(k) .window({1}s) .aggregate(top: max(v)) .where(top > {0}) .emit(k: k, top: top)",
             "A as a -> B where v > {0} as b .partition_by(k) .within({1}s) .emit(k: k, sum: a.v + b.v + {2})",
             "A where v > {2} as a -> all A as more -> B where v > {0} .within({1}s) .emit(n: count(more))",
             "A where v > {0} as a -> NOT B .partition_by(k) .within({1}s) .emit(k: k, more: {2})",
             "join(A, B) .on(A.k == B.k) .window({1}s) .where(A.v > {0}) .emit(v: B.v + {2})")

    def outputs(self, program: str) -> collections.Counter[str]:
        lines = self.run_program("run", program, "events.evt").stdout.splitlines()
        return collections.Counter(json.dumps(json.loads(line), sort_keys=True) for line in lines)

    def test_what_differs_is_what_one_run_has_more_than_the_other(self) -> None:
        def lines(alerts: list[Row]) -> collections.Counter[str]:
            return collections.Counter(json.dumps({"event_type": each["event_type"], "timestamp": each["timestamp"]} | each["fields"], sort_keys=True) for each in alerts)

        for seed in range(4):
            with self.subTest(seed=seed):
                chance = random.Random(seed)
                old, new = ("".join(f"stream S{i} = {form.format(chance.randint(2, 6), chance.randint(3, 9), chance.randint(0, 1))}\n"
                                    for i, form in enumerate(self.FORMS)) for _ in range(2))
                events = "".join(f"@{i // 2}s {chance.choice('AB')} {{k: {chance.randrange(3)}, v: {chance.randrange(10)}}}\n" for i in range(1200))
                found = self.compare(old, new, events)
                before, after = self.outputs("old.vpl"), self.outputs("new.vpl")
                self.assertTrue(before - after and after - before)
                self.assertEqual(lines(found["gained"] + found["changed"]), after - before)
                self.assertEqual(lines(found["lost"] + [each["before"] for each in found["changed"]]), before - after)
                self.assertTrue(all(each["cause"]["changes"] and each["timeline"] for fate in FATES for each in found[fate]))


class Commands(Compared):
    def test_exit_codes(self) -> None:
        files = self.files(HOT, HOT.replace("90", "85"), READINGS)
        for options, code in (([], 3), (["--fail-on", "lost"], 0), (["--fail-on", "lost", "--fail-on", "gained"], 3), (["--fail-on", "never"], 0)):
            self.run_program("compare", *files, *options, code=code)
        self.run_program("compare", "old.vpl", "old.vpl", "events.evt")
        self.assertIn("no events specified", self.run_program("compare", "old.vpl", "new.vpl", code=2).stderr)
        self.assertIn("missing.evt", self.run_program("compare", "old.vpl", "new.vpl", "missing.evt", code=1).stderr)
        self.assertIn("new.vpl:1", self.run_program("compare", *self.files(HOT, "stream S = T .limit(-1)\n", READINGS), code=1).stderr)

    def test_standard_input_and_bad_records(self) -> None:
        self.files(HOT, HOT.replace("90", "85"), "")
        done = subprocess.run([self.program, "compare", "old.vpl", "new.vpl", "-"], input=READINGS + "@9s Reading {\n", cwd=self.folder.name,
                              capture_output=True, encoding="utf-8", timeout=60, check=False)
        self.assertIn("88 is 2 below 90", done.stdout)
        self.assertEqual((done.returncode, done.stderr.count("records skipped: 1")), (3, 1), done.stderr)

    def test_what_is_not_listed_is_counted(self) -> None:
        done = self.run_program("compare", *self.files(HOT, HOT.replace("90", "0"), READINGS), "--limit", "1", "--html", "page.html", code=3)
        self.assertEqual((done.stdout.count("\n+ "), "... 1 more" in done.stdout), (1, True))
        self.assertIn("the first 1 of 2", pathlib.Path(self.path("page.html")).read_text())

    def test_alerts_whose_origin_is_forgotten_are_counted(self) -> None:
        # Each event makes a row of its own, and all of them wait for the end of the input.
        held = "stream Each = T .window(1) .aggregate(v: last(v))\nstream Held = Each .window(1d) .where(v < 3) .emit(v: v)\n"
        files = self.files(held, held, "".join(f"@0s T {{v: {v}}}\n" for v in range(110_000)))
        self.assertIn("note: both: alerts buffered for longer than 100,000 other matches and windows: 3;", self.run_program("compare", *files).stderr)

    def test_texts_of_events_stay_texts_and_secrets_stay_out(self) -> None:
        connector = 'connector Plant = mqtt(host: "localhost", password: "{}")\n'
        events = '{"type": "Reading", "machine": "<b>\\u001b[2J</b>", "celsius": 88}\n'
        self.files(connector.format("first-secret") + HOT, connector.format("second-secret") + HOT.replace("90", "85"), "")
        done = self.run_program("compare", "old.vpl", "new.vpl", self.path("events.jsonl", events), "--html", "page.html", code=3)
        page = pathlib.Path(self.path("page.html")).read_text()
        words = "".join(xml.etree.ElementTree.fromstring(page).itertext())
        self.assertTrue("<b>" in words and "88 is 2 below 90" in words)
        for unwanted in ("\x1b", "-secret"):
            self.assertNotIn(unwanted, done.stdout + page)

    def test_plan_shows_it_when_it_has_events(self) -> None:
        files = self.files(HOT, HOT.replace("90", "85"), READINGS)
        alone, compared = self.run_program("plan", *files[:2]).stdout, self.run_program("compare", *files, code=3).stdout
        self.assertEqual(self.run_program("plan", *files).stdout, f"{alone}\n{compared}")
        found = json.loads(self.run_program("plan", *files[:2], "--events", files[2], "--format", "json").stdout)
        self.assertEqual(found.pop("changes"), json.loads(self.run_program("plan", *files[:2], "--format", "json").stdout))
        self.only("gained", found)
        self.run_program("plan", "old.vpl", "new.vpl", "old.vpl", code=2)
        for option in (["--ignore", "celsius"], ["--limit", "3"], ["--order", "time"]):
            self.assertIn(f"{option[0]} requires events", self.run_program("plan", *files[:2], *option, code=2).stderr)


class Recordings(Compared):
    LIVE = ('connector Log = file(path: "live.jsonl")\nstream Seen = Reading.from(Log) .emit(v: v)\n'
            "stream Three = Reading .window(3) .aggregate(sum: sum(v)) .where(sum > 100) .emit(sum: sum)\n")

    def record(self, folder: str, *values: int) -> None:
        with open(self.path("live.jsonl"), "a", encoding="utf-8") as file:
            file.writelines(f'{{"type": "Reading", "v": {value}}}\n' for value in values)
        live = self.start("run", "old.vpl", "--record", folder, "--checkpoint-dir", "state")
        for value in values:
            self.assertIn(f'"v": {value}', live.output.readline())
        live.process.terminate()
        live.end()

    def test_both_versions_begin_with_the_recorded_state(self) -> None:
        self.files(self.LIVE, self.LIVE.replace("100", "5"), "")
        self.record("first", 1, 2)
        self.record("second", 4)
        self.run_program("compare", "first", "new.vpl")
        for files in (["second", "new.vpl"], ["old.vpl", "new.vpl", "second"]):
            gained = self.only("gained", json.loads(self.run_program("compare", *files, "--format", "json", code=3).stdout))
            self.assertEqual((gained["fields"], gained["cause"]["conditions"][0]["condition"]), ({"sum": 7}, "sum > 100"))
        self.assertEqual(json.loads(self.run_program("chaos", "first", "--format", "json").stdout)["alerts"], 2)
        self.assertIn("its own events", self.run_program("compare", "first", "new.vpl", "events.evt", code=2).stderr)


if __name__ == "__main__":
    main()
