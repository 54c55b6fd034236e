"""The demonstration as a newcomer meets it.

usage: demo_test.py PROGRAM
"""
import os
import pathlib
import re
import subprocess

from program import Program, main


class Demo(Program):
    def test_each_printed_command_works_in_any_folder(self) -> None:
        text = self.run_program("demo", "--fast").stdout
        commands = re.findall(r"^  (varpulis .*)$", text, re.MULTILINE)
        self.assertEqual(len(commands), 3, text)
        installed = pathlib.Path(self.path("bin"))
        installed.mkdir()
        (installed / "varpulis").symlink_to(self.program)
        said = []
        for command in commands:
            done = subprocess.run(command, shell=True, capture_output=True, encoding="utf-8", timeout=60, cwd=self.folder.name, check=False,
                                  env=os.environ | {"PATH": f"{installed}:{os.environ['PATH']}"})
            self.assertEqual(done.returncode, 0, (command, done.stderr))
            said.append(done.stdout)
        self.assertIn('{"event_type": "Leak"', said[1])
        self.assertIn("Leak did not match where room ==", said[2])
        self.assertIn("lab gets warmer although its heating is off", pathlib.Path(self.path("try"), "alerts.html").read_text(encoding="utf-8"))

    def test_the_examples_of_the_help_use_commands_of_this_build(self) -> None:
        commands = re.findall(r"varpulis ([a-z]+)", self.run_program("--help").stdout.partition("Usage:")[0])
        self.assertGreaterEqual(len(commands), 3)
        for command in commands:
            self.run_program(command, "--help")

    def test_fits_eighty_columns_and_ends_with_its_numbers(self) -> None:
        for options in ([], ["--anomalies", "--degradation"], ["--seed", "7", "-d", "3"]):
            lines = self.run_program("demo", "--fast", *options).stdout.splitlines()
            self.assertEqual([line for line in lines if len(line) > 80], [])
            self.assertRegex(lines[-1], r"^Demo Complete! \d+ events, \d+ alerts in \d+\.\d s of simulated time\.$")

    def test_an_alert_begins_once_and_ends_once(self) -> None:
        text = self.run_program("demo", "--fast", "--anomalies").stdout
        began = re.findall(r"s  ALERT (.*) started", text)
        ended = re.findall(r"s  (.*) ended after (?:[0-9.]+ s|one reading), worst -?[0-9.]+ \(\w+\)$", text, re.MULTILINE)
        open_still = re.findall(r"s  (.*) is still active, worst", text, re.MULTILINE)
        self.assertGreater(len(began), 1)
        self.assertEqual(sorted(began), sorted(ended + open_still))
        self.assertIn(f"{len(began)} alerts in", text)

    def test_writes_over_nothing(self) -> None:
        folder = self.path("own")
        self.run_program("demo", "--write", folder)
        self.run_program("demo", "--write", folder)
        pathlib.Path(folder, "leak.vpl").write_text("mine", encoding="utf-8")
        self.assertIn("already exists with different content", self.run_program("demo", "--write", folder, code=1).stderr)
        self.assertEqual(pathlib.Path(folder, "leak.vpl").read_text(encoding="utf-8"), "mine")


if __name__ == "__main__":
    main()
