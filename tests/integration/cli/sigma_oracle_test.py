"""Differential test: Sigma rules raise the alerts that pySigma's SQLite back end finds."""
import contextlib
import json
import pathlib
import random
import re
import sqlite3
import sys
import uuid
from collections import defaultdict
from datetime import UTC, datetime

from program import Program, main

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/pysigma"))  # where ./dev test installs it
with contextlib.suppress(ImportError):
    from sigma.backends.sqlite import sqliteBackend
    from sigma.collection import SigmaCollection
    from sigma.exceptions import SigmaError
    from sigma.processing.pipeline import ProcessingPipeline

    from sigma import conditions, types

START = 1_767_225_600
WORDS = ["ab", "Ba", "a", " -b", "/a", "\\", "\\\\", "*", "?", "\\*", '"', "%", "_", "7", "{x}", "#"]
PIPELINE = """
vars: {names: [ab, 'B*']}
transformations:
  - {type: value_placeholders, include: [names]}
  - {type: wildcard_placeholders}
  - {id: split, type: field_name_mapping, mapping: {one: [x.first, x.second]}, rule_conditions: [{type: tag, tag: test.a}]}
  - {type: field_name_prefix_mapping, mapping: {x.: y.}}
  - {type: set_state, key: k, val: v, rule_conditions: [{type: contains_field, field: ip}]}
  - {type: field_name_suffix, suffix: _s, field_name_conditions: [{type: include_fields, fields: ['nu.*'], mode: re}]}
  - {type: map_string, mapping: {red: [pink, 'rose*']}}
  - {type: replace_string, regex: '^gr(e+)n', replacement: 'st\\g<1>l', field_name_conditions: [{type: include_fields, fields: [color]}]}
  - {type: set_value, value: navy, detection_item_conditions: [{type: match_string, cond: all, pattern: blu}]}
  - type: add_condition
    conditions: {origin: $product}
    template: true
    rule_conditions: {a: {type: processing_state, key: k, val: v}, b: {type: processing_item_applied, processing_item_id: split}}
    rule_cond_expr: a and not b
"""


def random_item(chance, placeholders):
    def some(values):
        return chance.sample(values, chance.randint(1, 2))

    field = chance.choice(["one", "two", "a.b", "not"])
    if chance.random() < 0.6:
        modifiers = chance.choice(["", "|contains", "|startswith", "|endswith", "|contains|all", "|contains|windash", "|windash|contains|all", "|contains|cased"])
        return field + modifiers, some(["".join(chance.choices(WORDS, k=chance.randint(1, 3))) for _ in range(2)])
    return chance.choice([
        (field, None), (field, ""), ("two|neq", "ab"), ("two|exists", chance.random() < 0.5), ("color", some(["red", "green", "blue"])),
        (field + chance.choice(["|re", "|re|i"]), some(["^a", "B.?a", r"\d$"])),
        (field + chance.choice(["", "|wide", "|utf16be"]) + chance.choice(["|base64", "|base64offset|contains"]), some(["abc", "abcd", "abcde"])),
        ("two|fieldref" + chance.choice(["", "|contains", "|startswith", "|endswith"]), "a.b"),
        ("number" + chance.choice(["", "|lt", "|lte", "|gt", "|gte"]), some([1, 5, 10])),
        ("ip|cidr", some(["10.0.0.0/8", "172.16.0.0/12", "192.0.2.64/26"])),
        (field + "|expand" * placeholders, some(["%names%7", "a%other%"])),
    ])


def random_condition(chance, depth):
    if depth == 0 or chance.random() < 0.2:
        return chance.choice(["s_a", "s_b", "other", "1 of s_*", "all of s_*", "1 of *_b", "1 of them", "all of them"])
    form = chance.choice(["{} and {}", "{} or {}", "({} or {})", "{} and not ({})", "not ({} and {})"])
    return form.format(random_condition(chance, depth - 1), random_condition(chance, depth - 1))


def document(number, **members):
    """JSON serves as YAML."""
    return json.dumps({"title": f"Rule {number}", "id": str(uuid.UUID(int=number))} | members)


def random_rule(chance, number, placeholders):
    def search():
        return dict(random_item(chance, placeholders) for _ in range(chance.randint(1, 2)))

    detection = {"s_a": search(), "s_b": [search(), search()], "other": search(), "condition": random_condition(chance, 2)}
    text = document(number, name=f"r{number}", tags=[chance.choice(["test.a", "test.b"])], logsource={"product": "shop"}, detection=detection)
    if number % 5 == 0:
        text += "\n---\n" + document(number + 10_000, logsource={"product": "shop"}, filter={"rules": [f"r{number}"], "s": search(), "condition": "not s"})
    return text


