"""Compares the results and the cost of Varpulis and Flink SQL, from Kafka to Kafka. bench/results/kafka.md describes the method.

The exit status is 1 if the results of Varpulis differ from those of the model. `./dev bench kafka` installs what this needs, and runs it.
"""
import argparse
import collections
import contextlib
import dataclasses
import gc
import math
import os
import pathlib
import signal
import statistics
import sys
import tempfile
import time
from typing import NamedTuple

from bench.spread import RUNS, ratios, with_range

from .broker import Broker
from .engines import (
    Job,
    Run,
    cpu_seconds_on_file,
    flink_command,
    running,
    varpulis_command,
)
from .rules import Result, model
from .shop import RATE, Event, closing, shop

SLIDE = 10 * RATE  # events per slide of the window
TAIL = 2 * SLIDE  # keeps a backlog going until the last measured result, which Flink's join delays by 15 s
PRIMER, SETTLING, LIVE = 60 * RATE, 3 * RATE, 20 * RATE  # a live case: a backlog to warm up, then two paced parts
CASES = {"sequence": ["Abroad"], "absence": ["Unpaid"], "window": ["Spender"], "steady": ["Abroad", "Unpaid", "Spender"], "latency": ["Declined"]}
LIVE_CASES = {"steady", "latency"}
HEADER = "| case | engine | CPU s per million | peak RSS, MB | first result, s | p50 / p99, ms | checkpoints | correct results |\n" + "|---" * 8 + "|"
SUMMARY_HEADER = ("| case | CPU s per million: Varpulis | Flink | Flink over Varpulis | peak RSS, MB: Varpulis | Flink | Kafka over a file |\n"
                  + "|---" * 7 + "|")
ENGINES = ("Varpulis", "Flink")


