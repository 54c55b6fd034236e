"""Runs one side of a pair, and measures its CPU time, peak memory and results."""
import collections
import contextlib
import dataclasses
import hashlib
import http.client
import itertools
import json
import os
import pathlib
import re
import resource
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence

from bench.realistic.harness import Failure
from bench.server import Client

from .events import Traffic, data_file
from .pairs import Side

BATCH = 1000  # events per HTTP request
API_KEY = "cliffs"
SENTINEL = "EndOfInput"
PATIENCE = 20  # elapsed seconds per second of the cap, after which a run counts as hung


@dataclasses.dataclass(frozen=True)
class Output:
    rows: int
    ordered: bytes
    unordered: int  # a sum of hashes, which needs no memory for sorting

    @staticmethod
    def of(path: pathlib.Path) -> Output:
        rows, ordered, unordered = 0, hashlib.sha256(), 0
        with path.open("rb") as file:
            for row in file:
                if SENTINEL.encode() not in row:
                    digest = hashlib.sha256(row).digest()
                    ordered.update(digest)
                    rows, unordered = rows + 1, unordered + int.from_bytes(digest, "big")
        return Output(rows, ordered.digest(), unordered)


@dataclasses.dataclass(frozen=True)
class Cost:
    cpu: float
    megabytes: float
    output: Output | None  # None: stopped at the cap

    @property
    def is_capped(self) -> bool:
        return self.output is None


class Child:
    """A process with a limit on its CPU time. Only wait4() reports the usage of a single process, so Popen must not reap it."""

    def __init__(self, process: subprocess.Popen[bytes], cap: int) -> None:
        self.process, self.cap, self.deadline = process, cap, time.monotonic() + PATIENCE * cap
        self.usage: resource.struct_rusage | None = None
        resource.prlimit(process.pid, resource.RLIMIT_CPU, (cap, cap))

    def has_ended(self, flags: int = os.WNOHANG) -> bool:
        if self.usage is None:
            pid, status, usage = os.wait4(self.process.pid, flags)
            if pid:
                self.process.returncode, self.usage = os.waitstatus_to_exitcode(status), usage
        return self.usage is not None

    def polls(self) -> Iterator[None]:
        """Yields at short intervals while the process runs."""
        while not self.has_ended():
            if time.monotonic() > self.deadline:
                raise Failure(f"the run has not ended after {PATIENCE * self.cap} s. Hint: increase --cap if the host is busy")
            yield
            time.sleep(0.01)

    def await_text(self, path: pathlib.Path, pattern: str) -> re.Match[bytes] | None:
        """Returns None if the process ends first."""
        for _ in self.polls():
            if found := re.search(pattern.encode(), path.read_bytes()):
                return found
        return None

    def wait(self) -> resource.struct_rusage:
        for _ in self.polls():
            pass
        assert self.usage is not None
        return self.usage

    def send(self, number: signal.Signals) -> None:
        if not self.has_ended():
            os.kill(self.process.pid, number)

    def kill(self) -> None:
        self.send(signal.SIGKILL)
        self.has_ended(flags=0)


def with_file_source(program: str, data: pathlib.Path) -> str:
    """A file source waits for more lines forever, so an added stream announces the last event."""
    with data.open("rb") as file:
        last = json.loads(collections.deque(file, maxlen=1)[0])
    condition = f'id == "{last["id"]}" and ms == {last["ms"]} and url == "{last["url"]}"'
    return (f'connector Input = file(path: "{data.name}")\n{program}\n'
            f'stream {SENTINEL} = {last["event_type"]}.from(Input) .where({condition}) .emit(id: id)')


