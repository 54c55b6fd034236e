#!/usr/bin/env python3
"""How the CPU time of compiling grows with the size of a program: compile_time.py PROGRAM [--size N] [SHAPE...]

Each shape is compiled at one size and at four times that size. A ratio of 4 is linear, one of 16 quadratic.
"""
import argparse
import pathlib
import resource
import subprocess
import tempfile
from collections.abc import Callable


def lines(count: int, line: Callable[[int], str], separator: str = "\n") -> str:
    return separator.join(line(i) for i in range(count))


# One expression has at most 1,000 operators, so its shapes use a tenth of the size and ten streams.
SHAPES: dict[str, Callable[[int], str]] = {
    "or-chain": lambda n: lines(10, lambda s: f"stream S{s} = E .where({lines(n // 10, lambda i: f'host == {chr(34)}h{s}-{i}{chr(34)}', ' or ')}) .emit()"),
    "and-chain": lambda n: lines(10, lambda s: f"stream S{s} = E .where({lines(n // 10, lambda i: f'code != {s * n + i}', ' and ')}) .emit()"),
    "step-or-chain": lambda n: lines(10, lambda s: f"stream S{s} = A where {lines(n // 10, lambda i: f'x == {s * n + i}', ' or ')} -> B .within(1m) .emit(n: 1)"),
    "list": lambda n: f"stream S = E .where(code in [{lines(n * 4, str, ', ')}]) .emit()",
    "where-chain": lambda n: "stream S = E\n" + lines(n, lambda i: f"    .where(code != {i})") + "\n    .emit(code: code)",
    "where-fields": lambda n: "stream S = E\n" + lines(n, lambda i: f"    .where(f{i} > 0)") + "\n    .emit(code: code)",
    "wide-emit": lambda n: f"stream S = E .emit({lines(n, lambda i: f'o{i}: f{i}', ', ')})",
    "wide-aggregate": lambda n: f"stream S = E .window(1m) .aggregate({lines(n, lambda i: f'o{i}: sum(f{i})', ', ')}) .emit()",
    "streams": lambda n: lines(n, lambda i: f"stream S{i} = E .where(code == {i}) .emit(code: code)"),
    "patterns": lambda n: lines(n, lambda i: f"stream S{i} = A{i} as a -> B{i} where id == a.id .within(1m) .emit(id: a.id)"),
    "stream-chain": lambda n: "stream S0 = E\n" + lines(n, lambda i: f"stream S{i + 1} = S{i} .where(code != {i})") + " .emit()",
    "constants": lambda n: lines(n, lambda i: f"const c{i} = {i}") + "\nstream S = E .where(code > c0) .emit()",
    "events": lambda n: lines(n, lambda i: f"event E{i} {{ id: int, name: str }}") + "\nstream S = E0 .emit()",
    "functions": lambda n: lines(n, lambda i: f"fn f{i}(x: int) -> int:\n    return x + {i}\n") + "\nstream S = E .emit(y: f0(code))",
    "statements": lambda n: "fn f(x: int) -> int:\n" + lines(n, lambda i: f"    let v{i} = x + {i}") + "\n    return v0\n\nstream S = E .emit(y: f(code))",
}


def cpu_seconds(program: str, source: str, directory: pathlib.Path) -> float:
    """Of `check`, and of `run` on an empty input, which also plans the program and creates its operators."""
    rules, events = directory / "rules.vpl", directory / "empty.jsonl"
    rules.write_text(source + "\n")
    events.write_text("")
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    for arguments in (["check", str(rules)], ["run", str(rules), "--workers", "1", "--dead-letter", "none", str(events)]):
        subprocess.run([program, *arguments], capture_output=True, check=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("shapes", nargs="*", default=list(SHAPES))
    parser.add_argument("--size", type=int, default=1200)
    options = parser.parse_intermixed_args()
    print("| shape | seconds | at 4 times the size | ratio |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory() as directory:
        for name in options.shapes:
            small, large = (cpu_seconds(options.program, SHAPES[name](options.size * factor), pathlib.Path(directory)) for factor in (1, 4))
            print(f"| {name} | {small:.2f} | {large:.2f} | {large / small:.1f} |", flush=True)


if __name__ == "__main__":
    main()
