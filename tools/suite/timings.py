"""Where the time of a run went."""
from __future__ import annotations

import pathlib

SLOWEST = 10
GOAL_MINUTES = 50


def slowest(seconds: dict[str, float]) -> str:
    return ", ".join(f"{name} {value:.0f} s" for name, value in sorted(seconds.items(), key=lambda each: -each[1])[:SLOWEST])


def compilation(ninja_log: pathlib.Path) -> list[str]:
    """The latest compilation of each unit. A hit in the compiler cache counts with the time that it took."""
    rows = (line.split("\t") for line in ninja_log.read_text().splitlines()[1:])
    units = {output: (int(end) - int(start)) / 1000 for start, end, _, output, _ in rows if output.endswith((".o", ".gch", ".pch"))}
    return [f"compilation: {len(units)} units, {sum(units.values()) / 60:.1f} min in total",
            f"slowest units: {slowest({pathlib.Path(name).name.removesuffix('.cpp.o'): seconds for name, seconds in units.items()})}"]


def phases(earlier: str, test_seconds: float) -> list[str]:
    """`earlier` is `name=seconds name=seconds ...`."""
    seconds = {name: float(value) for name, value in (each.split("=") for each in earlier.split())} | {"tests": test_seconds}
    minutes = sum(seconds.values()) / 60
    lines = [f"phases: {', '.join(f'{name} {value:.0f} s' for name, value in seconds.items())}; {minutes:.1f} min in total"]
    if minutes > GOAL_MINUTES:
        lines.append(f"warning: the run took more than {GOAL_MINUTES} minutes. Hint: move slow tests to [slow] in tests/plan.toml")
    return lines
