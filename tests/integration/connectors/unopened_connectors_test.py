"""Every connector type, as source and as sink, wherever a server opens one: what cannot be opened is refused, and changes nothing.

usage: unopened_connectors_test.py PROGRAM
"""
import functools
import pathlib
import re
import shutil
import socket
import sqlite3
from collections.abc import Iterator

from api import Answer, Api
from program import Program, main
from waiting import wait_until

PROGRAMS = "/api/v1/pipelines"
GLOBAL = "/api/v1/admin/global-pipelines"
KEYS = 'access_key: "a", secret_key: "b", region: "here"'
# {closed} refuses connections, at {used} the test listens. Other types use the example of their descriptor.
SETTINGS = {
    "console": [""],
    "database": ['url: "postgres://127.0.0.1:{closed}/d", table: "t"', 'url: "mysql://127.0.0.1:{closed}/d", table: "t"',
                 'url: "sqlite:rows.db", table: "t"'],
    "email": ['host: "127.0.0.1", port: {closed}, from: "a@example.com", to: "b@example.com"'],
    "file": ['path: "rows.jsonl"', 'path: "folder/rows.jsonl"', 'path: "folder"'],
    "http": ['url: "http://127.0.0.1:{closed}/"', "port: {used}", "port: 70000"],
    "kafka": ['brokers: "127.0.0.1:{closed}", topic: "t"'],
    "kinesis": ['url: "http://127.0.0.1:{closed}", stream: "s", ' + KEYS],
    "mqtt": ['host: "127.0.0.1", port: {closed}, topic: "t"', 'host: "127.0.0.1", port: {closed}, topic: "t/#/t"'],
    "nats": ['url: "nats://127.0.0.1:{closed}", topic: "t"'],
    "postgres_cdc": ['host: "127.0.0.1", port: {closed}, dbname: "d"'],
    "redis": ['url: "redis://127.0.0.1:{closed}", channel: "c"'],
    "rest": ['url: "http://127.0.0.1:{closed}/"'],
    "s3": ['url: "http://127.0.0.1:{closed}", bucket: "b", ' + KEYS],
    "slack": ['webhook_url: "http://127.0.0.1:{closed}/"'],
    "splunk_hec": ["port: {used}"],
    "syslog": ['host: "127.0.0.1", port: {used}, transport: "tcp"'],
    "websocket": ['url: "ws://127.0.0.1:{closed}/"'],
}
PAIRS = "stream Pairs = T .window(2) .aggregate(sum: sum(v)) .emit(sum: sum)\n"
WORKING = PAIRS + 'connector Lines = file(path: "lines.jsonl")\nstream Read = L.from(Lines) .emit()\n'
USES = ("stream In = R.from(Other) .emit()", "stream Out = U .emit(text: text) .to(Other)")


def declarations(test: Program) -> Iterator[str]:
    """At least one for each connector type."""
    types = [line.split()[0] for line in test.run_program("connector", "list").stdout.splitlines()[1:]]
    test.assertLessEqual(set(SETTINGS), set(types))
    for name in types:
        for settings in SETTINGS.get(name) or [example_settings(test, name)]:
            yield f"connector Other = {name}({settings})"


def example_settings(test: Program, name: str) -> str:
    example = re.findall(rf"connector \w+ = {name}\((.*)\)", test.run_program("connector", "info", name).stdout)[0]
    settings, count = re.subn(r'localhost(:|", port: )\d+', r"127.0.0.1\1{closed}", example)
    test.assertEqual(count, 1, f"the example of {name} must name one port of localhost")
    return str(settings)


class Egress(Program):
    def test_no_type_connects_to_an_address_that_is_not_allowed(self) -> None:
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "1s", key="secret")  # some sinks send only at a checkpoint
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        texts = [f"{each}\n{stream}\n" for each in declarations(self) if "{closed}" in each for stream in USES]
        deployed = {}
        for text in texts:
            answer = api.call("POST", PROGRAMS, {"name": "rules", "source": text.replace("{closed}", str(listener.getsockname()[1]))})
            if answer.status == 201:
                deployed[text] = answer.json["id"]
                api.call("POST", f"{PROGRAMS}/{deployed[text]}/events", {"event_type": "U", "text": "row"})
        self.assertGreater(len(deployed), 10)

        def names_the_network(program: str) -> bool:
            return "127.0.0.1/32" in str(api.call("GET", f"/api/v1/overview/{program}").json)

        for text, program in deployed.items():
            with self.subTest(text):
                wait_until(functools.partial(names_the_network, program), "the rejection")
        listener.setblocking(False)
        self.assertRaises(BlockingIOError, listener.accept)


