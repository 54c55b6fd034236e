"""The Windows build writes the same bytes as the Linux build, and each resumes from the other's state.

usage: VARPULIS_NATIVE=LINUX_PROGRAM run.py windows_parity_trial.py PROGRAM.exe"""
import gzip
import json
import math
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import urllib.request

from api import Api
from brokers import Mosquitto
from program import SLOWDOWN, Program, Row, main
from two_platforms import StateExchange, TwoPlatforms
from waiting import wait_until

ROOT = pathlib.Path(__file__).resolve().parents[3]
SCENARIOS = ("tests/scenarios", "tests/diagnostics", "examples")
EXPECTATION = re.compile(rb"^(--- (expect(?:-error|-warning)?|counters|format|plan)\b.*\n)(?:(?!--- ).*\n)*", re.MULTILINE)
# A rewritten section has only the kinds of lines that it mentioned before.
PLACEHOLDER = b"".join(kind + b" PLACEHOLDER\n" for kind in (b"print", b"log", b"alert", b"warning", b"write"))

SAMPLES = 20_000
EXACT = ("x * 1.1 + unit", "wide / x", "wide % x", "sqrt(wide)", "round(x * 1000000000.0)", "floor(x)", "radians(x)", "degrees(x)", "to_string(wide)")
# The largest difference, in units in the last place, that docs/development/windows-testing.md states.
INEXACT = dict.fromkeys(("exp(x)", "log(wide)", "sin(angle)", "cos(angle)", "tan(angle)", "asin(unit)", "acos(unit)", "atan(x)", "atan2(x, unit)",
                         "pow(abs(x), unit * 20)", "x ** n"), 1) | {"log10(abs(x))": 2, "haversine_km(unit * 60, x, 10.5, 0.5)": 8}


class Both(TwoPlatforms):
    def setUp(self) -> None:
        super().setUp()
        self.native, self.foreign = os.environ["VARPULIS_NATIVE"], Program.program

    def output(self, program: str, *arguments: str, directory: str = "") -> bytes:
        """As bytes, because text mode would hide a CRLF."""
        done = subprocess.run([program, *arguments], cwd=self.path(directory), stdin=subprocess.DEVNULL, capture_output=True, timeout=120 * SLOWDOWN, check=False)
        self.assertEqual(done.returncode, 0, (done.stdout[-2000:], done.stderr[-2000:]))
        return done.stdout


class Scenarios(Both):
    def rewritten(self, program: str, directory: str) -> dict[str, bytes]:
        """Copies of all scenarios in which the program has written every expectation."""
        root = pathlib.Path(self.path(directory))
        for part in SCENARIOS:
            shutil.copytree(ROOT / part, root / part)
        files = sorted(root.rglob("*.scn"))
        for file in files:
            text, count = EXPECTATION.subn(lambda section: section[1] + PLACEHOLDER, file.read_bytes())
            self.assertGreater(count, 0, file)
            file.write_bytes(text)
        self.output(program, "test", "--rewrite", *SCENARIOS, directory=directory)
        return {str(file.relative_to(root)): file.read_bytes() for file in files}

    def test_all_outputs_are_byte_identical(self) -> None:
        linux, windows = self.rewritten(self.native, "linux"), self.rewritten(self.foreign, "windows")
        self.assertGreater(len(linux), 900)
        for name, expected in linux.items():
            with self.subTest(name):
                self.assertNotIn(b"PLACEHOLDER", expected)
                self.assertEqual(windows[name].decode(), expected.decode())
        print(f"compared the outputs of {len(linux)} scenarios", file=sys.stderr)


