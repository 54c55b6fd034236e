"""Random chains of two and three streams, with their input. A program depends only on its seed."""
import dataclasses
import datetime
import json
import random

from chain_later_stages import FUNCTIONS, LaterStages
from chain_models import Row
from chain_sql_stages import SqlStages
from chain_stage import (
    HAVE_UPDATES,
    KEEP_IDENTITY,
    LOOKUPS,
    NEED_FILES,
    READ_A_FILE,
    STATELESS,
    TYPES,
)
from chain_stages import TABLE, Stages
from chain_table_stages import TableStages

START = 1_774_569_600_000  # ms; 2026-03-27, two days before the clocks change in the zone of the calendar windows
SECOND_SERIES = 1_000_000  # the first seed that also selects from LaterStages
THIRD_SERIES = 2_000_000  # likewise, from TableStages
FOURTH_SERIES = 3_000_000  # likewise, from SqlStages
BINARY = Stages.BINARY + LaterStages.LATER_BINARY + TableStages.TABLE_BINARY + SqlStages.SQL_BINARY
KINDS = Stages.SOURCES + Stages.UNARY + LaterStages.LATER_UNARY + TableStages.TABLE_UNARY + SqlStages.SQL_UNARY + BINARY


@dataclasses.dataclass
class Case:
    seed: int
    stages: list
    events: list  # of (type, Row), in time order
    mode: str  # which streams have a watermark: none, first, inputs or all
    bound: int
    unit: int

    def rng(self):
        return random.Random(self.seed)

    def has(self, kinds):
        return any(stage.base in kinds for stage in self.stages)


def make_case(seed):
    rng = random.Random(seed)
    unit = rng.choice([1000, 1000, 3_600_000])  # with hours, every input is idle between its events
    mode = rng.choice(["none", "none", "none", "first", "inputs", "inputs", "all", "all"])
    bound = rng.choice([1, 2, 4]) * unit
    stages, unused = [], list(TYPES)
    for number in range(rng.choice([2, 2, 3])):
        choices = Stages.UNARY + Stages.BINARY * (1 + bool(stages)) + (() if stages else Stages.SOURCES)
        if seed >= FOURTH_SERIES:
            choices += LaterStages.LATER_UNARY + LaterStages.LATER_BINARY + TableStages.TABLE_UNARY + TableStages.TABLE_BINARY
            choices += (SqlStages.SQL_UNARY + SqlStages.SQL_BINARY) * 5
            used = {stage.base for stage in stages}
            excluded = NEED_FILES if used & HAVE_UPDATES else HAVE_UPDATES if used & NEED_FILES else ()
            choices = [kind for kind in choices if kind not in excluded]
        elif seed >= THIRD_SERIES:
            choices += LaterStages.LATER_UNARY + LaterStages.LATER_BINARY + (TableStages.TABLE_UNARY + TableStages.TABLE_BINARY) * 12
        elif seed >= SECOND_SERIES:
            choices += (LaterStages.LATER_UNARY + LaterStages.LATER_BINARY) * 3
        kind = rng.choice(choices)
        inputs = [stages[-1].name] if stages else [] if kind == "timer" else [unused.pop(0)]
        if kind in BINARY:
            # An event cannot fill two steps, so a type is read again only beside new events.
            again = stages and stages[-1].base not in KEEP_IDENTITY and "A" not in unused and rng.random() < 0.3
            again = again and kind not in LOOKUPS  # nor does it see the change that it makes
            inputs.insert(rng.randrange(2), "A" if again else unused.pop(0))
        reads_input = any(x in TYPES for x in inputs)
        has_watermark = {"none": False, "first": reads_input and not stages, "inputs": reads_input,
                         "all": reads_input or bool(inputs) and not kind.startswith("sql")}[mode]
        maker = SqlStages(rng, unit, has_watermark)
        stage = getattr(maker, kind)()
        stage.name, stage.inputs, stage.d = f"S{number}", tuple(inputs), maker.d
        stage.watermark = f".watermark(out_of_order: {bound}ms)" * has_watermark
        stage.bound = bound * has_watermark
        stage.is_behind_a_watermark = bool(stages) and stages[-1].base in STATELESS and bool(stages[-1].watermark or stages[-1].is_behind_a_watermark)
        stages.append(stage)
    types = [x for x in TYPES if x not in unused] + ["Other"] * (len(unused) == len(TYPES))
    events, step = [], 0
    for number in range(1, rng.choice([15, 30, 60])):
        step += rng.choice([1, 1, 2, 3, 5, 8, 12, 20, 45] + [400] * (rng.random() < 0.2))  # tenths of the unit
        row = Row(START + step * unit // 10, rng.randrange(3), rng.randrange(1, 10), number)
        events.append((rng.choice(types), row))
    return Case(seed, stages, events, mode, bound, unit)


def source(streams):
    text = "".join(line + "\n" for line in streams)
    return "".join(function for name, function in FUNCTIONS.items() if f"({name}(" in text) + text


def program(stages, *more):
    """The files of a program, by name. `more` are further lines."""
    files = {f"{s.name}.sql": s.script() for s in stages if s.sql}
    if any(s.kind in READ_A_FILE for s in stages):
        files["table.csv"] = TABLE
    return {**files, "rules.vpl": source([*(s.text() for s in stages), *more])}


def record(event):
    kind, row = event
    moment = datetime.datetime.fromtimestamp(row.t / 1000, datetime.UTC)
    stamp = moment.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return {"event_type": kind, "timestamp": stamp, "k": row.k, "v": row.v, "i": row.i}


def lines(events):
    return "".join(json.dumps(record(event)) + "\n" for event in events)


def arrivals(case):
    """The input for the checks that compare two executions: with some disorder, which need not be within a bound."""
    spread = case.rng().choice([1, case.bound, 3 * case.bound])
    return sorted(case.events, key=lambda e: e[1].t + random.Random(case.seed + e[1].i).randrange(spread))


def chain_name(case):
    return " > ".join(stage.kind for stage in case.stages)


def pieces(events, rng):
    while events:
        size = rng.choice([1, 1, 2, 5, 12])
        yield events[:size]
        events = events[size:]
