"""State that released versions stored: each example in tests/stored/ goes on.   usage: stored_test.py PROGRAM"""
import contextlib
import json
import pathlib
import shutil
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import unittest

import cases
from api import Api
from brokers import Mosquitto
from clusters import Cluster, Member
from port_blocks import STORED_PORTS
from program import Program
from receiver import Receiver
from waiting import wait_until

PROGRAM = ""
STORED = pathlib.Path(__file__).resolve().parents[1] / "stored"


def unpack(example: pathlib.Path, folder: str) -> None:
    with tarfile.open(example) as archive:
        archive.extractall(folder, filter="data")


class Stored(unittest.TestCase):
    def go_on(self, example: pathlib.Path, *options: str) -> str:
        """What the program prints when it goes on from a copy of what was stored."""
        with tempfile.TemporaryDirectory() as folder:
            copy = pathlib.Path(folder) / "checkpoint"
            shutil.copytree(example / "checkpoint", copy)
            events = STORED / "all.jsonl"
            command = [PROGRAM, "run", "-f", str(example / "program.vpl"), "--checkpoint-dir", str(copy), "--json", str(events)]
            done = subprocess.run([*command, *options], capture_output=True, text=True, timeout=60, cwd=folder, check=False)
            self.assertEqual(done.returncode, 0, done.stderr[-800:])
            return done.stdout

    def test_every_example_goes_on(self) -> None:
        examples = sorted(program.parent for program in STORED.glob("*/*/program.vpl"))
        self.assertGreaterEqual(len(examples), 30)
        for example in examples:
            with self.subTest(str(example.relative_to(STORED))):
                self.assertEqual(self.go_on(example), (example / "rest.txt").read_text(encoding="utf-8"))

    def test_every_example_is_resharded(self) -> None:
        for example in sorted(program.parent for program in STORED.glob("*/*/program.vpl")):
            for workers in ("1", "3", "8"):
                with self.subTest(str(example.relative_to(STORED)), workers=workers):
                    self.assertEqual(self.go_on(example, "--workers", workers), (example / "rest.txt").read_text(encoding="utf-8"))

    def test_live_programs_go_on(self) -> None:
        """A folder of `--state-dir` whose program was killed: its journal has what the newest checkpoint does not know."""
        examples = sorted(STORED.glob("*/live.tar.gz"))
        self.assertGreaterEqual(len(examples), 1)
        for example in examples:
            with self.subTest(str(example.relative_to(STORED))), tempfile.TemporaryDirectory() as folder:
                unpack(example, folder)
                place = pathlib.Path(folder)
                with (place / "events.jsonl").open("a", encoding="utf-8") as events:
                    events.writelines(f'{{"id": {number}}}\n' for number in range(45, 50))
                self.assertEqual(self.live(place, 49), [*range(50), *(f"four {last}" for last in range(3, 50, 4))])

    def test_answers_of_lookups_are_given_again(self) -> None:
        """Orders 1 and 2 are in the journal with their prices, and in no checkpoint."""
        (example,) = STORED.glob("*/answers.tar.gz")
        with tempfile.TemporaryDirectory() as folder:
            unpack(example, folder)
            place = pathlib.Path(folder)
            (place / "prices.csv").write_text("item,price\ntea,30\ncake,50\n", encoding="utf-8")
            with (place / "in.jsonl").open("a", encoding="utf-8") as events:
                events.write('{"id": 3, "item": "tea"}\n')
            self.assertEqual(self.live(place, 3), [1, 2, 3])
            self.assertEqual([json.loads(line)["price"] for line in (place / "out.jsonl").read_text(encoding="utf-8").splitlines()], [3, 5, 30])

    def live(self, folder: pathlib.Path, last: int) -> list[int | str]:
        """Goes on until the last event is there. What has come out in all: first the events, then the windows."""
        rows: list[dict[str, float | str]] = []

        def has_last() -> bool:
            rows[:] = [json.loads(line) for line in (folder / "out.jsonl").read_text(encoding="utf-8").splitlines() if line.endswith("}")]
            return any(row.get("id") == last for row in rows)

        with subprocess.Popen([PROGRAM, "run", "-q", "rules.vpl", "--state-dir", "state"], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, cwd=folder, text=True) as process:
            try:
                wait_until(lambda: has_last() or process.poll() is not None, f"row {last}")
            finally:
                process.terminate()
            said = process.communicate(timeout=30)[1]
        self.assertEqual(process.returncode, 0, said)
        return [int(row["id"]) for row in rows if "id" in row] + [f"four {row['last']:.0f}" for row in rows if "last" in row]


