#!/usr/bin/env python3
"""Startup time and throughput of SigmaHQ's Windows rules on one core, beside rsigma.

usage: ./dev bench sigma CHECKOUT [--events 100000] [--rounds 5]
       ./dev bench sigma --evtx-only [--evtx-file LOG]

CHECKOUT is a checkout of SigmaHQ/sigma. Both engines read the same generated process creation events as JSON Lines, and write JSON alerts.
Times are CPU times, with the median and range of alternating runs. Startup is a run with one event, and is subtracted for the rate.
rsigma gets the log source as an option, and runs without and with each of its optional prefilters. Varpulis derives the log source from each event.

The second part reads such events from .evtx files, beside records_json() of the Python package evtx, which is written in Rust.
Both use one thread and discard their compact JSON. The times of Varpulis include its startup, the checksums and the order check, and sorting where needed.
The package does none of these, and the startup of Python is not counted."""
import argparse
import json
import math
import os
import pathlib
import random
import resource
import statistics
import subprocess
import sys
import tempfile
import uuid
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import spread

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/integration/support"))
import windows_logs  # type: ignore[import-not-found]

SYSTEM = "C:\\Windows\\System32\\"
# Images and arguments. Random numbers keep the engines from reusing results.
ORDINARY = [
    (SYSTEM + "svchost.exe", "-k UnistackSvcGroup -s CDPUserSvc_{}"),
    (SYSTEM + "cmd.exe", r"/c D:\build\job{}\compile.cmd --release"),
    (SYSTEM + "notepad.exe", r"C:\Users\ann\Documents\minutes-{}.txt"),
    (SYSTEM + "msiexec.exe", "-Embedding {}"),
    (SYSTEM + r"WindowsPowerShell\v1.0\powershell.exe", r"-File D:\scripts\inventory.ps1 -Site {}"),
    (r"C:\Program Files\Git\cmd\git.exe", "log --oneline origin/topic-{}"),
    (r"C:\Program Files\Microsoft Office\root\Office16\EXCEL.EXE", r"D:\finance\forecast-{}.xlsx"),
    (r"C:\Program Files\Google\Chrome\Application\chrome.exe",
     "--type=renderer --lang=en-US --device-scale-factor=1 --num-raster-threads=4 --launch-time-ticks={} --mojo-platform-channel-handle=5120 /prefetch:1"),
]
SUSPICIOUS = [
    (SYSTEM + "whoami.exe", "/priv"),
    (SYSTEM + "vssadmin.exe", "delete shadows /all /quiet"),
    (SYSTEM + "net.exe", "user guest{} /add"),
    (SYSTEM + "certutil.exe", "-urlcache -f http://example.com/{}.txt"),
]
READ_WITH_PACKAGE = """
import sys, time
sys.path.insert(0, sys.argv[1])
from evtx import PyEvtxParser
begin = time.process_time()
count = sum(1 for _ in PyEvtxParser(sys.argv[2], number_of_threads=1, indent=False).records_json())
print(count, time.process_time() - begin)
"""
# Emitting whole events makes the reader decode every field, even if no event passes the filter.
READINGS = {"Varpulis, all fields": "stream S = WindowsEvent .where(EventID < 0) .emit()", "Varpulis, to JSON": "stream S = WindowsEvent .emit()"}


def process_event(chance: random.Random, number: int) -> dict[str, str | int]:
    image, arguments = chance.choice(SUSPICIOUS if number % 100 == 0 else ORDINARY)
    name = pathlib.PureWindowsPath(image).name
    parent = SYSTEM + "services.exe" if name == "svchost.exe" else r"C:\Windows\explorer.exe"
    time = datetime(2026, 3, 2, tzinfo=UTC) + timedelta(milliseconds=number)
    guids = {key: f"{{{uuid.UUID(int=chance.getrandbits(128))}}}" for key in ("ProcessGuid", "LogonGuid", "ParentProcessGuid")}
    return {"TimeCreated": time.isoformat(), "EventID": 1, "EventRecordID": number, "Channel": "Microsoft-Windows-Sysmon/Operational",
            "Provider_Name": "Microsoft-Windows-Sysmon", "Computer": f"pc{chance.randrange(500)}", **guids, "ProcessId": chance.randrange(65536),
            "Image": image, "FileVersion": "10.0.19041.1", "Description": f"The {name} application", "Product": "Windows", "Company": "Microsoft Corporation",
            "OriginalFileName": name, "CommandLine": f'"{image}" {arguments.format(chance.getrandbits(32))}', "CurrentDirectory": SYSTEM,
            "User": f"CORP\\user{chance.randrange(2000)}", "LogonId": hex(chance.getrandbits(24)), "IntegrityLevel": "Medium",
            "Hashes": f"MD5={chance.getrandbits(128):032X},SHA256={chance.getrandbits(256):064X},IMPHASH={chance.getrandbits(128):032X}",
            "ParentProcessId": chance.randrange(65536), "ParentImage": parent, "ParentCommandLine": parent}


def write_events(path: pathlib.Path, count: int, seed: int = 1) -> pathlib.Path:
    chance = random.Random(seed)
    with path.open("w") as file:
        file.writelines(json.dumps(process_event(chance, number)) + "\n" for number in range(count))
    return path


