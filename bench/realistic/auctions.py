"""The Nexmark queries in nexmark/, compared with DuckDB."""
import functools
import pathlib

from realistic.harness import (
    HERE,
    Figure,
    Race,
    Settings,
    Workload,
    generate,
    generator,
    mean_and_worst,
    quoted,
    speedup,
)

EVENTS = 200_000
MEAN_GOAL, WORST_GOAL = 3, 1.5
STRINGS = ("event_type", "name", "email", "credit_card", "city", "state", "item_name", "description", "channel", "url", "extra")
INTEGERS = ("date_time", "id", "initial_bid", "reserve", "expires", "seller", "category", "auction", "bidder", "price")
QUERIES = sorted((path.stem for path in (HERE / "nexmark").glob("*.vpl")), key=lambda name: int(name[1:]))


def events(settings: Settings) -> pathlib.Path:
    return generate(settings, "nexmark.jsonl", generator("nexmark"), settings.scaled(EVENTS))


def measure(name: str, settings: Settings) -> list[Figure]:
    source = events(settings)
    program = HERE / "nexmark" / f"{name}.vpl"
    columns = dict.fromkeys(STRINGS, "VARCHAR") | dict.fromkeys(INTEGERS, "BIGINT")
    query = (f"WITH events AS NOT MATERIALIZED (FROM read_json({quoted(source)}, format = 'newline_delimited', columns = {columns})) "
             f"FROM ({program.with_suffix('.sql').read_text().strip().removesuffix(';')})")
    race = Race(settings, ["run", "--json", "--time-field", "date_time", "--time-unit", "ms", "-f", str(program), str(source)], query)
    return [speedup(name, source, race.cpu_seconds(), None)]


def summary(figures: list[Figure]) -> list[Figure]:
    return mean_and_worst(figures, MEAN_GOAL, WORST_GOAL)


WORKLOADS: dict[str, Workload] = {name: Workload(functools.partial(measure, name), events) for name in QUERIES}
