"""A filter, a keyed window and a projection over wide records, compared with DuckDB and Polars."""
import dataclasses
import functools
import multiprocessing
import os
import pathlib
from concurrent.futures import ProcessPoolExecutor
from importlib import import_module
from typing import Any

from realistic.harness import (
    LINES,
    Figure,
    Race,
    Settings,
    Threads,
    Timing,
    Workload,
    beside_defaults,
    column_types,
    generate,
    generator,
    mean_and_worst,
    preamble,
    quoted,
    speedup,
    timed,
)
from realistic.threads import two_threads

MEAN_GOAL, WORST_GOAL = 1.5, 1  # with default settings
Schema = dict[str, Any]  # the SQL type of each field, or the schema of an object


@dataclasses.dataclass(frozen=True)
class Shape:
    file: str  # its stem names the generator
    rows: int
    goal: float
    condition: tuple[str, str]  # the field and the value that the filter selects
    key: str
    measure: str
    projection: tuple[str, ...]
    integers: tuple[str, ...] = ()
    options: str = LINES


AUDIT = Shape("audit.jsonl", 28_000, 2, ("user.name", "admin"), "user.account", "result.millis",
              ("id", "action", "address", "user.name", "result.status"), ("result.status",))
SHAPES = {
    "json": AUDIT,
    "csv": Shape("orders.csv", 90_000, 1.5, ("status", "refunded"), "shop", "total", ("order_id", "buyer", "town", "article", "total"), options="FORMAT csv"),
    "gzip": dataclasses.replace(AUDIT, file="audit.jsonl.gz", goal=1.5, options=LINES + ", COMPRESSION gzip"),
    "untuned-json": Shape("spans.jsonl", 45_000, 2, ("status.code", "ERROR"), "resource.service.name", "timing.elapsed",
                          ("span", "operation", "resource.service.name", "status.retries", "timing.elapsed"), ("status.retries",)),
    "untuned-csv": Shape("tickets.csv", 80_000, 1.5, ("priority", "urgent"), "queue", "waited", ("ticket", "subject", "customer", "replies", "waited"),
                         options=r"FORMAT csv, FORCE_QUOTE *, NEW_LINE '\r\n'"),
}


def json_schema(shape: Shape, question: str) -> Schema:
    """Only the fields that the question reads, which is the fastest configuration of the peers."""
    fields = {"filter": (*shape.projection, shape.condition[0]), "window": ("time", shape.key, shape.measure), "project": shape.projection}[question]
    types = {"time": "TIMESTAMP", shape.measure: "DOUBLE"} | dict.fromkeys(shape.integers, "BIGINT")
    schema: Schema = {}
    for field in fields:
        *parents, leaf = field.split(".")
        level = schema
        for parent in parents:
            level = level.setdefault(parent, {})
        level[leaf] = types.get(field, "VARCHAR")
    return schema


def vpl(shape: Shape, question: str) -> str:
    if question == "window":
        return (f"stream S = Record .partition_by({shape.key}) .window(1m, align: true) "
                f".aggregate(k: last({shape.key}), n: count(), mean: avg({shape.measure})) .emit(start: window_start, k: k, n: n, mean: mean)")
    where = '.where({} == "{}")'.format(*shape.condition) if question == "filter" else ""
    fields = ", ".join(f"{field.split('.')[-1]}: {field}" for field in shape.projection)
    return f"stream S = Record {where} .emit({fields})"


def sql_type(kind: str | Schema) -> str:
    return kind if isinstance(kind, str) else "STRUCT(" + ", ".join(f"{name} {sql_type(inner)}" for name, inner in kind.items()) + ")"


def sql(shape: Shape, question: str, source: pathlib.Path, schema: Schema) -> str:
    columns = {name: sql_type(kind) for name, kind in schema.items()}
    if source.suffix == ".csv":
        table = f"""read_csv({quoted(source)}, columns = {columns}, auto_detect = false, header = true, quote = '"', escape = '"')"""
    else:
        table = f"read_json({quoted(source)}, columns = {columns}, format = 'newline_delimited')"
    if question == "window":
        return f"SELECT epoch_ns(date_trunc('minute', time)) AS start, {shape.key} AS k, count(*) AS n, avg({shape.measure}) AS mean FROM {table} GROUP BY ALL"
    where = "WHERE {} = '{}'".format(*shape.condition) if question == "filter" else ""
    return f"SELECT {', '.join(shape.projection)} FROM {table} {where}"


