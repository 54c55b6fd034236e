"""Registry outages, dead letters, replay, schema evolution and Debezium.   usage: schema_registry_test.py PROGRAM"""
import base64
import json
import pathlib
import ssl
import struct
import subprocess

from api import Api
from binary_messages import BrokerPipeline, Registry, fields_of, framed, raw_of, varint
from program import Row, assert_names, main
from random_schemas import as_json, avro_bytes, avro_record, avro_value
from waiting import wait_until

PROGRAMS = "/api/v1/pipelines"
READ = 'stream S = T.from(Bus, topic: "in") .emit() .to(Out)'
WRITE = 'stream S = T.from(Bus, topic: "in", format: "json") .emit() .to(Bus, topic: "out/s")'
FIRST = avro_record("R", id="long")
SECOND = avro_record("R", note="string", id="long")
PLACE = 'syntax = "proto3"; package geo; message Place { string city = 1; }'
SHOP = """syntax = "proto2"; package shop; import "geo/place.proto"; import "confluent/type/decimal.proto"; import "google/protobuf/duration.proto";
message Other {}
message Outer { message Order { optional geo.Place place = 1; optional sint32 n = 2 [default = -4];
  optional confluent.type.Decimal price = 3; optional google.protobuf.Duration wait = 4; } }"""
ORDER = b"\x0a\x06\x0a\x04Oslo\x1a\x06\x0a\x02\x04\xd2\x18\x02\x22\x04\x08\x03\x10\x00"
NESTED = 'syntax = "proto3"; message Outer { map<string, string> tags = 1; message First { int64 customer = 1; } message Second { int64 amount = 1; } }'
CONTEXTS = READ + """
stream A = U.from(Bus, topic: "orders") .emit() .to(Out)
stream M = P.from(Bus, topic: "spBv1.0/#", format: "sparkplug") .emit(c: value.c) .to(Out)"""
AMOUNT = b"\x08" + varint(2500)
NUMERIC = avro_record("R", amount=["null", avro_record("io.debezium.data.VariableScaleDecimal", scale="int", value="bytes")])


class WithRegistry(BrokerPipeline):
    def setUp(self) -> None:
        super().setUp()
        self.registry = Registry(self)
        self.avro = f'format: "avro", {self.registry.parameter}'

    def send(self, *payloads: bytes | Row) -> None:
        self.publish(("in", each if isinstance(each, bytes) else json.dumps(each).encode()) for each in payloads)

    def message(self, schema: Row, **values: object) -> bytes:
        return framed(self.registry.add(schema), avro_bytes(schema, values))

    def events(self, count: int) -> list[Row]:
        return [fields_of(row) for row in self.rows(count)]


