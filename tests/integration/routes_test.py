"""All routes of the server, from its own reference: who may call each and what it answers then, and that nobody learns anything of another tenant.

A new route is tried like all others. Where the test cannot know how to call it, it says what to add.   usage: routes_test.py PROGRAM"""
import itertools
import json
import re
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from api import Api
from auth_test import PASSWORD, sign_in
from program import Program, main
from reference import Reference, Reply, Route, ask
from socket_api_test import Talk
from tenants_test import Tenant, administer
from waiting import wait_until

SOURCE = "stream S = T .emit(v: v)"
FILES = [{"path": "list.txt", "content": "one\n"}]
RIGHTS = ("read", "inject", "deploy", "admin")
ROLES = {"viewer": RIGHTS[:1], "operator": RIGHTS[:3], "admin": RIGHTS}
UPGRADE = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA=="}
# No provider is set up here: auth_test.py signs in with some.
WITHOUT_PROVIDER = {f"GET /auth/{provider}{path}": 503 for provider in ("oidc", "github") for path in ("", "/callback")}
# Their bytes come from a server: move_test.py and backup_test.py send them.
WITHOUT_CONTENT = {"POST /api/v1/moves/incoming": 400, "POST /api/v1/restores/{id}/apply": 400}
# There is no such file, and no such dead letter: console_routes_test.py has both.
WITHOUT_THE_THING = {"GET /console/{rest}": 404, "POST /api/v1/pipelines/{id}/dlq/resubmit": 404}
FOR_THE_DEFAULT_TENANT = {"GET /api/v1/cluster/topology"}
QUERIES = {"GET /api/v1/pipelines/{id}/sample": "?stream=S", "POST /api/v1/pipelines/{id}/backfill": "?upload=history"}
NOBODY_HAS_IT = "00000000-0000-4000-8000-000000000000"
MARK = "kestrel"  # stands in all that the first tenant has

numbers = itertools.count(1)


def new_name() -> str:
    return f"new-{next(numbers)}"


class DefaultTenant(Tenant):
    """That of the server's key."""

    def __init__(self, api: Api) -> None:
        self.api, self.name, self.key = api, "default", api.key
        self.id = str(api.call("GET", "/api/v1/usage").json["tenant_id"])


def new_program(tenant: Tenant) -> str:
    """With a version to go back to."""
    program = tenant.deploy(SOURCE)
    tenant.call("POST", f"/pipelines/{program}/reload", {"source": f"{SOURCE}\n"})
    return program


def new_backfill(tenant: Tenant) -> str:
    """A pipeline that waits for its history."""
    return str(tenant.call("POST", "/pipelines", {"name": new_name(), "source": SOURCE, "backfill": True}).json["id"])


def new_lookup(tenant: Tenant) -> str:
    """A pipeline with an uploaded file."""
    source = f'table Listed = file("list.txt")\n{SOURCE}'
    return str(tenant.call("POST", "/pipelines", {"name": new_name(), "source": source, "files": FILES}).json["id"])


def new_alert(tenant: Tenant) -> str:
    tenant.inject(tenant.api.deploy('stream S = T .alert(message: "{v}")', new_name(), x_api_key=tenant.key), v=tenant.name)
    return str(tenant.call("GET", "/alerts").json["alerts"][0]["id"])


def new_alert_group(tenant: Tenant) -> str:
    return str(tenant.call("GET", f"/alerts/{new_alert(tenant)}").json["alert"]["group"])


def new_silence(tenant: Tenant) -> str:
    return str(tenant.call("POST", "/silences", {"rule": tenant.name, "duration": "1h"}).json["id"])


def new_move(tenant: Tenant) -> str:
    """Of which the source has its copy: the target saves no checkpoint."""
    program = tenant.api.deploy(SOURCE, new_name(), x_api_key=tenant.key)
    tenant.inject(program, v=1)
    move = str(tenant.call("POST", f"/pipelines/{program}/move", {"to": Routes.target.url}).json["id"])
    wait_until(lambda: not tenant.call("GET", f"/moves/{move}").json["under_way"])
    return move


def new_backup(tenant: Tenant) -> str:
    """In place of the one before: only a few may be under way."""
    administer(tenant.api, "DELETE", f"/api/v1/backups/{Routes.backup}")
    Routes.backup = str(administer(tenant.api, "POST", "/api/v1/backups", {}).json["id"])
    return Routes.backup


def new_member(tenant: Tenant) -> str:
    return str(tenant.call("POST", f"/orgs/{tenant.id}/members", {"email": f"{new_name()}@example.org"}).json["id"])


def new_tenant(tenant: Tenant) -> str:
    return Tenant(tenant.api, new_name()).id


