import dialect

from tools.tests.tree_case import TreeCase


class Dialect(TreeCase):
    def problems(self, text: str, path: str = "docs/guide/a.md") -> list[str]:
        self.write({path: text})
        return list(dialect.check(self.root))

    def test_reports_the_line_the_phrase_and_the_standard_term(self) -> None:
        self.assertEqual(self.problems("```\nx\n```\nMend it."), ["docs/guide/a.md:4: nonstandard wording 'Mend': write fix or repair"])

    def test_checks_headings_tables_link_texts_and_wrapped_lines(self) -> None:
        for text in ("# Begin anew", "| nobody |", "[no room](a.md)", "* the other\n  side", "`x` is no number", "a limit; 10 without it."):
            with self.subTest(text):
                self.assertEqual(len(self.problems(text)), 1)

    def test_ignores_code_and_link_targets(self) -> None:
        for text in ("`mend`", "``a `b` mend``", "`begins\nanew`", "```text\n\nmend\n```", "1. a\n   ~~~\n   mend\n   ~~~", "````\n```\n\nmend\n````",
                     "[a](b.md#mend)", "[a]: b.md#mend", "<https://example.org/mend>", "no `x` room", "no\n\nroom", "We recommend it."):
            with self.subTest(text):
                self.assertEqual(self.problems(text), [])

    def test_an_unmatched_backtick_ends_with_its_paragraph(self) -> None:
        self.assertEqual(len(self.problems("a `\n\nmend `x`")), 1)

    def test_ignores_fixtures_and_dependencies(self) -> None:
        for path in ("tests/a/alerts.md", "build/a.md", "console/node_modules/a/README.md"):
            with self.subTest(path):
                self.assertEqual(self.problems("mend", path), [])

    def test_checks_the_readme_of_a_test_directory(self) -> None:
        self.assertEqual(len(self.problems("mend", "tests/stored/README.md")), 1)

    def test_checks_string_literals(self) -> None:
        for path, text in (("src/a.cpp", '\nf("the other "\n  "side");'), ("apps/a.h", 'R"x(a\nno room)x"'), ("clients/a.cpp", '\'"\'\n"a\\nmend"'),
                           ("console/src/a/texts/en.json", '{\n"a": "Mend it"}'), ("editors/vscode/src/a.ts", "// it's\nf(`begins anew`)")):
            with self.subTest(path):
                self.assertEqual(sum(problem.startswith(f"{path}:2: ") for problem in self.problems(text, path)), 1)

    def test_ignores_comments_names_and_tests_in_source(self) -> None:
        self.assertEqual(self.problems('// "mend it"\n/* "mend it" */ mend("/dlq/mend", "no", "room");', "src/a.cpp"), [])
        self.assertEqual(self.problems('"mend it"', "src/a_test.cpp"), [])
        self.assertEqual(self.problems('f(/"/);\n// mend it\nf("a");', "console/src/a.ts"), [])
