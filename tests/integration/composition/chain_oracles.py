"""Checks that judge each stream by the rows that its inputs really produced, in the order that the rules prescribe.

Due order is read from a run with `--idle-timeout 0s`, as the rules define it; check_due compares that run with calculated due times.
"""
import collections
import itertools

from chain_comparisons import expect, expect_rows, lineage, rows_of
from chain_models import groups
from chain_programs import TYPES, program
from chain_stage import (
    ANSWER_AT_ONCE,
    IGNORE_TIME,
    KEYS_INTERACT,
    MODELS_OF_RISING_TIME,
    NEED_FILES,
    STATELESS,
)

IDLE_TIMEOUT = 30_000  # ms


def observed(stages, engine, events, *options):
    """The rows of each stream S, and as InS those that reach it, as (number of input events so far, row)."""
    files = program(stages, *(f"stream In{s.name} = merge({', '.join(s.inputs)}) .emit(k: k, v: v, "
                              f'i: 2 * i + (if event_type() == "{s.inputs[0]}" then 0 else 1))' for s in stages if s.inputs))
    files["rules.vpl"] = f"stream At = merge({', '.join(TYPES)}, Other) .emit(k: k, v: v, i: i)\n" + files["rules.vpl"]
    result, position = collections.defaultdict(list), 0
    for kind, row in engine.run(files, events, *options):
        position += kind == "At"
        result[kind].append((position, row))
    return result


def inputs_of(stage, seen):
    """The rows that reach the stage, as (input number, row) in the order in which they were emitted."""
    return [(row.i % 2, row._replace(i=row.i // 2)) for _, row in seen["In" + stage.name]]


def in_time_order(rows):
    return sorted(rows, key=lambda each: each[1].t)


def goes_back(rows):
    return any(own != in_time_order(own) for own in groups(rows, lambda each: each[1].k).values())


def deliveries(case, engine):
    """Each stage, with the rows of its inputs in the order in which it has to take them."""
    seen, when_due = observed(case.stages, engine, case.events), None
    for stage in case.stages:
        rows = inputs_of(stage, seen)
        if stage.in_due_order and stage is not case.stages[0]:
            when_due = when_due or observed(case.stages, engine, case.events, "--idle-timeout", "0s")
            due = inputs_of(stage, when_due)
            expect(f"the input of {lineage(case.stages, stage)} depends on the idle timeout", sorted(due), sorted(rows))
            yield stage, due
        else:
            yield stage, in_time_order(rows)


def check_model(case, engine):
    """Each stream gives what plain Python calculates from the rows of its inputs."""
    outputs = engine.run(program(case.stages), case.events)
    for stage, rows in deliveries(case, engine):
        if stage.model:
            is_defined = (stage.base not in MODELS_OF_RISING_TIME or not goes_back(rows)) and not stage.sees_results_when_due(case.stages)
            wanted = list(stage.model(rows, case.events[-1][1].t)) if is_defined else None
            expect_rows("", case.stages, stage, wanted, rows_of(stage.name, outputs))


def check_split(case, engine):
    """Each stream gives what it gives alone, over a file with the rows of its inputs."""
    outputs = engine.run(program(case.stages), case.events)
    for stage, rows in deliveries(case, engine):
        if stage is case.stages[0]:
            continue
        wanted = None
        # In a file, a later row would expire state that the frontier keeps. Sorting avoids that, if keys are independent.
        can_be_sorted = rows == in_time_order(rows) if stage.base in KEYS_INTERACT else not goes_back(rows)
        # If no row of the only file has the type of a SQL table, all its rows belong to that table.
        lacks_a_table = stage.sql and len({side for side, _ in rows}) < len(stage.inputs)
        if (stage.base in IGNORE_TIME or can_be_sorted) and not lacks_a_table and not stage.sees_results_when_due(case.stages):
            events = [(stage.inputs[side], row) for side, row in (rows if stage.base in IGNORE_TIME else in_time_order(rows))]
            wanted = rows_of(stage.name, engine.run(program([stage]), events + [("Clock", case.events[-1][1])]))
        expect_rows("", case.stages, stage, wanted, rows_of(stage.name, outputs))


def check_due(case, engine):
    """With an idle timeout of zero, the first stream emits each result just before the first event after its due time."""
    stage = case.stages[0]
    on_the_grid = ["aligned", "batch", "best", "unique", "top", "trendwindow", "sqltumble", "having", "sorted", "collect", "crowded", "lateness"]
    due = {**dict.fromkeys(on_the_grid, lambda t: (t // stage.d + 1) * stage.d), "session": lambda t: t + stage.d + 1,
           "absence": lambda t: t + 1, "deadline": lambda t: t + 1, "asof": lambda t: t + 1}.get(stage.base)
    if not due:
        return False
    got = observed(case.stages, engine, case.events, "--idle-timeout", "0s")[stage.name]
    bound = case.bound * bool(stage.watermark)
    wanted = [(sum(event.t < due(row.t) + bound for _, event in case.events), row) for _, row in got]
    expect_rows("", case.stages, stage, wanted, got)


def check_progress(case, engine):
    """No result waits longer than the durations of its chain and the idle timeout allow: every frontier advances."""
    seen, delay = observed(case.stages, engine, case.events), 0
    for stage in itertools.takewhile(lambda stage: stage.base not in NEED_FILES, case.stages):
        own = 25 * 3_600_000 if stage.base == "calendar" else 2 * stage.d * (stage.base not in STATELESS | ANSWER_AT_ONCE)
        # A match can end with a row that is older than its first by the delay so far.
        delay = delay * (1 + (stage.base in ("longest", "episode"))) + own + case.bound * (case.mode != "none")
        wanted = [(min(position, 1 + sum(event.t <= row.t + delay + IDLE_TIMEOUT for _, event in case.events)), row)
                  for position, row in seen[stage.name]]
        expect_rows("is emitted too late", case.stages, stage, wanted, seen[stage.name])


def check_prompt(case, engine):
    """A reader in due order answers an event at once, unless a result of the earlier stream is overdue."""
    first, second = stages = case.stages[:2]
    emits_at_each_deadline = first.base in ("tumble", "aligned", "hop", "session", "calendar", "batch", "absence")
    if not (second.in_due_order and second.base in ANSWER_AT_ONCE and second.model):
        return False
    if case.unit < IDLE_TIMEOUT and first.base not in STATELESS and (first.watermark or not emits_at_each_deadline):
        return False  # it could have an overdue deadline that the output does not show
    seen = observed(stages, engine, case.events)
    when_due = observed(stages, engine, case.events, "--idle-timeout", "0s")
    due, arrived = inputs_of(second, when_due), inputs_of(second, seen)
    until_position = lambda position: collections.Counter(row for at, row in seen[second.name] if at <= position)
    emitted, late = until_position(len(case.events)), collections.Counter()
    for at, (position, _) in enumerate(seen["In" + second.name]):
        if sorted(arrived[:at + 1]) == sorted(due[:at + 1]):  # nothing that is due before this row is missing
            late |= (collections.Counter(second.model(due[:at + 1], 0)) & emitted) - until_position(position)
    expect_rows("is not answered at once", stages, second, [], late.elements())
