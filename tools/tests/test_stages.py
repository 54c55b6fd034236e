"""./dev ci with its records, in a clone whose stages run small test programs through the real runner."""
import pathlib
import shutil
import signal
import subprocess
import sys
import time
import unittest

from tools.stages import parsers, records
from tools.suite import fuzzers, oracles
from tools.suite.plan import Plan
from tools.tests.clone_case import CloneCase

ROOT = pathlib.Path(__file__).resolve().parents[2]
STAGES = """
stages=(asan tsan fuzz docs)
stage_asan() { suite asan --kinds programs --variant asan --jobs 1; }
stage_tsan() { echo tsan >>build/ran; }
stage_fuzz() { true; }
stage_docs() { true; }
"""


class Stages(CloneCase):
    def setUp(self):
        super().setUp()
        for name in ("dev", ".python-version"):
            shutil.copy(ROOT / name, self.root)
        shutil.copytree(ROOT / "tools", self.root / "tools", ignore=shutil.ignore_patterns("__pycache__", "last_passed", "tests"))
        self.write({"tests/integration/waiting.py": (ROOT / "tests/integration/waiting.py").read_text()})
        tests = "".join(f'add_test({name} /bin/sh -c "cd ../..; echo {name} >>build/ran; . ./{name}.sh")\n' for name in "ab")
        self.first = self.commit({".gitignore": "build\n__pycache__\n", "tools/dev/shared/stages.sh": STAGES, "tests/plan.toml": "",
                                  "build/asan/CTestTestfile.cmake": tests, "build/asan/build.ninja": "", "build/ran": "",
                                  "a.sh": "true\n", "b.sh": "true\n"})
        (self.root / "build/venv").symlink_to(sys.prefix)  # creating one takes seconds

    def dev(self, *arguments, status=0):
        done = subprocess.run([self.root / "dev", *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def ran(self):
        return (self.root / "build/ran").read_text().split()

    def test_only_a_passing_stage_is_recorded(self):
        self.dev("ci", "--full", "asan", "tsan")
        second = self.commit({"b.sh": "false\n"})
        self.assertIn("stage asan: failed", self.dev("ci", "--full", "asan", "tsan", status=1))
        self.assertEqual((self.root / "tools/last_passed").read_text(), f"asan {self.first}\ntsan {second}\n")

    def test_resuming_runs_only_failures_and_records_the_oldest_commit(self):
        broken = self.commit({"b.sh": "false\n"})
        self.dev("ci", "--full", "asan", "tsan", status=1)
        self.dev("ci", "--resume", "asan", "tsan", status=1)
        self.write({"b.sh": "true\n"})
        self.assertIn("b.sh has uncommitted changes", self.dev("ci", "--resume", "asan", status=1))
        self.commit({})
        self.assertIn("2 passed, 0 failed", self.dev("ci", "--resume", "asan", "tsan"))
        self.assertEqual(self.ran(), ["a", "b", "tsan", "b", "b"])
        self.assertEqual(records.read(self.root)["asan"], broken)
        self.commit({"b.sh": "false\n"})
        self.assertFalse(records.age_of(self.root, "asan").is_current)

    def test_an_interrupted_run_continues(self):
        self.commit({"b.sh": "[ -e build/proceed ] || sleep 60\n"})
        self.dev("ci", "--full", "tsan")
        with subprocess.Popen([self.root / "dev", "ci", "--full", "asan", "tsan"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            while "b" not in self.ran() and process.poll() is None:
                time.sleep(0.05)
            process.send_signal(signal.SIGTERM)
            self.assertIn("interrupted", process.communicate(timeout=30)[0])
        self.assertNotIn("asan", records.read(self.root))
        self.write({"build/proceed": ""})
        self.dev("ci", "--resume", "asan", "tsan")
        self.assertEqual(self.ran(), ["tsan", "a", "b", "b", "tsan"])
        self.assertTrue(records.age_of(self.root, "asan").is_current)

    def test_results_of_a_discarded_commit_are_not_reused(self):
        self.commit({"b.sh": "false\n"})
        self.dev("ci", "--full", "asan", status=1)
        self.git("reset", "--hard", self.first)
        self.assertIn("not an ancestor of HEAD", self.dev("ci", "--resume", "asan", status=1))

    def test_a_report_of_a_sanitizer_fails_a_test_that_exits_with_0(self):
        self.commit({"b.sh": 'eval "$ASAN_OPTIONS"; echo "SUMMARY: heap-use-after-free" >"$log_path.42"\n'})
        for action in ("--full", "--resume"):
            self.assertIn("FAILED: b/b.sanitizer.42: heap-use-after-free", self.dev("ci", action, "asan", status=1))
        self.assertEqual(self.ran(), ["a", "b", "b"])

    def test_uncommitted_code_is_not_recorded(self):
        self.write({"new.cpp": ""})
        self.assertIn("not recorded", self.dev("ci", "--full", "tsan"))
        self.commit({"b.sh": "echo edited >>new.cpp\n"})
        self.assertIn("new.cpp has uncommitted changes", self.dev("ci", "--full", "asan"))
        self.assertEqual(records.read(self.root), {})

    def test_the_stalest_stage_comes_first(self):
        self.dev("ci", "--full", "fuzz")
        second = self.commit({"new.cpp": "1\n2\n3\n"})
        self.dev("ci", "--full", "tsan", "docs")
        self.commit({"README.md": "1\n2\n"})
        self.assertEqual([" ".join(line.split()) for line in self.dev("ci", "--stale").splitlines()],
                         ["asan no record", f"fuzz passed at {self.first[:8]}; changed since: lines 3, files 1",
                          f"docs passed at {second[:8]}; changed since: lines 2, files 1", f"tsan passed at {second[:8]}; current"])

    def test_a_record_of_an_unknown_commit_is_not_current(self):
        records.write(self.root, "asan", "1" * 40)
        self.assertIn("not in this clone's history", self.dev("ci", "--stale", "asan"))

    def test_a_release_needs_current_records(self):
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", self.root / "build/key"], check=True)
        steps = "tools/dev/shared/release.sh"
        self.commit({steps: (ROOT / steps).read_text() + "check_release_host() { echo building; exit; }\n"})
        release = ("release", "--key", "build/key")
        self.dev("ci", "--full", "asan", "fuzz")
        self.assertIn("current code: tsan (no record). Hint", self.dev(*release, status=1))
        self.dev("ci", "--full", "tsan")
        self.commit({"CHANGELOG.md": "text\n"})
        self.assertIn("building", self.dev(*release))
        self.commit({"src/new.cpp": "1\n"})
        self.assertIn("run ./dev ci --full asan tsan fuzz", self.dev(*release, status=1))

    def test_the_gate_fuzzes_only_after_a_parser_has_changed(self):
        def phase():
            script = '. tools/dev/shared/shell.sh; . tools/dev/shared/sanitizers.sh; run_fuzzers() { echo "$@"; }; sanitize_changed_parsers'
            return subprocess.run(["bash", "-euc", script], cwd=self.root, capture_output=True, text=True, check=True).stdout

        commit = self.commit({"src/net/CMakeLists.txt": "varpulis_library(net)", "src/net/frame_fuzzer.cpp": "", "src/net/reader.cpp": ""})
        self.assertEqual(phase(), "0 frame_fuzzer\n")
        records.write(self.root, "parsers", commit)
        self.commit({"src/server/route.cpp": ""})
        self.assertEqual(phase(), "")
        self.write({"src/net/reader.cpp": "1\n"})
        self.assertEqual(phase(), "0 frame_fuzzer\n")
        self.commit({})
        self.assertEqual(phase(), "0 frame_fuzzer\n")


class Oracles(unittest.TestCase):
    def omitted(self, *changed):
        return oracles.unaffected(ROOT, Plan.read(ROOT / "tests/plan.toml").when_changed, changed)

    def test_a_long_test_runs_after_a_change_of_its_inputs(self):
        self.assertEqual(self.omitted("src/server/route.cpp", "tests/integration/api.py"), ["oracle", "sim_test", "trend_oracle"])
        self.assertEqual(self.omitted("src/cluster/election/election.cpp"), ["oracle", "trend_oracle"])
        self.assertEqual(self.omitted("tests/oracle/matcher.cpp"), ["sim_test"])
        for file in ("src/pattern/matcher.cpp", "src/ops/window.cpp", "src/base/result.h", "cmake/toolchain.cmake"):
            self.assertEqual(self.omitted(file), [], file)

    def test_it_runs_without_a_usable_record(self):
        self.assertEqual(oracles.unaffected(ROOT, {"oracle": ["engine"]}, None), [])

    def test_a_misspelled_input_is_an_error(self):
        with self.assertRaisesRegex(SystemExit, "unknown input 'egnine'"):
            oracles.unaffected(ROOT, {"oracle": ["egnine"]}, [])


class Fuzzers(unittest.TestCase):
    def test_every_fuzzer_starts_from_its_seeds(self):
        names = [source.stem for source in parsers.sources(ROOT)]
        self.assertCountEqual(names, [f"{each.name}_fuzzer" for each in (ROOT / "tests/fuzz").iterdir() if each.is_dir()])
        for name in names:
            seeds = fuzzers.arguments(ROOT, name, 0)[0].removeprefix("-seed_inputs=").split(",")
            self.assertTrue(all((ROOT / seed).is_file() for seed in seeds), seeds)
        self.assertRaisesRegex(SystemExit, "new_fuzzer has no seeds", fuzzers.arguments, ROOT, "new_fuzzer", 0)

    def test_a_change_selects_the_fuzzers_that_use_it(self):
        for file, selected, other in [("src/formats/parquet/column_reader.cpp", "parquet", "websocket"), ("src/formats/shared/compression/block_compression.cpp", "parquet", "jwt"),
                                      ("src/base/base64.cpp", "jwt", "pattern"), ("tests/fuzz/json/new", "json", "json_lines"),
                                      ("src/transfer/archive.cpp", "archive", "parquet"), ("src/live/message_batch.cpp", "recording_file", "wait_list"),
                                      ("apps/c_api/typed_json.cpp", "typed_json", "json")]:
            with self.subTest(file):
                found = parsers.affected(ROOT, [file])
                self.assertIn(f"{selected}_fuzzer", found)
                self.assertNotIn(f"{other}_fuzzer", found)

    def test_other_changes_select_none(self):
        self.assertEqual(parsers.affected(ROOT, ["src/server/call.cpp", "src/live/intake.cpp", "src/net/loop_test.cpp"]), [])
