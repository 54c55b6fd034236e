"""Random MATCH_RECOGNIZE queries return the rows of a naive matcher. VARPULIS_SQL_SEEDS=FIRST:END sets the seeds of the long run."""
import json
import os
import pathlib
import random

from program import main
from random_row_patterns import make_cases
from row_pattern_runs import Views, second_of

CONFIGURATIONS = sorted((pathlib.Path(__file__).resolve().parents[2] / "configs").glob("*.json"))


def expectation(output):
    fields = ", ".join(f"{name}: {json.dumps(value)}" for name, value in output.items() if name not in ("event_type", "timestamp"))
    return f"@{second_of(output)}s {output['event_type']} {{{fields}}}"


class Differential(Views):
    def check(self, seed):
        # In a long table, the engine has to discard rows between matches.
        table, cases = make_cases(seed, count=6, size=600) if seed % 10 == 9 else make_cases(seed)
        if seed % 3 == 0:
            random.Random(seed).shuffle(table)
        outputs, statistics = self.check_views(table, cases)
        # Epochs of one event, restarts, threads and shards must reproduce the verified rows, in the same order.
        self.path("views.scn", "\n".join(["--- program file=views.sql", "--- input file=t.csv type=t", "--- expect", *map(expectation, outputs),
                                          "--- counters", *statistics["losses"], ""]))
        for configuration in CONFIGURATIONS:
            self.run_program("test", "views.scn", "--config", self.path(configuration.name, configuration.read_text()))

    def compare(self, seeds):
        self.assertTrue(CONFIGURATIONS)
        for seed in seeds:
            with self.subTest(seed=seed):
                self.check(seed)

    def test_short_run(self):
        self.compare(range(12))

    def test_long_run(self):
        self.compare(range(*map(int, os.environ.get("VARPULIS_SQL_SEEDS", "12:300").split(":"))))


if __name__ == "__main__":
    main()