class StoredFiles(Program):
    def test_members_that_a_source_has_packed_are_read(self) -> None:
        """A recording of three messages of Kafka, from partition 1. In `.emit`, a name that is no field comes out as text."""
        (example,) = STORED.glob("*/members.tar.gz")
        unpack(example, self.path("members"))
        done = subprocess.run([PROGRAM, "replay", "-o", "json", self.path("members/recording")], capture_output=True, text=True, timeout=60, check=True)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([[row.get(name) for name in ("id", "key", "partition", "offset", "headers")] for row in rows],
                         [[0, 'k"0', 1, 0, {"from": "a", "step": ["1", "2"]}], [1, "k1", 1, 1, "_headers"], [2, "_key", 1, 2, "_headers"]])

    def test_files_that_have_grown_are_read_as_the_first_run_read_them(self) -> None:
        examples = sorted(STORED.glob("*/files.tar.gz"))
        self.assertGreaterEqual(len(examples), 1)
        for example in examples:
            unpack(example, self.path(example.parent.name))
            for folder in sorted(pathlib.Path(self.path(example.parent.name)).iterdir()):
                with self.subTest(f"{example.parent.name}/{folder.name}"):
                    (events,) = folder.glob("T.*")
                    done = self.run_program("run", "--checkpoint-dir", str(folder / "state"), str(folder / "rules.vpl"), str(events))
                    self.assertEqual(done.stdout, (folder / "rest.txt").read_text(encoding="utf-8"))


