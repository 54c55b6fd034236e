"""Times, JSON texts and lists of records as other systems write them, through the program.

usage: times_test.py PROGRAM
"""
import json
import os
import subprocess
import time

from program import Program, Row, assert_names, main

ECHO = "stream S = T .emit(v: v)"


class Times(Program):
    def rows(self, done: "subprocess.CompletedProcess[str]") -> list[Row]:
        return [json.loads(line) for line in done.stdout.splitlines()]

    def times(self, *arguments: str) -> list[str]:
        return [row["timestamp"] for row in self.rows(self.run_program("run", *arguments))]

    def test_order_of_day_and_month_goes_on_after_a_restart(self) -> None:
        lines = ["timestamp,v"] + [f"{1 + i % 12}/13/2026 9:00,{i}" for i in range(3)]
        path, folder = self.path("T.csv", "\n".join(lines) + "\n"), os.path.join(self.folder.name, "state")
        run = ("-e", ECHO, "--checkpoint-dir", folder, path)
        self.assertEqual(self.times(*run), ["2026-01-13T09:00:00Z", "2026-02-13T09:00:00Z", "2026-03-13T09:00:00Z"])
        with open(path, "a", encoding="utf-8") as file:
            file.write("4/5/2026 9:00,3\n")
        self.assertEqual(self.times(*run), ["2026-04-05T09:00:00Z"])

    def test_live_input_is_judged_when_it_pauses(self) -> None:
        live = self.start("run", "--event-type", "T", "-e", ECHO)
        begin = time.monotonic()
        line = live.ask('{"timestamp": "3/2/2026 9:00", "v": 1}')
        self.assertLess(time.monotonic() - begin, 20)
        self.assertEqual(json.loads(line)["timestamp"], "2026-02-03T09:00:00Z")
        self.assertIn("--time-format '%d/%m/%Y %H:%M' or '%m/%d/%Y %H:%M'", live.end())

    def test_zone_and_format(self) -> None:
        path = self.path("o.jsonl", '{"at": "02.07.26 09:00", "v": 1}\n')
        options = ("--event-type", "T", "--time-field", "at", "--time-format", "%d.%m.%y %H:%M", "--time-zone", "Europe/Copenhagen")
        self.assertEqual(self.times("-e", ECHO, *options, path), ["2026-07-02T07:00:00Z"])
        self.assertIn("--time-format '%d.%m.%y %H:%M'", self.run_program("run", "-e", ECHO, *options[:4], path).stderr)

    def test_texts_stay_texts(self) -> None:
        events = '{"type": "T", "timestamp": "2026-03-02T09:00:00Z", "v": "007"}\n{"type": "T", "timestamp": "2026-03-02T09:00:01Z", "v": "7"}\n'
        done = self.run_program("run", "-e", ECHO, self.path("t.jsonl", events))
        self.assertEqual([row["v"] for row in self.rows(done)], ["007", 7])

    def test_list_of_records_in_a_document(self) -> None:
        path = self.path("trail.json", json.dumps({"Records": [{"at": f"2026-03-02T09:00:0{i}Z", "v": i} for i in range(3)]}))
        arguments = ("--event-type", "T", "--time-field", "at", path)
        done = self.run_program("run", "-e", ECHO, *arguments)
        self.assertEqual([row["v"] for row in self.rows(done)], [0, 1, 2])
        self.assertIn("note: " + path + ": reading events from the array `Records`", done.stderr)
        done = self.run_program("run", "-e", "stream S = T .emit(n: len(Records))", *arguments)
        self.assertEqual([row["n"] for row in self.rows(done)], [3])

    def test_disorder_is_reported_only_if_a_rule_lacks_a_watermark(self):
        path = self.path("log.csv", "timestamp,v\n2026-03-02 10:00,1\n2026-03-02 11:00,2\n2026-03-02 09:00,3\n")
        rule = "stream {} = All {} .window(1h) .aggregate(n: count()) .emit(n: n)\n"
        ordered, unordered = rule.format("Ordered", ".watermark(out_of_order: 3h)"), rule.format("Unordered", "")
        for source, is_reported in (("stream All = T .where(v > 0)\n" + ordered, False),
                                    ("stream All = T\n" + ordered + "stream Last = Ordered .limit(1) .emit(n: n)", False),
                                    ("stream All = T\n" + ordered + unordered, True),
                                    ("stream All = T\n" + ordered + "stream Mixed = All as a -> Ordered as o .within(1h) .emit(n: o.n)", True),
                                    ("stream All = T .limit(2)\n" + ordered, True)):
            with self.subTest(source):
                done = self.run_program("run", "--event-type", "T", "-e", source, path)
                self.assertEqual("1 event is out of order" in done.stderr, is_reported, done.stderr)

    def test_order_of_a_file(self) -> None:
        path = self.path("log.csv", "case;timestamp;v\n2;2026-03-02 10:00;1\n2;2026-03-02 11:00;2\n1;2026-03-02 09:00;3\n")
        done = self.run_program("run", "--event-type", "T", "-e", ECHO, path)
        self.assertEqual([row["v"] for row in self.rows(done)], [1, 2, 3])
        self.assertIn("1 event is out of order", done.stderr)
        self.assertIn("--order time", done.stderr)
        done = self.run_program("run", "--event-type", "T", "--order", "time", "-e", ECHO, path)
        self.assertEqual([row["v"] for row in self.rows(done)], [3, 1, 2])
        self.assertNotIn("out of order", done.stderr)
        done = self.run_program("run", "--event-type", "T", "-e", "stream S = T .watermark(out_of_order: 3h) .emit(v: v)", path)
        self.assertNotIn("out of order", done.stderr)
        other = self.path("other.csv", "case;timestamp;v\n2;2026-03-02 10:30;5\n1;2026-03-02 08:00;4\n")
        done = self.run_program("run", "--event-type", "T", "--order", "time", "-e", ECHO, path, other)
        self.assertEqual([row["v"] for row in self.rows(done)], [4, 3, 1, 5, 2])

    def test_types_that_came_instead(self) -> None:
        events = '{"event_type": "ORDER", "v": 1}\n{"event_type": "Login", "v": 1}\n'
        done = self.run_program("run", "-e", "stream S = Order .emit(v: v)", self.path("t.jsonl", events))
        assert_names(done.stderr, "`Order`", "`ORDER`", "`Login`")


if __name__ == "__main__":
    main()
