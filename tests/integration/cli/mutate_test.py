"""`varpulis test --mutate`, against the plain way: change the file, and run the tests."""
import json
import os
import pathlib
from typing import Any

from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
RULES = """\
let limit = 90
stream Hot = Reading{2} where (temp > limit or forced) and not muted as r
    -> NOT Reset
    .partition_by(machine)
    .within(5m)
    .emit(most: max(r.temp) + 0.5)
"""
EVENTS = """\
@0m Reading {machine: "a", temp: 91, forced: false, muted: false}
@1m Reading {machine: "b", temp: 99, forced: false, muted: false}
@2m Reading {machine: "a", temp: 95, forced: false, muted: false}
@6m Reset {machine: "c"}
--- expect
@5m Hot {most: 95.5}
"""


def applied(text: str, mutation: dict[str, Any]) -> str:
    def offset(line: int, column: int) -> int:
        return sum(len(each) for each in text.splitlines(keepends=True)[:line - 1]) + column - 1

    replacement: str = mutation["replacement"]
    return text[:offset(mutation["line"], mutation["column"])] + replacement + text[offset(mutation["end_line"], mutation["end_column"]):]


class Mutate(Program):
    def mutations(self, *arguments: str) -> Any:
        return json.loads(self.run_program("test", "--mutate", "--format", "json", *arguments).stdout)["mutations"]

    def all_of(self, rules: str) -> Any:
        """A test without events notices none."""
        self.path("rules.vpl", rules)
        return self.mutations(self.path("empty.scn", "--- program file=rules.vpl\n--- expect\n"))["unnoticed"]

    def test_verdicts_are_those_of_separate_runs(self) -> None:
        every = self.all_of(RULES)
        self.path("main.vpl", 'import "rules.vpl"\n')
        found = self.mutations(self.path("hot.scn", f"--- program file=main.vpl\n--- input\n{EVENTS}"))
        os.mkdir(self.path("plain"))
        for number, mutation in enumerate(every):
            self.path(f"plain/{number}.scn", f"--- program\n{applied(RULES, mutation)}--- input\n{EVENTS}")
        failures = json.loads(self.run_program("test", "--format", "json", "plain", code=1).stdout)["failures"]
        self.assertEqual([each for each in failures if "differs" not in each["message"]], [])
        failed = {each["file"] for each in failures}
        self.assertEqual(found["unnoticed"], [each for number, each in enumerate(every) if f"plain/{number}.scn" not in failed])
        self.assertEqual((found["noticed"], found["total"]), (len(failed), len(every)))
        self.assertEqual(found["unnoticed"][0]["message"], "`temp >= limit` instead of `temp > limit`")

    def test_what_is_changed_and_in_which_order(self) -> None:
        self.assertEqual([(each["kind"], each["message"].split(" instead of ")[0]) for each in self.all_of(RULES)], [
            ("border", "`temp >= limit`"), ("bound", "`let limit = 89`"), ("bound", "`let limit = 91`"), ("bound", "`.within(10m)`"),
            ("bound", "`.within(150s)`"), ("key", "without `.partition_by(machine)`"),
            ("condition", "without `where (temp > limit or forced) and not muted`"), ("condition", "`not muted`"), ("condition", "`forced`"),
            ("condition", "`temp > limit`"), ("condition", "`(temp > limit or forced)`"), ("logic", "`temp > limit and forced`"),
            ("logic", "`(temp > limit or forced) or not muted`"), ("step", "without `-> NOT Reset`"),
            ("count", "`Reading{1} where (temp > limit or forced) and not muted as r`"),
            ("count", "`Reading{3} where (temp > limit or forced) and not muted as r`"), ("flipped", "`temp < limit`"), ("flipped", "`muted`"),
            ("function", "`min(r.temp)`"), ("arithmetic", "`max(r.temp) - 0.5`"), ("arithmetic", "`most: max(r.temp) + 0.45`"),
            ("arithmetic", "`most: max(r.temp) + 0.55`")])

    def test_named_patterns(self) -> None:
        rules = "pattern P = A AND B within 1h partition by k\nstream S = P .emit()\n"
        self.assertEqual([applied(rules, each).splitlines()[0].split() for each in self.all_of(rules)], [f"pattern P = {each}".split() for each in (
            "A AND B within 2h partition by k", "A AND B within 30m partition by k", "A AND B within 1h", "B within 1h partition by k",
            "A within 1h partition by k", "A AND B partition by k")])

    def test_the_text_of_a_program_notices_nothing(self) -> None:
        self.path("one.scn", "--- program\nstream S = R .where(n > 1) .emit()\n--- expect\n--- plan\n--- format\n")
        found = self.mutations("--rewrite", "one.scn")
        self.assertEqual((found["noticed"], found["total"]), (0, 5))

    def test_samples_and_exit_codes(self) -> None:
        every = self.all_of(RULES)
        first, again, other = (self.mutations("--sample", "7", *seed, "empty.scn")["unnoticed"] for seed in ([], [], ["--seed", "1"]))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)
        self.assertEqual((len(other), other), (7, [each for each in every if each in other]))
        done = self.run_program("test", "--mutate", "--fail-under", "1", "empty.scn", code=3)
        self.assertIn(f"0 of {len(every)} mutations killed (0%)", done.stdout)
        self.path("fails.scn", "--- program file=rules.vpl\n--- expect\n@0s Hot {}\n")
        self.assertIn("Mutation testing was skipped", self.run_program("test", "--mutate", ".", code=1).stderr)

    def test_the_cookbook_leaves_only_what_changes_no_result(self) -> None:
        """A new rule there needs its file in tests/scenarios/cookbook/borders."""
        os.symlink(ROOT / "examples", self.path("examples"))  # a rule reads a table from there
        slow = ("reminders", "standstill_by_shift")  # their tests go through weeks of minutes
        tests = [str(each) for each in sorted((ROOT / "tests/scenarios/cookbook").rglob("*.scn")) if not each.name.startswith(slow)]
        found = self.mutations(*tests)["unnoticed"]
        self.assertEqual(sorted((pathlib.Path(each["file"]).stem, each["kind"]) for each in found),
                         [("flink", "operator"), ("flink", "operator"), ("match_recognize", "operator"), ("sigma", "condition"), ("sigma", "condition"),
                          ("sigma", "key")], found)


if __name__ == "__main__":
    main()
