"""How every benchmark reports repeated measurements: their median, and their range."""
import statistics
from collections.abc import Iterable

RUNS = 5


def with_range(values: Iterable[float], spec: str = ".2f") -> str:
    """As in `1.71 (1.57 to 1.72)`. `spec` is the format of a number."""
    runs = sorted(values)
    return f"{statistics.median(runs):{spec}} ({runs[0]:{spec}} to {runs[-1]:{spec}})"


def ratios(numerators: Iterable[float], denominators: Iterable[float]) -> list[float]:
    """Of runs that took turns, so that a slow phase of the host affects both sides."""
    return [first / second for first, second in zip(numerators, denominators, strict=True)]
