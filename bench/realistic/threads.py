"""The gain from a second thread."""
import os

from realistic.harness import OURS, Figure, Race, Timing

SPEEDUP_GOAL = 1.8


def two_threads(name: str, race: Race, defaults: dict[str, Timing] | None = None) -> Figure:
    cores = len(os.sched_getaffinity(0))
    if cores == 1:
        return Figure(name, "not measured: only one core is available", None, SPEEDUP_GOAL, section="threads")
    one, two = race.one_thread[OURS], (defaults if defaults and cores == 2 else race.run(2, OURS))[OURS]
    measured = f"{one.elapsed * 1000:,.0f} ms on one thread, {two.elapsed * 1000:,.0f} ms on two, with {two.cpu / one.cpu:.2f} times the CPU time"
    return Figure(name, measured, one.elapsed / two.elapsed, SPEEDUP_GOAL, section="threads")
