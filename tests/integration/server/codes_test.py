"""Causes have stable codes, on a server and in a cluster, and the reference lists all codes.   usage: codes_test.py PROGRAM"""
import json
import re
import subprocess

from api import Api
from clusters import Cluster
from program import Program, main
from sources import ROOT
from waiting import wait_until

GROWING = "stream Pairs = T as a -> Never .partition_by(k) .emit(text: a.text)"
ERROR_CODE = re.compile(r'\b[45]\d\d(?:,\s*(?:\.code = )?|: return )"([a-z_]+)"')


def documented(section: str) -> set[str]:
    table = (ROOT / "docs/reference/codes.md").read_text().split(f"## {section}\n")[1].split("\n## ")[0].split("| code |")[1]
    return {code for cell in re.findall(r"^\|(.*?)\|", table, re.MULTILINE) for code in re.findall(r"`(\w+)`", cell)}


class Reference(Program):
    def test_lists_the_cause_codes_of_the_schema(self) -> None:
        schemas = json.loads(self.run_program("manual", "--format", "openapi").stdout)["components"]["schemas"]
        self.assertEqual(documented("Causes"), set(schemas["Cause"]["properties"]["code"]["enum"]))

    def test_lists_the_error_codes_of_the_server(self) -> None:
        files = [*(ROOT / "src/server").rglob("*.cpp"), ROOT / "src/net/http_head.cpp"]
        source = "".join(file.read_text() for file in files if not file.stem.endswith("_test"))
        self.assertEqual(set(ERROR_CODE.findall(source)) - documented("API errors"), set())
        self.assertEqual({code for code in documented("API errors") if f'"{code}"' not in source}, set())


class Causes(Program):
    def exceed_one_megabyte(self, api: Api) -> dict[str, object]:
        api.deploy(GROWING)
        self.assertEqual(api.cause(), {})
        events = [{"event_type": "T", "fields": {"k": k, "text": f"{k:02000}"}} for k in range(2000)]
        api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events})
        wait_until(lambda: bool(api.cause()), "the failure")
        expected: dict[str, object] = {"code": "pipeline_memory_limit", "limit_bytes": 1 << 20}
        [shown] = api.call("GET", "/api/v1/overview").json["programs"]
        self.assertEqual((api.cause(), shown["health"], shown["cause"]), (expected, "failed", expected))
        return expected

    def test_a_server_reports_a_failure_until_it_is_fixed(self) -> None:
        api = Api(self, "--max-program-memory", "1")
        self.exceed_one_megabyte(api)
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": "stream S = T .emit(k: k)"}).status, 200)
        self.assertEqual(api.cause(), {})

    def test_a_worker_reports_code_and_parameters_to_its_coordinator(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, worker_options=("--max-program-memory", "1"))
        self.assertEqual(self.exceed_one_megabyte(cluster), cluster.placement()["cause"])

    def test_readiness_has_a_cause_until_a_worker_joins(self) -> None:
        cluster = Cluster(self, workers=0, survives=False)
        answer = cluster.call("GET", "/health/ready")
        self.assertEqual((answer.status, answer.json["cause"]), (503, {"code": "no_worker"}))
        cluster.add_worker()
        self.assertNotIn("cause", cluster.call("GET", "/health/ready").json)


class WorkerScript(Program):
    def test_reads_the_json_of_status_and_rebalance(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        cluster.deploy("stream S = T .emit(v: v)")
        functions = (ROOT / "deploy/docker/varpulis-worker").read_text().split("\nstop() {")[0]
        checks = """
            sleep() { pauses=$((pauses + 1)); }
            look && worker_is ready && ! worker_is draining && has_local_state && take_share && echo $pauses
            id=other; ! worker_is ready && ! has_local_state"""
        variables = {"PATH": self.program.rpartition("/")[0] + ":/usr/bin:/bin", "VARPULIS_WORKER_ID": "w1", "VARPULIS_SERVER": cluster.url}
        done = subprocess.run(["sh", "-c", functions + checks], env=variables, cwd=self.folder.name, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual((done.returncode, done.stdout), (0, "1\n"), done.stderr)


if __name__ == "__main__":
    main()
