"""The stages of the first series of programs. Most have a model: an independent calculation over their input."""
import dataclasses
import itertools

from chain_models import (
    ZONE,
    Row,
    by_count,
    by_day,
    by_gap,
    groups,
    on_grid,
    sequence,
    totals,
    until,
)
from chain_stage import Stage

TABLE = "k,bonus\n0,5\n1,7\n"  # for .enrich; key 2 gets the fallback


class Stages:
    """Makes random stages. Durations are multiples of `unit`; `aligned` says that a watermark aligns the windows."""
    # A seed selects from these by position, so a new kind belongs to a later series.
    SOURCES = ("timer",)
    UNARY = ("enrich", "filter", "tumble", "aligned", "hop", "slide", "session", "count", "slidingcount", "calendar", "batch",
             "best", "unique", "top", "empty", "distinct", "correlate", "fork", "throttle", "previous", "rise",
             "longest", "episode", "trend", "trendwindow", "sqltumble", "sqlhop", "sqlsession", "sqlmatch")
    BINARY = ("merge", "join", "pairs", "outer", "asof", "seq", "absence", "kleene", "timeout", "lookback")

    def __init__(self, rng, unit, aligned):
        self.rng, self.unit, self.is_aligned = rng, unit, aligned
        self.d = rng.choice([2, 3, 5, 8]) * unit
        self.is_keyed = rng.random() < 0.55

    def window(self, kind, arguments, cut, timed=True):
        keyed = self.is_keyed
        operators = f"{'.partition_by(k) ' * keyed}.window({arguments}) .aggregate(s: sum(v), m: max(i))"
        fields = f"k: {'k' if keyed else 'int(s) % 3'}, v: int(s), i: int(coalesce(m, 0))"
        return Stage(kind + "/k" * keyed, operators, fields, model=cut and totals(cut, keyed), keyed=keyed and timed)

    def timer(self):
        return Stage("timer", fields="k: 1, v: 1, i: 0", source=f"timer({self.d}ms)")

    def filter(self):
        return Stage("filter", ".where(v % 3 != 0)", model=lambda rows, end: [row for _, row in rows if row.v % 3])

    def enrich(self):
        def model(rows, end):
            return [row._replace(v=row.v + {0: 5, 1: 7}.get(row.k, 0)) for _, row in rows]
        return Stage("enrich", '.enrich(file("table.csv"), key: k, fields: [bonus], fallback: 0)',
                     "k: k, v: v + bonus, i: i", model=model)

    def tumble(self):
        d = self.d
        cut = on_grid(d, d) if self.is_aligned else until(lambda window, row: row.t >= window[0].t + d)
        return self.window("tumble", f"{d}ms", cut)

    def aligned(self):
        return self.window("aligned", f"{self.d}ms, align: true", on_grid(self.d, self.d))

    def hop(self):
        return self.window("hop", f"{2 * self.d}ms, sliding: {self.d}ms, align: true", on_grid(2 * self.d, self.d))

    def slide(self):
        cut = on_grid(2 * self.d, self.d) if self.is_aligned else None
        return self.window("slide", f"{2 * self.d}ms, sliding: {self.d}ms", cut)

    def session(self):
        return self.window("session", f"session: {self.d}ms", by_gap(self.d))

    def count(self):
        return self.window("count", "2", by_count(2, 2), timed=False)

    def slidingcount(self):
        return self.window("slidingcount", "3, sliding: 2", by_count(3, 2), timed=False)

    def calendar(self):
        return self.window("calendar", f'1d, align: true, zone: "{ZONE}"', by_day)

    def empty(self):
        stage = self.window("empty", f"{self.d}ms, align: true, empty: true, retain: 2", None)
        return dataclasses.replace(stage, keyed=False)

    def batch(self):
        return Stage("batch", f".window({self.d}ms, align: true)", model=lambda rows, end: [row for _, row in rows])

    def best(self):
        def model(rows, end):
            windows = groups([row for _, row in rows], lambda row: row.t // self.d).values()
            return [min(window, key=lambda row: (-row.v, row.i, row.t)) for window in windows]
        return Stage("best", f".window({self.d}ms, align: true) .top(1, by: v desc, i)", model=model)

    def unique(self):
        def model(rows, end):
            firsts = [(0, own[0]) for own in groups([row for _, row in rows], lambda row: row.v).values()]
            return totals(on_grid(self.d, self.d), False)(firsts, end)
        return Stage("unique", f".window({self.d}ms, align: true) .distinct(v) .aggregate(s: sum(v), m: max(i))",
                     "k: int(s) % 3, v: int(s), i: int(m)", model=model)

    def correlate(self):
        return Stage("correlate", f'.correlate("sum", v, within: {self.d}ms, per: k, keep: [k, i])',
                     "k: k, v: int(metric), i: i")

    def fork(self):
        def model(rows, end):
            return [row for _, row in rows if row.v > 4] + totals(on_grid(self.d, self.d), False)(rows, end)
        return Stage("fork", f".fork(large: .where(v > 4), sums: .window({self.d}ms, align: true) "
                     ".aggregate(s: sum(v), m: max(i)) .select(k: int(s) % 3, v: int(s), i: int(m)))", model=model)

    def top(self):
        def model(rows, end):
            windows = groups(totals(on_grid(self.d, self.d), True)(rows, end), lambda row: row.t // self.d)
            return [row for window in windows.values() for row in sorted(window, key=lambda x: (-x.v, x.k))[:2]]
        operators = (f".partition_by(k) .window({self.d}ms, align: true) .aggregate(s: sum(v), m: max(i)) "
                     ".top(2, by: s desc, k)")
        return Stage("top", operators, "k: k, v: int(s), i: int(m)", model=model)

    def firsts(self, kind, operators, ends):
        def model(rows, end):
            keys = groups([row for _, row in rows], lambda row: row.k)
            return [run[0] for own in keys.values() for run in until(ends)(own)]
        return Stage(kind, operators, model=model)

    def distinct(self):
        return self.firsts("distinct", f".distinct(k, within: {self.d}ms)", lambda run, row: row.t - run[-1].t >= self.d)

    def throttle(self):
        return self.firsts("throttle", f".throttle({self.d}ms, per: k)", lambda run, row: row.t - run[0].t >= self.d)

    def previous(self):
        def model(rows, end):
            keys = groups([row for _, row in rows], lambda row: row.k)
            return [b for own in keys.values() for a, b in itertools.pairwise(own) if b.v > a.v]
        return Stage("previous", ".partition_by(k) .where(v > prev(v))", model=model)

    def pattern(self, kind, source, fields, model=None, more=""):
        return Stage(kind, f".partition_by(k) .within({self.d}ms) {more}", fields, source, model, keyed=True)

    def rise(self):
        def model(rows, end):
            found = ((a, [b for _, b in later if b.v > a.v]) for a, later in sequence(rows, self.d))
            return [Row(bs[0].t, a.k, a.v + bs[0].v, a.i) for a, bs in found if bs]
        return self.pattern("rise", "{0} as a -> {0} where v > a.v as b", "k: a.k, v: a.v + b.v, i: a.i", model)

    def longest(self):
        return self.pattern("longest", "{0} as a -> all {0} as b", "k: a.k, v: a.v + int(sum(b.v)), i: a.i",
                            more=".longest()")

    def episode(self):
        stage = self.pattern("episode", "{0} as a -> {0} as b", "k: k, v: count, i: b_i",
                             more=f".episode(gap: {self.d}ms)")
        return dataclasses.replace(stage, keyed=False)

    def trend(self):
        return Stage("trend", f".partition_by(k) .within({self.d}ms) .trend_aggregate(n: count_trends())",
                     "k: k, v: int(min(n, 999)), i: 0", "{0} as a -> all {0} as b")

    def trendwindow(self):
        def model(rows, end):
            windows = groups([row for _, row in rows], lambda row: (row.k, row.t // self.d))
            return [Row(own[-1].t, own[0].k, min(2 ** len(own) - 1, 999), 0) for own in windows.values()]
        return Stage("trendwindow", f".partition_by(k) .window({self.d}ms, align: true) .trend_aggregate(n: count_trends())",
                     "k: k, v: int(min(n, 999)), i: 0", "all {0} as a", model)

    def interval(self, factor=1):
        return f"INTERVAL '{factor * self.d // 1000}' SECOND"

    def sql_window(self, kind, call, in_vpl):
        keyed = self.is_keyed
        sql = (f"SELECT {'k' if keyed else 'MOD(SUM(v), 3) AS k'}, SUM(v) AS v, MAX(i) AS i FROM TABLE({call}) "
               f"GROUP BY {'k, ' * keyed}window_start, window_end")
        return Stage(kind + "/k" * keyed, sql=sql, model=in_vpl.model, in_vpl=in_vpl)

    def sqltumble(self):
        call = f"TUMBLE(TABLE {{0}}, DESCRIPTOR(timestamp), {self.interval()})"
        return self.sql_window("sqltumble", call, self.aligned())

    def sqlhop(self):
        call = f"HOP(TABLE {{0}}, DESCRIPTOR(timestamp), {self.interval()}, {self.interval(2)})"
        return self.sql_window("sqlhop", call, self.hop())

    def sqlsession(self):
        call = f"SESSION(TABLE {{0}}{' PARTITION BY k' * self.is_keyed}, DESCRIPTOR(timestamp), {self.interval()})"
        return self.sql_window("sqlsession", call, self.session())

    def sqlmatch(self):
        def cut(rows):
            runs = until(lambda run, row: row.v <= run[-1].v or row.t - run[0].t > self.d)(rows)
            return [run for run in runs if len(run) > 1]
        sql = ("SELECT k, s AS v, m AS i FROM {0} MATCH_RECOGNIZE (PARTITION BY k ORDER BY timestamp "
               f"MEASURES SUM(v) AS s, MAX(i) AS m PATTERN (X Y+) WITHIN {self.interval()} DEFINE Y AS v > PREV(v))")
        return Stage("sqlmatch", sql=sql, model=totals(cut, True))

    def merge(self):
        return Stage("merge", source="merge({0}, {1})", model=lambda rows, end: [row for _, row in rows])

    def joined(self, kind, function, options, model):
        window = "" if kind == "asof" else f" .window({self.d}ms)"
        return Stage(kind, f".on({{0}}.k == {{1}}.k{options}){window}", "k: {0}.k, v: {0}.v + coalesce({1}.v, 0), i: {0}.i",
                     function + "({0}, {1})", model)

    def pairs_of(self, rows, latest):
        for at, (side, row) in enumerate(rows):
            others = [x for s, x in rows[:at] if s != side and x.k == row.k and abs(row.t - x.t) <= self.d]
            for other in others[-1:] if latest else others:
                a, b = (other, row) if side else (row, other)
                yield Row(max(a.t, b.t), a.k, a.v + b.v, a.i)

    def join(self):
        return self.joined("join", "join", "", lambda rows, end: self.pairs_of(rows, True))

    def pairs(self):
        return self.joined("pairs", "join", ", pairs: all", lambda rows, end: self.pairs_of(rows, False))

    def outer(self):
        def model(rows, end):
            has_partner = lambda a: any(s and b.k == a.k and abs(a.t - b.t) <= self.d for s, b in rows)
            return [*self.pairs_of(rows, False), *(a for side, a in rows if not side and not has_partner(a))]
        return self.joined("outer", "left_join", ", pairs: all, unmatched: at_expiry", model)

    def asof(self):
        def model(rows, end):
            before = lambda a: [b.v for s, b in rows if s and b.k == a.k and 0 <= a.t - b.t <= self.d]
            return [a._replace(v=a.v + sum(before(a)[-1:])) for side, a in rows if not side]
        return self.joined("asof", "asof_join", f", before: {self.d}ms", model)

    def matches(self, rows):
        found = ((a, [b for s, b in later if s]) for a, later in sequence(rows, self.d))
        return [Row(bs[0].t, a.k, a.v + bs[0].v, a.i) for a, bs in found if bs]

    def absences(self, rows, end):
        return [a._replace(t=a.t + self.d) for a, later in sequence(rows, self.d)
                if a.t + self.d <= end and not any(s for s, _ in later)]

    def seq(self):
        return self.pattern("seq", "{0} as a -> {1} as b", "k: a.k, v: a.v + b.v, i: a.i", lambda rows, end: self.matches(rows))

    def absence(self):
        return self.pattern("absence", "{0} as a -> NOT {1}", "k: a.k, v: a.v, i: a.i", self.absences)

    def timeout(self):
        return self.pattern("timeout", "{0} as a -> {1} as b", "k: a.k, v: a.v + b.v, i: a.i",
                            lambda rows, end: self.matches(rows) + self.absences(rows, end),
                            ".on_timeout(k: a.k, v: a.v, i: a.i)")

    def kleene(self):
        def model(rows, end):
            for a, later in sequence(rows, self.d):
                for at, (side, c) in enumerate(later):
                    middle = [b.v for s, b in later[:at] if s]
                    if middle and not side:
                        yield Row(c.t, a.k, a.v + sum(middle), a.i)
                        break
        return self.pattern("kleene", "{0} as a -> all {1} as b -> {0} as c", "k: a.k, v: a.v + int(sum(b.v)), i: a.i", model)

    def lookback(self):
        def model(rows, end):
            return [a for at, (side, a) in enumerate(rows)
                    if not side and not any(s and b.k == a.k and a.t - b.t <= self.d for s, b in rows[:at])]
        return Stage("lookback", ".partition_by(k)", "k: a.k, v: a.v, i: a.i",
                     f"NOT {{1}} within {self.d}ms -> {{0}} as a", model)
