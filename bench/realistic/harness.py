"""Generates inputs, runs the contenders in turns, and compares their answers."""
import dataclasses
import filecmp
import functools
import hashlib
import os
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from importlib import import_module
from typing import IO, Any, NamedTuple

HERE = pathlib.Path(__file__).resolve().parent
OURS, BASELINE = "Varpulis", "baseline"
LINES = "FORMAT csv, HEADER false, QUOTE '', ESCAPE ''"  # writes a single column verbatim
Threads = int | None  # None: the default of the engine


class Timing(NamedTuple):
    cpu: float
    elapsed: float


Contender = Callable[[Threads, pathlib.Path], Timing]  # writes its answer to the path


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
    ratio: float | None  # None: not measured
    goal: float | None
    is_cost: bool = False  # lower is better
    of_baseline: float | None = None  # our CPU time, memory or bytes divided by the baseline's
    with_defaults: Figure | None = None  # the same workload by elapsed time, without thread limits
    section: str | None = None  # of the page, unless it is that of the group
    extremes: tuple[float, float] | None = None  # of the ratio, over repeated measurements


class Workload(NamedTuple):
    measure: Callable[[Settings], list[Figure]]  # once
    prepare: Callable[[Settings], object]  # caches the inputs


def connect(threads: Threads = 1) -> Any:
    database = import_module("duckdb").connect(config={"autoinstall_known_extensions": False, **({"threads": threads} if threads else {})})
    return database.execute("SET enable_progress_bar = false")


def quoted(path: pathlib.Path) -> str:
    return "'" + str(path).replace("'", "''") + "'"


def generator(name: str) -> str:
    return (HERE / "generators" / f"{name}.sql").read_text(encoding="utf-8")


def preamble(seed: int, rows: int) -> str:
    return f"SET VARIABLE seed = {seed}::BIGINT; CREATE VIEW numbers AS FROM range({rows}) t(i);\n{generator('macros')}"


def cached(settings: Settings, name: str, recipe: str, write: Callable[[pathlib.Path], object]) -> pathlib.Path:
    """An input file, cached under a hash of `recipe`, which holds everything that determines it."""
    path = settings.cache / f"{hashlib.sha256(recipe.encode()).hexdigest()[:12]}-{name}"
    if not path.exists():
        partial = path.with_suffix(".partial")
        write(partial)
        partial.rename(path)
    # Otherwise the first contender would wait for the disk.
    with path.open("rb") as file:
        os.fsync(file)
        while file.read(1 << 20):
            pass
    return path


def generate(settings: Settings, name: str, query: str, rows: int, options: str = LINES) -> pathlib.Path:
    """The file with the result of the query."""
    setup = preamble(settings.seed, rows)

    def write(path: pathlib.Path) -> None:
        with connect() as database:
            database.execute(setup).execute(f"COPY ({query}) TO {quoted(path)} ({options})")

    return cached(settings, name, setup + query + options, write)


def column_types(query: str, setup: str = "") -> dict[str, str]:
    with connect() as database:
        return {row[0]: row[1] for row in database.execute(f"{setup} DESCRIBE ({query})").fetchall()}


def command_line(program: str, arguments: list[str], threads: Threads) -> list[str]:
    # A baseline may lack --threads, but --workers 1 is one thread in all releases.
    limit = [] if threads is None else ["--workers" if threads == 1 else "--threads", str(threads)]
    return [program, *arguments, "--dead-letter", "none", *limit]


def run_program(program: str, arguments: list[str], threads: Threads, output: pathlib.Path, given: IO[bytes] | None = None) -> Timing:
    log = output.with_suffix(".log")
    with output.open("wb") as results, log.open("wb") as messages:
        begin = time.perf_counter()
        process = subprocess.Popen(command_line(program, arguments, threads), stdin=given or subprocess.DEVNULL, stdout=results, stderr=messages)
        _, status, usage = os.wait4(process.pid, 0)
        elapsed = time.perf_counter() - begin
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise Failure(f"{program} exited with {process.returncode}: {log.read_text()}")
    return Timing(usage.ru_utime + usage.ru_stime, elapsed)


def timed(work: Callable[[], object]) -> Timing:
    cpu, begin = time.process_time(), time.perf_counter()
    work()
    return Timing(time.process_time() - cpu, time.perf_counter() - begin)


def run_duckdb(query: str, threads: Threads, output: pathlib.Path) -> Timing:
    with connect(threads) as database:
        return timed(lambda: database.execute(f"COPY ({query}) TO {quoted(output)} (FORMAT json)"))


