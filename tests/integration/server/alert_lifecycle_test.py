"""States, groups and silences of stored alerts on a single server.   usage: alert_lifecycle_test.py PROGRAM"""
import json
import pathlib

from alert_triage import Triage
from auth_test import PASSWORD, sign_in
from machines import Between, Machine
from program import Program, main
from stored_alerts_test import BREAK_IN, at, event, send
from stored_test import STORED, unpack
from tenants_test import Tenant, administer
from waiting import wait_until


class OnServer(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Machine(self, "state")
        self.triage = Triage(self, self.api)


class States(OnServer):
    def test_an_alert_only_moves_forward(self) -> None:
        triage = self.triage
        self.api.deploy(triage.rules)
        triage.read("a", "a")
        first = triage.alerts()[0]["id"]
        answers = [triage.call("POST", f"alerts/{first}/{action}", body) for action, body in (
            ("acknowledge", {"comment": "on it"}), ("acknowledge", {"comment": "me too"}), ("resolve", None), ("acknowledge", {}))]
        self.assertEqual([(each["changed"], each["state"]) for each in answers], [(1, "acknowledged"), (0, "acknowledged"), (1, "resolved"), (0, "resolved")])
        self.assertEqual(triage.alerts()[0]["acknowledged"]["comment"], "on it")
        self.assertEqual([triage.states(state=state) for state in ("open", "acknowledged", "open,resolved")], [["open"], [], ["resolved", "open"]])

    def test_a_group_summarizes_its_alerts_and_reopens(self) -> None:
        triage = self.triage
        self.api.deploy("stream Hot = Reading .partition_by(machine) .alert(severity: level)")
        send(self.api, *(event("Reading", second, machine=machine, level=level)
                         for second, (machine, level) in enumerate([("a", "low"), ("a", "critical"), ("b", "info"), ("a", "high")])))
        self.assertEqual([[each[name] for name in ("rule", "key", "count", "state", "severity", "first", "last")] for each in triage.groups()],
                         [["Hot", "a", 3, "open", "critical", at(0), at(3)], ["Hot", "b", 1, "open", "info", at(2), at(2)]])
        self.assertEqual([each["timestamp"] for each in triage.alerts(severity="info,high")], [at(2), at(3)])
        (group,) = triage.groups(severity="critical")
        self.assertEqual(triage.call("GET", f"alerts/{group['id']}")["alert"], group["latest"])
        self.assertEqual(triage.call("POST", f"alert-groups/{group['id']}/resolve")["changed"], 3)
        self.assertEqual([each["key"] for each in triage.groups(state="open")], ["b"])
        send(self.api, event("Reading", 9, machine="a", level="low"))
        self.assertEqual([triage.groups()[0][name] for name in ("id", "count", "open", "state", "severity")], [group["id"], 4, 1, "open", "low"])
        self.assertEqual(triage.states(group=group["id"]), ["resolved"] * 3 + ["open"])

    def test_one_request_per_rule_changes_only_the_alerts_that_were_seen(self) -> None:
        triage = self.triage
        self.api.deploy("".join(f"stream {rule} = Reading .partition_by(machine) .alert()\n" for rule in "ABC"))
        triage.read(*map(str, range(100)))
        seen = triage.call("GET", "alert-rules")
        self.assertEqual([(each["rule"], each["open"]) for each in seen["rules"]], [("A", 100), ("B", 100), ("C", 100)])
        triage.read("7")
        for rule in "ABC":
            self.assertEqual(triage.call("POST", "alert-rules/acknowledge", {"rule": rule, "pipeline": "rules", "through": seen["newest"]}), {"changed": 100})
        self.assertEqual([each["key"] for each in triage.alerts(state="open")], ["7"] * 3)
        self.assertEqual(triage.call("POST", "alert-rules/resolve", {"rule": "A", "key": "7"}), {"changed": 2})

    def test_a_rule_resolves_earlier_alerts_of_its_key(self) -> None:
        self.api.deploy(self.triage.rules)
        self.triage.send("Reading", *({"machine": machine, "celsius": celsius} for machine, celsius in [("a", 20), ("a", 95), ("b", 95), ("a", 20), ("a", 95)]))
        self.assertEqual(self.triage.states(), ["resolved", "open", "open"])
        self.assertEqual(self.triage.alerts()[0]["resolved"]["by"], "rule")

    def test_one_event_can_replace_the_previous_alert(self) -> None:
        self.api.deploy('stream S = Reading .alert(resolve: true) .alert(message: "{machine}")')
        self.triage.read("a")
        self.assertEqual(self.triage.states(), ["open"])
        self.triage.read("b", "c")
        self.assertEqual(self.triage.states(), ["resolved", "resolved", "open"])

    def test_resolve_after_needs_no_further_event(self) -> None:
        self.api.deploy('stream S = Reading .alert(name: "Soon", resolve_after: 1s) .alert(name: "Late", resolve_after: 1h)')
        self.triage.read("a")
        self.api.restart()
        wait_until(lambda: self.triage.states() == ["resolved", "open"], "the timeout")
        self.assertEqual(self.triage.alerts(rule="Soon")[0]["resolved"]["by"], "timeout")

    def test_invalid_requests_name_the_fault(self) -> None:
        silence = {"rule": "Hot", "duration": "1h"}
        for path, body, status, named in [
                ("alerts?state=closed", None, 400, "closed"), ("alert-groups?severity=high,", None, 400, "severity"),
                ("alerts/1/resolve", {}, 404, "alert"), ("alert-groups/1/resolve", {}, 404, "group"),
                ("alert-rules/resolve", {"rule": ""}, 400, "rule"), ("alert-rules/resolve", {"rule": "Hot", "through": "17"}, 400, "17"),
                ("silences", silence | {"pipeline": "gone"}, 404, "gone"), ("silences", silence | {"comment": "x" * 1001}, 400, "1001"),
                *(("silences", silence | {"duration": text}, 400, f"'{text}'") for text in ("", "0s", "-1h", "366d", "soon"))]:
            with self.subTest(path, named=named):
                self.assertIn(named, self.triage.call("GET" if body is None else "POST", path, body, status)["error"])
        self.triage.server = Machine(self, "other", "--alert-retention-days", "0")
        self.assertEqual(self.triage.call("POST", "silences", silence, 409)["code"], "alert_storage_disabled")


class Silences(OnServer):
    def test_a_silenced_alert_is_stored_and_not_sent(self) -> None:
        triage = self.triage
        self.api.deploy(triage.rules)
        silence = triage.silence(key="a")
        self.assertEqual(triage.call("GET", "silences"), {"silences": [silence]})
        self.assertEqual(len(triage.read("a", "b", "a")["output_events"]), 3)
        self.assertEqual([(each["key"], each["silenced"]) for each in triage.groups()], [("a", True), ("b", False)])
        triage.call("DELETE", f"silences/{silence['id']}")
        triage.call("DELETE", f"silences/{silence['id']}", status=404)
        triage.read("a")
        self.assertEqual([each["silenced"] for each in triage.alerts()], [True, False, True, False])
        self.assertEqual(triage.sent(), ["b", "a"])

    def test_a_silence_expires_and_stays_within_its_pipeline(self) -> None:
        triage = self.triage
        for name in ("rules", "other"):
            self.api.deploy(triage.rules, name)
        lasting = triage.silence(pipeline="other")
        triage.silence(duration="1s")
        wait_until(lambda: triage.call("GET", "silences")["silences"] == [lasting], "the expiry")
        triage.read("a", "b", pipeline="other")
        self.assertEqual(triage.sent("other"), [])
        triage.read("c")
        self.assertEqual(triage.sent(), ["c"])
        triage.call("DELETE", "pipelines/other")
        wait_until(lambda: not triage.call("GET", "silences")["silences"], "the silence to be deleted with its pipeline")

    def test_recovery_does_not_send_what_an_ended_silence_suppressed(self) -> None:
        triage = self.triage
        self.api.deploy(triage.rules)
        for has_checkpoint in (False, True):
            before = triage.sent()
            silence = triage.silence(key="quiet")
            triage.read("quiet", "loud")
            if has_checkpoint:
                self.api.stop()
                self.api.start()
            triage.read("quiet", "loud")
            triage.call("DELETE", f"silences/{silence['id']}")
            triage.read("quiet")
            self.assertEqual(triage.sent(), [*before, "loud", "loud", "quiet"])
            for _ in range(2):
                self.api.kill()
                self.api.start()
                self.assertEqual(triage.sent(), [*before, "loud", "loud", "quiet"])

    def test_recovery_sends_an_undelivered_alert_that_precedes_a_silence(self) -> None:
        triage = self.triage
        self.api.deploy(triage.rules)
        triage.receiver.answers = [(503, {}, "")] * 1000
        triage.read("noisy")
        triage.silence(key="noisy")
        self.api.kill()
        triage.receiver.answers.clear()
        triage.receiver.requests.clear()
        self.api.start()
        triage.read("noisy", "fire")
        self.assertEqual(list(dict.fromkeys(triage.sent())), ["noisy", "fire"])
        self.assertEqual([each["silenced"] for each in triage.alerts(rule="Hot")], [False, True, False])

    def test_to_is_unaffected_even_on_the_same_connector(self) -> None:
        self.api.deploy('connector Log = file(path: "hot.jsonl")\n'
                        'stream Hot = Reading .partition_by(machine) .alert(to: Log, message: "alert {machine}") .emit(text: machine) .to(Log)')
        self.triage.silence(key="a")
        self.triage.read("a", "b", "a")
        self.api.stop()
        (file,) = pathlib.Path(self.path("state")).rglob("hot.jsonl")
        self.assertEqual([json.loads(line)["text"] for line in file.read_text().splitlines()], ["a", "alert b", "b", "a"])

    def test_patterns_and_windows_are_silenced_by_their_partition(self) -> None:
        triage = self.triage
        alert = f'.alert(webhook: "{triage.hook}", message: "{{user}}")'
        self.api.deploy(f"{triage.rules}{BREAK_IN.rstrip()} {alert}\n"
                        f"stream Many = Failed .partition_by(user) .window(1) .aggregate(user: last(user)) {alert} .emit(user: user)")
        triage.silence(rule="BreakIn", key="eva")
        triage.silence(rule="Many", key="max")
        for kind in ("Failed", "Login"):
            triage.send(kind, *({"user": user, "tries": 3, "ip": "::1"} for user in ("eva", "max")))
        self.assertEqual([(each["rule"], each["key"]) for each in triage.alerts() if each["silenced"]], [("Many", "max"), ("BreakIn", "eva")])
        self.assertEqual(triage.sent(), ["eva", "max"])


class Access(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Machine(self, "state", "--admin-password", PASSWORD, key="secret")
        self.north, self.south = Tenant(self.api, "north"), Tenant(self.api, "south")
        self.silence = self.north.call("POST", "/silences", {"rule": "S", "duration": "1h"}).json["id"]
        for tenant in (self.north, self.south):
            tenant.inject(tenant.deploy("stream S = T .alert()"), v=1)
        (self.alert,) = self.north.call("GET", "/alerts").json["alerts"]
        self.by_id = [("POST", f"/{target}/{action}") for target in (f"alerts/{self.alert['id']}", f"alert-groups/{self.alert['group']}")
                      for action in ("acknowledge", "resolve")] + [("DELETE", f"/silences/{self.silence}")]

    def test_only_an_operator_changes_anything_and_is_audited(self) -> None:
        changes = [*self.by_id, ("POST", "/alert-rules/acknowledge"), ("POST", "/alert-rules/resolve"), ("POST", "/silences")]
        body = {"rule": "S", "duration": "1h", "comment": "pump swap"}
        for role, statuses in (("viewer", [403] * 8), ("operator", [200] * 7 + [201])):
            administer(self.api, "POST", "/auth/users", {"username": role, "password": PASSWORD, "role": role, "org_id": self.north.id})
            user = sign_in(self.api, role) | {"x_api_key": ""}
            self.assertEqual(self.api.call("GET", "/api/v1/alert-groups", **user).json["groups"][0]["latest"], self.alert)
            self.assertEqual([self.api.call(method, f"/api/v1{path}", body, **user).status for method, path in changes], statuses)
        (alert,) = self.north.call("GET", "/alerts").json["alerts"]
        self.assertEqual([alert[action]["by"] for action in ("acknowledged", "resolved")], ["operator"] * 2)
        for action in ("alert_acknowledge", "alert_group_resolve", "alert_rule_resolve", "silence_create"):
            done, denied, *_ = self.north.call("GET", f"/audit?action={action}").json["entries"]
            self.assertEqual([(each["actor"], each["outcome"]) for each in (done, denied)], [("operator", "success"), ("viewer", "denied")])
            self.assertRegex(done["detail"], "rule S.*: pump swap")

    def test_a_tenant_neither_sees_nor_changes_anything_of_another(self) -> None:
        south = self.south
        for method, path in [*self.by_id, ("GET", f"/alerts/{self.alert['group']}")]:
            self.assertEqual(south.call(method, path).status, 404, path)
        for path in ("/silences", "/alert-rules/resolve"):
            self.assertEqual(south.call("POST", path, {"rule": "S", "duration": "1h", "pipeline": self.alert["pipeline_id"]}).status, 404)
        self.assertEqual(south.call("GET", "/silences").json, {"silences": []})
        self.assertEqual(south.call("GET", f"/alerts?group={self.alert['group']}").json["alerts"], [])
        self.assertEqual([(each["silenced"], each["latest"]["silenced"]) for each in south.call("GET", "/alert-groups").json["groups"]], [(False, False)])
        self.assertEqual(south.call("POST", "/alert-rules/resolve", {"rule": "S"}).json, {"changed": 1})
        self.assertEqual(self.north.call("GET", "/alerts").json["alerts"], [self.alert])
        self.assertEqual(len(self.north.call("GET", "/silences").json["silences"]), 1)


class Survival(OnServer):
    def setUp(self) -> None:
        super().setUp()
        self.triage.prepare()

    def test_crash_and_shutdown(self) -> None:
        for end in (self.api.kill, self.api.stop):
            end()
            self.api.start()
            self.triage.check_survival()

    def test_backup(self) -> None:
        self.api.command("backup", "backups")
        self.triage.server = Machine(self, "new")
        self.triage.server.command("restore", "backups")
        self.triage.check_survival()

    def test_a_restore_in_place_keeps_ids_and_later_changes(self) -> None:
        self.api.command("backup", "backups")
        self.triage.call("POST", "alert-rules/resolve", {"rule": "Hot"})
        before = self.triage.alerts()
        self.api.command("restore", "backups", "--replace")
        self.assertEqual(self.triage.alerts(), before)

    def test_a_restore_does_not_revive_a_deleted_silence(self) -> None:
        triage = self.triage
        self.api.deploy("stream S = T .emit(v: v)", "other")
        self.api.command("backup", "backups")
        (silence,) = triage.call("GET", "silences")["silences"]
        triage.call("DELETE", f"silences/{silence['id']}")
        self.api.restart()
        for selection in (("--pipeline", "other"), ("--pipeline", "rules"), ()):
            notes = self.api.command("restore", "backups", "--replace", *selection).stderr
            self.assertEqual(triage.call("GET", "silences")["silences"], [])
            self.assertRegex(notes, "note: the silence of rule Hot and key quiet .* was deleted")
        triage.read("quiet")
        self.assertIn("quiet", triage.sent())

    def test_a_restored_silence_applies_only_to_the_restored_pipelines(self) -> None:
        triage = self.triage
        self.api.command("backup", "backups")
        for name, selection in (("one", ("--pipeline", "rules")), ("all", ())):
            triage.server = Machine(self, name)
            triage.server.deploy(triage.rules, "unrelated")
            notes = triage.server.command("restore", "backups", *selection).stderr
            before = triage.sent().count("quiet")
            for pipeline in ("rules", "unrelated"):
                triage.read("quiet", pipeline=pipeline)
                self.assertEqual(triage.sent(pipeline).count("quiet") - before, int(pipeline == "unrelated"))
            self.assertIn("note: the silence of rule Hot and key quiet in pipeline rules is restored", notes)

    def test_move_with_changes_during_the_copy(self) -> None:
        triage, target = self.triage, Machine(self, "target")
        link = Between(self, target)

        def change_once(path: str) -> bool:
            if "/state" in path:
                link.before = lambda _: True
                triage.call("POST", "alert-rules/acknowledge", {"rule": "Hot"})
                triage.read("meanwhile")
                triage.prepared = triage.stored()
            return True

        link.before = change_once
        self.api.command("move", "rules", "--to", link.url)
        self.assertEqual(triage.groups(), [])
        triage.server = target
        self.assertEqual([each["key"] for each in triage.groups(rule="Hot", state="open")], ["meanwhile"])
        triage.check_survival()


class StoredFormats(Program):
    def serve(self, folder: str) -> Triage:
        return Triage(self, Machine(self, folder, "--alert-retention-days", "36500"))

    def test_alerts_of_format_1_become_open(self) -> None:
        unpack(STORED / "9bef823d/alerts.tar.gz", self.folder.name)
        triage = self.serve("state")
        self.assertEqual([(each["rule"], each["count"], each["state"], each["severity"]) for each in triage.groups()],
                         [("Hot", 1, "open", "medium"), ("BreakIn", 1, "open", "high")])
        triage.call("POST", "alert-rules/acknowledge", {"rule": "Hot"})
        triage.server.restart()
        self.assertEqual(triage.states(), ["open", "acknowledged"])

    def test_alerts_and_silences_in_a_checkpoint(self) -> None:
        (example,) = STORED.glob("*/pending-alerts.tar.gz")
        unpack(example, self.folder.name)
        triage = self.serve("state")
        wait_until(lambda: len(triage.alerts()) == 5, "the alerts of the checkpoint and the journal")
        self.assertEqual([(each["key"], each["state"], each["silenced"]) for each in triage.alerts()],
                         [("cooled", "resolved", False), ("quiet", "open", True), ("quiet", "open", True), ("quiet", "open", False), ("last", "open", False)])

    def test_format_2_and_its_backup(self) -> None:
        (example,) = STORED.glob("*/alert-states.tar.gz")
        unpack(example, self.folder.name)
        restored = self.serve("new")
        restored.server.command("restore", "backups")
        for triage in (self.serve("state"), restored):
            triage.read("quiet")
            self.assertEqual([(each["key"], each["state"], each["silenced"]) for each in triage.alerts()],
                             [("seen", "acknowledged", False), ("cooled", "resolved", False), ("quiet", "open", True), ("quiet", "open", True)])
            self.assertEqual(triage.alerts()[0]["acknowledged"]["comment"], "on it")


if __name__ == "__main__":
    main()
