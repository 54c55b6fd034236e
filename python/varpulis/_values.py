"""Converts between Python values and JSON, both plain and typed (see varpulis_c.h)."""
import datetime as dt
import decimal
import json
import math
import reprlib
import sys
import uuid
from collections.abc import Mapping
from typing import Any

from ._errors import InputError, warn

Event = dict[str, Any]

TYPE_KEYS = ("_event_type", "event_type", "type")

_EPOCH = dt.datetime.fromtimestamp(0, dt.UTC)
_MICROSECOND = dt.timedelta(microseconds=1)
_TIMESTAMP, _DURATION, _FLOAT = "$vpl.timestamp", "$vpl.duration", "$vpl.float"


def nanoseconds(value: dt.datetime | dt.timedelta | int, zone: dt.tzinfo = dt.UTC) -> int:
    """A datetime counts from 1970, and a naive one is in `zone`. The subclasses of pandas keep their precision."""
    if isinstance(value, dt.datetime):
        aware = value if value.tzinfo else value.replace(tzinfo=zone)
        ns = (aware - _EPOCH) // _MICROSECOND * 1000 + getattr(value, "nanosecond", 0)
    elif isinstance(value, dt.timedelta):
        ns = value // _MICROSECOND * 1000 + getattr(value, "nanoseconds", 0)
    else:
        ns = value
    if not -2**63 < ns < 2**63 - 1:
        raise InputError(f"{value} is out of range. Hint: times cover the years 1678 to 2261")
    return ns


class Encoder:
    """Plain JSON has datetimes as strings, durations as nanoseconds, and NaN as null."""

    def __init__(self, *, typed: bool, zone: dt.tzinfo = dt.UTC) -> None:
        self._typed, self._zone = typed, zone
        self._json = json.JSONEncoder(default=self._convert, allow_nan=False, ensure_ascii=False)

    def encode(self, event: Mapping[str, Any]) -> bytes:
        try:
            try:
                return self._json.encode(event).encode()
            except ValueError:  # the json module has no hook for floats
                return self._json.encode(self._finite(event)).encode()
        except (TypeError, ValueError, RecursionError) as error:
            raise InputError(f"cannot convert the event {reprlib.repr(event)}: {error}") from error

    def _finite(self, value: object) -> object:
        if isinstance(value, Mapping):
            return {name: self._finite(member) for name, member in value.items()}
        if isinstance(value, list | tuple):
            return [self._finite(element) for element in value]
        if not isinstance(value, float) or math.isfinite(value):
            return value
        if self._typed:
            return {_FLOAT: str(value)}
        warn(f"{value} was replaced with null, because JSON has only finite numbers")
        return None

    def _convert(self, value: object) -> object:
        if (pandas := sys.modules.get("pandas")) and (value is pandas.NaT or value is pandas.NA):
            return None
        if isinstance(value, dt.datetime) and self._typed:
            return {_TIMESTAMP: nanoseconds(value, self._zone)}
        if isinstance(value, dt.timedelta):
            return self._duration(nanoseconds(value))
        if isinstance(value, dt.date | dt.time):
            return value.isoformat()
        if isinstance(value, uuid.UUID):
            return str(value)
        if isinstance(value, decimal.Decimal):
            return self._decimal(value)
        if isinstance(value, Mapping):
            return dict(value)
        if (numpy := sys.modules.get("numpy")) and isinstance(value, numpy.generic | numpy.ndarray):
            return self._from_numpy(value)
        raise TypeError(f"the type {type(value).__name__} is not supported. Hint: convert the value to a string")

    def _decimal(self, value: decimal.Decimal) -> object:
        nearest = float(value)
        # From 2**53, floats merge neighboring whole numbers.
        if not 2**53 <= abs(nearest) < math.inf or value != (whole := int(value)):
            return self._finite(nearest)
        return whole if -2**63 <= whole < 2**63 else {"$varpulis": nearest, "value": str(whole)}

    def _duration(self, ns: int) -> object:
        return {_DURATION: ns} if self._typed and ns >= 0 else ns

    def _from_numpy(self, value: Any) -> object:
        native = list(value) if value.ndim else value.item()
        if value.dtype.kind not in "mM" or not isinstance(native, int):
            return self._finite(native)
        # item() returns an int for times with nanoseconds.
        if not value.dtype.name.endswith("[ns]"):
            raise ValueError(f"{value!r} has an unsupported unit or range. Hint: convert it to nanoseconds")
        if value.dtype.kind == "m":
            return self._duration(native)
        if not self._typed:
            return str(value)
        return {_TIMESTAMP: nanoseconds(value.astype("M8[us]").item(), self._zone) + native % 1000}


def decode(text: bytes) -> Any:
    """Parses typed JSON."""
    truncated = False

    def untag(members: Event) -> object:
        nonlocal truncated
        if len(members) == 1:
            (tag, value), = members.items()
            if tag in (_TIMESTAMP, _DURATION) and isinstance(value, int):
                truncated |= value % 1000 != 0
                delta = value // 1000 * _MICROSECOND
                return _EPOCH + delta if tag == _TIMESTAMP else delta
            if tag == _FLOAT and value in ("nan", "inf", "-inf"):
                return float(value)
        return members

    decoded = json.loads(text.decode(errors="replace"), object_hook=untag)
    if truncated:
        warn("times were truncated to the microseconds of datetime. Hint: frames and to_json() keep nanoseconds")
    return decoded


def decode_lines(lines: bytes) -> list[Event]:
    return list(decode(b"[" + lines[:-1].replace(b"\n", b",") + b"]")) if lines else []
