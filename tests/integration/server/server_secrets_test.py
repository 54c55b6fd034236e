"""Secrets of connectors in a server and in an embedding program; secrets_test.py has the command line.   usage: server_secrets_test.py PROGRAM"""
import base64
import json
import os
import pathlib
import shutil

from api import Api
from changing_files import read_files
from clusters import Cluster
from console_routes_test import Listener
from drivers import ByEmbedding
from program import Program, main
from receiver import Receiver
from redis_server import Redis
from refusing import Refusing
from sources import installed
from tenants_test import Tenant, administer
from waiting import wait_until

SECRET = "zqprofile-93xk"
FORMS = (SECRET, base64.b64encode(f"me:{SECRET}".encode()).decode().rstrip("="))
PAGES = ("overview", "overview/rules", "alerts", "pipelines", *(f"pipelines/rules{rest}" for rest in ("", "/dlq", "/metrics", "/topology")))
SINK = "stream S = T .emit(v: v) .to(Far)"


class Repeated(Program):
    """The other side has them in its errors."""

    def far(self, status: int, credentials: str = 'profile: "far"') -> str:
        server = Refusing(status)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f'connector Far = http(url: "http://127.0.0.1:{server.server_port}/", {credentials})\n'

    def stored(self) -> dict[str, str]:
        return {path: content.decode("latin-1") for path, content in read_files(self.path("state")).items()}

    def check(self, places: dict[str, str]) -> None:
        self.assertEqual([place for place, text in places.items() if any(form in text for form in FORMS)], [])
        self.assertRegex("".join(places.values()), r"(Bearer |Basic |beginning with: .)\*\*\*")

    def serve(self, rules: str, properties: str = f"token: {SECRET}") -> None:
        os.chmod(self.path("credentials.yaml", f"profiles:\n  far:\n    properties:\n      {properties}\n"), 0o600)
        api = Api(self, "--state-dir", "state", "--credentials", "credentials.yaml", variables={"no_proxy": "127.0.0.1"})
        api.deploy(rules)
        shown = {"answer": json.dumps(api.call("POST", "/api/v1/pipelines/rules/events", {"event_type": "T", "fields": {"v": 1}}).json)}

        def is_told() -> bool:
            shown.update({page: json.dumps(api.call("GET", f"/api/v1/{page}").json) for page in PAGES})
            return any("no entry for" in text or "unknown command" in text for text in shown.values())

        wait_until(is_told, "the words of the other side")
        self.check(shown | {"log": api.stop()} | self.stored())

    def test_a_sink_that_refuses_a_row(self) -> None:
        self.serve(self.far(400) + SINK)

    def test_a_sink_that_is_tried_again(self) -> None:
        self.serve(self.far(503) + SINK, f"username: me\n      password: {SECRET}")

    def test_a_source(self) -> None:
        self.serve(self.far(401) + "stream S = U.from(Far) .emit(v: v)")

    def test_a_lookup(self) -> None:
        if not installed("redis") or not shutil.which("redis-server"):
            self.skipTest("it takes Redis and its client")
        redis = Redis("--rename-command", "AUTH", "ENTER")
        self.addCleanup(redis.close)
        self.serve(f'connector Far = redis(url: "redis://127.0.0.1:{redis.port}", profile: "far")\n'
                   'stream S = T .enrich(Far, key: v, fields: [name], fallback: "?") .emit(name: name)', f"password: {SECRET}")

    def test_an_embedding_program(self) -> None:
        driver = ByEmbedding(self, 50)
        driver.start(self.far(400, f'token: "{SECRET}"') + SINK)
        driver.feed([(1, "a", 1)])
        driver.stop()
        self.check(self.stored() | {"log": pathlib.Path(self.path("said")).read_text(encoding="utf-8")})


