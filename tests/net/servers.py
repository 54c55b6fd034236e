"""What the tests of the server share."""
import http.client
import os
import queue
import re
import subprocess
import sys
import threading
import unittest

from tests.integration import cases
from tests.integration.waiting import wait_until


class Server:
    """The program http_server: its options, the lines that it says and the commands that it takes."""
    program = ""

    def __init__(self, test: unittest.TestCase, **options: object) -> None:
        self.test = test
        self.process = subprocess.Popen([self.program, *(f"{key}={value}" for key, value in options.items())],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.lines: queue.Queue[str] = queue.Queue()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()
        test.addCleanup(self.end)
        self.port = int(self.next().removeprefix("port "))

    def read(self) -> None:
        assert self.process.stdout is not None
        for line in self.process.stdout:
            self.lines.put(line.rstrip("\n"))

    def end(self) -> None:
        """In good order: the end of its input."""
        self.process.communicate(timeout=30)
        self.test.assertEqual(self.process.returncode, 0)

    def tell(self, *commands: str) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write("".join(command + "\n" for command in commands))
        self.process.stdin.flush()

    def next(self) -> str:
        return self.lines.get(timeout=20)

    def until(self, pattern: str) -> list[str]:
        """All lines to the first that matches, this one included."""
        lines = [self.next()]
        while not re.search(pattern, lines[-1]):
            lines.append(self.next())
        return lines

    def ask(self, command: str) -> list[str]:
        """What it has said until its answer to the command, which comes last."""
        self.tell(command)
        return self.until(f"^{command.split()[0]} ")

    def number(self, command: str) -> int:
        return int(self.ask(command)[-1].split()[-1])

    def wait_until_busy_with(self, count: int) -> list[str]:
        """A client can have its answer before the server has heard of it. Returns what was said meanwhile."""
        lines: list[str] = []

        def has_count() -> bool:
            lines.extend(self.ask("busy"))
            return lines[-1] == f"busy {count}"

        wait_until(has_count, lambda: lines[-1], interval=0.01)
        return lines

    def request(self) -> str:
        """The number of the next request that waits for an answer."""
        return self.until("^request ")[-1].split()[1]

    def connect(self) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        self.test.addCleanup(connection.close)
        return connection


def main() -> None:
    """Runs the tests of the file that was started, with the program that its command line names."""
    Server.program = os.path.abspath(sys.argv.pop(1))
    cases.main()
