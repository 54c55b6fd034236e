"""A changed program takes over: told before, after a restart, and while it runs.   usage: reload_test.py PROGRAM"""
import json

import program

OLD = """const least = 10
stream Big = Order .where(total > least) .emit(total: total)
stream Sums = Order .window(3) .aggregate(sum: sum(total)) .emit(sum: sum)
stream First = Order .limit(2) .emit(total: total)
"""
NEW = """const least = 20
stream Big = Order .where(total > least) .emit(total: total)
stream Sums = Order .window(4) .aggregate(sum: sum(total)) .emit(sum: sum)
stream First = Order .limit(3) .emit(total: total)
stream Late = Order .where(total > 100) .emit()
"""


def orders(*totals: int) -> str:
    return "".join(f'{{"event_type": "Order", "timestamp": {n}, "total": {total}}}\n' for n, total in enumerate(totals, 1))


def shown(output: str) -> list[tuple[str, int]]:
    """Stream and number of each output."""
    rows = [json.loads(line) for line in output.splitlines()]
    return [(row["event_type"], row.get("total", row.get("sum"))) for row in rows]


class Reload(program.Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("old.vpl", OLD)
        self.path("new.vpl", NEW)

    def states(self, *arguments: str) -> dict[str, str]:
        changes = json.loads(self.run_program("plan", *arguments, "--format", "json").stdout)
        return {change["stream"]: change["state"] for change in changes}

    def test_plan_tells_what_goes_on(self) -> None:
        self.assertEqual(self.states("old.vpl", "new.vpl"), {"Big": "goes_on", "Sums": "begins_anew", "First": "goes_on", "Late": "new"})
        self.assertEqual(set(self.states("old.vpl", "old.vpl").values()), {"unchanged"})
        self.assertIn("window(4)", self.run_program("plan", "old.vpl", "new.vpl").stdout)
        self.run_program("plan", "old.vpl", code=2)

    def test_restart_with_a_changed_program(self) -> None:
        self.path("events.jsonl", orders(5, 15, 25, 30))
        begun = self.run_program("run", "-f", "old.vpl", "--checkpoint-dir", "state", "events.jsonl")
        self.assertEqual(shown(begun.stdout), [("First", 5), ("Big", 15), ("First", 15), ("Big", 25), ("Sums", 45), ("Big", 30)])
        self.assertIn("window(3)", self.run_program("state", "show", "state").stdout)
        self.assertEqual(self.states("new.vpl", "--state", "state"), {"Big": "goes_on", "Sums": "begins_anew", "First": "goes_on", "Late": "new"})
        # The third First, windows of four, and orders above 20.
        self.path("events.jsonl", orders(5, 15, 25, 30, 7, 18, 21, 1))
        went_on = self.run_program("run", "-f", "new.vpl", "--checkpoint-dir", "state", "events.jsonl")
        self.assertEqual(shown(went_on.stdout), [("First", 7), ("Big", 21), ("Sums", 47)])
        self.assertIn("the program has changed since the checkpoint", went_on.stderr)

    def test_changing_the_result_time_keeps_open_windows(self) -> None:
        rules = """stream Plain = Order .window(1m, time: TIME) .aggregate(sum: sum(total)) .emit(sum: sum)
stream Sorted = Order .watermark() .window(1m, time: TIME) .aggregate(sum: sum(total)) .emit(sum: sum)
stream Keyed = Order .watermark(per_key: 1m) .partition_by(k) .window(1m, time: TIME) .aggregate(sum: sum(total)) .emit(sum: sum)
"""
        for time in ("last", "end"):
            self.path(f"{time}.vpl", rules.replace("TIME", time))
        self.assertEqual(set(self.states("last.vpl", "end.vpl").values()), {"goes_on"})
        self.path("events.evt", "@0s Order {k: 1, total: 5}\n")
        self.run_program("run", "-f", "last.vpl", "--checkpoint-dir", "state", "events.evt")
        self.path("events.evt", "@0s Order {k: 1, total: 5}\n@1s Order {k: 1, total: 1}\n")
        output = self.run_program("run", "-f", "end.vpl", "--checkpoint-dir", "state", "events.evt").stdout
        self.assertEqual(sorted(shown(output)), [("Keyed", 6), ("Plain", 6), ("Sorted", 6)])
        self.assertEqual({json.loads(line)["timestamp"] for line in output.splitlines()}, {"1970-01-01T00:00:59.999999999Z"})

    def test_takes_the_file_over_while_it_runs(self) -> None:
        self.path("rules.vpl", OLD)
        run = self.start("run", "-f", "rules.vpl", "--watch", "--json")
        assert run.process.stderr is not None
        lines = [run.ask(orders(15).strip()), run.output.readline()]
        self.assertEqual(shown("".join(lines)), [("Big", 15), ("First", 15)])
        self.path("rules.vpl", "stream Big = Order .were(total > 1)\n")
        while "cannot reload" not in run.process.stderr.readline():
            pass
        self.path("rules.vpl", NEW)
        while "was reloaded after 1 events" not in run.process.stderr.readline():
            pass
        out, _ = run.process.communicate(orders(15, 25), timeout=60)
        self.assertEqual(shown(out), [("First", 15), ("Big", 25), ("First", 25)])


if __name__ == "__main__":
    program.main()
