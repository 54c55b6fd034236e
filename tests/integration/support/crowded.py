"""What tests of a server that lacks something share: tenants, its metrics, and the alerts that those set off."""
import json
import os
import re
import select
import subprocess
import urllib.request
from collections.abc import Callable
from typing import Any

from alerts_rules_test import PROMTOOL, RULES, firing, of_instance
from api import Answer, Api
from program import Program
from waiting import wait_until

KEY = "k-0123456789abcdef"
COUNT = "stream Count = T .where(v == 1) .emit(v: v)"
Metrics = dict[str, float]


class Tenant:
    """One of a server that was started with KEY, and its program."""

    def __init__(self, api: Api, name: str, source: str) -> None:
        made = api.call("POST", "/api/v1/tenants", {"name": name, "quota_tier": "enterprise"}, x_admin_key=KEY)
        api.test.assertEqual(made.status, 201, made)
        self.api, self.id, self.key = api, str(made.json["id"]), str(made.json["api_key"])
        self.program = api.deploy(source, name, x_api_key=self.key)

    def call(self, method: str, path: str = "", body: Any = None, program: str = "") -> Answer:
        return self.api.call(method, f"/api/v1/pipelines/{program or self.program}{path}", body, x_api_key=self.key)

    def send(self, events: list[dict[str, Any]], program: str = "") -> Answer:
        return self.call("POST", "/events-batch", {"events": [{"event_type": "T", "fields": each} for each in events]}, program)

    def count(self) -> int:
        """Sends one more event, and gives how many the program has seen, in all runs."""
        answer = self.send([{"v": 1}])
        self.api.test.assertEqual(answer.status, 200, answer)
        return int(self.call("GET", "/metrics").json["events_processed"])

    def cause(self) -> dict[str, Any]:
        return self.api.cause(self.program, x_api_key=self.key)

    def status(self, program: str = "") -> str:
        return str(self.call("GET", program=program).json["status"])


class Crowded(Program):
    said = ""

    def until(self, condition: Callable[[], Any], seconds: float = 60) -> Any:
        return wait_until(condition, lambda: self.said[-2000:], seconds, interval=0.05)

    def log_says(self, api: Api, pattern: str) -> None:
        """Waits for it, while the server goes on."""
        assert api.process.stderr is not None
        pipe = api.process.stderr.fileno()

        def is_there() -> bool:
            while select.select([pipe], [], [], 0)[0] and (more := os.read(pipe, 1 << 16)):
                self.said += more.decode(errors="replace")
            return re.search(pattern, self.said) is not None

        self.until(is_there)

    def metrics(self, api: Api) -> Metrics:
        with urllib.request.urlopen(urllib.request.Request(api.url + "/metrics", headers={"x-api-key": KEY}), timeout=60) as answer:
            lines = [line.rsplit(" ", 1) for line in answer.read().decode().splitlines() if not line.startswith("#")]
        return {name: float(value) for name, value in lines}

    def check_alerts(self, before: Metrics, after: Metrics, among: str, expected: set[str]) -> None:
        """Those alerts whose names match `among` fire if the server stays as it is, and its counters go on as they went from one scrape to the other."""
        if PROMTOOL is None:
            return
        series = {}
        for name, value in after.items():
            is_counter = name.split("{")[0].endswith("_total")
            series[name] = f"{value:f}+{value - before.get(name, 0) if is_counter else 0:f}x20"
        wanted = firing("alertname", "15m", {f'alertname="Varpulis{alert}"' for alert in expected})
        wanted["expr"] = wanted["expr"].replace("alertstate=", f'alertname=~"Varpulis({among}).*",alertstate=')
        tests = [{"interval": "1m", "input_series": of_instance(series), "promql_expr_test": [wanted]}]
        file = self.path("tests.yml", json.dumps({"rule_files": [str(RULES[0])], "evaluation_interval": "1m", "tests": tests}))
        done = subprocess.run([PROMTOOL, "test", "rules", file], capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-3000:])
