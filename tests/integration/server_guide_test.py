"""The sessions of docs/guide/server.md, in their order: they print what the page shows, each in a terminal of its own where it goes on.

usage: server_guide_test.py PROGRAM [--print]

--print: show what came out, for the page."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import NamedTuple

from program import Program, main
from waiting import wait_until

from server import free_port

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs" / "guide" / "server.md"
SESSION = re.compile(r"^```console\n(.*?)^```$", re.DOTALL | re.MULTILINE)
ADDRESS = re.compile(r"\b(?:127\.0\.0\.1|0\.0\.0\.0|plant):9000\b")
ID = re.compile(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b")
# What differs from run to run.
VARIABLE = ((ID, "ID"), (re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z"), "TIME"), (re.compile(r"varpulis \d+\.\d+\.\d+"), "varpulis VERSION"), (re.compile(r'("processing_time_us": )\d+'), r"\1N"))
PRINTS = "--print" in sys.argv


def commands() -> list[tuple[str, str]]:
    """With what they print."""
    parts = [part for block in SESSION.findall(PAGE.read_text()) for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]]
    return [(command, expected) for command, _, expected in (part.partition("\n") for part in parts)]


class Running(NamedTuple):
    """A command that goes on while others follow."""
    command: str
    expected: str
    process: "subprocess.Popen[bytes]"
    output: pathlib.Path

    @property
    def is_server(self) -> bool:
        return "varpulis server" in self.command


class Guide(Program):
    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()
        self.ids: dict[str, str] = {}  # by those of the page
        self.environment = os.environ | {"PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}", "NO_COLOR": "1", "no_proxy": "127.0.0.1",
                                         "VARPULIS_SERVER": f"http://127.0.0.1:{self.port}"}

    def command(self, text: str) -> str:
        """As it is run here: on this machine alone, at a port of its own."""
        text = ADDRESS.sub(f"127.0.0.1:{self.port}", text).replace("0.0.0.0", "127.0.0.1")
        text = text.replace("varpulis server", f"exec varpulis server --port {self.port}").replace("varpulis logs", "exec varpulis logs")
        return ID.sub(lambda found: self.ids.get(found[0], found[0]), text)

    def comparable(self, text: str) -> str:
        text = ADDRESS.sub("SERVER", text).replace(f"127.0.0.1:{self.port}", "SERVER")
        for pattern, name in VARIABLE:
            text = pattern.sub(name, text)
        return text.strip()

    def compare(self, command: str, printed: str, expected: str) -> None:
        if PRINTS:
            print(f"$ {command}\n{printed.replace(f'127.0.0.1:{self.port}', '127.0.0.1:9000')}", end="")
            return
        with self.subTest(command):
            self.assertEqual(self.comparable(printed), self.comparable(expected), "if this is meant, the page has to say so: --print shows all")

    def begin(self, command: str, expected: str) -> Running:
        output = pathlib.Path(self.path(f"terminal{time.monotonic_ns()}"))
        with output.open("wb") as file:
            process = subprocess.Popen(["bash", "-c", self.command(command)], cwd=self.folder.name, env=self.environment, stdin=subprocess.DEVNULL,
                                       stdout=file, stderr=subprocess.STDOUT)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        running = Running(command, expected, process, output)
        self.wait_until(running, lambda: self.is_ready() if running.is_server else bool(output.read_bytes()))
        return running

    def wait_until(self, running: Running, condition: Callable[[], bool]) -> None:
        with contextlib.suppress(TimeoutError):  # the caller's comparison shows what is missing
            wait_until(lambda: condition() or running.process.poll() is not None, seconds=30)

    def is_ready(self) -> bool:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/ready", timeout=10) as answer:
                return bool(answer.status == 200)
        except urllib.error.URLError:
            return False

    def finish(self, running: Running) -> None:
        """Ctrl-C, once all is there that the page shows."""
        def is_complete() -> bool:
            return len(running.output.read_text().splitlines()) >= len(running.expected.splitlines())

        if not running.is_server:
            self.wait_until(running, is_complete)
        running.process.send_signal(signal.SIGINT)
        running.process.wait(30)
        printed = running.output.read_text()
        # The page shows how it begins.
        self.compare(running.command, re.sub(r"^\S+ INFO (server|programs): .*\n", "", printed, flags=re.MULTILINE) if running.is_server else printed, running.expected)

    def test_page(self) -> None:
        running: list[Running] = []
        for command, expected in commands():
            if "varpulis server" in command:
                for each in sorted(running, key=lambda each: each.is_server):
                    self.finish(each)
                running.clear()
            if "varpulis server" in command or "varpulis logs" in command:
                running.append(self.begin(command, expected))
                continue
            done = subprocess.run(["bash", "-c", self.command(command)], cwd=self.folder.name, env=self.environment, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60, check=False)
            self.ids.update(zip(ID.findall(expected), ID.findall(done.stdout)))
            self.compare(command, done.stdout, expected)
        for each in reversed(running):
            self.finish(each)


if __name__ == "__main__":
    if PRINTS:
        sys.argv.remove("--print")
    main()
