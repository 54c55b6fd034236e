"""Workers authenticate, meter and route events without the leader.

usage: data_path_test.py PROGRAM
"""
import contextlib
import importlib.util
import json
import os
import signal
import ssl
import threading
import time
import types
import unittest
import urllib.request
from typing import Any

from clusters import Cluster, Member
from coordinators import Coordinators
from direct_ingestion import (
    ECHO,
    KEY,
    STEPS,
    await_route,
    is_direct,
    producers,
    send,
    served,
)
from frozen import freeze
from machines import Between, Machine
from options import tries
from program import Program, main
from socket_api_test import Talk
from tenants_test import Tenant, administer
from waiting import wait_until

from server import free_port


class DataPath(Program):
    def cluster(self, *options: str, source: str = ECHO, survives: bool = False) -> tuple[Cluster, Member, Member]:
        """Also returns the worker that runs the pipeline, and the other one."""
        cluster = Cluster(self, *options, key=KEY, survives=survives)
        cluster.deploy(source)
        owner = cluster.owner()
        (other,) = [each for each in cluster.workers.values() if each is not owner]
        for each in (owner, other):
            await_route(each)
        return cluster, owner, other

    def follow(self, node: Member, key: str = KEY) -> Any:
        stream = urllib.request.urlopen(urllib.request.Request(f"{node.url}/api/v1/pipelines/rules/logs", headers={"x-api-key": key}), timeout=node.patience)
        self.addCleanup(stream.close)
        self.assertEqual((stream.readline(), stream.readline()), (b": connected\n", b"\n"))
        return stream

    def next_value(self, stream: Any) -> Any:
        return json.loads((stream.readline() + stream.readline()).removeprefix(b"data: "))["data"]["v"]


class WithoutLeader(DataPath):
    def stop_the_leader(self, seconds: float) -> None:
        cluster = Coordinators(self, key=KEY, survives=True)
        cluster.deploy(STEPS)
        workers, leader = list(cluster.workers.values()), cluster.leader()
        for each in workers:
            await_route(each)
        before = {each.name: served(each) for each in (leader, *workers)}
        sent: dict[str, int] = {}
        with producers(workers, sent) as progress:
            self.assertEqual(served(leader), before[leader.name])
            cluster.freeze(leader)
            end = time.monotonic() + seconds  # the length of the outage
            progress()
            successor = cluster.leader()
            cluster.wait_until_running()
            while time.monotonic() < end:
                progress()
            cluster.thaw(leader)
        counts = []

        def has_answered() -> bool:
            # A busy host can cause another election, and a coordinator closes its port while it changes roles.
            with contextlib.suppress(OSError):
                counts.append(served(successor))
            return bool(counts)

        cluster.wait(has_answered, "the metrics of the successor")
        self.assertEqual(counts, [0])
        self.assertEqual({each.name: served(each) - before[each.name] for each in workers}, sent)
        cluster.wait(lambda: cluster.placement()["events_processed"] == sum(sent.values()), "each event to count once")

    def test_producers_see_no_error_during_an_election(self) -> None:
        self.stop_the_leader(0)

    def test_the_leader_is_stopped_for_a_minute(self) -> None:
        self.stop_the_leader(60)

    def test_events_results_and_usage_outlast_the_only_coordinator(self) -> None:
        cluster, owner, other = self.cluster()
        described = cluster.call("GET", "/api/v1/pipelines/rules").json
        self.assertEqual(described["ingest_url"], f"{owner.url}/api/v1/pipelines/{described['id']}/events")
        cluster.kill()
        streams = [self.follow(each) for each in (owner, other)]
        for v, each in enumerate((other, owner)):
            self.assertEqual([row["v"] for row in each.inject(described["id"], "T", v=v)], [v])
            self.assertEqual([self.next_value(stream) for stream in streams], [v, v])
        self.assertEqual([send(each, 5, idempotency_key="once").json.get("repeated") for each in (owner, other)], [None, 5])
        # Only the leader knows that a key or a pipeline does not exist.
        self.assertEqual([send(other, x_api_key=key).status for key in ("wrong", "")], [503, 503])
        self.assertEqual(send(other, pipeline="missing").status, 503)
        self.assertEqual(other.post("events", b"{").status, 400)
        self.assertEqual(other.call("GET", "/api/v1/pipelines").status, 503)
        cluster.start()
        wait_until(lambda: cluster.call("GET", "/api/v1/usage").json["events_this_month"] == 12, "the usage of the outage")
        owner.stop()

    @tries("--snapshot-ttl")
    def test_the_snapshot_expires(self) -> None:
        cluster, owner, _ = self.cluster("--snapshot-ttl", "4s")
        stream = self.follow(owner)
        cluster.kill()
        self.assertEqual(stream.read(), b"")
        self.assertEqual((is_direct(owner), send(owner).status), (False, 503))
        cluster.start()
        await_route(owner)

        cluster.arguments[cluster.arguments.index("4s")] = "0s"
        cluster.restart()
        wait_until(lambda: not is_direct(owner), "the direct path to be disabled")
        self.assertEqual((send(owner).status, served(cluster)), (200, 1))
        self.assertIn("four times --heartbeat-interval", self.run_program("coordinator", "--port", "0", "--snapshot-ttl", "1s", code=1).stderr)

    @unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
    def test_a_websocket_needs_the_leader_only_for_control_messages(self) -> None:
        os.mkdir(self.path("files"))
        self.path("files/second.vpl", "stream Second = T .emit(v: v)")
        cluster, _, other = self.cluster("--workdir", "files")
        talk = Talk(self, other, f"?api_key={KEY}")
        talk.say("load_file", path="second.vpl")
        self.assertTrue(talk.hear("load_result")["success"])
        entry = cluster.call("GET", "/api/v1/audit?limit=1", x_admin_key=KEY).json["entries"][0]
        self.assertEqual((entry["action"], entry["target"], entry["ip"]), ("pipeline_deploy", "second.vpl", "127.0.0.1"))
        talk.say("get_streams")
        self.assertEqual([each["name"] for each in talk.hear("streams")["data"]], ["Echo", "Second"])
        cluster.kill()
        talk.say("inject_event", event_type="T", data={"v": 1})
        self.assertEqual({talk.hear("output_event")["event_type"] for _ in range(2)}, {"Echo", "Second"})
        talk.say("get_metrics")
        self.assertIn("needs the leader", talk.hear("error")["message"])


