"""Sub-tenants, programs that run for all tenants, and what goes when a tenant goes.

usage: organisations_test.py PROGRAM"""
import pathlib
from typing import Any

from api import Api
from program import Program, main
from tenants_test import ALL, COUNTS, Tenant, administer

GLOBAL = "/api/v1/admin/global-pipelines"


class Organisations(Program):
    def test_sub_tenants_share_the_quota_and_go_with_their_tenant(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant, other = Tenant(api, "Plant", "free"), Tenant(api, "Other")
        part = tenant.call("POST", f"/orgs/{tenant.id}/sub-tenants", {"name": "Hall 1"})
        self.assertEqual((part.status, part.json["name"], part.json["tier"]), (201, "Hall 1", "free"))
        key, below = part.json["api_key"], f"/orgs/{part.json['id']}"
        self.assertEqual([each["id"] for each in tenant.call("GET", f"/orgs/{tenant.id}/sub-tenants").json["sub_tenants"]], [part.json["id"]])

        # A world of its own, which the tenant above administers.
        program = api.deploy(ALL, x_api_key=key)
        self.assertEqual(tenant.call("GET", f"/pipelines/{program}").status, 404)
        self.assertEqual([each["id"] for each in tenant.call("GET", f"{below}/pipelines").json["pipelines"]], [program])
        self.assertEqual(tenant.call("POST", f"{below}/api-keys", {"scopes": "read"}).status, 201)
        self.assertEqual(other.call("GET", f"{below}/pipelines").status, 404)
        self.assertEqual(tenant.call("GET", f"/orgs/{tenant.id}/api-keys", key=key).status, 404)
        self.assertEqual(tenant.call("POST", f"{below}/sub-tenants", {"name": "Desk"}).status, 400)

        # Two programs are what the tier allows, for both together.
        tenant.deploy(ALL)
        for each in (key, tenant.key):
            self.assertEqual(tenant.call("POST", "/pipelines", {"name": "more", "source": ALL}, each).json["code"], "quota_exceeded")
        tenant.inject(program, key, v=1)
        self.assertEqual(tenant.call("GET", "/usage").json["events_this_month"], 1)

        administer(api, "PUT", f"/api/v1/admin/tenants/{tenant.id}/status", {"status": "suspended"})
        self.assertEqual(tenant.inject(program, key, v=1).status, 401)
        administer(api, "PUT", f"/api/v1/admin/tenants/{tenant.id}/status", {"status": "active"})
        self.assertEqual(tenant.inject(program, key, v=1).status, 200)
        self.assertEqual(administer(api, "DELETE", f"/api/v1/tenants/{tenant.id}").json, {"deleted": True})
        self.assertEqual(tenant.inject(program, key, v=1).status, 401)
        self.assertFalse(pathlib.Path(self.path(f"state/programs/{program}")).exists())

    def test_a_sub_tenant_is_removed(self) -> None:
        api = Api(self, key="secret")
        tenant = Tenant(api, "Plant")
        part = tenant.call("POST", f"/orgs/{tenant.id}/sub-tenants", {"name": "Hall 1"}).json
        self.assertEqual(tenant.call("DELETE", f"/orgs/{tenant.id}/sub-tenants/{tenant.id}").status, 404)
        self.assertEqual(tenant.call("DELETE", f"/orgs/{tenant.id}/sub-tenants/{part['id']}").json, {"deleted": True})
        self.assertEqual(tenant.call("GET", "/pipelines", key=part["api_key"]).status, 401)

    def programs(self, tenant: Tenant) -> list[dict[str, Any]]:
        return list(tenant.call("GET", "/pipelines").json["pipelines"])

    def test_a_program_runs_for_all_tenants(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        one = Tenant(api, "One", "free")
        self.assertEqual(administer(api, "POST", GLOBAL, {"name": "wrong", "vpl_source": "stream"}).json["code"], "parse_error")
        made = administer(api, "POST", GLOBAL, {"name": "counts", "vpl_source": COUNTS})
        self.assertEqual(made.status, 201, made)
        two = Tenant(api, "Two")
        (own,), (others,) = self.programs(one), self.programs(two)
        self.assertEqual((own["name"], own["scope_level"], own["read_only"], own["global_template_id"]), ("counts", "global", True, made.json["id"]))
        part = two.call("POST", f"/orgs/{two.id}/sub-tenants", {"name": "Hall"}).json
        self.assertEqual([each["status"] for each in two.call("GET", "/pipelines", key=part["api_key"]).json["pipelines"]], ["running"])

        # Each has a state of its own, and none may change the program.
        for v in (1, 2):
            one.inject(own["id"], v=v)
        self.assertEqual(two.inject(others["id"], v=5).json["output_events"], [])
        self.assertEqual(one.call("DELETE", f"/pipelines/{own['id']}").json["code"], "global_pipeline_protected")
        self.assertEqual(one.call("POST", f"/pipelines/{own['id']}/reload", {"source": ALL}).json["code"], "global_pipeline_protected")
        api.kill()
        api.start()
        changed = COUNTS.replace("sum: sum)", "all: sum)")
        self.assertEqual(administer(api, "PUT", f"{GLOBAL}/{made.json['id']}", {"vpl_source": changed}).json["vpl_source"], changed)
        self.assertEqual(one.inject(own["id"], v=4).json["output_events"][0]["fields"], {"n": 3, "all": 7})

        # The quota of the free tier has room for two programs beside it.
        one.deploy(ALL)
        one.deploy(ALL)
        self.assertEqual([each["id"] for each in administer(api, "GET", GLOBAL).json["pipelines"]], [made.json["id"]])
        self.assertNotIn("administration", [each["id"] for each in administer(api, "GET", "/api/v1/tenants").json["tenants"]])
        self.assertEqual(administer(api, "DELETE", "/api/v1/tenants/administration").status, 404)
        self.assertEqual(administer(api, "DELETE", f"{GLOBAL}/{made.json['id']}").json, {"deleted": True})
        self.assertEqual((len(self.programs(one)), self.programs(two)), (2, []))

    def test_a_tenant_with_its_administrator(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        asked = {"name": "Plant", "admin_username": "ada", "admin_password": "correct horse", "admin_email": "ada@example.org", "tier": "pro"}
        made = administer(api, "POST", "/api/v1/admin/tenants", asked)
        self.assertEqual((made.status, made.json["tier"]), (201, "pro"), made)
        signed_in = api.call("POST", "/auth/login", {"username": "ada", "password": "correct horse"}).json
        self.assertEqual((signed_in["user"]["org_id"], signed_in["user"]["role"]), (made.json["id"], "admin"))
        count = administer(api, "GET", "/api/v1/tenants").json["total"]
        self.assertEqual(administer(api, "POST", "/api/v1/admin/tenants", asked).status, 409)
        self.assertEqual(administer(api, "GET", "/api/v1/tenants").json["total"], count)

    def test_the_files_of_a_tenant_go_with_it(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        tenant = Tenant(api, "Plant")
        tenant.inject(tenant.deploy('connector F = file(path: "out.jsonl")\nstream S = T .emit(v: v) .to(F)\n'), v=1)
        folder = pathlib.Path(self.path(f"state/tenants/{tenant.id}"))
        self.assertTrue(folder.exists())
        administer(api, "DELETE", f"/api/v1/tenants/{tenant.id}")
        self.assertFalse(folder.exists())

    def test_probes(self) -> None:
        api = Api(self, key="secret")
        self.assertEqual([api.call("GET", f"/health/{probe}", x_api_key="").json["status"] for probe in ("live", "ready", "started")], ["ok", "ready", "started"])


if __name__ == "__main__":
    main()
