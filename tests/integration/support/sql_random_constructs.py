"""Random queries of each SQL construct, and of two that read each other."""
import dataclasses
import re

from sql_join_constructs import Joins
from sql_relation import VALUES, Relation, either, in_dialect, interval
from sql_streams import STREAMS, VERSIONED, Streams, make_streams

# By what they need of their source.
OF_ANY_ROWS = ("regular_join", "regular_outer_join", "table_join", "unnest", "top", "distinct", "union_all", "union", "groups", "having", "nested_groups")
OF_TIMED_ROWS = ("interval_join", "outer_interval_join", "self_join", "join_chain", "window_join", "window_aggregate_join", "temporal_join",
                 "over_range", "over_default_frame", "window_top", "window_aggregate_top", "cumulate", "window_rows", "regrouped_windows",
                 "window_over_windows")
OF_ORDERED_ROWS = ("lag", "over_rows", "named_window", "row_number", "first_row", "last_row", "groups_of_first_rows", "groups_of_last_rows",
                   "groups_of_last_values")
OF_UPDATES = ("groups", "having", "nested_groups")  # the others need files if their source has updates
CONSTRUCTS = OF_ANY_ROWS + OF_TIMED_ROWS + OF_ORDERED_ROWS
COMBINATION = "combination"


class Queries(Joins):
    def partition(self):
        return self.sometimes(f"PARTITION BY {', '.join(self.key())} ", 0.8)

    def by_arrival(self, direction=""):
        return f"ORDER BY ts{direction}{either('', f', id{direction}')}"

    def with_columns(self, *calls, more="", **changes):
        added = ", ".join(f"{call} AS w{number}" for number, call in enumerate(calls))
        return self.like_source(f"SELECT {self.columns}, {added} FROM {self.table} t{self.where()}{more}", **changes)

    def earlier_value(self):
        value, default = self.pick(("v", "-1"), ("k", "'none'"), ("x", "0.5"), ("v + g", "0"), ("ts", "NULL"))
        distance = self.pick(1, 2, 3)
        return f"LAG({value}{self.pick('', f', {distance}', f', {distance}, {default}')})"

    def over(self, functions, window, **changes):
        """The functions have one window, or each has its own."""
        shared = self.sometimes(window(), 0.7)
        return self.with_columns(*(f"{function} OVER ({shared or window()})" for function in functions), **changes)

    def in_arrival_order(self):
        return self.partition() + self.by_arrival()

    def lag(self):
        return self.over([self.earlier_value(), self.earlier_value()], self.in_arrival_order)

    def frame(self, unit, distance):
        return self.pick(f"{unit} {distance} PRECEDING", f"{unit} BETWEEN {distance} PRECEDING AND CURRENT ROW")

    def rows_window(self):
        return f"{self.in_arrival_order()} {self.frame('ROWS', self.pick(0, 1, 2, 5, 'UNBOUNDED'))}"

    def range_window(self):
        return f"{self.partition()}ORDER BY ts {self.frame('RANGE', self.pick(*map(interval, (1, 2, 5, 20)), 'UNBOUNDED'))}"

    def over_rows(self):
        return self.over([self.aggregate(), self.aggregate()], self.rows_window)

    def over_range(self):
        return self.over([self.aggregate(), self.aggregate()], self.range_window, is_ordered=False)

    def over_default_frame(self):
        return self.over([self.aggregate(), self.aggregate()], lambda: f"{self.partition()}ORDER BY ts", is_ordered=False)

    def named_window(self):
        window = self.pick(self.rows_window, self.range_window)()
        return self.with_columns(f"{self.aggregate()} OVER w", f"{self.aggregate()} OVER w", more=f" WINDOW w AS ({window})", is_ordered=False)

    def row_number(self):
        return self.over(["ROW_NUMBER()"], self.in_arrival_order)

    def ranked(self, columns, source, window, test):
        if self.chance.random() < 0.3:
            return f"SELECT {columns} FROM {source} t{self.where()} QUALIFY ROW_NUMBER() OVER ({window}) {test}"
        inner = f"SELECT {self.pick('*', columns)}, ROW_NUMBER() OVER ({window}) AS rn FROM {source} t{self.where()}"
        return f"SELECT {columns}{self.sometimes(', rn')} FROM ({inner}){self.sometimes(' q')} WHERE rn {test}"

    def one_row(self, key, direction):
        return self.ranked(self.columns, self.table, f"PARTITION BY {', '.join(key)} {self.by_arrival(direction)}", self.pick("= 1", "= 1", "<= 1", "< 2"))

    def first_row(self):
        return self.like_source(self.one_row(self.key(), self.pick("", " ASC")))

    def last_row(self):
        key = self.key()
        return Relation(self.one_row(key, " DESC"), keys=key)

    def by_value(self, columns):
        """Rows that tie have equal values in all of `columns`."""
        first = self.pick("v", "x") + self.pick("", " DESC", " DESC") + self.sometimes(" NULLS FIRST", 0.2)
        return f"ORDER BY {first}, {'id' if self.is_base else columns}"

    def rank_test(self):
        return self.pick("= 1", "<= 2", "<= 3", "< 3")

    def top(self):
        return Relation(self.ranked(VALUES, self.table, self.partition() + self.by_value(VALUES), self.rank_test()), needs_files=True)

    def top_of_windows(self, source, keys):
        window = f"PARTITION BY {', '.join(['window_start', 'window_end', *keys])} {self.by_value(VALUES)}"
        return Relation(self.ranked(f"window_start, window_end, {VALUES}", source, window, self.rank_test()))

    def window_top(self):
        return self.top_of_windows(self.windows(self.name, self.window_shape("TUMBLE", "TUMBLE", "HOP")), self.pick((), self.key()))

    def window_aggregate_top(self):
        key = self.key()
        return self.top_of_windows(f"({self.window_totals(self.name, self.window_shape('TUMBLE', 'HOP'), key)})", self.pick((), key[1:]))

    def coarse_values(self):
        return f"id % {self.pick(1, 2)} AS id, k, g, {self.pick('v', 'v % 2', '1')} AS v, {self.pick('NULLIF(x, x)', 'x * 0 + 0.5')} AS x"

    def distinct(self):
        return Relation(f"SELECT DISTINCT {self.coarse_values()} FROM {self.table} t{self.where()}")

    def branches(self, word, columns):
        tables = [self.table, *self.chance.choices([self.table, "b", "c"], k=self.pick(1, 1, 2))]
        return f" {word} ".join(f"SELECT {columns} FROM {table} t{self.where()}" for table in self.chance.sample(tables, len(tables)))

    def union_all(self):
        return self.like_source(self.branches("UNION ALL", self.columns), is_ordered=False)

    def union(self):
        return Relation(self.branches("UNION", self.coarse_values()))

    def cumulate(self):
        having = self.sometimes(" HAVING COUNT(*) > 1", 0.3)
        return Relation(self.window_totals(self.name, self.window_shape("CUMULATE"), self.pick((), self.key())) + having, is_timed=True)

    def window_rows(self):
        windows = self.windows(self.name, self.window_shape("TUMBLE", "HOP", "CUMULATE"))
        return Relation(f"SELECT {VALUES}, window_start, window_end, window_time FROM {windows} t{self.where()}")

    def regrouped_windows(self):
        inner, key = self.window_totals(self.name, self.window_shape("TUMBLE", "HOP", "CUMULATE"), ("k", "g")), self.pick((), ("k",), ("g",))
        return Relation(f"SELECT window_start, window_end, {self.grouped_values(key)} FROM ({inner}) t{self.where()} "
                        f"GROUP BY {', '.join(['window_start', 'window_end', *key])}")

    def window_over_windows(self):
        inner = self.window_totals(self.name, self.window_shape("TUMBLE", "HOP", "CUMULATE"), self.key())
        outer = self.window_totals("totals", self.window_shape("TUMBLE", "HOP", "CUMULATE"), self.pick((), self.key()))
        return Relation(f"WITH totals AS (SELECT ts, {VALUES} FROM ({inner}) t) {outer}", is_timed=True)

    def grouped(self, source, key, having=""):
        return Relation(f"SELECT {self.grouped_values(key)} FROM {source} t{self.where()}{f' GROUP BY {', '.join(key)}' * bool(key)}{having}", keys=key)

    def having_clause(self):
        return " HAVING " + self.pick("COUNT(*) > 1", "COUNT(*) < 6", "SUM(v) > 10", "COUNT(*) % 2 = 0", "AVG(x) < 0")

    def groups(self):
        return self.grouped(self.table, self.pick((), self.key(), self.key()))

    def having(self):
        return self.grouped(self.table, self.pick((), self.key(), self.key(), self.key()), self.having_clause())

    def regrouped(self, inner):
        return self.grouped(f"({inner})", self.pick((), ("k",), ("g",), ("g",)), self.sometimes(self.having_clause(), 0.3))

    def nested_groups(self):
        """The inner `g` is a count, so rows move between the outer groups."""
        return self.regrouped(self.grouped(self.table, self.pick(("k",), ("k", "g")), self.sometimes(self.having_clause(), 0.3)).text)

    def groups_of_first_rows(self):
        return self.regrouped(self.one_row(self.key(), ""))

    def groups_of_last_rows(self):
        return self.regrouped(self.one_row(self.key(), " DESC"))

    def groups_of_last_values(self):
        def last(name):
            return either(f"LAST_VALUE({name})", f"last({name} ORDER BY id) FILTER ({name} IS NOT NULL)") + f" AS {name}"
        return self.regrouped(f"SELECT id % 7 AS id, {', '.join(map(last, 'kgvx'))} FROM {self.table} t GROUP BY {either('id % 7', 't.id % 7')}")


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    query: Relation
    views: str  # the statements that precede the query
    streams: Streams
    is_declared: bool

    def tables(self):
        return [table for table in (*STREAMS, VERSIONED) if re.search(rf"(FROM|JOIN|TABLE) {table}\b", in_dialect(self.views + self.query.text, False))]

    def script(self, is_declared):
        """The query is the view `Q`."""
        declarations = "".join(self.streams.declaration(table) for table in self.tables() if is_declared or table == VERSIONED)
        return in_dialect(f"{declarations}{self.views}CREATE VIEW Q AS {self.query.text};\n", False)

    def for_duckdb(self):
        return in_dialect(self.query.text, True)


