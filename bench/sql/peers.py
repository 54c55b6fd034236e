"""Flink SQL and Trino as processes that run one statement per line of input."""
import abc
import json
import os
import pathlib
import shutil
import subprocess
from typing import Any

from realistic.harness import Failure, quoted

from sql.queries import Workload, rows_query

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The heap and collector of bench/peers. Compiler threads must not exit, because their time is subtracted.
JVM_OPTIONS = ["-Xms4g", "-Xmx4g", "-Xmn2g", "-XX:+UseParallelGC", "-XX:-UseDynamicNumberOfCompilerThreads"]


def cpu_seconds(task: pathlib.Path) -> float:
    return sum(map(int, (task / "stat").read_text().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")


class Peer(abc.ABC):
    def __init__(self, java: list[str], jars: str, driver: str, scratch: pathlib.Path) -> None:
        self.log = scratch / "peer.log"
        with self.log.open("w") as log:
            self.process = subprocess.Popen([*java, *JVM_OPTIONS, f"-Djava.io.tmpdir={scratch}", "-cp", f"{ROOT / jars}/*", str(ROOT / driver)],
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)

    def execute(self, statement: str) -> Any:
        assert self.process.stdin is not None and self.process.stdout is not None
        self.process.stdin.write(statement.replace("\n", " ") + "\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline()
        response = json.loads(line) if line else {"error": self.log.read_text()}
        if "error" in response:
            raise Failure(f"{statement} failed: {response['error']}")
        return response.get("rows")

    def seconds(self) -> float:
        """The CPU time so far, without that of the JIT compilers."""
        process = pathlib.Path(f"/proc/{self.process.pid}")
        total = cpu_seconds(process)
        for task in process.glob("task/*"):
            try:
                total -= cpu_seconds(task) if "CompilerThre" in (task / "comm").read_text() else 0
            except OSError:  # the thread has ended
                continue
        return total

    def timed(self, statement: str) -> float:
        self.execute("DROP TABLE IF EXISTS answer")
        begin = self.seconds()
        self.execute(statement)
        return self.seconds() - begin

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()

    @abc.abstractmethod
    def load(self, csv: pathlib.Path, rows: int, keys: int) -> None:
        """Creates the table t."""

    @abc.abstractmethod
    def run(self, workload: Workload) -> float:
        """Returns CPU seconds."""

    @abc.abstractmethod
    def answer(self, workload: Workload) -> str:
        """The rows of the last run, as JSON Lines."""


class Flink(Peer):
    def __init__(self, scratch: pathlib.Path) -> None:
        super().__init__(["java"], "build/flink-sql/jars", "bench/sql/FlinkSql.java", scratch)
        self.input, self.output = scratch / "flink.csv", scratch / "flink"

    def load(self, csv: pathlib.Path, rows: int, keys: int) -> None:
        self.input.write_bytes(csv.read_bytes().partition(b"\n")[2])  # Flink cannot skip a header
        self.execute(f"""CREATE TABLE t (ts TIMESTAMP(3), n BIGINT, k BIGINT, price BIGINT, page STRING, WATERMARK FOR ts AS ts)
                         WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = {quoted(self.input)})""")

    def run(self, workload: Workload) -> float:
        shutil.rmtree(self.output, ignore_errors=True)
        return self.timed(f"""CREATE TABLE answer WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = {quoted(self.output)})
                              AS {workload.flink or workload.sql}""")

    def answer(self, workload: Workload) -> str:
        return "".join(part.read_text() for part in self.output.glob("part-*"))


class Trino(Peer):
    def __init__(self, scratch: pathlib.Path) -> None:
        super().__init__(["java", "--add-modules=jdk.incubator.vector"], "build/trino/jars",
                         "tests/integration/trino/EmbeddedTrino.java", scratch)

    def load(self, csv: pathlib.Path, rows: int, keys: int) -> None:
        self.execute(f"CREATE TABLE t AS {rows_query(f'TABLE(sequence(0, {rows + keys - 1})) AS numbers(n)', rows, keys)}")

    def run(self, workload: Workload) -> float:
        return self.timed(f"CREATE TABLE answer AS {workload.sql}")

    def answer(self, workload: Workload) -> str:
        return "".join(json.dumps(dict(zip(workload.columns.split(), row, strict=True))) + "\n" for row in self.execute("TABLE answer"))