class Routing(DataPath):
    def test_moves_reloads_and_a_failover_cause_no_error(self) -> None:
        cluster, owner, other = self.cluster(source=STEPS, survives=True)
        before = served(cluster)
        sent: dict[str, int] = {}
        with producers([owner, other], sent) as progress:
            for source, target in ((owner, other), (other, owner)):
                cluster.command("cluster", "move", "rules", target.name)
                cluster.wait_until_running(away_from=source)
                progress()
            self.assertEqual(cluster.post("reload", {"source": STEPS + "\nstream More = U .emit(v: v)"}).status, 200)
        with producers([other], sent):
            owner.kill()
        self.assertTrue(cluster.call("GET", "/api/v1/pipelines/rules").json["ingest_url"].startswith(other.url))
        self.assertEqual(served(cluster), before)
        wait_until(lambda: cluster.placement()["events_processed"] == sum(sent.values()), "each event to count once")

    def test_events_follow_a_pipeline_out_of_the_cluster(self) -> None:
        cluster, owner, other = self.cluster(source=STEPS)
        target = Machine(self, "target", key=KEY)
        with producers([owner, other], {}):
            cluster.command("move", "rules", "--to", target.url, "--to-key", KEY)

    @unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
    def test_websocket_events_go_to_the_leader_while_a_pipeline_leaves(self) -> None:
        cluster, owner, _ = self.cluster()
        talk = Talk(self, owner, f"?api_key={KEY}")
        between, reached, released = Between(self, Machine(self, "target")), threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def hold_and_abort(path: str) -> bool:
            if "/state" not in path:
                return True
            reached.set()
            released.wait()
            return False

        between.before = hold_and_abort
        self.assertEqual(cluster.post("move", {"to": between.url}).status, 202)
        wait_until(reached.is_set, "the transfer of the state")
        for v in range(30):
            talk.say("inject_event", event_type="T", data={"v": v})
        self.assertTrue(is_direct(owner))
        released.set()
        self.assertEqual([talk.hear("output_event")["data"]["v"] for _each in range(30)], list(range(30)))
        self.assertGreater(served(cluster, "/socket"), 0)

    def test_streams_go_through_the_leader_while_a_worker_is_unreachable(self) -> None:
        cluster = Cluster(self, key=KEY, workers=1, survives=False, timeout=2)
        cluster.deploy(ECHO)
        worker = cluster.owner()
        cluster.add_worker_behind_relay().close()
        await_route(worker)
        self.assertEqual(self.follow(worker).read(), b"")
        self.follow(worker)
        self.assertEqual(served(cluster, "/logs"), 1)

    def test_a_lost_response_is_sent_again(self) -> None:
        cluster = Cluster(self, key=KEY, workers=0, survives=False)
        port = free_port()
        between = Between(self, types.SimpleNamespace(url=f"http://127.0.0.1:{port}"))
        cluster.add_worker("--advertise-address", between.url, port=port)
        cluster.deploy(ECHO)
        to_lose: list[bytes] = []

        def lose_once(_path: str, response: bytes) -> bool:
            if to_lose and to_lose[0] in response:
                to_lose.clear()
                return False
            return True

        between.after = lose_once
        for value, headers in (("without-key", {}), ("with-key", {"idempotency_key": "once"})):
            to_lose.append(value.encode())
            event = {"event_type": "T", "fields": {"v": value}}
            answer = cluster.post("events", event, **headers).json
            self.assertEqual((to_lose, answer.get("repeated"), [row["v"] for row in answer["output_events"]]), ([], None, [value]))
        answer = cluster.post("events", event, **headers).json
        self.assertEqual((answer.get("repeated"), answer["output_events"]), (True, []))

    def test_workers_follow_the_lifecycle_of_a_pipeline(self) -> None:
        cluster, *workers = self.cluster()
        cluster.post("pause")
        self.assertEqual([send(each).json["code"] for each in workers], ["pipeline_paused"] * 2)
        cluster.post("resume")
        self.assertEqual([send(each).status for each in workers], [200] * 2)
        cluster.call("DELETE", "/api/v1/pipelines/rules")
        wait_until(lambda: [send(each).status for each in workers] == [404] * 2, "the removal")
        cluster.deploy("stream Again = T .emit(v: v)")
        self.assertEqual([each.inject("rules", "T", v=1)[0]["event_type"] for each in workers], ["Again"] * 2)


