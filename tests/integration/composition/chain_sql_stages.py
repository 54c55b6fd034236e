"""The stages that the fourth series of programs adds: joins, OVER, rankings, unions and groups in SQL. Add the stage of a new operator here."""
import itertools

from chain_later_stages import of_each_key
from chain_models import Row, groups, on_grid, total, totals
from chain_stage import Stage
from chain_table_stages import TableStages

BY_KEY = "PARTITION BY k ORDER BY timestamp"
PAIR = "SELECT l.k, l.v + COALESCE(r.v, 0) AS v, l.i"
WINDOW = "window_start, window_end"


def rows_of_keys(rows):
    return [[row for _, row in own] for own in of_each_key(rows)]


def newest_so_far(rows):
    """The rows that replace the last row of their key."""
    return [(side, row) for at, (side, row) in enumerate(rows) if all(row.t >= each.t for _, each in rows[:at] if each.k == row.k)]


def sides(rows):
    return [[row for side, row in rows if side == wanted] for wanted in (0, 1)]


def joined(a, b):
    return Row(max(a.t, b.t), a.k, a.v + b.v, a.i)


def pairs(rows, is_match):
    return [joined(a, b) for a, b in itertools.product(*sides(rows)) if a.k == b.k and is_match(a, b)]


class SqlStages(TableStages):
    SQL_UNARY = ("sqlfile", "sqlunnest", "sqllag", "sqlrows", "sqlrange", "sqlnumber", "sqlfirst", "sqllast", "sqltop", "sqlbest",
                 "sqldistinct", "sqlcumulate", "sqlregroup", "sqlgroups", "sqlfinal", "sqlstatus")
    SQL_BINARY = ("sqlinterval", "sqlouter", "sqlwindowjoin", "sqlregular", "sqltemporal", "sqlunion")

    def tumbling(self, table):
        return f"TABLE(TUMBLE(TABLE {table}, DESCRIPTOR(timestamp), {self.interval()}))"

    def interval_join(self, kind, join):
        before, after = self.rng.choice([(1, 1), (0, 1), (1, 0)])

        def is_match(a, b):
            return a.k == b.k and -before * self.d <= b.t - a.t <= after * self.d

        def model(rows, end):
            left, right = sides(rows)
            return pairs(rows, is_match) + [a for a in left if join == "LEFT JOIN" and not any(is_match(a, b) for b in right)]
        return Stage(kind, model=model, sql=f"{PAIR} FROM {{0}} l {join} {{1}} r ON l.k = r.k "
                                            f"AND r.timestamp BETWEEN l.timestamp - {self.interval(before)} AND l.timestamp + {self.interval(after)}")

    def sqlinterval(self):
        return self.interval_join("sqlinterval", "JOIN")

    def sqlouter(self):
        return self.interval_join("sqlouter", "LEFT JOIN")

    def sqlwindowjoin(self):
        def model(rows, end):
            """A pair has the last instant of its window."""
            return [row._replace(t=(row.t // self.d + 1) * self.d - 1) for row in pairs(rows, lambda a, b: a.t // self.d == b.t // self.d)]
        return Stage("sqlwindowjoin", model=model,
                     sql=f"{PAIR} FROM (SELECT * FROM {self.tumbling('{0}')}) l JOIN (SELECT * FROM {self.tumbling('{1}')}) r "
                         "ON l.k = r.k AND l.window_start = r.window_start AND l.window_end = r.window_end")

    def sqlregular(self):
        return Stage("sqlregular", sql=f"{PAIR} FROM {{0}} l JOIN {{1}} r ON l.k = r.k AND l.v % 4 = r.v % 4",
                     model=lambda rows, end: pairs(rows, lambda a, b: a.v % 4 == b.v % 4))

    def sqltemporal(self):
        def model(rows, end):
            left, right = sides(rows)
            return [a._replace(v=a.v + sum([b.v for b in right if b.k == a.k and b.t <= a.t][-1:])) for a in left]
        return Stage("sqltemporal", model=model, sql=f"{PAIR} FROM {{0}} l LEFT JOIN {{1}} FOR SYSTEM_TIME AS OF l.timestamp AS r ON l.k = r.k",
                     declaration="CREATE TABLE {1} (`timestamp` TIMESTAMP(3), k BIGINT, v BIGINT, i BIGINT, PRIMARY KEY (k) NOT ENFORCED, "
                                 "WATERMARK FOR `timestamp` AS `timestamp` - INTERVAL '{bound}' SECOND); ")

    def sqlunion(self):
        return Stage("sqlunion", sql="SELECT k, v, i FROM {0} UNION ALL SELECT k, v + 1, i FROM {1} WHERE v > 2",
                     model=lambda rows, end: [row._replace(v=row.v + side) for side, row in rows if not side or row.v > 2])

    def sqlfile(self):
        return Stage("sqlfile", sql="SELECT l.k, l.v + COALESCE(f.bonus, 0) AS v, l.i FROM {0} l LEFT JOIN 'table.csv' f ON l.k = f.k",
                     model=self.enrich().model)

    def sqlunnest(self):
        return Stage("sqlunnest", sql="SELECT l.k, u.x AS v, l.i FROM {0} l CROSS JOIN UNNEST(ARRAY[l.v, l.v + 2]) AS u(x) WHERE u.x % 3 <> 0",
                     model=lambda rows, end: [row._replace(v=v) for _, row in rows for v in (row.v, row.v + 2) if v % 3])

    def over(self, kind, expression, value):
        """`value` gets the rows of a key and the position of one of them."""
        return Stage(kind, sql=f"SELECT k, {expression} AS v, i FROM {{0}}",
                     model=lambda rows, end: [row._replace(v=value(own, at)) for own in rows_of_keys(rows) for at, row in enumerate(own)])

    def sqllag(self):
        distance = self.rng.choice([1, 2])
        return self.over("sqllag", f"LAG(v, {distance}, 5) OVER ({BY_KEY})", lambda own, at: own[at - distance].v if at >= distance else 5)

    def sqlrows(self):
        return self.over("sqlrows", f"SUM(v) OVER ({BY_KEY} ROWS 2 PRECEDING)", lambda own, at: sum(row.v for row in own[max(at - 2, 0):at + 1]))

    def sqlrange(self):
        return self.over("sqlrange", f"SUM(v) OVER ({BY_KEY} RANGE {self.interval()} PRECEDING)",
                         lambda own, at: sum(row.v for row in own if 0 <= own[at].t - row.t <= self.d))

    def sqlnumber(self):
        return self.over("sqlnumber", f"ROW_NUMBER() OVER ({BY_KEY})", lambda own, at: at + 1)

    def ranked(self, source, window, count):
        return f"SELECT k, v, i FROM (SELECT *, ROW_NUMBER() OVER ({window}) AS place FROM {source}) WHERE place <= {count}"

    def firsts_by_value(self, rows):
        return [own[0] for own in groups([row for _, row in rows], lambda row: (row.k, row.v)).values()]

    def sqlfirst(self):
        return Stage("sqlfirst", sql=self.ranked("{0}", "PARTITION BY k, v ORDER BY timestamp", 1), model=lambda rows, end: self.firsts_by_value(rows))

    def sqllast(self):
        return Stage("sqllast", sql=self.ranked("{0}", f"{BY_KEY} DESC", 1), model=lambda rows, end: [row for _, row in newest_so_far(rows)])

    def largest(self, kind, source, partition, key):
        def model(rows, end):
            partitions = groups([row for _, row in rows], key).values()
            return [row for own in partitions for row in sorted(own, key=lambda row: (-row.v, row.i, row.k, row.t))[:2]]
        return Stage(kind, sql=self.ranked(source, f"PARTITION BY {partition} ORDER BY v DESC, i, k, timestamp", 2), model=model)

    def sqltop(self):
        return self.largest("sqltop", self.tumbling("{0}"), WINDOW, lambda row: row.t // self.d)

    def sqlbest(self):
        return self.largest("sqlbest", "{0}", "k", lambda row: row.k)

    def sqldistinct(self):
        return Stage("sqldistinct", sql="SELECT DISTINCT k, v, 0 AS i FROM {0}", model=lambda rows, end: [row._replace(i=0) for row in self.firsts_by_value(rows)])

    def sqlcumulate(self):
        def model(rows, end):
            for (_, number), own in groups([row for _, row in rows], lambda row: (row.k, row.t // (2 * self.d))).items():
                for until in ((2 * number + 1) * self.d, (2 * number + 2) * self.d):
                    if window := [row for row in own if row.t < until]:
                        yield total(window, True)._replace(t=until - 1)
        return Stage("sqlcumulate", model=model,
                     sql=f"SELECT k, SUM(v) AS v, MAX(i) AS i FROM TABLE(CUMULATE(TABLE {{0}}, DESCRIPTOR(timestamp), {self.interval()}, {self.interval(2)})) "
                         f"GROUP BY k, {WINDOW}")

    def sqlregroup(self):
        def model(rows, end):
            windows = groups(totals(on_grid(self.d, self.d), True)(rows, end), lambda row: row.t // self.d).values()
            return [total(window, False)._replace(k=len(window) % 3, v=max(row.v for row in window)) for window in windows]
        return Stage("sqlregroup", model=model,
                     sql=f"SELECT MOD(COUNT(*), 3) AS k, MAX(v) AS v, MAX(i) AS i FROM (SELECT {WINDOW}, SUM(v) AS v, MAX(i) AS i FROM {self.tumbling('{0}')} "
                         f"GROUP BY k, {WINDOW}) GROUP BY {WINDOW}")

    def sqlgroups(self):
        """Without an aggregate that depends on order, the updates would not wait for a watermark."""
        def model(rows, end):
            return [row._replace(v=at + 1) for own in rows_of_keys(rows) for at, row in enumerate(own)]
        return Stage("sqlgroups", sql="SELECT k, COUNT(*) AS v, LAST_VALUE(i) AS i FROM {0} GROUP BY k", model=model)

    def sqlfinal(self):
        return Stage("sqlfinal", sql="SELECT k, SUM(v) AS v, MAX(i) AS i FROM {0} GROUP BY k", model=totals(lambda rows: [rows], True))

    def sqlstatus(self):
        """The totals of the latest row of each key, as the stage `totals` has them."""
        def model(rows, end):
            return [row._replace(k=0) for row in self.totals().model(newest_so_far(rows), end)]
        latest = self.ranked("{0}", f"{BY_KEY} DESC", 1)
        return Stage("sqlstatus", sql=f"SELECT 0 AS k, SUM(v) AS v, MAX(i) AS i FROM ({latest})", model=model)
