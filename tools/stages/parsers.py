"""Selects the fuzzers whose code has changed, for the gate."""
from __future__ import annotations

import pathlib
from collections.abc import Collection, Iterator

from tools import layers

# The libraries up to this layer read outside bytes, or serve those that do.
LAST_INPUT_LAYER = layers.LAYER_OF["formats"]
SETTINGS = ("CMakePresets.json", "cmake/toolchain.cmake", "cmake/fuzzers.cmake", "tools/suite/fuzzers.py")


def sources(root: pathlib.Path) -> list[pathlib.Path]:
    return sorted(file.relative_to(root) for top in ("src", "apps", "tests") for file in (root / top).rglob("*_fuzzer.cpp"))


def watched_by(root: pathlib.Path, fuzzer: pathlib.Path) -> Iterator[str]:
    """Prefixes of the paths whose change selects the fuzzer."""
    name, library = fuzzer.stem.removesuffix("_fuzzer"), fuzzer.parts[1]
    yield from (f"{fuzzer.parent}/{name}", f"tests/fuzz/{name}/")
    if fuzzer.parts[0] == "src" and layers.LAYER_OF[library] <= LAST_INPUT_LAYER:
        declared = layers.read_declarations(root)
        linked = (library, *declared[library][1])
        yield from (*SETTINGS, *(f"src/{each}/" for start in linked for each in layers.reach(start, declared)))
        return
    # Above that layer a fuzzer links the whole engine, which most commits change. Only the parser's own files count.
    for found in map(layers.INCLUDE.match, (root / fuzzer).read_text().splitlines()):
        if found and found[1].startswith(f"{library}/"):
            yield f"{fuzzer.parts[0]}/{found[1].removesuffix('h')}"


def affected(root: pathlib.Path, changed: Collection[str] | None) -> list[str]:
    """All of them if the changes are unknown."""
    def is_affected(fuzzer: pathlib.Path) -> bool:
        prefixes = tuple(watched_by(root, fuzzer))
        return changed is None or any(file.startswith(prefixes) and not file.endswith(("_test.cpp", "_bench.cpp")) for file in changed)

    return [fuzzer.stem for fuzzer in sources(root) if is_affected(fuzzer)]
