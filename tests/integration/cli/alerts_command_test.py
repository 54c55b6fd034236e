"""`varpulis alerts` against a server.   usage: alerts_command_test.py PROGRAM"""
import json
from typing import Any

from api import Api
from program import Program, assert_names, main
from stored_alerts_test import alerts, hot


class AlertsCommand(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self)
        self.api.deploy('stream Hot = Reading .alert(key: machine, severity: "high", message: "{machine} is hot")')
        hot(self.api, *["press"] * 250, "a&b c", "fan")

    def ask(self, *words: str, code: int = 0) -> str:
        done = self.run_program("alerts", *words, "--server", self.api.url, code=code)
        return done.stdout + done.stderr

    def rows(self, *words: str) -> list[Any]:
        return [json.loads(line) for line in self.ask(*words, "--json").splitlines()]

    def test_lists_are_filtered_and_paged(self) -> None:
        self.assertEqual(self.rows("list", "--limit", "1000", "--pipeline", "rules"), alerts(self.api))
        self.assertIn("only the newest 50", self.ask("list"))
        assert_names(self.ask("list", "--key", "a&b c"), "open", "high", "a&b c is hot")
        assert_names(self.ask("groups", "--state", "open"), "Hot", "press", "250")
        self.assertEqual(self.ask("groups", "--severity", "low,info"), "no alert groups found\n")

    def test_an_alert_a_group_and_a_rule_change_state(self) -> None:
        self.assertEqual(self.ask("acknowledge", alerts(self.api, key="fan")[0]["id"], "--comment", "mine"), "acknowledged 1 alert\n")
        self.assertEqual([each["acknowledged"]["comment"] for each in alerts(self.api, state="acknowledged")], ["mine"])
        self.assertEqual(self.ask("resolve", "--group", self.rows("groups", "--key", "press")[0]["id"]), "resolved 250 alerts\n")
        self.assertEqual(self.ask("resolve", "--rule", "Hot", "--key", "fan", "--pipeline", "rules"), "resolved 1 alert\n")
        self.assertIn("nothing to acknowledge", self.ask("acknowledge", "--rule", "Hot", "--key", "fan"))
        self.assertEqual([each["key"] for each in alerts(self.api, state="open")], ["a&b c"])

    def test_silences(self) -> None:
        (silence,) = self.rows("silence", "--rule", "Hot", "--key", "fan", "--duration", "2h", "--comment", "repair")
        assert_names(self.ask("silences"), silence["id"], "fan", "repair")
        hot(self.api, "fan")
        assert_names(self.ask("list", "--key", "fan"), "open (silenced)")
        self.ask("unsilence", silence["id"])
        self.assertEqual(self.rows("silences"), [])
        self.ask("unsilence", silence["id"], code=1)

    def test_wrong_usage_changes_nothing(self) -> None:
        assert_names(self.ask("resolve", code=2), "ID", "--group", "--rule")
        assert_names(self.ask("resolve", "--rule", "Hot", "--severity", "low", code=2), "--severity", "does not apply")
        assert_names(self.ask("resolve", "--rule", "Hot", "--key=", code=2), "--key", "empty")
        assert_names(self.ask("silence", "--rule", "Hot", code=2), "--duration")
        assert_names(self.ask("list", "--state", "closed", code=1), "closed")
        self.assertEqual(len(alerts(self.api, state="open")), 252)


if __name__ == "__main__":
    main()
