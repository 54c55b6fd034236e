"""`varpulis backup` and `varpulis restore`.   usage: backup_test.py PROGRAM"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import signal
import sqlite3
import subprocess
import threading
import unittest

import amazon
from database_servers import PostgreSql
from frames import Checksums
from machines import BAD_EVENT, SUMS, Machine
from program import PRIVATE_MODE, Program, main
from sources import installed
from tenants_test import Tenant, administer
from waiting import wait_until


def as_of_another_release(backup: bytes) -> bytes:
    """With checksums that fit."""
    line, _, frames = backup.partition(b"\n")
    return line + b"\n" + Checksums().renewed(frames)


class Base(Program):
    def setUp(self) -> None:
        super().setUp()
        self.old = Machine(self, "old", "--allow-network", "127.0.0.1", key="first")

    def empty_machine(self) -> Machine:
        self.old.kill()
        return Machine(self, "new", "--allow-network", "127.0.0.1", key="second")

    def backups(self) -> list[str]:
        return sorted(os.listdir(self.path("backups")))

    def files(self, machine: Machine, **headers: str) -> pathlib.Path:
        tenant = machine.call("GET", "/api/v1/usage", **headers).json["tenant_id"]
        folder = pathlib.Path(self.path(f"{machine.name}/tenants/{tenant}/files"))
        folder.mkdir(parents=True, exist_ok=True)
        return folder


class Restore(Base):
    def test_a_backup_under_load_goes_on_on_an_empty_machine(self) -> None:
        """Sends 1, 2, 3, ...; repeats from what was acknowledged before the backup; all then count once."""
        acme = Tenant(self.old, "acme", "enterprise")
        filed = 'connector Out = file(path: "out/all.jsonl")\nstream All = T .emit(v: v) .to(Out)\n'
        keys = [acme.key, "first"]
        for key in keys:
            self.old.deploy(filed + SUMS, x_api_key=key)
        acknowledged, ends = [0, 0], threading.Event()

        def send(machine: Machine, which: int) -> None:
            v = acknowledged[which] + 1
            machine.sums(v, x_api_key=keys[which], Idempotency_Key=str(v))
            acknowledged[which] = v

        def load(which: int) -> None:
            while not ends.is_set():
                send(self.old, which)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = [pool.submit(load, which) for which in (0, 1)]
            try:
                wait_until(lambda: min(acknowledged) > 50 or any(each.done() for each in loads), "events")
                before = list(acknowledged)
                self.assertRegex(self.old.command("backup", "backups").stdout,
                                 r"\ABackup backups/varpulis-\d{8}T\d{6}\.\d{3}Z\.backup written: 2 pipelines, [\d,]+ bytes\.\n\Z")
            finally:
                ends.set()
            for each in loads:
                each.result()
        self.assertEqual(os.stat(self.path(f"backups/{self.backups()[0]}")).st_mode & 0o777, PRIVATE_MODE)
        new = self.empty_machine()
        said = new.command("restore", "backups")
        self.assertRegex(said.stdout, r"2 tenants and 2 pipelines\.\n.*\n(  (acme|default) +rules +running\n){2}\Z")
        self.assertEqual(new.call("GET", "/api/v1/pipelines", x_api_key="first").status, 401)
        self.assertIn("pipeline_deploy", "".join(path.read_text() for path in pathlib.Path(self.path("new/audit-restored")).iterdir()))
        keys[1] = "second"
        for which, key in enumerate(keys):
            last = acknowledged[which] + 3 - acknowledged[which] % 3
            acknowledged[which] = before[which]
            while acknowledged[which] < last:
                send(new, which)
            new.restart()
            self.assertEqual(new.sums(1, 2, 4, x_api_key=key), [7])
            new.command("pause", "rules", key=key)
            lines = self.files(new, x_api_key=key).joinpath("out/all.jsonl").read_text().splitlines()
            self.assertEqual([json.loads(line)["v"] for line in lines], [*range(1, last + 1), 1, 2, 4])

    def test_one_tenant_goes_back_and_the_others_run_on(self) -> None:
        acme, other = Tenant(self.old, "acme"), Tenant(self.old, "other")
        leaked = acme.add_key(name="leaked")
        for tenant in (acme, other):
            tenant.deploy(SUMS)
            self.old.sums(1, x_api_key=tenant.key)
        self.old.command("backup", "backups")
        self.old.command("backup", "backups", "--tenant", "acme")
        for tenant in (acme, other):
            self.old.sums(100, x_api_key=tenant.key)
        self.assertEqual(acme.call("DELETE", f"/orgs/{acme.id}/api-keys/{leaked['id']}").status, 200)
        self.assertIn("this server already has rules", self.old.command("restore", "backups", "--tenant", "acme", code=1).stderr)
        self.assertIn("Would restore", self.old.command("restore", "backups", "--tenant", "acme", "--replace", "--dry-run").stdout)
        self.assertEqual(self.old.sums(1000, 1000, x_api_key=acme.key), [1101])
        for backup in self.backups():
            self.old.command("restore", f"backups/{backup}", "--tenant", "acme", "--replace")
            self.assertEqual(self.old.sums(2, 4, x_api_key=acme.key), [7])
        self.assertEqual(self.old.sums(4, x_api_key=other.key), [105])
        self.assertEqual(acme.call("GET", "/pipelines", key=leaked["api_key"]).status, 401)

        administer(self.old, "DELETE", f"/api/v1/tenants/{other.id}")
        self.old.command("restore", "backups", "--tenant", "other")
        self.assertEqual(self.old.sums(2, 4, x_api_key=other.key), [7])
        new = self.empty_machine()
        new.command("restore", "backups", "--tenant", "acme")
        self.assertEqual(new.sums(2, 4, x_api_key=acme.key), [7])
        self.assertEqual(new.call("GET", "/api/v1/pipelines", x_api_key=other.key).status, 401)

    def test_one_pipeline_with_its_versions_and_dead_letters_a_paused_one_and_those_of_the_administration(self) -> None:
        self.assertEqual(administer(self.old, "POST", "/api/v1/admin/global-pipelines", {"name": "everywhere", "vpl_source": SUMS}).status, 201)
        for name in ("rules", "resting"):
            self.old.deploy(SUMS.replace("3", "2"), name)
            self.old.post("reload", {"source": SUMS}, name)
        for name in ("rules", "resting", "everywhere"):
            self.old.sums(1, pipeline=name)
        self.old.post("events", BAD_EVENT)
        self.old.command("pause", "resting")
        self.old.command("backup", "backups")
        self.old.command("undeploy", "rules")
        self.old.command("restore", "backups", "--pipeline", "rules")
        self.assertEqual(self.old.sums(2, 4), [7])
        new = self.empty_machine()
        new.command("restore", "backups")
        new.restart()
        self.assertEqual(new.pipelines(), {"everywhere": "running", "rules": "running", "resting": "paused"})
        new.command("resume", "resting")
        self.assertEqual([new.sums(2, 4, pipeline=name) for name in new.pipelines()], [[7]] * 3)
        self.assertEqual(new.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], 1)
        new.command("rollback", "rules")
        self.assertEqual(new.sums(1, 2), [3])

    def test_a_damaged_or_newer_backup_changes_nothing(self) -> None:
        Tenant(self.old, "acme").deploy(SUMS)
        self.old.deploy(SUMS)
        self.old.command("backup", "backups")
        whole = pathlib.Path(self.path(f"backups/{self.backups()[0]}")).read_bytes()
        release = self.old.call("GET", "/health").json["version"].encode()
        new = self.empty_machine()
        new.deploy(SUMS)
        new.sums(1, 2)
        chance = random.Random(1)
        cases = [(whole[:at] + bytes([whole[at] ^ 0x10]) + whole[at + 1:], "corrupt") for at in (0, 20, *chance.sample(range(21, len(whole)), 20), len(whole) - 1)]
        cases += [(whole[:size], "truncated") for size in (0, 10, len(whole) // 2, len(whole) - 9, len(whole) - 1)]
        cases += [(whole + b"more", "unexpected data after the end marker"), (whole.replace(b"backup 2", b"backup 3", 1), "newer release"),
                  (as_of_another_release(whole.replace(release, b"9" + release[1:], 1)), "newer release")]
        for content, reason in cases:
            said = new.command("restore", self.path("bad", content), "--replace", code=1).stderr
            self.assertRegex(said, f"{reason}.*Nothing was changed")
        self.assertEqual(administer(new, "GET", "/api/v1/tenants").json["total"], 1)
        self.assertEqual((new.sums(4), os.listdir(self.path("new/transfers"))), ([7], []))
        new.command("restore", self.path("good", as_of_another_release(whole)), "--replace")

    def test_a_kill_in_the_middle_leaves_each_pipeline_whole_or_missing(self) -> None:
        names = [f"p{n}" for n in range(100)]
        for name in names:
            self.old.deploy(SUMS, name)
            self.old.sums(1, 2, pipeline=name)
        self.old.command("backup", "backups")
        new = self.empty_machine()
        command = [self.program, "restore", "backups", "--replace", "--server", new.url, "--api-key", new.key]
        for sign in ("moves", "pipelines"):  # while states come, and while pipelines start
            with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, cwd=self.folder.name) as restore:
                while restore.poll() is None and new.call("GET", f"/api/v1/{sign}").json["total"] == 0:
                    pass
                new.kill()
            new.start()
            there = [each["name"] for each in new.call("GET", "/api/v1/pipelines?limit=1000").json["pipelines"]]
            self.assertEqual(([new.sums(4, pipeline=name) for name in there], new.moves()), ([[7]] * len(there), []))
        new.command("restore", "backups", "--replace")
        self.assertEqual([new.sums(4, pipeline=name) for name in names], [[7]] * len(names))
        self.assertEqual(len(os.listdir(self.path("new/programs"))), len(names))

    def test_a_table_gets_new_rows_although_it_has_later_ones(self) -> None:
        if not (PostgreSql.folder() and installed("postgresql")):
            self.skipTest("PostgreSQL is missing")
        database = PostgreSql()
        self.addCleanup(database.close)
        database.sql("CREATE TABLE seen (event_type TEXT, v BIGINT)")
        self.old.deploy(f'connector Db = database(url: "postgres://ann@127.0.0.1:{database.port}/postgres")\n'
                        'stream All = T .emit(v: v) .to(Db, table: "seen")\n')

        def send(v: int) -> None:
            self.old.inject("rules", "T", v=v)
            wait_until(lambda: str(v) in database.ask("SELECT v FROM seen").split(), f"the row {v}")

        send(1)
        self.old.command("backup", "backups")
        send(2)
        self.old.command("restore", "backups", "--replace")
        send(3)
        self.old.restart()
        send(4)
        self.assertEqual(database.ask("SELECT v FROM seen ORDER BY v").split(), ["1", "2", "3", "4"])

    def test_a_followed_file_goes_on_behind_what_was_read_and_a_database_is_whole(self) -> None:
        folder = self.files(self.old)
        folder.joinpath("in.jsonl").write_text('{"v": 1}\n{"v": 2}\n')
        self.old.deploy('connector In = file(path: "in.jsonl", follow: true)\n' + SUMS.replace("T ", 'T.from(In) '))
        wait_until(lambda: self.old.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"] == 2, "the file")
        with contextlib.closing(sqlite3.connect(folder / "assets.db")) as assets:
            assets.executescript("PRAGMA journal_mode = WAL; CREATE TABLE t (n); INSERT INTO t VALUES (1); BEGIN; INSERT INTO t VALUES (2)")
            self.old.command("backup", "backups")
        new = self.empty_machine()
        new.command("restore", "backups")
        self.assertEqual(sorted(os.listdir(self.files(new))), ["assets.db", "in.jsonl"])
        with contextlib.closing(sqlite3.connect(self.files(new) / "assets.db")) as assets:
            self.assertEqual(assets.execute("SELECT n FROM t").fetchall(), [(1,)])
        with self.files(new).joinpath("in.jsonl").open("a") as more:
            more.write('{"v": 4}\n')
        wait_until(lambda: new.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"] >= 3, "the file")
        self.assertEqual(new.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"], 3)

    def test_a_pipeline_that_has_moved_since_is_left_out(self) -> None:
        self.old.deploy(SUMS)
        self.old.command("backup", "backups")
        self.old.command("move", "rules", "--to", Machine(self, "other", key="first").url)
        self.assertIn("to avoid running it twice", self.old.command("restore", "backups").stderr)
        self.assertEqual(self.old.pipelines(), {})

    def test_only_the_key_of_the_server_opens_them(self) -> None:
        acme = Tenant(self.old, "acme")
        self.old.command("backup", "backups")
        for command in ("backup", "restore"):
            self.assertIn("requires a server administrator", self.old.command(command, "backups", key=acme.key, code=1).stderr)
        self.assertIn("no tenant has the name or id who", self.old.command("backup", "backups", "--tenant", "who", code=1).stderr)
        self.assertEqual(len(self.backups()), 1)


class Schedule(Base):
    def test_it_goes_on_while_the_server_is_away_and_removes_only_its_own_old_ones(self) -> None:
        os.mkdir(self.path("backups"))
        others = ["notes.txt", "varpulis-acme-20200101T000000.000Z.backup", "varpulis-old.backup"]
        for name in (*others, "varpulis-20200101T000000.000Z.backup", "varpulis-20200101T000000.000Z.backup.part"):
            self.path(f"backups/{name}", "")
        with subprocess.Popen([self.program, "backup", "backups", "--every", "1s", "--keep", "1500ms", "--server", self.old.url, "--api-key", "first"],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd=self.folder.name) as service:
            self.addCleanup(service.kill)
            assert service.stdout is not None
            lines = iter(service.stdout.readline, "")
            first = next(lines).split()[1]
            self.old.kill()
            self.assertIn("retrying in 1 s", next(line for line in lines if line.startswith("warning: backup failed")))
            self.old.start()
            next(line for line in lines if line == f"Removed {first}.\n")
            service.send_signal(signal.SIGTERM)
            self.assertEqual(service.wait(60), 0)
        left = self.backups()
        self.assertEqual([name for name in left if name in others or "-2020" in name], others)
        self.old.command("restore", "backups")

    @unittest.skipUnless(amazon.is_here(), "moto is not installed")
    def test_s3_in_one_piece_and_in_parts(self) -> None:
        services = amazon.Amazon()
        self.addCleanup(services.close)
        s3 = services.client("s3")
        s3.create_bucket(Bucket="vault")
        s3.put_object(Bucket="vault", Key="night/varpulis-20200101T000000.000Z.backup", Body=b"")
        env = {"AWS_ENDPOINT_URL": services.url, "AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": "secret"}
        self.old.deploy(SUMS)
        self.old.sums(1)
        small = self.old.command("backup", "s3://vault/night", "--keep", "30d", env=env).stdout
        self.assertIn("Removed s3://vault/night/varpulis-20200101T000000.000Z.backup.", small)
        self.old.sums(100)
        self.old.command("restore", small.split()[1], "--replace", env=env)
        self.old.sums(2)
        large = random.Random(1).randbytes(20 << 20)
        self.files(self.old).joinpath("large").write_bytes(large)
        # From here on without a prefix: moto refuses the signature of every client that lists one with a slash.
        keys = {name: json.loads(value) for name, value in services.check_signatures().items()}
        env |= {"AWS_ACCESS_KEY_ID": keys["access_key"], "AWS_SECRET_ACCESS_KEY": keys["secret_key"]}
        self.assertNotIn("Removed", self.old.command("backup", "s3://vault", "--keep", "1s", env=env).stdout)
        self.assertIn("bucket does not exist", self.old.command("backup", "s3://other", env=env, code=1).stderr)
        new = self.empty_machine()
        new.command("restore", "s3://vault", env=env)
        self.assertEqual((new.sums(4), self.files(new).joinpath("large").read_bytes() == large), ([7], True))


if __name__ == "__main__":
    main()
