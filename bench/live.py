#!/usr/bin/env python3
"""What live events cost, each way beside what it is compared with, in one run. Writes the table of bench/results/live.md.

usage: bench/live.py [--build build/bench] [--program PROGRAM] [--repeat 5] [--page bench/results/live.md]

The table has the medians and ranges of --repeat turns. `./dev bench live` builds what it needs, and runs it."""
import argparse
import dataclasses
import os
import pathlib
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

import live_connectors
import live_server
import spread

ROOT = pathlib.Path(__file__).resolve().parent.parent
TABLE = re.compile(r"(?<=<!-- measured -->\n).*?(?=<!-- end -->)", re.DOTALL)


@dataclasses.dataclass
class Row:
    """One turn. The baseline has the same unit."""
    way: str
    unit: str
    ours: float
    aim: str
    baseline: str = ""
    theirs: float | None = None


def row_text(turns: Sequence[Row]) -> str:
    first, ours, theirs = turns[0], [turn.ours for turn in turns], [turn.theirs for turn in turns if turn.theirs is not None]
    spec = ".2f" if max(ours) < 10 else ",.0f"
    beside = [f"{first.baseline}: {statistics.median(theirs):{spec}} {first.unit}", spread.with_range(spread.ratios(ours, theirs))] if theirs else ["", ""]
    return f"| {' | '.join([first.way, f'{spread.with_range(ours, spec)} {first.unit}', *beside, first.aim])} |"


def syncs_per_second(folder: pathlib.Path, count: int = 300) -> float:
    """Of small writes to a file that has its size already, as the journal makes them."""
    with (folder / "syncs").open("wb", buffering=0) as file:
        os.posix_fallocate(file.fileno(), 0, 1 << 20)
        begin = time.perf_counter()
        for _ in range(count):
            file.write(b"x" * 200)
            os.fdatasync(file.fileno())
        return count / (time.perf_counter() - begin)


def server_rows(program: str, folder: pathlib.Path) -> Iterator[Row]:
    got = live_server.batches(program, folder)
    yield Row("`events-batch`, a result for one event in 100", "µs", got["batch_few_us"], "2", "a file", got["file_few_us"])
    yield Row("`events-batch`, a result for each event", "µs", got["batch_each_us"], "", "a file", got["file_each_us"])
    got = live_server.one_by_one(program, folder)
    yield Row("single events over HTTP, sequential", "µs", got["event_us"], "1.5", "`GET /health`", got["health_us"])
    yield Row("the same with a state directory", "µs", got["kept_event_us"], "", "`GET /health`", got["health_us"])
    got = live_server.together(program, folder)
    yield Row("single events with a state directory, pipelined", "/s", got["pipelined_per_s"], "40,000 /s", "disk syncs", syncs_per_second(folder))
    yield Row("the same from 32 connections", "/s", got["connections_per_s"], "40,000 /s")
    yield Row("WebSocket, 256 in flight", "µs", live_server.websocket(program, folder)["websocket_us"], "4 µs")


def connector_rows(program: str, bare_loop: pathlib.Path, folder: pathlib.Path) -> Iterator[Row]:
    got = live_connectors.mqtt(program, folder)
    yield Row("MQTT, QoS 0", "µs", got["qos0_us"], "3 µs", "`mosquitto_sub`", got["mosquitto_sub_qos0_us"])
    yield Row("MQTT, QoS 1, `--durability sync`", "µs", got["qos1_sync_us"], "8 µs", "`mosquitto_sub`", got["mosquitto_sub_qos1_us"])
    got, loop = live_connectors.kafka(program, str(bare_loop), folder), "a loop of librdkafka and simdjson"
    yield Row("Kafka to Kafka, JSON", "/s", got["ours_per_s"], "0.8", loop, got["bare_per_s"])
    yield Row("the same, CPU time", "µs", got["ours_us"], "", loop, got["bare_us"])
    got = live_connectors.followed_file(program, folder)
    yield Row("a tailed file with the journal", "/s", got["sync_per_s"], "0.85", "no journal", got["none_per_s"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "bench")
    parser.add_argument("--program", type=pathlib.Path, help="another one than that of --build")
    parser.add_argument("--repeat", type=int, default=spread.RUNS)
    parser.add_argument("--page", type=pathlib.Path, default=ROOT / "bench" / "results" / "live.md")
    given = parser.parse_args()
    program = str((given.program or given.build / "apps" / "varpulis" / "varpulis").resolve())
    page = given.page.read_text(encoding="utf-8")
    if not TABLE.search(page):
        sys.exit(f"{given.page} has no place for the table: it stands between the lines <!-- measured --> and <!-- end -->")
    turns = []
    for _ in range(given.repeat):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            turns.append([*server_rows(program, folder), *connector_rows(program, given.build.resolve() / "bench" / "kafka_loop", folder)])
    lines = ["| Path | Varpulis | Baseline | Ratio | Target |", "|---|---|---|---|---|", *map(row_text, zip(*turns, strict=True))]
    print("\n".join(lines))
    given.page.write_text(TABLE.sub(lambda _: "\n".join(lines) + "\n", page), encoding="utf-8")


if __name__ == "__main__":
    main()
