"""WebSockets on the side of the server, with a client of others.   usage: websocket_test.py PROGRAM"""
import http.client
import importlib
import importlib.util
import socket
import struct
import unittest
from typing import Any

from servers import Server, main

if importlib.util.find_spec("websocket"):
    websocket: Any = importlib.import_module("websocket")

HANDSHAKE = {"Connection": "keep-alive, Upgrade", "Upgrade": "WebSocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="}


@unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
class Sockets(unittest.TestCase):
    def connect(self, server: Server, path: str = "/talk", **options: object) -> Any:
        client = websocket.WebSocket(skip_utf8_validation=True)  # it takes its time for that
        self.addCleanup(client.shutdown)
        client.connect(f"ws://127.0.0.1:{server.port}{path}", timeout=10, **options)
        return client

    def end(self, client: Any) -> tuple[int, str]:
        """Code and reason of the server."""
        while True:
            kind, data = client.recv_data(control_frame=True)
            if kind == websocket.ABNF.OPCODE_CLOSE:
                return struct.unpack(">H", data[:2])[0], data[2:].decode()

    def test_messages_go_in_both_directions(self) -> None:
        server = Server(self)
        client = self.connect(server)
        number = server.request()
        client.send("hällo")
        server.until(f"^message {number} hällo$")
        server.tell(f"message {number} wörld", f"message {number} again")
        self.assertEqual([client.recv(), client.recv()], ["wörld", "again"])
        client.close()
        server.until(f"^gone {number}$")

    def test_messages_come_whole_however_they_are_sent(self) -> None:
        server = Server(self, message_bytes_max=3_000_000)
        client = self.connect(server, "/echo")
        for text in ("", "x" * 125, "x" * 126, "x" * 65536, "ä" * 1_500_000):
            client.send(text)
            self.assertEqual(client.recv(), text)
        frame = websocket.ABNF.create_frame
        client.send_frame(frame("one, ", websocket.ABNF.OPCODE_TEXT, 0))
        client.ping("there?")
        client.send_frame(frame("two", websocket.ABNF.OPCODE_CONT, 1))
        self.assertEqual(client.recv_data(control_frame=True), (websocket.ABNF.OPCODE_PONG, b"there?"))
        self.assertEqual(client.recv(), "one, two")

    def test_the_server_chooses_a_protocol(self) -> None:
        self.assertEqual(self.connect(Server(self), "/talk?b", subprotocols=["a", "b"]).getsubprotocol(), "b")

    def test_the_server_ends_it_with_a_reason(self) -> None:
        server = Server(self)
        client = self.connect(server)
        number = server.request()
        server.tell(f"close {number} 1001 the server stops", f"message {number} late")
        self.assertEqual(self.end(client), (1001, "the server stops"))
        client.close()
        self.assertNotIn("gone", "".join(server.ask("busy")))

    def test_what_is_not_taken_ends_it(self) -> None:
        server = Server(self, message_bytes_max=100)
        for code, payload, kind in ((1009, "x" * 101, websocket.ABNF.OPCODE_TEXT), (1003, b"x", websocket.ABNF.OPCODE_BINARY), (1007, b"\xff", websocket.ABNF.OPCODE_TEXT)):
            client = self.connect(server)
            number = server.request()
            client.send(payload, kind)
            self.assertEqual(self.end(client)[0], code)
            server.until(f"^gone {number}$")

    def test_a_client_that_does_not_answer_has_gone(self) -> None:
        server = Server(self, ping_interval=1)
        client = self.connect(server)
        number = server.request()
        with socket.create_connection(("127.0.0.1", server.port), 10) as silent:
            silent.sendall(b"GET /talk HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in HANDSHAKE.items()).encode() + b"\r\n")
            dead = server.request()
            for _ in range(2):  # are answered
                self.assertEqual(client.recv_data(control_frame=True)[0], websocket.ABNF.OPCODE_PING)
            server.until(f"^gone {dead}$")
        server.tell(f"message {number} there")
        self.assertEqual(client.recv(), "there")

    def test_it_is_known_what_the_client_has_not_taken(self) -> None:
        server = Server(self)
        client = self.connect(server)
        number = server.request()
        text = "x" * 1_000_000
        server.tell(*[f"long_message {number} {len(text)}"] * 20)
        self.assertGreater(server.number(f"unsent {number}"), 1_000_000)
        for _ in range(20):
            self.assertEqual(client.recv(), text)
        server.until(f"^drained {number}$")
        self.assertEqual(server.number(f"unsent {number}"), 0)


class Handshakes(unittest.TestCase):
    def ask(self, server: Server, headers: dict[str, str]) -> http.client.HTTPResponse:
        client = server.connect()
        client.request("GET", "/echo", headers=headers)
        return client.getresponse()

    def test_the_key_is_answered_and_nothing_else_is_agreed_on(self) -> None:
        answer = self.ask(Server(self), HANDSHAKE | {"Sec-WebSocket-Protocol": "a, b", "Sec-WebSocket-Extensions": "permessage-deflate"})
        self.assertEqual((answer.status, answer.getheader("Sec-WebSocket-Accept")), (101, "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="))
        self.assertEqual((answer.getheader("Sec-WebSocket-Protocol"), answer.getheader("Sec-WebSocket-Extensions")), (None, None))

    def test_wrong_ones_are_refused_with_the_reason(self) -> None:
        server = Server(self)
        answer = self.ask(server, HANDSHAKE | {"Sec-WebSocket-Version": "8"})
        self.assertEqual((answer.status, answer.getheader("Sec-WebSocket-Version")), (426, "13"))
        self.assertEqual(self.ask(server, HANDSHAKE | {"Sec-WebSocket-Key": "short"}).status, 400)
        self.assertEqual(self.ask(server, HANDSHAKE | {"Upgrade": "h2c"}).status, 200)
        client = server.connect()
        client.request("GET", "/")
        server.tell(f"upgrade {server.request()}")
        self.assertEqual(client.getresponse().status, 426)


if __name__ == "__main__":
    main()
