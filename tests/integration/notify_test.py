"""Alerts reach people: by webhook, mail, Slack and syslog, also when the other side is away for a while."""
import contextlib
import importlib.util
import json
import pathlib
import queue
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

from http_connector_test import HttpProgram
from program import Row, assert_names, main, read_until
from receiver import Receiver

from server import free_port

HOT = "stream Hot = Reading .where(value > 90)"


class MailServer:
    def __init__(self, port: int, *options: str) -> None:
        self.process = subprocess.Popen([sys.executable, str(pathlib.Path(__file__).with_name("mail_server.py")), "--port", str(port), *options],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.mails: queue.Queue[Row] = queue.Queue()
        assert self.process.stdout is not None
        assert self.process.stdout.readline() == "ready\n"
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        assert self.process.stdout is not None
        for line in self.process.stdout:
            self.mails.put(json.loads(line))

    def next(self) -> Row:
        return self.mails.get(timeout=30)

    def close(self) -> None:
        self.process.communicate(timeout=30)


class Notify(HttpProgram):
    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()

    def readings(self, *values: int) -> None:
        self.path("events.jsonl", "".join(json.dumps({"type": "Reading", "timestamp": f"2026-01-01T00:00:{i:02}Z", "machine": "press", "value": value}) + "\n"
                                          for i, value in enumerate(values)))

    def run_rules(self, rules: str, *options: str) -> str:
        self.path("rules.vpl", rules)
        return self.run_program("run", "rules.vpl", "events.jsonl", *options).stderr

    @contextlib.contextmanager
    def receiver(self, port: int = 0) -> Iterator[Receiver]:
        server = Receiver(port=port)
        try:
            yield server
        finally:
            server.shutdown()
            server.server_close()

    @contextlib.contextmanager
    def mail_server(self, *options: str) -> Iterator[MailServer]:
        if importlib.util.find_spec("aiosmtpd") is None:
            self.skipTest("aiosmtpd is not installed")
        server = MailServer(self.port, *options)
        try:
            yield server
        finally:
            server.close()

    def mail(self, parameters: str = "") -> str:
        return f'connector Mail = email(host: "127.0.0.1", port: {self.port}, from: "Règles <rules@example.com>", to: ["ann@example.com", "bob@example.com"]{parameters})\n'


class Webhooks(Notify):
    def test_an_alert_is_posted_and_printed(self) -> None:
        self.readings(95, 20, 96)
        with self.receiver() as server:
            said = self.run_rules(f'{HOT} .alert(webhook: "http://127.0.0.1:{server.server_port}/hook?key=secret", message: "{{machine}} is at {{value}}") .emit()')
            bodies = [json.loads(body) for _, body, _ in server.requests]
        self.assertEqual(bodies[0], {"event_type": "alert", "timestamp": "2026-01-01T00:00:00Z", "text": "press is at 95", "stream": "Hot", "severity": "medium"})
        self.assertEqual([body["text"] for body in bodies], ["press is at 95", "press is at 96"])
        self.assertIn("ALERT [Hot] press is at 95\n", said)
        self.assertNotIn("secret", said)

    def test_one_that_is_away_does_not_hold_up_the_program(self) -> None:
        """What it missed comes after it is back, and after a restart in between."""
        source = free_port()
        rules = f'connector In = http(port: {source})\nstream Hot = Reading.from(In) .alert(webhook: "http://127.0.0.1:{self.port}/", message: "{{value}}") .emit(value: value)'
        process = self.begin(rules, "--state-dir", "state", "--checkpoint-interval", "100ms")
        assert process.stdout is not None and process.stderr is not None
        process.stderr.readline()
        self.assertEqual(self.send(source, 1, 2), 200)
        self.assertEqual([json.loads(process.stdout.readline())["value"] for _ in range(2)], [1, 2])
        time.sleep(0.5)  # checkpoints go on
        process.kill()
        process.wait()
        process = self.begin_again("--state-dir", "state", "--checkpoint-interval", "100ms")
        assert process.stderr is not None
        process.stderr.readline()
        self.assertEqual(self.send(source, 3), 200)
        _, said = self.end(process)
        self.assertIn(f"3 alerts for 127.0.0.1:{self.port} wait in the checkpoint, and the next run will send them", said)
        with self.receiver(self.port) as server:
            process = self.begin_again("--state-dir", "state")
            texts = [json.loads(body)["text"] for _, body, _ in server.wait_for(3)]
            _, said = self.end(process)
            self.assertEqual(len(server.requests), 3)
        self.assertEqual(texts, ["1", "2", "3"])
        self.assertNotIn("wait in the checkpoint", said)
        process = self.begin_again("--state-dir", "state")  # and they do not come again
        self.assertNotIn("alerts for", read_until(process.stderr, "\n") + self.end(process)[1])

    def send(self, port: int, *values: int) -> int:
        import http.client
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        connection.request("POST", "/events", json.dumps([{"value": value} for value in values]))
        status = connection.getresponse().status
        connection.close()
        return status

    def test_what_is_refused_is_kept_with_the_reason(self) -> None:
        self.readings(95, 96, 97)
        with self.receiver() as server:
            server.answers = [(200, {}, ""), (404, {}, "no such hook")]
            said = self.run_rules(f'{HOT} .alert(webhook: "http://127.0.0.1:{server.server_port}/", message: "{{value}}") .emit()')
            self.assertEqual(len(server.requests), 3)
        assert_names(said, "1 alert", f"127.0.0.1:{server.server_port}", "404 Not Found: no such hook", "varpulis-dlq.jsonl")
        kept = self.rows("varpulis-dlq.jsonl")
        self.assertEqual([json.loads(row["raw"])["text"] for row in kept], ["96"])
        self.assertEqual(kept[0]["connector"], f"127.0.0.1:{server.server_port}")
        self.assertIn("404", kept[0]["cause"])

    def test_a_run_over_a_file_ends_although_nobody_is_there(self) -> None:
        self.readings(95)
        said = self.run_rules(f'{HOT} .alert(webhook: "http://127.0.0.1:{self.port}/", message: "{{value}}") .emit()')
        self.assertIn(f"1 alert could not be delivered to 127.0.0.1:{self.port}: the pipeline stopped before delivery: 127.0.0.1:{self.port} refused the connection", said)
        self.assertEqual([json.loads(row["raw"])["text"] for row in self.rows("varpulis-dlq.jsonl")], ["95"])

    def test_simulate_sends_nothing(self) -> None:
        with self.receiver() as server:
            _, said = self.simulate(f'stream S = T .alert(webhook: "http://127.0.0.1:{server.server_port}/") .emit()', [{"id": 1}, {"id": 2}])
            self.assertEqual(server.requests, [])
        self.assertIn("2 alerts were printed and not sent: this command opens no connectors", said)

    def test_slack_gets_texts(self) -> None:
        self.readings(95)
        with self.receiver() as server:
            slack = f'connector Channel = slack(webhook_url: "http://127.0.0.1:{server.server_port}/services/T0/B0/xyz")\n'
            self.run_rules(slack + f'{HOT} .alert(to: Channel, message: "<{{machine}}> & more") .emit(machine: machine, value: value) .to(Channel)')
            self.assertEqual([json.loads(body) for _, body, _ in server.requests], [{"text": "&lt;press&gt; &amp; more"}, {"text": "machine: press, value: 95"}])


class Mails(Notify):
    def test_alerts_of_a_short_time_go_in_one_mail(self) -> None:
        self.readings(95, 96, 97)
        with self.mail_server() as server:
            self.run_rules(self.mail() + f'{HOT} .alert(to: Mail, message: "{{machine}} läuft heiß: {{value}} °C") .emit()')
            mail = server.next()
            self.assertTrue(server.mails.empty())
        self.assertEqual((mail["from"], mail["to"], mail["sender"]), ("rules@example.com", ["ann@example.com", "bob@example.com"], "Règles <rules@example.com>"))
        self.assertEqual(mail["subject"], "Hot: 3 alerts")
        self.assertTrue(mail["text"].startswith("press läuft heiß: 95 °C\nHot, 2026-01-01T00:00:00Z\n\npress läuft heiß: 96 °C\n"), mail["text"])

    def test_a_row_says_its_subject_and_text(self) -> None:
        self.readings(95)
        with self.mail_server() as server:
            self.run_rules(self.mail() + f'{HOT} .emit(subject: "The press, " + machine, text: "too hot\\nfar too hot") .to(Mail, to: "eve@example.com")')
            mail = server.next()
        self.assertEqual((mail["to"], mail["subject"]), (["eve@example.com"], "The press, press: too hot"))
        self.assertTrue(mail["text"].startswith("too hot\nfar too hot\n"))

    def test_the_password_goes_out_encrypted(self) -> None:
        self.readings(95)
        secure = ("--certificate", self.certificate(), "--key", self.path("own.key"))
        for encryption, options in (("starttls", secure), ("tls", (*secure, "--implicit"))):
            with self.subTest(encryption), self.mail_server("--user", "rules", "--password", "open sesame", *options) as server:
                self.run_rules(self.mail(f', encryption: "{encryption}", ca_file: "own.pem", username: "rules", password: "open sesame"') + f"{HOT} .alert(to: Mail) .emit()")
                mail = server.next()
                self.assertTrue(mail["tls"])
                self.assertTrue(mail["text"].startswith("machine: press, value: 95\n"), mail["text"])

    def test_mail_that_the_server_does_not_take_yet_is_sent_again(self) -> None:
        self.readings(95)
        with self.mail_server("--busy", "2") as server:
            self.run_rules(self.mail() + f"{HOT} .alert(to: Mail) .emit()")
            server.next()

    def test_a_slow_answer_to_the_mail_is_waited_for(self) -> None:
        self.readings(95)
        with self.mail_server("--slow", "1.5") as server:
            said = self.run_rules(self.mail(", timeout: 1s") + f"{HOT} .alert(to: Mail) .emit()")
            server.next()
            self.assertTrue(server.mails.empty(), said)
        self.assertNotIn("could not be delivered to", said)

    def test_a_recipient_who_is_put_off_gets_it_later_and_holds_up_no_other(self) -> None:
        """The server takes mail to him only when the other one has had two."""
        rules = self.mail(", gather: 0s").replace("bob@", "grey@") + 'connector In = file(path: "in.jsonl")\nstream Hot = Reading.from(In) .alert(to: Mail, message: "{value}") .emit()'
        with self.mail_server("--grey", "2") as server:
            self.path("in.jsonl", '{"value": 1}\n')
            process = self.begin(rules)
            mails = [server.next()]
            with open(self.path("in.jsonl"), "a") as file:
                file.write('{"value": 2}\n')
            mails += [server.next() for _ in range(3)]
            _, said = self.end(process)
            self.assertTrue(server.mails.empty(), said)
        self.assertEqual([(mail["to"], mail["text"][0]) for mail in mails], [([f"{name}@example.com"], value) for name in ("ann", "grey") for value in "12"])
        self.assertEqual([mail["id"] for mail in mails[:2]], [mail["id"] for mail in mails[2:]])
        self.assertNotIn("could not be delivered to", said)

    def test_who_does_not_get_it_is_told(self) -> None:
        self.readings(95)
        with self.mail_server() as server:
            said = self.run_rules(self.mail() + f'{HOT} .alert(to: Mail) .emit() .to(Mail, to: "ann@example.com, nobody@example.com")')
            self.assertEqual(sorted(len(server.next()["to"]) for _ in range(2)), [1, 2])
        assert_names(said, "1 alert", "Mail", f"127.0.0.1:{self.port}", "nobody@example.com", "550 5.1.1 there is no such person")


class Syslog(Notify):
    def rules(self, transport: str) -> str:
        return f'connector Log = syslog(host: "127.0.0.1", port: {self.port}, transport: "{transport}")\n{HOT} .emit(text: machine + " is hot", severity: "error") .to(Log)'

    def check(self, message: str) -> None:
        priority, time_text, host, rest = message.split(" ", 3)
        self.assertEqual((priority, time_text, host), ("<11>1", "2026-01-01T00:00:00Z", socket.gethostname()))
        self.assertEqual(rest, "varpulis - Hot - \ufeffpress is hot")

    def test_by_udp(self) -> None:
        self.readings(95)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", self.port))
            server.settimeout(30)
            self.run_rules(self.rules("udp"))
            self.check(server.recv(10_000).decode())

    def test_an_alert_has_its_severity(self) -> None:
        self.readings(95)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", self.port))
            server.settimeout(30)
            self.run_rules(f'connector Log = syslog(host: "127.0.0.1", port: {self.port}, transport: "udp")\n'
                           f'{HOT} .alert(to: Log, message: "{{machine}} is hot") .emit(severity: "high")')
            self.check(server.recv(10_000).decode())

    def test_by_tcp(self) -> None:
        self.readings(95, 96)
        with socket.create_server(("127.0.0.1", self.port)) as server:
            server.settimeout(30)
            self.run_rules(self.rules("tcp"))
            connection, _ = server.accept()
            with connection, connection.makefile(encoding="utf-8") as lines:
                messages = lines.read().splitlines()
        self.assertEqual(len(messages), 2)
        self.check(messages[0])


if __name__ == "__main__":
    main()
