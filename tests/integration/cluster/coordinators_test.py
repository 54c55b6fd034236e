"""Three coordinators with a real etcd: one leads, any of them answers, and another one goes on.

usage: coordinators_test.py PROGRAM
"""
import base64
import contextlib
import json
import lzma
import pathlib
import signal
import threading
import urllib.request
from typing import Any

from clusters import PAIRS, Member
from coordinators import Coordinators, Etcd
from frozen import freeze
from program import Program, main

from server import free_port

KEY = "a-key-for-three-coordinators"


def complete_pair(cluster: Coordinators, number: int) -> None:
    cluster.send_and_expect({"event_type": "Close", "id": number, "at": 2}, f"close-{number}", {"id": number, "took": 1}, total=number)


def begin_pair(cluster: Coordinators, number: int) -> None:
    cluster.send({"event_type": "Open", "id": number, "at": 1}, f"open-{number}")


def pipeline_names(cluster: Coordinators) -> list[str]:
    return sorted(each["name"] for each in cluster.call("GET", "/api/v1/pipelines").json["pipelines"])


def ask_etcd(etcd: Etcd, path: str, **members: bytes) -> Any:
    body = json.dumps({name: base64.b64encode(value).decode() for name, value in members.items()}).encode()
    with urllib.request.urlopen(f"{etcd.url}/v3/{path}", body, timeout=60) as answer:
        return json.load(answer)


class OwnEtcd(Program):
    def test_any_of_them_answers_and_another_one_goes_on(self) -> None:
        cluster = Coordinators(self, key=KEY)
        cluster.deploy(PAIRS)
        begin_pair(cluster, 1)
        for node, each in enumerate(cluster.all, 1):
            self.assertEqual(cluster.raft(each)["id"], node)
            self.assertEqual(cluster.raft(each)["membership"], {str(number): url for number, url in enumerate(cluster.urls, 1)})
            nodes = each.call("GET", "/api/v1/cluster/raft", x_api_key="").json["nodes"]
            self.assertEqual([one["address"] for one in nodes if one["is_current"]], [each.url])
            self.assertIn("rules", each.command("pipelines").stdout)
            self.assertEqual(each.call("GET", "/metrics", x_api_key="").status, 401)
        self.assertEqual(cluster.call("GET", "/api/v1/pipelines", x_api_key="wrong").status, 401)

        first = cluster.leader()
        first.kill()
        complete_pair(cluster, 1)
        status = cluster.leader().command("cluster", "status", code=3).stdout
        self.assertIn(f"! the coordinator {first.name}: ", status)
        begin_pair(cluster, 2)
        cluster.deploy(PAIRS, "later")
        first.start()
        cluster.wait_until_whole()

        # All of them, as after a loss of power.
        for each in cluster.all:
            each.kill()
        for each in cluster.all:
            each.start()
        self.assertEqual(pipeline_names(cluster), ["later", "rules"])
        complete_pair(cluster, 2)

    def test_one_of_three_leads_nothing(self) -> None:
        cluster = Coordinators(self, workers=0)
        last = cluster.leader()
        others = [each for each in cluster.all if each is not last]
        for each in others:
            each.kill()

        def stands_by() -> bool:
            with contextlib.suppress(OSError):  # between its term and that
                return last.call("GET", "/api/v1/pipelines").status == 421
            return False

        cluster.wait(stands_by, "the end of its term")
        answer = last.call("GET", "/api/v1/pipelines")
        self.assertEqual((answer.status, answer.json["code"]), (421, "not_leader"))
        self.assertEqual((last.call("GET", "/ready").status, last.call("GET", "/health").status), (503, 200))
        others[0].start()
        self.assertEqual(pipeline_names(cluster), [])


