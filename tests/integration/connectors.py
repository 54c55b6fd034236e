"""What every connector has to do, for the tests of each: a subclass says how its server is started, fed and read by clients that are not ours."""
import collections
import contextlib
import json
import pathlib
import random
import subprocess
import time
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any

from program import Program, Row, terminate
from waiting import wait_until
from server import Server

if TYPE_CHECKING:
    Part = Program
else:
    Part = object  # no test by itself: there is no server here


class Run:
    """`varpulis run` with a live program, until it is stopped or killed."""

    def __init__(self, test: Program, *options: str) -> None:
        self.log = pathlib.Path(test.path("said"))
        with self.log.open("a") as log:
            self.process = subprocess.Popen([test.program, "run", "-q", "rules.vpl", *options], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                            stderr=log, cwd=test.folder.name)
        test.addCleanup(self.process.wait)
        test.addCleanup(self.process.kill)

    def said(self) -> str:
        return self.log.read_text(errors="replace")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def stop(self) -> int:
        terminate(self.process)
        return self.process.wait(60)


@contextlib.contextmanager
def output_rolled_back(path: str) -> Iterator[None]:
    """Around the restart of a killed program: waits until it has cut its output file back to the checkpoint.

    Until then the file has rows that the program has yet to write again, and a wait for them would end too early."""
    marker = b'{"event_type": "Uncommitted"}\n'  # the program removes only what looks like its own rows
    with open(path, "ab") as file:
        file.write(marker)
    yield
    wait_until(lambda: marker not in pathlib.Path(path).read_bytes(), f"the rollback of {path}")


class Conformance(Part):
    """`server` is started by setUp of the subclass, which then calls that of the classes below."""
    server: Server
    options = ("--state-dir", "state", "--checkpoint-interval", "200ms")
    seed = 1

    def declaration(self, **changes: str) -> str:
        """`connector C = ...` for the server; `changes` are other values of parameters, as VPL writes them."""
        raise NotImplementedError

    refused: dict[str, str] = {}    # parameters with which the server lets nobody in; none: it lets in everybody
    refusal = ""                    # a regular expression for what is said then
    encrypted: dict[str, str] = {}  # parameters with which the connection is encrypted; none: it cannot be

    def begin(self, rules: str, *options: str, **changes: str) -> Run:
        self.path("rules.vpl", f"{self.declaration(**changes)}\n{rules}\n")
        return Run(self, *(options or self.options))

    def rows(self, name: str = "out.jsonl") -> list[Row]:
        path = pathlib.Path(self.path(name))
        return [json.loads(line) for line in path.read_text().splitlines(keepends=True) if line.endswith("\n")] if path.exists() else []

    def explained(self, rules: str) -> str:
        self.path("rules.vpl", f"{self.declaration()}\n{rules}\n")
        return self.run_program("explain", "rules.vpl").stdout


