#!/usr/bin/env python3
"""The cost of tables: the time of a lookup, the memory of a row, and the pause that an inspection causes.

usage: ./dev bench tables [--program build/release/varpulis] [--rows 1000000] [--only time memory pause] [--save]

Needs Linux, and the Kafka broker that `./dev test` installs."""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator

from live_server import KEY, Connection, request, server

ROOT = pathlib.Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "tests" / "integration"))
from kafka_broker import (  # type: ignore[import-not-found, unused-ignore]
    KafkaBroker,
    KafkaClient,
)

PAGE = ROOT / "bench" / "results" / "tables.md"
START_MS, FEW_ROWS, BLOCK, LIMIT, PASSES = 1_700_000_000_000, 1000, 10_000, 989, 10
STRIDE = 611_953  # a prime, so that consecutive events have distant keys
CHANGE = b'{"event_type":"LimitChange","timestamp":%d,"customer":%b,"max":%d,"tier":"gold"}\n'
PAYMENT = b'{"event_type":"Payment","timestamp":%d,"id":%d,"customer":%b,"amount":%d}\n'
WATERMARK = ".watermark(out_of_order: 5s)"
TABLE, LOOKUP = "table Limits = LimitChange .key(customer)\n", "Limits[customer].max"
RULES = {
    "direct": "stream Over = Payment .where(amount > {limit}) .emit(id: id)\n",
    "under `.watermark`": f"stream Over = Payment {WATERMARK} .where(amount > {{limit}}) .emit(id: id)\n",
    "under `.watermark`, both ordered": f"stream Over = Payment {WATERMARK} .limit(1000000000) .where(amount > {{limit}}) .emit(id: id)\n",
    "chained": "stream Valid = Payment .where(amount >= 0)\nstream Over = Valid .where(amount > {limit}) .emit(id: id)\n",
}
CHAINED_TABLE = "stream Approved = LimitChange .where(max > 0)\ntable Limits = Approved .key(customer)\n"
ECHO = f"stream Echo = Payment {{order}} .emit(max: {LOOKUP})\n"


@dataclasses.dataclass
class Settings:
    program: str
    folder: pathlib.Path
    rows: int
    repeat: int


def text_key(number: int) -> bytes:
    return b'"customer-%07d"' % number


def short_text_key(number: int) -> bytes:
    return b'"c-%07d"' % number


def integer_key(number: int) -> bytes:
    return b"%d" % number


KEY_NAMES: dict[Callable[[int], bytes], str] = {integer_key: "integer", short_text_key: "string of 9 bytes", text_key: "string of 16 bytes"}


def table_row(*cells: object) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def table_head(*names: str) -> str:
    return table_row(*names) + "\n" + "|---" * len(names) + "|"


def write_inputs(settings: Settings, rows: int, payments: int) -> tuple[pathlib.Path, pathlib.Path]:
    """The rows alone, and the rows followed by the payments."""
    load, whole = settings.folder / "load.jsonl", settings.folder / "whole.jsonl"
    load.write_bytes(b"".join(CHANGE % (START_MS + n, text_key(n), LIMIT) for n in range(rows)))
    with whole.open("wb") as file:
        file.write(load.read_bytes())
        for n in range(payments):
            now, key = START_MS + rows + n, text_key(n * STRIDE % rows)
            if n % 100 == 0:
                file.write(CHANGE % (now, key, LIMIT))
            file.write(PAYMENT % (now, n, key, n % 1000))
    return load, whole


def processor_seconds(settings: Settings, source: str, events: pathlib.Path, results: int) -> float:
    rules, output, log = (settings.folder / name for name in ("rules.vpl", "results.jsonl", "run.log"))
    rules.write_text(source)
    with output.open("wb") as out, log.open("wb") as errors:
        process = subprocess.Popen([settings.program, "run", str(rules), str(events), "--workers", "1"], stdout=out, stderr=errors)
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0 or output.read_bytes().count(b"\n") != results:
        sys.exit(f"error: expected {results:,} results of\n{source}{log.read_text()}")
    return used.ru_utime + used.ru_stime


