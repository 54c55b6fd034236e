"""Many events that wait together: pipelined on one connection, and beside a client or a program that is slow.

usage: server_events_test.py PROGRAM"""
import contextlib
import http.client
import json
import socket
import threading
import time
import urllib.parse
import urllib.request
from typing import Any

from api import Api
from program import Program, main
from slow_program import slow_program

RUNNING = "stream Sums = T .window(2, sliding: 1) .aggregate(first: first(v), last: last(v)) .emit(first: first, last: last)"


def connect(api: Api) -> socket.socket:
    address = urllib.parse.urlsplit(api.url)
    return socket.create_connection((address.hostname, address.port), 60)


def post(program: str, body: object) -> bytes:
    text = json.dumps(body)
    return f"POST /api/v1/pipelines/{program}/events HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode()


def pipelined(api: Api, requests: list[bytes]) -> list[tuple[int, Any]]:
    """Status and body of each answer."""
    with connect(api) as client, client.makefile("rb") as answers:
        sender = threading.Thread(target=client.sendall, args=(b"".join(requests),))
        sender.start()
        found = []
        for _ in requests:
            status = int(answers.readline().split()[1])
            found.append((status, json.loads(answers.read(int(http.client.parse_headers(answers)["Content-Length"])))))
        sender.join()
    return found


class Pipelined(Program):
    def check_answers(self, api: Api, program: str) -> None:
        """Every seventh request is no event, and every eleventh is of a time to come; each other one has the window that it ends."""
        def body(v: int) -> object:
            event = {"event_type": "T", "fields": {"v": v}}
            return {} if v % 7 == 6 else event | {"timestamp": "2200-01-01T00:00:00Z"} if v % 11 == 10 else event

        before = None
        for v, (status, answer) in enumerate(pipelined(api, [post(program, body(v)) for v in range(1000)])):
            if v % 7 == 6 or v % 11 == 10:
                self.assertEqual(status, 400, (v, answer))
                self.assertIn("missing field" if v % 7 == 6 else "varpulis dlq list", answer["error"])
                continue
            expected: list[object] = [] if before is None else [{"first": before, "last": v}]
            self.assertEqual((status, [row["fields"] for row in answer["output_events"]]), (200, expected), v)
            before = v

    def test_each_request_gets_what_came_of_its_event(self) -> None:
        api = Api(self)
        self.check_answers(api, api.deploy(RUNNING))

    def test_what_was_answered_outlives_a_kill(self) -> None:
        api = Api(self, "--state-dir", "state")
        program = api.deploy(RUNNING)
        self.check_answers(api, program)
        api.kill()
        api.start()
        self.assertEqual([row["fields"] for row in api.inject(program, "T", v=1000)], [{"first": 999, "last": 1000}])


class Envelopes(Program):
    def test_members_beside_fields_are_readable_and_bare_nan_is_null(self) -> None:
        api = Api(self)
        program = api.deploy("stream Named = T .emit(v: v, site: site, id: id)\nstream Whole = U .emit()")
        events = [{"event_type": "T", "id": "a", "site": "north", "v": 0, "fields": {"v": float("nan")}},
                  {"event_type": "U", "id": "b", "site": "north", "fields": {"v": 1}}]
        answers = pipelined(api, [post(program, event) for event in events])
        self.assertEqual([row["fields"] for _, answer in answers for row in answer["output_events"]], [{"v": None, "site": "north", "id": "a"}, {"v": 1}])


class Others(Program):
    def test_a_program_that_turns_slow_holds_up_no_other_request(self) -> None:
        api = Api(self)
        spins = api.deploy(slow_program("v", where="v > 0"), name="spins")
        for _ in range(20):
            api.inject(spins, "T", v=0)
        with connect(api) as client:
            client.sendall(post(spins, {"event_type": "T", "v": 100_000}))
            for _ in range(20):
                self.assertEqual(api.call("GET", "/health/live").status, 200)
                time.sleep(0.01)
            client.setblocking(False)
            self.assertRaises(BlockingIOError, client.recv, 1)  # so all of that was answered during the step

    def test_a_follower_that_has_fallen_behind_gets_results_again(self) -> None:
        api = Api(self)
        program = api.deploy("stream Echo = T .emit(text: text)")
        with urllib.request.urlopen(f"{api.url}/api/v1/pipelines/{program}/logs", timeout=30) as stream:
            stream.readline()
            for _ in range(60):  # more than the system keeps for a connection
                api.inject(program, "T", text="x" * 500_000)
            lines: list[bytes] = []

            def read_to_the_end() -> None:
                with contextlib.suppress(OSError, http.client.HTTPException):
                    while not lines or lines[-1] and b"the end" not in lines[-1]:
                        lines.append(stream.readline()[:200])

            reader = threading.Thread(target=read_to_the_end)
            reader.start()
            while reader.is_alive():
                api.inject(program, "T", text="the end")
                reader.join(0.05)
        self.assertIn(b"the end", lines[-1])
        self.assertTrue(any(b"skipped" in line for line in lines))


if __name__ == "__main__":
    main()
