"""Tenants of one server: what they may do, what they use, and that none sees anything of another.

usage: tenants_test.py PROGRAM"""
import json
import os
import pathlib
import urllib.request
from typing import Any

from api import Answer, Api
from options import tries
from program import Program, assert_names, main
from socket_api_test import Talk
from waiting import wait_until

COUNTS = "stream Counts = T .window(3) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)\n"
ALL = "stream All = T .emit(v: v)\n"


class Tenant:
    """One that the administrator of the server has made, with its first key."""

    def __init__(self, api: Api, name: str, tier: str = "pro") -> None:
        self.api, self.name = api, name
        answer = administer(api, "POST", "/api/v1/tenants", {"name": name, "quota_tier": tier})
        api.test.assertEqual((answer.status, answer.json["name"]), (201, name), answer)
        self.id, self.key = str(answer.json["id"]), str(answer.json["api_key"])

    def call(self, method: str, path: str, body: Any = None, key: str = "") -> Answer:
        return self.api.call(method, "/api/v1" + path, body, x_api_key=key or self.key)

    def deploy(self, source: str) -> str:
        return self.api.deploy(source, x_api_key=self.key)

    def inject(self, program: str, key: str = "", **fields: Any) -> Answer:
        return self.call("POST", f"/pipelines/{program}/events", {"event_type": "T", "fields": fields}, key)

    def add_key(self, **wanted: str) -> dict[str, Any]:
        answer = self.call("POST", f"/orgs/{self.id}/api-keys", wanted)
        self.api.test.assertEqual(answer.status, 201, answer)
        return dict(answer.json)

    def follow(self, program: str, key: str) -> Any:
        """The results of a program, a line at a time."""
        request = urllib.request.Request(f"{self.api.url}/api/v1/pipelines/{program}/logs", headers={"x-api-key": key})
        stream = urllib.request.urlopen(request, timeout=20)
        self.api.test.addCleanup(stream.close)
        self.api.test.assertEqual((stream.readline(), stream.readline()), (b": connected\n", b"\n"))
        return stream


def administer(api: Api, method: str, path: str, body: Any = None) -> Answer:
    return api.call(method, path, body, x_admin_key=api.key)


