"""Installs the package as users do, in fresh virtual environments outside the checkout.

usage: installation.py OLDEST_PYTHON NEWEST_PYTHON [unittest options]
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
DIST = ROOT / "build/wheel/dist"
OLDEST, NEWEST = sys.argv.pop(1), sys.argv.pop(1)


class Installation(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.python = self.directory / "env/bin/python"

    def call(self, *command, **variables):
        done = subprocess.run(command, cwd=self.directory, env=os.environ | {"PYTHONPATH": ""} | variables, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-3000:])
        return done.stdout

    def pip(self, *requirements):
        self.call(self.python, "-m", "pip", "install", "--no-compile", *requirements)

    def install(self, python, source):
        self.call(python, "-m", "venv", "env")
        self.pip(source)
        version = self.call(self.python, "-c", "import varpulis; varpulis.explain('E030'); print(varpulis.__version__)")
        self.assertIn(version.strip(), self.call(self.python.with_name("varpulis"), "--version"))
        self.pip("pandas")
        example = re.search(r"```python\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)[1]
        self.assertRegex(self.call(self.python, "-c", example), r"2026-03-02 00:02:00\S* +22")

    def wheel(self, abi):
        wheel, = DIST.glob(f"*-{abi}-manylinux_*.whl")
        report = self.call(sys.executable, "-m", "auditwheel", "show", wheel, PYTHONPATH=str(ROOT / "build/wheel/tools"))
        self.assertIn(re.search(r'"(\w*linux\w+)"', report)[1], wheel.stem.rpartition("-")[2].split("."))
        return wheel

    def test_wheel_on_the_oldest_python_and_with_pipx(self):
        self.install(OLDEST, wheel := self.wheel("cp311"))
        self.pip("pipx")
        self.call(self.python, "-m", "pipx", "install", wheel, **{f"PIPX_{name}": str(self.directory / name) for name in ("HOME", "BIN_DIR", "MAN_DIR")})
        self.assertIn("E030", self.call(self.directory / "BIN_DIR/varpulis", "explain", "E030"))

    def test_wheel_and_notebook_on_the_newest_python(self):
        self.install(NEWEST, self.wheel("abi3"))
        self.pip("pyarrow", "nbclient", "ipykernel")
        notebook = self.directory / "notebook.ipynb"
        notebook.write_bytes((ROOT / "examples/python/machine_temperature.ipynb").read_bytes())
        data = ROOT / os.environ.get("NAB_DATA", "data")
        self.call(self.python.with_name("jupyter-execute"), "--inplace", notebook, NAB_DATA=str(data), PATH=f"{self.python.parent}:{os.environ['PATH']}")
        outputs = [output for cell in json.loads(notebook.read_text())["cells"] for output in cell.get("outputs", [])]
        self.assertTrue(any("image/svg+xml" in output.get("data", {}) for output in outputs))
        if not (data / "machine_temperature_system_failure.csv").exists():
            self.skipTest(f"the notebook passed only on generated data, because {data} lacks the NAB file")
        self.assertNotIn("GENERATED", str(outputs))

    def test_git_url_on_the_oldest_python(self):
        self.install(OLDEST, f"git+{ROOT.as_uri()}")

    def test_git_url_on_the_newest_python(self):
        self.install(NEWEST, f"git+{ROOT.as_uri()}")

    def test_sdist(self):
        self.install(NEWEST, max(DIST.glob("*.tar.gz"), key=os.path.getmtime))


if __name__ == "__main__":
    unittest.main()
