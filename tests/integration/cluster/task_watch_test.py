"""The time, health, statistics and dead letters of a pipeline with independent tasks.

usage: task_watch_test.py PROGRAM
"""
import datetime
import json
import time

from clusters import Cluster
from machines import Machine
from nats_server import Nats
from program import Program, assert_names, main
from waiting import wait_until

USERS = 12
DECLARED = 'stream In = T.from(Bus, stream: "IN", topic: "in.*", partitioned_by: "user", partitions: 4)\n'
UNDECLARED = 'stream In = T.from(Bus, stream: "IN", topic: "in.*")\n'
ABSENCE = 'stream Lost = T where v == 0 as a -> NOT T where user == a.user .partition_by(user) .within(2s) .alert(message: "{a.user}")\n'
RISE = 'stream Rise = T where v == 0 as a -> T where v == 1 .partition_by(user) .within(1h) .alert(message: "{a.user}")\n'


def at(second):
    return f"2020-01-01T00:00:{second:02}Z"


def event(user, v, second=0):
    return json.dumps({"user": user, "v": v, "timestamp": at(second)})


def send(server, users, v, second=0):
    return server.post("events-batch", {"events": [{"event_type": "T", "timestamp": at(second), "fields": {"user": user, "v": v}} for user in users]}).status


def get(server, path):
    return server.call("GET", f"/api/v1/{path}").json


def alerted(server):
    return sorted(int(each["message"]) for each in get(server, "alerts?limit=1000")["alerts"])


def issues(server, code):
    return [each["message"] for each in get(server, "overview")["issues"] if each["cause"]["code"] == code]


def wait_for_events(server, count):
    wait_until(lambda: get(server, "overview")["sums"]["events"] == count, f"{count} events")


def letters(server, count):
    wait_until(lambda: get(server, "pipelines/rules/dlq").get("total") == count, f"{count} dead letters")
    return get(server, "pipelines/rules/dlq")["entries"]


class Tasks(Program):
    connectors = ""

    def deploy(self, server, rules, mode="independent", idle_timeout="1h"):
        source = f"config input {{ idle_timeout: {idle_timeout} }}\n{self.connectors}{rules}"
        answer = server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source, "partitions": 4} | ({"partition_mode": mode} if mode else {}))
        self.assertEqual(answer.status, 201, answer)

    def expect_alerts(self, server, users):
        wait_until(lambda: len(alerted(server)) >= len(users), "the alerts")
        self.assertEqual(alerted(server), list(users))


