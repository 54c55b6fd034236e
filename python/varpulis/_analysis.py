"""The commands explain, whynot, compare and backtest as functions."""
import dataclasses
import datetime as dt
import functools
import html
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ._command import Workspace, execute
from ._engine import Source
from ._errors import warn
from ._frames import library
from ._inputs import Data, Events, option_text
from ._results import html_table
from ._values import Event


class Records(list[Event]):
    """A list of dicts that converts to a frame."""

    def _columns(self) -> dict[str, list[Any]]:
        return {name: [row.get(name) for row in self] for name in dict.fromkeys(name for row in self for name in row)}

    def to_list(self) -> list[Event]:
        """Returns a plain list."""
        return list(self)

    def to_pandas(self) -> Any:
        """Returns a `pandas.DataFrame`."""
        return library("pandas").DataFrame(self._columns())

    def to_polars(self) -> Any:
        """Returns a `polars.DataFrame`."""
        return library("polars").DataFrame(self._columns(), strict=False)

    def to_arrow(self) -> Any:
        """Returns a `pyarrow.Table`."""
        return library("pyarrow").table(self._columns())

    def _repr_html_(self) -> str:
        return html_table("Records", self, len(self))


@dataclasses.dataclass(frozen=True, repr=False)
class Explanation:
    """An execution plan, or the description of a diagnostic code."""
    text: str

    def __repr__(self) -> str:
        return self.text


class _Report:
    def __init__(self, workspace: Workspace, arguments: list[str], options: Mapping[str, object], as_json: str) -> None:
        self._workspace, self._arguments, self._options = workspace, arguments, options
        output, self.messages = execute([*arguments, as_json], options)
        self.details: dict[str, Any] = json.loads(output)
        self.warnings: list[str] = workspace.warnings + re.findall(r"^warning\S*: (.*)", self.messages, re.MULTILINE)
        for text in self.warnings:
            warn(text)

    @functools.cached_property
    def text(self) -> str:
        """The report as the command prints it. The first access runs the command again."""
        return execute(self._arguments, self._options)[0]

    def __str__(self) -> str:
        return self.text

    def _repr_html_(self) -> str:
        return f"<pre>{html.escape(self.text)}</pre>"


class WhyNot(_Report):
    """Why a rule did not match. `details` is the object of `varpulis whynot --json`."""

    @property
    def partial_matches(self) -> Records:
        """How far each advanced and what ended it, closest first."""
        return Records(self.details["runs"])

    @property
    def changes(self) -> Records:
        """Changes to the rule that would produce a match."""
        return Records(self.details["changes"])

    @property
    def dropped(self) -> Records:
        """The operators that dropped events, and why."""
        return Records(self.details["stops"])


class Comparison(_Report):
    """The differences between two programs. `details` is the object of `varpulis compare --format json`."""

    def _alerts(self, kind: str) -> Records:
        rows = Records()
        for alert in self.details[kind]:
            row = {name: value for name, value in alert.items() if name not in ("fields", "timeline", "before")}
            row |= {"timestamp": dt.datetime.fromisoformat(alert["timestamp"]), "cause": (alert.get("cause") or {}).get("text")}
            rows.append(row | {f"fields.{name}" if name in row else name: value for name, value in alert.get("fields", {}).items()})
        return rows

    @property
    def gained(self) -> Records:
        """The alerts that only the new program raises, with their fields and their `cause`."""
        return self._alerts("gained")

    @property
    def lost(self) -> Records:
        """The alerts that only the old program raises."""
        return self._alerts("lost")

    @property
    def changed(self) -> Records:
        """The alerts whose `values` differ."""
        return self._alerts("changed")


def _scores(combination: Event) -> Event:
    sets = {"training": combination["earlier"], "test": combination["later"]}
    return {**combination["values"], **{f"{part}_{name}": score for part in sets for name, score in sets[part].items()}}


class Backtest(_Report):
    """Scores against known incidents. `details` is the object of `varpulis backtest --format json`."""

    @property
    def combinations(self) -> Records:
        """The values and their scores, such as `training_f1` and `test_recall`, best first."""
        return Records(map(_scores, self.details["combinations"]))

    @property
    def best(self) -> Event | None:
        """The combination that was chosen on the training set, if any."""
        return _scores(self.details["chosen"]) if self.details.get("chosen") else None

    @property
    def baseline(self) -> Event:
        """The scores of the unmodified program."""
        return _scores(self.details["as_written"])


def explain(source: Source) -> Explanation:
    """Returns the execution plan of a program, or explains a diagnostic code such as "E030"."""
    workspace = Workspace()
    subject = source if isinstance(source, str) and re.fullmatch(r"[A-Z]\d+", source) else workspace.program(source)
    return Explanation(execute(["explain", subject], {})[0])


def whynot(source: Source, data: Data, rule: str, *, event_type: str | None = None, time: str | None = None,
           **options: object) -> WhyNot:
    """Explains why the stream `rule` did not match. The options, such as `where` and `around`, are the command's."""
    workspace = Workspace()
    settings = {"event_type": event_type, "time_field": time, **options}
    arguments = ["whynot", workspace.program(source), f"--rule={rule}", f"--events={workspace.events(data, settings)}"]
    return WhyNot(workspace, arguments, settings, "--json")


def compare(old: Source, new: Source, data: Data, *, event_type: str | None = None, time: str | None = None,
            format: str | None = None, **options: object) -> Comparison:
    """Compares the alerts of two programs on the same events. `format` is that of the input."""
    workspace = Workspace()
    settings = {"event_type": event_type, "time_field": time, "input_format": format, "fail_on": "never", **options}
    arguments = ["compare", workspace.program(old, "old"), workspace.program(new, "new"), workspace.events(data, settings)]
    return Comparison(workspace, arguments, settings, "--format=json")


def backtest(source: Source, data: Data, incidents: Events, *, vary: Mapping[str, Iterable[object]] | None = None,
             rule: str | Iterable[str] = (), event_type: str | None = None, time: str | None = None,
             format: str | None = None, **options: object) -> Backtest:
    """Scores a program against incidents, which have the columns `start` and `end`.

    `vary` maps constants of the program to the values to try: `{"limit": range(80, 100, 5), "hold": ["1m", "5m"]}`.
    `rule` selects the streams whose outputs count as alerts. `format` is that of the input.
    """
    workspace = Workspace()
    settings = {"event_type": event_type, "time_field": time, "input_format": format, **options}
    arguments = ["backtest", workspace.program(source), workspace.events(data, settings),
                 f"--incidents={workspace.incidents(incidents)}",
                 *(f"--rule={name}" for name in ([rule] if isinstance(rule, str) else rule)),
                 *(f"--vary={name}={option_text(values)}" for name, values in (vary or {}).items())]
    return Backtest(workspace, arguments, settings, "--format=json")
