"""Prepares an input for the programs that read it, from `usage` in their compile reports (see varpulis_c.h)."""
import dataclasses
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from . import _columns, _frames
from ._time_index import has_time_name, time_index
from ._values import TYPE_KEYS, nanoseconds

Usage = Mapping[str, Any]


@dataclasses.dataclass(frozen=True)
class Prepared:
    events: Any
    time: object  # the option time_field
    warnings: list[str]


class _InputUsage:
    """What programs do with the events of one type, or of any type if it is None."""

    def __init__(self, usages: Sequence[Usage], event_type: str | None) -> None:
        self._any_case = any(usage["any_case"] for usage in usages)

        def of_type(key: str) -> list[Any]:
            return [value for usage in usages for name, value in usage[key].items()
                    if event_type is None or self._is_among(event_type, [name])]

        self._fields, self.time_fields = of_type("fields"), of_type("time_fields")
        self._ordered = [use for usage in usages for use in usage["ordered"]]
        self._in_utc = [use for usage in usages for use in usage["in_utc"]]

    def _is_among(self, name: str, names: Sequence[str]) -> bool:
        return name in names or (self._any_case and name.lower() in map(str.lower, names))

    def reads(self, column: str) -> bool:
        return any(fields is None or self._is_among(column, fields) or self._is_among(column.partition(".")[0], fields)
                   for fields in self._fields)

    def needs(self, column: str, time: object) -> bool:
        times = [str(time)] if time else self.time_fields
        is_time = any(self._is_among(column, [field, *re.split(r"[.,]", field)]) for field in times)
        return is_time or (not time and has_time_name(column)) or column in TYPE_KEYS or self.reads(column)

    def order_warnings(self, frame: object) -> Iterator[str]:
        for column, operation in {use["field"]: use["operation"] for use in self._ordered}.items():
            if self.reads(column) and _columns.has_custom_order(frame, column):
                yield (f"`{operation}` ignores the declared order of the categories of `{column}`. "
                       f"Hint: list the categories, as in `{column} in [...]`, or use a column of their integer codes")

    def zone_warnings(self, frame: object, time: object, default_zone: object) -> Iterator[str]:
        if not self._in_utc or not self._fields:
            return
        zones = {column: zone or default_zone for column, zone in _columns.time_zones(frame).items()}
        candidates = [time, *self.time_fields, "timestamp" if "timestamp" in zones else None, *filter(has_time_name, zones), *zones]
        event_time = str(next(filter(None, candidates), ""))
        for use in self._in_utc:
            is_event_time = use["field"] in ("", "timestamp") and use["field"] not in zones
            column = event_time if is_event_time else use["field"]
            zone = zones.get(column) if is_event_time or self.reads(column) else None
            if zone and any(nanoseconds(offset) % use["period_ns"] for offset in _columns.utc_offsets(str(zone))):
                argument = f'`zone: "{zone}"`' if use["operation"] == ".window" else f'"{zone}" as its last argument'
                yield (f"`{use['operation']}` uses UTC, but the column `{column}` is in {zone}. "
                       f'Hint: add {argument}, or specify "UTC" to keep the result')


def prepare(data: Any, usages: Sequence[Usage], event_type: str | None, time: object, zone: object) -> Prepared:
    """`time` and `zone` are the options time_field and time_zone."""
    table = _frames.flatten(data)
    if not _frames.is_frame(table) and not _frames.is_in_memory(table):
        return Prepared(data, time, [])
    has_types = any(name in TYPE_KEYS for name in _frames.column_names(table))
    usage, warnings = _InputUsage(usages, None if has_types else event_type), list[str]()
    if not time and not usage.time_fields:
        time = time_index(data, warnings)
    events = _frames.convert(table, lambda column: usage.needs(column, time))
    typed = events if _frames.is_frame(events) else table
    return Prepared(events, time, [*warnings, *usage.order_warnings(typed), *usage.zone_warnings(typed, time, zone)])
