"""Alerts fire and end in a real Alertmanager.   usage: alertmanager_connector_test.py PROGRAM"""
import json
import pathlib
import shutil
import urllib.request
from typing import Any

from api import Api
from clusters import Cluster
from connector_pages_test import Page
from program import Live, main
from receiver import Receiver
from stored_alerts_test import event, hot, send
from stored_test import STORED, unpack
from waiting import wait_until

from server import Server

RULES = """connector OnCall = alertmanager(url: "URL", resend_interval: INTERVAL, labels: {team: "plant", "from-site": "?"})
stream Hot = Reading .where(celsius > 90)
    .alert(to: OnCall, key: machine, message: "{machine} is hot", labels: {"from-site": "north"}, annotations: {celsius: celsius})
    .emit(severity: "high")
stream Cool = Reading .where(celsius < 80) .partition_by(machine) .alert(name: "Hot", resolve: true)
"""
SOURCE = 'connector Lines = file(path: "events.jsonl")\nstream In = Reading.from(Lines)\n'


class Alertmanager(Server):
    """It forgets all alerts when it restarts."""
    ready = "TLS is disabled"

    def prepare(self) -> None:
        self.url = f"http://127.0.0.1:{self.port}"
        pathlib.Path(self.home.name, "config.yml").write_text("route: {receiver: none}\nreceivers: [{name: none}]\n")

    def command(self) -> list[str]:
        return ["prometheus-alertmanager", "--config.file=config.yml", f"--storage.path={self.data}",
                f"--web.listen-address=127.0.0.1:{self.port}", "--cluster.listen-address="]

    def firing(self) -> dict[str, Any]:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.url + "/api/v2/alerts", timeout=30) as answer:
            return {each["labels"]["key"]: each for each in json.load(answer)}

    def wait_for(self, *keys: str) -> dict[str, Any]:
        wait_until(lambda: set(self.firing()) == set(keys), f"exactly {keys} fire")
        return self.firing()

    def restart(self) -> None:
        self.stop()
        self.start()


class WithAlertmanager(Page):
    def setUp(self) -> None:
        super().setUp()
        if not shutil.which("prometheus-alertmanager"):
            self.skipTest("prometheus-alertmanager is not installed")
        self.manager = Alertmanager()
        self.addCleanup(self.manager.close)

    def rules(self, interval: str = "1h") -> str:
        """By default nothing expires, so an alert that ends was resolved."""
        return RULES.replace("URL", self.manager.url).replace("INTERVAL", interval)


def readings(**celsius: int) -> str:
    return "".join(json.dumps({"type": "Reading", "timestamp": "2020-01-01T00:00:00Z", "machine": machine, "celsius": value}) + "\n"
                   for machine, value in celsius.items())


def feed(program: Live, **celsius: int) -> None:
    program.input.write(readings(**celsius))
    program.input.flush()


