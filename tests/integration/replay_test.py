"""A live run that was recorded gives the same again, elsewhere and without its connectors."""
import json
import pathlib
import shutil
import signal
import subprocess
import time

from program import Program, assert_names, main

RULES = """import "limits.vpl"
connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream High = Reading.from(Log) .where(v > limit) .emit(v: v, at: timestamp, chance: random()) .to(Out)
stream Sums = Reading .window(7) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)
stream Silent = Reading as a -> NOT Reading .within(1s) .emit(v: a.v)
"""


class Replay(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", RULES)
        self.path("limits.vpl", "const limit = 5\n")
        self.input = pathlib.Path(self.folder.name, "events.jsonl")
        self.input.write_text("", encoding="utf-8")

    def run_live(self, *options: str) -> str:
        """Some readings, a pause in which the clock counts, some more. Returns what came out."""
        process = subprocess.Popen([self.program, "run", "rules.vpl", "--seed", "5", "--idle-timeout", "200ms", *options], stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(process.kill)
        for first, count in ((0, 20), (20, 13)):
            with self.input.open("a", encoding="utf-8") as file:
                file.write("".join(json.dumps({"v": i % 9}) + "\n" for i in range(first, first + count)))
            time.sleep(1.6)
        process.send_signal(signal.SIGTERM)
        out, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0, said)
        return out

    def replay(self, *options: str, code: int = 0) -> "subprocess.CompletedProcess[str]":
        """In another place, where neither program nor events are."""
        with_recording = pathlib.Path(self.folder.name, "elsewhere")
        with_recording.mkdir(exist_ok=True)
        shutil.copytree(pathlib.Path(self.folder.name, "recording"), with_recording / "recording", dirs_exist_ok=True)
        for name in ("rules.vpl", "limits.vpl", "events.jsonl"):
            pathlib.Path(self.folder.name, name).unlink(missing_ok=True)
        return self.run_program("replay", "elsewhere/recording", *options, code=code)

    def test_gives_the_same(self) -> None:
        live = self.run_live("--record", "recording")
        self.assertIn('"Silent"', live)
        self.assertIn('"Sums"', live)
        self.assertEqual(self.replay().stdout, live)
        events = [json.loads(line) for line in self.replay("--events").stdout.splitlines()]
        self.assertEqual([event["v"] for event in events], [i % 9 for i in range(33)])
        first = self.replay("--until", events[19]["timestamp"]).stdout
        self.assertTrue(live.startswith(first) and 0 < len(first) < len(live), first)

    def test_begins_with_the_state_of_the_run(self) -> None:
        self.run_live("--state-dir", "state")
        live = self.run_live("--state-dir", "state", "--record", "recording")
        self.assertEqual(self.replay().stdout, live)

    def test_refuses_what_it_cannot_do(self) -> None:
        self.assertIn("no recording found in none", self.run_program("replay", "none", code=1).stderr)
        self.path("t.jsonl", '{"v": 1}\n')
        assert_names(self.run_program("run", "rules.vpl", "t.jsonl", "--record", "recording", code=1).stderr, "--record", ".from connector")


if __name__ == "__main__":
    main()
