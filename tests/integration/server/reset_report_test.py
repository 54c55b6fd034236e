"""A change of a pipeline reports the state that it discards.   usage: reset_report_test.py PROGRAM"""
import json
import os
import pty
import re
import select
import subprocess
from typing import Any

from api import Api
from clusters import Cluster, Member
from machines import Between, BetweenConnection, Machine
from program import Program, main
from waiting import wait_until

WINDOW = ".partition_by(k) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"
FIRST = f"stream Positive = T .where(v > 0)\nstream Kept = T {WINDOW}stream Sums = T {WINDOW}"
RESETTING = FIRST.replace("Sums = T", "Sums = Positive")
PRESERVING = FIRST.replace("v > 0", "v > -1")
EXTRAS = f"stream Stateful = T {WINDOW}stream Stateless = T .where(v > 99) .emit(v: v)\n"
REASON = "the stream now reads Positive instead of T"
RESET = [{"stream": "Positive", "state": "unchanged", "reasons": []}, {"stream": "Kept", "state": "unchanged", "reasons": []},
         {"stream": "Sums", "state": "begins_anew", "reasons": [REASON]}]
WARNING = f"warning: rules: the state of stream Sums was reset: {REASON}\n"


def warnings(done: subprocess.CompletedProcess[str]) -> str:
    """Without the diagnostics of the compiler."""
    return "".join(re.findall(r"^warning: .*\n", done.stderr, re.MULTILINE))


def report(answer: Any) -> dict[str, Any]:
    return {name: answer.json[name] for name in ("changes", "state_lost", "uncertainty") if name in answer.json}


class Changes(Program):
    server: Machine

    def begin(self, source: str = FIRST, **settings: Any) -> None:
        """Leaves two events in each window."""
        answer = self.server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source} | settings)
        self.assertEqual(answer.status, 201, answer)
        self.assertEqual(self.closed_by(1, 2), [])

    def closed_by(self, *values: int) -> list[tuple[str, int]]:
        answer = self.server.post("events-batch", {"events": [{"event_type": "T", "fields": {"k": 1, "v": v}} for v in values]})
        self.assertEqual(answer.status, 200, answer)
        return sorted((row["event_type"], row["sum"]) for row in answer.json["output_events"])

    def expect_reset(self) -> None:
        self.assertEqual(self.closed_by(4, 8, 16), [("Kept", 7), ("Sums", 28)])

    def expect_preserved(self) -> None:
        self.assertEqual(self.closed_by(4), [("Kept", 7), ("Sums", 7)])

    def source(self) -> str:
        return str(self.server.call("GET", "/api/v1/pipelines/rules").json["source"])

    def reload(self, source: str, status: int = 200, **members: Any) -> dict[str, Any]:
        """Also checks that the preview agrees."""
        planned = self.server.post("plan", {"source": source})
        answer = self.server.post("reload", {"source": source} | members)
        self.assertEqual((answer.status, report(answer)), (status, report(planned)), answer)
        self.assertEqual(answer.json.get("code"), "state_reset_refused" if status == 409 else None)
        return report(answer)

    def check_running(self, **settings: Any) -> None:
        self.begin(**settings)
        self.assertEqual(self.reload(RESETTING, 409, refuse_reset=True), {"changes": RESET, "state_lost": ["Sums"]})
        self.assertEqual(self.source(), FIRST)
        self.assertEqual(self.reload(PRESERVING, refuse_reset=True)["state_lost"], [])
        self.assertEqual(self.reload(FIRST, refuse_reset=True)["state_lost"], [])
        self.assertEqual(self.reload(RESETTING), {"changes": RESET, "state_lost": ["Sums"]})
        self.expect_reset()
        self.assertEqual(self.server.call("DELETE", "/api/v1/pipelines/rules").status, 200)

    def check_paused(self, **settings: Any) -> None:
        """The state belongs to the version that ran last, not to the stored one."""
        self.begin(**settings)
        self.assertEqual(self.server.post("pause").status, 200)
        self.assertEqual(self.reload(RESETTING), {"changes": RESET, "state_lost": ["Sums"]})
        self.assertEqual(self.reload(RESETTING + "# edited\n", 409, refuse_reset=True)["state_lost"], ["Sums"])
        self.assertEqual(self.server.post("rollback", {"refuse_reset": True}).json["state_lost"], [])
        self.assertEqual(self.server.post("resume").status, 200)
        self.expect_preserved()
        self.assertEqual(self.server.call("DELETE", "/api/v1/pipelines/rules").status, 200)


