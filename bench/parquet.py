#!/usr/bin/env python3
"""CPU time of a filter and a keyed window over Parquet, beside DuckDB on one thread, and peak memory at two file sizes.

usage: ./dev bench parquet [--program build/release/varpulis] [--rows 10000000] [--compression snappy]

Both engines write JSON Lines, and their results are compared. The best of five alternating runs counts. The time of Varpulis includes
starting the process; that of DuckDB is only the query. Values are random, so that neither engine can skip row groups."""
import argparse
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from importlib import import_module

BUILD = pathlib.Path(__file__).resolve().parents[1] / "build"
QUERIES = {
    "filter": (".where(celsius > 99) .emit(machine: machine, v: celsius)", "select timestamp, machine, celsius v from readings where celsius > 99"),
    "keyed window": (".partition_by(machine) .window(1m, align: true) .aggregate(machine: last(machine), v: sum(celsius)) .emit(machine: machine, v: v)",
                     "select date_trunc('minute', timestamp), machine, sum(celsius) v from readings group by all"),
}
ROWS = """select make_timestamp(1772442000000000 + i * 10000) as timestamp, 'machine-' || hash(n) % 100 as machine,
          hash(n, 1) % 10000 / 100 as celsius, i as id, 'order ' || hash(n, 2) as note
          from (select i, i + ({seed} - 1)::bigint * {rows} as n from range({rows}) t(i))"""


def write_readings(path: str | pathlib.Path, rows: int, compression: str = "snappy", seed: int = 1) -> None:
    with import_module("duckdb").connect(config={"autoinstall_known_extensions": False}) as database:
        database.execute("set enable_progress_bar = false")
        import_module("pyarrow.parquet").write_table(database.sql(ROWS.format(rows=rows, seed=seed)).to_arrow_table(), path, compression=compression)


def run_varpulis(program: str, operators: str, table: str, output: pathlib.Path) -> tuple[float, int]:
    """CPU seconds, and peak resident kB. The latter is polled, because ru_maxrss includes the memory of this process."""
    command = [program, "run", "-e", f"stream S = Reading {operators}", table, "--workers", "1"]
    with output.open("wb") as file, subprocess.Popen(command, stdout=file, stderr=subprocess.DEVNULL) as process:
        peak = 0
        while (ended := os.wait4(process.pid, os.WNOHANG))[0] == 0:
            lines = pathlib.Path(f"/proc/{process.pid}/status").read_text().splitlines()
            peak = next((int(line.split()[1]) for line in lines if line.startswith("VmHWM")), peak)
            time.sleep(0.005)
    if ended[1] != 0:
        sys.exit(f"failed: {command}")
    return ended[2].ru_utime + ended[2].ru_stime, peak


def results(path: pathlib.Path) -> list[tuple[str, float]]:
    return sorted((row["machine"], round(row["v"], 4)) for row in map(json.loads, path.read_text().splitlines()))


def measure(program: str, rows: int, compression: str, folder: pathlib.Path) -> None:
    table, ours, theirs = str(folder / "Reading.parquet"), folder / "varpulis.jsonl", folder / "duckdb.jsonl"
    database = import_module("duckdb").connect(config={"threads": 1, "autoinstall_known_extensions": False})
    database.execute("set enable_progress_bar = false")
    write_readings(table, rows, compression)
    database.execute(f"create view readings as from '{table}'")
    for name, (operators, query) in QUERIES.items():
        runs, peer = [], []
        for _ in range(5):
            runs.append(run_varpulis(program, operators, table, ours))
            begin = time.process_time()
            database.execute(f"copy ({query}) to '{theirs}' (format json)")
            peer.append(time.process_time() - begin)
        if results(ours) != results(theirs):
            sys.exit(f"{name}: the results differ")
        seconds, peak = min(run[0] for run in runs), max(run[1] for run in runs)
        print(f"| {name} | {rows:,} | {seconds:.3f} s | {min(peer):.3f} s | {seconds / min(peer):.2f} | {peak / 1024:.0f} MB |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=str(BUILD / "release/varpulis"))
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--compression", default="snappy")
    options = parser.parse_args()
    sys.path += [str(BUILD / "formats"), str(BUILD / "duckdb")]
    print("| query | rows | Varpulis | DuckDB | ratio | memory of Varpulis |\n|---|---|---|---|---|---|")
    for rows in (options.rows // 10, options.rows):
        with tempfile.TemporaryDirectory() as folder:
            measure(options.program, rows, options.compression, pathlib.Path(folder))


if __name__ == "__main__":
    main()
