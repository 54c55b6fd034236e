"""The tour of the manual, typed into `varpulis interactive`: on a terminal, and from a file."""
import json
import os
import pathlib
import pty
import re

from program import Program, main, read_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
EVENTS = "examples/tour/machines.jsonl"
LATER = "10m"  # until whatever waits has come


def steps() -> list[tuple[str, list[str]]]:
    """The programs of the page, each with the results that stand below it, as a session shows them."""
    found = []
    for block in re.findall(r"^```console\n(.*?)^```", (ROOT / "docs/guide/tour.md").read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL):
        parts = re.match(r"\$ cat \S+\.vpl\n(.*?)^\$ varpulis run [^\n]*\n(.*)", block, re.MULTILINE | re.DOTALL)
        if parts is None:
            continue
        results = []
        for line in parts[2].splitlines():
            if line.startswith("{"):
                event = json.loads(line)
                name = event.pop("event_type")
                del event["timestamp"]
                results.append(name + "".join(f"  {field}: {json.dumps(value, ensure_ascii=False)}" for field, value in event.items()))
        found.append((parts[1], results))
    return found


class Tour(Program):
    def check(self, said: list[str]) -> None:
        """`said` has what came of each program."""
        every = steps()
        self.assertGreater(len(every), 8)
        self.assertEqual(len(said), len(every))
        for (program, expected), shown in zip(every, said):
            results = [re.sub(r"^\d\d:\d\d:\d\d ", "", line) for line in shown.splitlines()]
            for result in expected:
                self.assertIn(result, results, program)
            self.assertNotIn("error", shown)

    def test_typed_on_a_terminal(self) -> None:
        process, terminal = pty.fork()
        if process == 0:
            os.chdir(ROOT)
            os.execve(self.program, [self.program, "interactive"], os.environ | {"TERM": "xterm"})
        self.addCleanup(os.close, terminal)

        def see(words: str) -> str:
            return read_until(terminal, words)

        see("vpl> ")
        said = []
        for program, _ in steps():
            for line in (*program.splitlines(), "", f":file {EVENTS}", f":later {LATER}", ":reset"):
                os.write(terminal, line.encode() + b"\r")
            os.write(terminal, b":nonsense\r")
            said.append(see("unknown command :nonsense").replace("\r\n", "\n"))
        os.write(terminal, b"\x04")
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]), 0)
        self.check(said)

    def test_from_a_file(self) -> None:
        live = self.start("interactive")
        text = "".join(f"{program}\n:file {ROOT / EVENTS}\n:later {LATER}\n:reset\n:nonsense\n" for program, _ in steps())
        said, complaints = live.process.communicate(text, timeout=60)
        self.assertEqual((live.process.returncode, complaints), (0, ""))
        self.check(said.split("unknown command :nonsense")[:-1])

    def test_a_file_gives_the_same_again(self) -> None:
        live = self.start("interactive")
        program, _ = steps()[-1]  # throttled: one result an hour
        said, _ = live.process.communicate(f"{program}\n" + f":file {ROOT / EVENTS}\n" * 2, timeout=60)
        self.assertEqual(said.count("09:03:00 Once"), 2, said)


if __name__ == "__main__":
    main()
