"""EXPECT_ERROR accepts the errors of earlier releases in their wording.   usage: released_errors_test.py PROGRAM

released_errors.jsonl has programs with the complete errors of the named release, from its compiler or its tests."""
import io
import json
import re
import subprocess
import sys
import tarfile
import unittest
from collections.abc import Iterable, Iterator

from program import Program, main
from released_scenarios_test import HERE, ROOT, has_commit

sys.path.append(str(ROOT / "tools"))
from dialect import CPP_TOKEN

TABLE = "src/scenario/released_errors.inc"
CASES = [json.loads(line) for line in (HERE / "released_errors.jsonl").read_text(encoding="utf-8").splitlines()]
NOT_PRODUCT = re.compile(r"_(test|fuzzer|bench)\.cpp|/testing/|^src/scenario/")
# By path: the statements whose literals can become part of a compile error.
ERROR_STATEMENTS = {
    r"src/(sema|vpl|sql)/(?!render|format|notes|code|syntax_codes|changed_results)|src/engine/compile": "",
    r"src/ops/": r"\berror\(|\.help\b|refuse\(|\.example =\s*$",
    r"src/functions/": r"return (fmt::format\(|std::string\()?\s*$",
    r"src/functions/aggregate/": r"\.example =\s*$",
    r"src/(connect|catalog)/": r"invalid_argument|wrong\w*\(|ParameterKind::\w+,\s*$|\.summary =\s*$",
    r"src/base/time_(zone|format)": r"Error|message",
}
# Released templates whose programs now compile.
NOW_SUPPORTED = (
    "`{}` has no value in the argument of an aggregate",
    "a join of several tables",
    "a qualified table name",
    "aggregation without a window is not supported",
    "define a view for each query, and combine them in VPL with `merge(A, B)`",
    "in VPL, write `join(A, B) .on(A.id == B.id) .window(5m)`",
    "use REGEXP_LIKE(value, pattern)",
    "use TUMBLE, HOP or SESSION in FROM; in VPL, `.top` ranks the rows of a window",
    "write ARRAY_JOIN(ARRAY_AGG(x), ',')",
    "write FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end; VPL also has count windows: `.window(100) .aggregate(...)`",
)
# Released templates whose errors are unchanged, but are now assembled from other parts.
REASSEMBLED = (
    "a final ORDER BY requires finite input, but this query reads a connector",
    "remove ORDER BY, or run the query on files",
    "view `{}` is defined twice",
    "{} without GROUP BY window_start, window_end is not supported",
)


def outline(template: str) -> str:
    """Without the details of placeholders, and without those at the ends, where sources concatenate."""
    return re.sub(r"\{+[\w :.#,]*\}+", "{}", template).replace("{{", "{").replace("}}", "}").strip("{}`\n ")


def literals(source: str) -> Iterator[tuple[str, str]]:
    """The code since the previous string literal, and the text of each one. Adjacent literals are joined."""
    code, text, end = "", "", 0
    for token in CPP_TOKEN.finditer(source):
        if between := source[end:token.start()].strip():
            if text:
                yield code, text
                code, text = "", ""
            code += between
        escaped = "".join(re.findall(r'"((?:\\.|[^"\\])*)"', token["literals"] or ""))
        text += token["raw"] or re.sub(r"\\(.)", lambda found: "\n" if found[1] == "n" else found[1], escaped)
        end = token.end()
    yield code, text


def error_templates(path: str, source: str) -> Iterator[str]:
    patterns = [pattern for place, pattern in ERROR_STATEMENTS.items() if re.match(place, path)]
    statement, is_warning = "", False
    for code, text in literals(source if patterns else ""):
        statement = (statement + code).rpartition(";")[2]
        for call in re.findall(r"\b(error|warning)\(", code):
            is_warning = call == "warning"
        is_other = re.search(r"\.label|\.fixes", statement) or (is_warning and re.search("warning|help", statement))
        is_other = is_other or re.fullmatch(r"[A-Z_ ]+", text)  # a list of SQL keywords
        if " " in text and not is_other and any(re.search(each, statement) for each in patterns):
            yield text


def is_source(path: str) -> bool:
    return path.endswith((".cpp", ".h")) and not NOT_PRODUCT.search(path)


class Table(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        texts = [text for _, text in literals((ROOT / TABLE).read_text(encoding="utf-8"))]
        cls.current, cls.released = texts[0::2], texts[1::2]
        files = [file for file in (ROOT / "src").rglob("*") if is_source(file.relative_to(ROOT).as_posix())]
        cls.in_sources = {outline(text) for file in files for _, text in literals(file.read_text(encoding="utf-8"))}

    def test_current_templates_are_in_the_sources(self) -> None:
        def is_current(template: str) -> bool:
            if not template.startswith("[E"):
                return outline(template) in self.in_sources
            # It may be restricted to one operator or parameter.
            message = template.partition(" ")[2]
            return bool({outline(message), outline(re.sub(r"(`\.?)\w+`", r"\1{}`", message, count=1))} & self.in_sources)

        stale = [each for each in self.current if not is_current(each)]
        self.assertFalse(stale, f"write the new wording of these templates in {TABLE}")

    def test_reworded_templates_of_the_last_release_are_listed(self) -> None:
        commit = (ROOT / "tools/last_release").read_text().strip()
        if not has_commit(commit):
            self.skipTest(f"the Git history of this checkout lacks {commit}")
        known = self.in_sources | set(map(outline, [*self.released, *NOW_SUPPORTED, *REASSEMBLED]))
        with tarfile.open(fileobj=io.BytesIO(subprocess.check_output(["git", "archive", commit, "src"], cwd=ROOT))) as archive:
            templates = {text for file in archive if is_source(file.name)
                         for text in error_templates(file.name, archive.extractfile(file).read().decode())}
        self.assertGreater(len(templates), 1000)
        self.assertFalse(sorted(each for each in templates if outline(each) not in known), f"add these templates to {TABLE}")


class Quotations(Program):
    def check(self, cases: Iterable[tuple[str, str]], *, passes: bool) -> int:
        files = [self.path(f"{number}.vpl.test", f"=== VPL ===\n{program}\n=== EXPECT_ERROR ===\n{quotation}\n")
                 for number, (program, quotation) in enumerate(cases)]
        output = self.run_program("test", self.folder.name, code=0 if passes else 1).stdout
        self.assertEqual(output.splitlines()[-1], f"{len(files)} passed, 0 failed" if passes else f"0 passed, {len(files)} failed")
        return len(files)

    @staticmethod
    def released() -> Iterator[tuple[str, str]]:
        return ((case["program"], error) for case in CASES for error in case["errors"])

    def test_whole_errors_pass(self) -> None:
        self.check(self.released(), passes=True)

    def test_parts_pass_in_any_case(self) -> None:
        self.check(((program, error[len(error) // 3:-3].encode().upper().decode()) for program, error in self.released()), passes=True)

    def test_another_name_fails(self) -> None:
        changed = ((program, error.replace("`", "`z", 1)) for program, error in self.released() if "`" in error)
        self.assertGreater(self.check(changed, passes=False), len(CASES) // 2)

    def test_another_error_fails(self) -> None:
        self.check((("stream S = T .window(3) .aggregate(n: zzz(v))", error[7:]) for _, error in self.released()), passes=False)

    def test_another_error_with_the_same_code_fails(self) -> None:
        self.check([("stream S = T .window(5, align: true)", "the pause that ends a session")], passes=False)


if __name__ == "__main__":
    main()
