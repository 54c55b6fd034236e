"""The comparison with other engines: its page, and a short run if the engines have been fetched (./dev bench --peers)."""
import pathlib
import sys
import unittest
import xml.etree.ElementTree as xml

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "bench" / "peers"))

import chart
import engines
import page
import timing

import workloads

FILTER = workloads.WORKLOADS[0]


def row(peer_name, peer, **others):
    return {"name": "W1", "title": FILTER.title, "ours": 200e6, "ours_runs": [190e6, 200e6, 210e6], "peer": peer, "peer_name": peer_name,
            "ratio": 200e6 / peer, "must": 30, "outputs": 890, "peer_outputs": 890, "exact": True,
            "peer_warm_up": [peer] * 4, "peer_runs": [peer] * 3, "peer_warm_up_seconds": 6, "peer_converged": True} | others


def report(*rows):
    return {"machine": "a <machine>", "commit": "abc", "other_load": {"W1": 0.02}, "unfinished": {}, "workloads": list(rows)}


class Page(unittest.TestCase):
    def test_tells_what_is_met_and_what_is_not(self):
        text = page.page(report(row("Esper", 2e6), row("Siddhi", 4e6)))
        self.assertIn("Varpulis is 50 ×", text)
        self.assertIn("200 M (190 M to 210 M)", text)
        self.assertIn("meets 1 of 1 speedup targets.", text)
        self.assertIn("meets 0 of 1 speedup targets and misses W1.", page.page(report(row("Siddhi", 10e6))))

    def test_a_workload_without_a_target_does_not_count_as_met(self):
        self.assertIn("meets 1 of 1 speedup targets.", page.page(report(row("Esper", 2e6), row("Esper", 2e6, name="W5", must=None))))

    def test_tells_who_is_ahead_and_who_has_other_results(self):
        text = page.page(report(row("Esper", 400e6, exact=False, peer_outputs=891)))
        self.assertIn("Faster than Varpulis: Esper in W1.", text)
        self.assertIn("**891 in the other engine**", text)

    def test_the_picture_is_well_formed_and_marks_what_we_ask(self):
        picture = xml.fromstring(chart.chart(report(row("Esper", 2e6), row("Siddhi", 4e6))))
        marks = [each for each in picture.iter() if each.get("class") == "must"]
        self.assertEqual(len(marks), 2)  # one explains the other

    def test_reports_what_weakens_a_figure(self):
        self.assertNotIn("**not converged**", page.page(report(row("Esper", 2e6))))
        text = page.page(report(row("Esper", 2e6, peer_converged=False)) | {"unfinished": {"W1": ["Siddhi"]}})
        for part in ("4 (6 s) + 3, **not converged**", "had not converged in W1", "Siddhi | did not finish", "at most 2% (W1)"):
            self.assertIn(part, text)


class Scripted:
    """An engine whose runs take these seconds, and which then fails."""

    def __init__(self, seconds):
        self.seconds, self.now = list(seconds), 0

    def turn(self):
        if not self.seconds:
            raise engines.Failure("out of memory")
        self.now += self.seconds[0]
        return self.seconds.pop(0)


class WarmUp(unittest.TestCase):
    def measure(self, seconds):
        engine = Scripted(seconds)
        return timing.measure([engine], 5, lambda: engine.now)[0]

    def test_outlasts_a_short_plateau(self):
        found = self.measure([3, 1, 1, 1] + [0.5] * 20)
        self.assertEqual((found.measured, found.converged), ([0.5] * 5, True))

    def test_ends_although_small_gains_add_up(self):
        found = self.measure(2 * 0.97 ** run for run in range(100))
        self.assertAlmostEqual(found.warm_up_seconds, timing.WARM_UP_SECONDS_MAX, delta=2)
        self.assertFalse(found.converged)

    def test_a_gain_in_the_measured_runs_is_not_convergence(self):
        self.assertFalse(self.measure([2] * 3 + [1] * 5).converged)

    def test_only_very_slow_engines_are_measured_once(self):
        self.assertEqual([(len(found.measured), found.converged) for found in map(self.measure, ([10] * 9, [50] * 9))], [(5, True), (1, False)])

    def test_a_failure_is_recorded_in_either_phase(self):
        for runs in (1, 4):
            self.assertIsNotNone(self.measure([2] * runs).failure)


class Workloads(unittest.TestCase):
    def test_each_has_a_query_of_ours(self):
        for workload in workloads.WORKLOADS:
            self.assertIsNotNone(workloads.program(workload, "vpl"), workload.name)

    def test_many_rules_are_written_out(self):
        rules = next(each for each in workloads.WORKLOADS if each.name == "W13a")
        for language in ["vpl", "epl", "siddhi"]:
            text = workloads.program(rules, language) or ""
            self.assertGreaterEqual(len(text.splitlines()), 1000)
            self.assertNotIn("$", text)


class Engines(unittest.TestCase):
    def test_other_engines_filter_as_we_do(self):
        here = [each for each in engines.PEERS if each.has(FILTER)]
        if not here:
            self.skipTest("the other engines are not here: ./dev bench --peers fetches them")
        for engine in here:
            with self.subTest(engine.name):
                player = engines.start(engine, FILTER, 1000)
                self.addCleanup(player.close)
                self.assertEqual((player.outputs, player.sum), (890, 84550.0))
                self.assertGreater(player.turn(), 0)
