"""The Nexmark queries in nexmark/, compared with DuckDB."""
import functools
import statistics

from realistic.harness import (
    HERE,
    Figure,
    Settings,
    Workload,
    generate,
    generator,
    quoted,
    race,
    speedup,
)

EVENTS = 200_000
GOALS = dict.fromkeys(("q4", "q5", "q18", "q19", "q20"), 1.5)
MEAN_GOAL = 3
STRINGS = ("event_type", "name", "email", "credit_card", "city", "state", "item_name", "description", "channel", "url", "extra")
INTEGERS = ("date_time", "id", "initial_bid", "reserve", "expires", "seller", "category", "auction", "bidder", "price")
QUERIES = sorted((path.stem for path in (HERE / "nexmark").glob("*.vpl")), key=lambda name: int(name[1:]))


def measure(name: str, settings: Settings) -> list[Figure]:
    source = generate(settings, "nexmark.jsonl", generator("nexmark"), settings.scaled(EVENTS))
    program = HERE / "nexmark" / f"{name}.vpl"
    columns = dict.fromkeys(STRINGS, "VARCHAR") | dict.fromkeys(INTEGERS, "BIGINT")
    query = (f"WITH events AS NOT MATERIALIZED (FROM read_json({quoted(source)}, format = 'newline_delimited', columns = {columns})) "
             f"FROM ({program.with_suffix('.sql').read_text().strip().removesuffix(';')})")
    seconds = race(settings, ["--time-field", "date_time", "--time-unit", "ms", "-f", str(program), str(source)], query)
    return [speedup(name, source, seconds, GOALS.get(name))]


def mean(figures: list[Figure]) -> Figure:
    return Figure("geometric mean", f"all {len(figures)} queries", statistics.geometric_mean(each.ratio for each in figures), MEAN_GOAL)


WORKLOADS: dict[str, Workload] = {name: functools.partial(measure, name) for name in QUERIES}
