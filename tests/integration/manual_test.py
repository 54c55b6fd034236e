"""The commands of docs/guide/cli.md, which are the examples of `--help`, work as they stand there."""
import os
import pathlib
import re
import shutil
import subprocess

from api import Api
from clusters import Cluster, Member
from program import Program, main

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs" / "guide" / "cli.md"
EXAMPLES = re.compile(r"^```\n(# .*?)^```", re.DOTALL | re.MULTILINE)
# What no test can run, by an expression that finds the command.
NOT_RUN = {
    "--watch": "goes on until it is stopped",
    "--realtime": "takes a minute",
    "varpulis demo$": "takes ten seconds; the next one is the same at once",
    "git diff": "needs a repository",
    "/usr/local": "writes into the system",
    "--from 2026": "names the time of a recording",
    "varpulis server": "goes on until it is stopped",
    "varpulis coordinator": "goes on until it is stopped",
    "varpulis cluster init": "goes on until it is stopped, at the address of this machine",
    "varpulis logs": "goes on until it is stopped",
    "mcp --http": "goes on until it is stopped",
    "--tenant acme": "needs a tenant",
    "--backfill-from": "needs a broker",
    "backup s3:": "needs a bucket",
    "state repair": "needs a journal that is damaged",
}

RULES = """stream Hot = Reading .where(value > 90) .emit(value: value)

stream Guessed = Login{3} where not ok as failed .partition_by(user) .within(10m) .emit(user: user)

stream Soon = Login where not ok as failed
    -> Login where ok
    .partition_by(user)
    .within(10m)
    .forecast(warmup: 2)
    .emit(user: user)
"""
TEST = """# a hot reading is told
--- program
stream Hot = Reading .where(value > 90) .emit(value: value)
--- input
@0s  Reading {value: 95}
--- expect
@0s  Hot {value: 95}
"""


def event(minute: int, fields: str) -> str:
    return f'{{"timestamp": "2026-03-02T10:0{minute}:00Z", {fields}}}\n'


EVENTS = "".join([event(0, '"type": "Reading", "value": 95'),
                  *(event(minute, '"type": "Login", "user": "u42", "ok": false') for minute in (1, 2, 3)),
                  event(4, '"type": "Login", "user": "u42", "ok": true')])


def commands() -> list[str]:
    return [line for block in EXAMPLES.findall(PAGE.read_text()) for line in block.splitlines() if not line.startswith("#")]


