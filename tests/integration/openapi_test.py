"""The server keeps to its own reference whatever is asked: requests that Schemathesis makes up from it, right and wrong ones, the same each time.

usage: openapi_test.py PROGRAM"""
import os
import pathlib
import random
import subprocess
import sys
import urllib.parse

from api import Api
from program import Program, main

TOOLS = pathlib.Path(__file__).resolve().parents[2] / "build/schemathesis"
# Streams have no end, and providers of accounts are not the server: other tests try both.
LEFT_OUT = r"/logs$|/live$|/lsp$|^/ws$|^/auth/(oidc|github)"
CONFIGURATION = """
seed = 1
# In Python 3.11, ast.parse can fail when two threads call it at once.
workers = 1
request-timeout = 60
continue-on-failure = true

[auth.openapi]
key = {{api_key = "{key}"}}
administrator = {{api_key = "{key}"}}

[generation]
max-examples = {examples}
database = "none"

# Texts in bodies have to say something, too, such as a program. routes_test.py sends some that do.
[[operations]]
include-method = ["POST", "PUT"]
checks.positive_data_acceptance.enabled = false

# Times are those that events can have, from 1677 to 2262.
[[operations]]
include-path = "/api/v1/pipelines/{{id}}/dlq"
checks.positive_data_acceptance.enabled = false

# A cursor is valid only if the server issued it, which no schema can express.
[[operations]]
include-path = "/api/v1/audit"
parameters = {{"query.from" = "{cursor}"}}

[[operations]]
include-path = "/api/v1/pipelines/{{id}}/state"
parameters = {{"query.after" = ""}}

# The path also matches /api/v1/moves/{{id}}, so Allow lists the methods of both.
[[operations]]
include-path = "/api/v1/moves/incoming"
checks.allow_header_conformance.enabled = false

# A list is taken without those of its events that are none.
[[operations]]
include-path = "/api/v1/pipelines/{{id}}/events-batch"
checks.positive_data_acceptance.enabled = false
checks.negative_data_rejection.enabled = false
"""


class OpenApi(Program):
    def test_an_invented_cursor_is_refused(self) -> None:
        api = Api(self, key="secret")
        api.deploy("stream S = T .emit(v: v)")
        chance = random.Random(1)
        alphabet = "09af-. %&\"\\\x00\x1f\x7f\u00e9\u2028\U0001f600"
        for _ in range(100):
            # No cursor contains this letter.
            cursor = "".join(chance.choices(alphabet, k=chance.choice([0, 3, 70]))) + "z"
            for path in ("/api/v1/audit?from=", "/api/v1/pipelines/rules/state?after="):
                answer = api.call("GET", path + urllib.parse.quote(cursor, safe=""))
                self.assertEqual((answer.status, "cursor" in answer.json["error"]), (400, True), (path, cursor, answer))

    def test_nothing_is_found(self) -> None:
        if not (TOOLS / "schemathesis").exists():
            self.skipTest("schemathesis is not installed in build/schemathesis: ./dev test does it where PyPI can be reached")
        api = Api(self, key="secret")
        api.deploy("stream S = T .emit(v: v)")
        api.deploy("stream S = T .emit(v: v)", "second")
        cursor = api.call("GET", "/api/v1/audit?limit=1").json["next"]
        self.path("schemathesis.toml", CONFIGURATION.format(key=api.key, cursor=cursor, examples=10))
        command = [sys.executable, "-m", "schemathesis.cli", "--config-file", "schemathesis.toml", "run", api.url + "/api/v1/openapi.json", "--exclude-path-regex", LEFT_OUT]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, cwd=self.folder.name, check=False,
                              env=os.environ | {"PYTHONPATH": str(TOOLS), "NO_COLOR": "1", "no_proxy": "127.0.0.1"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"Tested: \d\d")
        self.assertEqual(api.call("GET", "/health").status, 200)


if __name__ == "__main__":
    main()
