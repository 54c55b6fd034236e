"""Dead letters: listed, replayed and removed, in a state folder and on a server, while the program goes on.

usage: dead_letters_test.py PROGRAM"""
import json
import pathlib
import signal
import subprocess
from typing import Any

from api import Api
from program import Program, main
from receiver import Receiver
from waiting import wait_until

RULES = 'connector Desk = http(url: "http://127.0.0.1:{port}/")\nstream All = T .emit(v: v) .to(Desk)\n'
FOLLOWED = 'connector In = file(path: "events.jsonl")\nconnector Out = file(path: "out.jsonl")\nstream All = Order.from(In) .emit(id: id) .to(Out)\n'
REFUSED: tuple[int, dict[str, str], str] = (404, {}, "closed")


class DeadLetters(Program):
    def letters(self, api: Api, program: str, query: str = "", count: int | None = None) -> Any:
        """The answer of the server, once it has so many."""
        def listed() -> Any:
            answer = api.call("GET", f"/api/v1/pipelines/{program}/dlq{query}")
            self.assertEqual(answer.status, 200, answer)
            return count in (None, answer.json["total"]) and answer.json

        return wait_until(listed, f"{count} dead letters", interval=0.05)

    def test_on_a_server(self) -> None:
        desk = Receiver()
        desk.answers = [REFUSED] * 3
        api = Api(self, "--state-dir", "state")
        program = api.deploy(RULES.format(port=desk.server_port))
        path = f"/api/v1/pipelines/{program}/dlq"
        self.assertEqual(self.letters(api, program)["entries"], [])
        for v in range(3):
            api.inject(program, "T", v=v)
        api.call("POST", f"/api/v1/pipelines/{program}/events", b'{"event_type": "T", "v": 7')  # no JSON at all: refused, and nobody's letter
        entries = self.letters(api, program, count=3)["entries"]
        self.assertEqual([(each["kind"], each["connector"], each["event"]["v"]) for each in entries], [("refused", "Desk", v) for v in range(3)])
        self.assertIn("404", entries[0]["error"])
        self.assertRegex(entries[0]["timestamp"], r"^20\d\d-")

        page = self.letters(api, program, "?offset=1&limit=1")
        self.assertEqual(([each["event"]["v"] for each in page["entries"]], page["total"], page["pagination"]["has_more"]), ([1], 3, True))
        self.assertEqual(self.letters(api, program, f"?id={entries[2]['id']}")["entries"], [entries[2]])
        self.assertEqual([self.letters(api, program, query)["total"] for query in ("?connector=Desk", "?connector=x", "?cause=404", "?until=2020-01-01", "?from=2020-01-01")], [3, 0, 3, 0, 3])
        for query in ("?limit=1001", "?from=soon", "?until=", "?id=,"):
            self.assertEqual(api.call("GET", path + query).status, 400, query)

        # What is refused again stays.
        desk.answers = [(200, {}, ""), REFUSED]
        done = api.call("POST", path + "/replay").json
        self.assertEqual((done["replayed"], done["failed"], done["left"]), (2, 1, 0))
        self.assertEqual([each["id"] for each in done["errors"]], [entries[1]["id"]])
        self.assertIn("404", done["errors"][0]["error"])
        self.assertEqual([each["event"]["v"] for each in self.letters(api, program)["entries"]], [1])
        self.assertEqual([json.loads(body)["v"] for _, body, _ in desk.wait_for(6)[3:]], [0, 1, 2])

        # As an event it goes to the program.
        before = api.call("GET", f"/api/v1/pipelines/{program}/metrics").json["events_processed"]
        self.assertEqual(api.call("POST", path + "/replay?to=input").json["replayed"], 1)
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{program}/metrics").json["events_processed"], before + 1)
        self.assertEqual(self.letters(api, program)["total"], 0)
        self.assertEqual(api.call("POST", path + "/replay?to=moon").status, 400)

        desk.answers = [REFUSED] * 2
        for v in range(2):
            api.inject(program, "T", v=v)
        self.letters(api, program, count=2)
        api.kill()
        api.start()
        self.assertEqual(self.letters(api, program)["total"], 2)
        self.assertEqual(api.call("DELETE", path).json, {"cleared": True, "removed": 2})
        self.assertEqual([(each["action"], each["outcome"], each.get("detail")) for each in api.call("GET", "/api/v1/audit?action=dlq_clear").json["entries"]], [("dlq_clear", "success", "2 removed")])

    def test_a_server_without_a_folder_says_so(self) -> None:
        api = Api(self)
        program = api.deploy("stream S = T .emit(v: v)")
        answer = self.letters(api, program)
        self.assertEqual((answer["total"], answer["kept"]), (0, False))
        self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/dlq/replay").json["code"], "not_kept")

    def test_none_is_lost_while_others_are_removed(self) -> None:
        desk = Receiver()
        count = 400
        desk.answers = [REFUSED] * count
        api = Api(self, "--state-dir", "state")
        program = api.deploy(RULES.format(port=desk.server_port))
        removed = 0
        for begin in range(0, count, 20):
            batch = [{"event_type": "T", "v": v} for v in range(begin, begin + 20)]
            self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/events-batch", {"events": batch}).json["accepted"], 20)
            removed += int(self.run_program("dlq", "drop", f"state/programs/{program}", "--all").stdout.split()[0])
        desk.wait_for(count)

        def has_removed_all() -> bool:
            nonlocal removed
            removed += api.call("DELETE", f"/api/v1/pipelines/{program}/dlq").json["removed"]
            return removed >= count

        wait_until(has_removed_all, f"{count} dead letters", progress=lambda: removed, interval=0)
        self.assertEqual(removed, count)

    def test_commands_on_a_server(self) -> None:
        desk = Receiver()
        desk.answers = [REFUSED] * 2
        api = Api(self, "--state-dir", "state")
        program = api.deploy(RULES.format(port=desk.server_port), "desk")
        for v in range(2):
            api.inject(program, "T", v=v)
        self.letters(api, program, count=2)
        place = ("--program", "desk", "--server", api.url)
        (first, _) = [json.loads(line) for line in self.run_program("dlq", "list", *place, "--json").stdout.splitlines()]
        self.assertIn("404", self.run_program("dlq", "show", *place, "--id", first["id"]).stdout)
        self.assertEqual(self.run_program("dlq", "replay", *place, "--id", first["id"]).stdout, "1 replayed, 0 failed\n")
        self.assertEqual(self.run_program("dlq", "drop", *place, "--connector", "Desk").stdout, "1 removed\n")
        self.assertEqual(self.run_program("dlq", "list", *place).stdout, "no dead letters\n")

    def test_in_a_state_folder(self) -> None:
        desk = Receiver()
        desk.answers = [REFUSED] * 3
        self.path("rules.vpl", RULES.format(port=desk.server_port))
        self.path("events.jsonl", "".join(json.dumps({"event_type": "T", "v": v}) + "\n" for v in range(3)) + '{"event_type": "T", "v": \n')
        subprocess.run([self.program, "run", "-q", "rules.vpl", "events.jsonl", "--state-dir", "state"], cwd=self.folder.name, capture_output=True, timeout=60, check=False)
        listed = [json.loads(line) for line in self.run_program("dlq", "list", "state", "--json").stdout.splitlines()]
        self.assertEqual(sorted((each["kind"], each["connector"]) for each in listed), [("refused", "Desk")] * 3 + [("unreadable", "events.jsonl")])
        self.assertIn("from events.jsonl:4", self.run_program("dlq", "list", "state").stdout)
        self.assertIn("pass its file with -f", self.run_program("dlq", "replay", "state", code=1).stderr)
        self.assertEqual(self.run_program("dlq", "replay", "state", "-f", "rules.vpl", "--connector", "Desk").stdout, "3 replayed, 0 failed\n")
        self.assertEqual(sorted(json.loads(body)["v"] for _, body, _ in desk.wait_for(6)[3:]), [0, 1, 2])
        self.assertIn("still not a valid event", self.run_program("dlq", "replay", "state", "-f", "rules.vpl", code=1).stderr)
        for wrong in (("drop", "state"), ("list",), ("list", "state", "--all"), ("list", "state", "--program", "x"), ("list", "state", "-f", "rules.vpl")):
            self.run_program("dlq", *wrong, code=2)
        self.assertEqual(self.run_program("dlq", "drop", "state", "--all").stdout, "1 removed\n")
        self.assertFalse(pathlib.Path(self.path("state/dead-letters.jsonl")).exists())

    def test_a_program_takes_records_with_its_next_start(self) -> None:
        root = pathlib.Path(self.folder.name)
        self.path("rules.vpl", FOLLOWED)
        self.path("events.jsonl", '{"id": \n{"id": 1}\n')

        def run_until(last: int) -> None:
            with subprocess.Popen([self.program, "run", "-q", "rules.vpl", "--state-dir", "state"], cwd=root, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
                wait_until(lambda: (root / "out.jsonl").exists() and f'"id": {last}' in (root / "out.jsonl").read_text(encoding="utf-8"), f"row {last}")
                if last == 1:
                    self.assertIn("is in use by process", self.run_program("dlq", "replay", "state", "-f", "rules.vpl", code=1).stderr)
                process.send_signal(signal.SIGTERM)
                said = process.communicate(timeout=30)[1]
            self.assertEqual(process.returncode, 0, said)

        (root / "state").mkdir()
        self.path("state/dead-letters.jsonl", json.dumps({"source": "Order", "line": 1, "offset": 0, "cause": "the record was skipped because the pipeline failed while processing it", "raw": '{"id": 7}'}) + "\n")
        run_until(1)
        self.assertRegex(self.run_program("dlq", "list", "state").stdout, r"from In, topic \S*events.jsonl ")
        self.assertEqual(self.run_program("dlq", "drop", "state", "--connector", "In").stdout, "1 removed\n")
        self.assertEqual(self.run_program("dlq", "replay", "state", "-f", "rules.vpl").stdout, "1 replayed, 0 failed\n")
        run_until(7)
        self.assertEqual([json.loads(line)["id"] for line in (root / "out.jsonl").read_text(encoding="utf-8").splitlines()], [1, 7])


if __name__ == "__main__":
    main()
