"""The gain from a second thread, and the share of CPU time that more threads cannot shorten."""
import os
import re
import shutil
import subprocess

from realistic.harness import OURS, Figure, Race, Timing, command_line

SPEEDUP_GOAL, SERIAL_GOAL = 1.8, 0.1
SAMPLES, SAMPLES_MIN, HERTZ_MAX = 2000, 100, 4999
# The compiler may inline run() into wait().
POOL_FRAME = re.compile(r"varpulis::os::ThreadPool::(run|for_each|Task::wait)\b")


def two_threads(name: str, race: Race, defaults: dict[str, Timing] | None = None) -> Figure:
    cores = len(os.sched_getaffinity(0))
    if cores == 1:
        return Figure(name, "not measured: only one core is available", None, SPEEDUP_GOAL, section="threads")
    one, two = race.one_thread[OURS], (defaults if defaults and cores == 2 else race.run(2, OURS))[OURS]
    measured = f"{one.elapsed * 1000:,.0f} ms on one thread, {two.elapsed * 1000:,.0f} ms on two, with {two.cpu / one.cpu:.2f} times the CPU time"
    return Figure(name, measured, one.elapsed / two.elapsed, SPEEDUP_GOAL, section="threads")


def count_samples(script: str) -> tuple[int, int]:
    """Serial samples and all samples in the output of `perf script`. A stack of the main thread that is cut short of the pool is serial."""
    samples = re.findall(r"^ *(\d+)/(\d+) .*\n((?:\t.*\n)*)", script, re.MULTILINE)
    return sum(process == thread and not POOL_FRAME.search(stack) for process, thread, stack in samples), len(samples)


def projected_speedup(share: float, cores: int) -> float:
    return 1 / (share + (1 - share) / cores)


def serial_share(name: str, race: Race) -> Figure:
    """The main thread runs tasks of the pool while it waits, so its CPU time would overstate the share."""
    def figure(measured: str, share: float | None = None) -> Figure:
        return Figure(name, measured, share, SERIAL_GOAL, is_cost=True, section="serial")

    if not shutil.which("perf"):
        return figure("not measured: perf is not installed")
    profile = race.settings.scratch / "profile"
    hertz = min(HERTZ_MAX, 1 + round(SAMPLES / race.one_thread[OURS].cpu))
    record = ["perf", "record", "--no-buildid", "--no-buildid-cache", "--no-bpf-event", "--event=cpu-clock", f"--freq={hertz}",
              "--call-graph=dwarf,16384", "--mmap-pages=4M", f"--output={profile}", "--"]
    try:
        with (race.settings.scratch / OURS).open("wb") as output:
            subprocess.run([*record, *command_line(race.settings.programs[OURS], race.arguments, 2)],
                           stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.PIPE, text=True, check=True)
        script = subprocess.run(["perf", "script", f"--input={profile}", "--no-inline", "--show-lost-events", "--fields=pid,tid,event,ip,sym"],
                                capture_output=True, text=True, check=True).stdout
    except subprocess.CalledProcessError as error:
        return figure(f"not measured: perf {error.cmd[1]} failed: {' '.join(error.stderr.split())[:200]}")
    serial, total = count_samples(script)
    if "cpu-clock:u" in script:
        return figure("not measured: perf is not permitted to sample the kernel")
    if "PERF_RECORD_LOST" in script:
        return figure("not measured: perf lost samples")
    if total < SAMPLES_MIN:
        return figure(f"not measured: only {total} samples")
    if "varpulis::os::ThreadPool" not in script:
        return figure("not measured: no sample shows the thread pool")
    share = serial / total
    projections = ", ".join(f"{projected_speedup(share, cores):.1f} on {cores} cores" for cores in (8, 32))
    return figure(f"{serial:,} of {total:,} samples; projected speedup (not measured): {projections}", share)
