#!/usr/bin/env python3
"""CPU time of joins, OVER, rankings, unions, windows and groups in SQL, divided by that of equivalent VPL."""
import argparse
import collections
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator

import spread
from realistic.harness import OURS, Failure, Settings, generate, run_program
from sql.constructs import COLUMNS, CONSTRUCTS, ITEMS, KEYS, LABELS, ROWS, Construct

ROOT = pathlib.Path(__file__).resolve().parents[1]
PAGE = ROOT / "bench/results/sql-constructs.md"
ROWS_PER_TABLE, TARGET, DISORDER = 300_000, 2, 5
NOT_COMPARED = ("event_type", "timestamp", "_timestamp", "_inferred", "_deleted")
METHOD = """Each [construct](../sql/constructs.py) runs in turns with the closest VPL program, {repeat} times, and both must return the same rows.
A ratio is the CPU time of SQL divided by that of VPL: the median of the turns, and their range. The target is at most {target}.
Times are medians and cover the whole process, on one thread.

The input is CSV with {rows:,} rows per table, {keys:,} keys and, for deduplication, {items:,}. Most queries discard over nine tenths of their rows
after the construct, so that writing the output does not hide its cost.

* **Files** are in time order. Groups and last rows are emitted once, at the end.
* **Under a watermark** of {disorder} s, the rows arrive on standard input, up to 2 s out of order. Groups and last rows are emitted as updates.

| Construct | SQL on files | VPL | Ratio | SQL under a watermark | VPL | Ratio |
|---|---|---|---|---|---|---|"""


def declaration(table: str, construct: Construct) -> str:
    key = f", PRIMARY KEY ({construct.primary_key}) NOT ENFORCED" if construct.primary_key and table == "b" else ""
    columns = ", ".join(f"{name} {kind}" for name, kind in COLUMNS.items())
    return f"CREATE TABLE {table} ({columns}, WATERMARK FOR ts AS ts - INTERVAL '{DISORDER}' SECOND{key});\n"


def programs(settings: Settings, construct: Construct, is_live: bool) -> dict[str, str]:
    declared = [table for table in construct.tables if is_live or (construct.primary_key and table == "b")]
    texts = {"SQL": "".join(declaration(table, construct) for table in declared) + construct.sql,
             "VPL": (is_live and construct.live_vpl) or construct.vpl}
    labels = generate(settings, "labels.csv", LABELS, 0, "FORMAT csv")
    return {language: text.format(labels=labels, w=f".watermark(out_of_order: {DISORDER}s)" * is_live) for language, text in texts.items()}


def inputs(settings: Settings, tables: tuple[str, ...], is_live: bool) -> list[pathlib.Path]:
    def file(chosen: tuple[str, ...], order: str) -> pathlib.Path:
        query = f"FROM ({ROWS}) WHERE event_type IN {list(chosen)} ORDER BY {order}"
        return generate(settings, f"{''.join(chosen)}.csv", query, 2 * settings.scaled(ROWS_PER_TABLE), "FORMAT csv")

    return [file(tables, "n + below(n, 6, 200), n")] if is_live else [file((table,), "n") for table in tables]


def final_rows(output: pathlib.Path, keys: tuple[str, ...]) -> collections.Counter[frozenset[tuple[str, float]]]:
    with output.open(encoding="utf-8") as lines:
        rows = list(map(json.loads, lines))
    if keys:
        rows = list({tuple(row[name] for name in keys): row for row in rows}.values())
    return collections.Counter(frozenset((name, value) for name, value in row.items() if name not in NOT_COMPARED) for row in rows)


def run(settings: Settings, language: str, program: str, files: list[pathlib.Path], is_live: bool) -> float:
    arguments = ["run", "-e", program, "--time-field", "ts", *([] if is_live else map(str, files))]
    with files[0].open("rb") as first:
        return run_program(settings.programs[OURS], arguments, 1, settings.scratch / language, first if is_live else None).cpu


def measure(settings: Settings, name: str, is_live: bool) -> list[str]:
    """The three cells of a construct."""
    construct = CONSTRUCTS[name]
    if is_live and construct.needs_files:
        return ["", "", "files only"]
    texts, files = programs(settings, construct, is_live), inputs(settings, construct.tables, is_live)
    turns = [[run(settings, language, text, files, is_live) for language, text in texts.items()] for _ in range(settings.repeat)]
    in_sql, in_vpl = (final_rows(settings.scratch / language, construct.keys) for language in texts)
    if in_sql != in_vpl:
        raise Failure(f"{name}{' under a watermark' * is_live}: the {in_sql.total()} rows of SQL differ from the {in_vpl.total()} rows of VPL")
    if not in_sql:
        raise Failure(f"{name} returns no rows. Hint: increase --scale")
    ratios = [sql / vpl for sql, vpl in turns]
    return [*(f"{statistics.median(seconds):.3f} s" for seconds in zip(*turns, strict=True)),
            spread.with_range(ratios) + " **missed**" * (statistics.median(ratios) > TARGET)]


def page(settings: Settings, names: list[str]) -> Iterator[str]:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    commit = subprocess.run(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()
    yield (f"# SQL constructs\n\nMeasured by `./dev bench sql-constructs --save` at commit {commit}, "
           f"on {os.cpu_count()} cores ({model[1] if model else os.uname().machine}).\n")
    yield METHOD.format(repeat=settings.repeat, target=TARGET, rows=settings.scaled(ROWS_PER_TABLE), keys=KEYS, items=ITEMS, disorder=DISORDER)
    for name in names:
        yield f"| {' | '.join([name, *measure(settings, name, False), *measure(settings, name, True)])} |"


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench sql-constructs", description=__doc__)
    parser.add_argument("--program", default=str(ROOT / "build/release/varpulis"))
    parser.add_argument("--only", default="", metavar="TEXT", help="measure the constructs whose names contain this text")
    parser.add_argument("--scale", type=float, default=1, help="factor for the number of rows")
    parser.add_argument("--repeat", type=int, default=5, help="number of turns")
    parser.add_argument("--save", action="store_true", help=f"write {PAGE.relative_to(ROOT)}")
    options = parser.parse_args()
    names = [name for name in CONSTRUCTS if options.only.lower() in name.lower()]
    if not names:
        parser.error(f"unknown construct '{options.only}'. Hint: the constructs are {', '.join(CONSTRUCTS)}")
    if options.save and options.only:
        parser.error("--save needs all constructs. Hint: remove --only")
    sys.path.append(str(ROOT / "build/duckdb"))
    cache, lines = ROOT / "build/sql-bench", []
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        for text in page(Settings({OURS: options.program}, 1, options.scale, options.repeat, cache, pathlib.Path(scratch)), names):
            print(text, flush=True)
            lines.append(text + "\n")
    if options.save:
        PAGE.write_text("".join(lines))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"error: {failure}")
