"""What is compared: the workloads that other engines can say, too. The files queries/QUERY.* hold each in the languages of the engines."""
import dataclasses
import pathlib
import string

QUERIES = pathlib.Path(__file__).resolve().parent / "queries"


@dataclasses.dataclass(frozen=True)
class Workload:
    name: str
    title: str
    query: str       # files of that name
    generator: str   # generated_events.cpp
    field: str       # of the results: its sum has to be the same
    variety: int = 1
    events: int = 1_000_000
    must: float | None = None  # so many times as fast as the fastest of the others we want to be at least
    rules: int = 1   # lines with a $ stand for so many
    reads_file: bool = False  # from the command line, JSON Lines in and out
    state_grows: bool = False  # with each run of a JVM engine, so a median would penalize its warm-up
    note: str = ""


WORKLOADS = [
    Workload("W1", "filter, 89 % pass", "filter", "stock_ticks", "price", variety=3, must=30),
    Workload("W2a", "volume-weighted average price of every 100 trades", "tumbling", "trades", "vwap", must=20),
    Workload("W2a-1000", "the same for each of 1,000 symbols", "tumbling_by_symbol", "trades", "vwap", variety=1000, must=20),
    Workload("W2b", "volume-weighted average price of the last 100 trades, sliding", "sliding", "trades", "vwap", must=15),
    Workload("W2b-1000", "the same for each of 1,000 symbols", "sliding_by_symbol", "trades", "vwap", variety=1000, must=15),
    Workload("W3", "join of a user's latest login and transaction within 5 s", "join", "sessions", "amount", variety=100, events=500_000, must=20),
    Workload("W3-all", "all-pairs join, 100,000 users", "join_all", "sessions", "amount", variety=100_000, events=100_000, must=20),
    Workload("W4", "longest rises of the price of each of 1,000 symbols", "rise", "walks", "high", variety=1000, events=500_000, must=20),
    Workload("W5", "crossing averages, EMA 12 and 26, of 1,000 symbols", "crossing", "waves", "after", variety=1000, events=500_000),
    Workload("W6", "means and deviations of two sensors, joined, 5 zones", "sensors", "readings", "pressure", variety=5),
    Workload("W7", "A, then B with the same id, no other partial match", "pair", "pairs", "id", variety=0, must=40),
    Workload("W7-1000", "the same with 1,000 partial matches", "pair", "pairs", "id", variety=1000, events=100_000, must=40),
    Workload("W8", "all triples A, B, C within 100 events of ten types", "triple", "mixed_types", "last", variety=10, events=200_000, must=30),
    Workload("W9", "trend counts for ten rules, bursts of 20", "trends", "bursts", "n", variety=10, rules=10),
    Workload("W10", "completion forecast at each event", "forecast", "keyed_turns", "p"),
    Workload("W11a", "sum of every four events of each of a million keys", "sum_by_key", "quotes", "total", variety=1_000_000, events=2_000_000, must=15),
    Workload("W11b", "A, B, C of each of a million keys", "steps_by_key", "keyed_turns", "last", variety=1_000_000, events=500_000, must=15, state_grows=True,
             note="Partial matches never expire, so the JVM engines accumulate them from run to run. Their figure is therefore the best run, not the median."),
    Workload("W12", "A, B, C of each of 1,000 keys, one event in ten late", "late_steps", "late_keyed_turns", "last", variety=1000, events=500_000),
    Workload("W13a", "1,000 rules: a symbol and a price", "rules", "quotes", "price", variety=5000, events=200_000, rules=1000, must=12),
    Workload("W13c", "1,000 sequences of three of a hundred types", "sequences", "mixed_types", "last", variety=100, events=100_000, rules=1000),
    Workload("W14", "the W1 filter, JSON file to JSON file", "filter", "", "", reads_file=True, must=None,
             note="Varpulis runs from the command line, including startup. The other engines use Jackson, are warmed up and ignore timestamps."),
]


def program(workload: Workload, language: str) -> str | None:
    """The query in one of the languages; none: nobody has written it."""
    file = QUERIES / f"{workload.query}.{language}"
    if not file.exists():
        return None
    lines = []
    for line in file.read_text().splitlines():
        if "$" not in line:
            lines.append(line)
            continue
        for rule in range(workload.rules):
            lines.append(string.Template(line).substitute(numbers_of(rule)))
    return "\n".join(lines) + "\n"


def numbers_of(rule: int) -> dict[str, int]:
    """What the lines of many rules differ in."""
    return {"rule": rule, "symbol": rule % 5000, "threshold": 500 + rule * 7 % 500,
            "first": rule % 100, "second": (rule + rule // 100 + 1) % 100, "third": (rule + rule // 50 + 31) % 100}