class Commands(Program):
    def record(self) -> None:
        """A run of a program with connectors, which the commands replay."""
        self.path("live.vpl", 'connector Log = file(path: "events.jsonl")\nstream Hot = Reading.from(Log) .where(value > 90) .emit(value: value)\n'
                  "stream Guessed = Login{3} where not ok as failed .partition_by(user) .within(10m) .emit(user: user)\n")
        process = subprocess.Popen([self.program, "run", "live.vpl", "--record", "recording"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.DEVNULL, cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        assert process.stdout is not None
        self.assertIn(b"95", process.stdout.readline())
        process.terminate()
        self.assertEqual(process.wait(timeout=30), 0)

    def prepare(self) -> None:
        """The files that the commands name, anew for each."""
        folder = pathlib.Path(self.folder.name)
        for name in ("rules", "state"):
            shutil.rmtree(folder / name, ignore_errors=True)
        for name in ("rules", ".config/fish/completions"):
            (folder / name).mkdir(parents=True, exist_ok=True)
        for name in ("rules.vpl", "new-rules.vpl", "clean.vpl", "rules/hot.vpl"):
            self.path(name, RULES if name != "clean.vpl" else "stream Clean = Reading .where(value > 0) .emit as Reading (value: value)\n")
        for source, name in (("rules", "sigma"), ("logs", "logs")):
            shutil.copytree(PAGE.parents[2] / "examples/sigma" / source, folder / name, dirs_exist_ok=True)
        self.path("rules/hot.scn", TEST)
        for name in ("e", "events", "monday", "tuesday", "day", "history", "attack", "slow"):
            self.path(f"{name}.jsonl", EVENTS)
        self.path("harmless.jsonl", event(0, '"type": "Reading", "value": 5'))
        self.path("events.evt", '@0s Reading {value: 95}\n@1s Reading {value: 5}\n')
        self.path("readings.csv", "timestamp,value\n2026-03-02T10:00:00Z,95\n")
        self.path("prices.csv", "timestamp,price\n2026-03-02T10:00:00Z,95\n")
        self.path("query.sql", "SELECT price FROM prices WHERE price > 90\n")
        self.path("hot.vpl", "let limit = 90\nlet hold = 5m\nstream Hot = Reading .where(value > limit) .throttle(hold) .emit(value: value)\n")
        self.path("incidents.csv", "start,end\n2026-03-02T10:00:00Z,2026-03-02T10:30:00Z\n")
        self.path("master.key", self.run_program("generate-master-key").stdout)
        self.path("credentials.yaml", "version: 1\nprofiles:\n  plant:\n    properties:\n      password: secret\n")
        for name in ("master.key", "credentials.yaml"):
            (folder / name).chmod(0o600)
        self.run_program("run", "rules.vpl", "events.jsonl", "--checkpoint-dir", "state")

    def test_examples_run(self) -> None:
        server = Api(self, "--state-dir", "server")
        second = Api(self, "--state-dir", "second")
        cluster = Cluster(self, workers=0, survives=False)
        Member(self, "worker-1", "server", "--coordinator", cluster.url, "--worker-id", "worker-1")
        environment = os.environ | {"HOME": self.folder.name, "PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}",
                                    "VARPULIS_SERVER": server.url}
        self.prepare()
        self.record()
        ran = 0
        for command in commands():
            if any(re.search(part, command) for part in NOT_RUN) or not all(shutil.which(tool) for tool in re.findall(r"\| (jq|man)\b", command)):
                continue
            ran += 1
            with self.subTest(command):
                self.prepare()
                if not any(each["name"] == "rules" for each in server.call("GET", "/api/v1/pipelines").json["pipelines"]):
                    server.deploy(RULES)
                if "generate-master-key -o" in command:
                    os.unlink(self.path("master.key"))
                if "rollback" in command:
                    server.call("POST", "/api/v1/pipelines/rules/reload", {"source": f"{RULES}# {ran}\n"})
                if "varpulis verify" in command:
                    server.inject("rules", "Reading", value=5)
                second.call("DELETE", "/api/v1/pipelines/rules")
                line = command.replace("https://second:9000", second.url) + (f" --server {second.url}" if "varpulis restore" in command else "")
                line += f" --server {cluster.url}" if "varpulis cluster" in command else ""
                if "scale rules --workers" in command:
                    cluster.command("deploy", self.path("rules.vpl", RULES.splitlines()[0]), "--partitions", "4", "--partition-mode", "independent")
                    line += f" --server {cluster.url}; status=$?; varpulis undeploy rules --server {cluster.url} && exit $status"
                if command == "varpulis status --check":  # on a slow host, the earlier pipelines have been silent for too long
                    fresh = Api(self, "--state-dir", "fresh")
                    fresh.deploy(RULES)
                    line += f" --server {fresh.url}"
                done = subprocess.run(["bash", "-o", "pipefail", "-c", line], cwd=self.folder.name, env=environment, stdin=subprocess.DEVNULL,
                                      capture_output=True, encoding="utf-8", timeout=60, check=False)
                self.assertEqual(done.returncode, 0, done.stdout[-500:] + done.stderr[-900:])
        self.assertGreater(ran, 40)

    def test_every_reason_has_its_command(self) -> None:
        for part in NOT_RUN:
            self.assertTrue(any(re.search(part, command) for command in commands()), part)


if __name__ == "__main__":
    main()
