"""The program for ARM under qemu: it gives what that for x86-64 gives, and each goes on from what the other has stored.

usage: arm_trial.py PROGRAM   (for x86-64; `./dev arm` builds the other one)"""
import json
import pathlib
import shlex
import sqlite3
import subprocess
import sys
import unittest

from program import Program, main
from two_platforms import StateExchange, TwoPlatforms

ROOT = pathlib.Path(__file__).resolve().parents[3]
FOR_ARM = ROOT / "build/arm/apps/varpulis/varpulis"
# That of a Raspberry Pi 3 has the least that a processor of 64 bits may have.
EMULATOR = ["qemu-aarch64", "-cpu", "cortex-a53", "-L", str(ROOT / "build/sysroot")]


@unittest.skipUnless(FOR_ARM.exists(), "./dev arm builds the program for ARM")
class Both(TwoPlatforms):
    def setUp(self) -> None:
        super().setUp()
        self.x86, self.arm = Program.program, self.path("arm", f'#!/bin/sh\nexec {shlex.join([*EMULATOR, str(FOR_ARM)])} "$@"\n')
        pathlib.Path(self.arm).chmod(0o755)
        self.native, self.foreign = self.x86, self.arm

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


class State(StateExchange, Both):
    def test_what_releases_for_x86_have_stored_goes_on(self) -> None:
        self.passes(sys.executable, str(ROOT / "tests/integration/stored_test.py"), self.arm, "Stored", "StoredFiles")


if __name__ == "__main__":
    main()
