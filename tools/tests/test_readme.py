import re
import subprocess
import unittest
from collections import Counter

import readme

TEXT = (readme.ROOT / "README.md").read_text()
OTHER_MACHINE = r"(://|--bind )(?!127\.0\.0\.1\b)\d+(\.\d+){3}"


class Readme(unittest.TestCase):
    def test_shows_what_the_program_prints(self):
        if not readme.PROGRAM.exists():
            self.skipTest("the program is not built")
        ran = 0
        for file in readme.pages_with_sessions():
            with readme.Folder(file.read_text()) as folder:
                for command, expected in readme.sessions(file.read_text()):
                    ran += 1
                    with self.subTest(page=readme.name_of(file), command=command):
                        self.assertNotRegex(command, OTHER_MACHINE, "it is not run: a page with addresses needs a test that replaces them (SERVED)")
                        self.assertEqual(readme.comparable(readme.printed(command, folder)), readme.comparable(expected),
                                         "if this is meant: python3 tools/readme.py --rewrite")
        self.assertGreater(ran, 60)

    def test_every_block_says_how_it_is_tested(self):
        unmarked = [f"{readme.name_of(file)}: {text.splitlines()[0]}" for file in readme.files()
                    for language, text in readme.blocks(file.read_text()) if not language and readme.name_of(file) not in readme.GENERATED]
        self.assertEqual(unmarked, [], "a fenced block without a language: tools/readme.py has the choice")

    def test_every_query_of_the_sql_guide_is_run(self) -> None:
        text = (readme.ROOT / "docs/guide/sql.md").read_text()
        run = {word for command, _ in readme.sessions(text) for word in command.split()} & set(readme.queries(text))
        self.assertEqual(len(run), text.count("```sql\n"))

    def test_few_blocks_are_not_run(self):
        count = Counter(language for file in readme.files() if readme.name_of(file) not in readme.GENERATED
                        for language, _ in readme.blocks(file.read_text()))
        operated = sum(language == "sh" for page in readme.OPERATED for language, _ in readme.blocks((readme.ROOT / page).read_text()))
        idle = count["sh"] - operated + len(list(self.untested()))
        self.assertLess(idle, (count["console"] + count["vpl"]) / 3, f"{count}: show what a command prints where it can run")

    def test_programs_that_are_not_run_are_valid(self):
        if not readme.PROGRAM.exists():
            self.skipTest("the program is not built")
        for page, program in self.untested():
            with self.subTest(page=page, program=program):
                done = subprocess.run([readme.PROGRAM, "check", "-"], input=program, capture_output=True, text=True, cwd=readme.ROOT,
                                      check=False)
                self.assertNotIn("error:", done.stdout + done.stderr)

    def untested(self):
        for page in readme.UNTESTED:
            for language, text in readme.blocks((readme.ROOT / page).read_text()):
                if language == "vpl":
                    yield page, text

    def test_contents_name_every_page(self):
        linked = set(re.findall(r"\]\(([\w/-]+\.md)\)", (readme.ROOT / "docs" / "README.md").read_text()))
        pages = {f"{folder}/{page.name}" for folder in ("guide", "reference") for page in (readme.ROOT / "docs" / folder).glob("*.md")}
        self.assertEqual(pages - linked, set(), "docs/README.md is the contents of the manual")

    def test_rewrites_commands_only(self):
        self.assertEqual(readme.rewritten("```console\nwarning: it failed\n```\n```console\n$ echo new\nold\n```\n"),
                         "```console\nwarning: it failed\n```\n```console\n$ echo new\nnew\n```\n")

    def test_commands_leave_the_repository_as_it_is(self):
        with readme.Folder() as folder:
            readme.printed("head -n 1 README.md > first && cat first", folder)
            self.assertEqual(readme.printed("cat first", folder), TEXT.splitlines()[0] + "\n")
        self.assertFalse((readme.ROOT / "first").exists())

    def test_lists_every_command(self):
        text = (readme.ROOT / "CONTRIBUTING.md").read_text()
        for file in sorted((readme.ROOT / "tools" / "dev").glob("*.sh")):
            with self.subTest(file.name):
                self.assertRegex(text, rf"\| `\./dev {file.stem}\b.*` \| .+ \|")
