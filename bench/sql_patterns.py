#!/usr/bin/env python3
"""CPU time of MATCH_RECOGNIZE, beside equivalent VPL patterns, Flink SQL and Trino. A run with the default workloads writes bench/results/sql.md."""
import argparse
import contextlib
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from importlib import import_module

import spread
from realistic.harness import (
    OURS,
    Failure,
    Settings,
    check_answers,
    connect,
    generate,
    run_program,
)
from sql.peers import ROOT, Flink, Trino
from sql.queries import FILTER, NESTED_LOOPS, WORKLOADS, rows_query

ROWS, KEYS, MANY_KEYS = 1_000_000, 1_000, 1_000_000
SECTIONS = ["speed", "scaling", "keys"]
METHOD = """Times are CPU times (user and system), with the median and range of {repeat} runs. The [queries](../sql/queries.py) read {rows:,} generated clicks of {keys:,} keys
in time order. All engines must return the same rows. The workload "filter only" shows the cost of starting a query and reading its input.

* **Varpulis** reads CSV and writes JSON Lines on one thread. The time covers the whole process.
* **Flink SQL** reads and writes the same formats on a local cluster, in streaming mode, with parallelism 1, heap state, object reuse and no checkpoints.
  It has no physical `PREV` and no greedy last step, so it runs equivalent queries for the V shape and the sessions.
  It starts a partial match at every row of a session; a session window would suit it better, but does not use the clause.
  To keep the benchmark short, it gets a tenth of the rows, and only its time above "filter only" is multiplied by ten.
* **Trino** runs embedded with a task concurrency of 1. It reads and writes tables in memory, so it parses and formats nothing. It sorts its input.
* Both JVMs warm up with a full run of each query. Their time includes planning and garbage collection,
  but neither JVM startup nor JIT compilation."""


def table(settings: Settings, rows: int, keys: int) -> pathlib.Path:
    query = rows_query(f"range({rows + keys}) AS numbers(n)", rows, keys)
    return generate(settings, "t.csv", query, 0, "FORMAT csv")


def run(settings: Settings, program: str, source: pathlib.Path, answer: str, repeat: int | None = None) -> tuple[list[float], int]:
    """CPU seconds of each run, and the peak bytes of state. A search that was cut short is a failure."""
    arguments = ["run", "-e", program, str(source), "--event-type", "t", "--time-field", "ts", "--stats=json"]
    output = settings.scratch / answer
    seconds = [run_program(settings.programs[OURS], arguments, 1, output).cpu for _ in range(repeat or settings.repeat)]
    streams = json.loads(output.with_suffix(".log").read_text().splitlines()[-1])["streams"]
    if losses := {name for stream in streams for name in stream["counters"]} & {"search_abandoned", "run_evicted", "late"}:
        raise Failure(f"{program} reported {', '.join(losses)}")
    return seconds, sum(stream["peak_state_bytes"] for stream in streams)


def check(settings: Settings, workload: str, other: str) -> None:
    check_answers(dict.fromkeys(WORKLOADS[workload].columns.split(), "BIGINT"), settings.scratch / workload, [settings.scratch / other])


def run_vpl(settings: Settings, workload: str, source: pathlib.Path) -> tuple[list[float], int]:
    measured = run(settings, f"stream Query = {WORKLOADS[workload].vpl}", source, f"{workload} in VPL")
    check(settings, workload, f"{workload} in VPL")
    return measured


def run_peer(settings: Settings, engine: type[Flink | Trino], rows: int) -> dict[str, list[float]]:
    source, seconds = table(settings, rows, KEYS), {}
    with contextlib.closing(engine(settings.scratch)) as peer:
        peer.load(source, rows, KEYS)
        for name, workload in WORKLOADS.items():
            runs, answer = [peer.run(workload) for _ in range(1 + settings.repeat)], f"{name} in {engine.__name__}"
            print(f"{answer}:", *(f"{each:.2f} s" for each in runs), file=sys.stderr)
            (settings.scratch / answer).write_text(peer.answer(workload))
            run(settings, workload.sql, source, name, repeat=1)
            check(settings, name, answer)
            seconds[name] = runs[1:]
    return seconds


