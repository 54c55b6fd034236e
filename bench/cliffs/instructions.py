"""Checks the ratios of instruction counts. Unlike CPU time, they do not depend on the load of the host, so they can have limits."""
import dataclasses
import re
import shutil
import subprocess

from bench.realistic.harness import Failure

from .pairs import Pair, Side
from .report import Row, compare_outputs, print_table
from .runs import Output, Runner


def count(runner: Runner, name: str, side: Side) -> tuple[int, Output]:
    profile = runner.directory / f"{name}.cachegrind"
    # Without its simulations, cachegrind only counts, and is several times faster than callgrind.
    cost = runner.once(name, side, ["valgrind", "--quiet", "--tool=cachegrind", "--cache-sim=no", "--branch-sim=no", f"--cachegrind-out-file={profile.name}"])
    if cost.output is None:
        raise Failure(f"{name} reached the cap of {runner.cap} CPU seconds under valgrind. Hint: increase --cap, or reduce --events")
    total = re.search(rb"^summary: (\d+)", profile.read_bytes(), re.MULTILINE)
    if total is None:
        raise Failure(f"{profile.name} has no instruction count. Hint: use --keep, and read {name}.log")
    return int(total[1]), cost.output


def net_count(runner: Runner, name: str, side: Side) -> tuple[int, Output]:
    """Excludes the instructions for an empty input: start-up and compilation would pull the ratios of a small input towards 1."""
    idle, _ = count(dataclasses.replace(runner, traffic=dataclasses.replace(runner.traffic, events=0)), f"{name}.empty", side)
    total, output = count(runner, name, side)
    if total <= idle:
        raise Failure(f"{name} needs {total:,} instructions with events, and {idle:,} without. Hint: increase --events")
    return total - idle, output


def without_debug_information(runner: Runner) -> Runner:
    """Valgrind would spend seconds on reading it at every start. The copy executes the same instructions."""
    copy = runner.directory.absolute() / "varpulis-stripped"
    if shutil.which("strip") and subprocess.run(["strip", "--strip-debug", "-o", copy, runner.program], check=False).returncode == 0:
        return dataclasses.replace(runner, program=copy)
    return runner


def check(runner: Runner, pairs: list[Pair], needs_rows: bool) -> bool:
    if not shutil.which("valgrind"):
        raise Failure("valgrind is not on the PATH. Hint: ./dev bench cliffs --instructions installs it")
    runner = without_debug_information(runner)
    bases: dict[Side, tuple[int, Output]] = {}

    def measure(pair: Pair) -> Row:
        assert pair.instructions_max is not None
        if pair.base not in bases:
            bases[pair.base] = net_count(runner, f"{pair.name}.base", pair.base)
        base, base_output = bases[pair.base]
        variant, variant_output = net_count(runner, pair.name, pair.variant)
        word, holds = compare_outputs(pair.output, base_output, variant_output, needs_rows)
        ratio = variant / base
        is_over = ratio > pair.instructions_max
        cells = f"{base / 1e6:>10,.1f}{variant / 1e6:>12,.1f}{ratio:>8.2f}{pair.instructions_max:>7g}  {word:<11}{'OVER LIMIT' if is_over else '':<10}"
        return Row(cells, ratio, passed=holds and not is_over)

    return print_table(f"{'base M':>10}{'variant M':>12}{'ratio':>8}{'limit':>7}  output", pairs, measure)
