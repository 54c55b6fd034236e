"""A naive reference for MATCH_RECOGNIZE: backtracking over whole, sorted partitions. The stage `sql` checks it against Trino.

Each pattern and expression carries its SQL text together with its meaning, so nothing here parses SQL."""
import bisect
import collections
import dataclasses
import itertools
import operator
from collections.abc import Callable
from typing import NamedTuple

ONE_ROW, ALL_ROWS = "ONE ROW PER MATCH", "ALL ROWS PER MATCH"
SHOW_EMPTY, OMIT_EMPTY, WITH_UNMATCHED = (f"{ALL_ROWS} {option}" for option in ("SHOW EMPTY MATCHES", "OMIT EMPTY MATCHES", "WITH UNMATCHED ROWS"))
STEPS_MAX = 5_000


class TooManySteps(Exception):
    """The search from one start row is too slow for a test."""


class Match(NamedTuple):
    """A partial or complete match. The column `ts` of a row is in seconds."""
    query: Query
    rows: list  # the partition, up to the limit of WITHIN
    start: int
    number: int
    steps: itertools.count
    labels: tuple = ()
    running: int = 0  # the number of rows that RUNNING sees
    excluded: frozenset = frozenset()
    choices: frozenset = frozenset()  # those passed since the last row

    @property
    def end(self):
        return self.start + len(self.labels)

    def positions(self, name, is_final):
        """The rows of a variable or subset; None selects all."""
        members = self.query.subsets.get(name, [name])
        labels = self.labels if is_final else self.labels[:self.running]
        return [self.start + i for i, label in enumerate(labels) if name is None or label in members]


class Pattern(NamedTuple):
    sql: str
    extend: Callable  # (match, place) yields the longer matches, most preferred first; `place` identifies a copy in the unrolled pattern


def choose(match, place, options):
    """As in Trino, a path fails if it returns to a choice without having mapped a row. That ends loops over empty bodies."""
    if next(match.steps) > STEPS_MAX:
        raise TooManySteps
    if place not in match.choices:
        for option in options:
            yield from option(match._replace(choices=match.choices | {place}))


def variable(name):
    def extend(match, _):
        if match.end == len(match.rows):
            return
        longer = match._replace(labels=(*match.labels, name), running=match.running + 1, choices=frozenset())
        if name not in match.query.define or match.query.define[name].value(longer, None):
            yield longer
    return Pattern(name, extend)


EMPTY = Pattern("()", lambda match, _: [match])
START = Pattern("^", lambda match, _: [match] if match.end == 0 else [])
END = Pattern("$", lambda match, _: [match] if match.end == len(match.rows) else [])


def sequence(*parts):
    def extend(match, place, i=0):
        if i == len(parts):
            yield match
        else:
            for longer in parts[i].extend(match, (place, i)):
                yield from extend(longer, place, i + 1)
    return Pattern(" ".join(part.sql for part in parts), extend)


def alternation(*parts):
    def extend(match, place):
        return choose(match, place, [lambda chosen, i=i: parts[i].extend(chosen, (place, i)) for i in range(len(parts))])
    return Pattern(f"({' | '.join(part.sql for part in parts)})", extend)


def permutation(*parts):
    orders = alternation(*(sequence(*order) for order in itertools.permutations(parts)))
    return Pattern(f"PERMUTE({', '.join(part.sql for part in parts)})", orders.extend)


def exclusion(body):
    def extend(match, place):
        for longer in body.extend(match, place):
            yield longer._replace(excluded=longer.excluded | set(range(match.end, longer.end)))
    return Pattern(f"{{- {body.sql} -}}", extend)


QUANTIFIERS = {"*": (0, None), "+": (1, None), "?": (0, 1), "{,}": (0, None), "{1}": (1, 1), "{2}": (2, 2), "{3}": (3, 3), "{0,}": (0, None),
               "{2,}": (2, None), "{3,}": (3, None), "{,2}": (0, 2), "{0,3}": (0, 3), "{1,2}": (1, 2), "{2,4}": (2, 4)}


