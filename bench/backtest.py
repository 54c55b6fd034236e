#!/usr/bin/env python3
"""What a backtest of 1,000 combinations costs, in single runs of the same rule over the same events.

usage: bench/backtest.py [--program build/release/varpulis] [--events 1000000] [--only NAME]

Both are whole processes, timed by the processor time that they use; of three turns the least counts. The single run has the strictest values, so
that it has next to nothing to write."""
import argparse
import pathlib
import random
import resource
import subprocess
import tempfile

BEGIN = 1_772_000_000
MACHINES = 20
CONSTANTS = "let limit = 109.0\nlet low = 31.0\nlet hold = 25m\nlet count = 10\n"
LIMITS, HOLDS = "limit=80..109.25:0.75", "hold=1m..25m:1m"  # 40 and 25
KINDS = {
    "one limit": ("Reading .where(value > limit) .emit(machine: machine, value: value)", ["limit=80..109.97:0.03"]),
    "two limits": ("Reading .where(value < low or value > limit) .emit(machine: machine, value: value)", [LIMITS, "low=31..55"]),
    "limit and hold time": ("Reading where value > limit -> NOT Reading where value <= limit .partition_by(machine) .within(hold) .stnm() .emit(machine: machine)",
                            [LIMITS, HOLDS]),
    "limit and quiet time": ("Reading .where(value > limit) .throttle(hold, per: machine) .emit(machine: machine)", [LIMITS, HOLDS]),
    "mean of a window": ("Reading .partition_by(machine) .window(hold) .aggregate(machine: last(machine), mean: avg(value)) .where(mean > limit) .emit(machine: machine)",
                         [LIMITS, HOLDS]),
    "count in a window": (("Reading .where(value > limit) .partition_by(machine) .window(hold) .aggregate(machine: last(machine), n: count()) .where(n >= count)"
                           " .emit(machine: machine)"), ["limit=82..109:3", "hold=2m..20m:2m", "count=1..10"]),
    "sequence": ("Reading where value > limit -> Reading where value < 75 .partition_by(machine) .within(hold) .emit(machine: machine)", [LIMITS, HOLDS]),
    "repetition": ("Reading{3} where value > limit .partition_by(machine) .within(hold) .skip(past_last) .emit(machine: machine)", [LIMITS, HOLDS]),
    "three steps": ("Reading where value > limit -> Reading where value > limit -> Reading where value < 75 .partition_by(machine) .within(hold) .emit(machine: machine)",
                    [LIMITS, HOLDS]),
    "steps that compare": ("Reading where value > limit as a -> Reading where machine == a.machine and value < a.value - 15 .within(hold) .emit(machine: a.machine)",
                           [LIMITS, HOLDS]),
    "three steps, one run": (("Reading where value > limit -> Reading where value > limit -> Reading where value < 75 .partition_by(machine) .within(hold) .stnm()"
                              " .emit(machine: machine)"), [LIMITS, HOLDS]),
}


def write_history(folder: pathlib.Path, events: int) -> None:
    """Each machine tells its temperature every 20 s: around 70, and 25 more during an incident. A tenth of the readings is above the lowest limit."""
    chance = random.Random(1)
    values, ends = [70.0] * MACHINES, [0] * MACHINES
    with open(folder / "events.csv", "w") as readings, open(folder / "incidents.csv", "w") as incidents:
        readings.write("timestamp,machine,value\n")
        incidents.write("start,end,machine\n")
        for second in range(BEGIN, BEGIN + events):
            machine = second % MACHINES
            if second > ends[machine] and chance.random() < 0.0002:
                ends[machine] = second + 3600
                incidents.write(f"{second},{ends[machine]},m{machine}\n")
            values[machine] += 0.1 * ((95 if second <= ends[machine] else 70) - values[machine]) + chance.gauss(0, 3)
            readings.write(f"{second},m{machine},{values[machine]:.2f}\n")


def processor_seconds(command: list[str], folder: pathlib.Path) -> float:
    def used() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before = used()
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
    return used() - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="build/release/varpulis")
    parser.add_argument("--events", type=int, default=1_000_000)
    parser.add_argument("--only", default="", help="the kinds that have this in their name")
    arguments = parser.parse_args()
    program = str(pathlib.Path(arguments.program).resolve())
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        write_history(folder, arguments.events)
        print("| kind of rule | one run | 1,000 combinations | in runs |\n|---|--:|--:|--:|")
        for kind, (rule, varied) in KINDS.items():
            if arguments.only not in kind:
                continue
            (folder / "rules.vpl").write_text(f"{CONSTANTS}stream Alert = {rule}\n")
            files = ["rules.vpl", "events.csv", "--event-type", "Reading"]
            commands = ([program, "run", *files, "--workers", "1"],
                        [program, "backtest", *files, "--threads", "1", "--incidents", "incidents.csv", *(f"--vary={each}" for each in varied)])
            turns = [[processor_seconds(command, folder) for command in commands] for _ in range(3)]
            single, sweep = (min(each) for each in zip(*turns, strict=True))
            print(f"| {kind} | {single:.3f} s | {sweep:.2f} s | {sweep / single:.1f} |", flush=True)


if __name__ == "__main__":
    main()
