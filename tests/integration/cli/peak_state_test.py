"""`peak_state_bytes` matches the memory of the process, and an exceeded limit is reported.   usage: peak_state_test.py PROGRAM"""
import json
import pathlib
import re
import subprocess
import sys
import unittest

from program import SLOWDOWN, Program, main, read_until

START = 1_777_000_000
SUMS = ".aggregate(n: count(), total: sum(amount)) .where(n > 1) .emit(total: total)"
RULES = {
    "sequence": "Pay as a -> Pay where amount > 5000 as b .partition_by(card) .within(30d) .emit(card: card, amount: a.amount)",
    "absence": "Pay as a -> NOT Undo .partition_by(card) .within(30d) .emit(card: a.card, amount: a.amount)",
    "sliding window": f"Pay .partition_by(card) .window(30d, sliding: 1d) {SUMS}",
    "session": f"Pay .partition_by(card) .window(session: 30d) {SUMS}",
    "distinct": "Pay .distinct(card, within: 30d) .where(amount < 0) .emit(card: card)",
    "join": "join(Pay, Undo) .on(Pay.card == Undo.card) .window(30d) .emit(card: Pay.card, amount: Pay.amount)",
}
LONG_STRINGS = "Pay as a -> Undo .partition_by(card) .within(30d) .emit(note: a.note)"
STATELESS = 'Pay .where(amount < 0 or card == note) .emit(card: card)'


def payments(count: int, note_length: int = 1) -> str:
    return "ts,card,amount,note\n" + "".join(f"{START + i // 1000},c{i:015},{i % 90 + 1},n{i:0{note_length}}\n" for i in range(count))


def peaks(said: str) -> list[int]:
    return [stream["peak_state_bytes"] for stream in json.loads(said.splitlines()[-1])["streams"]]


class Peaks(Program):
    def run_rules(self, rules: str, *options: str) -> str:
        return self.run_program("run", "-e", rules, "in.csv", "--event-type", "Pay", "-q", "--stats=json", *options).stderr

    def test_the_peak_survives_a_jump_in_time_with_any_threads_and_epochs(self) -> None:
        count = 40_000
        self.path("in.csv", payments(count) + f"{START + 100 * 86_400},last,1,n\n")
        for options in (["-w", "1", "--batch-size", "1"], ["-w", "1"], ["-w", "3"]):
            with self.subTest(options):
                said = self.run_rules("".join(f"stream {name} = {RULES['sequence']}\n" for name in "AB"), *options)
                self.assertGreater(min(peaks(said)), 32 * count)  # a key, a time and a value

    def test_an_exceeded_limit_names_the_largest_stream_once(self) -> None:
        self.path("in.csv", payments(40_000))
        for name in ("sliding window", "session", "distinct"):
            rules = f"stream Small = Pay .distinct(amount) .emit(amount: amount)\nstream Large = {RULES[name]}"
            for limit, workers, expected in (("1", "1", ["Large"]), ("1", "3", ["Large"]), ("500", "1", [])):
                with self.subTest(name, limit=limit, workers=workers):
                    said = self.run_rules(rules, "--max-state-memory", limit, "-w", workers)
                    self.assertEqual(re.findall(r"warning: (\w+): the program's state uses more", said), expected, said)


@unittest.skipUnless(sys.platform == "linux" and SLOWDOWN == 1, "needs /proc and a build without instrumentation")
class ResidentMemory(Program):
    def measure(self, rule: str, events: str) -> tuple[int, int]:
        """The reported peak, and the peak resident bytes once all events are processed."""
        rules = f'stream S = {rule}\nstream Last = Pay .where(amount == 0) .emit(amount: amount)'
        command = [self.program, "run", "-e", rules, "--format", "csv", "--event-type", "Pay", "-w", "1", "--batch-size", "1024", "--stats=json"]
        # A pipe, because the pages of a mapped file would count. ru_maxrss would include the memory of this process.
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            assert process.stdin is not None
            process.stdin.write(f"{events}{START + 2000},last,0,n\n")
            process.stdin.flush()
            read_until(process.stdout, "Last")
            status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
            said = process.communicate(timeout=60)[1]
        return peaks(said)[0], 1024 * int(re.findall(r"VmHWM:\s*(\d+)", status)[0])

    def check(self, rules: dict[str, str], events: str) -> None:
        baseline = self.measure(STATELESS, events)[1]
        for name, rule in rules.items():
            with self.subTest(name):
                reported, resident = self.measure(rule, events)
                self.assertAlmostEqual(reported, resident - baseline, delta=(resident - baseline) / 4)

    def test_each_kind_of_state(self) -> None:
        self.check(RULES, payments(240_000))

    def test_just_after_the_arrays_have_grown(self) -> None:
        self.check(RULES, payments(280_000))
        self.check({"sequence": RULES["sequence"]}, payments(1_100_000))

    def test_long_strings(self) -> None:
        self.check({"long strings": LONG_STRINGS}, payments(50_000, 1000))


if __name__ == "__main__":
    main()
