"""Selects the long tests whose inputs have changed, for the gate."""
from __future__ import annotations

import pathlib
from collections.abc import Collection, Iterator, Mapping, Sequence

from tools import layers
from tools.stages import records

STAGE = "oracles"
SETTINGS = ("CMakeLists.txt", "CMakePresets.json", "cmake/")


def watched_by(root: pathlib.Path, inputs: Sequence[str]) -> Iterator[str]:
    """Prefixes of paths. An input is a directory, or a library with all that it depends on."""
    declared = layers.read_declarations(root)
    yield from SETTINGS
    for name in inputs:
        if name in declared:
            yield from (f"src/{library}/" for library in layers.reach(name, declared))
        elif (root / name).is_dir():
            yield f"{name}/"
        else:
            raise SystemExit(f"error: unknown input '{name}' in tests/plan.toml. Hint: name a library or a directory")


def unaffected(root: pathlib.Path, tests: Mapping[str, Sequence[str]], changed: Collection[str] | None) -> list[str]:
    """None of them if the changes are unknown."""
    def is_affected(inputs: Sequence[str]) -> bool:
        prefixes = tuple(watched_by(root, inputs))
        return changed is None or any(file.startswith(prefixes) for file in changed)

    return [name for name, inputs in tests.items() if not is_affected(inputs)]


def unchanged(root: pathlib.Path, tests: Mapping[str, Sequence[str]]) -> list[str]:
    """The tests that have passed with their present inputs."""
    return unaffected(root, tests, records.age_of(root, STAGE).files) if tests else []
