"""A failed allocation ends with a clear error, never with a signal or a claim that the input is corrupt."""
import gzip
import json
import pathlib
import resource
import subprocess

from api import Api
from arrow_tables import pa, pq
from crowded import COUNT, KEY, Tenant
from program import SLOWDOWN, Program, assert_names, main

MB = 1 << 20
MESSAGE = r"(?m)^Error: out of memory.*Hint: "
ROWS = 8000
SAMPLE = "stream S = T .where(k % 1000 == 999 and len(text) == 500) .emit(k: k)"
HOARD = "stream Hoard = T as a -> Never where k == a.k as b .within(1d) .emit(text: a.text)"
EVENTS = [{"event_type": "T", "timestamp": "2026-03-02T09:00:00Z", "k": k, "text": f"{k:0500}"} for k in range(ROWS)]
LINES = "".join(json.dumps(event) + "\n" for event in EVENTS).encode()


class Commands(Program):
    def run_within(self, limit, *arguments):
        return subprocess.run(["prlimit", f"--as={limit}", "--core=0", self.program, *arguments], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, cwd=self.folder.name, timeout=60 * SLOWDOWN, check=False)

    def sweep(self, source, *arguments):
        """Raises the limit until the run succeeds, beginning where the system can load the executable."""
        lowest = next(limit for limit in range(8 * MB, 1000 * MB, MB) if self.run_within(limit, "--version").returncode == 0)
        for limit in range(lowest + MB, lowest + 1000 * MB, MB):
            done = self.run_within(limit, "run", "-e", source, *arguments)
            self.assertNotIn("corrupt", done.stderr)
            self.assertFalse(pathlib.Path(self.path("varpulis-dlq.jsonl")).exists())
            if done.returncode == 0:
                break
            self.assertEqual(done.returncode, 1, f"{limit // MB} MB: {done.stderr}")
            self.assertRegex(done.stderr, MESSAGE)
            self.assertEqual(done.stderr.count("Error:"), 1, done.stderr)
        self.assertGreater(limit, lowest + MB, "no run lacked memory")
        self.assertEqual([json.loads(line)["k"] for line in done.stdout.splitlines()], list(range(999, ROWS, 1000)))

    def test_gzip(self):
        self.sweep(SAMPLE, self.path("events.jsonl.gz", gzip.compress(LINES)))

    def test_zstd(self):
        self.sweep(SAMPLE, self.path("events.jsonl.zst", pa.compress(LINES, "zstd", asbytes=True)))

    def test_parquet(self):
        for codec in ("zstd", "gzip", "brotli"):
            with self.subTest(codec):
                pq.write_table(pa.Table.from_pylist(EVENTS), self.path("events.parquet"), compression=codec,
                               use_dictionary=False, data_page_size=8 * MB)
                self.sweep(SAMPLE, "events.parquet")

    def test_growing_state(self):
        self.sweep(f"{SAMPLE}\n{HOARD}", self.path("events.jsonl", LINES))

    def test_workers(self):
        self.sweep(f"{SAMPLE}\n{HOARD}", self.path("events.jsonl", LINES), "--workers", "2")


class Server(Program):
    def setUp(self):
        super().setUp()
        # With one arena, the address space does not depend on which threads have run.
        api = self.api = Api(self, "--state-dir", "state", "--checkpoint-interval", "1h", key=KEY, variables={"MALLOC_ARENA_MAX": "1"})
        self.large = Tenant(api, "large", "stream S = T .emit(n: len(reverse(range(0, v))))")
        self.other = Tenant(api, "other", COUNT)
        for seen in range(1, 21):
            self.assertEqual((self.large.count(), self.other.count()), (seen, seen))
        pages = int(pathlib.Path(f"/proc/{api.process.pid}/statm").read_text().split()[0])
        self.limit = pages * resource.getpagesize() + 64 * MB  # too little for an array of 9 million values

    def test_acknowledged_events_are_recovered(self):
        resource.prlimit(self.api.process.pid, resource.RLIMIT_AS, (self.limit, self.limit))
        with self.assertRaises(OSError):
            self.large.send([{"v": 9_000_000}])
        self.assertRegex(self.api.process.communicate(timeout=60 * SLOWDOWN)[1], MESSAGE)
        self.assertEqual(self.api.process.returncode, 1)
        self.api.start()
        self.assertEqual(self.other.count(), 21)
        self.assertIn(self.large.count(), (21, 22))  # the unacknowledged event may be in the journal

    def test_a_second_failure_stops_only_that_pipeline(self):
        self.assertEqual(self.large.send([{"v": 9_000_000}]).status, 200)
        self.api.kill()
        for _ in range(2):
            done = subprocess.run(["prlimit", f"--as={self.limit}", self.program, "server", "--port", "0", "--state-dir", "state"],
                                  env={"MALLOC_ARENA_MAX": "1", "VARPULIS_API_KEY": KEY}, capture_output=True, text=True,
                                  cwd=self.folder.name, timeout=60 * SLOWDOWN, check=False)
            self.assertRegex(done.stderr, MESSAGE)
        self.api.start()
        self.assertEqual(self.other.count(), 21)
        assert_names(self.large.status(), "out of memory twice", "ended-at")
        self.api.stop()
        pathlib.Path(self.path(f"state/programs/{self.large.program}/ended-at")).unlink()
        self.api.start()
        self.assertEqual(self.large.count(), 22)


if __name__ == "__main__":
    main()
