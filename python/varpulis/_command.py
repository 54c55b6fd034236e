"""Runs the `varpulis` executable of the wheel, with temporary files for data in memory."""
import contextlib
import csv
import functools
import importlib.metadata
import os
import pathlib
import shutil
import subprocess
import tempfile
import urllib.parse
import weakref
from collections.abc import Mapping, Sequence
from typing import Any

from . import _frames, _native
from ._engine import Program, Source
from ._errors import Error, InputError
from ._inputs import Data, Events, by_type, checked_events, option_list
from ._usage import Usage, prepare
from ._values import Encoder


@functools.cache
def executable() -> pathlib.Path:
    """Never one from PATH, which may belong to another release."""
    name = "varpulis.exe" if os.name == "nt" else "varpulis"
    installed = [pathlib.Path(file.locate()) for file in importlib.metadata.files("varpulis") or () if file.name == name]
    of_pip_target = pathlib.Path(__file__).parents[1] / "bin" / name
    for path in (of_pip_target, *installed):
        if path.is_file():
            return path
    raise Error("the varpulis executable of this package is missing. Hint: reinstall the wheel")


def use_bundled_plugins() -> None:
    """Makes the library load the executable's plugins. A package that was copied without them still imports."""
    with contextlib.suppress(Error, importlib.metadata.PackageNotFoundError):
        scripts = executable().parent.absolute()
        _native.set_plugin_directory(os.fsencode(scripts if os.name == "nt" else scripts / "../libexec/varpulis"))


def execute(arguments: Sequence[str], options: Mapping[str, object]) -> tuple[str, str]:
    """Returns the standard output and the standard error."""
    done = subprocess.run([executable(), *arguments, *(f"--{option}" for option in option_list(options))], check=False,
                          stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace")
    if done.returncode != 0:
        raise InputError(done.stderr.strip() or f"varpulis {arguments[0]} ended with status {done.returncode}")
    return done.stdout, done.stderr


class Workspace:
    """A temporary directory, which is removed with the object. The methods return paths for the command line."""

    def __init__(self) -> None:
        self._directory = pathlib.Path(tempfile.mkdtemp(prefix="varpulis-"))
        weakref.finalize(self, shutil.rmtree, self._directory, ignore_errors=True)
        self._usages: list[Usage] = []
        self.warnings: list[str] = []

    def program(self, source: Source, name: str = "program") -> str:
        program = source if isinstance(source, Program) else Program(source)
        self._usages.append(program._usage)
        if program.path and program.path.is_file() and program.path.read_text(encoding="utf-8") == program.source:
            return os.path.abspath(program.path)
        path = self._directory / f"{name}.vpl"
        path.write_text(program.source, encoding="utf-8")
        return str(path)

    def events(self, data: Data, settings: dict[str, Any]) -> str:
        """Several inputs become a directory, which the command merges by time.

        Call it after `program`. A time index that all inputs share becomes `time_field` of the command's `settings`.
        """
        if isinstance(data, str | os.PathLike):
            return os.path.abspath(data)
        root = self._directory / "events"
        root.mkdir()
        event_type = settings["event_type"]
        sources = {name: prepare(events, self._usages, name, settings["time_field"], settings.get("time_zone"))
                   for name, events in by_type(data, event_type)}
        self.warnings += dict.fromkeys(text for source in sources.values() for text in source.warnings)
        times = [source.time for source in sources.values()]
        if times and all(time == times[0] for time in times):
            settings["time_field"] = times[0]
        if not isinstance(data, Mapping):
            return str(_write_events(sources[event_type].events, event_type or self._only_table(), root))
        for index, (name, source) in enumerate(sources.items()):
            if isinstance(source.events, str | os.PathLike | bytes):
                raise InputError(f"the input of {name} is a file, but here a dict accepts only frames and dicts. "
                                 "Hint: read the file into a frame")
            # A Hive partition adds the column to a table.
            directory = root / f"{index:06}" / f"event_type={urllib.parse.quote(str(name), safe='')}"
            directory.mkdir(parents=True)
            _write_events(source.events, name, directory)
        return str(root)

    def _only_table(self) -> str | None:
        return next((usage["only_table"] for usage in self._usages if usage["only_table"]), None)

    def incidents(self, incidents: Events) -> str:
        if isinstance(incidents, str | os.PathLike):
            return os.path.abspath(incidents)
        path = self._directory / "incidents.csv"
        if isinstance(incidents, bytes):
            path.write_bytes(incidents)
            return str(path)
        table = _frames.normalize(incidents)
        rows = list(checked_events(_frames.rows(table) if _frames.is_frame(table) else table, "Incident"))
        with path.open("w", encoding="utf-8", newline="") as file:
            writer = csv.DictWriter(file, list(dict.fromkeys(name for row in rows for name in row)))
            writer.writeheader()
            writer.writerows(rows)
        return str(path)


def _write_events(events: Any, event_type: str | None, directory: pathlib.Path) -> pathlib.Path:
    if isinstance(events, bytes):
        path = directory / "events"
        path.write_bytes(events)
    elif _frames.is_frame(events):
        path = directory / "events.arrow"
        _frames.write_arrow(events, path)
    else:
        path = directory / "events.jsonl"
        encoder = Encoder(typed=False)
        with path.open("wb") as file:
            file.writelines(encoder.encode({"event_type": event_type or event.get("type"), **event}) + b"\n"
                            for event in checked_events(events, event_type))
    return path
