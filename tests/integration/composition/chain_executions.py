"""Checks that execute the same program and input in another way: with threads, from a checkpoint, on a server, on a followed file."""
import contextlib
import json
import re
import tempfile

from api import Api
from chain_comparisons import Failure, expect
from chain_programs import arrivals, chain_name, lines, pieces, program, record
from chain_runs import parse, workspace
from chain_stage import NEED_FILES, READ_A_FILE
from changing_files import read_files
from connectors import Run
from waiting import wait_until


def check_threads(case, engine):
    """Threads and batch sizes change neither the rows nor their order."""
    files, events = program(case.stages), arrivals(case)
    wanted = engine.run(files, events)
    for options in ("--threads 1 --batch-size 1", "--batch-size 7", "--workers 3", "--workers 2 --batch-size 5"):
        expect(f"{options}: {chain_name(case)}", wanted, engine.run(files, events, *options.split()))


def check_resume(case, engine):
    """A run that resumes from the checkpoint of the first half continues as if it had never stopped."""
    files, events = program(case.stages, "stream Marked = Mark .emit(k: k, v: v, i: i)"), arrivals(case)
    head = events[:case.rng().randrange(len(events)) + 1]
    mark = ("Mark", head[-1][1])
    events = [*head, mark, *events[len(head):]]
    whole = engine.run(files, events)
    with tempfile.TemporaryDirectory() as state:
        engine.run(files, [*head, mark], "--checkpoint-dir", state, "--workers", str(1 + case.seed % 2))
        got = engine.run(files, events, "--checkpoint-dir", state, "--workers", str(1 + case.seed % 3))
    expect(chain_name(case), whole[whole.index(("Marked", mark[1])) + 1:], got)


def until_mark(case, engine):
    """For live runs: a program that writes to out.jsonl, its input, and its rows before the end of the input."""
    names = [stage.name for stage in case.stages] + ["Mark"]
    engine.is_live |= any(stage.declaration for stage in case.stages)  # WATERMARK FOR has no effect on files
    events = arrivals(case) + [("Mark", case.events[-1][1])]
    outputs = engine.run(program(case.stages, *(f"stream To{x} = {x} .emit()" for x in names)), events)
    rows = [(kind[2:], row) for kind, row in outputs if kind.startswith("To")]
    sinks = [f"stream To{x} = {x} .emit as Out{x} () .to(Out)" for x in names]
    files = program(case.stages, 'connector Out = file(path: "out.jsonl")', *sinks)
    return files, events, rows[:rows.index(events[-1]) + 1]


def text_of(place, name):
    return b"".join(read_files(place.folder.name, f"**/{name}").values()).decode()


def written(place):
    """The rows in out.jsonl, once the last event has reached it."""
    with contextlib.suppress(TimeoutError):  # the comparison shows which rows are missing
        wait_until(lambda: re.search(r"OutMark.*\n", text_of(place, "out.jsonl")), "the last event", 15)
    complete = text_of(place, "out.jsonl").split("\n")[:-1]
    rows = [(kind[3:], row) for kind, row in map(parse, map(json.loads, complete))]
    return rows[:next((at + 1 for at, (kind, _) in enumerate(rows) if kind == "Mark"), len(rows))]


def post(api, path, body):
    def is_available():
        answer = api.call("POST", f"/api/v1/pipelines{path}", body)
        if answer.status >= 300 and answer.status != 503:  # 503: still recovering
            raise Failure(f"status {answer.status}: {answer.json}", [200], [answer.status])
        return answer.status != 503
    wait_until(is_available, "the pipeline to recover")


def check_server(case, engine):
    """A server gives the rows of the file, in spite of kills, restarts and reloads."""
    if case.has(READ_A_FILE | NEED_FILES):  # a table would have to be on the server
        return False
    (files, events, wanted), rng = until_mark(case, engine), case.rng()
    source = re.sub(r'import "(.*)"\n', lambda found: f"{found[0]}#sql|{files[found[1]]}", files["rules.vpl"])
    with workspace() as place:
        api = Api(place, "--state-dir", "state", "--checkpoint-interval", "1s")
        post(api, "", {"name": "p", "source": source})
        for number, batch in enumerate(pieces(events, rng)):
            body = [{"event_type": r.pop("event_type"), "timestamp": r.pop("timestamp"), "fields": r} for r in map(record, batch)]
            post(api, "/p/events-batch", {"events": body})
            action = rng.choice(["", "", "", "kill", "stop", "reload", "change", "pause"])
            if action in ("kill", "stop"):
                getattr(api, action)()
                api.start()
            elif action in ("reload", "change"):
                more = f"stream New{number} = {rng.choice(['A', 'S0', 'S1'])} .window(3s) .aggregate(n: count())\n"
                post(api, "/p/reload", {"source": more * (action == "change") + source})
            elif action == "pause":
                post(api, "/p/pause", {})
                post(api, "/p/resume", {})
        expect(chain_name(case), wanted, written(place))


def check_follow(case, engine):
    """A followed file gives the rows of the finished file, in spite of kills."""
    if case.has(NEED_FILES):
        return False
    (files, events, wanted), rng = until_mark(case, engine), case.rng()
    types = sorted({kind for kind, _ in events})
    head = ['connector In = file(path: "in.jsonl")', *(f"stream From{x} = {x}.from(In)" for x in types),
            'connector Echo = file(path: "echo.jsonl")', *(f"stream Echo{x} = {x} .emit(i: i) .to(Echo)" for x in types)]
    with workspace() as place:
        for name, text in {**files, "rules.vpl": "\n".join([*head, files["rules.vpl"]]), "in.jsonl": ""}.items():
            place.path(name, text)
        run, sent = Run(place, "--state-dir", "state"), 0
        for batch in pieces(events, rng):
            with open(place.path("in.jsonl"), "a", encoding="utf-8") as file:
                file.write(lines(batch))
            sent += len(batch)
            is_killed = rng.random() < 0.25
            if not is_killed or len(batch) > 1:  # the other kills hit a process that is still reading
                wait_until(lambda sent=sent: text_of(place, "echo.jsonl").count("\n") >= sent, f"event {sent}", 15)
            if is_killed:
                run.kill()
                run = Run(place, "--state-dir", "state")
        expect(chain_name(case), wanted, written(place))
