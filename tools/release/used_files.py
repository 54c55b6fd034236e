"""The files that went into a build, by the records of linker and compiler, and those that its results load."""
import os
import pathlib
import re
import subprocess

# As mold, lld and GNU ld name an input: `/usr/lib/libz.a(crc32.o)`, `/usr/lib/crt1.o`.
LINKED = re.compile(r"(?<!\S)([^\s()]+\.a(?=\()|/[^\s()]+\.o\b)")


def real(build: pathlib.Path, paths: set[str]) -> set[pathlib.Path]:
    return {(build / path).resolve() for path in paths}


def results(build: pathlib.Path) -> list[pathlib.Path]:
    """The program, and then its loadable parts."""
    folder = build / "apps" / "varpulis"
    return [folder / "varpulis", *sorted(folder.glob("varpulis_*.so"))]


def linked(build: pathlib.Path, result: pathlib.Path) -> set[pathlib.Path]:
    """The archives and objects of which the linker has taken something."""
    file = build / "maps" / f"{result.name}.map"
    if not file.exists():
        raise SystemExit(f"error: {file} is missing, in which the linker tells what {result.name} is made of: ./dev build --release")
    with file.open(encoding="utf-8", errors="replace") as lines:
        found = {path for line in lines if "/" in line for path in LINKED.findall(line)}
    if not found:
        raise SystemExit(f"error: {file} names no input, so it is no map of mold, lld or GNU ld")
    return real(build, found)


def link_inputs(build: pathlib.Path, result: str) -> set[pathlib.Path]:
    """The archives and objects that the linker was given, for linkers that write no map."""
    inputs = subprocess.check_output(["ninja", "-C", build, "-t", "query", result], text=True).partition("\n  outputs:")[0]
    return real(build, set(re.findall(r"^    (?:\| )?([^|\n]+\.(?:a|o|obj|lib))$", inputs, re.MULTILINE)))


def included(build: pathlib.Path) -> set[pathlib.Path]:
    """The headers that the compiler has read for the targets varpulis and varpulis_*. No linker sees a library that has nothing else."""
    found, counts = set(), False
    for line in subprocess.check_output(["ninja", "-C", build, "-t", "deps"], text=True).splitlines():
        if not line.startswith(" "):
            counts = "CMakeFiles/varpulis" in line and "_test" not in line
        elif counts:
            found.add(line.strip())
    return real(build, found)


def needed(file: pathlib.Path, root: pathlib.Path) -> list[pathlib.Path]:
    """The shared libraries that the linker has noted in a file, as the loader of the system at `root` finds them."""
    told = subprocess.check_output(["readelf", "--file-header", "--dynamic", "--wide", file], text=True, env=os.environ | {"LC_ALL": "C"})
    triplet = "aarch64-linux-gnu" if "AArch64" in told else "x86_64-linux-gnu"
    own = [each.replace("$ORIGIN", str(file.parent)) for paths in re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", told) for each in paths.split(":") if each]
    folders = [*map(pathlib.Path, own), *(root / each for each in (f"lib/{triplet}", f"usr/lib/{triplet}", "lib", "usr/lib"))]
    libraries = []
    for name in re.findall(r"\(NEEDED\).*\[(.*)\]", told):
        library = next((folder / name for folder in folders if (folder / name).exists()), None)
        if library is None:
            raise SystemExit(f"error: {file} needs {name}, which is not among the libraries of {root}: install its package")
        libraries.append(library.resolve())
    return libraries
