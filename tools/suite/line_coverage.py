"""Line coverage of each C++ library, from the profiles of a test run. Writes an HTML report, and fails if a library is below the floor."""
from __future__ import annotations

import argparse
import collections
import json
import pathlib
import subprocess
import sys
from typing import Any

from . import discovery
from .discovery import ROOT, Kind

NOT_PRODUCT = r"^/usr/|/build/|/tests/|/testing/|_(test|fuzzer|bench)\.cpp$"


def library_of(file: pathlib.Path) -> str:
    """The public header belongs to the library that implements it. The headers that all plugins share count as `clients`."""
    return "apps/library" if file.parts[0] == "include" else "/".join(file.parent.parts[:2])


def libraries(files: list[dict[str, Any]], root: pathlib.Path) -> dict[str, tuple[int, int]]:
    """Executed and executable lines by library, such as src/codec. `files` are those of `llvm-cov export`."""
    executed, executable = collections.Counter[str](), collections.Counter[str]()
    for file in files:
        library = library_of((root / file["filename"]).relative_to(root))
        executed[library] += file["summary"]["lines"]["covered"]
        executable[library] += file["summary"]["lines"]["count"]
    return {library: (executed[library], count) for library, count in sorted(executable.items()) if count}


def table(lines: dict[str, tuple[int, int]], floor: float) -> tuple[list[str], bool]:
    """Its rows, and whether there are libraries and each reaches the floor."""
    low = {library for library, (executed, count) in lines.items() if 100 * executed < floor * count}
    rows = [f"{library:<22} {executed:>6} of {count:>6} lines {100 * executed / count:5.1f} %{f'  below {floor:g} %' if library in low else ''}"
            for library, (executed, count) in lines.items()]
    return rows, bool(lines) and not low


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build")
    parser.add_argument("--llvm", required=True, help="the version of llvm-cov")
    parser.add_argument("--floor", type=float, required=True, help="in percent")
    options = parser.parse_args()
    build = ROOT / options.build
    profile, report, program = build / "merged.profdata", build / "coverage", discovery.program_in(build)
    subprocess.run([f"llvm-profdata-{options.llvm}", "merge", "--sparse", "--output", profile, *(build / "profiles").glob("*.profraw")], check=True)
    # The tests' executables also contain the inline functions that only they instantiate, and the embedding interface.
    others = [*program.parent.glob("varpulis_*.so"), program.parent / "embedded_driver",
              *(test.command[0] for test in discovery.registered(build) if test.kind == Kind.GTEST)]
    inputs = [f"--instr-profile={profile}", f"--ignore-filename-regex={NOT_PRODUCT}", f"--compilation-dir={ROOT}", str(program),
              *(f"--object={each}" for each in others)]
    tool = f"llvm-cov-{options.llvm}"
    subprocess.run([tool, "show", "--format=html", "--show-instantiations=false", f"--output-dir={report}", *inputs], check=True)
    exported = json.loads(subprocess.run([tool, "export", "--summary-only", *inputs], stdout=subprocess.PIPE, check=True).stdout)
    rows, has_passed = table(libraries(exported["data"][0]["files"], ROOT), options.floor)
    print("\n".join([*rows, f"report: {report.relative_to(ROOT)}/index.html"]))
    return 0 if has_passed else 1


if __name__ == "__main__":
    sys.exit(main())
