"""Compiles and runs programs in this process."""
import contextlib
import dataclasses
import datetime as dt
import logging
import os
import pathlib
import re
import threading
from collections.abc import Iterator, Mapping
from typing import Any, Literal

from . import _native
from ._errors import CompileError, Diagnostic, EngineStateError, warn
from ._frames import is_in_memory
from ._inputs import Data, Events, TimeField, native_inputs, option_list
from ._results import Alert, Outputs, Result
from ._usage import Usage
from ._values import Event, decode, decode_lines, nanoseconds

type Source = str | os.PathLike[str] | Program
type Order = Literal["arrival", "time"]

# A query may end in a column named sql.
_PROGRAM_PATH = re.compile(r"(?!(?i:.*\bselect\b.*\sfrom\s))[^\n#]+\.(vpl|sql)")
_ENGINE_OPTIONS = ("batch_size", "seed", "fuel", "max_matches", "max_state_memory", "workers", "threads", "idle_timeout", "max_delay")


def read_source(source: Source) -> tuple[str, pathlib.Path | None]:
    """The text of a program, and its file if it has one."""
    if isinstance(source, Program):
        return source.source, source.path
    if isinstance(source, str) and not _PROGRAM_PATH.fullmatch(source):
        return source, None
    if not isinstance(source, str | os.PathLike):
        raise TypeError(f"the program is a {type(source).__name__}. Hint: pass VPL or SQL text or a path before the data")
    path = pathlib.Path(source)
    return path.read_text(encoding="utf-8"), path


class Program:
    """A compiled program, which engines and threads can share. `diagnostics` lists its warnings."""

    def __init__(self, source: Source, *, matches: bool = False, _finite: bool = False) -> None:
        text, path = read_source(source)
        self.source: str = text
        self.path: pathlib.Path | None = path
        self.records_matches = matches
        native, encoded = _native.compile(text.encode(), option_list({"name": path, "matches": matches, "finite": _finite}))
        report = decode(encoded)
        self.diagnostics = [Diagnostic(**{field.name: found.get(field.name) for field in dataclasses.fields(Diagnostic)})
                            for found in report["diagnostics"]]
        if native is None:
            raise CompileError(report["text"].rstrip(), self.diagnostics)
        self._native = native
        self._usage: Usage = report["usage"]
        self._fits_finite_input = _finite or not self._usage["any_case"]
        self._finite: Program | None = None

    def _for_finite_input(self) -> Program:
        """SQL emits final rows on finite input and updates in an engine, so it is compiled for each."""
        if self._fits_finite_input:
            return self
        if self._finite is None:
            self._finite = Program(self, matches=self.records_matches, _finite=True)
        return self._finite

    def engine(self, *, state: bytes | None = None, **options: object) -> Engine:
        """Creates an engine, optionally from the result of `Engine.save` of this or another version of the program.

        The options are those of `varpulis run`: seed, threads, workers, batch_size, fuel, max_matches, max_state_memory,
        idle_timeout and max_delay.
        """
        saved = None if state is None else bytes(memoryview(state))
        return Engine(self._native.engine(option_list(options), saved), self.records_matches, self._usage)


