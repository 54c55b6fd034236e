"""The program for ARM under qemu: it gives what that for x86-64 gives, and each goes on from what the other has stored.

usage: arm_trial.py PROGRAM   (for x86-64; `./dev arm` builds the other one)"""
import json
import pathlib
import shlex
import shutil
import sqlite3
import subprocess
import sys
import unittest

from api import Api
from connectors import wait_until
from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
FOR_ARM = ROOT / "build/arm/apps/varpulis/varpulis"
STORED = ROOT / "tests/stored"
# That of a Raspberry Pi 3 has the least that a processor of 64 bits may have.
EMULATOR = ["qemu-aarch64", "-cpu", "cortex-a53", "-L", str(ROOT / "build/sysroot")]

LIVE = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Sums = T.from(Log) .partition_by(key) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum) .to(Out)
"""
SUMS = "stream Sums = T .partition_by(key) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"


@unittest.skipUnless(FOR_ARM.exists(), "./dev arm builds the program for ARM")
class Both(Program):
    def setUp(self) -> None:
        super().setUp()
        self.x86, self.arm = Program.program, self.path("arm", f'#!/bin/sh\nexec {shlex.join([*EMULATOR, str(FOR_ARM)])} "$@"\n')
        pathlib.Path(self.arm).chmod(0o755)
        self.orders = {"x86 first": (self.x86, self.arm), "ARM first": (self.arm, self.x86)}

    def by(self, program: str, *arguments: str) -> str:
        self.program = program
        return self.run_program(*arguments).stdout

    def passes(self, *command: str) -> str:
        done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-3000:])
        return done.stdout


class Results(Both):
    def test_scenarios_under_every_configuration(self) -> None:
        for configuration in sorted((ROOT / "tests/configs").glob("*.json")):
            with self.subTest(configuration.stem):
                told = self.passes(self.arm, "test", "tests/scenarios", "tests/diagnostics", "examples", "--config", str(configuration))
                print(f"{configuration.stem}: {told.splitlines()[-1]}", file=sys.stderr)

    def test_floats_are_the_same_to_the_last_digit(self) -> None:
        """With fused multiplications and additions, which compilers for ARM like, they are not."""
        self.path("rules.vpl", "stream Each = T .emit(line: v * 1.1 + w, root: sqrt(v * v + w * w))\n"
                               "stream All = T .window(10) .aggregate(mean: avg(v), spread: stddev(v), smooth: ema(v, 5), high: percentile(v, 0.9))\n"
                               "    .emit(mean: mean, spread: spread, smooth: smooth, high: high)\n")
        self.path("T.jsonl", "".join(json.dumps({"type": "T", "v": n * 7919 % 1000 / 7, "w": n / 3}) + "\n" for n in range(2000)))
        wanted, found = (self.by(program, "run", "--json", "rules.vpl", "T.jsonl").splitlines() for program in (self.x86, self.arm))
        self.assertEqual(len(wanted), 2200)
        self.assertEqual(found, wanted)

    def test_a_loadable_part_is_loaded(self) -> None:
        base = sqlite3.connect(self.path("plant.db"))
        base.executescript("CREATE TABLE assets (unit TEXT, site TEXT); INSERT INTO assets VALUES ('B1', 'Aarhus');")
        base.close()
        self.program = self.arm
        rows, told = self.simulate('connector Assets = database(url: "sqlite://plant.db", query: "SELECT site FROM assets WHERE unit = $1")\n'
                                   "stream S = T .enrich(Assets, key: unit, fields: [site]) .emit(site: site)", [{"unit": "B1"}])
        self.assertEqual([row["site"] for row in rows], ["Aarhus"], told)


class State(Both):
    def test_what_releases_for_x86_have_stored_goes_on(self) -> None:
        self.passes(sys.executable, str(ROOT / "tests/integration/stored_test.py"), self.arm, "Stored", "StoredFiles")

    def test_each_goes_on_from_the_checkpoints_of_the_other(self) -> None:
        """With a program for each kind of state. One that never changes its processor says what has to come out."""
        events = (STORED / "all.jsonl").read_text(encoding="utf-8").splitlines(keepends=True)
        programs = {file.read_text(encoding="utf-8"): file for file in sorted(STORED.glob("*/*/program.vpl"))}
        self.assertGreaterEqual(len(programs), 14)

        def in_two_runs(rules: pathlib.Path, first: str, second: str) -> list[str]:
            shutil.rmtree(self.path("state"), ignore_errors=True)
            return [self.by(program, "run", "-f", str(rules), "--checkpoint-dir", "state", "--json", self.path("all.jsonl", "".join(events[:count])))
                    for program, count in ((first, len(events) // 2), (second, len(events)))]

        for rules in programs.values():
            wanted = in_two_runs(rules, self.x86, self.x86)
            self.assertNotEqual(wanted[1], "", rules)
            for name, order in self.orders.items():
                with self.subTest(f"{rules.parent.name}, {name}"):
                    self.assertEqual(in_two_runs(rules, *order), wanted)

    def run_live(self, program: str, folder: pathlib.Path, events: list[tuple[str, int]], sums: list[int]) -> None:
        """Adds events, waits until the sums are there, and kills the program, so that its journal alone has the events."""
        with (folder / "events.jsonl").open("a", encoding="utf-8") as file:
            file.writelines(json.dumps({"key": key, "v": v, "note": "n" * 5000}) + "\n" for key, v in events)
        out = folder / "out.jsonl"

        def written() -> list[int]:
            return [json.loads(line)["sum"] for line in out.read_text(encoding="utf-8").splitlines() if line.endswith("}")] if out.exists() else []

        command = [program, "run", "-q", self.path("rules.vpl", LIVE), "--state-dir", "state", "--checkpoint-interval", "1h"]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, cwd=folder) as process:
            try:
                wait_until(lambda: written() == sums or process.poll() is not None, f"the sums {sums}")
            finally:
                process.kill()
        self.assertEqual(written(), sums)

    def test_each_goes_on_from_the_journal_of_the_other(self) -> None:
        for name, (first, second) in self.orders.items():
            with self.subTest(name):
                folder = pathlib.Path(self.path(name))
                folder.mkdir()
                self.run_live(first, folder, [("a", 1), ("a", 2), ("b", 10), ("b", 20), ("b", 30)], [60])
                self.assertRegex(self.by(second, "state", "show", str(folder / "state")), r"after the newest checkpoint: \d+ entr\w+ with 5 messages")
                self.run_live(second, folder, [("a", 4)], [60, 7])

    def test_each_goes_on_from_the_folder_of_a_server_of_the_other(self) -> None:
        """The first event is in a checkpoint, the second in the journal alone."""
        for name, (first, second) in self.orders.items():
            with self.subTest(name):
                self.program = first
                api = Api(self, "--state-dir", name, key="secret")
                pipeline = api.deploy(SUMS)
                api.inject(pipeline, "T", key="å", v=1)
                api.stop()
                api.start()
                api.inject(pipeline, "T", key="å", v=2)
                api.kill()
                self.program = second
                api.start()
                self.assertEqual([row["fields"] for row in api.inject(pipeline, "T", key="å", v=4)], [{"sum": 7}])
                api.stop()


if __name__ == "__main__":
    main()
