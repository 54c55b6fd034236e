"""Threads change nothing that a run writes: one reads files ahead, others run parts of the program."""
import gzip
import json
import pathlib
import random
import signal
import subprocess
import time

from program import Program, main
from waiting import wait_until

RULES = """stream Dear = Order .where(total > 900) .emit(id: id, total: total)
stream Mean = Order .partition_by(user) .window(10) .aggregate(user: last(user), mean: avg(total)) .emit(user: user, mean: mean)
stream Twice = Order as first -> Order where user == first.user and total > first.total as second .within(1s) .emit(a: first.id, b: second.id)
"""
EVENTS = 30_000


def orders(seed: int = 1, bad_every: int = 0) -> str:
    numbers = random.Random(seed)
    lines = []
    for i in range(EVENTS):
        order = {"event_type": "Order", "timestamp": 1_700_000_000_000 + i * 10, "id": i, "user": f"u{numbers.randrange(50)}", "total": numbers.randrange(1000)}
        lines.append('{"event_type": Order}' if bad_every and i % bad_every == 0 else json.dumps(order))
    return "\n".join(lines) + "\n"


def csv_of(text: str) -> str:
    rows = [json.loads(line) for line in text.splitlines()]
    return "\n".join([",".join(rows[0]), *(",".join(str(value) for value in row.values()) for row in rows)]) + "\n"


class Workers(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", RULES)

    def compare(self, *arguments: str, letters: bool = False, code: int = 0) -> str:
        """What comes out with one thread, which has to be what comes out with more."""
        expected = None
        for workers in ("1", "2", "3"):
            kept = pathlib.Path(self.folder.name, "letters.jsonl")
            kept.unlink(missing_ok=True)
            done = self.run_program(*arguments, "--workers", workers, *(("--dead-letter", str(kept)) if letters else ()), code=code)
            result = done.stdout, kept.read_text(encoding="utf-8") if letters else "", self.told(done.stderr)
            expected = expected or result
            self.assertEqual(result, expected, f"{arguments} with {workers} workers")
        assert expected is not None
        return expected[0]

    @staticmethod
    def told(text: str) -> list[str]:
        """Without the line that has speeds."""
        return [line for line in text.splitlines() if line.startswith(("note", "warning", "error", "Error"))]

    def test_files_of_all_formats_give_the_same(self) -> None:
        text = orders()
        expected = self.compare("run", "rules.vpl", self.path("orders.jsonl", text))
        self.assertGreater(expected.count("\n"), 10_000)
        self.assertEqual(self.compare("run", "rules.vpl", self.path("orders.jsonl.gz", gzip.compress(text.encode()))), expected)
        self.assertEqual(self.compare("run", "rules.vpl", self.path("Order.csv", csv_of(text))), expected)
        self.assertEqual(self.compare("simulate", "-p", "rules.vpl", "-e", "orders.jsonl", "--json"), expected)

    def test_several_files_and_files_out_of_order_give_the_same(self) -> None:
        lines = orders().splitlines(keepends=True)
        expected = self.compare("run", "rules.vpl", self.path("all.jsonl", "".join(lines)))
        odd, even = self.path("odd.jsonl", "".join(lines[1::2])), self.path("even.jsonl", "".join(lines[::2]))
        self.assertEqual(self.compare("run", "rules.vpl", even, odd), expected)
        random.Random(2).shuffle(lines)
        self.assertEqual(self.compare("run", "rules.vpl", "--order", "time", self.path("mixed.jsonl", "".join(lines))), expected)
        self.assertEqual(self.compare("simulate", "-p", "rules.vpl", "-e", "mixed.jsonl", "--json"), expected)

    def test_bad_records_are_kept_in_their_order_and_end_a_strict_run(self) -> None:
        self.path("bad.jsonl", orders(bad_every=7))
        self.compare("run", "rules.vpl", "bad.jsonl", letters=True)
        self.compare("run", "rules.vpl", "bad.jsonl", "--strict", code=1)

    def test_a_run_that_was_interrupted_goes_on_with_other_threads(self) -> None:
        text = orders()
        expected = self.compare("run", "rules.vpl", self.path("orders.jsonl", text))
        out, state = pathlib.Path(self.folder.name, "out.jsonl"), self.path("state")
        for run, workers in enumerate(("2", "1", "3", "2")):
            with out.open("ab") as file:
                process = subprocess.Popen([self.program, "run", "rules.vpl", "orders.jsonl", "--checkpoint-dir", state, "--workers", workers], stdout=file,
                                           stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
                begun = out.stat().st_size
                wait_until(lambda process=process, begun=begun: process.poll() is not None or out.stat().st_size != begun, "output", interval=0.001)
                if run < 3:
                    process.send_signal(signal.SIGINT)
                _, told = process.communicate(timeout=60)
            self.assertEqual(process.returncode, 0, told)
        self.assertEqual(out.read_text(encoding="utf-8"), expected)

    def test_a_program_that_takes_over_reads_its_own_fields(self) -> None:
        events = self.path("orders.jsonl", orders() * 20)
        rules = pathlib.Path(self.path("watched.vpl", "stream Seen = Order .emit(id: id)\n"))
        run = self.start("run", str(rules), events, "--watch", "--workers", "2")
        first = run.output.readline()
        rules.write_text("stream Seen = Order .emit(id: id, user: user)\n", encoding="utf-8")
        # The full pipe holds the run up, however fast the machine is, until it is time for its next look at the program.
        time.sleep(0.5)  # at least the interval of --watch
        rows = [json.loads(line) for line in (first, *run.output)]
        told = run.end()
        self.assertEqual(run.process.returncode, 0, told)
        self.assertEqual(len(rows), 20 * EVENTS)
        changed = next((i for i, row in enumerate(rows) if "user" in row), len(rows))
        self.assertLess(changed, len(rows), "the file was read before the program changed")
        self.assertEqual([row for row in rows[changed:] if "user" not in row], [])


if __name__ == "__main__":
    main()
