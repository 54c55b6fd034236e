"""Containers of an image, each with an address and names, a read-only root and no capabilities. For tests in a network of their own (main_with_image)."""
import contextlib
import itertools
import json
import os
import pathlib
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from counted_load import call
from images import ROOT, Image, MachinePrograms
from namespaces import OWN_NETWORK, Namespace
from program import Program
from waiting import wait_until

GATEWAY = "10.0.0.254"  # the test, as containers see it
Mounts = Mapping[str, tuple[str, bool]]  # by the path inside: that outside, and whether it is read-only


class ContainerTest(Program):
    """What its containers and servers have said stays in build/images/logs."""

    def setUp(self) -> None:
        super().setUp()
        self.release = self.run_program("--version").stdout.split()[1]

    def tearDown(self) -> None:
        folder = ROOT / "build/images/logs" / self.id().split(".", 1)[1]
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for log in pathlib.Path(self.folder.name).glob("*.log"):
            shutil.copy(log, folder)

    def check_upgraded(self, url: str, workers: int) -> None:
        """All machines of a cluster have this release, and each worker has its share."""
        seen: list[Any] = []

        def is_so() -> bool:
            time.sleep(0.5)  # the interval of a poll
            status = call(f"{url}/api/v1/cluster/status") or {"coordinators": [], "workers": [], "pipelines": []}
            seen[:] = [status]
            shares = [each["pipelines_running"] for each in status["workers"] if each["status"] == "ready"]
            return (len(status["workers"]) == len(shares) == workers and max(shares) - min(shares) <= 1 and sum(shares) == len(status["pipelines"])
                    and [each["version"] for each in status["coordinators"] + status["workers"]] == [self.release] * (3 + workers))

        with contextlib.suppress(TimeoutError):
            wait_until(is_so, "", 180)
        self.assertTrue(is_so(), seen)


class Bridge:
    """No address is given twice, so that a container that starts anew is found only by its name."""

    def __init__(self, test: Program) -> None:
        test.assertEqual(os.environ.get(OWN_NETWORK), str(os.getpid()), "the network of this machine is to stay as it is")
        subprocess.run(["sh", "-ec", f"ip link add containers type bridge && ip address add {GATEWAY}/24 dev containers && ip link set containers up"], check=True)
        test.addCleanup(subprocess.run, ["ip", "link", "delete", "containers"], check=True)
        self.test, self.lock = test, threading.Lock()
        self.names: dict[str, Sequence[str]] = {}
        self.hosts = test.path("hosts", "")
        self.name("127.0.0.1", ["localhost"])

    numbers = itertools.count(1)

    def plug_in(self, namespace: Namespace) -> str:
        number = next(self.numbers)
        subprocess.run(["sh", "-ec", f"ip link add to-{number} type veth peer name eth0 netns {namespace.holder.pid} && ip link set to-{number} master containers up"], check=True)
        namespace.run(f"ip address add 10.0.0.{number}/24 dev eth0 && ip link set eth0 up")
        return f"10.0.0.{number}"

    def name(self, address: str, names: Sequence[str]) -> None:
        with self.lock, open(self.hosts, "r+") as file:
            self.names[address] = names
            # In one piece and always as long, since it is read at any time.
            file.write("".join(f"{each} {' '.join(names)}\n" for each, names in self.names.items() if names).ljust(4000) + "\n")


class Container:
    """`user` is UID:GID, and may go on with further groups. `exec_script` runs its arguments inside, as `docker exec` does."""

    def __init__(self, bridge: Bridge, image: Image, names: Sequence[str], command: Sequence[str], environment: Mapping[str, str], mounts: Mounts, user: str = "") -> None:
        self.bridge, self.name, test = bridge, names[0], bridge.test
        self.namespace = Namespace(test, self.name)
        self.address = bridge.plug_in(self.namespace)
        bridge.name(self.address, names)
        variables = dict(each.split("=", 1) for each in image.config["Env"]) | dict(environment)
        uid, *groups = (user or image.config["User"]).split(":")
        given = {"/etc/hosts": (bridge.hosts, True), "/dev": ("/dev", True), **({"/usr": ("/usr", True)} if isinstance(image, MachinePrograms) else {}), **mounts}
        start = {"root": str(image.root), "mounts": given, "user": int(uid), "groups": [int(each) for each in groups], "folder": image.config["WorkingDir"], "command": command, "environment": variables}
        self.log = pathlib.Path(test.path(f"{self.name}.log"))
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.namespace.inside("unshare", "--mount", "--pid", "--fork", "--kill-child", sys.executable, "-S",
                                                                  str(pathlib.Path(__file__).with_name("container_start.py")), json.dumps(start)),
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        test.addCleanup(self.remove)
        self.pid = 0
        wait_until(lambda: self.process.poll() is not None or self.has_begun(int(uid)), f"the start of {self.name}")
        enter = ["nsenter", f"--target={self.pid}", "--mount", "--pid", "--net", "--uts", "--root", "--wd", f"--setuid={uid}", f"--setgid={groups[0]}"]
        self.exec_script = test.path(f"exec-{self.name}", f'exec {shlex.join(["env", "-i", *(f"{name}={value}" for name, value in variables.items()), *enter])} "$@"\n')

    def has_begun(self, uid: int) -> bool:
        with contextlib.suppress(OSError, ValueError):
            self.pid = int(pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())
            return f"Uid:\t{uid}\t" in pathlib.Path(f"/proc/{self.pid}/status").read_text()
        return False

    def run(self, *command: str, given: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(["sh", self.exec_script, *command], input=given, capture_output=True, text=True, timeout=300, check=False)

    def output(self, *command: str, given: str = "") -> str:
        done = self.run(*command, given=given)
        assert done.returncode == 0, (command, done.stdout, done.stderr, self.said())
        return done.stdout

    def stop(self, grace_seconds: float) -> int:
        """Its exit code; -9 if the time was too short."""
        if self.process.poll() is None:
            os.kill(self.pid, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(grace_seconds)
        self.remove()
        return self.process.returncode

    def has_stopped_in_order(self, grace_seconds: float) -> bool:
        """A worker that outlives all coordinators cannot save its last checkpoints, and says so. Its events are in the journal."""
        code = self.stop(grace_seconds)
        return code == 0 or (code == 1 and "while saving a checkpoint to the checkpoint store" in self.said())

    def remove(self) -> None:
        self.process.kill()
        self.process.wait()
        self.namespace.holder.kill()
        self.bridge.name(self.address, [])

    def said(self) -> str:
        return f"--- {self.name}\n{self.log.read_text()[-3000:]}\n"


def forward(test: Program, address: tuple[str, int], target: Callable[[], tuple[str, int] | None]) -> None:
    """A published port, or a Service: each connection goes where `target` says then."""
    listener = socket.create_server(address)
    test.addCleanup(listener.close)
    test.addCleanup(listener.shutdown, socket.SHUT_RDWR)

    def carry(source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def connect(client: socket.socket) -> None:
        with client, contextlib.suppress(OSError):
            if where := target():
                with socket.create_connection(where, timeout=5) as server:
                    server.settimeout(None)
                    threading.Thread(target=carry, args=(client, server), daemon=True).start()
                    carry(server, client)

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=connect, args=(listener.accept()[0],), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()


def open_folder(test: Program, name: str, is_new: bool = False) -> str:
    """As a volume at one of the image's folders for any user."""
    if is_new:
        shutil.rmtree(test.path(name), ignore_errors=True)
    os.makedirs(test.path(name), exist_ok=True)
    os.chmod(test.path(name), 0o1777)
    return test.path(name)
