"""The client of a server or cluster."""
import contextlib
import dataclasses
import datetime as dt
import http.client
import json
import os
import ssl
import time as clock
import urllib.parse
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Self

from . import _frames
from ._engine import Source, read_source
from ._errors import ApiError, InputError, warn
from ._http import NETWORK_ERRORS, Transport
from ._inputs import ArrowStreamable, checked_events, option_text
from ._values import Encoder, Event

_BATCH_BYTES_MAX = 4 << 20
_TIME_KEYS = ("@timestamp", "UtcTime", "TimeCreated", "ts", "time")


@dataclasses.dataclass
class Receipt:
    """The server's responses to `Pipeline.send`.

    `duplicates` counts the accepted events that the pipeline had already processed. Their outputs are not returned again.
    """
    accepted: int = 0
    duplicates: int = 0
    rejected: int = 0
    errors: list[str] = dataclasses.field(default_factory=list)
    outputs: list[Event] = dataclasses.field(default_factory=list)


def _flat_output(output: Event, member: str) -> Event:
    """The same keys as the outputs of an Engine."""
    fields = output.pop(member)
    envelope = {"event_type": output.pop("event_type"), "timestamp": dt.datetime.fromisoformat(output.pop("timestamp"))}
    return {**{f"_{name}" if name in fields else name: value for name, value in envelope.items()}, **output, **fields}


def _envelope(event: Mapping[str, Any], event_type: str | None, time: str | None) -> Event:
    fields = dict(event)
    name = fields.pop("_event_type", None) or fields.pop("event_type", None) or event_type or fields.pop("type")
    if time is None:
        moment = fields.pop("_timestamp" if "_timestamp" in fields else "timestamp", None)
        if moment is None and (found := [key for key, value in fields.items() if key in _TIME_KEYS or isinstance(value, dt.datetime)]):
            raise InputError(f"an event has no `timestamp`, and a server does not detect the time field. "
                             f"Hint: pass time={found[0]!r}, or time='none' for the arrival time")
    elif time == "none":
        moment = None
    elif (moment := fields.get(time)) is None:
        raise InputError(f"an event has no time in `{time}`. Hint: its keys are {list(event)}")
    return {"event_type": name, **({} if moment is None else {"timestamp": moment}), "fields": fields}


def _batches(events: Iterable[bytes], size_max: int) -> Iterator[list[bytes]]:
    batch: list[bytes] = []
    size = 0
    for event in events:
        batch.append(event)
        size += len(event)
        if len(batch) >= size_max or size >= _BATCH_BYTES_MAX:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


class ResultStream:
    """An iterator over the new outputs of a pipeline. Close it, or use it in a `with` statement."""

    def __init__(self, response: http.client.HTTPResponse, cleanup: contextlib.ExitStack) -> None:
        self._response, self._cleanup = response, cleanup
        self._is_closed = False

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Event:
        kind = b""
        while not self._is_closed:
            name, _, value = self._line().partition(b":")
            if name != b"data":
                kind = value.strip() if name == b"event" else b""
            elif kind == b"warning":
                warn(f"{json.loads(value)['warning']}: the pipeline emits results faster than this client reads them")
            elif not kind:
                return _flat_output(json.loads(value), "data")
        raise StopIteration

    def _line(self) -> bytes:
        try:
            if (line := self._response.readline()).endswith(b"\n"):
                return line
            reason = "the server closed it"
        except NETWORK_ERRORS as error:
            reason = str(error)
        self.close()
        raise ApiError(f"the result stream ended: {reason}. Hint: call results() again; outputs until then are not repeated")

    def close(self) -> None:
        """Closes the connection."""
        self._is_closed = True
        self._cleanup.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Pipeline:
    """A deployed program, with its `id` and `name`."""

    def __init__(self, client: Client, description: Event) -> None:
        self._client, self._transport = client, client._transport
        self.id: str = description["id"]
        self.name: str = description["name"]
        self._path = f"/pipelines/{self.id}"

    def __repr__(self) -> str:
        return f"<varpulis.Pipeline {self.name} {self.id}>"

    def describe(self) -> dict[str, Any]:
        """Returns the current description, which includes the `status`."""
        return dict(self._transport.request("GET", self._path))

    def delete(self) -> None:
        """Stops the pipeline and deletes its stored data."""
        self._transport.request("DELETE", self._path)

    def send(self, events: Mapping[str, Any] | Iterable[Mapping[str, Any]] | ArrowStreamable, *, event_type: str | None = None,
             time: str | None = None, batch_size: int = 5000, idempotency_key: str | None = None) -> Receipt:
        """Sends an event, an iterable of events or a frame, in order and in batches. A retried batch is processed once.

        After an exception, repeat the call with the same events, `batch_size` and `idempotency_key`. The default key
        is random, and a note on the exception has it. `time` is the field with the event time (default: `timestamp`).
        """
        rows = [events] if isinstance(events, Mapping) else _frames.normalize(events)
        checked = checked_events(_frames.rows(rows) if _frames.is_frame(rows) else rows, event_type)
        encoder, receipt = Encoder(typed=False), Receipt()
        encoded = (encoder.encode(_envelope(event, event_type, time)) for event in checked)
        key = idempotency_key or uuid.uuid4().hex
        try:
            for number, batch in enumerate(_batches(encoded, batch_size)):
                body = b'{"events": [' + b",".join(batch) + b"]}"
                response = self._transport.request("POST", f"{self._path}/events-batch", body, key=f"{key}:{number}")
                receipt.accepted += response["accepted"]
                receipt.duplicates += response.get("repeated", 0)
                receipt.rejected += response["rejected"]
                receipt.errors += response["errors"]
                receipt.outputs += (_flat_output(output, "fields") for output in response["output_events"])
        except BaseException as error:
            error.add_note(f"{receipt.accepted} events were acknowledged. To resume, repeat the call with idempotency_key={key!r}.")
            raise
        if receipt.rejected:
            warn(f"the server rejected {receipt.rejected} events: {'; '.join(receipt.errors[:3])}")
        return receipt

    def results(self, *, timeout: float | None = None) -> ResultStream:
        """Subscribes to the outputs from now on. `timeout` limits the seconds that the connection may be silent."""
        response, socket, cleanup = self._transport.request("GET", f"{self._path}/logs", streams=True)
        socket.settimeout(timeout)
        return ResultStream(response, cleanup)

    def alerts(self, *, follow: bool = False, **filters: object) -> Iterator[Event]:
        """Iterates over the stored alerts of this pipeline, like `Client.alerts`."""
        return self._client.alerts(follow=follow, pipeline=self.id, **filters)