def check_answers(types: dict[str, str], ours: pathlib.Path, others: list[pathlib.Path]) -> None:
    """Requires the same rows in any order. Floats may differ by rounding; other values are compared by a hash of their text."""
    floats = [f'"{name}"' for name, kind in types.items() if kind == "DOUBLE"]
    exact = ", ".join(f'"{name}"' for name, kind in types.items() if kind != "DOUBLE")
    columns = {name: kind if kind == "DOUBLE" else "VARCHAR" for name, kind in types.items()}
    equal = " AND ".join(["a.digest = b.digest", *(f"abs(a.{name} - b.{name}) <= 1e-9 * abs(b.{name})" for name in floats)])
    with connect(None) as database:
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


class Race:
    """One workload for several engines. Every output of Varpulis must be byte-identical to `answer`, its output on one thread."""

    def __init__(self, settings: Settings, arguments: list[str], query: str | None = None, polars: Contender | None = None,
                 compared: str = "*") -> None:
        """Runs all engines on one thread, and checks the `compared` columns of their answers."""
        self.settings, self.arguments, self.answer = settings, arguments, settings.scratch / "answer"
        self.contenders: dict[str, Contender] = {name: functools.partial(run_program, program, arguments) for name, program in settings.programs.items()}
        if query:
            self.contenders["DuckDB"] = functools.partial(run_duckdb, query)
        if polars:
            self.contenders["Polars"] = polars
        self.answer.unlink(missing_ok=True)
        self.one_thread = self.run(1)
        if query:
            peers = [settings.scratch / name for name in self.contenders if name not in settings.programs]
            check_answers(column_types(f"SELECT {compared} FROM ({query})"), self.answer, peers)

    def run(self, threads: Threads, *only: str) -> dict[str, Timing]:
        """Runs each engine once."""
        timings = {}
        for name in only or self.contenders:
            output = self.settings.scratch / name
            output.unlink(missing_ok=True)
            timings[name] = self.contenders[name](threads, output)
            filecmp.clear_cache()
            if not self.answer.exists():
                output.rename(self.answer)
            elif name in self.settings.programs and not filecmp.cmp(self.answer, output, shallow=False):
                raise Failure(f"the output of {name} (threads: {threads or 'default'}) is not byte-identical to our first output on one thread")
        return timings

    def cpu_seconds(self) -> dict[str, float]:
        return {name: timing.cpu for name, timing in self.one_thread.items()}


def median_figure(turns: Sequence[Figure]) -> Figure:
    """The measurement with the median ratio, and the range of all ratios."""
    ranked = sorted((each.ratio, number) for number, each in enumerate(turns) if each.ratio is not None)
    if not ranked:
        return turns[0]
    defaults = [each.with_defaults for each in turns if each.with_defaults]
    return dataclasses.replace(turns[ranked[len(ranked) // 2][1]], extremes=(ranked[0][0], ranked[-1][0]),
                               with_defaults=median_figure(defaults) if defaults else None)


def measure_repeatedly(workload: Workload, settings: Settings) -> list[Figure]:
    turns = []
    for _ in range(settings.repeat):
        with tempfile.TemporaryDirectory(dir=settings.scratch) as scratch:
            turns.append(workload.measure(dataclasses.replace(settings, scratch=pathlib.Path(scratch))))
    return [median_figure(figures) for figures in zip(*turns, strict=True)]


def of_baseline(values: dict[str, float]) -> float | None:
    return values[OURS] / values[BASELINE] if BASELINE in values else None


def speedup(name: str, source: pathlib.Path | None, seconds: dict[str, float], goal: float | None) -> Figure:
    fastest = min(value for engine, value in seconds.items() if engine not in (OURS, BASELINE))
    times = ", ".join(f"{engine} {value * 1000:,.0f} ms" for engine, value in seconds.items() if engine != BASELINE)
    size = f"{source.stat().st_size / 1e6:,.0f} MB: " if source else ""
    return Figure(name, size + times, fastest / seconds[OURS], goal, of_baseline=of_baseline(seconds))


def beside_defaults(figure: Figure, defaults: dict[str, Timing]) -> Figure:
    return dataclasses.replace(figure, with_defaults=speedup(figure.name, None, {name: timing.elapsed for name, timing in defaults.items()}, None))


def mean_and_worst(figures: list[Figure], mean_goal: float | None = None, worst_goal: float | None = None) -> list[Figure]:
    ratios = {each.name: each.ratio for each in figures if each.ratio is not None}
    worst = min(ratios, key=lambda name: ratios[name])
    return [Figure("geometric mean", f"all {len(ratios)} queries", statistics.geometric_mean(ratios.values()), mean_goal),
            Figure("worst", worst, ratios[worst], worst_goal)]


def cost(name: str, template: str, pairs: dict[str, tuple[float, float]], goal: float, section: str | None = None) -> Figure:
    """`pairs` has a measurement and its reference value for each program."""
    value, reference = pairs[OURS]
    return Figure(name, template.format(value, reference), value / reference, goal, is_cost=True, section=section,
                  of_baseline=of_baseline({program: pair[0] for program, pair in pairs.items()}))