class SourceConformance(Conformance):
    """A subclass publishes JSON texts; `subscription` is what stands in `.from(C, ...)` to get them."""
    subscription = 'topic: "orders"'
    promise = "exactly once"  # with --state-dir, into a file
    # After a kill the server may send again what it did not know to be safe.
    repeats = False
    kills = 6
    server_kills = 1

    def publish(self, payloads: Iterable[str]) -> None:
        raise NotImplementedError

    def publish_numbers(self, begin: int, end: int) -> None:
        self.publish(json.dumps({"id": i, "name": f"order {i}"}) for i in range(begin, end))

    def rules(self) -> str:
        return (f'connector Out = file(path: "out.jsonl")\n'
                f"stream Seen = Order.from(C, {self.subscription}) .emit(id: id, name: name) .to(Out)")

    def ids(self) -> list[int]:
        return [row["id"] for row in self.rows() if row["event_type"] == "Seen"]

    def wait_for(self, run: Run, last: int) -> None:
        wait_until(lambda: run.process.poll() is not None or last in self.ids(), lambda: f"{last} in {self.ids()[-3:]}: {run.said()[-900:]}",
                   progress=lambda: len(self.ids()))

    def wait_for_all(self, run: Run, count: int) -> None:
        """A server that repeats keeps what an earlier run had fetched until it has waited long enough, and then sends it behind later messages."""
        self.wait_for(run, count - 1)
        if self.repeats:
            wait_until(lambda: run.process.poll() is not None or len(set(self.ids())) >= count, f"all of {count}: {run.said()[-900:]}", 90)

    def check_all(self, count: int, said: str) -> None:
        """Each number is there in its order, and once where that is promised."""
        ids = self.ids()
        if not self.repeats:
            self.assertEqual(ids, list(range(count)), said[-900:])
        self.assertEqual(sorted(set(ids)), list(range(count)), said[-900:])

    def test_events_come_and_a_later_run_goes_on(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.publish_numbers(0, 3)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.publish_numbers(3, 600)
        run = self.begin(self.rules())
        self.wait_for_all(run, 600)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(600, run.said())

    def wait_until_reading(self, run: Run) -> None:
        """Before that a server may forget what is published."""
        wait_until(lambda: "connected" in run.said(), f"connected: {run.said()}")

    def test_a_record_that_is_none_is_kept_aside(self) -> None:
        run = self.begin(self.rules(), *self.options, "--dead-letter", "bad.jsonl")
        self.wait_until_reading(run)
        self.publish(['{"id": 0, "name": "order 0"}', '{"id": ', '{"id": 1, "name": "order 1"}'])
        self.wait_for(run, 1)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(2, run.said())
        self.assertEqual(len(self.rows("bad.jsonl")), 1, run.said())

    def test_whom_the_server_lets_in(self) -> None:
        if not self.refused:
            self.skipTest("the server of this test lets in everybody")
        run = self.begin(self.rules(), *self.options, **self.refused)
        wait_until(lambda: run.process.poll() is not None or self.refused_in(run.said()), "a refusal")
        self.assertRegex(run.said(), self.refusal)
        self.assertNotIn("wrong-secret", run.said())
        run.kill()

    def refused_in(self, said: str) -> bool:
        return "C: " in said

    def test_an_encrypted_connection(self) -> None:
        if not self.encrypted:
            self.skipTest("the server of this test has no certificate")
        run = self.begin(self.rules(), *self.options, **self.encrypted)
        self.wait_until_reading(run)
        self.publish_numbers(0, 3)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(3, run.said())

    def test_stopped_in_the_middle(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.publish_numbers(0, 5000)
        self.wait_for(run, 0)
        self.assertEqual(run.stop(), 0, run.said())
        run = self.begin(self.rules())
        self.wait_for_all(run, 5000)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(5000, run.said())

    def test_explain_says_what_is_promised(self) -> None:
        self.assertIn(self.promise, self.explained(self.rules()))

    def test_nothing_is_lost_whoever_is_killed(self) -> None:
        chance = random.Random(self.seed)
        moments = ["program"] * self.kills + ["server"] * self.server_kills
        chance.shuffle(moments)
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        sent = 0
        for moment in [*moments, "end"]:
            count = chance.randrange(100, 600)
            self.publish_numbers(sent, sent + count)
            sent += count
            time.sleep(chance.random() * 0.3)
            if moment == "program":
                run.kill()
                run = self.begin(self.rules())
            elif moment == "server":
                self.kill_server()
        self.wait_for_all(run, sent)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(sent, f"seed {self.seed}: {run.said()}")

    def kill_server(self) -> None:
        """With what it has acknowledged on its disk."""
        self.server.process.kill()
        self.server.process.wait()
        self.server.start()


class SinkConformance(Conformance):
    """A subclass reads what has arrived; `destination` is what stands in `.to(C, ...)`."""
    destination = 'topic: "alerts"'
    sink_promise = "exactly once"
    doubles = False  # after a kill rows may come twice
    sink_kills = 6
    sink_server_kills = 1

    def received(self) -> list[Row]:
        """All rows that have arrived so far, in their order."""
        raise NotImplementedError

    def sink_rules(self) -> str:
        return (f'connector In = file(path: "in.jsonl")\n'
                f"stream Alert = Order.from(In) .emit(id: id, name: name, share: id / 4.0) .to(C, {self.destination})")

    def append(self, begin: int, end: int) -> None:
        with open(self.path("in.jsonl"), "a") as file:
            file.writelines(json.dumps({"id": i, "name": f'"{i}"\tæ\n'}) + "\n" for i in range(begin, end))

    def wait_for_rows(self, run: Run, last: int) -> None:
        wait_until(lambda: run.process.poll() is not None or any(row["id"] == last for row in self.received()[-50:]), f"{last}: {run.said()[-900:]}")

    def check_received(self, count: int, said: str) -> None:
        rows = self.received()
        ids = [row["id"] for row in rows]
        if not self.doubles:
            self.assertEqual(ids, list(range(count)), said[-900:])
        self.assertEqual(sorted(set(ids)), list(range(count)), said[-900:])
        counts: collections.Counter[Any] = collections.Counter()
        for row in rows:
            self.assertEqual((row["name"], row["share"]), (f'"{row["id"]}"\tæ\n', row["id"] / 4))
            counts[row["id"]] += 1

    def test_rows_arrive_as_they_are(self) -> None:
        self.append(0, 3)
        run = self.begin(self.sink_rules())
        self.wait_for_rows(run, 2)
        self.append(3, 3000)
        self.wait_for_rows(run, 2999)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_received(3000, run.said())

    def test_the_program_waits_while_the_server_is_away(self) -> None:
        self.append(0, 3)
        run = self.begin(self.sink_rules())
        self.wait_for_rows(run, 2)
        self.server.process.kill()
        self.server.process.wait()
        self.append(3, 2000)
        time.sleep(1)  # the length of the outage
        self.server.start()
        self.wait_for_rows(run, 1999)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_received(2000, run.said())

    def test_explain_says_how_often_rows_come(self) -> None:
        self.assertIn(self.sink_promise, self.explained(self.sink_rules()))

    def test_no_row_is_lost_whoever_is_killed(self) -> None:
        chance = random.Random(self.seed)
        moments = ["program"] * self.sink_kills + ["server"] * self.sink_server_kills
        chance.shuffle(moments)
        self.append(0, 1)
        run = self.begin(self.sink_rules())
        sent = 1
        for moment in [*moments, "end"]:
            count = chance.randrange(100, 600)
            self.append(sent, sent + count)
            sent += count
            time.sleep(chance.random() * 0.4)
            if moment == "program":
                run.kill()
                run = self.begin(self.sink_rules())
            elif moment == "server":
                self.server.process.kill()
                self.server.process.wait()
                self.server.start()
        self.wait_for_rows(run, sent - 1)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_received(sent, f"seed {self.seed}: {run.said()}")
