"""`/api/v1/cluster` as existing clients and scripts use it, and what tenants have in a cluster.

usage: cluster_routes_test.py PROGRAM
"""
import base64
import importlib.util
import json
import os
import pathlib
import re
import ssl
import sys
import time
import unittest
import urllib.request
from typing import Any

from api import Answer
from changing_files import read_files
from clusters import Cluster, seconds_since
from machines import BAD_EVENT, SUMS
from options import tries
from program import Program, main
from receiver import Receiver
from score_test import linear_model
from socket_api_test import Talk
from sources import installed
from tenants_test import Tenant

from server import free_port

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "mqtt"))
from certificates import Authority  # type: ignore[import-not-found]
from waiting import wait_until

HOT = "stream Hot = Temperature .where(value > 30) .emit(value: value)"
WET = "stream Wet = HumidityReading .where(value > 80) .emit(value: value)"


def group(cluster: Cluster, *pipelines: dict[str, Any], routes: list[dict[str, Any]] | None = None, **headers: str) -> dict[str, Any]:
    answer = cluster.ask("POST", "pipeline-groups", {"name": "plant", "pipelines": pipelines, "routes": routes}, **headers)
    cluster.test.assertEqual(answer.status, 201, answer)
    return dict(answer.json)


def refusal(answer: Answer) -> tuple[int, str]:
    return answer.status, answer.json["code"]


