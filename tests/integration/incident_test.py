"""Recordings of incidents: stop at the first match, go step by step, ask why not, hand a part of one to somebody else.

usage: incident_test.py PROGRAM
"""
import datetime
import http.server
import json
import os
import pathlib
import signal
import subprocess
import tarfile
import threading
import time

from program import Program, main, read_until
from sources import installed

RULES = """connector Log = file(path: "events.jsonl")
connector Crm = http(url: "http://127.0.0.1:PORT/", token: "never-to-be-seen")
stream Known = Login.from(Log) .enrich(Crm, key: user, fields: [city, user], cache_ttl: 0s, fallback: "nowhere") .emit(user: user, city: city, status: enrich_status, ms: enrich_latency_ms)
stream Branch = Login .enrich(file("branches.csv"), key: branch, fields: [place]) .emit(branch: branch, place: place)
stream Guessed = Login as first where ok == false -> Login as second where ok == false -> Login as third where ok == true .partition_by(user) .within(1h)
    .emit(user: third.user, card: third.card)
stream Counts = Login .partition_by(user) .window(3) .aggregate(user: last(user), n: count(), sum: sum(number)) .emit(user: user, n: n, sum: sum)
"""


class Crm(http.server.ThreadingHTTPServer):
    """Never gives the same answer twice."""

    def __init__(self) -> None:
        class Answer(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.server.asked += 1  # type: ignore[attr-defined]
                body = json.dumps({"city": f"city {self.server.asked}", "user": "anneliese", "secret": "of-nobody's-business"}).encode()  # type: ignore[attr-defined]
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Answer)
        self.asked = 0
        threading.Thread(target=self.serve_forever, daemon=True).start()


def logins(first: int, count: int) -> str:
    events = [{"type": "Login", "user": "anneliese" if i % 3 else "roberto", "ok": i % 6 == 4, "card": 4711 + i % 2, "branch": i % 2, "number": i} for i in range(first, first + count)]
    return "".join(json.dumps(event) + "\n" for event in events)


