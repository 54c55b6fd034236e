"""The sessions of docs/guide/cluster.md, in their order and with all machines on this one: they print what the page shows.

usage: guide_cluster_test.py PROGRAM
"""
import contextlib
import os
import pathlib
import re
import subprocess
import unittest

from brokers import Mosquitto
from clusters import NATS_SERVER
from program import Program, main
from waiting import wait_until

from server import free_port

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/guide/cluster.md").read_text(encoding="utf-8")
# What differs from run to run.
VARIABLE = ((r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "ID"), (r"\b\d+\.\d+\.\d+ ", "VERSION "), (r" +", " "))


def commands() -> list[tuple[str, str]]:
    """With what they print."""
    parts = [part for block in re.findall(r"^```console\n(.*?)^```$", PAGE, re.DOTALL | re.MULTILINE) for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]]
    return [(command, expected) for command, _, expected in (part.partition("\n") for part in parts)]


@unittest.skipIf(not NATS_SERVER.exists() or Mosquitto.program is None, "nats-server or mosquitto is missing")
class Guide(Program):
    def setUp(self) -> None:
        super().setUp()
        self.ports = {name: free_port() for name in ("coordinator", "first", "second", "nats")}
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.functions = ""
        self.broker = Mosquitto()
        self.addCleanup(self.broker.close)
        (credentials,) = re.findall(r"^```yaml\n(.*?)^```$", PAGE, re.DOTALL | re.MULTILINE)
        os.chmod(self.path("credentials.yaml", self.here(credentials).replace("1883", str(self.broker.port))), 0o600)
        self.path("wear.onnx", b"no pipeline reads it")
        self.certify("ca", "-addext", "basicConstraints=critical,CA:TRUE")
        for name in ("first", "second"):
            self.certify(name, "-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "subjectAltName=IP:127.0.0.1")
        self.environment = os.environ | {
            "PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}", "NO_COLOR": "1", "no_proxy": "127.0.0.1", "VARPULIS_API_KEY": "of-the-guide",
            "VARPULIS_SERVER": self.here("http://10.0.0.1:9100"), "VARPULIS_NATS_SERVER": str(NATS_SERVER), "VARPULIS_HEARTBEAT_INTERVAL": "500ms",
            "VARPULIS_HEARTBEAT_TIMEOUT": "3s"}

    def certify(self, name: str, *options: str) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", f"/CN={name}",
                        "-keyout", f"{name}.key", "-out", f"{name}.pem", *options], cwd=self.folder.name, check=True, capture_output=True, timeout=30)

    def here(self, text: str) -> str:
        for address, name in (("10.0.0.1:9100", "coordinator"), ("10.0.0.1:9000", "first"), ("10.0.0.2:9000", "second")):
            text = text.replace(address, f"127.0.0.1:{self.ports[name]}")
        return re.sub(r"\b10\.0\.0\.\d\b", "127.0.0.1", text).replace("/mnt/varpulis", self.path("shared"))

    def comparable(self, text: str) -> str:
        for pattern, name in VARIABLE:
            text = re.sub(pattern, name, text)
        return text.strip()

    def begin(self, command: str) -> None:
        """In a terminal of its own, after Ctrl-C to what ran there before; with the options that the page adds later."""
        name = command.split("--state-dir ")[1].split()[0]
        if name in self.running:
            self.running[name].terminate()
            self.running[name].wait(60)
        (later,) = re.findall(r"`(--credentials credentials.yaml [^`]*)`", PAGE)
        ports = f"--port {self.ports[name]}" + (f" --nats-port {self.ports['nats']}" if name == "coordinator" else "")
        log = pathlib.Path(self.path(f"{name}.log"))
        with log.open("wb") as file:
            process = subprocess.Popen(["bash", "-c", self.here(f"exec {command} {later} {ports}")], cwd=self.folder.name, env=self.environment,
                                       stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.STDOUT)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.running[name] = process
        wait_until(lambda: ": started: " in log.read_text() or process.poll() is not None, f"the start of {name}")
        self.assertIsNone(process.poll(), log.read_text())

    def shell(self, command: str) -> str:
        variables = {f"PID_OF_{name.upper()}": str(process.pid) for name, process in self.running.items()}
        return subprocess.run(["bash", "-c", self.functions + self.here(command)], cwd=self.folder.name, env=self.environment | variables, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60, check=False).stdout

    def has_settled(self) -> bool:
        """As it has by the time that a person has typed the next command."""
        return not re.search(r" -> |has not sent its first heartbeat|cannot reach", self.shell("varpulis cluster status; varpulis cluster status --json"))

    def test_page(self) -> None:
        for command, expected in commands():
            if re.match(r"varpulis (coordinator|server) ", command):
                self.begin(command)
            elif re.match(r"\w+\(\) \{", command):
                self.functions += command + "\n"
            else:
                wait_until(self.has_settled, "the cluster to settle")
                wanted = self.comparable(self.here(expected))
                if "cluster status" in command:
                    with contextlib.suppress(TimeoutError):
                        wait_until(lambda command=command, wanted=wanted: self.comparable(self.shell(command)) == wanted, "the status", 20)  # type: ignore[misc]
                with self.subTest(command):
                    self.assertEqual(self.comparable(self.shell(command)), wanted)
        # The pipeline of the group has found its broker by the profile.
        self.broker.publish("readings", '{"celsius": 95}', "-q", "1")
        wait_until(lambda: bool(re.search(r"hot +running .* 1\n", self.shell("SSL_CERT_FILE=ca.pem varpulis cluster status --server https://10.0.0.1:9100"))), "the reading")


if __name__ == "__main__":
    main()
