"""Starts Varpulis or Flink on a job, and observes its results and its use of resources."""
import contextlib
import dataclasses
import json
import os
import pathlib
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from .rules import RULES, Result
from .shop import Event

ROOT = pathlib.Path(__file__).resolve().parents[2]


@dataclasses.dataclass(frozen=True)
class Job:
    broker: str
    source: str  # a topic
    sink: str
    rules: list[str]
    folder: pathlib.Path


def varpulis_command(job: Job, program: str, options: list[str], parameters: list[str]) -> list[str]:
    extra = "".join(f", {each}" for each in parameters)
    types = sorted({name for rule in job.rules for name in RULES[rule].types})
    lines = [f'connector Shop = kafka(brokers: "{job.broker}", auto_offset_reset: "earliest", group_id: "{job.sink}"{extra})',
             *(f'stream {name}s = {name}.from(Shop, topic: "{job.source}")' for name in types),
             *(f'stream {rule} = {RULES[rule].vpl} .to(Shop, topic: "{job.sink}", key: "account")' for rule in job.rules)]
    (job.folder / "rules.vpl").write_text("\n".join(lines) + "\n")
    return [program, "run", "rules.vpl", "--quiet", "--state-dir", "state", "--checkpoint-interval", "10s", *options]


def cpu_seconds_on_file(program: str, rules: list[str], inputs: list[list[Event]]) -> list[float]:
    """For each input, of the best of five runs on one thread. The inputs alternate, so that a slow period affects all."""
    types = sorted({name for rule in rules for name in RULES[rule].types})
    source = "\n".join([*(f"stream {name}s = {name}" for name in types), *(f"stream {rule} = {RULES[rule].vpl}" for rule in rules)])

    def seconds(path: pathlib.Path) -> float:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run([program, "run", "-e", source, path, "--workers", "1"], capture_output=True, check=True)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    with tempfile.TemporaryDirectory() as folder:
        paths = [pathlib.Path(folder, f"{number}.jsonl") for number in range(len(inputs))]
        for path, events in zip(paths, inputs, strict=True):
            with path.open("w") as file:
                file.writelines(event.json() + "\n" for event in events)
        os.sync()
        rounds = [[seconds(path) for path in paths] for _ in range(5)]
    return [min(each) for each in zip(*rounds, strict=True)]


def flink_statements(job: Job, has_watermark: bool) -> list[str]:
    kafka = f"'connector' = 'kafka', 'properties.bootstrap.servers' = '{job.broker}'"
    clock = ("happened AS TO_TIMESTAMP_LTZ(`timestamp`, 3), WATERMARK FOR happened AS happened - INTERVAL '2' SECOND" if has_watermark
             else "arrived AS PROCTIME()")
    return [
        f"""CREATE TABLE events (type STRING, `timestamp` BIGINT, id BIGINT, account STRING, country STRING, cents BIGINT, status STRING, {clock})
            WITH ({kafka}, 'topic' = '{job.source}', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset', 'properties.group.id' = '{job.sink}')""",
        f"""CREATE TABLE results (rule STRING, account STRING, id BIGINT, n BIGINT)
            WITH ({kafka}, 'topic' = '{job.sink}', 'key.format' = 'raw', 'key.fields' = 'account', 'value.format' = 'json',
            'sink.delivery-guarantee' = 'at-least-once', 'properties.linger.ms' = '5', 'properties.compression.type' = 'lz4')""",
        "CREATE VIEW payments AS SELECT * FROM events WHERE type = 'Payment'",
        "EXECUTE STATEMENT SET BEGIN " + "".join(f"INSERT INTO results {RULES[rule].sql}; " for rule in job.rules) + "END",
    ]


def flink_command(job: Job, options: list[str]) -> list[str]:
    has_watermark, jars = "Declined" not in job.rules, f"{ROOT}/build/flink-sql/jars/*"
    (job.folder / "input").write_text("".join(" ".join(statement.split()) + "\n" for statement in flink_statements(job, has_watermark)))
    subprocess.run(["javac", "-proc:none", "-d", job.folder, "-cp", jars, ROOT / "bench/sql/FlinkSql.java"], check=True)
    settings = {"restart-strategy.type": "none", "table.local-time-zone": "UTC", "execution.checkpointing.interval": "10s",
                "execution.checkpointing.dir": (job.folder / "state").as_uri(),
                # The default would dominate the latency.
                "execution.buffer-timeout.interval": "100ms" if has_watermark else "5ms"}
    # Compiler threads must not exit, because their time is subtracted.
    return ["java", "-Xmx2g", "-XX:+UseParallelGC", "-XX:-UseDynamicNumberOfCompilerThreads", "-XX:-UsePerfData", f"-Djava.io.tmpdir={job.folder}",
            "-cp", f"{jars}:.", "FlinkSql", *(f"{key}={value}" for key, value in settings.items()), *options]


@dataclasses.dataclass
class Run:
    """A running engine, and what it has written to its result topic."""

    process: subprocess.Popen[bytes]
    consumer: Any
    folder: pathlib.Path
    started: float = dataclasses.field(default_factory=time.time)
    results: list[tuple[float, Result]] = dataclasses.field(default_factory=list)  # each with the time of its append

    def cpu_seconds(self) -> float:
        def ticks(task: pathlib.Path, fields: int) -> int:
            return sum(map(int, (task / "stat").read_text().rpartition(")")[2].split()[11 : 11 + fields]))

        process = pathlib.Path(f"/proc/{self.process.pid}")
        total = ticks(process, 4)  # includes the children that have written Varpulis's checkpoints
        for task in process.glob("task/*"):
            with contextlib.suppress(OSError):
                total -= ticks(task, 2) if "CompilerThre" in (task / "comm").read_text() else 0
        return total / os.sysconf("SC_CLK_TCK")

    def peak_megabytes(self) -> float:
        return int(pathlib.Path(f"/proc/{self.process.pid}/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024

    def checkpoints(self) -> int:
        numbers = [path.name.partition("-")[2] for pattern in ("checkpoint-*", "chk-*") for path in self.folder.glob(f"state/**/{pattern}")]
        return max((int(number) for number in numbers if number.isdigit()), default=0)

    def log(self) -> str:
        return "\n".join((self.folder / "log").read_text().splitlines()[-40:])

    def read(self, count: float, patience: float) -> bool:
        """Reads until there are `count` results, or none has come for `patience` seconds."""
        latest = time.time()
        while len(self.results) < count and time.time() - latest < patience:
            if self.process.poll() is not None:
                sys.exit(f"{self.folder.name} ended:\n{self.log()}")
            if (message := self.consumer.poll(0.1)) is not None and not message.error():
                row, latest = json.loads(message.value()), time.time()
                self.results.append((message.timestamp()[1] / 1000, (row["rule"], row["account"], int(row["id"]), int(row["n"]))))
        return len(self.results) >= count

    def reach(self, count: int) -> None:
        if not self.read(count, 240):
            sys.exit(f"{self.folder.name} stalled after {len(self.results)} of {count} results:\n{self.log()}")


@contextlib.contextmanager
def running(command: list[str], folder: pathlib.Path, consumer: Any) -> Iterator[Run]:
    (folder / "input").touch()
    with (folder / "input").open("rb") as statements, (folder / "log").open("wb") as log:
        process = subprocess.Popen(command, stdin=statements, stdout=log, stderr=log, cwd=folder)
    try:
        yield Run(process, consumer, folder)
    finally:
        process.kill()
        process.wait()