def combine(chance, has_arrays):
    """The names of two constructs, the query of the second over the first, and a statement that has to precede it."""
    inner = chance.choice(CONSTRUCTS)
    first = getattr(Queries(chance, "a", Relation("a", True, True), has_arrays), inner)()
    first = dataclasses.replace(first, text=re.sub(r"\brn\b", "inner_rn", first.text))  # `SELECT *, ... AS rn` would have it twice
    outer = chance.choice(OF_ANY_ROWS + (OF_TIMED_ROWS * first.is_timed + OF_ORDERED_ROWS * first.is_ordered) * 2)
    form = chance.choice(["WITH", "view", "subquery"])
    source = dataclasses.replace(first, text=f"SELECT {'ts, ' * first.is_timed}{VALUES} FROM ({first.text}) t") if "window_" in first.text else first
    second = getattr(Queries(chance, "given", source, has_arrays, form == "subquery"), outer)()
    rest = f", {second.text.removeprefix('WITH ')}" if second.text.startswith("WITH ") else f" {second.text}"
    text = f"WITH given AS ({source.text}){rest}" if re.search(r"\bgiven\b", second.text) else second.text
    query = dataclasses.replace(second, text=either(second.text, text) if form == "view" else text,
                                needs_files=first.needs_files or second.needs_files or (first.keys is not None and outer not in OF_UPDATES))
    return f"{outer} of {inner}", query, f"CREATE VIEW given AS {source.text};\n" * (form == "view")


def make_case(construct, seed, chance):
    streams = make_streams(chance)
    has_arrays = streams.file_format == "jsonl"
    if construct == COMBINATION:
        name, query, views = combine(chance, has_arrays)
    else:
        name, query, views = construct, getattr(Queries(chance, "a", Relation("a", True, True), has_arrays), construct)(), ""
    case = Case(f"seed {seed} of {construct}" + f" ({name})" * (name != construct), query, views, streams, chance.random() < 0.3)
    return dataclasses.replace(case, streams=streams.only(case.tables()))
