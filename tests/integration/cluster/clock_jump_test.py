"""The machine's clock jumps 40 days ahead for a moment, as libfaketime shows it to the process.

usage: clock_jump_test.py PROGRAM
"""
import datetime
import json
import os
import pathlib
import re
import time
import unittest.mock
import urllib.request

from api import Api
from connectors import Run
from program import Program, main
from waiting import wait_until

LIBRARY = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
JUMPED = "the system clock jumped 40 d ahead"


def jumps(url: str) -> int:
    with urllib.request.urlopen(url, timeout=60) as answer:
        return int(re.findall(r"^varpulis_clock_jumps_total (\d+)", answer.read().decode(), re.MULTILINE)[0])


@unittest.skipIf(LIBRARY is None, "libfaketime is not installed")
class ClockJump(Program):
    def setUp(self) -> None:
        super().setUp()
        self.set_clock("+0")
        self.variables = {"LD_PRELOAD": str(LIBRARY), "FAKETIME_TIMESTAMP_FILE": self.path("clock"), "FAKETIME_NO_CACHE": "1", "DONT_FAKE_MONOTONIC": "1",
                          # Otherwise a sanitizer's allocator reads the clock, and libfaketime calls the allocator from there.
                          "TSAN_OPTIONS": os.environ.get("TSAN_OPTIONS", "") + ":allocator_release_to_os_interval_ms=-1",
                          "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0:allocator_release_to_os_interval_ms=-1"}

    def set_clock(self, offset: str) -> None:
        pathlib.Path(self.path("next clock", offset + "\n")).replace(self.path("clock"))

    def check_is_now(self, text: str) -> None:
        self.assertLess(abs(datetime.datetime.fromisoformat(text.lstrip("@")[:19] + "+00:00").timestamp() - time.time()), 3_600, text)

    def test_a_server(self) -> None:
        def send() -> None:
            (row,) = api.inject("rules", "T", v=1)
            self.check_is_now(row["fields"]["at"])

        api = Api(self, "--state-dir", "state", variables=self.variables)
        api.deploy("stream Out = T .emit(at: to_string(timestamp))")
        send()
        self.assertEqual(jumps(api.url + "/metrics"), 0)
        self.set_clock("+40d")
        send()
        self.set_clock("+0")
        send()
        self.assertEqual(jumps(api.url + "/metrics"), 1)
        assert api.process.stderr is not None
        self.assertTrue(any(JUMPED in line for line in api.process.stderr))
        for end in (api.kill, api.stop):
            end()
            api.start()
            send()

    def test_a_run(self) -> None:
        def send() -> None:
            count = len(written())
            with open(self.path("in.jsonl"), "a", encoding="utf-8") as lines:
                lines.write('{"v": 1}\n')
            wait_until(lambda: len(written()) > count, "the event is taken")
            self.check_is_now(json.loads(written()[-1])["timestamp"])

        def written() -> list[str]:
            return pathlib.Path(out).read_text(encoding="utf-8").split("\n")[:-1]

        out = self.path("out.jsonl", "")
        self.path("rules.vpl", 'connector In = file(path: "in.jsonl")\nconnector Out = file(path: "out.jsonl")\nstream All = T.from(In) .emit(v: v) .to(Out)\n')
        with unittest.mock.patch.dict(os.environ, self.variables):
            run = Run(self, "--state-dir", "state", "--metrics", "127.0.0.1:0")
            send()
            self.set_clock("+40d")
            send()
            self.set_clock("+0")
            send()
            wait_until(lambda: JUMPED in run.said() and "is back to normal" in run.said(), "it is told")
            self.assertEqual(jumps(re.findall(r"metrics are at (\S+)", run.said())[0]), 1)
            self.assertEqual(run.stop(), 0)
            Run(self, "--state-dir", "state")
            send()


if __name__ == "__main__":
    main()
