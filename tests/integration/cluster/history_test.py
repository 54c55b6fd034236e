"""Alerts, the audit log, sessions and models outlive the coordinator that leads.   usage: history_test.py PROGRAM"""
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import threading
import urllib.request
from typing import Any

from clusters import Member
from coordinators import Coordinators, Etcd
from program import Program, main
from stored_test import STORED, unpack

from server import free_port

HOT = 'stream Hot = Reading .alert(message: "{machine}") .emit(machine: machine, noise: noise)\n'
KEY, PASSWORD = "a key of the cluster", "correct horse battery"


def ask_etcd(etcd: Etcd, call: str, body: Any) -> Any:
    with urllib.request.urlopen(f"{etcd.url}/v3/kv/{call}", json.dumps(body).encode(), timeout=60) as answer:
        return json.load(answer)


def rows_below(etcd: Etcd, prefix: str) -> list[dict[str, str]]:
    begin, end = (base64.b64encode(f"varpulis/{prefix}{more}".encode()).decode() for more in ("", "~"))
    return list(ask_etcd(etcd, "range", {"key": begin, "range_end": end}).get("kvs", []))


def refusal(coordinator: Member, method: str, path: str) -> str:
    """Empty: there was no answer, or it is no refusal."""
    with contextlib.suppress(OSError, http.client.HTTPException):
        return str(coordinator.call(method, path).json.get("error", ""))
    return ""


def of_clients(entries: list[Any]) -> list[Any]:
    """Workers register again at any time."""
    return [each for each in entries if each["action"] != "worker_register"]


class Kept(Program):
    def begin(self, *options: str, count: int, workers: int = 1) -> None:
        self.cluster = Coordinators(self, *options, count=count, workers=workers, etcd=self.etcd, key=KEY, timeout=60)

    def setUp(self) -> None:
        super().setUp()
        self.etcd = Etcd(self)

    def pages(self, path: str, name: str, place: str) -> list[Any]:
        found, query = [], ""
        while True:
            answer = self.cluster.call("GET", f"/api/v1/{path}?limit=1000{query}")
            self.assertEqual(answer.status, 200, answer)
            found += answer.json[name]
            if "next" not in answer.json:
                return found[::-1]
            query = f"&{place}={answer.json['next']}"

    def alerts(self) -> list[Any]:
        return self.pages("alerts", "alerts", "before")

    def audit(self) -> list[Any]:
        return of_clients(self.pages("audit", "entries", "from"))

    def hot(self, machine: str, noise: str = "") -> None:
        self.cluster.send({"event_type": "Reading", "fields": {"machine": machine, "noise": noise}}, machine)

    def await_alerts(self, count: int) -> list[Any]:
        self.cluster.wait(lambda: len(self.alerts()) >= count, f"{count} alerts")
        return self.alerts()

    def attempt(self, target: str) -> None:
        """Makes an entry of the audit log."""
        self.assertEqual(self.cluster.call("DELETE", f"/api/v1/pipelines/{target}").status, 404)

    def sign_in(self) -> str:
        answer = self.cluster.call("POST", "/auth/login", {"username": "admin", "password": PASSWORD})
        self.assertEqual(answer.status, 200, answer)
        return str(answer.json["token"])

    def as_user(self, token: str, method: str = "GET", path: str = "/api/v1/me") -> int:
        return self.cluster.call(method, path, x_api_key="", authorization=f"Bearer {token}").status

    def signed_out(self) -> str:
        while True:
            token = self.sign_in()
            # 401: the first answer was "perhaps".
            if self.as_user(token, "POST", "/auth/logout") == 200:
                return token

    def lose(self, coordinator: Member) -> None:
        coordinator.kill()
        shutil.rmtree(self.path(coordinator.name))

    def model(self) -> bytes:
        return base64.b64decode(self.cluster.call("GET", "/api/v1/cluster/models/wear/download").json["data_base64"])

    def upload(self, content: bytes) -> None:
        body = {"name": "wear", "inputs": [], "outputs": [], "data_base64": base64.b64encode(content).decode()}
        self.assertEqual(self.cluster.call("POST", "/api/v1/cluster/models", body).status, 201)


