"""What would be a silently wrong answer is right, or is reported once: input time options, hidden errors, keys, and numbers in strings."""
import json
import pathlib

from connectors import Run
from program import Program, main
from stored_test import STORED, unpack
from waiting import wait_until


class Reported(Program):
    def run_rules(self, rules, name, events, *options):
        done = self.run_program("run", "-e", rules, "--dead-letter", "none", "--times", "text", *options, self.path(name, events))
        return [json.loads(line) for line in done.stdout.splitlines()], done.stderr

    def warnings(self, rules, *events):
        _, said = self.run_rules(rules, "in.jsonl", "".join(json.dumps({"type": "A", "timestamp": 1767225600 + i} | event) + "\n" for i, event in enumerate(events)))
        return [line for line in said.splitlines() if line.startswith("warning: S")]

    def assert_one_warning(self, warnings, *parts):
        self.assertEqual(len(warnings), 1, warnings)
        for part in parts:
            self.assertIn(part, warnings[0])


class Times(Reported):
    def test_the_zone_applies_to_every_column_in_every_reader(self):
        rules = "stream S = Shift .emit(hours: (timestamp(end) - event_time()) / 1h)"
        csv = "timestamp,end\n2026-07-01 22:00:00,2026-07-02 06:00:00\n2026-07-01 06:00:00,2026-07-01 14:00:00\n"
        other = self.path("more.csv", csv)
        for options in ([], ["--order", "time"], ["--workers", "2"], [other]):
            rows, _ = self.run_rules(rules, "in.csv", csv, "--event-type", "Shift", "--time-zone", "Australia/Perth", *options)
            self.assertEqual({row["hours"] for row in rows}, {8.0}, options)

    def test_each_file_keeps_its_order_of_day_and_month(self):
        self.path("Uk.csv", "timestamp,due\n25/01/2026 10:00,03/02/2026\n")
        self.path("Us.csv", "timestamp,due\n01/26/2026 10:00,03/02/2026\n")
        rules = "stream A = Uk .emit(month: month(due))\nstream B = Us .emit(month: month(due))"
        done = self.run_program("run", "-e", rules, "Uk.csv", "Us.csv")
        self.assertEqual([json.loads(line)["month"] for line in done.stdout.splitlines()], [2, 3])

    def test_a_date_that_two_inputs_read_differently_has_no_value(self):
        self.path("Uk.csv", "timestamp,due\n25/01/2026 10:00,03/02/2026\n")
        self.path("Us.csv", "timestamp,due\n01/26/2026 10:00,03/02/2026\n")
        done = self.run_program("run", "-e", "stream M = merge(Uk, Us) .select(due: due)\nstream S = M .emit(month: month(due))", "Uk.csv", "Us.csv")
        self.assertNotIn("month", done.stdout)
        self.assertIn("parse_time(due, format, zone)", done.stderr)

    def test_the_end_of_the_input_has_the_parser_too(self):
        rows, _ = self.run_rules("stream S = A .window(1d) .aggregate(due: last(due)) .emit(due: timestamp(due))", "A.csv",
                                 "timestamp,due\n2026-07-01 10:00:00,2026-07-01 12:00:00\n", "--time-zone", "+02:00")
        self.assertEqual(rows[0]["due"], "2026-07-01T10:00:00Z")

    def test_a_connector_has_its_own_zone(self):
        self.path("jobs.jsonl", '{"timestamp": "2026-07-01 10:00:00", "end": "2026-07-01 10:30:00"}\n')
        self.path("rules.vpl", 'connector Jobs = file(path: "jobs.jsonl")\nconnector Out = file(path: "out.jsonl")\n'
                               'stream S = Job.from(Jobs, time_zone: "Asia/Kolkata") .emit(minutes: (timestamp(end) - event_time()) / 1m) .to(Out)\n')
        (row,) = self.live_rows(1)
        self.assertEqual((row["timestamp"], row["minutes"]), ("2026-07-01T04:30:00Z", 30.0))

    def test_the_zone_of_a_connector_applies_to_messages_that_name_their_type(self):
        self.path("jobs.jsonl", '{"type": "Task", "timestamp": "2026-07-01 10:00:00", "end": "2026-07-01 10:30:00"}\n')
        self.path("rules.vpl", 'connector Jobs = file(path: "jobs.jsonl", time_zone: "Asia/Kolkata")\nconnector Out = file(path: "out.jsonl")\n'
                               'stream Source = Job.from(Jobs)\nstream S = Task .emit(minutes: (timestamp(end) - event_time()) / 1m) .to(Out)\n')
        self.assertEqual([row["minutes"] for row in self.live_rows(1)], [30.0])

    def live_rows(self, count):
        """Runs rules.vpl until out.jsonl has that many rows."""
        run, out = Run(self, "--state-dir", "state"), pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: (out.exists() and out.read_text().count("\n") >= count) or run.process.poll() is not None, run.said())
        self.assertEqual(run.stop(), 0, run.said())
        return [json.loads(line) for line in out.read_text().splitlines()]

    def test_a_connector_stays_in_the_repeated_hour_after_a_restart(self):
        def lines(*clocks):
            return "".join(json.dumps({"timestamp": f"2026-10-25 {clock}:00"}) + "\n" for clock in clocks)

        self.path("in.jsonl", lines("01:45", "01:15"))
        self.path("rules.vpl", 'connector In = file(path: "in.jsonl")\nconnector Out = file(path: "out.jsonl")\n'
                               'stream S = A.from(In, time_zone: "Europe/London") .emit(n: 1) .to(Out)\n')
        self.live_rows(2)
        with open(self.path("in.jsonl"), "a") as events:
            events.write(lines("01:30"))
        self.assertEqual([row["timestamp"][11:16] for row in self.live_rows(3)], ["00:45", "01:15", "01:30"])

    def test_a_stored_checkpoint_is_in_the_repeated_hour(self):
        (example,) = STORED.glob("*/repeated-hour.tar.gz")
        unpack(example, self.folder.name)
        with open(self.path("in.jsonl"), "a") as events:
            events.write('{"timestamp": "2026-10-25 01:30:00"}\n')
        self.assertEqual([row["timestamp"][11:16] for row in self.live_rows(3)], ["00:45", "01:15", "01:30"])

    def test_fix_times(self):
        rows, said = self.run_rules("stream S = lines .emit(n: 1)", "session.log", "20260105-14:30:00.250 : 35=D\n20260105-14:30:01.000 : 35=8\n")
        self.assertEqual([row["timestamp"] for row in rows], ["2026-01-05T14:30:00.250Z", "2026-01-05T14:30:01Z"])
        self.assertNotIn("warning", said)

    def test_the_hint_names_every_format_that_fits(self):
        _, said = self.run_rules("stream S = lines .emit()", "app.log", "25/11/04 08:00:00 up\n25/11/04 08:00:01 down\n")
        self.assertIn("'%d/%m/%y %H:%M:%S' or '%y/%m/%d %H:%M:%S'", said)

    def local_times(self, day, *clocks):
        events = "".join(json.dumps({"type": "A", "timestamp": f"{day} {clock}:00"}) + "\n" for clock in clocks)
        rows, said = self.run_rules("stream S = A .emit(n: 1)", "in.jsonl", events, "--time-zone", "Europe/London")
        return [row["timestamp"][11:16] for row in rows], said

    def test_repeated_times_are_counted_and_reported_once(self):
        times, said = self.local_times("2026-10-25", "00:30", "01:15", "01:45", "01:15", "01:45", "02:00")
        self.assertEqual(times, ["23:30", "00:15", "00:45", "01:15", "01:45", "02:00"])
        self.assertEqual(said.count("occurs twice"), 1, said)
        self.assertRegex(said, r"(?m)^ .*repeated by a daylight saving change\): 4$")

    def test_an_input_that_is_not_in_order_gets_the_first_occurrence(self):
        times, _ = self.local_times("2026-10-25", "02:30", "01:45", "01:15", "00:30")
        self.assertEqual(times, ["02:30", "00:45", "00:15", "23:30"])

    def test_skipped_times_are_counted_and_reported_once(self):
        times, said = self.local_times("2026-03-29", "00:30", "01:10", "01:20", "02:30")
        self.assertEqual(times, ["00:30", "01:10", "01:20", "01:30"])
        self.assertEqual(said.count("local time 2026-03-29T01:10:00 does not exist"), 1, said)
        self.assertRegex(said, r"(?m)^ .*(exist|skip).*: 2$")

    def test_an_ambiguous_time_in_another_column_is_reported(self):
        _, said = self.run_rules("stream S = A .emit(due: timestamp(due))", "A.csv", "timestamp,due\n2026-10-24 10:00:00,2026-10-25 01:30:00\n",
                                 "--time-zone", "Europe/London")
        self.assertIn("local time `2026-10-25 01:30:00` in `timestamp(due)` occurs twice", said)


