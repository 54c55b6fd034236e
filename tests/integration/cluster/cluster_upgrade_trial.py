"""`varpulis cluster upgrade` under load: of three machines that `cluster start` watches, from the first commit that has a cluster, and from the last release.

usage: cluster_upgrade_trial.py PROGRAM

Those commits are built below build/older, once. VARPULIS_FIRST_CLUSTER names a program that was built from the first, and VARPULIS_PLAINTEXT_RELEASE
one that was built from 11c6489b, the last release without mutual TLS.
VARPULIS_SHUFFLE_RELEASE names one from 83bb4f1d, the last without independent tasks, with varpulis_nats.so beside it.
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import time
import urllib.request
from typing import Any

from adoption_test import Adopting
from clusters import Cluster, Member
from direct_ingestion import STEPS, await_route, is_direct, producers, served
from durable_letters_test import Letters
from keyed_load import (
    RULES,
    WINDOWS,
    KeyedLoad,
    Producer,
    Sink,
    assert_results,
    await_spread,
    deploy_independent,
    request_deployment,
    results_of_run,
)
from machine_test import Host
from nats_server import Nats
from port_blocks import is_free
from program import Program, Row, assert_names, main
from secure_nodes import ALLOW_HOOK, HEARTBEAT, request
from upgrades import KEY, OLDER, TO_HOOK
from waiting import wait_until

ROOT = pathlib.Path(__file__).resolve().parents[3]
FIRST_CLUSTER, PLAINTEXT_RELEASE, SHUFFLE_RELEASE = "23becbde", "11c6489b", "83bb4f1d"
# Unoptimized, to shorten the build. A timestamp in the precompiled header would defeat the compiler cache.
FAST_BUILD = [f"-DCMAKE_CXX_COMPILER=clang++-{os.environ.get('VARPULIS_CLANG', '22')}", "-DCMAKE_CXX_FLAGS=-O0 -w -Xclang -fno-pch-timestamp",
              "-DVARPULIS_WERROR=OFF", "-DVARPULIS_TESTS=OFF"]


class UpgradeTrial(Adopting):
    def built_from(self, commit: str, version: str | None = None, plugins: tuple[str, ...] = ()) -> str:
        folder = ROOT / "build/older" / commit
        lists = folder / "CMakeLists.txt"
        if not lists.exists():
            archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
            if archive.returncode != 0:
                self.skipTest(f"this clone lacks the commit {commit}")
            folder.mkdir(parents=True, exist_ok=True)
            subprocess.run(["tar", "-x"], input=archive.stdout, cwd=folder, check=True)
            if version:
                lists.write_text(re.sub(r"(?<=varpulis VERSION )\S+", version, lists.read_text()))
        for command in (["cmake", "--preset", "dev", *FAST_BUILD], ["ninja", "-C", "build/dev", "varpulis", *plugins]):
            done = subprocess.run(command, cwd=folder, env=os.environ | {"CCACHE_DEPEND": "1"}, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr)
        return str(folder / "build/dev/apps/varpulis/varpulis")

    def test_from_the_first_commit_that_has_a_cluster(self) -> None:
        self.upgrade_from(os.environ.get("VARPULIS_FIRST_CLUSTER") or self.built_from(FIRST_CLUSTER, OLDER))

    def test_from_the_last_release(self) -> None:
        program = self.built_from((ROOT / "tools/last_release").read_text().strip())
        version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
        # Until the next version is set, both have the same number, and `cluster upgrade` would restart no node.
        self.upgrade_from(self.older_copy(program) if version == self.release else program)

    def test_a_server_of_a_release_grows_to_three_nodes(self) -> None:
        self.grow_to_three_nodes(os.environ.get("VARPULIS_PLAINTEXT_RELEASE") or self.built_from(PLAINTEXT_RELEASE))

    def upgrade_from(self, program: str) -> None:
        self.program = program
        cluster = Cluster(self, *TO_HOOK, key=KEY, workers=3, timeout=30, worker_options=TO_HOOK)
        cluster.deploy(self.rules)
        with self.load([cluster.url, *(each.url for each in cluster.workers.values())]):
            self.assertIn("pass a restart command with --run", self.upgrade(cluster.url, code=1))
            restarted, said = self.upgrade_by_command(cluster, lambda _: self.newest)
        print(said, file=sys.stderr)
        self.assertEqual(restarted, ["w1", "w2", "w3", "coordinator"])

    def status(self, url: str) -> dict[str, Any]:
        """Empty: it has trouble."""
        done = subprocess.run([self.newest, "cluster", "status", "--json", "--server", url, "--api-key", KEY], capture_output=True, check=False, timeout=120)
        return dict(json.loads(done.stdout)) if done.returncode == 0 else {}

    def test_of_three_machines(self) -> None:
        installed = pathlib.Path(self.path("varpulis"))
        installed.symlink_to(self.older_copy())
        hosts = [Host(self, name) for name in ("a", "b", "c")]
        urls = [f"http://127.0.0.1:{each.port}" for each in hosts]
        self.found(hosts, str(installed))
        for name in ("rules", "second", "third"):
            self.run_program("deploy", self.path(f"{name}.vpl", self.rules), "--server", urls[0], "--api-key", KEY)
        (leader,) = [each["name"] for each in self.status(urls[0])["coordinators"] if each["role"] == "leader"]

        installed.unlink()
        installed.symlink_to(self.newest)
        with self.load(urls):
            said = self.upgrade(urls[0])
            # Under load one of three replicas often lacks the last entry, which is no trouble.
            for _ in range(150):
                done = subprocess.run([self.newest, "cluster", "status", "--server", urls[0], "--api-key", KEY], capture_output=True, text=True, check=False, timeout=120)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                time.sleep(0.25)
        print(f"{leader} has led.\n{said}", file=sys.stderr)
        self.assertEqual(sorted(re.findall(r"^(\w) rejoined with version", said, re.MULTILINE)), ["a", "b", "c"])
        status = self.status(urls[0])
        self.assertEqual([each["version"] for each in status["coordinators"] + status["workers"]], [self.release] * 6)
        self.assertEqual(sorted(each["worker_id"] for each in status["pipelines"]), ["a", "b", "c"])

    def test_three_nodes_switch_to_mutual_tls(self) -> None:
        installed = pathlib.Path(self.path("varpulis"))
        installed.symlink_to(os.environ.get("VARPULIS_PLAINTEXT_RELEASE") or self.built_from(PLAINTEXT_RELEASE))
        first, *_ = nodes = [Host(self, name) for name in "abc"]
        token = self.found(nodes, str(installed))
        self.assertRegex(token, r"^varpulis1\.")
        self.deploy(first, self.rules)

        installed.unlink()
        installed.symlink_to(self.newest)
        urls = [f"http://127.0.0.1:{each.port + offset}" for each in nodes for offset in (0, 1)]
        with self.load(urls):
            self.assertEqual(sorted(re.findall(r"^(\w) rejoined with version", self.upgrade(urls[0]), re.MULTILINE)), ["a", "b", "c"])
            for each in nodes:
                each.await_saying("mutual TLS is required")
            self.check_mutual_tls(nodes)
            fourth = Host(self, "d")
            fourth.launch("join", token, *fourth.options, *ALLOW_HOOK)
            self.await_workers(first, 4)
            self.rotate(first)
            self.check_token_is_outdated(token)
        self.await_workers(first, 4)
        self.check_mutual_tls(nodes)

        # Without etcd, a node still knows that the cluster has switched.
        for each in (fourth, *nodes):
            each.kill()
        self.wait(lambda: all(is_free(first.port + offset) for offset in (0, 1, 20)), "the processes to exit")
        first.launch("start").await_saying("worker: a of")
        self.assertEqual(request(first.port + 1, HEARTBEAT, body={}), "certificate_required")


class MixedReleases(Letters):
    built_from = UpgradeTrial.built_from

    def test_direct_ingestion_with_an_older_worker_or_leader(self) -> None:
        newest, self.program = self.program, os.environ.get("VARPULIS_PLAINTEXT_RELEASE") or self.built_from(PLAINTEXT_RELEASE)
        cluster = Cluster(self, workers=1, survives=False)
        cluster.deploy(STEPS)
        self.program = newest
        old, new = cluster.owner(), cluster.add_worker()
        sent: dict[str, int] = {}
        with producers([cluster, old, new], sent):
            self.assertFalse(is_direct(new))
        cluster.restart()
        cluster.wait_until_running()
        await_route(new)
        before = served(new) - sent[new.name]
        with urllib.request.urlopen(f"{new.url}/api/v1/pipelines/rules/logs", timeout=new.patience) as results, producers([cluster, old, new], sent):
            self.assertTrue(any(b"Steps" in line for line in results))
        self.assertEqual(served(new) - before, sent[new.name])
        wait_until(lambda: cluster.placement()["events_processed"] == sum(sent.values()), "each event to count once")

    def test_a_worker_without_journaled_dead_letters_takes_over(self) -> None:
        newest, older = self.program, self.built_from("11c6489b")
        self.deploy(cluster := Cluster(self, workers=1))
        self.program = older
        cluster.add_worker()
        self.program = newest
        saved = self.add()
        self.pause_and_resume(cluster)
        added = self.add()
        first = self.fail_over(cluster)
        found = self.letters(len(added))
        self.assertEqual(found[:len(saved)], saved)
        self.assertCountEqual([each["record"] for each in found], [each["record"] for each in added])
        self.assertEqual(len(self.desk.requests), 20)
        first.start()
        self.fail_over(cluster)
        # The older worker's checkpoint may contain its own untagged copies.
        self.assertEqual([each for each in self.letters() if each in added], added)


class PartitionModes(Program):
    built_from = UpgradeTrial.built_from

    def test_the_released_modes_upgrade_under_load_and_independent_mode_follows(self) -> None:
        newest, self.program = self.program, os.environ.get("VARPULIS_SHUFFLE_RELEASE") or self.built_from(SHUFFLE_RELEASE, plugins=("varpulis_client_nats",))
        cluster = Cluster(self, *TO_HOOK, key=KEY, workers=3, timeout=30, worker_options=(*TO_HOOK, "--checkpoint-interval", "2s"))
        first, second, last = cluster.workers.values()
        nodes, nats = [first, second, cluster, last], Nats()
        self.addCleanup(nats.close)
        nats.add_stream("IN", "in.*")

        def publish(events: list[Row]) -> None:
            with nats.client() as client:
                client.ask_all([(f"in.{each['k'] % 4}", json.dumps(each)) for each in events])

        # Each pipeline is named after its mode.
        rules = {"shuffle": RULES, "source": WINDOWS, "independent": RULES}
        sinks = {mode: Sink(self) for mode in rules}
        loads = {mode: KeyedLoad(publish if mode == "source" else Producer(nodes, mode).send) for mode in rules}
        programs = {mode: sinks[mode].attach(rules[mode]) for mode in rules}
        programs["source"] += f"""connector Bus = nats(url: "nats://127.0.0.1:{nats.port}")
