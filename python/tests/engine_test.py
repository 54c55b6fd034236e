"""Running programs, and misusing the engine."""
import ctypes
import datetime as dt
import gc
import logging
import os
import pathlib
import pickle
import signal
import subprocess
import sys
import threading
import warnings
from unittest import mock

import pandas as pd
import pyarrow as pa
import varpulis
from program import Program, main

HOT = "stream Hot = T .where(v > 90) .emit(v: v)"
PAIR = "stream Pair = A as a -> B as b .within(1m) .emit(a: a.v, b: b.v)"
EXHAUST_MEMORY = """
import resource, sys, varpulis
program = varpulis.compile("stream A = T .emit(n: len(reverse(range(0, v))))\\nstream B = T .emit(v: v)")
engine = program.engine(workers=int(sys.argv[1]))
limit = int(open("/proc/self/statm").read().split()[0]) * resource.getpagesize() + (32 << 20)
resource.setrlimit(resource.RLIMIT_AS, (limit, limit))
engine.feed({"event_type": "T", "timestamp": "2026-03-02T09:00:00Z", "v": 9_000_000})
engine.finish()
"""
# On one processor, a new thread does not run until its creator waits.
PAGES_ADDED_AFTER_START = """
import os, time, varpulis
os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
pages = lambda: int(open("/proc/self/statm").read().split()[0])
engine = varpulis.compile("".join(f"stream S{i} = T .emit(v: v)\\n" for i in range(6))).engine(workers=6)
before = pages()
time.sleep(0.2)
print(pages() - before)
"""
START = dt.datetime(2026, 3, 2, 9, tzinfo=dt.UTC)


def event(event_type, second, **fields):
    return {"event_type": event_type, "timestamp": START + dt.timedelta(seconds=second), **fields}


