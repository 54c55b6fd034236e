"""Checkpoints of many keys, and the cost of an event as the number of keys grows."""
import contextlib
import fcntl
import functools
import json
import math
import pathlib
import random
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

from live_server import processor_seconds

from realistic.harness import (
    Failure,
    Figure,
    Race,
    Settings,
    Workload,
    cost,
    generate,
    quoted,
)

KEYS, SCALING_EVENTS = 2_000_000, 3_000_000
SCALING_KEYS = 1_000_000, 50_000
PATIENCE = 300  # seconds
# Each program reports the keys that have had steps 1, 2 and 3.
PROGRAMS = {
    "window": "stream S = E .partition_by(k) .window(1d) .aggregate(n: count(), total: sum(step)) .where(total == 6) .emit(k: k, n: n)",
    "sequence": "stream S = E where step == 1 as a -> E where step == 2 as b -> E where step == 3 as c .partition_by(k) .within(1d) .emit(k: a.k)",
}
SCALING_PROGRAMS = {
    "window": "stream S = E .partition_by(k) .window(1d) .aggregate(total: sum(step)) .where(total % 100 == 0) .emit(k: k, total: total)",
    "sequence": "stream S = E where step < 500 as a -> E where step >= 500 as b .partition_by(k) .within(1d) .where(a.step + b.step == 999) .emit(k: a.k)",
    "comparison": "stream S = E as a -> E where step > a.step as b .partition_by(k) .within(1d) .where(a.step + b.step == 999) .emit(k: a.k)",
}
EVENT = '{"event_type":"E","timestamp":1772409600,"k":"key-%d","step":%d}'
MEASURES = {"restore": ("{:.2f} s to restore, {:.2f} s to read the events", 0.5),
            "memory": ("{:,.0f} MB at the peak, {:,.0f} MB before", 1.25),
            "increment": ("{:,.2f} MB after the change, {:,.2f} MB in full", 0.05)}


def megabytes(pid: int) -> float:
    """Resident memory, plus the private memory of the child process that writes a checkpoint."""
    def total(path: str, fields: str) -> int:
        return sum(map(int, re.findall(rf"{fields}:\s+(\d+)", pathlib.Path(path).read_text())))

    kilobytes = 0
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # either process may exit meanwhile
        kilobytes += total(f"/proc/{pid}/status", "VmRSS")
        for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            kilobytes += sum(total(f"/proc/{child}/smaps_rollup", "Private_(?:Clean|Dirty)") for child in children.read_text().split())
    return kilobytes * 1024 / 1e6


class Pipeline:
    """A run on standard input, which keeps its windows and sequences open."""

    def __init__(self, process: subprocess.Popen[bytes], folder: pathlib.Path) -> None:
        assert process.stdin is not None
        self.process, self.input, self.folder = process, process.stdin, folder
        fcntl.fcntl(self.input, fcntl.F_SETPIPE_SZ, 1 << 20)

    def wait(self, is_done: Callable[[], bool]) -> float:
        """Returns the peak memory in the meantime."""
        peak, deadline = megabytes(self.process.pid), time.monotonic() + PATIENCE
        while not is_done():
            if self.process.poll() or time.monotonic() > deadline:
                raise Failure(f"the run failed or timed out: {(self.folder / 'log').read_text()}")
            peak = max(peak, megabytes(self.process.pid))
            time.sleep(0.005)
        return peak

    def send(self, keys: list[int], step: int) -> None:
        self.input.write("".join(EVENT % (key, step) + "\n" for key in keys).encode())

    def catch_up(self) -> float:
        """Waits until all input is processed, and returns the CPU seconds since the start."""
        output = self.folder / "output"
        before = output.stat().st_size
        self.input.write(b'{"event_type":"Ping","timestamp":1772409600,"id":%d}\n' % self.process.pid)
        self.input.flush()
        self.wait(lambda: output.stat().st_size > before)
        return processor_seconds(self.process.pid)

    def checkpoints(self) -> set[pathlib.Path]:
        return {path for path in self.folder.rglob("checkpoint-*") if re.fullmatch(r"checkpoint-\d+", path.name)}

    def next_checkpoint(self) -> tuple[float, float]:
        """Its size and the peak memory, in MB."""
        known = self.checkpoints()
        peak = self.wait(lambda: bool(self.checkpoints() - known))
        return sum(path.stat().st_size for path in self.checkpoints() - known) / 1e6, peak


