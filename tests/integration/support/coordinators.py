"""Several coordinators, their engines and workers as processes in the folder of one test."""
import contextlib
import http.client
import signal
import subprocess
import urllib.request
from typing import Any

from api import Answer
from clusters import NATS_SERVER, Member
from frozen import freeze
from port_blocks import port_block
from program import Program
from waiting import wait_until

from server import free_port

ETCD = NATS_SERVER.with_name("etcd")


class Etcd:
    """One member that the coordinators do not run, as for `--etcd`."""

    def __init__(self, test: Program, *options: str) -> None:
        if not ETCD.exists():
            test.skipTest("etcd is missing")
        self.test, self.url, peer = test, f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
        self.arguments = ["--data-dir", test.path("etcd"), "--listen-client-urls", self.url, "--advertise-client-urls", self.url, "--listen-peer-urls", peer,
                          "--initial-advertise-peer-urls", peer, "--initial-cluster", f"default={peer}", *options]
        self.start()
        test.addCleanup(self.kill)

    def start(self) -> None:
        with open(self.test.path("etcd.log"), "a") as log:
            self.process = subprocess.Popen([ETCD, *self.arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={})

        def is_healthy() -> bool:
            with contextlib.suppress(OSError), urllib.request.urlopen(f"{self.url}/health", timeout=5):
                return True
            return False

        wait_until(is_healthy, "etcd")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Coordinators:
    """c1, c2 and so on, with workers w1, w2 and so on. With `etcd` they use that one, and else run one each."""

    def __init__(self, test: Program, *options: str, count: int = 3, workers: int = 2, etcd: Etcd | None = None, survives: bool = False, key: str = "",
                 timeout: float = 6, lease: float = 6, worker_options: tuple[str, ...] = ()) -> None:
        if not ETCD.exists():
            test.skipTest("etcd is missing")
        self.test, self.key, self.worker_options = test, key, worker_options
        first = port_block()
        ports = [first + node for node in range(count)]
        self.urls = [f"http://127.0.0.1:{port}" for port in ports]
        shared = [*(["--nats-server", str(NATS_SERVER)] if survives else []),
                  *(["--checkpoint-store", "store"] if survives and "--checkpoint-store" not in options else []),
                  "--heartbeat-interval", f"{min(timeout / 4, 1)}s", "--heartbeat-timeout", f"{timeout}s", "--lease-time", f"{lease}s", *options]

        def own(node: int) -> list[str]:
            if etcd:
                return ["--etcd", etcd.url]
            return ["--raft-node-id", str(node), "--raft-peers", ",".join(self.urls), "--etcd-server", str(ETCD)]

        self.all = [Member(test, f"c{node}", "coordinator", "--node-name", f"c{node}", *own(node), *shared, key=key, port=port)
                    for node, port in enumerate(ports, 1)]
        self.frozen: set[str] = set()
        self.workers: dict[str, Member] = {}
        self.wait_until_whole()
        for _ in range(workers):
            self.add_worker()

    def running(self) -> list[Member]:
        return [each for each in self.all if each.process.poll() is None and each.name not in self.frozen]

    def freeze(self, coordinator: Member) -> None:
        self.frozen.add(coordinator.name)
        freeze(coordinator.process.pid)

    def thaw(self, coordinator: Member) -> None:
        coordinator.process.send_signal(signal.SIGCONT)
        self.frozen.discard(coordinator.name)

    def raft(self, coordinator: Member) -> dict[str, Any]:
        """Empty: it does not answer."""
        with contextlib.suppress(OSError, http.client.HTTPException):
            return dict(coordinator.call("GET", "/raft/metrics").json)
        return {}

    def leader(self) -> Member:
        """Waits until all that run name the same one of them."""
        found: list[Member] = []

        def is_known() -> bool:
            said = [(each, self.raft(each)) for each in self.running()]
            found[:] = [each for each, raft in said if raft.get("state") == "Leader"]
            named = {raft.get("current_leader") for _, raft in said}
            return len(found) == 1 and len(named) == 1 and None not in named

        self.wait(is_known, "a leader")
        return found[0]

    def standby(self) -> Member:
        leader = self.leader()
        standby = next(each for each in self.running() if each is not leader)
        # It knows the leader a moment before it can forward requests.
        self.wait(lambda: standby.call("GET", "/ready").status == 200, "a ready standby")
        return standby

    def wait(self, condition: Any, what: str, seconds: float = 90) -> None:
        try:
            wait_until(condition, what, seconds)
        except TimeoutError as error:
            raise AssertionError(f"{error}\n{self.logs()}") from None

    def wait_until_whole(self) -> None:
        def is_whole() -> bool:
            status = self.status()
            well = [each for each in status["coordinators"] if "trouble" not in each]
            return len(well) == len(self.all) and "trouble" not in status.get("jetstream", {})

        self.wait(is_whole, "all coordinators")

    def call(self, method: str, path: str, body: Any = None, **headers: str) -> Answer:
        """As a careful client: to one coordinator after the other, until the answer is not "send it again"."""
        last = ""

        def first_answer() -> Answer | None:
            nonlocal last
            for each in self.running():
                try:
                    answer = each.call(method, path, body, **headers)
                except (OSError, http.client.HTTPException) as error:
                    last = repr(error)
                    continue
                if answer.status not in (421, 503):
                    return answer
                last = repr(answer)
            return None

        try:
            return wait_until(first_answer, seconds=90, interval=0.05)
        except TimeoutError:  # an OSError, which callers take for a refused connection
            raise AssertionError(f"{method} {path}: {last}\n{self.logs()}") from None

    def status(self) -> dict[str, Any]:
        return dict(self.call("GET", "/api/v1/cluster/status").json)

    def add_worker(self, *options: str) -> Member:
        name = f"w{len(self.workers) + 1}"
        self.workers[name] = Member(self.test, name, "server", "--coordinator", ",".join(self.urls), "--worker-id", name, *self.worker_options, *options,
                                    key=self.key)
        self.wait(lambda: self.call("GET", f"/api/v1/cluster/workers/{name}").json["takes_no_pipelines"] == "", f"the first report of {name}")
        return self.workers[name]

    def deploy(self, source: str, name: str = "rules") -> None:
        """A change of leader may leave open whether it was written."""
        def is_deployed() -> bool:
            if name not in {each["name"] for each in self.call("GET", "/api/v1/pipelines").json["pipelines"]}:
                with contextlib.suppress(OSError, http.client.HTTPException):
                    answer = self.leader().call("POST", "/api/v1/pipelines", {"name": name, "source": source})
                    self.test.assertIn(answer.status, (201, 421, 503), answer)
                return False
            return True

        self.wait(is_deployed, f"the deployment of {name}")
        self.wait_until_running(name)

    def placement(self, name: str = "rules") -> dict[str, Any]:
        """Empty: it has none."""
        return next((dict(each) for each in self.status()["pipelines"] if each["name"] == name), {})

    def wait_until_running(self, name: str = "rules", away_from: Member | None = None) -> Member:
        """Gives its worker."""
        now: dict[str, Any] = {}

        def runs() -> bool:
            now.clear()
            now.update(self.placement(name))
            return now.get("status") == "running" and "moves_to" not in now and (away_from is None or now["worker_id"] != away_from.name)

        self.wait(runs, f"{name} to run")
        return self.workers[now["worker_id"]]

    def send(self, event: dict[str, Any], key: str, name: str = "rules") -> Answer:
        """It counts once, however often it has to be sent."""
        answer = self.call("POST", f"/api/v1/pipelines/{name}/events", event, idempotency_key=key)
        self.test.assertEqual(answer.status, 200, answer)
        return answer

    def send_and_expect(self, event: dict[str, Any], key: str, row: dict[str, Any], total: int = 1, name: str = "rules") -> None:
        """A `repeated` response has no rows. The pipeline must then have emitted `total` rows since its deployment."""
        answer = self.send(event, key, name)
        is_repeated = answer.json.get("repeated")
        self.test.assertEqual([each["fields"] for each in answer.json["output_events"]], [] if is_repeated else [row], answer)
        if is_repeated:
            self.wait(lambda: self.call("GET", f"/api/v1/pipelines/{name}/metrics").json["output_events_emitted"] == total, f"row {total} after {answer}")

    def logs(self) -> str:
        return "\n".join(f"--- {each.name}\n{each.said()[-3000:]}" for each in (*self.all, *self.workers.values()))
