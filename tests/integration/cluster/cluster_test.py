"""A cluster as its operator meets it: machines that die, sleep, are emptied and forgotten.

usage: cluster_test.py PROGRAM
"""
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import subprocess
import unittest
import urllib.request

from clusters import NATS_SERVER, PAIRS, Cluster, Member
from frozen import freeze
from machines import SUMS, Machine
from program import Program, assert_names, main
from receiver import Receiver
from small_machine import SmallDisk
from waiting import wait_until

from server import free_port


class Failover(Program):
    def test_a_match_that_began_on_a_killed_worker_ends_on_the_other(self) -> None:
        cluster = Cluster(self)
        self.path("rules.vpl", PAIRS)
        cluster.command("deploy", "rules.vpl")
        self.assertEqual(cluster.inject("rules", "Open", id=7, at=100), [])
        self.assertRegex(cluster.command("cluster", "status").stdout, r"(?s)^2 of 2 workers are ready, 1 of 1 pipelines are running\..*rules +running +w\d +replicated")
        dead = cluster.owner()
        dead.kill()
        # Its disk is gone with it.
        shutil.rmtree(self.path(dead.name))
        self.assertEqual([row["fields"] for row in cluster.inject("rules", "Close", id=7, at=142)], [{"id": 7, "took": 42}])
        self.assertIsNot(cluster.owner(), dead)
        self.assertEqual(cluster.ask("GET", f"workers/{dead.name}").json["status"], "unhealthy")
        assert_names(cluster.command("cluster", "status", code=3).stdout, f"! {dead.name}", "`varpulis cluster remove-worker")
        wait_until(lambda: f"rules migrated from {dead.name} to {cluster.owner().name} (failover)" in cluster.said(), "the line in the log")
        self.assertEqual(cluster.call("GET", "/health").json["status"], "degraded")
        cluster.command("cluster", "forget", dead.name)
        cluster.command("cluster", "status")

    def test_the_successor_begins_at_a_checkpoint_and_passes_over_a_damaged_one(self) -> None:
        cluster = Cluster(self, worker_options=("--checkpoint-interval", "100ms"))
        cluster.deploy(SUMS)
        objects = pathlib.Path(self.path("store"))
        seen: set[pathlib.Path] = set()
        for value in (1, 2, 3, 4):
            cluster.sums(value)
            wait_until(lambda: bool({each for each in objects.glob("*/*") if each.suffix != ".part"} - seen), "a checkpoint")
            seen.update(objects.glob("*/*"))
        cluster.sums(5)
        dead = cluster.owner()
        dead.kill()
        kept = sorted(each for each in objects.glob("*/*") if each.suffix != ".part")
        self.assertLessEqual(len(kept), 3)
        kept[-1].write_bytes(kept[-1].read_bytes()[:-5])
        self.assertEqual(cluster.sums(6), [15])

    def test_a_worker_that_is_stopped_hands_its_pipelines_over_without_the_time_out(self) -> None:
        cluster = Cluster(self, timeout=600)
        cluster.deploy(SUMS)
        cluster.sums(1, 2)
        cluster.owner().stop()
        self.assertEqual(cluster.sums(3), [6])

    def test_a_worker_that_wakes_up_takes_nothing_back(self) -> None:
        cluster = Cluster(self)
        cluster.deploy(SUMS)
        cluster.sums(1, 2)
        sleeper = cluster.owner()
        freeze(sleeper.process.pid)
        self.assertEqual(cluster.sums(3, 4), [6])
        successor = cluster.placement()
        sleeper.process.send_signal(signal.SIGCONT)
        wait_until(lambda: sleeper.call("GET", "/health").json["pipelines"] == 0, "the old owner to let go")
        self.assertEqual(sleeper.sums(5, 6), [15])
        self.assertEqual({key: cluster.placement()[key] for key in ("worker_id", "generation")}, {key: successor[key] for key in ("worker_id", "generation")})

    def test_the_coordinator_and_its_engine_may_die(self) -> None:
        cluster = Cluster(self)
        cluster.deploy(SUMS)
        cluster.sums(1)
        cluster.kill_engine()
        cluster.sums(2)
        engine = cluster.status()["jetstream"]["pid"]
        cluster.kill()
        wait_until(lambda: not os.path.exists(f"/proc/{engine}/exe"), "nats-server to end with its coordinator")
        cluster.start()
        self.assertEqual(cluster.sums(3, 4), [6])
        cluster.stop()
        cluster.start()
        cluster.wait_until_running().kill()
        self.assertEqual(cluster.sums(5, 6), [15])

    def test_without_jetstream_a_pipeline_waits_for_its_machine_or_for_a_person(self) -> None:
        cluster = Cluster(self, survives=False, timeout=3)
        cluster.deploy(SUMS)
        cluster.sums(1, 2)
        self.assertEqual(cluster.call("GET", "/api/v1/pipelines/rules").json["survives"], "its process")
        owner = cluster.owner()
        owner.kill()
        wait_until(lambda: cluster.cause() == {"code": "worker_silent", "worker_id": owner.name}, "the reason")
        assert_names(cluster.pipelines()["rules"], "error: ", f"remove-worker {owner.name}")
        self.assertEqual(cluster.post("events", {"event_type": "T", "v": 9}).status, 503)
        owner.start()
        self.assertIs(cluster.wait_until_running(), owner)
        self.assertEqual(cluster.sums(3, 4), [6])
        self.assertIn("is still running and has 1 pipelines", cluster.command("cluster", "forget", owner.name, "--yes", code=1).stderr)
        owner.kill()
        wait_until(lambda: cluster.placement()["status"] == "stopped", "the silence")
        assert_names(cluster.command("cluster", "forget", owner.name, code=1).stderr, "--yes", "rules", owner.name)
        cluster.command("cluster", "forget", owner.name, "--yes")
        cluster.wait_until_running(away_from=owner)
        self.assertEqual(cluster.sums(5, 6, 7), [18])
        # It comes back as an empty worker.
        owner.start()
        wait_until(lambda: not list(pathlib.Path(self.path(owner.name)).glob("programs/*")), "its copy to go")
        self.assertIsNot(cluster.owner(), owner)

    def test_pipelines_leave_a_worker_whose_disk_is_full(self) -> None:
        cluster = Cluster(self, workers=1)
        disk = SmallDisk(self, 200)
        small = cluster.add_worker("--state-dir", disk.state)
        cluster.deploy(SUMS)
        cluster.command("cluster", "move", "rules", small.name)
        cluster.wait_until_running(away_from=cluster.workers["w1"])
        cluster.sums(1, 2)
        disk.fill(left=1 << 20)
        cluster.wait_until_running(away_from=small)
        self.assertEqual(cluster.sums(3), [6])
        full = cluster.ask("GET", "workers/w2").json
        self.assertEqual(full["cause"], {"code": "disk_full"})
        self.assertIn(f"! w2: {full['trouble']}", cluster.command("cluster", "status", code=3).stdout)

    def test_no_checkpoint_counts_that_went_to_a_folder_that_is_not_mounted(self) -> None:
        cluster = Cluster(self, worker_options=("--checkpoint-interval", "100ms"))
        cluster.deploy(SUMS)
        cluster.sums(1)
        os.rename(self.path("store"), self.path("away"))
        os.mkdir(self.path("store"))
        cluster.post("events", {"event_type": "T", "v": 2}, Idempotency_Key="second")
        wait_until(lambda: "mount the shared directory" in cluster.placement().get("trouble", ""), "the trouble")
        self.assertEqual(os.listdir(self.path("store")), [])
        os.rename(self.path("away"), self.path("store"))
        cluster.wait_until_running().kill()
        self.assertEqual(cluster.post("events", {"event_type": "T", "v": 2}, Idempotency_Key="second").status, 200)
        self.assertEqual(cluster.sums(3), [6])

    def test_a_stream_that_has_lost_its_data_is_not_made_anew_without_a_word(self) -> None:
        cluster = Cluster(self, workers=1)
        cluster.deploy(SUMS)
        cluster.stop()
        shutil.rmtree(self.path("coordinator/coordinator/nats/data"))
        cluster.start()
        self.assertIn("the stream that stores the journals is missing", cluster.command("cluster", "status", code=3).stdout)
        self.assertEqual(cluster.call("GET", "/health").json["status"], "down")

    def test_events_stop_while_the_stream_is_full_and_go_on_by_themselves(self) -> None:
        cluster = Cluster(self, "--journal-size", "8", workers=1, timeout=60, worker_options=("--checkpoint-interval", "1h"))
        cluster.deploy("stream Count = T .window(400) .aggregate(n: count()) .emit(n: n)")
        results: list[list[dict[str, int]]] = []
        for _ in range(400):
            def is_taken() -> bool:
                answer = cluster.post("events", {"event_type": "T", "fields": {"text": os.urandom(30_000).hex()}}, Idempotency_Key=str(len(results)))
                self.assertIn(answer.status, (200, 503), answer)
                if answer.status == 200:
                    results.append(answer.json["output_events"])
                return answer.status == 200

            wait_until(is_taken, "room in the stream")
        self.assertEqual([(i, rows[0]["n"]) for i, rows in enumerate(results) if rows], [(399, 400)])


