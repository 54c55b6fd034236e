"""`varpulis connector`: types, and whether a program reaches what it uses; what `explain` promises of its results.   usage: connector_test.py PROGRAM"""
import pathlib
import re

from brokers import Mosquitto
from program import Program, main
from server import free_port

STREAM = 'stream S = Reading.from(In) .emit(value: value) .to(Out)\n'
FILE_IN, FILE_OUT = 'connector In = file(path: "in.jsonl")\n', 'connector Out = file(path: "out.jsonl")\n'


class Connector(Program):
    def tried(self, connectors: str, *names: str, code: int = 0) -> dict[str, str]:
        """What `connector test` says of each use."""
        rules = self.path("rules.vpl", connectors + STREAM)
        said = self.run_program("connector", "test", rules, *names, code=code).stdout
        return dict(line.split(": ", 1) for line in said.splitlines())

    def promised(self, connectors: str) -> tuple[str, str]:
        """With a journal, and without."""
        said = self.run_program("explain", self.path("rules.vpl", connectors + STREAM)).stdout
        (row,) = re.findall(r"^  In +Out +(.*?)  +(.*)$", said, re.MULTILINE)
        return row

    def test_types(self) -> None:
        self.assertRegex(self.run_program("connector", "list").stdout, r"(?m)^mqtt +MQTT topics")
        said = self.run_program("connector", "info", "mqtt").stdout
        self.assertIn("Supported in: .from, .to\n", said)
        self.assertRegex(said, r"(?m)^qos +int +connector, .from, .to +Quality of service")
        self.assertIn("unknown connector type mqt", self.run_program("connector", "info", "mqt", code=1).stderr)
        for arguments in (["list", "mqtt"], ["info"], ["info", "mqtt", "x"], ["test"]):
            self.run_program("connector", *arguments, code=2)

    def test_files(self) -> None:
        missing = self.tried(FILE_IN + FILE_OUT, code=1)
        self.assertEqual(missing, {"In .from": "failed: file in.jsonl does not exist. Hint: check the path", "Out .to": "can write out.jsonl"})
        self.path("in.jsonl", '{"value": 1}\n')
        self.assertEqual(self.tried(FILE_IN + FILE_OUT, "In"), {"In .from": "can read in.jsonl"})
        nowhere = self.tried(FILE_IN + 'connector Out = file(path: "no/out.jsonl")\n', code=1)
        self.assertEqual(nowhere["Out .to"], "failed: cannot write no/out.jsonl: no: No such file or directory. Hint: create the directory, or grant this user write access")
        self.assertFalse(pathlib.Path(self.folder.name, "out.jsonl").exists())

    def test_broker(self) -> None:
        broker = Mosquitto("allow_anonymous true")
        self.addCleanup(broker.stop)
        there = f'connector In = mqtt(host: "127.0.0.1", port: {broker.port})\n' + FILE_OUT
        self.assertEqual(self.tried(there)["In .from"], f"connected to 127.0.0.1:{broker.port}")
        gone = self.tried(there.replace(str(broker.port), str(free_port())), code=1)
        self.assertRegex(gone["In .from"], "^failed: .*127.0.0.1")

    def test_promises_by_pair(self) -> None:
        mqtt, hook = 'connector In = mqtt(host: "a")\n', "connector In = http(port: 8080)\n"
        unconfirmed = 'connector In = mqtt(host: "a", qos: 0)\n'
        server = 'connector Out = http(url: "http://a/")\n'
        both = "best effort"
        for connectors, expected in ((FILE_IN + FILE_OUT, ("exactly once", "exactly once")),
                                     (FILE_IN + server, ("at least once", "at least once")),
                                     (mqtt + FILE_OUT, ("at least once", both)),
                                     (hook + server, ("at least once", both)),
                                     (unconfirmed + FILE_OUT, ("at most once", "at most once")),
                                     (FILE_IN + "connector Out = console()\n", (both, both))):
            self.assertEqual(self.promised(connectors), expected, connectors)
        self.assertIn("have the same `Idempotency-Key`", self.run_program("explain", self.path("rules.vpl", FILE_IN + server + STREAM)).stdout)
        self.assertNotIn("after a crash", self.run_program("explain", self.path("rules.vpl", "stream S = Reading .emit(value: value)\n")).stdout)


if __name__ == "__main__":
    main()
