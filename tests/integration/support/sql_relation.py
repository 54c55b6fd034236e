"""What the random SQL constructs share: text in two dialects, and what is known about the rows of a query."""
import dataclasses
import re

VALUES = "id, k, g, v, x"  # every query has these columns, and `ts` if it is timed, so that one can read another
ALTERNATIVES = re.compile("\x01([^\x01-\x03]*)\x02([^\x01-\x03]*)\x03")


def either(ours, duckdb):
    """Text that differs between the dialects. It can be nested."""
    return f"\x01{ours}\x02{duckdb}\x03"


def in_dialect(text, is_duckdb):
    while ALTERNATIVES.search(text):
        text = ALTERNATIVES.sub(r"\2" if is_duckdb else r"\1", text)
    return text


@dataclasses.dataclass(frozen=True)
class Relation:
    text: str  # a query, or the name of a table
    is_timed: bool = False  # `ts` is the event time
    is_ordered: bool = False  # also, rows with equal times arrive in the order of `id`
    keys: tuple[str, ...] | None = None  # on live input, a row replaces the earlier one with these values
    needs_files: bool = False


def interval(seconds):
    return f"INTERVAL '{seconds}' SECOND"


class Constructs:
    """Makes random queries over `source`, which has the name `name`. With `is_inline`, it is a subquery where the syntax allows that."""

    def __init__(self, chance, name, source, has_arrays, is_inline=False):
        self.chance, self.name, self.source, self.has_arrays = chance, name, source, has_arrays
        self.table = f"({source.text})" if is_inline else name
        self.is_base = name == source.text
        self.columns = "ts, " * source.is_timed + VALUES

    def pick(self, *choices):
        return self.chance.choice(choices)

    def sometimes(self, text, share=0.5):
        return text if self.chance.random() < share else ""

    def condition(self, prefix=""):
        return prefix + self.pick("v > 0", "v < 12", "g <> 2", "x < 20", "v IS NOT NULL", "k <> 'k2'")

    def where(self, prefix=""):
        return self.sometimes(f" WHERE {self.condition(prefix)}", 0.3)

    def key(self):
        return self.pick(("k",), ("k",), ("g",), ("k", "g"))

    def aggregate(self):
        return self.pick("COUNT(*)", "COUNT(v)", "SUM(v)", "SUM(x)", "AVG(v)", "AVG(x)", "MIN(v)", "MAX(x)", "MAX(k)", "SUM(v * g)", "COUNT(DISTINCT g)")

    def grouped_values(self, key):
        """The select list for groups by `key`."""
        return (f"MAX(id) AS id, {'k' if 'k' in key else 'MIN(k) AS k'}, {'g' if 'g' in key else 'COUNT(g) AS g'}, SUM(v) AS v, MAX(x) AS x, "
                f"COUNT(*) AS n, {self.aggregate()} AS more")

    def like_source(self, text, **changes):
        """A query that passes on the rows of the source, with their time and order."""
        return dataclasses.replace(Relation(text, self.source.is_timed, self.source.is_ordered), **changes)

    def window_shape(self, *kinds):
        """The function, the distance between the ends of windows, and their size."""
        kind, step = self.pick(*kinds), self.pick(2, 3, 5, 10)
        return kind, step, step if kind == "TUMBLE" else step * self.pick(2, 3)

    def windows(self, name, shape):
        """A table function, to which DuckDB gets the definition of its windows."""
        kind, step, size = shape
        lengths = [size] if kind == "TUMBLE" else [step, size]
        ours = f"TABLE({kind}(TABLE {name}, DESCRIPTOR(ts), {', '.join(map(interval, lengths))}))"
        if kind == "CUMULATE":
            start = f"epoch_ms(ts) // {size}000 * {size}000"
            end = f"{start} + (part + 1) * {step}000"
        else:
            start = f"(epoch_ms(ts) // {step}000 - part) * {step}000"
            end = f"{start} + {size}000"
        return either(ours, f"(SELECT {name}.*, epoch_ms({start}) AS window_start, epoch_ms({end}) AS window_end, epoch_ms({end} - 1) AS window_time "
                            f"FROM {name}, range({size // step}) parts(part) WHERE epoch_ms(ts) < {end})")

    def window_totals(self, name, shape, key):
        return (f"SELECT window_time AS ts, window_start, window_end, {self.grouped_values(key)} FROM {self.windows(name, shape)}{self.where()} "
                f"GROUP BY {', '.join(['window_start', 'window_end', 'window_time', *key])}")
