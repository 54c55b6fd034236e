"""Checks that change the program or its input in a way that must not change the rows."""
import dataclasses
import itertools
import random
import re

from chain_comparisons import expect, expect_rows, expect_streams, lineage, rows_of
from chain_oracles import in_time_order, inputs_of, observed
from chain_programs import TYPES, program, source
from chain_stage import STATELESS
from chain_stages import TABLE, Stages


def check_fused(case, engine):
    """Two streams give what one stream with the operators of both gives."""
    first, second = case.stages[:2]
    # A stream has one key and one window, and a pattern or join comes first.
    keys, windows = ([bool(re.search(word, s.operators)) for s in (first, second)]
                     for word in (r"\.partition_by", r"\.window|\.on\("))
    if second.source != "{0}" or first.table or first.sql or second.sql or first.kind == "timeout" or case.mode == "all":
        return False
    if first.kind == "trend" and windows[1]:  # it would be the window of the trend
        return False
    if keys[0] and not keys[1] or all(windows) or keys[1] and not keys[0] and "->" in first.source:
        return False
    rest = second.operators.replace(".partition_by(k)", "") if keys[0] else second.operators
    if first.watermark and ".window" in rest and "align" not in rest:  # the watermark would align it
        return False
    fused = dataclasses.replace(first, name=second.name, fields=second.fields,
                                operators=f"{first.operators} .select({first.fields}) {rest}")
    wanted = engine.run(program([first, second]), case.events)
    got = engine.run({**program([fused]), "table.csv": TABLE}, case.events)
    # Under a watermark, the branches of a fork are due at different times, but one stream orders its input first.
    may_differ = first.kind == "fork" and first.watermark and second.in_due_order
    expect_rows("", [first, second], second, None if may_differ else rows_of(second.name, wanted), rows_of(second.name, got))


def check_sql(case, engine):
    """SQL windows give the rows of the same windows in VPL. Their readers can differ, because views inherit watermarks."""
    views = [stage for stage in case.stages if stage.in_vpl]
    for view in views:
        in_vpl = dataclasses.replace(view.in_vpl, name=view.name, inputs=view.inputs, watermark=view.watermark)
        before = case.stages[:case.stages.index(view)]
        wanted, got = (rows_of(view.name, engine.run(program([*before, last]), case.events)) for last in (view, in_vpl))
        expect_rows("", case.stages, view, wanted, got)
    return bool(views)


def check_disorder(case, engine):
    """Input that is shuffled within `out_of_order` gives the rows of the sorted input."""
    if case.mode not in ("inputs", "all") or case.stages[0].kind == "timer":  # a timer starts at the first event to arrive
        return False
    shuffled = sorted(case.events, key=lambda e: e[1].t + random.Random(case.seed + e[1].i).randrange(case.bound))
    disordered = set(TYPES)  # a watermark belongs to its stream, and operators without state pass rows on at once
    for stage in case.stages:
        if stage.base in STATELESS | {"fork"} and disordered & set(stage.inputs):
            disordered.add(stage.name)
    expect_streams("", case.stages, engine.run(program(case.stages), case.events), engine.run(program(case.stages), shuffled),
                   lambda s: not s.watermark and s.base not in STATELESS and disordered & set(s.inputs)
                   or s.sees_results_when_due(case.stages))


def check_perkey(case, engine):
    """Keys that are delayed by less than `per_key` give the rows of the sorted input."""
    first = case.stages[0]
    if case.mode != "all" or not first.keyed or any(stage.sql for stage in case.stages):
        return False
    stages = [dataclasses.replace(first, watermark=f".watermark(per_key: {case.bound}ms)"), *case.stages[1:]]
    delayed = sorted(case.events, key=lambda e: e[1].t + e[1].k * (case.bound - 1) // 2)
    wanted = engine.run(program(stages), case.events)
    got = engine.run(program(stages), delayed)
    seen = [observed(stages, engine, events) for events in (case.events, delayed)]

    def ties_differ(stage):  # rows with equal timestamps are taken in arrival order
        a, b = (in_time_order(inputs_of(stage, each)) for each in seen)
        return a != b and sorted(a) == sorted(b)
    expect_streams("", stages, wanted, got, ties_differ)


def check_independence(case, engine):
    """Other streams, readers, other events, names and the order of declarations change no result."""
    stages, rng = case.stages, case.rng()
    wanted = engine.run(program(stages), case.events)
    without_files = [kind for kind in Stages.UNARY + Stages.BINARY if not kind.startswith(("enrich", "sql"))]
    extra = getattr(Stages(rng, case.unit, False), rng.choice(without_files))()
    extra.name, extra.inputs = "Extra", tuple(rng.sample([*TYPES, *(s.name for s in stages)], 2))
    waiting = dataclasses.replace(extra, watermark=f".watermark(out_of_order: {9 * case.unit}ms)")
    twins = [dataclasses.replace(s, name="T" + s.name, inputs=tuple(x if x in TYPES else "T" + x for x in s.inputs))
             for s in stages]
    variants = {"declared in reverse": stages[::-1], "beside another stream": [extra, *stages],
                "beside a copy": twins + stages}
    if any(stage.declaration for stage in stages):  # a program declares a table only once
        del variants["beside a copy"]
    for what, changed in variants.items():
        expect_streams(what, stages, wanted, engine.run(program(changed), case.events))
    renamed = [(kind[1:], row) for kind, row in engine.run(program(twins), case.events)]
    expect_streams("renamed", stages, wanted, renamed)
    noise = [("Noise", b._replace(t=(a.t + b.t) // 2)) for (_, a), (_, b) in itertools.pairwise(case.events)]
    noisy = sorted(case.events + noise, key=lambda event: event[1].t)
    expect_streams("with other events", stages, wanted, engine.run(program(stages), noisy))
    lagging = sorted(case.events, key=lambda event: event[1].t + 3 * case.unit * (event[0] in stages[0].inputs))
    expect_streams("without its readers, while its types lag", stages[:1], engine.run(program(stages[:1]), lagging),
                   engine.run(program(stages), lagging))
    quiet = program(stages)
    quiet["rules.vpl"] = source([*(s.text("select") for s in stages[:-1]), stages[-1].text()])
    expect(f"no output in between: {lineage(stages, stages[-1])}", rows_of(stages[-1].name, wanted),
           rows_of(stages[-1].name, engine.run(quiet, case.events)))

    def due_order_can_change(stage):  # the largest bound of a source applies, views inherit it, and it delays due times
        before = stages[:stages.index(stage)]
        has_several_paths = any(len(s.inputs) > 1 for s in [*before[1:], stage]) or any(s.kind == "fork" for s in before)
        return stage.in_due_order and has_several_paths and any(s.watermark or s.sql for s in before)
    expect_streams("beside another watermark", stages, wanted, engine.run(program([*stages, waiting]), case.events),
                   due_order_can_change)
