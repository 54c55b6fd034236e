"""Coordinators with --raft-peers and their members of etcd: how they get in, also without their data, and how etcd is kept.

usage: members_test.py PROGRAM
"""
import base64
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal
import ssl
import time
import unittest
from typing import Any

from clusters import Member
from coordinators import ETCD, Coordinators
from options import tries
from port_blocks import port_block
from program import Program, main
from waiting import wait_until

KEY = "of-the-members"
CONNECTORS = "/api/v1/cluster/connectors"  # rows of the directory that need no worker


def connector(name: str) -> dict[str, Any]:
    return {"name": name, "connector_type": "mqtt", "params": {"host": "127.0.0.1"}}


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


@unittest.skipIf(not ETCD.exists(), "etcd is missing")
class Members(Program):
    def folder_of(self, coordinator: Member) -> pathlib.Path:
        return pathlib.Path(self.path(coordinator.name), "coordinator")

    def kept(self, coordinator: Member) -> dict[str, Any]:
        return dict(json.loads((self.folder_of(coordinator) / "member.json").read_text()))

    def etcd(self, at: Member, path: str, body: Any = None, shows: pathlib.Path | None = None, patience: float = 30) -> dict[str, Any]:
        """Empty: there is no answer. It shows the certificate of that coordinator, or the one of `shows`."""
        context = ssl.create_default_context(cafile=self.folder_of(at) / "etcd-authority.pem")
        # OpenSSL opens it twice, for certificate and key, and a renewal may replace it in between.
        with open(shows or self.folder_of(at) / "etcd.pem", "rb") as file:
            context.load_cert_chain(f"/proc/self/fd/{file.fileno()}")
        connection = http.client.HTTPSConnection("127.0.0.1", self.kept(at)["ports"], context=context, timeout=patience)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("POST", f"/v3/{path}", json.dumps(body or {}))
            return dict(json.loads(connection.getresponse().read()))
        return {}

    def voters(self, cluster: Coordinators, at: Member) -> dict[str, str]:
        """Their ids by name, once there are three and no other members."""
        found: list[dict[str, Any]] = []

        def are_three() -> bool:
            found[:] = self.etcd(at, "cluster/member/list", {"linearizable": True}).get("members", [])
            return len(found) == 3 and all("name" in each and "isLearner" not in each for each in found)

        cluster.wait(are_three, "three members with a vote")
        return {each["name"]: each["ID"] for each in found}

    def cut_power(self, cluster: Coordinators, coordinator: Member) -> None:
        coordinator.kill()
        cluster.wait(lambda: not self.etcd(coordinator, "maintenance/status"), "its etcd to end with it")

    @tries("--raft-node-id", "--raft-peers", "--etcd-server", "--node-name", "--cluster-secret", "--engine-port", "--raft-join")
    def test_a_member_without_its_data_never_comes_back_under_its_old_id(self) -> None:
        cluster = Coordinators(self, workers=0, key=KEY)
        first, second, third = cluster.all
        before = self.voters(cluster, first)
        self.cut_power(cluster, third)
        cluster.wait(lambda: "error" not in (answer := self.etcd(first, "kv/put", {"key": encoded("promise"), "value": encoded("kept")})) and bool(answer), "a write")
        self.cut_power(cluster, first)
        self.cut_power(cluster, second)
        # Under its old id the second would now make a majority with the third, which has never heard of the write.
        shutil.rmtree(self.folder_of(second) / "etcd")
        third.start("/raft/member")
        second.start("/raft/member")
        cluster.wait(lambda: "check that a majority" in second.said() or "leader" in self.etcd(third, "maintenance/status", patience=1), "the second to try")
        self.assertIn("check that a majority", second.said(), "a majority goes on without a write that was acknowledged")
        first.start("/raft/member")
        cluster.wait_until_whole()
        after = self.voters(cluster, first)
        for each in cluster.all:
            cluster.wait(lambda each=each: "header" in self.etcd(each, "kv/range", {"key": encoded("promise")}), "a read")
            self.assertEqual([row["value"] for row in self.etcd(each, "kv/range", {"key": encoded("promise"), "serializable": True}).get("kvs", [])], [encoded("kept")])
        self.assertEqual([name for name in before if before[name] != after[name]], ["node-2"])
        self.assertIn("node 2 is rejoining", second.said())
        self.check_that_node_one_founds_no_second_cluster(cluster)
        self.check_that_a_node_is_not_there_twice(cluster)

    def check_that_node_one_founds_no_second_cluster(self, cluster: Coordinators) -> None:
        first, second, _ = cluster.all
        cluster.call("POST", CONNECTORS, connector("Bus"))
        before = self.voters(cluster, second)
        self.cut_power(cluster, first)
        shutil.rmtree(self.path(first.name))
        first.start("/raft/member")
        cluster.wait(lambda: self.voters(cluster, second)["node-1"] != before["node-1"], "node 1 under a new id")
        cluster.wait_until_whole()
        self.assertEqual(self.etcd(first, "maintenance/status")["header"]["cluster_id"], self.etcd(second, "maintenance/status")["header"]["cluster_id"])
        self.assertEqual([each["name"] for each in cluster.call("GET", CONNECTORS).json["connectors"]], ["Bus"])

    def check_that_a_node_is_not_there_twice(self, cluster: Coordinators) -> None:
        first, _, third = cluster.all
        before, port = self.voters(cluster, first), port_block()
        options = ("--raft-node-id", "3", "--raft-join", first.url, "--etcd-server", str(ETCD), "--engine-port", str(port + 50))
        other = Member(self, "other", "coordinator", *options, key="another-key", port=port)
        cluster.wait(lambda: "the same --api-key or --cluster-secret" in other.said(), "the refusal of its certificate")
        self.assertEqual(self.etcd(first, "maintenance/status", shows=self.folder_of(other) / "etcd.pem"), {})
        other.kill()
        other.arguments += ["--cluster-secret", KEY]
        other.start("/raft/member")
        cluster.wait(lambda: "node 3 is already running" in other.said(), "the refusal of its number")
        self.assertEqual(self.voters(cluster, first), before)
        # It takes the place of one that is gone, and that one does not take it back.
        self.cut_power(cluster, third)
        cluster.wait(lambda: self.voters(cluster, first)["node-3"] != before["node-3"], "the successor")
        self.assertEqual(self.kept(other)["ports"], port + 50)
        after = self.voters(cluster, first)
        third.start("/raft/member")
        cluster.wait(lambda: "another coordinator has replaced this one" in third.said(), "the old one to notice")
        self.assertEqual(self.voters(cluster, first), after)

    @tries("--certificate-life", "--etcd-compaction")
    def test_etcd_stays_small_and_certified_while_it_runs(self) -> None:
        cluster = Coordinators(self, "--certificate-life", "9s", "--etcd-compaction", "500ms", workers=0)
        first = cluster.all[0]
        outdated = pathlib.Path(shutil.copy(self.folder_of(first) / "etcd.pem", self.path("outdated.pem")))
        written: list[str] = []

        def write_more() -> bool:
            if "header" in (answer := self.etcd(first, "kv/put", {"key": encoded(f"large/{len(written)}"), "value": encoded("x" * 1_000_000)})):
                written.append(answer["header"]["revision"])
            return len(written) == 20

        cluster.wait(write_more, "20 MB")
        cluster.wait(lambda: "header" in self.etcd(first, "kv/deleterange", {"key": encoded("large/"), "range_end": encoded("large0")}), "their removal")
        cluster.wait(lambda: "compacted" in self.etcd(first, "kv/range", {"key": encoded("large/0"), "revision": written[-1]}).get("message", ""), "compaction")
        for each in cluster.all:
            cluster.wait(lambda each=each: int(self.etcd(each, "maintenance/status").get("dbSize", 1 << 30)) < 17_000_000, f"a small file at {each.name}")

        cluster.wait(lambda: not self.etcd(first, "maintenance/status", shows=outdated) and bool(self.etcd(first, "maintenance/status")), "its end")
        # All its connections are new, so the others show certificates that they have made since they started.
        self.cut_power(cluster, first)
        first.arguments += ["--engine-port", str(port_block())]
        first.start("/raft/member")
        cluster.wait(lambda: "header" in self.etcd(first, "kv/put", {"key": encoded("later")}), "a write at its new ports")
        cluster.wait_until_whole()

    @tries("--raft", "--raft-data-dir")
    def test_the_first_of_three_goes_on_from_its_data_and_restarts_its_etcd(self) -> None:
        alone = Member(self, "alone", "coordinator", "--raft", "--raft-data-dir", "data", "--etcd-server", str(ETCD), "--lease-time", "3s", port=port_block())

        def await_answer(method: str, path: str, body: Any = None) -> Any:
            for _ in range(900):
                with contextlib.suppress(OSError, http.client.HTTPException):
                    if (answer := alone.call(method, path, body)).status not in (421, 503):
                        return answer.json
                time.sleep(0.1)
            self.fail(alone.said()[-3000:])

        await_answer("POST", CONNECTORS, connector("Bus"))
        self.assertTrue(list(pathlib.Path(self.path("data")).glob("etcd/member/wal/*.wal")))
        children: list[str] = []
        for thread in pathlib.Path(f"/proc/{alone.process.pid}/task").iterdir():
            with contextlib.suppress(OSError):
                children += (thread / "children").read_text().split()
        (child,) = children
        os.kill(int(child), signal.SIGKILL)
        await_answer("POST", CONNECTORS, connector("Plant"))
        self.assertIn("etcd was terminated by signal 9; restarting", alone.stop())
        alone.start("/raft/member")
        self.assertEqual(sorted(each["name"] for each in await_answer("GET", CONNECTORS)["connectors"]), ["Bus", "Plant"])
        alone.stop()
        for options, refusal in ((("--raft-node-id", "2", "--raft-join", alone.url), "belongs to node 1"), (("--cluster-secret", "other"), "differs from the secret that")):
            self.assertIn(refusal, self.run_program(*alone.arguments, *options, code=1).stderr)
        shutil.rmtree(self.path("data"))
        alone.start("/raft/member")
        wait_until(lambda: "has lost its etcd data" in alone.said(), "its refusal to begin anew")
        self.assertFalse(list(pathlib.Path(self.path("data")).glob("etcd/member")))

    def test_wrong_options(self) -> None:
        port = port_block()
        peers = ",".join(f"127.0.0.1:{port + each}" for each in range(3))
        for options, refusal in (
                (f"--raft-peers {peers}", "--raft-node-id is required"),
                (f"--raft-peers {peers} --raft-node-id 4", "expected 1 to 3, the number of coordinators in --raft-peers"),
                (f"--raft-peers {peers},{peers} --raft-node-id 1", "more than once"),
                (f"--raft-peers {peers} --raft-join {peers} --raft-node-id 1", "omit --raft-join"),
                ("--raft-peers ftp://127.0.0.1 --raft-node-id 1", "--raft-peers: ftp://127.0.0.1"),
                ("--raft --raft-node-id 2", "has no addresses of other coordinators"),
                ("--raft --certificate-life 1s", "at least 6s"),
                ("--raft --etcd-server nothing", "nothing is not an executable file"),
                ("--raft-data-dir data", "--raft-data-dir requires --raft")):
            with self.subTest(options):
                self.assertIn(refusal, self.run_program("coordinator", "--port", str(port), *options.split(), code=1).stderr)


if __name__ == "__main__":
    main()
