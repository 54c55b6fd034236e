"""The three ways to run a live program, behind one interface: `varpulis run`, a server, and an embedding program."""
import json
import pathlib
import signal
import subprocess
import urllib.error
import urllib.request

from api import Api
from connectors import Run
from program import Program
from waiting import wait_until

from server import free_port

Event = tuple[int, str, int]  # seconds, key, value: of the type T, with the fields k and v


def fields_of(event: Event) -> dict[str, object]:
    return {"k": event[1], "v": event[2]}


class Driver:
    """Each method returns when the program has done it. The state is in the folder `state` of the test."""

    def __init__(self, test: Program, checkpoint_ms: int) -> None:
        self.test, self.checkpoint_ms = test, checkpoint_ms
        self.port = free_port()

    def whole(self, rules: str) -> str:
        """All drivers run the same text. `run` gets its events at this port, the others are handed theirs."""
        return f"connector In = http(port: {self.port})\nstream Events = T.from(In)\n{rules}\n"

    def file(self, name: str) -> pathlib.Path:
        """Where a relative path of the program leads."""
        return pathlib.Path(self.test.path(name))

    def checkpoints(self) -> set[pathlib.Path]:
        return {path for path in pathlib.Path(self.test.path("state")).glob("**/checkpoint-*") if path.suffix == ""}

    def post(self, events: list[Event]) -> None:
        """To the program's own port."""
        body = json.dumps([{"timestamp": 1_700_000_000 + event[0]} | fields_of(event) for event in events]).encode()
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/events", body, {"content-type": "application/json"})

        def is_taken() -> bool:
            try:
                urllib.request.urlopen(request, timeout=60).close()
            except urllib.error.URLError as error:
                if not isinstance(error.reason, ConnectionRefusedError):
                    raise
                return False
            return True

        wait_until(is_taken, "the program listens")

    def start(self, rules: str) -> None:
        """For the first time, or again with the version that ran last."""
        raise NotImplementedError

    def feed(self, events: list[Event]) -> None:
        """They are acknowledged."""
        raise NotImplementedError

    def reload(self, rules: str) -> str:
        """Empty: that version has taken over. Otherwise why not."""
        raise NotImplementedError

    def says(self, text: str) -> bool:
        """Whether the operator was told."""
        return text in pathlib.Path(self.test.path("said")).read_text(encoding="utf-8")

    def kill(self) -> None:
        raise NotImplementedError

    def stop(self) -> None:
        raise NotImplementedError


class ByRun(Driver):
    def start(self, rules: str) -> None:
        self.test.path("rules.vpl", self.whole(rules))
        self.run = Run(self.test, "--state-dir", "state", "--checkpoint-interval", f"{self.checkpoint_ms}ms")

    def feed(self, events: list[Event]) -> None:
        self.post(events)

    def reload(self, rules: str) -> str:
        before = len(self.run.said())
        self.test.path("rules.vpl", self.whole(rules))
        self.run.process.send_signal(signal.SIGHUP)
        wait_until(lambda: any(text in self.run.said()[before:] for text in ("was reloaded", "cannot reload")), "it says what became of the change")
        said = self.run.said()[before:]
        return said if "cannot reload" in said else ""

    def kill(self) -> None:
        self.run.kill()

    def stop(self) -> None:
        self.test.assertEqual(self.run.stop(), 0, self.run.said())


class ByServer(Driver):
    api: Api | None = None
    said = ""

    def server(self) -> Api:
        assert self.api is not None
        return self.api

    def file(self, name: str) -> pathlib.Path:
        (folder,) = pathlib.Path(self.test.path("state/tenants")).glob("*/files")
        return folder / name

    def start(self, rules: str) -> None:
        if self.api is not None:
            return self.api.start()
        self.api = Api(self.test, "--state-dir", "state", "--allow-listen", "--checkpoint-interval", f"{self.checkpoint_ms}ms")
        self.api.deploy(self.whole(rules))
        return None

    def feed(self, events: list[Event]) -> None:
        batch = [{"event_type": "T", "timestamp": 1_700_000_000 + event[0], "fields": fields_of(event)} for event in events]
        answer = self.server().call("POST", "/api/v1/pipelines/rules/events-batch", {"events": batch})
        self.test.assertEqual(answer.status, 200, answer)

    def reload(self, rules: str) -> str:
        answer = self.server().call("POST", "/api/v1/pipelines/rules/reload", {"source": self.whole(rules)})
        return "" if answer.status == 200 else str(answer.json["error"])

    def says(self, text: str) -> bool:
        is_up = self.server().process.poll() is None
        return text in (json.dumps(self.server().call("GET", "/api/v1/overview/rules").json) if is_up else self.said)

    def kill(self) -> None:
        self.server().kill()

    def stop(self) -> None:
        self.said = self.server().stop()


class ByEmbedding(Driver):
    def start(self, rules: str) -> None:
        program = pathlib.Path(self.test.program).with_name("embedded_driver")
        with open(self.test.path("said"), "a", encoding="utf-8") as log:
            self.process = subprocess.Popen([str(program), self.test.path("rules.vpl", self.whole(rules)), "state", str(self.checkpoint_ms)],
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, cwd=self.test.folder.name)
        self.test.addCleanup(self.kill)
        self.test.assertEqual(self.ask(None), "")

    def ask(self, command: str | None) -> str:
        assert self.process.stdin is not None and self.process.stdout is not None
        if command is not None:
            self.process.stdin.write(command + "\n")
            self.process.stdin.flush()
        answer = str(self.process.stdout.readline())
        return "" if answer == "ok\n" else answer or "it has ended"

    def feed(self, events: list[Event]) -> None:
        self.test.assertEqual(self.ask("feed " + " ".join(f"{1_700_000_000 + time} {key} {value}" for time, key, value in events)), "")

    def reload(self, rules: str) -> str:
        return self.ask("reload " + self.test.path("rules.vpl", self.whole(rules)))

    def kill(self) -> None:
        if self.process.returncode is None:
            self.process.kill()
            self.process.communicate()

    def stop(self) -> None:
        self.test.assertEqual(self.ask("stop"), "")
        self.process.communicate(timeout=60)
        self.test.assertEqual(self.process.returncode, 0)
