"""Converts the data and the options of a call to the inputs of the C API."""
import datetime as dt
import os
import re
import reprlib
import zoneinfo
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Protocol

from . import _frames
from ._errors import InputError
from ._usage import Usage, prepare
from ._values import TYPE_KEYS, Encoder, nanoseconds


class ArrowStreamable(Protocol):
    def __arrow_c_stream__(self, requested_schema: Any = None) -> object: ...


type Events = ArrowStreamable | str | os.PathLike[str] | bytes | Iterable[Mapping[str, Any]]
type Data = Events | Mapping[str, Events]
type TimeField = str | Mapping[str, str] | None
type NativeInput = tuple[object, bytes, list[str]]


def option_text(value: object) -> str:
    if isinstance(value, dt.timedelta):
        return f"{nanoseconds(value) / 1e6:f}".rstrip("0").rstrip(".") + "ms"
    if isinstance(value, dt.datetime):
        return value.isoformat()
    if isinstance(value, Mapping):
        return ",".join(f"{name}:{member}" for name, member in value.items())
    if isinstance(value, Iterable) and not isinstance(value, str):
        return ",".join(map(option_text, value))
    return str(value).lower() if isinstance(value, bool) else str(value)


def option_list(options: Mapping[str, object]) -> list[str]:
    """`time_unit="ms"` becomes `time-unit=ms`, and `strict=True` becomes `strict`."""
    texts = [name.replace("_", "-") + ("" if value is True else f"={option_text(value)}")
             for name, value in options.items() if value is not None and value is not False]
    return [_without_zero(text) for text in texts]


def _without_zero(text: str) -> str:
    if "\0" in text:
        raise InputError(f"{text!r} contains a zero byte. Hint: remove it")
    return text


def by_type(data: Data, event_type: str | None) -> list[tuple[str | None, Any]]:
    """The inputs of a call, each with the type of the events that specify none."""
    if not isinstance(data, Mapping):
        return [(event_type, data)]
    if event_type is not None or any(key in data for key in TYPE_KEYS):
        raise InputError(f"the keys of {reprlib.repr(data)} are read as event types, which conflicts with event_type. "
                         "Hint: put a single event in a list, and columns in a data frame")
    return list(data.items())


def checked_events(events: object, event_type: str | None) -> Iterator[Mapping[str, Any]]:
    if not isinstance(events, Iterable):
        raise TypeError(f"cannot read events from {reprlib.repr(events)}. Hint: pass a data frame, a path or dicts")
    for index, event in enumerate(events):
        if not isinstance(event, Mapping):
            raise TypeError(f"event {index} is {reprlib.repr(event)}. Hint: pass each event as a dict")
        if not event_type and not any(isinstance(event.get(key), str) for key in TYPE_KEYS):
            raise InputError(f"event {index} has no type: {reprlib.repr(event)}. Hint: add the key or the argument event_type")
        yield event


def _typed_lines(events: object, event_type: str | None, time: object, zone: object) -> bytes:
    try:
        encoder = Encoder(typed=True, zone=zoneinfo.ZoneInfo(str(zone)) if zone else dt.UTC)
    except zoneinfo.ZoneInfoNotFoundError as error:
        raise InputError(f"unknown time zone {zone!r}. Hint: use a name such as Europe/Copenhagen") from error
    lines = bytearray()
    has_time = time in (None, "none")
    for event in checked_events(events, event_type):
        has_time = has_time or time in event or re.split(r"[.,]", str(time))[0] in event
        lines += encoder.encode(event) + b"\n"
    if lines and not has_time:
        raise InputError(f"no event has the time field `{time}`. Hint: the last event has the keys {list(event)}")
    return bytes(lines)


def native_inputs(data: Data, event_type: str | None, time: TimeField, options: Mapping[str, object],
                  usage: Usage) -> tuple[list[NativeInput], list[str]]:
    """Returns the inputs, and the warnings about their columns."""
    warnings: list[str] = []
    inputs: list[NativeInput] = []
    sources = by_type(data, event_type)
    if isinstance(time, Mapping) and (unknown := time.keys() - dict(sources).keys()):
        raise InputError(f"time has the types {sorted(unknown)}, which have no input. Hint: use the keys of the data")
    for name, source in sources:
        field = time.get(name or "") if isinstance(time, Mapping) else time
        prepared = prepare(source, [usage], name, options.get("time_field", field), options.get("time_zone"))
        warnings += prepared.warnings
        events, settings = prepared.events, {"event_type": name, **options, "time_field": prepared.time}
        label = f"<{name or 'input'}>".encode()
        if isinstance(events, str | os.PathLike):
            inputs.append((None, os.fsencode(_without_zero(os.fsdecode(events))), option_list(settings)))
        elif isinstance(events, bytes):
            inputs.append((events, label, option_list(settings)))
        elif _frames.is_frame(events):
            inputs.append((events.__arrow_c_stream__(), label, option_list(settings)))
        elif lines := _typed_lines(events, name or usage["only_table"], settings["time_field"], options.get("time_zone")):
            inputs.append((lines, label, option_list(settings | {"format": "typed-json"})))
    return inputs, warnings
