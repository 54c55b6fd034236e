"""Instructions of ARM for each item of vector_work.cpp, with vector code and without.   usage: count_instructions.py BUILD SYSROOT

The exit status is 1 where the two have different results, or the vector code takes more.
"""
import pathlib
import subprocess
import sys
from collections.abc import Iterable

ITEMS = 1024  # of one round


def instructions_in(log: Iterable[bytes]) -> int:
    """qemu lists the instructions of a block before it first executes it, and writes a line `Trace` each time that it does."""
    sizes: dict[bytes, int] = {}
    total = listed = 0
    for line in log:
        if line.startswith(b"Trace"):
            if listed:
                sizes[line], listed = listed, 0
            total += sizes[line]
        elif line.startswith(b"0x"):
            listed += 1
    return total


def count(program: pathlib.Path, sysroot: str, name: str, rounds: int) -> tuple[int, bytes]:
    """The instructions of a run, and what it printed."""
    command = ["qemu-aarch64", "-L", sysroot, "-cpu", "cortex-a72", "-d", "in_asm,exec,nochain", str(program), name, str(rounds)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        assert process.stdout is not None and process.stderr is not None
        counted, printed = instructions_in(process.stderr), process.stdout.read()
    if process.returncode != 0:
        sys.exit(f"error: {' '.join(command)} failed")
    return counted, printed


def per_item(program: pathlib.Path, sysroot: str, name: str) -> tuple[float, bytes]:
    """Of the second round: what a run does once is in both."""
    (one, _), (two, printed) = (count(program, sysroot, name, rounds) for rounds in (1, 2))
    return (two - one) / ITEMS, printed


def main(build: pathlib.Path, sysroot: str) -> int:
    folder, failed = build / "tests" / "arm", False
    print(f"{'work':<16} {'plain':>8} {'vectors':>8} {'ratio':>6}")
    for name in subprocess.check_output(["qemu-aarch64", "-L", sysroot, folder / "vector_work"], text=True).split():
        (plain, wanted), (vectors, found) = (per_item(folder / program, sysroot, name) for program in ("plain_work", "vector_work"))
        remark = "  the results differ" if found != wanted else "  slower" if vectors > plain else ""
        print(f"{name:<16} {plain:>8.1f} {vectors:>8.1f} {plain / vectors:>6.2f}{remark}", flush=True)
        failed = failed or bool(remark)
    return int(failed)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2]))