class Sources(WithRegistry):
    def test_an_outage_delays_messages_and_keeps_their_order(self) -> None:
        known, new = self.message(FIRST, id=1), self.message(SECOND, id=2, note="n" * 100_000)
        self.connect(self.avro, READ.replace("emit()", "emit(id: id)"))
        self.send(known)
        self.rows(1)
        self.registry.failure = 503
        self.send(known)
        self.rows(2)
        self.send(*[new, known] * 70)  # more than the source holds
        self.wait(lambda: "status 503" in self.live.said())
        self.registry.failure = 404  # a wrong URL
        self.wait(lambda: "status 404" in self.live.said())
        self.assertEqual(len(self.rows(2)), 2)
        self.registry.failure = 0
        self.assertEqual([row["id"] for row in self.rows(142)], [1, 1] + [2, 1] * 70)
        self.assertEqual(self.registry.requests.count("/schemas/ids/1?subject=in-value"), 1)

    def test_bad_messages_become_dead_letters_with_their_bytes(self) -> None:
        good = self.message(SECOND, id=1, note="n")
        bad = {framed(99, b"\xff\n"): "ID 99", good[:-1]: "truncated", good + b"\0": "bytes remain", b"{}": "header", framed(1, b"\2\xff\0"): "UTF-8",
               framed(1, varint(2**40)): "beyond the end", framed(self.registry.add("[7]"), b""): "invalid Avro schema",
               framed(self.registry.add(PLACE, schemaType="PROTOBUF"), b"\0"): "protobuf", framed(1, bytes(2**20)): "the limit is",
               b"\3" + bytes(20): "AWS Glue", framed(self.registry.add('edition = "2023"; message R {}', schemaType="PROTOBUF"), b"\0"): "editions"}
        self.connect(self.avro, READ.replace("emit()", "emit(id: id)"))
        self.send(good, *bad, good)
        self.assertEqual(self.events(2), [{"id": 1}] * 2)
        for letter, (payload, cause) in zip(self.letters(len(bad)), bad.items(), strict=True):
            assert_names(letter["cause"], cause, "Hint")
            self.assertEqual(raw_of(letter), payload)

    def test_recovery_and_replay_need_no_registry(self) -> None:
        rules = READ + "\nstream Sum = T .window(4) .aggregate(total: sum(id)) .emit(total: total) .to(Out)"
        options = ("--checkpoint-interval", "1h", "--record", "recording")
        self.connect(self.avro + ", qos: 0", rules, *options)
        self.send(self.message(FIRST, id=1), framed(3, b"\x7e"), self.message(SECOND, id=2, note="n"), framed(1, b"\6"), framed(1, b"\x08"))
        before = self.rows(5)
        self.assertEqual(before[-1]["total"], 10)
        self.live.kill()
        self.registry.add(FIRST)  # the ID that was unknown
        self.registry.requests.clear()
        replayed = self.run_program("replay", "recording", "-o", "json").stdout
        self.assertEqual([json.loads(line) for line in replayed.splitlines()], before)
        assert_names(self.run_program("replay", "recording", "--export", "a.tar.gz", "--mask", "id", code=1).stderr, "binary messages", "Bus")
        self.path("out.jsonl", "")
        self.connect(self.avro + ", qos: 0", rules)
        self.assertEqual(self.rows(5), before)
        self.assertEqual(self.registry.requests, [])

    def test_stored_schemas_and_births_are_read(self) -> None:
        (example,) = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/schemas.tar.gz")
        subprocess.run(["tar", "-xzf", example, "-C", self.folder.name], check=True)
        self.connect(self.registry.parameter, READ + '\nstream M = P.from(Bus, topic: "spBv1.0/#", format: "sparkplug") .emit(metric: metric) .to(Out)')
        self.publish([("spBv1.0/g/NDATA/n", b"\x12\2\x10\1")])
        self.assertEqual(self.events(4), [{"id": 1}, {"city": "Oslo"}, {"metric": "m"}, {"metric": "m"}])
        self.assertEqual(self.registry.requests, [])

    def test_stored_contexts_and_member_types_are_read(self) -> None:
        (example,) = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/contexts.tar.gz")
        subprocess.run(["tar", "-xzf", example, "-C", self.folder.name], check=True)
        self.connect(self.registry.parameter, CONTEXTS)
        self.publish([("spBv1.0/g/NDATA/n", b"\x12\x11\x0a\1t\x92\1\x0b\x12\x09\x0a\1c\x50" + varint(2**32 - 18))])
        self.assertCountEqual(self.events(4), [{"id": 1}, {"amount": 1}, {"c": 0}, {"c": -18}])
        self.assertEqual(self.registry.requests, [])

    def test_a_local_schema_supplies_aliases_and_defaults(self) -> None:
        color = {"type": "enum", "name": "Color", "symbols": ["RED", "NEW"]}
        self.path("r.avsc", json.dumps({"type": "record", "name": "R", "fields": [
            {"name": "key", "type": "double", "aliases": ["id"]}, {"name": "day", "type": {"type": "int", "logicalType": "date"}, "default": 1},
            {"name": "color", "type": color | {"symbols": ["RED", "OTHER"], "default": "OTHER"}, "default": "RED"}]}, indent=2))
        self.connect(self.avro + ', schema: "r.avsc"', READ)
        self.send(self.message(FIRST, id=1), self.message(avro_record("R", key="int", color=color), key=2, color="NEW"), self.message(avro_record("R")))
        self.assertEqual(json.dumps(self.events(2)), json.dumps([{"key": 1.0, "day": "1970-01-02", "color": "RED"}, {"key": 2.0, "color": "OTHER", "day": "1970-01-02"}]))
        assert_names(self.letters(1)[0]["cause"], "`key`", "no default")

    def test_references_and_all_schema_types_in_one_topic(self) -> None:
        def referring(schema: object, kind: str, name: str, referenced: object) -> int:
            return self.registry.add(schema, schemaType=kind, references=[{"name": name, "subject": name, "version": self.registry.add(referenced, name, schemaType=kind)}])

        shop = referring(SHOP, "PROTOBUF", "geo/place.proto", PLACE)
        self.connect(self.registry.parameter, READ)
        self.send(framed(shop, b"\4\2\0" + ORDER), framed(referring(["null", "R"], "AVRO", "R", FIRST), b"\2\x0e"),
                  framed(self.registry.add({}, schemaType="JSON"), b'{"id": 8}'), {"id": 9}, framed(shop, b"\2\x0e"), framed(shop, b"\4\2\0\x08\1"))
        self.assertEqual(self.events(4), [{"place": {"city": "Oslo"}, "n": -4, "price": 12.34, "wait": 3.0}, {"id": 7}, {"id": 8}, {"id": 9}])
        for letter, cause in zip(self.letters(2), ("does not define", "wire type"), strict=True):
            self.assertIn(cause, letter["cause"])

    def test_one_id_in_three_contexts(self) -> None:
        order = avro_record("R", amount="long", customer="long")
        self.registry.add(avro_record("R", customer="long", amount="long"))
        self.registry.add(order, ":.shop:orders-value", id=1)
        self.registry.add(avro_record("R", a="long", b="long"), ":.lab:named", id=1)
        rules = (READ + '\nstream A = U.from(Bus, topic: "orders") .emit() .to(Out)'
                 '\nstream B = V.from(Bus, topic: "other", schema_subject: ":.lab:named") .emit() .to(Out)')
        self.connect(self.avro, rules, "--record", "recording")
        payload = framed(1, avro_bytes(order, {"amount": 2500, "customer": 7}))
        self.publish([(topic, payload) for topic in ("in", "orders", "other") * 2] + [("orders", payload[:-1])])
        self.assertCountEqual(self.events(6), [{"customer": 2500, "amount": 7}, {"amount": 2500, "customer": 7}, {"a": 2500, "b": 7}] * 2)
        self.assertEqual(raw_of(self.letters(1)[0]), payload[:-1])
        self.assertEqual(self.live.stop(), 0)
        self.assertCountEqual([json.loads(line) for line in self.run_program("replay", "recording", "-o", "json").stdout.splitlines()], self.rows(6))
        self.assertEqual(len(self.registry.requests), 3)

    def test_a_soft_deleted_reference_in_the_context_of_its_parent(self) -> None:
        version = self.registry.add(avro_record("Part", amount="long"), ":.shop:part", deleted=True)
        parent = self.registry.add(avro_record("R", part="Part"), ":.shop:in-value", references=[{"name": "Part", "subject": "part", "version": version}])
        self.connect(self.avro, READ)
        self.send(framed(parent, avro_bytes("long", 2500)))
        self.assertEqual(self.events(1), [{"part": {"amount": 2500}}])

    def test_failover_and_the_connector_test(self) -> None:
        broken = Registry(self)
        broken.failure = 503
        self.connect(f'schema_registry: "{broken.url}, {self.registry.url}"', READ)
        self.send(self.message(FIRST, id=1), self.message(FIRST, id=2))
        self.assertEqual(self.events(2), [{"id": 1}, {"id": 2}])
        self.assertEqual(len(broken.requests), 1)
        assert_names(self.run_program("connector", "test", "rules.vpl", "Bus").stdout, "registry", "in-value")
        self.registry.authorization = "other"
        assert_names(self.run_program("connector", "test", "rules.vpl", "Bus", code=1).stdout, "status 401", "Hint")

    def test_built_in_imports_newer_options_and_indexes_after_a_map(self) -> None:
        names = ("calendar_period", "color", "date", "datetime", "dayofweek", "decimal", "expr", "fraction", "interval", "latlng", "money", "month",
                 "phone_number", "postal_address", "quaternion", "timeofday")
        source = 'syntax = "proto3"; import "confluent/type/variant.proto"; ' + "".join(f'import "google/type/{name}.proto"; ' for name in names)
        source += "message R { int64 amount = 1 [debug_redact = true]; google.type.Decimal extra = 2; google.type.DayOfWeek day = 3; }"
        self.connect(self.registry.parameter, READ)
        self.send(framed(self.registry.add(source, schemaType="PROTOBUF"), b"\0" + AMOUNT + b"\x18\7"),
                  framed(self.registry.add(NESTED, schemaType="PROTOBUF"), b"\4\0\2" + AMOUNT))
        self.assertEqual(self.events(2), [{"amount": 2500, "day": "SUNDAY"}, {"amount": 2500}])

    def test_type_is_an_ordinary_field_after_a_header(self) -> None:
        self.connect(self.registry.parameter, READ.replace("emit()", "emit(amount: amount)"))
        self.send({"type": "refund", "amount": 1}, framed(self.registry.add({}, schemaType="JSON"), b'{"type": "refund", "amount": 2500}'))
        self.assertEqual(self.events(1), [{"amount": 2500}])

    def test_variable_scale_decimals_and_the_schema_bytes(self) -> None:
        self.connect(self.avro, READ)
        self.send(self.message(NUMERIC, amount={"scale": 2, "value": (250075).to_bytes(3, "big")}), framed(self.registry.add('"bytes"'), b"anna"))
        self.assertEqual(self.events(2), [{"amount": 2500.75}, {"value": base64.b64encode(b"anna").decode()}])

    def test_bytes_become_a_string_and_a_renamed_record_is_resolved(self) -> None:
        renamed = {"type": "record", "name": "New", "aliases": ["Old"], "fields": [
            {"name": "b", "type": "long", "aliases": ["a"]}, {"name": "c", "type": "long", "default": 3}]}
        self.path("r.avsc", json.dumps(avro_record("R", customer="string", part=["null", renamed])))
        self.connect(self.avro + ', schema: "r.avsc"', READ)
        self.send(self.message(avro_record("R", customer="bytes", part=["null", avro_record("Old", a="long")]), customer=b"anna", part={"a": 1}))
        self.assertEqual(self.events(1), [{"customer": "anna", "part": {"b": 1, "c": 3}}])

    def test_event_time_and_values_that_events_cannot_hold(self) -> None:
        schema = avro_record("R", timestamp={"type": "long", "logicalType": "timestamp-millis"}, at="long", v="double")
        self.connect(self.avro, READ.replace("emit()", "emit(v: v)") + '\nstream U = V.from(Bus, topic: "other", time_field: "at") .emit(v: v) .to(Out)')
        for i, value in enumerate((1.5, float("nan"))):
            for j, topic in enumerate(("in", "other")):
                self.publish([(topic, self.message(schema, timestamp=1772442000_000, at=1772442060, v=value))])
                row = self.rows(2 * i + j + 1)[-1]
                self.assertEqual((row["timestamp"], row["v"]), (f"2026-03-02T09:0{j}:00Z", (1.5, None)[i]))

    def test_debezium(self) -> None:
        row = avro_record("Value", id="long", day={"type": "int", "connect.name": "io.debezium.time.Date"})
        schema = avro_record("Envelope", before=["null", row], after=["null", "Value"], source=avro_record("Source", ts_ms="long"), op="string")
        source, old = {"ts_ms": 1772442000_000}, {"id": 1, "day": "1970-01-02"}
        self.connect(self.registry.parameter + ', envelope: "debezium"', READ)
        self.send(self.message(schema, before=None, after={"id": 1, "day": 1}, source=source, op="c"),
                  {"schema": {}, "payload": {"before": old, "after": {"id": 2}, "source": source, "op": "u"}}, b"", {"id": 3},
                  {"before": old, "after": None, "source": source, "op": "d"})
        common = {"event_type": "S", "timestamp": "2026-03-02T09:00:00Z", "_source": source}
        self.assertEqual(self.rows(3), [common | old | {"_op": "insert"}, common | {"id": 2, "_op": "update", "_before": old}, common | old | {"_op": "delete", "_before": old}])
        self.assertEqual([raw_of(letter) for letter in self.letters(1)], [b'{"id": 3}'])

    def test_a_condition_on_a_debezium_decimal_without_a_fixed_scale(self) -> None:
        schema = avro_record("Envelope", before=["null", NUMERIC], after=["null", "R"], source=avro_record("Source", ts_ms="long"), op="string")
        self.connect(self.avro + ', envelope: "debezium"', READ.replace("emit()", "where(amount > 100) .emit(amount: amount)"))
        rows = [{"amount": {"scale": 2, "value": cents.to_bytes(3, "big")}} for cents in (9999, 250075)]
        self.send(*(self.message(schema, before=None, after=row, source={"ts_ms": 1772442000_000}, op="c") for row in rows))
        self.assertEqual(self.events(1), [{"amount": 2500.75}])

    def test_tls_and_basic_authentication(self) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-keyout", self.path("key.pem"), "-out", self.path("ca.pem")], check=True, capture_output=True)
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=self.path("ca.pem"))
        tls.load_cert_chain(self.path("ca.pem"), self.path("key.pem"))
        tls.verify_mode = ssl.CERT_REQUIRED
        self.registry = Registry(self, tls)
        settings = {"username": "ann", "password": "top-secret", "ca_file": "ca.pem", "certificate_file": "ca.pem", "key_file": "key.pem"}
        self.connect(self.registry.parameter + "".join(f', schema_registry_{name}: "{value}"' for name, value in settings.items()), READ)
        self.send(self.message(FIRST, id=1))
        self.wait(lambda: "status 401" in self.live.said())
        self.registry.authorization = "Basic " + base64.b64encode(b"ann:top-secret").decode()
        self.assertEqual(self.events(1), [{"id": 1}])

    def test_invalid_schema_files(self) -> None:
        self.path("rules.vpl", f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, format: "protobuf", schema: "a.proto")\nstream S = T.from(Bus) .emit()')
        for text, cause in (("\nmessage {", "line 2"), ('import "../b.proto";', "inside the directory"), ('import "a.proto";', "cycle"),
                            ("message A {" * 50_000, "32 levels"), ('syntax = "proto3";', "no message"), (" " * 2**23, "4 MB")):
            self.path("a.proto", text)
            assert_names(self.run_program("run", "rules.vpl", code=1).stderr, "a.proto", cause, "Hint")


