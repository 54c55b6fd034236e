"""The engines as processes that take turns: each gets the same events and answers each line on its input by the time that it took for one event."""
import dataclasses
import json
import os
import pathlib
import subprocess
import threading
from typing import Protocol

from workloads import Workload, program

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build" / "peers"
WAIT = 120  # seconds for the first pass over the events or a turn


@dataclasses.dataclass(frozen=True)
class Engine:
    name: str
    language: str                  # extension of its queries
    command: tuple[str, ...]       # for events in memory
    end_to_end: tuple[str, ...]    # for a file of events; none: it cannot
    is_here: bool

    def has(self, workload: Workload) -> bool:
        return self.is_here and program(workload, self.language) is not None and (not workload.reads_file or bool(self.end_to_end))


def ours(build: pathlib.Path) -> Engine:
    file, whole = build / "bench" / "peers" / "engine_turns", build / "apps" / "varpulis" / "varpulis"
    return Engine("Varpulis", "vpl", (str(file),), (str(whole),), file.exists())


def peer(name: str, folder: str, language: str, reads_json: bool = True) -> Engine:
    jars = BUILD / folder
    # The young generation holds what a turn makes, so that little is collected meanwhile.
    # The heap is touched in advance, because page faults would count as time of the engine.
    java = ("java", "-Xms3g", "-Xmx8g", "-Xmn2g", "-XX:+AlwaysPreTouch", "-XX:+UseTransparentHugePages", "-XX:+UseParallelGC",
            "-cp", f"{BUILD}/classes:{jars}/*")
    engine = f"{folder.capitalize()}Peer"
    return Engine(name, language, (*java, "Turns", engine), (*java, "JsonTurns", engine) if reads_json else (), jars.is_dir() and (BUILD / "classes").is_dir())


PEERS = [peer("Esper", "esper", "epl"), peer("Siddhi", "siddhi", "siddhi"), peer("Flink CEP", "flink", "java", reads_json=False)]


class Failure(Exception):
    """An engine ended or took too long."""


class Player(Protocol):
    """An engine with one workload. `outputs` and `sum` are those of the first pass over the events, `hash` that of the events."""
    engine: Engine
    outputs: int
    sum: float
    hash: str

    def turn(self) -> float:
        """Nanoseconds for one event."""

    def close(self) -> None:
        """Ends what it has started."""


def start(engine: Engine, workload: Workload, events: int) -> Player:
    text = program(workload, engine.language)
    assert text is not None
    folder = BUILD / "queries"
    folder.mkdir(parents=True, exist_ok=True)
    file = folder / f"{workload.name}.{engine.language}"
    file.write_text(text)
    if not workload.reads_file:
        return Process(engine, [*engine.command, str(file), workload.generator, str(events), str(workload.variety), workload.field])
    results = folder / f"{workload.name}.{engine.language}.jsonl"
    if engine.language == "vpl":
        return Program(engine, file, json_events(engine.end_to_end[0], events), results, events)
    return Process(engine, [*engine.end_to_end, str(file), str(json_events("", events)), str(results)])


def json_events(varpulis: str, events: int) -> pathlib.Path:
    """The file with so many quotes; our program makes it, since it comes first."""
    file = BUILD / f"{events}.jsonl"
    if not file.exists():
        with file.open("wb") as output:
            subprocess.run([varpulis, "gen", "--workload", "W1", "--anomaly-rate", "0", "--count", str(events)], stdout=output, stderr=subprocess.DEVNULL, check=True)
    return file


class Process:
    """Runs all the time and waits for its turns."""

    def __init__(self, engine: Engine, command: list[str]) -> None:
        self.engine = engine
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        try:
            first = json.loads(self.answer())
        except Failure:
            self.close()
            raise
        self.hash: str = first["hash"]
        self.outputs: int = first["outputs"]
        self.sum: float = first["sum"]

    def answer(self) -> str:
        assert self.process.stdout is not None
        timer = threading.Timer(WAIT, self.process.kill)
        timer.start()
        line = self.process.stdout.readline()
        timer.cancel()
        if not line:
            raise Failure(f"{self.engine.name} has ended by itself or took more than {WAIT} s")
        return line

    def turn(self) -> float:
        assert self.process.stdin is not None
        self.process.stdin.write("\n")
        self.process.stdin.flush()
        return float(self.answer())

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()


class Program:
    """The program from the command line. Its time is that of the whole process, with its start."""

    def __init__(self, engine: Engine, file: pathlib.Path, events: pathlib.Path, results: pathlib.Path, count: int) -> None:
        self.engine, self.results, self.count = engine, results, count
        self.command = [engine.end_to_end[0], "run", str(file), str(events), "--workers", "1"]
        self.turn()
        self.hash, self.sum = "", 0.0
        with results.open("rb") as lines:
            self.outputs = sum(1 for _ in lines)

    def turn(self) -> float:
        with self.results.open("wb") as output:
            process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL)
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode != 0:
            raise Failure(f"{' '.join(self.command)} has failed")
        return (usage.ru_utime + usage.ru_stime) * 1e9 / self.count

    def close(self) -> None:
        """Nothing runs between turns."""
