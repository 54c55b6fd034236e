"""Times that no option names: found by their values, or missed aloud.

usage: found_times_test.py PROGRAM
"""
import json
import subprocess
import threading
import time

from program import Program, main

ECHO = "stream S = T .emit(v: v)"
THREE = "stream S = T{3} as t .within(1m) .emit(n: count(t))"
HOURS = "Zeitpunkt;v\n01.07.2026 10:00;1\n01.07.2026 11:00;2\n01.07.2026 12:00;3\n"
STATEMENT = "Booked,balance\n2026-07-03,130\n2026-07-02,125\n2026-07-01,120\n2026-07-01,100\n"
BALANCE = "stream S = T .window(1d, align: true) .aggregate(balance: last(balance)) .emit(balance: balance)"


class FoundTimes(Program):
    def together(self, *arguments: str, events: str = "") -> list[str]:
        """The lines of both outputs, in the order in which they were written."""
        done = subprocess.run([self.program, *arguments], input=events, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", timeout=60,
                              cwd=self.folder.name, check=True)
        return done.stdout.splitlines()

    def test_events_an_hour_apart_are_not_within_a_minute(self) -> None:
        path, rules = self.path("T.csv", HOURS), self.path("three.vpl", THREE)
        for command in (("run", rules, path), ("run", rules, path, "--order", "time"), ("simulate", "--json", "-p", rules, "-e", path)):
            done = self.run_program(*command)
            self.assertEqual(done.stdout, "", command)
            self.assertIn("--time-field Zeitpunkt", done.stderr)
        self.assertIn("3 events · 0 outputs", "".join(self.together("run", "--event-type", "T", rules, events=HOURS)))
        self.assertIn('"n": 3', self.run_program("run", rules, path, "--time-field", "none").stdout)

    def test_a_program_that_asks_for_time_says_first_that_there_is_none(self) -> None:
        events = "".join(json.dumps({"type": "T", "v": 1, "meta": {"ts_ms": 1782900000000 + i}}) + "\n" for i in range(30000))
        path = self.path("t.jsonl", events)
        programs = {"`.within` of S": "stream S = T as a -> T as b .within(1m) .limit(1) .emit(v: b.v)",
                    "`.window` of S": "stream S = T .window(1m) .aggregate(n: count()) .emit(n: n)",
                    "`.throttle` of S": "stream S = T .throttle(1m) .emit(v: v)",
                    "`.distinct` of S": "stream S = T .distinct(v, within: 1m) .emit(v: v)"}
        for use, program in programs.items():
            for lines in (self.together("run", "-e", program, path), self.together("run", "-e", program, path, "--workers", "2"),
                          self.together("run", "-e", program, events=events)):
                told = [number for number, line in enumerate(lines) if f"time does not advance for {use}" in line]
                self.assertEqual(len(told), 1, lines)
                self.assertIn("--time-field meta.ts_ms", lines[told[0]])
                self.assertLess(told[0], next(number for number, line in enumerate(lines) if line.startswith("{")), lines)
        self.assertNotIn("warning", self.run_program("run", "-q", "-e", "stream S = T .window(3) .aggregate(n: count()) .emit(n: n)", path).stderr)

    def test_the_first_live_event_is_judged_alone(self) -> None:
        live = self.start("run", "--event-type", "T", "-e", ECHO)
        self.assertEqual(json.loads(live.ask('{"ts": 1782900000, "v": 1}'))["timestamp"], "2026-07-01T10:00:00Z")
        self.assertEqual(json.loads(live.ask('{"ts": 1782900060, "v": 2}'))["timestamp"], "2026-07-01T10:01:00Z")

    def test_events_that_trickle_in_do_not_wait_for_a_whole_sample(self) -> None:
        live = self.start("run", "--event-type", "T", "-e", ECHO)
        answers: list[str] = []
        reader = threading.Thread(target=lambda: answers.append(live.output.readline()))
        reader.start()
        sent = 0
        while sent < 900 and not answers:
            live.input.write('{"v": 1}\n')
            live.input.flush()
            sent += 1
            time.sleep(0.03)
        self.assertIn('"v": 1', "".join(answers))
        reader.join()

    def test_a_statement_with_the_newest_row_first(self) -> None:
        path, rules = self.path("T.csv", STATEMENT), self.path("balance.vpl", BALANCE)

        def balances(*arguments: str) -> list[int]:
            return [json.loads(line)["balance"] for line in self.run_program(*arguments).stdout.splitlines()]

        for command in (("run", rules, path, "--order", "time"), ("simulate", "--json", "-p", rules, "-e", path)):
            self.assertEqual(balances(*command), [120, 125, 130])
            self.assertEqual(balances(*command, "--equal-times", "keep"), [100, 125, 130])
        self.assertIn("--order time", self.run_program("run", rules, path, "--equal-times", "keep", code=2).stderr)
        self.assertIn("equal timestamps stay reversed", "".join(self.together("run", "--event-type", "T", rules, events=STATEMENT)))

    def test_a_log_keeps_its_first_line(self) -> None:
        log = "".join(f"10:00:0{i},123 [main] INFO step {i}\n" for i in range(3))
        self.assertEqual(len(self.run_program("run", "-e", "stream S = lines .emit()", self.path("app.log", log)).stdout.splitlines()), 3)
        self.assertIn("3 events · 3 outputs", self.together("run", "-e", "stream S = lines .emit()", events=log)[-1])

    def test_a_table_to_look_up_in_keeps_all_its_rows(self) -> None:
        self.path("cards.csv", "card,since\n1,2026-01-01\n2,2026-01-02\n3,2026-01-03\n4,never\n")
        lines = self.together("run", "-e", 'stream S = T .enrich(file("cards.csv"), key: card, fields: [since]) .emit(since: since)', events="T {card: 4}\n")
        self.assertIn('"since": "never"', lines[0])


if __name__ == "__main__":
    main()
