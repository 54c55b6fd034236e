"""`varpulis test --coverage`: what is reached is worked out from rules and events by hand, or by Python."""
import json
import os
import pathlib
import random
from typing import Any

from editor import Editor, File
from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
UNPAID = """\
stream Unpaid = Order where sum > 100 as o
    -> NOT Payment where order == o.id
    .within(1h)
    .emit(size: if o.sum > 1000 then "large" else "small")
"""
ONE_ORDER = "@0m Order {id: 1, sum: 200}\n@2h Order {id: 2, sum: 300}\n--- expect\n@1h Unpaid {size: \"small\"}\n"
THE_REST = """\
@0m Order {id: 1, sum: 2000}
@1m Order {id: 2, sum: 200}
@2m Payment {order: 2}
@2h Order {id: 3, sum: 5}
--- expect
@1h Unpaid {size: "large"}
"""


class Coverage(Program):
    def scenario(self, name: str, rest: str, program: str = "rules.vpl") -> None:
        self.path(name, f"--- program file={program}\n--- input\n{rest}")

    def report(self, *arguments: str, code: int = 0) -> Any:
        return json.loads(self.run_program("test", "--coverage", "--format", "json", *arguments, code=code).stdout)

    def gaps(self, rules: str, events: str) -> list[str]:
        """What comes out does not matter here, and is taken over."""
        self.path("rules.vpl", rules + "\n")
        self.scenario("one.scn", events.replace("; ", "\n") + "\n--- expect\n")
        found = self.report("--rewrite", "one.scn")["coverage"]
        self.assertEqual(found["disturbed"], [])
        return [gap["message"] for gap in found["gaps"]]

    def test_tests_add_up(self) -> None:
        self.path("rules.vpl", UNPAID)
        self.scenario("one.scn", ONE_ORDER)
        self.assertEqual(self.run_program("test", "--coverage", "--lcov", "lcov.info", ".").stdout, """\
1 passed, 0 failed

rules.vpl:1:29: `sum > 100` was never false
rules.vpl:2:8: `NOT Payment where order == o.id` never prevented a match
rules.vpl:2:26: `order == o.id` was never true and never false
rules.vpl:4:20: `o.sum > 1000` was never true
rules.vpl:4:38: the branch `"large"` was never taken

rules       steps   conditions   branches   timeouts   reached
rules.vpl     2/3          2/6        1/2        1/1       50%
""")
        lines = pathlib.Path(self.path("lcov.info")).read_text().splitlines()
        self.assertEqual([line for line in lines if not line.startswith("BRDA")],
                         ["TN:", "SF:rules.vpl", "BRF:12", "BRH:6", "DA:1,1", "DA:2,0", "DA:3,1", "DA:4,1", "LF:4", "LH:3", "end_of_record"])
        self.assertIn("50% of the rules", self.run_program("test", "--coverage", "--fail-under", "51", ".", code=3).stderr)
        self.scenario("two.scn", THE_REST)
        self.assertIn("12/12", "{reached}/{total}".format(**self.report("--fail-under", "100", ".")["coverage"]))

    def test_conditions_of_random_events(self) -> None:
        """The right side of `and` and `or` counts only where it is asked."""
        numbers = random.Random(1)
        for _ in range(10):
            rows = [[numbers.random() < 0.5 for _ in "abc"] for _ in range(numbers.randint(1, 4))]
            seen = {"a": {a for a, _, _ in rows}, "b": {b for a, b, _ in rows if a}, "c": {c for a, b, c in rows if not (a and b)}}
            wanted = [f"`{name}` was " + " and ".join(f"never {str(each).lower()}" for each in (True, False) if each not in values)
                      for name, values in seen.items() if len(values) < 2]
            events = "; ".join(json.dumps({"event_type": "E"} | dict(zip("abc", row, strict=True))) for row in rows)
            found = self.gaps("stream S = E .emit(x: a and b or not c)", events)
            self.assertEqual(found, wanted, rows)

    def test_each_kind_of_place(self) -> None:
        for rules, events, wanted in (
                ("stream S = A -> B -> C .within(1m) .emit()", "@0s A {}; @1s B {}",
                 ["the step `C` never matched an event", "the timeout of `.within(1m)` never expired", "no row was produced by `.emit`"]),
                ("stream S = A where ok -> B where ok .emit()", "@0s A {ok: true}; @1s B {ok: false}; @2s B {ok: true}", ["`ok` was never false"]),
                ("stream S = A as a -> B where k == a.k .emit()", "@0s A {k: 1}; @1s B {k: 1}; @2s B {k: 2}", ["`k == a.k` was never false"]),
                ("stream S = A as a -> B where k == a.k .emit()", "@0s A {k: 1}; @1s B {k: 2}; @2s B {k: 1}", []),
                ("stream S = A -> NOT X -> B .emit(length: len(match_id))", "@0s A {}; @1s B {}", ["`NOT X` never prevented a match"]),
                ("pattern P = A OR B\npattern Q = C -> D\nstream S = P .emit()", "@0s B {}",
                 [f"the step `{name}` never matched an event" for name in "ACD"]),
                ("stream S = A -> NOT X -> NOT Y -> B .emit()", "@0s A {}; @1s Y {}; @2s B {}; @3s X {}; @4s A {}; @5s B {}", ["`NOT X` never prevented a match"]),
                ("stream S = A -> B where n > 1 .not(B where n > 1) .within(1m) .emit()", "@0s A {}; @1s B {n: 1}; @restart; @watermark 2m",
                 ["`B where n > 1` never prevented a match", "`n > 1` was never true"]),
                ("stream S = NOT A within 1m -> B .emit()", "@0s B {}; @5s A {}; @6s B {}", ["the timeout of `1m` never expired"]),
                ("stream S = NOT A within 1m -> B .emit()", "@5s A {}; @6s B {}; @5m B {}", []),
                ("stream S = A -> B .within(1m) .selection(any) .emit()", "@0s A {}; @1s B {}", ["the timeout of `.within(1m)` never expired"]),
                ("stream S = A -> B .within(1m) .selection(any) .emit()", "@0s A {}; @1s B {}; @2m B {}", []),
                ("stream S = A .throttle(1m) .emit()", "@0s A {}; @1s A {}", ["the timeout of `.throttle(1m)` never expired"]),
                ("stream S = A{2} .within(1m) .emit()", "@0s A {}; @2m A {}; @121s A {}", []),
                ("stream S = A .throttle(1m) .emit()", "@0s A {}; @2m A {}", []),
                ("stream T = A .where(n > 0)\nstream S = merge(T, B) .emit()", "@0s A {n: 1}; @1s A {n: 0}", ["no event was received from `B`"]),
                ("stream S = join(A, B) .on(A.k == B.k) .window(1m) .emit(k: A.k)", "@0s A {k: 1}; @1s B {k: 1}", ["the timeout of `.window(1m)` never expired"]),
                ("stream S = A .fork(up: .where(n > 0), down: .where(n < 0)) .emit()", "@0s A {n: 1}; @1s A {n: 0}",
                 ["no row was produced by the branch `down`", "`n < 0` was never true"]),
                ("stream S = all A as a -> B .emit(n: sum(if a.n > 1 then 1 else 0))", "@0s A {n: 2}; @1s B {}",
                 ["`a.n > 1` was never false", "the branch `0` was never taken"]),
                ("fn f(n: int) -> int:\n    if n > 0:\n        return 1\n    return 0\nfn g() -> int:\n    return 1\nstream S = A .emit(n: f(n))", "@0s A {n: 1}",
                 ["`n > 0` was never false", "the branch of `n > 0` was never skipped", "the function `g` was never called"])):
            with self.subTest(rules, events=events):
                self.assertEqual(self.gaps(rules, events), wanted)

    def test_where_rules_stand(self) -> None:
        """In an import, inside scenarios, inside a fixture, and without any test."""
        os.mkdir(self.path("tests"))
        self.path("hot.vpl", "stream Hot = R .where(c > 90)\n")
        self.path("main.vpl", 'import "hot.vpl"\nstream Out = Hot .emit(c: c)\n')
        self.path("alone.vpl", "stream Alone = R .emit()\n")
        self.path("broken.vpl", "stream = \n")
        self.scenario("tests/main.scn", "@0s R {c: 91}\n--- expect\n@0s Out {c: 91}\n", "../main.vpl")
        self.path("tests/inside.scn", "# title\n--- program\nstream S = R .where(a or b) .emit(n: 1)\n--- input\n@0s R {a: true}\n--- expect\n@0s S {n: 1}\n")
        self.scenario("tests/borrows.scn", "@0s R {a: false, b: false}\n--- expect\n", "inside.scn")
        self.path("tests/old.vpl.test", "# Test: old\n=== VPL ===\nstream S = R .where(z)\n=== INPUT ===\nR {z: true}\n=== EXPECT_NONE ===\n")
        report = self.report(".")
        self.assertEqual([(gap["file"], gap["line"], gap["message"]) for gap in report["coverage"]["gaps"]],
                         [("tests/inside.scn", 3, "`b` was never true"), ("hot.vpl", 1, "`c > 90` was never false"),
                          ("tests/old.vpl.test", 3, "`z` was never false"),
                          ("alone.vpl", 1, "no event was received from `R`"), ("alone.vpl", 1, "no row was produced by `.emit`")])
        self.assertEqual(report["untested"], ["alone.vpl", "broken.vpl"])
        only = self.report("--only", "hot.vpl", ".")
        self.assertEqual((only["passed"], [each["file"] for each in only["coverage"]["files"]]), (1, ["hot.vpl"]))

    def test_a_file_from_windows(self) -> None:
        self.assertEqual(self.gaps("\ufeff# a loop\r\nfor n in 1..=2:\r\n    stream S{n} = R .where(c > {n}) .emit()\r", "@0s R {c: 5}"), ["`c > {n}` was never false"])

    def test_failures_and_options_without_sense(self) -> None:
        self.path("rules.vpl", UNPAID)
        self.scenario("one.scn", ONE_ORDER.replace("small", "tiny"))
        report = self.report(".", code=1)
        self.assertEqual((report["failed"], report["coverage"]["reached"]), (1, 6))
        for options in (["--sample", "3"], ["--mutate", "--seed", "3"], ["--fail-under", "3"], ["--only", "rules.vpl"]):
            self.assertIn(" cannot be used without --", self.run_program("test", *options, ".", code=2).stderr)
        self.assertIn("none.vpl", self.run_program("test", "--coverage", "--only", "none.vpl", ".", code=1).stderr)

    def test_measuring_changes_no_result(self) -> None:
        found = self.report(str(ROOT / "examples"))["coverage"]
        self.assertEqual(found["disturbed"], [])
        self.assertGreater(found["reached"], 0)

    def test_in_the_editor(self) -> None:
        editor = Editor(self)
        file = File(editor, "rules.vpl", 'stream Hot = R .where(name != "🔥" and c > 90) .emit(c: c)\n')

        def ask(command: str) -> Any:
            return editor.request("workspace/executeCommand", command=f"varpulis.{command}", arguments=[file.uri])

        def shown(command: str) -> list[tuple[str, str]]:
            file.findings()
            del editor.findings[file.uri]
            self.assertIn("The tests ", ask(command)["result"])
            return [(each["code"], file.text_at(each["range"])) for each in file.findings()]

        self.assertIn("varpulis.coverage", [each["command"]["command"] for each in file.ask_all("codeLens")])
        self.assertIn("no test under", ask("coverage")["error"]["message"])
        self.scenario("one.scn", '@0s R {name: "🔥", c: 91}\n@1s R {name: "a", c: 91}\n--- expect\n@1s Hot {c: 91}\n')
        self.assertEqual(shown("coverage"), [("coverage", "c > 90")])
        self.assertEqual(shown("mutate"), [("mutation", ">"), ("mutation", "90"), ("mutation", " and c > 90")])
        file.type("> 90|", "0")
        self.assertEqual(file.findings(), [])
        self.assertIn("save the file first", ask("coverage")["error"]["message"])


if __name__ == "__main__":
    main()
