"""Sigma rules on a server: large sets, destinations and invalid rules.   usage: sigma_deploy_test.py PROGRAM"""
import json

from api import Api
from program import assert_names, main
from sigma_site import SigmaSite, rule
from waiting import wait_until

FILTER = "title: Not Bob\nlogsource: {product: windows}\nfilter:\n  rules: [failed_logon]\n  bob: {TargetUserName|contains: bob}\n  condition: not bob\n"


class Deploy(SigmaSite):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state")

    def versions(self) -> list[int]:
        return [each["version"] for each in self.api.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]]

    def test_a_large_set_keeps_its_state(self) -> None:
        self.path("rules/many.yml", "---\n".join(rule(f"Rule {number}", f"author: {'a' * 1800}") for number in range(600)))
        self.deploy_and_change(self.api)
        self.check_responses_are_small(self.api)
        self.assertIn("emit(...)", str(self.api.call("GET", "/api/v1/overview/rules").json["streams"]))
        self.edit("a.yml", "endswith", "endwith")
        self.deploy(self.api, code=1)
        self.api.kill()
        self.api.start()
        self.count_logon(self.api)

    def test_earlier_versions_are_limited_by_size(self) -> None:
        for number in range(5):
            self.command(self.api, "deploy", self.path("rules.vpl", f"stream S = T .emit(n: {number})\n" + f"# {'a' * 1021}\n" * 9 * 1024))
        self.assertEqual(self.versions(), [2, 3, 4, 5])

    def test_a_rule_that_became_invalid_changes_nothing(self) -> None:
        self.path("rules/a.yml", rule("A"))
        self.path("rules/filter.yml", FILTER)
        self.deploy(self.api)
        for name, old, new in (("a.yml", "endswith", "endwith"), ("a.yml", "}", ""), ("a.yml", rule("A"), ""), ("filter.yml", "contains", "contain"),
                               ("filter.yml", "failed_logon", "failed"), ("filter.yml", "]", ""), ("password_guessing.yml", "1m", "1x")):
            with self.subTest(name=name, old=old):
                text = (self.rules / name).read_text()
                self.edit(name, old, new)
                assert_names(self.deploy(self.api, code=1), name, "nothing was changed", "--skip-invalid")
                (self.rules / name).write_text(text)
        (self.rules / "a.yml").rename(self.rules / "b.yml")
        self.edit("b.yml", "endswith", "endwith")
        assert_names(self.deploy(self.api, code=1), "SigmaA", "b.yml")
        self.assertEqual((self.versions(), len(self.send(self.api, word="A"))), ([1], 1))
        self.deploy(self.api, "--skip-invalid")
        self.assertEqual(self.send(self.api, word="A"), [])

    def test_an_invalid_rule_that_never_ran_blocks_nothing(self) -> None:
        self.deploy(self.api)
        self.path("rules/a.yml", rule("A").replace("endswith", "endwith"))
        self.deploy(self.api)
        (self.rules / "onion_lookup.yml").unlink()
        self.command(self.api, "deploy", f"{self.rules}/", "--min-level", "high")
        self.edit("privileges.yml", "condition:", "conditon:")
        self.deploy(self.api, "--min-level", "high")

    def test_destinations(self) -> None:
        self.deploy(self.api)
        self.count_logon(self.api)
        self.assertEqual(self.deploy(self.api, "--alert-to", "Desk", code=1).count("--alert-to Desk"), 1)
        self.path("rules/out.vpl", 'connector Desk = file(path: "desk.jsonl")\nconnector Siem = file(path: "siem.jsonl")\n')
        self.deploy(self.api, "--alert-to", "Desk", "--rows-to", "Siem")
        self.count_logon(self.api)
        self.count_logon(self.api)

        def written(name: str) -> str:
            return "".join(each.read_text() for each in self.rules.parent.rglob(f"{name}.jsonl"))

        wait_until(lambda: written("desk") and written("siem") and self.api.call("GET", "/api/v1/alerts").json["alerts"], "the deliveries")
        assert_names(json.loads(written("desk"))["text"], "Password Guessing", "ann", "Varpulis")
        self.assertEqual(json.loads(written("siem"))["TargetUserName"], "ann")
        self.assertEqual(len(self.api.call("GET", "/api/v1/alerts").json["alerts"]), 1)


if __name__ == "__main__":
    main()