def run_flink(settings: Settings) -> dict[str, list[float]]:
    """Extrapolates from a tenth of the rows, without multiplying the fixed cost of a job."""
    seconds = run_peer(settings, Flink, settings.scaled(ROWS) // 10)
    fixed = statistics.median(seconds[FILTER])
    return {name: runs if name == FILTER else [fixed + (each - fixed) * 10 for each in runs] for name, runs in seconds.items()}


def line(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"


def heading(title: str, introduction: str, *columns: str) -> str:
    return f"\n## {title}\n\n{introduction}\n\n{line('Workload', *columns)}\n{'|---' * (len(columns) + 1)}|"


def beside(other: list[float], own: list[float], target: float) -> str:
    factor = statistics.median(other) / statistics.median(own)
    return f"{spread.with_range(other)}: {factor:.2f} ×" + " **missed**" * (factor < target)


def speed(settings: Settings, has_peers: bool) -> Iterator[str]:
    source = table(settings, settings.scaled(ROWS), KEYS)
    ours = {name: run(settings, workload.sql, source, name)[0] for name, workload in WORKLOADS.items()}
    others = [("VPL", 0.5, {name: run_vpl(settings, name, source)[0] for name in WORKLOADS})]
    if has_peers:
        others += [(f"Flink SQL {version('flink-sql', 'flink-clients')}, extrapolated", 10, run_flink(settings)),
                   (f"Trino {version('trino', 'trino-main')}", 3, run_peer(settings, Trino, settings.scaled(ROWS)))]
    yield heading("Speed", "Times are in seconds. The factor after a time is its median divided by that of Varpulis SQL.", "Varpulis SQL", *(engine for engine, _, _ in others))
    for name, own in ours.items():
        yield line(name, spread.with_range(own), *(beside(seconds[name], own, 0 if name == FILTER else target) for _, target, seconds in others))
    yield line("target for patterns", "", *(f"at least {target:g}" for _, target, _ in others))
    yield f"\n{duckdb_status()}"


def scaling(settings: Settings) -> Iterator[str]:
    rows = settings.scaled(ROWS)
    yield heading("Ten times the input", "A ratio of 10 is linear. `(B+)+ C` searches one partition in which every row is a B and none is a C.",
                  "Rows", "Seconds", "Seconds for ten times the rows", "Ratio")
    queries = [(name, workload.sql, rows) for name, workload in WORKLOADS.items() if name != FILTER]
    for name, query, count in [*queries, ("`(B+)+ C`", NESTED_LOOPS, rows // 10)]:
        small, _ = run(settings, query, table(settings, count, KEYS), "scaled")
        large, _ = run(settings, query, table(settings, count * 10, KEYS), "scaled")
        yield line(name, f"{count:,}", spread.with_range(small), spread.with_range(large), f"{statistics.median(large) / statistics.median(small):.1f}")


def many_keys(settings: Settings) -> Iterator[str]:
    keys = settings.scaled(MANY_KEYS)
    source = table(settings, 2 * keys, keys)
    yield heading("Many keys", f"{3 * keys:,} rows of {keys:,} keys. State is the `peak_state_bytes` of `--stats=json`.", "SQL, s", "State of SQL", "VPL, s", "State of VPL")
    for name in ("V shape", "funnel"):
        measured = [run(settings, WORKLOADS[name].sql, source, name), run_vpl(settings, name, source)]
        yield line(name, *(cell for seconds, state in measured for cell in (spread.with_range(seconds), f"{state / 1e6:,.0f} MB")))


def version(directory: str, artifact: str) -> str:
    return next((ROOT / "build" / directory / "jars").glob(f"{artifact}-*.jar")).stem.rpartition("-")[2]


def duckdb_status() -> str:
    duckdb = import_module("duckdb")
    try:
        connect().extract_statements(WORKLOADS["V shape"].sql)
    except duckdb.ParserException:
        return f"DuckDB {duckdb.__version__} is not measured, because it has no `MATCH_RECOGNIZE`."
    return f"DuckDB {duckdb.__version__} accepts `MATCH_RECOGNIZE`, but is not measured."


def page(settings: Settings, sections: list[str], has_peers: bool) -> Iterator[str]:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()
    yield f"# SQL row patterns\n\nMeasured by `./dev bench sql` at commit {commit}, on {os.cpu_count()} cores ({model[1] if model else os.uname().machine}).\n"
    yield METHOD.format(repeat=settings.repeat, rows=settings.scaled(ROWS), keys=KEYS)
    for name, lines in zip(SECTIONS, [speed(settings, has_peers), scaling(settings), many_keys(settings)], strict=True):
        if name in sections:
            yield from lines


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench sql", description=__doc__)
    parser.add_argument("--program", default=str(ROOT / "build/release/varpulis"))
    parser.add_argument("--no-peers", action="store_true", help="measure only Varpulis")
    parser.add_argument("--only", choices=SECTIONS, nargs="+", default=SECTIONS)
    parser.add_argument("--scale", type=float, default=1, help="factor for the number of rows")
    parser.add_argument("--repeat", type=int, default=spread.RUNS, help="number of measured runs")
    options = parser.parse_args()
    sys.path.append(str(ROOT / "build/duckdb"))
    cache, lines = ROOT / "build/sql-bench", []
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        settings = Settings({OURS: options.program}, 1, options.scale, options.repeat, cache, pathlib.Path(scratch))
        for text in page(settings, options.only, not options.no_peers):
            print(text, flush=True)
            lines.append(text + "\n")
    if options.only == SECTIONS and options.scale == 1 and not options.no_peers:
        (ROOT / "bench/results/sql.md").write_text("".join(lines))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"error: {failure}")
