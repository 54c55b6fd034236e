"""The recording of a pipeline survives restarts.   usage: saved_recording_test.py PROGRAM"""
import json
import pathlib

from api import Api
from program import Program, main
from waiting import wait_until

RULE = "stream High = T .where(v > 1000) .emit(v: v)"


def send(api: Api, *values: int) -> None:
    for value in values:
        api.inject("rules", "T", v=value)


def recorded(api: Api) -> list[int]:
    lines = api.call("GET", "/api/v1/pipelines/rules/recording").json["events"].splitlines()
    return [json.loads(line)["data"]["v"] for line in lines]


class SavedRecording(Program):
    def serve(self, interval: str = "1h") -> Api:
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", interval)
        self.file = pathlib.Path(self.folder.name, "state/programs", api.deploy(RULE), "recording")
        send(api, 1, 2)
        return api

    def test_stops_and_kills_keep_each_event_once(self) -> None:
        api = self.serve()
        for value, end in enumerate([api.stop, api.kill, api.kill, api.stop, api.stop], 3):
            send(api, value)
            end()
            api.start()
            self.assertEqual(recorded(api), list(range(1, value + 1)))

    def test_kills_during_frequent_checkpoints(self) -> None:
        api = self.serve("20ms")
        wait_until(lambda: api.call("GET", "/api/v1/pipelines/rules/checkpoints").json["checkpoints"], "a checkpoint")
        for first in (3, 43, 83):
            send(api, *range(first, first + 40))
            api.kill()
            api.start()
            self.assertEqual(recorded(api), list(range(1, first + 40)))

    def test_a_pause_and_changed_sources(self) -> None:
        api = self.serve()
        tenant = api.call("GET", "/api/v1/usage").json["tenant_id"]
        pathlib.Path(self.path(f"state/tenants/{tenant}/files")).mkdir(parents=True, exist_ok=True)
        self.path(f"state/tenants/{tenant}/files/in.jsonl", '{"event_type": "T", "v": 3}\n')
        with_source = 'connector In = file(path: "in.jsonl")\n' + RULE.replace("= T", "= T.from(In)")
        for action, body in [("pause", None), ("resume", None), ("reload", {"source": with_source})]:
            self.assertEqual(api.call("POST", f"/api/v1/pipelines/rules/{action}", body).status, 200)
        wait_until(lambda: recorded(api) == [1, 2, 3], "the event of the file")
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": RULE}).status, 200)
        send(api, 4)
        self.assertEqual(recorded(api), [1, 2, 4], "messages of a removed connector cannot be decoded")

    def test_a_corrupt_file_is_reported_and_the_pipeline_runs(self) -> None:
        api = self.serve()
        api.stop()
        content = bytearray(self.file.read_bytes())
        content[len(content) // 2] ^= 1
        self.file.write_bytes(content)
        api.start()
        send(api, 3)
        self.assertEqual(recorded(api), [3])
        notes = api.call("GET", "/api/v1/overview/rules").json["notes"]
        self.assertIn("discarded the saved recording: the file is corrupt", "\n".join(notes))

    def test_disabling_the_recording_deletes_the_file(self) -> None:
        self.serve().stop()
        self.assertEqual(self.file.stat().st_mode & 0o077, 0)
        Api(self, "--state-dir", "state", "--max-recording", "0")
        self.assertFalse(self.file.exists())


if __name__ == "__main__":
    main()
