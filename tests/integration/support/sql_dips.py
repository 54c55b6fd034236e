"""A query for the tests of the tools, and events in which it has one match."""
from typing import Any

# The comment and the string would confuse a tool that reads them as VPL.
DIPS = """-- A "dip, /* and its bottom
CREATE VIEW Dips AS SELECT * FROM Tick MATCH_RECOGNIZE (
  PARTITION BY symbol ORDER BY ts
  MEASURES LAST(DOWN.price) AS bottom, COUNT(*) AS match_count, '.to(x, password: "é")

# ' AS note
  PATTERN (HIGH DOWN+ UP) WITHIN INTERVAL '1' HOUR
  DEFINE DOWN AS price < PREV(price), UP AS price > PREV(price)
)
"""
DIP = {"symbol": "x", "bottom": 17, "match_count": 4, "note": '.to(x, password: "é")\n\n# '}
IMPORTER = 'import "dips.sql"\nconst limit = 18\nstream Deep = Dips .where(bottom < limit) .emit(bottom: bottom)\n'
TICKS: list[dict[str, Any]] = [{"ts": f"2026-03-02T09:0{minute}:00Z", "symbol": "x", "price": price} for minute, price in enumerate((731, 529, 17, 643))]
CSV = "ts,symbol,price\n" + "".join("{ts},{symbol},{price}\n".format(**tick) for tick in TICKS)
