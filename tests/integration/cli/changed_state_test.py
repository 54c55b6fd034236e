"""Programs resume from the checkpoint of another version of the program, or of an earlier release."""
import json
import pathlib
import shutil

from program import Program, assert_names, main
from stored_test import STORED, unpack


class Resuming(Program):
    def resume(self, rules, events, *options, state="state"):
        """The rows of a run that continues the checkpoint. Each call has an input file of its own."""
        self.path("rules.vpl", rules + "\n")
        name = f"{len(list(pathlib.Path(self.folder.name).glob('*.evt')))}.evt"
        self.path(name, events.replace("; ", "\n") + "\n")
        done = self.run_program("run", "rules.vpl", name, "--checkpoint-dir", state, *options)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        return [{key: value for key, value in row.items() if key not in ("event_type", "timestamp")} for row in rows]

    def released(self, name):
        """The program and the state directory of a checkpoint from before keys stayed with their rows."""
        unpack(STORED / "0c655feb" / "undivided.tar.gz", self.folder.name)
        return pathlib.Path(self.path(f"{name}/program.vpl")).read_text(encoding="utf-8").strip(), f"{name}/state"


class InheritedKeys(Resuming):
    """Each checkpoint has a Fail and a Login of ann at 1s and 2s, and of bob at 3s and 4s."""

    EVENTS = '@5s Fail {user: "ann"}; @6s Login {user: "ann"}; @7s Fail {user: "ann"}; @8s Login {user: "ann"}'

    def check(self, name, wanted, *reason):
        for workers in ("1", "3"):
            with self.subTest(name, workers=workers):
                rules, state = self.released(name)
                assert_names(self.run_program("plan", f"{name}/program.vpl", "--state", state).stdout, *reason)
                self.assertCountEqual(self.resume(rules, self.EVENTS, "--workers", workers, state=state), wanted)
                self.assertIn("unchanged", self.run_program("plan", f"{name}/program.vpl", "--state", state).stdout)
                shutil.rmtree(self.path(name))

    def test_an_open_window_is_emitted_as_stored(self):
        for name in ("tumbling", "session", "hopping", "fork", "selected"):
            self.check(name, [{"key": "default", "n": 2}, {"key": "ann", "n": 2}], "window(", "as stored")
        # The last Login was still waiting for the watermark.
        self.check("watermark", [{"key": "default", "n": 1}, {"key": "bob", "n": 1}, {"key": "ann", "n": 2}], "window(", "as stored")
        self.check("rows", [{"user": user} for user in ("ann", "bob", "ann", "ann")], "window(", "as stored")

    def test_throttle_and_prev_restart(self):
        self.check("throttle", [{"user": "ann"}], "state reset", "throttle")
        self.check("per", [{"user": "ann"}], "state reset", "throttle")
        self.check("prev", [{"before": None}, {"before": "ann"}], "state reset", "prev(")


