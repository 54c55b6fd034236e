"""What `cmake --install` leaves: it works from its place, also after that has moved.   usage: install_test.py PROGRAM"""
import pathlib
import shutil
import sqlite3
import subprocess

from clusters import NATS_SERVER
from port_blocks import port_block
from program import Program, main
from sources import installed

from server import free_port


class Install(Program):
    def setUp(self) -> None:
        super().setUp()
        build = pathlib.Path(Program.program).parents[2]
        first, self.prefix = self.path("first"), pathlib.Path(self.folder.name, "then moved")
        subprocess.run(["cmake", "--install", build, "--prefix", first, "--component", "program"], stdout=subprocess.DEVNULL, check=True)
        pathlib.Path(first).rename(self.prefix)
        self.program = str(self.prefix / "bin" / "varpulis")

    def test_everything_is_in_its_place(self) -> None:
        self.assertEqual(self.run_program("--version").stdout, subprocess.check_output([Program.program, "--version"], text=True))
        share = self.prefix / "share"
        manual = (share / "man/man1/varpulis.1").read_text()
        self.assertIn(".TH", manual)
        for shell, file in (("bash", "bash-completion/completions/varpulis"), ("zsh", "zsh/site-functions/_varpulis"),
                            ("fish", "fish/vendor_completions.d/varpulis.fish")):
            self.assertEqual((share / file).read_text(), self.run_program("completions", shell).stdout)
        documents = share / "doc" / "varpulis"
        self.assertIn("MIT", (documents / "copyright").read_text())
        self.assertTrue((documents / "docs" / "README.md").exists())
        rules, events = documents / "examples/tour/hot.vpl", documents / "examples/tour/machines.jsonl"
        self.assertEqual(len(self.run_program("run", str(rules), str(events)).stdout.splitlines()), 3)

    def test_editors_find_the_language_server_by_its_name(self) -> None:
        messages = "".join(f"Content-Length: {len(text)}\r\n\r\n{text}" for text in ('{"id": 1, "method": "initialize", "params": {}}', '{"id": 2, "method": "shutdown"}', '{"method": "exit"}'))
        done = subprocess.run([self.prefix / "bin" / "varpulis-lsp", "--stdio"], input=messages, capture_output=True, text=True, timeout=60, check=True)
        self.assertIn('"name":"varpulis-lsp"', done.stdout)

    def verify_service(self, file: str, name: str) -> None:
        unit = (self.prefix / "lib/systemd/system" / file).read_text()
        verify = shutil.which("systemd-analyze")
        if verify is None:
            self.skipTest("systemd is not installed")
        # Here the program is not where systemd looks for it.
        path = self.path(name, unit.replace("ExecStart=varpulis", f'ExecStart="{self.program}"'))
        told = subprocess.run([verify, "verify", "--man=no", path], capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual((told.returncode, told.stderr), (0, ""))

    def test_services_survive_a_killed_child(self) -> None:
        units = list((pathlib.Path(__file__).resolve().parents[2] / "cmake").glob("*.service"))
        self.assertTrue(units)
        for unit in units:
            self.assertIn("\nOOMPolicy=continue\n", unit.read_text(), unit.name)

    def test_systemd_understands_the_service(self) -> None:
        self.verify_service("varpulis@.service", "varpulis@plant.service")

    def test_the_cluster_finds_its_engine_and_has_services(self) -> None:
        if not all(NATS_SERVER.with_name(f"{engine}.copyright").exists() for engine in ("nats-server", "etcd")):
            self.skipTest("nats-server or etcd is missing")
        build = pathlib.Path(Program.program).parents[2]
        subprocess.run(["cmake", "--install", build, "--prefix", self.prefix, "--component", "cluster"], stdout=subprocess.DEVNULL, check=True)
        script = pathlib.Path(__file__).resolve().parents[1] / "packages/try_cluster.sh"
        done = subprocess.run([script, self.prefix, str(free_port()), str(free_port()), str(port_block())], capture_output=True, text=True, timeout=240, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for name in ("varpulis-coordinator.service", "varpulis-worker.service", "varpulis-machine.service"):
            self.verify_service(name, name)

    def test_no_debug_information(self) -> None:
        for file in (self.program, *(self.prefix / "lib" / "varpulis").glob("*.so")):
            sections = subprocess.run(["readelf", "--section-headers", "--wide", file], capture_output=True, text=True, check=True).stdout
            self.assertNotIn(".debug_info", sections)

    def test_parts_are_found_from_the_new_place(self) -> None:
        if not installed("sqlite"):
            self.skipTest("varpulis_sqlite.so is not built")
        base = sqlite3.connect(self.path("plant.db"))
        base.execute("CREATE TABLE assets (unit TEXT, site TEXT)")
        base.execute("INSERT INTO assets VALUES ('B1', 'Aarhus')")
        base.commit()
        base.close()
        link = pathlib.Path(self.path("varpulis"))
        link.symlink_to(self.program)
        for program in (self.program, str(link)):
            self.program = program
            rows, told = self.simulate('connector Assets = database(url: "sqlite://plant.db", query: "SELECT site FROM assets WHERE unit = $1")\n'
                                       "stream S = T .enrich(Assets, key: unit, fields: [site]) .emit(site: site)", [{"unit": "B1"}])
            self.assertEqual([row["site"] for row in rows], ["Aarhus"], told)


if __name__ == "__main__":
    main()
