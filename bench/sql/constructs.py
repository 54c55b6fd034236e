"""Each SQL construct, and the closest VPL program with the same rows. All output columns are integers.

In VPL, `{w}` is the watermark of the streams that read the input, or nothing.
"""
from typing import NamedTuple

KEYS, ITEMS = 1_000, 50_000
COLUMNS = {"ts": "TIMESTAMP(3)", "n": "BIGINT", "k": "BIGINT", "item": "BIGINT", "pair": "BIGINT", "status": "BIGINT", "v": "BIGINT"}
# The tables alternate. Row n is at n times 10 ms, so n / 1000 numbers the windows of 10 s, and n / 6000 those of a minute.
ROWS = f"""SELECT if(i % 2 = 0, 'a', 'b') AS event_type, iso(10 * i) AS ts, i AS n, below(i, 1, {KEYS}) AS k, below(i, 2, {ITEMS}) AS item,
    i // 2 AS pair, below(i, 3, 20) AS status, below(i, 4, 10000) AS v FROM numbers"""
LABELS = f"SELECT i AS k, below(i, 5, 10000) AS v FROM range({KEYS}) t(i)"
ALL_TIME = ".window(100y, align: true)"


class Construct(NamedTuple):
    sql: str
    vpl: str
    tables: tuple[str, ...] = ("a",)
    live_vpl: str | None = None  # if it differs
    keys: tuple[str, ...] = ()  # of a query with updates; the last row of each key is compared
    needs_files: bool = False
    primary_key: str = ""  # of b


def tumble(table: str, length: str) -> str:
    return f"TABLE(TUMBLE(TABLE {table}, DESCRIPTOR(ts), INTERVAL {length}))"


def minute_totals(table: str) -> str:
    return f"SELECT window_start, window_end, k, MAX(n) AS n, SUM(v) AS total FROM {tumble(table, "'1' MINUTE")} GROUP BY window_start, window_end, k"


def minute_totals_in_vpl(name: str, table: str) -> str:
    return f"stream {name} = {table} {{w}} .partition_by(k) .window(1m, align: true, time: end) .aggregate(n: max(n), total: sum(v))\n"


def numbered(window: str, source: str = "a") -> str:
    return f"(SELECT *, ROW_NUMBER() OVER ({window}) AS place FROM {source})"


