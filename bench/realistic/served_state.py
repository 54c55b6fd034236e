"""A server with many open sequences: its pauses during checkpoints, its recovery from a crash, and its memory."""
import contextlib
import functools
import http.client
import json
import os
import pathlib
import signal
import tempfile
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

from live_server import KEY, Server, server

from realistic.harness import OURS, Failure, Figure, Settings, Workload, of_baseline
from realistic.large_state import KEYS, PATIENCE
from realistic.state_size import PROGRAMS, peak_bytes, per_key, prediction

BATCH, CHECKPOINTS = 10_000, 3
EVENT = '{"event_type":"%s","fields":{"card":"card-%011d","amount":%d}}'
# Shorter times, in seconds, depend on the disk and the scheduler rather than on the state.
PAUSE_MIN, RECOVERY_MIN = 0.05, 0.5


class Measured(NamedTuple):
    pause: float
    recovery: float
    growth: float


@contextlib.contextmanager
def until_killed(program: str, folder: pathlib.Path) -> Iterator[Server]:
    memory = str(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 20)
    with server(program, folder, "--state-dir", str(folder / "state"), "--checkpoint-interval", "2s",
                "--max-program-memory", memory, "--max-tenant-memory", memory) as running:
        try:
            yield running
        finally:
            os.kill(running.pid, signal.SIGKILL)


def send(running: Server, kind: str, keys: range) -> Any:
    """The results. Retries while the server is unavailable."""
    body = '{"events":[' + ",".join(EVENT % (kind, key, key) for key in keys) + "]}"
    deadline = time.monotonic() + PATIENCE
    while True:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", running.port, timeout=PATIENCE)) as connection:
            connection.request("POST", "/api/v1/pipelines/rules/events-batch", body.encode(), {"content-type": "application/json", "x-api-key": KEY})
            response = connection.getresponse()
            text = response.read().decode()
        if response.status == 200:
            return json.loads(text)["output_events"]
        if response.status != 503 or time.monotonic() > deadline:
            raise Failure(f"the server answered {response.status}: {text}")
        time.sleep(0.01)


def complete(running: Server, keys: range) -> None:
    if [row["fields"]["total"] for row in send(running, "Refund", keys)] != [2 * key for key in keys]:
        raise Failure("sequences were lost or duplicated in the crash")


def longest_pause(running: Server, folder: pathlib.Path, key: int) -> float:
    """Opens further sequences, from `key` on, until CHECKPOINTS more checkpoints exist."""
    def checkpoints() -> set[pathlib.Path]:
        return {path for path in folder.glob("state/programs/*/state/checkpoint-*") if not path.suffix}

    seen, longest, deadline = checkpoints(), 0.0, time.monotonic() + PATIENCE
    wanted = len(seen) + CHECKPOINTS
    while len(seen) < wanted:
        begin = time.monotonic()
        if begin > deadline:
            raise Failure(f"the server wrote too few checkpoints: {(folder / 'server.log').read_text()}")
        send(running, "Payment", range(key, key + 1))
        longest = max(longest, time.monotonic() - begin)
        key += 1
        seen |= checkpoints()
        time.sleep(0.005)
    return longest


def life_cycle(program: str, keys: int, partitions: int, settings: Settings) -> Measured:
    with tempfile.TemporaryDirectory(dir=settings.scratch) as name:
        folder = pathlib.Path(name)
        with until_killed(program, folder) as running:
            running.deploy(PROGRAMS["sequence"], partitions=partitions)
            empty = peak_bytes(running.pid)
            for first in range(0, keys, BATCH):
                send(running, "Payment", range(first, min(first + BATCH, keys)))
            pause = longest_pause(running, folder, keys)
            growth = peak_bytes(running.pid) - empty
        begin = time.monotonic()
        with until_killed(program, folder) as running:
            complete(running, range(keys, keys + 1))
            recovery = time.monotonic() - begin
            complete(running, range(0, keys, keys // 1000 + 1))
    return Measured(pause, recovery, growth)


def measure(workload: str, partitions: int, settings: Settings) -> list[Figure]:
    many, few = settings.scaled(KEYS), settings.scaled(KEYS // 100)
    small = life_cycle(settings.programs[OURS], few, partitions, settings)
    large = {name: life_cycle(program, many, partitions, settings) for name, program in settings.programs.items()}

    def relative(field: str, floor: float) -> Figure:
        seconds = {name: getattr(each, field) for name, each in large.items()}
        reference = getattr(small, field)
        return Figure(f"{workload}/{field}", f"{seconds[OURS] * 1000:,.0f} ms with {many:,} keys, {reference * 1000:,.0f} ms with {few:,}",
                      max(seconds[OURS], floor) / max(reference, floor), 4, is_cost=True, of_baseline=of_baseline(seconds), section="server")

    times = [relative("pause", PAUSE_MIN), relative("recovery", RECOVERY_MIN)]
    if partitions > 1:
        return times
    return [*times, per_key("server/sequence", {name: each.growth for name, each in large.items()}, many, 300),
            prediction("server", "sequence", large[OURS].growth, KEYS, settings, "--provenance")]


WORKLOADS: dict[str, Workload] = {name: Workload(functools.partial(measure, name, partitions), lambda _: None) for name, partitions in (("server", 1), ("shuffle", 2))}
