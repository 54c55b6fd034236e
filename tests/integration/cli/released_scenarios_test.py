"""The scenarios of earlier releases pass unchanged, except for the corrections that docs/upgrading.md lists.

usage: released_scenarios_test.py PROGRAM"""
import pathlib
import re
import subprocess
import tomllib

from program import SLOWDOWN, Program, main

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
CORRECTIONS = tomllib.loads((HERE / "released_scenarios.toml").read_text(encoding="utf-8"))["correction"]

# In the wording of 11c6489b.
REWORDED = """# a misspelled field
--- program
stream S = T .emit(name: nmae)
stream J = join(A, B) .on(A.id == B.id) .emit(id: A.id)
--- input
@1s T {v: 1}
--- expect-warning
warning[W193]: this join has no `.window`: events meet when they are at most one minute apart
 --> program:2:12
--- expect
warning S: `nmae` in .emit is no field of the event and came out as the text "nmae"
@1s  S {name: "nmae"}
--- counters
S: 1 names that are no field and came out as text
"""
SECTIONS = ["expect-warning", "expect", "counters"]


def has_commit(commit: str) -> bool:
    if not (ROOT / ".git").exists():
        return False
    found = subprocess.run(["git", "rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}"], cwd=ROOT, capture_output=True, check=False)
    assert found.returncode in (0, 1), found.stderr
    return found.returncode == 0


def failed_sections(output: str) -> list[str]:
    return re.findall(r"section '(\S+)' differs \(", output)


class Releases(Program):
    def check_release(self, commit: str) -> None:
        if not has_commit(commit):
            self.skipTest(f"the Git history of this checkout lacks {commit}")
        archive = subprocess.run(["git", "archive", commit, "tests", "examples"], cwd=ROOT, stdout=subprocess.PIPE, check=True)
        subprocess.run(["tar", "-x", "-C", self.folder.name], input=archive.stdout, check=True)
        files = len(list(pathlib.Path(self.folder.name).rglob("*.scn")))
        corrected = {scenario for each in CORRECTIONS if commit in each["releases"] for scenario in each["scenarios"]}
        done = subprocess.run([self.program, "test", "."], cwd=self.folder.name, capture_output=True, encoding="utf-8", timeout=240 * SLOWDOWN, check=False)
        self.assertEqual(done.returncode, 1 if corrected else 0, done.stderr)
        output = done.stdout
        self.assertEqual(set(re.findall(r"^FAIL \./(\S+)", output, re.MULTILINE)), corrected)
        self.assertEqual(output.splitlines()[-1], f"{files - len(corrected)} passed, {len(corrected)} failed")
        # A correction changes a result. It does not excuse a scenario that can no longer run.
        for failure in re.split(r"^FAIL ", output, flags=re.MULTILINE)[1:]:
            self.assertTrue(failed_sections(failure), failure)

    def test_5eb550e(self) -> None:
        self.check_release("5eb550e")

    def test_6fdc6e91(self) -> None:
        self.check_release("6fdc6e91")

    def test_11c6489b(self) -> None:
        self.check_release("11c6489b")

    def test_83bb4f1d(self) -> None:
        self.check_release("83bb4f1d")

    def test_0c655feb(self) -> None:
        self.check_release("0c655feb")

    def test_every_correction_is_documented(self) -> None:
        page = (ROOT / "docs/upgrading.md").read_text(encoding="utf-8")
        self.assertEqual([each["quotation"] for each in CORRECTIONS if page.count(each["quotation"]) != 1], [])


class Wording(Program):
    def test_reworded_sections_pass_with_a_note(self) -> None:
        file = self.path("old.scn", REWORDED)
        output = self.run_program("test", file).stdout
        self.assertEqual(re.findall(r"note: .*section '(\S+)' differs only in wording.*--rewrite", output), SECTIONS)
        self.assertEqual(pathlib.Path(file).read_text(), REWORDED)

    def test_exact_rejects_reworded_sections(self) -> None:
        output = self.run_program("test", "--exact", self.path("old.scn", REWORDED), code=1).stdout
        self.assertEqual(failed_sections(output), SECTIONS)

    def test_rewrite_updates_the_wording(self) -> None:
        file = self.path("old.scn", REWORDED)
        self.run_program("test", "--rewrite", file)
        rewritten = pathlib.Path(file).read_text()
        self.assertEqual(rewritten.partition("--- expect")[0], REWORDED.partition("--- expect")[0])
        for text in ("warning[W193]", "warning S: `nmae`", "S: 1 unknown field names emitted as strings"):
            self.assertIn(text, rewritten)
        self.assertNotIn("note:", self.run_program("test", "--exact", file).stdout)

    def test_codes_positions_names_and_values_must_still_match(self) -> None:
        for old, new, section in (("W193", "W111", "expect-warning"), (":2:12", ":2:13", "expect-warning"), ("`nmae`", "`other`", "expect"),
                                  ('{name: "nmae"}', '{name: "other"}', "expect"), ("S: 1", "S: 2", "counters")):
            with self.subTest(new):
                output = self.run_program("test", self.path("wrong.scn", REWORDED.replace(old, new)), code=1).stdout
                self.assertEqual(failed_sections(output), [section])


if __name__ == "__main__":
    main()
