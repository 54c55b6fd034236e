"""The conventions of Windows, tested through the executable. docs/development/windows-testing.md lists what Wine cannot show.

usage: run.py windows_platform_trial.py PROGRAM.exe"""
import hashlib
import json
import os
import pathlib
import pty
import re
import signal
import ssl
import struct
import subprocess
import sys
import termios
import urllib.request

import wine
from api import Api
from connectors import Run
from program import SLOWDOWN, Program, assert_names, main, read_until

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "mqtt"))
from certificates import Authority
from waiting import wait_until

RULES = "stream S = T .emit(v: v)\n"
LIVE = 'connector Log = file(path: "in.jsonl")\nconnector Out = file(path: "out.jsonl")\nstream S = T.from(Log) .emit(v: v) .to(Out)\n'
NAME = "blå 日本 🙂"


def event(value: object) -> str:
    return json.dumps({"type": "T", "timestamp": "2026-07-01T12:00:00Z", "v": value}, ensure_ascii=False) + "\r\n"


def values_in(text: str) -> list[object]:
    return [json.loads(line)["v"] for line in text.splitlines() if line.endswith("}")]


class Platform(Program):
    def setUp(self) -> None:
        super().setUp()
        self.root = pathlib.Path(self.folder.name)
        self.path("rules.vpl", RULES)

    def values(self, *arguments: str) -> list[object]:
        return values_in(self.run_program("run", "--json", *arguments).stdout)

    def tool(self, *arguments: str) -> str:
        """Runs a program of Windows, which unlike Python is subject to its sharing rules."""
        done = subprocess.run(wine.command(*arguments), cwd=self.root, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60 * SLOWDOWN, check=False)
        self.assertEqual(done.returncode, 0, (arguments, done.stdout, done.stderr))
        return done.stdout

    def wait_for_text(self, name: str, text: str) -> str:
        file = self.root / name
        wait_until(lambda: file.exists() and text in file.read_text(), f"{text} in {name}", 10)
        return file.read_text()


