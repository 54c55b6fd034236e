"""Dependency direction: every #include "folder/..." must follow the DEPS that the folders declare in CMake.

Checked: an include only of what the folder's DEPS reach; DEPS only from lower layers; no cycle; folders nobody may
include; every folder under src/ is known here, so that a new one gets its place on purpose, and stands in the table of
ARCHITECTURE.md. Under apps/, a directory includes only directories from earlier rows of APP_LAYERS.
"""
import re
from collections.abc import Iterator
from pathlib import Path

# Folders by layer, lowest first. A library may depend on lower layers only.
LAYERS = [
    ["base"],
    ["os"],
    ["client", "journal"],
    ["data", "vpl", "net"],
    ["codec", "state", "sums", "regex", "pattern", "rowpattern", "mqtt", "identity", "workloads"],
    ["table", "trend", "forecast", "api_client", "sigma", "sql"],
    ["catalog"],
    ["expr", "functions", "formats", "input", "connect"],
    ["sema", "ops"],
    ["plan"],
    ["runtime"],
    ["engine"],
    ["live"],
    ["letters", "scenario", "report", "whynot", "telemetry", "lsp", "detect", "replay", "tenancy"],
    ["hosting", "coverage", "backtest", "interactive", "compare"],
    ["transfer"],
    ["cluster", "mutate", "chaos", "mcp"],
    ["alerts", "verify"],
    ["node"],
    ["server", "sim"],
]
LAYER_OF = {folder: level for level, folders in enumerate(LAYERS) for folder in folders}

# Directories of apps/, lowest first. Those of one row may not include each other, so there can be no cycle.
APP_LAYERS = [
    ["library"],
    ["options"],
    ["c_api", "varpulis/cli", "varpulis/text"],
    ["varpulis/input"],
    ["varpulis/run", "varpulis/remote", "varpulis/server", "varpulis/manual", "varpulis/demo", "varpulis/interactive"],
    ["varpulis/detect", "varpulis/replay", "varpulis/verify", "varpulis/state", "varpulis/backup",
     "varpulis/connectors", "varpulis/mcp"],
    ["varpulis/check", "varpulis/cluster"],
    ["varpulis", "fleet"],  # the files beside each main.cpp
]
APP_LAYER_OF = {directory: level for level, directories in enumerate(APP_LAYERS) for directory in directories}

# Only programs under apps/ may include these, to fill the Catalog: everybody else reaches them through it.
LEAVES = {"ops", "functions", "connect"}

INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"')
LIBRARY = re.compile(r"\bvarpulis_library\s*\(\s*(\w+)([^)]*)\)")
# A row of the table in ARCHITECTURE.md: | 3 | `codec` | ...
ROW = re.compile(r"^\| *(\d+) *\| *`(\w+)` *\|", re.MULTILINE)
KEYWORDS = {"DEPS", "LINKS", "TEST_DEPS", "APART", "WITHOUT", "TOGETHER", "EVENT_PATH"}

Declarations = dict[str, tuple[list[str], list[str], Path]]


def words_after(keyword, text):
    """The words between a keyword of varpulis_library and the next one."""
    words, active = [], False
    for word in re.sub(r"#[^\n]*", "", text).split():
        if word in KEYWORDS:
            active = word == keyword
        elif active:
            words.append(word)
    return words


def read_declarations(root: Path) -> Declarations:
    """{folder: (direct DEPS, TEST_DEPS, file)} of every CMakeLists.txt under src/."""
    declared = {}
    for file in sorted((root / "src").glob("*/CMakeLists.txt")):
        for name, rest in LIBRARY.findall(file.read_text()):
            declared[name] = (words_after("DEPS", rest), words_after("TEST_DEPS", rest), file.relative_to(root))
    return declared


def reach(folder: str, declared: Declarations, seen: set[str] | None = None) -> set[str]:
    """All folders that the DEPS of a folder reach, itself included."""
    seen = set() if seen is None else seen
    if folder not in seen:
        seen.add(folder)
        for dep in declared.get(folder, ([], [], None))[0]:
            reach(dep, declared, seen)
    return seen


