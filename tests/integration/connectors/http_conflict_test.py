"""The HTTP sink and receivers that respond with 409 to a repeated Idempotency-Key.   usage: http_conflict_test.py PROGRAM"""
import json
import pathlib

from connectors import Run
from program import Program, main
from receiver import Receiver
from waiting import wait_until

CLOSED, STALLED = 0, 102  # an interim response, after which the sink waits for the final one


class Conflicts(Program):
    def begin(self, *statuses: int, timeout: str = "5s") -> Run:
        self.receiver = Receiver()
        self.addCleanup(self.receiver.server_close)
        self.addCleanup(self.receiver.shutdown)
        self.receiver.answers = [(status, {}, "") for status in statuses]
        self.path("events.jsonl", "".join(json.dumps({"type": "T", "v": v}) + "\n" for v in (1, 2)))
        self.path("rules.vpl", f'connector Out = http(url: "http://127.0.0.1:{self.receiver.server_address[1]}/", timeout: {timeout})\n'
                               "stream S = T .emit(v: v) .to(Out)\n")
        return Run(self, "events.jsonl", "--dead-letter", self.path("dead.jsonl", ""))

    def outcome(self, run: Run) -> tuple[list[int], int]:
        """The row of each request, and the number of dead letters."""
        wait_until(lambda: run.process.poll() is not None, "the end of the run")
        return [json.loads(body)["v"] for _, body, _ in self.receiver.requests], len(pathlib.Path(self.path("dead.jsonl")).read_text().splitlines())

    def test_a_conflict_is_retried_only_for_the_row_that_timed_out(self) -> None:
        self.assertEqual(self.outcome(self.begin(STALLED, 409, 200, 409, timeout="1s")), ([1, 1, 1, 2], 1))
        self.assertEqual(len({headers["Idempotency-Key"] for _, _, headers in self.receiver.requests[:3]}), 1)

    def test_a_conflict_after_a_reused_connection_broke_is_retried(self) -> None:
        self.assertEqual(self.outcome(self.begin(200, CLOSED, 409)), ([1, 2, 2, 2], 0))

    def test_a_lasting_conflict_after_a_gateway_timeout_becomes_a_dead_letter(self) -> None:
        rows, letters = self.outcome(self.begin(200, 504, *[409] * 20, timeout="300ms"))
        self.assertEqual(letters, 1)
        self.assertGreater(rows.count(2), 2)


if __name__ == "__main__":
    main()