def new_sub_tenant(tenant: Tenant) -> str:
    return str(tenant.call("POST", f"/orgs/{tenant.id}/sub-tenants", {"name": new_name()}).json["id"])


def new_global_program(tenant: Tenant) -> str:
    return str(administer(tenant.api, "POST", "/api/v1/admin/global-pipelines", {"name": new_name(), "vpl_source": SOURCE}).json["id"])


def new_group(tenant: Tenant) -> str:
    return str(tenant.call("POST", "/cluster/pipeline-groups", {"name": tenant.name, "pipelines": [{"name": new_name(), "source": SOURCE}]}).json["id"])


# What the parameters of paths name. Each call gets a thing of its own, which it may change and remove.
NAMED: dict[str, Callable[[Tenant], str]] = {
    "/api/v1/pipelines/{id}": new_program,
    "/api/v1/overview/{id}": new_program,
    "/api/v1/alerts/{id}": new_alert,
    "/api/v1/alert-groups/{id}": new_alert_group,
    "/api/v1/silences/{id}": new_silence,
    "/api/v1/cluster/pipeline-groups/{id}": new_group,
    "/api/v1/moves/{id}": new_move,
    "/api/v1/backups/{id}": new_backup,
    "/api/v1/restores/{id}": lambda tenant: str(administer(tenant.api, "POST", "/api/v1/restores").json["id"]),
    "/api/v1/orgs/{id}": lambda tenant: tenant.id,
    "/api/v1/orgs/{id}/sub-tenants/{sub_id}": new_sub_tenant,
    "/api/v1/orgs/{id}/api-keys/{key_id}": lambda tenant: str(tenant.add_key(name="spare")["id"]),
    "/api/v1/orgs/{id}/members/{user_id}": new_member,
    "/auth/users/{id}": new_member,
    "/api/v1/tenants/{id}": new_tenant,
    "/api/v1/admin/tenants/{id}": new_tenant,
    "/api/v1/admin/global-pipelines/{id}": new_global_program,
    "/api/v1/playground/examples/{id}": lambda _: "hot",
    "/console/{rest}": lambda _: "assets/none.js",
}


def values() -> dict[str, Any]:
    """What members of requests are, by their names, where any text or number would not do."""
    return {"name": new_name(), "username": new_name(), "admin_username": new_name(), "email": f"{new_name()}@example.org",
            "password": PASSWORD, "admin_password": PASSWORD, "current_password": PASSWORD, "new_password": PASSWORD,
            "source": SOURCE, "vpl": SOURCE, "vpl_source": SOURCE, "role": "viewer", "scopes": "read", "expires_in": "1d", "duration": "1h",
            "from": "2020-01-01T00:00:00Z"}


class Caller(NamedTuple):
    name: str
    way: str  # in which it shows who it is, as the reference calls it
    shown: str
    tenant: Tenant  # whose things it uses
    rights: tuple[str, ...] = ()
    is_known: bool = True

    def refusal(self, route: Route) -> int:
        """The status, by the words of the reference; 0: it may call."""
        if not route.ways:
            return 0
        if not self.is_known or self.way not in route.ways:
            return 401
        if route.name in FOR_THE_DEFAULT_TENANT and self.way != "administrator" and self.tenant.name != "default":
            return 403
        return 0 if set(route.ways[self.way]) <= set(self.rights) else 403

    def call(self, route: Route, path: str, body: Any) -> Reply:
        name, prefix = {"key": ("x-api-key", ""), "administrator": ("x-admin-key", ""), "token": ("Authorization", "Bearer ")}[self.way]
        headers = {name: prefix + self.shown} if self.shown else {}
        return ask(self.tenant.api.url, route.method, path, body, headers | (UPGRADE if route.status == 101 else {}))


