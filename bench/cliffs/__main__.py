"""Measures pairs of a base rule and an ordinary variation of the rule, its data or its settings. A cliff is a variant that costs many times more.

bench/cliffs/pairs.toml lists the pairs. By default, the table compares CPU time, including decoding, and peak memory. Except for the server, all
runs use one thread. `>` marks a lower bound from a run that reached the cap; its output is not compared. Peak memory is never reported below that
of this script.

The exit status is 1 if a run fails, if outputs that must be equal differ, or if a ratio of instructions exceeds its limit. With the default
--events and --rate, outputs that must be equal must also contain rows.
"""
import argparse
import fnmatch
import pathlib
import shutil
import signal
import sys
import tempfile

from bench.realistic.harness import Failure

from . import instructions, timing
from .events import Traffic, write_users
from .pairs import Pair, load
from .runs import Runner

RATE = 500
EVENTS = {"time": 300_000, "growth": 60_000, "instructions": 30_000}
CAP = {"time": 4, "growth": 4, "instructions": 300}


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a positive integer")
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench cliffs", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="build/release/apps/varpulis/varpulis", metavar="PATH", help="the executable to measure")
    parser.add_argument("--seed", type=int, default=1, help="seed of the data (default: 1)")
    parser.add_argument("--events", type=positive, help=f"number of events (default: {EVENTS['time']:,}; {EVENTS['growth']:,} with --growth; "
                        f"{EVENTS['instructions']:,} with --instructions)")
    parser.add_argument("--rate", type=positive, default=RATE, help=f"events per second of event time (default: {RATE})")
    parser.add_argument("--only", action="append", default=[], metavar="GLOB", help="measure the pairs whose names match; may be repeated")
    parser.add_argument("--cap", type=positive, metavar="SECONDS",
                        help=f"CPU time after which a run is stopped (default: {CAP['time']}; {CAP['instructions']} with --instructions)")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR", help="keep data, programs and results in DIR, and reuse the data; "
                        "PAIR.sh there repeats the command of a variant. Each run deletes DIR/state")
    measurement = parser.add_mutually_exclusive_group()
    measurement.add_argument("--growth", dest="measurement", action="store_const", const="growth",
                             help=f"compare each variant with itself at {timing.DENSITY} times the events and the rate, and mark ratios over "
                             f"{timing.GROWTH_MAX}; the cap of the denser run rises as far as that requires")
    measurement.add_argument("--instructions", dest="measurement", action="store_const", const="instructions",
                             help="count instructions under valgrind, for the pairs that have instructions_max")
    parser.set_defaults(measurement="time")
    return parser.parse_args()


def select(pairs: list[Pair], globs: list[str]) -> list[Pair]:
    names = [pair.name for pair in pairs]
    for glob in globs:
        if not fnmatch.filter(names, glob):
            raise Failure(f"no pair matches '{glob}'. Hint: this measurement has {', '.join(names)}")
    return [pair for pair in pairs if not globs or any(fnmatch.fnmatch(pair.name, glob) for glob in globs)]


def measure(given: argparse.Namespace, directory: pathlib.Path) -> bool:
    program = shutil.which(given.program)
    if program is None:
        raise Failure(f"'{given.program}' is not an executable. Hint: build it, or pass another with --program")
    pairs = select([pair for pair in load() if given.measurement != "instructions" or pair.instructions_max is not None], given.only)
    traffic = Traffic(given.seed, given.events or EVENTS[given.measurement], given.rate)
    runner = Runner(pathlib.Path(program).absolute(), directory, traffic, given.cap or CAP[given.measurement])
    needs_rows = (traffic.events, traffic.rate) == (EVENTS[given.measurement], RATE)
    directory.mkdir(parents=True, exist_ok=True)
    write_users(directory)
    if given.measurement == "growth":
        return timing.growth(runner, pairs)
    if given.measurement == "instructions":
        return instructions.check(runner, pairs, needs_rows)
    return timing.compare(runner, pairs, needs_rows)


def main() -> int:
    given = parse_arguments()
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))  # unwinds, so that no server stays behind
    try:
        with tempfile.TemporaryDirectory(prefix="varpulis-cliffs-") as scratch:
            return 0 if measure(given, given.keep or pathlib.Path(scratch)) else 1
    except Failure as failure:
        print(f"error: {failure}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main())
