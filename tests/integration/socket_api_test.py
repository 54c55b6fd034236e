"""`/ws` of the server, as clients use it that exist.   usage: socket_api_test.py PROGRAM"""
import importlib
import importlib.util
import json
import os
import unittest
from typing import Any

from api import Api
from options import tries
from program import Program, main

if importlib.util.find_spec("websocket"):
    websocket: Any = importlib.import_module("websocket")


class Talk:
    def __init__(self, test: Program, api: Api, query: str = "", **options: Any) -> None:
        self.socket = websocket.create_connection(api.url.replace("http", "ws") + "/ws" + query, timeout=20, **options)
        test.addCleanup(self.socket.close)

    def say(self, kind: str, **members: Any) -> None:
        self.socket.send(json.dumps({"type": kind} | members))

    def hear(self, kind: str) -> dict[str, Any]:
        """The next message of that kind."""
        while True:
            message = json.loads(self.socket.recv())
            if message["type"] == kind:
                return dict(message)


@unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
class Sockets(Program):
    @tries("--workdir")
    def test_a_program_is_loaded_fed_and_heard(self) -> None:
        os.mkdir(self.path("rules"))
        self.path("rules/high.vpl", "stream High = T .where(v > 10) .emit(v: v)")
        self.path("secret.vpl", "stream S = T")
        api = Api(self, "--workdir", "rules")
        talk = Talk(self, api)
        talk.say("inject_event", event_type="T", data={"v": 1})
        refusal = talk.hear("error")
        self.assertEqual(refusal["message"], "No engine loaded. Load a .vpl file first.")
        self.assertIn("varpulis deploy", refusal["hint"])
        for path in ("../secret.vpl", "missing.vpl", "/etc/hostname"):
            talk.say("load_file", path=path)
            self.assertEqual(talk.hear("load_result")["error"], "Access denied: path outside allowed directory")
        talk.say("load_file", path="high.vpl")
        self.assertEqual(talk.hear("load_result"), {"type": "load_result", "success": True, "streams_loaded": 1, "error": None})
        talk.say("inject_event", event_type="T", data={"v": 20})
        output = talk.hear("output_event")
        self.assertEqual((output["event_type"], output["data"]), ("High", {"v": 20}))
        self.assertEqual(talk.hear("event_injected"), {"type": "event_injected", "event_type": "T", "success": True})
        talk.say("get_streams")
        self.assertEqual([stream["name"] for stream in talk.hear("streams")["data"]], ["High"])
        talk.say("get_metrics")
        metrics = talk.hear("metrics")
        self.assertEqual((metrics["events_processed"], metrics["output_events_emitted"], metrics["data"]["events_processed"]), (1, 1, 1))
        talk.say("dance")
        self.assertIn("dance", talk.hear("error")["message"])

    def test_files_are_programs_of_those_who_may_have_them(self) -> None:
        os.mkdir(self.path("rules"))
        for path in ("own.vpl", "rules/own.vpl"):
            self.path(path, "stream S = T")
        self.path("rules/passwords.txt", "hunter2")
        for options, loads in (((), {"secret": ["own.vpl", "rules/own.vpl"], "other": []}), (("--workdir", "rules"), {"secret": ["own.vpl"], "other": ["own.vpl"]})):
            api = Api(self, "--state-dir", "rules/state", *options, key="secret")
            self.path("rules/state/kept.vpl", "stream S = T")
            other = api.call("POST", "/api/v1/tenants", {"name": "Other"}, x_admin_key="secret").json["api_key"]
            for key, allowed in loads.items():
                talk = Talk(self, api, f"?api_key={other if key == 'other' else key}")
                for path in ("own.vpl", "rules/own.vpl", "passwords.txt", "rules/passwords.txt", "state/kept.vpl", "rules/state/kept.vpl", "state/token-secret", "rules/state/token-secret"):
                    with self.subTest(options=options, key=key, path=path):
                        talk.say("load_file", path=path)
                        error = None if path in allowed else "Access denied: path outside allowed directory"
                        self.assertEqual(talk.hear("load_result")["error"], error)
            api.stop()

    def test_each_message_needs_its_right(self) -> None:
        self.path("own.vpl", "stream S = T .emit(v: v)")
        api = Api(self, "--admin-password", "correct horse battery", key="secret")
        api.deploy("stream S = T")
        user = api.call("POST", "/auth/users", {"username": "ada", "password": "correct horse battery", "role": "operator"}, x_admin_key="secret").json["id"]
        token = api.call("POST", "/auth/login", {"username": "ada", "password": "correct horse battery"}).json["token"]
        talk = Talk(self, api, f"?token={token}")
        talk.say("inject_event", event_type="T", data={})
        self.assertTrue(talk.hear("event_injected")["success"])
        # Another role counts at once: what is open with the old one ends.
        api.call("PUT", f"/auth/users/{user}", {"role": "viewer"}, x_admin_key="secret")
        self.assertEqual(int.from_bytes(talk.socket.recv_data()[1][:2], "big"), 1008)
        talk = Talk(self, api, f"?token={token}")
        for message in ({"kind": "inject_event", "event_type": "T", "data": {}}, {"kind": "load_file", "path": "own.vpl"}):
            talk.say(**message)
            refusal = talk.hear("error")
            self.assertEqual(refusal["message"], "Insufficient permissions for this operation")
            self.assertRegex(refusal["hint"], "requires the scope `(inject|deploy)`, and you have `read`")

    def test_keys_and_pages(self) -> None:
        api = Api(self, key="secret")
        for options in ({"header": ["Authorization: Bearer secret"]}, {"header": ["Authorization: ApiKey secret"]}, {"header": ["Authorization: secret"]},
                        {"subprotocols": ["varpulis-v1", "varpulis-auth.secret"]}, {"query": "?api_key=secret"}, {"query": "?token=secret"}):
            with self.subTest(options):
                talk = Talk(self, api, **options)
                talk.say("get_streams")
                self.assertEqual(talk.hear("streams")["data"], [])
                self.assertEqual(talk.socket.subprotocol, "varpulis-v1" if "subprotocols" in options else None)
        for options in ({}, {"query": "?api_key=wrong"}, {"header": ["Authorization: Bearer secret"], "origin": "https://example.org"}):
            with self.subTest(options), self.assertRaises(websocket.WebSocketBadStatusException):
                Talk(self, api, **options)


if __name__ == "__main__":
    main()