@contextlib.contextmanager
def started(program: str, source: str, folder: pathlib.Path, interval: int = 3600) -> Iterator[Pipeline]:
    command = [program, "run", "--json", "--workers", "1", "--checkpoint-dir", str(folder / "state"), "--checkpoint-interval", str(interval),
               "-e", source + "\nstream Pong = Ping .emit(id: id)"]
    with ((folder / "output").open("wb") as output, (folder / "log").open("wb") as log,
          subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=log) as process):
        try:
            yield Pipeline(process, folder)
        except BrokenPipeError as error:
            raise Failure(f"the run ended early: {(folder / 'log').read_text()}") from error
        finally:
            process.kill()


def life_cycle(program: str, source: str, events: pathlib.Path, changed: list[int], folder: pathlib.Path) -> dict[str, tuple[float, float]]:
    """Builds the state, saves, restores and changes it, and verifies that the measured increment survives a kill."""
    with started(program, source, folder) as run, events.open("rb") as file:
        shutil.copyfileobj(file, run.input, 1 << 20)
        reading = run.catch_up()
        before, begin = megabytes(run.process.pid), time.monotonic()
        run.process.send_signal(signal.SIGINT)
        memory = [(run.wait(lambda: run.process.poll() is not None), before)]
        full = sum(path.stat().st_size for path in run.checkpoints()) / 1e6
    # The interval leaves time for all changes between two checkpoints.
    with started(program, source, folder, math.ceil(2 * (time.monotonic() - begin)) + 1) as run:
        restoring = run.catch_up()
        before = megabytes(run.process.pid)
        memory.append((run.next_checkpoint()[1], before))
        run.send(changed, 2)
        run.catch_up()
        increment = run.next_checkpoint()[0]
    with started(program, source, folder) as run:
        run.send(changed, 3)
        run.input.close()
        run.wait(lambda: run.process.poll() is not None)
    found = sorted(json.loads(line)["k"] for line in (folder / "output").read_text().splitlines())
    if found != sorted(f"key-{key}" for key in changed):
        raise Failure(f"{program} reports {len(found)} keys after the restore, which are not the {len(changed)} changed ones: {(folder / 'log').read_text()}")
    return {"restore": (restoring, reading), "memory": max(memory, key=lambda pair: pair[0] / pair[1]), "increment": (increment, full)}


def first_steps(settings: Settings) -> pathlib.Path:
    return generate(settings, "keys.jsonl", f"SELECT printf('{EVENT}', i, 1) FROM numbers ORDER BY bits(i, 1)", settings.scaled(KEYS))


def random_keys(settings: Settings, keys: int) -> pathlib.Path:
    return generate(settings, "scaling.jsonl", f"SELECT printf('{EVENT}', below(i, 1, {keys}), below(i, 2, 1000)) FROM numbers", settings.scaled(SCALING_EVENTS))


def checkpoints(kind: str, settings: Settings) -> list[Figure]:
    keys = settings.scaled(KEYS)
    events = first_steps(settings)
    changed = random.Random(settings.seed).sample(range(keys), math.ceil(keys / 100))
    results = {name: life_cycle(program, PROGRAMS[kind], events, changed, pathlib.Path(tempfile.mkdtemp(dir=settings.scratch)))
               for name, program in settings.programs.items()}
    return [cost(f"{kind}s/{measure}", f"{keys:,} keys: {template}", {name: result[measure] for name, result in results.items()}, goal)
            for measure, (template, goal) in MEASURES.items()]


def scaling(kind: str, settings: Settings) -> list[Figure]:
    count, many, few = map(settings.scaled, (SCALING_EVENTS, *SCALING_KEYS))
    seconds = {}
    for keys in (many, few):
        events = random_keys(settings, keys)
        query = f"SELECT k, sum(step) AS total FROM read_json({quoted(events)}, columns = {{k: 'VARCHAR', step: 'DOUBLE'}}) GROUP BY k HAVING total % 100 = 0"
        seconds[keys] = Race(settings, ["run", "--json", "-e", SCALING_PROGRAMS[kind], str(events)], query if kind == "window" else None).cpu_seconds()
    pairs = {name: (seconds[many][name] * 1e9 / count, seconds[few][name] * 1e9 / count) for name in settings.programs}
    return [cost(f"keys/{kind}", f"{{:.0f}} ns per event with {many:,} keys, {{:.0f}} ns with {few:,}", pairs, 2)]


WORKLOADS = {**{f"{kind}s": Workload(functools.partial(checkpoints, kind), first_steps) for kind in PROGRAMS},
             **{f"keys/{kind}": Workload(functools.partial(scaling, kind), lambda settings: [random_keys(settings, settings.scaled(keys)) for keys in SCALING_KEYS])
                for kind in SCALING_PROGRAMS}}
