"""The runtime library and the headers of a GCC that is not the distribution's."""
import pathlib
import re
import subprocess

from components import Component, purl

LICENSE = "GPL-3.0-or-later WITH GCC-exception-3.1"


class Compiler:
    def __init__(self, command: str) -> None:
        def ask(*options: str) -> str:
            return subprocess.check_output([command, *options], input="", stderr=subprocess.STDOUT, text=True).strip()

        archives = [pathlib.Path(ask(f"-print-file-name={name}")).resolve() for name in ("libgcc.a", "libstdc++.a")]
        headers = re.findall(r"^ (/\S*/c\+\+\S*)$", ask("-x", "c++", "-fsyntax-only", "-v", "-"), re.MULTILINE)
        # The directory of libstdc++.a may also hold other libraries.
        self.paths = [archives[0].parent, archives[1], *(pathlib.Path(each).resolve() for each in headers)]
        # The name has the version, and the library may have been copied to a directory of the system.
        self.shared_name = pathlib.Path(ask("-print-file-name=libstdc++.so.6")).resolve().name
        version = ask("-dumpfullversion")
        self.component = Component("gcc", version, purl("generic", "gcc", version), "linked", ask("--version"), LICENSE)

    def owns(self, file: pathlib.Path) -> bool:
        return file.name == self.shared_name or any(file.is_relative_to(path) for path in self.paths)
