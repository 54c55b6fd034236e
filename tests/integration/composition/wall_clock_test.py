"""The wall clock advances a stream only after its own types have been silent for the idle timeout in real time."""
import json
import time

from api import Api
from changing_files import read_files
from program import Program, main
from waiting import wait_until

RULES = """connector Out = file(path: "out.jsonl")
stream Unpaid = Order as o -> NOT Payment .partition_by(id) .within(1m) .emit(id: o.id) .to(Out)
stream Received = Payment .emit(id: id) .to(Out)
"""


class UnrelatedEvent(Program):
    def begin(self, idle_timeout):
        """No stream reads the click. In event time, it makes `Unpaid` idle half a second before its deadline."""
        self.api = Api(self, "--state-dir", "state", "--idle-timeout", idle_timeout)
        self.api.deploy(RULES)
        self.send("Order", "00")
        self.send("Click", "59.500")

    def send(self, kind, second):
        answer = self.api.call("POST", "/api/v1/pipelines/rules/events",
                               {"event_type": kind, "timestamp": f"2026-03-02T09:00:{second}Z", "fields": {"id": 1}})
        self.assertEqual(answer.status, 200, answer)

    def written(self):
        lines = b"".join(read_files(self.path("state"), "**/out.jsonl").values()).split(b"\n")[:-1]
        return [json.loads(line)["event_type"] for line in lines]

    def test_it_causes_no_false_absence(self):
        self.begin("50s")
        time.sleep(1.5)  # a wall clock that ran from the click on would pass the deadline
        self.send("Payment", "59.800")
        wait_until(lambda: "Received" in self.written(), "the payment")
        self.assertEqual(self.written(), ["Received"])

    def test_the_absence_fires_after_real_silence(self):
        self.begin("1s")
        wait_until(self.written, "the absence")
        self.assertEqual(self.written(), ["Unpaid"])


if __name__ == "__main__":
    main()
