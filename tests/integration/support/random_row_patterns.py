"""Seeded random tables and MATCH_RECOGNIZE queries, with the answers of the reference matcher."""
import contextlib
import itertools
import random
from typing import NamedTuple

import row_patterns as rp

FIRST_SECOND = 1_777_881_600
COLUMNS = {"ts": "TIMESTAMP", "n": "BIGINT", "k": "VARCHAR", "g": "BIGINT", "x": "BIGINT", "y": "DOUBLE", "s": "VARCHAR"}
COMPARISONS = ["<", "<=", "<=", ">", ">=", ">=", "=", "<>", "<>"]
TIE_BREAKERS = [("n",), ("n DESC",), ("x", "n ASC"), ("x DESC", "n"), ("y NULLS FIRST", "n DESC"), ("x DESC NULLS FIRST", "y NULLS LAST", "n")]


def make_table(chance, size):
    """`n` is unique. The floats are halves, so that their sums are exact."""
    size, nulls = size or chance.choice([8, 16, 24, 24, 40, 90]), chance.choice([0, 0.1, 0.2])
    gaps = chance.choice([[1, 1, 2, 5], [0, 0, 1, 1, 4]])
    domains = {"k": "aab", "g": [1, 1, 2], "x": range(5), "y": [-1.5, 0.5, 1.0, 2.5, 4.0], "s": "pqr"}
    times = itertools.accumulate(chance.choices(gaps, k=size))
    return [{"ts": FIRST_SECOND + time, "n": n} | {name: None if chance.random() < nulls else chance.choice(values) for name, values in domains.items()}
            for time, n in zip(times, chance.sample(range(size), size), strict=True)]


