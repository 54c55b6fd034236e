"""A coordinator, its nats-server and workers as processes in the folder of one test."""
import contextlib
import os
import pathlib
import signal
import ssl
import subprocess
import time
from collections.abc import Sequence
from typing import Any

from api import Answer
from machines import Machine
from options import without_taken_away
from program import Program
from relay import Relay
from waiting import wait_until

from server import free_port

NATS_SERVER = pathlib.Path(__file__).resolve().parents[2] / "build/engines/nats-server"
DEFAULT_TIMEOUT = 15
PAIRS = "stream Pairs = Open as a -> Close where id == a.id as b .within(1h) .emit(id: a.id, took: b.at - a.at)\n"


class Member(Machine):
    """A coordinator or a worker. Its log goes to a file, since that of a pipe would fill up."""

    def __init__(self, test: Program, name: str, command: str, *options: str, key: str = "", keeps_state: bool = True,
                 variables: dict[str, str] | None = None, tls: ssl.SSLContext | None = None, port: int = 0,
                 host: str = "127.0.0.1", inside: Sequence[str] = ()) -> None:
        """`inside` is a command that runs it elsewhere, where it has the address `host`."""
        self.inside = inside
        self.test, self.name, self.key, self.tls, self.variables = test, name, key, tls, variables or {}
        self.port = port or free_port()
        self.url = f"{'https' if tls else 'http'}://{host}:{self.port}"
        self.arguments = [command, "--port", str(self.port), *(["--state-dir", name] if keeps_state and "--state-dir" not in options else []),
                          *(["--api-key", key] if key else []), *options]
        self.log = pathlib.Path(test.path(f"{name}.log"))
        self.launch()
        test.addCleanup(self.kill)
        self.wait_for_start()

    def launch(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen([*self.inside, self.test.program, *without_taken_away(self.arguments)], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            text=True, cwd=self.test.folder.name, env=os.environ | {"TMPDIR": self.test.folder.name} | self.variables)

    def wait_for_start(self, until: str = "/health/started") -> None:
        def has_started() -> bool:
            self.test.assertIsNone(self.process.poll(), self.said())
            with contextlib.suppress(OSError):
                return self.call("GET", until).status == 200
            return False

        wait_until(has_started, f"the start of {self.name}")

    def start(self, until: str = "/health/started") -> None:
        self.launch()
        self.wait_for_start(until)

    def stop(self) -> str:
        self.process.send_signal(signal.SIGTERM)
        self.test.assertEqual(self.process.wait(timeout=60), 0, self.said())
        return self.said()

    def said(self) -> str:
        return self.log.read_text()


class Cluster(Member):
    """The coordinator, with workers called w1, w2 and so on."""

    def __init__(self, test: Program, *options: str, workers: int = 2, survives: bool = True, timeout: float | None = None, key: str = "",
                 keeps_state: bool = True, worker_options: tuple[str, ...] = (), variables: dict[str, str] | None = None,
                 tls: ssl.SSLContext | None = None) -> None:
        if survives and not NATS_SERVER.exists():
            test.skipTest("nats-server is missing")
        self.nats_port = free_port()
        storage = ["--nats-server", str(NATS_SERVER), "--nats-port", str(self.nats_port)] if survives else []
        if survives and "--checkpoint-store" not in options:
            storage += ["--checkpoint-store", "store"]
        # Long enough that a busy machine does not look dead.
        timeout = timeout or (3 if survives else 20)
        times = ["--heartbeat-interval", f"{min(timeout / 4, 1)}s", "--heartbeat-timeout", f"{timeout}s"] if timeout != DEFAULT_TIMEOUT else []
        super().__init__(test, "coordinator", "coordinator", *storage, *times, *options, key=key, keeps_state=keeps_state, variables=variables, tls=tls)
        self.keeps_state, self.worker_options = keeps_state, worker_options
        self.workers: dict[str, Member] = {}
        for _ in range(workers):
            self.add_worker()

    def add_worker(self, *options: str, port: int = 0) -> Member:
        name = f"w{len(self.workers) + 1}"
        self.workers[name] = Member(self.test, name, "server", "--coordinator", self.url, "--worker-id", name, *self.worker_options, *options,
                                    key=self.key, keeps_state=self.keeps_state, variables=self.variables, tls=self.tls, port=port)
        wait_until(lambda: self.ask("GET", f"workers/{name}").json["takes_no_pipelines"] == "", f"the first report of {name}")
        return self.workers[name]

    def add_worker_behind_relay(self) -> Relay:
        """Stopping the relay cuts the calls to the worker, but not its heartbeats."""
        relay = Relay(free_port())
        self.test.addCleanup(relay.close)
        self.add_worker("--advertise-address", f"http://127.0.0.1:{relay.port}", port=relay.behind)
        return relay

    def ask(self, method: str, path: str, body: Any = None, **headers: str) -> Answer:
        return self.call(method, f"/api/v1/cluster/{path}", body, **headers)

    def status(self) -> dict[str, Any]:
        return dict(self.ask("GET", "status").json)

    def placement(self, name: str = "rules") -> dict[str, Any]:
        (found,) = [each for each in self.status()["pipelines"] if each["name"] == name]
        return dict(found)

    def owner(self, name: str = "rules") -> Member:
        return self.workers[self.placement(name)["worker_id"]]

    def wait_until_running(self, name: str = "rules", away_from: Member | None = None, seconds: float = 60) -> Member:
        def runs() -> bool:
            now = self.placement(name)
            return now["status"] == "running" and "moves_to" not in now and (away_from is None or now["worker_id"] != away_from.name)

        try:
            wait_until(runs, f"{name} to run", seconds)
        except TimeoutError as error:
            raise AssertionError(f"{error}: {self.status()}\n{self.logs()}") from None
        return self.owner(name)

    def kill_engine(self) -> None:
        """The coordinator's child, by the id that it tells."""
        wait_until(lambda: self.status()["jetstream"]["up"] and "pid" in self.status()["jetstream"], "JetStream")
        before = self.status()["jetstream"]
        os.kill(before["pid"], signal.SIGKILL)
        wait_until(lambda: self.status()["jetstream"]["restarts"] > before["restarts"], "another nats-server")

    def logs(self) -> str:
        return "\n".join(f"--- {each.name}\n{each.said()[-3000:]}" for each in (self, *self.workers.values()))


def seconds_since(begun: float) -> float:
    return time.monotonic() - begun
