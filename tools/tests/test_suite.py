"""The test runner, with real test files in real processes."""
import argparse
import os
import pathlib
import sys
import tempfile
import textwrap
import threading
import unittest

from tests.integration.waiting import wait_until
from tools.suite import (
    discovery,
    jobs,
    line_coverage,
    results,
    sensitivity,
    timings,
    windows,
)
from tools.suite.__main__ import Suite
from tools.suite.plan import Plan, Selection
from tools.suite.results import Case, Outcome
from tools.tests.tree_case import TreeCase

PASSED, FAILED, SKIPPED = Outcome.PASSED, Outcome.FAILED, Outcome.SKIPPED


class Files(TreeCase):
    def run_file(self, body, selection=None, limit=60, after=""):
        text = f"import os, pathlib, subprocess, time, unittest, cases\nclass T(unittest.TestCase):\n{textwrap.indent(textwrap.dedent(body), '  ')}\n"
        self.write({"file.py": f"{text}try:\n  cases.main()\nfinally:\n  {after or 'pass'}\n"})
        test = discovery.Test("file", discovery.Kind.PYTHON, [sys.executable, "file.py"], self.root, {"PYTHONPATH": str(discovery.ROOT / "tests/integration")})
        job = test.job(selection or Selection(), self.root, limit)
        self.end = jobs.run(job, self.root / "log", threading.Event())
        self.cases = results.cases_of(job, self.end)
        return {case.name: case.outcome for case in self.cases}

    def test_only_a_failed_case_shows_that_a_file_tests_the_program(self):
        for body, expected in [("def test_a(self): self.fail()", PASSED), ("def test_a(self): pass", FAILED),
                               ("def test_a(self): self.skipTest('no plugin')", FAILED), ("import missing_module", FAILED)]:
            with self.subTest(body):
                (self.root / "file.xml").unlink(missing_ok=True)
                self.run_file(body)
                self.assertEqual(sensitivity.verdict("file", self.end, self.cases).outcome, expected)

    def test_each_case_counts_once(self):
        found = self.run_file("""
            def test_a(self): pass
            def test_b(self): self.fail("wrong\\0")
            def test_c(self): self.skipTest("no broker")
            def test_d(self): raise OSError()
            def test_e(self):
                for i in range(3):
                    with self.subTest(i): self.assertEqual(i, 0)
            """)
        self.assertEqual(found, {"T.test_a": PASSED, "T.test_b": FAILED, "T.test_c": SKIPPED, "T.test_d": FAILED, "T.test_e": FAILED})
        self.assertEqual(results.summary(self.cases)[-2:], ["skipped: file/T.test_c: no broker", "1 passed, 3 failed, 1 skipped"])

    def test_a_file_that_only_skips_passes_nothing(self):
        self.assertEqual(self.run_file("@unittest.skip('no broker')\ndef test_a(self): pass"), {"T.test_a": SKIPPED})
        self.assertEqual(self.end.problem, "exit status 5")

    def test_a_skip_in_a_fixture_is_reported(self):
        found = self.run_file("@classmethod\ndef setUpClass(cls): raise unittest.SkipTest('no broker')\ndef test_a(self): pass")
        self.assertEqual(found, {"T.setUpClass": SKIPPED})

    def test_a_file_without_cases_fails(self):
        self.assertEqual(self.run_file("pass"), {"": FAILED})

    def test_a_file_that_does_not_load_fails(self):
        self.assertEqual(self.run_file("import no_such_module"), {"": FAILED})

    def test_a_failure_after_the_last_case_counts(self):
        self.assertEqual(self.run_file("def test_a(self): pass", after="os._exit(3)"), {"T.test_a": PASSED, "": FAILED})

    def test_an_exit_within_a_case_fails_it_whatever_the_status(self):
        self.assertEqual(self.run_file("def test_a(self): pass\ndef test_b(self): os._exit(0)"), {"T.test_a": PASSED, "T.test_b": FAILED})

    def test_tiers_divide_the_cases(self):
        plan, body = Plan(slow={"file/T.test_b*": "long"}), "def test_a(self): pass\ndef test_b(self): pass"
        self.assertEqual(self.run_file(body, plan.selection("file", "gate")), {"T.test_a": PASSED, "T.test_b": Outcome.OTHER_TIER})
        self.assertEqual(results.summary(self.cases), ["1 passed, 0 failed, 0 skipped"])
        self.assertEqual(self.run_file(body, plan.selection("file", "slow")), {"T.test_a": Outcome.OTHER_TIER, "T.test_b": PASSED})

    def test_a_timeout_kills_the_process_group(self):
        self.write({"hang.sh": "sleep 600 & echo $! >child; wait"})
        job = jobs.Job("hang", ["sh", "hang.sh"], self.root, None, 3)
        end = jobs.run(job, self.root / "log", threading.Event())
        self.assertEqual(results.cases_of(job, end), [Case("hang", "", FAILED, "timed out after 3 s")])
        self.wait_for_exit(int((self.root / "child").read_text()))

    def test_processes_that_a_test_leaves_are_killed(self):
        self.run_file("def test_a(self): pathlib.Path('child').write_text(str(subprocess.Popen(['sleep', '600']).pid))")
        self.wait_for_exit(int((self.root / "child").read_text()))

    def wait_for_exit(self, pid):
        def has_exited():
            try:
                return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z")
            except OSError:
                return True

        try:
            wait_until(has_exited, "the process to exit")
        except TimeoutError:
            os.kill(pid, 9)
            raise

    def test_a_missing_program_fails(self):
        job = jobs.Job("gone", [str(self.root / "gone")], self.root, self.root / "report", 60)
        (case,) = results.cases_of(job, jobs.run(job, self.root / "log", threading.Event()))
        self.assertEqual((case.outcome, case.message), (FAILED, f"cannot start {self.root}/gone: No such file or directory"))


