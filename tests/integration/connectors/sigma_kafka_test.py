"""Sigma rules on a Kafka backlog: six partitions, mixed shippers, wrong clocks and a kill.   usage: sigma_kafka_test.py PROGRAM"""
import collections
import contextlib
import dataclasses
import datetime
import json
import pathlib
import random
import signal
import subprocess
import sys

from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from program import Program, main, terminate
from waiting import wait_until
from windows_layouts import LAYOUTS, Logged

PARTITIONS, EVENTS, SPAN, THRESHOLD = 6, 30_000, 20, 3
SOURCE = """connector Logs = kafka(brokers: "127.0.0.1:{port}", topic: "{topic}", group_id: "{topic}", auto_offset_reset: "earliest"{more})
connector Out = file(path: "alerts.jsonl")
stream Received = SigmaEvent.from(Logs)
"""
RULES = f"""title: whoami
name: whoami
logsource: {{product: windows, category: process_creation}}
detection: {{s: {{Image|endswith: '\\whoami.exe'}}, condition: s}}
---
title: burst
correlation: {{type: event_count, rules: [whoami], group-by: [User], timespan: {SPAN}s, condition: {{gte: {THRESHOLD}}}, generate: true}}
"""
USERS = [f"CORP\\{name}" for name in ("ann", "bob", "cy", "di")]
SKEWS = {"CORP\\slow": -8 * 3600, "CORP\\fast": 6 * 3600}


def generated(users):
    """One event per second."""
    chance = random.Random(1)
    return [Logged(number, 1, {"Image": "C:\\Windows\\" + chance.choice(["whoami.exe", "notepad.exe"]), "User": chance.choice(users)})
            for number in range(EVENTS)]


def on_own_clock(event):
    return dataclasses.replace(event, number=event.number + SKEWS.get(event.items["User"], 0))


def spread(event):
    """A host with a wrong clock writes to one partition."""
    return 0 if event.items["User"] in SKEWS else event.number % PARTITIONS


def expected(events):
    alerts, recent = collections.Counter(), collections.defaultdict(list)
    for event in events:
        if event.items["Image"].endswith("whoami.exe"):
            user, time = event.items["User"], on_own_clock(event).time
            recent[user] = [each for each in recent[user] if each >= event.number - SPAN] + [event.number]
            alerts["whoami", time, None] += 1
            if len(recent[user]) >= THRESHOLD:
                alerts["burst", time, len(recent[user])] += 1
    return alerts


class Backlog(Program):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.broker = KafkaBroker()
        cls.addClassCleanup(cls.broker.close)
        cls.client = KafkaClient(cls.broker.port)

    def prepare(self, users, partition_of, more="", is_copied=False):
        """Publishes the backlog and returns its alerts. The broker times of a copied log do not tell when its events occurred."""
        topic, events = self._testMethodName, generated(users)
        layouts = [write for name, write in LAYOUTS.items() if name != "fluent_bit"]  # its unnamed inserts need all items
        self.client.make_topic(topic, PARTITIONS, retention_ms="-1")
        for event in sorted(events, key=partition_of):
            written = {} if is_copied else {"timestamp": int(datetime.datetime.fromisoformat(event.time).timestamp() * 1000)}
            payload = json.dumps(layouts[event.number % len(layouts)](on_own_clock(event)))
            self.client.producer.produce(topic, payload, partition=partition_of(event), **written)
        self.assertEqual(self.client.producer.flush(120), 0)
        pathlib.Path(self.path("rules")).mkdir()
        self.path("rules/rules.yml", RULES)
        self.path("rules/source.vpl", SOURCE.format(port=self.broker.port, topic=topic, more=more))
        return expected(events)

    def begin(self):
        with open(self.path("log"), "a") as log:
            process = subprocess.Popen([self.program, "run", "-q", "rules", "--rows-to", "Out", "--state-dir", "state", "--checkpoint-interval", "50ms"],
                                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log, cwd=self.folder.name)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def lines(self):
        path = pathlib.Path(self.path("alerts.jsonl"))
        return path.read_text().splitlines() if path.exists() else []

    def log(self):
        return pathlib.Path(self.path("log")).read_text()

    def check(self, wanted):
        first = self.begin()
        wait_until(lambda: self.lines() or first.poll() is not None, "the first alert")
        first.kill()
        self.assertEqual(first.wait(), -signal.SIGKILL, self.log())
        self.assertLess(len(self.lines()), wanted.total(), "the backlog ended before the kill")
        second = self.begin()
        with contextlib.suppress(TimeoutError):  # the comparison shows what is missing
            wait_until(lambda: len(self.lines()) >= wanted.total() or second.poll() is not None, "all alerts", 20, progress=lambda: len(self.lines()))
        terminate(second)
        status, log = second.wait(60), self.log()[-1500:]
        found = collections.Counter((row["rule"], row["timestamp"], row.get("event_count")) for row in map(json.loads, self.lines()))
        extra, missing = found - wanted, wanted - found
        self.assertEqual((status, extra.total(), missing.total()), (0, 0, 0), f"extra {list(extra)[:3]}, missing {list(missing)[:3]}\n{log}")

    def test_groups_that_span_partitions(self):
        self.check(self.prepare(USERS, spread, is_copied=True))

    def test_wrong_clocks_among_them(self):
        self.check(self.prepare([*USERS, *SKEWS], spread))

    def test_wrong_clocks_in_the_windows_format(self):
        self.check(self.prepare([*USERS, *SKEWS], spread, ', format: "windows"'))

    def test_wrong_clocks_in_a_copied_log_that_is_keyed_by_group(self):
        users = [*USERS, *SKEWS]
        self.check(self.prepare(users, lambda event: users.index(event.items["User"]) % len(USERS), is_copied=True))

    def test_wrong_clocks_in_a_copied_log_whose_groups_span_partitions(self):
        self.check(self.prepare([*USERS, *SKEWS], spread, is_copied=True))

    def test_a_fast_clock_that_delays_a_partition_of_a_copied_log_is_reported(self):
        self.prepare([*USERS, *SKEWS], spread, is_copied=True)
        # The merge releases no event early for a program with a pattern.
        self.path("rules/pattern.vpl", "stream Pair = SigmaEvent where EventID == 2 -> SigmaEvent .within(1s) .emit(found: true)")
        self.begin()
        wait_until(lambda: "missed a deadline in `SigmaBurst`, so results may be missing" in self.log(), "the warning")


if __name__ == "__main__":
    if not IS_HERE:
        print(f"skipped: {MISSING}")
        sys.exit()
    main()
