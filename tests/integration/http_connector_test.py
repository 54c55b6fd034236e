"""Programs that take events by HTTP and send their alerts on by HTTP, while they are killed.

usage: http_connector_test.py PROGRAM [--kills N] [--seed N]
"""
import argparse
import collections
import concurrent.futures
import datetime
import http.client
import http.server
import json
import pathlib
import random
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Mapping
from typing import Any

from connectors import output_rolled_back
from program import SLOWDOWN, Program, Row, assert_names, main, terminate
from receiver import Receiver
from sources import installed
from waiting import wait_until

from server import free_port

Answer = tuple[int, Any]
KEPT = ("-q", "--state-dir", "state", "--checkpoint-interval", "200ms")


class HttpProgram(Program):
    """What tests of both directions need."""

    def begin(self, rules: str, *options: str) -> "subprocess.Popen[str]":
        self.path("rules.vpl", rules)
        return self.begin_again(*options)

    def begin_again(self, *options: str) -> "subprocess.Popen[str]":
        process = subprocess.Popen([self.program, "run", "rules.vpl", *options], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def end(self, process: "subprocess.Popen[str]") -> tuple[list[Row], str]:
        """Stops it in good order. Returns its rows and what it said."""
        terminate(process)
        out, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0, said)
        return [json.loads(line) for line in out.splitlines()], said

    def certificate(self) -> str:
        """A file with a certificate for 127.0.0.1, and another one with its key beside it."""
        path = self.path("own.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", self.path("own.key"), "-out", path], check=True, capture_output=True, timeout=30)
        return path

    def rows(self, name: str) -> list[Row]:
        file = pathlib.Path(self.folder.name, name)
        if not file.exists():
            return []
        return [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines() if line.endswith("}")]


