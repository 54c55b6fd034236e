"""A fleet with wrong clocks on Mosquitto, and its verification.   usage: fleet_clocks_test.py PROGRAM"""
import json
import pathlib
import random
import subprocess
import time

from brokers import Mosquitto
from connectors import Run
from program import Program, assert_names, main
from waiting import wait_until

FAST, SLOW, BUFFERING = 7, 40, 77
CLOCK_ERRORS_MS = {FAST: 600_000, SLOW: -100_000}
ROUNDS = 4
RULES = """connector Out = file(path: "out.jsonl")
stream Jobs = Start.from(Bus, topic: "fleet")
stream Finished = Start as s -> Done {mark} .partition_by(device) .within(500ms) .emit(device: s.device, job: s.job) .to(Out)
stream Stuck = Start as s -> NOT Done {mark} .partition_by(device) .within(500ms) .emit(device: s.device, job: s.job) .to(Out)
"""


def fleet():
    """Messages as (time of sending, time of the event, type, device, job) in ms, and the alerts that follow from them."""
    chance, messages, alerts = random.Random(1), [], set()
    for device in range(100):
        events = [(1000 * ROUNDS + 9 * device, "Done", ROUNDS)]
        for job in range(ROUNDS):
            is_done = chance.random() < 0.8
            events.append((1000 * job + 9 * device, "Start", job))
            if is_done:
                events.append((1000 * job + 9 * device + chance.randrange(1, 400), "Done", job))
            alerts.add(("Finished" if is_done else "Stuck", device, job))
        messages += [((at // 2500 + 1) * 2500 if device == BUFFERING else at, at, kind, device, job) for at, kind, job in events]
    return sorted(messages), alerts


class FleetClocks(Program):
    def setUp(self):
        super().setUp()
        self.broker = Mosquitto()
        self.addCleanup(self.broker.close)

    def begin(self, rules, *options):
        self.path("out.jsonl", "")
        self.path("rules.vpl", f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, qos: 1)\n{rules}')
        return self.resume(*options)

    def resume(self, *options):
        self.path("said", "")
        run = Run(self, *options)
        wait_until(lambda: "connected" in run.said(), "the connection")
        return run

    def publish(self, timed_messages):
        """Sends each message no earlier than its time, in ms since the epoch."""
        with subprocess.Popen(["mosquitto_pub", "-p", str(self.broker.port), "-q", "1", "-t", "fleet", "-l"], stdin=subprocess.PIPE, text=True) as publisher:
            for at, message in timed_messages:
                time.sleep(max(0, at / 1000 - time.time()))
                print(json.dumps(message), file=publisher.stdin, flush=True)
        self.assertEqual(publisher.returncode, 0)

    def alerts(self):
        lines = pathlib.Path(self.path("out.jsonl")).read_text().splitlines(keepends=True)
        rows = [json.loads(line) for line in lines if line.endswith("\n")]
        return [(row["event_type"], row["device"], row["job"]) for row in rows if "device" in row]

    def operate(self, mark, *options):
        """Returns the devices whose alerts are wrong, and the log."""
        run = self.begin(RULES.format(mark=mark) + 'stream Last = End .emit(device: -1, job: 0) .to(Out)\n', *options)
        (messages, expected), start = fleet(), int(time.time() * 1000)
        timed = [(start + sent, {"event_type": kind, "timestamp": start + at + CLOCK_ERRORS_MS.get(device, 0), "device": device, "job": job})
                 for sent, at, kind, device, job in messages]
        self.publish([*timed, (start + 5100, {"event_type": "End", "timestamp": start + 5100})])
        wait_until(lambda: ("Last", -1, 0) in self.alerts(), "the last message")
        self.assertEqual(run.stop(), 0, run.said())
        found = [each for each in self.alerts() if each[0] != "Last"]
        self.assertEqual(len(found), len(set(found)))
        return {device for _, device, _ in expected ^ set(found)}, run.said()

    def test_three_faulty_devices_harm_no_other_and_verify_repairs_the_late_ones(self):
        wrong, said = self.operate("", "--record", "recording")
        self.assertEqual(wrong - {FAST}, {SLOW, BUFFERING})
        assert_names(said, "`Bus`", f"device: {FAST}", "did not advance time")

        report = json.loads(self.run_program("verify", "recording", "--format", "json", code=3).stdout)
        self.assertEqual({each["sender"] for each in report["senders"]}, {f"device: {each}" for each in (FAST, SLOW, BUFFERING)})
        best = report["recommendation"]
        self.assertEqual((best["setting"], best["value"], best["remaining"]), ("per_key", "2m", 0))
        (mark,) = {edit["text"] for edit in best["edits"]}

        self.assertEqual(self.operate(mark, "--record", "repaired")[0], set())
        self.run_program("verify", "repaired")

    def test_an_undated_message_in_a_backlog_does_not_advance_time(self):
        run = self.begin(RULES.format(mark=""), "--state-dir", "state")
        self.assertEqual(run.stop(), 0)
        jobs = [{"event_type": kind, "timestamp": 1_700_000_000_000 + 20_000 * job + delay, "device": 1, "job": job}
                for job in range(4) for kind, delay in (("Start", 0), ("Done", 100))]
        self.publish((0, message) for message in [*jobs[:2], {"status": "offline"}, *jobs[2:]])
        run = self.resume("--state-dir", "state")
        wait_until(lambda: any(job == 3 for _, _, job in self.alerts()), "the last job")
        self.assertEqual(run.stop(), 0)
        self.assertEqual(self.alerts(), [("Finished", 1, job) for job in range(4)])


if __name__ == "__main__":
    main()
