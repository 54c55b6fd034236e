"""Messages of syslog, taken by UDP, TCP and TLS, and sent to syslog-ng.   usage: syslog_connector_test.py PROGRAM"""
import json
import pathlib
import re
import socket
import ssl
import subprocess

from connectors import Run
from program import Program, Row, main
from syslog_server import SyslogNg
from waiting import wait_until

MESSAGES = ("<34>Mar  2 09:00:01 box su[17]: denied for root", "<165>1 2026-03-02T09:00:02Z box evnt - ID47 - \ufeffhello", "no time, no number")


class Syslog(Program):
    def begin(self, transport: str, more: str = "", event: str = "host: host, app: app, message: message, severity: severity, from: _sender") -> tuple[Run, int]:
        """With the port at which it listens."""
        self.path("rules.vpl", f'connector C = syslog(port: 0, transport: "{transport}"{more})\nconnector Out = file(path: "out.jsonl")\n'
                               f"stream Seen = Log.from(C) .emit({event}) .to(Out)\n")
        run = Run(self, "--state-dir", "state")
        wait_until(lambda: "listening for messages at" in run.said() or run.process.poll() is not None, run.said())
        found = re.search(r"listening for messages at 127\.0\.0\.1:(\d+)", run.said())
        assert found is not None, run.said()
        return run, int(found[1])

    def rows(self, run: Run, count: int) -> list[Row]:
        path = pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: path.exists() and path.read_text().count("\n") >= count, run.said())
        self.assertEqual(run.stop(), 0, run.said())
        return [json.loads(line) for line in path.read_text().splitlines()]

    def check(self, rows: list[Row]) -> None:
        self.assertEqual([(row["timestamp"][4:], row["host"], row["app"], row["message"], row["severity"], row["from"]) for row in rows],
                         [("-03-02T09:00:01Z", "box", "su", "denied for root", 2, "127.0.0.1"), ("-03-02T09:00:02Z", "box", "evnt", "hello", 5, "127.0.0.1")])
        bad = [json.loads(line) for line in pathlib.Path(self.path("state/dead-letters.jsonl")).read_text().splitlines()]
        self.assertEqual([each["raw"] for each in bad], [MESSAGES[2]])

    def test_datagrams(self) -> None:
        run, port = self.begin("udp")
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
            for message in (MESSAGES[2], *MESSAGES[:2]):
                sender.sendto(message.encode(), ("127.0.0.1", port))
        self.check(self.rows(run, 2))

    def test_lines_and_lengths(self) -> None:
        run, port = self.begin("tcp")
        with socket.create_connection(("127.0.0.1", port)) as sender:
            counted = MESSAGES[1].encode()
            sender.sendall(MESSAGES[2].encode() + b"\n" + MESSAGES[0].encode() + b"\n" + str(len(counted)).encode() + b" " + counted)
        self.check(self.rows(run, 2))

    def test_encrypted(self) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost",
                        "-keyout", self.path("key.pem"), "-out", self.path("cert.pem")], check=True, capture_output=True)
        run, port = self.begin("tls", ', certificate_file: "cert.pem", key_file: "key.pem"')
        with socket.create_connection(("127.0.0.1", port)) as plain, ssl.create_default_context(cafile=self.path("cert.pem")).wrap_socket(plain, server_hostname="localhost") as sender:
            for message in (MESSAGES[2], *MESSAGES[:2]):
                sender.sendall(f"{len(message.encode())} {message}".encode())
            # Whoever closes before it has read the other side's session tickets resets the connection, and what was sent may be lost.
            self.check(self.rows(run, 2))

    def test_common_event_format(self) -> None:
        run, port = self.begin("udp", ', format: "cef"', "product: deviceProduct, name: name, severity: severity, source: src")
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
            sender.sendto(b"<134>Mar  2 09:00:01 gate CEF:0|Acme|Gate|1.0|100|denied|7|src=10.0.0.1 spt=7", ("127.0.0.1", port))
        (row,) = self.rows(run, 1)
        self.assertEqual((row["product"], row["name"], row["severity"], row["source"]), ("Gate", "denied", 7, "10.0.0.1"))


class Sent(Program):
    def server(self, driver: str, transport: str) -> SyslogNg:
        if not SyslogNg.program:
            self.skipTest("syslog-ng is not installed")
        server = SyslogNg(driver, transport)
        self.addCleanup(server.close)
        return server

    def send(self, parameters: str, *texts: str) -> list[Row]:
        """Gives the dead letters."""
        self.path("rules.vpl", f'connector Log = syslog(host: "127.0.0.1", {parameters})\nstream Hot = Reading .emit(text: text, severity: "error") .to(Log)\n')
        self.path("events.jsonl", "".join(json.dumps({"type": "Reading", "text": text}) + "\n" for text in texts))
        refused = pathlib.Path(self.path("refused.jsonl", ""))
        self.run_program("run", "-q", "rules.vpl", "events.jsonl", "--dead-letter", "refused.jsonl")
        return [json.loads(line) for line in refused.read_text().splitlines()]

    def check_stored(self, driver: str, transport: str, more: str = "") -> None:
        server = self.server(driver, transport)
        trust = f', ca_file: "{server.certificate}"' if transport == "tls" else ""
        texts = [f"{i} is at 9{i} °C" for i in range(5)]
        self.assertEqual(self.send(f'port: {server.port}, transport: "{transport}"{trust}{more}', *texts), [])
        wait_until(lambda: len(server.messages()) >= 5, "5 messages")
        self.assertEqual(server.messages(), [f"err Hot {text}" for text in texts])

    def test_lengths_by_tls(self) -> None:
        self.check_stored("syslog", "tls")

    def test_lines_by_tcp(self) -> None:
        self.check_stored("network", "tcp")

    def test_lengths_by_tcp(self) -> None:
        self.check_stored("syslog", "tcp", ', framing: "length"')

    def test_lines_by_tls(self) -> None:
        self.check_stored("network", "tls", ', framing: "line"')

    def test_lines_where_lengths_are_wanted(self) -> None:
        server = self.server("syslog", "tcp")
        (refused,) = self.send(f'port: {server.port}, transport: "tcp"', "hot")
        self.assertIn('the server may require `framing: "length"`', refused["cause"])

    def test_a_message_that_no_datagram_holds(self) -> None:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", 0))
            server.settimeout(30)
            (refused,) = self.send(f"port: {server.getsockname()[1]}", "x" * 70_000, "hot")
            self.assertIn("is too large for a UDP datagram", refused["cause"])
            self.assertTrue(server.recv(1000).endswith(b"hot"))


if __name__ == "__main__":
    main()
