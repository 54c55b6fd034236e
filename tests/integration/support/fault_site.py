"""Three members made by `cluster init` and `cluster join` with the default timeouts, each with its own network namespace and disk.

The caller has run enter_own_network("--mount").
"""
import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import time

from api import Api
from machine_test import ENGINES
from namespaces import Network, dropping
from small_machine import SmallDisk
from waiting import wait_until

KEY = "a-key-for-the-fault-run"
OUTSIDE = "10.0.0.254"  # the test, with its producer and its sink
UNANSWERED = (OSError, http.client.HTTPException, json.JSONDecodeError)


class NodeDisk(SmallDisk):
    def __init__(self, test, name):
        self.folder = pathlib.Path(test.path(name))
        self.folder.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1500m", "none", self.folder], check=True)
        test.addCleanup(subprocess.run, ["umount", "--lazy", self.folder], check=True)


def descendants(pid):
    found = []
    for file in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):
            for child in map(int, file.read_text().split()):
                found += [child, *descendants(child)]
    return found


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Endpoint(Api):
    key, tls, patience = KEY, None, 4

    def __init__(self, url):
        self.url = url


class Node(Endpoint):
    def __init__(self, test, namespace, address):
        self.test, self.namespace, self.name, self.address = test, namespace, namespace.name, address
        super().__init__(f"http://{address}:9100")
        self.worker = Endpoint(f"http://{address}:9000")  # accepts events without the leader
        self.disk = NodeDisk(test, self.name)
        self.log = pathlib.Path(test.path(f"{self.name}.log"))

    def launch(self, *arguments):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.namespace.inside(self.test.program, "cluster", *arguments, "--state-dir", f"{self.disk.folder}/state"),
                                            env=os.environ | ENGINES, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.test.addCleanup(self.kill)

    def await_log(self, pattern):
        wait_until(lambda: self.process.poll() is not None or re.search(pattern, self.log.read_text()), pattern, 120)
        found = re.search(pattern, self.log.read_text())
        assert found, self.log.read_text()
        return found[0]

    def pids(self, role="node"):
        """`role` is node, coordinator, worker, etcd or nats-server."""
        found = []
        for pid in [self.process.pid, *descendants(self.process.pid)] if self.process.poll() is None else []:
            with contextlib.suppress(OSError):
                words = [pathlib.Path(word).name for word in pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0")[:2]]
                if role == "node" or {"worker": "server"}.get(role, role) in words:
                    found.append(pid)
        return found

    def kill(self):
        send_signal(self.pids(), signal.SIGKILL)
        self.process.wait()

    def stop(self):
        self.process.terminate()
        self.process.wait(120)

    @contextlib.contextmanager
    def stopped(self):
        self.stop()
        yield
        self.launch("start")

    @contextlib.contextmanager
    def killed(self, role):
        """The supervisor restarts everything but a whole node by itself."""
        if role == "node":
            self.kill()
        else:
            send_signal(self.pids(role), signal.SIGKILL)
        yield
        if role == "node":
            self.launch("start")

    @contextlib.contextmanager
    def paused(self, role):
        pids = self.pids(role)
        send_signal(pids, signal.SIGSTOP)
        yield
        send_signal(pids, signal.SIGCONT)

    @contextlib.contextmanager
    def disk_full(self):
        self.disk.fill()
        yield
        self.disk.make_room()

    def cut_from(self, other, is_one_way=False):
        return dropping(self.namespace, f"{{address}} {other.address}", ("input",) if is_one_way else ("input", "output"))

    def requests_limited(self, other, kilobytes_per_second=0):
        """Throttles or blocks the requests to the other node's coordinator. etcd and JetStream are not affected, so checkpoints succeed."""
        rate = f"limit rate over {kilobytes_per_second} kbytes/second" if kilobytes_per_second else ""
        return dropping(self.namespace, f"{{address}} {other.address} tcp dport 9100 {rate}", ("output",))

    def status(self):
        """The exit code and the output of `cluster status --json`; None after a timeout."""
        with contextlib.suppress(subprocess.TimeoutExpired):
            return subprocess.run([self.test.program, "cluster", "status", "--json", "--server", self.url, "--api-key", KEY],
                                  capture_output=True, text=True, check=False, timeout=self.patience)
        return None

    def is_healthy(self):
        done = self.status()
        return done is not None and done.returncode == 0


class FaultSite:
    def __init__(self, test, worker_options=""):
        self.network = Network(test, "m1", "m2", "m3", outside=OUTSIDE)
        first, *others = self.nodes = [Node(test, each, f"10.0.0.{number}") for number, each in enumerate(self.network.machines.values(), 1)]
        options = [f"--coordinator-options=--allow-network {OUTSIDE} --journal-size 256 --checkpoint-store-size 256",
                   f"--worker-options=--allow-network {OUTSIDE} {worker_options}".strip()]
        first.launch("init", "--api-key", KEY, *options)
        token = first.await_log(r"(?<=cluster join )\S+(?=\n)")
        for each in others:
            each.launch("join", token, *options)
            each.await_log("runs coordinator")
        self.await_health(180)
        wait_until(lambda: [each["takes_no_pipelines"] for each in self.status()["workers"]] == [""] * 3, "three workers")

    def call(self, method, path, body=None, **headers):
        """Retries at all nodes."""
        answers = []

        def is_answered():
            for node in self.nodes:
                with contextlib.suppress(*UNANSWERED):
                    answers.append(node.call(method, path, body, **headers))
                    if answers[-1].status not in (421, 502, 503):
                        return True
            return False

        wait_until(is_answered, path, 120)
        return answers[-1]

    def status(self):
        return self.call("GET", "/api/v1/cluster/status").json

    def named(self, name):
        return next(each for each in self.nodes if each.name == name)

    def leader(self):
        return self.named(max(self.status()["coordinators"], key=lambda each: each["role"] in ("leader", "candidate"))["name"])

    def owner(self):
        return self.named(self.status()["pipelines"][0]["worker_id"])

    def move_to(self, node):
        if self.owner() is not node:
            node.test.run_program("cluster", "move", "rules", node.name, "--server", node.url, "--api-key", KEY)
        wait_until(lambda: self.owner() is node and self.status()["pipelines"][0]["status"] == "running", "the move")

    def await_health(self, seconds):
        def is_healthy():
            time.sleep(0.5)  # the polling interval
            return all(each.is_healthy() for each in self.nodes)

        try:
            wait_until(is_healthy, "health", seconds)
        except TimeoutError:
            logs = "".join(f"\n--- {each.name}: {each.status()}\n{each.log.read_text()[-5000:]}" for each in self.nodes)
            raise AssertionError(f"the cluster is not healthy after {seconds} s{logs}") from None