class Sinks(WithRegistry):
    def decoded(self, count: int) -> list[Row]:
        return [as_json(avro_value(json.loads(self.registry.schemas[each[4] - 1]["schema"]), each[5:])) for each in self.received(count)["out/s"]]

    def test_a_derived_schema_grows_and_conflicts_are_dead_letters(self) -> None:
        self.registry.failure = 503
        self.connect(self.avro, WRITE)
        nested = {"a": 1.5, "b": [{"c": None}, {"c": "x"}], "by": {"10.0.0.1": 2}}
        self.send({"event_type": "T", "timestamp": "2026-03-02T09:00:00.5Z", "a": 1}, {"a": "text"}, nested | {"order id": True}, {"a": 2})
        self.wait(lambda: len(self.registry.requests) > 1)
        self.registry.failure = 0
        rows = self.decoded(3)
        self.assertEqual(rows[0], {"event_type": "S", "timestamp": "2026-03-02T09:00:00.500Z", "a": 1})
        self.assertEqual([fields_of(row) for row in rows[1:]], [nested | {"order_id": True}, {"a": 2.0, "b": None, "by": None, "order_id": None}])
        self.assertEqual([each["subject"] for each in self.registry.schemas], ["out/s-value"] * 2)
        self.registry.is_frozen = True
        self.send({"new": 1})
        conflict, rejected = self.letters(2)
        assert_names(conflict["cause"], "`a`", "string", "Hint")
        assert_names(rejected["cause"], "incompatible")
        self.assertEqual(json.loads(rejected["raw"])["new"], 1)

    def test_rows_wait_while_the_registry_is_read_only(self) -> None:
        self.registry.is_read_only = True
        self.connect(self.avro, WRITE)
        self.send({"a": 1})
        self.wait(lambda: sum(path.endswith("/versions") for path in self.registry.requests) > 1)
        self.registry.is_read_only = False
        self.assertEqual(fields_of(self.decoded(1)[0]), {"a": 1})

    def test_a_rejection_is_reported_and_expires(self) -> None:
        def is_registered() -> bool:
            self.send({"a": 1})
            return bool(self.registry.schemas)

        self.registry.is_frozen = True
        self.connect(self.avro, WRITE)
        self.send({"a": 1})
        self.wait(lambda: "incompatible" in self.live.said())
        self.registry.is_frozen = False
        self.wait(is_registered)
        self.assertEqual(fields_of(self.decoded(1)[0]), {"a": 1})

    def test_a_number_is_written_as_a_variable_scale_decimal(self) -> None:
        self.registry.add(NUMERIC, "out/s-value")
        self.connect(self.avro, WRITE)
        self.send({"amount": 2500.75})
        self.assertEqual(self.received(1)["out/s"], [framed(1, avro_bytes(NUMERIC, {"amount": {"scale": 2, "value": (250075).to_bytes(3, "big")}}))])

    def test_the_schema_of_another_producer_is_used_and_not_changed(self) -> None:
        self.registry.add(FIRST, "orders")
        self.connect(self.avro + ', schema_subject: "orders"', WRITE)
        self.send({"id": 1, "extra": 2}, {"id": 3})
        self.assertEqual(self.decoded(1), [{"id": 3}])
        assert_names(self.letters(1)[0]["cause"], "`extra`")
        self.assertEqual(len(self.registry.schemas), 1)

    def test_protobuf_field_numbers_survive_a_restart(self) -> None:
        for count, row in enumerate(({"a": 1, "b": "x"}, {"c": True, "b": "y", "a": 0.5}), 1):
            self.connect(f'format: "protobuf", {self.registry.parameter}', WRITE)
            self.send(row)
            self.wait(lambda count=count: len(self.registry.schemas) == count)
            self.assertEqual(self.live.stop(), 0, self.live.said())
        first, second = self.received(2)["out/s"]
        self.assertTrue(first.startswith(framed(1, b"\0\x0a\1S")) and first.endswith(b"\x18\1\x22\1x"), first)
        self.assertTrue(second.endswith(b"\x29" + struct.pack("<d", 0.5) + b"\x22\1y\x30\1"), second)

    def test_imports_are_registered_as_references(self) -> None:
        pathlib.Path(self.path("geo")).mkdir()
        self.path("geo/place.proto", PLACE)
        self.path("shop.proto", SHOP)
        self.connect(f'format: "protobuf", schema: "shop.proto", message: "Outer.Order", {self.registry.parameter}', WRITE)
        self.send({"place": {"city": "Oslo"}, "price": 12.34, "wait": 3})
        self.assertEqual(self.received(1), {"out/s": [framed(2, b"\4\2\0" + ORDER)]})
        self.assertEqual(self.registry.schemas[1]["references"], [{"name": "geo/place.proto", "subject": "geo/place.proto", "version": 1}])

    def test_the_egress_policy_applies_to_the_registry(self) -> None:
        api = Api(self, "--state-dir", "state", key="secret")
        source = f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, {self.avro})\nstream S = T .emit(a: a) .to(Bus)'
        program = api.call("POST", PROGRAMS, {"name": "rules", "source": source}).json["id"]
        api.call("POST", f"{PROGRAMS}/{program}/events", {"event_type": "T", "a": 1})
        wait_until(lambda: "schema registry 127.0.0.1" in str(api.call("GET", f"/api/v1/overview/{program}").json), "the rejection")
        self.assertEqual(self.registry.requests, [])


if __name__ == "__main__":
    main()
