"""What a live program tells of its way in and out, when it is asked and at its end.   usage: live_statistics_test.py PROGRAM"""
import json
import pathlib
import signal
import subprocess

from program import Program, main
from waiting import wait_until

RULES = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Large = Order.from(Log) .where(total > 10) .emit(total: total) .to(Out)
"""


class LiveStatistics(Program):
    def begin(self, *options: str) -> "subprocess.Popen[str]":
        self.path("rules.vpl", RULES)
        self.path("events.jsonl", "".join(json.dumps({"total": total}) + "\n" for total in (5, 15, 25)))
        process = subprocess.Popen([self.program, "run", "-q", "rules.vpl", "--state-dir", "state", *options], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE,
                                   text=True, cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        out = pathlib.Path(self.folder.name, "out.jsonl")
        wait_until(lambda: out.exists() and out.read_text(encoding="utf-8").count("\n") >= 2, "two rows")
        return process

    def end(self, process: "subprocess.Popen[str]") -> str:
        process.send_signal(signal.SIGTERM)
        said = process.communicate(timeout=30)[1]
        self.assertEqual(process.returncode, 0, said)
        return said

    def test_a_signal_asks(self) -> None:
        process = self.begin()
        assert process.stderr is not None
        process.send_signal(signal.SIGUSR1)
        said = ""
        while "newest checkpoint" not in said:
            line = process.stderr.readline()
            self.assertNotEqual(line, "", said)
            said += line
        self.assertRegex(said, r"(?m)^  Large +3 +2 +2$")
        self.assertRegex(said, r"(?m)^  Log +3 +20.*Z +open$")
        self.assertRegex(said, r"(?m)^  Out +2 +0 +0 +0 +open$")
        self.assertRegex(said, r"3 messages consumed, 0 B buffered · journal: 1.0 MB, \d+ syncs \(mean ")
        self.assertNotIn("journal:", self.end(process))

    def test_a_pipe_has_no_connectors(self) -> None:
        run = self.start("run", "-e", "stream S = Order .emit(id: id)")
        self.assertIn('"id": 1', run.ask('{"type": "Order", "id": 1}'))
        run.process.send_signal(signal.SIGUSR1)
        assert run.process.stderr is not None
        said = [run.process.stderr.readline() for _ in range(2)]
        self.assertRegex("".join(said), r"^  stream +rows in +rows out +outputs\n  S +1 +1 +1\n$")
        self.assertEqual(run.end(), "1 event · 1 output · 0 dropped\n")

    def test_the_end_has_them_for_machines(self) -> None:
        said = self.end(self.begin("--stats=json"))
        live = json.loads(said.splitlines()[-1])["live"]
        self.assertEqual((live["messages"], live["waiting_bytes"], live["behind_seconds"]), (3, 0, 0))
        self.assertGreater(live["journal_bytes"], 0)
        self.assertGreaterEqual(live["checkpoint_age_seconds"], 0)
        (source,) = live["sources"]
        self.assertEqual((source["connector"], source["state"], source["messages"]), ("Log", "open", 3))
        self.assertEqual(live["sinks"], [{"connector": "Out", "state": "open", "rows_sent": 2, "rows_waiting": 0, "rows_refused": 0, "retries": 0}])


if __name__ == "__main__":
    main()
