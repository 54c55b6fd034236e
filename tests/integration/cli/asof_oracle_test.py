"""`asof_join` returns the rows of DuckDB's ASOF LEFT JOIN, however the run is batched, sharded or restarted."""
import json
import pathlib
import random
import sys

from program import Program, main

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/duckdb"))  # where ./dev test installs it

START = 1_772_442_000
# SQL leaves ties open, so the query first selects the last quote of each key and time.
QUERY = """
    WITH e AS (SELECT * REPLACE ({key} AS k) FROM read_json('{path}')),
         q AS (SELECT k, timestamp, max(id) AS id FROM e WHERE event_type = 'Quote' GROUP BY ALL)
    SELECT t.id, CASE WHEN t.timestamp - q.timestamp <= {before} THEN q.id END
    FROM (FROM e WHERE event_type = 'Trade') t ASOF LEFT JOIN q ON t.k = q.k AND t.timestamp >= q.timestamp
    ORDER BY t.timestamp, t.id"""


def make_events(seed, disorder):
    chance = random.Random(seed)
    times = sorted((chance.randrange(80) for _ in range(400)), key=lambda time: time + chance.randint(0, disorder))
    keys = [None, "a", "a", "a", "b", "c", "d", "e"]
    return [json.dumps({"event_type": chance.choice(["Trade", "Quote"]), "timestamp": START + time, "k": chance.choice(keys), "id": number}) + "\n"
            for number, time in enumerate(times)]


class AsofJoin(Program):
    def write_rules(self, before, disorder=0, quotes="Quote"):
        watermark = f".watermark(out_of_order: {disorder}s)" if disorder else ""
        self.path("rules.vpl", f"stream S = asof_join(Trade, {quotes}) .on(Trade.k == Quote.k, before: {before}s) {watermark} .emit(t: Trade.id, q: Quote.id)\n")

    def pairs(self, *arguments):
        done = self.run_program("run", "--dead-letter", "none", "rules.vpl", *arguments)
        return [(row["t"], row["q"]) for row in map(json.loads, done.stdout.splitlines())]

    def check_runs(self, seed, events, wanted):
        for options in (["--batch-size", "1"], ["--batch-size", "7"], [], ["--workers", "2"], ["--workers", "2", "--batch-size", "7"]):
            self.assertEqual(self.pairs("all.jsonl", *options), wanted, options)
        first, second = ("1", "2") if seed % 4 < 2 else ("2", "1")
        state = ["--checkpoint-dir", f"state{seed}"]
        head = self.pairs(self.path("growing.jsonl", "".join(events[:200])), *state, "--workers", first)
        tail = self.pairs(self.path("growing.jsonl", "".join(events)), *state, "--workers", second)
        # The second run repeats the trades that were waiting at the end of the first input.
        self.assertLess(len(tail), len(wanted))
        self.assertEqual(head[:len(wanted) - len(tail)] + tail, wanted, "with a restart")

    def test_results_equal_those_of_duckdb(self):
        import duckdb

        database = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
        for seed in range(12):
            with self.subTest(seed=seed):
                before, disorder, nulls_match = [0, 3, 3600][seed % 3], 5 * (seed % 2), seed < 6
                events = make_events(seed, disorder)
                path = self.path("all.jsonl", "".join(events))
                wanted = database.execute(QUERY.format(key="coalesce(k, '')" if nulls_match else "k", path=path, before=before)).fetchall()
                self.write_rules(before, disorder, "Quote" if nulls_match else "Quote.where(k is not null)")
                self.check_runs(seed, events, wanted)

    def test_undeclared_disorder_yields_each_trade_once_in_every_run(self):
        self.write_rules(3)
        for seed in range(4):
            events = make_events(seed, 8)
            wanted = self.pairs(self.path("all.jsonl", "".join(events)))
            self.assertEqual(sorted(trade for trade, _ in wanted), [i for i, event in enumerate(events) if "Trade" in event])
            self.check_runs(seed, events, wanted)

    def test_the_order_of_files_does_not_matter(self):
        self.write_rules(3600)
        self.path("Trade.csv", "timestamp,k,id\n2026-03-02T09:05:00Z,A,1\n")
        self.path("Quote.csv", "timestamp,k,id\n2026-03-02T09:00:00Z,A,1\n2026-03-02T09:05:00Z,A,2\n")
        self.assertEqual(self.pairs("Trade.csv", "Quote.csv"), [(1, 2)])
        self.assertEqual(self.pairs("Quote.csv", "Trade.csv"), [(1, 2)])


if __name__ == "__main__":
    main()
