#!/usr/bin/env python3
"""The longest that an event waits for its answer while its pipeline moves between two servers, beside a checkpoint.

usage: bench/move.py [--program build/release/varpulis] [--megabytes 1 900] [--moves 5]"""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import re
import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator

from live_server import KEY, Connection, request

RULES = ("stream Open = Order .partition_by(key) .window(1000) .aggregate(note: last(note), total: sum(amount))"
         " .emit(note: note, total: total)\n")
NOTE_BYTES, KEY_BYTES = 400, 528  # the latter: about what one key takes in a checkpoint
EVENTS = "/api/v1/pipelines/rules/events-batch"
PACE = 0.001  # s between two requests of ten events


def orders(numbers: range) -> bytes:
    return request("POST", EVENTS, {"events": [{"event_type": "Order", "key": n, "amount": 1, "note": f"{n:0{NOTE_BYTES}}"} for n in numbers]})


@contextlib.contextmanager
def server(program: str, folder: pathlib.Path) -> Iterator[int]:
    """Gives its port. It saves no checkpoint by itself, so that each pause has one cause."""
    command = [program, "server", "--port", "0", "--api-key", KEY, "--state-dir", str(folder), "--checkpoint-interval", "24h",
               "--max-program-memory", "4096", "--log-level", "error"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            yield int(process.stdout.readline().rsplit(":", 1)[1])
        finally:
            process.kill()


def longest_wait(port: int, work: Callable[[], str]) -> tuple[float, float, str]:
    """Ms for an answer, s for the work, and what that said."""
    ends = threading.Event()

    def ask() -> float:
        connection, asked, longest = Connection(port), orders(range(10)), 0.0
        while not ends.wait(PACE):
            begun = time.perf_counter()
            connection.call(asked)
            longest = max(longest, time.perf_counter() - begun)
        return longest

    with concurrent.futures.ThreadPoolExecutor() as pool:
        waits = pool.submit(ask)
        try:
            time.sleep(0.3)
            begun = time.perf_counter()
            said = work()
            took = time.perf_counter() - begun
            time.sleep(0.3)
        finally:
            ends.set()
        return waits.result() * 1000, took, said


def measure(program: str, folder: pathlib.Path, megabytes: int, moves: int) -> None:
    def command(port: int, *arguments: str) -> Callable[[], str]:
        words = [program, *arguments, "--server", f"http://127.0.0.1:{port}", "--api-key", KEY]
        return lambda: subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout

    with server(program, folder / "one") as one, server(program, folder / "two") as two:
        connection = Connection(one)
        connection.call(request("POST", "/api/v1/pipelines", {"name": "rules", "source": RULES}))
        keys = megabytes * 1_000_000 // KEY_BYTES
        for first in range(0, keys, 20_000):
            assert json.loads(connection.call(orders(range(first, min(first + 20_000, keys)))))["rejected"] == 0
        saving, took, said = longest_wait(one, command(one, "backup", str(folder / "backups")))
        size = re.search(r"([\d,]+) bytes", said)
        assert size
        print(f"{size[1]} bytes. A backup, with its checkpoint: {took:.1f} s; the longest wait {saving:.0f} ms")
        ports = [one, two]
        found = []
        for _ in range(moves):
            found.append(longest_wait(ports[0], command(ports[0], "move", "rules", "--to", f"http://127.0.0.1:{ports[1]}")))
            ports.reverse()
        waits = [wait for wait, _, _ in found]
        held = [int(re.findall(r"input paused for (\d+) ms", said)[0]) for _, _, said in found]
        print(f"  {moves} moves: {statistics.median(took for _, took, _ in found):.1f} s each; the longest wait {max(waits):.0f} ms, "
              f"in the median move {statistics.median(waits):.0f} ms; events were held for {min(held)} to {max(held)} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="build/release/varpulis")
    parser.add_argument("--megabytes", type=int, nargs="+", default=[1, 900])
    parser.add_argument("--moves", type=int, default=5)
    arguments = parser.parse_args()
    for megabytes in arguments.megabytes:
        with tempfile.TemporaryDirectory() as folder:
            measure(arguments.program, pathlib.Path(folder), megabytes, arguments.moves)


if __name__ == "__main__":
    main()
