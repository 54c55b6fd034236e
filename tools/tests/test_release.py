"""The release tools, on synthetic binaries, so that no cross compiler is needed."""
import hashlib
import json
import os
import struct
import subprocess
import tarfile
import zipfile

from tools.tests.test_sbom import TOOLS, InFolder

ROOT = TOOLS.parents[1]
URL = "https://example.com/1.2.3"
ARCHIVES = [f"varpulis-1.2.3-{ending}" for ending in ("macos-arm64.tar.gz", "macos-x86_64.tar.gz", "windows-x86_64.zip")]


def mach_o(library="/usr/lib/libSystem.B.dylib", is_signed=True):
    header = struct.pack("<II8xI12x", 0xFEEDFACF, 0x0100000C, 1 + is_signed)
    code = (header + struct.pack("<III12x64s", 0xC, 88, 24, library.encode()) + struct.pack("<IIII", 0x1D, 16, 5000, 128)).ljust(5000, b".")
    index = struct.pack(">5I", 0xFADE0CC0, 128, 1, 0, 20)
    directory = struct.pack(">9I4B4x", 0xFADE0C02, 108, 0x20001, 2, 44, 0, 0, 2, 5000, 32, 2, 0, 12)
    return code + index + directory + hashlib.sha256(code[:4096]).digest() + hashlib.sha256(code[4096:]).digest()


def portable_executable(library):
    headers = struct.pack("<2s58xI4sHH12xH2x120xI116x12xIII", b"MZ", 64, b"PE", 0x8664, 1, 240, 4096, 4096, 104, 512)
    return headers.ljust(512, b"\0") + struct.pack("<12xI24x64s", 4096 + 40, library.encode())


class ReleaseTest(InFolder):
    def assert_passes(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_fails(self, done, message):
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, f"^error: .*{message}")


class Binaries(ReleaseTest):
    def verify(self, target, content):
        (self.folder / "binary").write_bytes(content)
        return self.tool("binaries.py", target, "binary")

    def test_system_libraries_are_accepted(self):
        self.assertIn("libSystem", self.verify("macos-arm64", mach_o()).stdout)
        self.assertIn("kernel32.dll", self.verify("windows", portable_executable("KERNEL32.dll")).stdout)

    def test_symbol_versions_after_the_linux_baseline_are_rejected(self):
        (self.folder / "library.c").write_text("void recent(void) {}")
        (self.folder / "user.c").write_text("void recent(void); void use(void) { recent(); }")
        for version, is_accepted in (("GLIBC_2.4", True), ("GLIBC_2.34", True), ("GLIBC_2.35", False), ("GLIBCXX_3.4.30", False)):
            (self.folder / "versions").write_text(version + " { recent; };")
            for arguments in ("library.c -Wl,--version-script=versions -o library.so", "user.c library.so -o user.so"):
                subprocess.run(["cc", "-shared", "-fPIC", "-nostdlib", *arguments.split()], cwd=self.folder, check=True)
            done = self.tool("binaries.py", "linux", "user.so")
            if is_accepted:
                self.assert_passes(done)
            else:
                self.assert_fails(done, f"needs recent@{version}")

    def test_defects_are_rejected(self):
        for target, content, message in (
            ("macos-arm64", mach_o("/usr/local/lib/libz.dylib"), "needs /usr/local/lib/libz.dylib"),
            ("macos-arm64", mach_o(is_signed=False), "has no signature"),
            ("macos-arm64", mach_o()[:4999] + b"!" + mach_o()[5000:], "does not match its signature"),
            ("macos-arm64", mach_o()[:200], "cannot read"),
            ("macos-x86_64", mach_o(), "not a binary for macos-x86_64"),
            ("windows", mach_o(), "not a binary for Windows"),
            ("windows", portable_executable("libwinpthread-1.dll"), "needs libwinpthread-1.dll"),
        ):
            with self.subTest(message):
                self.assert_fails(self.verify(target, content), message)


