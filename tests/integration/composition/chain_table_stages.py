"""The stages that the third series of programs adds: tables, and deadlines from data."""
from chain_later_stages import LaterStages, pair
from chain_models import Row, sequence
from chain_stage import Stage


class TableStages(LaterStages):
    TABLE_UNARY = ("scan", "totals")
    TABLE_BINARY = ("lookup", "expiring", "deadline", "deadlineseq")

    def scan(self):
        return Stage("scan", source="{table}", table="{0} {watermark} .key(k) .delete_when(v == 9)",
                     model=lambda rows, end: [row for _, row in rows if row.v != 9])

    def totals(self):
        def model(rows, end):
            table, before = {}, None
            for _, row in rows:
                table[row.k] = row
                now = (sum(each.v for each in table.values()), max(each.i for each in table.values()))
                if now != before:
                    yield Row(row.t, now[0] % 3, *now)
                before = now
        return Stage("totals", ".aggregate(s: sum(v), m: max(i))", "k: int(s) % 3, v: int(s), i: int(m)", "{table}", model,
                     table="{0} {watermark} .key(k)")

    def looking_up(self, kind, clauses, is_valid):
        def model(rows, end):
            table = {}
            for side, row in rows:
                if side:
                    table[row.k] = row
                elif row.k in table and is_valid(table[row.k], row):
                    yield row._replace(v=row.v + table[row.k].v)
        return Stage(kind, ".where(k in {table})", "k: k, v: v + {table}[k].v, i: i", "{0} {watermark}", model,
                     table="{1} {watermark} .key(k) " + clauses)

    def lookup(self):
        return self.looking_up("lookup", ".delete_when(v % 3 == 0)", lambda stored, row: stored.v % 3)

    def expiring(self):
        return self.looking_up("expiring", f".expire({self.d}ms)", lambda stored, row: row.t - stored.t < self.d)

    def limit_of(self, row):
        return (row.v % 4 + 1) * self.d // 4

    def with_own_deadline(self, kind, source, fields, model):
        return Stage(kind, f".partition_by(k) .within((a.v % 4 + 1) * {self.d // 4}ms)", fields, source, model, keyed=True)

    def in_time(self, rows):
        """For each row of input 0, the rows of input 1 that meet its deadline."""
        for a, later in sequence(rows, self.d):
            yield a, [b for side, b in later if side and b.t - a.t <= self.limit_of(a)]

    def deadline(self):
        def model(rows, end):
            return [a._replace(t=a.t + self.limit_of(a)) for a, found in self.in_time(rows) if not found and a.t + self.limit_of(a) <= end]
        return self.with_own_deadline("deadline", "{0} as a -> NOT {1}", "k: a.k, v: a.v, i: a.i", model)

    def deadlineseq(self):
        return self.with_own_deadline("deadlineseq", "{0} as a -> {1} as b", "k: a.k, v: a.v + b.v, i: a.i",
                                      lambda rows, end: [pair(a, found[0]) for a, found in self.in_time(rows) if found])
