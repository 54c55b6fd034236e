"""Esper, Siddhi and Flink beside us on the same events, in turns. `./dev bench --peers` calls this; README.md tells how it measures.

usage: compare.py [--only W1,W7] [--repeat N] [--events N] [--out FOLDER]
"""
import argparse
import dataclasses
import json
import math
import pathlib
import re
import statistics
import subprocess
import sys

from engines import PEERS, ROOT, Engine, Failure, Player, ours, start
from host_load import HostLoad
from page import write_page
from timing import measure

from workloads import WORKLOADS, Workload


@dataclasses.dataclass
class Row:
    """One workload of ours beside one other engine. Events per second are medians."""
    name: str
    title: str
    ours: float
    peer: float | None
    peer_name: str | None
    ratio: float | None
    must: float | None
    outputs: int
    exact: bool | None  # the other engine has given as many results with the same sum
    ours_runs: list[float]  # events per second of each run
    peer_outputs: int | None
    peer_warm_up: list[float] = dataclasses.field(default_factory=list)
    peer_runs: list[float] = dataclasses.field(default_factory=list)
    peer_warm_up_seconds: float = 0
    peer_converged: bool = False


def rate(times: list[float]) -> float:
    return round(1e9 / statistics.median(times))


def best(times: list[float]) -> float:
    return round(1e9 / min(times))


def compare(workload: Workload, engines: list[Engine], repeat: int, events: int) -> list[Row]:
    players: list[Player] = []
    try:
        for engine in engines:
            try:
                players.append(start(engine, workload, events))
            except Failure as failure:
                if engine is engines[0]:
                    raise
                print(f"{workload.name}: {failure}", file=sys.stderr)
        if len({player.hash for player in players}) > 1:
            raise Failure(f"{workload.name}: the engines did not get the same events: {[(player.engine.name, player.hash) for player in players]}")
        timings = measure(players, repeat)
    finally:
        for player in players:
            player.close()
    if timings[0].failure:
        raise timings[0].failure
    us, ours_times = players[0], timings[0].measured
    mine, my_runs = rate(ours_times), [rate([each]) for each in ours_times]
    rows = []
    for them, timing in zip(players[1:], timings[1:], strict=True):
        if timing.failure:
            print(f"{workload.name}: {timing.failure}", file=sys.stderr)
            continue
        theirs = timing.measured
        peer = best(timing.warm_up + theirs) if workload.state_grows else rate(theirs)
        exact = them.outputs == us.outputs and math.isclose(them.sum, us.sum, rel_tol=1e-9)
        rows.append(Row(workload.name, workload.title, mine, peer, them.engine.name, round(mine / peer, 2), workload.must, us.outputs, exact,
                        my_runs, them.outputs,
                        peer_warm_up=[rate([each]) for each in timing.warm_up], peer_runs=[rate([each]) for each in theirs],
                        peer_warm_up_seconds=round(timing.warm_up_seconds, 1), peer_converged=timing.converged))
    return rows or [Row(workload.name, workload.title, mine, None, None, None, workload.must, us.outputs, None, my_runs, None)]


def machine() -> str:
    text = pathlib.Path("/proc/cpuinfo").read_text()
    model = next((line.partition(":")[2].strip() for line in text.splitlines() if line.startswith("model name")), "unknown processor")
    return f"{model}, {text.count('processor	:')} cores"


def commit() -> str:
    done = subprocess.run(["git", "describe", "--always", "--dirty", "--exclude=*"], cwd=ROOT, capture_output=True, text=True, check=False)
    return done.stdout.strip() or "unknown"


def main() -> None:
    parser = argparse.ArgumentParser(description="Esper, Siddhi and Flink beside us on the same events.")
    parser.add_argument("--only", help="workloads by name, with commas between; W7 stands for W7-1000, too")
    parser.add_argument("--repeat", type=int, default=5, help="turns of each engine that count")
    parser.add_argument("--events", type=int, help="instead of as many as a workload has")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "release", help="where our side is built")
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "bench" / "results", help="folder of latest.json, peers.md and peers.svg")
    options = parser.parse_args()
    # W2 stands for W2a-1000, too, but W1 not for W11.
    asked = re.compile("|".join(rf"{re.escape(name)}(?!\d)" for name in options.only.split(",")) if options.only else "")
    chosen = [each for each in WORKLOADS if asked.match(each.name)]
    if not chosen:
        sys.exit(f"no workload is called {options.only}: there are {', '.join(each.name for each in WORKLOADS)}")
    us = ours(options.build)
    here = {"machine": machine(), "commit": commit()}  # before the results change the tree
    rows: list[Row] = []
    failures: list[str] = []
    loads: dict[str, float] = {}
    unfinished: dict[str, list[str]] = {}
    for workload in chosen:
        load = HostLoad()
        engines = [us, *(each for each in PEERS if each.has(workload))]
        try:
            found = compare(workload, engines, options.repeat, options.events or workload.events)
        except Failure as failure:
            failures.append(f"{workload.name} is left out: {failure}")
            print(failures[-1], file=sys.stderr)
            continue
        rows += found
        loads[workload.name] = load.share()
        if missing := {each.name for each in engines[1:]} - {row.peer_name for row in found}:
            unfinished[workload.name] = sorted(missing)
        for row in found:
            beside = f"{row.peer_name} {row.peer / 1e6:.3g} M, {row.ratio:.3g} times as fast" if row.peer and row.ratio else "nobody beside us"
            print(f"{row.name}: {row.ours / 1e6:.3g} M events/s, {beside}{'' if row.exact is not False else ', other results'}", file=sys.stderr)
        # Whoever stops it has what was measured until then.
        save({**here, "other_load": loads, "unfinished": unfinished, "workloads": [dataclasses.asdict(row) for row in rows]}, options.out)
    if failures:
        sys.exit("\n".join(failures))


def save(report: dict[str, object], folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "latest.json").write_text(json.dumps(report, indent=1) + "\n")
    write_page(report, folder)


if __name__ == "__main__":
    main()