class Incident(Program):
    live = ""
    between = ""  # a time between the first events and the others

    def setUp(self) -> None:
        super().setUp()
        if not installed("http"):
            self.skipTest("varpulis was built without libcurl")
        server = Crm()
        self.path("rules.vpl", RULES.replace("PORT", str(server.server_port)))
        self.path("branches.csv", "branch,place\n0,north\n1,south\n")
        self.path("events.jsonl", "")
        with subprocess.Popen([self.program, "run", "rules.vpl", "--record", "recording", "--idle-timeout", "200ms"], stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder.name, env=os.environ | {"no_proxy": "127.0.0.1"}) as process:
            for part in range(3):
                with open(self.path("events.jsonl"), "a", encoding="utf-8") as file:
                    file.write(logins(part * 7, 7))
                while self.live.count('"Branch"') < (part + 1) * 7:
                    self.live += read_until(process.stdout, "\n")
                time.sleep(0.7)
                if part == 0:
                    self.between = datetime.datetime.now(datetime.timezone.utc).isoformat().replace("+00:00", "Z")
                    # A table that changes while the program runs.
                    self.path("branches.csv", "branch,place\n0,east\n1,west\n")
                    time.sleep(0.7)
            process.send_signal(signal.SIGTERM)
            rest, said = process.communicate(timeout=30)
            self.live += rest
            self.assertEqual(process.returncode, 0, said)
        server.shutdown()
        server.server_close()
        for name in ("rules.vpl", "events.jsonl", "branches.csv"):
            pathlib.Path(self.path(name)).unlink()
        self.assertIn("Guessed", self.live)
        self.assertIn("city 5", self.live)
        self.assertIn("west", self.live)
        self.assertIn("north", self.live)

    def test_a_replay_gets_the_answers_that_were_given(self) -> None:
        for size in ("1", "1000"):
            self.assertEqual(self.run_program("replay", "recording", "--batch-size", size).stdout, self.live)
        self.assertNotIn(b"nobody's-business", b"".join(path.read_bytes() for path in pathlib.Path(self.path("recording")).rglob("*") if path.is_file()))

    def test_stops_at_the_first_result(self) -> None:
        done = self.run_program("replay", "recording", "--until", "match")
        first = self.live.splitlines()
        self.assertEqual(done.stdout.splitlines(), first[:len(done.stdout.splitlines())])
        self.assertLess(len(done.stdout.splitlines()), 5)
        self.assertIn("note: stopped at", done.stderr)
        self.run_program("replay", "recording", "--until", "match", "--step", code=2)
        self.run_program("replay", "recording", "--mask", "user", code=2)

    def steps(self, answers: str) -> str:
        done = subprocess.run([self.program, "replay", "recording", "--step"], input=answers, capture_output=True, text=True, timeout=60, cwd=self.folder.name, check=True)
        return done.stdout

    def test_goes_step_by_step(self) -> None:
        out = self.steps("\n\nq\n")
        self.assertEqual(out.count("EVENT ["), 2, out)
        self.assertIn("-> stream Guessed matched on Login", out)
        self.assertIn("<- Known emitted", out)
        self.assertEqual(self.steps("3\n").count("EVENT ["), 3)
        self.assertEqual(self.steps("").count("EVENT ["), 0)
        self.assertEqual(self.steps("500\n").count("EVENT ["), 21)

    def test_tells_why_not(self) -> None:
        told = self.run_program("whynot", "recording", "--rule", "Guessed", "--where", 'user == "roberto"').stdout
        self.assertIn("Guessed", told)
        self.assertIn("roberto", told)
        self.run_program("whynot", "recording", "--rule", "Guessed", "--events", "x.jsonl", code=2)

    def test_one_file_replays_elsewhere(self) -> None:
        self.run_program("replay", "recording", "--export", "incident.tar.gz")
        self.assertEqual(os.stat(self.path("incident.tar.gz")).st_mode & 0o777, 0o600)
        self.assertEqual(self.run_program("replay", "incident.tar.gz").stdout, self.live)
        with tarfile.open(self.path("incident.tar.gz")) as file:
            self.assertNotIn(b"never-to-be-seen", b"".join(file.extractfile(member).read() for member in file.getmembers()))  # type: ignore[union-attr]
        self.assertLess(os.stat(self.path("incident.tar.gz")).st_size, 200_000)

    def test_a_part_goes_on_from_the_state_before_it(self) -> None:
        self.run_program("replay", "recording", "--export", "end.tgz", "--from", self.between)
        end = self.run_program("replay", "end.tgz").stdout
        self.assertTrue(self.live.endswith(end), end)
        self.run_program("replay", "recording", "--export", "begin.tgz", "--until", self.between)
        begin = self.run_program("replay", "begin.tgz").stdout
        self.assertEqual(begin + end, self.live)
        self.assertIn("no messages in the selected time range", self.run_program("replay", "recording", "--export", "no.tgz", "--until", "2001-01-01T00:00:00Z", code=1).stderr)

    def test_masked_fields_have_stable_pseudonyms(self) -> None:
        for cut in ([], ["--from", self.between]):
            self.run_program("replay", "recording", "--export", "masked.tgz", "--mask", "user,card", *cut)
            masked = [json.loads(line) for line in self.run_program("replay", "masked.tgz").stdout.splitlines()]
            live = [json.loads(line) for line in self.live.splitlines()][-len(masked):]
            names: dict[object, object] = {}
            for row, was in zip(masked, live, strict=True):
                for field in ("user", "card"):
                    if field in row:
                        self.assertNotEqual(row[field], was[field])
                        self.assertEqual(names.setdefault(was[field], row[field]), row[field])
                        row[field] = was[field]
            self.assertEqual(masked, live)
            self.assertEqual(len(set(names.values())), len(names))
            with tarfile.open(self.path("masked.tgz")) as file:
                content = b"".join(file.extractfile(member).read() for member in file.getmembers())  # type: ignore[union-attr]
            self.assertNotIn(b"anneliese", content)
            self.assertNotIn(b"roberto", content)
        told = self.run_program("replay", "recording", "--export", "typo.tgz", "--mask", "user,crad", code=1).stderr
        self.assertIn("no event has a field crad, so nothing was exported", told)
        self.assertFalse(pathlib.Path(self.path("typo.tgz")).exists())

    def test_refuses_archives_that_are_none(self) -> None:
        self.path("note.txt", "x")
        with tarfile.open(self.path("evil.tgz"), "w:gz") as file:
            file.add(self.path("note.txt"), "incident/../../note.txt")
        self.assertIn("does not belong to a recording", self.run_program("replay", "evil.tgz", code=1).stderr)
        self.assertIn("cannot unpack note.txt", self.run_program("replay", "note.txt", code=1).stderr)


if __name__ == "__main__":
    main()
