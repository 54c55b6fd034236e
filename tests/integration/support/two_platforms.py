"""Tests for a build for another platform: it and the native build resume from each other's state."""
import json
import pathlib
import shutil
import subprocess

from api import Api
from connectors import Part
from program import Program
from waiting import wait_until

STORED = pathlib.Path(__file__).resolve().parents[2] / "stored"
LIVE = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Sums = T.from(Log) .partition_by(key) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum) .to(Out)
"""
SUMS = "stream Sums = T .partition_by(key) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"


class TwoPlatforms(Program):
    native: str
    foreign: str

    @property
    def orders(self) -> dict[str, tuple[str, str]]:
        return {"native first": (self.native, self.foreign), "foreign first": (self.foreign, self.native)}

    def by(self, program: str, *arguments: str) -> str:
        self.program = program
        return self.run_program(*arguments).stdout


class StateExchange(Part):
    """A mixin for a subclass of TwoPlatforms."""

    def test_each_goes_on_from_the_checkpoints_of_the_other(self) -> None:
        """One program for each kind of state. Two native runs give the expected output."""
        events = (STORED / "all.jsonl").read_text(encoding="utf-8").splitlines(keepends=True)
        programs = {file.read_text(encoding="utf-8"): file for file in sorted(STORED.glob("*/*/program.vpl"))}
        self.assertGreaterEqual(len(programs), 14)

        def in_two_runs(rules: pathlib.Path, first: str, second: str) -> list[str]:
            shutil.rmtree(self.path("state"), ignore_errors=True)
            return [self.by(program, "run", "-f", str(rules), "--checkpoint-dir", "state", "--json", self.path("all.jsonl", "".join(events[:count])))
                    for program, count in ((first, len(events) // 2), (second, len(events)))]

        for rules in programs.values():
            wanted = in_two_runs(rules, self.native, self.native)
            self.assertNotEqual(wanted[1], "", rules)
            for name, order in self.orders.items():
                with self.subTest(f"{rules.parent.name}, {name}"):
                    self.assertEqual(in_two_runs(rules, *order), wanted)

    def run_live(self, program: str, folder: pathlib.Path, events: list[tuple[str, int]], sums: list[int]) -> None:
        """Adds events, waits until the sums are there, and kills the program, so that its journal alone has the events."""
        with (folder / "events.jsonl").open("a", encoding="utf-8") as file:
            file.writelines(json.dumps({"key": key, "v": v, "note": "n" * 5000}) + "\n" for key, v in events)
        out = folder / "out.jsonl"

        def written() -> list[int]:
            return [json.loads(line)["sum"] for line in out.read_text(encoding="utf-8").splitlines() if line.endswith("}")] if out.exists() else []

        command = [program, "run", "-q", self.path("rules.vpl", LIVE), "--state-dir", "state", "--checkpoint-interval", "1h"]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, cwd=folder) as process:
            try:
                wait_until(lambda: written() == sums or process.poll() is not None, f"the sums {sums}")
            finally:
                process.kill()
        self.assertEqual(written(), sums)

    def test_each_goes_on_from_the_journal_of_the_other(self) -> None:
        for name, (first, second) in self.orders.items():
            with self.subTest(name):
                folder = pathlib.Path(self.path(name))
                folder.mkdir()
                self.run_live(first, folder, [("a", 1), ("a", 2), ("b", 10), ("b", 20), ("b", 30)], [60])
                self.assertRegex(self.by(second, "state", "show", str(folder / "state")), r"after the newest checkpoint: \d+ entr\w+ with 5 messages")
                self.run_live(second, folder, [("a", 4)], [60, 7])

    def test_each_goes_on_from_the_folder_of_a_server_of_the_other(self) -> None:
        """The first event is in a checkpoint, the second in the journal alone."""
        for name, (first, second) in self.orders.items():
            with self.subTest(name):
                self.program = first
                api = Api(self, "--state-dir", name, key="secret")
                pipeline = api.deploy(SUMS)
                api.inject(pipeline, "T", key="å", v=1)
                api.stop()
                api.start()
                api.inject(pipeline, "T", key="å", v=2)
                api.kill()
                self.program = second
                api.start()
                self.assertEqual([row["fields"] for row in api.inject(pipeline, "T", key="å", v=4)], [{"sum": 7}])
                api.stop()