class ChangeOfLeader(Kept):
    def test_all_is_there_when_the_machine_of_the_leader_is_lost(self) -> None:
        self.begin("--admin-password", PASSWORD, count=2)
        self.cluster.deploy(HOT)
        content, stays, gone = os.urandom(700_000), self.sign_in(), self.signed_out()
        self.upload(b"the first version")
        self.upload(content)
        self.hot("press")
        alerts, entries = self.await_alerts(1), self.audit()
        link = self.cluster.call("GET", f"/api/v1/alerts/{alerts[0]['id']}").json
        leader = self.cluster.leader()
        self.attempt("the-last-call")
        self.lose(leader)
        self.hot("lathe")
        self.assertEqual([each["fields"]["machine"] for each in self.await_alerts(2)], ["press", "lathe"])
        self.assertEqual(self.cluster.call("GET", f"/api/v1/alerts/{alerts[0]['id']}").json, link)
        self.assertEqual((self.audit()[:len(entries)], self.audit()[-1]["target"]), (entries, "the-last-call"))
        self.assertEqual((self.as_user(stays), self.as_user(gone), self.model() == content), (200, 401, True))

        # An empty folder gets all from etcd, and what has gone with its pipeline stays away.
        self.cluster.call("DELETE", "/api/v1/pipelines/rules")
        self.cluster.wait(lambda: self.cluster.call("GET", "/api/v1/alerts").json["kept"]["bytes"] == 0, "the alerts to go")
        entries = self.audit()
        self.cluster.leader().stop()
        leader.start()
        self.assertEqual((self.audit(), self.cluster.call("GET", "/api/v1/alerts").json["kept"]["bytes"]), (entries, 0))

    def test_a_leader_that_wakes_up_changes_nothing(self) -> None:
        self.begin("--admin-password", PASSWORD, count=3)
        self.cluster.deploy(HOT)
        token, ends = self.sign_in(), threading.Event()

        def load() -> int:
            sent = 0
            while not ends.wait(0.01):
                self.hot(f"m{sent}")
                self.attempt(f"t{sent}")
                sent += 1
            return sent

        with concurrent.futures.ThreadPoolExecutor() as pool:
            loading = pool.submit(load)
            try:
                self.await_alerts(5)
                # It has something to save of this session when its term ends.
                self.assertEqual(self.as_user(token), 200)
                old = self.cluster.leader()
                self.cluster.freeze(old)
                self.cluster.leader()
                is_out = self.as_user(token, "POST", "/auth/logout") == 200
                terms = old.said().count("elected leader for term")
                self.cluster.thaw(old)
                self.cluster.wait(lambda: old.said().count("lost leadership and is now on standby") >= terms, "the end of its term")
                self.cluster.leader().kill()
                self.await_alerts(len(self.alerts()) + 5)
            finally:
                ends.set()
            sent = loading.result()
        self.assertCountEqual([each["fields"]["machine"] for each in self.await_alerts(sent)], [f"m{number}" for number in range(sent)])
        entries = self.audit()
        self.assertLessEqual({f"t{number}" for number in range(sent)}, {each["target"] for each in entries})
        self.assertEqual(len({each["request_id"] for each in entries}), len(entries))
        if is_out:
            self.assertEqual(self.as_user(token), 401)

    def test_entries_that_a_crash_has_left_behind_their_place_are_there_once(self) -> None:
        self.begin(count=1, workers=0)
        self.attempt("first")
        self.audit()
        only, place = self.cluster.leader(), pathlib.Path(self.path("c1/audit/place"))
        before = place.read_text()
        self.attempt("x" * 5000)
        entries = self.audit()
        self.assertTrue(entries[-1]["target"].endswith("x ... (904 bytes more)"))
        only.kill()
        place.write_text(before)
        only.start()
        self.assertEqual(self.audit(), entries)

    def test_a_call_that_cannot_be_recorded_is_not_answered_as_usual(self) -> None:
        self.begin(count=1, workers=0)
        only = self.cluster.leader()
        self.etcd.kill()
        # A coordinator that has noticed it already stands by.
        self.assertRegex(refusal(only, "DELETE", "/api/v1/pipelines/none"), "could not be recorded in the audit log|lead|^$")


