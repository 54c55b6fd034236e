"""Profiles of credentials: connectors are opened with them, encrypted values are those of any other implementation of AES-256-GCM.

usage: credentials_test.py PROGRAM
"""
import base64
import http.server
import json
import os
import pathlib
import threading
import unittest

from program import Program, assert_names, main
from sources import installed

try:
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM
except ImportError:
    AESGCM = None  # type: ignore[assignment, misc]

KEY = bytes(range(32))
RULES = """connector Crm = http(url: "http://127.0.0.1:1/", token: "own", profile: "crm")
stream S = T .enrich(Crm, key: id, fields: [name]) .emit(rule: "S", name: name, status: enrich_status)
"""


class Crm(http.server.ThreadingHTTPServer):
    """Tells who asked, by the header of the request."""

    def __init__(self) -> None:
        class Answer(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = json.dumps({"name": self.headers.get("Authorization")}).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Answer)
        threading.Thread(target=self.serve_forever, daemon=True).start()


def sealed(value: str) -> str:
    nonce = os.urandom(12)
    return f"ENC[AES256-GCM,{base64.b64encode(nonce + AESGCM(KEY).encrypt(nonce, value.encode(), None)).decode()}]"


def unsealed(text: str) -> str:
    prefix = "ENC[AES256-GCM,"
    assert text.startswith(prefix) and text.endswith("]"), text
    data = base64.b64decode(text[len(prefix):-1], validate=True)
    return AESGCM(KEY).decrypt(data[:12], data[12:], None).decode()