class Workers(Program):
    def test_a_script_registers_reports_and_is_removed(self) -> None:
        cluster = Cluster(self, workers=0, survives=False, timeout=4, key="secret")
        self.assertEqual((cluster.call("GET", "/health").json["status"], cluster.call("GET", "/health/ready").status, cluster.call("GET", "/ready").status), ("down", 503, 200))
        self.assertEqual(refusal(cluster.ask("POST", "pipeline-groups", {"name": "g", "pipelines": [{"name": "p", "source": HOT}]})), (503, "no_workers_available"))
        beat = {"events_processed": 0, "pipelines_running": 0}
        self.assertEqual(refusal(cluster.ask("POST", "workers/a/heartbeat", beat)), (404, "worker_not_found"))
        body = {"worker_id": "a", "address": "http://127.0.0.1:1", "api_key": "k", "capacity": {"cpu_cores": 4, "pipelines_running": 0, "max_pipelines": 7}}
        self.assertEqual(cluster.ask("POST", "workers/register", body, x_api_key="other").status, 401)
        registered = cluster.ask("POST", "workers/register", body)
        self.assertEqual((registered.status, registered.json["worker_id"], registered.json["status"]), (201, "a", "registered"))
        self.assertEqual(cluster.ask("POST", "workers/a/heartbeat", beat).json, {"acknowledged": True})
        listed = cluster.ask("GET", "workers?limit=1").json
        wanted = {"id": "a", "address": "http://127.0.0.1:1", "status": "ready", "pipelines_running": 0, "max_pipelines": 7, "cpu_cores": 4, "assigned_pipelines": [], "events_processed": 0}
        self.assertEqual(({key: listed["workers"][0][key] for key in wanted}, listed["total"], listed["pagination"]["has_more"]), (wanted, 1, False))
        health = cluster.call("GET", "/health").json
        self.assertEqual((health["status"], health["role"], health["worker_count"], health["workers_summary"]["healthy"]), ("up", "coordinator", 1, 1))
        wait_until(lambda: cluster.ask("GET", "workers/a").json["status"] == "unhealthy", "the time-out")
        with urllib.request.urlopen(urllib.request.Request(cluster.url + "/api/v1/cluster/prometheus", headers={"x-api-key": "secret"})) as answer:
            text = answer.read().decode()
        for line in ('workers_total{status="ready"} 0', 'workers_total{status="unhealthy"} 1', 'workers_total{status="draining"} 0', 'deploy_duration_seconds_count{result="success"} 0'):
            self.assertIn(f"\nvarpulis_cluster_{line}\n", text)
        self.assertEqual(cluster.ask("DELETE", "workers/a").json, {"deleted": True})
        self.assertEqual(refusal(cluster.ask("GET", "workers/a")), (404, "worker_not_found"))
        self.assertEqual(cluster.ask("GET", "raft", x_api_key="").json, {"enabled": False, "this_node_id": 0, "leader_id": None, "term": 0, "commit_index": 0, "nodes": []})

    @tries("--coordinator", "--worker-id", "--advertise-address", "--max-pipelines", "--labels")
    def test_what_a_worker_says_of_itself_counts(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, worker_options=("--max-pipelines", "1"))
        cluster.add_worker("--labels", "zone=b, gpu=yes")
        placed = group(cluster, {"name": "a", "source": HOT, "worker_affinity": "gpu=yes"}, {"name": "b", "source": HOT})
        self.assertEqual([(each["worker_id"], each["status"]) for each in placed["placements"]], [("w2", "Running"), ("w1", "Running")])
        excess = cluster.ask("POST", "pipeline-groups", {"name": "g", "pipelines": [{"name": "c", "source": HOT}]})
        self.assertEqual(refusal(excess), (503, "no_workers_available"))
        self.assertIn("--max-pipelines", excess.json["error"])
        cluster.add_worker("--advertise-address", "localhost:1")
        self.assertEqual(cluster.ask("GET", "workers/w3").json["address"], "http://localhost:1")

    @tries("--cluster-ca-cert", "--tls-client-cert", "--tls-client-key")
    def test_machines_speak_tls_and_show_certificates(self) -> None:
        authority = Authority(self.folder.name, "own")
        certificate, key = authority.certify("machine")
        shown = ("--tls-cert", certificate, "--tls-key", key, "--tls-client-cert", certificate, "--tls-client-key", key)
        context = ssl.create_default_context(cafile=authority.certificate)
        context.load_cert_chain(certificate, key)
        cluster = Cluster(self, *shown, "--tls-ca-cert", authority.certificate, workers=1, survives=False, tls=context,
                          worker_options=(*shown, "--cluster-ca-cert", authority.certificate))
        cluster.deploy(SUMS)
        self.assertEqual(cluster.workers["w1"].sums(1, 2, 3), [6])

    def test_a_group_member_without_a_worker_is_a_temporary_error(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, worker_options=("--max-pipelines", "1"))
        answer = cluster.ask("POST", "pipeline-groups", {"name": "g", "pipelines": [{"name": name, "source": HOT} for name in "ab"]})
        self.assertEqual((refusal(answer), cluster.ask("GET", "pipeline-groups").json["total"]), ((503, "unavailable"), 0))

    def test_an_unfinished_upgrade_blocks_partitions_backfill_and_routes(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        keyed = {"name": "keyed", "source": "stream S = T .partition_by(k) .window(2) .aggregate(s: sum(v)) .emit(s: s)"}
        scale = f"/api/v1/pipelines/{cluster.call('POST', '/api/v1/pipelines', keyed).json['id']}/scale"
        old = {"worker_id": "old", "address": "http://127.0.0.1:1", "api_key": "k", "release": "0.2.0",
               "capacity": {"cpu_cores": 1, "pipelines_running": 0, "max_pipelines": 1}}
        self.assertEqual(cluster.ask("POST", "workers/register", old).status, 201)
        routed = {"name": "g", "pipelines": [{"name": "a", "source": HOT}, {"name": "b", "source": WET}],
                  "routes": [{"from_pipeline": "a", "to_pipeline": "b", "event_types": ["*"]}]}
        for answer in (cluster.call("POST", "/api/v1/pipelines", {**keyed, "partitions": 2}),
                       cluster.call("POST", "/api/v1/pipelines", {**keyed, "backfill": True}),
                       cluster.call("POST", scale, {"partitions": 2}),
                       cluster.ask("POST", "pipeline-groups", {"name": "g", "pipelines": [{**keyed, "replicas": 2}]}),
                       cluster.ask("POST", "pipeline-groups", routed)):
            self.assertEqual(answer.status, 400, answer)
            self.assertRegex(answer.json["error"], "worker old runs release 0.2.0.*finish the upgrade")
        self.assertEqual(cluster.ask("DELETE", "workers/old").json, {"deleted": True})
        self.assertEqual(cluster.call("POST", scale, {"partitions": 2}).status, 200)

    def test_placement_by_load_and_by_tenant(self) -> None:
        for placement, expected in (("round-robin", "w2"), ("least-loaded", "w1"), ("spread", "w2")):
            with self.subTest(placement):
                cluster = Cluster(self, "--placement", placement, survives=False, keeps_state=False, key="secret")
                tenant = Tenant(cluster, "other")
                group(cluster, *({"name": name, "source": HOT, "worker_affinity": "w2"} for name in "ab"))
                group(cluster, {"name": "c", "source": HOT, "worker_affinity": "w1"}, x_api_key=tenant.key)
                self.assertEqual(group(cluster, {"name": "fourth", "source": HOT}, x_api_key=tenant.key)["placements"][0]["worker_id"], expected)

    def test_a_recommendation_goes_to_the_webhook(self) -> None:
        hook = Receiver()
        self.addCleanup(hook.server_close)
        self.addCleanup(hook.shutdown)
        cluster = Cluster(self, "--scaling-min-workers", "1", "--scaling-max-workers", "2", "--scaling-up-threshold", "1.5", "--scaling-down-threshold", "0.5",
                          "--scaling-webhook-url", f"http://127.0.0.1:{hook.server_address[1]}/scale", workers=1, survives=False, timeout=4)
        self.assertEqual(cluster.ask("GET", "scaling").json["action"], "stable")
        for name in "abcd":
            cluster.deploy(HOT, name)
        now = cluster.ask("GET", "scaling").json
        self.assertEqual([now[key] for key in ("action", "current_workers", "target_workers", "avg_pipelines_per_worker", "total_pipelines")], ["scale_up", 1, 2, 4, 4])
        path, body, _ = hook.wait_for(1)[0]
        self.assertEqual((path, json.loads(body)["action"]), ("/scale", "scale_up"))


class Groups(Program):
    def test_a_group_is_deployed_fed_moved_and_torn_down(self) -> None:
        cluster = Cluster(self, survives=False)
        made = group(cluster, {"name": "hot", "source": HOT}, {"name": "wet", "source": WET},
                     routes=[{"from_pipeline": "_external", "to_pipeline": "wet", "event_types": ["Humidity*"]}])
        own = f"pipeline-groups/{made['id']}"
        self.assertEqual((made["status"], made["pipeline_count"], made["sources"]), ("running", 2, {"hot": HOT, "wet": WET}))
        self.assertEqual([(each["pipeline_name"], each["worker_id"]) for each in made["placements"]], [("hot", "w1"), ("wet", "w2")])
        one = cluster.ask("POST", f"{own}/inject", {"event_type": "HumidityReading", "fields": {"value": 90}}).json
        self.assertEqual((one["routed_to"], one["worker_id"], one["worker_response"]["output_events"][0]["value"]), ("wet", "w2", 90))
        self.assertEqual(cluster.ask("POST", f"{own}/inject", {"event_type": "Other"}).json["routed_to"], "hot")
        text = '# a comment\nBATCH 100\nTemperature { value: 31.5 }\n{"event_type": "HumidityReading", "value": 85}\nno event {\n@1s Temperature { value: 1 }\n'
        many = cluster.ask("POST", f"{own}/inject-batch", {"events_text": text}).json
        self.assertEqual((many["events_sent"], many["events_failed"], [row["value"] for row in many["output_events"]], len(many["errors"])), (3, 1, [31.5, 85], 1), many)

        moved = cluster.ask("POST", f"pipelines/{made['id']}/hot/migrate", {"target_worker_id": "w2"})
        self.assertEqual((moved.status, moved.json["status"], moved.json["pipeline"]), (202, "started", "hot"))
        wait_until(lambda: cluster.ask("GET", f"migrations/{moved.json['migration_id']}").json["status"] == "completed", "the move")
        (migration,) = cluster.ask("GET", "migrations").json["migrations"]
        self.assertEqual([migration[key] for key in ("pipeline_name", "group_id", "source_worker", "target_worker", "reason")], ["hot", made["id"], "w1", "w2", "manual"])
        topology = cluster.ask("GET", "topology").json
        self.assertEqual([each["pipeline_groups"] for each in topology["workers"]], [[], ["plant", "plant"]])
        self.assertEqual(topology["groups"][0]["routes"], [{"from_pipeline": "_external", "to_pipeline": "wet", "event_types": ["Humidity*"]}])
        self.assertEqual([each["group_id"] for each in cluster.ask("GET", "workers/w2").json["pipelines"]], [made["id"]] * 2)
        wait_until(lambda: [(each["events_in"], each["events_out"]) for each in cluster.ask("GET", "metrics").json["pipelines"]][1] == (2, 2), "the counts")
        drained = cluster.ask("POST", "workers/w2/drain", {"timeout_secs": None}).json
        self.assertEqual((drained["worker_id"], drained["pipelines_migrated"], drained["status"]), ("w2", 2, "drained"))
        self.assertEqual(refusal(cluster.ask("POST", f"pipelines/{made['id']}/hot/migrate", {"target_worker_id": "w2"})), (409, "worker_draining"))

        cluster.restart()
        wait_until(lambda: cluster.ask("GET", own).json["status"] == "running", "the workers")
        summary = cluster.ask("GET", "summary").json
        self.assertEqual([summary[key] for key in ("total_workers", "healthy_workers", "draining_workers", "total_pipeline_groups", "active_pipeline_groups")], [2, 1, 1, 1, 1])
        self.assertEqual(cluster.ask("DELETE", own).json, {"torn_down": True})
        self.assertEqual((cluster.pipelines(), refusal(cluster.ask("GET", own))), ({}, (404, "group_not_found")))

    def test_a_drain_with_a_timeout_of_centuries_waits_for_the_migration(self) -> None:
        cluster = Cluster(self, survives=False)
        group(cluster, {"name": "hot", "source": HOT})
        drained = cluster.ask("POST", "workers/w1/drain", {"timeout_secs": 10**10}).json
        self.assertEqual((drained["pipelines_migrated"], drained["status"]), (1, "drained"))

    def test_graph_and_dead_letters_are_those_of_all_its_pipelines(self) -> None:
        cluster = Cluster(self, survives=False)
        made = group(cluster, {"name": "hot", "source": HOT}, {"name": "wet", "source": WET})
        own = f"pipeline-groups/{made['id']}"
        graph = cluster.ask("GET", f"{own}/topology").json
        names = {node["id"]: (node["pipeline_name"], node["name"]) for node in graph["nodes"]}
        self.assertEqual([(names[edge["from"]], names[edge["to"]]) for edge in graph["edges"]],
                         [(("hot", "Temperature"), ("hot", "Hot")), (("wet", "HumidityReading"), ("wet", "Wet"))])
        for name in ("hot", "hot", "wet"):
            self.assertEqual(cluster.post("events", BAD_EVENT, name).status, 400)
        page = cluster.ask("GET", f"{own}/dlq?offset=1").json
        self.assertEqual(([each["pipeline_name"] for each in page["entries"]], page["total"]), (["hot", "wet"], 3))
        # They have the form of events, so the pipelines take them, and find their times as wrong as before.
        self.assertEqual(cluster.ask("POST", f"{own}/dlq/replay").json, {"replayed": 3, "failed": 0, "left": 0})
        self.assertEqual(cluster.ask("DELETE", f"{own}/dlq").json, {"cleared": True, "removed": 3})
        self.assertEqual([cluster.ask("POST", "rescale", {"target_workers": count}).json["action"] for count in (2, 3, 1)], ["none", "scale_up", "scale_down"])
        wait_until(lambda: [each["pipelines_running"] for each in cluster.status()["workers"]] == [2, 0], "one empty worker")

    def test_replicas_are_tasks_of_one_pipeline_that_routes_reach(self) -> None:
        cluster = Cluster(self, survives=False)
        sums = "stream Sums = Hot .partition_by(value) .window(1s) .aggregate(n: count()) .emit(n: n)"
        made = group(cluster, {"name": "hot", "source": HOT}, {"name": "sums", "source": sums, "replicas": 2, "partition_key": "value"},
                     routes=[{"from_pipeline": "hot", "to_pipeline": "sums", "event_types": ["*"]}])
        self.assertEqual([each["pipeline_name"] for each in made["placements"]], ["hot", "sums#0", "sums#1"])
        self.assertEqual((made["status"], made["routes"][0]["transport"]), ("running", "direct"))
        text = "@1s Temperature { value: 31 }\n@1s Temperature { value: 32 }\n@5s Temperature { value: 0 }\n"
        cluster.ask("POST", f"pipeline-groups/{made['id']}/inject-batch", {"events_text": text})
        wait_until(lambda: cluster.call("GET", "/api/v1/pipelines/sums/metrics").json["output_events_emitted"] == 2, "both windows")

    @tries("--credentials")
    def test_connectors_are_declared_for_pipelines_and_name_their_secrets(self) -> None:
        if not installed("http"):
            self.skipTest("the connector is not built")
        hook = Receiver()
        self.addCleanup(hook.server_close)
        self.addCleanup(hook.shutdown)
        os.chmod(self.path("credentials.yaml", "profiles:\n  crm:\n    properties:\n      token: the-secret-word\n"), 0o600)
        both = ("--credentials", "credentials.yaml", "--allow-network", "127.0.0.1")
        cluster = Cluster(self, *both, workers=1, survives=False, key="secret", worker_options=both)
        url = f'http://127.0.0.1:{hook.server_address[1]}/a"b'
        connector: dict[str, Any] = {"name": "Hook", "connector_type": "http", "params": {"url": url, "profile": "crm"}, "description": "ours"}
        self.assertEqual(cluster.ask("POST", "connectors", connector)[:2], (201, connector))
        again = cluster.ask("POST", "connectors", connector)
        self.assertEqual((refusal(again), "already exists" in again.json["error"]), ((400, "connector_validation"), True))
        for wrong, why in (({"name": "1st"}, "do not start with a digit"), ({"connector_type": "pigeon"}, "unknown connector type"), ({"connector_type": "mqtt", "params": {}}, "missing the required parameter `host`"),
                           ({"params": {"url": url, "token": "word"}}, "contains a secret"), ({"params": {"url": "http://ann:word@127.0.0.1/"}}, "contains a secret")):
            self.assertIn(why, cluster.ask("POST", "connectors", connector | {"name": "Other"} | wrong).json["error"])
        broker = {"name": "Broker", "connector_type": "mqtt", "params": {"host": "127.0.0.1", "port": "1883", "client_id": "17", "client_id_mode": "append_pipeline"}}
        self.assertEqual(cluster.ask("POST", "connectors", broker).status, 201)
        self.assertTrue(cluster.ask("POST", "validate", {"source": 'stream S = T.from(Broker, topic: "t") .emit(v: v) .to(Hook)'}).json["valid"])
        (found,) = [each for each in cluster.ask("POST", "validate", {"source": '# é\nstream S = T .emit(s: "é", v: nope(v)) .to(Hook)'}).json["diagnostics"] if each["severity"] == "error"]
        self.assertEqual((found["line"], found["column"]), (2, 31))

        made = group(cluster, {"name": "hot", "source": HOT + " .to(Hook)"})
        cluster.ask("POST", f"pipeline-groups/{made['id']}/inject", {"event_type": "Temperature", "fields": {"value": 40}})
        path, _, headers = hook.wait_for(1)[0]
        self.assertEqual((path, headers["Authorization"]), ('/a"b', "Bearer the-secret-word"))
        self.assertFalse(any(b"the-secret-word" in content for content in read_files(self.path("coordinator")).values()))
        tenant = Tenant(cluster, "other")
        self.assertEqual(tenant.call("GET", "/cluster/connectors").json["connectors"], [])
        self.assertIn("only the tenant `default`", tenant.call("POST", "/pipelines", {"name": "p", "source": f'connector C = http(url: "http://127.0.0.1:1/", profile: "crm")\n{HOT} .to(C)'}).json["error"])
        self.assertEqual(cluster.ask("PUT", "connectors/Hook", connector | {"description": "new"}).json["description"], "new")
        self.assertEqual(cluster.ask("DELETE", "connectors/Hook").json, {"deleted": True})
        self.assertEqual(refusal(cluster.ask("GET", "connectors/Hook")), (404, "connector_not_found"))

    def test_pipelines_get_client_ids_of_their_own(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        params = {"host": "127.0.0.1", "port": str(free_port()), "client_id": "gate", "client_id_mode": "append_pipeline"}
        self.assertEqual(cluster.ask("POST", "connectors", {"name": "Bus", "connector_type": "mqtt", "params": params | {"client_id_mode": "any"}}).status, 400)
        cluster.ask("POST", "connectors", {"name": "Bus", "connector_type": "mqtt", "params": params})
        group(cluster, *({"name": name, "source": 'stream S = T.from(Bus, topic: "t")'} for name in "ab"))
        sources = [each["source"] for each in cluster.call("GET", "/api/v1/pipelines").json["pipelines"]]
        self.assertEqual([re.findall(r'client_id: "(.*?)"', each) for each in sources], [["gate-a"], ["gate-b"]])

    def test_events_for_a_group_count_once_with_their_key(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        path = f"pipeline-groups/{group(cluster, {'name': 'rules', 'source': SUMS})['id']}/inject-batch"
        for _ in range(2):
            self.assertEqual(cluster.ask("POST", path, {"events_text": "T { v: 1 }\nT { v: 2 }\n"}, Idempotency_Key="k").json["events_failed"], 0)
        self.assertIn("already used for a different request", cluster.ask("POST", path, {"events_text": "T { v: 9 }\n"}, Idempotency_Key="k").json["errors"][0])
        self.assertIn("relative time offsets cannot use an Idempotency-Key", cluster.ask("POST", path, {"events_text": "@1s T { v: 9 }\n"}, Idempotency_Key="l").json["error"])
        self.assertEqual(cluster.sums(4), [7])

    def test_the_file_of_a_model_follows_its_pipeline(self) -> None:
        """Read as events, so that it needs no ONNX Runtime."""
        cluster, content = Cluster(self), b'{"v": 1}\n'
        cluster.ask("POST", "models", {"name": "line", "inputs": [], "outputs": [], "data_base64": base64.b64encode(content).decode()})
        cluster.deploy('connector In = file(path: "models/line.onnx", format: "json")\nstream S = T.from(In)')
        first = cluster.owner()
        first.kill()
        successor = cluster.wait_until_running(away_from=first)
        self.assertEqual([each.read_bytes() for each in pathlib.Path(self.path(successor.name)).glob("tenants/*/files/models/*")], [content])
        self.assertEqual(refusal(cluster.ask("DELETE", "models/line")), (409, "model_in_use"))

    def test_a_model_reaches_every_worker_that_needs_it(self) -> None:
        if not installed("onnx"):
            self.skipTest("varpulis_onnx.so is not built")
        cluster = Cluster(self)
        model = linear_model([[2.0]], [1.0])  # type: ignore[no-untyped-call]
        stored = cluster.ask("POST", "models", {"name": "line", "inputs": ["v"], "outputs": ["y"], "data_base64": base64.b64encode(model).decode()})
        self.assertEqual((stored.status, stored.json["s3_key"], stored.json["size_bytes"]), (201, "models/line.onnx", len(model)))
        self.assertEqual(base64.b64decode(cluster.ask("GET", "models/line/download").json["data_base64"]), model)
        self.assertEqual(cluster.ask("POST", "models", {"name": "../line", "inputs": [], "outputs": []}).status, 400)
        cluster.deploy('stream S = T .score(model: "models/line.onnx", inputs: [v], outputs: [y]) .emit(y: y)')
        self.assertEqual(cluster.inject("rules", "T", v=3)[0]["y"], 7)
        cluster.owner().kill()
        self.assertEqual(cluster.inject("rules", "T", v=4)[0]["y"], 9)
        self.assertEqual(refusal(cluster.ask("DELETE", "models/line")), (409, "model_in_use"))
        cluster.call("DELETE", "/api/v1/pipelines/rules")
        self.assertEqual((cluster.ask("DELETE", "models/line").json, cluster.ask("GET", "models").json["models"]), ({"deleted": "line"}, []))


class Tenants(Program):
    def test_machines_are_for_the_operator_and_groups_for_their_tenant(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, key="secret")
        tenant, made = Tenant(cluster, "other"), group(cluster, {"name": "hot", "source": HOT})
        for method, path in (("GET", "status"), ("GET", "workers"), ("GET", "metrics"), ("POST", "rebalance"), ("POST", "workers/w1/heartbeat"), ("POST", "workers/w1/workload")):
            self.assertEqual(tenant.call(method, f"/cluster/{path}", {} if method == "POST" else None).status, 403, path)
        self.assertEqual(tenant.call("DELETE", f"/cluster/pipeline-groups/{made['id']}").status, 404)
        worker = cluster.workers["w1"]
        self.assertEqual([worker.call("POST", "/api/v1/worker/snapshot", b"", x_api_key=key).status for key in ("secret", tenant.key)], [401, 401])
        self.assertEqual([worker.call("GET", "/api/v1/pipelines", x_api_key=key).status for key in ("", tenant.key)], [401, 200])
        self.assertEqual(worker.call("GET", "/api/v1/cluster/status", x_api_key="", x_varpulis_proxy="secret?").status, 401)

    def test_the_limit_of_events_holds_for_all_machines_together(self) -> None:
        self.path("quotas.yaml", "tiers:\n  tiny: {max_pipelines: 2, max_streams_per_pipeline: 5, max_events_per_second: 200}\n")
        cluster = Cluster(self, "--quotas", "quotas.yaml", survives=False, key="secret")
        tenant = Tenant(cluster, "small", "tiny")
        files = [pathlib.Path(self.path(name), "tenants", tenant.id, "files/in.jsonl") for name in ("coordinator", *cluster.workers)]
        for file in files:
            file.parent.mkdir(parents=True)
            file.touch()
        source = 'connector In = file(path: "in.jsonl")\nstream S = T.from(In) .where(v < 0) .emit(v: v)'
        ids = [tenant.deploy(source) for _ in range(2)]
        self.assertEqual(tenant.call("POST", "/pipelines", {"name": "third", "source": HOT}).json["code"], "quota_exceeded")
        self.assertEqual({tenant.call("GET", f"/pipelines/{each}").json["worker_id"] for each in ids}, {"w1", "w2"})
        time.sleep(1.5)  # both have their shares
        begun = time.monotonic()
        for file in files[1:]:
            file.write_text('{"v": 1}\n' * 700)
        wait_until(lambda: tenant.call("GET", "/usage").json["events_this_month"] == 1400, "all events")
        # Less a second's worth at the start. With the whole limit on each machine it would be 2.5 s.
        self.assertGreater(seconds_since(begun), 4.5)

    @unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
    def test_a_socket_at_any_machine_hears_its_own_tenant(self) -> None:
        cluster = Cluster(self, survives=False, key="secret")
        tenant = Tenant(cluster, "other")
        theirs = tenant.deploy("stream Theirs = T .emit(v: v)")
        cluster.deploy("stream Ours = T .emit(v: v)")
        for v, machine in enumerate((cluster, *cluster.workers.values())):
            talk = Talk(self, machine, subprotocols=["varpulis-v1", "varpulis-auth.secret"])
            talk.say("get_streams")
            talk.hear("streams")
            tenant.inject(theirs, v=-1)
            talk.say("inject_event", event_type="T", data={"v": v})
            heard = talk.hear("output_event")
            self.assertEqual((heard["event_type"], heard["data"]), ("Ours", {"v": v}))
            with self.assertRaisesRegex(Exception, "401"):
                Talk(self, machine, "?api_key=wrong")


class Chat(Program):
    def test_a_model_of_either_kind_looks_things_up(self) -> None:
        model = Receiver()
        self.addCleanup(model.server_close)
        self.addCleanup(model.shutdown)
        url, question = f"http://127.0.0.1:{model.server_address[1]}", {"messages": [{"role": "user", "content": "Who works?"}]}
        self.assertEqual(Cluster(self, workers=0, survives=False, keeps_state=False).ask("POST", "chat", question).status, 503)
        cluster = Cluster(self, "--llm-endpoint", f"{url}/v1", "--llm-model", "small", "--llm-api-key", "first-key", workers=1, survives=False)
        self.assertEqual(cluster.ask("GET", "chat/config").json, {"provider": "openai-compatible", "model": "small", "endpoint": f"{url}/v1", "has_api_key": True, "configured": True})
        call = {"id": "1", "function": {"name": "list_workers", "arguments": "{}"}}
        model.answers += [(200, {}, json.dumps({"choices": [{"message": each}]})) for each in ({"role": "assistant", "tool_calls": [call]}, {"content": "w1 does."})]
        answer = cluster.ask("POST", "chat", question).json
        self.assertEqual((answer["message"], answer["tool_calls_executed"][0]["output"][0]["id"]), ({"role": "assistant", "content": "w1 does."}, "w1"))
        path, body, headers = model.requests[1]
        self.assertEqual((path, headers["Authorization"], json.loads(body)["messages"][-1]["tool_call_id"]), ("/v1/chat/completions", "Bearer first-key", "1"))

        self.assertEqual(cluster.ask("PUT", "chat/config", {"endpoint": f"{url}/other", "model": "large", "provider": "anthropic"}).json, {"status": "ok"})
        use = {"type": "tool_use", "id": "2", "name": "validate_vpl", "input": {"source": "stream"}}
        model.answers += [(200, {}, json.dumps({"content": [each]})) for each in (use, {"type": "text", "text": "No."})] + [(500, {}, "")]
        answer = cluster.ask("POST", "chat", question).json
        self.assertEqual((answer["message"]["content"], answer["tool_calls_executed"][0]["output"]["valid"]), ("No.", False))
        self.assertEqual((model.requests[3][0], "first-key" in str(model.requests[2:])), ("/other/messages", False))
        self.assertEqual(cluster.ask("POST", "chat", question).status, 502)


if __name__ == "__main__":
    main()
