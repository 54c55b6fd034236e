"""Signing in with a real OpenID provider, and with GitHub as far as we can play it. This test is the browser.

usage: oidc_test.py SIGN_IN_CLIENT
"""
import http.cookiejar
import http.server
import json
import pathlib
import shutil
import subprocess
import sys
import threading
import unittest
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

import cases
from server import Server, free_port

HERE = pathlib.Path(__file__).resolve().parent
MODULES = HERE.parents[1] / "build/node/node_modules"
CALLBACK = "http://localhost:1/auth/oidc/callback"  # nobody is there: the browser stops before it
SECRET = "a secret: 100%"


class Provider(Server):
    ready = "listening"
    account = staticmethod(dict)  # Node may be installed in the home directory of the test's user

    def prepare(self) -> None:
        pathlib.Path(self.home.name, "node_modules").symlink_to(MODULES)
        shutil.copy(HERE / "provider.mjs", self.home.name)

    def command(self) -> list[str]:
        return ["node", "provider.mjs", str(self.port), CALLBACK]

    @property
    def issuer(self) -> str:
        return f"http://127.0.0.1:{self.port}"


class StopsBeforeCallback(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, request: urllib.request.Request, file: Any, code: int, message: str, headers: Any, address: str) -> urllib.request.Request | None:
        return None if address.startswith(CALLBACK) else super().redirect_request(request, file, code, message, headers, address)


def visit(address: str) -> str:
    """Goes where a browser would. Returns the query with which it would come back to us."""
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), StopsBeforeCallback(), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
    try:
        page = browser.open(address, timeout=20)
    except urllib.error.HTTPError as stop:
        place = stop.headers.get("Location", "")
        assert place.startswith(CALLBACK + "?"), (stop.code, stop.read()[:500])
        return str(place.partition("?")[2])
    raise AssertionError(page.read()[:500])