class WebHook(HttpProgram):
    kills = 6
    seed = 1

    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()

    def hook(self, parameters: str = "") -> str:
        return f"connector Hook = http(port: {self.port}{parameters})\n"

    def wait_until_it_listens(self, process: "subprocess.Popen[str]") -> str:
        assert process.stderr is not None
        said = ""
        while "listening for events at" not in said:
            line = process.stderr.readline()
            self.assertNotEqual(line, "", said)
            said += line
        return said

    def ask(self, method: str, path: str, body: str | bytes = "", headers: Mapping[str, str] | None = None) -> Answer:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30 * SLOWDOWN)
        try:
            connection.request(method, path, body, dict(headers or {}))
            answer = connection.getresponse()
            text = answer.read()
            return answer.status, json.loads(text) if text else None
        finally:
            connection.close()

    def post(self, body: str, **headers: str) -> Answer:
        return self.ask("POST", "/events", body, {name.replace("_", "-"): value for name, value in headers.items()})

    def test_events_come_in_all_forms(self) -> None:
        process = self.begin(self.hook() + "stream All = Order.from(Hook) .emit(id: id, value: value)")
        self.assertIn(f"http://127.0.0.1:{self.port}/events", self.wait_until_it_listens(process))
        json_type, text_type = "application/json", "text/plain; charset=utf-8"
        for count, body, content_type in ((1, '{"id": 1}', json_type), (2, '[{"id": 2}, {"id": 3}]', json_type), (2, '{"id": 4}\n{"id": 5}\n', "application/x-ndjson"),
                                          (1, '{\n  "id":\n  6\n}\n', "application/x-www-form-urlencoded"), (0, "[]", json_type), (2, "7.5\nwarm\n", text_type)):
            self.assertEqual(self.post(body, Content_Type=content_type), (200, {"status": "ok", "count": count}), body)
        rows, _ = self.end(process)
        self.assertEqual([row.get("id") for row in rows[:6]], [1, 2, 3, 4, 5, 6])
        self.assertEqual([row.get("value") for row in rows[6:]], [7.5, "warm"])

    def test_requests_that_are_no_events_are_refused_with_the_reason(self) -> None:
        process = self.begin(self.hook(', path: "/in", api_key: "open sesame"') + "stream All = Order.from(Hook) .emit(id: id)")
        self.wait_until_it_listens(process)
        key = {"X-API-Key": "open sesame"}
        self.assertEqual(self.ask("GET", "/health"), (200, {"status": "ok"}))
        for status, reason, method, path, body, headers in (
                (404, "/in", "POST", "/out", "{}", key), (401, "key", "POST", "/in", "{}", {}), (401, "key", "POST", "/in", "{}", {"X-API-Key": "open"}),
                (405, "POST", "GET", "/in", "", key), (415, "application/json", "POST", "/in", "<a/>", key | {"Content-Type": "application/xml"}),
                (400, "event 2", "POST", "/in", '{"id": 1}\n{"id": }', key), (400, "event 1", "POST", "/in", "[1]", key), (400, "empty", "POST", "/in", " \n", key),
                (400, "UTF-8", "POST", "/in", b'{"id": "\xff"}', key), (413, "16 MiB", "POST", "/in", b" " * ((16 << 20) + 1), key)):
            answer = self.ask(method, path, body, headers)
            self.assertEqual(answer[0], status, (answer, body[:20]))
            self.assertIn(reason, answer[1]["error"])
        self.assertEqual(self.ask("POST", "/in", '{"id": 7}', {"Authorization": "Bearer open sesame"}), (200, {"status": "ok", "count": 1}))
        self.assertEqual([row["id"] for row in self.end(process)[0]], [7])

    def test_topics_are_paths_below(self) -> None:
        process = self.begin(self.hook() + 'stream Orders = Order.from(Hook, topic: "shop/orders") .emit(id: id)\nstream Returns = Return.from(Hook, topic: "returns") .emit(id: id)')
        self.wait_until_it_listens(process)
        self.assertEqual([self.ask("POST", f"/events{path}", '{"id": 1}')[0] for path in ("/shop/orders", "/returns", "", "/shop", "/other")], [200, 200, 404, 404, 404])
        self.assertEqual([row["event_type"] for row in self.end(process)[0]], ["Orders", "Returns"])

    def test_one_connection_serves_many_requests_and_none_waits_for_another(self) -> None:
        process = self.begin(self.hook() + "stream Sum = Order.from(Hook) .window(200) .aggregate(n: count(), sum: sum(id)) .emit(n: n, sum: sum)", *KEPT[1:])
        self.wait_until_it_listens(process)

        def send(client: int) -> None:
            connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
            for i in range(10):
                connection.request("POST", "/events", json.dumps({"id": client * 10 + i}))
                self.assertEqual(json.loads(connection.getresponse().read()), {"status": "ok", "count": 1})
            connection.close()
        with concurrent.futures.ThreadPoolExecutor(20) as clients:
            list(clients.map(send, range(20)))
        self.assertEqual([(row["n"], row["sum"]) for row in self.end(process)[0]], [(200, 199 * 100)])

    def test_a_request_with_a_known_key_is_not_taken_again(self) -> None:
        process = self.begin(self.hook() + 'connector Out = file(path: "out.jsonl")\nstream All = Order.from(Hook) .emit(id: id) .to(Out)', *KEPT)
        self.wait_until_it_listens(process)
        self.assertEqual([self.post('{"id": 1}', Idempotency_Key="one")[0] for _ in range(3)], [200] * 3)
        self.assertEqual(self.post('{"id": 2}', Idempotency_Key="one")[0], 422)
        process.kill()
        process.wait()
        process = self.begin_again(*KEPT)
        self.wait_until_it_listens(process)
        self.assertEqual(self.post('{"id": 1}', Idempotency_Key="one"), (200, {"status": "ok", "count": 1}))
        self.assertEqual(self.post('{"id": 3}', Idempotency_Key="two"), (200, {"status": "ok", "count": 1}))
        self.end(process)
        self.assertEqual([row["id"] for row in self.rows("out.jsonl")], [1, 3])

    def test_events_without_a_time_have_that_of_their_arrival(self) -> None:
        process = self.begin(self.hook() + "stream All = Order.from(Hook) .emit(id: id)")
        self.wait_until_it_listens(process)
        before = datetime.datetime.now(datetime.UTC)
        self.post('{"id": 1}')
        rows, _ = self.end(process)
        self.assertLess(abs((datetime.datetime.fromisoformat(rows[0]["timestamp"]) - before).total_seconds()), 5)

    def test_with_a_certificate_it_is_https(self) -> None:
        certificate = self.certificate()
        process = self.begin(self.hook(', certificate_file: "own.pem", key_file: "own.key"') + "stream All = Order.from(Hook) .emit(id: id)")
        self.assertIn(f"https://127.0.0.1:{self.port}/events", self.wait_until_it_listens(process))
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=30, context=ssl.create_default_context(cafile=certificate))
        for i in range(2):
            connection.request("POST", "/events", json.dumps({"id": i}))
            self.assertEqual(json.loads(connection.getresponse().read()), {"status": "ok", "count": 1})
        connection.close()
        self.assertEqual([row["id"] for row in self.end(process)[0]], [0, 1])

    def test_a_program_without_room_says_so_and_goes_on(self) -> None:
        alerts = free_port()
        process = self.begin(self.hook() + f'connector Alerts = http(url: "http://127.0.0.1:{alerts}")\n'
                             "stream S = Order.from(Hook) .where(id == 1) .emit(ballast: range(40000)) .to(Alerts)\n"
                             'connector Out = file(path: "out.jsonl")\nstream All = Order .emit(id: id) .to(Out)', *KEPT)
        self.wait_until_it_listens(process)
        self.assertEqual(self.post('{"id": 1}\n' * 50)[0], 200)  # their rows are more than the sink holds
        large = "\n".join(json.dumps({"id": 2, "text": "x" * 1_000_000}) for _ in range(13))
        with concurrent.futures.ThreadPoolExecutor(200) as clients:
            waiting = [clients.submit(self.post, large) for _ in range(7)]

            def is_one_answered() -> bool:
                if any(answer.done() for answer in waiting):
                    return True
                waiting.append(clients.submit(self.post, '{"id": 3}'))
                return False

            wait_until(is_one_answered, "an answer", interval=0.2)
            receiver = Receiver(port=alerts)
            self.addCleanup(receiver.server_close)
            self.addCleanup(receiver.shutdown)
            answers = [answer.result(60 * SLOWDOWN) for answer in waiting]
        self.assertEqual({status for status, _ in answers}, {200, 503}, answers)
        taken = sum(answer["count"] for status, answer in answers if status == 200)
        wait_until(lambda: len(self.rows("out.jsonl")) >= 50 + taken, "all are read")
        self.end(process)
        self.assertEqual(len(self.rows("out.jsonl")), 50 + taken)

    def test_bodies_may_come_in_pieces(self) -> None:
        process = self.begin(self.hook() + "stream All = Order.from(Hook) .emit(id: id)")
        self.wait_until_it_listens(process)
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        connection.request("POST", "/events", iter([b'{"id"', b": 1}"]))
        self.assertEqual(json.loads(connection.getresponse().read())["count"], 1)
        # The next request may come before the answer, and a body may wait until it is wanted.
        assert connection.sock is not None
        one = b'POST /events HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{"id": 2}'
        connection.sock.sendall(one + one.replace(b"2}", b"3}") + b"POST /events HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n")
        said = b""
        while b"100 Continue" not in said:
            said += connection.sock.recv(4096)
        connection.sock.sendall(b'{"id": 4}')
        while said.count(b"200 OK") < 3:
            said += connection.sock.recv(4096)
        connection.close()
        self.assertEqual([row["id"] for row in self.end(process)[0]], [1, 2, 3, 4])

    def test_a_port_that_is_taken_is_told(self) -> None:
        with socket.socket() as other:
            other.bind(("127.0.0.1", self.port))
            other.listen()
            process = self.begin(self.hook() + "stream All = Order.from(Hook) .emit(id: id)")
            _, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 1)
        self.assertIn(f"127.0.0.1:{self.port} is already in use", said)

    def test_nothing_is_lost_when_the_program_is_killed(self) -> None:
        chance = random.Random(self.seed)
        rules = self.hook() + 'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(Hook) .emit(id: id) .to(Out)'
        process = self.begin(rules, *KEPT)
        self.wait_until_it_listens(process)
        is_over = threading.Event()

        def send(client: int) -> int:
            """Repeats each request until it is answered. Returns how many there were."""
            sent = 0
            while not is_over.is_set():
                body = "\n".join(json.dumps({"id": f"{client}-{sent}-{i}"}) for i in range(3))
                while True:
                    try:
                        status, _ = self.post(body, Idempotency_Key=f"{client}-{sent}")
                    except (OSError, http.client.HTTPException):
                        status = 0
                    if status == 200:
                        break
                    self.assertIn(status, (0, 503))
                    time.sleep(0.02)
                sent += 1
            return sent
        with concurrent.futures.ThreadPoolExecutor(8) as clients:
            counts = [clients.submit(send, client) for client in range(8)]
            try:
                for _ in range(self.kills):
                    time.sleep(0.2 + chance.random() * 0.5)
                    process.kill()
                    process.wait()
                    process = self.begin_again(*KEPT)
            finally:
                is_over.set()
            expected = {f"{client}-{request}-{i}" for client, count in enumerate(counts) for request in range(count.result(60)) for i in range(3)}
        self.end(process)
        seen = collections.Counter(row["id"] for row in self.rows("out.jsonl"))
        self.assertEqual(expected - set(seen), set())
        self.assertEqual(seen.total(), len(expected))
        print(f"{len(expected)} events in {len(expected) // 3} requests, {self.kills} kills: each is there once", file=sys.stderr)


