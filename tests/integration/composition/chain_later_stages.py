"""The stages that the second series of programs adds."""
import dataclasses
import itertools

from chain_models import Row, groups, sequence
from chain_stage import Stage
from chain_stages import Stages

FUNCTIONS = {
    "parts": "fn parts(k: int, v: int, i: int):\n    for n in 0..v % 3:\n        emit Part(k: k, v: v + n, i: i)\n",
    "ignore": "fn ignore(v: int) -> int:\n    return v\n",
}


def pair(a, b):
    return Row(b.t, a.k, a.v + b.v, a.i)


def of_each_key(rows):
    return groups(rows, lambda each: each[1].k).values()


class LaterStages(Stages):
    LATER_UNARY = ("limit", "first", "process", "tap", "onerror", "having", "sorted", "collect", "crowded", "lateness")
    LATER_BINARY = ("forecast", "each", "cancel", "selection", "skip", "stam", "stepwithin", "stnm", "strict", "subsets")

    def first_of_each_key(self, kind, operators, count):
        return Stage(kind, operators, model=lambda rows, end: [row for own in of_each_key(rows) for _, row in own[:count]])

    def limit(self):
        if self.is_keyed:
            return self.first_of_each_key("limit/k", ".limit(3, per: k)", 3)
        return Stage("limit", ".limit(7)", model=lambda rows, end: [row for _, row in rows[:7]])

    def first(self):
        return self.first_of_each_key("first", ".first(per: k)", 1)

    def process(self):
        return Stage("process", ".process(parts(k, v, i))",
                     model=lambda rows, end: [row._replace(v=row.v + n) for _, row in rows for n in range(row.v % 3)])

    def tap(self):
        return Stage("tap", '.tap(counter: "seen", sample: 0.5)', model=lambda rows, end: [row for _, row in rows])

    def onerror(self):
        return Stage("onerror", ".on_error(ignore(v)) .where(6 / (v % 3) > 0)", model=self.filter().model)

    def having(self):
        stage = self.aligned()
        return dataclasses.replace(stage, kind="having" + "/k" * self.is_keyed, operators=stage.operators + " .having(s > 4)",
                                   model=lambda rows, end: [row for row in stage.model(rows, end) if row.v > 4])

    def lateness(self):
        """No row is late, so the allowance changes nothing. It needs a watermark."""
        stage = self.aligned()
        return dataclasses.replace(stage, kind="lateness" + "/k" * self.is_keyed,
                                   operators=f".allowed_lateness({self.d}ms) " * self.is_aligned + stage.operators)

    def on_lists(self, kind, operators, results, fields=Stage.fields):
        def model(rows, end):
            windows = groups([row for _, row in rows], lambda row: row.t // self.d).values()
            return [row for window in windows for row in results(window)]
        return Stage(kind, f".window({self.d}ms, align: true) {operators}", fields, model=model)

    def sorted(self):
        return self.on_lists("sorted", ".order_by(v desc, i) .limit(2)", lambda window: sorted(window, key=lambda row: (-row.v, row.i))[:2])

    def collect(self):
        return self.on_lists("collect", ".collect()", lambda window: [Row(window[-1].t, len(window) % 3, len(window), 0)],
                             "k: len(items) % 3, v: len(items), i: 0")

    def crowded(self):
        return self.on_lists("crowded", ".pattern(many: rows => rows.len() > 1)", lambda window: window * (len(window) > 1))

    def forecast(self):
        stage = self.pattern("forecast", "{0} as a -> {1} as b", "k: k, v: 1 + int(round(8 * forecast_probability)), i: i",
                             more=".forecast(confidence: 0, warmup: 0)")
        return dataclasses.replace(stage, keyed=False)

    def two_steps(self, kind, setting, model):
        return self.pattern(kind, "{0} as a -> {1} as b", "k: a.k, v: a.v + b.v, i: a.i", model, setting)

    def stam(self):
        return self.two_steps("stam", ".stam()", lambda rows, end: self.matches(rows))

    def selection(self):
        def model(rows, end):
            return [pair(a, b) for a, later in sequence(rows, self.d) for side, b in later if side]
        return dataclasses.replace(self.two_steps("selection", ".selection(any)", model), keyed=False)

    def strict(self):
        def model(rows, end):
            return [pair(a, b) for own in of_each_key(rows) for (first_side, a), (side, b) in itertools.pairwise(own)
                    if side and not first_side and b.t - a.t <= self.d]
        return self.two_steps("strict", ".strict()", model)

    def oldest_only(self, rows, most_open):
        """The matches, if the oldest partial match ends all others."""
        for own in of_each_key(rows):
            started = []
            for side, row in own:
                started = [a for a in started if row.t - a.t <= self.d]
                if not side:
                    started = [*started, row][:most_open]
                elif started:
                    yield pair(started[0], row)
                    started = []

    def skip(self):
        return self.two_steps("skip", ".skip(past_last)", lambda rows, end: self.oldest_only(rows, len(rows)))

    def stnm(self):
        return self.two_steps("stnm", ".stnm()", lambda rows, end: self.oldest_only(rows, 1))

    def cancel(self):
        def model(rows, end):
            for a, later in sequence(rows, self.d):
                deciding = [(side, row) for side, row in later if side or row.v % 3 == 0]
                yield from (pair(a, b) for side, b in deciding[:1] if side)
        return self.two_steps("cancel", ".not({0} where v % 3 == 0)", model)

    def stepwithin(self):
        def model(rows, end):
            for a, later in sequence(rows, self.d // 2):
                yield from [pair(a, b) for side, b in later if side][:1]
        return self.pattern("stepwithin", f"{{0}} as a -> {{1}} as b .step_within({self.d // 2}ms)", "k: a.k, v: a.v + b.v, i: a.i", model)

    def each(self):
        def model(rows, end):
            for a, later in sequence(rows, self.d):
                for b in (row for side, row in later if side):
                    a = pair(a, b)
                    yield a
        return self.pattern("each", "{0} as a -> all {1} as b", "k: a.k, v: a.v + int(sum(b.v)), i: a.i", model, ".each()")

    def subsets(self):
        def model(rows, end):
            for a, later in sequence(rows, self.d):
                middle = []
                for side, row in later:
                    if side and len(middle) < 3:
                        middle.append(row.v)
                    elif middle and not side:
                        chosen = (each for size in (1, 2, 3) for each in itertools.combinations(middle, size))
                        yield from (Row(row.t, a.k, a.v + sum(each), a.i) for each in chosen)
                        break
        # The bound keeps the number of subsets below the limit on matches.
        return self.pattern("subsets", "{0} as a -> {1}{{1,3}} as b -> {0} as c", "k: a.k, v: a.v + int(sum(b.v)), i: a.i", model, ".subsets()")