class EtcdThatRunsAlready(Program):
    def test_a_leader_that_wakes_up_stands_by(self) -> None:
        cluster = Coordinators(self, count=2, workers=1, etcd=Etcd(self))
        cluster.deploy(PAIRS)
        begin_pair(cluster, 1)
        sleeper = cluster.leader()
        cluster.freeze(sleeper)
        cluster.deploy(PAIRS, "later")
        complete_pair(cluster, 1)
        cluster.thaw(sleeper)
        cluster.wait(lambda: "lost leadership and is now on standby" in sleeper.said(), "the end of its term")
        cluster.leader()
        self.assertIn("later", sleeper.command("pipelines").stdout)

        # It has lost nothing by having led before.
        next(each for each in cluster.all if each is not sleeper).stop()
        self.assertEqual(pipeline_names(cluster), ["later", "rules"])
        begin_pair(cluster, 2)
        complete_pair(cluster, 2)

    def test_a_worker_learns_of_the_others_and_remembers_them(self) -> None:
        cluster = Coordinators(self, count=2, workers=0, etcd=Etcd(self))
        known = cluster.leader()
        worker = cluster.workers["w1"] = Member(self, "w1", "server", "--coordinator", known.url, "--worker-id", "w1")
        cluster.deploy(PAIRS)
        begin_pair(cluster, 1)
        other = next(each for each in cluster.all if each is not known)
        cluster.wait(lambda: other.url.encode() in pathlib.Path(self.path("w1/worker/ledger")).read_bytes(), "the address in its folder")
        known.kill()
        worker.restart()
        complete_pair(cluster, 1)
        cluster.wait(lambda: worker.call("GET", "/api/v1/pipelines").status == 200, "an answer through the worker")

    def test_the_leader_sees_the_client_and_its_query(self) -> None:
        cluster = Coordinators(self, "--trusted-proxies", "127.0.0.1", count=2, workers=0, etcd=Etcd(self), key=KEY, lease=60)
        for name in ("one", "two"):
            answer = cluster.standby().call("POST", "/api/v1/tenants", {"name": name}, x_admin_key=KEY, x_forwarded_for="192.0.2.7",
                                            x_varpulis_client="192.0.2.99")
            self.assertEqual(answer.status, 201, answer)
        entries = cluster.standby().call("GET", "/api/v1/audit?limit=1", x_admin_key=KEY).json["entries"]
        self.assertEqual([each["ip"] for each in entries], ["192.0.2.7"])

    def test_a_change_of_more_than_one_transaction(self) -> None:
        etcd = Etcd(self, "--max-txn-ops", "128")
        cluster = Coordinators(self, count=1, workers=0, etcd=etcd, key=KEY, lease=60)
        tenant = cluster.call("POST", "/api/v1/tenants", {"name": "many"}, x_admin_key=KEY).json
        for number in range(150):
            answer = cluster.call("POST", f"/api/v1/orgs/{tenant['id']}/api-keys", {"name": f"key {number}"}, x_admin_key=KEY)
            self.assertEqual(answer.status, 201, answer)

        def keys() -> int:
            return int(ask_etcd(etcd, "kv/range", key=b"varpulis/d/keys/", range_end=b"varpulis/d/keys0").get("count", 0))

        cluster.all[0].restart()
        self.assertEqual(cluster.call("GET", "/api/v1/pipelines", x_api_key=answer.json["api_key"]).status, 200)
        self.assertGreater(keys(), 150)
        self.assertEqual(cluster.call("DELETE", f"/api/v1/tenants/{tenant['id']}", x_admin_key=KEY).status, 200)
        self.assertEqual(keys(), 1)
        self.assertNotIn("kvs", ask_etcd(etcd, "kv/range", key=b"varpulis/d/staged/", range_end=b"varpulis/d/staged0"))

    def test_a_change_waits_for_an_etcd_that_stands_still(self) -> None:
        etcd = Etcd(self)
        cluster = Coordinators(self, count=1, workers=0, etcd=etcd, key=KEY, lease=60)
        freeze(etcd.process.pid)
        thaw = threading.Timer(5, etcd.process.send_signal, [signal.SIGCONT])  # after two attempts, which then both arrive
        thaw.start()
        self.addCleanup(thaw.cancel)
        self.assertEqual(cluster.all[0].call("POST", "/api/v1/tenants", {"name": "once"}, x_admin_key=KEY).status, 201)
        self.assertNotRegex(cluster.all[0].said(), "lost leadership|no longer the leader")
        cluster.all[0].restart()
        names = [each["name"] for each in cluster.call("GET", "/api/v1/tenants", x_admin_key=KEY).json["tenants"]]
        self.assertEqual(names.count("once"), 1)

    def test_a_directory_that_a_release_has_stored_opens(self) -> None:
        etcd, key = Etcd(self), "the-key-of-the-example"
        (example,) = (pathlib.Path(__file__).resolve().parents[2] / "stored").glob("*/directory.json")
        for name, value in json.loads(example.read_text()).items():
            ask_etcd(etcd, "kv/put", key=f"varpulis/{name}".encode(), value=base64.b64decode(value))
        cluster = Coordinators(self, count=1, workers=0, etcd=etcd, key=key)

        def names(path: str, kind: str) -> list[str]:
            return sorted(each["name"] for each in cluster.call("GET", f"/api/v1/{path}", x_admin_key=key).json[kind])

        self.assertEqual(names("tenants", "tenants"), ["acme", "default"])
        self.assertEqual([names(f"cluster/{kind}", kind.replace("-", "_")) for kind in ("pipeline-groups", "connectors", "models")], [["plant"], ["Hook"], ["line"]])
        self.assertEqual((cluster.placement()["worker_id"], cluster.placement()["generation"]), ("w1", 1))
        self.assertEqual(len(cluster.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]), 2)
        self.assertEqual(cluster.call("POST", "/auth/login", {"username": "admin", "password": "the password of the example"}, x_api_key="").status, 200)

    def test_large_programs_are_stored_in_parts(self) -> None:
        etcd = Etcd(self)
        (example,) = (pathlib.Path(__file__).resolve().parents[2] / "stored").glob("*/row-parts.json.xz")
        for name, value in json.loads(lzma.decompress(example.read_bytes())).items():
            ask_etcd(etcd, "kv/put", key=f"varpulis/{name}".encode(), value=base64.b64decode(value))
        cluster = Coordinators(self, count=1, workers=0, etcd=etcd)
        sources = [f"stream S = T .emit()\n# {'a' * size}\n" for size in (2_000_000, 3_500_000, 1_500_000, 1)]
        for count, source in enumerate(sources[1:], 2):
            self.assertEqual(cluster.call("POST", "/api/v1/pipelines/rules/reload", {"source": source}).status, 200)
            cluster.all[0].stop()
            cluster.all[0].start()
            stored = cluster.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]
            self.assertTrue([each["source"] for each in stored] == sources[:count], count)
        self.assertEqual(cluster.call("DELETE", "/api/v1/pipelines/rules").status, 200)
        self.assertFalse("kvs" in ask_etcd(etcd, "kv/range", key=b"varpulis/d/~parts/", range_end=b"varpulis/d0"))

    def test_a_directory_of_a_later_release_is_left_alone(self) -> None:
        etcd = Etcd(self)
        head = b"\x01\x00\x00\x00\x7f"
        ask_etcd(etcd, "kv/put", key=b"other/d/head", value=head)
        said = self.run_program("coordinator", "--port", str(free_port()), "--etcd", etcd.url, "--etcd-prefix", "other/", code=1).stderr
        self.assertIn("written by a newer release", said)
        self.assertEqual(base64.b64decode(ask_etcd(etcd, "kv/range", key=b"other/d/head")["kvs"][0]["value"]), head)


class Mistakes(Program):
    def test_options_that_do_not_fit(self) -> None:
        etcd = ["--etcd", f"http://127.0.0.1:{free_port()}", "--port", str(free_port())]
        for options, words in ((["--lease-time", "5s"], "requires multiple coordinators"), (["--etcd-prefix", "a/"], "requires --etcd"),
                               ([*etcd, "--lease-time", "10ms"], "at least 1s"), ([*etcd, "--raft"], "omit --raft-peers"),
                               ([*etcd, "--state-dir", "s", "--checkpoint-store", "store"], "list external NATS servers in --nats"),
                               ([*etcd, "--heartbeat-timeout", "1s"], "a timeout at least twice as long")):
            self.assertIn(words, self.run_program("coordinator", *options, code=1).stderr)

    def test_the_folder_of_a_single_coordinator(self) -> None:
        Member(self, "single", "coordinator").stop()
        said = self.run_program("coordinator", "--port", str(free_port()), "--state-dir", "single", "--raft", code=1).stderr
        self.assertIn("is the --state-dir of a single coordinator", said)


if __name__ == "__main__":
    main()
