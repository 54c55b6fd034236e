"""A pipeline whose alerts go to a webhook, and a client for their lifecycle."""
import json
import urllib.parse
from typing import Any

from program import Program
from receiver import Receiver
from waiting import wait_until

TIME = "2026-03-02T09:00:00Z"
RULES = """stream Hot = Reading .partition_by(machine) .where(celsius > 90)
    .alert(webhook: "{hook}", message: "{{machine}}", severity: "critical") .emit(machine: machine)
stream Cooled = Reading .partition_by(machine) .where(celsius < 80) .alert(name: "Hot", resolve: true)
stream Probe = Ping .alert(webhook: "{hook}", message: "probe {{n}}", severity: "info")
"""


class Triage:
    """`server` is anything with the `call` of an Api, and may be replaced."""

    def __init__(self, test: Program, server: Any) -> None:
        self.test, self.server, self.receiver, self.probes = test, server, Receiver(), 0
        test.addCleanup(self.receiver.server_close)
        test.addCleanup(self.receiver.shutdown)
        self.hook = f"http://127.0.0.1:{self.receiver.server_address[1]}/"
        self.rules = RULES.format(hook=self.hook)

    def call(self, method: str, path: str, body: Any = None, status: int = 200) -> Any:
        answer = self.server.call(method, f"/api/v1/{path}", body)
        self.test.assertEqual(answer.status, status, answer)
        return answer.json

    def send(self, kind: str, *rows: dict[str, Any], pipeline: str = "rules") -> Any:
        events = [{"event_type": kind, "timestamp": TIME, "fields": row} for row in rows]
        return self.call("POST", f"pipelines/{pipeline}/events-batch", {"events": events})

    def read(self, *machines: str, celsius: int = 95, pipeline: str = "rules") -> Any:
        return self.send("Reading", *({"machine": machine, "celsius": celsius} for machine in machines), pipeline=pipeline)

    def alerts(self, **query: Any) -> list[Any]:
        """Oldest first."""
        return list(self.call("GET", "alerts?" + urllib.parse.urlencode({"limit": 1000} | query))["alerts"][::-1])

    def groups(self, **query: Any) -> list[Any]:
        return list(self.call("GET", "alert-groups?" + urllib.parse.urlencode(query))["groups"])

    def states(self, **query: Any) -> list[str]:
        return [each["state"] for each in self.alerts(**query)]

    def silence(self, **members: str) -> Any:
        return self.call("POST", "silences", {"rule": "Hot", "duration": "2h"} | members, 201)

    def sent(self, pipeline: str = "rules") -> list[str]:
        """All messages so far. A probe follows them through the same queue, which shows that no other is pending."""
        def texts() -> list[str]:
            return [json.loads(body)["text"] for _, body, _ in list(self.receiver.requests)]

        self.probes += 1
        self.send("Ping", {"n": self.probes}, pipeline=pipeline)
        wait_until(lambda: f"probe {self.probes}" in texts(), "the probe")
        return [text for text in texts() if not text.startswith("probe")]

    def prepare(self) -> None:
        """Creates an alert in each state, and a silence."""
        self.server.deploy(self.rules)
        self.test.assertNotIn("pending_workers", self.silence(key="quiet", comment="maintenance"))
        self.read("quiet", "seen", "fixed", "cooled")
        self.read("cooled", celsius=20)
        self.read("cooled")
        wait_until(lambda: len(self.alerts()) == 5, "the alerts")
        for key, action in (("seen", "acknowledge"), ("fixed", "acknowledge"), ("fixed", "resolve")):
            self.call("POST", f"alert-groups/{self.groups(key=key)[0]['id']}/{action}", {"comment": f"{action} {key}"})
        self.test.assertEqual(self.states(), ["open", "acknowledged", "resolved", "resolved", "open"])
        self.test.assertEqual(self.sent(), ["seen", "fixed", "cooled", "cooled"])
        self.prepared = self.stored()

    def stored(self) -> tuple[list[Any], list[Any]]:
        """Without the ids, which depend on the server."""
        details = [self.call("GET", f"alerts/{each['id']}") for each in self.alerts(rule="Hot")]
        for each in details:
            del each["alert"]["id"]
        return details, [each | {"id": "", "pipeline_id": ""} for each in self.call("GET", "silences")["silences"]]

    def check_survival(self) -> None:
        """Everything from prepare() is unchanged, and the silence applies to the next event."""
        self.read("quiet")
        self.test.assertNotIn("quiet", self.sent())
        alerts, silences = self.prepared
        wait_until(lambda: len(self.alerts(rule="Hot")) > len(alerts), "the silenced alert")
        self.prepared = self.stored()
        *earlier, last = self.prepared[0]
        self.test.assertEqual((earlier, self.prepared[1], last["alert"]["silenced"]), (alerts, silences, True))