class StoredServers(Program):
    def test_they_go_on(self) -> None:
        """A server that was killed: its tenants have their keys, their programs what they knew, and their dead letters."""
        examples = sorted(STORED.glob("*/server.tar.gz"))
        self.assertGreaterEqual(len(examples), 2)
        for example in examples:
            name = example.parent.name
            with self.subTest(name):
                unpack(example, self.path(name))
                known = json.loads(pathlib.Path(self.path(name), "known.json").read_text(encoding="utf-8"))
                api = Api(self, "--state-dir", f"{name}/state", key="secret")
                own = {"x_api_key": known["key"]}
                event = {"event_type": "T", "fields": {"v": 4}}
                (counts,) = api.call("POST", f"/api/v1/pipelines/{known['counts']}/events", event, **own).json["output_events"]
                self.assertEqual(counts["fields"], {"n": 3, "sum": 7})
                # What came since the last checkpoint is read again, and is no event again.
                letters = api.call("GET", f"/api/v1/pipelines/{known['log']}/dlq", **own).json["entries"]
                self.assertEqual({(letter["kind"], letter["record"]) for letter in letters}, {("unreadable", '{"id":')})
                # The two stored events belong to December 2026, and only the new one to the current month.
                self.assertEqual(api.call("GET", "/api/v1/usage", **own).json["events_this_month"], 1)
                api.kill()
                with contextlib.closing(sqlite3.connect(self.path(f"{name}/state/tenancy.db"))) as database:
                    self.assertEqual(database.execute("SELECT events FROM usage WHERE month = (2026 - 1970) * 12 + 11").fetchall(), [(2,)])

    def test_rows_that_a_sink_had_confirmed_are_not_sent_again(self) -> None:
        """Rows 1 to 3 are in the checkpoint of a reload, event 4 is in the journal, and so are the receipts of rows 1 and 2."""
        (example,) = STORED.glob("*/receipts.tar.gz")
        unpack(example, self.folder.name)
        receiver = Receiver(port=STORED_PORTS + 13)  # the address is part of the state
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        Api(self, "--state-dir", "state")
        rows = [json.loads(body) for _, body, _ in receiver.wait_for(2)]
        self.assertEqual([(row["v"], row["version"]) for row in rows], [(3, 1), (4, 2)])

    @unittest.skipUnless(Mosquitto.program, "mosquitto is not installed")
    def test_rows_for_a_broker_that_a_checkpoint_names_with_its_password_are_sent(self) -> None:
        unpack(STORED / "23becbde" / "password.tar.gz", self.folder.name)
        broker = Mosquitto(f"listener {STORED_PORTS + 14} 127.0.0.1", "allow_anonymous true")
        self.addCleanup(broker.close)
        broker.keep_for("desk", "t")
        Api(self, "--state-dir", "state")
        self.assertEqual([json.loads(line.split(" ", 2)[2])["v"] for line in broker.fetch("desk", "t", 2)], [1, 2])

    def test_dead_letters_are_recovered_from_the_journal(self) -> None:
        unpack(STORED / "c5dc61ec" / "letters.tar.gz", self.folder.name)
        api = Api(self, "--state-dir", "state")
        api.inject("rules", "T", v=1)
        ids = [each["id"] for each in api.call("GET", "/api/v1/pipelines/rules/dlq").json["entries"]]
        self.assertEqual(ids, json.loads(pathlib.Path(self.path("ids.json")).read_text(encoding="utf-8")))

    def test_a_pipeline_keeps_the_seed_that_its_number_gave_it(self) -> None:
        unpack(STORED / "6fdc6e91" / "seeds.tar.gz", self.folder.name)
        (row,) = Api(self, "--state-dir", "state").inject("named", "T", v=2)
        self.assertEqual(row["fields"], json.loads(pathlib.Path(self.path("next.json")).read_text(encoding="utf-8")))

    def test_their_journal_is_not_repaired_as_that_of_one_program(self) -> None:
        unpack(STORED / "c3d53ea" / "server.tar.gz", self.folder.name)
        self.assertIn("is a server's state directory", self.run_program("state", "repair", "state", "--accept-loss", code=1).stderr)

    def test_entries_that_were_set_aside_are_found(self) -> None:
        examples = sorted(STORED.glob("*/aside.tar.gz"))
        self.assertGreaterEqual(len(examples), 1)
        for example in examples:
            unpack(example, self.path(example.parent.name))
            api = Api(self, "--state-dir", f"{example.parent.name}/state", key="secret")
            self.assertEqual([row["fields"] for row in api.inject("idle", "T", v=4)], [{"n": 3, "sum": 7}])

    def test_keys_and_versions_are_known_from_a_folder_and_from_a_backup(self) -> None:
        """`rules` has two versions, and has taken 1 and 2: one key is in a checkpoint, the other in the journal alone."""
        (example,) = STORED.glob("*/keys.tar.gz")
        unpack(example, self.folder.name)
        stored, restored = (Api(self, "--state-dir", folder) for folder in ("state", "empty"))
        self.run_program("restore", str(example.with_name("server.backup")), "--server", restored.url)
        for api in (stored, restored):
            for v, key in ((1, "one"), (2, "two")):
                event = {"event_type": "T", "id": key, "fields": {"v": v}}
                for headers in ({"Idempotency_Key": key}, {}):
                    self.assertTrue(api.call("POST", "/api/v1/pipelines/rules/events", event, **headers).json["repeated"])
            self.assertEqual([row["sum"] for row in api.inject("rules", "T", v=4)], [7])
            self.assertEqual(len(api.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]), 2)

    def test_alerts_are_found_with_their_events_and_not_stored_again(self) -> None:
        (example,) = STORED.glob("*/alerts.tar.gz")
        unpack(example, self.folder.name)
        api = Api(self, "--state-dir", "state", "--alert-days", "36500")
        found = api.call("GET", "/api/v1/alerts").json["alerts"]
        self.assertEqual([(each["rule"], each["id"].split("-")[1]) for each in found], [("Hot", "2"), ("BreakIn", "1")])
        (match,) = api.call("GET", "/api/v1/alerts?value=ip%3D203.0.113.7").json["alerts"]
        self.assertEqual([each["event_type"] for each in api.call("GET", f"/api/v1/alerts/{match['id']}").json["events"]], ["Failed", "Login"])

    def test_a_recording_is_loaded(self) -> None:
        (example,) = STORED.glob("*/recording.tar.gz")
        unpack(example, self.folder.name)
        events = Api(self, "--state-dir", "state").call("GET", "/api/v1/pipelines/rules/recording").json["events"]
        self.assertEqual([json.loads(line)["data"]["v"] for line in events.splitlines()], [1, 2, 3])

    def test_a_cluster_goes_on_from_its_directory_its_stream_and_the_disks_of_its_workers(self) -> None:
        """Each pipeline has taken 1 and 2: one is in a checkpoint, the other in the journal alone. `local` is on w2."""
        (example,) = STORED.glob("*/cluster.tar.gz")
        unpack(example, self.folder.name)
        shutil.rmtree(self.path("w1"))
        cluster = Cluster(self, workers=0)
        cluster.workers["w2"] = Member(self, "w2", "server", "--coordinator", cluster.url)
        for name in ("rules", "local"):
            cluster.wait_until_running(name)
            self.assertEqual(cluster.sums(4, pipeline=name), [7])
        kept = [cluster.ask("GET", kind).json[kind.replace("-", "_")][0]["name"] for kind in ("pipeline-groups", "connectors", "models")]
        self.assertEqual(kept, ["plant", "Hook", "line"])

    def test_a_backup_of_a_cluster_is_restored(self) -> None:
        """`rules` has taken 1 and 2: one is in the checkpoint, the other in the journal alone."""
        (example,) = STORED.glob("*/cluster-backup.tar.gz")
        unpack(example, self.folder.name)
        cluster = Cluster(self, workers=1, timeout=20)
        cluster.command("cluster", "restore", "backup")
        wait_until(lambda: "stopping this worker's pipelines" in cluster.workers["w1"].said(), "the worker to begin anew")
        cluster.wait_until_running()
        self.assertEqual(cluster.sums(4), [7])
        self.assertEqual(cluster.ask("GET", "models/line/download").json["data_base64"], "bGluZQ==")

    def test_checkpoints_in_jetstream_are_read(self) -> None:
        """`rules` has taken 1 and 2, likewise."""
        (example,) = STORED.glob("*/jetstream-store.tar.gz")
        unpack(example, self.folder.name)
        cluster = Cluster(self, "--checkpoint-store", "jetstream", workers=0)
        worker = cluster.workers["w2"] = Member(self, "w2", "server", "--coordinator", cluster.url, "--worker-id", "w2")
        wait_until(lambda: cluster.placement()["worker_id"] == "w2", "the failover")
        self.assertEqual(cluster.sums(4), [7])
        self.assertNotIn("skipped", worker.said())


if __name__ == "__main__":
    Program.program = PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
    cases.main()
