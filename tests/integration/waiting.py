"""How tests wait. A limit is a period without progress, so that a slow or busy host delays a test but does not fail it."""
import contextlib
import os
import pathlib
import time
from collections.abc import Callable, Iterator

SLOWDOWN = float(os.environ.get("VARPULIS_TEST_SLOWDOWN", "1"))  # factor for timeouts, which tools/suite sets for instrumented builds
SAMPLE_SECONDS = 1.0


def processor_waits(pid: int) -> Iterator[tuple[str, float]]:
    """For each thread of a process and its descendants, the seconds for which it has waited for a processor. Only Linux reports them."""
    with contextlib.suppress(OSError):
        for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(OSError):
                yield thread.name, int((thread / "schedstat").read_text().split()[1]) / 1e9
                for child in (thread / "children").read_text().split():
                    yield from processor_waits(int(child))


class StallTimer:
    """Expires after a period without progress. Time in which a process or one of its descendants waits for a processor does not count."""

    def __init__(self, seconds: float, pid: int | None = None) -> None:
        self.seconds, self.pid = seconds, pid or os.getpid()
        self.restart()

    def restart(self) -> None:
        self.sampled_at, self.stalled = time.monotonic(), 0.0
        self.waits: dict[str, float] | None = None  # first read after a second, because most waits are shorter

    def has_expired(self) -> bool:
        elapsed = time.monotonic() - self.sampled_at
        if elapsed >= SAMPLE_SECONDS:
            earlier, self.waits = self.waits, dict(processor_waits(self.pid))
            starved = 0.0 if earlier is None else max((wait - earlier.get(thread, 0) for thread, wait in self.waits.items()), default=0.0)
            self.stalled += max(elapsed - starved, 0)
            self.sampled_at += elapsed
        return self.stalled >= self.seconds


def wait_until[T](condition: Callable[[], T], what: str | Callable[[], object] = "a condition", seconds: float = 60, *,
               progress: Callable[[], object] = lambda: None, interval: float = 0.02) -> T:
    """Returns the first true result of `condition`. Raises TimeoutError with `what` if `progress` stays the same for `seconds`."""
    timer, seen = StallTimer(seconds * SLOWDOWN), None
    while not (result := condition()):
        if (current := progress()) != seen:
            seen = current
            timer.restart()
        elif timer.has_expired():
            raise TimeoutError(what() if callable(what) else what)
        time.sleep(interval)
    return result