class Running(Program):
    def test_a_compile_error_is_that_of_the_command(self):
        path = self.path("bad.vpl", "stream S = T .wher(v > 1)\n")
        with self.assertRaises(varpulis.CompileError) as raised:
            varpulis.compile(path)
        error = pickle.loads(pickle.dumps(raised.exception))
        self.assertIn(str(error), self.run_program("run", path, code=1).stderr)
        self.assertEqual([(each.code, each.line, each.column) for each in error.diagnostics], [("E152", 1, 15)])

    def test_a_failed_allocation_raises_memory_error(self):
        for workers in ("1", "2"):
            done = subprocess.run([sys.executable, "-c", EXHAUST_MEMORY, workers], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("MemoryError: out of memory", done.stderr)

    def test_workers_allocate_their_thread_storage_before_the_engine_is_returned(self):
        done = subprocess.run([sys.executable, "-c", PAGES_ADDED_AFTER_START], capture_output=True, text=True, timeout=60, check=True)
        self.assertEqual(done.stdout, "0\n")

    def test_a_match_spans_a_saved_state(self):
        program = varpulis.compile(PAIR)
        engine = program.engine()
        self.assertEqual(engine.feed(event("A", 0, v=1)), [])
        engine = program.engine(state=engine.save())
        self.assertEqual(engine.feed(event("B", 5, v=2)), [event("Pair", 5, a=1, b=2)])
        self.assertEqual((engine.finish(), engine.counters["events"]), ([], 2))

    def test_advancing_time_fires_a_timeout(self):
        engine = varpulis.compile("stream Lost = A as a -> NOT B .partition_by(v) .within(1m) .emit(v: a.v)").engine()
        engine.feed(event("A", 0, v=1))
        self.assertEqual(engine.advance_time("2026-03-02T09:00:59Z"), [])
        self.assertEqual(engine.advance_time("2026-03-02T09:05:00Z"), [event("Lost", 60, v=1, _inferred=True)])

    def test_inputs_of_all_kinds_are_merged_and_sorted(self):
        data = {"A": pa.table({"at": [START + dt.timedelta(seconds=s) for s in (3, 0)], "v": [3, 0]}),
                "B": iter([event("B", 1, v=1)]),
                "C": pathlib.Path(self.path("c.csv", "timestamp,v\n2026-03-02 09:00:02,2\n")),
                "D": b'{"timestamp": "2026-03-02T09:00:04Z", "v": 4}'}
        result = varpulis.run("stream S = merge(A, B, C, D) .emit(v: v)", data, time={"A": "at"}, order="time")
        self.assertEqual(result.to_list(), [event("S", i, v=i) for i in range(5)])

    def test_losses_warn_but_expired_matches_do_not(self):
        with self.assertWarns(varpulis.VarpulisWarning) as caught:
            result = varpulis.run(HOT, pa.table({"w": [1]}), event_type="T")
        self.assertEqual((caught.filename, str(caught.warning)), (__file__, result.warnings[0]))
        self.assertIn(result.counters["losses"][0], result.warnings)
        self.assertEqual(varpulis.run(PAIR, [event("A", 0, v=1), event("B", 99, v=1), event("A", 99, v=1)]).warnings, [])

    def test_disorder_between_calls_is_counted(self):
        engine = varpulis.compile(PAIR).engine()
        for second in (5, 3, 4):
            engine.feed(event("A", second, v=1))
        self.assertEqual(engine.counters["input"]["times_back"], 1)

    def test_alerts_logs_and_matches(self):
        source = PAIR + ' .alert(message: "pair", severity: "high") .log(level: "warn", message: "seen")'
        with self.assertLogs("varpulis", logging.WARNING):
            result = varpulis.run(source, [event("A", 0, v="<b>"), event("B", 1, v=2)], matches=True)
        self.assertEqual(result.alerts, [varpulis.Alert("Pair", "high", "pair")])
        self.assertEqual([each["fields"] for each in result.matches[0].events], [{"v": "<b>"}, {"v": 2}])
        self.assertIn("image/svg+xml", result._repr_html_())
        self.assertNotIn("<b>", result._repr_html_())

    def test_a_lookup_resolves_the_environment(self):
        source = 'connector Names = file(path: "${env:NAMES}")\nstream S = T .enrich(Names, key: id, fields: [name]) .emit(name: name)'
        with self.assertRaisesRegex(varpulis.CompileError, "NAMES"):
            varpulis.compile(source)
        with mock.patch.dict(os.environ, NAMES=self.path("names.csv", "id,name\n1,pump\n")):
            self.assertEqual(varpulis.run(source, [event("T", 0, id=1)]).to_list(), [event("S", 0, name="pump")])


class Misuse(Program):
    def test_bad_input_names_its_fault_and_leaves_the_engine_usable(self):
        def failing(item):
            yield item
            raise ZeroDivisionError("from the iterator")

        cyclic = {}
        cyclic["self"] = cyclic
        batch = pa.record_batch({"v": [1]})
        engine = varpulis.compile(HOT).engine()
        for data, options, error, text in [
            (batch, {"time": "ts"}, varpulis.InputError, "`ts`.*columns are v"),
            ([{"v": 1}], {"time": "ts"}, varpulis.InputError, "`ts`"),
            (batch, {"event_type": None}, varpulis.InputError, "event_type"),
            ({"v": 1}, {"event_type": None}, varpulis.InputError, "event_type"),
            (batch, {"time_zon": "UTC"}, varpulis.InputError, "time-zone"),
            (batch, {"time_zone": "Mars"}, varpulis.InputError, "Mars"),
            (pd.DataFrame({"v": [1, "a"]}), {}, varpulis.InputError, "column v"),
            (pa.table([[1], [2]], ["v", "v"]), {}, varpulis.InputError, "duplicate"),
            (pa.chunked_array([[1]]), {}, varpulis.InputError, "single column"),
            ({"v": object()}, {}, varpulis.InputError, "object"),
            ({"v": "\ud800"}, {}, varpulis.InputError, "surrogate"),
            ({"v": "x" * 2**21}, {}, varpulis.InputError, "too long"),
            ({"v": START.replace(year=3000)}, {}, varpulis.InputError, "out of range"),
            (cyclic, {}, varpulis.InputError, "recursion"),
            (failing({"v": 99}), {}, ZeroDivisionError, "from the iterator"),
            (pa.RecordBatchReader.from_batches(batch.schema, failing(batch)), {}, varpulis.InputError, "from the iterator"),
            (mock.Mock(__arrow_c_stream__=lambda: 7), {}, TypeError, "capsule"),
            ([1], {}, TypeError, "dict"),
            (None, {}, TypeError, "None"),
            (self.path("absent.csv"), {}, FileNotFoundError, "absent.csv"),
        ]:
            with self.subTest(text), self.assertRaisesRegex(error, text):
                engine.feed(data, **{"event_type": "T"} | options)
        self.assertEqual(engine.feed(event("T", 0, v=91)), [event("Hot", 0, v=91)])

    def test_use_after_finish(self):
        engine = varpulis.compile(HOT).engine()
        engine.finish()
        for call in (engine.finish, engine.save, lambda: engine.feed([]), lambda: engine.advance_time(0)):
            self.assertRaisesRegex(varpulis.EngineStateError, "finished", call)

    def test_a_truncated_state_is_rejected(self):
        program = varpulis.compile(PAIR)
        state = program.engine().save()
        for size in range(len(state)):
            self.assertRaises(varpulis.InputError, program.engine, state=state[:size])

    def test_a_warning_that_raises_loses_no_output(self):
        engine = varpulis.compile(HOT).engine()
        with warnings.catch_warnings(action="error"), self.assertRaises(varpulis.VarpulisWarning):
            engine.feed([event("T", 0, v=99), event("T", 1)])
        with warnings.catch_warnings(action="error"):
            self.assertRaises(varpulis.VarpulisWarning, engine.finish)
        self.assertEqual(engine.finish(), [event("Hot", 0, v=99)])

    def test_another_thread_runs_is_rejected_and_interrupts(self):
        engine = varpulis.compile(HOT).engine()
        os.mkfifo(pipe := self.path("endless.jsonl"))
        errors = []

        def write():
            try:
                with open(pipe, "wb", buffering=0) as file:  # returns once the engine has opened it
                    try:
                        engine.save()
                    except varpulis.EngineStateError as error:
                        errors.append(error)
                    signal.raise_signal(signal.SIGINT)
                    file.writelines(b'{"event_type": "T", "v": 1}\n' * 1000 for _ in range(100_000))
            except BrokenPipeError as error:
                errors.append(error)

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        writer = threading.Thread(target=write)
        writer.start()
        self.assertRaises(KeyboardInterrupt, engine.feed, pipe)
        writer.join()
        self.assertEqual(list(map(type, errors)), [varpulis.EngineStateError, BrokenPipeError])
        self.assertEqual(len(engine.feed(event("T", 0, v=91))), 1)

    def test_the_interpreter_exits_while_a_daemon_thread_feeds(self):
        subprocess.run([sys.executable, "-c", f"""if True:
            import threading, varpulis
            started = threading.Event()
            def work():
                while True:
                    varpulis.run({HOT!r}, [{{"event_type": "T", "v": 99}}])
                    started.set()
            threading.Thread(target=work, daemon=True).start()
            started.wait()"""], check=True, timeout=60)


class Memory(Program):
    def test_ten_thousand_runs_leak_nothing(self):
        class Mallinfo(ctypes.Structure):
            _fields_ = [("counts", ctypes.c_size_t * 10)]

        mallinfo = ctypes.CDLL(None).mallinfo2
        mallinfo.restype = Mallinfo

        def usage_after(runs):
            for i in range(runs):
                table = pa.table({"v": [99], "text": ["longer than twelve bytes"], "list": [[1]]})
                result = varpulis.run("stream S = T .emit()", table if i % 2 else table.to_pylist(), event_type="T")["S"]
                (result.to_arrow, result.to_list, result.__arrow_c_stream__)[i % 3]()
                if i % 5 == 0:
                    self.assertRaises(varpulis.InputError, varpulis.run, HOT, table, event_type="T", time="absent")
            gc.collect()
            counts = mallinfo().counts
            return counts[4] + counts[7], sys.getallocatedblocks(), pa.total_allocated_bytes()  # hblkhd and uordblks

        before, after = usage_after(500), usage_after(10_000)
        # The smallest leak in a fifth of the runs would be 64,000 bytes or 2,000 objects.
        self.assertLess(after[0] - before[0], 50_000)
        self.assertLess(after[1] - before[1], 1000)
        self.assertEqual(after[2], before[2])


if __name__ == "__main__":
    main()
