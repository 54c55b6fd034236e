"""Runs that are killed at random moments and go on write the same file as one that is left alone.

usage: kill_test.py PROGRAM [--moments N] [--seed N]
"""
import argparse
import collections
import json
import os
import pathlib
import random
import resource
import signal
import subprocess
import sys
import time

from program import Program, Row, main

RULES = """
connector Out = file(path: "out.jsonl")
stream Large = Order .where(value > 900) .emit(id: id, value: value) .to(Out)
stream Sums = Order .partition_by(user) .window(20s) .aggregate(n: count(), total: sum(value)) .emit(user: user, n: n, total: total) .to(Out)
stream Paid = Order as o -> Payment where order == o.id as p .within(1m) .emit(id: o.id, value: o.value) .to(Out)
"""
EVENTS = 12_000


class Runs(Program):
    """The input and the checks, without test cases."""
    moments = 20
    seed = 1

    def setUp(self) -> None:
        super().setUp()
        self.chance = random.Random(self.seed)
        self.folder_path = pathlib.Path(self.folder.name)
        self.path("rules.vpl", RULES)
        self.events = list(self.make_events())
        self.path("events.jsonl", "".join(json.dumps(event) + "\n" for event in self.events))

    def make_events(self) -> "collections.abc.Iterator[Row]":
        """Orders, and after most of them a payment within the minute; one event every 100 ms."""
        unpaid: list[int] = []
        for i in range(EVENTS):
            at = {"timestamp": f"2026-03-02T{i // 36000:02}:{i // 600 % 60:02}:{i // 10 % 60:02}.{i % 10}00Z"}
            if unpaid and self.chance.random() < 0.45:
                yield {"event_type": "Payment", **at, "order": unpaid.pop(self.chance.randrange(len(unpaid)))}
            else:
                yield {"event_type": "Order", **at, "id": i, "user": self.chance.randrange(9), "value": self.chance.randrange(1000)}
                unpaid = (unpaid + [i])[-20:]

    def command(self) -> list[str]:
        """Results do not depend on how events are taken together."""
        return [self.program, "run", "-q", "-f", "rules.vpl", "--checkpoint-dir", "state", "--checkpoint-interval", "10ms",
                "--batch-size", str(self.chance.choice((5, 20, 60))), "events.jsonl"]

    def written(self) -> str:
        return (self.folder_path / "out.jsonl").read_text(encoding="utf-8")

    def begin_anew(self) -> None:
        for file in (self.folder_path / "state").rglob("*"):
            if file.is_file():
                file.unlink()
        (self.folder_path / "out.jsonl").write_text('{"event_type": "Earlier"}\n', encoding="utf-8")

    def undisturbed(self) -> tuple[str, float]:
        """What a run writes that nobody kills, and how long it takes."""
        self.begin_anew()
        start = time.monotonic()
        subprocess.run(self.command(), cwd=self.folder.name, check=True, stderr=subprocess.DEVNULL, timeout=60)
        return self.written(), time.monotonic() - start

    def wait_for_checkpoint(self, process: "subprocess.Popen[bytes]", seconds: float) -> None:
        """Until one is being written: its file is there and has not got its name yet."""
        end = time.monotonic() + seconds  # only chooses the moment of a kill
        while process.poll() is None and time.monotonic() < end:
            if any(name.endswith(".new") for name in self.checkpoints()):
                break

    def checkpoints(self) -> list[str]:
        folder = self.folder_path / "state" / "varpulis-run"
        return os.listdir(folder) if folder.exists() else []

    def check_by_count(self, text: str) -> None:
        """Nothing is lost and nothing doubled, by what the events say."""
        rows = [json.loads(line) for line in text.splitlines()[1:]]
        found = {name: [row for row in rows if row["event_type"] == name] for name in ("Large", "Sums", "Paid")}
        orders = {event["id"]: event for event in self.events if event["event_type"] == "Order"}
        self.assertEqual([row["id"] for row in found["Large"]], [order["id"] for order in orders.values() if order["value"] > 900])
        for user in range(9):
            own = [order["value"] for order in orders.values() if order["user"] == user]
            sums = [row for row in found["Sums"] if row["user"] == user]
            self.assertEqual((sum(row["n"] for row in sums), sum(row["total"] for row in sums)), (len(own), sum(own)))
        payments = [event["order"] for event in self.events if event["event_type"] == "Payment"]
        self.assertEqual([row["id"] for row in found["Paid"]], payments)

    def check_killed_runs(self) -> None:
        expected, seconds = self.undisturbed()
        self.check_by_count(expected)
        kills: collections.Counter[str] = collections.Counter()
        files = 0
        while kills.total() < self.moments:
            self.begin_anew()
            while True:
                process = subprocess.Popen(self.command(), cwd=self.folder.name, stderr=subprocess.PIPE)
                if kills.total() < self.moments:
                    kind = self.chance.choice(("any time", "checkpoint"))
                    time.sleep(self.chance.random() * seconds * (1 if kind == "any time" else 0.5))
                    if kind == "checkpoint":
                        self.wait_for_checkpoint(process, seconds)
                        time.sleep(self.chance.choice((0, 0.0005, 0.002)))
                    if process.poll() is None:
                        process.send_signal(signal.SIGKILL)
                        kills[kind] += 1
                _, said = process.communicate(timeout=60)
                if process.returncode != -signal.SIGKILL:
                    break
            self.assertEqual(process.returncode, 0, said.decode())
            self.assertEqual(self.written(), expected, f"seed {self.seed}, after {kills}")
            files += 1
        print(f"killed {kills['any time']} times at any time and {kills['checkpoint']} times while a checkpoint was written, "
              f"{files} files of {len(expected.splitlines())} lines as expected", file=sys.stderr)


class Kill(Runs):
    def test_a_run_that_is_killed_writes_the_same_file(self) -> None:
        self.check_killed_runs()

    def test_a_full_disk_ends_the_run_and_no_checkpoint_counts_what_is_not_there(self) -> None:
        expected, _ = self.undisturbed()
        self.begin_anew()
        limit = len(expected) // 2
        done = subprocess.run(self.command(), cwd=self.folder.name, capture_output=True, text=True, timeout=60, check=False,
                              preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit)))
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("Error: cannot write out.jsonl: File too large. Hint: check disk space", done.stderr)
        self.assertEqual(len(self.written()), limit)
        subprocess.run(self.command(), cwd=self.folder.name, check=True, stderr=subprocess.DEVNULL, timeout=60)
        self.assertEqual(self.written(), expected)


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--moments", type=int, default=Kill.moments)
    options.add_argument("--seed", type=int, default=Kill.seed)
    given, rest = options.parse_known_args()
    Kill.moments, Kill.seed = given.moments, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
