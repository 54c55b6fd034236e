"""The input, and each workload in the language of each engine. All output columns are integers."""
from typing import NamedTuple


def rows_query(numbers: str, rows: int, keys: int) -> str:
    """100 clicks a second with random keys, then one click per key a day later, which closes its session for Flink.

    DuckDB and Trino both run it. `numbers` is a relation with the rows + keys values of n from 0."""
    prime = 2_147_483_647
    return f"""WITH a AS (SELECT n, (n * 48271 + 11) % {prime} AS h FROM {numbers}),
      b AS (SELECT n, (h * h + 7) % {prime} AS h FROM a), c AS (SELECT n, (h * h + 13) % {prime} AS h FROM b)
      SELECT TIMESTAMP '2026-05-04 00:00:00.000' + INTERVAL '0.01' SECOND * (n + IF(n < {rows}, 0, 8640000)) AS ts, n,
        IF(n < {rows}, h % {keys}, n - {rows}) AS k, h % 9973 AS price,
        CASE h % 11 WHEN 0 THEN 'ad' WHEN 1 THEN 'cart' WHEN 2 THEN 'pay' ELSE 'item' END AS page FROM c"""


def recognize(clauses: str) -> str:
    return f"SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts {clauses}) AS m"


class Workload(NamedTuple):
    columns: str
    sql: str
    vpl: str
    flink: str | None = None  # Flink has no physical PREV and no greedy last step


V_SHAPE = "MEASURES A.n AS first_n, LAST(D.price) AS bottom, E.n AS last_n PATTERN (A D+ U+ E)"
SESSION = "MEASURES A.n AS first_n, LAST(B.n) AS last_n, COUNT(B.n) + 1 AS clicks"
FILTER = "filter only"
WORKLOADS = {
    "V shape": Workload(
        "k first_n bottom last_n",
        recognize(f"{V_SHAPE} DEFINE D AS price < PREV(price), U AS price >= PREV(price), E AS price < PREV(price)"),
        """t as a -> all t where price < d.price as d -> all t where price >= u.price as u -> t where price < u.price as e
           .partition_by(k) .strict() .skip(past_last) .emit(k: k, first_n: a.n, bottom: d.price, last_n: e.n)""",
        recognize(f"""{V_SHAPE.replace("PATTERN", "AFTER MATCH SKIP PAST LAST ROW PATTERN")}
           DEFINE D AS D.price < COALESCE(LAST(D.price, 1), A.price), U AS U.price >= COALESCE(LAST(U.price, 1), D.price), E AS E.price < U.price""")),
    "sessions": Workload(
        "k first_n last_n clicks",
        recognize(f"{SESSION} PATTERN (A B+) DEFINE B AS ts <= PREV(ts) + INTERVAL '20' SECOND"),
        """t as a -> all t where timestamp <= b.timestamp + 20s as b
           .partition_by(k) .strict() .emit(k: k, first_n: a.n, last_n: b.n, clicks: count(b) + 1)""",
        recognize(f"""{SESSION} AFTER MATCH SKIP TO LAST C PATTERN (A B+ C)
           DEFINE B AS B.ts <= COALESCE(LAST(B.ts, 1), A.ts) + INTERVAL '20' SECOND, C AS C.ts > B.ts + INTERVAL '20' SECOND""")),
    "funnel": Workload(
        "k ad_n cart_n pay_n",
        recognize("""MEASURES A.n AS ad_n, C.n AS cart_n, P.n AS pay_n AFTER MATCH SKIP PAST LAST ROW PATTERN (A X* C Y* P)
           DEFINE A AS A.page = 'ad', X AS X.page <> 'cart', C AS C.page = 'cart', Y AS Y.page <> 'pay', P AS P.page = 'pay'"""),
        """t where page == "ad" as a -> t where page == "cart" as c -> t where page == "pay" as p
           .partition_by(k) .stnm() .emit(k: k, ad_n: a.n, cart_n: c.n, pay_n: p.n)"""),
    FILTER: Workload("k n", "SELECT k, n FROM t WHERE price < 10", "t .where(price < 10) .emit(k: k, n: n)"),
}
NESTED_LOOPS = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES C.n AS last_n PATTERN ((B+)+ C) DEFINE B AS price >= 0, C AS price < 0)"
