"""Loads pairs.toml, whose first lines describe its keys."""
import dataclasses
import pathlib
import tomllib
from collections.abc import Collection
from typing import Any

from bench.realistic.harness import Failure

from .events import DATA_SETS

TABLE = pathlib.Path(__file__).with_name("pairs.toml")
MODES = ("file", "stdin", "connector", "server")
RELATIONS = ("same", "reordered", "unrelated")
SIDE_KEYS = ("base", "program", "replace", "append", "copies", "data", "mode", "options")
PAIR_KEYS = (*SIDE_KEYS, "output", "instructions_max", "reason")


@dataclasses.dataclass(frozen=True)
class Side:
    """A base or a variant."""
    program: str = ""
    data: str = "shop"
    mode: str = "file"
    options: tuple[str, ...] = ()

    @property
    def suffix(self) -> str:
        return ".sql" if self.program.startswith("CREATE") else ".vpl"


@dataclasses.dataclass(frozen=True)
class Pair:
    name: str
    class_name: str
    base: Side
    variant: Side
    output: str
    instructions_max: float | None
    reason: str


def one_of(choices: Collection[str], value: str, what: str, owner: str) -> str:
    if value not in choices:
        raise Failure(f"unknown {what} '{value}' in '{owner}'. Hint: use one of {', '.join(choices)}")
    return value


def edited(program: str, name: str, entry: dict[str, Any]) -> str:
    for old, new in entry.get("replace", {}).items():
        if old not in program:
            raise Failure(f"the text '{old}' does not occur in the program of '{name}'. Hint: replacements apply in order, to: {program}")
        program = program.replace(old, new)
    lines = program.splitlines() + entry.get("append", "").splitlines()
    return "\n".join(line.replace("$n", str(n)) for line in lines for n in range(entry.get("copies", 1) if "$n" in line else 1))


def side_of(name: str, entry: dict[str, Any], keys: Collection[str], bases: dict[str, Side]) -> Side:
    for key in entry:
        one_of(keys, key, "key", name)
    origin = bases[one_of(bases, entry["base"], "base", name)] if "base" in entry else Side()
    return Side(program=edited(entry.get("program", origin.program), name, entry),
                data=one_of(DATA_SETS, entry.get("data", origin.data), "data set", name),
                mode=one_of(MODES, entry.get("mode", origin.mode), "mode", name),
                options=(*origin.options, *entry.get("options", ())))


def pair_of(name: str, class_name: str, entry: dict[str, Any], bases: dict[str, Side]) -> Pair:
    base = bases[one_of(bases, entry.get("base", ""), "base", name)]
    variant = side_of(name, entry, PAIR_KEYS, bases)
    if variant == base:
        raise Failure(f"the variant '{name}' equals its base. Hint: change its program, data, mode or options")
    if "instructions_max" in entry and {base.mode, variant.mode} != {"file"}:
        raise Failure(f"'{name}' has instructions_max, but the modes {base.mode} and {variant.mode}. Hint: use the mode file, or remove the limit")
    output = one_of(RELATIONS, entry.get("output", "unrelated"), "output", name)
    return Pair(name, class_name, base, variant, output, entry.get("instructions_max"), entry.get("reason", ""))


def parse(text: str) -> list[Pair]:
    table = tomllib.loads(text)
    bases: dict[str, Side] = {}
    for name, entry in table["bases"].items():
        bases[name] = side_of(name, entry, SIDE_KEYS, bases)
    return [pair_of(name, class_name, entry, bases) for class_name, members in table["pairs"].items() for name, entry in members.items()]


def load() -> list[Pair]:
    return parse(TABLE.read_text(encoding="utf-8"))