def load_polars(threads: Threads) -> None:
    os.environ.pop("POLARS_MAX_THREADS", None)
    if threads:
        os.environ["POLARS_MAX_THREADS"] = str(threads)
    import_module("polars").scan_ndjson(b'{"warm": 1}').collect(engine="streaming")


@functools.cache
def polars_process(threads: Threads) -> ProcessPoolExecutor:
    """Polars fixes its thread count once per process."""
    return ProcessPoolExecutor(1, multiprocessing.get_context("spawn"), load_polars, (threads,))


def run_polars(shape: Shape, question: str, source: pathlib.Path, schema: Schema, threads: Threads, output: pathlib.Path) -> Timing:
    return polars_process(threads).submit(timed, functools.partial(query_polars, shape, question, source, schema, output)).result()


def query_polars(shape: Shape, question: str, source: pathlib.Path, schema: Schema, output: pathlib.Path) -> None:
    polars = import_module("polars")

    def dtype(kind: str | Schema) -> Any:
        if isinstance(kind, str):
            return {"BIGINT": polars.Int64, "DOUBLE": polars.Float64, "BOOLEAN": polars.Boolean}.get(kind, polars.String)
        return polars.Struct({name: dtype(inner) for name, inner in kind.items()})

    def field(path: str) -> Any:
        first, *rest = path.split(".")
        return functools.reduce(lambda parent, name: parent.struct.field(name), rest, polars.col(first))

    scan = polars.scan_csv if source.suffix == ".csv" else polars.scan_ndjson
    rows = scan(source, schema=dtype(schema).to_schema())
    if question == "window":
        start = field("time").str.to_datetime("%Y-%m-%dT%H:%M:%S%.3fZ").dt.truncate("1m").dt.epoch("ns")
        rows = rows.group_by(start=start, k=field(shape.key)).agg(n=polars.len(), mean=field(shape.measure).mean())
    else:
        rows = rows.filter(field(shape.condition[0]) == shape.condition[1]) if question == "filter" else rows
        rows = rows.select([field(path) for path in shape.projection])
    rows.sink_ndjson(output)


def input_file(shape: Shape, settings: Settings) -> pathlib.Path:
    return generate(settings, shape.file, generator(shape.file.partition(".")[0]), settings.scaled(shape.rows), shape.options)


def measure(name: str, question: str, settings: Settings) -> list[Figure]:
    shape = SHAPES[name]
    records = generator(shape.file.partition(".")[0])
    source = input_file(shape, settings)
    schema = column_types(records, preamble(settings.seed, 1)) | {"time": "TIMESTAMP"} if source.suffix == ".csv" else json_schema(shape, question)
    arguments = ["run", "--json", "--event-type", "Record", "--time-field", "time", "-e", vpl(shape, question), str(source)]
    race = Race(settings, arguments, sql(shape, question, source, schema), functools.partial(run_polars, shape, question, source, schema))
    label, defaults = f"{name}/{question}", race.run(None)
    figures = [beside_defaults(speedup(label, source, race.cpu_seconds(), shape.goal), defaults)]
    if name in ("json", "csv"):
        figures.append(two_threads(label, race, defaults))
    return figures


def summary(figures: list[Figure]) -> list[Figure]:
    defaults = mean_and_worst([each.with_defaults for each in figures if each.with_defaults], MEAN_GOAL, WORST_GOAL)
    return [dataclasses.replace(one, with_defaults=other) for one, other in zip(mean_and_worst(figures), defaults, strict=True)]


WORKLOADS: dict[str, Workload] = {f"{name}/{question}": Workload(functools.partial(measure, name, question), functools.partial(input_file, SHAPES[name]))
                                  for name in SHAPES for question in ("filter", "window", "project")}
