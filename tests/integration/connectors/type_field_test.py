"""Which members of a connector's message name its event type.

usage: type_field_test.py PROGRAM
"""
import json
import pathlib

from connectors import Run
from machines import Machine
from program import Program, Row, main
from waiting import wait_until

DECLARED = "event Payment:\n    type: str\n\n" + "".join(f"event {name}:\n    id: int\n\n" for name in ("Ignored", "Refund", "Order", "Audit"))
CONNECTORS = 'connector In = file(path: "in")\nconnector Out = file(path: "out.jsonl")\n'
NONE = ', type_field: "none"'


def reader(event: str, settings: str = "", field: str = "type") -> str:
    return f'stream Of{event} = {event}.from(In{settings}) .emit(seen: "{event} " + coalesce({field}, "-")) .to(Out)\n'


def typed(*types: str) -> str:
    return "".join(json.dumps({"type": each, "id": 1}) + "\n" for each in types)


def seen(path: pathlib.Path) -> list[Row]:
    return [json.loads(line)["seen"] for line in path.read_text().split("\n")[:-1]] if path.exists() else []


class TypeField(Program):
    def check(self, rules: str, text: str | None, expected: list[str]) -> None:
        self.path("rules.vpl", CONNECTORS + rules)
        if text is not None:
            self.path("in", text)
        out = pathlib.Path(self.path("out.jsonl"))
        out.unlink(missing_ok=True)
        self.run_program("check", "rules.vpl")
        run = Run(self)
        wait_until(lambda: len(seen(out)) >= len(expected), f"the rows of {rules}")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertCountEqual(seen(out), expected, rules)

    def test_a_declared_field_selects_only_known_types(self) -> None:
        rules = DECLARED + reader("Payment") + 'stream Back = Refund .emit(seen: "Refund") .to(Out)'
        self.check(rules, typed("card", "card", "Refund", "Ignored", "Payment", "chèque") * 50,
                   ["Payment card", "Payment card", "Refund", "Payment -", "Payment chèque"] * 50)

    def test_other_types_are_skipped_without_the_declaration_or_with_auto(self) -> None:
        for rules in (reader("Payment"), DECLARED + reader("Payment", ', type_field: "auto"')):
            self.check(rules, typed("Refund", "Payment"), ["Payment -"])

    def test_several_readers_of_one_topic_in_any_order(self) -> None:
        listed = json.dumps({"all": [{"type": "card"}, {"type": "Order"}]}) + "\n"
        for settings, text in (("", typed("card", "Order")), (', records: "all[]"', listed)):
            readers = [reader("Payment", settings), reader("Order", settings), reader("Audit", settings + NONE)]
            for first in range(3):
                self.check(DECLARED + "".join(readers[first:] + readers[:first]), text, ["Payment card", "Order -", "Audit card", "Audit Order"])

    def test_none_in_other_formats(self) -> None:
        for settings, field, text in (("", "event_type", '{"event_type": "card", "EventID": 4}'),
                                      (', format: "csv", columns: "event_type,id"', "event_type", "card,1"),
                                      (', format: "influx"', "kind", "other,kind=card v=1"),
                                      (', format: "json-nested"', "kind", '{"event_type": "Other", "data": {"kind": "card"}}'),
                                      (', format: "json-nested"', "type", '{"type": "card"}')):
            self.check(reader("Payment", settings + NONE, field), text + "\n", ["Payment card"])

    def test_none_in_a_table(self) -> None:
        self.run_program("run", "-e", "stream Card = T .emit(id: id)", self.path("t.jsonl", typed("T")), "--output", "t.parquet")
        pathlib.Path(self.path("t.parquet")).rename(self.path("in"))
        for settings in ("", ', format: "parquet"'):
            self.check(reader("Payment", settings + NONE, "event_type"), None, ["Payment Card"])

    def test_a_reload_applies_a_new_declaration(self) -> None:
        server = Machine(self, "state")
        server.command("deploy", self.path("rules.vpl", CONNECTORS + reader("Payment")))
        folder = next(pathlib.Path(self.folder.name).glob("state/tenants/*/files"))
        with (folder / "in").open("a", buffering=1) as file:
            file.write(typed("card") * 50 + typed("Payment"))
            wait_until(lambda: seen(folder / "out.jsonl"), "the first row")
            self.assertEqual(server.post("reload", {"source": CONNECTORS + DECLARED + reader("Payment")}).status, 200)
            file.write(typed("card") * 50)
        wait_until(lambda: seen(folder / "out.jsonl") == ["Payment -"] + ["Payment card"] * 50, "the cards")


if __name__ == "__main__":
    main()
