"""Reruns the checks of one seed, reduces each failure, and writes its program, input and rows to build/chains/CHECK-SEED.

usage: run.py reduce_chain.py PROGRAM SEED [CHECK...]
"""
import argparse
import dataclasses
import os
import pathlib
import sys

from chain_checks import CHECKS, Survey, outcome
from chain_programs import lines, make_case, program
from chain_runs import Engine, workspace, write
from chain_stage import HAVE_UPDATES
from program import Program

ROOT = pathlib.Path(__file__).resolve().parents[3]


def reduced(check, case, engine, failure):
    """Removes the last stage, and events, for as long as the check fails for the same reason."""
    def still_fails(smaller):
        _, found = outcome(check, smaller, engine)
        return found and found.what == failure.what
    if len(case.stages) > 2 and still_fails(shorter := dataclasses.replace(case, stages=case.stages[:2])):
        case = shorter
    size = len(case.events) // 2
    while size:
        before = len(case.events)
        for at in reversed(range(0, before, size)):
            smaller = dataclasses.replace(case, events=case.events[:at] + case.events[at + size:])
            if smaller.events and still_fails(smaller):
                case = smaller
        size = size // 2 if size > 1 else int(len(case.events) < before)
    return case


def save_reduced(folder, check, case, engine, failure):
    case = reduced(check, case, engine, failure)
    failure = outcome(check, case, engine)[1] or failure
    folder.mkdir(parents=True, exist_ok=True)
    report = "\n".join([failure.what, "wanted:", *map(str, failure.wanted), "got:", *map(str, failure.got), engine.messages])
    write(folder, {**program(case.stages), "events.jsonl": lines(case.events), "failure.txt": report})


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("seed", type=int)
    parser.add_argument("checks", nargs="*", help=f"default: {' '.join(CHECKS)}")
    options = parser.parse_args()
    if unknown := [name for name in options.checks if name not in CHECKS]:
        parser.error(f"unknown check '{unknown[0]}'. Hint: use {', '.join(CHECKS)}")
    Program.program = options.program
    survey = Survey()
    survey.run(options.seed, options.checks or CHECKS)
    print(survey.summary())
    for name, seed, failure in survey.failures:
        case, folder = make_case(seed), ROOT / "build" / "chains" / f"{name}-{seed}"
        with workspace() as place:
            save_reduced(folder, CHECKS[name], case, Engine(place, case.has(HAVE_UPDATES)), failure)
        print(f"reduced: {folder}")
    return 1 if survey.failures else 0


if __name__ == "__main__":
    sys.exit(main())