class Posts(HttpProgram):
    def setUp(self) -> None:
        super().setUp()
        self.receiver = Receiver()
        self.addCleanup(self.receiver.server_close)
        self.addCleanup(self.receiver.shutdown)

    def rules(self, parameters: str = "") -> str:
        url = f"http://127.0.0.1:{self.receiver.server_port}/hook"
        return f'connector Alerts = http(url: "{url}"{parameters})\nstream Hot = Reading .where(value > 90) .emit(value: value) .to(Alerts)'

    def send(self, rules: str, values: list[int], *options: str) -> str:
        self.path("rules.vpl", rules)
        self.path("events.jsonl", "".join(json.dumps({"type": "Reading", "timestamp": f"2026-01-01T00:00:{i:02}Z", "value": value}) + "\n" for i, value in enumerate(values)))
        return self.run_program("run", "rules.vpl", "events.jsonl", *options).stderr

    def values(self) -> list[int]:
        return [json.loads(line)["value"] for _, body, _ in self.receiver.requests for line in body.splitlines()]

    def test_each_row_is_a_request(self) -> None:
        self.send(self.rules(', token: "word", headers: "X-From: here\\nX-Two: 2"'), [95, 20, 96, 97])
        self.assertEqual(self.values(), [95, 96, 97])
        self.assertEqual(self.receiver.connections, 1)
        path, body, headers = self.receiver.requests[0]
        self.assertEqual(path, "/hook")
        self.assertEqual(json.loads(body)["event_type"], "Hot")
        self.assertEqual([headers[name] for name in ("Content-Type", "Authorization", "X-From", "X-Two")], ["application/json", "Bearer word", "here", "2"])
        self.assertEqual(len({headers["Idempotency-Key"] for _, _, headers in self.receiver.requests}), 3)

    def test_certificates_are_verified(self) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate(), self.path("own.key"))
        self.receiver = Receiver(context)
        self.addCleanup(self.receiver.server_close)
        self.addCleanup(self.receiver.shutdown)
        self.send(self.rules(', ca_file: "own.pem"').replace("http://", "https://"), [91, 92])
        self.assertEqual(self.values(), [91, 92])
        process = self.begin(self.rules().replace("http://", "https://"), "events.jsonl")
        assert process.stderr is not None
        self.assertIn("is signed by an unknown authority", process.stderr.readline())
        process.kill()
        self.assertEqual(self.values(), [91, 92])

    def test_lookups_know_the_same_certificates(self) -> None:
        if not installed("http"):
            self.skipTest("varpulis_http.so is not built")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate(), self.path("own.key"))
        self.receiver = Receiver(context)
        self.addCleanup(self.receiver.server_close)
        self.addCleanup(self.receiver.shutdown)
        self.receiver.answers = [(200, {}, '{"name": "Ada"}')]
        rules = f'connector Crm = http(url: "https://127.0.0.1:{self.receiver.server_port}/", method: "POST", ca_file: "own.pem")\n'
        rows, said = self.simulate(rules + "stream S = T .enrich(Crm, key: id, fields: [name]) .emit(name: name)", [{"id": 1}])
        self.assertEqual(rows, [{"name": "Ada"}], said)

    def test_rows_go_together_if_that_is_wanted(self) -> None:
        self.send(self.rules(", batch_size: 10"), list(range(91, 116)))
        self.assertEqual(self.values(), list(range(91, 116)))
        self.assertEqual([len(body.splitlines()) for _, body, _ in self.receiver.requests], [10, 10, 5])
        self.assertEqual(self.receiver.requests[0][2]["Content-Type"], "application/x-ndjson")

    def test_what_may_pass_is_tried_again_and_what_is_refused_is_not(self) -> None:
        self.receiver.answers = [(503, {"Retry-After": "2"}, "later"), (200, {}, ""), (400, {}, "no such\nfield"), (0, {}, ""), (204, {}, "")]
        start = time.monotonic()
        said = self.send(self.rules(), [91, 92, 93])
        self.assertGreaterEqual(time.monotonic() - start, 2)
        self.assertEqual(self.values(), [91, 91, 92, 93, 93])
        keys = [headers["Idempotency-Key"] for _, _, headers in self.receiver.requests]
        self.assertEqual((keys[0], keys[3], len(set(keys))), (keys[1], keys[4], 3))
        assert_names(said, "1 row", "Alerts", f"127.0.0.1:{self.receiver.server_port}", "400 Bad Request", "no such")

    def test_after_a_crash_rows_have_the_same_keys(self) -> None:
        port = free_port()
        rules = self.rules().replace("Reading .where", "Reading.from(Hook) .where") + f"\nconnector Hook = http(port: {port})"
        # No checkpoint counts what was sent before the end. The first row comes again only if its receipt was not written yet.
        self.receiver.answers += [(200, {}, ""), (503, {"Retry-After": "3600"}, "")]
        process = self.begin(rules, "-q", "--state-dir", "state", "--checkpoint-interval", "1h")
        assert process.stderr is not None
        process.stderr.readline()
        for value in (95, 96):
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
            connection.request("POST", "/events", json.dumps({"value": value}))
            self.assertEqual(connection.getresponse().status, 200)
            connection.close()
        before = self.receiver.wait_for(2)
        process.kill()
        process.wait()
        process = self.begin_again("-q", "--state-dir", "state")
        after = self.receiver.wait_for(3)[2:]
        if after[-1][1] != before[-1][1]:
            after = self.receiver.wait_for(4)[2:]
        self.end(process)
        self.assertEqual([(body, headers["Idempotency-Key"]) for _, body, headers in before[-len(after):]], [(body, headers["Idempotency-Key"]) for _, body, headers in after])


