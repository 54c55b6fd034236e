"""The program among others: completions, signals, pipes, files that are no regular ones.   usage: shell_test.py PROGRAM"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

import cases
from waiting import wait_until

PROGRAM = ""
HOT = "stream Hot = Reading .where(value > 90) .emit(value: value)"


def reading(value: float, second: int = 0) -> str:
    return json.dumps({"event_type": "Reading", "timestamp": f"2026-03-02T09:00:{second:02}Z", "value": value}) + "\n"


class Shell(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def complete(self, *words: str) -> list[str]:
        """What bash offers for the last word."""
        quoted = " ".join("'" + word + "'" for word in words)
        script = (f"source <('{PROGRAM}' completions bash); COMP_WORDS=(varpulis {quoted}); COMP_CWORD={len(words)}; _varpulis; "
                  "printf '%s\\n' \"${COMPREPLY[@]}\"")
        done = subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=20, cwd=self.folder, check=True)
        return done.stdout.splitlines()

    def test_bash_completes_commands_and_files_with_blanks(self) -> None:
        (self.folder / "test").mkdir()
        (self.folder / "my events.jsonl").write_text("")
        self.assertEqual(self.complete("te"), ["test"])
        self.assertEqual(self.complete("run", "my"), ["my events.jsonl"])
        # As names of files the commands themselves would get a slash where a folder is called alike.
        script = f"source <('{PROGRAM}' completions bash); complete -p varpulis"
        settings = subprocess.run(["bash", "-c", script], capture_output=True, text=True, timeout=20, check=True).stdout
        self.assertNotIn("filenames", settings)

    def start(self, program: str, *options: str, **more: object) -> "subprocess.Popen[str]":
        command = [PROGRAM, "run", "-e", program, *options]
        process: subprocess.Popen[str] = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder, **more)  # type: ignore[call-overload]
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def wait_for(self, path: str, lines: int) -> list[str]:
        """The lines of a file once there are so many."""
        file = self.folder / path
        wait_until(lambda: file.exists() and len(file.read_text().splitlines()) >= lines, f"{lines} lines in {path}")
        return file.read_text().splitlines()

    def test_files_are_written_while_a_live_program_runs(self) -> None:
        rules = "connector Alerts = file(path: \"alerts.jsonl\")\n" + HOT + " .to(Alerts)"
        process = self.start(rules, "--dead-letter", "bad.jsonl")
        assert process.stdin is not None
        process.stdin.write(reading(95) + "{no event\n" + reading(96, 1))
        process.stdin.flush()
        self.assertEqual(len(self.wait_for("alerts.jsonl", 2)), 2)
        self.assertEqual(len(self.wait_for("bad.jsonl", 1)), 1)

    def test_streams_with_one_file_write_in_the_order_of_events(self) -> None:
        rules = ("connector Out = file(path: \"out.jsonl\")\nstream A = Reading .emit(v: value) .to(Out)\n"
                 "stream B = Reading .emit(v: value) .to(Out)")
        process = self.start(rules)
        process.communicate("".join(reading(value) for value in range(3000)), timeout=60)
        written = [json.loads(line) for line in self.wait_for("out.jsonl", 6000)]
        self.assertEqual([row["v"] for row in written], [value for value in range(3000) for _ in "AB"])

    def test_a_live_program_goes_on_where_bad_records_cannot_be_kept(self) -> None:
        process = self.start(HOT, "--dead-letter", "no/such/folder.jsonl")
        assert process.stdin is not None and process.stdout is not None
        process.stdin.write("{no event\n" + reading(95))
        process.stdin.flush()
        self.assertIn("95", process.stdout.readline())
        process.stdin.write(reading(96, 1))
        process.stdin.flush()
        self.assertIn("96", process.stdout.readline())
        _, said = process.communicate(timeout=20)
        self.assertIn("further bad records are counted but not stored", said)

    def test_an_interrupt_that_was_ignored_stays_ignored(self) -> None:
        process = self.start(HOT, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_IGN))
        assert process.stdin is not None and process.stdout is not None
        process.stdin.write(reading(95))
        process.stdin.flush()
        self.assertIn("95", process.stdout.readline())
        process.send_signal(signal.SIGINT)
        time.sleep(0.3)  # a chance to exit wrongly; the checks hold after any delay
        process.stdin.write(reading(96, 1))
        process.stdin.flush()
        self.assertIn("96", process.stdout.readline())

    def test_all_lines_reach_a_pipe_that_does_not_block(self) -> None:
        (self.folder / "events.jsonl").write_text("".join(reading(95) for _ in range(20_000)))
        reader, writer = os.pipe()
        os.set_blocking(writer, False)
        with subprocess.Popen([PROGRAM, "run", "-e", HOT, "events.jsonl"], stdout=writer, stderr=subprocess.DEVNULL, cwd=self.folder) as process_of_file:
            os.close(writer)
            time.sleep(0.3)  # the pipe fills up
            with os.fdopen(reader) as lines:
                self.assertEqual(sum(1 for _ in lines), 20_000)
            self.assertEqual(process_of_file.wait(20), 0)


if __name__ == "__main__":
    PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
    cases.main()