BOTH = ("a", "b")
PAIRS = "SELECT a.n, b.n AS other"
EMIT_PAIRS = ".where(a.v + b.v > 18000) .emit(n: a.n, other: b.n)"
SOON_AFTER = "ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '20' SECOND"
BY_KEY = "PARTITION BY k ORDER BY ts"
EVERY_ROW = "table Rows = a {w} .key(n)\n"
LAST_OF_ITEM = "table Latest = a {w} .key(item)\n"
CONSTRUCTS = {
    "interval join": Construct(
        f"{PAIRS} FROM a JOIN b {SOON_AFTER} WHERE a.v + b.v > 18000",
        f"stream Q = join(a, b) {{w}} .on(a.k == b.k, pairs: all, after: 20s) {EMIT_PAIRS}", BOTH),
    "outer interval join": Construct(
        f"SELECT a.n FROM a LEFT JOIN b {SOON_AFTER} WHERE b.n IS NULL AND a.v > 9000",
        "stream Q = left_join(a, b) {w} .on(a.k == b.k, pairs: all, unmatched: at_expiry, after: 20s) .where(b.n is null and a.v > 9000) .emit(n: a.n)", BOTH),
    "window join": Construct(
        f"""{PAIRS} FROM (SELECT * FROM {tumble("a", "'10' SECOND")}) a JOIN (SELECT * FROM {tumble("b", "'10' SECOND")}) b
            ON a.k = b.k AND a.window_start = b.window_start AND a.window_end = b.window_end WHERE a.v + b.v > 18000""",
        f"stream Q = join(a, b) {{w}} .on(a.k == b.k, pairs: all) .window(10s) .where(a.n / 1000 == b.n / 1000) {EMIT_PAIRS}", BOTH),
    "join of window aggregates": Construct(
        f"""SELECT l.n, r.n AS other FROM ({minute_totals("a")}) l JOIN ({minute_totals("b")}) r
            ON l.k = r.k AND l.window_start = r.window_start AND l.window_end = r.window_end WHERE l.total > 5 * r.total""",
        minute_totals_in_vpl("L", "a") + minute_totals_in_vpl("R", "b")
        + "stream Q = join(L, R) .on(L.k == R.k) .window(1s) .where(L.total > 5 * R.total) .emit(n: L.n, other: R.n)", BOTH),
    "regular join": Construct(
        f"{PAIRS} FROM a JOIN b ON a.pair = b.pair WHERE a.v + b.v > 18000",
        f"stream Q = join(a, b) {{w}} .on(a.pair == b.pair, pairs: all) .window(365d) {EMIT_PAIRS}", BOTH),
    "temporal join": Construct(
        f"{PAIRS} FROM a JOIN b FOR SYSTEM_TIME AS OF a.ts ON a.k = b.k WHERE a.v + b.v > 18000",
        "table B = b {w} .key(k)\nstream Q = a {w} .where(k in B and v + B[k].v > 18000) .emit(n: n, other: B[k].n)", BOTH, primary_key="k"),
    "table join": Construct(
        "SELECT a.n, f.v FROM a JOIN '{labels}' f ON a.k = f.k WHERE a.v + f.v > 18000",
        'table F = file("{labels}") .key(k)\nstream Q = a {w} .where(v + F[k].v > 18000) .emit(n: n, v: F[k].v)'),
    "`UNNEST`": Construct(
        "SELECT a.n, u.x FROM a CROSS JOIN UNNEST(ARRAY[a.k, a.item, a.v]) AS u(x) WHERE u.x < 10",
        "fn parts(n: int, xs: [int]):\n    for x in xs:\n        emit Part(n: n, x: x)\nstream Q = a {w} .process(parts(n, [k, item, v])) .where(x < 10) .emit(n: n, x: x)"),
    "`LAG`": Construct(
        f"SELECT n, was FROM (SELECT n, v, LAG(v) OVER ({BY_KEY}) AS was FROM a) WHERE v > was + 8000",
        "stream Q = a {w} .partition_by(k) .where(v > prev(v) + 8000) .emit(n: n, was: prev(v))"),
    "`OVER` 10 rows": Construct(
        f"""SELECT n, total FROM (SELECT n, SUM(v) OVER w AS total, COUNT(*) OVER w AS seen FROM a WINDOW w AS ({BY_KEY} ROWS 9 PRECEDING))
            WHERE total > 68000 AND seen = 10""",
        "stream Q = a {w} .partition_by(k) .window(10, sliding: 1) .aggregate(n: last(n), total: sum(v)) .where(total > 68000) .emit(n: n, total: total)"),
    "`OVER` a range": Construct(
        f"SELECT n, total FROM (SELECT n, SUM(v) OVER ({BY_KEY} RANGE INTERVAL '2' MINUTE PRECEDING) AS total FROM a) WHERE total > 70000",
        'stream Q = a {w} .correlate("sum", v, within: 2m, per: k, keep: [n]) .where(metric > 70000) .emit(n: n, total: metric)'),
    "running `ROW_NUMBER`": Construct(
        f"SELECT n, place FROM {numbered(BY_KEY)} WHERE place % 50 = 1",
        EVERY_ROW + "stream Q = Rows .partition_by(k) .aggregate(n: max(n), place: count()) .where(place % 50 == 1) .emit(n: n, place: place)"),
    "first row per key": Construct(
        f"SELECT n FROM {numbered('PARTITION BY item ORDER BY ts')} WHERE place = 1",
        "stream Q = a {w} .distinct(item) .emit(n: n)"),
    "last row per key": Construct(
        f"SELECT item, n FROM {numbered('PARTITION BY item ORDER BY ts DESC')} WHERE place = 1",
        f"stream Q = a .partition_by(item) {ALL_TIME} .aggregate(n: last(n)) .emit(item: item, n: n)",
        live_vpl=LAST_OF_ITEM + "stream Q = Latest .emit(item: item, n: n)", keys=("item",)),
    "top 3 per window": Construct(
        f"SELECT n, total FROM {numbered('PARTITION BY window_start, window_end ORDER BY total DESC, k', f'({minute_totals("a")})')} WHERE place <= 3",
        minute_totals_in_vpl("Q", "a") + "    .top(3, by: total desc, k) .emit(n: n, total: total)"),
    "top 3 per key": Construct(
        f"SELECT n FROM {numbered('PARTITION BY k ORDER BY v DESC, n')} WHERE place <= 3",
        f"stream Q = a .partition_by(k) {ALL_TIME} .top(3, by: v desc, n) .emit(n: n)", needs_files=True),
    "`DISTINCT`": Construct(
        "SELECT DISTINCT k, status FROM a",
        "stream Q = a {w} .distinct([k, status]) .emit(k: k, status: status)"),
    "`UNION ALL`": Construct(
        "SELECT n, v FROM a WHERE v > 9800 UNION ALL SELECT n, v FROM b WHERE v < 200",
        "stream High = a {w} .where(v > 9800)\nstream Low = b {w} .where(v < 200)\nstream Q = merge(High, Low) .emit(n: n, v: v)", BOTH),
    "`CUMULATE`": Construct(
        """SELECT k, SUM(v) AS total FROM TABLE(CUMULATE(TABLE a, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '3' MINUTE))
           GROUP BY window_start, window_end, k HAVING SUM(v) > 60000""",
        """stream Totals = a {w} .partition_by(k) .window(3m, align: true)
            .aggregate(one: sum(if n % 18000 < 6000 then v else 0), two: sum(if n % 18000 < 12000 then v else 0), three: sum(v))\n"""
        + "".join(f"stream After_{step} = Totals .where({step} > 60000) .emit(k: k, total: {step})\n" for step in ("one", "two", "three"))),
    "regrouped windows": Construct(
        f"SELECT MAX(n) AS n, MAX(total) AS most FROM ({minute_totals('a')}) GROUP BY window_start, window_end",
        minute_totals_in_vpl("Totals", "a") + "stream Q = Totals .window(1m, align: true) .aggregate(n: max(n), most: max(total)) .emit(n: n, most: most)"),
    "`GROUP BY`": Construct(
        "SELECT k, COUNT(*) AS seen, SUM(v) AS total FROM a GROUP BY k",
        f"stream Q = a .partition_by(k) {ALL_TIME} .aggregate(seen: count(), total: sum(v)) .emit(k: k, seen: seen, total: total)",
        live_vpl=EVERY_ROW + "stream Q = Rows .partition_by(k) .aggregate(seen: count(), total: sum(v)) .emit(k: k, seen: seen, total: total)", keys=("k",)),
    "`GROUP BY` over last rows": Construct(
        f"SELECT status, COUNT(*) AS items FROM {numbered('PARTITION BY item ORDER BY ts DESC')} WHERE place = 1 GROUP BY status",
        f"stream Latest = a .partition_by(item) {ALL_TIME} .aggregate(status: last(status))\n"
        f"stream Q = Latest .partition_by(status) {ALL_TIME} .aggregate(items: count()) .emit(status: status, items: items)",
        live_vpl=LAST_OF_ITEM + "stream Q = Latest .partition_by(status) .aggregate(items: count()) .emit(status: status, items: items)", keys=("status",)),
}
