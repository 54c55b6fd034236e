"""The reference that the server gives of itself, as tests read it: its routes, who may call them, and what requests and answers look like."""
import datetime
import http.client
import json
import re
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

Schema = Mapping[str, Any]
KINDS: dict[str, tuple[type, ...]] = {"string": (str,), "integer": (int,), "number": (int, float), "boolean": (bool,), "array": (list,), "object": (dict,), "null": (type(None),)}


class Reply(NamedTuple):
    status: int
    text: str  # of streams that do not end, what comes first
    headers: str

    @property
    def code(self) -> str:
        """The word of a refusal."""
        return str(json.loads(self.text).get("code", "")) if self.text.startswith("{") else ""


def ask(url: str, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None) -> Reply:
    """Any route, the page and the streams included."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=60)
    try:
        connection.request(method, path, None if body is None else json.dumps(body), dict(headers or {}))
        answer = connection.getresponse()
        is_stream = answer.headers.get_content_type() == "text/event-stream"
        text = "" if answer.status == 101 else answer.readline() if is_stream else answer.read()
        return Reply(answer.status, text if isinstance(text, str) else text.decode(errors="replace"), str(answer.headers))
    finally:
        connection.close()


class Route:
    def __init__(self, reference: "Reference", method: str, path: str, operation: Schema) -> None:
        self.method, self.path, self.operation = method.upper(), path, operation
        self.name = f"{self.method} {path}"
        self.parameters = [path[:match.end()] for match in re.finditer(r"\{\w+\}", path)]  # each by the path up to it
        self.ways: dict[str, list[str]] = {}  # in which callers show who they are, and the rights that each needs; empty: anybody may call
        for way in operation["security"]:
            self.ways |= way
        ((status, answer),) = ((status, answer) for status, answer in operation["responses"].items() if status != "default")
        self.status = int(status)  # when all went well
        self.answer = reference.schema_in(answer)
        self.body = reference.schema_in(operation["requestBody"]) if "requestBody" in operation else None
        self.query = {each["name"]: each for each in operation["parameters"] if each["in"] == "query"}


class Reference:
    def __init__(self, url: str) -> None:
        self.document = json.loads(ask(url, "GET", "/api/v1/openapi.json").text)
        self.routes = [Route(self, method, path, operation) for path, methods in self.document["paths"].items() for method, operation in methods.items()]

    @staticmethod
    def schema_in(part: Schema) -> Schema | None:
        """Of a body, if it is JSON."""
        schema: Schema | None = part.get("content", {}).get("application/json", {}).get("schema")
        return schema

    def resolved(self, schema: Schema) -> Schema:
        reference = schema.get("$ref")
        return self.document["components"]["schemas"][reference.rpartition("/")[2]] if reference else schema

    def example(self, schema: Schema, values: Mapping[str, Any], is_full: bool = False) -> Any:
        """Something that looks like this. Members have the value of their name, if there is one; `is_full`: also those that may be missing."""
        schema = self.resolved(schema)
        if "enum" in schema:
            return schema["enum"][0]
        if "oneOf" in schema:
            return self.example(schema["oneOf"][0], values, is_full)
        kind = schema.get("type", "object")
        kind = kind if isinstance(kind, str) else kind[0]
        if kind == "object":
            members = schema.get("properties", {})
            wanted = members if is_full else schema.get("required", [])
            return {name: values[name] if name in values else self.example(members[name], values, is_full) for name in wanted}
        if kind == "array":
            return [self.example(schema["items"], values, is_full)]
        if schema.get("format") == "date-time":
            return "2100-01-01T00:00:00Z"
        return {"string": "text", "integer": 1, "number": 1.5, "boolean": True}[kind]

    def complaints(self, value: Any, schema: Schema, place: str = "the answer") -> Iterator[str]:
        """Where a value does not look like this."""
        schema = self.resolved(schema)
        if "oneOf" in schema:
            if all(any(self.complaints(value, each)) for each in schema["oneOf"]):
                yield f"{place} is none of {schema['oneOf']}"
            return
        if "enum" in schema and value not in schema["enum"]:
            yield f"{place} is {value!r}, none of {schema['enum']}"
        kinds = schema.get("type", [])
        kinds = [kinds] if isinstance(kinds, str) else kinds
        if kinds and not any(isinstance(value, KINDS[kind]) and (kind == "boolean" or not isinstance(value, bool)) for kind in kinds):
            yield f"{place} is {value!r}, and not {' or '.join(kinds)}"
            return
        if schema.get("format") == "date-time" and value is not None:
            try:
                datetime.datetime.fromisoformat(re.sub(r"\.(\d{1,6})\d*", r".\1", value))
            except ValueError:
                yield f"{place} is no time: {value!r}"
        if isinstance(value, list):
            for number, each in enumerate(value):
                yield from self.complaints(each, schema.get("items", {}), f"{place}[{number}]")
        if isinstance(value, dict):
            yield from (f"{place} has no `{name}`" for name in schema.get("required", []) if name not in value)
            for name, member in schema.get("properties", {}).items():
                if name in value:
                    yield from self.complaints(value[name], member, f"{place}.{name}")
