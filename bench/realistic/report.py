"""Formats the figures as a Markdown page."""
from realistic.detection import RULES
from realistic.harness import Figure

METHOD = """Unless stated otherwise, times are CPU time (user and system) on one thread. Each workload is measured `--repeat` times, with the engines in turn.
A row shows the measurement with the median ratio, and the range of the ratios.
Every engine reads a file and writes JSON Lines. The answers on one thread must agree, and our output must be byte-identical for all thread counts.
The time of Varpulis covers the whole process. DuckDB and Polars are given the schema, and only their query is timed. All inputs are [generated](../realistic/README.md)."""
SECTIONS = {
    "files": """## Wide records

The ratio is the time of the faster peer divided by ours: below 1, Varpulis is slower. `json` and `gzip` are nested audit records with varying key order, and `csv` has
40 columns with quotes and accents. The `untuned` shapes, trace spans and fully quoted help desk tickets, were not used to optimize the decoders.
With default settings, each engine chooses its own number of threads.""",
    "parquet": """## Parquet

The ratio is DuckDB's time divided by ours. The file holds readings of 100 machines, written by pyarrow with Snappy compression.""",
    "threads": f"""## Two threads

The ratio is the elapsed time on one thread divided by that on two. On a host with two cores, the runs with default settings supply the latter.
`detect` runs {RULES} generated Sigma rules over process creation events, and its time includes loading them.""",
    "nexmark": """## Nexmark

The ratio is DuckDB's time divided by ours: below 1, Varpulis is slower. The generator is our own, so the figures are not comparable with published Nexmark results.""",
    "state": """## Checkpoints and keys

Lower ratios are better. Each key has one open window or sequence, and the checkpoint rows come from a run that reads a pipe. `memory` is the worse of a final and
a periodic checkpoint, sampled at intervals of at least 5 ms, and includes the child process that writes it. `increment` follows a change to a random 1% of the keys.""",
    "server": """## Pauses and recovery of a server

Times are elapsed times, and lower ratios are better. `pause` is the slowest of the single-event requests during three checkpoints. `recovery` lasts from the restart after
SIGKILL to the first match. In the ratio, a pause counts as at least 50 ms, and a recovery as at least 500 ms.
`shuffle` is the same pipeline with two partitions on that server.""",
    "bytes": """## Memory per key

The ratio is bytes per key. Each key has 16 characters and one partial match. `bytes` is the peak resident memory of `run`, above that of a stateless program.
`server` is the growth of the server's peak during loading and checkpoints. It includes request buffers and the recording, but not the snapshot process.""",
    "sizing": """## Sizing from a sample

The prediction is ten times the `peak_state_bytes` that `--stats=json` reports for a tenth of the keys. The measurement is the peak resident memory of `run`
before its input ends, above that of a stateless program. The ratio is the relative error. `server` compares a sample with `--provenance` to the server above.""",
    "http": """## HTTP batches

A lower ratio is better. A server with a state directory filters small events in batches of 10,000. Its time covers all threads, including network and journal I/O.""",
}


def cells_of(figure: Figure, has_baseline: bool) -> list[str]:
    goal = ""
    if figure.goal is not None and figure.ratio is not None:
        is_met = figure.ratio <= figure.goal if figure.is_cost else figure.ratio >= figure.goal
        goal = f"{'at most' if figure.is_cost else 'at least'} {figure.goal:g}: {'met' if is_met else '**missed**'}"
    extremes = " ({:.3g} to {:.3g})".format(*figure.extremes) if figure.extremes else ""
    cells = [figure.measured, "" if figure.ratio is None else f"{figure.ratio:.3g}{extremes}", goal]
    if has_baseline:
        cells.append("" if figure.of_baseline is None else f"{figure.of_baseline:.3g}")
    return cells + (cells_of(figure.with_defaults, has_baseline) if figure.with_defaults else [])


def row(figure: Figure, has_baseline: bool) -> str:
    return f"| {figure.name} | {' | '.join(cells_of(figure, has_baseline))} |"


def table(rows: list[Figure], has_baseline: bool) -> str:
    heads = ["Workload"]
    for measured in ["One thread, CPU time", "Default settings, elapsed time"] if rows[0].with_defaults else ["Measured"]:
        heads += [measured, "Ratio", "Goal"] + ["Cost relative to the baseline"] * has_baseline
    return "\n".join([f"| {' | '.join(heads)} |", "|---" * len(heads) + "|", *(row(each, has_baseline) for each in rows)])


def page(title: str, conditions: str, figures: dict[str, list[Figure]], failures: list[str], has_baseline: bool) -> str:
    parts = [f"# {title}", conditions, METHOD]
    for section, introduction in SECTIONS.items():
        if rows := [each for group, found in figures.items() for each in found if (each.section or group) == section]:
            parts += [introduction, table(rows, has_baseline)]
    if failures:
        parts += ["## Failed workloads", "\n".join(f"* {failure}" for failure in failures)]
    return "\n\n".join(parts) + "\n"