class Credentials(Program):
    def setUp(self) -> None:
        super().setUp()
        if not installed("http"):
            self.skipTest("varpulis was built without libcurl")
        self.server = Crm()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.path("rules.vpl", RULES)
        self.path("events.jsonl", '{"type": "T", "id": 1}\n')

    def credentials(self, properties: str, head: str = "version: 1\n", mode: int = 0o600, kind: str = "http") -> str:
        lines = "".join(f"      {line}\n" for line in properties.splitlines())
        path = self.path("credentials.yaml", f"{head}profiles:\n  crm:\n    connector_type: {kind}\n    properties:\n{lines}")
        os.chmod(path, mode)
        return path

    def url(self) -> str:
        return f"url: http://127.0.0.1:{self.server.server_port}/"

    def fails(self, why: str, env: dict[str, str] | None = None, code: str = "E255") -> None:
        done = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml", code=1, env=env)
        self.assertIn(why, done.stderr)
        self.assertEqual(done.stderr.count("error["), 1, done.stderr)
        self.assertIn(f"error[{code}]", done.stderr)

    def test_properties_count_before_those_of_the_connector(self) -> None:
        self.credentials(f"{self.url()}\ntoken: of-profile")
        for command in (["run", "rules.vpl", "events.jsonl"], ["simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--json"],
                        ["detect", "-r", "rules.vpl", "events.jsonl", "-f", "json"]):
            self.assertIn("Bearer of-profile", self.run_program(*command, "--credentials", "credentials.yaml").stdout)
            self.assertIn("Bearer of-profile", self.run_program(*command, env={"VARPULIS_CREDENTIALS": "credentials.yaml"}).stdout)
        done = self.run_program("connector", "test", "rules.vpl", "--credentials", "credentials.yaml")
        self.assertIn(f"127.0.0.1:{self.server.server_port} accepts connections", done.stdout)
        self.run_program("analyze", "-r", "rules.vpl", "--credentials", "credentials.yaml", "--baseline", "events.jsonl", "--variant", "events.jsonl")
        self.run_program("check", "rules.vpl")  # looks at no credentials

    def test_the_environment_and_files_can_stand_in_a_profile(self) -> None:
        self.path("token", "of-file\n")
        self.credentials(f'{self.url()}\ntoken: "${{file:token}}"')
        self.assertIn("Bearer of-file", self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml").stdout)

    def test_says_why_a_profile_cannot_be_used(self) -> None:
        self.credentials("token: x", kind="mqtt")
        self.fails("is for connector type mqtt, but this connector has type http", code="E256")
        self.credentials("timeout: soon")
        self.fails("`timeout` in profile `crm`: expected a duration", code="E257")
        self.credentials("token: x", head="require_encryption: true\n")
        self.fails("property `token` is not encrypted")
        self.credentials("token: ENC[AES256-GCM,AAAA]")
        self.fails("cannot decrypt property `token`: no master key is configured")
        self.fails("64 hexadecimal digits", {"VARPULIS_MASTER_KEY": "12"})
        self.fails("truncated", {"VARPULIS_MASTER_KEY": KEY.hex()})
        self.path("other.yaml", "profiles:\n  others:\n    properties: {}\n")
        os.chmod(self.path("other.yaml"), 0o600)
        told = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "other.yaml", code=1).stderr
        self.assertIn("profile not found in other.yaml (available profiles: others)", told)
        told = self.run_program("run", "rules.vpl", "events.jsonl", code=1).stderr
        self.assertIn("no credentials file was specified", told)
        self.credentials(f"{self.url()}\ntokn: x")
        told = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml").stderr
        self.assertIn("warning[W088]", told)
        self.assertIn("did you mean `token`?", told)

    def test_files_that_others_can_read_are_refused(self) -> None:
        self.credentials(f"{self.url()}\ntoken: x", mode=0o640)
        told = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml", code=1).stderr
        assert_names(told, "0640", "`chmod 600 credentials.yaml`")
        self.path("client.key", "no key")
        os.chmod(self.path("client.key"), 0o644)
        self.credentials(f"{self.url()}\nkey_file: client.key")
        self.fails("client.key contains secrets, but its permissions")

    def test_names_the_line_of_a_mistake(self) -> None:
        for text, why in (("version: 2\n", "line 1: unsupported credentials file version; expected `version: 1`"), ("profiles:\n  a:\n    propertys:\n", "line 3: unknown profile key `propertys`"),
                          ("profiles: [\n", "invalid YAML at line"), ("profile:\n  a: 1\n", "line 1: unknown key `profile`")):
            os.chmod(self.path("credentials.yaml", text), 0o600)
            self.assertIn(why, self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml", code=1).stderr)

    @unittest.skipUnless(AESGCM, "needs cryptography")
    def test_reads_what_others_have_encrypted(self) -> None:
        self.credentials(f"{self.url()}\ntoken: {sealed('geheim ü')}", head="require_encryption: true\n")
        done = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml", env={"VARPULIS_MASTER_KEY": KEY.hex()})
        self.assertIn("Bearer geheim", done.stdout)
        self.path("master.key", KEY.hex().upper() + "\n")
        os.chmod(self.path("master.key"), 0o400)
        done = self.run_program("run", "rules.vpl", "events.jsonl", "--credentials", "credentials.yaml", env={"VARPULIS_MASTER_KEY_FILE": "master.key"})
        self.assertIn("Bearer geheim", done.stdout)
        self.fails("the master key is wrong", {"VARPULIS_MASTER_KEY": "00" * 32})

    @unittest.skipUnless(AESGCM, "needs cryptography")
    def test_others_read_what_it_has_encrypted(self) -> None:
        key = {"VARPULIS_MASTER_KEY": KEY.hex()}
        text = ("# ours\nversion: 1\nprofiles:\n  plant:   # the broker\n    properties:\n      username: rules\n      password: it's  # never changes\n"
                "      api_key: 'don''t'\n      token: \"a\\\"b\"\n      key_file: plant.key\n      url: \"mqtt://rules:geheim@broker\"\n      secret: ${env:SECRET}\n")
        self.path("plain.yaml", text)
        done = self.run_program("encrypt-credentials", "-i", "plain.yaml", env=key).stdout
        found = dict(line.strip().split(": ", 1) for line in done.splitlines() if "ENC[" in line)
        self.assertEqual({name: unsealed(value.split('"')[1]) for name, value in found.items()},
                         {"password": "it's", "api_key": "don't", "token": 'a"b', "url": "mqtt://rules:geheim@broker"})
        kept = [line for line in text.splitlines() if not any(f" {name}: " in line for name in found)]
        self.assertEqual([line for line in done.splitlines() if "ENC[" not in line], kept)
        self.assertIn("  # never changes\n", done)

        self.run_program("encrypt-credentials", "-i", "plain.yaml", "-o", "plain.yaml", env=key)
        again = pathlib.Path(self.path("plain.yaml")).read_text()
        self.assertEqual(os.stat(self.path("plain.yaml")).st_mode & 0o777, 0o600)
        self.assertEqual(self.run_program("encrypt-credentials", "-i", "plain.yaml", env=key).stdout, again)
        self.assertIn("no master key is configured", self.run_program("encrypt-credentials", "-i", "plain.yaml", code=1).stderr)
        self.path("block.yaml", "profiles:\n  a:\n    properties:\n      password: |\n        one\n        two\n")
        assert_names(self.run_program("encrypt-credentials", "-i", "block.yaml", code=1, env=key).stderr, "`password`", "`a`")

    def test_makes_master_keys(self) -> None:
        one, other = (self.run_program("generate-master-key").stdout for _ in range(2))
        self.assertRegex(one, "^[0-9a-f]{64}\n$")
        self.assertNotEqual(one, other)
        self.run_program("generate-master-key", "-o", "master.key")
        self.assertEqual(os.stat(self.path("master.key")).st_mode & 0o777, 0o600)
        self.assertIn("already exists", self.run_program("generate-master-key", "-o", "master.key", code=1).stderr)


if __name__ == "__main__":
    main()