class Paths(Platform):
    def check_directory(self, name: str, spelling: str) -> None:
        """Imports a program, reads events, and resumes from a checkpoint there."""
        (self.root / name).mkdir(parents=True)
        self.path(f"{name}/part.vpl", RULES)
        self.path(f"{name}/main.vpl", 'import "part.vpl"\n')
        for count in (1, 2):
            self.path(f"{name}/in.jsonl", "".join(map(event, range(count))))
            self.assertEqual(self.values(rf"{spelling}\main.vpl", rf"{spelling}\in.jsonl", "--checkpoint-dir", rf"{spelling}\state"), [count - 1])
        self.assertTrue((self.root / name / "state").is_dir())

    def test_names_outside_every_code_page(self) -> None:
        self.check_directory(NAME, NAME)
        self.assertIn(f"{NAME}.vpl", self.run_program("check", f"{NAME}.vpl", code=1).stderr)

    def test_drive_letters(self) -> None:
        drive = pathlib.Path(os.environ["WINEPREFIX"], "dosdevices", "v:")
        (self.root / "drive").mkdir()
        drive.unlink(missing_ok=True)
        drive.symlink_to(self.root / "drive")
        self.addCleanup(drive.unlink)
        for name, spelling in (("a", r"V:\a"), ("b", "v:/B"), ("c", r"\\?\V:\c")):
            with self.subTest(spelling):
                self.check_directory(f"drive/{name}", spelling)

    def test_more_than_260_characters(self) -> None:
        name = "/".join(["d" * 100] * 4)
        self.check_directory(name, wine.windows_path(self.root / name))

    def test_a_server_in_such_a_directory(self) -> None:
        api = Api(self, "--state-dir", wine.windows_path(self.root / NAME / ("d" * 130) / ("e" * 130)), key="secret")
        api.deploy("stream S = T .window(2) .aggregate(v: sum(v)) .emit(v: v)\n")
        api.inject("rules", "T", v=1)
        api.stop()
        api.start()
        self.assertEqual([row["fields"] for row in api.inject("rules", "T", v=2)], [{"v": 3}])

    def test_wildcards(self) -> None:
        (self.root / "logs").mkdir()
        for name in ("a.jsonl", "b.jsonl", "c.jsonl2"):
            self.path(f"logs/{name}", event(name))
        self.assertEqual(self.values("rules.vpl", r"l?gs\*.JSONL"), ["a.jsonl", "b.jsonl"])
        self.path("wrong.vpl", "stream =")
        self.assertIn("wrong.vpl:1", self.run_program("run", "W*.vpl", "logs/a.jsonl", code=1).stderr)
        self.assertIn("*.csv", self.run_program("run", "rules.vpl", "*.csv", code=1).stderr)

    def test_a_tenant_cannot_use_windows_syntax_to_leave_its_directory(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        for path in (r"..\out.jsonl", wine.windows_path(self.root / "out.jsonl"), "Z:out.jsonl", "out.jsonl:stream", ".. /out.jsonl"):
            with self.subTest(path):
                answer = api.call("POST", "/api/v1/pipelines", {"name": "p", "source": f"connector Out = file(path: {json.dumps(path)})\nstream S = T .emit(v: v) .to(Out)"})
                self.assertIn("not inside the tenant's file directory", json.dumps(answer.json))


class Text(Platform):
    def test_crlf_and_ctrl_z_pass_through_the_standard_streams(self) -> None:
        self.path("rules.vpl", "\ufeff# comment\r\nstream S = T\r\n    .emit(v: v)\r\n")
        done = subprocess.run([self.program, "run", "--json", "rules.vpl", "-"], input=b'T { v: "a\x1ab" }\r\nT { v: "c" }\r\n', cwd=self.root, capture_output=True,
                              timeout=60 * SLOWDOWN, check=True)
        self.assertEqual(values_in(done.stdout.decode()), ["a\x1ab", "c"])
        self.assertNotIn(b"\r", done.stdout + done.stderr)

    def test_files_from_a_windows_editor(self) -> None:
        self.path("T.csv", "\ufefftimestamp,v\r\n2026-07-01T12:00:00Z,å\r\n")
        self.assertEqual(self.values("rules.vpl", "T.csv"), ["å"])
        self.path("a.scn", f"\ufeff# Title\n--- program\n{RULES}--- input\nT {{ v: 1 }}\n--- expect\n@0s S {{ v: 1 }}\n".replace("\n", "\r\n"))
        self.assertIn("1 passed", self.run_program("test", "a.scn").stdout)

    def test_the_console_reads_and_shows_unicode(self) -> None:
        self.path("rules.vpl", 'stream S = T .emit(v: v + "Ж")\n')
        ours, theirs = pty.openpty()
        with open(ours, "r+b", buffering=0) as terminal, subprocess.Popen([self.program, "run", "--json", "rules.vpl", "-"], cwd=self.root, stdin=theirs,
                                                                          stdout=theirs, stderr=theirs) as process:
            try:
                os.close(theirs)
                wait_until(lambda: not termios.tcgetattr(ours)[3] & termios.ICANON, "the console to take over the terminal")
                terminal.write('T { v: "å" }\r'.encode())
                read_until(terminal, "åЖ", seconds=10)
                terminal.write(b"\x04")
                self.assertEqual(process.wait(10 * SLOWDOWN), 0)
            finally:
                process.kill()

    def test_time_zones_come_from_the_directory_of_the_executable(self) -> None:
        self.path("rules.vpl", 'stream S = T .emit(v: hour(timestamp(v), "Europe/Copenhagen"))\n')
        self.path("in.jsonl", event("2026-01-01T12:00:00Z") + event("2026-07-01T12:00:00Z"))
        self.assertEqual(self.values("rules.vpl", "in.jsonl"), [13, 14])
        # Wine could also reach the host's data.
        alone = self.path("alone.exe", pathlib.Path(os.environ["VARPULIS_EXE"]).read_bytes())
        self.program = self.path("alone")
        wine.write_launcher(pathlib.Path(self.program), alone)
        self.assertIn("no time zone data found", self.run_program("run", "rules.vpl", "in.jsonl", code=1).stderr)


class Files(Platform):
    def follow(self) -> Run:
        self.path("rules.vpl", LIVE)
        self.path("in.jsonl", event("first"))
        run = Run(self, "--state-dir", "state", "--checkpoint-interval", "1h")
        self.wait_for_text("out.jsonl", "first")
        return run

    def test_a_file_is_replaced_as_a_whole(self) -> None:
        before = "stream   S=T .emit(v:v)\n"
        with open(self.path("rules.vpl", before), encoding="utf-8") as reader:
            self.run_program("fmt", "rules.vpl")
            self.assertEqual(reader.read(), before)
        self.assertIn("stream S = T", (self.root / "rules.vpl").read_text())
        self.assertEqual(os.listdir(self.root), ["rules.vpl"])

    def test_a_state_directory_is_locked_until_its_process_dies(self) -> None:
        run = self.follow()
        self.assertIn("in use", self.run_program("run", "rules.vpl", "--state-dir", "STATE", code=1).stderr)
        run.kill()
        self.path("in.jsonl", event("first") + event("second"))
        Run(self, "--state-dir", "state")
        self.assertEqual(values_in(self.wait_for_text("out.jsonl", "second")), ["first", "second"])

    def test_another_program_can_rotate_and_truncate_a_followed_log(self) -> None:
        self.follow()
        for value, command in (("renamed", "ren in.jsonl in.jsonl.1 && type next >in.jsonl"), ("appended", "type next >>in.jsonl"), ("cut", "type next >in.jsonl")):
            self.path("next", event(value))
            self.tool("cmd", "/c", command)
            written = self.wait_for_text("out.jsonl", value)
        self.assertEqual(values_in(written), ["first", "renamed", "appended", "cut"])

    def test_ctrl_c_saves_a_checkpoint(self) -> None:
        run = self.follow()
        before = set(self.root.rglob("checkpoint-*"))
        run.process.send_signal(signal.SIGINT)
        self.assertEqual(run.process.wait(60), 0, run.said())
        self.assertTrue(set(self.root.rglob("checkpoint-*")) - before)

    def test_secrets_are_private(self) -> None:
        """Wine translates between access control lists and the host's permissions."""
        plain = pathlib.Path(self.path("plain.yaml", "version: 1\nprofiles:\n  crm:\n    connector_type: http\n    properties:\n      token: x\n"))
        self.path("in.jsonl", event(1))
        plain.chmod(0o644)
        assert_names(self.run_program("run", "rules.vpl", "in.jsonl", "--credentials", "plain.yaml", code=1).stderr, "too open", "icacls")
        plain.chmod(0o600)
        self.run_program("encrypt-credentials", "--input", "plain.yaml", "--output", "sealed.yaml", env={"VARPULIS_MASTER_KEY": "12" * 32})
        self.assertEqual((self.root / "sealed.yaml").stat().st_mode & 0o007, 0)
        self.assertEqual(self.values("rules.vpl", "in.jsonl", "--credentials", "sealed.yaml"), [1])


class System(Platform):
    def add_certificate(self, store: str, file: str) -> None:
        """To the registry of the test's Wine prefix, as the properties "SHA-1 hash" and "certificate"."""
        certificate = ssl.PEM_cert_to_DER_cert(pathlib.Path(file).read_text())
        digest = hashlib.sha1(certificate).digest()
        blob = b"".join(struct.pack("<III", kind, 1, len(value)) + value for kind, value in ((3, digest), (32, certificate)))
        key = rf"HKCU\Software\Microsoft\SystemCertificates\{store}\Certificates\{digest.hex().upper()}"
        self.tool("reg", "add", key, "/v", "Blob", "/t", "REG_BINARY", "/d", blob.hex(), "/f")
        self.addCleanup(self.tool, "reg", "delete", key, "/f")

    def test_the_certificate_store_decides_which_servers_are_trusted(self) -> None:
        authority = Authority(self.folder.name, "company")
        certificate, key = authority.certify("server")
        api = Api(self, "--tls-cert", certificate, "--tls-key", key, key="secret", tls=ssl.create_default_context(cafile=authority.certificate))
        command = ("pipelines", "--server", api.url, "--api-key", "secret")
        self.assertIn("certificate", self.run_program(*command, code=1).stderr)
        self.add_certificate("Root", authority.certificate)
        self.run_program(*command)
        self.add_certificate("Disallowed", authority.certificate)
        self.assertIn("certificate", self.run_program(*command, code=1).stderr)

    def test_a_server_runs_as_a_service(self) -> None:
        name = f"varpulis{os.getpid()}"
        command = [wine.windows_path(os.environ["VARPULIS_EXE"]), "service", "--directory", wine.windows_path(self.root), "--", "server", "--port", "0", "--state-dir", "state"]
        self.tool("sc", "create", name, "binPath=", subprocess.list2cmdline(command))
        self.addCleanup(self.tool, "sc", "delete", name)
        self.tool("sc", "start", name)
        try:
            (url,) = re.findall(r"serves at (\S+)", self.wait_for_text("varpulis.log", "serves at"))
            with urllib.request.urlopen(f"{url}/health/live", timeout=60) as answer:
                self.assertEqual(answer.status, 200)
        finally:
            self.tool("sc", "stop", name)
        self.wait_for_text("varpulis.log", "stopped")
        self.assertTrue((self.root / "state").is_dir())

    def test_only_the_service_manager_starts_a_service(self) -> None:
        self.assertIn("sc.exe create", self.run_program("service", "--directory", ".", "--", "version", code=1).stderr)

    def test_cluster_roles_are_rejected(self) -> None:
        for command in (("coordinator",), ("server", "--coordinator", Api(self).url), ("cluster", "init"), ("cluster", "start")):
            with self.subTest(command):
                assert_names(self.run_program(*command, "--state-dir", "state", code=1).stderr, "not supported on Windows", "varpulis server")
        self.assertFalse((self.root / "state").exists())


if __name__ == "__main__":
    main()
