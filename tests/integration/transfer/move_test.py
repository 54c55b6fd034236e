"""`varpulis move`: what goes along, what is refused, and a failure at each step.   usage: move_test.py PROGRAM"""
import concurrent.futures
import itertools
import json
import os
import random
import socket
import threading
import unittest
import urllib.parse
import urllib.request

from database_servers import PostgreSql
from frames import HEAD, Checksums, places
from kafka_broker import (
    IS_HERE,
    MISSING,
    KafkaBroker,
    KafkaClient,
    KafkaReader,
    rows_of,
)
from machines import BAD_EVENT, SUMS, Between, Machine
from program import Program, assert_names, main
from receiver import Receiver
from sources import installed
from tenants_test import Tenant, administer
from waiting import wait_until

from server import free_port


class Base(Program):
    def setUp(self) -> None:
        super().setUp()
        self.one, self.two = Machine(self, "one", "--checkpoint-interval", "1h"), Machine(self, "two", "--checkpoint-interval", "1h")

    def begin(self, to: str) -> str:
        answer = self.one.post("move", {"to": to})
        self.assertEqual(answer.status, 202, answer)
        return f"/api/v1/moves/{answer.json['id']}"

    def folders(self, machine: Machine) -> list[str]:
        folder = self.path(f"{machine.name}/programs")
        return os.listdir(folder) if os.path.exists(folder) else []