class Feed(http.server.ThreadingHTTPServer):
    """Numbers from 1 as server-sent events, some at a time; goes on behind the one that the client names."""

    def __init__(self, last: int) -> None:
        super().__init__(("127.0.0.1", 0), FeedConnection)
        self.last = last
        self.asked_from: list[int] = []
        self.daemon_threads = True
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:  # the program was killed
        pass


class FeedConnection(http.server.BaseHTTPRequestHandler):
    server: Feed

    def do_GET(self) -> None:
        first = int(self.headers.get("Last-Event-ID", "0")) + 1
        self.server.asked_from.append(first)
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream; charset=utf-8")
        self.end_headers()
        for number in range(first, min(first + 40, self.server.last + 1)):
            self.wfile.write(f': heartbeat\nevent: Order\nid: {number}\ndata: {{"id":\ndata: {number}}}\n\n'.encode())
            time.sleep(0.002)
        while first > self.server.last:  # nothing new
            time.sleep(0.1)
            self.wfile.write(b":\n")

    def log_message(self, *_: object) -> None:
        pass


class Streams(HttpProgram):
    def test_a_stream_of_events_goes_on_where_it_was(self) -> None:
        feed = Feed(100)
        self.addCleanup(feed.server_close)
        self.addCleanup(feed.shutdown)
        process = self.begin(f'connector Feed = http(url: "http://127.0.0.1:{feed.server_port}/feed")\nconnector Out = file(path: "out.jsonl")\n'
                             "stream All = Order.from(Feed) .emit(id: id) .to(Out)", *KEPT)
        wait_until(lambda: len(feed.asked_from) >= 2 and len(self.rows("out.jsonl")) > 50, "the second request")
        process.kill()
        process.wait()
        with output_rolled_back(self.path("out.jsonl")):
            process = self.begin_again(*KEPT)
        wait_until(lambda: len(self.rows("out.jsonl")) >= 100, "all rows")
        self.end(process)
        self.assertEqual([row["id"] for row in self.rows("out.jsonl")], list(range(1, 101)), feed.asked_from)


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=WebHook.kills)
    options.add_argument("--seed", type=int, default=WebHook.seed)
    given, rest = options.parse_known_args()
    WebHook.kills, WebHook.seed = given.kills, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
