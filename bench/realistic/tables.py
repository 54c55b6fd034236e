"""The queries of bench/parquet.py, compared with DuckDB."""
import functools
import pathlib

import parquet

from realistic.harness import (
    Figure,
    Race,
    Settings,
    Workload,
    beside_defaults,
    cached,
    quoted,
    speedup,
)
from realistic.threads import two_threads

ROWS = 2_000_000
QUESTIONS = {"parquet/filter": (parquet.QUERIES["filter"], 1.0), "parquet/window": (parquet.QUERIES["keyed window"], 1.2)}


def input_file(settings: Settings) -> pathlib.Path:
    rows = settings.scaled(ROWS)
    return cached(settings, "readings.parquet", f"{parquet.ROWS} {rows} {settings.seed}", lambda path: parquet.write_readings(path, rows, seed=settings.seed))


def measure(name: str, settings: Settings) -> list[Figure]:
    (operators, query), goal = QUESTIONS[name]
    source = input_file(settings)
    race = Race(settings, ["run", "--json", "--event-type", "Reading", "-e", f"stream S = Reading {operators}", str(source)],
                f"WITH readings AS NOT MATERIALIZED (FROM {quoted(source)}) {query}", compared="machine, v")
    defaults = race.run(None)
    return [beside_defaults(speedup(name, source, race.cpu_seconds(), goal), defaults), two_threads(name, race, defaults)]


WORKLOADS = {name: Workload(functools.partial(measure, name), input_file) for name in QUESTIONS}
