"""Avro values keep their types in files, through the journal, and in what a sink writes."""
import base64
import datetime
import json
import math
import pathlib
from decimal import Decimal

from api import Api
from arrow_tables import TableProgram
from binary_messages import BrokerPipeline, Pipeline, fields_of, varint
from connectors import Run
from program import assert_names, main
from random_schemas import avro_bytes, avro_record, avro_value
from stored_test import STORED, unpack
from typed_tables import SIMS, START, logical

TIME, LOCAL = logical("long", "timestamp-millis"), logical("long", "local-timestamp-millis")
WIDE, FINE = logical("bytes", "decimal", precision=25, scale=0), logical("bytes", "decimal", precision=38, scale=18)
DUE = START.replace(tzinfo=datetime.UTC)
PAID = DUE + datetime.timedelta(milliseconds=500)
BOTH_PATHS = ("", "x" * 200_000)  # a row that may exceed a limit is decoded from its JSON line


class Files(TableProgram):
    def avro(self, name, rows, **types):
        import fastavro
        path = pathlib.Path(self.path(name))
        path.parent.mkdir(exist_ok=True)
        with path.open("wb") as file:
            fastavro.writer(file, avro_record("R", **types), [dict(zip(types, row, strict=True)) for row in rows])

    def test_a_timestamp_is_a_time_and_still_its_text(self):
        self.avro("T.avro", [(PAID, DUE, [DUE, PAID], x) for x in BOTH_PATHS], paid=TIME, due=["null", TIME], all={"type": "array", "items": TIME}, x="string")
        rules = """stream S = T .emit(later: paid > due, ms: (paid - due) / 1ms, nested: all[1] > all[0], paid: paid, day: substring(paid, 0, 10),
                                      same: due == "2026-03-02T09:00:00Z", since: paid > "2026-03-02", joined: "at " + due)"""
        self.assertEqual([fields_of(row) for row in self.outputs(rules, "T.avro", "--time-field", "none")], 2 * [
            {"later": True, "ms": 500, "nested": True, "paid": "2026-03-02T09:00:00.500Z", "day": "2026-03-02", "same": True, "since": True,
             "joined": "at 2026-03-02T09:00:00Z"}])
        self.outputs("stream S = T .window(2) .aggregate(a: max(paid), b: avg(due)) .emit()", "T.avro")
        assert_names(self.said, "`due` that have the type timestamp")
        self.assertNotIn("`paid` that have", self.said)

    def test_a_local_timestamp_is_in_the_zone_of_the_input(self):
        self.avro("T.avro", [(DUE, START, x) for x in BOTH_PATHS], timestamp=TIME, local=LOCAL, x="string")
        rules = "stream S = T .emit(hours: (event_time() - local) / 1h)"
        self.assertEqual(self.column("hours", "T.avro", "--time-zone", "Asia/Tokyo", rules=rules), [9, 9])

    def test_json_in_bytes_is_parsed_and_still_base64(self):
        body = b'{"level": 1}'
        self.avro("T.avro", [(body, x) for x in BOTH_PATHS], Body="bytes", x="string")
        self.assertEqual([fields_of(row) for row in self.outputs("stream S = T .emit(level: parse_json(Body).level, text: Body)", "T.avro")],
                         2 * [{"level": 1, "text": base64.b64encode(body).decode()}])

    def test_a_typed_column_named_data_is_a_field(self):
        self.avro("T.avro", [("T", i, b"[%d]" % i) for i in range(40)], event_type="string", id="int", data="bytes")
        found = self.outputs("stream S = T .emit(id: id, first: parse_json(data)[0])", "T.avro")
        self.assertEqual([fields_of(row) for row in found], [{"id": i, "first": i} for i in range(40)])
        row = {"event_type": "T", "id": 1, "data": {"$varpulis": "time", "value": "2026-03-02 00:00:00"}}
        self.path("T.jsonl", "".join(json.dumps(each) + "\n" for each in [row] * 40 + [row | {"_event_type": "T"}]))
        self.assertEqual([(each.get("id"), each.get("data")) for each in self.outputs("stream S = T .emit()", "T.jsonl")], 41 * [(1, "2026-03-02 00:00:00")])

    def test_each_rounded_decimal_is_counted_once(self):
        self.avro("T.avro", [(Decimal(text), x) for text in ("0.1", "1.000000000000000001") for x in BOTH_PATHS], d=FINE, x="string")
        for order in ([], ["--order", "time"]):
            self.assertEqual(self.column("d", "T.avro", "--stats=json", *order), [0.1, 0.1, 1.0, 1.0])
            self.assertEqual(json.loads(self.said.splitlines()[-1])["input"]["decimals_rounded"], 2)

    def test_a_duration_without_months_compares_with_a_duration(self):
        spans = [b"".join(part.to_bytes(4, "little") for part in parts) for parts in ((0, 1, 500), (0, 0, 500))]
        self.avro("T.avro", [(span, x) for span in spans for x in BOTH_PATHS], took=logical("fixed", "duration", size=12) | {"name": "D"}, x="string")
        self.assertEqual(self.column("v", "T.avro", rules="stream S = T .emit(v: took == 1d + 500ms)"), [True, True, False, False])
        self.assertEqual(self.column("v", "T.avro", rules="stream S = T .emit(v: took.days)"), [1, 1, 0, 0])

    def test_nan_is_null_and_counted(self):
        self.avro("T.avro", [(math.nan, [math.inf, 1], x) for x in BOTH_PATHS], a="double", b={"type": "array", "items": "float"}, x="string")
        self.assertEqual([(row["a"], row["b"]) for row in self.outputs("stream S = T .emit()", "T.avro", "--stats=json")], 2 * [(None, [None, 1])])
        self.assertEqual(json.loads(self.said.splitlines()[-1])["input"]["values_not_finite"], 4)

    def test_types_and_times_are_found_as_in_json(self):
        days = [f"{day}/03/2026 09:00:00" for day in [2] * 700 + [14]]
        tables = [({"timestamp": ["null", "long"]}, [[1772442000], [None], [1772442002000], [1772442001]]),
                  ({"ts": "double"}, [[1772442000.25], [1772442001.5]]),
                  ({"timestamp": "string", "note": "string"}, [[day, "x" * 50] for day in days]),
                  ({"meta": avro_record("M", time="string")}, [[{"time": f"2026-03-02T09:00:0{i}Z"}] for i in range(3)]),
                  ({"event_type": ["null", "string"], "timestamp": "string", "v": "int"},
                   [["U", "2026-03-02T09:00:00Z", 1], [None, "2026-03-02T09:00:01Z", 2], ["T", "soon", 3], ["T", "2026-03-02T09:00:02Z", 4]]),
                  ({"event_type": "string", "data": avro_record("D", v="int")}, [["U", {"v": 1}]])]
        for types, rows in tables:
            self.avro("T.avro", rows, **types)
            self.path("T.jsonl", "".join(json.dumps(dict(zip(types, row, strict=True))) + "\n" for row in rows))
            for options in (["--batch-size", "1"], [], ["--order", "time"]):
                with self.subTest(types=types, options=options):
                    found, wanted = (self.outputs("stream S = T .emit()\nstream V = U .emit()", name, "--event-type", "T", *options) for name in ("T.avro", "T.jsonl"))
                    self.assertEqual((len(found), found), (len(rows), wanted))

    def test_records_selects_an_array_in_each_row(self):
        self.avro("T.avro", [([{"paid": PAID, "due": DUE}] * 2,)], items={"type": "array", "items": avro_record("I", paid=TIME, due=TIME)})
        self.assertEqual(self.column("later", "T.avro", "--records", "items", rules="stream S = T .emit(later: paid > due)"), [True, True])

    def test_files_that_disagree_about_a_column_are_reported(self):
        self.avro("T/a.avro", [(1,)], id="long")
        self.avro("T/b.avro", [("1",)], id=["null", "string"])
        self.assertEqual(self.column("id", "T"), [1, "1"])
        assert_names(self.said, "`id` has type int in T/a.avro but string in T/b.avro")

    def test_uploaded_history_has_the_keys_and_times_of_live_events(self):
        self.avro("T.avro", [(DUE, Decimal(sim), PAID, DUE) for sim in SIMS], timestamp=TIME, sim=WIDE, paid=TIME, due=TIME)
        self.path("rules.vpl", "stream S = T .window(4) .aggregate(sims: count_distinct(sim), late: count_if(paid > due)) .emit()")
        api = Api(self, "--state-dir", "state")
        self.run_program("deploy", "--server", api.url, "--file", "rules.vpl", "--name", "rules", "--backfill", "T.avro")
        (row,) = api.inject("rules", "T", sim=str(SIMS[0]))
        self.assertEqual((row["sims"], row["late"]), (3, 3))

    def test_other_objects_are_not_annotations(self):
        objects = [{"$varpulis": "time"}, {"$varpulis": "time", "value": "2026-03-02", "more": 1}, {"$date": "time", "value": 1}, {"$varpulis": 1, "value": [1]}]
        self.path("T.jsonl", "".join(json.dumps({"event_type": "T", "x": each}) + "\n" for each in objects))
        self.assertEqual(self.column("x", "T.jsonl"), objects)


