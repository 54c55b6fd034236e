"""bench/results/peers.md: the numbers of latest.json as a page for people."""
import itertools
import pathlib
import statistics
from typing import Any

import timing
from chart import chart, names, short, times

from workloads import QUERIES, WORKLOADS

LANGUAGES = {"vpl": "Varpulis", "epl": "Esper", "siddhi": "Siddhi", "java": "Flink CEP"}


def write_page(report: dict[str, Any], folder: pathlib.Path) -> None:
    (folder / "peers.svg").write_text(chart(report))
    (folder / "peers.md").write_text(page(report))


def page(report: dict[str, Any]) -> str:
    groups = {name: list(rows) for name, rows in itertools.groupby(report["workloads"], key=lambda row: row["name"])}
    return "\n\n".join([
        f"# {names(report)} on the same events",
        "![Bar chart of events per second by engine](peers.svg)",
        f"{report['machine']}; commit {report['commit']}. {HOW_TO_REPEAT}",
        host_load(report["other_load"]),
        summary(groups),
        table(groups, report["unfinished"]),
        HOW,
        "## Queries\n\n" + "\n".join(queries(name) for name in groups),
        notes(groups)]).rstrip() + "\n"


def host_load(shares: dict[str, float]) -> str:
    worst = max(shares, key=lambda name: shares[name])
    return (f"Other processes and the hypervisor used {statistics.median(shares.values()):.0%} of the host's CPU capacity during the median workload, "
            f"and at most {shares[worst]:.0%} ({worst}).")


def summary(groups: dict[str, list[dict[str, Any]]]) -> str:
    """What the table says, in a sentence or two, also where others are ahead."""
    beside = {name: min(rows, key=lambda row: row["ratio"]) for name, rows in groups.items() if rows[0]["peer"]}
    if not beside:
        return "No other engine was available."
    low, high = (pick(beside.values(), key=lambda row: row["ratio"]) for pick in (min, max))
    text = f"Varpulis is {times(low['ratio'])} ({low['name']}, {low['title']}) to {times(high['ratio'])} ({high['name']}, {high['title']}) as fast as the fastest other engine."
    ahead = [f"{row['peer_name']} in {name}" for name, row in beside.items() if row["ratio"] < 1]
    if ahead:
        text += f" Faster than Varpulis: {', '.join(ahead)}."
    if cold := [name for name, row in beside.items() if not row["peer_converged"]]:
        text += f" The fastest other engine had not converged in {', '.join(cold)}, where the speedup may be too high."
    missed = [name for name, row in beside.items() if row["must"] and row["ratio"] < row["must"]]
    targets = sum(1 for row in beside.values() if row["must"])
    text += f" Varpulis meets {targets - len(missed)} of {targets} speedup targets" + (f" and misses {', '.join(missed)}." if missed else ".")
    left_out = [f"{each.name} ({each.title})" for each in WORKLOADS if each.name not in groups]
    return text + (f" Not measured: {', '.join(left_out)}." if left_out else "")


def runs(row: dict[str, Any]) -> str:
    text = f"{len(row['peer_warm_up'])} ({row['peer_warm_up_seconds']:.0f} s) + {len(row['peer_runs'])}"
    return text if row["peer_converged"] else f"{text}, **not converged**"


def with_range(rate: float, rates: list[float]) -> str:
    return f"{short(rate)} ({short(min(rates))} to {short(max(rates))})" if len(rates) > 1 else short(rate)


def table(groups: dict[str, list[dict[str, Any]]], unfinished: dict[str, list[str]]) -> str:
    lines = ["| Workload | Varpulis, events/s | Other engine | Events/s | Speedup | Target | Results | Warm-up + measured runs |", "|---|---|---|---|---|---|---|---|"]
    for name, rows in groups.items():
        for number, row in enumerate(sorted(rows, key=lambda row: -(row["peer"] or 0))):
            first = f"{name}: {row['title']}" if number == 0 else ""
            mine = with_range(row["ours"], row["ours_runs"]) if number == 0 else ""
            must = f"{row['must']:g} ×" if number == 0 and row["must"] and row["peer"] else ""
            if row["peer"]:
                same = "equal" if row["exact"] else f"**{row['peer_outputs']:,} in the other engine**"
                lines.append(f"| {first} | {mine} | {row['peer_name']} | {with_range(row['peer'], row['peer_runs'])} | {times(row['ratio'])} | {must} | "
                             f"{row['outputs']:,}, {same} | {runs(row)} |")
            else:
                lines.append(f"| {first} | {mine} | {'' if name in unfinished else 'no equivalent query'} | | | | {row['outputs']:,} | |")
        lines += [f"| | | {engine} | did not finish | | | | |" for engine in unfinished.get(name, [])]
    return "\n".join(lines)


HOW_TO_REPEAT = """The figures apply to that commit. `./dev bench --peers` downloads the other engines from Maven
Central, repeats the measurement on your host and regenerates this page."""

HOW = f"""## Method

Events are generated in advance and held in memory in each engine's preferred form: columns for Varpulis, and object arrays for the others. A hash confirms
that all engines receive the same events. Their runs are interleaved, so background load affects all of them.

Time is the CPU time of the thread that feeds the engine, which excludes the JVM's compiler and garbage collector threads. The JVM engines have a heap of
3 to 8 GB, and run without internal timers or locks. They retain their state between runs, while Varpulis starts each run with empty state.
Figures are the medians of the measured runs, with their range in parentheses.

After an untimed first run, each engine warms up until it has not become {timing.GAIN_MIN:.0%} faster for {timing.STEADY_RUNS} runs and {timing.STEADY_SECONDS:g} seconds.
It is marked "not converged" if it was still improving after {timing.WARM_UP_SECONDS_MAX:g} seconds, or if its median beats its best warm-up run by that margin.
If the second run takes more than {timing.RUN_SECONDS_MAX:g} seconds, it is the only measured run, and has the same mark. [latest.json](latest.json) lists all runs.

Results are "equal" if their count and the sum of one field agree in the first run. An engine is omitted from a workload if the benchmark has no equivalent
query for it. It "did not finish" if it failed, or if a run took more than two minutes."""


def queries(name: str) -> str:
    workload = next(each for each in WORKLOADS if each.name == name)
    files = [f"[{engine}](../peers/queries/{workload.query}.{language})" for language, engine in LANGUAGES.items()
             if (QUERIES / f"{workload.query}.{language}").exists()]
    return f"* {name}: {', '.join(files)}"


def notes(groups: dict[str, list[dict[str, Any]]]) -> str:
    found = [f"* {each.name}: {each.note}" for each in WORKLOADS if each.name in groups and each.note]
    return "## Differences between the measurements\n\n" + "\n".join(found) if found else ""