class Tenants(Program):
    def test_none_sees_anything_of_another(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        one, other = Tenant(api, "One"), Tenant(api, "Other")
        program = one.deploy(ALL)
        own = other.deploy(COUNTS)
        stream = other.follow(own, other.key)
        talk = Talk(self, api, f"?api_key={other.key}")
        self.assertEqual(one.inject(program, v="secret of One").json["output_events"][0]["v"], "secret of One")

        event = {"event_type": "T", "fields": {"v": 1}}
        for method, path, body in (("GET", "", None), ("DELETE", "", None), ("POST", "/reload", {"source": ALL}), ("POST", "/events", event),
                                   ("POST", "/events-batch", {"events": [event]}), ("GET", "/logs", None), ("GET", "/metrics", None),
                                   ("GET", "/topology", None), ("POST", "/checkpoint", {}), ("POST", "/restore", {"checkpoint": {"state": ""}})):
            with self.subTest(path, method=method):
                answer = other.call(method, f"/pipelines/{program}{path}", body)
                self.assertEqual((answer.status, answer.json["code"]), (404, "pipeline_not_found"))
        for method, path, body in (("GET", "/pipelines", None), ("GET", "/api-keys", None), ("POST", "/api-keys", {}), ("GET", "/members", None),
                                   ("POST", "/members", {"email": "eva@example.org"})):
            with self.subTest(path, method=method):
                answer = other.call(method, f"/orgs/{one.id}{path}", body)
                self.assertEqual((answer.status, answer.json["code"]), (404, "tenant_not_found"))
        first = one.call("GET", f"/orgs/{one.id}/api-keys").json["api_keys"][0]["id"]
        self.assertEqual(other.call("DELETE", f"/orgs/{other.id}/api-keys/{first}").status, 404)
        self.assertEqual([each["id"] for each in other.call("GET", "/orgs").json["orgs"]], [other.id])
        self.assertEqual([each["id"] for each in other.call("GET", "/pipelines").json["pipelines"]], [own])
        self.assertEqual((one.call("GET", "/usage").json["events_this_month"], other.call("GET", "/usage").json["events_this_month"]), (1, 0))

        # The first that comes by either way is its own.
        for v in (1, 2, 3):
            other.inject(own, v=v)
        self.assertEqual(json.loads(stream.readline().removeprefix(b"data: "))["data"], {"n": 3, "sum": 6})
        self.assertEqual(talk.hear("output_event")["data"], {"n": 3, "sum": 6})
        talk.say("get_streams")
        self.assertEqual([each["name"] for each in talk.hear("streams")["data"]], ["Counts"])
        seen = other.call("GET", "/audit?limit=1000").json["entries"]
        self.assertEqual({each["tenant"] for each in seen}, {other.id})
        self.assertNotIn("secret of One", json.dumps(seen))

    def test_each_right_alone(self) -> None:
        api = Api(self, key="secret")
        tenant = Tenant(api, "Plant")
        program = tenant.deploy(ALL)
        event = {"event_type": "T", "fields": {}}
        calls = {"read": ("GET", "/pipelines", None), "inject": ("POST", f"/pipelines/{program}/events", event),
                 "deploy": ("POST", "/pipelines", {"name": "x", "source": ALL}), "admin": ("GET", f"/orgs/{tenant.id}/members", None)}
        for scope in calls:
            key = tenant.add_key(name=scope, scopes=scope)
            self.assertEqual((key["scopes"], key["key_prefix"]), (scope, key["api_key"][:12]))
            allowed = [right for right, call in calls.items() if tenant.call(*call, key=key["api_key"]).status in (200, 201)]
            self.assertEqual(allowed, [scope])
        for wanted in ({"scopes": "dance"}, {"scopes": ""}, {"expires_in": "soon"}, {"expires_in": "0d"}, {"expires_in": "99999999999999999d"}, {"name": 5}):
            with self.subTest(wanted):
                self.assertEqual(tenant.call("POST", f"/orgs/{tenant.id}/api-keys", wanted).status, 400)
        shown = json.dumps(tenant.call("GET", f"/orgs/{tenant.id}/api-keys").json) + json.dumps(administer(api, "GET", "/api/v1/tenants").json)
        self.assertNotIn(tenant.key, shown)
        self.assertIn(tenant.key[:12] + "...", shown)

    def test_keys_end_with_all_that_is_open(self) -> None:
        api = Api(self, key="secret")
        tenant = Tenant(api, "Plant")
        program = tenant.deploy(ALL)
        for wanted in ({"expires_in": "1s"}, {"expires_in": "never"}):
            with self.subTest(wanted):
                key = tenant.add_key(**wanted)
                stream, talk = tenant.follow(program, key["api_key"]), Talk(self, api, f"?api_key={key['api_key']}")
                if not key["expires_at"]:
                    self.assertEqual(tenant.call("DELETE", f"/orgs/{tenant.id}/api-keys/{key['id']}").json, {"deleted": True})
                self.assertEqual(stream.read(), b"")
                self.assertEqual(int.from_bytes(talk.socket.recv_data()[1][:2], "big"), 1008)
                self.assertEqual(tenant.inject(program, key["api_key"], v=1).json["code"], "invalid_api_key")
        self.assertEqual(tenant.inject(program, v=1).status, 200)

    def test_a_tenant_is_suspended_and_goes_on(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant = Tenant(api, "Plant")
        program = tenant.deploy(COUNTS)
        status = f"/api/v1/admin/tenants/{tenant.id}/status"
        tenant.inject(program, v=1)
        stream = tenant.follow(program, tenant.key)
        self.assertEqual(administer(api, "PUT", status, {"status": "suspended"}).json["status"], "suspended")
        self.assertEqual(stream.read(), b"")
        self.assertEqual(tenant.inject(program, v=1).status, 401)
        self.assertEqual(administer(api, "GET", f"/api/v1/tenants/{tenant.id}").json["usage"]["active_pipelines"], 0)
        api.kill()
        api.start()
        self.assertEqual(tenant.inject(program, v=1).status, 401)
        self.assertEqual(administer(api, "PUT", status, {"status": "active"}).status, 200)
        self.assertEqual(tenant.inject(program, v=2).json["output_events"], [])
        # Within one life of the server, too.
        administer(api, "POST", f"/api/v1/admin/tenants/{tenant.id}/revoke")
        administer(api, "PUT", status, {"status": "active"})
        self.assertEqual(tenant.inject(program, v=4).json["output_events"][0]["fields"], {"n": 3, "sum": 7})
        self.assertEqual(administer(api, "PUT", f"/api/v1/admin/tenants/{tenant.id}/trial", {"expires_at": "2020-01-01T00:00:00Z"}).json["status"], "trial")
        self.assertEqual(tenant.inject(program, v=1).status, 401)
        self.assertEqual(administer(api, "PUT", status, {"status": "dead"}).status, 400)

    def test_a_tenant_is_removed_with_all_that_it_had(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant, suspended = Tenant(api, "Plant"), Tenant(api, "Old")
        programs = [tenant.deploy(COUNTS), suspended.deploy(COUNTS)]
        administer(api, "PUT", f"/api/v1/admin/tenants/{suspended.id}/status", {"status": "suspended"})
        folders = [pathlib.Path(self.path(f"state/programs/{program}")) for program in programs]
        self.assertEqual([folder.exists() for folder in folders], [True, True])
        for each in (tenant, suspended):
            self.assertEqual(administer(api, "DELETE", f"/api/v1/tenants/{each.id}").json, {"deleted": True})
            self.assertEqual(administer(api, "GET", f"/api/v1/tenants/{each.id}").json["code"], "tenant_not_found")
        self.assertEqual(tenant.call("GET", "/pipelines").status, 401)
        self.assertEqual([folder.exists() for folder in folders], [False, False])
        (own,) = administer(api, "GET", "/api/v1/tenants").json["tenants"]
        for method, path, body in (("DELETE", f"/api/v1/tenants/{own['id']}", None), ("PUT", f"/api/v1/admin/tenants/{own['id']}/status", {"status": "suspended"})):
            self.assertEqual(administer(api, method, path, body).json["code"], "protected_tenant")
        self.assertEqual(api.call("GET", "/api/v1/tenants", x_admin_key="wrong").json["code"], "invalid_admin_key")

    def test_a_server_without_quotas_has_no_event_rate_limit(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        usage = api.call("GET", "/api/v1/usage").json
        self.assertEqual(usage["quota"]["max_events_per_second"], 0)

        def after_restart(limit: int) -> int:
            administer(api, "PUT", f"/api/v1/admin/tenants/{usage['tenant_id']}/limits", {"events_per_second_limit": limit})
            api.stop()
            api.start()
            return api.call("GET", "/api/v1/usage").json["quota"]["max_events_per_second"]

        self.assertEqual(after_restart(10), 10)
        self.assertEqual(after_restart(500_000), 0)  # what earlier releases stored
        Tenant(api, "Plant")
        self.assertEqual(after_restart(500_000), 500_000)

    def test_a_quota_file_limits_the_default_tenant(self) -> None:
        self.path("quotas.yaml", "tiers:\n  enterprise: {max_events_per_second: 1}\n")
        api = Api(self, "--quotas", "quotas.yaml")
        path = f"/api/v1/pipelines/{api.deploy(ALL)}/events-batch"
        self.assertEqual([api.call("POST", path, {"events": [{"event_type": "T", "v": 1}] * 1000}).status for _ in range(2)], [200, 429])

    @tries("--quotas")
    def test_quotas(self) -> None:
        self.path("quotas.yaml", "tiers:\n  tiny: {max_pipelines: 1, max_streams_per_pipeline: 1, max_events_per_second: 10, max_events_per_month: 100}\n")
        api = Api(self, "--state-dir", "state", "--quotas", "quotas.yaml", key="secret")
        tenant = Tenant(api, "Plant", "tiny")
        self.assertEqual(tenant.call("POST", "/pipelines", {"name": "two", "source": ALL + COUNTS}).json["code"], "quota_exceeded")
        program = tenant.deploy(ALL)
        self.assertEqual(tenant.call("POST", "/pipelines", {"name": "more", "source": ALL}).json["code"], "quota_exceeded")

        def send(count: int) -> Answer:
            return tenant.call("POST", f"/pipelines/{program}/events-batch", {"events": [{"event_type": "T", "v": 1}] * count})

        self.assertEqual(send(50).json["accepted"], 50)
        refused = send(1)
        self.assertEqual((refused.status, refused.json["code"]), (429, "rate_limited"))
        assert_names(refused.json["error"], "10 events", "second")
        self.assertIn(refused.headers["retry-after"], ("4", "5"))
        talk = Talk(self, api, f"?api_key={tenant.key}")
        talk.say("inject_event", event_type="T", data={})
        self.assertEqual(talk.hear("error")["code"], "rate_limited")
        limits = {"events_per_second_limit": 0}
        self.assertEqual(administer(api, "PUT", f"/api/v1/admin/tenants/{tenant.id}/limits", limits).json["monthly_event_limit"], 100)
        self.assertNotIn("x-usage-warning", send(29).headers)
        self.assertEqual(send(1).headers["x-usage-warning"], "80 of 100 monthly events used")
        api.stop()
        api.start()
        self.assertEqual(tenant.call("GET", "/usage").json["events_this_month"], 80)
        refused = send(21)
        self.assertEqual((refused.status, refused.json["code"], refused.headers["retry-after"]), (429, "usage_limit_exceeded", "3600"))
        self.assertIn("80 of 100", refused.json["error"])
        changed = administer(api, "PUT", f"/api/v1/tenants/{tenant.id}", {"name": "Works", "quota": {"max_events_per_month": 101}}).json
        self.assertEqual((changed["name"], changed["quota"]["max_events_per_month"], changed["quota"]["max_pipelines"]), ("Works", 101, 1))
        self.assertEqual(send(21).status, 200)
        (usage,) = (each for each in administer(api, "GET", "/api/v1/admin/usage").json["usage"] if each["tenant_id"] == tenant.id)
        self.assertEqual((usage["events_this_month"], usage["monthly_event_limit"]), (101, 101))
        self.path("wrong.yaml", "tiers:\n  tiny: {max_pipes: 1}\n")
        assert_names(self.run_program("server", "--quotas", "wrong.yaml", code=1).stderr, "wrong.yaml", "line 2", "`max_pipes`")

    def test_events_of_connectors_wait_for_a_higher_limit(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant = Tenant(api, "Plant")
        limits = f"/api/v1/admin/tenants/{tenant.id}/limits"
        administer(api, "PUT", limits, {"monthly_event_limit": 5, "events_per_second_limit": 10})
        program = tenant.deploy('connector F = file(path: "events.jsonl")\nstream S = T.from(F) .emit(v: v)')
        self.path(f"state/tenants/{tenant.id}/files/events.jsonl", "".join(json.dumps({"event_type": "T", "v": i}) + "\n" for i in range(8)))

        def taken() -> int:
            return int(tenant.call("GET", f"/pipelines/{program}/metrics").json["events_processed"])

        wait_until(lambda: taken() >= 5)
        self.assertEqual(tenant.inject(program, v=1).json["code"], "usage_limit_exceeded")
        self.assertEqual(taken(), 5)
        administer(api, "PUT", limits, {"monthly_event_limit": 0})
        wait_until(lambda: taken() == 8)
        self.assertEqual(tenant.call("GET", "/usage").json["events_this_month"], 8)

    def test_changes_are_written_down(self) -> None:
        os.mkdir(self.path("rules"))
        self.path("rules/all.vpl", ALL)
        api = Api(self, "--state-dir", "state", "--workdir", "rules", key="secret")
        tenant = Tenant(api, "Plant")
        program = tenant.deploy(COUNTS)
        reader = tenant.add_key(name="eyes", scopes="read")
        tenant.inject(program, v=1)
        tenant.call("POST", "/pipelines", {"name": "wrong", "source": "stream"})
        tenant.call("DELETE", f"/pipelines/{program}", key=reader["api_key"])
        talk = Talk(self, api, f"?api_key={tenant.key}")
        talk.say("load_file", path="all.vpl")
        self.assertTrue(talk.hear("load_result")["success"])
        api.kill()
        api.start()
        entries = tenant.call("GET", "/audit").json["entries"]
        self.assertEqual([(each["actor"], each["action"], each["target"], each["outcome"]) for each in entries],
                         [("first", "pipeline_deploy", "all.vpl", "success"), ("eyes", "pipeline_delete", program, "denied"),
                          ("first", "pipeline_deploy", "wrong", "failure"), ("first", "api_key_create", reader["id"], "success"),
                          ("first", "pipeline_deploy", program, "success")])
        self.assertEqual((entries[1]["key_id"], entries[1]["ip"]), (reader["id"], "127.0.0.1"))
        self.assertTrue(all(each["request_id"] for each in entries if each["outcome"] != "denied"))
        page = tenant.call("GET", "/audit?limit=1&action=pipeline_deploy").json
        self.assertEqual([each["target"] for each in page["entries"]], ["all.vpl"])
        page = tenant.call("GET", f"/audit?limit=5&action=pipeline_deploy&from={page['next']}").json
        self.assertEqual(([each["target"] for each in page["entries"]], "next" in page), (["wrong", program], False))
        refused = tenant.call("GET", "/audit?from=start")
        self.assertEqual((refused.status, 'invalid audit log cursor "start"' in refused.json["error"]), (400, True))
        self.assertEqual(tenant.call("GET", "/audit", key=reader["api_key"]).status, 403)
        made = administer(api, "GET", "/api/v1/audit?actor=administrator").json["entries"]
        self.assertEqual([(each["action"], each["target"]) for each in made], [("tenant_create", tenant.id)])
        self.assertEqual(api.call("DELETE", f"/api/v1/pipelines/{program}", x_api_key="guess").status, 401)
        self.assertEqual(administer(api, "GET", "/api/v1/audit?actor=unknown").json["entries"][0]["target"], program)

    def test_the_tenant_of_the_server_is_found_by_a_name_that_nobody_else_gets(self) -> None:
        api = Api(self, "--state-dir", "state", "--allow-registration", key="secret")
        program = api.deploy(ALL)
        (own,) = administer(api, "GET", "/api/v1/tenants").json["tenants"]
        other = Tenant(api, "Works")
        for method, path, body in (("POST", "/api/v1/tenants", {"name": "default"}), ("PUT", f"/api/v1/tenants/{other.id}", {"name": "default"}),
                                   ("PUT", f"/api/v1/tenants/{own['id']}", {"name": "Ours"}),
                                   ("POST", "/auth/register", {"username": "eva", "password": "correct horse battery", "org_name": "default"})):
            answer = administer(api, method, path, body)
            self.assertEqual((answer.status, answer.json["code"]), (409, "already_exists"), answer)
        for key in ("secret", "another", ""):
            api.stop()
            api.key = key
            api.start()
            self.assertEqual([each["id"] for each in api.call("GET", "/api/v1/pipelines").json["pipelines"]], [program], key)

    def test_members(self) -> None:
        api = Api(self, key="secret")
        tenant = Tenant(api, "Plant")
        members = f"/orgs/{tenant.id}/members"
        ada = tenant.call("POST", members, {"email": "ada@example.org", "role": "owner"}).json
        eva = tenant.call("POST", members, {"email": "eva@example.org"}).json
        self.assertEqual((ada["role"], eva["role"]), ("admin", "member"))
        self.assertEqual(tenant.call("POST", members, {"email": "ada@example.org"}).status, 409)
        for body in ({"email": "ada"}, {"email": "x@example.org", "role": "king"}):
            self.assertEqual(tenant.call("POST", members, body).status, 400)
        self.assertEqual(tenant.call("PUT", f"{members}/{eva['id']}", {"role": "viewer"}).json["role"], "viewer")
        self.assertEqual(tenant.call("DELETE", f"{members}/{ada['id']}").json, {"deleted": True})
        self.assertEqual([each["email"] for each in tenant.call("GET", members).json["members"]], ["eva@example.org"])


if __name__ == "__main__":
    main()
