"""The merge by event time, with formats, crashes, outages, dead letters and recordings.   usage: live_order_test.py PROGRAM"""
import datetime
import json
import pathlib
import re

import backlog
from brokers import Mosquitto
from changing_files import read_files
from connectors import Run
from machines import Machine
from program import Program, assert_names, main
from stored_test import STORED, unpack
from waiting import wait_until

from server import free_port

STATE = ("--state-dir", "state", "--checkpoint-interval", "100ms")


def sources(settings=""):
    return "".join(f'connector {kind}Log = file(path: "{kind}.log"{settings})\nstream {kind}s = {kind}.from({kind}Log)\n' for kind in ("Order", "Payment"))


class LiveOrder(Program):
    def write(self, orders=300, line=json.dumps):
        events, self.expected = backlog.shop(orders)
        for kind in "Order", "Payment":
            self.path(f"{kind}.log", "".join(line(event) + "\n" for event in events if event["event_type"] == kind))

    def rows(self, name="out.jsonl"):
        path = pathlib.Path(self.path(name))
        return [json.loads(line) for line in path.read_text().splitlines(keepends=True) if line.endswith("\n")] if path.exists() else []

    def begin(self, program, *options):
        self.path("rules.vpl", program + backlog.rules())
        return Run(self, *options)

    def finish(self, run):
        wait_until(lambda: run.process.poll() is not None or len(backlog.results(self.rows())) >= len(self.expected), "all results")
        self.assertEqual(run.stop(), 0, run.said())
        return backlog.results(self.rows())

    def with_outage(self, settings=""):
        """A second source of payments, whose broker is not running."""
        return sources() + f'connector Bus = mqtt(host: "127.0.0.1", port: {free_port()}{settings})\nstream More = Payment.from(Bus, topic: "more")\n'

    def hold(self, *options):
        """Returns a run that has read both files and waits for the broker."""
        run = self.begin(self.with_outage(), *options, "--record", "recording")
        size = sum(pathlib.Path(self.path(f"{kind}.log")).stat().st_size for kind in ("Order", "Payment"))
        journal = pathlib.Path(self.path("recording/journal"))
        wait_until(lambda: sum(len(content.rstrip(b"\0")) for content in read_files(journal).values()) > size, "both files in the recording")
        self.assertEqual(self.rows(), [])
        return run

    def broker(self):
        broker = Mosquitto()
        self.addCleanup(broker.close)
        return broker

    def test_crashes_during_a_backlog_change_no_result(self):
        self.write(30_000)
        for share in 0.1, 0.4:
            run = self.begin(sources(), *STATE)
            output = pathlib.Path(self.path("out.jsonl"))
            wait_until(lambda output=output, share=share: output.exists() and output.stat().st_size > share * 30_000 * 70, "some results")
            run.kill()
        self.assertEqual(self.finish(Run(self, *STATE)), self.expected)

    def test_order_arrival_processes_one_file_after_the_other(self):
        self.write()
        run = self.begin(sources(", order: arrival"))
        self.expected = self.expected[:150]
        self.assertGreater(sum(kind == "Unpaid" for kind, _ in self.finish(run)), 100)

    def test_the_merge_reads_times_as_the_decoder_does(self):
        def text(event, form):
            return datetime.datetime.fromtimestamp(event["timestamp"] // 1000, datetime.UTC).strftime(form) + f".{event['timestamp'] % 1000:03}"

        forms = {
            ', format: "csv", columns: "id,timestamp"': lambda event: f"{event['id']},{text(event, '%Y-%m-%d %H:%M:%S')}",
            ', format: "logfmt", time_field: "at"': lambda event: f"id={event['id']} at={text(event, '%Y-%m-%dT%H:%M:%S')}Z",
            ', time_field: "meta.at", time_zone: "Asia/Tokyo"': lambda event: json.dumps({"id": event["id"], "meta": {"at": text(event, "%Y-%m-%d %H:%M:%S")}}),
            "": lambda event: json.dumps({"note": 'a "timestamp": 1', "old": {"timestamp": 2}} | event),
        }
        for settings, line in forms.items():
            with self.subTest(settings):
                self.path("out.jsonl", "")
                self.write(line=line)
                self.assertEqual(self.finish(self.begin(sources(settings))), self.expected)

    def test_bad_records_hold_up_no_split_and_name_their_origin(self):
        bad = {7: '{"id": \n', 9: '{"id": 9, "timestamp": "2199-01-01T00:00:00Z"}\n'}
        self.write(line=lambda event: (bad.get(event["id"], "") if event["event_type"] == "Order" else "") + json.dumps(event))
        self.assertEqual(self.finish(self.begin(sources(), *STATE, "--dead-letter", "bad.jsonl")), self.expected)
        self.assertEqual([letter["from"] for letter in self.rows("bad.jsonl")], [{"connector": "OrderLog", "topic": "Order.log"}] * 2)

    def test_a_record_that_stops_a_strict_run_can_be_skipped(self):
        self.write(line=lambda event: ('{"id": \n' if (event["id"], event["event_type"]) == (150, "Order") else "") + json.dumps(event))
        run = self.begin(sources(), *STATE, "--strict")
        self.assertNotEqual(run.process.wait(60), 0)
        self.run_program("state", "skip", "state")
        run = Run(self, *STATE)
        self.assertEqual(self.finish(run), self.expected)

    def test_the_input_continues_after_max_wait(self):
        self.write()
        run = self.begin(self.with_outage(", max_wait: 1s"))
        self.assertEqual(self.finish(run), self.expected)
        assert_names(run.said(), "Bus", "unreachable for 1s", "max_wait")

    def test_a_checkpoint_keeps_waiting_events_that_no_journal_has(self):
        self.write()
        options = (*STATE, "--durability", "none")
        self.assertEqual(self.hold(*options).stop(), 0)
        for kind in "Order", "Payment":
            pathlib.Path(self.path(f"{kind}.log")).unlink()
        self.assertEqual(self.finish(self.begin(sources(), *options, "--record", "second")), self.expected)
        refusal = self.run_program("replay", "second", "--export", "incident.tar.gz", "--mask", "id", code=1)
        assert_names(refusal.stderr, "--mask", "saved state")

    def test_a_run_without_state_processes_waiting_events_at_its_end_and_so_does_its_replay(self):
        self.write()
        run = self.hold()
        self.assertEqual(run.stop(), 0)
        self.assertEqual(backlog.results(self.rows()), self.expected)
        assert_names(run.said(), "events wait", "--state-dir")
        self.assertEqual([json.loads(line) for line in self.run_program("replay", "recording").stdout.splitlines()], self.rows())

    def test_stored_waiting_events_resume(self):
        self.check_stored_merge("merge")

    def test_the_same_with_the_order_of_equal_times(self):
        self.check_stored_merge("merge-ties")

    def check_stored_merge(self, name):
        (example,) = STORED.glob(f"*/{name}.tar.gz")
        unpack(example, self.folder.name)
        self.expected = [("Paid", 1), ("Paid", 2), ("Paid", 4), ("Unpaid", 3)]
        self.assertEqual(self.finish(self.begin(sources(), *STATE)), self.expected)

    def test_a_stored_split_still_holds_the_watermark(self):
        """The checkpoint has order 1 and a payment at 0 s, and order 2 at 60 s. The journal has order 3 at 120 s."""
        (example,) = STORED.glob("*/active-splits.tar.gz")
        unpack(example, self.folder.name)
        with open(self.path("Payment.log"), "a") as log:
            log.writelines(json.dumps({"id": key, "timestamp": 1_700_000_000 + second}) + "\n" for key, second in ((1, 5), (3, 125), (0, 200)))
        with open(self.path("Order.log"), "a") as log:
            log.write(json.dumps({"id": 4, "timestamp": 1_700_000_200}) + "\n")
        self.expected = [("Paid", 1), ("Paid", 3), ("Unpaid", 2)]
        self.assertEqual(self.finish(Run(self, *STATE)), self.expected)

    def test_a_replay_repeats_the_wait_of_a_watermark(self):
        self.write()
        self.path("rules.vpl", sources() + backlog.rules().replace(".partition_by", ".watermark(out_of_order: 0s) .partition_by"))
        self.assertEqual(self.finish(Run(self, "--record", "recording")), self.expected)
        self.assertEqual([json.loads(line) for line in self.run_program("replay", "recording").stdout.splitlines()], self.rows())
        self.run_program("verify", "recording")

    def test_the_journal_of_a_release_replays_in_arrival_order(self):
        """It has the orders 1 and 2, a minute apart, and then their payments."""
        (example,) = STORED.glob("*/arrival-order.tar.gz")
        unpack(example, self.folder.name)
        self.expected = [("Paid", 2), ("Unpaid", 1)]
        self.assertEqual(self.finish(Run(self, *STATE)), self.expected)

    def test_stored_offsets_of_a_glob_and_a_retained_message_resume(self):
        (example,) = STORED.glob("*/offsets.tar.gz")
        unpack(example, self.folder.name)
        broker, rules = self.broker(), pathlib.Path(self.path("rules.vpl"))
        rules.write_text(re.sub(r"port: \d+", f"port: {broker.port}", rules.read_text()))
        for topic, number in ("a", 1), ("b", 3):
            broker.publish(topic, json.dumps({"id": number}), "-r")
        self.path("one.log", '{"id": 2}\n{"id": 4}\n')
        run = Run(self, *STATE)
        wait_until(lambda: {3, 4} <= {row["id"] for row in self.rows()}, "the new events")
        self.assertEqual(run.stop(), 0)
        self.assertEqual(sorted(row["id"] for row in self.rows()), [3, 4])

    def test_waiting_events_survive_a_reload_and_a_move_while_the_api_responds(self):
        shop, bank = self.broker(), self.broker()
        bank.crash()
        shop.keep_for("reader", "results")
        events, expected = backlog.shop(50)
        for kind in "Order", "Payment":
            shop.publish(kind, json.dumps([event for event in events if event["event_type"] == kind]), "-r")
        program = backlog.rules().replace('file(path: "out.jsonl")', f'mqtt(host: "127.0.0.1", port: {shop.port}, topic: "results")')
        for name, kind, broker in ("Orders", "Order", shop), ("Payments", "Payment", shop), ("More", "Payment", bank):
            program += f'connector {name}In = mqtt(host: "127.0.0.1", port: {broker.port})\nstream {name} = {kind}.from({name}In, topic: "{kind}")\n'
        one, two = Machine(self, "one"), Machine(self, "two")
        one.deploy(program)
        wait_until(lambda: "blocked the other input" in one.command("status").stdout, "the health issue")
        self.assertEqual(one.post("reload", {"source": program + "stream Echo = T .emit(v: v)\n"}).status, 200)
        self.assertEqual([row["v"] for row in one.inject("rules", "T", v=7)], [7])
        one.command("move", "rules", "--to", two.url)
        bank.start()
        wait_until(lambda: "open alerts" in two.command("status").stdout, "the first results")
        rows = [json.loads(line.split(" ", 2)[2]) for line in shop.fetch("reader", "results", 350)]
        self.assertEqual(backlog.results(rows), expected)

    def test_invalid_settings_are_errors(self):
        conflict = sources(", order: time") + "stream More = Order.from(OrderLog, order: arrival)\n"
        for program, words in (sources(", order: fast"), ("`order`", "fast")), (sources(", max_wait: 5"), ("`max_wait`", "5")), (conflict, ("two values", "`order`")):
            done = self.run_program("check", self.path("rules.vpl", program + backlog.rules()), code=1)
            assert_names(done.stdout + done.stderr, *words)


if __name__ == "__main__":
    main()