def check_declarations(declared):
    for folder, (deps, test_deps, file) in declared.items():
        if folder not in LAYER_OF:
            yield f"{file}:1: folder {folder} has no layer: give it one in tools/layers.py"
            continue
        for dep in deps:
            if dep not in LAYER_OF:
                yield f"{file}:1: {folder} depends on {dep}, which has no layer in tools/layers.py"
            elif LAYER_OF[dep] > LAYER_OF[folder]:
                yield f"{file}:1: {folder} (layer {LAYER_OF[folder]}) depends upward on {dep} (layer {LAYER_OF[dep]})"
            if dep in LEAVES:
                yield f"{file}:1: {folder} depends on {dep}, which only apps/ may use: go through the Catalog"
        for dep in deps:
            if folder in reach(dep, declared):
                yield f"{file}:1: {folder} and {dep} depend on each other: break the cycle"


def check_includes(root, declared):
    for file in sorted([*(root / "src").rglob("*.h"), *(root / "src").rglob("*.cpp")]):
        path = file.relative_to(root)
        folder = path.parts[1]
        _, test_deps, _ = declared.get(folder, ([], [], None))
        allowed = reach(folder, declared)
        if file.name.endswith(("_test.cpp", "_bench.cpp")) or "testing" in path.parts:
            for dep in test_deps:
                allowed = allowed | reach(dep, declared)
        for number, line in enumerate(file.read_text().splitlines(), 1):
            found = INCLUDE.match(line)
            if not found:
                continue
            target, _, rest = found.group(1).partition("/")
            if not rest:
                yield f'{path}:{number}: write the full path from src/: "{folder}/{target}"'
            elif app_directory(found.group(1)):
                yield f"{path}:{number}: src/ may not include apps/: pass a setting or a callback instead"
            elif target in LEAVES and target != folder and target not in allowed:
                yield f"{path}:{number}: only apps/ may include {target}/: go through the Catalog"
            elif target not in allowed:
                yield f"{path}:{number}: {folder} includes {target}/, which its DEPS do not reach"


def app_directory(path: str) -> str | None:
    """The entry of APP_LAYERS for a file or an include; None outside apps/, which is itself on the include path."""
    if not path.startswith(("apps/", "library/", "varpulis/")) or re.fullmatch(r"varpulis/[^/]+", path):
        return None  # varpulis/NAME.h is a public header in include/
    directories = path.removeprefix("apps/").split("/")[:-1]
    return "/".join(directories[:2])


def check_apps(root: Path) -> Iterator[str]:
    for file in sorted([*(root / "apps").rglob("*.h"), *(root / "apps").rglob("*.cpp")]):
        path = file.relative_to(root).as_posix()
        own = app_directory(path)
        if own not in APP_LAYER_OF:
            yield f"{path}:1: apps/{own} has no layer: add it to APP_LAYERS in tools/layers.py"
            continue
        for number, line in enumerate(file.read_text().splitlines(), 1):
            if not (found := INCLUDE.match(line)):
                continue
            target = app_directory(found.group(1))
            if ".." in found.group(1).split("/"):
                yield f"{path}:{number}: write the full path, without .."
            elif target != own and target in APP_LAYER_OF and APP_LAYER_OF[target] >= APP_LAYER_OF[own]:
                yield f"{path}:{number}: apps/{own} includes apps/{target}, which is not below it in APP_LAYERS"


def check_table(root):
    """The table of folders in ARCHITECTURE.md says the same as LAYERS."""
    page = root / "ARCHITECTURE.md"
    if not page.exists():
        return
    table = {folder: int(layer) for layer, folder in ROW.findall(page.read_text())}
    for folder in sorted(path.name for path in (root / "src").iterdir() if path.is_dir()):
        if table.get(folder) != LAYER_OF.get(folder):
            yield (f"ARCHITECTURE.md:1: the table says layer {table.get(folder)} of {folder}, "
                   f"tools/layers.py {LAYER_OF.get(folder)}")
    for folder in table.keys() - {path.name for path in (root / "src").iterdir()}:
        yield f"ARCHITECTURE.md:1: the table has {folder}, and src/ has no such folder"


def check(root):
    declared = read_declarations(root)
    yield from check_declarations(declared)
    yield from check_includes(root, declared)
    yield from check_apps(root)
    yield from check_table(root)