class Away(Kept):
    def has_lost_its_beginning(self, log: str) -> bool:
        rows = rows_below(self.etcd, f"h/{log}/log/")
        oldest = int(base64.b64decode(rows[0]["key"]).decode().split("/")[-1].split("-")[0])
        return oldest > 10 and sum(len(base64.b64decode(row["value"])) for row in rows) < 1_600_000

    def test_who_has_missed_more_than_etcd_keeps_gets_a_copy(self) -> None:
        self.begin("--history-size", "1", count=2)
        self.cluster.deploy(HOT)
        away = self.cluster.standby()
        away.kill()
        (other,) = self.cluster.running()
        for number in range(20):
            self.hot(f"m{number}", noise=os.urandom(30_000).hex())
            self.await_alerts(number + 1)
        batch = [{"event_type": "Reading", "fields": {"machine": f"n{number}", "noise": os.urandom(30_000).hex()}} for number in range(40)]
        self.cluster.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": batch}, idempotency_key="batch")
        for _ in range(400):
            self.attempt(base64.urlsafe_b64encode(os.urandom(3000)).decode())
        alerts, entries = self.await_alerts(60), self.audit()
        self.cluster.wait(lambda: self.has_lost_its_beginning("alerts") and self.has_lost_its_beginning("audit"), "etcd to be trimmed")

        away.start()
        self.cluster.wait(lambda: all(f"received a full copy of the {what}" in away.said() for what in ("stored alerts", "audit log")), "both copies")
        self.cluster.wait(lambda: not rows_below(self.etcd, "h/alerts/copy"), "the end of the handover")
        other.stop()
        self.assertEqual((self.alerts(), self.audit()), (alerts, entries))

        # Where nobody has a copy, the leader says so, and in the end goes on without.
        away.stop()
        shutil.rmtree(self.path(away.name))
        away.start()
        self.cluster.wait(lambda: "waiting for a full copy" in refusal(away, "GET", "/api/v1/audit"), "a refusal")
        self.attempt("meanwhile")
        away.stop()
        away.arguments += ["--history-wait", "1s"]
        away.start()
        self.assertEqual(self.audit()[-1]["target"], "meanwhile")
        self.assertLess(len(self.alerts()), len(alerts))
        self.cluster.wait(lambda: away.said().count("which has a gap") == 2, "the word of it")
        other.start()
        self.cluster.wait(lambda: other.said().count("diverged from the cluster's") == 2, "its files to be kept")
        (kept,) = pathlib.Path(self.path(other.name)).glob("history/audit-before-*/audit-00000001.jsonl")
        self.assertEqual(of_clients([json.loads(line) for line in kept.read_text().split("\n") if line]), entries)


class Options(Program):
    def test_ha_needs_peers_and_a_pod(self) -> None:
        pod = {"KUBERNETES_SERVICE_HOST": "127.0.0.1"}
        shared = ["--ha", "--port", str(free_port()), "--etcd", Etcd(self).url]
        for options, variables, words in ((["--ha"], pod, "add --raft-peers or --etcd"),
                                          (shared, {"KUBERNETES_SERVICE_HOST": ""}, "KUBERNETES_SERVICE_HOST is not set"),
                                          ([*shared, "--service-account", "."], pod, "token"),
                                          (["--history-size", "1"], {}, "requires multiple coordinators")):
            self.assertIn(words, self.run_program("coordinator", *options, code=1, env=variables).stderr)


class Stored(Kept):
    def test_what_a_release_has_stored_goes_on(self) -> None:
        """Its etcd has the second alert, and an entry for `later`, which the folder of the coordinator lacks."""
        (example,) = STORED.glob("*/history.tar.gz")
        unpack(example, self.folder.name)
        for row in json.loads(pathlib.Path(self.path("keys.json")).read_text()):
            ask_etcd(self.etcd, "put", row)
        self.begin("--alert-days", "36500", count=1, workers=0)
        self.assertEqual([each["fields"]["machine"] for each in self.alerts()], ["press", "lathe"])
        self.assertEqual([each["target"] for each in self.audit()][-2:], ["earlier", "later"])
        self.assertEqual(self.model(), b"a model")


if __name__ == "__main__":
    main()