class Client:
    """A server or cluster.

    Args:
        url: Its address, or those of several nodes, which are tried in turn.
        api_key: Default: the environment variable VARPULIS_API_KEY.
        timeout: The seconds to wait for each response.
        retries: How often a request is repeated, with exponential backoff. The default lasts about 30 seconds.
        tls: For a private CA or a client certificate.
    """

    def __init__(self, url: str | Sequence[str], api_key: str | None = None, *, timeout: float = 60, retries: int = 11,
                 tls: ssl.SSLContext | None = None) -> None:
        urls = [url] if isinstance(url, str) else url
        self._transport: Transport = Transport(urls, api_key or os.environ.get("VARPULIS_API_KEY"), timeout, retries, tls)

    def pipeline(self, name: str) -> Pipeline:
        """Finds a pipeline by name or id."""
        return Pipeline(self, self._transport.request("GET", f"/pipelines/{urllib.parse.quote(name, safe='')}"))

    def pipelines(self) -> list[Pipeline]:
        """Lists the pipelines, oldest first."""
        found: list[Pipeline] = []
        while page := self._transport.request("GET", f"/pipelines?limit=100&offset={len(found)}")["pipelines"]:
            found += (Pipeline(self, description) for description in page)
        return found

    def deploy(self, name: str, source: Source, *, partitions: int | None = None) -> Pipeline:
        """Deploys a program. An existing pipeline of that name is reloaded, and keeps its compatible state."""
        program = {"source": read_source(source)[0]}
        scale = {} if partitions is None else {"partitions": partitions}
        try:
            pipeline = self.pipeline(name)
        except ApiError as error:
            if error.status != http.HTTPStatus.NOT_FOUND:
                raise
        else:
            self._post(f"{pipeline._path}/reload", program)
            if scale:
                self._post(f"{pipeline._path}/scale", scale)
            return pipeline
        return Pipeline(self, self._post("/pipelines", {"name": name, **program, **scale}))

    def alerts(self, *, follow: bool = False, **filters: object) -> Iterator[Event]:
        """Iterates over the stored alerts, newest first. With `follow`, it starts at the oldest and waits for new ones.

        The filters are those of GET /api/v1/alerts, such as `rule`, `key`, `after`, `from_` and `until`.
        """
        query = {name.rstrip("_"): option_text(value) for name, value in filters.items() if value is not None}
        return self._followed_alerts(query) if follow else self._stored_alerts(query)

    def _post(self, path: str, body: Mapping[str, object]) -> Any:
        return self._transport.request("POST", path, json.dumps(body).encode())

    def _stored_alerts(self, query: dict[str, str]) -> Iterator[Event]:
        while True:
            page = self._transport.request("GET", "/alerts?" + urllib.parse.urlencode({"limit": 1000, **query}))
            for alert in page["alerts"]:
                yield alert | {name: dt.datetime.fromisoformat(alert[name]) for name in ("timestamp", "stored_at")}
            if "next" not in page:
                return
            query = query | {"before": page["next"]}

    def _followed_alerts(self, query: dict[str, str]) -> Iterator[Event]:
        while True:
            if alerts := list(self._stored_alerts(query)):
                query = query | {"after": alerts[0]["id"]}
                yield from reversed(alerts)
            else:
                clock.sleep(0.5)