class Engine:
    """A running program, created by `Program.engine`. It accepts one call at a time.

    If a call raises, the next call returns the outputs of the events that it had processed.
    The lists `warnings`, `notes` and `alerts` grow until you clear them.
    """

    def __init__(self, native: _native.Engine, has_matches: bool, usage: Usage) -> None:
        self._native, self._has_matches, self._usage = native, has_matches, usage
        self._column_warnings: set[str] = set()
        self._lock = threading.Lock()
        self._is_finishing = False
        self.warnings: list[str] = []
        self.notes: list[str] = []
        self.alerts: list[Alert] = []

    def feed(self, events: Mapping[str, Any] | Events, *, event_type: str | None = None, time: str | None = None,
             order: Order | None = None, **options: object) -> list[Event]:
        """Processes one event (a dict) or several, and returns the outputs as dicts. See `run` for the arguments."""
        with self._exclusive():
            self._feed([events] if isinstance(events, Mapping) else events, event_type, time, order, options)
            return self._take_events()

    def feed_batch(self, data: Data, *, event_type: str | None = None, time: TimeField = None,
                   order: Order | None = None, **options: object) -> Outputs:
        """Processes any data that `run` accepts, and returns the outputs as tables."""
        with self._exclusive():
            self._feed(data, event_type, time, order, options)
            return Outputs(self._native.take_outputs(), self._has_matches)

    def advance_time(self, time: dt.datetime | str | int) -> list[Event]:
        """Advances the clock to a datetime, an ISO 8601 string or nanoseconds since 1970, and returns the outputs.

        As in a live run, a stream follows the clock once it has been idle for `idle_timeout` (default: 30 seconds).
        """
        with self._exclusive():
            self._native.advance_time(nanoseconds(dt.datetime.fromisoformat(time) if isinstance(time, str) else time))
            self._report_messages()
            return self._take_events()

    def save(self) -> bytes:
        """Returns the complete state, for `Program.engine`."""
        with self._exclusive():
            return self._native.save()

    def finish(self) -> list[Event]:
        """Ends the input, and returns the outputs of the windows and patterns that this closes."""
        with self._exclusive():
            if not self._is_finishing:  # otherwise a warning filter raised, and the outputs are waiting
                self._native.finish()
                self._is_finishing = True
                self._report_end()
            self._is_finishing = False
            return self._take_events()

    @property
    def counters(self) -> dict[str, Any]:
        """The object of `varpulis run --stats=json`, for the events so far."""
        with self._exclusive():
            return dict(decode(self._native.summary())["counters"])

    @contextlib.contextmanager
    def _exclusive(self) -> Iterator[None]:
        if not self._lock.acquire(blocking=False):
            raise EngineStateError("the engine is in another call. Hint: use one engine per thread, or a lock")
        try:
            yield
        finally:
            self._lock.release()

    def _feed(self, data: Data, event_type: str | None, time: TimeField, order: Order | None, options: Mapping[str, object],
              complete: bool = False) -> None:
        receives_signals = threading.current_thread() is threading.main_thread()
        inputs, warnings = native_inputs(data, event_type, time, options, self._usage)
        self._native.feed(inputs, option_list({"order": order, "complete": complete}), receives_signals)
        self._report_messages()
        unreported = [text for text in dict.fromkeys(warnings) if text not in self._column_warnings]
        self._column_warnings.update(unreported)
        self._warn(unreported)

    def _report_end(self) -> Any:
        self._report_messages()
        summary = decode(self._native.summary())
        self._warn(summary["warnings"])
        return summary

    def _take_events(self) -> list[Event]:
        return decode_lines(self._native.take_outputs().json_lines(None, True)[0])

    def _report_messages(self) -> None:
        warnings = []
        for message in decode(self._native.take_messages()):
            stream, level, text = message["stream"], message["level"], message["text"]
            match message["kind"]:
                case "print":
                    print(text)
                case "log":
                    number = logging.getLevelNamesMapping().get(level.upper(), logging.DEBUG)
                    logging.getLogger("varpulis").log(number, "%s: %s", stream, text)
                case "alert":
                    self.alerts.append(Alert(stream, level, text))
                case "note":
                    self.notes.append(text)
                case _:
                    warnings.append(f"{stream}: {text}" if stream else text)
        self._warn(warnings)  # last, because a warning filter may raise

    def _warn(self, warnings: list[str]) -> None:
        self.warnings += warnings
        for text in warnings:
            warn(text)


def compile(source: Source, *, matches: bool = False) -> Program:
    """Compiles VPL or SQL text, or the file that a path or a string ending in `.vpl` or `.sql` names.

    `matches=True` records the events of each match, which costs time and memory. Raises `CompileError`.
    """
    return _with_warnings(Program(source, matches=matches))


def _with_warnings(program: Program) -> Program:
    for diagnostic in program.diagnostics:
        warn(str(diagnostic))
    return program


def run(source: Source, data: Data, *, event_type: str | None = None, time: TimeField = None,
        order: Order | None = None, matches: bool = False, **options: object) -> Result:
    """Runs a program over the data to its end.

    Args:
        source: VPL or SQL text, a file or a compiled program.
        data: A data frame or another Arrow stream, a path, the bytes of a file, an iterable of dicts, or a dict from
            event type to any of these, which are merged by time.
        event_type: The type of the events that have no `event_type`. Default: the only table of a SQL program.
        time: The field with the event time, or a dict with one per event type. Default: detected.
        order: "time" sorts the events first. Default: "time" for SQL with a time column, otherwise "arrival".
        matches: Whether to record `Result.matches`.
        **options: Input and engine options of `varpulis run`, such as `time_zone="Europe/Paris"` or `strict=True`.
    """
    if isinstance(source, Program) and (source.records_matches or not matches):
        program = source._for_finite_input()
    else:
        program = _with_warnings(Program(source, matches=matches, _finite=True))
    engine = program.engine(state=None, **{name: options.pop(name) for name in _ENGINE_OPTIONS if name in options})
    complete = is_in_memory(data)  # other streams may not fit in memory
    engine._feed(data, event_type, time, order, options, complete)
    if not complete:
        engine._native.finish()
    summary = engine._report_end()
    return Result(engine._native.take_outputs(), program.records_matches, notes=engine.notes, alerts=engine.alerts,
                  warnings=[*map(str, program.diagnostics), *engine.warnings], counters=summary["counters"],
                  summary=summary["text"])
