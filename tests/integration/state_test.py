"""What people do when the state of a live program is damaged, or a record ends it whenever it comes."""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import time

from program import Program, main, terminate
from waiting import wait_until

RULES = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Seen = Order.from(Log) .emit(id: id) .to(Out)
"""
SLOW = """fn slow(n: int) -> int:
    while n == 3:
        n := n
    return n

connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Seen = Order.from(Log) .emit(id: slow(id)) .to(Out)
"""
STATE = ("--state-dir", "state")


class State(Program):
    def setUp(self) -> None:
        super().setUp()
        self.root = pathlib.Path(self.folder.name)
        self.input, self.output = self.root / "events.jsonl", self.root / "out.jsonl"
        self.path("rules.vpl", RULES)

    def begin(self, *options: str) -> "subprocess.Popen[str]":
        process = subprocess.Popen([self.program, "run", "-q", "rules.vpl", *STATE, *options], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                                   cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def append(self, *ids: int) -> None:
        with self.input.open("a", encoding="utf-8") as file:
            file.write("".join(json.dumps({"id": each}) + "\n" for each in ids))

    def seen(self) -> list[int]:
        if not self.output.exists():
            return []
        return [json.loads(line)["id"] for line in self.output.read_text(encoding="utf-8").splitlines() if line.endswith("}")]

    def wait_for(self, expected: list[int]) -> None:
        wait_until(lambda: self.seen() == expected, lambda: (self.seen(), expected), progress=self.seen)

    def take(self, process: "subprocess.Popen[str]", *ids: int) -> None:
        """One entry of the journal for each. The first entry of all has no message: it says where the file begins."""
        for each in ids:
            self.append(each)
            self.wait_for([*self.seen(), each] if each not in self.seen() else self.seen())
        self.assertIsNone(process.poll())

    def stop(self, process: "subprocess.Popen[str]", how: signal.Signals = signal.SIGTERM) -> str:
        if how == signal.SIGTERM:
            terminate(process)
        else:
            process.send_signal(how)
        _, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0 if how == signal.SIGTERM else -how, said)
        return said

    def wait_until_busy(self, process: "subprocess.Popen[str]") -> None:
        """It computes and does not come to an end."""
        def ticks() -> int:
            return int(pathlib.Path(f"/proc/{process.pid}/stat").read_text(encoding="utf-8").rsplit(")", 1)[1].split()[11])
        begun = ticks()
        wait_until(lambda: ticks() >= begun + 50, "half a second of CPU time", progress=ticks)

    def segment(self) -> pathlib.Path:
        return self.root / "state" / "journal" / "journal-0000000000000001"

    def test_shows_the_journal_also_while_the_program_runs(self) -> None:
        process = self.begin("--checkpoint-interval", "1h")
        self.take(process, 0, 1, 2)
        said = self.run_program("state", "show", "state").stdout
        self.assertIn("4 entries with 3 messages, received from 2", said)
        self.assertIn("after the newest checkpoint: 4 entries with 3 messages", said)
        self.assertRegex(said, r"Log +events\.jsonl +3 +2")
        self.assertIn("is in use by process", self.run_program("state", "repair", "state", code=1).stderr)
        self.stop(process)
        self.assertIn("after the newest checkpoint: 0 entries with 0 messages", self.run_program("state", "show", "state").stdout)
        self.assertIn("Nothing is missing", self.run_program("state", "repair", "state").stdout)
        self.assertIn("nothing to skip", self.run_program("state", "skip", "state", code=1).stderr)

    def test_goes_on_with_what_is_left_of_a_damaged_journal(self) -> None:
        process = self.begin("--checkpoint-interval", "1h")
        self.take(process, 0, 1, 2, 3)
        self.stop(process, signal.SIGKILL)
        journal = self.segment().read_bytes()
        self.segment().write_bytes(journal.replace(b'{"id": 2}', b'{"id": 7}'))
        refused = self.run_program("run", "-q", "rules.vpl", *STATE, code=1).stderr
        self.assertIn("journal-0000000000000001 is corrupt at byte", refused)
        self.assertIn("`varpulis state repair state --accept-loss`", refused)
        self.assertEqual(self.seen(), [0, 1, 2, 3])
        shown = self.run_program("state", "show", "state", code=1)
        self.assertRegex(shown.stdout, "entry 4 of the journal is missing [(]received between 2.* and 2")
        told = self.run_program("state", "repair", "state", code=1)
        self.assertIn("lost: entry 4 of the journal", told.stdout)
        self.assertIn("needs confirmation, so nothing was changed", told.stderr)
        repaired = self.run_program("state", "repair", "state", "--accept-loss").stdout
        self.assertIn("retained: 4 entries with 3 messages", repaired)
        self.assertIn("state/journal.damaged-1", repaired)
        process = self.begin()
        # Rows that were written stay; those of the entries that are left come once more.
        self.wait_for([0, 1, 2, 3, 0, 1, 3])
        self.append(4)
        self.wait_for([0, 1, 2, 3, 0, 1, 3, 4])
        self.stop(process)

    def test_tells_that_the_journal_was_deleted(self) -> None:
        process = self.begin()
        self.take(process, 0, 1)
        self.stop(process)
        self.append(2)
        process = self.begin("--checkpoint-interval", "1h")
        self.wait_for([0, 1, 2])
        self.stop(process, signal.SIGKILL)
        shutil.rmtree(self.root / "state" / "journal")
        self.assertIn("state/journal does not exist: all input after the checkpoint is missing", self.run_program("state", "show", "state", code=1).stdout)
        for durability in ("sync", "none"):
            refused = self.run_program("run", "-q", "rules.vpl", *STATE, "--durability", durability, code=1).stderr
            self.assertIn("the latest checkpoint covers 3 journal entries, but the journal", refused)
            self.assertIn("`varpulis state repair state --accept-loss`", refused)
            shutil.rmtree(self.root / "state" / "journal", ignore_errors=True)
        self.run_program("state", "repair", "state", "--accept-loss")
        process = self.begin()
        # The file still has the third one, behind the place that the checkpoint knows.
        self.wait_for([0, 1, 2, 2])
        self.take(process, 3)
        self.stop(process, signal.SIGKILL)
        process = self.begin()
        self.append(4)
        self.wait_for([0, 1, 2, 2, 3, 4])
        self.stop(process)

    def test_folders_that_cannot_be_used(self) -> None:
        process = self.begin("--durability", "none")
        self.take(process, 0)
        holder = r"\d+" if "VARPULIS_EXE" in os.environ else process.pid  # Wine has process ids of its own
        in_use = rf"state is in use by process {holder}\. Hint: stop that process, or choose another directory"
        self.assertRegex(self.run_program("run", "rules.vpl", *STATE, code=1).stderr, in_use)
        self.path("orders.jsonl", "")
        both = self.run_program("run", "-e", "stream Seen = Order .emit(id: id)", "orders.jsonl", "--checkpoint-dir", "state").stderr
        self.assertIn("use a separate directory for each", both)
        self.stop(process)
        self.path("file", "")
        self.assertRegex(self.run_program("run", "rules.vpl", "--state-dir", "file", code=1).stderr,
                         "cannot create state directory file: Not a directory")

    def test_tells_that_the_checkpoints_were_deleted(self) -> None:
        process = self.begin("--checkpoint-interval", "10ms")
        padding = "x" * 1000
        for first in range(0, 6000, 1500):
            with self.input.open("a", encoding="utf-8") as file:
                file.write("".join(json.dumps({"id": i, "padding": padding}) + "\n" for i in range(first, first + 1500)))
            self.wait_for(list(range(first + 1500)))
            time.sleep(0.1)
        self.stop(process)
        self.assertFalse(self.segment().exists())
        shutil.rmtree(self.root / "state" / "varpulis-run")
        refused = self.run_program("run", "-q", "rules.vpl", *STATE, code=1).stderr
        self.assertIn("no checkpoint exists, and the journal no longer contains the pipeline's first entries", refused)
        repaired = self.run_program("state", "repair", "state", "--accept-loss").stdout
        self.assertIn("lost: no checkpoint exists", repaired)
        process = self.begin()
        self.append(6000)
        wait_until(lambda: self.seen()[-1] == 6000, "the last row", progress=self.seen, interval=0.05)
        self.assertEqual(self.seen()[-1], 6000)
        self.stop(process)

    def test_skips_a_record_that_is_refused(self) -> None:
        self.append(0)
        with self.input.open("a", encoding="utf-8") as file:
            file.write('{"id": \n')
        self.append(1)
        for _ in range(2):
            refused = self.run_program("run", "-q", "rules.vpl", *STATE, "--strict", code=1).stderr
            self.assertIn("`varpulis state skip state`", refused)
        self.assertIn('`{"id":` will be treated as a bad record', self.run_program("state", "skip", "state").stdout)
        process = self.begin("--strict", "--dead-letter", "bad.jsonl")
        self.wait_for([0, 1])
        self.stop(process)
        (bad,) = [json.loads(line) for line in (self.root / "bad.jsonl").read_text(encoding="utf-8").splitlines()]
        self.assertIn("the record was skipped because the pipeline failed while processing it", json.dumps(bad))

    def test_keeps_bad_records_unless_another_file_is_named(self) -> None:
        self.path("orders.jsonl", '{"id": \n')
        rules = ("run", "-q", "-e", "stream Seen = Order .emit(id: id)", "orders.jsonl", *STATE)
        self.assertIn("bad records, saved in state/dead-letters.jsonl: 1", self.run_program(*rules).stderr)
        self.assertIn('"orders.jsonl"', (self.root / "state" / "dead-letters.jsonl").read_text(encoding="utf-8"))
        self.path("orders.jsonl", '{"id": \n{"id": \n')
        self.assertIn("bad records, saved in bad.jsonl: 2", self.run_program(*rules, "--dead-letter", "bad.jsonl").stderr)

    def test_skips_a_record_that_crashes_the_program(self) -> None:
        self.path("rules.vpl", SLOW)
        forever = ("--fuel", "1000000000000")
        process = self.begin(*forever)
        self.take(process, 0, 1)
        self.append(2, 3, 4)
        self.wait_until_busy(process)
        self.stop(process, signal.SIGSEGV)
        self.assertIn("start the pipeline again", self.run_program("state", "skip", "state", code=1).stderr)
        process = self.begin(*forever)
        self.wait_for([0, 1, 2])
        self.wait_until_busy(process)
        self.assertIn("replaying its last records one at a time", self.stop(process, signal.SIGSEGV))
        refused = self.run_program("run", "-q", "rules.vpl", *STATE, *forever, code=1).stderr
        self.assertIn('while processing the record `{"id": 3}`. Hint: run `varpulis state skip state`', refused)
        self.assertIn('`{"id": 3}` will be treated as a bad record', self.run_program("state", "skip", "state").stdout)
        process = self.begin(*forever)
        self.wait_for([0, 1, 2, 4])
        # The same after a restart that takes the journal once more.
        self.stop(process, signal.SIGKILL)
        process = self.begin(*forever)
        self.append(5)
        self.wait_for([0, 1, 2, 4, 5])
        self.assertIn("1 dropped", self.stop(process))


if __name__ == "__main__":
    os.environ["NO_COLOR"] = "1"
    main()
