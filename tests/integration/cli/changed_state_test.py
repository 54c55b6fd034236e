"""Programs resume from the checkpoint of another version of the program, or of an earlier release."""
import json
import pathlib
import shutil

from program import Program, assert_names, main
from stored_test import STORED, unpack


class Resuming(Program):
    def resume(self, rules, events, *options, state="state"):
        """The rows of a run that continues the checkpoint. Each call has an input file of its own."""
        self.path("rules.vpl", rules + "\n")
        name = f"{len(list(pathlib.Path(self.folder.name).glob('*.evt')))}.evt"
        self.path(name, events.replace("; ", "\n") + "\n")
        done = self.run_program("run", "rules.vpl", name, "--checkpoint-dir", state, *options)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        return [{key: value for key, value in row.items() if key not in ("event_type", "timestamp")} for row in rows]

    def released(self, name):
        """The program and the state directory of a checkpoint from before keys stayed with their rows."""
        unpack(STORED / "0c655feb" / "undivided.tar.gz", self.folder.name)
        return pathlib.Path(self.path(f"{name}/program.vpl")).read_text(encoding="utf-8").strip(), f"{name}/state"


class InheritedKeys(Resuming):
    """Each checkpoint has a Fail and a Login of ann at 1s and 2s, and of bob at 3s and 4s."""

    EVENTS = '@5s Fail {user: "ann"}; @6s Login {user: "ann"}; @7s Fail {user: "ann"}; @8s Login {user: "ann"}'

    def check(self, name, wanted, *reason):
        for workers in ("1", "3"):
            with self.subTest(name, workers=workers):
                rules, state = self.released(name)
                assert_names(self.run_program("plan", f"{name}/program.vpl", "--state", state).stdout, *reason)
                self.assertCountEqual(self.resume(rules, self.EVENTS, "--workers", workers, state=state), wanted)
                self.assertIn("unchanged", self.run_program("plan", f"{name}/program.vpl", "--state", state).stdout)
                shutil.rmtree(self.path(name))

    def test_an_open_window_is_emitted_as_stored(self):
        for name in ("tumbling", "session", "hopping", "fork", "selected"):
            self.check(name, [{"key": "default", "n": 2}, {"key": "ann", "n": 2}], "window(", "as stored")
        # The last Login was still waiting for the watermark.
        self.check("watermark", [{"key": "default", "n": 1}, {"key": "bob", "n": 1}, {"key": "ann", "n": 2}], "window(", "as stored")
        self.check("rows", [{"user": user} for user in ("ann", "bob", "ann", "ann")], "window(", "as stored")

    def test_throttle_and_prev_restart(self):
        self.check("throttle", [{"user": "ann"}], "state reset", "throttle")
        self.check("per", [{"user": "ann"}], "state reset", "throttle")
        self.check("prev", [{"before": None}, {"before": "ann"}], "state reset", "prev(")


if __name__ == "__main__":
    main()