class Warnings(Reported):
    def test_an_error_in_a_lambda(self):
        found = self.warnings("stream S = A .where(len(parts.filter(p => p.weight > 5)) > 0) .emit()", *[{"parts": [{"weight": "7.5"}]}] * 3)
        self.assert_one_warning(found, "`p.weight > 5`", "cannot order string and int", "float(...)")

    def test_an_error_in_a_function(self):
        found = self.warnings('fn grade(x: float):\n    if x > 5:\n        return "high"\n    return "low"\n\nstream S = A .emit(g: grade(v))', {"v": "7.5"}, {"v": "8.5"})
        self.assert_one_warning(found, "function `grade`", "cannot order string and int")

    def test_an_error_in_a_lambda_of_a_step(self):
        found = self.warnings("stream S = A as a -> A where len(xs.filter(x => x > a.n)) > 0 .within(1m) .emit(n: 1)", {"n": 1, "xs": []}, {"n": 1, "xs": ["z"]})
        self.assert_one_warning(found, "`x > a.n`")

    def test_an_error_in_an_item_of_an_aggregate(self):
        found = self.warnings("stream S = A .window(1) .aggregate(ratio: count() / count(other)) .emit()", {}, {})
        self.assert_one_warning(found, "ratio", "division by zero")

    def test_a_misspelt_key(self):
        for operator in (".throttle(1h, per: hst)", ".distinct(hst)", ".partition_by(hst) .window(5) .aggregate(n: count())", ".limit(1, per: hst)"):
            found = self.warnings(f"stream S = A {operator} .emit(one: 1)", {"host": "a"}, {"host": "b"})
            self.assert_one_warning(found, "`hst` has no value", "did you mean `host`?")

    def test_a_counted_null(self):
        for rules, hint in (("A .window(9) .aggregate(n: count_distinct(u{})) .emit()", "count_distinct(u, nulls: skip)"),
                            ("A .window(2) .order_by(timestamp) .aggregate(n: count_distinct(u{})) .emit()", "count_distinct(u, nulls: skip)"),
                            ("all A as a .within(1m) .emit(n: distinct_count(a.u{}))", "distinct_count(a.u, nulls: skip)")):
            self.assert_one_warning(self.warnings("stream S = " + rules.format(""), {"u": None}, {"u": None}), hint)
            self.assertEqual(self.warnings("stream S = " + rules.format(", nulls: count"), {"u": None}, {"u": None}), [])
            self.assertEqual(self.warnings("stream S = " + rules.format(""), {"u": 1}, {}), [])

    def test_numbers_ordered_as_text(self):
        for rules in ('A .where(level > "20") .emit()', "A .where(level > prev(level)) .emit()", "A .window(3) .order_by(level) .emit()",
                      "A as a -> A where level > a.level .within(1m) .emit(n: 1)", "A .emit(n: len([1].filter(x => level < \"20\")))"):
            found = self.warnings("stream S = " + rules, {"level": "9.5"}, {"level": "100.5"}, {"level": "9.25"})
            self.assert_one_warning(found, "`level` is ordered as text", "`level: float`")
            self.assertEqual(self.warnings("stream S = " + rules, {"level": "11.5"}, {"level": "35.5"}, {"level": "2026-01-01"}), [], rules)

    def test_similar_streams_that_run_as_one_report_too(self):
        rules = "\n".join(f'stream S{i} = A .where(level > "2{i}") .emit(n: 1)' for i in range(10))
        self.assertEqual(len(self.warnings(rules, {"level": "100.5"})), 10)

    def test_json_in_a_string(self):
        found = self.warnings("stream S = A .emit(ip: detail.ip)", *[{"detail": '{"ip": "::1"}'}] * 2)
        self.assert_one_warning(found, "`detail.ip`", "parse_json")

    def test_a_sum_that_overflows(self):
        self.assert_one_warning(self.warnings("stream S = A .window(2) .aggregate(t: sum(n)) .emit()", *[{"n": 2**62}] * 4), "sum(n)", "64 bits")

    def test_trends_that_round_an_int(self):
        found = self.warnings("stream S = all A as a .within(1m) .trend_aggregate(m: max_trends(a.n)) .emit()", {"n": 2**53 + 1})
        self.assert_one_warning(found, "`n`", str(2**53 + 1))


if __name__ == "__main__":
    main()
