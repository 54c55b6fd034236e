"""A test notification reaches its destination, or the response reports why not.   usage: notification_probe_test.py PROGRAM"""
import importlib.util
import json
import socket
import unittest
from typing import Any

from api import Api
from clusters import Cluster
from notify_test import MailServer
from program import Program, main
from receiver import Receiver
from tenants_test import Tenant
from trials_test import Served

from server import free_port

PATH = "/notifications/test"


def alerting(connector: str) -> str:
    return f"connector Desk = {connector}\nstream Hot = T .where(v > 1) .alert(to: Desk)\n"


def listening(test: Program) -> tuple[Receiver, str]:
    receiver = Receiver()
    test.addCleanup(receiver.server_close)
    test.addCleanup(receiver.shutdown)
    return receiver, f"http://127.0.0.1:{receiver.server_port}/hook"


class Probes(Served):
    def setUp(self) -> None:
        super().setUp()
        self.receiver, self.url = listening(self)
        self.webhook = alerting(f'http(url: "{self.url}")')

    def probe(self, source: str, status: int = 200, **more: Any) -> Any:
        answer = self.tenant.call("POST", PATH, {"source": source} | more)
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def test_each_http_destination_gets_one_request_in_its_format(self) -> None:
        for connector in ('http(url: "{}")', 'http(url: "{}", format: "raw")', 'slack(webhook_url: "{}")', 'alertmanager(url: "{}")'):
            answer = self.probe(alerting(connector.format(self.url)), message="a < b")
            self.assertEqual(answer, {"connector": "Desk", "outcome": "delivered"})
        self.assert_documented(PATH, answer)
        webhook, raw, slack, alertmanager = (body for _, body, _ in self.receiver.requests)
        self.assertEqual([json.loads(webhook)[name] for name in ("event_type", "text", "severity")], ["alert", "a < b", "info"])
        self.assertEqual((raw, json.loads(slack)), ("a < b", {"text": "a &lt; b"}))
        self.assertEqual(json.loads(alertmanager)[0]["labels"], {"alertname": "TestNotification", "severity": "info"})
        self.assertEqual(self.tenant.call("GET", "/pipelines").json["pipelines"], [])

    def test_a_failure_has_its_cause(self) -> None:
        for status in (404, 503):
            self.receiver.answers = [(status, {"Retry-After": "60"}, "no such desk")]
            answer = self.probe(self.webhook)
            self.assertEqual(answer["outcome"], "failed")
            self.assertRegex(answer["cause"], f"returned {status}.*no such desk.*Hint")
            self.assertNotIn("next attempt", answer["cause"])
        self.assertEqual(len(self.receiver.requests), 2)
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            answer = self.probe(alerting(f'slack(webhook_url: "http://127.0.0.1:{closed.getsockname()[1]}/T0/hush-hush")'))
        self.assertEqual(answer["outcome"], "failed")
        self.assertIn("refused", answer["cause"])
        self.assertNotIn("hush-hush", answer["cause"])

    @unittest.skipUnless(importlib.util.find_spec("aiosmtpd"), "aiosmtpd is not installed")
    def test_an_email_does_not_wait_for_further_alerts(self) -> None:
        port = free_port()
        server = MailServer(port)
        self.addCleanup(server.close)
        mail = f'email(host: "127.0.0.1", port: {port}, gather: 1h, from: "rules@example.com", to: "%s@example.com")'
        self.assertEqual(self.probe(alerting(mail % "ann"))["outcome"], "delivered")
        self.assertIn("test notification", server.next()["text"])
        self.assertIn("no such person", self.probe(alerting(mail % "nobody"))["cause"])

    def test_syslog_is_not_reported_as_delivered(self) -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as log:
            log.bind(("127.0.0.1", 0))
            answer = self.probe(alerting(f'syslog(host: "127.0.0.1", port: {log.getsockname()[1]})'))
            self.assertEqual(answer["outcome"], "unconfirmed")
            self.assertIn(b"test notification", log.recv(4096))

    def test_a_destination_that_never_responds(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as mute:
            answer = self.probe(alerting(f'http(url: "http://127.0.0.1:{mute.getsockname()[1]}/", timeout: 1h)'))
        self.assertEqual(answer["outcome"], "unconfirmed")
        self.assertIn("did not respond", answer["cause"])

    def test_the_request_must_select_one_destination(self) -> None:
        two = self.webhook + f'connector Chat = slack(webhook_url: "{self.url}/chat")\nstream Cold = T .alert(to: Chat)\n'
        data_sink = f'connector Data = http(url: "{self.url}")\nstream S = T .to(Data)\n'
        cases: list[tuple[str, dict[str, str], str]] = [
            (two, {}, "2 notification destinations.*Desk, Chat"), (two, {"connector": "Dusk"}, "`Dusk`"), ("stream", {}, "parse error"),
            (data_sink, {}, "no notification destination"), (alerting('file(path: "alerts.jsonl")'), {}, "no notification destination"),
            (self.webhook, {"message": "x" * 1001}, "1001"), (alerting('slack(webhook_url: "${env:HOOK}")'), {}, "belongs to the server")]
        for source, more, expected in cases:
            with self.subTest(expected):
                self.assertRegex(self.probe(source, 400, **more)["error"], expected)
        self.assertEqual(self.probe(two, connector="Chat")["outcome"], "delivered")
        self.assertEqual([path for path, _, _ in self.receiver.requests], ["/hook/chat"])

    def test_it_needs_the_deploy_scope_and_is_audited(self) -> None:
        self.ask(PATH, 403, source=self.webhook)
        self.assertEqual(self.receiver.connections, 0)
        self.probe(self.webhook)
        query = "/audit?action=notification_test"
        entries = self.tenant.call("GET", query).json["entries"]
        self.assertEqual([each["outcome"] for each in entries], ["success", "denied"])
        self.assertEqual((entries[0]["target"], entries[0]["detail"]), ("Desk (http)", "delivered"))
        self.assertEqual(Tenant(self.api, "Other").call("GET", query).json["entries"], [])


class Restrictions(Program):
    def test_an_address_that_pipelines_cannot_reach_gets_no_connection(self) -> None:
        receiver, url = listening(self)
        tenant = Tenant(Api(self, "--state-dir", "state", key="secret"), "Plant")
        place = f'host: "127.0.0.1", port: {receiver.server_port}'
        for connector in (f'http(url: "{url}")', f'slack(webhook_url: "{url.replace("127.0.0.1", "localhost")}")', f'alertmanager(url: "{url}")',
                          f'email({place}, from: "a@example.com", to: "b@example.com")', f'syslog({place}, transport: "tcp")'):
            with self.subTest(connector):
                answer = tenant.call("POST", PATH, {"source": alerting(connector)}).json
                self.assertEqual(answer["outcome"], "failed")
                self.assertIn("--allow-network", answer["cause"])
        self.assertEqual(receiver.connections, 0)

    def test_each_node_of_a_cluster_accepts_the_request(self) -> None:
        receiver, url = listening(self)
        cluster = Cluster(self, "--allow-network", "127.0.0.1", workers=1, survives=False, key="secret")
        for node in (cluster, *cluster.workers.values()):
            answer = node.call("POST", "/api/v1" + PATH, {"source": f'stream S = T .alert(webhook: "{url}")'}, x_api_key="secret")
            self.assertEqual(answer.json["outcome"], "delivered", answer)
        self.assertEqual(len(receiver.requests), 2)


if __name__ == "__main__":
    main()
