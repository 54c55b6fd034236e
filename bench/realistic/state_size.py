"""The memory per key with `run`, and how well a sample predicts it."""
import functools
import json
import pathlib
import re
import shutil
import tempfile

from realistic.harness import (
    OURS,
    Failure,
    Figure,
    Settings,
    Workload,
    cost,
    generate,
    run_program,
)
from realistic.large_state import started

KEYS = 1_000_000
PAYMENT = '{"event_type":"Payment","timestamp":1772409600,"card":"card-%011d","amount":%d}'
STATELESS = "stream S = Payment .where(amount < 0) .emit(card: card)"
PROGRAMS = {
    "sequence": "stream S = Payment as a -> Refund as b .partition_by(card) .within(30d) .emit(total: a.amount + b.amount)",
    "comparison": "stream S = Payment as a -> Refund where amount > a.amount * 1000 as b .partition_by(card) .within(30d) .emit(total: a.amount + b.amount)",
    "absence": "stream S = Payment as a -> NOT Refund .partition_by(card) .within(30d) .emit(amount: a.amount)",
    "window": "stream S = Payment .partition_by(card) .window(30d) .aggregate(n: count(), total: sum(amount)) .where(n > 1) .emit(total: total)",
    "distinct": "stream S = Payment .distinct(card, within: 30d) .where(amount < 0) .emit(card: card)",
}
BYTES_GOALS = {"sequence": 150, "comparison": 200, "absence": 200}


def peak_bytes(pid: int) -> int:
    return 1024 * int(re.findall(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0])


def payments(settings: Settings, keys: int = KEYS) -> pathlib.Path:
    return generate(settings, "payments.jsonl", f"SELECT printf('{PAYMENT}', i, below(i, 2, 1000)) FROM numbers ORDER BY bits(i, 1)", settings.scaled(keys))


def peak_of_run(program: str, source: str, events: pathlib.Path, scratch: pathlib.Path) -> int:
    """Read while the process runs, because the peak that wait4() reports includes the memory of its parent."""
    with tempfile.TemporaryDirectory(dir=scratch) as folder, started(program, source, pathlib.Path(folder)) as run, events.open("rb") as file:
        shutil.copyfileobj(file, run.input, 1 << 20)
        run.catch_up()
        return peak_bytes(run.process.pid)


def growth(program: str, kind: str, settings: Settings) -> int:
    events = payments(settings)
    with_state, without = (peak_of_run(program, source, events, settings.scratch) for source in (PROGRAMS[kind], STATELESS))
    if with_state <= without:
        raise Failure("the state is too small to measure. Hint: increase --keys")
    return with_state - without


def per_key(name: str, grown: dict[str, float], keys: int, goal: float) -> Figure:
    return cost(name, f"{{:,.1f}} MB for {keys:,} keys", {program: (size / 1e6, keys / 1e6) for program, size in grown.items()}, goal, "bytes")


def bytes_per_key(kind: str, settings: Settings) -> list[Figure]:
    return [per_key(f"bytes/{kind}", {name: growth(program, kind, settings) for name, program in settings.programs.items()}, settings.scaled(KEYS), BYTES_GOALS[kind])]


def prediction(name: str, kind: str, measured: float, keys: int, settings: Settings, *options: str) -> Figure:
    program, output = settings.programs[OURS], settings.scratch / "sample"
    run_program(program, ["run", "--json", "--stats=json", *options, "-e", PROGRAMS[kind], str(payments(settings, keys // 10))], 1, output)
    (streams,) = (json.loads(line)["streams"] for line in output.with_suffix(".log").read_text().splitlines() if line.startswith("{"))
    text = f"{settings.scaled(keys):,} keys: {measured / 1e6:,.1f} MB measured"
    if "peak_state_bytes" not in streams[0]:
        return Figure(f"sizing/{name}", f"{text}; this build reports no peak", None, None, section="sizing")
    predicted = 10 * sum(stream["peak_state_bytes"] for stream in streams)
    return Figure(f"sizing/{name}", f"{text}, {predicted / 1e6:,.1f} MB predicted", abs(predicted / measured - 1), 0.25, is_cost=True, section="sizing")


def sizing(kind: str, settings: Settings) -> list[Figure]:
    return [prediction(kind, kind, growth(settings.programs[OURS], kind, settings), KEYS, settings)]


WORKLOADS = {**{f"bytes/{kind}": Workload(functools.partial(bytes_per_key, kind), payments) for kind in BYTES_GOALS},
             **{f"sizing/{kind}": Workload(functools.partial(sizing, kind), lambda settings: [payments(settings), payments(settings, KEYS // 10)])
                for kind in ("sequence", "window", "distinct")}}
