"""Answers that take their time, as clients get them.   usage: http_test.py PROGRAM"""
import http.client
import re
import socket
import time
import unittest

from servers import Server, main


def until_closed(connection: socket.socket) -> bytes:
    return b"".join(iter(lambda: connection.recv(1 << 16), b""))


class Requests(unittest.TestCase):
    def test_a_request_tells_who_asks(self) -> None:
        server = Server(self)
        client = server.connect()
        client.request("POST", "/path?query", "body")
        self.assertEqual(server.next().split()[2:], ["POST", "/path", "peer=127.0.0.1", "secure=false", "certificate=", "body"])

    def test_one_that_is_answered_has_not_gone(self) -> None:
        server = Server(self)
        client = server.connect()
        for body in ("one", "two"):
            client.request("GET", "/")
            server.tell(f"answer {server.request()} {body}")
            self.assertEqual(client.getresponse().read(), body.encode())
        client.close()
        self.assertNotIn("gone", "".join(server.wait_until_busy_with(0)))

    def test_one_whose_client_has_gone_is_told(self) -> None:
        server = Server(self)
        client = server.connect()
        client.request("GET", "/")
        number = server.request()
        client.close()
        self.assertEqual(server.next(), f"gone {number}")
        server.tell(f"answer {number} late", f"begin {number} late", f"send {number} late", f"end {number}")
        self.assertEqual(server.number(f"unsent {number}"), 0)

    def test_refusals_leave_the_connection_if_the_body_is_small(self) -> None:
        client = Server(self).connect()
        for size in (0, 10, 1000):
            client.request("POST", "/refused", "x" * size)
            answer = client.getresponse()
            self.assertEqual((answer.status, answer.read(), answer.getheader("Connection")), (403, b"refused", None))
        client.request("POST", "/refused", headers={"Content-Length": "1000000"})
        self.assertEqual(client.getresponse().getheader("Connection"), "close")

    def test_who_asks_without_reading_gets_all_the_same(self) -> None:
        server = Server(self)
        size, count = 100_000, 300
        with socket.create_connection(("127.0.0.1", server.port), 10) as client:
            client.sendall(f"GET /size?{size} HTTP/1.1\r\nHost: a\r\n\r\n".encode() * (count - 1) + f"GET /size?{size} HTTP/1.0\r\n\r\n".encode())
            time.sleep(0.2)  # a slow client: any delay will do
            said = until_closed(client)
        self.assertEqual((said.count(b"200 OK"), said.count(b"x")), (count, count * size))


def post(path: str, body: str, *headers: str) -> bytes:
    return "\r\n".join([f"POST {path} HTTP/1.1", "Host: a", f"Content-Length: {len(body)}", *headers, "", body]).encode()


def answers(connection: socket.socket) -> list[str]:
    """Status and body of each, until the server closes."""
    found = re.findall(r"HTTP/1.1 (\d+) .*?\r\n\r\n(.*?)(?=HTTP/1.1|\Z)", until_closed(connection).decode(), re.DOTALL)
    return [f"{status} {body}".strip() for status, body in found]


class Pipelined(unittest.TestCase):
    def setUp(self) -> None:
        self.server = Server(self)
        self.client = self.enterContext(socket.create_connection(("127.0.0.1", self.server.port), 10))

    def handled(self, count: int) -> list[str]:
        """The numbers of the next requests; no further one has come to the handler."""
        numbers = [self.server.request() for _ in range(count)]
        self.assertEqual([line for line in self.server.ask("busy") if line.startswith("request")], [])
        return numbers

    def test_answers_leave_in_the_order_of_the_requests(self) -> None:
        self.client.sendall(post("/pipelined", "a") + post("/pipelined", "b") + post("/pipelined", "c", "Connection: close"))
        first, second, third = self.handled(3)
        self.server.tell(f"answer {third} three", f"answer {second} two", f"answer {first} one")
        self.assertEqual(answers(self.client), ["200 one", "200 two", "200 three"])

    def test_another_path_waits_for_all_before_it(self) -> None:
        self.client.sendall(post("/pipelined", "a") * 2 + post("/pipelined/other", "b", "Connection: close"))
        first, second = self.handled(2)
        self.server.tell(f"answer {second} two")
        self.handled(0)
        self.server.tell(f"answer {first} one")
        self.server.tell(f"answer {self.server.request()} three")
        self.assertEqual(answers(self.client), ["200 one", "200 two", "200 three"])

    def test_nothing_follows_unless_the_handler_says_so(self) -> None:
        self.client.sendall(post("/plain", "a") * 2)
        self.handled(1)

    def test_refusals_and_interim_answers_keep_their_place(self) -> None:
        self.client.sendall(post("/pipelined", "a") + post("/pipelined", "b", "X-Refuse: yes"))
        (first,) = self.handled(1)
        self.server.tell(f"answer {first} one")
        self.client.sendall(post("/pipelined", "c") + post("/pipelined", "d", "Expect: 100-continue")[:-1])
        (third,) = self.handled(1)
        self.client.sendall(b"d" + b"POST /pipelined HTTP/1.1\r\nbroken\r\n\r\n")
        (fourth,) = self.handled(1)
        self.server.tell(f"answer {fourth} four", f"answer {third} three")
        *good, broken = answers(self.client)
        self.assertEqual([each for each in good if each != "100"], ["200 one", "403 refused", "200 three", "200 four"])
        self.assertNotIn("100", good[:3])
        self.assertTrue(broken.startswith("400 "), broken)

    def test_so_many_wait_at_most(self) -> None:
        self.client.sendall(post("/pipelined", "a") * 100)
        first, *_ = self.handled(64)
        self.server.tell(f"answer {first} one")
        self.handled(1)

    def test_all_are_told_whose_client_has_gone(self) -> None:
        self.client.sendall(post("/pipelined", "a") * 3)
        numbers = self.handled(3)
        self.client.close()
        self.assertEqual([self.server.next() for _ in numbers], [f"gone {number}" for number in numbers])

    def test_all_that_were_taken_are_answered_when_the_server_stops(self) -> None:
        self.client.sendall(post("/pipelined", "a") * 2)
        first, second = self.handled(2)
        self.server.tell("stop", f"answer {second} two")
        self.assertEqual(self.server.number("busy"), 1)
        self.server.tell(f"answer {first} one")
        self.assertEqual(answers(self.client), ["200 one", "200 two"])


