"""Sparkplug B, with payloads built from the field numbers of its specification.   usage: sparkplug_test.py PROGRAM"""
import gzip
import json
import struct
import zlib

from binary_messages import BrokerPipeline, fields_of, raw_of, varint
from program import assert_names, main

RULES = 'stream S = Metric.from(Bus, topic: "spBv1.0/#") .emit() .to(Out)'
PARAMETERS = 'format: "sparkplug", qos: 0'
NUMBERS = {"name": 1, "alias": 2, "timestamp": 3, "datatype": 4, "historical": 5, "null": 7, "properties": 9, "int": 10, "long": 11, "double": 13,
           "boolean": 14, "string": 15, "bytes": 16, "dataset": 17, "template": 18}
START = 1772442000_000


def field(number: int, value: float | str | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    if isinstance(value, float):
        return varint(number << 3 | 1) + struct.pack("<d", value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def metric(**fields: float | str | bytes) -> bytes:
    return field(2, b"".join(field(NUMBERS[name], value) for name, value in fields.items()))


def message(topic: str, *metrics: bytes) -> tuple[str, bytes]:
    return f"spBv1.0/plant/{topic}", field(1, START) + b"".join(metrics) + field(3, 7)


def compressed(topic: str, algorithm: str, body: bytes) -> tuple[str, bytes]:
    return message(topic, metric(name="algorithm", datatype=12, string=algorithm), field(4, "SPBV1.0_COMPRESSED"), field(5, body))


class Sparkplug(BrokerPipeline):
    def values(self, count: int) -> list[tuple[str, object]]:
        return [(row["metric"], row["value"]) for row in self.rows(count)]

    def test_data_types(self) -> None:
        table = field(2, "n") + field(2, "s") + field(3, 2) + field(3, 12) + field(4, field(1, field(1, 65535)) + field(1, field(6, "x")))
        cases = [(1, "int", 233, -23), (3, "int", 2**32 - 5, -5), (4, "long", 2**64 - 5, -5), (7, "int", 2**32 - 5, 2**32 - 5), (10, "double", 1.5, 1.5),
                 (11, "boolean", 1, True), (12, "string", "æ", "æ"), (13, "long", START, "2026-03-02T09:00:00Z"), (17, "bytes", b"\0\xff", "AP8="),
                 (3, "null", 1, None), (16, "dataset", table, [{"n": -1, "s": "x"}]), (19, "template", metric(name="rpm", datatype=3, int=9), {"rpm": 9}),
                 (23, "bytes", struct.pack("<2h", -30000, 3), [-30000, 3]), (30, "bytes", struct.pack("<f", 0.5), [0.5]),
                 (32, "bytes", b"\3\0\0\0\xa0", [True, False, True]), (33, "bytes", b"ab\0\0", ["ab", ""])]
        self.connect(PARAMETERS, RULES)
        self.publish([message("NBIRTH/edge", *(metric(name=f"m{i}", alias=i, datatype=kind, **{slot: value}) for i, (kind, slot, value, _) in enumerate(cases))),
                      message("NDATA/edge", *(metric(alias=i, **{slot: value}) for i, (_, slot, value, _) in enumerate(cases)))])
        self.assertEqual(self.values(2 * len(cases)), [(f"m{i}", case[3]) for i, case in enumerate(cases)] * 2)

    def test_member_types_and_sessions_survive_a_restart(self) -> None:
        def freezer(outer: int, inner: int) -> bytes:
            door = metric(name="door", template=metric(name="celsius", datatype=inner, int=2**32 - 18))
            return metric(name="Freezer", template=metric(name="celsius", datatype=outer, int=2**32 - 18) + door)

        self.connect(PARAMETERS, RULES)
        self.publish([message("NBIRTH/edge", metric(name="bdSeq", long=5), freezer(3, 7))])
        self.rows(2)
        self.assertEqual(self.live.stop(), 0)
        self.connect(PARAMETERS, RULES)
        self.publish([message("NDATA/edge", freezer(0, 0)), message("NDEATH/edge", metric(name="bdSeq", long=4))])
        data, death = self.rows(4)[2:]
        self.assertEqual((data["value"], death["message_type"]), ({"celsius": -18, "door": {"celsius": 2**32 - 18}}, "STALE_NDEATH"))

    def test_an_integer_of_unknown_sign_is_a_dead_letter(self) -> None:
        unknown = [metric(name="m", int=2**32 - 18), metric(name="m", long=2**63), metric(name="m", template=metric(name="n", int=2**31))]
        self.connect(PARAMETERS, RULES)
        self.publish([message("NDATA/edge", each, metric(name="positive", int=2**31 - 1)) for each in unknown])
        self.assertEqual(self.values(3), [("positive", 2**31 - 1)] * 3)
        for letter in self.letters(3):
            assert_names(letter["cause"], "`m`", "data type", "Hint")

    def test_only_the_death_of_a_replaced_session_is_stale(self) -> None:
        steps = [("NBIRTH", 4), ("NBIRTH", 5), ("STALE_NDEATH", 4), ("NDEATH", 5), ("NDEATH", 6),
                 ("NBIRTH", 0), ("NBIRTH", 0), ("STALE_NDEATH", 5), ("STALE_NDEATH", 255), ("NDEATH", 0)]
        self.connect(PARAMETERS, RULES)
        self.publish([message(kind.removeprefix("STALE_") + "/edge", metric(name="bdSeq", long=session)) for kind, session in steps])
        self.assertEqual([(row["message_type"], row["value" if row["message_type"] == "NBIRTH" else "bd_seq"]) for row in self.rows(len(steps))], steps)

    def test_compressed_payloads(self) -> None:
        self.connect(PARAMETERS, RULES)
        self.publish([compressed("NBIRTH/edge", "DEFLATE", zlib.compress(metric(name="celsius", alias=1, datatype=3, int=0))),
                      compressed("NDATA/edge", "GZIP", gzip.compress(metric(alias=1, int=2500))),
                      compressed("NDATA/edge", "GZIP", b"corrupt"), compressed("NDATA/edge", "GZIP", gzip.compress(bytes(4 * 2**20 + 1)))])
        self.assertEqual(self.values(2), [("celsius", 0), ("celsius", 2500)])
        for letter, cause in zip(self.letters(2), ("cannot decompress", "4 MB"), strict=True):
            assert_names(letter["cause"], cause, "Hint")

    def test_fields_of_metrics_deaths_and_states(self) -> None:
        self.connect(f"{PARAMETERS}, trust_clocks: true", RULES)  # so that the undated NDEATH keeps its arrival time
        quality = field(1, "Quality") + field(2, field(1, 3) + field(3, 192))
        self.publish([message("DDATA/edge/oven", metric(name="t", double=1.0, timestamp=START - 1000, historical=1, properties=quality)),
                      message("DDEATH/edge/oven"), message("NDEATH/edge", metric(name="bdSeq", long=4)), ("spBv1.0/STATE/scada", b'{"online": false}')])
        rows, node = self.rows(4), {"group": "plant", "node": "edge", "seq": 7}
        self.assertEqual([fields_of(row) for row in rows], [
            node | {"message_type": "DDATA", "device": "oven", "metric": "t", "value": 1.0, "is_historical": True, "properties": {"Quality": 192}},
            node | {"message_type": "DDEATH", "device": "oven"}, node | {"message_type": "NDEATH", "bd_seq": 4},
            {"message_type": "STATE", "host": "scada", "online": False}])
        self.assertEqual([row["timestamp"] for row in rows[:2]], ["2026-03-02T08:59:59Z", "2026-03-02T09:00:00Z"])
        self.assertNotEqual(rows[2]["timestamp"], rows[1]["timestamp"])

    def test_a_death_in_a_backlog_inherits_the_time_of_the_data(self) -> None:
        self.connect(PARAMETERS, RULES)
        data = [message("NDATA/edge", metric(name="t", double=1.0, timestamp=START + delay)) for delay in (5000, 6000)]
        self.publish([*data, message("NDEATH/edge", metric(name="bdSeq", long=4))])
        self.assertEqual([row["timestamp"] for row in self.rows(3)], ["2026-03-02T09:00:05Z", "2026-03-02T09:00:06Z", "2026-03-02T09:00:06Z"])

    def test_aliases_survive_restarts_until_the_next_birth(self) -> None:
        data = message("DDATA/edge/oven", metric(alias=1, int=255))
        self.connect(PARAMETERS, RULES, "--checkpoint-interval", "1h")
        self.publish([message("DBIRTH/edge/oven", metric(name="old", alias=1, datatype=5, int=0)), data,
                      message("DBIRTH/edge/oven", metric(name="new", alias=1, datatype=1, int=0))])
        self.rows(3)
        self.live.kill()
        self.connect(PARAMETERS, RULES)
        self.publish([data])
        self.rows(4)
        self.assertEqual(self.live.stop(), 0)
        self.connect(PARAMETERS, RULES, "--record", "recording")
        self.publish([data, message("NBIRTH/edge", metric(name="bdSeq", long=1)), data, (data[0], data[1][:-4])])
        self.assertEqual(self.values(6), [("old", 0), ("old", 255), ("new", 0), ("new", -1), ("new", -1), ("bdSeq", 1)])
        unknown, corrupt = self.letters(2)
        assert_names(unknown["cause"], "alias 1", data[0], "Hint")
        self.assertEqual((raw_of(unknown), raw_of(corrupt)), (data[1], data[1][:-4]))
        self.assertEqual(self.live.stop(), 0)
        self.assertEqual([json.loads(line) for line in self.run_program("replay", "recording", "-o", "json").stdout.splitlines()], self.rows(6)[4:])


if __name__ == "__main__":
    main()