class Life(Program):
    """What a server does with a pipeline, a cluster does, too."""

    def test_reload_pause_resume_and_removal(self) -> None:
        for survives in (True, False):
            with self.subTest(survives=survives):
                self.setUp()
                cluster = Cluster(self, survives=survives, timeout=60)
                cluster.deploy(SUMS)
                cluster.sums(1)
                self.assertEqual(cluster.post("reload", {"source": SUMS + "stream Big = T .where(v > 100) .emit(v: v)\n"}).status, 200)
                self.assertEqual(cluster.post("reload", {"source": "stream"}).status, 400)
                cluster.sums(2)
                self.assertEqual(cluster.post("pause").status, 200)
                self.assertEqual(cluster.post("events", {"event_type": "T", "v": 9}).status, 409)
                before = cluster.owner()
                cluster.command("cluster", "drain", before.name)
                self.assertEqual(cluster.post("resume").status, 200)
                self.assertIsNot(cluster.owner(), before)
                self.assertEqual([row["event_type"] for row in cluster.inject("rules", "T", v=200)], ["Sums", "Big"])
                self.assertLessEqual({"Sums", "Big"}, {node["name"] for node in cluster.call("GET", "/api/v1/pipelines/rules/topology").json["nodes"]})
                self.assertEqual(cluster.call("DELETE", "/api/v1/pipelines/rules").status, 200)
                folder = pathlib.Path(self.folder.name)
                wait_until(lambda folder=folder: not [*folder.glob("w*/programs/*"), *folder.glob("store/*/")], "its state to go")  # type: ignore[misc]

    def test_dead_letters_and_remembered_keys_go_along(self) -> None:
        cluster = Cluster(self)
        cluster.deploy(SUMS)
        self.assertEqual(cluster.post("events", {"event_type": "T", "v": 0, "timestamp": "2099-01-01T00:00:00Z"}).status, 400)
        self.assertEqual(cluster.sums(1, Idempotency_Key="first"), [])
        first = cluster.owner()
        cluster.command("cluster", "move", "rules", "w2" if first.name == "w1" else "w1")
        cluster.wait_until_running(away_from=first).kill()
        self.assertTrue(cluster.post("events", {"event_type": "T", "fields": {"v": 1}}, Idempotency_Key="first").json["repeated"])
        self.assertEqual(cluster.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], 1)
        self.assertEqual(cluster.sums(2, 3), [6])

    def test_a_pipeline_with_files_stays_where_it_is(self) -> None:
        cluster = Cluster(self)
        cluster.deploy('connector Out = file(path: "out.jsonl")\nstream S = T .emit(v: v) .to(Out)\n')
        self.assertEqual(cluster.placement()["survives"], "its process")
        [left] = cluster.ask("POST", f"workers/{cluster.owner().name}/drain", {}).json["pipelines_left"]
        self.assertEqual(left["cause"], {"code": "local_files"})
        assert_names(cluster.command("cluster", "drain", cluster.owner().name, code=1).stderr, "rules", left["reason"])

    def test_rebalance_fills_a_new_worker(self) -> None:
        cluster = Cluster(self, workers=1)
        for i in range(4):
            cluster.deploy(SUMS, f"p{i}")
            cluster.sums(i, i, pipeline=f"p{i}")
        cluster.add_worker()
        self.assertRegex(cluster.command("cluster", "rebalance").stdout, r"^Started moving 2 pipelines\.\n$")
        self.assertEqual([cluster.sums(1, pipeline=f"p{i}") for i in range(4)], [[1], [3], [5], [7]])
        wait_until(lambda: [each["pipelines_running"] for each in cluster.status()["workers"]] == [2, 2], "two on each")

    def test_rebalance_names_a_worker_that_a_new_coordinator_has_not_heard_yet(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, timeout=120)
        cluster.workers["w1"].kill()
        cluster.kill()
        cluster.start()
        answer = json.loads(cluster.command("cluster", "rebalance", "--json").stdout)
        [skipped] = answer["passed_over"]
        self.assertEqual((answer["migrations_started"], skipped["worker_id"], skipped["cause"]), (0, "w1", {"code": "worker_not_reported"}))
        assert_names(cluster.command("cluster", "rebalance").stdout, "w1", skipped["reason"])

    def test_results_are_followed_at_any_machine_through_a_failover(self) -> None:
        cluster = Cluster(self, key="secret")
        cluster.deploy("stream S = T .emit(v: v)")
        owner = cluster.owner()
        (other,) = [each for each in cluster.workers.values() if each is not owner]
        logs = self.start("logs", "rules", "--server", other.url, "--api-key", "secret")
        assert logs.process.stderr is not None
        logs.process.stderr.readline()
        other.inject("rules", "T", v=1)
        self.assertIn('"v": 1', logs.output.readline())
        owner.kill()
        other.inject("rules", "T", v=2)
        self.assertIn('"v": 2', logs.output.readline())
        logs.process.terminate()
        self.assertIn("skipped 1 events", logs.end())


