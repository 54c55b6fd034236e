"""What the columns of a frame declare, and events do not keep: time zones and the order of categories."""
import datetime as dt
import zoneinfo
from typing import Any

from ._frames import is_instance, library


def _arrow_fields(frame: Any) -> list[Any]:
    is_arrow = any(is_instance(frame, "pyarrow", name) for name in ("Table", "RecordBatch", "RecordBatchReader"))
    return list(frame.schema) if is_arrow else []


def time_zones(frame: Any) -> dict[str, object]:
    """The zone of each timestamp column, or None if it is naive."""
    if is_instance(frame, "polars", "DataFrame"):
        return {name: kind.time_zone for name, kind in frame.schema.items() if is_instance(kind, "polars", "Datetime")}
    if is_instance(frame, "pandas", "DataFrame"):
        return {name: getattr(kind, "tz", None) for name, kind in frame.dtypes.items() if kind.kind == "M"}
    return {field.name: field.type.tz for field in _arrow_fields(frame) if is_instance(field.type, "pyarrow", "TimestampType")}


def utc_offsets(zone: str) -> list[dt.timedelta]:
    """Those of winter and summer, in a fixed year so that warnings do not depend on the date. Empty if the zone is unknown."""
    offset = zone.removeprefix("UTC")
    try:
        rules = dt.datetime.strptime(offset, "%z").tzinfo if offset.startswith(("+", "-")) else zoneinfo.ZoneInfo(zone)
    except (ValueError, OSError, zoneinfo.ZoneInfoNotFoundError):
        return []
    return [dt.datetime(2025, month, 1, tzinfo=rules).utcoffset() or dt.timedelta() for month in (1, 7)]


def _is_unsorted(categories: Any) -> bool:
    values = [value for value in categories if value is not None]
    try:
        return values != sorted(values)
    except TypeError:  # such as intervals, which Arrow stores as structs
        return True


def has_custom_order(frame: Any, name: str) -> bool:
    """Whether a column has ordered categories, in another order than that of their values."""
    if is_instance(frame, "polars", "DataFrame"):
        kind = frame.schema.get(name)
        return is_instance(kind, "polars", "Enum") and _is_unsorted(kind.categories)
    if is_instance(frame, "pandas", "DataFrame"):
        kind = frame.dtypes.get(name)
        return is_instance(kind, "pandas", "CategoricalDtype") and kind.ordered and _is_unsorted(kind.categories)
    if is_instance(frame, "duckdb", "DuckDBPyRelation"):
        kind = dict(zip(frame.columns, frame.types, strict=True)).get(name)
        return kind is not None and kind.id == "enum" and _is_unsorted(dict(kind.children)["values"])
    for index, field in enumerate(_arrow_fields(frame)):
        if field.name == name and getattr(field.type, "ordered", False):
            if is_instance(frame, "pyarrow", "RecordBatchReader"):
                return True  # reading its categories would consume it
            return any(_is_unsorted(chunk.dictionary.to_pylist()) for chunk in library("pyarrow").table(frame).column(index).chunks)
    return False