class ChangedAggregates(Resuming):
    WINDOWS = (
        ".watermark(out_of_order: 5s) .window(10s)",
        ".watermark(out_of_order: 0s) .window(10s)",
        ".watermark(out_of_order: 5s) .window(session: 10s)",
        ".watermark(out_of_order: 0s) .partition_by(k) .window(session: 10s)",
        ".watermark(per_key: 1h) .partition_by(k) .window(10s)",
        ".partition_by(k) .window(10s, align: true, empty: true)",
    )
    BEFORE = "@1s Sale {k: 1, v: 9, w: 7}; @2s Sale {k: 1, v: 1, w: 7}"

    @staticmethod
    def rules(window, items):
        names = ", ".join(item.split(":")[0] for item in items.split(", "))
        return f"stream S = Sale {window} .aggregate({items}) .select({names}) .emit()"

    def test_an_added_aggregate_keeps_the_others(self):
        for number, window in enumerate(self.WINDOWS):
            with self.subTest(window):
                state = f"state{number}"
                self.resume(self.rules(window, "total: sum(v)"), self.BEFORE, state=state)
                # The new argument comes first, and the mark has to survive another checkpoint.
                changed = self.rules(window, "top: max(w), total: sum(v)")
                self.resume(changed, "@3s Sale {k: 1, v: 2, w: 3}", state=state)
                self.assertEqual(self.resume(changed, "@15s Sale {k: 1, v: 5, w: 4}", "--workers", "3", state=state),
                                 [{"top": 3, "total": 12, "_partial": True}, {"top": 4, "total": 5}])

    def test_overlapping_windows_are_partial_until_the_rows_have_left(self):
        for number, window in enumerate((".watermark(out_of_order: 0s) .window(10s, sliding: 5s)", ".window(10s, sliding: 5s, align: true)")):
            with self.subTest(window):
                state = f"state{number}"
                self.resume(self.rules(window, "total: sum(v)"), "@1s Sale {v: 9, w: 7}; @6s Sale {v: 1, w: 7}", state=state)
                rows = self.resume(self.rules(window, "other: sum(w), total: sum(v)"), "@7s Sale {v: 2, w: 3}; @11s Sale {v: 5, w: 4}", state=state)
                self.assertEqual(rows, [{"other": 3, "total": 12, "_partial": True}, {"other": 7, "total": 8, "_partial": True}, {"other": 4, "total": 5}])

    def test_adding_or_removing_the_operator_resets_the_window(self):
        for number, source in enumerate(("Sale", "Sale as s -> Paid .partition_by(k) .select(v: s.v)")):
            rows, sums = (f"stream S = {source} .window(10s) {end} .emit(v: v)" for end in ("", ".aggregate(v: sum(v))"))
            for order, (old, new) in enumerate(((rows, sums), (sums, rows))):
                with self.subTest(new):
                    state = f"state{number}{order}"
                    self.resume(old, "@1s Sale {k: 1, v: 9}; @1s Paid {k: 1}", state=state)
                    self.assertEqual(self.resume(new, "@2s Sale {k: 1, v: 2}; @2s Paid {k: 1}", state=state), [{"v": 2}])

    def test_stored_values_serve_a_new_aggregate(self):
        window = self.WINDOWS[0]
        self.resume(self.rules(window, "other: sum(w), total: sum(v)"), self.BEFORE)
        self.assertEqual(self.resume(self.rules(window, "total: sum(v), top: max(v)"), "@3s Sale {v: 2}"), [{"total": 12, "top": 9}])

    def test_the_checkpoint_of_an_earlier_release(self):
        _, state = self.released("aggregates")  # `other: sum(w), total: sum(v)` over BEFORE
        rows = self.resume(self.rules(self.WINDOWS[0], "total: sum(v), top: max(v)"), "@3s Sale {v: 2}", state=state)
        self.assertEqual(rows, [{"total": 12, "top": 9}])


class ChangedJoinReaders(Resuming):
    JOINS = (
        "join(Order, Payment) .on(Order.id == Payment.id) .window(1m)",
        "join(Order, Payment) .on(Order.id == Payment.id, pairs: all) .window(1m)",
        "left_join(Order, Payment) .on(Order.id == Payment.id, unmatched: at_expiry) .window(1m)",
        "full_join(Order, Payment) .on(Order.id == Payment.id, unmatched: at_expiry) .window(1m)",
        "asof_join(Order, Payment) .on(Order.id == Payment.id, before: 1m)",
    )

    def test_a_field_that_was_not_stored_is_omitted(self):
        for number, join in enumerate(self.JOINS):
            with self.subTest(join):
                state = f"state{number}"
                rules = f"stream Both = {join}\nstream Bill = Both .emit({{}})"
                self.resume(rules.format("id: id, fee: fee"), "@1s Order {id: 1, sum: 90}", state=state)
                changed = rules.format("id: id, fee: fee, sum: sum")
                self.resume(changed, "@1s Order {id: 2, sum: 80}", state=state)
                rows = self.resume(changed, "@1s Payment {id: 1, sum: 2, fee: 5}; @1s Payment {id: 2, sum: 3, fee: 6}", "--workers", "3", state=state)
                self.assertEqual(rows, [{"id": 1, "fee": 5}, {"id": 2, "fee": 6, "sum": 80}])

    def test_whole_rows_have_no_mark(self):
        rules = f"stream Both = {self.JOINS[0]} .emit({{}})"
        self.resume(rules.format("fee: fee"), "@1s Order {id: 1, sum: 90}")
        self.assertEqual(self.resume(rules.format(""), "@3s Payment {id: 1, sum: 2}"), [{"Payment.id": 1, "Payment.sum": 2, "id": 1}])

    def test_the_checkpoint_of_an_earlier_release(self):
        rules, state = self.released("join")  # has Order {id: 1, sum: 90}
        self.assertEqual(self.resume(rules + " .limit(5)", "@3s Payment {id: 1, sum: 2}", state=state), [{"id": 1, "sum": 90}])


if __name__ == "__main__":
    main()
