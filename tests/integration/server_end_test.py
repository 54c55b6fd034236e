"""How `varpulis server` begins, ends and fails: readiness, orderly ends, and programs that take it down.   usage: server_end_test.py PROGRAM"""
import ctypes
import json
import os
import pathlib
import platform
import signal
import socket
import subprocess
import threading
import unittest

from api import Api
from options import tries
from program import Program, assert_names, main, read_until
from slow_program import slow_program
from waiting import wait_until

COUNTS = "stream Counts = T .window(3) .aggregate(n: count()) .emit(n: n)\n"
SLOW = slow_program("100000")
THREAD_KILL = {"x86_64": 234, "aarch64": 131}  # numbers of the system call tgkill


class Life(Program):
    def busy_thread(self, process: int) -> int:
        """The one that runs a program."""
        def used() -> dict[int, int]:
            times = {}
            for task in pathlib.Path(f"/proc/{process}/task").iterdir():
                fields = (task / "stat").read_text().rsplit(")", 1)[1].split()
                times[int(task.name)] = int(fields[11])
            return times

        before = used()
        return int(wait_until(lambda: next((task for task, now in used().items() if now - before.get(task, 0) >= 20), None)))


class End(Life):
    def half_a_request(self, api: Api) -> socket.socket:
        """One that has come as far as its headers."""
        connection = socket.create_connection(("127.0.0.1", int(api.url.rsplit(":", 1)[1])), 30)
        self.addCleanup(connection.close)
        connection.sendall(b"POST /api/v1/pipelines HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{")
        for _ in range(2):  # the network thread serves connections in turn, so it has read these bytes before the second response
            api.call("GET", "/health")
        return connection

    def test_it_waits_for_requests(self) -> None:
        api = Api(self, "--drain-timeout", "90s")
        connection = self.half_a_request(api)
        api.process.send_signal(signal.SIGTERM)
        with self.assertRaises(subprocess.TimeoutExpired):
            api.process.wait(1)
        connection.sendall(b"}")
        self.assertTrue(connection.recv(4096).startswith(b"HTTP/1.1 400 "))
        self.assertNotIn("did not complete before shutdown", api.process.communicate(timeout=60)[1])
        self.assertEqual(api.process.returncode, 0)

    @tries("--drain-timeout")
    def test_it_waits_no_longer_than_it_may(self) -> None:
        for _ in range(2):  # without the option this takes longer than server_options_test.py waits
            api = Api(self, "--drain-timeout", "1s")
            self.half_a_request(api)
            self.assertIn("some requests did not complete before shutdown", api.stop())

    def test_a_second_signal_ends_it_at_once(self) -> None:
        for first, second in ((signal.SIGTERM, signal.SIGTERM), (signal.SIGINT, signal.SIGTERM)):
            api = Api(self, "--drain-delay", "1h")
            api.process.send_signal(first)
            wait_until(lambda api=api: api.call("GET", "/ready").status == 503)
            api.process.send_signal(second)
            self.assertEqual(api.process.wait(30), -second)

    @tries("--drain-delay")
    def test_others_learn_that_it_goes_before_it_does(self) -> None:
        api = Api(self, "--drain-delay", "1h")
        program = api.deploy(COUNTS)
        api.process.send_signal(signal.SIGTERM)
        wait_until(lambda: api.call("GET", "/ready").status == 503)
        self.assertEqual(api.inject(program, "T", v=1), [])
        api = Api(self, "--drain-delay", "100ms")
        self.assertIn("stopping: ", api.stop())


    def test_a_program_that_does_not_end_its_step_is_left(self) -> None:
        api = Api(self, "--drain-timeout", "1s", "--state-dir", "state")
        slow = api.deploy(SLOW, name="slow")
        sender = threading.Thread(target=lambda: self.assertRaises(OSError, api.call, "POST", f"/api/v1/pipelines/{slow}/events", {"event_type": "T", "fields": {"v": 7}}))
        sender.start()
        self.busy_thread(api.process.pid)
        api.process.send_signal(signal.SIGTERM)
        said = api.process.communicate(timeout=30)[1]
        sender.join()
        self.assertIn("shutdown timed out for some pipelines", said)
        self.assertEqual(api.process.returncode, 1)