class Server(Changes):
    def setUp(self) -> None:
        super().setUp()
        self.server = Machine(self, "state", key="secret")

    def test_the_report_is_true_in_each_partition_mode(self) -> None:
        for settings in ({}, {"partitions": 2}, {"partitions": 2, "partition_mode": "independent"}):
            self.check_running(**settings)
            self.check_paused(**settings)

    def test_the_log_names_resets_and_removed_streams_that_had_state(self) -> None:
        self.begin(FIRST + EXTRAS)
        self.assertEqual(self.reload(RESETTING)["state_lost"], ["Sums", "Stateful"])
        self.assertEqual(re.findall(r"WARN programs: (.*?)(?: pipeline_id.*)?$", self.server.stop(), re.MULTILINE),
                         [f"rules reset the state of stream Sums: {REASON}", "rules discarded the state of removed stream Stateful"])

    def test_a_paused_pipeline_is_compared_with_its_checkpoint_after_a_restart(self) -> None:
        self.begin()
        self.server.post("pause")
        self.reload(RESETTING)
        self.assertIn("rules will reset, when it resumes, the state of stream Sums", self.server.stop())
        self.server.start()
        done = self.server.command("deploy", self.path("rules.vpl", RESETTING + "# edited\n"))
        self.assertIn("State:  will be reset for Sums\n", done.stdout)
        self.server.post("resume")
        self.expect_reset()

    def test_a_rollback_reports_and_refuses_resets(self) -> None:
        self.begin(RESETTING)
        self.reload(FIRST)
        self.assertEqual(self.server.post("rollback", {"refuse_reset": True}).status, 409)
        self.assertEqual(self.server.command("rollback", "rules").stderr, WARNING)

    def test_a_global_pipeline_reports_resets(self) -> None:
        path = "/api/v1/admin/global-pipelines"
        made = self.server.call("POST", path, {"name": "rules", "vpl_source": FIRST}, x_admin_key="secret")
        self.closed_by(1, 2)
        changed = self.server.call("PUT", f"{path}/{made.json['id']}", {"vpl_source": RESETTING}, x_admin_key="secret")
        self.assertEqual(report(changed), {"changes": RESET, "state_lost": ["Sums"]})
        self.expect_reset()
        self.assertIn(REASON, self.server.stop())


class Stopped(Program):
    def test_without_a_state_directory_all_state_is_lost(self) -> None:
        api = Api(self, "--max-program-memory", "1")
        source = "stream Pairs = T as a -> Never .partition_by(k) .emit(text: a.text)"
        api.deploy(source)
        events = [{"event_type": "T", "fields": {"k": k, "text": f"{k:02000}"}} for k in range(2000)]
        api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events})
        wait_until(lambda: bool(api.cause()), "the failure")
        answer = api.call("POST", "/api/v1/pipelines/rules/reload", {"source": source})
        self.assertEqual(answer.json["state_lost"], ["Pairs"])
        self.assertEqual(api.inject("rules", "Never", k=1), [])


class ProxyConnection(BetweenConnection):
    def do_GET(self) -> None:
        text = json.dumps(self.server.behind.call("GET", self.path).json).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


class Proxy(Between):
    def __init__(self, test: Program, behind: Machine) -> None:
        super().__init__(test, behind)
        self.RequestHandlerClass = ProxyConnection


def without(body: bytes, *names: str) -> bytes:
    return json.dumps({name: value for name, value in json.loads(body).items() if name not in names}).encode()


