"""A server whose sink takes nothing says so, and does not wait for it when it is stopped.

usage: dead_sink_test.py PROGRAM
"""
import signal
import threading

from api import Api
from changed_connectors_test import Changed, to_hook
from program import Row, assert_names, main
from waiting import wait_until


class DeadSink(Changed):
    def test_the_first_look_at_the_page_shows_it(self) -> None:
        for text in (to_hook(0), 'connector Hook = http(url: "http://127.0.0.1:0/")\nstream Out = T .alert(to: Hook, message: "v")\n'):
            api = Api(self)
            receiver = self.receiver()
            receiver.answers += [(503, {}, "")] * 100
            api.deploy(text.replace(":0/", f":{receiver.server_port}/"))
            api.inject("rules", "T", v=1)
            receiver.wait_for(2)
            shown = api.call("GET", "/api/v1/overview").json
            self.assertEqual(shown["programs"][0]["cause"], {"code": "sink_unreachable", "connector": "Hook"})
            assert_names(shown["summary"], "1 pipeline", "`Hook`")
            self.assertIn("503", shown["programs"][0]["status"])

    def test_a_refused_address_never_keeps_up_once_an_attempt_has_failed(self) -> None:
        api = Api(self)
        api.deploy(to_hook(self.closed_port))
        api.inject("rules", "T", v=1)
        shown: Row = {}

        def has_failed() -> bool:
            shown.update(api.call("GET", "/api/v1/overview/rules").json)
            return any(sink["retries"] > 0 for sink in shown["sinks"])

        wait_until(has_failed, "an attempt has failed")
        self.assertEqual((shown["program"]["health"], shown["program"]["cause"]), ("late", {"code": "sink_unreachable", "connector": "Hook"}))
        assert_names(shown["program"]["status"], "1 row", "`Hook`")

    def test_a_stop_names_it_and_the_next_start_sends_its_rows(self) -> None:
        api = Api(self, "--state-dir", "state", "--drain-timeout", "1h")
        api.deploy(to_hook(self.closed_port))
        for v in (1, 2):
            api.inject("rules", "T", v=v)
        for _ in range(2):
            self.assertIn("rules: 2 rows have not reached the sink Hook and are saved for delivery on the next start", api.stop())
            api.start()
        api.stop()
        self.closed.close()
        receiver = self.receiver(self.closed_port)
        api.start()
        api.inject("rules", "T", v=3)
        self.assertEqual(self.received(receiver, 3), [(1, 1), (2, 1), (3, 1)])
        self.assertNotIn("Hook", api.stop())

    def test_requests_that_wait_for_it_are_answered_at_a_stop(self) -> None:
        api = Api(self, "--state-dir", "state", "--drain-timeout", "1h")
        api.deploy(to_hook(self.closed_port))
        # More than the sink holds.
        events = [{"event_type": "T", "fields": {"v": "x" * 100_000}}] * 5
        statuses: list[int] = []

        def send() -> None:
            while not has_stopped.is_set():
                statuses.append(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).status)

        def is_waiting() -> bool:
            shown = api.call("GET", "/api/v1/overview/rules").json
            return "blocked by sink" in shown["program"]["status"]

        has_stopped = threading.Event()
        sender = threading.Thread(target=send)
        sender.start()
        try:
            wait_until(is_waiting, "the program waits")
        finally:
            has_stopped.set()
        said = api.stop()
        sender.join()
        self.assertEqual(set(statuses), {200})
        self.assertIn(f"{5 * len(statuses)} rows have not reached the sink Hook and are saved", said)

    def test_without_a_state_its_rows_are_lost_and_that_is_said(self) -> None:
        api = Api(self, "--drain-timeout", "1h")
        api.deploy(to_hook(self.closed_port))
        api.inject("rules", "T", v=1)
        api.process.send_signal(signal.SIGTERM)
        self.assertIn("rules: 1 row has not reached the sink Hook and is lost", api.process.communicate(timeout=60)[1])
        self.assertEqual(api.process.returncode, 1)


if __name__ == "__main__":
    main()
