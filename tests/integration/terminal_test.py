"""A live run on a terminal of 80 columns, read back as a terminal shows it.   usage: terminal_test.py PROGRAM"""
import fcntl
import json
import os
import pathlib
import pty
import select
import signal
import struct
import subprocess
import termios
import time

from program import Program, main, read_until
from waiting import wait_until

COLUMNS = 80
RULES = """connector Log = file(path: "events.jsonl")
stream Hot = Reading.from(Log) .where(celsius > 90) .emit(machine: machine, celsius: celsius)
stream Cooled = Reading as hot where celsius > 90 -> Reading where celsius < 50 and machine == hot.machine .within(1h) .emit(machine: hot.machine)
"""


class Screen:
    """Lines, of which one that was left by `\\r` is written over. Longer ones than the terminal would go on in the next line."""

    def __init__(self) -> None:
        self.lines, self.column, self.widest = [""], 0, 0

    def show(self, text: str) -> None:
        for character in text:
            if character == "\n":
                self.lines.append("")
            elif character == "\r":
                self.column = 0
            else:
                line = self.lines[-1].ljust(self.column)
                self.lines[-1] = line[:self.column] + character + line[self.column + 1:]
                self.column += 1
                self.widest = max(self.widest, self.column)


class Terminal(Program):
    def setUp(self) -> None:
        super().setUp()
        self.screen = Screen()
        self.terminal, inner = pty.openpty()
        self.addCleanup(os.close, self.terminal)
        fcntl.ioctl(inner, termios.TIOCSWINSZ, struct.pack("HHHH", 24, COLUMNS, 0, 0))
        self.inner = inner

    def begin(self, stdin: int, *arguments: str) -> None:
        self.process = subprocess.Popen([self.program, "run", *arguments], stdin=stdin, stdout=self.inner, stderr=self.inner, cwd=self.folder.name,
                                        env=os.environ | {"NO_COLOR": "1"})
        os.close(self.inner)
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)

    def wait_for(self, *texts: str) -> str:
        """The last line, once all of them stand there."""
        def shows_all() -> bool:
            if not (found := all(text in self.screen.lines[-1] for text in texts)) and select.select([self.terminal], [], [], 0.5)[0]:
                self.screen.show(os.read(self.terminal, 65536).decode())
            return found

        wait_until(shows_all, lambda: (texts, self.screen.lines), interval=0)
        return self.screen.lines[-1]

    def append(self, machine: str, celsius: int) -> None:
        with pathlib.Path(self.folder.name, "events.jsonl").open("a", encoding="utf-8") as file:
            file.write(json.dumps({"timestamp": "2026-03-02T09:03:00Z", "machine": machine, "celsius": celsius}) + "\n")

    def test_one_line_that_is_drawn_anew_below_the_results(self) -> None:
        self.path("rules.vpl", RULES)
        self.path("events.jsonl", "")
        self.begin(subprocess.DEVNULL, "rules.vpl")
        self.wait_for("0 events/s · 0.0 s behind")
        for celsius in (95, 96, 97):
            self.append("press", celsius)
        self.wait_for("3 partial matches", "09:03:00 Hot machine: press")
        self.append("a machine with a name that does not fit " * 3, 98)
        line = self.wait_for("4 partial matches", "Hot machine: a machine")
        self.assertEqual(len(line), COLUMNS - 1)
        shown = [line.split() for line in self.screen.lines[:-1]]
        self.assertEqual([words[-1] for words in shown if "Hot" in words], ["95", "96", "97", "98"], self.screen.lines)
        self.assertFalse([line for line in self.screen.lines[:-1] if "events/s" in line], self.screen.lines)
        self.process.send_signal(signal.SIGINT)
        self.wait_for("")
        self.assertEqual(self.process.wait(30), 0)

    def test_nothing_is_drawn_where_somebody_types(self) -> None:
        self.begin(self.inner, "-e", "stream Big = Order .where(total > 1) .emit(total: total)")
        said = ""
        for total in (2, 3):
            os.write(self.terminal, f'{{"type": "Order", "total": {total}}}\n'.encode())
            said += read_until(self.terminal, f"Big  total: {total}")
            time.sleep(1.2)
        os.write(self.terminal, b"\x04")
        self.assertEqual(self.process.wait(30), 0)
        self.assertIn("Big  total: 3", said)
        self.assertNotIn("per second", said)


if __name__ == "__main__":
    main()