class SettingUp(Program):
    def refusal(self, *arguments: str, code: int = 1) -> str:
        return self.run_program(*arguments, "--port", "0", code=code).stderr

    def test_it_works_without_any_folder_and_after_the_coordinator_has_forgotten_all(self) -> None:
        cluster = Cluster(self, survives=False, keeps_state=False)
        cluster.deploy(SUMS)
        cluster.restart()
        wait_until(lambda: [each["takes_no_pipelines"] for each in cluster.status()["workers"]] == ["", ""], "the workers")
        cluster.deploy(SUMS)
        self.assertEqual(cluster.sums(1, 2, 3), [6])
        for worker in cluster.workers.values():
            worker.stop()
        self.assertEqual(list(pathlib.Path(self.folder.name).glob("varpulis-*")), [])

    def test_mistakes_are_named(self) -> None:
        cluster = Cluster(self, workers=1, key="secret")
        joins = ("server", "--coordinator", cluster.url)
        assert_names(self.refusal(*joins, "--api-key", "other"), "--api-key", "coordinator")
        assert_names(self.refusal(*joins, "--api-key", "secret", "--worker-id", "w1"), "--worker-id", "w1")
        assert_names(self.refusal(*joins, "--quotas", "q.yml", code=2), "--quotas", "worker")
        self.assertIn("--worker-id", self.refusal("server", "--worker-id", "a", code=2))
        self.assertIn("is the --state-dir of a coordinator", self.refusal("server", "--state-dir", "coordinator"))
        self.assertIn("is the --state-dir of a worker", self.refusal("coordinator", "--state-dir", "w1"))
        self.assertIn("is in use", self.refusal("coordinator", "--state-dir", "coordinator", "--checkpoint-store", "store"))
        self.assertIn("requires --state-dir", self.refusal("coordinator", "--checkpoint-store", "store"))
        another = ("coordinator", "--state-dir", "another", "--nats-server", str(NATS_SERVER), "--nats-port", str(cluster.nats_port))
        self.assertIn("belongs to another cluster", self.refusal(*another, "--checkpoint-store", "store"))
        self.assertIn("address already in use", self.refusal(*another, "--checkpoint-store", "store2"))
        single = Machine(self, "single")
        self.assertIn("is not a coordinator", self.refusal("server", "--coordinator", single.url))
        self.assertIn("is a standalone server", single.command("cluster", "status", code=1).stderr)
        os.rename(self.path("store"), self.path("unmounted"))
        self.assertIn("mount the shared directory at that path", self.refusal(*joins, "--api-key", "secret"))

    def test_jetstream_lets_in_only_those_with_its_certificate(self) -> None:
        cluster = Cluster(self, workers=0)
        context = ssl.create_default_context(cafile=self.path("coordinator/coordinator/nats/authority.pem"))
        with socket.create_connection(("127.0.0.1", cluster.nats_port), timeout=30) as plain:
            self.assertTrue(json.loads(plain.recv(4096)[5:])["tls_verify"])
            with self.assertRaises(OSError), context.wrap_socket(plain, server_hostname="nats.varpulis.internal") as secure:
                secure.sendall(b"CONNECT {}\r\nPING\r\n")
                secure.recv(100)

    @unittest.skipUnless(NATS_SERVER.exists(), "nats-server is missing")
    def test_three_servers_of_the_operator_may_lose_one(self) -> None:
        ports = [(free_port(), free_port()) for _ in range(3)]
        routes = ",".join(f"nats://127.0.0.1:{route}" for _, route in ports)
        engines = []
        for i, (port, route) in enumerate(ports):
            settings = self.path(f"n{i}.conf", f'jetstream {{ store_dir: "n{i}", sync_interval: always }}\nlog_file: "n{i}.log"\n')
            engines.append(subprocess.Popen([NATS_SERVER, "-c", settings, "-n", f"n{i}", "-a", "127.0.0.1", "-p", str(port), "--cluster_name", "c",
                                             "--cluster", f"nats://127.0.0.1:{route}", "--routes", routes], cwd=self.folder.name))
            self.addCleanup(engines[-1].wait)
            self.addCleanup(engines[-1].kill)
        cluster = Cluster(self, "--checkpoint-store", "store", "--nats", ",".join(f"nats://127.0.0.1:{port}" for port, _ in ports), "--nats-replicas", "3",
                          "--journal-size", "64", "--allow-listen", survives=False, timeout=4, worker_options=("--allow-listen",))
        wait_until(lambda: cluster.status()["jetstream"]["up"], "the stream")
        cluster.deploy(SUMS)
        cluster.sums(1, 2)
        engines[0].kill()
        cluster.owner().kill()
        wait_until(lambda: cluster.post("events", {"event_type": "T", "v": 3}, Idempotency_Key="third").status == 200, "the successor")
        self.assertEqual(cluster.sums(4, 5, 6), [15])
        # With these servers a pipeline goes on without the coordinator.
        port = free_port()
        hook = Receiver()
        self.addCleanup(hook.server_close)
        self.addCleanup(hook.shutdown)
        cluster.deploy(f'connector In = http(port: {port})\nconnector Out = http(url: "http://127.0.0.1:{hook.server_address[1]}/")\nstream S = T.from(In) .emit(v: v) .to(Out)', "direct")
        self.assertEqual(cluster.placement("direct")["survives"], "its machine")
        cluster.kill()
        urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{port}/events", b'{"v": 7}', {"Content-Type": "application/json"}), timeout=30).close()
        self.assertEqual(json.loads(hook.wait_for(1)[0][1])["v"], 7)

    def test_a_worker_waits_for_its_coordinator(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        worker: Member = cluster.workers["w1"]
        cluster.kill()
        worker.kill()
        worker.launch()
        wait_until(lambda: "waiting for the coordinator" in worker.said(), "the message")
        self.assertEqual((worker.call("GET", "/ready").status, worker.call("GET", "/api/v1/pipelines").status), (503, 503))
        cluster.start()
        worker.wait_for_start()
        self.assertEqual(worker.call("GET", "/ready").status, 200)


if __name__ == "__main__":
    main()
