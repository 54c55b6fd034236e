"""Installs the package as users do, in fresh virtual environments outside the checkout.

usage: tests/integration/run.py installation.py [unittest options]
"""
import http.server
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import unittest
import zipfile

from kafka_broker import KafkaBroker, KafkaClient
from waiting import wait_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
DIST = ROOT / "build/wheel/dist"
SMOKE = ROOT / "python/tests/smoke.py"
BASELINE = ROOT / "build/baseline"
OLD_GLIBC = BASELINE / "x86_64-conda-linux-gnu/sysroot/lib64"
OLD_LOADER = OLD_GLIBC / "ld-linux-x86-64.so.2"
OLD_CLIENTS = {"LD_LIBRARY_PATH": str(ROOT / "build/baseline-clients/lib")}
PYTHON = os.path.realpath(sys.executable)  # outside the virtual environment, which rejects pip install --user


class Installation(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.python = self.directory / "env/bin/python"
        self.command = self.directory / "target/bin/varpulis"
        (self.directory / "events.jsonl").write_text('{"event_type": "Order", "id": 7}\n')

    def call(self, *command, code=0, **variables):
        done = subprocess.run(command, cwd=self.directory, env=os.environ | {"PYTHONPATH": ""} | variables, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-3000:] + done.stderr[-3000:])
        return done.stderr if code else done.stdout

    def pip(self, *requirements):
        self.call(self.python, "-m", "pip", "install", "--no-compile", *requirements)

    def install(self, source):
        self.call(PYTHON, "-m", "venv", "env")
        self.pip(source)
        version = self.call(self.python, "-c", "import varpulis; varpulis.explain('E030'); print(varpulis.__version__)")
        self.assertIn(version.strip(), self.call(self.python.with_name("varpulis"), "--version"))
        self.call(self.python, SMOKE)
        self.pip("pandas")
        example = re.search(r"```python\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)[1]
        self.assertRegex(self.call(self.python, "-c", example), r"2026-03-02 00:02:00\S* +22")

    def wheel(self):
        wheel, = DIST.glob("*-cp315-abi3-manylinux_2_34_*.whl")
        with zipfile.ZipFile(wheel) as archive:
            files = [archive.extract(name, self.directory / "unpacked") for name in archive.namelist() if archive.read(name).startswith(b"\x7fELF")]
        self.call(sys.executable, ROOT / "tools/release/binaries.py", "linux", *files)
        return wheel

    def install_in_target(self):
        self.call(PYTHON, "-m", "pip", "install", "--target", "target", self.wheel())

    def test_target_and_user_installations(self):
        self.install_in_target()
        self.call(PYTHON, SMOKE, PYTHONPATH=str(self.directory / "target"))
        for command in (("-m", "pip", "install", "--user", self.wheel()), (SMOKE,)):
            self.call(PYTHON, *command, PYTHONUSERBASE=str(self.directory / "user"))

    def test_glibc_2_34_with_the_runtime_of_gcc_11(self):
        self.install_in_target()
        libraries = {"LD_LIBRARY_PATH": f"{OLD_GLIBC}:{BASELINE}/lib:/usr/lib/x86_64-linux-gnu"}
        self.call(ROOT / "build/wheel/tools/bin/patchelf", "--set-interpreter", OLD_LOADER, self.command)
        # The interpreter's own search path has newer versions.
        preloaded = ":".join(f"{BASELINE}/lib/{name}" for name in ("libgcc_s.so.1", "libstdc++.so.6", "libexpat.so.1", "libz.so.1"))
        python, variables = (OLD_LOADER, "--preload", preloaded, PYTHON), libraries | {"PYTHONPATH": str(self.directory / "target")}
        loaded = self.call(*python, "-c", "import os, varpulis; print(os.confstr('CS_GNU_LIBC_VERSION'), open('/proc/self/maps').read())", **variables)
        self.assertEqual(set(re.findall(r"glibc \S+|libstdc\+\+\S+", loaded)), {"glibc 2.34", "libstdc++.so.6.0.29"})
        self.call(*python, SMOKE, **variables)
        # yaml-cpp reports the error with an exception.
        (self.directory / "broken.yaml").write_text("server: [")
        self.assertIn("invalid YAML at line 1", self.call(self.command, "--config", "broken.yaml", "run", "-e", "stream S = Order", "events.jsonl", code=2, **libraries))

    def test_kafka_source_with_the_system_library_and_with_librdkafka_1_8(self):
        self.install_in_target()
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        KafkaClient(broker.port).publish("orders", ['{"id": 7}'])
        for group, variables in (("system", {}), ("old", OLD_CLIENTS)):
            rule = f"""connector Shop = kafka(brokers: "127.0.0.1:{broker.port}", topic: "orders", group_id: "{group}", auto_offset_reset: "earliest")
stream Orders = Order.from(Shop) .emit(id: id)"""
            output = self.directory / group
            process = subprocess.Popen([self.command, "run", "-e", rule], cwd=self.directory, env=os.environ | variables, stdout=self.enterContext(output.open("w")))
            self.addCleanup(self.enterContext(process).kill)
            wait_until(lambda output=output: '"id": 7' in output.read_text(), f"the order, with the {group} library")
        refusal = self.call("timeout", "60", self.command, "run", "-e", rule + ' .to(Shop, topic: "copies")', code=1, **OLD_CLIENTS)
        self.assertIn("a Kafka sink requires 1.9", refusal)

    def test_an_old_libcurl_follows_no_redirect_to_another_protocol(self):
        target = (self.directory / "events.jsonl").as_uri()

        class Redirect(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(f"HTTP/1.0 302 Found\r\nLocation: {target}\r\n\r\n".encode())

        self.install_in_target()
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Redirect))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        rule = f'connector Api = http(url: "http://127.0.0.1:{server.server_port}/")\nstream S = Order .enrich(Api, key: id, fields: [a]) .emit(a: a)'
        done = subprocess.run([self.command, "run", "-e", rule, "events.jsonl"], cwd=self.directory, env=os.environ | OLD_CLIENTS, capture_output=True, text=True, check=False)
        self.assertIn('Protocol "file" not supported', done.stderr)

    def test_wheel_with_pip_and_pipx(self):
        self.install(wheel := self.wheel())
        self.pip("pipx")
        self.call(self.python, "-m", "pipx", "install", wheel, **{f"PIPX_{name}": str(self.directory / name) for name in ("HOME", "BIN_DIR", "MAN_DIR")})
        self.assertIn("E030", self.call(self.directory / "BIN_DIR/varpulis", "explain", "E030"))
        self.call(self.directory / "HOME/venvs/varpulis/bin/python", SMOKE)

    def test_wheel_and_notebook(self):
        self.install(self.wheel())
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

    def test_git_url(self):
        self.install(f"git+{ROOT.as_uri()}")

    def test_sdist(self):
        self.install(max(DIST.glob("*.tar.gz"), key=os.path.getmtime))


if __name__ == "__main__":
    unittest.main()
