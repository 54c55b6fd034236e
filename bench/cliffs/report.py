"""What the tables of all measurements share: the comparison of outputs, failures and the last line."""
import dataclasses
import statistics
from collections.abc import Callable

from bench.realistic.harness import Failure

from .pairs import Pair
from .runs import Output


@dataclasses.dataclass(frozen=True)
class Row:
    cells: str
    ratio: float | None  # None: not measured
    passed: bool = True
    is_lower_bound: bool = False


def compare_outputs(relation: str, base: Output | None, variant: Output | None, needs_rows: bool) -> tuple[str, bool]:
    """A word for the table, and whether the relation holds. A small input may yield no rows, hence `needs_rows`."""
    if relation == "unrelated" or base is None or variant is None:
        return "-", True
    if base.rows == variant.rows == 0:
        return ("EMPTY", False) if needs_rows else ("empty", True)
    if base.ordered == variant.ordered:
        return "same", True
    if relation == "reordered" and base.unordered == variant.unordered:
        return "reordered", True
    return "DIFFERENT", False


def print_table(heading: str, pairs: list[Pair], measure: Callable[[Pair], Row]) -> bool:
    """Prints each row as soon as it is measured, and returns whether all passed."""
    print(f"{'class':<12}{'pair':<32}{heading}")
    rows: dict[str, Row] = {}
    for pair in pairs:
        try:
            row = measure(pair)
        except Failure as failure:
            row = Row(f"FAILED: {failure}", None, passed=False)
        rows[pair.name] = row
        print(f"{pair.class_name:<12}{pair.name:<32}{row.cells}  {pair.reason}".rstrip(), flush=True)
    if failed := [name for name, row in rows.items() if not row.passed]:
        print(f"failed: {', '.join(failed)}")
    if ratios := {name: row.ratio for name, row in rows.items() if row.ratio is not None}:
        worst = max(ratios, key=lambda name: ratios[name])
        bound = ">" if any(row.is_lower_bound for row in rows.values()) else ""
        print(f"worst ratio {bound}{ratios[worst]:.1f} ({worst}), geometric mean {bound}{statistics.geometric_mean(ratios.values()):.2f}")
    return not failed