def lookup_time(settings: Settings) -> Iterator[str]:
    payments = max(2 * settings.rows // 1000, 1) * 1000
    results = payments // 1000 * (999 - LIMIT)
    yield f"""## Lookups

`varpulis run --workers 1` reads JSON Lines: the rows of the table, and then {payments:,} payments with one change per 100 payments. Keys are strings of 16 bytes,
and consecutive payments have distant keys. The rule is `.where(amount > {LOOKUP})`. The plain filter is the same program with a constant and no table.
Both emit the same 1 % of the payments. In the chained program, a filtering stream precedes both the rule and the table. Under `.watermark`, a lookup makes
its rule sort the payments, which a plain filter does not; in "both ordered", a `.limit` that is never reached makes both sort them.

Times are CPU time and include decoding; the best of {settings.repeat} alternating runs counts. A run over the rows alone gives the time to load them, which is subtracted
from the time per payment. The target is a ratio of at most 2.
"""
    yield table_head("Rule", "Rows", "Plain filter, ns per payment", "Lookup, ns per payment", "Ratio", "Loading, ms")
    for rows in (FEW_ROWS, settings.rows):
        load, whole = write_inputs(settings, rows, payments)
        for name, rule in RULES.items():
            sources = rule.format(limit=LIMIT), (CHAINED_TABLE if name == "chained" else TABLE) + rule.format(limit=LOOKUP)
            rounds = [[processor_seconds(settings, source, events, count) for source in sources for events, count in ((load, 0), (whole, results))]
                      for _ in range(settings.repeat)]
            skipping, plain, loading, lookup = map(min, zip(*rounds, strict=True))
            plain, lookup = (plain - skipping) / payments * 1e9, (lookup - loading) / payments * 1e9
            yield table_row(name, f"{rows:,}", f"{plain:.0f}", f"{lookup:.0f}", f"{lookup / plain:.2f}", f"{loading * 1000:,.0f}")


def resident_bytes(pid: int) -> int:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmRSS:")[1].split()[0]) * 1024


@contextlib.contextmanager
def running(settings: Settings, source: str) -> Iterator[subprocess.Popen[bytes]]:
    rules = settings.folder / "rules.vpl"
    rules.write_text(source)
    with subprocess.Popen([settings.program, "run", str(rules), "--workers", "1"], cwd=settings.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.kill()


def await_limit(process: subprocess.Popen[bytes], limit: int) -> None:
    assert process.stdout is not None
    if not any(json.loads(line).get("max") == limit for line in process.stdout):
        sys.exit("error: `varpulis run` has ended before it emitted the last limit")


def memory_from_input(settings: Settings, key: Callable[[int], bytes], keys: int, passes: int, order: str, is_started: bool) -> list[int]:
    """Resident bytes after each pass of `settings.rows` changes. `is_started`: a payment precedes the changes."""
    blocks = [b"".join(CHANGE % (START_MS, key(n % keys), LIMIT) for n in range(first, min(first + BLOCK, settings.rows)))
              for first in range(0, settings.rows, BLOCK)]
    sizes, now = [], START_MS
    with running(settings, TABLE + ECHO.format(order=order)) as process:
        assert process.stdin is not None
        if is_started:
            process.stdin.write(PAYMENT % (now, 0, key(0), 0))
        for limit in range(passes):
            for block in blocks:
                now += BLOCK
                process.stdin.write(block.replace(b'"timestamp":%d' % START_MS, b'"timestamp":%d' % now).replace(b'"max":%d' % LIMIT, b'"max":%d' % limit))
            # The second payment advances the watermark beyond the first.
            process.stdin.write(PAYMENT % (now + 1, 0, key(0), 0) + PAYMENT % (now + BLOCK - 1, 0, key(0), 0))
            process.stdin.flush()
            await_limit(process, limit)
            sizes.append(resident_bytes(process.pid))
    return sizes


def memory_from_kafka(settings: Settings, port: int, key: Callable[[int], bytes], keys: int) -> int:
    client, limits, payments = KafkaClient(port), f"limits-{key.__name__}-{keys}", f"payments-{key.__name__}-{keys}"
    client.make_topic(limits)
    client.make_topic(payments)
    for n in range(settings.rows):
        customer = key(n % keys)
        client.producer.produce(limits, b'{"customer":%b,"max":%d,"tier":"gold"}' % (customer, LIMIT), key=customer.strip(b'"'))
        while n % BLOCK == 0 and len(client.producer) > 5 * BLOCK:
            client.producer.poll(0.01)
    assert client.producer.flush(120) == 0
    client.publish(payments, [json.dumps({"customer": json.loads(key((settings.rows - 1) % keys))})])
    source = f"""connector Log = kafka(brokers: "127.0.0.1:{port}", auto_offset_reset: "earliest")
table Limits = LimitChange .from(Log, topic: "{limits}") .key(customer)
""" + ECHO.format(order=f'.from(Log, topic: "{payments}")')
    with running(settings, source) as process:
        await_limit(process, LIMIT)
        return resident_bytes(process.pid)


def memory(settings: Settings) -> Iterator[str]:
    yield f"""## Memory

`varpulis run --workers 1` stores {settings.rows:,} rows of three fields: the key, an integer and a string of 4 bytes. A rule looks them up.
The size of a row is the difference in resident memory from a process that has read as many changes to {FEW_ROWS:,} keys. The target is at most 120 bytes.
Strings of more than 14 bytes need an allocation of their own. In Kafka, the message key equals the table's key.
Until a rule under `.watermark` has had its first event, the table retains the versions that this event could see; that row has the same reference process as the row above it.

The last column divides the resident memory of the whole process after {PASSES} changes to each key by that after one. The target is 1.
"""
    yield table_head("Key", "Input", "Bytes per row", "Process, MB", f"After {PASSES} times the changes")

    def size_row(key: Callable[[int], bytes], name: str, sizes: list[int], reference: int) -> str:
        return table_row(KEY_NAMES[key], name, f"{(sizes[0] - reference) / (settings.rows - FEW_ROWS):.0f}", f"{sizes[0] / 1e6:.0f}",
                         f"{sizes[-1] / sizes[0]:.2f}" if len(sizes) > 1 else "not measured")

    for key, order in ((integer_key, ""), (short_text_key, ""), (text_key, ""), (short_text_key, WATERMARK)):
        (reference,) = memory_from_input(settings, key, FEW_ROWS, 1, order, is_started=True)
        sizes = memory_from_input(settings, key, settings.rows, PASSES, order, is_started=True)
        yield size_row(key, "standard input" + (", rule under `.watermark`" if order else ""), sizes, reference)
        if order:
            sizes = memory_from_input(settings, key, settings.rows, 1, order, is_started=False)
            yield size_row(key, "the same, loaded before the rule's first event", sizes, reference)
    with contextlib.closing(KafkaBroker()) as broker:
        for key in (short_text_key, text_key):
            size, reference = (memory_from_kafka(settings, broker.port, key, keys) for keys in (settings.rows, FEW_ROWS))
            yield size_row(key, "Kafka", [size], reference)


def events_request(lines: Iterable[bytes]) -> bytes:
    return request("POST", "/api/v1/pipelines/rules/events-batch", {"events": json.loads(b"[" + b",".join(lines) + b"]")})


def longest_response(port: int, work: Callable[[], object]) -> tuple[float, float]:
    """In seconds: the longest response to an event during the work, and the duration of the work."""
    is_done = threading.Event()

    def probe() -> float:
        connection, longest = Connection(port), 0.0
        events = events_request([CHANGE % (START_MS, text_key(0), LIMIT), PAYMENT % (START_MS, 0, text_key(0), 0)])
        with connection.socket:
            while not is_done.wait(0.001):
                begin = time.perf_counter()
                connection.call(events)
                longest = max(longest, time.perf_counter() - begin)
        return longest

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        longest, begin = pool.submit(probe), time.perf_counter()
        try:
            work()
        finally:
            is_done.set()
        duration = time.perf_counter() - begin
        return longest.result(), duration


def pause(settings: Settings) -> Iterator[str]:
    rounds = 2 * settings.repeat + 1
    yield f"""## Inspection

A server with a state directory holds {settings.rows:,} rows with string keys. A client sends a change and a payment one millisecond after each response.
The pause is the longest response time while a command runs. The checkpoint is that of `varpulis backup`; periodic checkpoints are disabled.
The commands alternate for {rounds} rounds, and the table has the medians. `--all` runs once and reads a snapshot for each page, so compare it with the longest pause of
all checkpoints, as its ratio does. The target is a ratio of at most 1.
"""
    with server(settings.program, settings.folder, "--state-dir", str(settings.folder / "state"), "--checkpoint-interval", "24h",
                "--max-program-memory", "4096") as node:
        node.deploy(TABLE + RULES["direct"].format(limit=LOOKUP))
        for first in range(0, settings.rows, BLOCK):
            node.connection.call(events_request(CHANGE % (START_MS, text_key(n), LIMIT) for n in range(first, min(first + BLOCK, settings.rows))))

        def command(lines: int | None, *arguments: str) -> None:
            output = settings.folder / "output"
            with output.open("wb") as out:
                done = subprocess.run([settings.program, *arguments, "--server", f"http://127.0.0.1:{node.port}", "--api-key", KEY],
                                      stdout=out, stderr=subprocess.PIPE, text=True, check=False)
            with output.open("rb") as written:
                if done.returncode != 0 or lines not in (None, sum(1 for _ in written)):
                    sys.exit(f"error: `varpulis {' '.join(arguments)}` has failed or is incomplete\n{done.stderr}")

        inspect = ("inspect", "rules", "Limits")
        works: dict[str, Callable[[], object]] = {
            "checkpoint": functools.partial(command, None, "backup", str(settings.folder / "backups")),
            "none": functools.partial(time.sleep, 1),
            "`inspect`, first page": functools.partial(command, 100, *inspect),
            "`inspect --key`": functools.partial(command, 1, *inspect, "--key", json.loads(text_key(1))),
        }
        measured = [{name: longest_response(node.port, work) for name, work in works.items()} for _ in range(rounds)]
        whole_pause, whole_duration = longest_response(node.port, functools.partial(command, settings.rows, *inspect, "--all"))
    pauses = {name: [each[name][0] for each in measured] for name in works}
    yield table_head("Command", "Duration, s", "Pause, ms", "Longest pause, ms", "Ratio to the checkpoint")
    for name, own in pauses.items():
        yield table_row(name, f"{statistics.median(each[name][1] for each in measured):.1f}", f"{statistics.median(own) * 1000:.1f}", f"{max(own) * 1000:.1f}",
                        f"{statistics.median(own) / statistics.median(pauses['checkpoint']):.2f}")
    yield table_row("`inspect --all`", f"{whole_duration:.1f}", "", f"{whole_pause * 1000:.1f}", f"{whole_pause / max(pauses['checkpoint']):.2f}")


SECTIONS = {"time": lookup_time, "memory": memory, "pause": pause}


def introduction() -> str:
    commit = subprocess.run(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.strip()
    processor = next((line.partition(":")[2].strip() for line in pathlib.Path("/proc/cpuinfo").read_text().splitlines() if line.startswith("model name")), "unknown model")
    return (f"# Tables\n\n`./dev bench tables --save` writes this page. It ran the release build under Linux on {len(os.sched_getaffinity(0))} cores ({processor}). "
            f"Recorded in {commit}.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default=str(ROOT / "build/release/varpulis"))
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--only", nargs="+", choices=SECTIONS, default=list(SECTIONS))
    parser.add_argument("--save", action="store_true", help=f"write {PAGE.relative_to(ROOT)}")
    options = parser.parse_args()
    if options.rows < 10 * FEW_ROWS:
        parser.error(f"--rows must be at least {10 * FEW_ROWS}, got {options.rows}")
    if options.save and set(options.only) != set(SECTIONS):
        parser.error("--save needs all sections. Hint: remove --only")
    lines = [introduction()]
    for name in options.only:
        lines.append("")
        with tempfile.TemporaryDirectory() as folder:
            for line in SECTIONS[name](Settings(os.path.abspath(options.program), pathlib.Path(folder), options.rows, options.repeat)):
                print(line, flush=True)
                lines.append(line)
        print()
    if options.save:
        PAGE.write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