class Floats(Both):
    def setUp(self) -> None:
        super().setUp()
        chance = random.Random(1)
        events = ({"type": "T", "timestamp": 1_800_000_000 + n, "x": chance.uniform(-100, 100), "unit": chance.uniform(-1, 1), "n": chance.randint(-99, 99),
                   "wide": 10 ** chance.uniform(-300, 300), "angle": chance.choice((chance.uniform(-7, 7), chance.uniform(0, 1e12), n * math.pi / 2))}
                  for n in range(SAMPLES))
        self.path("T.jsonl", "".join(json.dumps(event) + "\n" for event in events))

    def outputs(self, rules: str, form: str = "json") -> list[bytes]:
        self.path("rules.vpl", rules)
        return [self.output(program, "run", "-o", form, "rules.vpl", "T.jsonl") for program in (self.native, self.foreign)]

    def assert_identical(self, rules: str, rows: int, form: str = "json") -> None:
        linux, windows = (output.splitlines(keepends=True) for output in self.outputs(rules, form))
        self.assertGreaterEqual(len(linux), rows)
        for expected, found in zip(linux, windows, strict=True):
            self.assertEqual(found, expected)

    def test_arithmetic_and_number_formatting_are_identical(self) -> None:
        for form in ("json", "text"):
            self.assert_identical(emitting(*EXACT), SAMPLES, form)

    def test_aggregates_are_identical(self) -> None:
        self.assert_identical("stream S = T .window(10) .aggregate(a: sum(wide), b: avg(x), c: stddev(x), d: ema(x, 5), e: percentile(x, 0.9))\n"
                              "    .emit(a: a, b: b, c: c, d: d, e: e)\n", SAMPLES // 10)

    def test_transcendental_functions_stay_within_the_documented_bounds(self) -> None:
        linux, windows = ([json.loads(line) for line in output.splitlines()] for output in self.outputs(emitting(*INEXACT)))
        self.assertEqual(len(linux), SAMPLES)
        for index, (expression, bound) in enumerate(INEXACT.items()):
            distances = [ulps(expected, found, f"v{index}") for expected, found in zip(linux, windows, strict=True)]
            print(f"{expression}: {sum(map(bool, distances))} of {SAMPLES} differ, by at most {max(distances):g} ulp", file=sys.stderr)
            with self.subTest(expression):
                self.assertLessEqual(max(distances), bound)


def emitting(*expressions: str) -> str:
    return f"stream S = T .emit({', '.join(f'v{index}: {each}' for index, each in enumerate(expressions))})\n"


def ulps(expected: Row, found: Row, field: str) -> float:
    return abs(found[field] - expected[field]) / math.ulp(expected[field])


class State(StateExchange, Both):
    pass


class Server(Program):
    def test_a_match_spans_http_a_kill_and_mqtt(self) -> None:
        broker = Mosquitto()
        self.addCleanup(broker.close)
        broker.keep_for("desk", "paid")
        api = Api(self, "--state-dir", "state", "--allow-network", "127.0.0.1", key="secret")
        api.deploy(f'connector Broker = mqtt(host: "127.0.0.1", port: {broker.port}, client_id: "rules", qos: 1)\n'
                   'stream Payments = Payment.from(Broker, topic: "payments")\n'
                   'stream Paid = Order as o -> Payments where order == o.id as p .within(1h) .emit(name: o.name, sum: p.sum) .to(Broker, topic: "paid")\n')
        self.assertEqual(api.inject("rules", "Order", id=7, name="Åsa"), [])
        api.kill()
        broker.publish("payments", '{"order": 7, "sum": 12.5}', "-q", "1", "--retain")
        api.start()
        wait_until(lambda: "'paid'" in pathlib.Path(broker.home.name, "log").read_text(), "the match to reach the broker")
        (row,) = (json.loads(line.split(" ", 2)[2]) for line in broker.fetch("desk", "paid", 1))
        self.assertEqual((row["name"], row["sum"]), ("Åsa", 12.5))
        api.stop()

    def test_the_console_is_served(self) -> None:
        api = Api(self)
        with urllib.request.urlopen(urllib.request.Request(f"{api.url}/console/", headers={"Accept": "text/html"}), timeout=api.patience) as page:
            assets = re.findall(r'(?:src|href)="/console/(assets/[^"]+)"', page.read().decode())
        self.assertTrue(any(name.endswith(".js") for name in assets), assets)
        for name in assets:
            with urllib.request.urlopen(urllib.request.Request(f"{api.url}/console/{name}", headers={"Accept-Encoding": "gzip"}), timeout=api.patience) as asset:
                self.assertEqual(gzip.decompress(asset.read()), (ROOT / "build/console" / name).read_bytes())


if __name__ == "__main__":
    main()