class Connected(Tasks):
    def setUp(self):
        super().setUp()
        self.nats = Nats()
        self.addCleanup(self.nats.close)
        self.nats.add_stream("IN", "in.>")
        self.connectors = f'connector Bus = nats(url: "nats://127.0.0.1:{self.nats.port}")\n'

    def publish(self, partition, *payloads):
        with self.nats.client() as client:
            client.ask_all([(f"in.{partition}", each) for each in payloads])

    def check_declaration(self, server, mode):
        self.deploy(server, DECLARED + RISE, mode)
        for partition in range(4):
            self.publish(partition, event(partition, 2), event(None, 2), event("", 2), json.dumps({"v": 2, "timestamp": at(0)}))
        wait_for_events(server, 16)
        self.assertEqual(issues(server, "wrong_partitioning"), [])
        self.publish(3, event(1, 2))
        wait_for_events(server, 17)
        (message,) = issues(server, "wrong_partitioning")
        assert_names(message, "rules#1", "rules#3", 'partitioned_by: "user"', "Bus")

    def test_a_wrong_declaration_in_source_mode(self):
        self.check_declaration(Machine(self, "server"), None)

    def test_a_wrong_declaration_and_an_edited_letter_in_a_cluster(self):
        cluster = Cluster(self, survives=False)
        self.check_declaration(cluster, "independent")
        self.publish(0, "{broken")
        answer = cluster.post("dlq/resubmit", {"id": letters(cluster, 1)[0]["id"], "record": event(1, 2)})
        self.assertEqual(answer.status, 422, answer)
        assert_names(answer.json["error"], "`partitioned_by`", "source")

    def test_quiet_tasks_advance_after_a_checkpoint_and_a_backlog(self):
        server = Machine(self, "server")
        self.deploy(server, DECLARED + ABSENCE)
        self.publish(1, event(1, 0))
        self.publish(0, event(0, 2, 9))
        wait_for_events(server, 2)
        server.command("pause", "rules")
        self.publish(2, event(2, 0, 9), *[event(6, 2, 9)] * 1000, event(2, 1, 10))
        server.command("resume", "rules")
        self.expect_alerts(server, [1])
        self.publish(3, event(3, 0, 10))
        self.publish(0, event(0, 2, 20))
        wait_for_events(server, 1006)
        server.stop()
        server.start()
        self.expect_alerts(server, [1, 3])

    def test_a_fast_clock_advances_no_other_task_and_marks_are_not_input(self):
        server = Machine(self, "server")
        self.deploy(server, DECLARED + ABSENCE)
        ahead = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=2)
        self.publish(0, *[json.dumps({"user": 0, "v": 2, "timestamp": ahead.isoformat()})] * 100)
        wait_for_events(server, 100)
        self.publish(1, event(1, 0), event(5, 0, 2))
        self.publish(2, event(2, 2, 3))
        self.expect_alerts(server, [1])
        self.publish(2, event(2, 2, 3))
        wait_for_events(server, 104)
        self.assertEqual({each["connector"]: each["messages"] for each in get(server, "overview/rules")["sources"]}, {"": 0, "Bus": 104})
        wait_until(lambda: get(server, "usage")["events_this_month"] == 104, "the usage")

    def test_readers_and_tasks_are_one_pipeline(self):
        server = Machine(self, "server")
        self.deploy(server, UNDECLARED + RISE)
        get(server, "pipelines/rules/sample?stream=T")
        self.publish(0, *[event(user, 0) for user in range(USERS)], *[f"{{broken {user}" for user in range(USERS)])
        wait_for_events(server, USERS)
        self.assertEqual(get(server, "pipelines/rules/sample?stream=T")["seen"], USERS)
        for user, letter in enumerate(letters(server, USERS)):
            answer = server.post("dlq/resubmit", {"id": letter["id"], "record": event(user, 1, 1)})
            self.assertEqual(answer.status, 200, answer)
        letters(server, 0)
        self.expect_alerts(server, range(USERS))
        alert = get(server, "alerts")["alerts"][0]
        self.assertEqual([each["fields"]["v"] for each in get(server, f"alerts/{alert['id']}")["events"]], [0, 1])

        self.assertEqual(send(server, [99], 0, 2), 200)
        total = 2 * USERS + 1
        wait_for_events(server, total)
        overview = get(server, "overview/rules")
        self.assertEqual({each["connector"]: each["messages"] for each in overview["sources"]}, {"": USERS + 1, "Bus": 2 * USERS})
        self.assertEqual(overview["sinks"], [])
        self.assertEqual(get(server, "pipelines/rules/metrics")["events_processed"], total)
        self.assertEqual(sum(each["events"] for each in get(server, "pipelines/rules/scaling")["tasks"]), total)
        wait_until(lambda: get(server, "usage")["events_this_month"] == total, "the usage")

        recording, latest = (get(server, f"pipelines/rules/recording?limit={limit}") for limit in (total, 1))
        self.assertEqual((recording["count"], recording["truncated"]), (total, False))
        self.assertEqual((latest["count"], latest["truncated"], latest["first"]), (1, True, recording["last"]))
        for user, matched in ((3, True), (99, False)):
            question = {"source": RISE, "events": recording["events"], "rule": "Rise", "where": f"user == {user}"}
            self.assertEqual(server.call("POST", "/api/v1/sandbox/whynot", question).json["matched"], matched)
        assert_names(server.post("checkpoint").json["error"], "independent tasks")


class Requests(Tasks):
    def test_idle_clocks_wait_while_a_task_blocks_the_clients(self):
        cluster = Cluster(self, survives=False)
        self.deploy(cluster, ABSENCE, idle_timeout="6s")
        self.assertEqual(send(cluster, range(USERS), 0), 200)
        cluster.workers["w2"].kill()
        time.sleep(8)  # the idle timeout has to pass
        self.assertEqual(alerted(cluster), [])
        cluster.workers["w2"].start()
        wait_until(lambda: send(cluster, range(1, USERS), 1, 1) == 200, "all tasks")
        self.assertEqual(send(cluster, range(USERS), 2, 5), 200)
        self.expect_alerts(cluster, [0])

    def test_idle_clocks_run_while_all_tasks_do(self):
        server = Machine(self, "server")
        self.deploy(server, ABSENCE, idle_timeout="1s")
        self.assertEqual(send(server, range(USERS), 0), 200)
        self.expect_alerts(server, range(USERS))

    def test_only_shuffle_tasks_share_a_memory_limit(self):
        def fill(server, keys):
            for first in keys[::30]:
                server.post("events-batch", {"events": [{"event_type": "T", "fields": {"k": k, "text": f"{k:020000}"}} for k in range(first, first + 30)]})

        shuffled, independent = (Machine(self, name, "--max-program-memory", "16", "--max-tenant-memory", "256") for name in ("a", "b"))
        rules = "stream Hoard = T as a -> Never .partition_by(k) .emit(text: a.text)"
        self.deploy(shuffled, rules, None)
        # The texts alone are 82 % and then 143 % of the limit.
        for keys, code in ((range(690), "memory_near_limit"), (range(690, 1200), "pipeline_memory_limit")):
            fill(shuffled, keys)
            wait_until(lambda code=code: issues(shuffled, code), code)
            assert_names(issues(shuffled, code)[0], "--partition-mode independent")
        self.deploy(independent, rules)
        fill(independent, range(1200))
        wait_for_events(independent, 1200)
        self.assertEqual(independent.pipelines(), {"rules": "running"})


if __name__ == "__main__":
    main()
