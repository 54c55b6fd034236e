"""No secret with which a connector is opened shows up in what the program says, stores, records or reports.

usage: secrets_test.py PROGRAM
"""
import json
import os
import pathlib
import signal
import subprocess
from collections.abc import Callable

from brokers import Mosquitto
from connectors import Run
from program import Program, main
from refusing import Refusing
from sources import installed
from waiting import wait_until

from server import free_port

# Each place has a secret of its own, so that a leak names it. None is a part of another one.
IN_URL, IN_PARAMETER, IN_HEADER, IN_KEY, IN_QUERY, IN_PROFILE, IN_VARIABLE, IN_FILE, OF_BROKER, OF_LOOKUP, MADE_THERE = (
    f"zq{name}-93xk" for name in ("url", "parameter", "header", "apikey", "query", "profile", "variable", "file", "broker", "lookup", "inline"))
SECRETS = (IN_URL, IN_PARAMETER, IN_HEADER, IN_KEY, IN_QUERY, IN_PROFILE, IN_VARIABLE, IN_FILE, OF_BROKER, OF_LOOKUP, MADE_THERE)


class Secrets(Program):
    def setUp(self) -> None:
        super().setUp()
        if not installed("http"):
            self.skipTest("varpulis was built without libcurl")
        server = Refusing()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.said: list[str] = []
        place = f"127.0.0.1:{server.server_port}"
        self.sources = {
            "rules.vpl": f"""connector Log = file(path: "events.jsonl")
connector Hook = http(url: "http://me:{IN_URL}@{place}/a?api_key={IN_QUERY}", headers: "X-Api-Key: {IN_KEY}\\nAuthorization: Bearer {IN_HEADER}")
connector Other = http(url: "http://{place}/b", token: "{IN_PARAMETER}")
connector Third = http(url: "http://{place}/c", profile: "third")
connector Crm = http(url: "http://{place}/d", token: "{OF_LOOKUP}")
connector FromOutside = http(url: "http://me:${{env:WHO}}@{place}/e", headers: "X-Secret: ${{file:secret.txt}}")
stream S = T.from(Log) .enrich(Crm, key: id, fields: [name], fallback: "?") .emit(id: id)
  .to(Hook) .to(Other) .to(Third) .to(FromOutside)
stream I = T .enrich(http(url: "http://{place}/f", token: "{MADE_THERE}"), key: id, fields: [name], fallback: "?") .emit(name: name)
stream P = T as a -> T as b .within(1m) .emit(a: a.id, b: b.id)
""",
            "secret.txt": IN_FILE + "\n",
            "credentials.yaml": f"profiles:\n  third:\n    properties:\n      password: {IN_PROFILE}\n      username: me\n",
        }
        for name, text in self.sources.items():
            os.chmod(self.path(name, text), 0o600)
        self.path("events.jsonl", "".join(f'{{"id": {i}}}\n' for i in range(5)))
        self.env = os.environ | {"no_proxy": "127.0.0.1", "WHO": IN_VARIABLE, "VARPULIS_CREDENTIALS": "credentials.yaml"}

    def ask(self, *arguments: str) -> str:
        done = subprocess.run([self.program, *arguments], stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", timeout=60, env=self.env,
                              cwd=self.folder.name, check=False)
        self.said.append(f"{arguments}: {done.stdout}{done.stderr}")
        return self.said[-1]

    def live(self, *arguments: str, until: Callable[[str], bool]) -> str:
        """Stops it once `until` holds for what it has printed."""
        log = pathlib.Path(self.path("live.log"))
        with log.open("w") as output:
            process = subprocess.Popen([self.program, "run", *arguments], stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=self.env, cwd=self.folder.name)
        self.addCleanup(process.kill)
        wait_until(lambda: until(log.read_text(errors="replace")), "the errors of the connectors")
        process.send_signal(signal.SIGTERM)
        process.wait(40)
        self.said.append(log.read_text())
        return self.said[-1]

    def look_everywhere(self) -> None:
        """In all that was said, and in all files but those of the test."""
        files = [path for path in pathlib.Path(self.folder.name).rglob("*") if path.is_file() and path.name not in self.sources]
        places = {f"said {i}": text.encode() for i, text in enumerate(self.said)} | {str(path): path.read_bytes() for path in files}
        found = [(secret, place, text[max(0, text.find(secret.encode()) - 80):][:200]) for place, text in places.items() for secret in SECRETS
                 if secret.encode() in text]
        self.assertEqual(found, [])

    def test_of_a_run_with_everything(self) -> None:
        rejected = pathlib.Path(self.path("bad.jsonl"))  # five rows for each of four sinks
        said = self.live("rules.vpl", "--state-dir", "state", "--record", "recording", "--report", "report.html", "--html", "alerts.html", "--stats",
                         "--dead-letter", "bad.jsonl", until=lambda _: rejected.exists() and rejected.read_bytes().count(b"\n") >= 20)
        self.assertIn("401", said)  # the errors were there
        self.assertIn("***", said)
        self.assertIn("stream P", self.ask("explain", "rules.vpl"))
        for arguments in (["state", "show", "state"], ["connector", "test", "rules.vpl"], ["check", "rules.vpl"], ["check", "rules.vpl", "--format", "json"],
                          ["simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--event-type", "T", "--report", "simulated.html", "--trace"],
                          ["replay", "recording", "--html", "replayed.html"], ["plan", "rules.vpl", "rules.vpl"]):
            self.ask(*arguments)
        recorded = pathlib.Path(self.path("recording/program/0.vpl")).read_text()
        self.assertIn('token: "***"', recorded)
        self.assertIn("me:${env:WHO}@", recorded)
        self.look_everywhere()

    def test_of_programs_with_mistakes(self) -> None:
        rules = self.sources["rules.vpl"]
        for number, (old, new) in enumerate((("token: ", "tokn: x, token: "), ("headers: ", "headers "), ("\")\nstream S", "\nstream S"), (" .emit(id: id)", " .emit(id: )"),
                                             (f'token: "{OF_LOOKUP}"', f'timeout: 1, token: "{OF_LOOKUP}"'), ("http://", "hxtp://"), ("/a?", ":port/a?"),
                                             (f'"{IN_PARAMETER}"', IN_PARAMETER.replace("-", "_")))):
            with self.subTest(new=new):
                name = f"wrong{number}.vpl"
                self.sources[name] = rules.replace(old, new)
                self.path(name, self.sources[name])
                for command in (["check"], ["explain"], ["run"]):
                    text = self.ask(*command, name, *(["events.jsonl", "--event-type", "T"] if command == ["run"] else []))
                self.assertNotEqual(text, "")
        self.look_everywhere()

    def test_of_brokers(self) -> None:
        self.sources["mqtt.vpl"] = (f'connector Bus = mqtt(url: "mqtt://me:{OF_BROKER}@127.0.0.1:{free_port()}")\nstream S = T.from(Bus, topic: "t") .emit(v: value)\n')
        self.path("mqtt.vpl", self.sources["mqtt.vpl"])
        self.assertIn("127.0.0.1", self.live("mqtt.vpl", "--state-dir", "state", "--record", "recording", until=lambda said: "127.0.0.1" in said))
        self.ask("connector", "test", "mqtt.vpl")
        self.look_everywhere()

    def test_of_rows_that_wait_for_a_broker(self) -> None:
        if not Mosquitto.program:
            self.skipTest("mosquitto is not installed")
        broker = Mosquitto()
        self.addCleanup(broker.close)
        broker.keep_for("desk", "t")
        broker.stop()
        self.path("rules.vpl", f"""connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
connector Bus = mqtt(url: "mqtt://me:{OF_BROKER}@127.0.0.1:{broker.port}", qos: 1)
stream S = T.from(Log) .emit(id: id) .to(Bus, topic: "t") .to(Out)
""")
        out = pathlib.Path(self.path("out.jsonl"))
        run = Run(self, "--state-dir", "state")
        wait_until(lambda: out.exists() and out.read_text().count("\n") == 5, "all rows")
        run.stop()
        self.assertIn("5 rows have not reached the sink Bus and are saved", run.said())
        self.look_everywhere()
        broker.start()
        Run(self, "--state-dir", "state")
        self.assertEqual([json.loads(line.split(" ", 2)[2])["id"] for line in broker.fetch("desk", "t", 5)], [0, 1, 2, 3, 4])


if __name__ == "__main__":
    main()