class CrossBill(ReleaseTest):
    def bill_of(self, archive):
        for name in ("sources/zlib/debian/copyright", "zig/ziglang-0.1.0.dist-info/METADATA", "zig/ziglang/LICENSE",
                     "zig/ziglang/lib/libcxx/LICENSE.TXT", "zig/ziglang/lib/libcxxabi/LICENSE.TXT"):
            self.write(f"cache/{name}", f"notice in {name}")
        self.write("cache/sources/versions", "zlib 1:1.2-3\nlz4 1.9-1\n")
        self.write("console/licenses.txt", "======== Contained: vue 3.0.0 (MIT)\n\nnotice of vue\n")
        self.write("build/CMakeCache.txt", "CMAKE_PROJECT_VERSION:STATIC=1.2.3\n")
        self.write("build/build.ninja", f"build apps/varpulis/varpulis: phony main.o\nbuild apps/varpulis/varpulis_a.so: phony a.o | {self.folder / archive}\n")
        for name in ("varpulis", "varpulis_a.so"):
            (self.folder / "build" / name).write_bytes(mach_o())
        return self.tool("cross_sbom.py", "macos-arm64", "build", "--cache", "cache", "--console", "console")

    def test_lists_only_what_is_used(self):
        self.assert_passes(self.bill_of("cache/macos-arm64/lib/libz.a"))
        bill = json.loads((self.folder / "build/varpulis.cdx.json").read_bytes())
        common = ["pkg:generic/libSystem.B.dylib", "pkg:pypi/ziglang@0.1.0"]
        self.assertEqual({each["ref"]: set(each["dependsOn"]) for each in bill["dependencies"]},
                         {"varpulis": {*common, "pkg:npm/vue@3.0.0", "varpulis_a.so"},
                          "varpulis_a.so": {*common, "pkg:deb/debian/zlib@1:1.2-3?arch=source&distro=debian-12"}})
        for text in ("Apache License", "notice of vue", "notice in sources/zlib", "libcxxabi"):
            self.assertIn(text, (self.folder / "build/licenses.txt").read_text())
        self.assertEqual(self.tool("updates.py", "build/varpulis.cdx.json", "--architecture").stdout, "amd64\n")

    def test_unknown_libraries_are_rejected(self):
        self.assert_fails(self.bill_of("cache/macos-arm64/lib/libnew.a"), "libnew.a, whose source is unknown")
        self.assert_fails(self.bill_of("elsewhere/libz.a"), "belongs to no package")


class Archives(ReleaseTest):
    def pack_twice(self, target, archive, files):
        self.write("build/varpulis.cdx.json", '{"metadata": {"component": {"version": "1.2.3"}}}')
        for output, mode, modified in (("first", 0o700, 1), ("second", 0o775, 2)):
            for name in (*files, "licenses.txt"):
                self.write(f"build/{name}", name)
                (self.folder / "build" / name).chmod(mode)
                os.utime(self.folder / "build" / name, (modified, modified))
            self.assert_passes(self.tool("archive.py", target, "build", output, "--time", "1700000000"))
        self.assertEqual((self.folder / "first" / archive).read_bytes(), (self.folder / "second" / archive).read_bytes())
        return self.folder / "first" / archive

    def test_windows(self):
        files = ["varpulis.exe", "varpulis_kafka.dll", "zoneinfo/Europe/Riga", "licenses.txt"]
        with zipfile.ZipFile(self.pack_twice("windows", ARCHIVES[2], files)) as archive:
            self.assertEqual([archive.read(f"varpulis-1.2.3-windows-x86_64/{name}").decode() for name in files], files)

    def test_macos(self):
        with tarfile.open(self.pack_twice("macos-arm64", ARCHIVES[0], ["varpulis", "varpulis_kafka.so"])) as archive:
            members = {each.name.removeprefix("varpulis-1.2.3-macos-arm64/"): each for each in archive}
        self.assertEqual((members["bin/varpulis"].mode, members["bin/varpulis-lsp"].linkname), (0o755, "varpulis"))
        self.assertLessEqual({"lib/varpulis/varpulis_kafka.so", "share/doc/varpulis/licenses.txt"}, members.keys())


