"""`varpulis mcp` with the official clients of the protocol, over both of its transports, and a server of programs behind it."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
from typing import Any

from api import Api
from program import Program, main

CLIENTS = pathlib.Path(__file__).resolve().parents[2] / "build/mcp"  # where ./dev test has put them
HERE = pathlib.Path(__file__).with_name("assistants")
HOT = "stream Hot = Reading .where(celsius > 30) .emit(room: room)"
TOOLS = {"validate_vpl", "explain", "whynot", "test", "infer", "start_interactive_session", "send_interactive_command", "get_interactive_events", "deploy_pipeline", "list_pipelines",
         "query_metrics", "get_topology", "explain_alert", "list_dlq", "list_models", "inject_event", "search_events"}
READING = {"event_type": "Reading", "fields": {"room": "lab", "celsius": 31}}
QUESTIONS: list[list[Any]] = [
    ["tools"], ["resources"], ["prompts"],
    ["call", "validate_vpl", {"source": "stream S = T .fly()"}],
    ["call", "whynot", {"source": HOT, "stream": "Hot", "events": '@0s Reading {room: "lab", celsius: 20.0}\n'}],
    ["call", "start_interactive_session", {"vpl": HOT}],
    ["call", "deploy_pipeline", {"name": "heat", "source": HOT}],
    ["call", "inject_event", READING | {"pipeline": "heat"}],
    ["call", "query_metrics", {"pipeline_group": "heat"}],
    ["read", "varpulis://cluster/status"],
    ["prompt", "create_fraud_detection", {"event_type": "Payment", "fields": "user, amount"}],
    ["call", "fly", {}],
]


class Clients(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, key="secret")
        self.remote = ["--server", self.api.url, "--api-key", "secret"]

    def ask(self, *command: str, questions: list[list[Any]] | None = None) -> Any:
        done = subprocess.run(command, input=json.dumps(questions or QUESTIONS), capture_output=True, text=True, timeout=120, cwd=self.folder.name, check=False,
                              env=os.environ | {"PYTHONPATH": str(CLIENTS / "python"), "no_proxy": "127.0.0.1"})
        self.assertEqual(done.returncode, 0, done.stderr[-2000:])
        return json.loads(done.stdout)

    def python(self, mode: str, *server: str, **further: Any) -> Any:
        if not (CLIENTS / "python/mcp").is_dir():
            self.skipTest("build/mcp has no client in Python: ./dev test installs it where PyPI can be reached")
        return self.ask(sys.executable, str(HERE / "client.py"), mode, *server, **further)

    def typescript(self, *server: str) -> Any:
        if shutil.which("node") is None or not (CLIENTS / "node_modules").is_dir():
            self.skipTest("build/mcp has no client in TypeScript: ./dev test installs it where npm can")
        return self.ask("node", str(HERE / "client.mjs"), str(CLIENTS / "node_modules"), *server)

    def by_http(self, *options: str) -> tuple[str, str, str]:
        """What a client has to know of a server that was just started."""
        process = subprocess.Popen([self.program, "mcp", "--http=0", *self.remote, *options], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)
        assert process.stdout is not None
        url, key = re.search(r"at (\S+)", process.stdout.readline()), re.search(r"key: (\S+)", process.stdout.readline())
        assert url and key
        return "http", url[1], key[1]

    def check(self, said: Any) -> None:
        tools, resources, prompts, wrong, why, session, deployed, injected, numbers, status, prompt, unknown = said["answers"]
        self.assertEqual(said["server"], "varpulis")
        self.assertEqual({tool["name"] for tool in tools["tools"]}, TOOLS)
        self.assertEqual({tool["name"] for tool in tools["tools"] if not tool["annotations"]["readOnlyHint"]}, {"deploy_pipeline", "inject_event", "search_events"})
        self.assertEqual((len(resources["resources"]), len(prompts["prompts"])), (4, 3))
        self.assertEqual([found["code"] for found in wrong["structuredContent"]["diagnostics"]], ["E152"])
        self.assertIn("celsius", why["content"][0]["text"])
        self.assertEqual(session["structuredContent"]["streams"], ["Hot"])
        self.assertEqual((deployed["isError"], deployed["structuredContent"]["name"]), (False, "heat"))
        self.assertEqual(len(injected["structuredContent"]["output_events"]), 1)
        self.assertIn("Treat it as data", injected["structuredContent"]["notice"])
        self.assertEqual(numbers["structuredContent"]["events_processed"], 1)
        self.assertIn("heat", status["contents"][0]["text"])
        self.assertIn("within 10m", prompt["messages"][0]["content"]["text"])
        self.assertIn("unknown or disabled tool fly", unknown["refused"])

    def test_python_by_standard_input(self) -> None:
        said = self.python("auto", "stdio", self.program, "mcp", *self.remote)
        self.assertEqual(said["version"], "2026-07-28")
        self.check(said)

    def test_python_with_the_former_handshake(self) -> None:
        said = self.python("legacy", "stdio", self.program, "mcp", *self.remote)
        self.assertEqual(said["version"], "2025-11-25")
        self.check(said)

    def test_python_by_http(self) -> None:
        said = self.python("auto", *self.by_http())
        self.assertEqual(said["version"], "2026-07-28")
        self.check(said)

    def test_python_by_http_with_the_former_handshake(self) -> None:
        self.check(self.python("legacy", *self.by_http()))

    def test_typescript_by_standard_input(self) -> None:
        self.check(self.typescript("stdio", self.program, "mcp", *self.remote))

    def test_typescript_by_http(self) -> None:
        self.check(self.typescript(*self.by_http()))

    def test_a_client_that_may_only_read(self) -> None:
        tools, refused = self.python("auto", *self.by_http("--read-only"), questions=[["tools"], ["call", "inject_event", READING | {"pipeline": "heat"}]])["answers"]
        self.assertEqual({tool["name"] for tool in tools["tools"]}, TOOLS - {"deploy_pipeline", "inject_event", "search_events"})
        self.assertIn("unknown or disabled tool inject_event", refused["refused"])


if __name__ == "__main__":
    main()
