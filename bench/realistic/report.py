"""Formats the figures as a Markdown page."""
from realistic.harness import Figure

METHOD = """Times are CPU time (user and system), as medians of alternating runs. Every engine reads a file on one thread and writes JSON Lines, and the answers must agree.
The time of Varpulis covers the whole process. DuckDB and Polars are given the schema, and only their query is timed. All inputs are [generated](../realistic/README.md)."""
SECTIONS = {
    "files": """## Wide records

The ratio is the time of the faster peer divided by ours: below 1, Varpulis is slower. `json` and `gzip` are nested audit records with varying key order, and `csv` has
40 columns with quotes and accents. The `untuned` shapes, trace spans and fully quoted help desk tickets, were not used to optimize the decoders.""",
    "nexmark": """## Nexmark

The ratio is DuckDB's time divided by ours: below 1, Varpulis is slower. The generator is our own, so the figures are not comparable with published Nexmark results.""",
    "state": """## Large state

Lower ratios are better. Each key has one open window or sequence, and the checkpoint rows come from a single run that reads a pipe. `memory` is the worse of a final and
a periodic checkpoint, sampled at intervals of at least 5 ms, and includes the child process that writes it. `increment` follows a change to a random 1% of the keys.""",
    "http": """## HTTP batches

A lower ratio is better. A server with a state directory filters small events in batches of 10,000. Its time covers all threads, including network and journal I/O.""",
}


def row(figure: Figure, has_baseline: bool) -> str:
    goal = ""
    if figure.goal is not None:
        is_met = figure.ratio <= figure.goal if figure.is_cost else figure.ratio >= figure.goal
        goal = f"{'at most' if figure.is_cost else 'at least'} {figure.goal:g}: {'met' if is_met else '**missed**'}"
    cells = [figure.name, figure.measured, f"{figure.ratio:.3g}", goal]
    if has_baseline:
        cells.append("" if figure.of_baseline is None else f"{figure.of_baseline:.3g}")
    return f"| {' | '.join(cells)} |"


def page(conditions: str, figures: dict[str, list[Figure]], failures: list[str], has_baseline: bool) -> str:
    parts = ["# Wide records, Nexmark and large state", conditions, METHOD]
    heads = ["Workload", "Measured", "Ratio", "Goal"] + ["Cost relative to the baseline"] * has_baseline
    for group, rows in figures.items():
        parts += [SECTIONS[group], "\n".join([f"| {' | '.join(heads)} |", "|---" * len(heads) + "|", *(row(each, has_baseline) for each in rows)])]
    if failures:
        parts += ["## Failed workloads", "\n".join(f"* {failure}" for failure in failures)]
    return "\n\n".join(parts) + "\n"
