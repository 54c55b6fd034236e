"""Random chains of streams have the same rows as under `varpulis run`: in one call, and when the engine is saved between batches."""
import warnings

import varpulis
from chain_programs import (
    SECOND_SERIES,
    THIRD_SERIES,
    arrivals,
    make_case,
    pieces,
    program,
    record,
)
from chain_runs import Engine, parse
from program import Program, main


class Chains(Program):
    def check(self, case):
        engine, events = Engine(self), arrivals(case)
        wanted = engine.run(program(case.stages), events)
        compiled = varpulis.compile(engine.folder / "rules.vpl")
        at_once = varpulis.run(compiled, list(map(record, events)), order="arrival").to_list()
        self.assertEqual(list(map(parse, at_once)), wanted)
        fed, got = compiled.engine(), []
        for batch in pieces(events, case.rng()):
            for event in batch:
                got += fed.feed(record(event))
            fed = compiled.engine(state=fed.save())
        self.assertEqual(list(map(parse, got + fed.finish())), wanted)

    def compare(self, first, second, third):
        """That many programs of each series."""
        for seed in [*range(first), *range(SECOND_SERIES, SECOND_SERIES + second), *range(THIRD_SERIES, THIRD_SERIES + third)]:
            case = make_case(seed)
            if all(stage.kind != "enrich" for stage in case.stages):  # its table is not in the working directory
                with self.subTest(seed=seed), warnings.catch_warnings():
                    warnings.simplefilter("ignore", varpulis.VarpulisWarning)
                    self.check(case)

    def test_short_run(self):
        self.compare(40, 20, 20)

    def test_long_run(self):
        self.compare(2000, 1000, 500)


if __name__ == "__main__":
    main()
