"""The limit of a wait, on a simulated clock."""
import os
import subprocess
import unittest
from unittest import mock

from tests.integration import waiting


class Limits(unittest.TestCase):
    def setUp(self):
        self.now, self.starved_share = 0.0, 0.0
        self.enterContext(mock.patch.multiple(waiting, SLOWDOWN=1, time=mock.Mock(monotonic=lambda: self.now, sleep=self.advance),
                                              processor_waits=lambda pid: [("idle", 0), ("worker", self.now * self.starved_share)]))

    def advance(self, seconds):
        self.now += seconds

    def time_to_fail(self, **options):
        with self.assertRaisesRegex(TimeoutError, "the rows"):
            waiting.wait_until(lambda: False, lambda: "the rows", 10, interval=0.5, **options)
        return self.now

    def test_it_returns_the_first_true_result(self):
        self.assertEqual(waiting.wait_until(iter([None, [], [7]]).__next__), [7])

    def test_a_wait_without_progress_fails_at_its_limit(self):
        self.assertEqual(self.time_to_fail(), 10)

    def test_progress_restarts_the_period(self):
        self.assertEqual(self.time_to_fail(progress=lambda: min(self.now // 8, 5)), 5 * 8 + 10)

    def test_waiting_for_a_processor_does_not_count(self):
        self.starved_share = 0.75
        self.assertEqual(self.time_to_fail(), 1 + 9 * 4)  # the first second always counts


class Processes(unittest.TestCase):
    def test_the_threads_of_descendants_are_observed(self):
        with subprocess.Popen(["sh", "-c", "sh -c 'echo $$; exec cat'; true"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as child:
            grandchild = child.stdout.readline().strip()
            self.assertLessEqual({str(os.getpid()), str(child.pid), grandchild}, dict(waiting.processor_waits(os.getpid())).keys())
