"""Windows that close together do so in groups: the peak memory is bounded, and the results keep their order."""

import json
import subprocess
import sys

from program import SLOWDOWN, Program, main

DAY = 86_400
START = 20_000 * DAY
# A child inherits the peak of its parent, so a small process measures it.
MEASURE = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> (20 if sys.platform == "darwin" else 10))"""
TOTALS = ".aggregate(total: sum(amount))"
RARE = ".where(total == 999) .emit(card: card)"


def card(number: int) -> str:
    return f"card-{number:035}"


def sliding(days: int) -> str:
    return f".partition_by(card) .window({days}d, sliding: 1d, align: true)"


class WindowGroups(Program):
    def write_input(self, keys: int, *, jumps: bool) -> None:
        rows = "".join(f"{START},{card(i)},{i % 1000}\n" for i in range(keys))
        self.path("in.csv", "ts,card,amount\n" + rows + (f"{START + 70 * DAY},last,0\n" if jumps else ""))

    def arguments(self, operators: str, workers: int) -> list[str]:
        rules = self.path("rules.vpl", f"stream S = Pay {operators}")
        return ["run", rules, self.path("in.csv"), "--event-type", "Pay", "-w", str(workers)]

    def assert_cards(self, operators: str, expected: list[int]) -> None:
        for workers in (1, 2):
            with self.subTest(operators=operators, workers=workers):
                lines = self.run_program(*self.arguments(operators, workers), "--json").stdout.splitlines()
                self.assertEqual([int(json.loads(line)["card"].removeprefix("card-")) for line in lines], expected)

    def peak_megabytes(self, operators: str, workers: int) -> int:
        command = [sys.executable, "-c", MEASURE, self.program, *self.arguments(operators, workers), "-q"]
        return int(subprocess.run(command, capture_output=True, check=True, timeout=60 * SLOWDOWN).stdout)

    def test_peak_memory_does_not_grow_with_the_overlap(self) -> None:
        for jumps in (False, True):
            self.write_input(20_000, jumps=jumps)
            for workers in (1, 2):
                with self.subTest(jumps=jumps, workers=workers):
                    few, many = (self.peak_megabytes(f"{sliding(days)} {TOTALS} {RARE}", workers) for days in (8, 60))
                    self.assertLess(many, few + 30)

    def test_overlapping_windows_keep_their_order(self) -> None:
        rare = [999, 1999, 2999, 3999] * 40
        for jumps in (False, True):
            self.write_input(4000, jumps=jumps)
            self.assert_cards(f"{sliding(40)} {TOTALS} {RARE}", rare)
            self.assert_cards(f".watermark(out_of_order: 1s, per_key: 1h) {sliding(40)} {TOTALS} {RARE}", rare)
            self.assert_cards(f"{sliding(40)} .where(amount == 999) .emit(card: card)", rare)
            self.assert_cards(f"{sliding(40)} {TOTALS} .where(total == 999) .distinct(card) {RARE}", rare[:4])

    def test_a_ranking_is_not_split(self) -> None:
        self.write_input(1000, jumps=False)
        self.assert_cards(f"{sliding(80)} {TOTALS} .top(1, by: total desc) .emit(card: card)", [999] * 80)

    def test_windows_of_many_keys_keep_their_order(self) -> None:
        self.write_input(70_000, jumps=False)
        for window in ("1d", "session: 1d", "2d, sliding: 1d"):
            self.assert_cards(f".partition_by(card) .window({window}) {TOTALS} {RARE}", list(range(999, 70_000, 1000)))


if __name__ == "__main__":
    main()