class QueryMaker:
    def __init__(self, chance):
        self.chance, self.pick = chance, chance.choice
        self.mode = self.pick(["", rp.ONE_ROW, rp.ALL_ROWS, rp.SHOW_EMPTY, rp.OMIT_EMPTY, rp.WITH_UNMATCHED])
        self.variables, self.subsets = [], {}
        self.semantics = ["", "", "RUNNING"]

    def sometimes(self, probability):
        return self.chance.random() < probability

    def leaf(self):
        if self.variables and self.sometimes(0.12):
            return self.pick([rp.EMPTY, rp.EMPTY, rp.START, rp.END])
        name = self.pick("ABCD")
        self.variables = sorted({*self.variables, name})
        return rp.variable(name)

    def pattern(self, depth):
        if depth <= 0:
            body = self.leaf()
        elif self.sometimes(0.2):
            body = self.pattern(depth - 1)
        else:
            combine = self.pick([rp.sequence] * 4 + [rp.alternation] * 2 + [rp.permutation] * (depth < 3))
            body = combine(*(self.pattern(depth - self.pick([1, 1, 2, 3])) for _ in range(self.pick([2, 2, 3]))))
        if self.sometimes(0.07) and self.mode != rp.WITH_UNMATCHED:
            body = rp.exclusion(body)
        if self.sometimes(0.45):
            body = rp.repetition(body, self.pick([*"*++?" * 3, *rp.QUANTIFIERS]), self.sometimes(0.7))
        return body

    def anchored(self):
        body = self.pattern(self.pick([1, 1, 2, 2, 3]))
        return self.pick([body] * 14 + [rp.sequence(rp.START, body), rp.sequence(body, rp.END)])

    def name(self):
        return self.pick([None, None, *self.variables, *self.subsets])

    def argument(self, name, is_text):
        """Of a navigation or an aggregate."""
        x, y, label = rp.column(name, "x"), rp.column(name, "y"), rp.classifier(name)
        if is_text:
            return label if self.sometimes(0.75) else rp.column(name, "s")
        is_label = rp.binary(label, "=", rp.literal(self.pick(self.variables)))
        return self.pick([x] * 6 + [y, y, rp.binary(x, self.pick("+-*"), y), rp.binary(x, "+", rp.MATCH_NUMBER),
                                    rp.call("COALESCE({}, 2)", lambda value: 2 if value is None else value, x),
                                    rp.call("CASE WHEN {} THEN {} ELSE 1 END", lambda holds, value: value if holds else 1, is_label, x)])

    def physical(self):
        return {"direction": self.pick(["PREV", "PREV", "NEXT"]), "distance": self.pick([None, None, None, 0, 1, 2, 3])}

    def value(self, is_text=False):
        name, semantics = self.name(), self.pick(self.semantics)
        argument = self.argument(name, is_text)
        if self.sometimes(0.3):
            return rp.aggregate(self.pick(["MIN", "MAX"] if is_text else ["MIN", "MAX", "SUM", "SUM", "AVG", "COUNT"]), name, argument, semantics)
        if not is_text and self.sometimes(0.25):
            return self.pick([rp.MATCH_NUMBER, rp.aggregate("COUNT", name, rp.star(name), semantics)])
        logical = {"end": self.pick(["FIRST", "LAST"]), "offset": self.pick([None, None, 0, 1, 1, 2]), "semantics": semantics}
        return rp.navigation(name, argument, **self.pick([{}, logical, logical, self.physical(), logical | self.physical()]))

    def independent_test(self, own):
        name = self.pick([own, None])
        field, time = rp.column(name, self.pick("xys")), rp.column(name, "ts")
        return self.pick([
            rp.binary(rp.column(name, "x"), self.pick(COMPARISONS), rp.literal(self.pick([1, 2, 3]))),
            rp.binary(rp.column(name, "s"), self.pick(["=", "<>", "<>"]), rp.literal(self.pick("pqr"))),
            *[rp.binary(field, self.pick(COMPARISONS), rp.navigation(name, field, **self.physical()))] * 2,
            rp.binary(time, "<=", rp.binary(rp.navigation(name, time, direction="PREV"), "+", rp.seconds(self.pick([1, 2, 4])))),
        ])

    def dependent_test(self, own):
        if self.sometimes(0.25):
            left, right = self.value(is_text=True), rp.literal(self.pick(self.variables))
        else:
            left, right = self.value(), self.pick([rp.column(own, "x"), rp.literal(self.pick([1, 2, 3, 6])), self.value()])
        test = rp.binary(left, self.pick(COMPARISONS), right)
        return self.pick([test, rp.binary(rp.call("({} IS NULL)", lambda value: value is None, left), "OR", test)])

    def condition(self, own, dependence):
        if self.sometimes(0.2):
            return rp.binary(self.condition(own, dependence), self.pick(["AND", "OR", "OR"]), self.condition(own, dependence))
        if self.sometimes(0.1):
            return rp.call("(NOT {})", lambda holds: None if holds is None else not holds, self.condition(own, dependence))
        return self.dependent_test(own) if self.sometimes(dependence) else self.independent_test(own)

    def measures(self):
        """No measure is in every query, because each can change what the engine retains."""
        self.semantics = ["", "RUNNING", "FINAL"]
        name = self.name()
        candidates = [rp.navigation(None, rp.column(None, "n"), "FIRST"), rp.column(None, "n"), rp.aggregate("ARRAY_AGG", None, rp.classifier(None)),
                      rp.aggregate("ARRAY_AGG", name, self.argument(name, self.sometimes(0.3)), self.pick(self.semantics)),
                      self.value(), self.value(), self.value(is_text=True), rp.binary(self.value(), "-", self.value())]
        return {f"m{i}": each for i, each in enumerate(self.chance.sample(candidates, self.pick([2, 3, 5])))}

    def query(self, has_ties):
        pattern = self.anchored()
        for name in self.pick(["", "", "U", "UV"]):
            self.subsets[name] = self.chance.sample(self.variables, min(len(self.variables), self.pick([1, 2, 2, 3])))
        dependence = self.pick([0, 0, 0.3, 0.6, 1])
        define = {name: self.condition(name, dependence) for name in [each for each in self.variables if self.sometimes(0.85)] or self.variables}
        target = self.pick([*self.variables, *self.subsets])
        return rp.Query(pattern, define, self.measures(), subsets=self.subsets, mode=self.mode,
                        partition_by=self.pick([(), ("k",), ("k",), ("g",), ("k", "g")]),
                        order_by=("ts", *(self.pick(TIE_BREAKERS) if has_ties or self.sometimes(0.1) else ())),
                        skip=self.pick([*["", "PAST LAST ROW", "TO NEXT ROW"] * 2, f"TO {target}", f"TO FIRST {target}", f"TO LAST {target}"]),
                        within=self.pick([1, 2, 4, 7, 15]) if self.sometimes(0.3) else None)


class Case(NamedTuple):
    query: rp.Query
    answer: rp.Answer


def make_cases(seed, count=25, size=None):
    """A table, and its cases by the name of their view. Most queries without rows are discarded."""
    table, cases = make_table(random.Random(seed), size), {}
    has_ties = len({row["ts"] for row in table}) < len(table)
    attempts = itertools.count()
    while len(cases) < count:
        attempt = next(attempts)
        maker = QueryMaker(random.Random(f"{seed} {attempt}"))
        query = maker.query(has_ties)
        if size and query.within is None:  # matches of hundreds of rows are too slow for the reference
            most_rows = rp.binary(rp.column(None, "n"), ">", rp.literal(size // 20))
            query.define = {name: rp.binary(query.define[name], "AND", most_rows) if name in query.define else most_rows for name in maker.variables}
        with contextlib.suppress(rp.TooManySteps):
            answer = query.answer(table)
            if answer.rows or attempt % 4 == 0:
                cases[f"q{attempt}"] = Case(query, answer)
    return table, cases
