"""One stream of a generated program, and what the rules say about each kind of stream."""
import dataclasses

TYPES = "ABCD"  # of the input events
STATELESS = {"timer", "enrich", "filter", "merge", "tap", "onerror", "sqlfile", "sqlunnest", "sqlunion"}  # in their results
ANSWER_AT_ONCE = {"count", "slidingcount", "previous", "distinct", "throttle", "correlate", "join", "pairs",
                  "rise", "seq", "kleene", "lookback", "limit", "first", "process", "forecast",
                  "each", "cancel", "selection", "skip", "stam", "stepwithin", "stnm", "strict", "subsets",
                  "scan", "totals", "lookup", "expiring", "deadlineseq", "sqldistinct", "sqlregular", "sqlgroups", "sqllast", "sqlstatus"}
IN_DUE_ORDER = ANSWER_AT_ONCE | {"outer", "absence", "timeout", "longest", "episode", "deadline"}  # unless they have a watermark
IGNORE_TIME = {"count", "slidingcount", "previous", "limit", "first", "process", "scan", "totals", "lookup", "sqldistinct", "sqlgroups", "sqllast", "sqlstatus"}
MODELS_OF_RISING_TIME = {"distinct", "throttle", "lookback", "cancel", "skip", "stnm", "expiring"}  # undefined if the timestamps of a key go back
LOOKUPS = {"lookup", "expiring"}  # in a table that their second input fills
KEYS_INTERACT = {"forecast"}  # all keys train one model
KEEP_IDENTITY = STATELESS | {"batch", "best", "distinct", "throttle", "previous", "fork", "limit", "first", "sorted", "crowded", "forecast",
                             "scan", "lookup", "expiring", "sqllag", "sqlbest", "sqlrows", "sqlrange", "sqlnumber", "sqlfirst", "sqllast", "sqltop", "sqldistinct"}
READ_A_FILE = {"enrich", "sqlfile"}
HAVE_UPDATES = {"sqllast", "sqlgroups", "sqlstatus"}  # on live input; on a file, they have only their final rows
NEED_FILES = {"sqlfinal", "sqlbest"}  # they emit at the end of the input


@dataclasses.dataclass
class Stage:
    """A stream. In its texts, {0} and {1} are its inputs."""
    kind: str
    operators: str = ""
    fields: str = "k: k, v: v, i: i"
    source: str = "{0}"
    model: object = None  # (rows in the order of delivery with their input's number, end of the input) -> rows
    sql: str = ""
    declaration: str = ""  # SQL that precedes the query. Its {bound} is that of the watermark, in seconds
    in_vpl: object = None  # of a SQL window: the same stage in VPL
    keyed: bool = False  # supports `per_key:`
    table: str = ""  # the definition of {table}. Such a stage says where its {watermark} goes
    name: str = ""
    inputs: tuple = ()
    watermark: str = ""
    is_behind_a_watermark: bool = False  # with only stateless streams in between, so that a SQL view inherits it
    bound: int = 0  # of the watermark
    d: int = 0  # its duration

    @property
    def base(self):
        return self.kind.removesuffix("/k")

    @property
    def in_due_order(self):
        return self.base in IN_DUE_ORDER and not self.watermark and not (self.sql and self.is_behind_a_watermark)

    def sees_results_when_due(self, stages):
        """A lookup never waits for held rows, so under a watermark their timestamps do not tell what it sees."""
        answers_at_once = all(s.base in STATELESS | ANSWER_AT_ONCE for s in stages[:stages.index(self)])
        return self.base in LOOKUPS and bool(self.watermark) and self.inputs[1].startswith("S") and not answers_at_once

    def filled(self, text):
        return text.format(*self.inputs, table=f"Of{self.name}", watermark=self.watermark)

    def chain(self):
        return self.filled(f"{self.source} {self.watermark * (not self.table)} {self.operators}")

    def script(self):
        return f"{self.declaration}CREATE VIEW {self.name} AS {self.sql}\n".format(*self.inputs, bound=self.bound // 1000)

    def text(self, last="emit"):
        if self.sql:  # a view inherits the watermark of its table
            tables = [x for x in self.inputs if self.watermark and (x in TYPES or len(self.inputs) == 1)]
            return f'import "{self.name}.sql"' + "".join(f"\nstream Ordered{self.name}{'Too' * at} = {x} {self.watermark} " for at, x in enumerate(tables))
        table = self.filled(f"table {{table}} = {self.table}\n") * bool(self.table)
        return f"{table}stream {self.name} = {self.chain()} .{last}({self.filled(self.fields)})"
