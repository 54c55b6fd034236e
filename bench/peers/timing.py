"""Warms each engine up until it stops getting faster, then interleaves the measured runs."""
import dataclasses
import statistics
import time
from collections.abc import Callable

from engines import Failure, Player

GAIN_MIN = 0.05  # a smaller improvement is noise
STEADY_RUNS, STEADY_SECONDS = 2, 4.0
WARM_UP_SECONDS_MAX = 25.0
RUN_SECONDS_MAX = 12.0  # a longer run is not repeated


@dataclasses.dataclass
class Timing:
    """The runs of one engine, in nanoseconds of CPU time per event."""
    warm_up: list[float] = dataclasses.field(default_factory=list)
    measured: list[float] = dataclasses.field(default_factory=list)
    warm_up_seconds: float = 0
    is_steady: bool = False
    failure: Failure | None = None

    @property
    def converged(self) -> bool:
        """The measured runs must confirm the plateau."""
        return self.is_steady and statistics.median(self.measured) >= min(self.warm_up) * (1 - GAIN_MIN)

    @property
    def needs_run(self) -> bool:
        return not self.failure and bool(self.warm_up)


def warm_up(player: Player, clock: Callable[[], float]) -> Timing:
    timing, begin = Timing(), clock()
    record, record_run, record_seconds = float("inf"), 0, 0.0
    while not timing.is_steady and timing.warm_up_seconds < WARM_UP_SECONDS_MAX:
        try:
            cost = player.turn()
        except Failure as failure:
            return Timing(failure=failure)
        seconds = clock() - begin
        if not timing.warm_up and seconds > RUN_SECONDS_MAX:
            return Timing(measured=[cost])
        timing.warm_up.append(cost)
        timing.warm_up_seconds = seconds
        if cost < record * (1 - GAIN_MIN):
            record, record_run, record_seconds = cost, len(timing.warm_up), seconds
        timing.is_steady = len(timing.warm_up) - record_run >= STEADY_RUNS and seconds - record_seconds >= STEADY_SECONDS
    return timing


def measure(players: list[Player], repeat: int, clock: Callable[[], float] = time.monotonic) -> list[Timing]:
    timings = [warm_up(player, clock) for player in players]
    for _ in range(repeat):
        for player, timing in zip(players, timings, strict=True):
            try:
                if timing.needs_run:
                    timing.measured.append(player.turn())
            except Failure as failure:
                timing.failure = failure
    return timings