class Move(Base):
    def test_all_that_it_has_kept_goes_along_and_events_follow_it(self) -> None:
        pipeline = self.one.deploy(SUMS.replace("3", "2"))
        self.one.post("reload", {"source": SUMS})
        self.one.sums(1, Idempotency_Key="first")
        self.assertEqual(self.one.post("events", BAD_EVENT).status, 400)
        said = self.one.command("move", "rules", "--to", self.two.url).stdout
        self.assertRegex(said, rf"\APipeline rules moved to {self.two.url} \(generation 1, [\d,]+ bytes, input paused for \d+ ms\)\.\n\Z")
        self.assertEqual((self.one.pipelines(), self.two.pipelines()), ({}, {"rules": "running"}))
        self.assertEqual(self.two.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], 1)
        for machine in (self.one, self.two):
            machine.restart()
            self.assertEqual(machine.sums(1, pipeline=pipeline, Idempotency_Key="first"), [])
        self.assertEqual(self.two.sums(2) + self.one.sums(4), [7])
        self.assertEqual(len(self.two.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]), 2)
        gone = self.one.call("GET", "/api/v1/pipelines/rules")
        self.assertEqual((gone.status, gone.json["code"]), (404, "pipeline_moved"))
        assert_names(gone.json["error"], "rules", self.two.url)
        self.one.command("moves", "--forget", "rules")
        self.assertEqual((self.one.post("events", {"event_type": "T"}).status, self.folders(self.one)), (404, []))

    def test_the_copy_is_kept_until_the_target_has_a_checkpoint_of_its_own(self) -> None:
        self.one.deploy(SUMS)
        self.one.sums(1)
        self.one.command("move", "rules", "--to", self.two.url)
        self.assertRegex(self.one.command("moves").stdout, "rules .* 1 +running on the target; events are forwarded and a local copy is retained")
        self.assertEqual(len(self.folders(self.one)), 1)
        self.two.command("backup", "backups")
        wait_until(lambda: self.one.moves() == ["released"], "the copy is dropped")
        self.assertEqual(self.folders(self.one), [])
        self.assertIn("has no copy", self.one.command("moves", "--take-back", "rules", code=1).stderr)

    def test_requests_of_one_connection_keep_their_order_through_three_servers_and_back(self) -> None:
        three = Machine(self, "three")
        self.one.deploy("stream Pairs = T .window(2) .aggregate(step: last(v) - first(v)) .emit(step: step)\n")
        ends = threading.Event()

        def send() -> list[int]:
            steps = []
            address = urllib.parse.urlsplit(self.one.url)
            with socket.create_connection((address.hostname, address.port)) as connection, connection.makefile("rb") as answers:
                while not ends.is_set():
                    bodies = [json.dumps({"event_type": "T", "v": v}) for v in range(20)]
                    head = "POST /api/v1/pipelines/rules/events HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    connection.sendall("".join(f"{head}{len(body)}\r\n\r\n{body}" for body in bodies).encode())
                    for _ in bodies:
                        lines = list(iter(answers.readline, b"\r\n"))
                        size = next(int(line.split(b":")[1]) for line in lines if line.lower().startswith(b"content-length"))
                        answer = json.loads(answers.read(size))
                        self.assertIn(b" 200 ", lines[0], answer)
                        steps += [row["step"] for row in answer["output_events"]]
            return steps

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sent = pool.submit(send)
            try:
                way = [self.one, self.two, three, self.two, self.one] * 3
                for source, target in itertools.pairwise(way):
                    if source is not target:
                        source.command("move", "rules", "--to", target.url)
            finally:
                ends.set()
            steps = sent.result()
        self.assertEqual(set(steps), {1})
        self.assertEqual(self.one.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"], 2 * len(steps))

    def test_a_move_waits_for_a_pipeline_that_replays_its_journal(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent, concurrent.futures.ThreadPoolExecutor() as pool:
            silent.settimeout(60)
            self.one.deploy(f'connector Far = http(url: "http://127.0.0.1:{silent.getsockname()[1]}/")\n{SUMS}'
                            "stream Asked = T .where(v == 1) .enrich(Far, key: v, fields: [x], timeout: 2s) .emit(v: v)\n")
            pool.submit(self.one.sums, 1)
            with silent.accept()[0]:
                self.one.kill()
            self.one.start(until="/ready")
            self.one.command("move", "rules", "--to", self.two.url)
        self.assertEqual((self.one.pipelines(), self.two.sums(2, 4)), ({}, [7]))

    def test_a_paused_pipeline_stays_paused(self) -> None:
        self.one.deploy(SUMS)
        self.one.sums(1, 2)
        self.one.command("pause", "rules")
        self.one.command("move", "rules", "--to", self.two.url)
        self.assertEqual(self.two.pipelines(), {"rules": "paused"})
        self.assertEqual(self.one.post("events", {"event_type": "T", "v": 100}).json["code"], "pipeline_paused")
        self.two.command("resume", "rules")
        self.assertEqual(self.one.sums(4), [7])

    def test_rows_for_a_sink_that_is_away_go_along(self) -> None:
        port = free_port()
        self.one.deploy(f'connector Hook = http(url: "http://127.0.0.1:{port}/")\nstream All = T .emit(v: v) .to(Hook)\n')
        for v in (1, 2):
            self.one.inject("rules", "T", v=v)
        self.one.command("move", "rules", "--to", self.two.url)
        self.one.kill()
        receiver = Receiver(port=port)
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        self.two.inject("rules", "T", v=3)
        self.assertEqual([json.loads(body)["v"] for _, body, _ in receiver.wait_for(3)], [1, 2, 3])

    def test_moves_put_off_no_deadline(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        self.one.deploy(f'connector Hook = http(url: "http://127.0.0.1:{receiver.server_address[1]}/")\n'
                        "stream Silent = T as t -> NOT T .within(2s) .emit(v: t.v) .to(Hook)\n")
        self.one.inject("rules", "T", v=1)
        machines = [self.one, self.two]

        def moves_until_it_has_come() -> bool:
            machines[0].command("move", "rules", "--to", machines[1].url)
            machines.reverse()
            return bool(receiver.requests)

        wait_until(moves_until_it_has_come, "the alert")
        self.assertEqual([json.loads(body)["v"] for _, body, _ in receiver.requests], [1])

    def test_what_cannot_move_says_why_and_runs_on(self) -> None:
        self.one.deploy(SUMS)
        self.one.deploy('connector Out = file(path: "out/rows.jsonl")\nstream All = T .to(Out)\n', "filed")
        self.one.sums(1)
        forgetful = Machine(self, "forgetful")
        forgetful.kill()
        forgetful.options = ()
        forgetful.start()
        self.two.deploy(SUMS)
        for name, to, reason in (("filed", self.two.url, "the pipeline uses local files (out/rows.jsonl). Hint: use `varpulis backup`"),
                                 ("rules", self.two.url, "pipeline rules already exists on the target server"),
                                 ("rules", self.one.url, "pipeline rules already exists on the target server"),
                                 ("rules", forgetful.url, "start the server with --state-dir"),
                                 ("rules", Machine(self, "locked", key="secret").url, "API key of the target server with --to-key"),
                                 ("rules", f"http://127.0.0.1:{free_port()}", "cannot move pipeline rules: "),
                                 ("rules", "second:9000", "the scheme must be http://"),
                                 ("nothing", self.two.url, "pipeline not found")):
            with self.subTest(reason):
                self.assertIn(reason, self.one.command("move", name, "--to", to, code=1).stderr)
        self.assertEqual(self.one.sums(2, 4), [7])

    def test_it_never_goes_to_an_older_release(self) -> None:
        self.one.deploy(SUMS)
        release = self.one.call("GET", "/health").json["version"].encode()
        between = Between(self, self.two)
        between.change = lambda path, body: body.replace(release, b"9" + release[1:], 1)
        self.assertIn("the target server runs an older release", self.one.command("move", "rules", "--to", between.url, code=1).stderr)


@unittest.skipUnless(IS_HERE, MISSING)
class Kafka(Base):
    def test_it_reads_on_where_it_stopped_and_writes_each_row_once(self) -> None:
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client = KafkaClient(broker.port)
        for topic in ("in", "out"):
            client.make_topic(topic)
        self.one.deploy(f'connector Bus = kafka(brokers: "127.0.0.1:{broker.port}", auto_offset_reset: "earliest")\n'
                        'stream All = T.from(Bus, topic: "in") .emit(v: v) .to(Bus, topic: "out", exactly_once: true)\n')
        reader = KafkaReader(broker.port, "out")
        self.addCleanup(reader.close)
        machines = [self.one, self.two]
        for first in range(0, 3000, 500):
            reader.wait_for(first)
            client.publish("in", [json.dumps({"v": v}) for v in range(first, first + 500)])
            machines[0].command("move", "rules", "--to", machines[1].url)
            machines.reverse()
        self.assertEqual([row["v"] for row in rows_of(reader.wait_for(3000))], list(range(3000)))


class Tenants(Program):
    def setUp(self) -> None:
        super().setUp()
        self.one, self.two = Machine(self, "one", key="first"), Machine(self, "two", key="second")
        self.acme = Tenant(self.one, "acme")
        self.acme.deploy(SUMS)
        self.one.sums(1, x_api_key=self.acme.key)

    def test_the_operator_moves_the_pipeline_of_a_tenant_whose_key_goes_along(self) -> None:
        self.one.command("move", "rules", "--tenant", "acme", "--to", self.two.url, "--to-key", "second")
        self.assertEqual(self.two.sums(2, x_api_key=self.acme.key) + self.one.sums(4, x_api_key=self.acme.key), [7])
        self.assertEqual((self.two.pipelines(), self.one.post("events", {"event_type": "T"}).status), ({}, 404))
        other = Tenant(self.one, "other")
        move = self.one.call("GET", "/api/v1/moves").json["moves"][0]
        self.assertEqual((other.call("GET", "/moves").json["moves"], other.call("DELETE", f"/moves/{move['id']}").status), ([], 404))
        administer(self.two, "PUT", f"/api/v1/admin/tenants/{self.acme.id}/status", {"status": "suspended"})
        self.assertIn("suspended", self.acme.inject("rules", v=1).json["error"])

    def test_a_refused_move_brings_no_tenant_and_a_user_that_is_left_out_is_named(self) -> None:
        move = ("move", "rules", "--tenant", "acme", "--to", self.two.url, "--to-key", "second")
        self.assertIn("--from", self.one.command(*move, "--from", f"http://127.0.0.1:{free_port()}", code=1).stderr)
        self.assertEqual(administer(self.two, "GET", "/api/v1/tenants").json["total"], 1)
        user = {"username": "ada", "password": "correct horse", "role": "viewer"}
        for machine, tenant in ((self.one, self.acme), (self.two, Tenant(self.two, "there"))):
            self.assertEqual(administer(machine, "POST", "/auth/users", user | {"org_id": tenant.id}).status, 201)
        self.assertIn(f"{self.two.url} reports: skipped user ada: a user with that name already exists", self.one.command(*move).stderr)

    def test_a_tenant_reaches_only_what_its_programs_may_and_brings_no_tenants(self) -> None:
        there = Tenant(self.two, "there")
        move = ("move", "rules", "--to", self.two.url, "--to-key", there.key)
        self.assertIn("requires a server administrator", self.one.command(*move, "--tenant", "acme", key=self.acme.key, code=1).stderr)
        self.assertIn("requires a server administrator", self.one.command(*move, "--tenant", "acme", code=1).stderr)
        for machine in (self.one, self.two):
            self.assertIn("is a loopback address", self.one.command(*move, key=self.acme.key, code=1).stderr)
            machine.options += ("--allow-network", "127.0.0.1")
            machine.restart()
        self.one.command(*move, key=self.acme.key)
        self.assertEqual(self.two.sums(2, 4, x_api_key=there.key), [7])
        for path in ("state?offset=0", "decision", "events"):
            self.assertEqual(self.two.call("POST", f"/api/v1/arrivals/{path}", b"{}", x_move_ticket="guessed").status, 401)


class Failure(Base):
    """Each begins with 1 and 2 in the window, and a go-between that is told where to fail."""

    def setUp(self) -> None:
        super().setUp()
        self.one.deploy(SUMS)
        self.one.sums(1, 2)
        self.between = Between(self, self.two)

    def wait_for_end(self, move: str) -> None:
        wait_until(lambda: not self.one.call("GET", move).json["under_way"], "the end of the move")

    def cut_decisions(self) -> None:
        self.between.before = lambda path: "decision" not in path

    def test_without_the_answer_that_all_is_there_the_source_goes_on(self) -> None:
        self.between.after = lambda path, answer: b'"complete": true' not in answer
        self.one.command("move", "rules", "--to", self.between.url, code=1)
        self.assertEqual(self.one.sums(4), [7])
        wait_until(lambda: self.one.moves() == self.two.moves() == [], "both forget it")
        self.assertEqual((self.two.pipelines(), self.folders(self.two)), ({}, []))

    def test_a_target_with_all_of_the_state_starts_nothing_by_itself(self) -> None:
        def kill_source(path: str, answer: bytes) -> bool:
            if b'"complete": true' in answer:
                self.one.process.kill()
                self.one.process.wait(60)
            return True

        self.between.after = kill_source
        self.begin(self.between.url)
        self.one.process.wait(60)
        self.one.kill()
        self.two.restart()
        self.assertEqual((self.two.pipelines(), self.two.moves()), ({}, ["arriving"]))
        self.one.start()
        self.assertEqual(self.one.sums(4), [7])
        wait_until(lambda: self.two.moves() == [], "it is called off")
        self.assertEqual(self.two.pipelines(), {})

    def test_behind_its_write_the_source_never_goes_on_and_the_target_starts_on_its_word(self) -> None:
        self.cut_decisions()
        self.wait_for_end(self.begin(self.between.url))
        for machine in (self.one, self.two):
            machine.restart()
        self.assertEqual((self.one.pipelines(), self.one.moves(), self.two.pipelines()), ({}, ["moved"], {}))
        with urllib.request.urlopen(f"{self.one.url}/metrics", timeout=60) as metrics:
            self.assertRegex(metrics.read().decode(), r'\nvarpulis_pipeline_up\{[^}]*"rules"[^}]*\} 0\n')
        self.assertIn("would leave the pipeline running nowhere", self.one.command("moves", "--forget", "rules", code=1).stderr)
        self.between.before = lambda path: True
        self.assertEqual(self.one.sums(4), [7])
        self.assertEqual(self.two.pipelines(), {"rules": "running"})

    def test_the_target_starts_only_on_what_it_reads_at_the_source(self) -> None:
        back = Between(self, self.one)
        back.after = lambda path, answer: b"leaving" in answer
        self.wait_for_end(f"/api/v1/moves/{self.one.post('move', {'to': self.two.url, 'from': back.url}).json['id']}")
        self.assertEqual((self.one.moves(), self.two.pipelines()), (["moved"], {}))
        back.after = lambda path, answer: True
        self.assertEqual(self.one.sums(4), [7])

    def test_a_word_that_comes_after_the_pipeline_was_taken_back_starts_nothing(self) -> None:
        self.cut_decisions()
        self.wait_for_end(self.begin(self.between.url))
        self.one.command("moves", "--take-back", "rules")
        answers: list[bytes] = []

        def note(path: str, answer: bytes) -> bool:
            answers.append(answer)
            return True

        self.between.change, self.between.after = lambda path, body: body.replace(b"false", b"true"), note
        self.between.before = lambda path: True
        wait_until(lambda: any(b"reports a different outcome" in answer for answer in answers), "the refusal")
        self.assertEqual(self.two.pipelines(), {})

    def test_a_stale_leader_is_not_asked_after_the_source_has_refused(self) -> None:
        self.cut_decisions()
        self.wait_for_end(self.begin(self.between.url))
        self.one.command("moves", "--take-back", "rules")
        stale, asked, answers = Between(self, self.one), [], []
        stale.before = lambda path: bool(asked.append(path))
        self.between.change = lambda path, body: body.replace(b"false", f'true, "source": "{stale.url}"'.encode())
        self.between.after = lambda path, answer: not answers.append(answer)
        self.between.before = lambda path: True
        wait_until(lambda: bool(answers), "the refusal")
        self.assertEqual((asked, self.two.pipelines()), ([], {}))

    def test_a_table_gets_the_new_rows_of_a_pipeline_that_was_taken_back(self) -> None:
        if not (PostgreSql.folder() and installed("postgresql")):
            self.skipTest("PostgreSQL is missing")
        database = PostgreSql()
        self.addCleanup(database.close)
        database.sql("CREATE TABLE results (event_type TEXT, v BIGINT)")
        self.one.deploy(f'connector Db = database(url: "postgres://ann@127.0.0.1:{database.port}/postgres")\n'
                        'stream All = T .emit(v: v) .to(Db, table: "results")\n', "rows")
        self.one.command("move", "rows", "--to", self.two.url)
        self.two.inject("rows", "T", v=1)
        wait_until(lambda: database.ask("SELECT v FROM results").split() == ["1"], "the row of the target")
        self.two.kill()
        self.one.command("moves", "--take-back", "rows")
        self.one.inject("rows", "T", v=2)
        wait_until(lambda: database.ask("SELECT v FROM results ORDER BY v").split() == ["1", "2"], "the row of the source")

    def test_events_for_a_target_that_stays_silent_are_refused_and_it_can_be_taken_back(self) -> None:
        self.cut_decisions()
        self.wait_for_end(self.begin(self.between.url))
        refused = self.one.post("events", {"event_type": "T", "v": 100})
        self.assertEqual((refused.status, "the events were not accepted" in refused.json["error"]), (503, True))
        self.one.command("moves", "--take-back", "rules")
        self.assertEqual(self.one.sums(4), [7])
        self.between.before = lambda path: True
        wait_until(lambda: self.one.moves() == self.two.moves() == [], "both forget it")
        self.assertEqual(self.two.pipelines(), {})

    def test_a_target_that_was_taken_for_lost_pauses_its_own(self) -> None:
        self.one.command("move", "rules", "--to", self.two.url)
        self.two.kill()
        self.assertIn("may duplicate them", self.one.post("events", {"event_type": "T", "v": 100}).json["error"])
        self.one.command("moves", "--take-back", "rules")
        self.assertEqual(self.one.sums(4), [7])
        self.two.start()
        wait_until(lambda: self.two.pipelines() == {"rules": "paused"}, "it hears of it")

    def test_a_state_that_is_damaged_on_its_way_is_refused(self) -> None:
        self.between.change = lambda path, body: body[:-1] + bytes([body[-1] ^ 1]) if "state" in path and body else body
        self.assertIn("corrupt", self.one.command("move", "rules", "--to", self.between.url, code=1).stderr)
        self.assertEqual(self.one.sums(4), [7])

    def test_no_state_that_is_made_up_takes_the_target_down(self) -> None:
        """Bytes change, and the checksums fit: a tenant can send what it likes."""
        chance, checksums = random.Random(1), Checksums()
        away = f'connector Hook = http(url: "http://127.0.0.1:{free_port()}/")\nstream All = T .emit(v: v) .to(Hook)\n'
        changed: list[int] = []

        def change(path: str, body: bytes) -> bytes:
            if "state?" not in path:
                return body
            checksums.last = 0 if "offset=0&" in path else checksums.last
            made = bytearray(body)
            for at, end in places(body):
                # A checkpoint has a checksum of its own.
                if made[at] != 3 and end > at + HEAD and chance.random() < (0.6 if made[at] == 9 else 0.1):
                    made[chance.randrange(at + HEAD, end)] = chance.choice([0, 10, 34, 255, chance.randrange(256)])
                    changed.append(made[at])
            return checksums.renewed(bytes(made))

        self.between.change = change
        self.one.command("undeploy", "rules")
        self.two.deploy(SUMS, "bystander")
        for attempt in range(60):
            self.one.deploy(away + SUMS)
            for v in range(4):
                self.one.post("events", {"event_type": "T", "id": v, "fields": {"v": v}}, Idempotency_Key=str(v))
            self.wait_for_end(self.begin(self.between.url))
            self.one.post("events", {"event_type": "T", "v": 4})
            for machine in (self.one, self.two):
                machine.call("DELETE", "/api/v1/pipelines/rules")
            self.assertEqual(self.two.sums(1, 2, 4, pipeline="bystander"), [7], attempt)
        self.assertLessEqual({5, 9}, set(changed))

    def test_nothing_replaces_the_state_meanwhile_and_a_move_can_be_cancelled(self) -> None:
        checkpoint = self.one.post("checkpoint").json["checkpoint"]
        has_begun, may_go_on = threading.Event(), threading.Event()

        def hold_state(path: str) -> bool:
            if "state" in path:
                has_begun.set()
                may_go_on.wait(60)
            return True

        self.between.before = hold_state
        move = self.begin(self.between.url)
        has_begun.wait(60)
        self.assertIn("is moving to another server", self.one.post("restore", {"checkpoint": checkpoint}).json["error"])
        self.assertEqual(self.one.sums(4), [7])
        self.one.command("moves", "--forget", "rules")
        may_go_on.set()
        self.wait_for_end(move)
        self.assertEqual(self.one.post("restore", {"checkpoint": checkpoint}).status, 200)
        self.assertEqual(self.one.sums(5), [8])


if __name__ == "__main__":
    main()