@dataclasses.dataclass
class Case:
    name: str
    events: list[Event]

    def __post_init__(self) -> None:
        self.start = min(event.time for event in self.events[:RATE])
        self.expected = [row for rule in CASES[self.name] for row in model(rule, self.events)]

    def results_due(self, events: int) -> int:
        return sum(due <= self.start + events * 1000 // RATE for due, _ in self.expected)


def on_backlog(run: Run, case: Case, count: int) -> float:
    """CPU seconds per million events between two points of the backlog, which are recognized by the number of results."""
    marks = []
    for events in count, 2 * count:
        run.reach(case.results_due(events))
        marks.append(run.cpu_seconds())
    return (marks[1] - marks[0]) / count * 1e6


def at_steady_rate(run: Run, case: Case, broker: Broker, topic: str) -> tuple[float, dict[int, float]]:
    """CPU seconds per million paced events, and the times at which the measured ones were produced."""
    run.reach(case.results_due(PRIMER - TAIL))
    run.read(math.inf, 3)  # the rest of the primer
    run.consumer.pause(run.consumer.assignment())
    sent, begin, before, step = dict[int, float](), time.time(), 0.0, RATE // 1000
    for position in range(0, SETTLING + LIVE, step):
        time.sleep(max(0, begin + position / RATE - time.time()))
        if position == SETTLING:
            before = run.cpu_seconds()
        batch = case.events[PRIMER + position:PRIMER + position + step]
        if position >= SETTLING:
            sent.update((event.id, time.time()) for event in batch)
        broker.send(topic, batch)
    cost = (run.cpu_seconds() - before) / LIVE * 1e6
    broker.fill(topic, closing(case.events))
    run.consumer.resume(run.consumer.assignment())
    return cost, sent


def on_file(program: str, case: Case, count: int) -> float:
    """As on_backlog(), for the same events in a file, without Kafka and a journal."""
    first, second = cpu_seconds_on_file(program, CASES[case.name], [case.events[:count], case.events[:2 * count]])
    return (second - first) / count * 1e6


class Measured(NamedTuple):
    cost: float  # CPU seconds per million events
    megabytes: float
    first_result: float  # seconds after the start
    latency: tuple[float, float] | None
    is_correct: bool


def latency(results: list[tuple[float, Result]], sent: dict[int, float]) -> tuple[float, float]:
    """The median and p99, in ms."""
    cuts = statistics.quantiles([(at - sent[result[2]]) * 1000 for at, result in results if result[2] in sent], n=100)
    return cuts[49], cuts[98]


def measure(options: argparse.Namespace, broker: Broker, case: Case, engine: str, folder: pathlib.Path) -> Measured:
    """Runs an engine once, and prints a row."""
    is_live, sent = case.name in LIVE_CASES, dict[int, float]()
    job = Job(broker.address, f"{folder.name}-in" if is_live else "backlog", folder.name, CASES[case.name], folder)
    broker.create(job.sink)
    if is_live:
        broker.create(job.source)
        broker.fill(job.source, case.events[:PRIMER])
    command = (flink_command(job, options.flink_option) if engine == "Flink"
               else varpulis_command(job, options.program, options.varpulis_option, options.kafka_parameter))
    os.sync()  # earlier writes would delay the engine's own
    with contextlib.closing(broker.consumer(job.sink)) as consumer, running(command, folder, consumer) as run:
        if is_live:
            cost, sent = at_steady_rate(run, case, broker, job.source)
        else:
            cost = on_backlog(run, case, options.events)
        run.read(len(case.expected), 90)  # on a busy host, one garbage collection can take long
        run.read(math.inf, 1)  # any surplus
        megabytes, checkpoints = run.peak_megabytes(), run.checkpoints()
    got, wanted = (collections.Counter(result for _, result in results) for results in (run.results, case.expected))
    verdict = "all" if got == wanted else f"{(wanted - got).total()} missing, {(got - wanted).total()} false of"
    measured = Measured(cost, megabytes, min(at for at, _ in run.results) - run.started,
                        latency(run.results, sent) if case.name == "latency" else None, got == wanted)
    cells = [case.name, engine, f"{cost:.2f}", f"{megabytes:.0f}", f"{measured.first_result:.1f}",
             "{:.0f} / {:.0f}".format(*measured.latency) if measured.latency else "", str(checkpoints), f"{verdict} {len(case.expected)}"]
    print(f"| {' | '.join(cells)} |", flush=True)
    if got != wanted:
        print(f"missing: {list(wanted - got)[:3]}\nfalse: {list(got - wanted)[:3]}\n{run.log()}", file=sys.stderr)
    return measured


def print_summary(runs: dict[str, dict[str, list[Measured]]], file_costs: dict[str, list[float]]) -> None:
    """`runs` is by case, and then by engine."""
    print(f"\n{SUMMARY_HEADER}")
    for name, engines in runs.items():
        ours, flink = ([run.cost for run in each] for each in engines.values())
        memory = [with_range([run.megabytes for run in each], ",.0f") for each in engines.values()]
        over_file = with_range(ratios(ours, file_costs[name]), ".1f") if name in file_costs else ""
        print(f"| {' | '.join([name, with_range(ours, '.1f'), with_range(flink, '.1f'), with_range(ratios(flink, ours)), *memory, over_file])} |")
    for engine in ENGINES:
        own = [run for engines in runs.values() for run in engines[engine]]
        print(f"\n{engine}: first result after {with_range([run.first_result for run in own], '.1f')} s")
        if latencies := [run.latency for run in own if run.latency]:
            median, p99 = (with_range(each, ".0f") for each in zip(*latencies, strict=True))
            print(f"{engine}: latency of {median} ms at the median, and {p99} ms at p99")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench kafka", description=__doc__)
    parser.add_argument("--program", type=os.path.abspath, required=True)
    parser.add_argument("--events", type=int, default=600_000, metavar="N", help="of a backlog: a multiple of 100,000, from 400,000 (default: 600,000)")
    parser.add_argument("--repeat", type=int, default=RUNS, metavar="N", help=f"runs of each engine and case (default: {RUNS})")
    parser.add_argument("--seed", type=int, default=1, metavar="N")
    parser.add_argument("--only", action="append", choices=list(CASES), help="run this case; can be repeated")
    parser.add_argument("--disorder", type=int, default=2000, metavar="MS", help="the longest delay; the watermark stays 2 s (default: 2000)")
    parser.add_argument("--varpulis-option", action="append", default=[], metavar="OPTION", help="as in --varpulis-option=--durability=none")
    parser.add_argument("--kafka-parameter", action="append", default=[], metavar="TEXT", help="of the Varpulis connector, as in 'fetch_min_bytes: 65536'")
    parser.add_argument("--flink-option", action="append", default=[], metavar="KEY=VALUE", help="as in pipeline.object-reuse=false")
    options = parser.parse_args()
    if options.events % SLIDE or options.events < 4 * SLIDE:
        parser.error(f"invalid --events {options.events}. Hint: use a multiple of 100,000, from 400,000, so that the warm-up has an absence")
    if options.repeat < 1:
        parser.error(f"invalid --repeat {options.repeat}. Hint: use 1 or more")
    return options


def main() -> int:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # unwinds, and so stops Kafka and the engine
    gc.disable()  # its pauses would interrupt the pacing
    names = [name for name in CASES if name in (options.only or CASES)]
    runs: dict[str, dict[str, list[Measured]]] = {name: {engine: [] for engine in ENGINES} for name in names}
    file_costs: dict[str, list[float]] = {name: [] for name in names if name not in LIVE_CASES}
    events = shop(options.seed, 2 * options.events + TAIL, options.disorder)
    with contextlib.closing(Broker()) as broker:
        if set(names) - LIVE_CASES:
            broker.create("backlog")
            broker.fill("backlog", events + closing(events))
        print(HEADER)
        for name in names:
            case = Case(name, events[:PRIMER + SETTLING + LIVE] if name in LIVE_CASES else events)
            for _ in range(options.repeat):
                for engine in ENGINES:
                    with tempfile.TemporaryDirectory(prefix=f"{name}-{engine}-") as folder:
                        runs[name][engine].append(measure(options, broker, case, engine, pathlib.Path(folder)))
                if name in file_costs:
                    file_costs[name].append(on_file(options.program, case, options.events))
    print_summary(runs, file_costs)
    is_correct = all(run.is_correct for engines in runs.values() for run in engines["Varpulis"])  # a difference of Flink's is only printed
    if not is_correct:
        print("error: the results of Varpulis differ from those of the model. Hint: see the examples above", file=sys.stderr)
    return 0 if is_correct else 1


if __name__ == "__main__":
    sys.exit(main())