class Installed(Program):
    """All loadable parts are there, and programs may listen."""
    options: tuple[str, ...] = ("--allow-listen",)
    causes: tuple[str, ...] = ("in use", "to 65535, got 70000")  # of which each refuses some text

    def setUp(self) -> None:
        super().setUp()
        self.closed, self.used = socket.socket(), socket.socket()
        for each in (self.closed, self.used):
            self.addCleanup(each.close)
            each.bind(("127.0.0.1", 0))
        self.used.listen(1024)
        self.api = Api(self, "--state-dir", "state", "--allow-network", "127.0.0.1/32", *self.options, key="secret")

    def texts(self) -> Iterator[str]:
        for declaration in declarations(self):
            given = declaration.replace("{closed}", str(self.closed.getsockname()[1])).replace("{used}", str(self.used.getsockname()[1]))
            yield from (f"{PAIRS}{given}\n{stream}\n" for stream in USES)

    def deployed(self, text: str) -> Answer:
        """What a deployment of it answers. It is removed again."""
        answer = self.api.call("POST", PROGRAMS, {"name": "rules", "source": text})
        if answer.status == 201:
            self.assertEqual(self.api.call("DELETE", f"{PROGRAMS}/{answer.json['id']}").status, 200)
        return answer

    def check_answer(self, answer: Answer, deployed: Answer) -> None:
        if deployed.status == 201:
            self.assertIn(answer.status, (200, 201), answer)
        else:
            self.assertEqual((answer.status, answer.json.get("code"), answer.json.get("error")), (deployed.status, deployed.json["code"], deployed.json["error"]))

    def sums(self, program: str, value: int) -> list[int]:
        return [row["fields"]["sum"] for row in self.api.inject(program, "T", v=value)]

    def shown(self, program: str) -> tuple[str, str]:
        answer = self.api.call("GET", f"{PROGRAMS}/{program}").json
        return answer["status"], answer["source"]

    def restart(self) -> None:
        self.assertIsNone(self.api.process.poll())
        self.api.kill()
        self.api.start()

    def test_deploy_reload_restore_and_start(self) -> None:
        refusals = ""
        for text in self.texts():
            with self.subTest(text):
                deployed = self.deployed(text)
                refusals += deployed.json.get("error", "")
                program = self.api.deploy(WORKING)
                self.assertEqual(self.sums(program, 1), [])
                saved = self.api.call("POST", f"{PROGRAMS}/{program}/checkpoint").json["checkpoint"]
                self.check_answer(self.api.call("POST", f"{PROGRAMS}/{program}/reload", {"source": text}), deployed)
                runs = ("running", text if deployed.status == 201 else WORKING)
                self.assertEqual(self.shown(program), runs)
                self.assertEqual(self.sums(program, 2), [3])
                # With a row on its way to the sink, which takes none.
                self.api.inject(program, "U", text="waits")
                self.assertEqual(self.api.call("POST", f"{PROGRAMS}/{program}/restore", {"checkpoint": saved}).status, 200)
                self.restart()
                self.assertEqual(self.shown(program), runs)
                self.assertEqual(self.sums(program, 4), [5])
                self.api.call("DELETE", f"{PROGRAMS}/{program}")
        for cause in self.causes:
            self.assertIn(cause, refusals)

    def test_programs_of_the_administration(self) -> None:
        def administer(method: str, path: str, **body: str) -> Answer:
            return self.api.call(method, GLOBAL + path, body or None, x_admin_key="secret")

        for text in self.texts():
            with self.subTest(text):
                deployed = self.deployed(text)
                added = administer("POST", "", name="rules", vpl_source=text)
                self.check_answer(added, deployed)
                if added.status == 201:
                    administer("DELETE", f"/{added.json['id']}")
                self.assertEqual(administer("GET", "").json["pipelines"] + self.api.call("GET", PROGRAMS).json["pipelines"], [])
                original = administer("POST", "", name="rules", vpl_source=WORKING).json["id"]
                try:
                    self.assertEqual(self.sums("rules", 1), [])
                    self.check_answer(administer("PUT", f"/{original}", vpl_source=text), deployed)
                    runs = ("running", text if deployed.status == 201 else WORKING)
                    self.assertEqual([(each["status"], each["vpl_source"]) for each in administer("GET", "").json["pipelines"]], [runs])
                    of_copy = re.sub(r'(access_key|secret_key|webhook_url): "[^"]*"', r'\1: "***"', runs[1])
                    self.assertEqual(self.shown("rules"), ("running", of_copy))
                    self.assertEqual(self.sums("rules", 2), [3])
                finally:
                    administer("DELETE", f"/{original}")

    def store(self, program: str, text: str) -> None:
        """As another release or installation had it accepted. The server does not run."""
        directory = sqlite3.connect(self.path("state/tenancy.db"))
        with directory:
            self.assertEqual(directory.execute("UPDATE programs SET source = ? WHERE id = ?", (text, program)).rowcount, 1)
        directory.close()

    def test_what_is_stored_and_cannot_be_opened_stays_stopped_until_a_reload(self) -> None:
        other = self.api.deploy(PAIRS, "other")
        refused = {text: answer.json["error"] for text in self.texts() if (answer := self.deployed(text)).json.get("code", "parse_error") != "parse_error"}
        stored = {self.api.deploy(WORKING): text for text in refused}
        for program in [other, *stored]:
            self.assertEqual(self.sums(program, 1), [])
        self.api.kill()
        for program, text in stored.items():
            self.store(program, text)
        self.api.start()
        self.assertEqual(self.sums(other, 2), [3])
        said = self.api.stop()
        self.api.start()
        for program, text in stored.items():
            with self.subTest(text):
                self.assertIn(refused[text], said)
                self.assertEqual(self.shown(program), (f"error: {refused[text]}", text))
                # Another version that cannot be opened changes neither.
                self.assertGreaterEqual(self.api.call("POST", f"{PROGRAMS}/{program}/reload", {"source": next(iter(refused))}).status, 400)
                self.assertEqual(self.shown(program), (f"error: {refused[text]}", text))
                self.assertEqual(self.api.call("POST", f"{PROGRAMS}/{program}/reload", {"source": WORKING}).status, 200)
                self.assertEqual(self.shown(program), ("running", WORKING))
                self.assertEqual(self.sums(program, 2), [3])

    def test_a_stored_program_of_the_administration_that_cannot_be_opened(self) -> None:
        """What 6fdc6e91 left behind: it stored the version before it tried it."""
        def status() -> str:
            return str(self.api.call("GET", GLOBAL, x_admin_key="secret").json["pipelines"][0]["status"])

        text = f"{PAIRS}connector Other = http(port: {self.used.getsockname()[1]})\nstream In = R.from(Other) .emit()\n"
        cause = self.deployed(text).json["error"]
        original = self.api.call("POST", GLOBAL, {"name": "rules", "vpl_source": WORKING}, x_admin_key="secret").json["id"]
        self.assertEqual(self.sums("rules", 1), [])
        self.api.kill()
        self.store(original, text)
        self.api.start()
        wait_until(lambda: cause in status(), "the reason is shown")
        self.assertEqual(self.sums("rules", 2), [3])
        self.assertIn(cause, self.api.stop())
        self.api.start()
        self.assertEqual(self.api.call("PUT", f"{GLOBAL}/{original}", {"vpl_source": PAIRS}, x_admin_key="secret").status, 200)
        self.assertEqual((status(), self.shown("rules")), ("running", ("running", PAIRS)))


class Bare(Installed):
    """The program alone, without its loadable parts; programs may not listen."""
    options = ()
    causes = ("listens on a port, which this server does not allow", *(f"varpulis_{part}.so is not installed" for part in ("kafka", "mysql", "nats", "postgresql", "redis", "sqlite")))

    def setUp(self) -> None:
        Program.setUp(self)
        alone = pathlib.Path(self.path("bin"))
        alone.mkdir()
        self.program = str(shutil.copy(Program.program, alone))
        super().setUp()


if __name__ == "__main__":
    main()
