"""The pairs of ./dev bench cliffs: their table, their data and the comparison of their outputs."""
import os
import pathlib
import subprocess
import tempfile
import unittest

from bench.cliffs import events, pairs
from bench.cliffs.report import compare_outputs
from bench.cliffs.runs import Output
from bench.realistic.harness import Failure

PROGRAM = os.environ.get("VARPULIS", "")
ONE_PAIR = '[bases.plain]\nprogram = "stream Out = View"\n[pairs.some.changed]\nbase = "plain"\n'


class Table(unittest.TestCase):
    def test_names_are_unique_and_every_class_has_a_limit(self):
        loaded = pairs.load()
        self.assertEqual(len({pair.name for pair in loaded}), len(loaded))
        self.assertEqual({pair.class_name for pair in loaded if pair.instructions_max}, {pair.class_name for pair in loaded})

    def test_copies_repeat_only_the_numbered_lines(self):
        (pair,) = pairs.parse(ONE_PAIR + 'replace = { Out = "R$n" }\nappend = "stream All = View"\ncopies = 2')
        self.assertEqual(pair.variant.program, "stream R0 = View\nstream R1 = View\nstream All = View")

    def test_mistakes_are_named(self):
        for keys, message in [('replace = { Order = "Ship" }', "'Order' does not occur"), ('date = "views"', "unknown key 'date'"),
                              ('data = "view"', "unknown data set 'view'"), ("", "equals its base"),
                              ('mode = "server"\ninstructions_max = 2', "has instructions_max")]:
            with self.subTest(keys), self.assertRaisesRegex(Failure, message):
                pairs.parse(ONE_PAIR + keys)

    @unittest.skipUnless(os.path.isfile(PROGRAM), "VARPULIS does not name an executable")
    def test_every_program_passes_check(self):
        sides = {side.program: (pair.name, side.suffix) for pair in pairs.load() for side in (pair.base, pair.variant)}
        with tempfile.TemporaryDirectory() as folder:
            events.write_users(pathlib.Path(folder))
            for program, (name, suffix) in sides.items():
                with self.subTest(name):
                    pathlib.Path(folder, name + suffix).write_text(program + "\n", encoding="utf-8")
                    done = subprocess.run([os.path.abspath(PROGRAM), "check", name + suffix], cwd=folder, capture_output=True, text=True, check=False)
                    self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Data(unittest.TestCase):
    def test_the_seed_determines_the_events(self):
        for name, data_set in events.DATA_SETS.items():
            with self.subTest(name):
                first, again, other = (list(data_set.events(events.Traffic(seed, 200, 10))) for seed in (1, 1, 2))
                self.assertEqual(len(first), 200)
                self.assertEqual(first, again)
                self.assertNotEqual(first, other)

    def test_late_events_differ_only_in_their_order(self):
        ordered, late = (list(events.DATA_SETS[name].events(events.Traffic(1, 500, 50))) for name in ("shop", "shop-late"))
        self.assertEqual(ordered, sorted(ordered, key=lambda event: event["timestamp"]))
        self.assertNotEqual(ordered, late)
        self.assertCountEqual(ordered, late)


class Outputs(unittest.TestCase):
    def test_relations(self):
        for relation, base, variant, needs_rows, holds in [
                ("same", "ab", "ab", True, True), ("same", "ab", "ba", True, False), ("reordered", "ab", "ba", True, True),
                ("reordered", "ab", "abb", True, False), ("unrelated", "a", "b", True, True), ("same", "", "", True, False),
                ("same", "", "", False, True), ("same", "a", "", False, False)]:
            with self.subTest(relation=relation, base=base, variant=variant), tempfile.TemporaryDirectory() as folder:
                path, outputs = pathlib.Path(folder, "rows"), []
                for rows in (base, variant):
                    path.write_text("".join(f"{row}\n" for row in rows), encoding="utf-8")
                    outputs.append(Output.of(path))
                self.assertEqual(compare_outputs(relation, *outputs, needs_rows)[1], holds)