class Client:
    """Our side, in a program of its own."""
    program = ""

    def __init__(self, test: unittest.TestCase, **settings: str) -> None:
        options = {"client_id": "rsa", "client_secret": SECRET, "callback": CALLBACK, "scope": "openid profile email groups", "group:operators": "operator"} | settings
        self.process = subprocess.Popen([self.program, *(f"{key}={value}" for key, value in options.items())], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        test.addCleanup(self.process.communicate)

    def tell(self, command: str) -> None:
        assert self.process.stdin
        self.process.stdin.write(command + "\n")
        self.process.stdin.flush()

    def ask(self, command: str) -> list[str]:
        """The answer in two parts: which it is, and the rest."""
        self.tell(command)
        return self.answer()

    def answer(self) -> list[str]:
        assert self.process.stdout
        return self.process.stdout.readline().rstrip("\n").split(" ", 1)

    def start(self) -> tuple[str, str]:
        """The browser's cookie, and where it has to go."""
        kind, rest = self.ask("start")
        assert kind == "start", rest
        cookie, address = rest.split(" ")
        return cookie, address

    def finish(self, cookie: str, query: str) -> dict[str, Any]:
        kind, rest = self.ask(f"finish {cookie} {query}")
        assert kind == "user", rest
        return dict(json.loads(rest))

    def refusal(self, cookie: str, query: str) -> str:
        kind, rest = self.ask(f"finish {cookie} {query}")
        assert kind == "refused", rest
        return rest

    def sign_in(self) -> dict[str, Any]:
        cookie, address = self.start()
        return self.finish(cookie, visit(address))


@unittest.skipUnless((MODULES / "oidc-provider").is_dir(), "build/node has no oidc-provider: ./dev test installs it where npm can")
class Oidc(unittest.TestCase):
    provider: Provider

    @classmethod
    def setUpClass(cls) -> None:
        cls.provider = Provider()
        cls.addClassCleanup(cls.provider.close)

    def client(self, **settings: str) -> Client:
        return Client(self, **{"issuer": self.provider.issuer} | settings)

    def test_says_who_has_signed_in(self) -> None:
        ada = {"provider": self.provider.issuer, "subject": "ada", "name": "Ada Lovelace", "email": "ada@example.com", "verified": 1, "groups": "staff operators", "role": "operator"}
        self.assertEqual(self.client().sign_in(), ada)
        self.assertEqual(self.client(client_id="curve").sign_in(), ada)
        self.assertEqual(self.client(client_id="public", client_secret="").sign_in(), ada)

    def test_the_role_follows_from_the_groups(self) -> None:
        self.assertEqual(self.client(**{"group:staff": "viewer"}).sign_in()["role"], "operator")  # the rule that stands first
        without_groups = self.client(scope="openid email", otherwise="viewer").sign_in()
        self.assertEqual((without_groups["name"], without_groups["groups"], without_groups["role"]), ("", "", "viewer"))
        client = self.client(scope="openid")
        cookie, address = client.start()
        self.assertIn("none of your groups is allowed to log in to this server", client.refusal(cookie, visit(address)))

    def test_each_attempt_works_once_and_in_one_browser(self) -> None:
        client = self.client()
        cookie, address = client.start()
        query = visit(address)
        self.assertEqual(client.finish(cookie, query)["subject"], "ada")
        self.assertIn("was already used", client.refusal(cookie, query))
        cookie, address = client.start()
        other, _ = client.start()
        self.assertIn("was started in another browser", client.refusal(other, visit(address)))
        cookie, address = client.start()
        query = visit(address)
        client.tell("later 600")
        self.assertIn("expired after ten minutes", client.refusal(cookie, query))

    def test_says_what_the_provider_refuses(self) -> None:
        client = self.client()
        cookie, address = client.start()
        self.assertEqual(client.refusal(cookie, visit(address + "&login_hint=nobody")), "the identity provider denied the login: access_denied (not today)"
                         ". Hint: log in again, or ask its administrator for access to this application")
        cookie, address = client.start()
        self.assertIn("cannot fetch a token from the identity provider: invalid_grant", client.refusal(cookie, visit(address).replace("code=", "code=x")))
        client = self.client(client_secret="wrong")
        cookie, address = client.start()
        self.assertIn("cannot fetch a token from the identity provider: invalid_client", client.refusal(cookie, visit(address)))

    def test_refuses_what_others_have_mixed_up(self) -> None:
        client = self.client()
        cookie, address = client.start()
        elsewhere = visit(address).replace(urllib.parse.quote(self.provider.issuer, safe=""), "https%3A%2F%2Fother.example.com")
        self.assertIn("does not match the configured identity provider", client.refusal(cookie, elsewhere))
        # The code of somebody else's attempt: PKCE tells them apart.
        cookie, address = client.start()
        _, other = client.start()
        codes = [urllib.parse.parse_qs(visit(place))["code"][0] for place in (address, other)]
        state = urllib.parse.parse_qs(urllib.parse.urlsplit(address).query)["state"][0]
        answer = urllib.parse.urlencode({"state": state, "code": codes[1], "iss": self.provider.issuer})
        self.assertIn("cannot fetch a token from the identity provider: invalid_grant", client.refusal(cookie, answer))
        client = self.client(client_id="other-algorithm")
        cookie, address = client.start()
        self.assertIn("unsupported algorithm PS256, expected RS256 for RSA or ES256 for EC", client.refusal(cookie, visit(address)))

    def test_new_keys_are_asked_for_once_a_minute(self) -> None:
        client = self.client()
        client.sign_in()
        self.provider.stop()
        self.provider.start()
        cookie, address = client.start()
        self.assertIn("does not publish the token's signing key", client.refusal(cookie, visit(address)))
        client.tell("later 60")
        self.assertEqual(client.sign_in()["subject"], "ada")

    def test_says_why_a_provider_cannot_be_used(self) -> None:
        nobody = f"http://127.0.0.1:{free_port()}"
        for issuer, why in ((nobody, "cannot fetch the discovery document from the identity provider: "), (self.provider.issuer + "/elsewhere", "cannot fetch the discovery document from the identity provider: "),
                            (self.provider.issuer.replace("127.0.0.1", "localhost"), f"the provider reports issuer `{self.provider.issuer}`")):
            kind, told = self.client(issuer=issuer).ask("start")
            self.assertEqual(kind, "refused")
            self.assertIn(why, told)
        for settings, why in (({"issuer": "http://login.example.com"}, "use an https:// URL"), ({"client_id": ""}, "client id is missing"),
                              ({"scope": "email"}, "does not include `openid`"), ({"callback": "/callback"}, "invalid URL")):
            kind, told = self.client(**settings).answer()
            self.assertEqual(kind, "refused")
            self.assertIn(why, told)


class Github(http.server.ThreadingHTTPServer):
    """Answers as GitHub's documentation says."""

    def __init__(self) -> None:
        class Answer(http.server.BaseHTTPRequestHandler):
            def give(self, answer: dict[str, Any]) -> None:
                body = json.dumps(answer).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_POST(self) -> None:
                fields = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
                given = self.path, fields["client_id"], fields["client_secret"], fields["code"], self.headers["Accept"]
                if given == ("/login/oauth/access_token", ["rsa"], [SECRET], ["right"], "application/json"):
                    self.give({"access_token": "gho_1", "token_type": "bearer", "scope": "read:user"})
                else:
                    self.give({"error": "bad_verification_code", "error_description": "The code passed is incorrect or expired."})

            def do_GET(self) -> None:
                assert self.path in ("/user", "/api/v3/user") and self.headers["Authorization"] == "Bearer gho_1"
                self.give({"login": "octocat", "id": 583231, "name": None, "email": "octocat@example.com", "site_admin": False})

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Answer)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class GithubSignIn(unittest.TestCase):
    def setUp(self) -> None:
        self.server = Github()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.site = f"http://127.0.0.1:{self.server.server_port}"

    def test_signs_in_those_who_are_named(self) -> None:
        client = Client(self, github=self.site, **{"group:id:583231": "admin"})
        cookie, address = client.start()
        self.assertTrue(address.startswith(self.site + "/login/oauth/authorize?"), address)
        state = urllib.parse.parse_qs(urllib.parse.urlsplit(address).query)["state"][0]
        self.assertEqual(client.finish(cookie, f"code=right&state={state}"),
                         {"provider": self.site, "subject": "583231", "name": "octocat", "email": "octocat@example.com", "verified": 0, "groups": "octocat id:583231", "role": "admin"})
        cookie, address = client.start()
        state = urllib.parse.parse_qs(urllib.parse.urlsplit(address).query)["state"][0]
        self.assertIn("The code passed is incorrect or expired.", client.refusal(cookie, f"code=wrong&state={state}"))
        self.assertIn("login attempt is unknown", client.refusal(cookie, "code=right&state=guessed"))

    def test_signs_in_nobody_else(self) -> None:
        client = Client(self, github=self.site)
        cookie, address = client.start()
        state = urllib.parse.parse_qs(urllib.parse.urlsplit(address).query)["state"][0]
        self.assertIn("none of your groups is allowed to log in to this server", client.refusal(cookie, f"code=right&state={state}"))


if __name__ == "__main__":
    Client.program = sys.argv.pop(1)
    cases.main()