class Written(Program):
    """They stand in the text of a pipeline."""

    def setUp(self) -> None:
        super().setUp()
        self.receiver = Receiver()
        self.addCleanup(self.receiver.server_close)
        self.addCleanup(self.receiver.shutdown)
        self.url = f"http://127.0.0.1:{self.receiver.server_port}"
        self.text = f'connector Far = http(url: "{self.url}", token: "{SECRET}")\n{SINK}\n'
        self.text += f'stream A = T .alert(webhook: "{self.url}/?token={SECRET}", message: "hot")'
        self.hidden = self.text.replace(SECRET, "***")

    def texts(self, tenant: Tenant, key: str) -> set[str]:
        """From all routes that have it."""
        (listed,) = tenant.call("GET", "/pipelines", key=key).json["pipelines"]
        answers = [listed, Listener(tenant.api, f"?pipeline={listed['id']}", key).next("pipeline")]
        answers += [tenant.call("GET", path, key=key).json for path in ("/pipelines/rules", "/overview/rules")]
        answers += tenant.call("GET", "/pipelines/rules/versions", key=key).json["versions"]
        others = [tenant.call("POST", "/pipelines/rules/plan", {"source": "stream S = T .emit(v: v)"}, key), tenant.call("GET", "/pipelines/rules/topology", key=key)]
        self.assertEqual([(each.status, SECRET in json.dumps(each.json)) for each in others], [(200, False)] * 2)
        self.assertNotIn(SECRET, json.dumps([each | {"source": ""} for each in answers]))
        return {each["source"] for each in answers}

    def test_only_callers_that_may_deploy_see_them(self) -> None:
        tenant = Tenant(Api(self, key="secret"), "Plant")
        tenant.deploy(self.text)
        self.assertEqual(self.texts(tenant, tenant.add_key(name="author", scopes="read,deploy")["api_key"]), {self.text})
        self.assertEqual(self.texts(tenant, tenant.add_key(name="viewer", scopes="read,inject")["api_key"]), {self.hidden})
        for scopes, text in (("read,admin,deploy", self.text), ("read,admin", self.hidden)):
            (listed,) = tenant.call("GET", f"/orgs/{tenant.id}/pipelines", key=tenant.add_key(name=scopes, scopes=scopes)["api_key"]).json["pipelines"]
            self.assertEqual(listed["source"], text)

    def test_explain_and_alerts_have_none_of_a_webhook(self) -> None:
        self.assertIn('/?token=***"', self.run_program("explain", self.path("rules.vpl", self.text)).stdout)
        tenant = Tenant(Api(self, key="secret"), "Plant")
        lines = tenant.follow(tenant.deploy(self.text), tenant.key)
        answer = tenant.inject("rules", v=1).json
        alert = next(line for line in lines if b"hot" in line)
        self.assertNotIn(SECRET, f"{answer} {alert} {tenant.call('GET', '/alerts').json}")

    def test_no_tenant_sees_those_of_a_global_pipeline(self) -> None:
        tenant = Tenant(Api(self, key="secret"), "Plant")
        made = administer(tenant.api, "POST", "/api/v1/admin/global-pipelines", {"name": "rules", "vpl_source": self.text})
        self.assertEqual(made.json["vpl_source"], self.text)
        wait_until(lambda: tenant.call("GET", "/pipelines").json["total"] == 1, "its copy")
        self.assertEqual(self.texts(tenant, tenant.key), {self.hidden})

    def test_in_a_cluster_neither_a_viewer_of_groups_nor_a_language_model_does(self) -> None:
        cluster = Cluster(self, "--llm-endpoint", self.url, "--llm-model", "small", workers=1, survives=False, key="secret")
        made = cluster.ask("POST", "pipeline-groups", {"name": "plant", "pipelines": [{"name": "rules", "source": self.text}]})
        self.assertEqual(made.json["sources"], {"rules": self.text})
        own = cluster.call("GET", "/api/v1/usage").json["tenant_id"]
        key = cluster.call("POST", f"/api/v1/orgs/{own}/api-keys", {"name": "viewer", "scopes": "read"}).json["api_key"]
        self.assertEqual(cluster.call("GET", f"/api/v1/cluster/pipeline-groups/{made.json['id']}", x_api_key=key).json["sources"], {"rules": self.hidden})

        call = {"id": "1", "function": {"name": "list_pipelines", "arguments": "{}"}}
        self.receiver.answers += [(200, {}, json.dumps({"choices": [{"message": each}]})) for each in ({"role": "assistant", "tool_calls": [call]}, {"content": "One."})]
        cluster.ask("POST", "chat", {"messages": [{"role": "user", "content": "What runs?"}]})
        self.assertEqual([each["source"] for each in json.loads(json.loads(self.receiver.requests[1][1])["messages"][-1]["content"])], [self.hidden])


if __name__ == "__main__":
    main()
