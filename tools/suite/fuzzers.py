"""The arguments of a libFuzzer program. Every run starts from the seeds in tests/fuzz/."""
from __future__ import annotations

import pathlib

MUTATIONS = 2000
FEWER_MUTATIONS = {"pattern_fuzzer": 50}  # each of its inputs compiles and runs many programs
INPUT_SECONDS_MAX = 60


def seeds_of(root: pathlib.Path, fuzzer: str) -> list[pathlib.Path]:
    directory = pathlib.Path("tests", "fuzz", fuzzer.removesuffix("_fuzzer"))
    seeds = sorted(file.relative_to(root) for file in (root / directory).glob("*"))
    if not seeds:
        raise SystemExit(f"error: {fuzzer} has no seeds. Hint: put valid inputs into {directory}/")
    return seeds


def arguments(root: pathlib.Path, fuzzer: str, seconds: int) -> list[str]:
    """For a run in `root`: random mutations for `seconds`, or the same fixed ones every time if that is 0."""
    seeds = seeds_of(root, fuzzer)
    corpus = root / "build" / "fuzz" / fuzzer.removesuffix("_fuzzer")
    corpus.mkdir(parents=True, exist_ok=True)
    if seconds:  # an earlier finding must fail again until it is fixed, not only by chance
        seeds += sorted(file for kind in ("crash", "leak", "oom", "timeout") for file in corpus.parent.glob(f"{corpus.name}-{kind}-*"))
    common = [f"-seed_inputs={','.join(map(str, seeds))}", f"-artifact_prefix={corpus}-", f"-timeout={INPUT_SECONDS_MAX}"]
    if seconds:
        return [*common, f"-max_total_time={seconds}", str(corpus)]
    # Compared values include addresses, which differ between runs.
    return [*common, "-seed=1", "-use_cmp=0", f"-runs={len(seeds) + FEWER_MUTATIONS.get(fuzzer, MUTATIONS)}"]
