"""A live program that is killed and then changed, or changed and then killed, writes what one writes that was changed in good order."""
import json
import os
import pathlib
import signal
import subprocess

from program import Program, main
from receiver import Receiver
from waiting import wait_until

HEAD = """connector Log = file(path: "events.jsonl")
connector Old = file(path: "old.jsonl")
connector New = file(path: "new.jsonl")
"""
OLD = HEAD + """stream Large = Order.from(Log) .where(total > 10) .emit(id: id, by: "old") .to(Old)
stream Sums = Order .window(4) .aggregate(last: last(id), sum: sum(total)) .emit(last: last, sum: sum) .to(Old)
"""
NEW = HEAD + """stream Large = Order.from(Log) .where(total > 30) .emit(id: id, by: "new") .to(New)
stream Sums = Order .window(4) .aggregate(last: last(id), sum: sum(total)) .emit(last: last, sum: sum) .to(New)
"""
STATE = ("--state-dir", "state", "--checkpoint-interval", "1h")


class ChangedProgram(Program):
    def setUp(self) -> None:
        super().setUp()
        self.root = pathlib.Path(self.folder.name)
        self.taken = 0

    def begin(self, rules: str, *options: str) -> "subprocess.Popen[str]":
        self.path("rules.vpl", rules)
        process = subprocess.Popen([self.program, "run", "-q", "rules.vpl", *STATE, *options], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                                   cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def end(self, process: "subprocess.Popen[str]", how: signal.Signals = signal.SIGTERM) -> str:
        process.send_signal(how)
        _, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0 if how == signal.SIGTERM else -how, said)
        return said

    def written(self, name: str) -> list[dict[str, object]]:
        path = self.root / name
        return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines() if line.endswith("}")] if path.exists() else []

    def take(self, count: int, name: str) -> None:
        """Orders, the last of which is large, so that its row in this file says that all were taken."""
        with (self.root / "events.jsonl").open("a", encoding="utf-8") as file:
            for i in range(self.taken, self.taken + count):
                total = 20 if i + 1 < self.taken + count else 40
                file.write(json.dumps({"event_type": "Order", "timestamp": f"2026-03-02T09:00:{i:02}Z", "id": i, "total": total}) + "\n")
        self.taken += count
        wait_until(lambda: any(row.get("id") == self.taken - 1 for row in self.written(name)), lambda: self.written(name))

    def begin_anew(self) -> None:
        for path in self.root.rglob("*"):
            if path.is_file():
                path.unlink()
        self.taken = 0

    def outputs(self) -> tuple[list[dict[str, object]], list[dict[str, object]]]:
        return self.written("old.jsonl"), self.written("new.jsonl")

    def go_on_with_the_new_one(self, how: signal.Signals) -> None:
        """Five orders, and another one after a restart."""
        process = self.begin(NEW)
        self.take(5, "new.jsonl")
        self.end(process, how)
        process = self.begin(NEW)
        self.take(1, "new.jsonl")
        self.end(process)

    def changed_in_good_order(self) -> tuple[list[dict[str, object]], list[dict[str, object]]]:
        """Six orders for the old program, six for the new one: one window has two of each."""
        process = self.begin(OLD)
        self.take(6, "old.jsonl")
        self.end(process)
        self.go_on_with_the_new_one(signal.SIGTERM)
        outputs = self.outputs()
        self.assertEqual([row["id"] for row in outputs[0] if "id" in row], list(range(6)))
        self.assertEqual([row["sum"] for row in outputs[1] if "sum" in row], [100, 120])
        self.begin_anew()
        return outputs

    def test_killed_and_then_changed(self) -> None:
        expected = self.changed_in_good_order()
        process = self.begin(OLD)
        self.take(6, "old.jsonl")
        self.end(process, signal.SIGKILL)
        self.go_on_with_the_new_one(signal.SIGKILL)
        self.assertEqual(self.outputs(), expected)

    def test_changed_while_it_runs_and_then_killed(self) -> None:
        expected = self.changed_in_good_order()
        process = self.begin(OLD, "--watch")
        self.take(6, "old.jsonl")
        self.path("rules.vpl", NEW)
        assert process.stderr is not None
        while "was reloaded after 6 events" not in process.stderr.readline():
            self.assertIsNone(process.poll())
        self.take(5, "new.jsonl")
        self.end(process, signal.SIGKILL)
        process = self.begin(NEW)
        self.take(1, "new.jsonl")
        self.assertNotIn("previous version", self.end(process))
        self.assertEqual(self.outputs(), expected)

    def test_the_old_one_says_what_becomes_of_it(self) -> None:
        process = self.begin(OLD)
        self.take(2, "old.jsonl")
        self.end(process, signal.SIGKILL)
        process = self.begin(NEW.replace("window(4)", "window(5)"))
        self.take(1, "new.jsonl")
        said = self.end(process)
        self.assertIn("rules.vpl has changed; the previous version processes the pending journal entries first", said)
        self.assertRegex(said, r"Sums +state reset: .*window\(5\)")
        self.assertEqual([row["id"] for row in self.written("old.jsonl")], [0, 1])

    def test_one_that_cannot_run_any_more_leaves_it_to_the_new_one(self) -> None:
        process = self.begin(OLD)
        self.take(2, "old.jsonl")
        self.end(process, signal.SIGKILL)
        kept = self.root / "state" / "program"
        kept.write_text(kept.read_text(encoding="utf-8").replace(".where(total > 10)", ".whale(total > 10)"), encoding="utf-8")
        process = self.begin(NEW)
        self.take(1, "new.jsonl")
        self.assertRegex(self.end(process), r"the new version processes the pending journal entries: the previous version no longer compiles: .*whale")
        self.assertEqual([row["id"] for row in self.written("new.jsonl")], [1, 2])

    def test_its_secrets_are_those_of_the_new_one(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        hook = f'connector Hook = http(url: "http://127.0.0.1:{receiver.server_port}/a",\n  token: "zq-secret")\n'
        old = hook + OLD.replace('.emit(id: id, by: "old") .to(Old)', '.emit(id: id, by: "old") .to(Old) .to(Hook)')
        # A row that was confirmed would not be sent again.
        not_yet = (503, {"Retry-After": "3600"}, "")
        receiver.answers.append(not_yet)
        process = self.begin(old)
        self.take(1, "old.jsonl")
        receiver.wait_for(1)
        self.end(process, signal.SIGKILL)
        self.assertNotIn("zq-secret", (self.root / "state" / "program").read_text(encoding="utf-8"))
        process = self.begin(hook + NEW)
        self.take(1, "new.jsonl")
        self.end(process)
        requests = receiver.wait_for(2)
        self.assertEqual([(json.loads(body)["id"], headers["Authorization"]) for _, body, headers in requests], [(0, "Bearer zq-secret")] * 2)
        # Another server gets none of them, and the new program has what it needs.
        process = self.begin(old)
        self.take(1, "old.jsonl")
        receiver.wait_for(3)
        self.end(process, signal.SIGKILL)
        process = self.begin(NEW)
        self.take(1, "new.jsonl")
        self.assertIn("secrets are not stored with the previous program version, and `connector Hook = http(", self.end(process))


if __name__ == "__main__":
    os.environ["NO_COLOR"] = "1"
    main()
