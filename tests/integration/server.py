"""Servers for tests: each in a folder and on a port of its own on this machine, stopped at the end."""
import abc
import itertools
import os
import pathlib
import pwd
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from typing import Any

from port_blocks import SIZE, is_unused, port_block
from waiting import wait_until


def own_ports() -> Iterator[int]:
    """They come again after 500, when their servers have long ended."""
    blocks = (range(first, first + SIZE) for first in (port_block() for _ in range(5)))
    return itertools.cycle(itertools.chain.from_iterable(blocks))


PORTS = own_ports()
PORTS_GUARD = threading.Lock()


def free_port() -> int:
    """Neither an outgoing connection nor another test takes it before its server starts, or while that starts anew."""
    with PORTS_GUARD:
        return next(port for port in PORTS if is_unused(port))


def account() -> dict[str, Any]:
    """Some refuse to run as root."""
    if os.getuid() != 0:
        return {}
    user = pwd.getpwnam("nobody")
    return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}


class Server(abc.ABC):
    """A subclass fills the data folder by `prepare`, and says how to start the server."""
    ready: str  # what its log says when it has started
    stop_signal = signal.SIGTERM
    account = staticmethod(account)  # under which it runs

    @abc.abstractmethod
    def prepare(self) -> None: ...

    @abc.abstractmethod
    def command(self) -> list[str]: ...

    def __init__(self) -> None:
        self.home = tempfile.TemporaryDirectory()
        self.port = free_port()
        self.data = os.path.join(self.home.name, "data")
        os.mkdir(self.data, 0o700)
        if os.getuid() == 0:
            for folder in (self.home.name, self.data):
                os.chown(folder, account()["user"], account()["group"])
        self.prepare()
        self.start()

    def run(self, *command: str, text: str | None = None) -> str:
        done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=300, cwd=self.home.name,
                              check=False, **account())
        assert done.returncode == 0, (command, done.stdout[-500:], done.stderr[-500:])
        return str(done.stdout)

    def start(self) -> None:
        with open(os.path.join(self.home.name, "log"), "w") as log:
            self.process = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.home.name, **self.account())
        try:
            self.wait_for_ready_line()
        except BaseException:  # the caller has not registered a cleanup yet
            self.process.kill()
            self.process.wait()
            raise

    def wait_for_ready_line(self) -> None:
        log = pathlib.Path(self.home.name, "log")

        def is_ready() -> bool:
            if self.ready in log.read_text(errors="replace"):
                return True
            assert self.process.poll() is None, log.read_text()[-800:]
            return False

        wait_until(is_ready, f"the start of {self.command()[0]}", interval=0.05)

    def stop(self) -> None:
        self.process.send_signal(self.stop_signal)
        self.process.wait(30)

    def close(self) -> None:
        self.stop()
        self.home.cleanup()