class Access(DataPath):
    def test_rights_tenants_and_revocation(self) -> None:
        cluster, _, worker = self.cluster()
        foreign = cluster.placement()["id"]
        tenant = Tenant(cluster, "plant")
        tenant.deploy(ECHO)
        reader, revoked = tenant.add_key(scopes="read"), tenant.add_key()
        self.assertEqual(send(worker, x_api_key=revoked["api_key"]).status, 200)
        await_route(worker, x_api_key=revoked["api_key"])
        stream = self.follow(worker, revoked["api_key"])
        self.assertEqual(tenant.call("POST", f"/cluster/workers/{worker.name}/snapshot", b"").status, 403)
        tenant.call("DELETE", f"/orgs/{tenant.id}/api-keys/{revoked['id']}")
        self.assertEqual(stream.read(), b"")

        def statuses() -> list[int]:
            attempts = ((revoked["api_key"], "rules"), (reader["api_key"], "rules"), (tenant.key, foreign), (tenant.key, "rules"))
            return [send(worker, 1, pipeline, x_api_key=key).status for key, pipeline in attempts]

        self.assertEqual(statuses(), [401, 403, 404, 200])
        cluster.kill()
        self.assertEqual(statuses(), [503, 503, 503, 200])

    def test_closed_tenants_and_expired_keys(self) -> None:
        cluster, _, worker = self.cluster()
        tenants = suspended, deleted, active = [Tenant(cluster, name) for name in ("suspended", "deleted", "active")]
        for tenant in tenants:
            tenant.deploy(ECHO)
            await_route(worker, x_api_key=tenant.key)
        streams = [self.follow(worker, tenant.key) for tenant in (suspended, deleted)]
        expiring = active.add_key(expires_in="2s")["api_key"]
        self.assertEqual(administer(cluster, "PUT", f"/api/v1/admin/tenants/{suspended.id}/status", {"status": "suspended"}).status, 200)
        self.assertEqual(administer(cluster, "DELETE", f"/api/v1/tenants/{deleted.id}").status, 200)
        self.assertEqual([stream.read() for stream in streams], [b"", b""])
        cluster.kill()
        wait_until(lambda: send(worker, x_api_key=expiring).status == 503, "the key to expire")
        self.assertEqual([send(worker, x_api_key=tenant.key).status for tenant in tenants], [503, 503, 200])

    def test_a_revocation_lists_the_workers_that_have_not_confirmed_it(self) -> None:
        cluster, connected, isolated = self.cluster()
        tenant = Tenant(cluster, "plant")
        first, second = (f"/orgs/{tenant.id}/api-keys/{tenant.add_key()['id']}" for _ in range(2))
        self.assertEqual(tenant.call("DELETE", first).json, {"deleted": True})
        freeze(isolated.process.pid)
        pending = {"pending_workers": 1, "pending_worker_ids": [isolated.name]}
        self.assertEqual(tenant.call("DELETE", second).json, {"deleted": True} | pending)
        suspended = administer(cluster, "PUT", f"/api/v1/admin/tenants/{tenant.id}/status", {"status": "suspended"}).json
        self.assertEqual(suspended, suspended | pending)
        self.assertEqual(administer(cluster, "DELETE", f"/api/v1/tenants/{tenant.id}").json, {"deleted": True} | pending)
        self.assertEqual(send(connected, x_api_key=tenant.key).status, 401)

    def test_a_session_is_verified_by_the_leader(self) -> None:
        cluster, owner, _ = self.cluster("--admin-password", "a long enough password")
        token = cluster.call("POST", "/auth/login", {"username": "admin", "password": "a long enough password"}).json["token"]
        before = served(cluster)
        self.assertEqual((send(owner, x_api_key=token).status, served(cluster)), (200, before + 1))

    def test_quotas_span_the_workers(self) -> None:
        self.path("quotas.yaml", "tiers:\n  monthly: {max_events_per_month: 100}\n  slow: {max_events_per_second: 4}\n")
        cluster, first, second = self.cluster("--quotas", "quotas.yaml")
        monthly, slow = Tenant(cluster, "monthly", "monthly"), Tenant(cluster, "slow", "slow")
        for tenant in (monthly, slow):
            tenant.deploy(ECHO)
            for each in (first, second):
                await_route(each, x_api_key=tenant.key)
        self.assertIn("x-usage-warning", send(first, 90, x_api_key=monthly.key).headers)
        wait_until(lambda: "x-usage-warning" in send(second, 0, x_api_key=monthly.key).headers, "the usage to reach the other worker")
        self.assertEqual([send(each, 11, x_api_key=monthly.key).json["code"] for each in (first, second, cluster)], ["usage_limit_exceeded"] * 3)
        self.assertEqual(send(second, 10, x_api_key=monthly.key).status, 200)
        wait_until(lambda: monthly.call("GET", "/usage").json["events_this_month"] == 100, "the usage to reach the leader")

        self.assertEqual(send(first, 2000, x_api_key=slow.key).status, 200)
        self.assertEqual(send(first, x_api_key=slow.key).json["code"], "rate_limited")
        wait_until(lambda: send(second, 0, x_api_key=slow.key).status == 429, "the overdraft to reach the other worker")

    def test_the_events_of_an_outage_do_not_count_toward_the_rate(self) -> None:
        self.path("quotas.yaml", "tiers:\n  slow: {max_events_per_second: 4}\n")
        cluster, worker, _ = self.cluster("--quotas", "quotas.yaml")
        tenant = Tenant(cluster, "slow", "slow")
        tenant.deploy(ECHO)
        await_route(worker, x_api_key=tenant.key)
        freeze(cluster.process.pid)
        wait_until(lambda: not worker.call("GET", "/health").json["reaches_coordinator"], "the outage to be noticed")
        self.assertEqual(send(worker, 2000, x_api_key=tenant.key).status, 200)
        cluster.process.send_signal(signal.SIGCONT)
        wait_until(lambda: tenant.call("GET", "/usage").json["events_this_month"] == 2000, "the usage of the outage")
        self.assertEqual(tenant.inject("rules", v=1).status, 200)

    def test_workers_apply_the_request_limits_of_the_leader(self) -> None:
        cluster, owner, _ = self.cluster("--rate-limit", "1", "--rate-limit-burst", "200", "--cors-origins", "https://shop.example", "--max-connections-per-key", "2")
        cluster.kill()
        self.assertEqual(send(owner, origin="https://shop.example").headers["access-control-allow-origin"], "https://shop.example")
        self.assertEqual(send(owner, origin="https://other.example").json["code"], "forbidden_origin")
        for _each in range(2):
            self.follow(owner)
        self.assertIn("--max-connections-per-key", send(owner).json["error"])
        self.assertTrue(any("retry_after_seconds" in send(owner).json for _each in range(1000)))

    def test_ingest_url_uses_tls_and_plaintext_can_be_rejected(self) -> None:
        options = ("--member-tls", "require")
        cluster = Cluster(self, *options, key=KEY, workers=1, survives=False, worker_options=options)
        cluster.deploy(ECHO)
        self.assertTrue(cluster.call("GET", "/api/v1/pipelines/rules").json["ingest_url"].startswith(f"https://127.0.0.1:{cluster.owner().port}/"))
        self.assertEqual(cluster.ask("POST", "workers/w1/snapshot", b"").json["code"], "certificate_required")
        strict = Member(self, "w2", "server", "--coordinator", cluster.url, *options, "--require-tls", key=KEY,
                        tls=ssl.create_default_context(cafile=self.path("w1/member/tls/authority.pem")))
        await_route(strict)
        cluster.kill()
        self.assertEqual(send(strict).json["accepted"], 1)
        strict.url = strict.url.replace("https:", "http:")
        self.assertEqual(send(strict).json["code"], "tls_required")


if __name__ == "__main__":
    main()