def post_events(port: int, program: str, data: pathlib.Path, results: pathlib.Path) -> None:
    """Writes the rows of the responses in the format of `varpulis run`, so that the digests are comparable."""
    client = Client(port, API_KEY)
    with contextlib.closing(client.connection), data.open("rb") as lines, results.open("w", encoding="utf-8") as rows:
        status, answer = client.call("POST", "/api/v1/pipelines", {"name": "pair", "source": program})
        while status < 300 and (batch := [json.loads(line) for line in itertools.islice(lines, BATCH)]):
            events = [{"event_type": event.pop("event_type"), "timestamp": event.pop("timestamp"), "fields": event} for event in batch]
            status, answer = client.call("POST", "/api/v1/pipelines/pair/events-batch", {"events": events})
            emitted = answer.get("output_events", [])
            assert isinstance(emitted, list)
            for row in emitted:
                print(json.dumps({key: row[key] for key in ("event_type", "timestamp")} | row["fields"]), file=rows)
        if status >= 300:
            raise Failure(f"the server responded with status {status}: {answer}")


@dataclasses.dataclass(frozen=True)
class Runner:
    program: pathlib.Path
    directory: pathlib.Path
    traffic: Traffic
    cap: int  # CPU seconds

    def arguments(self, name: str, side: Side, data: pathlib.Path) -> list[str]:
        """Writes the program of the side, and returns the arguments that run it."""
        source = self.directory / (name + side.suffix)
        source.write_text((with_file_source(side.program, data) if side.mode == "connector" else side.program) + "\n", encoding="utf-8")
        if side.mode == "server":
            return ["server", "--bind", "127.0.0.1", "--port", "0", "--api-key", API_KEY, *side.options]
        return ["run", source.name, *([data.name] if side.mode == "file" else []), "--threads", "1", *side.options]

    def once(self, name: str, side: Side, wrapper: Sequence[str] = ()) -> Cost:
        data = data_file(self.directory, side.data, self.traffic)
        command = [str(self.program), *self.arguments(name, side, data)]
        script, results, log = (self.directory / f"{name}.{suffix}" for suffix in ("sh", "out", "log"))
        script.write_text(f"exec {shlex.join(command)}" + (f" < {data.name}\n" if side.mode == "stdin" else "\n"), encoding="utf-8")
        shutil.rmtree(self.directory / "state", ignore_errors=True)
        with data.open("rb") as events, results.open("wb") as rows, log.open("wb") as messages:
            child = Child(subprocess.Popen([*wrapper, *command], cwd=self.directory, stdin=events if side.mode == "stdin" else subprocess.DEVNULL,
                                           stdout=messages if side.mode == "server" else rows, stderr=messages), self.cap)
        lost_connection = ""
        try:
            if side.mode == "connector":
                child.await_text(results, SENTINEL)
            elif side.mode == "server":
                address = child.await_text(log, r"127\.0\.0\.1:(\d+)\D")
                try:
                    if address:
                        post_events(int(address[1]), side.program, data, results)
                except (OSError, http.client.HTTPException) as error:
                    lost_connection = f"{error!r}; "  # expected if the server has reached the cap
            if side.mode in ("connector", "server"):
                child.send(signal.SIGTERM)
            usage = child.wait()
        finally:
            child.kill()
        cpu, status = usage.ru_utime + usage.ru_stime, child.process.returncode
        # The limit is enforced on sampled ticks, which can differ from the reported time on a busy host.
        is_capped = status == -signal.SIGKILL and cpu >= 0.5 * self.cap
        if not is_capped and (status != 0 or lost_connection):
            said = " ".join(log.read_text(encoding="utf-8", errors="replace").split())[-400:]
            raise Failure(f"{name} ended with status {status}: {lost_connection}{said}. Hint: --keep preserves its program and log")
        return Cost(cpu, usage.ru_maxrss / 1024, None if is_capped else Output.of(results))

    def fastest(self, name: str, side: Side) -> Cost:
        """Repeats a short run, because noise weighs most there."""
        costs = [self.once(name, side)]
        if costs[0].cpu < 0.25:
            costs += [self.once(name, side) for _ in range(2)]
        return min(costs, key=lambda cost: cost.cpu)
