"""Writes varpulis.cdx.json and licenses.txt into a build for Windows or macOS, and fails if the build has used an unknown library."""
import argparse
import pathlib
import re
import subprocess

import binaries
import components
import cross_libraries
import used_files
from components import Component
from sbom import ROOT, Bill

# An empty expression stands for the licenses that Debian's notice names.
OF_MINGW = {"g??-mingw-w64-*": "GPL-3.0-or-later WITH GCC-exception-3.1", "mingw-w64-*": ""}
MINGW_RUNTIME = ("libgcc.a", "libstdc++.a", "libmingwex.a", "libwinpthread.a")
ZONES = pathlib.Path("/usr/share/zoneinfo/tzdata.zi")


class CrossBill(Bill):
    def __init__(self, build: pathlib.Path, target: str, cache: pathlib.Path) -> None:
        super().__init__(build, None)
        self.target = target
        self.cache = cache.resolve()
        self.declared |= OF_MINGW

    def add_runtime(self, user: str) -> None:
        if self.target == "windows":
            paths = {subprocess.check_output(["x86_64-w64-mingw32-g++-posix", f"-print-file-name={name}"], text=True).strip() for name in MINGW_RUNTIME}
            self.add_contained(user, used_files.real(self.build, paths), but_of=set())
        else:
            self.add(user, cross_libraries.of_zig(self.cache))

    def add_binary(self, file: pathlib.Path) -> None:
        user = file.name.removesuffix(".exe")
        for library in binaries.verify(file, self.target):
            name = library.rpartition("/")[2]
            self.add(user, Component(name, "", f"pkg:generic/{name}", "loaded", "Part of the operating system, and under its license."))
        inputs = used_files.link_inputs(self.build, f"apps/varpulis/{file.name}")
        archives = {each for each in inputs if each.is_relative_to(self.cache / self.target)}
        for archive in sorted(archives):
            self.add(user, cross_libraries.of_archive(self.cache, archive))
        self.add_contained(user, inputs - archives, but_of=set())
        self.add_runtime(user)

    def add_build(self) -> None:
        for file in binaries.product(self.build, self.target):
            self.add_binary(file)
        # The headers in the cache belong to the archives and to Zig. Header-only libraries are links into Debian's packages.
        self.add_contained("varpulis", {file for file in used_files.included(self.build) if not file.is_relative_to(self.cache)}, but_of=set())
        if self.target == "windows" and (package := self.owner("varpulis", ZONES)):
            self.add("varpulis", components.of_package(package, "shipped"))

    def notices(self) -> str:
        sections = {f"{each.name} {each.version}": each.notice for each in self.components.values() if each.use != "loaded"}
        # Debian's notices refer to license texts that other systems do not have.
        for path in set(re.findall(r"/usr/share/common-licenses/[\w.-]*\w", "\n".join(sections.values()))):
            if pathlib.Path(path).exists():
                sections[f"the text of {path}"] = pathlib.Path(path).read_text(encoding="utf-8")
        own = cross_libraries.joined(sorted(ROOT.glob("LICENSE*")))
        return own + "".join(f"\n======== Contained: {title}\n\n{text}\n" for title, text in sorted(sections.items()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("target", choices=binaries.TARGETS)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--cache", type=pathlib.Path, required=True, help="the directory of the third-party libraries")
    parser.add_argument("--console", type=pathlib.Path, required=True)
    parser.add_argument("--commit")
    parser.add_argument("--time", type=int, help="of the commit, in seconds since 1970")
    arguments = parser.parse_args()

    bill = CrossBill(arguments.build, arguments.target, arguments.cache)
    bill.add_build()
    for component in components.of_console(arguments.console):
        bill.add("varpulis", component)
    bill.write(arguments.build / "varpulis.cdx.json", arguments.commit, arguments.time)
    (arguments.build / "licenses.txt").write_text(bill.notices(), encoding="utf-8")


if __name__ == "__main__":
    main()
