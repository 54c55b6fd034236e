#!/usr/bin/env python3
"""The longest that one event waits for its answer while the state of many keys is saved every second, and without that.

usage: bench/checkpoints.py [--program build/release/varpulis] [--keys 1000000]"""
import argparse
import pathlib
import subprocess
import tempfile
import time


def checkpoints(program: str, folder: pathlib.Path, keys: int) -> None:
    """A mean of five readings for each key; every event is answered."""
    source = "stream Mean = Reading .partition_by(key) .window(5) .aggregate(mean: avg(value)) .emit(mean: mean)\nstream Echo = Question .emit(id: id)\n"
    rules = folder / "keys.vpl"
    rules.write_text(source)
    for name, options in (("without checkpoints", []), ("with one a second", ["--checkpoint-dir", str(folder / "keys"), "--checkpoint-interval", "1s"])):
        with subprocess.Popen([program, "run", str(rules), *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
            assert process.stdin is not None and process.stdout is not None
            for first in range(0, keys, 10_000):
                process.stdin.write("".join(f'{{"type": "Reading", "timestamp": 1772000000, "key": "key-{i}", "value": {i % 100}}}\n'
                                            for i in range(first, min(first + 10_000, keys))).encode())
            waits: list[float] = []
            end = time.perf_counter() + 15
            while time.perf_counter() < end:
                begin = time.perf_counter()
                process.stdin.write(b'{"type": "Question", "timestamp": 1772000001, "id": 1}\n')
                process.stdin.flush()
                process.stdout.readline()
                waits.append((time.perf_counter() - begin) * 1000)
            process.kill()
        waits = sorted(waits[1:])  # the first one waits for all keys
        print(f"{keys:,} keys, {name}: {len(waits):,} answers, half of them within {waits[len(waits) // 2]:.3f} ms, "
              f"99.9 % within {waits[len(waits) * 999 // 1000]:.2f} ms, the longest took {waits[-1]:.1f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="build/release/varpulis")
    parser.add_argument("--keys", type=int, default=1_000_000)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        checkpoints(arguments.program, pathlib.Path(folder), arguments.keys)


if __name__ == "__main__":
    main()
