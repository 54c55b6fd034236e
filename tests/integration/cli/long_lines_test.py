"""A diagnostic quotes an excerpt of a very long line."""
from program import Program, main

LONG = "é" * 100_000


class LongLines(Program):
    def errors(self, name, source):
        done = self.run_program("check", self.path(name, source), code=1)
        said = done.stdout + done.stderr
        self.assertLess(len(said), 2000)
        return said.splitlines()

    def test_the_marks_are_below_the_fault(self):
        for name, source in (("query.sql", f"SELECT '{LONG}' AS a, nothing(b) AS b, '{LONG}' AS c FROM T"),
                             ("rules.vpl", f'stream S = T .emit(a: "{LONG}", b: nothing(b), c: "{LONG}")')):
            with self.subTest(name):
                lines = self.errors(name, source)
                marks = next(i for i, line in enumerate(lines) if "^" in line)
                self.assertRegex(lines[marks - 1], r"\| \.\.\.é+.*é\.\.\.$")
                self.assertEqual(lines[marks - 1].index("nothing"), lines[marks].index("^"))

    def test_a_long_token(self):
        self.assertIn("XXX...XXX", "".join(self.errors("query.sql", f"SELECT {'x' * 100_000}(b) AS b FROM T")))


if __name__ == "__main__":
    main()
