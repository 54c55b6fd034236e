import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def dev(*arguments):
    return subprocess.run([str(ROOT / "dev"), *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True)


class Dev(unittest.TestCase):
    def test_help_has_a_usage_and_a_summary_for_every_command(self):
        text = dev("help").stdout
        for file in sorted((ROOT / "tools" / "dev").glob("*.sh")):
            with self.subTest(file.name):
                usage, summary = file.read_text().splitlines()[:2]
                self.assertTrue(usage.startswith(f"# usage: ./dev {file.stem}"), usage)
                self.assertIn(summary.removeprefix("# "), text)

    def test_refuses_an_unknown_command(self):
        for name in ["nonsense", "../lint", "shared/shell"]:
            with self.subTest(name):
                result = dev(name)
                self.assertEqual(result.returncode, 1)
                self.assertIn("unknown command", result.stderr)

    def test_rejects_an_unknown_stage_before_it_runs_any(self):
        result = dev("ci", "--full", "sim", "asn")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, r"^error: unknown stage 'asn'. Hint: the stages are parsers oracles gate .* asan ")

    def test_refuses_unknown_options(self):
        for command in [("build", "--relase"), ("fmt", "--chekc"), ("bench", "--sav"), ("bench", "--compar"), ("setup", "--servics"),
                        ("ci", "--ful"), ("test", "--all"), ("scn", "--rewrit"), ("docs", "--serv")]:
            with self.subTest(command):
                result = dev(*command)
                self.assertEqual(result.returncode, 1)
                self.assertIn(command[1], result.stderr)


class Toolchain(unittest.TestCase):
    def require_node(self, version):
        """With only this Node on the PATH, and without micromamba."""
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "sort").symlink_to(shutil.which("sort"))
        (directory / "node").write_text(f"#!/bin/sh\necho {version}\n")
        (directory / "node").chmod(0o755)
        script = f". tools/dev/shared/shell.sh; . tools/dev/shared/toolchain.sh; tools_of() {{ echo node; }}; PATH={directory}; install_missing_tools node"
        return subprocess.run(["bash", "-euc", script], cwd=ROOT, capture_output=True, text=True, check=False)

    def test_uses_a_tool_that_is_new_enough(self):
        for version in ("v26.0.0", "v26.15.1", "v100.1.0"):
            with self.subTest(version):
                done = self.require_node(version)
                self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_names_a_tool_that_is_too_old(self):
        for version in ("v25.99.0", "v9.0.0", "unknown"):
            with self.subTest(version):
                done = self.require_node(version)
                self.assertEqual(done.returncode, 1)
                self.assertIn("node 26 or later is not on the PATH. Hint: install it, or install micromamba", done.stderr)
