"""The compiler cache, with the project's own CMake files."""
import os
import pathlib
import shutil
import subprocess

from tools.tests.tree_case import TreeCase

ROOT = pathlib.Path(__file__).resolve().parents[2]
HEADER = "src/base/CMakeFiles/varpulis_base.dir/cmake_pch.hxx.gch"


class CompilerCache(TreeCase):
    def command(self, *arguments):
        done = subprocess.run(arguments, cwd=ROOT, env=os.environ | {"CCACHE_DIR": str(self.root / "cache")}, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_a_precompiled_header_is_restored_when_only_werror_changes(self):
        for werror in "OFF", "ON":
            self.command("cmake", "--preset", "demo", "-B", self.root / "build", f"-DVARPULIS_WERROR={werror}")
            self.command("ninja", "-C", self.root / "build", HEADER)
        counts = dict(line.split("\t") for line in self.command("ccache", "--print-stats").splitlines())
        self.assertEqual((counts["cache_miss"], counts["direct_cache_hit"]), ("1", "1"))

    def test_a_new_build_reuses_the_precompiled_header_of_a_wrapped_compiler(self):
        wrapper = self.root / "c++"
        wrapper.write_text('#!/bin/sh\nexec g++ "$@"\n')
        wrapper.chmod(0o755)
        for _ in range(2):
            self.command("cmake", "--preset", "demo", "-B", self.root / "build", f"-DCMAKE_CXX_COMPILER={wrapper}")
            self.command("ninja", "-C", self.root / "build", HEADER)
            shutil.rmtree(self.root / "build")
        self.assertIn("direct_cache_hit\t1\n", self.command("ccache", "--print-stats"))
