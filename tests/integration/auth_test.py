"""People sign in at the server: by password, with OpenID Connect, with GitHub; what they may do, and when that ends.

usage: auth_test.py PROGRAM"""
import concurrent.futures
import http.client
import importlib
import json
import pathlib
import signal
import sys
import time
import urllib.parse
from typing import Any

from api import Answer, Api
from options import tries
from program import Program, main

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "identity"))
oidc: Any = importlib.import_module("oidc_test")

PASSWORD = "correct horse battery"
COOKIE = "varpulis_session"


def sign_in(api: Api, name: str = "admin", password: str = PASSWORD) -> dict[str, str]:
    """The header that shows the token."""
    answer = api.call("POST", "/auth/login", {"username": name, "password": password})
    api.test.assertEqual((answer.status, answer.json.get("ok")), (200, True), answer)
    return {"Authorization": f"Bearer {answer.json['token']}"}


def me(api: Api, header: dict[str, str]) -> Answer:
    return api.call("GET", "/api/v1/me", **header)


def visit(api: Api, path: str, **headers: str) -> tuple[int, str, dict[str, str]]:
    """As a browser that goes nowhere: status, where it should go (or why not), and the cookies that were set."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(api.url).netloc, timeout=20)
    try:
        connection.request("GET", path, headers=headers)
        answer = connection.getresponse()
        cookies = dict(line.split(";")[0].split("=", 1) for line in answer.headers.get_all("Set-Cookie") or ())
        if answer.status == 101:
            return 101, "", cookies
        body = json.loads(answer.read())
        return answer.status, answer.headers.get("Location") or body["error"], cookies
    finally:
        connection.close()


class People(Program):
    def api(self, *options: str) -> Api:
        return Api(self, "--admin-password", PASSWORD, *options)

    def add(self, api: Api, header: dict[str, str], name: str, **more: str) -> str:
        answer = api.call("POST", "/auth/users", {"username": name, "password": PASSWORD} | more, **header)
        self.assertEqual(answer.status, 201, answer)
        return str(answer.json["id"])

    @tries("--admin-password")
    def test_sign_in_work_and_sign_out(self) -> None:
        api = self.api()
        wrong = [api.call("POST", "/auth/login", {"username": name, "password": "something else"}) for name in ("admin", "nobody")]
        self.assertEqual([(answer.status, answer.json["code"], answer.json["error"]) for answer in wrong],
                         [(401, "invalid_credentials", wrong[0].json["error"])] * 2)
        answer = api.call("POST", "/auth/login", {"username": "admin", "password": PASSWORD})
        self.assertEqual({key: answer.json["user"][key] for key in ("username", "display_name", "email", "role")},
                         {"username": "admin", "display_name": "admin", "email": "", "role": "admin"})
        cookie, *attributes = answer.headers["set-cookie"].split("; ")
        self.assertEqual((cookie, set(attributes)), (f"{COOKIE}={answer.json['token']}", {"Path=/", "HttpOnly", "Secure", "SameSite=Strict"}))

        bearer = {"Authorization": f"Bearer {answer.json['token']}"}
        program = api.deploy("stream S = T", **bearer)
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{program}", Cookie=cookie).status, 200)
        self.assertEqual(api.call("GET", "/api/v1/pipelines").json["code"], "invalid_api_key")
        renewed = api.call("POST", "/auth/renew", **bearer).json["token"]
        self.assertEqual(me(api, {"Authorization": renewed}).json["username"], "admin")
        self.assertEqual(api.call("POST", "/auth/logout", **bearer).json, {"ok": True})
        for header in (bearer, {"Cookie": cookie}, {"Authorization": renewed}):
            self.assertEqual((me(api, header).status, me(api, header).json["code"]), (401, "invalid_session"))

    def test_only_own_pages_change_something_by_the_cookie(self) -> None:
        api = self.api()
        cookie = f"{COOKIE}={sign_in(api)['Authorization'].removeprefix('Bearer ')}"
        body = {"name": "rules", "source": "stream S = T"}
        socket = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA=="}
        self.assertEqual(api.call("POST", "/api/v1/pipelines", body, Cookie=cookie).json["code"], "forbidden_origin")
        for origin, created, opened in (("http://localhost:1", 403, 403), (api.url, 201, 101)):
            self.assertEqual(api.call("POST", "/api/v1/pipelines", body, Cookie=cookie, Origin=origin).status, created, origin)
            self.assertEqual(visit(api, "/ws", Cookie=cookie, Origin=origin, **socket)[0], opened, origin)
        token = cookie.removeprefix(COOKIE + "=")
        self.assertEqual(visit(api, "/ws", **socket, **{"Sec-WebSocket-Protocol": f"varpulis-v1, varpulis-auth.{token}"})[0], 101)
        self.assertEqual(visit(api, f"/ws?token={token}", **socket)[0], 101)
        self.assertEqual(visit(api, "/ws", **socket)[0], 401)

    def test_a_role_counts_at_once(self) -> None:
        api = self.api()
        admin = sign_in(api)
        ada = self.add(api, admin, "ada")
        header = sign_in(api, "ada")
        program = api.deploy("stream S = T", **admin)
        event = {"event_type": "T"}

        def may() -> list[bool]:
            calls = (("GET", "/api/v1/pipelines", None), ("POST", f"/api/v1/pipelines/{program}/events", event), ("GET", "/auth/users", None))
            return [api.call(method, path, body, **header).status == 200 for method, path, body in calls]

        self.assertEqual(may(), [True, False, False])
        for role, rights in (("operator", [True, True, False]), ("admin", [True, True, True])):
            self.assertEqual(api.call("PUT", f"/auth/users/{ada}", {"role": role}, **admin).json["role"], role)
            self.assertEqual(may(), rights)
        self.assertEqual(api.call("PUT", f"/auth/users/{ada}", {"disabled": True}, **admin).json["disabled"], True)
        self.assertEqual(may(), [False] * 3)
        closed = api.call("POST", "/auth/login", {"username": "ada", "password": PASSWORD})
        self.assertEqual(closed.json["code"], "invalid_credentials")
        api.call("PUT", f"/auth/users/{ada}", {"disabled": False}, **admin)
        self.assertEqual(may(), [False] * 3)  # the session has ended, and does not come back
        header = sign_in(api, "ada")
        self.assertEqual([user["username"] for user in api.call("GET", "/auth/users", **header).json["users"]], ["admin", "ada"])

    @tries("--session-idle-timeout", "--session-absolute-timeout")
    def test_sessions_end_by_the_clock(self) -> None:
        idle, absolute = self.api("--session-idle-timeout", "3s"), self.api("--session-absolute-timeout", "3s")
        headers = []
        for api in (idle, absolute):
            headers.append((api, sign_in(api)))
            self.assertEqual(me(*headers[-1]).status, 200)
        time.sleep(3)  # at least the timeouts
        errors = [me(api, header).json["error"] for api, header in headers]
        self.assertIn("expired after 3 s of inactivity", errors[0])
        self.assertRegex(errors[1], "expired 3 s after login|token has expired")

    @tries("--max-sessions")
    def test_the_sixth_session_ends_the_first(self) -> None:
        for options, most in (((), 5), (("--max-sessions", "2"), 2)):
            api = self.api(*options)
            headers = [sign_in(api) for _ in range(most + 1)]
            self.assertEqual([me(api, header).status for header in headers], [401] + [200] * most)

    def test_who_guesses_has_to_wait(self) -> None:
        api = self.api()
        # All at once: in time there may be more.
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            answers = list(pool.map(lambda i: api.call("POST", "/auth/login", {"username": "admin", "password": f"guess {i}"}), range(20)))
        refused = [answer for answer in answers if answer.status != 401]
        self.assertTrue(0 < len(refused) <= 10, answers)
        self.assertEqual({(answer.status, answer.json["code"]) for answer in refused}, {(429, "rate_limited")})
        self.assertGreater(int(refused[0].headers["retry-after"]), 0)

    @tries("--jwt-secret")
    def test_a_restart_keeps_people_signed_in(self) -> None:
        api = self.api("--state-dir", "state")
        gone, header = sign_in(api), sign_in(api)
        api.call("POST", "/auth/logout", **gone)
        api.kill()
        api.start()
        self.assertEqual([me(api, each).status for each in (gone, header)], [401, 200])
        api.stop()
        api.options = ("--state-dir", "state")  # nobody gets in without a name because the password is not said again
        api.start()
        self.assertEqual((me(api, header).status, api.call("GET", "/api/v1/pipelines").status), (200, 401))
        api.stop()
        api.options = ("--state-dir", "state", "--jwt-secret", "x" * 32)
        api.start()
        self.assertEqual(me(api, header).status, 401)
        header = sign_in(api)
        api.stop()
        api.options += ("--admin-password", "another password")
        api.start()
        self.assertEqual(me(api, header).status, 401)
        sign_in(api, password="another password")

    def test_another_password(self) -> None:
        api = self.api()
        here, elsewhere = sign_in(api), sign_in(api)
        for current, new, status in (("wrong", "a new password", 403), (PASSWORD, "short", 400), (PASSWORD, "a new password", 200)):
            answer = api.call("POST", "/auth/change-password", {"current_password": current, "new_password": new}, **here)
            self.assertEqual(answer.status, status, answer)
        self.assertEqual([me(api, header).status for header in (here, elsewhere)], [200, 401])
        sign_in(api, password="a new password")

    @tries("--allow-registration")
    def test_each_tenant_has_its_own(self) -> None:
        api = self.api("--allow-registration")
        admin = sign_in(api)
        program = api.deploy("stream S = T", **admin)
        body = {"username": "grace", "password": PASSWORD, "email": "grace@example.org", "org_name": "Navy"}
        answer = api.call("POST", "/auth/register", body)
        self.assertEqual((answer.status, answer.json["user"]["role"]), (201, "admin"), answer)
        grace = {"Authorization": f"Bearer {answer.json['token']}"}
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{program}", **grace).json["code"], "pipeline_not_found")
        self.assertEqual(api.call("GET", "/api/v1/pipelines", **grace).json["total"], 0)
        self.assertEqual([user["username"] for user in api.call("GET", "/auth/users", **grace).json["users"]], ["grace"])
        chief = api.call("GET", "/auth/users", **admin).json["users"][0]
        self.assertEqual(api.call("PUT", f"/auth/users/{chief['id']}", {"disabled": True}, **grace).status, 404)
        self.assertEqual(api.call("POST", "/auth/users", {"username": "x", "password": PASSWORD, "org_id": chief["org_id"]}, **grace).status, 403)
        self.add(api, grace, "hopper", role="viewer")
        self.assertEqual(me(api, sign_in(api, "hopper")).json["org_id"], answer.json["user"]["org_id"])
        self.assertEqual(api.call("POST", "/auth/register", body).json["code"], "already_exists")
        self.assertEqual(api.call("POST", "/auth/register", body | {"username": "admin"}).status, 409)

    def test_what_is_not_set_up_says_so(self) -> None:
        api = Api(self)
        self.assertEqual(api.call("POST", "/auth/register", {"username": "grace", "password": PASSWORD}).json["code"], "registration_disabled")
        for provider, option in (("oidc", "--oidc-issuer"), ("github", "--github-client-id")):
            for path in ("", "/callback?state=x&code=y"):
                status, why, _ = visit(api, f"/auth/{provider}{path}")
                self.assertEqual(status, 503)
                self.assertIn(option, why)
        self.assertEqual(api.call("POST", "/auth/logout").json["code"], "not_signed_in")
        done = self.run_program("server", "--port", "0", "--admin-password", "short", code=1)
        self.assertIn("at least 8 characters", done.stderr)
        done = self.run_program("server", "--port", "0", "--oidc-issuer", "http://127.0.0.1:1", "--oidc-client-id", "x", code=1)
        self.assertIn("--oidc-roles", done.stderr)

    def test_the_password_is_never_printed(self) -> None:
        for options, hint in (((), "--admin-password to create"), (("--admin-password", PASSWORD), "/auth/login")):
            api = Api(self, *options)
            api.process.send_signal(signal.SIGTERM)
            assert api.process.stdout is not None and api.process.stderr is not None
            said = api.process.stdout.read() + api.process.stderr.read()
            api.process.wait(60)
            self.assertIn(hint, said)
            self.assertNotIn(PASSWORD, said)


class Providers(Program):
    provider: Any = None

    @classmethod
    def setUpClass(cls) -> None:
        if (oidc.MODULES / "oidc-provider").is_dir():
            cls.provider = oidc.Provider()
            cls.addClassCleanup(cls.provider.close)

    def api(self, *options: str) -> Api:
        if not self.provider:
            self.skipTest("build/node has no oidc-provider: ./dev test installs it where npm can")
        return Api(self, "--public-url", oidc.CALLBACK.removesuffix("/auth/oidc/callback"), "--oidc-issuer", self.provider.issuer, "--oidc-client-id", "rsa", "--oidc-client-secret", oidc.SECRET,
                   "--oidc-scope", "openid profile email groups", *options)

    def sign_in(self, api: Api) -> dict[str, str]:
        status, address, cookies = visit(api, "/auth/oidc")
        self.assertEqual(status, 303, address)
        status, address, cookies = visit(api, "/auth/oidc/callback?" + oidc.visit(address), Cookie=f"varpulis_sign_in={cookies['varpulis_sign_in']}")
        self.assertEqual((status, address), (303, "/"))
        return {"Cookie": f"{COOKIE}={cookies[COOKIE]}"}

    @tries("--oidc-issuer", "--oidc-client-id", "--oidc-client-secret", "--oidc-scope", "--oidc-roles")
    def test_groups_of_the_provider_are_roles_here(self) -> None:
        api = self.api("--oidc-roles", "operators=operator,*=viewer", "--state-dir", "state")
        ada = me(api, self.sign_in(api)).json
        self.assertEqual((ada["display_name"], ada["email"], ada["role"], ada["scopes"]), ("Ada Lovelace", "ada@example.com", "operator", "read,inject,deploy"))
        api.stop()
        api.options = tuple("staff=admin" if option.startswith("operators=") else option for option in api.options)
        api.start()
        header = self.sign_in(api)
        again = me(api, header).json
        self.assertEqual((again["id"], again["role"]), (ada["id"], "admin"))
        api.call("PUT", f"/auth/users/{ada['id']}", {"disabled": True}, Origin=api.url, **header)
        self.assertEqual(me(api, header).status, 401)
        status, address, cookies = visit(api, "/auth/oidc")
        status, why, _ = visit(api, "/auth/oidc/callback?" + oidc.visit(address), Cookie=f"varpulis_sign_in={cookies['varpulis_sign_in']}")
        self.assertEqual((status, why), (401, "your account is disabled. Hint: contact an administrator"))

    def test_nobody_signs_in_by_an_attempt_of_somebody_else(self) -> None:
        api = self.api("--oidc-roles", "*=viewer")
        _, address, cookies = visit(api, "/auth/oidc")
        query = oidc.visit(address)
        for asked, cookie in (("state=forged&code=x", cookies["varpulis_sign_in"]), (query, "")):
            status, why, got = visit(api, "/auth/oidc/callback?" + asked, Cookie=f"varpulis_sign_in={cookie}")
            self.assertEqual((status, got), (401, {}), why)

    @tries("--github-client-secret")
    def test_github(self) -> None:
        github = oidc.Github()
        self.addCleanup(github.server_close)
        self.addCleanup(github.shutdown)
        api = Api(self, "--github-url", f"http://127.0.0.1:{github.server_port}", "--github-client-id", "rsa", "--github-client-secret", oidc.SECRET, "--github-roles", "id:583231=admin")
        status, address, cookies = visit(api, "/auth/github")
        place = urllib.parse.urlsplit(address)
        self.assertEqual((status, place.path), (303, "/login/oauth/authorize"))
        asked = urllib.parse.parse_qs(place.query)
        self.assertEqual(asked["redirect_uri"], [api.url.replace("127.0.0.1", "localhost") + "/auth/github/callback"])
        status, address, cookies = visit(api, f"/auth/github/callback?code=right&state={asked['state'][0]}", Cookie=f"varpulis_sign_in={cookies['varpulis_sign_in']}")
        self.assertEqual((status, address), (303, "/"))
        octocat = me(api, {"Cookie": f"{COOKIE}={cookies[COOKIE]}"}).json
        self.assertEqual((octocat["username"], octocat["role"]), ("octocat (github:583231)", "admin"))


if __name__ == "__main__":
    main()
