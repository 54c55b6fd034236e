"""A filter and a keyed window over Parquet, compared with DuckDB."""
import functools
import pathlib
from importlib import import_module

from realistic.harness import (
    Figure,
    Race,
    Settings,
    Workload,
    beside_defaults,
    cached,
    connect,
    quoted,
    speedup,
)
from realistic.threads import two_threads

ROWS = 2_000_000
QUESTIONS = {
    "parquet/filter": (".where(celsius > 99) .emit(machine: machine, v: celsius)",
                       "select timestamp, machine, celsius v from readings where celsius > 99", 1.0),
    "parquet/window": (".partition_by(machine) .window(1m, align: true) .aggregate(machine: last(machine), v: sum(celsius)) .emit(machine: machine, v: v)",
                       "select date_trunc('minute', timestamp), machine, sum(celsius) v from readings group by all", 1.2),
}
# Values are random, so that neither engine can skip row groups.
READINGS = """select make_timestamp(1772442000000000 + i * 10000) as timestamp, 'machine-' || hash(n) % 100 as machine,
              hash(n, 1) % 10000 / 100 as celsius, i as id, 'order ' || hash(n, 2) as note
              from (select i, i + ({seed} - 1)::bigint * {rows} as n from range({rows}) t(i))"""


def input_file(settings: Settings) -> pathlib.Path:
    query = READINGS.format(rows=settings.scaled(ROWS), seed=settings.seed)

    def write(path: pathlib.Path) -> None:
        with connect(None) as database:
            import_module("pyarrow.parquet").write_table(database.sql(query).to_arrow_table(), path, compression="snappy")

    return cached(settings, "readings.parquet", query, write)


def measure(name: str, settings: Settings) -> list[Figure]:
    operators, query, goal = QUESTIONS[name]
    source = input_file(settings)
    race = Race(settings, ["run", "--json", "--event-type", "Reading", "-e", f"stream S = Reading {operators}", str(source)],
                f"WITH readings AS NOT MATERIALIZED (FROM {quoted(source)}) {query}", compared="machine, v")
    defaults = race.run(None)
    return [beside_defaults(speedup(name, source, race.cpu_seconds(), goal), defaults), two_threads(name, race, defaults)]


WORKLOADS = {name: Workload(functools.partial(measure, name), input_file) for name in QUESTIONS}
