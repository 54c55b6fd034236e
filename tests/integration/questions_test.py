"""First attempts at everyday questions: they run, or one message leads to the right program. `check --fix` changes only what is certain.

usage: questions_test.py PROGRAM
"""
import os
import subprocess

from program import SLOWDOWN, Program, main

EVENTS = "".join(f'{{"type": "Reading", "timestamp": "2026-03-02T09:00:{s:02}Z", "machine": "M{s % 2}", "temp": {70 + s}}}\n' for s in range(30))


class Questions(Program):
    # ---- check --fix

    def fixed(self, program: str) -> str:
        path = self.path("fix.vpl", program)
        subprocess.run([self.program, "check", "--fix", path], capture_output=True, timeout=60, check=False)
        with open(path, encoding="utf-8") as file:
            return file.read()

    def test_fixes_one_wrong_letter(self) -> None:
        self.assertEqual(self.fixed("stream A = T .wher(x > 1) .emit(x: x)\n"), "stream A = T .where(x > 1) .emit(x: x)\n")
        self.assertEqual(self.fixed("strem A = T .emit(y: uper(x))\n"), "stream A = T .emit(y: upper(x))\n")

    def test_leaves_what_may_mean_something_else(self) -> None:
        for program in ("stream R = T .window(1m) .aggregate(n: countif(s >= 5), m: list(s), k: least(s)) .emit(n: n)",
                        "stream A = T .where(temp > 90 .emit(m: temp)",
                        "stream A = T .window(30s, slide: 10s) .aggregate(m: avg(temp)) .emit(m: m)",
                        "stream A = P .join(C) .on(P.card == C.card) .emit(card: card)",
                        "stream A = T .emit(x: power(x, 2), y: mid(x, 1, 2), z: cast(x))",
                        "stream A = T .where(x = 1 && y == 'a') .within(5 min) .emit(x: x)",
                        "event T:\n    temp1: int\n    temp2: int\nstream A = T .where(temp3 > 1) .emit(x: temp1)",
                        "stream A = T .aggregate(x: y) .having(x > 1) .emit(x: x)"):
            self.assertEqual(self.fixed(program), program)

    # ---- messages

    def refused(self, program: str) -> tuple[list[str], str]:
        """The codes of all errors, and the whole text."""
        text = self.run_program("run", "-e", program, self.path("e.jsonl", EVENTS), code=1).stderr
        return [line.split("[")[1][:4] for line in text.splitlines() if line.startswith("error[")], text

    def assert_leads_to(self, program: str, *words: str) -> None:
        codes, text = self.refused(program)
        self.assertEqual(len(codes), 1, text)
        for word in words:
            self.assertIn(word, text)
        self.assertNotIn("did you mean", text)

    def test_one_mistake_gives_one_error_with_the_right_form(self) -> None:
        self.assert_leads_to("stream A = Reading .where(temp = 90) .emit(m: temp)", "expected `==`")
        self.assert_leads_to("stream A = Reading .where(temp > 90 AND rpm < 5) .emit(m: temp)", "expected `and`, found `AND`")
        self.assert_leads_to("stream A = Reading .where(temp > 90 && rpm < 5) .emit(m: temp)", "expected `and`, found `&&`")
        self.assert_leads_to("stream A = Reading .where(NOT hot) .emit(m: temp)", "expected `not`, found `NOT`")
        self.assert_leads_to("stream A = Reading .where(NOT (temp > 90)) .emit(m: temp)", "write `not (...)`")
        self.assert_leads_to("stream A = Reading as a and Reading as b .within(1m) .emit(m: a.temp)", "expected `->` between steps", "AND")
        self.assert_leads_to("stream A = Reading .where(temp > 90 .emit(m: temp)", "expected `)` before `.emit`")
        self.assert_leads_to("stream A = Reading .window(30s, slide: 10s) .aggregate(m: avg(temp)) .emit(m: m)", "sliding: 10s")
        self.assert_leads_to("stream A = Reading .join(Machine) .on(Reading.machine == Machine.id) .emit(m: temp)",
                             "stream A = join(Reading, Machine) .on(Reading.machine == Machine.id)")
        self.assert_leads_to("stream A = Reading .enrich(Machine, key: machine, fields: [site]) .emit(s: site)",
                             "join(Reading, Machine) .on(Reading.machine == Machine.machine)")
        self.assert_leads_to("stream A = Reading .group_by(machine) .window(1m) .aggregate(m: avg(temp)) .emit(m: m)", ".partition_by(key)")
        self.assert_leads_to("stream A = Reading .emit(x: power(temp, 2))", "pow(x, y)")
        self.assert_leads_to("stream A = Reading .frobnicate() .emit()", "varpulis list operators")
        self.assert_leads_to("stream A = Reading .emit(x: frobnicate(temp))", "varpulis list functions")

    def test_errors_stand_before_warnings(self) -> None:
        text = self.refused("stream A = Reading as a -> Reading as b .emit(x: frobnicate(a.temp))")[1]
        self.assertLess(text.index("error["), text.index("warning["))

    def test_what_is_suggested_is_listed(self) -> None:
        for what, word in (("functions", "round(x)"), ("aggregates", "count_if(condition)"), ("operators", ".throttle(time, per:?)"),
                           ("connectors", "mqtt")):
            self.assertIn(word, self.run_program("list", what).stdout)
        self.run_program("list", "nonsense", code=2)

    def test_program_may_stand_among_the_files(self) -> None:
        rules, events = self.path("rules.vpl", "stream Hot = Reading .where(temp > 98) .emit(temp: temp)\n"), self.path("e.jsonl", EVENTS)
        self.assertEqual(self.run_program("run", rules, events).stdout.count("\n"), 1)
        self.assertIn("varpulis run -f rules.vpl e.jsonl", self.run_program("run", "e.jsonl", code=2).stderr)

    def test_program_that_gives_nothing_out_says_so(self) -> None:
        events = self.path("e.jsonl", EVENTS)
        told = self.run_program("run", "-e", "stream Hot = Reading .where(temp > 90)", events).stderr
        self.assertIn("no stream in this program produces output", told)
        self.assertIn(".emit()", told)
        for end in (".emit()", ".print()", ".alert()", ".fork(a: .emit(t: temp), b: .where(temp > 5))"):
            told = self.run_program("run", "-e", f"stream Hot = Reading .where(temp > 98) {end}", events).stderr
            self.assertNotIn("produces output", told)

    def test_loops_beyond_their_limit_are_refused_at_once(self) -> None:
        body = "    stream S{a}_{b} = T .where(x == {a} and y == {b}) .emit()\n"
        path = self.path("loops.vpl", "for a in 1..=9999:\n  for b in 1..=9999:\n" + body + "stream All = merge(S1_1, S1_2) .emit()\n")
        before = os.times().children_user
        text = self.run_program("check", path, code=1).stdout
        self.assertLess(os.times().children_user - before, 1.0 * SLOWDOWN)
        self.assertIn("Errors:   1\n", text)
        self.assertIn("[E133]", text)


if __name__ == "__main__":
    main()