class Health(Life):
    def test_the_worst_component_counts(self) -> None:
        api = Api(self)
        api.deploy(COUNTS, name="fine")
        health = api.call("GET", "/health").json
        self.assertEqual((health["status"], health["components"]["pipelines"]), ("healthy", {"up": 1, "degraded": 0, "down": 0}))
        nobody = socket.socket()  # has the port, and does not listen
        self.addCleanup(nobody.close)
        nobody.bind(("127.0.0.1", 0))
        api.deploy(f'connector Away = mqtt(host: "127.0.0.1", port: {nobody.getsockname()[1]})\nstream S = T.from(Away, topic: "t") .emit(v: v)', name="alone")
        health = wait_until(lambda: (now := api.call("GET", "/health").json)["status"] == "down" and now)
        self.assertEqual(health["components"]["connectors"], {"up": 0, "degraded": 0, "down": 1})
        self.assertNotIn("troubles", health)
        api.process.send_signal(signal.SIGUSR1)
        said = read_until(api.process.stderr, "INFO server: pipelines: ") + api.stop()
        self.assertRegex(said, "WARN server: the connector Away is down: .* pipeline=alone ")


class Crash(Life):
    def crash(self, api: Api, program: str) -> None:
        """As if the program did it: the signal comes to its thread."""
        wait_until(lambda: api.call("GET", f"/api/v1/pipelines/{program}").json["status"] == "running")
        thread = self.busy_thread(api.process.pid)
        ctypes.CDLL(None).syscall(THREAD_KILL[platform.machine()], api.process.pid, thread, signal.SIGSEGV)
        self.assertEqual(api.process.wait(30), -signal.SIGSEGV)
        api.process.communicate()

    def begin(self, api: Api) -> None:
        """Without waiting until it is ready: the program is busy."""
        api.process = subprocess.Popen([self.program, "server", "--port", "0", "--state-dir", "state"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                       stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        assert api.process.stdout is not None
        api.url = api.process.stdout.readline().split(" serves at ")[1].strip()

    @unittest.skipUnless(platform.machine() in THREAD_KILL, "nobody knows the number of the system call here")
    def test_a_program_that_crashes_the_server_stays_stopped_and_all_others_run(self) -> None:
        api = Api(self, "--state-dir", "state")
        fine, slow = api.deploy(COUNTS, name="fine"), api.deploy(SLOW, name="slow")
        api.inject(fine, "T", v=1)

        def send() -> None:
            try:
                api.call("POST", f"/api/v1/pipelines/{slow}/events", {"event_type": "T", "fields": {"v": 7}})
            except OSError:
                pass

        sender = threading.Thread(target=send)
        sender.start()
        self.crash(api, slow)
        sender.join()
        # It is taken once more, alone.
        self.begin(api)
        wait_until(lambda: api.call("GET", f"/api/v1/pipelines/{fine}").json["status"] == "running")
        self.assertEqual(api.inject(fine, "T", v=2), [])
        # The backlog of one program is no reason to send the clients of all others elsewhere.
        wait_until(lambda: api.call("GET", "/ready").status == 200)
        self.assertEqual(api.call("GET", "/health/started").status, 503)
        self.crash(api, slow)
        api.start()
        status = api.call("GET", f"/api/v1/pipelines/{slow}").json["status"]
        self.assertEqual(api.cause(slow), {"code": "crashed"})
        assert_names(status, "error: ", "Segmentation fault", "slow", "`{")
        self.assertEqual([row["n"] for row in api.inject(fine, "T", v=3)], [3])
        health = api.call("GET", "/health").json
        self.assertEqual((health["status"], health["components"]["pipelines"]["down"]), ("down", 1))
        # A changed version tries it again.
        reloaded = api.call("POST", f"/api/v1/pipelines/{slow}/reload", {"source": "stream Quick = T .emit(v: v)"})
        self.assertEqual((reloaded.json["reloaded"], reloaded.json["changes"][0]), (True, {"stream": "Quick", "state": "new", "reasons": []}))
        self.assertEqual([row["v"] for row in api.inject(slow, "T", v=8)], [8])
        self.assertIn("WARN server: pipeline slow (", api.stop())

    @unittest.skipUnless(platform.machine() in THREAD_KILL, "nobody knows the number of the system call here")
    def test_the_event_can_be_left_out(self) -> None:
        api = Api(self, "--state-dir", "state")
        slow = api.deploy(SLOW, name="slow")
        folder = f"state/programs/{slow}"
        sender = threading.Thread(target=lambda: self.assertRaises(OSError, api.call, "POST", f"/api/v1/pipelines/{slow}/events", {"event_type": "T", "fields": {"v": 7}}))
        sender.start()
        self.crash(api, slow)
        sender.join()
        self.begin(api)
        self.crash(api, slow)
        self.assertIn("will be treated as a bad record", self.run_program("state", "skip", folder).stdout)
        api.start()
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{slow}").json["status"], "running")
        wait_until(lambda: os.path.exists(self.path(f"{folder}/dead-letters.jsonl")))
        letters = pathlib.Path(self.path(f"{folder}/dead-letters.jsonl")).read_text().splitlines()
        self.assertEqual(len(letters), 1)
        self.assertIn("the pipeline failed while processing it", json.loads(letters[0])["cause"])


if __name__ == "__main__":
    main()
