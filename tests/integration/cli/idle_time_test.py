"""Time on a pipe that stays open: batches, late uploads and slow clocks.   usage: idle_time_test.py PROGRAM"""
import json
import select
import time

from program import SLOWDOWN, Program, assert_names, main, read_until

PAID = "stream Paid = Order as a -> Payment {0} .partition_by(id) .within({1}) .emit(id: a.id)\n"
UNPAID = "stream Unpaid = Order as a -> NOT Payment {0} .partition_by(id) .within({1}) .emit(id: a.id)\n"


def lines(*events):
    """Each event is a type, a time in seconds and a key."""
    return "".join(json.dumps({"event_type": kind, "timestamp": 1_700_000_000_000 + round(1000 * at), "id": key}) + "\n" for kind, at, key in events)


def pair(at, key, seconds):
    return ("Order", at, key), ("Payment", at + seconds, key)


def results(text):
    return [(row["event_type"], row["id"]) for row in map(json.loads, text.splitlines())]


class IdleTime(Program):
    def begin(self, rules, *options):
        self.live = self.start("run", self.path("rules.vpl", rules), *options)

    def write(self, *events):
        self.live.input.write(lines(*events))
        self.live.input.flush()

    def test_max_delay_keeps_idle_time_from_passing_the_next_batch(self):
        self.begin((PAID + UNPAID).format("", "200ms"), "--idle-timeout", "100ms", "--max-delay", "10m")
        self.write(*pair(-0.2, 10, 0.1), ("Order", 0, 20))
        first = read_until(self.live.output, "\n")
        time.sleep(1)  # the pause between the batches
        self.write(*pair(0.02, 1, 0.02), *pair(0.05, 2, 0.02), *pair(0.5, 30, 0.05))
        rest = self.live.process.communicate(timeout=60 * SLOWDOWN)[0]
        self.assertEqual(results(first + rest), [("Paid", 10), ("Paid", 1), ("Paid", 2), ("Unpaid", 20), ("Paid", 30)])

    def test_a_late_upload_matches_at_once_with_a_time_per_key(self):
        self.begin((PAID + UNPAID).format(".watermark(per_key: 2h)", "60s"))
        self.write(*pair(1200, 10, 5), *pair(0, 1, 5), *pair(60, 2, 5), *pair(120, 3, 5))
        self.assertEqual(results(read_until(self.live.output, '"id": 3}\n')), [("Paid", 10), ("Paid", 1), ("Paid", 2), ("Paid", 3)])
        self.assertEqual(self.live.process.communicate(timeout=60 * SLOWDOWN)[0], "")

    def test_unrelated_old_events_do_not_freeze_time(self):
        self.begin(UNPAID.format("", "500ms"), "--idle-timeout", "500ms")
        self.write(("Order", 0, 21))
        for i in range(int(200 * SLOWDOWN)):
            self.write(("Battery", i / 10 - 3600, 0))
            if select.select([self.live.output], [], [], 0.1)[0]:
                break
        self.assertEqual(results(read_until(self.live.output, "\n", seconds=0)), [("Unpaid", 21)])

    def test_dropped_late_rows_do_not_hold_the_watermark(self):
        self.begin(UNPAID.format(".watermark(out_of_order: 1s)", "60s"), "--idle-timeout", "30s")
        self.write(*(each for i in range(9) for each in (("Order", 22 * i, i), ("Payment", 22 * i - 3600, 1000 + i))))
        self.assertEqual(results(read_until(self.live.output, '"id": 5', seconds=25)), [("Unpaid", i) for i in range(6)])

    def test_a_jump_in_a_file_is_named(self):
        events = [each for i in range(200) for each in pair(i, i, 0.5)]
        self.path("rules.vpl", PAID.format("", "10s"))
        self.path("gap.jsonl", lines(*events, *pair(7200, 777, 1)))
        self.path("jump.jsonl", lines(*events[:100], ("Order", 7200, 777), *events[100:]))
        self.assertNotIn("moved time", self.run_program("run", "rules.vpl", "gap.jsonl").stderr)
        assert_names(self.run_program("run", "rules.vpl", "jump.jsonl").stderr, "`Order`", "id: 777", "2023-11-15T00:13:20", "moved time")


if __name__ == "__main__":
    main()