class Manifests(ReleaseTest):
    def write_checksums(self, names):
        self.write("SHA256SUMS", "".join(f"{str(index) * 64}  {name}\n" for index, name in enumerate(names)))

    def test_manifests_have_the_checksums_and_are_signed(self):
        self.write_checksums(ARCHIVES)
        script = """. tools/dev/shared/release.sh
            require() { :; }
            openssl genpkey -algorithm ed25519 -out "$0/key"
            finish_release "$0" "$0/key" "$1"
            cd "$0"
            openssl pkeyutl -verify -rawin -inkey key -in SHA256SUMS -sigfile SHA256SUMS.sig
            sha256sum --check --ignore-missing SHA256SUMS"""
        output = subprocess.check_output(["bash", "-euc", script, self.folder, f"{URL}/"], cwd=ROOT, text=True, env=os.environ | {"LC_ALL": "C"})
        self.assertIn("varpulis.json: OK\nvarpulis.rb: OK", output)
        self.assertIn(f'arm? url "{URL}/{ARCHIVES[0]}" sha256 "{"0" * 64}" else url "{URL}/{ARCHIVES[1]}" sha256 "{"1" * 64}" end version "1.2.3"',
                      " ".join((self.folder / "varpulis.rb").read_text().split()))
        self.assertEqual(json.loads((self.folder / "varpulis.json").read_bytes())["architecture"]["64bit"],
                         {"url": f"{URL}/{ARCHIVES[2]}", "hash": "2" * 64, "extract_dir": "varpulis-1.2.3-windows-x86_64"})

    def test_invalid_input_is_rejected(self):
        for names, url, message in ((ARCHIVES[1:], URL, "0 files named .*macos-arm64"), (ARCHIVES, f'{URL}"', "invalid URL"),
                                    ([*ARCHIVES[:2], "varpulis-2.0-windows-x86_64.zip"], URL, "mixes the versions")):
            self.write_checksums(names)
            self.assert_fails(self.tool("manifests.py", url, "SHA256SUMS"), message)
            self.assertFalse((self.folder / "varpulis.rb").exists())


class Command(ReleaseTest):
    def test_quick_builds_are_rejected(self):
        done = subprocess.run([ROOT / "dev", "release", "--key", "missing"], env=os.environ | {"VARPULIS_OPTIMIZE": "0"}, capture_output=True, text=True, check=False)
        self.assert_fails(done, "cannot release a quick build")


class Resumption(ReleaseTest):
    """In a repository whose `./dev` logs each call, writes an empty artifact, and fails on request."""
    DEV = """#!/bin/sh
        echo "$*" >>"$CALLS"
        [ "$*" != "$FAILS" ] || exit 1
        mkdir -p build/package build/wheel/dist build/wheel/cross
        case "$*" in
          "wheel --"[ac]*) touch "build/wheel/cross/$*" ;;
          wheel*) touch "build/wheel/dist/$*" ;;
          *) touch "build/package/$*" ;;
        esac"""
    STEPS = ("package", "package --arm", "wheel", "wheel --arm", "wheel --sdist", "package --cross", "wheel --cross")

    def commit(self):
        self.write("dev", self.DEV)
        (self.folder / "dev").chmod(0o755)
        for words in (["init"], ["add", "dev"], ["-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "-m", "Change"]):
            subprocess.run(["git", *words], cwd=self.folder, capture_output=True, check=True)

    def release(self, fails=""):
        """Whether it succeeded, and the steps that it started."""
        script = """say() { :; }; ccache() { :; }
            . "$0"
            linux_sboms() { :; }
            export_or_resume build/source
            make_release build/source build/dist"""
        calls = self.folder / "calls"
        calls.write_text("")
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", script, ROOT / "tools/dev/shared/release.sh"], cwd=self.folder,
                              env=os.environ | {"CALLS": str(calls), "FAILS": fails}, check=False)
        return done.returncode == 0, tuple(calls.read_text().splitlines())

    def test_each_step_is_resumed_and_none_is_repeated(self):
        self.commit()
        for index, step in enumerate(self.STEPS):
            self.assertEqual(self.release(fails=step), (False, self.STEPS[max(index - 1, 0):index + 1]))
        self.assertEqual(self.release(), (True, self.STEPS[-1:]))
        self.assertEqual(self.release(), (True, ()))
        listed = [line.split("  ")[1] for line in (self.folder / "build/dist/SHA256SUMS").read_text().splitlines()]
        self.assertCountEqual(listed, self.STEPS)

    def test_another_commit_starts_again(self):
        self.commit()
        self.assertEqual(self.release(fails="wheel"), (False, self.STEPS[:3]))
        self.commit()
        self.assertEqual(self.release(), (True, self.STEPS))
