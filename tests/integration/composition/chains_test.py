"""Random chains of streams follow the rules for streams that read other streams. VARPULIS_CHAIN_SEEDS=FIRST:END sets the seeds of the long run."""
import os
import pathlib
import re
import subprocess

from chain_checks import CHECKS, Survey
from chain_programs import (
    FOURTH_SERIES,
    KINDS,
    SECOND_SERIES,
    THIRD_SERIES,
    make_case,
    program,
)
from program import SLOWDOWN, Program, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
LIVE = {"server": 10, "follow": 20}  # the long run applies these slow checks to every n-th program
ON_FILES = [name for name in CHECKS if name not in LIVE]
# Each kind of stage feeds another stream, and each kind with an input reads a stream that holds rows.
SHORT_RUN = [4, 11, 13, 14, 15, 23, 36, 38, 91, 118, 120, 151, 173, 208, 263, 349, 353, 370, 421, 530, 579, 628, 721, 796, 933, 970, 1123,
             *(SECOND_SERIES + n for n in (6, 15, 22, 29, 38, 69, 131, 183, 210, 289, 351, 414, 418, 422, 433, 443, 548, 676, 696, 1126, 1185, 1223)),
             *(THIRD_SERIES + n for n in (0, 18, 43, 80, 110, 137, 196, 218)),
             *(FOURTH_SERIES + n for n in (1, 9, 25, 26, 52, 54, 75, 91, 94, 97, 101, 140, 146, 201, 272, 303, 306, 332, 442, 560, 784, 799, 886, 924,
                                           1066, 1076, 1294, 1355, 1938, 1954, 2438))]
SHORT_LIVE_RUN = {"server": [11, SECOND_SERIES + 29, THIRD_SERIES, FOURTH_SERIES + 25, FOURTH_SERIES + 924],
                  "follow": [13, SECOND_SERIES + 38, THIRD_SERIES + 18, FOURTH_SERIES + 146]}
LONG_RUN = {0: 2000, SECOND_SERIES: 1000, THIRD_SERIES: 500, FOURTH_SERIES: 800}
WITHOUT_STAGE = {"score": "it has no state, and its example compiles only with ONNX Runtime and a model"}


class Chains(Program):
    def assert_passes(self, survey):
        print(survey.summary())
        if survey.failures:
            name, seed, _ = survey.failures[0]
            self.fail(f"{len(survey.failures)} checks failed, for the seeds {sorted({seed for _, seed, _ in survey.failures})}. To reduce the first, run: "
                      f"python3 tests/integration/run.py tests/integration/composition/reduce_chain.py {self.program} {seed} {name}")

    def assert_all_applied(self, survey, names):
        self.assertEqual([name for name in names if not survey.counts[name]["tried"]], [])
        self.assertEqual([name for name, count in survey.counts.items() if count["restricted"] > count["compared"]], [])

    def test_short_run(self):
        survey = Survey()
        for seed in SHORT_RUN:
            survey.run(seed, ON_FILES)
        self.assert_passes(survey)
        self.assert_all_applied(survey, ON_FILES)

    def test_short_live_run(self):
        survey = Survey()
        for name, seeds in SHORT_LIVE_RUN.items():
            for seed in seeds:
                survey.run(seed, [name])
        self.assert_passes(survey)
        self.assert_all_applied(survey, LIVE)

    def test_long_run(self):
        chosen = os.environ.get("VARPULIS_CHAIN_SEEDS")
        seeds = range(*map(int, chosen.split(":"))) if chosen else [first + n for first, count in LONG_RUN.items() for n in range(count)]
        self.assertTrue(seeds)
        survey = Survey()
        for seed in seeds:
            survey.run(seed, [name for name in CHECKS if seed % LIVE.get(name, 1) == 0])
            if len(survey.failures) >= 100:  # a broken program would otherwise take the whole run to fail
                print(f"stopped after seed {seed} with {len(survey.failures)} failures; the later seeds have not run")
                break
        self.assert_passes(survey)
        if not chosen:
            self.assert_all_applied(survey, CHECKS)


class Coverage(Program):
    def run_in_repository(self, *arguments, check=True):
        """The examples of the catalog read files from there."""
        return subprocess.run([self.program, *arguments], cwd=ROOT, capture_output=True, encoding="utf-8", timeout=60 * SLOWDOWN, check=check)

    def stateful_operators(self):
        """The operators of the catalog whose example has state in its plan. That includes the settings of windows and patterns."""
        manual = self.run_in_repository("manual", "--format", "operators").stdout
        examples = dict(re.findall(r"(?ms)^### (\S+)$.*?^```vpl\n(.*?)^```", manual))
        listed = re.findall(r"(?m)^\.(\w+)\(", self.run_program("list", "operators").stdout)
        self.assertLessEqual({*listed, *WITHOUT_STAGE}, set(examples))
        for name, example in examples.items():
            done = self.run_in_repository("explain", self.path("example.vpl", example), check=False)
            if done.returncode != 0 or "[state: " in done.stdout:  # without a plan, state cannot be ruled out
                yield name

    def test_every_stateful_operator_has_a_stage(self):
        stateful = set(self.stateful_operators())
        self.assertLessEqual({"window", "->", "prev(x)", "limit"}, stateful)
        self.assertNotIn("where", stateful)
        text = "".join(program(make_case(seed).stages)["rules.vpl"] for seed in SHORT_RUN)
        spellings = {"->": " -> ", "prev(x)": " prev("}
        missing = [name for name in sorted(stateful - set(WITHOUT_STAGE)) if spellings.get(name, f".{name}(") not in text]
        self.assertEqual(missing, [], "add a stage to chain_sql_stages.py, and a seed that has it to SHORT_RUN")

    def test_the_short_run_has_every_kind_of_stage(self):
        self.assertEqual({stage.base for seed in SHORT_RUN for stage in make_case(seed).stages}, set(KINDS))


if __name__ == "__main__":
    main()
