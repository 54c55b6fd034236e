"""A program that runs gets other connectors: nothing is lost, nothing is taken twice, and nothing blocks it.

usage: changed_connectors_test.py PROGRAM
"""
import json
import pathlib
import socket
import urllib.request

from api import Answer, Api
from connectors import Run
from program import Program, Row, main
from receiver import Receiver
from sources import installed
from waiting import wait_until

from server import free_port

PROGRAMS = "/api/v1/pipelines"
ARCHIVE = 'connector Archive = file(path: "out.jsonl")\n'


def to_hook(port: int, version: int = 1) -> str:
    return f'connector Hook = http(url: "http://127.0.0.1:{port}/")\nstream Out = T .emit(v: v, version: {version}) .to(Hook)\n'


def rows_of(path: pathlib.Path) -> list[Row]:
    return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines(keepends=True) if line.endswith("\n")] if path.exists() else []


class Changed(Program):
    def setUp(self) -> None:
        super().setUp()
        self.closed = socket.socket()  # refuses connections
        self.addCleanup(self.closed.close)
        self.closed.bind(("127.0.0.1", 0))
        self.closed_port = int(self.closed.getsockname()[1])

    def receiver(self, port: int = 0) -> Receiver:
        receiver = Receiver(port=port)
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        return receiver

    def received(self, receiver: Receiver, count: int) -> list[tuple[int, int]]:
        rows = [json.loads(body) for _, body, _ in receiver.wait_for(count)]
        return [(row["v"], row["version"]) for row in rows]


class OnServer(Changed):
    def serve(self, *options: str) -> None:
        self.api = Api(self, "--allow-listen", *options)

    def reload(self, text: str) -> Answer:
        return self.api.call("POST", f"{PROGRAMS}/rules/reload", {"source": text})

    def file(self, name: str) -> pathlib.Path:
        (folder,) = pathlib.Path(self.path("state/tenants")).glob("*/files")
        return folder / name

    def events(self) -> int:
        return int(self.api.call("POST", f"{PROGRAMS}/rules/checkpoint").json["events_processed"])

    def test_ports_stay_open_whether_a_reload_succeeds_or_not(self) -> None:
        for options in ((), ("--state-dir", "state")):
            self.serve(*options)
            web, log = free_port(), free_port()
            text = (f'connector Web = http(port: {web})\nconnector Log = syslog(port: {log}, transport: "tcp", format: "lines")\n'
                    "stream Posted = T.from(Web) .emit()\nstream Logged = L.from(Log) .emit()\n")
            more = "connector More = http(port: {})\nstream Further = M.from(More) .emit()\n"
            self.api.deploy(text)
            for round_number, (added, status) in enumerate((("", 200), (more.format(self.closed_port), 503), (more.format(free_port()), 200), (more.format(web), 503), ("", 200)), 1):
                self.assertEqual(self.reload(text + added).status, status)
                with urllib.request.urlopen(f"http://127.0.0.1:{web}/events", b'{"v": 1}', timeout=60) as answer:
                    self.assertEqual(answer.status, 200)
                with socket.create_connection(("127.0.0.1", log)) as sender:
                    sender.sendall(b"a line\n")
                wait_until(lambda count=2 * round_number: self.events() == count, "both events are taken")  # type: ignore[misc]
            self.api.stop()

    def test_a_file_is_read_once_through_all_reloads(self) -> None:
        if not installed("kafka"):
            self.skipTest("varpulis_kafka.so is not there")
        self.serve("--state-dir", "state")
        text = ARCHIVE + 'connector In = file(path: "in.jsonl")\nstream Out = T.from(In) .emit(v: v) .to(Archive)\n'
        as_kafka = text.replace('file(path: "in.jsonl")', f'kafka(brokers: "127.0.0.1:{self.closed_port}", topic: "t")')
        more = text + 'connector More = file(path: "more.jsonl")\nstream Further = M.from(More) .emit()\n'
        self.api.deploy(text)
        count = 0
        for changed, status in [(more, 200), (as_kafka, 503), (text, 200), (as_kafka, 503)] * 3:
            with self.file("in.jsonl").open("a", encoding="utf-8") as lines:
                lines.writelines(f'{{"v": {v}}}\n' for v in range(count, count + 20_000))
            wait_until(lambda before=count: self.events() > before, "the file is being read")  # type: ignore[misc]
            count += 20_000
            answer = self.reload(changed)
            self.assertEqual(answer.status, status, answer)
        self.assertIn("rename the connector", answer.json["error"])
        self.api.kill()
        self.api.start()
        wait_until(lambda: self.events() >= count, "all is read")
        self.api.stop()
        self.assertEqual([row["v"] for row in rows_of(self.file("out.jsonl"))], list(range(count)))

    def test_after_a_kill_the_new_version_takes_no_event_of_the_old_one(self) -> None:
        self.serve("--state-dir", "state")
        self.api.deploy(to_hook(self.closed_port))
        for v in (1, 2):
            self.api.inject("rules", "T", v=v)
        self.assertEqual(self.reload(to_hook(self.closed_port, version=2)).status, 200)
        self.api.inject("rules", "T", v=3)
        self.api.kill()
        self.closed.close()
        receiver = self.receiver(self.closed_port)
        self.api.start()
        self.assertEqual(self.received(receiver, 3), [(1, 1), (2, 1), (3, 2)])

    def test_rows_for_an_address_of_before_become_dead_letters(self) -> None:
        for is_killed in (False, True):
            self.serve("--state-dir", f"state-{is_killed}", "--checkpoint-interval", "10ms")
            receiver = self.receiver()
            self.api.deploy(to_hook(self.closed_port))
            self.api.inject("rules", "T", v=1)
            self.assertEqual(self.reload(to_hook(receiver.server_port, version=2)).status, 200)
            if is_killed:
                self.api.kill()
                self.api.start()
            for v in (2, 3):
                self.api.inject("rules", "T", v=v)
            self.assertEqual(self.received(receiver, 2), [(2, 2), (3, 2)])
            wait_until(lambda: bool(self.api.call("GET", f"{PROGRAMS}/rules/dlq").json["entries"]), "the row is given up")
            self.assertIn("Hook: 1 row was not delivered and will not be retried", " ".join(self.api.call("GET", "/api/v1/overview/rules").json["notes"]))
            self.assertEqual(self.api.call("POST", f"{PROGRAMS}/rules/dlq/replay", {}).json["replayed"], 1)
            self.assertEqual(self.received(receiver, 3), [(2, 2), (3, 2), (1, 1)])
            self.api.stop()


