"""The mitigations of cmake/hardening.cmake are in the wheel, which has the executable and the library, and in the plugins."""
import json
import pathlib
import subprocess
import unittest

import varpulis
from program import main

PACKAGE = pathlib.Path(varpulis.__file__).parent
EXECUTABLE = PACKAGE.parent / "bin" / "varpulis"
BUILD = pathlib.Path(__file__).resolve().parents[2] / "build" / "release"


def headers_of(file):
    return subprocess.run(["readelf", "--wide", "--program-headers", "--dynamic", "--dyn-syms", file], capture_output=True, text=True, check=True).stdout


class Hardening(unittest.TestCase):
    def test_every_binary_has_full_relro_and_a_protected_stack(self):
        [module] = PACKAGE.glob("_native.*.so")
        plugins = list(BUILD.glob("apps/varpulis/varpulis_*.so"))
        self.assertTrue(plugins)
        for file in (EXECUTABLE, PACKAGE / "libvarpulis_c.so.1", module, *plugins):
            headers = headers_of(file)
            for pattern in ("GNU_RELRO", "BIND_NOW", "GNU_STACK.* RW ", "__stack_chk_fail"):
                with self.subTest(file=file.name, pattern=pattern):
                    self.assertRegex(headers, pattern)

    def test_the_executable_is_position_independent(self):
        self.assertRegex(headers_of(EXECUTABLE), r"FLAGS_1.* PIE")

    def test_every_unit_has_the_compiler_options(self):
        """Symbols do not prove it, because Debian's static libraries import the same ones."""
        options = {"-fstack-protector-strong", "-fstack-clash-protection", "-D_FORTIFY_SOURCE=2"}
        units = json.loads((BUILD / "compile_commands.json").read_text())
        self.assertTrue(units)
        self.assertEqual([unit["file"] for unit in units if not options <= set(unit["command"].split())], [])


if __name__ == "__main__":
    main()
