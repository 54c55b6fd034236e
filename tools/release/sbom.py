"""Writes the bill of materials of a release build, as CycloneDX, and fails if the build has used something that is not in it."""
import argparse
import datetime
import fnmatch
import json
import pathlib
import re
import sys
import uuid

import compiler
import components
import used_files
from components import Component, Json
from dpkg import Package, System

ROOT = pathlib.Path(__file__).resolve().parents[2]
# What comes with the compiler. Programs need not carry these notices, so they are not in cmake/contained.txt.
OF_THE_COMPILER = {
    "libstdc++-*-dev*": compiler.LICENSE,
    "libgcc-*-dev*": compiler.LICENSE,
    "libc6-dev*": "LGPL-2.1-or-later",
    "linux-libc-dev*": "GPL-2.0-only WITH Linux-syscall-note",
}


def declared() -> dict[str, str]:
    lines = (ROOT / "cmake" / "contained.txt").read_text(encoding="utf-8")
    return dict(re.findall(r"^([a-z]\S*) +(.*)", lines, re.MULTILINE)) | OF_THE_COMPILER


class Bill:
    def __init__(self, build: pathlib.Path, sysroot: pathlib.Path | None) -> None:
        self.build = build.resolve()
        self.systems = [System(root) for root in (sysroot, pathlib.Path("/")) if root]
        self.declared = declared()
        self.compiler = compiler.Compiler("g++")
        self.components: dict[str, Component] = {}
        self.needs: dict[str, set[str]] = {}  # by purl, or by the name of a file of ours
        self.missing: dict[str, str] = {}  # a complaint for each third party
        self.loaded: set[pathlib.Path] = set()

    def add(self, user: str, component: Component) -> None:
        self.needs.setdefault(user, set()).add(component.purl)
        self.components.setdefault(component.purl, component)

    def owner(self, user: str, file: pathlib.Path) -> Package | None:
        """None for a file of ours, of an unpackaged compiler, which is added, or of unknown origin, which is noted."""
        package = next(filter(None, (system.owner(file) for system in self.systems)), None)
        is_ours = file.is_relative_to(self.build) or (file.is_relative_to(ROOT) and not file.is_relative_to(ROOT / "build"))
        if package is None and self.compiler.owns(file):
            self.add(user, self.compiler.component)
        elif package is None and not is_ours:
            self.missing.setdefault(str(file.parent), f"{file} belongs to no package, so that its version and licence are not known: build without it")
        return package

    def add_contained(self, user: str, files: set[pathlib.Path], but_of: set[str]) -> None:
        """Files of the source packages `but_of` need not be declared."""
        for package, file in {self.owner(user, file): file for file in sorted(files)}.items():
            if package is None:
                continue
            licence = next((text for pattern, text in self.declared.items() if fnmatch.fnmatchcase(package.name, pattern)), None)
            if licence is not None:
                self.add(user, components.of_package(package, "linked", licence))
            elif package.source not in but_of:
                self.missing.setdefault(package.name, f"the build has used {file}: add {package.name} with its licence to cmake/contained.txt")

    def add_loaded(self, user: str, file: pathlib.Path) -> None:
        """What a file needs when it runs, and what that needs."""
        for library in used_files.needed(file, self.systems[0].root):
            package = self.owner(user, library)
            if package is None:
                continue
            component = components.of_package(package, "loaded")
            if component.purl != user:
                self.add(user, component)
            if library not in self.loaded:
                self.loaded.add(library)
                self.add_loaded(component.purl, library)

    def add_build(self) -> None:
        for result in used_files.results(self.build):
            self.add_contained(result.name, used_files.linked(self.build, result), but_of=set())
            self.add_loaded(result.name, result)
        # The headers of a library that is loaded only tell how to call it.
        loaded = {each.source for each in self.components.values() if each.use == "loaded"}
        self.add_contained("varpulis", used_files.included(self.build), but_of=loaded)

    def add_engine(self, engine: pathlib.Path) -> None:
        own, *others = components.of_engine(engine)
        self.add("varpulis-cluster", own)
        for other in others:
            self.add(own.purl, other)
        for module in components.noted_in(engine):
            if module not in self.components:
                self.missing[module] = f"{engine} contains {module}, and its notices do not: remove it, and ./dev package builds both"

    def json(self, commit: str | None, time: int | None) -> Json:
        cache = (self.build / "CMakeCache.txt").read_text(encoding="utf-8")
        (version,) = re.findall(r"^CMAKE_PROJECT_VERSION:\w+=(.*)", cache, re.MULTILINE)
        ours = {"version": version, "licenses": [{"expression": "MIT OR Apache-2.0"}]}
        parts = sorted(self.needs.keys() - self.components.keys() - {"varpulis"})
        needs = self.needs | {"varpulis": self.needs["varpulis"] | set(parts)}
        metadata: Json = {"component": {"type": "application", "bom-ref": "varpulis", "name": "varpulis"} | ours}
        if commit:
            metadata["properties"] = [{"name": "varpulis:commit", "value": commit}]
        if time:
            metadata["timestamp"] = datetime.datetime.fromtimestamp(time, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        content = {"metadata": metadata,
                   "components": [{"type": "library" if part.endswith((".so", ".dll")) else "application", "bom-ref": part, "name": part} | ours for part in parts]
                   + [self.components[purl].json() for purl in sorted(self.components)],
                   "dependencies": [{"ref": user, "dependsOn": sorted(needs[user])} for user in sorted(needs)]}
        # The same content has the same number.
        return {"bomFormat": "CycloneDX", "specVersion": "1.5", "serialNumber": uuid.uuid5(uuid.NAMESPACE_URL, json.dumps(content)).urn, "version": 1} | content

    def write(self, file: pathlib.Path, commit: str | None, time: int | None) -> None:
        if self.missing:
            sys.exit("\n".join(f"error: {complaint}" for complaint in self.missing.values()))
        file.write_text(json.dumps(self.json(commit, time), indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
        uses = [each.use for each in self.components.values()]
        counts = ", ".join(f"{uses.count(use)} {use}" for use in ("linked", "loaded", "shipped"))
        print(f"{file}: {counts}; linker and compiler have used nothing else")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("file", type=pathlib.Path)
    parser.add_argument("--console", type=pathlib.Path, required=True, help="where the console is, if it was built")
    parser.add_argument("--engines", type=pathlib.Path, required=True, help="where nats-server and etcd are, if they were built")
    parser.add_argument("--sysroot", type=pathlib.Path, help="the libraries of a build for another processor")
    parser.add_argument("--commit")
    parser.add_argument("--time", type=int, help="of the commit, in seconds since 1970")
    arguments = parser.parse_args()

    bill = Bill(arguments.build, arguments.sysroot)
    bill.add_build()
    if (arguments.console / "licenses.txt").exists():
        for component in components.of_console(arguments.console):
            bill.add("varpulis", component)
    else:
        print("the console is not built, and not in the bill of materials")
    for name in ("etcd", "nats-server"):
        if (arguments.engines / name).exists():
            bill.add_engine(arguments.engines / name)
        else:
            print(f"{name} is not built, and not in the bill of materials")
    bill.write(arguments.file, arguments.commit, arguments.time)


if __name__ == "__main__":
    main()
