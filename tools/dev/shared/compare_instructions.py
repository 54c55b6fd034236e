"""Counts the instructions of the workloads of bench/instructions_bench.cpp in two builds and prints a table.

The exit status is 1 when one needs over 5 % more than before, or over --limit. Instructions, unlike time, do not depend on what else the machine does; what they
miss are caches and branches, so that a claim of speed still needs ./dev bench.
"""
import argparse
import pathlib
import re
import subprocess
import sys
import tempfile

MORE_MAX = 5.0  # percent
COUNTED = "varpulis_counted"  # function of the driver: what it calls is counted, reading the program and making events is not


def driver(build):
    return build / "bench" / "instructions_bench"


def instructions_in(profile):
    """The total of a callgrind profile."""
    total = re.search(r"^(?:totals|summary): (\d+)", profile, re.MULTILINE)
    if total is None or int(total.group(1)) == 0:
        raise SystemExit(f"error: valgrind has counted nothing in {COUNTED}()")
    return int(total.group(1))


def measure(build, workload):
    """(instructions, outputs) of a workload."""
    with tempfile.TemporaryDirectory() as folder:
        profile = pathlib.Path(folder) / "profile"
        result = subprocess.run(["valgrind", "--tool=callgrind", f"--toggle-collect={COUNTED}", f"--callgrind-out-file={profile}", driver(build),
                                 workload], capture_output=True, text=True)
        if result.returncode != 0:
            raise SystemExit(f"error: {driver(build)} {workload} failed:\n{result.stderr}")
        return instructions_in(profile.read_text()), int(result.stdout)


def change(before, after):
    return 100.0 * (after - before) / before


def line(workload, before, after, limit=MORE_MAX):
    """A line of the table, and whether the workload has become too slow. `before` and `after` are as measure() has them."""
    percent = change(before[0], after[0])
    remarks = []
    if percent > limit:
        remarks.append("SLOWER")
    if before[1] != after[1]:
        remarks.append(f"{after[1]:,} outputs, before {before[1]:,}")
    text = f"{workload:<20} {before[0] / 1e6:>10,.1f} {after[0] / 1e6:>10,.1f} {percent:>+8.1f} %  {'; '.join(remarks)}"
    return text.rstrip(), percent > limit


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("before", type=pathlib.Path)
    parser.add_argument("after", type=pathlib.Path)
    parser.add_argument("--name", default="", help="only workloads whose name has this in it")
    parser.add_argument("--limit", type=float, default=MORE_MAX, help="tolerated increase in percent")
    arguments = parser.parse_args()
    listed = subprocess.run([driver(arguments.after)], capture_output=True, text=True, check=True).stdout.split()
    workloads = [each for each in listed if arguments.name in each]
    if not workloads:
        raise SystemExit(f"error: there is no workload '{arguments.name}', only {', '.join(listed)}")
    print(f"{'workload':<20} {'before':>10} {'after':>10} {'change':>10}   (million instructions)")
    slower = 0
    for workload in workloads:
        text, is_slower = line(workload, measure(arguments.before, workload), measure(arguments.after, workload), arguments.limit)
        print(text, flush=True)
        slower += is_slower
    if slower:
        print(f"{slower} of {len(workloads)} need over {arguments.limit:g} % more instructions than before")
    return 1 if slower else 0


if __name__ == "__main__":
    sys.exit(main())
