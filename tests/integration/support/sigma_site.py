"""A directory of Sigma rules that a test edits and deploys."""
import pathlib
import shutil
from typing import Any

from api import Api
from program import Program
from waiting import wait_until

EXAMPLES = pathlib.Path(__file__).resolve().parents[3] / "examples/sigma"


def rule(title: str, more: str = "") -> str:
    """Matches the events whose `word` is the title."""
    return f"title: {title}\n{more}\nlogsource: {{product: shop}}\ndetection:\n  hit: {{word|endswith: '{title}'}}\n  condition: hit\n"


class SigmaSite(Program):
    def setUp(self) -> None:
        super().setUp()
        self.rules = pathlib.Path(shutil.copytree(EXAMPLES / "rules", self.path("rules")))
        self.logons = 0

    def edit(self, name: str, old: str, new: str) -> None:
        text = (self.rules / name).read_text()
        self.assertIn(old, text)
        (self.rules / name).write_text(text.replace(old, new))

    def command(self, api: Api, *words: str, code: int = 0) -> str:
        done = self.run_program(*words, "--server", api.url, code=code)
        return done.stdout + done.stderr

    def deploy(self, api: Api, *options: str, code: int = 0) -> str:
        return self.command(api, "deploy", "rules", *options, code=code)

    def send(self, api: Api, **fields: Any) -> list[dict[str, Any]]:
        event = {"event_type": "SigmaEvent", "timestamp": f"2026-03-02T09:00:{self.logons:02}Z", "fields": fields}
        answer = api.call("POST", "/api/v1/pipelines/rules/events", event)
        self.assertEqual(answer.status, 200, answer)
        return [each["fields"] for each in answer.json["output_events"]]

    def count_logon(self, api: Api) -> None:
        """From the third failed logon on, the correlation must report all of them."""
        self.logons += 1
        rows = self.send(api, Channel="Security", EventID=4625, TargetUserName="ann")
        self.assertEqual([row["event_count"] for row in rows if row["title"] == "Password Guessing"], [self.logons] * (self.logons >= 3))

    def deploy_and_change(self, api: Api) -> None:
        """Updates, adds and removes one rule."""
        for change in (lambda: None, lambda: self.edit("privileges.yml", "/priv", "/all"), lambda: self.path("rules/a.yml", rule("Added")),
                       (self.rules / "onion_lookup.yml").unlink):
            change()
            self.deploy(api)
            self.count_logon(api)
        self.assertIn("Added", [row["title"] for row in self.send(api, word="Added")])
        wait_until(lambda: "Added" in self.command(api, "alerts", "list"), "the stored alert")

    def check_responses_are_small(self, api: Api) -> None:
        self.assertGreater(len(api.call("GET", "/api/v1/pipelines/rules").json["source"]), 1 << 20)
        wait_until(lambda: api.call("GET", "/api/v1/overview/rules").json["streams"], "metrics")
        for path in ("pipelines", "overview", "overview/rules"):
            self.assertLess(int(api.call("GET", f"/api/v1/{path}").headers["content-length"]), 100_000, path)