class Rules(unittest.TestCase):
    def test_in_ci_only_expected_skips_are_skips(self):
        plan = Plan(skips={"a/T.test_tls": "no certificate"})
        expected, other = Case("a", "T.test_tls", SKIPPED), Case("b", "T.test_tls", SKIPPED)
        self.assertEqual([results.judged(case, plan, True).outcome for case in (expected, other)], [SKIPPED, FAILED])
        self.assertEqual(results.judged(other, plan, False).outcome, SKIPPED)

    def test_a_quarantined_failure_is_reported_and_is_no_pass(self):
        plan = Plan(quarantine={"a/T.*": "resets the connection"})
        cases = [results.judged(Case("a", name, outcome, "reset"), plan, True) for name, outcome in (("T.x", FAILED), ("T.y", PASSED))]
        self.assertEqual(results.summary(cases), ["quarantined: a/T.x: reset (known symptom: resets the connection)", "1 passed, 0 failed, 1 skipped"])

    def test_a_whole_test_is_in_one_tier(self):
        plan = Plan(slow={"a": "long"})
        self.assertEqual([plan.selection(test, tier) for test in "ab" for tier in ("gate", "slow")], [None, Selection(), Selection(), None])

    def test_a_sanitizer_omits_only_its_own_cases(self):
        plan = Plan(slow={"a/T.long": ""}, not_under={"tsan": {"a/T.memory": ""}})
        self.assertEqual([plan.selection("a", "gate", each).omitted for each in ("asan", "tsan")], [("T.long",), ("T.long", "T.memory")])

    def test_googletest_gets_the_selection_as_its_filter(self):
        job = discovery.Test("a", discovery.Kind.GTEST, ["a"]).job(Selection(omitted=("T.*", "U.long")), pathlib.Path("reports"), 1)
        self.assertIn("--gtest_filter=*-T.*:U.long", job.command)

    def test_a_long_expression_is_no_topic_of_scenarios(self):
        self.assertEqual(discovery.scenario_paths("name|" * 100), [])

    def test_keys_that_match_nothing_are_found(self):
        plan = Plan(slow={"a/T.x": "", "a/T.renamed": "", "b/T.unknown": ""}, limits={"removed": 5})
        self.assertEqual(results.stale_keys(plan, ["a", "b"], [Case("a", "T.x", Outcome.OTHER_TIER)]), ["a/T.renamed", "removed"])

    def test_a_build_without_tests_makes_no_key_stale(self):
        with tempfile.TemporaryDirectory() as build:
            suite = Suite(argparse.Namespace(build=build, tier="all"))
            self.assertEqual(suite.check_plan([Case("arm_trial", "T.x", PASSED)]), [])

    def test_a_long_run_warns(self):
        self.assertEqual(timings.phases("product=2400", 600), ["phases: product 2400 s, tests 600 s; 50.0 min in total"])
        self.assertIn("more than 50 minutes", timings.phases("product=2400", 601)[1])


class Coverage(unittest.TestCase):
    def test_a_header_is_not_a_library(self):
        files = ("clients/egress.h", "clients/redis/redis.cpp", "include/varpulis/varpulis.h")
        self.assertEqual([line_coverage.library_of(pathlib.Path(each)) for each in files], ["clients", "clients/redis", "apps/library"])

    def test_each_library_has_to_reach_the_floor(self):
        files = [{"filename": f"/clone/{name}", "summary": {"lines": {"covered": covered, "count": count}}}
                 for name, covered, count in (("src/a/x.cpp", 60, 60), ("src/a/deep/y.h", 10, 40), ("src/b/z.cpp", 699, 1000))]
        lines = line_coverage.libraries(files, pathlib.Path("/clone"))
        self.assertEqual(lines, {"src/a": (70, 100), "src/b": (699, 1000)})
        rows, has_passed = line_coverage.table(lines, 70)
        self.assertEqual((["below" in row for row in rows], has_passed), ([False, True], False))
        self.assertEqual([line_coverage.table(each, 69)[1] for each in (lines, {})], [True, False])


class Windows(unittest.TestCase):
    def test_every_omission_needs_a_reason(self):
        plan = windows.WindowsPlan(["kill"], {"kill/*.test_disk": "no rlimit", "cluster*": "no cluster", "gone": "stale"})
        tests = ["cluster_kill", "kill", "new"]
        self.assertEqual([plan.selection(test) for test in tests], [None, Selection(omitted=("*.test_disk",)), None])
        found = list(plan.omissions(tests, [Case("kill", "K.test_disk", Outcome.OTHER_TIER), Case("kill", "K.test_other", PASSED)]))
        self.assertEqual(found[:2], [Case("cluster_kill", "", SKIPPED, "no cluster"), Case("kill", "K.test_disk", SKIPPED, "no rlimit")])
        self.assertEqual([(case.test, case.outcome) for case in found[2:]], [("new", FAILED)])
        self.assertEqual(["'gone'" in case.message for case in plan.unmatched(tests)], [True])
