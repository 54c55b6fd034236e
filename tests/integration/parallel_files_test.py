"""Large files are decoded on several threads, which changes nothing that a command writes."""
import gzip
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
from collections.abc import Callable

from program import Program, Row, main, read_until

RULES = "let limit = 900\nstream Dear = Order .where(total > limit) .emit(number: number, remark: remark)\n"
START = 1_772_409_600  # 2026-03-02T00:00:00Z
EVENTS, BAD_EVERY = 8000, 499
STORED_AT = re.compile(r'^\{"timestamp": "[^"]*", ', re.MULTILINE)
CHANCE = random.Random(1)
# Over 5 MB of text and 512 KB compressed, so that the pool starts. A remark has a line that resembles a CSV record.
ORDERS: list[Row] = [{"event_type": "Order", "timestamp": START + number, "number": number, "total": CHANCE.randrange(1000),
                      "remark": f'é "{CHANCE.randbytes(90).hex()}"\nOrder,{START},0,999,x\n' + "z" * CHANCE.randrange(1, 800)} for number in range(EVENTS)]


def is_bad(order: Row) -> bool:
    return bool(order["number"] % BAD_EVERY == BAD_EVERY - 1)


def json_lines(orders: list[Row]) -> str:
    return "".join(json.dumps(order).replace('"total": ', '"total": ?' if is_bad(order) else '"total": ') + "\n" for order in orders)


def csv_record(order: Row) -> str:
    remark = order["remark"].replace('"', '""')
    return f'Order,{"Total" if is_bad(order) else order["timestamp"]},{order["number"]},{order["total"]},"{remark}"\n'


def dear(orders: list[Row], limit: int = 900) -> list[tuple[int, str]]:
    return [(order["number"], order["remark"]) for order in orders if order["total"] > limit and not is_bad(order)]


TEXT = json_lines(ORDERS)


