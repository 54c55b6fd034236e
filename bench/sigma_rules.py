#!/usr/bin/env python3
"""Startup time and throughput of SigmaHQ's Windows rules on one core, beside rsigma.

usage: ./dev bench sigma CHECKOUT [--events 100000] [--rounds 3]

CHECKOUT is a checkout of SigmaHQ/sigma. Both engines read the same generated process creation events as JSON Lines, and write JSON alerts.
Times are CPU times, the best of alternating runs. Startup is a run with one event, and is subtracted for the rate.
rsigma gets the log source as an option, and runs without and with each of its optional prefilters. Varpulis derives the log source from each event.
Varpulis also reads the first fifth of the events from an .evtx file."""
import argparse
import json
import os
import pathlib
import random
import resource
import subprocess
import sys
import tempfile
import uuid
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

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


def write_event_log(path: pathlib.Path, count: int) -> pathlib.Path:
    chance, per_chunk = random.Random(1), 30
    system = ("TimeCreated", "EventID", "EventRecordID", "Channel", "Provider_Name", "Computer")
    events = [windows_logs.Event(number, {name: value for name, value in process_event(chance, number).items() if name not in system})
              for number in range(count)]
    path.write_bytes(windows_logs.evtx(*(events[begin:begin + per_chunk] for begin in range(0, count, per_chunk))))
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
    startup: float = float("inf")
    total: float = float("inf")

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
        if engine.total <= engine.startup:
            sys.exit(f"{events} events are too few to measure {engine.name}. Hint: increase --events")
        print(f"| {engine.name} | {engine.startup:.2f} | {events / (engine.total - engine.startup):,.0f} | {engine.alerts.total():,} |")
    ours, *peers = engines
    for peer in peers:
        for rule in sorted((ours.alerts - peer.alerts) | (peer.alerts - ours.alerts)):
            print(f"Rule {rule}: {ours.alerts[rule]} alerts, but {peer.alerts[rule]} from {peer.name}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkout", type=pathlib.Path)
    parser.add_argument("--program", required=True)
    parser.add_argument("--rsigma", help="its executable; without it, only Varpulis is measured")
    parser.add_argument("--events", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    rules = str(options.checkout / "rules/windows")
    engines = [Engine("Varpulis", [options.program, "detect", "-r", rules, "-f", "json", "--workers", "1"], "", "id")]
    if options.rsigma:
        command = [options.rsigma, "engine", "eval", "--rules", rules, "--output-format", "ndjson", "--logsource-routing",
                   "--event-logsource", "product=windows,category=process_creation,service=sysmon"]
        engines += [Engine(" ".join(["rsigma", *flags]), [*command, *flags], "--event=@", "rule_id") for flags in ((), ("--cross-rule-ac",), ("--bloom-prefilter",))]
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    with tempfile.TemporaryDirectory() as folder:
        one, many = write_events(pathlib.Path(folder, "one.jsonl"), 1), write_events(pathlib.Path(folder, "many.jsonl"), options.events)
        for engine in engines * options.rounds:
            engine.startup = min(engine.startup, engine.run(one))
            engine.total = min(engine.total, engine.run(many))
        report(engines, options.events)
        logged = options.events // 5
        log = write_event_log(pathlib.Path(folder, "many.evtx"), logged)
        seconds = min(engines[0].run(log) for _ in range(options.rounds)) - engines[0].startup
        print(f"\nVarpulis on .evtx: {logged / seconds:,.0f} events/s, {engines[0].alerts.total():,} alerts")


if __name__ == "__main__":
    main()
