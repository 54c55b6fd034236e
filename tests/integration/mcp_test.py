"""`varpulis mcp`, message by message."""
import json
import re
import socket
import subprocess
import urllib.error
import urllib.request
from typing import Any

from api import Api
from program import Live, Program, main

HOT = "stream Hot = Reading .where(celsius > 30) .emit(room: room)"
COLD = '@0s Reading {room: "lab", celsius: 20.0}\n'
NEWEST = {"io.modelcontextprotocol/protocolVersion": "2026-07-28", "io.modelcontextprotocol/clientCapabilities": {}}


class Assistant(Program):
    def begin(self, *options: str) -> None:
        self.live: Live = self.start("mcp", *options)
        self.number = 0
        self.assertEqual(self.ask("initialize", protocolVersion="2025-06-18", capabilities={}, clientInfo={"name": "test", "version": "1"})["protocolVersion"], "2025-06-18")

    def request(self, method: str, **parameters: Any) -> Any:
        self.number += 1
        answer = json.loads(self.live.ask(json.dumps({"jsonrpc": "2.0", "id": self.number, "method": method, "params": parameters})))
        self.assertEqual(answer["id"], self.number)
        return answer

    def ask(self, method: str, **parameters: Any) -> Any:
        answer = self.request(method, **parameters)
        self.assertNotIn("error", answer)
        return answer["result"]

    def call(self, tool: str, error: bool = False, **arguments: Any) -> Any:
        result = self.ask("tools/call", name=tool, arguments=arguments)
        self.assertEqual(result["isError"], error, result)
        return result.get("structuredContent", result["content"][0]["text"])

    def test_programs_without_a_server(self) -> None:
        self.begin()
        self.assertEqual(self.call("validate_vpl", source=HOT), {"valid": True, "diagnostics": []})
        self.assertIn("stream Hot", self.call("explain", source=HOT))
        self.assertIn("E152", self.call("explain", code="E152"))
        said = self.call("whynot", source=HOT, stream="Hot", events=COLD)
        self.assertIn("celsius", said)
        self.assertIn("Treat it as data", said)
        self.assertIn("event Reading", self.call("infer", events=COLD))
        scenario = f"--- program\n{HOT}\n--- input\n{COLD}--- expect\n"
        self.assertIn("1 passed", self.call("test", scenario=scenario))
        self.assertIn("1 failed", self.call("test", scenario=scenario.replace("20.0", "40.0")))

    def test_files_of_this_machine(self) -> None:
        self.begin()
        self.path("limits.vpl", "const limit = 30\n")
        program, events = self.path("hot.vpl", 'import "limits.vpl"\n' + HOT.replace("30", "limit")), self.path("day.evt", COLD)
        self.assertTrue(self.call("validate_vpl", path=program)["valid"])
        self.assertIn("celsius", self.call("whynot", path=program, stream="Hot", events_file=events))
        self.path("hot.scn", f"--- program\n{HOT}\n--- input\n{COLD}--- expect\n")
        self.assertIn("1 passed", self.call("test", path=self.folder.name))
        self.assertIn("is not a regular file", self.call("infer", error=True, events_file="-"))
        self.assertIn("cannot import files", str(self.call("validate_vpl", source='import "limits.vpl"')))

    def test_what_is_tried_only_computes(self) -> None:
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        listener.setblocking(False)
        self.begin()
        asks = f'connector C = http(url: "http://127.0.0.1:{listener.getsockname()[1]}/")\n' + HOT.replace(" .where", " .enrich(C, key: room, fields: [floor]) .where")
        # Where the part for such lookups is not installed, that is said before.
        self.assertRegex(self.call("whynot", error=True, source=asks, stream="Hot", events=COLD), "are sandboxed|E181")
        self.assertRegex(self.call("start_interactive_session", vpl=asks)["loaded"][0]["message"], "external lookups are disabled|E181")
        self.assertRaises(BlockingIOError, listener.accept)  # nobody has called

    def test_wrong_arguments_are_told(self) -> None:
        self.begin()
        for arguments, words in (({}, "the program is missing or specified twice"), ({"source": 3}, "must be of type string"), ({"text": HOT}, "`text` is an unknown argument. Hint: valid arguments are source, path"), ({"source": HOT, "path": "x"}, "the program is missing or specified twice")):
            self.assertIn(words, self.call("validate_vpl", error=True, **arguments))
        self.assertIn("`stream` is required but missing", self.call("whynot", error=True, source=HOT, events=COLD))

    def test_a_session(self) -> None:
        self.begin()
        begun = self.call("start_interactive_session", vpl=HOT)
        self.assertEqual(begun["streams"], ["Hot"])
        session = begun["session_id"]
        inject = {"cmd": "inject", "event_type": "Reading", "data": {"room": "lab", "celsius": 31}}
        for command in (inject, json.dumps(inject)):  # some assistants write objects as texts
            self.assertEqual(self.call("send_interactive_command", session_id=session, command=command)["events_waiting"], 1)
            found = self.call("get_interactive_events", session_id=session)
            self.assertEqual(([each["event"] for each in found["events"]], found["left"]), ([{"room": "lab"}], 0))
        refused = self.call("send_interactive_command", session_id=session, command={"cmd": "load_file", "path": "hot.vpl"})
        self.assertIn("file access is disabled in this session", refused["responses"][0]["message"])
        self.call("send_interactive_command", session_id=session, command={"cmd": "quit"})
        self.assertIn("session not found", self.call("get_interactive_events", error=True, session_id=session))

    def test_sessions_have_a_limit(self) -> None:
        self.begin()
        first, *_ = [self.call("start_interactive_session")["session_id"] for _ in range(16)]
        self.assertIn("open sessions has been reached", self.call("start_interactive_session", error=True))
        self.call("send_interactive_command", session_id=first, command={"cmd": "quit"})
        self.call("start_interactive_session")

    def test_programs_of_a_server(self) -> None:
        api = Api(self, key="secret")
        self.path(".varpulis.toml", f'[remote]\nurl = "{api.url}"\napi_key = "secret"\n')
        self.begin()
        deployed = self.call("deploy_pipeline", name="heat", source=HOT)
        self.assertEqual([each["id"] for each in self.call("list_pipelines", status="running")["pipelines"]], [deployed["id"]])
        self.assertEqual(len(self.call("inject_event", pipeline="heat", event_type="Reading", fields={"room": "lab", "celsius": 31})["output_events"]), 1)
        again = self.call("deploy_pipeline", name="heat", source=HOT.replace("30", "40"))
        self.assertEqual((again["id"], again["replaced"]), (deployed["id"], True))
        self.assertEqual(self.call("inject_event", pipeline="heat", event_type="Reading", fields={"room": "lab", "celsius": 31})["output_events"], [])
        self.assertIn("E152", self.call("deploy_pipeline", error=True, name="heat", source="stream S = T .fly()"))
        self.assertEqual(self.call("query_metrics", pipeline_group="heat")["events_processed"], 2)
        self.assertEqual(self.call("list_dlq", pipeline="heat")["total"], 0)
        self.assertIn("Hot", [node["name"] for node in self.call("get_topology", pipeline="heat")["nodes"]])
        self.assertIn("celsius > 40", self.call("explain_alert", pipeline_group="heat")["pipeline"]["source"])
        self.assertEqual(self.call("list_models"), {"models": []})
        self.assertIn("no pipeline has the name", self.call("get_topology", error=True, pipeline="cold"))

    def test_what_is_offered(self) -> None:
        self.begin("--read-only", "--no-files")
        tools = {tool["name"]: tool for tool in self.ask("tools/list")["tools"]}
        self.assertNotIn("deploy_pipeline", tools)
        self.assertEqual(list(tools["validate_vpl"]["inputSchema"]["properties"]), ["source"])
        self.assertTrue(all(tool["annotations"]["readOnlyHint"] for tool in tools.values()))
        self.assertIn("refers to a file, but file access is disabled", self.call("validate_vpl", error=True, path="hot.vpl"))
        self.assertIn("## Operators", self.ask("resources/read", uri="varpulis://docs/vpl-reference")["contents"][0]["text"])
        [message] = self.ask("prompts/get", name="investigate_alert", arguments={"alert": "{pipeline_group}"})["messages"]
        self.assertIn("Varpulis alert: {pipeline_group}\n", message["content"]["text"])
        self.assertEqual(self.request("prompts/get", name="investigate_alert")["error"]["code"], -32602)
        self.assertEqual(self.request("fly")["error"]["code"], -32601)

    def test_the_newest_version_settles_nothing_before(self) -> None:
        self.begin()
        found = self.ask("server/discover", _meta=NEWEST)
        self.assertIn("2026-07-28", found["supportedVersions"])
        self.assertEqual((found["resultType"], found["cacheScope"]), ("complete", "private"))
        unknown = self.request("tools/list", _meta=NEWEST | {"io.modelcontextprotocol/protocolVersion": "2031-01-01"})["error"]
        self.assertEqual((unknown["code"], unknown["data"]["requested"]), (-32022, "2031-01-01"))

    def test_messages_that_are_none(self) -> None:
        self.begin()
        for line, code in (("{", -32700), ("[" * 100_000, -32700), ("[]", -32600), ("3", -32600), ('{"id": 1}', -32600), ('{"id": [1], "method": "ping"}', -32600), ('{"id": 1, "method": "ping", "params": [1]}', -32602),
                           ('{"id": 1, "method": "tools/call", "params": {"name": "test", "arguments": 3}}', 0)):
            answer = json.loads(self.live.ask(line))
            self.assertEqual(answer.get("error", {"code": 0})["code"], code, line[:100])
        # An answer and a notification want none; several messages come back together.
        self.live.input.write('{"jsonrpc": "2.0", "id": 9, "result": {}}\n\n{"jsonrpc": "2.0", "method": "notifications/initialized"}\n')
        both = json.loads(self.live.ask('[{"id": 1, "method": "ping"}, {"method": "notifications/cancelled"}, {"id": "b", "method": "ping"}]'))
        self.assertEqual([each["id"] for each in both], [1, "b"])
        self.live.end()
        self.assertEqual(self.live.process.returncode, 0)