class Stored(Pipeline):
    def test_annotations_in_a_journal_are_read(self):
        unpack(STORED / "9a9b93a3/annotations.tar.gz", self.folder.name)
        self.live = Run(self, "--state-dir", "state")
        self.assertEqual([fields_of(row) for row in self.rows(1)], [{"sim": SIMS[0], "n": 7}])


class Messages(BrokerPipeline):
    def test_typed_values_in_a_partial_match_survive_a_restart(self):
        schema = avro_record("R", sim=WIDE, at=TIME, body="bytes")
        self.path("s", json.dumps(schema))
        rules = """stream Seen = T.from(Bus, topic: "in") .emit(sim: sim) .to(Out)
                   stream S = T as a -> T where sim == a.sim and at > a.at and len(parse_json(a.body)) == 1 as b .within(1h)
                       .emit(sim: a.sim, at: b.at, body: a.body) .to(Bus, topic: "out/s")"""
        rows = [{"sim": Decimal(sim), "at": at, "body": b"[1]"} for at in (DUE, PAID) for sim in SIMS]
        for end in (3, 6):
            self.connect('format: "avro", schema: "s"', rules)
            self.publish(("in", avro_bytes(schema, row)) for row in rows[end - 3:end])
            self.rows(end)
            self.assertEqual(self.live.stop(), 0)
        self.assertEqual([avro_value(schema, each) for each in self.received(3)["out/s"]], rows[3:])

    def test_an_unsigned_protobuf_integer_is_written_back_exactly(self):
        self.path("s.proto", 'syntax = "proto3"; message R { uint64 n = 1; }')
        self.connect('format: "protobuf", schema: "s.proto"', 'stream S = T.from(Bus, topic: "in") .emit(n: n) .to(Bus, topic: "out/s")')
        payloads = [b"\x08" + varint(n) for n in (5, 2**63 + 1, 2**64 - 1)]
        self.publish(("in", each) for each in payloads)
        self.assertEqual(self.received(3)["out/s"], payloads)

    def test_message_pack_has_the_same_mapping(self):
        self.connect('format: "msgpack"', 'stream S = T.from(Bus, topic: "in") .emit(later: p > d, n: n, x: x) .to(Out)')
        self.publish([("in", b"\x84\xa1p\xd7\xff" + (500_000_000 << 34 | 60).to_bytes(8) + b"\xa1d\xd6\xff" + (60).to_bytes(4)
                       + b"\xa1n\xcf" + b"\xff" * 8 + b"\xa1x\xca\x3f\x33\x33\x33")])
        self.assertEqual(fields_of(self.rows(1)[0]), {"later": True, "n": 2**64 - 1, "x": 0.7})


if __name__ == "__main__":
    main()
