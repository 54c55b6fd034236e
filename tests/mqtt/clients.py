"""What the tests of the MQTT client share."""
import os
import pathlib
import queue
import re
import subprocess
import sys
import threading
import unittest

import cases
from brokers import Mosquitto

PROGRAM = ""


class Client:
    """The program mqtt_client: its options, the lines that it says and the commands that it takes."""

    def __init__(self, test: unittest.TestCase, port: int, **options: object) -> None:
        self.test = test
        command = [PROGRAM, f"port={port}", *(f"{key}={value}" for key, value in options.items())]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.lines: queue.Queue[str] = queue.Queue()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()
        test.addCleanup(self.kill)

    def read(self) -> None:
        assert self.process.stdout is not None
        for line in self.process.stdout:
            self.lines.put(line.rstrip("\n"))

    def next(self, timeout: float = 10) -> str:
        return self.lines.get(timeout=timeout)

    def expect(self, *lines: str) -> None:
        self.test.assertEqual([self.next() for _ in lines], list(lines))

    def expect_failure(self, *words: str) -> str:
        line = self.next(25)
        for word in ("disconnected", *words):
            self.test.assertIn(word, line)
        return line

    def expect_nothing(self, seconds: float = 0.3) -> None:
        with self.test.assertRaises(queue.Empty):
            self.test.assertIsNone(self.next(seconds))

    def until(self, pattern: str, timeout: float = 10) -> list[str]:
        """All lines to the first that matches, this one included."""
        lines: list[str] = []
        while not lines or not re.search(pattern, lines[-1]):
            try:
                lines.append(self.next(timeout))
            except queue.Empty:
                self.test.fail(f"waited for {pattern} after {lines[-5:]}")
        return lines

    def tell(self, *commands: str) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write("".join(command + "\n" for command in commands))
        self.process.stdin.flush()

    def leave(self) -> None:
        """In good order: the end of its input."""
        assert self.process.stdin is not None
        self.process.stdin.close()
        self.test.assertEqual(self.process.wait(10), 0)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait(10)
        self.reader.join(10)
        for pipe in (self.process.stdin, self.process.stdout):
            if pipe is not None and not pipe.closed:
                pipe.close()


class BrokerTest(unittest.TestCase):
    """Each test has a broker of its own, which drops nothing."""
    settings = ("allow_anonymous true", "max_queued_messages 0")

    def setUp(self) -> None:
        if not Mosquitto.program:
            self.skipTest("mosquitto is not installed")
        self.broker = Mosquitto(*self.settings)
        self.addCleanup(self.broker.close)

    def client(self, **options: object) -> Client:
        return Client(self, self.broker.port, **({"retry": 20} | options))

    def log(self) -> str:
        return pathlib.Path(self.broker.home.name, "log").read_text(errors="replace")

    def publish_lines(self, topic: str, lines: list[str]) -> None:
        """One message with QoS 1 each, which the broker has at the end."""
        subprocess.run(["mosquitto_pub", "-p", str(self.broker.port), "-t", topic, "-q", "1", "-l"], input="".join(line + "\n" for line in lines),
                       text=True, check=True, timeout=30)


def in_order(numbers: list[int]) -> list[int]:
    """Without those that came before."""
    return list(dict.fromkeys(numbers))


def payloads(lines: list[str]) -> list[int]:
    """Of the messages that the client received."""
    return [int(line.split()[-1]) for line in lines if line.startswith("received ")]


def main() -> None:
    """Runs the tests of the file that was started, with the program that its command line names."""
    global PROGRAM
    PROGRAM = os.path.abspath(sys.argv.pop(1))
    cases.main()
