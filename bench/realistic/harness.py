"""Generates inputs, runs the contenders in turns, and compares their answers."""
import dataclasses
import filecmp
import functools
import hashlib
import os
import pathlib
import statistics
import subprocess
import time
from collections.abc import Callable
from importlib import import_module
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
OURS, BASELINE = "Varpulis", "baseline"
LINES = "FORMAT csv, HEADER false, QUOTE '', ESCAPE ''"  # writes a single column verbatim
Contender = Callable[[pathlib.Path], float]  # writes its answer to the path, and returns CPU seconds


class Failure(Exception):
    """A contender failed or gave a different answer."""


@dataclasses.dataclass(frozen=True)
class Settings:
    programs: dict[str, str]  # OURS, and optionally BASELINE
    seed: int
    scale: float
    repeat: int
    cache: pathlib.Path
    scratch: pathlib.Path

    def scaled(self, count: int) -> int:
        return max(1, round(count * self.scale))


@dataclasses.dataclass(frozen=True)
class Figure:
    name: str
    measured: str
    ratio: float
    goal: float | None
    is_cost: bool = False  # lower is better
    of_baseline: float | None = None  # our CPU time, memory or bytes divided by the baseline's


Workload = Callable[[Settings], list[Figure]]


def connect() -> Any:
    database = import_module("duckdb").connect(config={"threads": 1, "autoinstall_known_extensions": False})
    return database.execute("SET enable_progress_bar = false")


def quoted(path: pathlib.Path) -> str:
    return "'" + str(path).replace("'", "''") + "'"


def generator(name: str) -> str:
    return (HERE / "generators" / f"{name}.sql").read_text(encoding="utf-8")


def preamble(seed: int, rows: int) -> str:
    return f"SET VARIABLE seed = {seed}::BIGINT; CREATE VIEW numbers AS FROM range({rows}) t(i);\n{generator('macros')}"


def generate(settings: Settings, name: str, query: str, rows: int, options: str = LINES) -> pathlib.Path:
    """The file with the result of the query, cached under a hash of everything that determines it."""
    setup = preamble(settings.seed, rows)
    path = settings.cache / f"{hashlib.sha256((setup + query + options).encode()).hexdigest()[:12]}-{name}"
    if not path.exists():
        partial = path.with_suffix(".partial")
        with connect() as database:
            database.execute(setup).execute(f"COPY ({query}) TO {quoted(partial)} ({options})")
        partial.rename(path)
    return path


def column_types(query: str, setup: str = "") -> dict[str, str]:
    with connect() as database:
        return {row[0]: row[1] for row in database.execute(f"{setup} DESCRIBE ({query})").fetchall()}


def run_program(program: str, arguments: list[str], output: pathlib.Path) -> float:
    command = [program, "run", "--json", "--workers", "1", "--dead-letter", "none", *arguments]
    log = output.with_suffix(".log")
    with output.open("wb") as results, log.open("wb") as messages:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=results, stderr=messages)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise Failure(f"{program} exited with {process.returncode}: {log.read_text()}")
    return usage.ru_utime + usage.ru_stime


def run_duckdb(query: str, output: pathlib.Path) -> float:
    with connect() as database:
        begin = time.process_time()
        database.execute(f"COPY ({query}) TO {quoted(output)} (FORMAT json)")
        return time.process_time() - begin


def check_answers(types: dict[str, str], ours: pathlib.Path, others: list[pathlib.Path]) -> None:
    """Requires the same rows in any order. Floats may differ by rounding; other values are compared by a hash of their text."""
    floats = [f'"{name}"' for name, kind in types.items() if kind == "DOUBLE"]
    exact = ", ".join(f'"{name}"' for name, kind in types.items() if kind != "DOUBLE")
    columns = {name: kind if kind == "DOUBLE" else "VARCHAR" for name, kind in types.items()}
    equal = " AND ".join(["a.digest = b.digest", *(f"abs(a.{name} - b.{name}) <= 1e-9 * abs(b.{name})" for name in floats)])
    with connect() as database:
        def load(table: str, path: pathlib.Path) -> None:
            database.execute(f"CREATE OR REPLACE TABLE {table} AS SELECT hash({exact}) AS digest, {', '.join(floats)} "
                             f"FROM read_json({quoted(path)}, format = 'newline_delimited', columns = {columns}) ORDER BY ALL")

        load("a", ours)
        for other in others:
            load("b", other)
            mine, theirs, same = database.execute(f"SELECT count(a.digest), count(b.digest), count(*) FILTER ({equal}) FROM a POSITIONAL JOIN b").fetchone()
            if not mine == theirs == same:
                raise Failure(f"our {mine} rows differ from the {theirs} rows of {other.name}")
            if mine == 0:
                raise Failure("the answer is empty. Hint: increase --scale")


def race(settings: Settings, arguments: list[str], query: str, polars: Contender | None = None) -> dict[str, float]:
    """The median CPU seconds of each contender, after checking their answers."""
    peers: dict[str, Contender] = {"DuckDB": functools.partial(run_duckdb, query)}
    if polars:
        peers["Polars"] = polars
    contenders: dict[str, Contender] = {name: functools.partial(run_program, program, arguments) for name, program in settings.programs.items()}
    contenders.update(peers)
    seconds: dict[str, list[float]] = {name: [] for name in contenders}
    for _ in range(settings.repeat):
        for name, contender in contenders.items():
            (settings.scratch / name).unlink(missing_ok=True)
            seconds[name].append(contender(settings.scratch / name))
    check_answers(column_types(query), settings.scratch / OURS, [settings.scratch / name for name in peers])
    filecmp.clear_cache()
    if BASELINE in contenders and not filecmp.cmp(settings.scratch / OURS, settings.scratch / BASELINE, shallow=False):
        raise Failure("the output is not byte-identical to that of the baseline")
    return {name: statistics.median(runs) for name, runs in seconds.items()}


def of_baseline(values: dict[str, float]) -> float | None:
    return values[OURS] / values[BASELINE] if BASELINE in values else None


def speedup(name: str, source: pathlib.Path, seconds: dict[str, float], goal: float | None) -> Figure:
    fastest = min(value for engine, value in seconds.items() if engine not in (OURS, BASELINE))
    times = ", ".join(f"{engine} {value * 1000:,.0f} ms" for engine, value in seconds.items() if engine != BASELINE)
    return Figure(name, f"{source.stat().st_size / 1e6:,.0f} MB: {times}", fastest / seconds[OURS], goal, of_baseline=of_baseline(seconds))


def cost(name: str, template: str, pairs: dict[str, tuple[float, float]], goal: float) -> Figure:
    """`pairs` has a measurement and its reference value for each program."""
    value, reference = pairs[OURS]
    return Figure(name, template.format(value, reference), value / reference, goal, is_cost=True,
                  of_baseline=of_baseline({program: pair[0] for program, pair in pairs.items()}))