def chosen_tests(chance, node):
    """Field tests that together tend to satisfy the condition, and sometimes one of its exclusions."""
    if isinstance(node, conditions.ConditionFieldEqualsValueExpression):
        yield node.field, chance.choice(node.value.values) if isinstance(node.value, types.SigmaExpansion) else node.value
    elif not isinstance(node, conditions.ConditionNOT) or chance.random() < 0.3:
        for operand in [chance.choice(node.args)] if isinstance(node, conditions.ConditionOR) else node.args:
            yield from chosen_tests(chance, operand)


def sample(chance, value):
    """A text near the value, with NUL for each `*`."""
    if isinstance(value, types.SigmaString):
        return "".join(part if isinstance(part, str) else "\0" if part == types.SpecialChars.WILDCARD_MULTI else "q" for part in value.s)
    if isinstance(value, types.SigmaCIDRExpression):
        return str(value.network[-1] + chance.randint(0, 1)) if value.network.version == 4 and int(value.network[-1]) < 2**32 - 1 else "192.0.2.1"
    if isinstance(value, types.SigmaCompareExpression):
        return str(value.number.number + chance.randint(-1, 1))
    if isinstance(value, (types.SigmaNumber, types.SigmaBool)):
        return str(value)
    return "" if isinstance(value, types.SigmaNull) else "\0" + chance.choice(["ab", "Ba", "7"]) + "\0"


def event_near(chance, condition):
    parts = defaultdict(list)
    for field, value in chosen_tests(chance, condition):
        parts[field.lower()].append(sample(chance, value))
    event = {}
    for field, texts in parts.items():
        texts.sort(key=lambda text: text.startswith("\0") - text.endswith("\0"))
        text = next((text for text in texts if "\0" not in text), "".join(texts)).replace("\0", chance.choice(["", " z"]))
        if field not in ("channel", "eventid") and not re.fullmatch(r"[\d.]+", text):
            # SQLite folds only ASCII.
            text = chance.choice([text] * 8 + [text.encode().swapcase().decode()] * 3 + [text[:-1], "z" + text, text + "z", None])
        event[field] = text
    return event


class Oracle(Program):
    def setUp(self):
        super().setUp()
        self.assertTrue("sigma.backends.sqlite" in sys.modules, "pySigma is not installed. Hint: run ./dev test sigma_oracle")

    def database(self, fields, events):
        database = self.enterContext(contextlib.closing(sqlite3.connect(":memory:")))
        database.create_function("regexp", 2, lambda pattern, text: text is not None and re.search(pattern, text) is not None)
        names = sorted({field.lower() for field in fields} | {"second"})
        columns = [f"`{name}` {'INTEGER' if name.startswith(('number', 'second')) else 'TEXT'} COLLATE NOCASE" for name in names]
        database.execute(f"CREATE TABLE logs ({', '.join(columns)})")
        database.executemany(f"INSERT INTO logs VALUES ({', '.join('?' * len(names))})", [[event.get(name) for name in names] for event in events])
        return database

    def alerts(self, texts, fields, events, *options):
        """The seconds of the alerts, by rule id. SQLite's names ignore case, so each spelling of a field gets the value."""
        rows = [{"timestamp": datetime.fromtimestamp(event["second"], UTC).isoformat()}
                | {field: event[field.lower()] for field in sorted(fields) if event.get(field.lower()) is not None} for event in events]
        self.path("events.jsonl", "".join(json.dumps(row) + "\n" for row in rows))
        done = self.run_program("detect", "-r", self.path("rules.yml", "\n---\n".join(texts)), "-f", "json", *options, "events.jsonl")
        found = defaultdict(list)
        for alert in map(json.loads, done.stdout.split("\n")[:-1]):
            found[alert["id"]].append(int(datetime.fromisoformat(alert["timestamp"]).timestamp()))
        return found

    def compare(self, chance, texts, pipeline, *options):
        """Returns the number of alerts for each rule that pySigma supports."""
        class Backend(sqliteBackend):
            def convert_condition_field_eq_val_cidr(self, *arguments):
                # Version 2.0.0 omits the parentheses around a network's alternatives: `a AND b OR c`.
                return f"({super().convert_condition_field_eq_val_cidr(*arguments)})"

        backend = Backend(pipeline)
        queries, fields, events = {}, set(), []
        for text in texts:
            with contextlib.suppress(SigmaError):
                collection = SigmaCollection.from_yaml(text)
                [entry], [rule] = json.loads(backend.convert(collection, "zircolite")), collection.rules
                if rule.logsource.product == "windows" and "Channel" not in entry["required_fields"]:
                    continue  # pySigma has no mapping for the log source
                queries[text] = entry
                fields.update(entry["required_fields"])
                condition = rule.detection.parsed_condition[0].parsed
                events += [event_near(chance, condition) for _ in range(6)]
        events = [event | {"second": START + i} for i, event in enumerate(events)]
        database, found = self.database(fields, events), self.alerts(queries, fields, events, *options)
        for entry in queries.values():
            [query] = entry["rule"]
            wanted = [second for second, in database.execute(f"SELECT second FROM ({query}) ORDER BY 1")]
            different = [events[second - START] for second in set(wanted) ^ set(found[entry["id"]])]
            with self.subTest(entry["title"]):
                self.assertEqual(tuple(found[entry["id"]]), tuple(wanted), (query[:900], different[:1]))
        return [len(found[entry["id"]]) for entry in queries.values()]


