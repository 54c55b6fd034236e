"""Applies checks to programs. A check returns False if it does not apply, and raises Failure."""
import collections

import chain_executions
import chain_oracles
import chain_variants
from chain_comparisons import Failure, tally
from chain_programs import make_case
from chain_runs import Engine, workspace
from chain_stage import HAVE_UPDATES

CHECKS = {name.removeprefix("check_"): check for module in (chain_oracles, chain_variants, chain_executions)
          for name, check in vars(module).items() if name.startswith("check_")}


def outcome(check, case, engine):
    """Whether the check applies, and its failure or None."""
    tally.clear()
    try:
        return check(case, engine) is not False, None
    except Failure as failure:
        return True, failure
    except TimeoutError as error:
        return True, Failure(f"timeout while waiting for {error}", [], [])


class Survey:
    """The failures, as (check, seed, Failure), and for each check the programs that it tried and the streams that it compared."""

    def __init__(self):
        self.failures, self.counts = [], collections.defaultdict(collections.Counter)

    def run(self, seed, names):
        case = make_case(seed)
        with workspace() as place:
            for name in names:
                applies, failure = outcome(CHECKS[name], case, Engine(place, case.has(HAVE_UPDATES)))
                self.counts[name].update(tally, tried=int(applies), failed=int(bool(failure)))
                if failure:
                    self.failures.append((name, seed, failure))
                    print(f"FAIL {name} seed {seed}: {failure.what}; watermarks: {case.mode}", flush=True)

    def summary(self):
        return "\n".join(f"{name}: {count['tried']} tried, {count['failed']} failed"
                         + f"; streams: {count['compared']} compared, {count['restricted']} restricted" * bool(count["compared"])
                         for name, count in self.counts.items())
