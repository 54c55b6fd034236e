"""Programs that follow files which others write, turn over and empty, and that are killed meanwhile."""
import json
import os
import pathlib
import random
import signal
import subprocess
import time

from frozen import freeze
from program import Program, assert_names, main, read_until, terminate
from waiting import wait_until

RULES = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Seen = Order.from(Log) .emit(id: id) .to(Out)
"""


class FileSource(Program):
    def setUp(self) -> None:
        super().setUp()
        self.input = pathlib.Path(self.folder.name, "events.jsonl")
        self.output = pathlib.Path(self.folder.name, "out.jsonl")
        self.path("rules.vpl", RULES)
        self.sent = 0

    def begin(self, *options: str) -> "subprocess.Popen[str]":
        process = subprocess.Popen([self.program, "run", "-q", "rules.vpl", *options], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                                   cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def append(self, count: int) -> None:
        with self.input.open("a", encoding="utf-8") as file:
            for _ in range(count):
                file.write(json.dumps({"id": self.sent}) + "\n")
                self.sent += 1

    def seen(self) -> list[int]:
        if not self.output.exists():
            return []
        return [json.loads(line)["id"] for line in self.output.read_text(encoding="utf-8").splitlines() if line.endswith("}")]

    def wait_for_all(self, process: "subprocess.Popen[str]") -> None:
        wait_until(lambda: len(self.seen()) >= self.sent or process.poll() is not None, lambda: self.seen()[-5:], progress=self.seen)
        self.assertEqual(self.seen(), list(range(self.sent)))

    def stop(self, process: "subprocess.Popen[str]") -> str:
        terminate(process)
        _, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0, said)
        return said

    def test_follows_a_file_that_is_turned_over_and_emptied(self) -> None:
        process = self.begin()
        read_until(process.stderr, "file events.jsonl does not exist yet")
        self.append(3)
        self.wait_for_all(process)
        with self.input.open("a", encoding="utf-8") as file:
            file.write('{"id": ')
            file.flush()
            time.sleep(0.3)  # a chance to read half a line; the check holds after any delay
            self.assertEqual(len(self.seen()), 3)
            file.write(f"{self.sent}}}\n")
            self.sent += 1
        self.wait_for_all(process)
        self.append(1)
        os.rename(self.input, f"{self.input}.1")
        self.append(2)
        self.wait_for_all(process)
        self.input.write_text("", encoding="utf-8")
        read_until(process.stderr, "events.jsonl was truncated")
        self.append(1)
        self.wait_for_all(process)
        self.stop(process)

    def begin_in_a_long_line(self) -> "subprocess.Popen[str]":
        """The program has found the unfinished last line too long."""
        self.append(1)
        with self.input.open("a", encoding="utf-8") as file:
            file.write("x" * 2_500_000)
        process = self.begin("--state-dir", "state")
        wait_until(lambda: self.bad_records() == 1, "a bad record")
        return process

    def bad_records(self) -> int:
        path = pathlib.Path(self.path("state/dead-letters.jsonl"))
        return path.read_bytes().count(b"\n") if path.exists() else 0

    def check_next_lines(self, process: "subprocess.Popen[str]") -> None:
        self.append(2)
        self.wait_for_all(process)
        self.stop(process)
        self.assertEqual(self.bad_records(), 1)

    def test_a_long_line_ends_with_its_file(self) -> None:
        process = self.begin_in_a_long_line()
        os.rename(self.input, f"{self.input}.1")
        self.check_next_lines(process)

    def test_a_long_line_ends_when_its_file_is_emptied(self) -> None:
        process = self.begin_in_a_long_line()
        self.input.write_text("", encoding="utf-8")
        self.check_next_lines(process)

    def test_a_long_line_is_one_record_over_a_restart(self) -> None:
        self.stop(self.begin_in_a_long_line())
        with self.input.open("a", encoding="utf-8") as file:
            file.write('{"id": -1}\n')
        self.check_next_lines(self.begin("--state-dir", "state"))

    def test_a_file_that_is_emptied_and_longer_at_the_next_look(self) -> None:
        self.append(3)
        process = self.begin()
        self.wait_for_all(process)
        freeze(process.pid)
        self.input.write_text("", encoding="utf-8")
        self.append(5)
        process.send_signal(signal.SIGCONT)
        self.wait_for_all(process)
        self.assertIn("events.jsonl was truncated", self.stop(process))

    def test_goes_on_where_it_was_killed(self) -> None:
        for seed, durability in ((3, "sync"), (3, "none"), (4, "none")):
            chance = random.Random(seed)
            options = ("--state-dir", f"state-{seed}-{durability}", "--checkpoint-interval", "50ms", "--durability", durability)
            for file in (self.input, self.output):
                file.unlink(missing_ok=True)
            self.sent = 0
            self.append(10)
            process = self.begin(*options)
            for turn in range(8):
                if turn == 4:  # a program that was always killed before it opened the file cannot follow its rotation
                    wait_until(lambda: bool(self.seen()), "the first row")
                self.append(chance.randrange(2000))
                if turn == 4:
                    os.rename(self.input, f"{self.input}.1")
                    self.append(5)
                time.sleep(chance.random() * 0.2)
                process.kill()
                process.wait()
                self.append(3)
                process = self.begin(*options)
            self.wait_for_all(process)
            self.stop(process)

    def test_credentials_come_from_outside(self) -> None:
        self.path("rules.vpl", 'connector Out = file(path: "${env:PLACE}/${file:name}.jsonl")\nstream S = T .emit(a: a) .to(Out)')
        self.path("name", "secret\n")
        self.path("t.jsonl", '{"type": "T", "a": 1}\n')
        self.run_program("run", "-q", "rules.vpl", "t.jsonl", env={"PLACE": self.folder.name})
        self.assertIn('"a": 1', pathlib.Path(self.folder.name, "secret.jsonl").read_text(encoding="utf-8"))
        told = self.run_program("run", "rules.vpl", "t.jsonl", code=1).stderr
        assert_names(told, "error[E245]", "`path`", "`${env:PLACE}`")
        self.run_program("check", "rules.vpl")


if __name__ == "__main__":
    main()