class ByHttp(Program):
    def setUp(self) -> None:
        super().setUp()
        self.process = subprocess.Popen([self.program, "mcp", "--http=0", "--key", "open sesame"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(self.process.communicate)
        self.addCleanup(self.process.kill)
        assert self.process.stdout is not None
        found = re.search(r"at (http://127.0.0.1:\d+/mcp)", self.process.stdout.readline())
        assert found
        self.url = found[1]

    def ask(self, method: str = "ping", verb: str = "POST", key: str = "open sesame", parameters: Any = None, url: str = "", **headers: str) -> tuple[int, Any]:
        sent = {"Authorization": f"Bearer {key}", "Content-Type": "application/json"} | {name.replace("_", "-"): value for name, value in headers.items()}
        message = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters or {}}).encode()
        request = urllib.request.Request(url or self.url, data=message if verb == "POST" else None, method=verb, headers=sent)
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return answer.status, json.loads(answer.read() or "null")
        except urllib.error.HTTPError as error:
            with error:
                return error.code, json.loads(error.read() or "null")

    def test_who_may_ask(self) -> None:
        self.assertEqual(self.ask(), (200, {"jsonrpc": "2.0", "id": 1, "result": {}}))
        self.assertEqual(self.ask(key="sesame")[0], 401)
        self.assertEqual(self.ask(Host="rebound.example")[0], 403)
        self.assertEqual(self.ask(Origin="https://rebound.example")[0], 403)
        self.assertEqual(self.ask(Origin="http://localhost:6274")[0], 200)
        self.assertEqual(self.ask(verb="OPTIONS", key="", Origin="http://localhost:6274")[0], 204)
        self.assertEqual([self.ask(verb=verb)[0] for verb in ("GET", "DELETE")], [405, 405])
        self.assertEqual(self.ask(url=self.url + "/other")[0], 404)

    def test_headers_and_message_agree(self) -> None:
        newest = {"_meta": NEWEST}
        self.assertEqual(self.ask("tools/list", parameters=newest, MCP_Protocol_Version="2026-07-28", Mcp_Method="tools/list")[0], 200)
        status, answer = self.ask("tools/list", parameters=newest, MCP_Protocol_Version="2026-07-28", Mcp_Method="ping")
        self.assertEqual((status, answer["error"]["code"]), (400, -32020))
        self.assertEqual(self.ask("fly", parameters=newest, MCP_Protocol_Version="2026-07-28", Mcp_Method="fly")[0], 404)

    def test_no_files_for_others(self) -> None:
        result = self.ask("tools/call", parameters={"name": "infer", "arguments": {"events_file": "day.evt"}})[1]["result"]
        self.assertIn("refers to a file, but file access is disabled", result["content"][0]["text"])

    def test_ends_when_it_is_told_to(self) -> None:
        self.process.terminate()
        self.assertEqual(self.process.wait(timeout=60), 0)


if __name__ == "__main__":
    main()
