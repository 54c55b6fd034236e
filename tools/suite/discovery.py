"""Finds the tests: those registered with CTest, the scenarios, the tests of the scripts and those of the console, and the trials."""
from __future__ import annotations

import dataclasses
import enum
import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from . import fuzzers
from .jobs import Job
from .plan import Selection

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCENARIOS = ("tests/scenarios", "tests/diagnostics", "examples")


class Kind(enum.Enum):
    """In the order in which they start: those that mostly wait come first."""
    CONSOLE = "console"
    PYTHON = "integration"
    SCRIPTS = "scripts"
    SCENARIOS = "scenarios"
    GTEST = "unit"
    PROGRAM = "programs"
    FUZZER = "fuzzers"
    TRIALS = "trials"  # each needs the whole machine; ./dev services prepares and runs them


@dataclasses.dataclass(frozen=True)
class Test:
    name: str
    kind: Kind
    command: list[str]  # empty: its executable is not built
    directory: pathlib.Path = ROOT
    environment: dict[str, str] = dataclasses.field(default_factory=dict)

    def job(self, selection: Selection, reports: pathlib.Path, limit: float, fuzz_seconds: int = 0) -> Job:
        report = reports / f"{self.name}.xml"
        command, environment = list(self.command or [self.name]), dict(self.environment)
        match self.kind:
            case Kind.PYTHON | Kind.SCRIPTS | Kind.TRIALS:
                environment |= {"VARPULIS_TEST_REPORT": str(report), "VARPULIS_TEST_ONLY": " ".join(selection.only),
                                "VARPULIS_TEST_EXCEPT": " ".join(selection.omitted)}
            case Kind.GTEST:
                command += [f"--gtest_output=xml:{os.path.relpath(report, self.directory)}", f"--gtest_filter={':'.join(selection.only)}-{':'.join(selection.omitted)}"]
            case _ if selection != Selection():
                raise SystemExit(f"error: tests/plan.toml names cases of {self.name}, which runs only as a whole. Hint: name the test alone")
            case Kind.FUZZER:
                return Job(self.name, command + fuzzers.arguments(ROOT, self.name, fuzz_seconds), ROOT, None, limit + fuzz_seconds, environment)
            case Kind.SCENARIOS:
                command += ["--junit", str(report)]
            case Kind.CONSOLE:
                command += ["--reporter=list,junit", f"--output={reports / self.name}"]
                environment["PLAYWRIGHT_JUNIT_OUTPUT_FILE"] = str(report)
        return Job(self.name, command, self.directory, None if self.kind == Kind.PROGRAM else report, limit, environment)


def program_in(build: pathlib.Path) -> pathlib.Path:
    return build / "apps" / "varpulis" / "varpulis"


def registered(build: pathlib.Path) -> Iterator[Test]:
    listing = subprocess.run(["ctest", "--test-dir", build, "--show-only=json-v1"], capture_output=True, text=True, check=True).stdout
    for entry in json.loads(listing[listing.index("{"):])["tests"]:
        properties = {each["name"]: each["value"] for each in entry.get("properties", [])}
        command = entry.get("command", [])
        labels = properties.get("LABELS", [])
        kind = Kind.GTEST if "gtest" in labels else Kind.FUZZER if "fuzzer" in labels else Kind.PROGRAM
        if len(command) > 1 and command[1].endswith(".py"):
            kind, command = Kind.PYTHON, [sys.executable, *command[1:]]
        yield Test(entry["name"].removeprefix("varpulis_"), kind, command, pathlib.Path(properties.get("WORKING_DIRECTORY", ROOT)),
                   dict(each.split("=", 1) for each in properties.get("ENVIRONMENT", [])))


def scenario_paths(topic: str | None) -> list[str]:
    """Of a topic: a directory or a file by that name."""
    if not topic:
        return list(SCENARIOS)
    candidates = (path for root in SCENARIOS for path in (root if root.endswith(topic) else f"{root}/{topic}", f"{root}/{topic}.scn"))
    return [path for path in candidates if os.path.exists(ROOT / path)]  # Path.exists raises for a long regular expression


def scenarios(build: pathlib.Path, paths: list[str]) -> Iterator[Test]:
    for configuration in sorted((ROOT / "tests" / "configs").glob("*.json")):
        yield Test(f"scenarios_{configuration.stem}", Kind.SCENARIOS, [str(program_in(build)), "test", "--exact", *paths, "--config", str(configuration.relative_to(ROOT))])


def scripts(build: pathlib.Path) -> Iterator[Test]:
    for file in sorted((ROOT / "tools" / "tests").glob("test_*.py")):
        yield Test(f"tools_{file.stem.removeprefix('test_')}", Kind.SCRIPTS, [sys.executable, "-m", "tests.integration.cases", f"tools.tests.{file.stem}"],
                   environment={"VARPULIS": str(program_in(build))})


def python_package(build: pathlib.Path) -> Iterator[Test]:
    """They need python_package of tools/dev/shared/wheel.sh."""
    path = os.pathsep.join(str(ROOT / "build" / "wheel" / directory) for directory in ("site", "frames"))
    for file in sorted((ROOT / "python" / "tests").glob("*_test.py")):
        yield Test(f"python_{file.stem.removesuffix('_test')}", Kind.SCRIPTS,
                   [sys.executable, str(ROOT / "tests/integration/run.py"), str(file), str(program_in(build))], environment={"PYTHONPATH": path})


def console(build: pathlib.Path) -> Iterator[Test]:
    for file in sorted((ROOT / "console" / "tests").glob("*.spec.ts")):
        yield Test(f"console_{file.name.removesuffix('.spec.ts')}", Kind.CONSOLE, ["node", "node_modules/@playwright/test/cli.js", "test", f"tests/{file.name}"],
                   ROOT / "console", {"VARPULIS": str(program_in(build))})


def trials(build: pathlib.Path) -> Iterator[Test]:
    for file in sorted((ROOT / "tests" / "integration").rglob("*_trial.py")):
        yield Test(file.stem, Kind.TRIALS, [sys.executable, str(ROOT / "tests/integration/run.py"), str(file), str(program_in(build)), "-v"])


def all_tests(build: pathlib.Path) -> list[Test]:
    return [*registered(build), *scenarios(build, list(SCENARIOS)), *scripts(build), *python_package(build), *console(build), *trials(build)]


if __name__ == "__main__":  # for ./dev scn --rewrite
    sys.stdout.writelines(f"{path}\n" for path in scenario_paths(next(iter(sys.argv[1:]), None)))
