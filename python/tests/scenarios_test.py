"""Every scenario without connectors has the same outputs, messages and counters as under `varpulis run`."""
import contextlib
import io
import json
import logging
import os
import pathlib
import re
import subprocess
import warnings

import varpulis
from counters import without_sizes
from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[2]


def section(path, name):
    """Its text and its options."""
    found = re.search(rf"^--- {name}((?: [^\n]*)?)\n(.*?)(?=^--- |\Z)", path.read_bytes().decode(), re.MULTILINE | re.DOTALL)
    if not found:
        return "", {}
    options = {word.partition("=")[0]: word.partition("=")[2] or True for word in found[1].split()}
    if "file" not in options:
        return found[2], options
    file = path.parent / options["file"]
    return (section(file, name)[0] if file.suffix == ".scn" else file.read_text()), options


class Scenarios(Program):
    maxDiff = None

    def check(self, scenario, source):
        events, options = section(scenario, "input")
        # The command has no equivalent of these directives.
        path = self.path(options.pop("file", "events" if "format" in options else "events.evt"), re.sub(r"(?m)^@(restart|watermark).*", "", events))
        options["order"] = "arrival" if options.pop("arrival-order", False) else "time"
        if "type" in options:
            options["event-type"] = options.pop("type")
        flags = [f"--{name}" if value is True else f"--{name}={value}" for name, value in options.items()]
        done = subprocess.run([self.program, "run", "-e", source, path, "--stats=json", "--dead-letter=none", *flags],
                              capture_output=True, encoding="utf-8", timeout=60, check=False)
        try:
            with contextlib.redirect_stdout(io.StringIO()) as printed:
                result = varpulis.run(source, path, **{name.replace("-", "_"): value for name, value in options.items()})
        except varpulis.CompileError as error:
            self.assertEqual(done.returncode, 1)
            self.assertIn(str(error).replace("<program>", "<expr>"), done.stderr)
            return
        self.assertEqual((result.to_json(), 0), (done.stdout, done.returncode))
        counters = json.loads(done.stderr.split("\n")[-2])
        del counters["seconds"]
        counters["losses"] = [line for line in counters["losses"] if "written as null" not in line]  # to_json() warns of these
        self.assertEqual(without_sizes(result.counters), without_sizes(counters))
        for message in re.findall(r"(?m)^(?:warning|note)\S*: (.*)", done.stderr):
            self.assertIn(message, "\n".join(result.warnings + result.notes))
        for line in [*printed.getvalue().splitlines(), *(alert.message for alert in result.alerts)]:
            self.assertIn(line, done.stderr)
        for table in result.values():
            table.to_arrow().validate(full=True)
            self.assertEqual(len(table.to_list()), len(table))

    def test_all(self):
        warnings.simplefilter("ignore", varpulis.VarpulisWarning)
        logging.disable()
        os.environ["VARPULIS_PARTS"] = os.path.dirname(os.path.realpath(self.program))
        checked = 0
        for scenario in sorted(path for top in ("tests/scenarios", "tests/diagnostics", "examples") for path in (ROOT / top).rglob("*.scn")):
            source = section(scenario, "program")[0]
            if not re.search(r"(?m)^\s*connector\s|\bwebhook:|\.to\(", source):
                with self.subTest(str(scenario.relative_to(ROOT))), contextlib.chdir(scenario.parent):
                    self.check(scenario, source)
                checked += 1
        print(f"{checked} scenarios")
        self.assertGreater(checked, 800)


if __name__ == "__main__":
    main()