stream Input = T.from(Bus, stream: "IN", topic: "in.*", partitioned_by: "k", partitions: 4)
"""
        for mode in ("shuffle", "source"):
            answer = cluster.call("POST", "/api/v1/pipelines", {"name": mode, "source": programs[mode], "partitions": 4})
            self.assertEqual(answer.status, 201, answer)

        def restart(node: Member) -> None:
            node.stop()
            node.start()
            wait_until(lambda: [each["takes_no_pipelines"] for each in cluster.status()["workers"]] == [""] * 3, "all workers")
            wait_until(lambda: set(cluster.pipelines().values()) == {"running"}, "all pipelines")
            loads["shuffle"].await_progress()

        self.program = newest
        with loads["shuffle"].running(), loads["source"].running():
            # One worker follows the coordinator, because only a new coordinator knows the mode that it has to refuse.
            for node in (first, second, cluster):
                restart(node)
            refusal = request_deployment(cluster, programs["independent"], 6, "independent")
            self.assertGreaterEqual(refusal.status, 400, refusal)
            assert_names(refusal.json["error"], "upgrade")
            self.assertNotIn("independent", cluster.pipelines())
            restart(last)
            deploy_independent(cluster, programs["independent"], 6, "independent")
            await_spread(cluster, [2, 2, 2], "independent")
            with loads["independent"].running():
                restart(cluster)
        for mode, load in loads.items():
            with self.subTest(mode):
                self.assertEqual(cluster.call("GET", f"/api/v1/pipelines/{mode}/scaling").json["mode"], mode)
                load.finish(4)
                assert_results(self, sinks[mode].rows, results_of_run(self, rules[mode], load.events))


if __name__ == "__main__":
    main()
