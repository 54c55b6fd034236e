"""What tests of the program share: a folder for each test, and the program that runs in it."""
import json
import os
import pathlib
import select
import signal
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterable, Mapping
from typing import IO, Any

import cases
from options import without_taken_away
from waiting import SLOWDOWN, wait_until

Row = dict[str, Any]
PRIVATE_MODE = 0o770 if os.path.basename(sys.argv[0]) == "wine.py" else 0o600  # Wine maps the administrators to the group


def read_until(pipe: IO[Any] | int | None, *texts: str, seconds: float = 60) -> str:
    """Reads until all texts have appeared, and returns what it has read. It buffers nothing, so `communicate` returns all the rest."""
    assert pipe is not None
    read = bytearray()

    def missing() -> list[str]:
        return [text for text in texts if text.encode() not in read]

    def problem() -> str:
        return f"{missing()} did not appear in: {read.decode(errors='replace')}"

    def has_read_all() -> bool:
        if missing() and select.select([pipe], [], [], min(seconds, 0.1))[0]:
            more = os.read(pipe if isinstance(pipe, int) else pipe.fileno(), 65536)
            assert more, problem()
            read.extend(more)
        return not missing()

    wait_until(has_read_all, problem, seconds, interval=0)
    return read.decode(errors="replace")


def terminate(process: "subprocess.Popen[Any]") -> None:
    """Sends SIGTERM once the process handles it. After a restart, the output that a test waits for may exist before that."""
    def handles_signal() -> bool:
        caught = pathlib.Path(f"/proc/{process.pid}/status").read_text().partition("SigCgt:")[2].split()[0]
        return bool(int(caught, 16) >> (signal.SIGTERM - 1) & 1)

    wait_until(lambda: process.poll() is not None or handles_signal(), "the process to handle SIGTERM", interval=0.01)
    process.terminate()


class Live:
    """The program while its input comes bit by bit."""

    def __init__(self, process: "subprocess.Popen[str]") -> None:
        assert process.stdin is not None and process.stdout is not None
        self.process, self.input, self.output = process, process.stdin, process.stdout

    def ask(self, line: str) -> str:
        """The next line of output, once this one of input has come."""
        self.input.write(line + "\n")
        self.input.flush()
        return self.output.readline()

    def end(self) -> str:
        """Ends the input and waits for the program. Returns all that it said on standard error."""
        return self.process.communicate(timeout=60 * SLOWDOWN)[1]


class Program(unittest.TestCase):
    program = ""  # its path, from the command line

    def setUp(self) -> None:
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)

    def path(self, name: str, content: str | bytes | None = None) -> str:
        """The path of a file in the folder of the test, which is written if there is a content."""
        path = pathlib.Path(self.folder.name, name)
        if content is not None:
            path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return str(path)

    def run_program(self, *arguments: str, code: int = 0, env: Mapping[str, str] | None = None) -> "subprocess.CompletedProcess[str]":
        environment = os.environ | {"no_proxy": "127.0.0.1"} | dict(env or {})
        done = subprocess.run([self.program, *without_taken_away(arguments)], stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                              timeout=60 * SLOWDOWN, env=environment, cwd=self.folder.name, check=False)
        self.assertEqual(done.returncode, code, (arguments, done.stdout[-900:], done.stderr[-900:]))
        return done

    def start(self, *arguments: str) -> Live:
        process = subprocess.Popen([self.program, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   encoding="utf-8", cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return Live(process)

    def simulate(self, rules: str, events: Iterable[Row], *options: str, env: Mapping[str, str] | None = None) -> tuple[list[Row], str]:
        """Output events without their latency, and what was said on standard error."""
        self.path("rules.vpl", rules)
        self.path("events.jsonl", "".join(json.dumps({"type": "T"} | event) + "\n" for event in events))
        done = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--immediate", "--json", *options, env=env)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        for row in rows:
            latency = row.pop("enrich_latency_ms", 0)
            self.assertTrue(isinstance(latency, int) and latency >= 0, latency)
            if row.get("enrich_status") == "cached":
                self.assertEqual(latency, 0)
            del row["event_type"], row["timestamp"]
        return rows, done.stderr


def assert_names(text: str, *values: str) -> None:
    """One line of the text has all of these codes and values, however it is worded."""
    if not any(all(value in line for value in values) for line in text.splitlines()):
        raise AssertionError(f"no line has all of {values}:\n{text}")


def main() -> None:
    """Runs the tests of the file that was started, with the program that its command line names."""
    Program.program = os.path.abspath(sys.argv.pop(1))
    cases.main()