class Watched(Changed):
    SOURCE = 'connector In = file(path: "in.jsonl")\nstream Read = T.from(In) .emit()\n'

    def append(self, v: int) -> None:
        with open(self.path("in.jsonl"), "a", encoding="utf-8") as lines:
            lines.write(f'{{"v": {v}}}\n')

    def test_what_cannot_be_opened_is_not_taken_over(self) -> None:
        receiver = self.receiver()
        text = self.SOURCE + to_hook(receiver.server_port)
        self.path("rules.vpl", text)
        run = Run(self, "--watch", "--state-dir", "state")
        others = ('connector Other = file(path: ".")\nstream More = T .emit() .to(Other)\n',
                  f"connector Other = http(port: {self.closed_port})\nstream More = M.from(Other) .emit()\n")
        for count, other in enumerate(others, 1):
            self.append(count)
            receiver.wait_for(count)
            self.path("next.vpl", self.SOURCE + to_hook(receiver.server_port, version=2) + other)
            pathlib.Path(self.path("next.vpl")).replace(self.path("rules.vpl"))
            wait_until(lambda count=count: run.said().count("cannot reload") == count, "it is refused")  # type: ignore[misc]
        self.append(3)
        self.assertEqual(self.received(receiver, 3), [(1, 1), (2, 1), (3, 1)])
        self.assertEqual(run.stop(), 0, run.said())

    def test_a_sink_that_takes_nothing_does_not_keep_its_new_address_away(self) -> None:
        for way in ("watched", "restarted"):
            receiver = self.receiver()
            self.path("rules.vpl", self.SOURCE + to_hook(self.closed_port))
            self.path("in.jsonl", '{"v": 1}\n')
            self.path("said", "")
            options = ("--watch", "--state-dir", way, "--checkpoint-interval", "10ms")
            run = Run(self, *options)
            wait_until(lambda run=run: "Hook: delivery is failing" in run.said(), "it says so")  # type: ignore[misc]
            if way == "restarted":
                run.kill()
            self.path("rules.vpl", self.SOURCE + to_hook(receiver.server_port, version=2))
            if way == "restarted":
                run = Run(self, *options)
            wait_until(lambda run=run: "Hook: 1 row was not delivered and will not be retried" in run.said(), "the row is given up")  # type: ignore[misc]
            self.append(2)
            self.assertEqual(self.received(receiver, 1), [(2, 2)])
            self.assertEqual(run.stop(), 0, run.said())
            (letter,) = rows_of(pathlib.Path(self.path(way), "dead-letters.jsonl"))
            self.assertIn('"v": 1', json.dumps(letter).replace("\\", ""))


if __name__ == "__main__":
    main()