class Streams(unittest.TestCase):
    def begin(self, server: Server, client: http.client.HTTPConnection, method: str = "GET") -> str:
        client.request(method, "/stream")
        number = server.request()
        server.tell(f"begin {number} first")
        return number

    def test_they_come_as_they_are_sent_and_leave_the_connection(self) -> None:
        server = Server(self)
        client = server.connect()
        for _ in range(2):
            number = self.begin(server, client)
            answer = client.getresponse()
            self.assertEqual([answer.getheader(name) for name in ("Content-Type", "X-Kind", "Transfer-Encoding")], ["text/event-stream", "stream", "chunked"])
            self.assertEqual(answer.read1(100), b"first")
            for text in ("second", "third"):
                server.tell(f"send {number} {text}")
                self.assertEqual(answer.read1(100), text.encode())
            server.tell(f"send {number} last", f"end {number}", f"send {number} late", f"end {number}")
            self.assertEqual(answer.read(), b"last")
        client.request("GET", "/")
        server.tell(f"send {number} for another", f"answer {number} for another", f"answer {server.request()} mine")
        self.assertEqual(client.getresponse().read(), b"mine")

    def test_old_clients_read_to_the_end_of_the_connection(self) -> None:
        server = Server(self)
        with socket.create_connection(("127.0.0.1", server.port), 10) as client:
            client.sendall(b"GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
            number = server.request()
            server.tell(f"begin {number} one", f"send {number}  two", f"end {number}")
            head, body = until_closed(client).split(b"\r\n\r\n")
        self.assertEqual(body, b"one two")
        self.assertIn(b"Connection: close", head)
        self.assertNotIn(b"chunked", head)

    def test_who_asks_for_the_head_gets_no_more(self) -> None:
        server = Server(self)
        client = server.connect()
        number = self.begin(server, client, "HEAD")
        self.assertEqual(client.getresponse().read(), b"")
        server.tell(f"send {number} more", f"end {number}")
        client.request("POST", "/echo", "next")
        self.assertEqual(client.getresponse().read(), b"next")

    def test_a_client_that_leaves_is_told(self) -> None:
        server = Server(self)
        client = server.connect()
        number = self.begin(server, client)
        client.getresponse().read1(5)
        client.close()
        server.until(f"^gone {number}$")

    def test_it_is_known_what_the_client_has_not_taken(self) -> None:
        server = Server(self)
        client = server.connect()
        number = self.begin(server, client)
        answer = client.getresponse()
        size = 30_000_000  # more than the system keeps for a connection
        server.until(f"^drained {number}$")
        server.tell(f"fill {number} {size}")
        self.assertGreater(server.number(f"unsent {number}"), size // 10)
        self.assertEqual(len(answer.read(size + 5)), size + 5)
        server.until(f"^drained {number}$")
        self.assertEqual(server.number(f"unsent {number}"), 0)

    def test_idle_ones_stay(self) -> None:
        server = Server(self, idle_limit=1)
        client, idle = server.connect(), socket.create_connection(("127.0.0.1", server.port), 10)
        number = self.begin(server, client)
        answer = client.getresponse()
        answer.read1(5)
        with idle:
            self.assertEqual(until_closed(idle), b"")
        time.sleep(2)  # longer than the timeouts, which must not apply
        server.tell(f"send {number} still")
        self.assertEqual(answer.read1(100), b"still")


class End(unittest.TestCase):
    def test_what_was_begun_is_finished(self) -> None:
        server = Server(self)
        idle, slow, stream = server.connect(), server.connect(), server.connect()
        idle.request("POST", "/echo", "one")
        self.assertEqual(idle.getresponse().read(), b"one")
        server.wait_until_busy_with(0)
        slow.request("GET", "/")
        number = server.request()
        stream.request("GET", "/")
        events = server.request()
        server.tell(f"begin {events} first")
        server.tell("stop")
        assert idle.sock is not None
        self.assertEqual(idle.sock.recv(1), b"")
        idle.close()
        with self.assertRaises(ConnectionRefusedError):
            server.connect().connect()
        server.wait_until_busy_with(2)
        server.tell(f"answer {number} done", f"end {events}")
        answer = slow.getresponse()
        self.assertEqual((answer.getheader("Connection"), answer.read()), ("close", b"done"))
        self.assertEqual(stream.getresponse().read(), b"first")
        slow.close()
        stream.close()
        server.wait_until_busy_with(0)

    def test_a_long_last_answer_arrives_at_a_slow_client(self) -> None:
        server = Server(self)
        size = 20_000_000
        with socket.create_connection(("127.0.0.1", server.port), 10) as client:
            client.sendall(f"GET /size?{size} HTTP/1.0\r\n\r\n".encode())
            time.sleep(3)  # a slow client: any delay will do
            self.assertEqual(until_closed(client).count(b"x"), size)


if __name__ == "__main__":
    main()