class Routes(Program):
    target: Api  # of moves
    backup = NOBODY_HAS_IT

    def setUp(self) -> None:
        super().setUp()
        self.program += "_without_console"  # with the console, / redirects to it instead of the documented response
        self.api = Api(self, "--state-dir", "state", "--playground", "--allow-registration", "--admin-password", PASSWORD,
                       "--allow-network", "127.0.0.1", "--log-level", "error", key="secret")
        Routes.target = Api(self, "--state-dir", "target", "--checkpoint-interval", "1h", "--log-level", "error")
        self.reference = Reference(self.api.url)
        document = self.api.call("POST", f"/api/v1/pipelines/{self.api.deploy(SOURCE)}/checkpoint").json["checkpoint"]
        self.bodies = {"POST /auth/login": {"username": "admin", "password": PASSWORD}, "POST /api/v1/pipelines/{id}/restore": {"checkpoint": document},
                       "POST /api/v1/sandbox/infer": {"events": "T {v: 1}"},
                       "POST /api/v1/sandbox/run": {"source": SOURCE, "events": "T {v: 1}"},
                       "POST /api/v1/sandbox/whynot": {"source": SOURCE, "events": "T {v: 1}", "rule": "S"},
                       "POST /api/v1/sandbox/backtest": {"source": SOURCE, "events": "@0s T {v: 1}\n@9s T {v: 1}", "incidents": "start,end\n1970-01-01,1970-01-01\n"},
                       "POST /api/v1/sandbox/compare": {"old_source": SOURCE, "source": SOURCE, "events": "T {v: 1}"},
                       "POST /api/v1/sandbox/test": {"source": SOURCE, "scenario": "--- input\nT {v: 1}\n--- expect\n"},
                       "POST /api/v1/pipelines/{id}/files": {"files": FILES},
                       "POST /api/v1/notifications/test": {"source": f'stream S = T .alert(webhook: "{Routes.target.url}/hook")'},
                       "POST /api/v1/pipelines/{id}/scale": {"partitions": 2},
                       "POST /api/v1/pipelines/{id}/move": {"to": Routes.target.url}}

    def request(self, route: Route, tenant: Tenant, **more: str) -> tuple[str, Any]:
        """One that goes well for who may call: path and body."""
        path = route.path
        for parameter in route.parameters:
            self.assertIn(parameter, NAMED, f"{route.name}: say in NAMED of routes_test.py what {parameter} names")
            make = {"backfill": new_backfill, "files": new_lookup}.get(route.path.rpartition("/")[2], NAMED[parameter])
            path = re.sub(r"\{\w+\}", make(tenant), path, count=1)
        path += QUERIES.get(route.name, "")
        if route.body is None:
            return path, None
        return path, self.bodies.get(route.name) or self.reference.example(route.body, values() | more, is_full=bool(more))

    def person(self, tenant: Tenant, role: str, name: str = "", is_known: bool = True, **more: str) -> Caller:
        """Somebody who has signed in."""
        username = new_name()
        answer = administer(self.api, "POST", "/auth/users", {"username": username, "password": PASSWORD, "role": role} | more)
        self.assertEqual(answer.status, 201, answer)
        token = sign_in(self.api, username)["Authorization"].removeprefix("Bearer ")
        return Caller(name or f"{role} of the tenant", "token", token, tenant, ROLES[role], is_known)

    def callers(self) -> Iterator[Caller]:
        tenant = Tenant(self.api, "Plant", "enterprise")
        yield Caller("nobody", "key", "", tenant, is_known=False)
        yield Caller("a key that never was", "key", "vpl_" + "0" * 64, tenant, is_known=False)
        yield Caller("the first key", "key", tenant.key, tenant, RIGHTS)
        for right in RIGHTS:
            yield Caller(f"a key with {right}", "key", tenant.add_key(scopes=right)["api_key"], tenant, (right,))

        ended = {why: tenant.add_key(expires_in="1s" if why == "expired" else "never") for why in ("expired", "revoked")}
        tenant.call("DELETE", f"/orgs/{tenant.id}/api-keys/{ended['revoked']['id']}")
        wait_until(lambda: tenant.call("GET", "/usage", key=ended["expired"]["api_key"]).status == 401)
        yield from (Caller(f"a key that is {why}", "key", key["api_key"], tenant, is_known=False) for why, key in ended.items())
        suspended, removed = Tenant(self.api, "Suspended"), Tenant(self.api, "Removed")
        outsider = self.person(tenant, "admin", "admin of a suspended tenant", is_known=False, org_id=suspended.id)
        administer(self.api, "PUT", f"/api/v1/admin/tenants/{suspended.id}/status", {"status": "suspended"})
        administer(self.api, "DELETE", f"/api/v1/tenants/{removed.id}")
        yield outsider
        yield from (Caller(f"key of a tenant that is {each.name.lower()}", "key", each.key, tenant, is_known=False) for each in (suspended, removed))

        yield from (self.person(tenant, role, org_id=tenant.id) for role in ROLES)
        gone = self.person(tenant, "admin", "who has signed out", is_known=False, org_id=tenant.id)
        self.api.call("POST", "/auth/logout", Authorization=f"Bearer {gone.shown}", x_api_key="")
        yield gone
        own = DefaultTenant(self.api)
        yield self.person(own, "viewer", "viewer of the server")
        chief = self.person(own, "admin", "admin of the server")
        yield chief._replace(rights=(*RIGHTS, "server"))
        yield Caller("the server's key", "administrator", self.api.key, tenant, RIGHTS)
        yield Caller("a wrong key of the server", "administrator", "wrong", tenant, is_known=False)

    def test_who_may_call_each_and_what_it_answers(self) -> None:
        callers = list(self.callers())
        # After the last one a session is over.
        for route in sorted(self.reference.routes, key=lambda route: route.name == "POST /auth/logout"):
            refused = self.request(route, callers[0].tenant)
            for caller in callers if route.ways else callers[:2]:
                with self.subTest(route.name, caller=caller.name):
                    status = caller.refusal(route)
                    reply = caller.call(route, *(refused if status else self.request(route, caller.tenant)))
                    hint = f"{reply}\nIf the request is wrong: values() and NAMED of routes_test.py say how to make one"
                    self.assertEqual(reply.status, status or (WITHOUT_PROVIDER | WITHOUT_CONTENT | WITHOUT_THE_THING).get(route.name, route.status), hint)
                    shape = route.answer if reply.status == route.status else {"$ref": "#/components/schemas/Error"}
                    if shape:
                        self.assertEqual(list(self.reference.complaints(json.loads(reply.text), shape)), [], reply.text)

    def marked_tenant(self) -> Tenant:
        """One that has something of every kind, with the mark in it."""
        tenant = Tenant(self.api, f"{MARK} works", "enterprise")
        tenant.add_key(name=f"{MARK} gate")
        tenant.call("POST", f"/orgs/{tenant.id}/members", {"email": f"{MARK}@example.org"})
        self.person(tenant, "admin", org_id=tenant.id, email=f"chief@{MARK}.example.org")
        answer = tenant.call("POST", "/pipelines", {"name": f"{MARK} rules", "source": f'stream {MARK}_seen = {MARK}_event .alert(message: "{MARK} alert") .emit({MARK}: v)'})
        self.assertEqual(answer.status, 201, answer)
        tenant.call("POST", "/pipelines", {"name": f"{MARK} mistake", "source": f"stream {MARK}"})
        return tenant

    def seen_by(self, tenant: Tenant) -> dict[str, Any]:
        """What it has, but for times that go on."""
        lists = {path: tenant.call("GET", path).json for path in ("/pipelines", f"/orgs/{tenant.id}/api-keys", f"/orgs/{tenant.id}/members", "/usage")}
        for program in lists["/pipelines"]["pipelines"]:
            del program["uptime_secs"]
            lists[program["id"]] = tenant.call("GET", f"/pipelines/{program['id']}/metrics").json
        return lists

    def test_nobody_learns_anything_of_another_tenant(self) -> None:
        one, other = self.marked_tenant(), Tenant(self.api, "Other", "enterprise")
        program = one.call("GET", "/pipelines").json["pipelines"][0]["id"]
        own = other.deploy(SOURCE)
        stream, talk = other.follow(own, other.key), Talk(self, self.api, f"?api_key={other.key}")

        def send() -> None:
            answer = one.call("POST", f"/pipelines/{program}/events", {"event_type": f"{MARK}_event", "fields": {"v": f"{MARK} value"}})
            self.assertIn(MARK, json.dumps(answer.json["output_events"]))

        send()
        others = (Caller("nobody", "key", "", other, is_known=False), Caller("the other's key", "key", other.key, other, RIGHTS),
                  self.person(other, "admin", "the other's admin", org_id=other.id))
        requests = [(route, *self.request(route, one, org_id=one.id)) for route in self.reference.routes]
        before = self.seen_by(one)
        for route, path, body in requests:
            for caller in others if route.name != "POST /auth/logout" else others[:2]:
                with self.subTest(route.name, caller=caller.name):
                    reply = caller.call(route, path, body)
                    self.assertNotIn(MARK, str(reply).lower())
                    if not route.parameters or not route.ways:
                        for name in (name for name, query in route.query.items() if query["schema"].get("type") != "integer"):
                            self.assertNotIn(MARK, str(caller.call(route, f"{path}?{name}={one.id}", body)).lower())
                        continue
                    self.assertEqual(reply.status, caller.refusal(route) or 404, reply)
                    nothing = caller.call(route, re.sub(r"\{\w+\}", NOBODY_HAS_IT, route.path), body)
                    self.assertEqual([without_ids(each) for each in (reply, nothing)], [without_ids(nothing)] * 2)
        self.assertEqual(self.seen_by(one), before)

        # What goes on all the time: everything up to a result of its own.
        send()
        for kind in ("get_streams", "get_metrics"):
            talk.say(kind)
        other.inject(own, v="the end")
        heard = [stream.readline().decode()]
        while "the end" not in heard[-1]:
            heard.append(stream.readline().decode())
        heard.append(talk.socket.recv())
        while "the end" not in heard[-1]:
            heard.append(talk.socket.recv())
        self.assertIn('"metrics"', "".join(heard))
        self.assertNotIn(MARK, "".join(heard).lower())


def without_ids(reply: Reply) -> tuple[int, str]:
    return reply.status, re.sub(r'[0-9a-f]{8}-[0-9a-f-]{27}|"request_id": "[\w-]+"', "", reply.text)


if __name__ == "__main__":
    main()
