"""Helpers for tests of cluster health: probe results, and three nodes with one small disk each."""
import contextlib
import http.client
import json
import re
import subprocess
import threading
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from counted_load import KEY, call
from machine_test import Host
from program import Program
from small_machine import SmallDisk
from waiting import wait_until


def get(url: str) -> tuple[int, str]:
    """The status is 0 if there is no response."""
    try:
        with urllib.request.urlopen(urllib.request.Request(url, headers={"x-api-key": KEY}), timeout=30) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()
    except (OSError, http.client.HTTPException):
        return 0, ""


def readiness(url: str) -> int:
    return get(f"{url}/ready")[0]


def gauge(url: str, name: str) -> int | None:
    found = re.search(rf"^varpulis_cluster_{re.escape(name)} (\d+)$", get(f"{url}/metrics")[1], re.MULTILINE)
    return int(found[1]) if found else None


def probes(url: str) -> tuple[int | None, int | None]:
    return gauge(url, 'probe_success{store="etcd"}'), gauge(url, 'probe_success{store="jetstream"}')


class OwnDisk(SmallDisk):
    """A test can have several of these. Only processes started through `program` see it."""

    def __init__(self, test: Program) -> None:
        owner = Program()
        owner.setUp()
        test.addCleanup(owner.doCleanups)
        super().__init__(owner, 400)
        self.program = owner.program

    @contextlib.contextmanager
    def full(self) -> Iterator[None]:
        """Also takes the space that the servers release meanwhile."""
        done = threading.Event()

        def refill() -> None:
            while not done.wait(0.05):
                self.fill()

        self.fill()
        thread = threading.Thread(target=refill)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()
            self.make_room()


class Node(Host):
    def __init__(self, test: Program, name: str) -> None:
        super().__init__(test, name)
        self.disk, self.url = OwnDisk(test), f"http://127.0.0.1:{self.port}"
        self.name = self.disk.state  # Host uses it as the state directory

    def run(self, *arguments: str) -> Host:
        return self.launch(*arguments, *self.options, "--worker-options", "--checkpoint-interval 3s", program=self.disk.program, VARPULIS_API_KEY=KEY)


class ThreeNodes:
    """A cluster made by `cluster init` and `cluster join`."""

    def __init__(self, test: Program) -> None:
        self.test, self.nodes = test, {name: Node(test, name) for name in "abc"}
        first, *others = self.nodes.values()
        token = first.run("init").await_saying(r"(?<=cluster join )\S+(?=\n)")
        self.wait(lambda: readiness(first.url) == 200, "the first node to be ready before the others join")
        for node in others:
            node.run("join", token)
        self.url = first.url
        self.wait_until_healthy()

    def status(self) -> tuple[int, dict[str, Any]]:
        done = subprocess.run([self.test.program, "cluster", "status", "--json", "--server", self.nodes["a"].url, "--api-key", KEY],
                              capture_output=True, text=True, check=False, timeout=120)
        return done.returncode, json.loads(done.stdout or "{}")

    def wait(self, condition: Callable[[], bool], what: str) -> None:
        """Polls slowly, because most conditions start a process."""
        def problem() -> str:
            logs = "".join(f"\n--- {name}\n{node.log.read_text()[-5000:]}" for name, node in self.nodes.items())
            return f"{what}: {self.status()}{logs}"

        wait_until(condition, problem, interval=0.3)

    def wait_until_healthy(self) -> None:
        def is_healthy() -> bool:
            if any(readiness(node.url) != 200 for node in self.nodes.values()):
                return False
            code, status = self.status()
            return code == 0 and len(status["workers"]) == 3

        self.wait(is_healthy, "a healthy cluster")

    def with_role(self, role: str) -> str:
        names: list[str] = []

        def is_found() -> bool:
            names.extend(each["name"] for each in self.status()[1].get("coordinators", []) if each["role"] == role)
            return bool(names)

        self.wait(is_found, f"a {role}")
        return names[0]

    def place(self, pipeline: str, worker: str) -> None:
        def is_placed() -> bool:
            for each in self.status()[1].get("pipelines", []):
                if each["name"] == pipeline and each["status"] == "running" and "moves_to" not in each:
                    if each["worker_id"] == worker:
                        return True
                    call(f"{self.url}/api/v1/cluster/pipelines/-/{pipeline}/migrate", {"target_worker_id": worker})
            return False

        self.wait(is_placed, f"{pipeline} on {worker}")
