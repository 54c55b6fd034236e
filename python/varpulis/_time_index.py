"""Decides whether the named time index of a pandas frame is its event time."""
import re
from typing import Any

from ._frames import is_instance, library

_UNIX_TIME_MIN = 10**8


def has_time_name(column: object) -> bool:
    """Whether the detection of the time field prefers the column for its name."""
    return re.sub(r"[_@ /-]", "", str(column)).lower() in ("time", "timestamp", "ts", "date", "datetime", "eventtime")


def _holds_days_of(column: Any, index: Any) -> bool:
    if len(column) > 1 and not _holds_days_of(column.iloc[:1], index[:1]):
        return False  # saves parsing a whole column of other values
    pandas = library("pandas")
    try:
        days = pandas.DatetimeIndex(pandas.to_datetime(column.astype(str) if column.dtype.kind in "iuf" else column, format="ISO8601"))
    except (ValueError, TypeError, OverflowError):
        return False
    return bool(((days.tz_localize(None) == index.tz_localize(None).normalize()) | index.isna()).all())


def _may_hold_times(column: Any) -> bool:
    return column.dtype.kind not in "bm" and (column.dtype.kind not in "iuf" or bool((column >= _UNIX_TIME_MIN).any()))


def time_index(frame: Any, warnings: list[str]) -> str | None:
    """The name of the index, or None to leave the choice to detection."""
    if not is_instance(frame, "pandas", "DataFrame") or "timestamp" in frame.columns:
        return None
    levels = [frame.index.get_level_values(name) for name in frame.index.names if isinstance(name, str)]
    levels = [level.to_timestamp() if is_instance(level, "pandas", "PeriodIndex") else level for level in levels]
    times = [level for level in levels if is_instance(level, "pandas", "DatetimeIndex")]
    if len(times) != 1 or times[0].name == "timestamp":
        return None
    index = times[0]
    named = [column for name, column in frame.items() if has_time_name(name) and name != index.name]
    others = [column for column in named if not _holds_days_of(column, index)]
    if rivals := [column.name for column in others if _may_hold_times(column)]:
        if not has_time_name(index.name):
            warnings.append(f"the column `{rivals[0]}` takes precedence over the time index `{index.name}` in the detection of "
                            f'the event time. Hint: choose one, as in time="{index.name}"')
        return None
    # An unordered index may be a key, such as a date of birth.
    return str(index.name) if len(others) < len(named) or index.is_monotonic_increasing else None