class Command(Changes):
    def setUp(self) -> None:
        super().setUp()
        self.server = Machine(self, "state")
        self.begin()

    def deploy(self, source: str, *options: str, code: int = 0, url: str = "") -> subprocess.CompletedProcess[str]:
        return self.run_program("deploy", self.path("rules.vpl", source), "--server", url or self.server.url, *options, code=code)

    def at_terminal(self, source: str, reply: bytes, *options: str) -> tuple[int, bool, str]:
        """The exit code, whether the command has asked, and its output."""
        near, far = pty.openpty()
        self.addCleanup(os.close, near)
        self.addCleanup(os.close, far)
        os.write(near, reply)
        done = subprocess.run([self.program, "deploy", self.path("rules.vpl", source), "--server", self.server.url, *options],
                              stdin=far, stderr=far, stdout=subprocess.PIPE, text=True, timeout=60, check=False)
        os.write(far, b"<end>")
        shown = b""
        while b"<end>" not in shown and select.select([near], [], [], 60)[0]:
            shown += os.read(near, 4096)
        return done.returncode, b"Continue?" in shown, done.stdout

    def test_a_script_gets_a_warning(self) -> None:
        done = self.deploy(PRESERVING + EXTRAS)
        self.assertEqual((done.stdout.splitlines()[-1], warnings(done)), ("  State:  preserved from the previous version", ""))
        done = self.deploy(RESETTING)
        self.assertEqual((done.stdout.splitlines()[-1], warnings(done)),
                         ("  State:  reset for Sums; discarded for Stateful (removed)",
                          WARNING + "warning: rules: the state of removed stream Stateful was discarded\n"))
        self.expect_reset()

    def test_deploy_rules_warns_too(self) -> None:
        done = self.server.command("deploy-rules", "--dir", os.path.dirname(self.path("rules.vpl", RESETTING)))
        self.assertEqual((done.stdout, warnings(done)), ("  rules: deployed, state reset for Sums\n1 deployed, 0 failed\n", WARNING))

    def test_a_terminal_is_asked_before_a_loss(self) -> None:
        self.assertEqual(self.at_terminal(PRESERVING, b"n\n")[:2], (0, False))
        code, has_asked, output = self.at_terminal(RESETTING, b"n\n")
        self.assertEqual((code, has_asked, self.source()), (1, True, PRESERVING))
        self.assertRegex(output, f"Sums +state reset: {REASON}\n")
        self.assertEqual((self.at_terminal(RESETTING, b"y\n")[:2], self.source()), ((0, True), RESETTING))
        self.assertEqual((self.at_terminal(FIRST, b"n\n", "--yes")[:2], self.source()), ((0, False), FIRST))

    def test_refuse_reset_changes_nothing(self) -> None:
        self.assertIn("would discard the state of Sums", self.deploy(RESETTING, "--refuse-reset", code=1).stderr)
        self.assertIn("is invalid", self.deploy("stream", "--refuse-reset", code=1).stderr)
        self.assertEqual(self.source(), FIRST)
        self.deploy(PRESERVING, "--refuse-reset")
        self.expect_preserved()

    def test_refuse_reset_holds_against_a_deployment_after_the_preview(self) -> None:
        proxy = Proxy(self, self.server)
        proxy.before = lambda path: not path.endswith("/reload") or self.server.post("reload", {"source": RESETTING}).status == 200
        self.assertIn("would discard the state of Sums", self.deploy(PRESERVING, "--refuse-reset", code=1, url=proxy.url).stderr)
        self.assertEqual(self.source(), RESETTING)

    def test_an_earlier_server_is_covered_by_the_preview(self) -> None:
        proxy = Proxy(self, self.server)
        proxy.change = lambda path, body: without(body, "refuse_reset")
        proxy.change_answer = lambda path, answer: without(answer, "state_lost", *(["changes"] if path.endswith("/reload") else []))
        self.assertIn("would discard the state of Sums", self.deploy(RESETTING, "--refuse-reset", code=1, url=proxy.url).stderr)
        self.assertEqual(warnings(self.deploy(RESETTING, url=proxy.url)), WARNING)
        proxy.before = lambda path: not path.endswith("/plan")
        self.assertIn("cannot verify", self.deploy(FIRST, "--refuse-reset", code=1, url=proxy.url).stderr)
        self.assertEqual(self.source(), RESETTING)
        self.assertIn("State:  unknown\n", self.deploy(FIRST, url=proxy.url).stdout)


class InCluster(Changes):
    def test_the_coordinator_reports_what_its_workers_do(self) -> None:
        self.server = cluster = Cluster(self, survives=False)
        for settings in ({}, {"partitions": 2, "partition_mode": "independent"}):
            self.check_running(**settings)
            self.check_paused(**settings)
        self.assertIn(f"rules reset the state of stream Sums: {REASON}", cluster.said())

    def test_a_paused_pipeline_is_compared_with_its_checkpoint_after_a_failover(self) -> None:
        self.server = cluster = Cluster(self)
        self.begin()
        cluster.post("pause")
        self.reload(RESETTING)
        cluster.owner().kill()
        wait_until(lambda: "uncertainty" not in cluster.post("plan", {"source": FIRST}).json, "the failover", interval=0.2)
        self.assertEqual(self.reload(FIRST, refuse_reset=True)["state_lost"], [])
        cluster.post("resume")
        self.expect_preserved()

    def test_a_worker_of_another_release_makes_the_report_an_estimate(self) -> None:
        self.server = cluster = Cluster(self, workers=0, survives=False)
        between = Between(self, cluster)
        between.change = lambda path, body: re.sub(rb'"release": ?"[^"]*"', b'"release": "0.3.0"', body)
        Member(self, "old", "server", "--coordinator", between.url, "--worker-id", "old")
        wait_until(lambda: cluster.call("GET", "/health/ready").status == 200, "the worker")
        self.begin()
        self.assertIn("worker old runs release 0.3.0", self.reload(PRESERVING, 409, refuse_reset=True)["uncertainty"])
        self.assertIn("State:  unknown\n", cluster.command("deploy", self.path("rules.vpl", PRESERVING)).stdout)
        self.assertIn("State:  reset for Sums; otherwise unknown\n", cluster.command("deploy", self.path("rules.vpl", RESETTING)).stdout)
        self.expect_reset()


if __name__ == "__main__":
    main()
