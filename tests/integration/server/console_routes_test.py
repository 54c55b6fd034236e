"""What the server does for the console: its files, the overview as it changes, and dead letters that are mended.

usage: console_routes_test.py PROGRAM"""
import gzip
import http.client
import json
import pathlib
import urllib.parse
import urllib.request
from typing import Any

from api import Answer, Api
from options import tries
from program import Program, main
from receiver import Receiver
from reference import Reference
from tenants_test import Tenant, administer
from waiting import wait_until

PAGE = "<!doctype html><title>The console</title>"
SCRIPT = "console.log('ä');\n" * 20_000
POLICY = ("default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src 'self'; connect-src 'self'; worker-src 'self'; "
          "base-uri 'none'; form-action 'self'; frame-ancestors 'none'")
ALL = "stream All = T .emit(v: v)\n"
TO_DESK = 'connector Desk = http(url: "http://127.0.0.1:{port}/")\nstream All = T .emit(v: v) .to(Desk)\n'
REFUSED: tuple[int, dict[str, str], str] = (404, {}, "closed")


def fetch(api: Api, path: str, **headers: str) -> tuple[int, http.client.HTTPMessage, bytes]:
    """As it comes: not unpacked, and led nowhere else."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(api.url).netloc, timeout=60)
    try:
        connection.request("GET", path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read()
    finally:
        connection.close()


class Files(Program):
    def serve(self, *options: str, key: str = "") -> Api:
        pathlib.Path(self.path("bundle/assets")).mkdir(parents=True)
        self.path("bundle/index.html", PAGE)
        self.path("bundle/assets/index-1a2b.js", SCRIPT)
        self.path("bundle/assets/index-3c4d.css", "p {}")
        pathlib.Path(self.path("bundle/assets/link.txt")).symlink_to(self.path("private.txt", "not for everybody"))
        return Api(self, "--console-dir", "bundle", *options, key=key)

    @tries("--console-dir")
    def test_pages_and_assets(self) -> None:
        api = self.serve(key="secret")
        for path in ("/console", "/console/", "/console/index.html", "/console/pipelines/a.b/letters?cause=x", "/console/../private.txt"):
            status, headers, body = fetch(api, path)
            self.assertEqual((status, body.decode(), headers["Content-Type"], headers["Cache-Control"]), (200, PAGE, "text/html; charset=utf-8", "no-cache"), path)
            self.assertEqual((headers["Content-Security-Policy"], headers["X-Content-Type-Options"]), (POLICY, "nosniff"))
        status, headers, body = fetch(api, "/console/assets/index-1a2b.js")
        self.assertEqual((status, body.decode(), headers.get_content_type()), (200, SCRIPT, "text/javascript"))
        self.assertIn("immutable", headers["Cache-Control"])
        self.assertEqual(fetch(api, "/console/assets/index-3c4d.css")[1].get_content_type(), "text/css")
        for path in ("/console/assets/index-0000.js", "/console/assets/link.txt", "/console/assets/../../private.txt", "/consoles"):
            self.assertEqual(fetch(api, path)[0], 404, path)
        status, headers, _ = fetch(api, "/")
        self.assertEqual((status, headers["Location"]), (303, "console/"))

        self.path("bundle/index.html", "another")
        self.assertEqual(fetch(api, "/console/")[2].decode(), PAGE)

    def test_compressed_for_those_who_take_it(self) -> None:
        api = self.serve()
        for accepted, is_taken in (("gzip, deflate, br", True), ("br;q=1, gzip;q=0.5", True), ("gzip;q=0, br;q=1", False), ("br", False)):
            _, headers, body = fetch(api, "/console/assets/index-1a2b.js", Accept_Encoding=accepted)
            self.assertEqual((headers["Content-Encoding"], headers["Vary"]), ("gzip" if is_taken else None, "Accept-Encoding"), accepted)
            self.assertEqual((gzip.decompress(body) if is_taken else body).decode(), SCRIPT)

    def test_they_use_up_no_requests(self) -> None:
        api = self.serve("--rate-limit", "1")
        self.assertEqual({fetch(api, "/console/assets/index-3c4d.css")[0] for _ in range(50)}, {200})
        statuses = [api.call("GET", "/api/v1/pipelines").status for _ in range(50)]
        self.assertEqual(statuses[0], 200)
        self.assertIn(429, statuses)

    def test_a_folder_that_is_no_console(self) -> None:
        self.assertIn("index.html", self.run_program("server", "--port", "0", "--console-dir", ".", code=1).stderr)

    def test_a_program_without_it_says_how_to_get_it(self) -> None:
        self.program += "_without_console"
        answer = Api(self).call("GET", "/console/")
        self.assertEqual((answer.status, answer.json["code"]), (404, "no_console"))
        self.assertIn("./dev console", answer.json["error"])

    def test_the_reference_needs_no_server(self) -> None:
        printed = json.loads(self.run_program("manual", "--format", "openapi").stdout)
        served = Reference(Api(self).url).document
        self.assertEqual(printed["components"], served["components"])
        self.assertLess(served["paths"].keys(), printed["paths"].keys())
        self.assertIn("/api/v1/cluster/status", printed["paths"])


class Listener:
    def __init__(self, api: Api, query: str = "", key: str = "") -> None:
        self.stream = urllib.request.urlopen(urllib.request.Request(f"{api.url}/api/v1/live{query}", headers={"x-api-key": key} if key else {}), timeout=60)
        api.test.addCleanup(self.stream.close)
        api.test.assertEqual(self.block(), [": connected"])

    def block(self) -> list[str]:
        """The lines up to the next empty one; none at the end."""
        return list(iter(lambda: self.stream.readline().decode().rstrip("\n"), ""))

    def next(self, kind: str) -> Any:
        while (lines := self.block())[0] != f"event: {kind}":
            pass
        return json.loads(lines[1].removeprefix("data: "))


class Live(Program):
    def test_at_once_and_when_it_has_changed(self) -> None:
        desk = Receiver()
        api = Api(self)
        program = api.deploy(TO_DESK.format(port=desk.server_port) + "stream Pairs = T as a -> T as b .within(1m) .emit(v: b.v)\n")
        listener = Listener(api, f"?pipeline={program}")
        overview = listener.next("overview")
        self.assertEqual(([each["id"] for each in overview["programs"]], overview["sums"]["events"]), ([program], 0))
        self.assertEqual(listener.next("pipeline")["program"]["name"], "rules")
        api.inject(program, "T", v=7)
        while (pipeline := listener.next("pipeline"))["sinks"][0]["rows_sent"] == 0:
            pass
        self.assertEqual([each["rows_in"] for each in pipeline["streams"]], [1, 1])

        reference = Reference(api.url)
        shapes = {route.name: route.answer or {} for route in reference.routes}
        graph = api.call("GET", f"/api/v1/pipelines/{program}/topology").json
        for value, path in ((overview, "overview"), (pipeline, "overview/{id}"), (graph, "pipelines/{id}/topology")):
            self.assertEqual(list(reference.complaints(value, shapes[f"GET /api/v1/{path}"])), [])

        api.call("DELETE", f"/api/v1/pipelines/{program}")
        while listener.next("overview")["total"] > 0:
            pass

    def test_nothing_is_repeated_while_all_rests(self) -> None:
        api = Api(self)
        program = api.deploy(ALL)
        api.inject(program, "T", v=1)
        listener = Listener(api, f"?pipeline={program}")
        heads = list(iter(lambda: listener.block()[0], ": nothing new"))
        self.assertEqual(heads[:4], ["event: overview", "event: pipeline"] * 2)
        self.assertLessEqual(len(heads), 8)  # a busy machine may tell the first numbers late

    def test_of_one_tenant_and_as_long_as_its_key_counts(self) -> None:
        api = Api(self, key="secret")
        one, other = Tenant(api, "One"), Tenant(api, "Other")
        program = one.deploy(ALL)
        key = other.add_key(scopes="read")
        first, second = Listener(api, key=one.key), Listener(api, key=key["api_key"])
        self.assertEqual([each.next("overview")["total"] for each in (first, second)], [1, 0])
        self.assertEqual(other.call("GET", f"/live?pipeline={program}").json["code"], "pipeline_not_found")
        other.call("DELETE", f"/orgs/{other.id}/api-keys/{key['id']}")
        self.assertNotIn(program, second.stream.read().decode())
        one.inject(program, v=1)
        while first.next("overview")["sums"]["events"] == 0:
            pass
        self.assertNotIn("did not complete before shutdown", api.stop())


class Mending(Program):
    def letters(self, api: Api, program: str, count: int) -> list[dict[str, Any]]:
        wait_until(lambda: api.call("GET", f"/api/v1/pipelines/{program}/dlq").json["total"] >= count)
        entries = list(api.call("GET", f"/api/v1/pipelines/{program}/dlq").json["entries"])
        self.assertEqual(len(entries), count)
        return entries

    def mend(self, api: Api, program: str, letter: dict[str, Any], record: str, **more: str) -> Answer:
        return api.call("POST", f"/api/v1/pipelines/{program}/dlq/mend", {"id": letter["id"], "record": record} | more)

    def test_a_row_for_a_connector(self) -> None:
        desk = Receiver()
        desk.answers = [REFUSED] * 3
        api = Api(self, "--state-dir", "state")
        program = api.deploy(TO_DESK.format(port=desk.server_port))
        for v in range(2):
            api.inject(program, "T", v=v)
        letters = self.letters(api, program, 2)
        for record, why in (('{"v": 5}', "404"), ("[5]", "JSON object"), ('{"v": 5}\n{"v": 6}', "JSON object")):
            answer = self.mend(api, program, letters[0], record)
            self.assertEqual((answer.status, answer.json["code"]), (422, "not_accepted"))
            self.assertIn(why, answer.json["error"])
        self.assertEqual(self.mend(api, program, letters[0], "").status, 400)
        self.assertEqual(self.letters(api, program, 2), letters)

        self.assertEqual(self.mend(api, program, letters[0], '{\n  "v": 9\n}\n').json, {"replayed": 1})
        self.assertEqual([json.loads(body)["v"] for _, body, _ in desk.wait_for(4)], [0, 1, 5, 9])
        self.assertEqual(self.letters(api, program, 1), letters[1:])
        self.assertEqual(self.mend(api, program, letters[0], '{"v": 9}').json["code"], "letter_not_found")
        entries = api.call("GET", "/api/v1/audit?action=dlq_mend&limit=2").json["entries"]
        self.assertEqual([each["outcome"] for each in entries], ["failure", "success"])
        self.assertIn(letters[0]["id"], entries[1]["detail"])

        self.assertEqual(self.mend(api, program, letters[1], '{"event_type": "T", "v": 11}', to="input").status, 200)
        self.assertEqual(json.loads(desk.wait_for(5)[4][1])["v"], 11)
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{program}/metrics").json["events_processed"], 3)

    def test_a_record_that_was_no_event(self) -> None:
        api = Api(self, "--state-dir", "state")
        program = api.deploy('connector In = file(path: "events.jsonl")\nstream All = T.from(In) .emit(v: v)\n')
        self.path(f"state/tenants/{api.call('GET', '/api/v1/usage').json['tenant_id']}/files/events.jsonl", '{"v": seven}\n')
        (letter,) = self.letters(api, program, 1)
        answer = self.mend(api, program, letter, '{"v": eight}')
        self.assertEqual(answer.status, 422)
        self.assertIn("still not a valid event", answer.json["error"])
        self.assertEqual(self.letters(api, program, 1), [letter])
        self.assertEqual(self.mend(api, program, letter, '{"v": 7}').status, 200)
        self.letters(api, program, 0)
        self.assertEqual([each["data"] for each in api.call("GET", f"/api/v1/overview/{program}").json["program"]["results"]], [{"v": 7}])

    def test_not_in_a_pipeline_of_the_administration(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant = Tenant(api, "One")
        administer(api, "POST", "/api/v1/admin/global-pipelines", {"name": "everywhere", "vpl_source": ALL})
        wait_until(lambda: tenant.call("GET", "/pipelines").json["total"] == 1)
        self.assertEqual(tenant.call("POST", "/pipelines/everywhere/dlq/mend", {"id": "1", "record": "{}"}).json["code"], "global_pipeline_protected")

    def test_a_server_without_a_folder_says_so(self) -> None:
        api = Api(self)
        self.assertEqual(self.mend(api, api.deploy(ALL), {"id": "1"}, "{}").json["code"], "not_kept")


if __name__ == "__main__":
    main()