class Generated(Oracle):
    def test_rules_and_filters(self):
        chance = random.Random(1)
        counts = self.compare(chance, [random_rule(chance, i, False) for i in range(100)], None)
        self.assertGreater(sum(map(bool, counts)), 75)

    def test_a_pipeline(self):
        chance = random.Random(2)
        texts = [random_rule(chance, i, True) for i in range(60)]
        counts = self.compare(chance, texts, ProcessingPipeline.from_yaml(PIPELINE), "--pipeline", self.path("pipeline.yml", PIPELINE))
        self.assertGreater(sum(map(bool, counts)), 40)

    def test_correlations(self):
        chance = random.Random(3)
        events = [{"second": START + second, "kind": chance.choice(["a", "a", "b", "c", "ab"]), "user": chance.choice(["ann", "ANN", "bob", None]),
                   "peer": chance.choice(["ann", "bob"]), "number": chance.randint(1, 6)} for second in sorted(chance.sample(range(500), 300))]
        fields, common = ["kind", "user", "peer", "number"], {"group-by": ["user"], "timespan": "15s"}
        database = self.database(fields, events)
        bases = [document(i, name=kind, logsource={"product": "shop"}, detection={"s": {"kind|contains": kind}, "condition": "s"}) for i, kind in enumerate("abc")]
        bases.append(document(3, name="many", correlation=common | {"type": "event_count", "rules": ["a"], "condition": {"gte": 3}}))
        for section in [
            *({"type": "event_count", "rules": ["a", "b"], "condition": {relation: 3}} for relation in ("gt", "eq")),  # upper bounds: sigma_correlations_test.py
            *({"type": "event_count", "rules": ["a"], "condition": {"gte": 3}, "group-by": keys} for keys in (None, ["user", "peer"])),
            *({"type": f"value_{kind}", "rules": ["a"], "condition": {"field": "number", "gt": 3}} for kind in ("count", "sum", "avg", "median")),
            {"type": "value_percentile", "rules": ["a"], "condition": {"field": "number", "percentile": 75, "gt": 4}},
            *({"type": kind, "rules": rules} for kind in ("temporal", "temporal_ordered") for rules in (["a", "b", "c"], ["many", "c"])),
            {"type": "temporal", "rules": ["a", "b", "c"], "condition": {"gte": 2}},
            {"type": "temporal", "rules": ["a", "c"], "group-by": ["who"], "aliases": {"who": {"a": "user", "c": "peer"}}},
        ]:
            with self.subTest(section):
                texts = [*bases, document(9, correlation=common | section)]
                query = sqliteBackend(timestamp_field="second", timestamp_format="unix").convert(SigmaCollection.from_yaml("\n---\n".join(texts)))[-1]
                wanted = [int(second) for second, in database.execute(f"SELECT occurrence_time FROM ({query}) ORDER BY 1")]
                if section["type"] == "temporal_ordered":  # the back end repeats the alert at events that complete no sequence
                    wanted = [event["second"] for event in events if event["kind"] == "c" and event["second"] in wanted]
                self.assertTrue(wanted)
                self.assertEqual(self.alerts(texts, fields, events)[str(uuid.UUID(int=9))], wanted)


if __name__ == "__main__":
    main()