def write_event_log(path: pathlib.Path, count: int, is_ordered: bool = True) -> pathlib.Path:
    """Writes at least `count` events. Generating chunks is slow, so they repeat; an ordered log therefore has only one time."""
    chance, per_chunk = random.Random(1), 40
    system = ("TimeCreated", "EventID", "EventRecordID", "Channel", "Provider_Name", "Computer")
    events = [windows_logs.Event(0 if is_ordered else number, {name: value for name, value in process_event(chance, number).items() if name not in system})
              for number in range(50 * per_chunk)]
    chunks = [windows_logs.chunk(events[begin:begin + per_chunk], begin + 1) for begin in range(0, len(events), per_chunk)]
    needed = math.ceil(count / per_chunk)
    with path.open("wb") as file:
        file.write(windows_logs.file_header(needed, needed * per_chunk))
        file.writelines(chunks[number % len(chunks)] for number in range(needed))
    return path


def child_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


@dataclass
class Engine:
    name: str
    command: list[str]
    path_prefix: str
    id_member: str
    alerts: Counter[str] = field(default_factory=Counter)  # of the last run, by rule
    startups: list[float] = field(default_factory=list)
    totals: list[float] = field(default_factory=list)

    def rates(self, events: int, totals: list[float]) -> list[float]:
        startup = statistics.median(self.startups)
        if min(totals) <= startup:
            sys.exit(f"{events} events are too few to measure {self.name}. Hint: increase --events")
        return [events / (total - startup) for total in totals]

    def run(self, events: pathlib.Path) -> float:
        before = child_seconds()
        done = subprocess.run([*self.command, f"{self.path_prefix}{events}"], capture_output=True, encoding="utf-8", check=False)
        if done.returncode != 0:
            sys.exit(f"{self.name} failed: {done.stderr}")
        self.alerts = Counter(json.loads(line)[self.id_member] for line in done.stdout.splitlines())
        return child_seconds() - before


def report(engines: list[Engine], events: int) -> None:
    print("| Engine | Startup (s) | Events/s | Alerts |\n|---|---|---|---|")
    for engine in engines:
        rates = spread.with_range(engine.rates(events, engine.totals), ",.0f")
        print(f"| {engine.name} | {spread.with_range(engine.startups)} | {rates} | {engine.alerts.total():,} |")
    ours, *peers = engines
    for peer in peers:
        for rule in sorted((ours.alerts - peer.alerts) | (peer.alerts - ours.alerts)):
            print(f"Rule {rule}: {ours.alerts[rule]} alerts, but {peer.alerts[rule]} from {peer.name}")


def compare_readers(options: argparse.Namespace, log: pathlib.Path) -> None:
    seconds: dict[str, list[float]] = {name: [] for name in ["evtx package", *READINGS]}
    for _ in range(options.rounds):
        answer = subprocess.check_output([sys.executable, "-c", READ_WITH_PACKAGE, options.evtx_package, log]).split()
        count = int(answer[0])
        seconds["evtx package"].append(float(answer[1]))
        for name, program in READINGS.items():
            before = child_seconds()
            done = subprocess.run([options.program, "run", "--workers", "1", "--order", "time", "-e", program, log],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, encoding="utf-8", check=False)
            seconds[name].append(child_seconds() - before)
            if done.returncode != 0 or f"\n{count} events" not in "\n" + done.stderr.replace(",", ""):
                sys.exit(f"Varpulis did not read the {count} events that the package found: {done.stderr}")
    for name, runs in seconds.items():
        print(f"| {log.name} | {name} | {count / statistics.median(runs):,.0f} | {spread.with_range(spread.ratios(runs, seconds['evtx package']))} |")


def compare_engines(options: argparse.Namespace, folder: pathlib.Path) -> None:
    rules = str(options.checkout / "rules/windows")
    engines = [Engine("Varpulis", [options.program, "detect", "-r", rules, "-f", "json", "--workers", "1"], "", "id")]
    if options.rsigma:
        command = [options.rsigma, "engine", "eval", "--rules", rules, "--output-format", "ndjson", "--logsource-routing",
                   "--event-logsource", "product=windows,category=process_creation,service=sysmon"]
        engines += [Engine(" ".join(["rsigma", *flags]), [*command, *flags], "--event=@", "rule_id") for flags in ((), ("--cross-rule-ac",), ("--bloom-prefilter",))]
    one, many = write_events(folder / "one.jsonl", 1), write_events(folder / "many.jsonl", options.events)
    for engine in engines * options.rounds:
        engine.startups.append(engine.run(one))
        engine.totals.append(engine.run(many))
    report(engines, options.events)
    log = write_event_log(folder / "ordered.evtx", options.events)
    rates = engines[0].rates(options.events, [engines[0].run(log) for _ in range(options.rounds)])
    print(f"\nVarpulis on .evtx: {spread.with_range(rates, ',.0f')} events/s, {engines[0].alerts.total():,} alerts\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parts = parser.add_mutually_exclusive_group(required=True)
    parts.add_argument("checkout", type=pathlib.Path, nargs="?")
    parts.add_argument("--evtx-only", action="store_true", help="run only the second part")
    parser.add_argument("--program", required=True)
    parser.add_argument("--rsigma", help="its executable; without it, only Varpulis is measured")
    parser.add_argument("--evtx-package", help="the directory that contains it; without it, the second part is omitted")
    parser.add_argument("--evtx-file", type=pathlib.Path, action="append", help="a log for the second part, instead of the generated ones")
    parser.add_argument("--events", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=spread.RUNS)
    options = parser.parse_args()
    if options.evtx_only and not options.evtx_package:
        parser.error("--evtx-only requires --evtx-package")
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        if options.checkout:
            compare_engines(options, folder)
        if options.evtx_package:
            print("| Log | Reader | Events/s | Relative CPU time |\n|---|---|---|---|")
            for log in options.evtx_file or [write_event_log(folder / f"{kind}.evtx", options.events, kind == "ordered") for kind in ("ordered", "unordered")]:
                compare_readers(options, log)


if __name__ == "__main__":
    main()
