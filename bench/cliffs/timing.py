"""The measurements of CPU time: a variant against its base, and against itself at a higher event rate."""
import dataclasses
import math

from .pairs import Pair, Side
from .report import Row, compare_outputs, print_table
from .runs import Cost, Runner

DENSITY = 10
GROWTH_MAX = 13  # linear growth, with an allowance for caches and noise


def seconds(cost: Cost) -> str:
    return f"{'>' if cost.is_capped else ''}{cost.cpu:.3f}"


def ratio_row(before: Cost, after: Cost) -> Row:
    """If the first run was stopped at the cap, the quotient is not even a lower bound."""
    ratio = None if before.is_capped else after.cpu / before.cpu
    text = "-" if ratio is None else f"{'>' if after.is_capped else ''}{ratio:.1f}"
    return Row(f"{seconds(before):>9}{seconds(after):>10}{text:>8}", ratio, is_lower_bound=after.is_capped)


def compare(runner: Runner, pairs: list[Pair], needs_rows: bool) -> bool:
    bases: dict[Side, Cost] = {}

    def measure(pair: Pair) -> Row:
        if pair.base not in bases:
            bases[pair.base] = runner.fastest(f"{pair.name}.base", pair.base)
        base, variant = bases[pair.base], runner.fastest(pair.name, pair.variant)
        word, passed = compare_outputs(pair.output, base.output, variant.output, needs_rows)
        speed = "-" if variant.is_capped else f"{runner.traffic.events / variant.cpu / 1000:,.0f}"
        counts = "/".join(str(cost.output.rows) if cost.output else "-" for cost in (base, variant))
        row = ratio_row(base, variant)
        more = f"{speed:>12}{variant.megabytes:>6.0f}{variant.megabytes / base.megabytes:>10.1f}{counts:>15}  {word:<9}"
        return dataclasses.replace(row, cells=row.cells + more, passed=passed)

    return print_table(f"{'base s':>9}{'variant s':>10}{'ratio':>8}{'k events/s':>12}{'MB':>6}{'MB ratio':>10}{'rows':>15}  output", pairs, measure)


def growth(runner: Runner, pairs: list[Pair]) -> bool:
    traffic = dataclasses.replace(runner.traffic, events=DENSITY * runner.traffic.events, rate=DENSITY * runner.traffic.rate)

    def measure(pair: Pair) -> Row:
        normal = runner.fastest(pair.name, pair.variant)
        if normal.is_capped:
            return Row(f"{seconds(normal):>9}{'-':>10}{'-':>8}", None, is_lower_bound=True)
        # A lower cap could stop the run before it exceeds the limit.
        cap = max(runner.cap, math.ceil(2 * GROWTH_MAX * normal.cpu))
        row = ratio_row(normal, dataclasses.replace(runner, traffic=traffic, cap=cap).fastest(f"{pair.name}.dense", pair.variant))
        return dataclasses.replace(row, cells=f"{row.cells}  {'SUPERLINEAR' if (row.ratio or 0) > GROWTH_MAX else '':<11}")

    return print_table(f"{'normal s':>9}{'dense s':>10}{'ratio':>8}", pairs, measure)