class ParallelFiles(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", RULES)
        self.path("orders.jsonl", TEXT)

    def compare(self, *arguments: str, before: Callable[[str], None] = lambda _: None) -> tuple[str, list[str]]:
        """The output and the dead letters. Messages include timings only on a terminal."""
        letters = pathlib.Path(self.path("letters.jsonl"))
        results = []
        for threads in ("1", "2", "3", "16"):
            letters.unlink(missing_ok=True)
            before(threads)
            done = self.run_program(*arguments, "--threads", threads, "--dead-letter", letters.name)
            results.append((done.stdout, done.stderr, STORED_AT.sub("{", letters.read_text(encoding="utf-8"))))
            for found, expected in zip(results[-1], results[0], strict=True):
                self.assertEqual(found, expected, f"{threads} threads")
        return results[0][0], results[0][2].splitlines()

    def assert_rows(self, output: str, orders: list[Row]) -> None:
        rows, expected = [(row["number"], row["remark"]) for row in map(json.loads, output.splitlines())], dear(orders)
        self.assertEqual(len(rows), len(expected))
        for pair in zip(rows, expected, strict=True):  # a diff of the whole lists takes minutes
            self.assertEqual(*pair)

    def check(self, *arguments: str) -> list[str]:
        output, letters = self.compare(*arguments)
        self.assert_rows(output, ORDERS)
        self.assertEqual(len(letters), EVENTS // BAD_EVERY)
        return letters

    def assert_lines(self, letters: list[str], first: int = 1, per_record: int = 1) -> None:
        self.assertEqual([json.loads(letter)["line"] for letter in letters], [first + per_record * order["number"] for order in filter(is_bad, ORDERS)])

    def test_json(self) -> None:
        self.assert_lines(self.check("run", "rules.vpl", "orders.jsonl"))

    def test_csv_with_quoted_newlines(self) -> None:
        self.path("orders.csv", ",".join(ORDERS[0]) + "\n" + "".join(map(csv_record, ORDERS)))
        self.assert_lines(self.check("run", "rules.vpl", "orders.csv"), first=2, per_record=3)

    def test_gzip(self) -> None:
        self.assert_lines(self.check("run", "rules.vpl", self.path("orders.jsonl.gz", gzip.compress(TEXT.encode(), 1))))

    def test_a_shuffled_file_in_time_order(self) -> None:
        self.check("run", "rules.vpl", "--order", "time", self.path("shuffled.jsonl", json_lines(random.Random(2).sample(ORDERS, EVENTS))))

    def test_a_large_and_a_small_file_are_merged(self) -> None:
        large = self.path("large.jsonl", json_lines([order for order in ORDERS if order["number"] % 10]))
        self.check("run", "rules.vpl", large, self.path("small.jsonl", json_lines(ORDERS[::10])))

    def test_simulate(self) -> None:
        self.check("simulate", "-p", "rules.vpl", "-e", "orders.jsonl", "--json")

    def test_detect(self) -> None:
        self.check("detect", "-r", "rules.vpl", "-f", "json", "orders.jsonl")

    def test_detect_with_many_rules(self) -> None:
        words = [f"{number:02x}ab" for number in range(40)]
        os.mkdir(self.path("many"))
        for number, word in enumerate(words):
            self.path(f"many/{number:02}.vpl", f'stream R{number} = Order .where(contains(remark, "{word}")) .emit(number: number, word: "{word}")')
        output, _ = self.compare("detect", "-r", "many", "-f", "json", "orders.jsonl")
        self.assertEqual([(row["number"], row["word"]) for row in map(json.loads, output.splitlines())],
                         [(order["number"], word) for order in ORDERS for word in words if word in order["remark"] and not is_bad(order)])

    def test_a_window_follows_a_nested_filter(self) -> None:
        orders = [order | {"shop": {"city": f"c{order['total'] % 20}", "till": order["number"] % 3}} for order in ORDERS]
        rules = ('stream S = Order .where(shop.city == "c7") .partition_by(shop.till) .window(10m, align: true)'
                 " .aggregate(total: sum(total), remark: last(remark)) .emit(total: total, remark: remark)")
        windows: dict[tuple[int, int], list[Row]] = {}
        for order in orders:
            if order["shop"]["city"] == "c7" and not is_bad(order):
                windows.setdefault((order["number"] // 600, order["shop"]["till"]), []).append(order)
        output, _ = self.compare("run", "-e", rules, self.path("nested.jsonl", json_lines(orders)))
        self.assertCountEqual([(row["total"], row["remark"]) for row in map(json.loads, output.splitlines())],
                              [(sum(order["total"] for order in each), each[-1]["remark"]) for each in windows.values()])

    def test_backtest(self) -> None:
        self.path("incidents.csv", "start,end\n2026-03-02T00:10:00Z,2026-03-02T00:20:00Z\n2026-03-02T01:30:00Z,2026-03-02T01:40:00Z\n")
        output, _ = self.compare("backtest", "rules.vpl", "orders.jsonl", "--incidents", "incidents.csv", "--vary", "limit=800,950", "--format", "json")
        alerts = {int(each["values"]["limit"]): each["earlier"]["alerts"] + each["later"]["alerts"] for each in json.loads(output)["combinations"]}
        self.assertEqual(alerts, {limit: len(dear(ORDERS, limit)) for limit in (800, 950)})

    def test_a_run_resumes_after_the_file_grew(self) -> None:
        arguments, known = ("run", "rules.vpl", "orders.jsonl", "--checkpoint-dir", "state"), 6400
        beginning = json_lines(ORDERS[:known])

        def first_run(threads: str) -> None:
            shutil.rmtree(self.path("state"), ignore_errors=True)
            self.path("orders.jsonl", beginning)
            self.assert_rows(self.run_program(*arguments, "--threads", threads, "--dead-letter", "letters.jsonl").stdout, ORDERS[:known])
            self.path("orders.jsonl", TEXT)

        self.assert_rows(self.compare(*arguments, before=first_run)[0], ORDERS[known:])

    def threads_of(self, events: str, *options: str, last: int = EVENTS - 1000) -> int:
        """Counts once order `last` is written. The remaining output exceeds the pipe, so the run cannot end."""
        command = [self.program, "run", "-e", "stream Each = Order .emit(number: number, remark: remark)", events, *options]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, cwd=self.folder.name, pipesize=65536) as process:
            try:
                read_until(process.stdout, f'"number": {last},')
                self.assertIsNone(process.poll())
                return len(os.listdir(f"/proc/{process.pid}/task"))
            finally:
                process.kill()

    def test_only_a_large_file_starts_threads(self) -> None:
        small = self.path("small.jsonl", json_lines(ORDERS[:1200]))
        alone = self.threads_of(small, "--threads", "1", last=200)
        self.assertEqual(self.threads_of(small, last=200), alone)
        self.assertEqual(self.threads_of(small, "--threads", "16", last=200), alone)
        self.assertEqual(self.threads_of("orders.jsonl", "--workers", "1"), alone)
        self.assertGreater(self.threads_of("orders.jsonl", "--threads", "2"), alone)

    def test_the_default_follows_the_affinity(self) -> None:
        alone, cores = self.threads_of("orders.jsonl", "--threads", "1"), os.sched_getaffinity(0)
        if len(cores) > 1 and not has_cpu_quota():
            self.assertGreater(self.threads_of("orders.jsonl"), alone)
        self.addCleanup(os.sched_setaffinity, 0, cores)
        os.sched_setaffinity(0, {min(cores)})
        self.assertEqual(self.threads_of("orders.jsonl"), alone)


def has_cpu_quota() -> bool:
    groups = [pathlib.Path(line.split(":", 2)[2].lstrip("/")) for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines()]
    limits = [pathlib.Path("/sys/fs/cgroup", name) for group in groups for each in (group, *group.parents)
              for name in (f"{each}/cpu.max", f"cpu/{each}/cpu.cfs_quota_us")]
    return any(limit.exists() and limit.read_text()[0].isdigit() for limit in limits)


if __name__ == "__main__":
    main()
