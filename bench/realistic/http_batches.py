"""The CPU time of durable `events-batch` requests, relative to the same events in a file."""
import json
import pathlib
import tempfile

from live_server import FEW, event, fields, request, server

from realistic.harness import (
    Failure,
    Figure,
    Settings,
    Workload,
    cached,
    cost,
    run_program,
)

BATCH, REQUESTS = 10_000, 200


def post(program: str, numbers: range, requests: int, folder: pathlib.Path) -> tuple[float, list[object]]:
    """The server's CPU seconds and the results."""
    quotas = folder / "quotas.yaml"  # an older baseline has a rate limit by default
    quotas.write_text("tiers: {enterprise: {max_events_per_second: 0}}\n")
    with tempfile.TemporaryDirectory(dir=folder) as state, server(program, folder, "--state-dir", state, "--quotas", str(quotas)) as running:
        batch = request("POST", running.deploy(FEW) + "/events-batch", {"events": [event(number) for number in numbers]})
        before = running.processor_seconds()
        responses = [running.connection.call(batch) for _ in range(requests)]
        seconds = running.processor_seconds() - before
    return seconds, [(row["fields"]["machine"], row["fields"]["celsius"]) for response in responses for row in json.loads(response)["output_events"]]


def batch_numbers(settings: Settings) -> range:
    return range(settings.seed * BATCH, (settings.seed + 1) * BATCH)


def input_file(settings: Settings) -> pathlib.Path:
    batch = "".join(json.dumps({"event_type": "Reading", **fields(number)}) + "\n" for number in batch_numbers(settings))
    requests = settings.scaled(REQUESTS)

    def write(path: pathlib.Path) -> None:
        with path.open("w") as file:
            file.writelines([batch] * requests)

    return cached(settings, "readings.jsonl", f"{requests} {batch}", write)


def measure(settings: Settings) -> list[Figure]:
    numbers, requests = batch_numbers(settings), settings.scaled(REQUESTS)
    events, output = input_file(settings), settings.scratch / "hot"
    unit, pairs = 1e9 / (BATCH * requests), {}
    for name, program in settings.programs.items():
        read = run_program(program, ["run", "--json", "-e", FEW, str(events)], 1, output).cpu
        posted, results = post(program, numbers, requests, settings.scratch)
        if not results or results != [(row["machine"], row["celsius"]) for row in map(json.loads, output.read_text().splitlines())]:
            raise Failure(f"the responses of {program} differ from its results for the file")
        pairs[name] = (posted * unit, read * unit)
    return [cost("events-batch", "{:.0f} ns per event over HTTP, {:.0f} ns from a file", pairs, 2)]


WORKLOADS: dict[str, Workload] = {"events-batch": Workload(measure, input_file)}
