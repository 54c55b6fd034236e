"""A paused pipeline: it takes nothing and loses nothing, whatever happens to the server meanwhile.

usage: server_pause_test.py PROGRAM"""
import json
import os
import pathlib
import socket
import subprocess
import threading
import urllib.request

from api import Answer, Api
from metrics_test import parsed
from program import Program, main
from waiting import wait_until

from server import free_port

SUMS = "stream Sums = T .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"
COUNTS = "stream Counts = T .window(1000000) .aggregate(n: count()) .emit(n: n)\n"


class Pause(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state", "--allow-listen")

    def post(self, action: str, body: object = None) -> Answer:
        return self.api.call("POST", f"/api/v1/pipelines/rules/{action}", body)

    def change(self, action: str) -> None:
        answer = self.post(action)
        status = "paused" if action == "pause" else "running"
        self.assertEqual((answer.status, answer.json.get("status")), (200, status), answer)
        self.assertEqual(self.status(), status)

    def status(self) -> str:
        return str(self.api.call("GET", "/api/v1/pipelines/rules").json["status"])

    def sums(self, *values: int) -> list[int]:
        return [row["sum"] for v in values for row in self.api.inject("rules", "T", v=v)]

    def files(self) -> pathlib.Path:
        """The folder of the tenant."""
        tenant = self.api.call("GET", "/api/v1/usage").json["tenant_id"]
        folder = pathlib.Path(self.path(f"state/tenants/{tenant}/files"))
        folder.mkdir(parents=True)
        return folder

    def command(self, *arguments: str, code: int = 0) -> str:
        done = self.run_program(*arguments, code=code, env={"VARPULIS_SERVER": self.api.url})
        return done.stderr if code else done.stdout

    def test_it_refuses_events_and_goes_on_from_its_state(self) -> None:
        self.api.deploy(SUMS)
        self.assertEqual(self.sums(1, 2), [])
        self.change("pause")
        self.change("pause")
        event = {"event_type": "T", "v": 100}
        for action, body in (("events", event), ("events-batch", {"events": [event]}), ("checkpoint", None), ("dlq/replay", None)):
            answer = self.post(action, body)
            self.assertEqual((answer.status, answer.json["code"]), (409, "pipeline_paused"), action)
            self.assertIn("`varpulis resume rules`", answer.json["error"])
        self.change("resume")
        self.change("resume")
        self.assertEqual(self.sums(4), [7])

    def test_it_stays_paused_over_stops_and_kills(self) -> None:
        self.api.deploy(SUMS)
        self.sums(1, 2)
        self.change("pause")
        for end in (self.api.kill, self.api.stop):
            end()
            self.api.start()
            self.assertEqual(self.status(), "paused")
            self.assertEqual(self.post("events", {"event_type": "T", "v": 100}).status, 409)
        self.change("resume")
        self.api.kill()
        self.api.start()
        self.assertEqual(self.sums(4), [7])

    def test_it_is_no_fault(self) -> None:
        self.api.deploy(SUMS)
        self.api.deploy(SUMS, name="other")
        self.sums(1)
        self.change("pause")
        health = self.api.call("GET", "/health").json
        self.assertEqual((health["status"], health["components"]["pipelines"]), ("healthy", {"up": 1, "degraded": 0, "down": 0}))
        overview = self.api.call("GET", "/api/v1/overview").json
        self.assertEqual(overview["summary"], "1 pipeline healthy; 1 paused")
        self.assertEqual([(each["name"], each["health"]) for each in overview["programs"]], [("other", "silent"), ("rules", "paused")])
        with urllib.request.urlopen(self.api.url + "/metrics", timeout=60) as answer:
            own = {name: value for (name, labels), value in parsed(answer.read().decode()).items() if "pipeline=rules" in labels}
        self.assertEqual(own["varpulis_pipeline_paused"], 1)
        # The alerts for stopped and for silent pipelines look at these.
        self.assertFalse({"varpulis_pipeline_up", "varpulis_events_processed_total"} & own.keys())

    def test_each_event_that_races_with_it_is_counted_once_or_refused(self) -> None:
        self.api.deploy(COUNTS)
        statuses: list[int] = []
        ends = threading.Event()

        def send() -> None:
            while not ends.is_set():
                statuses.append(self.post("events", {"event_type": "T"}).status)

        def wait_for(status: int) -> None:
            since = len(statuses)
            wait_until(lambda: status in statuses[since:])

        senders = [threading.Thread(target=send) for _ in range(4)]
        for sender in senders:
            sender.start()
        try:
            for _ in range(5):
                for action, status in (("pause", 409), ("resume", 200)):
                    self.change(action)
                    wait_for(status)
        finally:
            ends.set()
            for sender in senders:
                sender.join()
        self.assertLessEqual(set(statuses), {200, 409, 503})
        self.assertEqual(self.api.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"], statuses.count(200))

    def test_a_file_is_read_on_where_it_was_left(self) -> None:
        files = self.files()
        source, sink = files / "in.jsonl", files / "out.jsonl"

        def written() -> list[int]:
            return [json.loads(line)["v"] for line in sink.read_text().split("\n")[:-1]] if sink.exists() else []

        source.write_text('{"v": 1}\n{"v": 2}\n')
        self.api.deploy('connector In = file(path: "in.jsonl")\nconnector Out = file(path: "out.jsonl")\n'
                        "stream All = T .from(In) .emit(v: v) .to(Out)\n")
        wait_until(lambda: written() == [1, 2])
        self.change("pause")
        with source.open("a") as more:
            more.write('{"v": 3}\n')
        self.change("resume")
        wait_until(lambda: len(written()) >= 3)
        self.assertEqual(written(), [1, 2, 3])

    def test_it_gives_its_port_back_and_tells_if_that_is_taken(self) -> None:
        port = free_port()
        self.api.deploy(f'connector In = http(port: {port})\n' + SUMS.replace("= T ", "= T .from(In) "))
        self.sums(1, 2)
        self.change("pause")
        with socket.create_server(("127.0.0.1", port)):
            self.assertEqual(self.post("resume").status, 503)
            self.assertRegex(self.status(), f"^error: .*{port}")
        self.change("resume")
        self.assertEqual(self.sums(4), [7])

    def test_the_command_deploys_over_one_that_has_stopped(self) -> None:
        port = free_port()
        self.api.deploy(f'connector In = http(port: {port})\n' + SUMS.replace("= T ", "= T .from(In) "))
        self.sums(1, 2)
        self.change("pause")
        with socket.create_server(("127.0.0.1", port)):
            self.assertEqual(self.post("resume").status, 503)
            self.path("rules.vpl", "connector In = http(port: 0)\n" + SUMS.replace("= T ", "= T .from(In) "))
            self.assertIn("Status: running", self.command("deploy", "rules.vpl"))
        self.assertEqual(self.sums(4), [7])

    def test_rows_for_a_sink_that_never_answers_wait_in_the_checkpoint(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.api.deploy(f'connector Out = http(url: "http://127.0.0.1:{silent.getsockname()[1]}/")\n'
                            "stream All = T .emit(v: v) .to(Out)\n")
            self.api.inject("rules", "T", v=1)
            self.change("pause")
            self.change("resume")
            wait_until(lambda: self.api.call("GET", "/api/v1/overview").json["sums"]["waiting_rows"] == 1)

    def test_a_new_version_waits_for_the_resume(self) -> None:
        self.api.deploy(SUMS)
        self.sums(1, 2)
        self.change("pause")
        self.assertEqual(self.post("reload", {"source": "stream"}).status, 400)
        self.path("rules.vpl", SUMS + "stream Large = T .where(v > 3) .emit(sum: v * 100)\n")
        self.assertIn("Status: paused", self.command("deploy", "rules.vpl"))
        self.assertEqual(self.status(), "paused")
        self.change("resume")
        self.assertEqual(self.sums(4), [7, 400])

    def test_a_new_version_may_replace_all_streams(self) -> None:
        self.api.deploy(SUMS)
        self.sums(1, 2)
        self.change("pause")
        self.assertEqual(self.post("reload", {"source": "stream Other = T .emit(sum: v * 10)"}).status, 200)
        self.change("resume")
        self.assertEqual(self.sums(4), [40])

    def test_dead_letters_can_be_read_and_it_can_be_removed(self) -> None:
        (self.files() / "in.jsonl").write_text('{"v": 1}\n{"v": \n{"v": 2}\n')
        pipeline = self.api.deploy('connector In = file(path: "in.jsonl")\nstream All = T .from(In) .emit(v: v)\n')
        wait_until(lambda: self.api.call("GET", "/api/v1/pipelines/rules/metrics").json["events_processed"] == 2)
        self.change("pause")
        self.assertEqual(self.api.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], 1)
        self.assertEqual(self.api.call("DELETE", "/api/v1/pipelines/rules/dlq").json["removed"], 1)
        self.assertEqual(self.api.call("DELETE", "/api/v1/pipelines/rules").status, 200)
        self.assertFalse(os.path.exists(self.path(f"state/programs/{pipeline}")))

    def test_commands_and_logs(self) -> None:
        self.api.deploy(SUMS)
        self.sums(1, 2)
        self.assertEqual(self.command("pause", "rules"), "Pipeline rules paused.\n")
        self.assertIn("| rules | paused\n", self.command("pipelines"))
        self.assertIn("Active pipelines:      0\n  Paused pipelines:      1\n", self.command("status"))
        logs = subprocess.Popen([self.program, "logs", "rules", "--server", self.api.url], stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(logs.communicate)
        self.addCleanup(logs.kill)
        assert logs.stdout is not None and logs.stderr is not None
        self.assertIn("following new output", logs.stderr.readline())
        self.assertIn("the pipeline is paused", logs.stderr.readline())
        self.assertEqual(self.command("resume", "rules"), "Pipeline rules resumed.\n")
        self.sums(4)
        self.assertEqual(json.loads(logs.stdout.readline())["sum"], 7)
        self.assertIn("no pipeline has the name or id other", self.command("pause", "other", code=1))
        actions = [entry["action"] for entry in self.api.call("GET", "/api/v1/audit").json["entries"]]
        self.assertEqual(actions, ["pipeline_resume", "pipeline_pause", "pipeline_deploy"])

    def test_a_server_that_keeps_no_state_refuses(self) -> None:
        self.api = Api(self)
        self.api.deploy(SUMS)
        self.sums(1, 2)
        answer = self.post("pause")
        self.assertEqual((answer.status, answer.json["code"]), (409, "not_kept"))
        self.assertIn("--state-dir", answer.json["error"])
        self.assertEqual(self.sums(4), [7])


if __name__ == "__main__":
    main()
