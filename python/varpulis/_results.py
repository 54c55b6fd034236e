"""What a program emits, as tables, events and matches."""
import base64
import dataclasses
import datetime as dt
import functools
import html
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from . import _frames, _native
from ._errors import warn
from ._values import Event, decode, decode_lines

_ROWS_SHOWN, _MATCHES_SHOWN = 10, 3


def html_table(title: str, rows: Sequence[Event], total: int) -> str:
    shown = rows[:_ROWS_SHOWN]
    names = list(dict.fromkeys(name for row in shown for name in row))
    lines = ["".join(f"<th>{html.escape(name)}</th>" for name in names)]
    lines += ["".join(f"<td>{html.escape(str(row.get(name, '')))}</td>" for name in names) for row in shown]
    body = "".join(f"<tr>{line}</tr>" for line in lines)
    return f"<table><caption>{html.escape(title)}: {len(shown)} of {total:,} rows</caption>{body}</table>"


def _report_non_finite(count: int) -> None:
    if count:
        warn(f"{count} NaN or infinite values were written as null in JSON. Hint: to_list() keeps them")


@dataclasses.dataclass(frozen=True)
class Alert:
    """A message of `.alert`."""
    stream: str
    severity: str
    message: str


@dataclasses.dataclass(frozen=True)
class Match:
    """The events that completed a pattern. `print` and Jupyter show their timeline."""
    id: str
    stream: str
    time: dt.datetime
    timed_out: bool
    events: list[Event]
    text: str = dataclasses.field(repr=False)
    svg: str = dataclasses.field(repr=False)

    def __str__(self) -> str:
        return self.text

    def _repr_svg_(self) -> str:
        return self.svg

    def _repr_html_(self) -> str:
        # An inline SVG would apply its style sheet to the whole notebook.
        source = base64.b64encode(self.svg.encode()).decode()
        return f'<img alt="{html.escape(self.text)}" src="data:image/svg+xml;base64,{source}">'


class Table:
    """The outputs of one event type. As a frame, it has the column `timestamp` and one column per field."""

    def __init__(self, outputs: _native.Outputs, name: str, rows: int) -> None:
        self._outputs, self._rows = outputs, rows
        self.name = name

    def __len__(self) -> int:
        return self._rows

    def __iter__(self) -> Iterator[Event]:
        return iter(self.to_list())

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        stream, non_finite = self._outputs.arrow_stream(self.name)
        _report_non_finite(non_finite)
        return stream

    def to_list(self) -> list[Event]:
        """Returns dicts with `event_type`, `timestamp` and the fields. Times are in UTC."""
        return decode_lines(self._outputs.json_lines(self.name, True)[0])

    def to_arrow(self) -> Any:
        """Returns a `pyarrow.Table`."""
        return _frames.library("pyarrow").table(self)

    def to_polars(self) -> Any:
        """Returns a `polars.DataFrame`."""
        return _frames.library("polars").DataFrame(self)

    def to_pandas(self) -> Any:
        """Returns a `pandas.DataFrame`. Integer and boolean columns with nulls get nullable types."""
        pandas = _frames.library("pandas")
        if not _frames.is_installed("pyarrow"):
            return pandas.DataFrame(self.to_list()).iloc[:, 1:]
        table = self.to_arrow()
        frame = table.to_pandas()
        nullable = {"int64": pandas.Int64Dtype(), "bool": pandas.BooleanDtype()}
        for name, column in zip(table.column_names, table.columns, strict=True):
            if column.null_count and str(column.type) in nullable:
                frame[name] = nullable[str(column.type)].__from_arrow__(column)
            elif column.type.num_fields:  # NumPy would turn nested integers with nulls into floats
                frame[name] = pandas.Series(column.to_pylist(), dtype=object)
        return frame

    def __repr__(self) -> str:
        return f"<varpulis.Table {self.name}: {self._rows:,} rows>"

    def _repr_html_(self) -> str:
        if _frames.is_installed("pyarrow"):
            rows = self.to_arrow().slice(0, _ROWS_SHOWN).to_pylist()
        elif _frames.is_installed("polars"):
            rows = self.to_polars().head(_ROWS_SHOWN).to_dicts()
        else:
            rows = self.to_list()
        return html_table(self.name, rows, self._rows)


class Outputs(Mapping[str, Table]):
    """Tables by event type, which is the name of the stream unless it has `.emit as`."""

    def __init__(self, outputs: _native.Outputs, has_matches: bool) -> None:
        self._outputs, self._has_matches = outputs, has_matches
        self._tables = {name: Table(outputs, name, rows) for name, rows in decode(outputs.types()).items()}

    def __getitem__(self, name: str) -> Table:
        if name not in self._tables:
            raise KeyError(f"the program has no output {name!r}. Hint: its outputs are {list(self)}; a stream needs .emit")
        return self._tables[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._tables)

    def __len__(self) -> int:
        return len(self._tables)

    def to_list(self) -> list[Event]:
        """Returns the outputs of all types, in the order in which they were emitted."""
        return decode_lines(self._outputs.json_lines(None, True)[0])

    def to_json(self) -> str:
        """Returns the JSON Lines that `varpulis run` prints."""
        lines, non_finite = self._outputs.json_lines(None, False)
        _report_non_finite(non_finite)
        return lines.decode()

    @functools.cached_property
    def _recorded(self) -> tuple[list[Match], int]:
        found = decode(self._outputs.matches())
        return [Match(**match) for match in found["matches"]], found["omitted"]

    @property
    def matches(self) -> list[Match]:
        """The first 500 matches of patterns. Requires `matches=True`."""
        if not self._has_matches:
            raise AttributeError("matches were not recorded. Hint: pass matches=True to run() or compile()")
        matches, omitted = self._recorded
        if omitted:
            warn(f"only the first {len(matches)} of {len(matches) + omitted} matches were recorded; the outputs are complete")
        return matches

    def __repr__(self) -> str:
        counts = ", ".join(f"{name}: {len(table):,} rows" for name, table in self.items())
        return f"<varpulis.{type(self).__name__} {counts}>"

    def _repr_html_(self) -> str:
        matches, omitted = self._recorded
        parts = [table._repr_html_() for table in self.values()]
        if shown := matches[:_MATCHES_SHOWN]:
            parts += [f"<p>{len(shown)} of {len(matches) + omitted:,} matches</p>", *(match._repr_html_() for match in shown)]
        return "\n".join(parts)


class Result(Outputs):
    """The outputs of a complete run.

    Attributes:
        warnings: Problems in the program and the input, and what was dropped or truncated.
        notes: What was detected automatically, such as the time field.
        alerts: The messages of `.alert`.
        counters: The object of `varpulis run --stats=json`.
        summary: The text that `varpulis run` prints at the end.
    """

    def __init__(self, outputs: _native.Outputs, has_matches: bool, *, warnings: list[str], notes: list[str],
                 alerts: list[Alert], counters: dict[str, Any], summary: str) -> None:
        super().__init__(outputs, has_matches)
        self.warnings, self.notes, self.alerts = warnings, notes, alerts
        self.counters, self.summary = counters, summary

    def _repr_html_(self) -> str:
        return f"{super()._repr_html_()}<pre>{html.escape(self.summary)}</pre>"
