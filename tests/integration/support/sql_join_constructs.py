"""Random joins."""
from sql_relation import Constructs, Relation, either, interval
from sql_streams import ARRAY, LOOKUP, VERSIONED

PAIR = "COALESCE(l.id, 0) * 1000 + COALESCE(r.id, 0) AS id, l.k, r.g, l.v, r.x, r.k AS other_k"
OUTER = ("LEFT JOIN", "LEFT OUTER JOIN", "RIGHT JOIN", "FULL JOIN", "FULL OUTER JOIN")


def shifted(time, seconds):
    return time if seconds == 0 else f"{time} {'-' if seconds < 0 else '+'} {interval(abs(seconds))}"


class Joins(Constructs):
    def sides(self):
        return self.chance.sample([self.table, "b"], 2)

    def equal_keys(self, left="l", right="r", key=None):
        return " AND ".join(" = ".join(self.chance.sample([f"{left}.{name}", f"{right}.{name}"], 2)) for name in key or self.key())

    def bounds(self, left="l", right="r"):
        """Both bounds can be before, at or after the time of the other row."""
        first, second = self.chance.sample([f"{left}.ts", f"{right}.ts"], 2)
        low = self.pick(-8, -5, -2, -1, 0, 0, 1, 3)
        high = low + self.pick(0, 2, 3, 5, 10)
        if low == high or self.chance.random() < 0.4:
            return f"{first} BETWEEN {shifted(second, low)} AND {shifted(second, high)}"

        def bound(seconds, sign):
            equal = self.pick("", "=")
            before, after = self.pick((first, shifted(second, seconds)), (shifted(first, -seconds), second))
            return self.pick(f"{before} {sign}{equal} {after}", f"{after} {'<' if sign == '>' else '>'}{equal} {before}")
        return " AND ".join(self.chance.sample([bound(low, ">"), bound(high, "<")], 2))

    def further(self):
        return self.sometimes(" AND " + self.pick("l.v < r.v", "l.id <> r.id", "(l.v > 5 OR r.g = 1)", self.condition("l."), self.condition("r.")))

    def inner(self, left, right):
        word = self.pick("AND", "AND", "WHERE")
        return Relation(f"SELECT l.ts, {PAIR}, r.ts AS other_ts FROM {left} l {self.pick('JOIN', 'INNER JOIN')} {right} r "
                        f"ON {self.equal_keys()} {word} {self.bounds()}{self.further()}", is_timed=True)

    def on_optional_side(self, join):
        side = {"LEFT": "r.", "RIGHT": "l."}.get(join.split()[0])
        return self.sometimes(f" AND {self.condition(side)}") if side else ""

    def after_outer(self):
        return self.sometimes(" WHERE " + self.pick("r.id IS NULL", "l.id IS NULL OR r.id IS NULL", self.condition("l."), self.condition("r.")), 0.3)

    def outer(self, left, right):
        join = self.pick(*OUTER)
        return Relation(f"SELECT l.ts, {PAIR}, r.ts AS other_ts FROM {left} l {join} {right} r "
                        f"ON {self.equal_keys()} AND {self.bounds()}{self.on_optional_side(join)}{self.after_outer()}", is_timed=join.startswith("LEFT"))

    def interval_join(self):
        return self.inner(*self.sides())

    def outer_interval_join(self):
        return self.outer(*self.sides())

    def self_join(self):
        return self.pick(self.inner, self.outer)(self.table, self.table)

    def join_chain(self):
        (left, right), partner = self.sides(), self.pick("l", "r")
        second = self.pick("JOIN", "LEFT JOIN")
        first = self.pick("JOIN", "LEFT JOIN") if partner == "l" else "JOIN"
        return Relation(f"SELECT {PAIR}, m.id AS third FROM {left} l {first} {right} r ON {self.equal_keys()} AND {self.bounds()} "
                        f"{second} c m ON {self.equal_keys(partner, 'm')} AND {self.bounds(partner, 'm')}")

    def on_windows(self, left, right, key):
        return Relation(f"SELECT {PAIR}, l.window_start AS since, r.window_end AS until FROM ({left}) l {self.pick('JOIN', 'JOIN', 'JOIN', *OUTER)} ({right}) r "
                        f"ON {self.equal_keys(key=self.chance.sample([*key, 'window_start', 'window_end'], len(key) + 2))}")

    def window_join(self):
        shape = self.window_shape("TUMBLE", "HOP")
        return self.on_windows(*(f"SELECT * FROM {self.windows(name, shape)}" for name in self.chance.sample([self.name, "b"], 2)), self.key())

    def window_aggregate_join(self):
        shape, key = self.window_shape("TUMBLE", "HOP"), self.key()
        return self.on_windows(*(self.window_totals(name, shape, key) for name in (self.name, self.pick(self.name, "b", "b"))), key)

    def regular_join(self):
        left, right = self.sides()
        return Relation(f"SELECT {PAIR} FROM {left} l JOIN {right} r ON {self.equal_keys()}{self.further()}{self.where('r.')}")

    def regular_outer_join(self):
        (left, right), join = self.sides(), self.pick(*OUTER)
        return Relation(f"SELECT {PAIR} FROM {left} l {join} {right} r ON {self.equal_keys()}{self.on_optional_side(join)}{self.after_outer()}", needs_files=True)

    def temporal_join(self):
        """Of the versions with equal times, the last is valid."""
        join = self.pick("JOIN", "LEFT JOIN")
        versions = f"(FROM {VERSIONED} QUALIFY row_number() OVER (PARTITION BY k, ts ORDER BY id DESC) = 1)"
        clause = either(f"{join} {VERSIONED} FOR SYSTEM_TIME AS OF l.ts AS r ON {self.equal_keys(key=['k'])}",
                        f"ASOF {join} {versions} r ON l.k = r.k AND l.ts >= r.ts")
        return Relation(f"SELECT l.ts, {PAIR}, r.ts AS other_ts FROM {self.table} l {clause}{self.where(self.pick('l.', 'r.'))}", is_timed=True)

    def own_columns(self):
        return ", ".join(f"l.{name}" for name in self.columns.split(", "))

    def table_join(self):
        join, lookup = self.pick("JOIN", "LEFT JOIN"), either(f"'{LOOKUP}'", "labels")
        more = self.pick("", "", " AND f.label = 'high'", " WHERE f.weight > l.g", " WHERE f.weight IS NULL")
        return self.like_source(f"SELECT {self.own_columns()}, f.label, f.weight FROM {self.table} l {join} {lookup} f "
                                f"ON {self.equal_keys('l', 'f', ['k'])}{more}")

    def unnest(self):
        stored = ["SPLIT(l.s, ';')", *[f"l.{ARRAY}"] * 2 * self.has_arrays] * self.is_base
        array, is_numbered = self.pick("ARRAY[l.v, l.g, 7]", *stored), self.pick(True, False)
        return self.like_source(f"SELECT {self.own_columns()}, u.item{', u.place' * is_numbered} FROM {self.table} l CROSS JOIN UNNEST({array})"
                                f"{' WITH ORDINALITY' * is_numbered} AS u(item{', place' * is_numbered}){self.pick('', self.where('l.'), ' WHERE u.item IS NOT NULL')}",
                                is_ordered=False)
