"""The bill of materials of a small program that is really compiled and linked, and newer versions in a repository of files."""
import json
import pathlib
import platform
import subprocess
import sys
import tempfile
import unittest
from typing import Any

TOOLS = pathlib.Path(__file__).resolve().parents[1] / "release"
LIBRARIES = pathlib.Path(f"/usr/lib/{platform.machine()}-linux-gnu")
NINJA = """rule compile
  command = g++ -MD -MF $out.d -c $in -o $out
  depfile = $out.d
  deps = gcc
rule link
  command = g++ $in -o $out -Wl,-Map=maps/varpulis.map {options}
build CMakeFiles/varpulis.dir/main.o: compile main.cpp
build apps/varpulis/varpulis: link CMakeFiles/varpulis.dir/main.o
"""
ZLIB = '#include <zlib.h>\nint main() { return static_cast<int>(crc32(0, nullptr, 0)); }\n'


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text, encoding="utf-8")

    def tool(self, name: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([sys.executable, TOOLS / name, *arguments], cwd=self.folder, capture_output=True, text=True, check=False)


@unittest.skipUnless(pathlib.Path("/var/lib/dpkg/status").exists() and (LIBRARIES / "libgtest.a").exists(), "it takes the packages of ./dev setup")
class Bill(InFolder):
    def bill_of(self, source: str, options: str) -> subprocess.CompletedProcess[str]:
        self.write("build/main.cpp", source)
        self.write("build/build.ninja", NINJA.format(options=options))
        self.write("build/CMakeCache.txt", "CMAKE_PROJECT_VERSION:STATIC=1.2.3\n")
        (self.folder / "build/maps").mkdir(exist_ok=True)
        subprocess.run(["ninja", "-C", self.folder / "build"], capture_output=True, check=True)
        return self.tool("sbom.py", "build", "bill.json", "--console", "console", "--engines", "engines")

    def components(self, done: subprocess.CompletedProcess[str]) -> dict[str, Any]:
        self.assertEqual(done.returncode, 0, done.stderr)
        return {each["name"]: each for each in json.loads((self.folder / "bill.json").read_text(encoding="utf-8"))["components"]}

    def test_has_what_is_linked_what_is_loaded_and_what_that_loads(self) -> None:
        self.write("console/licenses.txt", "\n======== Contained in the console: @mdi/js 7.4.47 (Apache-2.0)\n\nthe notice\n")
        found = self.components(self.bill_of(ZLIB, "-l:libz.a -Wl,--no-as-needed -lre2 -static-libgcc"))
        uses = {name: each["properties"][0]["value"] for name, each in found.items()}
        self.assertEqual([uses[name] for name in ("zlib1g-dev", "libc6", "libgcc-s1", "@mdi/js")], ["linked", "loaded", "loaded", "shipped"])
        self.assertNotIn("libzstd-dev", found)
        self.assertEqual(found["zlib1g-dev"]["version"], subprocess.check_output(["dpkg-query", "-W", "-f", "${Version}", "zlib1g-dev"], text=True))
        self.assertEqual(found["zlib1g-dev"]["licenses"], [{"expression": "Zlib"}])
        self.assertIn("Mark Adler", found["zlib1g-dev"]["evidence"]["copyright"][0]["text"])
        self.assertEqual(found["@mdi/js"]["purl"], "pkg:npm/%40mdi/js@7.4.47")

    def test_names_the_compiler_whose_runtime_is_linked(self) -> None:
        found = self.components(self.bill_of("#include <string>\nint main() { return std::stoi(\"0\"); }\n", "-static-libstdc++ -static-libgcc"))
        version = subprocess.check_output(["g++", "-dumpfullversion"], text=True).strip()
        runtimes = [each["version"] for each in found.values() if "GCC-exception" in each["licenses"][0].get("expression", "")]
        self.assertTrue(runtimes and all(version in each for each in runtimes), runtimes)

    def test_an_archive_that_is_not_declared_is_an_error(self) -> None:
        source = "namespace testing { void InitGoogleTest(); }\nint main() { testing::InitGoogleTest(); }\n"
        for linker in ("bfd", "mold"):
            with self.subTest(linker):
                done = self.bill_of(source, f"-fuse-ld={linker} -l:libgtest.a")
                self.assertEqual(done.returncode, 1)
                self.assertIn("libgtest.a: add libgtest-dev with its licence to cmake/contained.txt", done.stderr)
                self.assertFalse((self.folder / "bill.json").exists())

    def test_so_are_headers_that_are_not_declared_and_files_of_no_package(self) -> None:
        self.write("copied/small.h", "")
        done = self.bill_of('#include <gtest/gtest_prod.h>\n#include "../copied/small.h"\nint main() {}\n', "")
        self.assertEqual(done.returncode, 1)
        self.assertIn("gtest_prod.h: add libgtest-dev", done.stderr)
        self.assertIn("copied/small.h belongs to no package", done.stderr)

    def test_so_is_a_module_of_an_engine_without_its_notice(self) -> None:
        self.write("engines/etcd", "path\tetcd\nmod\texample.com/etcd\tv1.0.0\th1:\ndep\texample.com/other\tv2.0.0\th1:\n")
        self.write("engines/etcd.copyright", "======== Contained: example.com/etcd@v1.0.0\n\nApache License\n Version 2.0\n")
        self.assertRegex(self.bill_of("int main() {}\n", "").stderr, r"^error: engines/etcd contains pkg:golang/example.com/other@v2.0.0, [^\n]*\n$")


@unittest.skipUnless(pathlib.Path("/usr/bin/apt-get").exists(), "it takes apt")
class Updates(InFolder):
    def updates(self, used: dict[str, str], suites: dict[str, dict[str, str] | None]) -> list[str]:
        """A suite without packages is not there."""
        for suite, packages in suites.items():
            if packages is not None:
                self.write(f"{suite}/Packages", "".join(f"Package: {name}\nVersion: {version}\nArchitecture: arm64\nFilename: {name}.deb\nSize: 1\n\n"
                                                        for name, version in packages.items()))
        self.write("sources.list", "".join(f"deb [trusted=yes] file:{self.folder} {suite}/\n" for suite in suites))
        components = [{"name": name, "version": version, "purl": f"pkg:deb/debian/{name}@1?arch=arm64", "properties": [{"value": "linked"}]}
                      for name, version in used.items()]
        self.write("bill.json", json.dumps({"components": components}))
        script = f'. "$0"; apt_apart "$PWD/apt" arm64; echo \'Dir::Etc::SourceList "{self.folder}/sources.list"; Dir::Etc::SourceParts "-";\' >>apt/apt.conf'
        subprocess.run(["bash", "-c", script, TOOLS.parent / "dev/shared/apt_apart.sh"], cwd=self.folder, capture_output=True, check=True)
        done = self.tool("updates.py", "bill.json", "--apt", "apt/apt.conf")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.splitlines()

    def test_tells_newer_versions_by_the_order_of_debian(self) -> None:
        told = self.updates({"fixed": "3.0.9-1", "same": "1.0-1", "ahead": "1:1.0-1", "point": "2.0-1", "foreign": "1"},
                            {"stable": {"fixed": "3.0.9-1", "same": "1.0-1", "point": "2.0-1+deb12u1"},
                             "stable-security": {"fixed": "3.0.10-1~deb12u1", "same": "1.0-1", "ahead": "9.0-1"}})
        self.assertEqual([line.partition(" (")[0] for line in told],
                         ["security update: fixed 3.0.9-1 -> 3.0.10-1~deb12u1", "point release: point 2.0-1 -> 2.0-1+deb12u1",
                          "the package sources know nothing of foreign", "of 4 packages, 1 have a newer security update, and 1 another newer version"])

    def test_a_source_that_is_not_there_is_told_and_no_failure(self) -> None:
        self.assertIn("updates may be missing", self.updates({"same": "1"}, {"stable": {"same": "1"}, "stable-security": None})[0])

    def test_refuses_another_file(self) -> None:
        self.write("bill.json", "[]")
        self.assertIn("bill.json is no bill of materials", self.tool("updates.py", "bill.json", "--architecture").stderr)