def repetition(body, quantifier, is_greedy=True):
    least, most = QUANTIFIERS[quantifier]
    copies = most or max(least, 1)  # without an upper bound, the last copy repeats

    def extend(match, place, done=0):
        def again(chosen):
            copy = min(done + 1, copies)
            for longer in body.extend(chosen, (place, copy)):
                yield from extend(longer, place, copy)

        if done < least:
            return again(match)
        if done == most:
            return [match]
        options = [again, lambda chosen: [chosen]]
        return choose(match, (place, "after", done), options if is_greedy else reversed(options))
    return Pattern((body.sql if body.sql.isalpha() else f"({body.sql})") + quantifier + ("" if is_greedy else "?"), extend)


class Expression(NamedTuple):
    sql: str
    value: Callable  # (match, position); the position is that of the enclosing navigation or aggregate, or else None


NO_ROW = -1
MATCH_NUMBER = Expression("MATCH_NUMBER()", lambda match, _: match.number)
OPERATORS = {"+": operator.add, "-": operator.sub, "*": operator.mul, "=": operator.eq, "<>": operator.ne,
             "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}
AGGREGATES = {"SUM": sum, "MIN": min, "MAX": max, "AVG": lambda values: sum(values) / len(values), "ARRAY_AGG": list}


def literal(value):
    return Expression("NULL" if value is None else repr(value), lambda *_: value)


def seconds(count):
    return Expression(f"INTERVAL '{count}' SECOND", lambda *_: count)


def call(template, function, *operands):
    return Expression(template.format(*(each.sql for each in operands)), lambda *at: function(*(each.value(*at) for each in operands)))


def binary(left, symbol, right):
    def apply(*pair):
        if symbol in OPERATORS:
            return None if None in pair else OPERATORS[symbol](*pair)
        decisive = {"AND": False, "OR": True}[symbol]
        return decisive if decisive in pair else None if None in pair else not decisive
    return call(f"({{}} {symbol} {{}})", apply, left, right)


def locate(match, name, end="LAST", offset=0, is_final=False):
    positions = match.positions(name, is_final)
    return positions[offset if end == "FIRST" else -1 - offset] if offset < len(positions) else NO_ROW


def column(name, field):
    def value(match, position):
        position = locate(match, name) if position is None else position
        return match.rows[position][field] if 0 <= position < len(match.rows) else None
    return Expression(f"{name}.{field}" if name else field, value)


def classifier(name):
    def value(match, position):
        position = locate(match, name) if position is None else position
        return match.labels[position - match.start] if match.start <= position < match.end else None
    return Expression(f"CLASSIFIER({name or ''})", value)


def navigation(name, argument, end=None, offset=None, semantics="", direction=None, distance=None):
    """direction(semantics end(argument, offset), distance), where either function may be absent. The argument reads the variable `name`."""
    def value(match, _):
        position = locate(match, name, end, offset or 0, semantics == "FINAL")
        if direction and position != NO_ROW:
            position += (1 if distance is None else distance) * (1 if direction == "NEXT" else -1)
        return argument.value(match, position)

    sql = argument.sql
    for function, count in ((end and f"{semantics} {end}".strip(), offset), (direction, distance)):
        if function:
            sql = f"{function}({sql})" if count is None else f"{function}({sql}, {count})"
    return Expression(sql, value)


def star(name):
    return Expression(f"{name}.*" if name else "*", lambda *_: True)


def aggregate(function, name, argument, semantics=""):
    def value(match, _):
        values = [argument.value(match, position) for position in match.positions(name, semantics == "FINAL")]
        values = [each for each in values if each is not None or function == "ARRAY_AGG"]
        return len(values) if function == "COUNT" else AGGREGATES[function](values) if values else None
    return Expression(f"{semantics} {function}({argument.sql})".strip(), value)


@dataclasses.dataclass
class Answer:
    rows: list = dataclasses.field(default_factory=list)  # the event time, then the values of Query.columns()
    invalid_skips: int = 0


@dataclasses.dataclass
class Query:
    pattern: Pattern
    define: dict
    measures: dict
    partition_by: tuple = ()
    order_by: tuple = ("ts",)  # each with its optional DESC and NULLS FIRST
    subsets: dict = dataclasses.field(default_factory=dict)
    mode: str = ""
    skip: str = ""  # the words after AFTER MATCH SKIP
    within: int | None = None

    def columns(self):
        return [*self.partition_by, *(["n"] if self.mode.startswith(ALL_ROWS) else []), *self.measures]

    def sql(self, table="t"):
        clauses = {
            "PARTITION BY ": self.partition_by,
            "ORDER BY ": self.order_by,
            "MEASURES ": [f"{each.sql} AS {name}" for name, each in self.measures.items()],
            "": [self.mode],
            "AFTER MATCH SKIP ": [self.skip],
            "PATTERN ": [f"({self.pattern.sql})"],
            "WITHIN ": [] if self.within is None else [seconds(self.within).sql],
            "SUBSET ": [f"{name} = ({', '.join(members)})" for name, members in self.subsets.items()],
            "DEFINE ": [f"{name} AS {each.sql}" for name, each in self.define.items()],
        }
        body = "".join(f"\n  {keyword}{', '.join(items)}" for keyword, items in clauses.items() if any(items))
        return f"SELECT {', '.join(self.columns())} FROM {table} MATCH_RECOGNIZE ({body})"

    def sort_key(self, row):
        values = [(row[key.split()[0]], key) for key in self.order_by]
        return [(-1 if "NULLS FIRST" in key else 1, 0) if value is None else (0, -value if "DESC" in key else value) for value, key in values]

    def answer(self, table):
        partitions, answer = collections.defaultdict(list), Answer()
        for row in sorted(table, key=self.sort_key):
            partitions[tuple(row[key] for key in self.partition_by)].append(row)
        for rows in partitions.values():
            self.search(rows, answer)
        return answer

    def visible(self, rows, start):
        """A search never waits beyond WITHIN, so its partition ends there, also for NEXT and $."""
        return rows if self.within is None else rows[:bisect.bisect_right(rows, rows[start]["ts"] + self.within, key=lambda row: row["ts"])]

    def search(self, rows, answer):
        start, number, covered = 0, 1, 0
        while start < len(rows):
            match = next(iter(self.pattern.extend(Match(self, self.visible(rows, start), start, number, itertools.count()), ())), None)
            if match is None:
                if self.mode == WITH_UNMATCHED and start >= covered:
                    answer.rows.append(self.output(rows[start], None))
                start += 1
                continue
            answer.rows += self.outputs(match)
            target = self.skip_target(match)
            answer.invalid_skips += target <= start
            start, number, covered = max(target, start + 1), number + 1, max(covered, match.end)

    def skip_target(self, match):
        if not match.labels or self.skip == "TO NEXT ROW":
            return match.start + 1
        if self.skip in ("", "PAST LAST ROW"):
            return match.end
        return locate(match, self.skip.split()[-1], "FIRST" if "FIRST" in self.skip else "LAST")

    def outputs(self, match):
        if not match.labels:
            return [] if self.mode == OMIT_EMPTY else [self.output(match.rows[match.start], match)]
        if not self.mode.startswith(ALL_ROWS):
            return [self.output(match.rows[match.end - 1], match)]
        return [self.output(match.rows[i], match._replace(running=i + 1 - match.start)) for i in range(match.start, match.end) if i not in match.excluded]

    def output(self, row, match):
        values = row | {name: each.value(match, None) if match else None for name, each in self.measures.items()}
        return [row["ts"], *(values[name] for name in self.columns())]
