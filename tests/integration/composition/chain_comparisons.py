"""Compares the rows of streams.

A comparison is restricted, that is omitted and counted, where the rules allow both sides to differ or the oracle does not define
the result. Only the program and the rows of a stream's inputs decide that, never the stream's own output.
"""
import collections

tally = collections.Counter()  # the streams that the current check has compared and restricted


class Failure(Exception):
    def __init__(self, what, wanted, got):
        super().__init__(what)
        self.what, self.wanted, self.got = what, wanted, got


def rows_of(name, outputs):
    return [row for kind, row in outputs if kind == name]


def expect(what, wanted, got):
    if wanted != got:
        raise Failure(what, wanted, got)


def expect_rows(what, stages, stage, wanted, got):
    """Compares the rows of one stream, in any order. Without `wanted`, the comparison is restricted."""
    tally["restricted" if wanted is None else "compared"] += 1
    if wanted is not None:
        expect(f"{lineage(stages, stage)} {what}".strip(), sorted(wanted), sorted(got))


def expect_streams(what, stages, wanted, got, may_differ=lambda stage: False):
    """Blames the first stream that differs. If one may differ, so may those that follow it."""
    is_free = False
    for stage in stages:
        is_free = is_free or may_differ(stage)
        expect_rows(what, stages, stage, None if is_free else rows_of(stage.name, wanted), rows_of(stage.name, got))


def lineage(stages, stage):
    kinds = {s.name: s.kind for s in stages}
    return f"{stage.kind}({', '.join(kinds.get(x, 'input') for x in stage.inputs)})"