class WithRun(WithAlertmanager):
    def test_the_program_of_the_reference_page(self) -> None:
        self.tell("alertmanager", at=f"127.0.0.1:{self.manager.port}")
        self.assertEqual(list(self.manager.firing()), ["2"])

    def test_labels_annotations_and_resolution_by_a_rule(self) -> None:
        program = self.start("run", "-e", self.rules())
        feed(program, press=95, pump=99)
        press = self.manager.wait_for("press", "pump")["press"]
        self.assertEqual(press["labels"], {"alertname": "Hot", "key": "press", "severity": "high", "team": "plant", "from_site": "north"})
        self.assertEqual(press["annotations"], {"summary": "press is hot", "celsius": "95", "event_time": "2020-01-01T00:00:00Z"})
        feed(program, press=20, other=20)
        self.manager.wait_for("pump")

    def test_colliding_label_names_stay_distinct(self) -> None:
        given = {"цех": "a", "тип": "b"}
        program = self.start("run", "-e", self.rules().replace('{"from-site": "north"}', json.dumps(given, ensure_ascii=False)))
        feed(program, press=95)
        labels = self.manager.wait_for("press")["press"]["labels"]
        for name, value in given.items():
            self.assertEqual(labels["_" * len(name.encode()) + "_" + name.encode().hex()], value)

    def test_resolve_after_needs_no_further_event(self) -> None:
        program = self.start("run", "-e", self.rules().replace("key: machine", "key: machine, resolve_after: 3s"))
        feed(program, press=95)
        self.manager.wait_for("press")
        self.manager.wait_for()

    def test_an_idle_pipeline_resends_also_after_its_restart(self) -> None:
        arguments = ("run", self.path("rules.vpl", self.rules("1s") + SOURCE), "--state-dir", "state")
        self.path("events.jsonl", readings(press=95))
        program = self.start(*arguments)
        started = self.manager.wait_for("press")["press"]["startsAt"]
        self.manager.restart()
        self.manager.wait_for("press")
        program.process.terminate()
        program.end()
        self.manager.restart()
        self.start(*arguments)
        self.assertEqual(self.manager.wait_for("press")["press"]["startsAt"], started)

    def test_open_alerts_of_an_earlier_release_are_resent(self) -> None:
        (example,) = STORED.glob("*/open-alerts.tar.gz")
        unpack(example, self.folder.name)
        self.start("run", self.path("rules.vpl", self.rules() + SOURCE), "--state-dir", "state")
        self.assertEqual(self.manager.wait_for("press")["press"]["annotations"]["summary"], "press was hot before the upgrade")

    def test_all_alerts_of_a_file_arrive_before_the_run_ends(self) -> None:
        machines = {f'"é\\{number}': 95 for number in range(2000)}
        self.run_program("run", "-e", self.rules(), self.path("events.jsonl", readings(**machines)))
        self.assertEqual(set(self.manager.firing()), set(machines))

    def test_a_rejected_alert_is_a_dead_letter(self) -> None:
        rules = self.rules().replace(self.manager.url, self.manager.url + "/wrong")
        self.run_program("run", "-e", rules, self.path("events.jsonl", readings(press=95)), "--dead-letter", "letters")
        (letter,) = pathlib.Path(self.path("letters")).read_text().splitlines()
        self.assertIn("404", json.loads(letter)["cause"])

    def test_a_webhook_can_tell_a_resolution_from_an_alert(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        rules = self.rules().replace("resolve: true", f'resolve: true, webhook: "http://127.0.0.1:{receiver.server_port}/"')
        self.run_program("run", "-e", rules, self.path("events.jsonl", readings(press=20)))
        body = json.loads(receiver.wait_for(1)[0][1])
        self.assertEqual((body["name"], body["key"], body["resolves"]), ("Hot", "press", True))


def change(api: Api, action: str, key: str) -> None:
    wait_until(lambda: api.call("POST", f"/api/v1/alert-rules/{action}", {"rule": "Hot", "key": key}).json.get("changed", 0) > 0, action)


class OnServer(WithAlertmanager):
    def test_people_and_rules_resolve_and_the_link_leads_to_the_alert(self) -> None:
        api = Api(self, "--public-url", "https://cep.example.org")
        api.deploy(self.rules())
        api.call("POST", "/api/v1/silences", {"rule": "Hot", "key": "quiet", "duration": "1h"})
        hot(api, "quiet", "press", "pump", "fan")
        press = self.manager.wait_for("press", "pump", "fan")["press"]
        self.assertEqual(press["labels"]["pipeline"], "rules")
        linked = press["generatorURL"].removeprefix("https://cep.example.org/console")
        self.assertEqual(api.call("GET", "/api/v1" + linked).json["alert"]["message"], "press is hot")
        change(api, "acknowledge", "fan")
        change(api, "resolve", "press")
        send(api, event("Reading", 1, machine="pump", celsius=99), event("Reading", 2, machine="pump", celsius=20))
        self.manager.wait_for("fan")
        hot(api, "press")
        change(api, "resolve", "fan")
        self.manager.wait_for("press")

    def test_a_crash_reopens_nothing_and_loses_nothing(self) -> None:
        api = Api(self, "--state-dir", "state")
        api.deploy(self.rules())
        hot(api, "press", "pump")
        change(api, "resolve", "press")
        self.manager.wait_for("pump")
        for end in (api.kill, api.stop):
            end()
            self.manager.restart()
            api.start()
            wait_until(lambda: bool(self.manager.firing()), "an alert fires")
            self.assertEqual(list(self.manager.firing()), ["pump"])
        change(api, "resolve", "pump")
        self.manager.wait_for()

    def test_open_alerts_follow_a_corrected_url(self) -> None:
        api = Api(self)
        api.deploy(self.rules().replace(self.manager.url, self.manager.url + "/wrong"))
        hot(api, "press")
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": self.rules()}).status, 200)
        self.manager.wait_for("press")


class OnCluster(WithAlertmanager):
    def test_another_worker_resends_and_resolves(self) -> None:
        cluster = Cluster(self, timeout=4)
        cluster.deploy(self.rules())
        hot(cluster, "press", "pump")
        self.manager.wait_for("press", "pump")
        owner = cluster.owner()
        self.manager.restart()
        owner.kill()
        cluster.wait_until_running(away_from=owner)
        self.assertIn("/console/alerts/", self.manager.wait_for("press", "pump")["pump"]["generatorURL"])
        change(cluster, "resolve", "press")
        self.manager.wait_for("pump")


if __name__ == "__main__":
    main()
