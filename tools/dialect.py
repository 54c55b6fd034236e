"""User-facing text uses the standard terms of the field, so that readers can recognize them and search for them."""
from __future__ import annotations

import os
import pathlib
import re
from collections.abc import Iterator

import links

# Nonstandard wording, and what to write instead. A space also matches a line break.
PHRASES = {
    r"\bmend(s|ed|ing)?\b": "fix or repair",
    r"\banew\b": "again, restart or reset",
    r"\b(goes|went|going) on (from|with|after|where|as|without|at|in|by)\b": "continue or resume",
    r"\b(somebody|nobody|anybody|everybody|whoever)\b": "the user, client or component by name",
    r"\b(under way|for good|once more|for people|will not do|ought to)\b": "in progress, permanently, again, human-readable, is invalid or should",
    r"\b(the|its|their) other side\b": "broker, endpoint or peer",
    r"\bpass(es|ed) over\b": "skip",
    r"\b(calls?|called) (it |the move )?off\b": "abort or cancel",
    r"\blook(s|ed|ing)? after\b": "operate or manage",
    r"\b(come|comes|came) twice\b": "duplicated or redelivered",
    r"\bwhat (comes|came|has come|becomes|became) of\b": "the result or output",
    r"\b(no|has|is|makes?|made|needs?) room\b": "free space, capacity or full",
    r"\b(runs?|ran) (full|short)\b": "fill up or run out",
    r"\b(the administration|loadable parts?)\b": "administrator or plugin",
    r"(\b(it|this|that|which)|[`}]) (is|are|were) no (json|events?|network|number|place|object|text|list|backup|archive)\b": "is not a valid ...",
    r"\b(is|are) told\b": "is notified, reported or logged",
    r"\b(is|are|be) of (a|an|another|the same) (later |older |earlier |newer )?release\b": "runs, or was written by, a release",
    r"\bsurvives? (only )?(its|their) (machine|process)\b": "replicated or locally durable",
    r"\bstands? (in|at|there|beside|above|below|first|still)\b": "appear, be listed or be suspended",
    r"\bso (many|long) at (most|least)\b": "maximum or minimum",
    r"; (without it\b|[^;.]{1,40} without it\.)": "Default: ...",
}
PATTERNS = {re.compile(phrase.replace(" ", r"(?: |\n *)"), re.IGNORECASE): term for phrase, term in PHRASES.items()}
# Phrases that must stay as released, because users' scenario files quote them.
RELEASED = "src/scenario/released_phrases.h"
RELEASED_JSON_MEMBERS = {"were given up to make room"}  # `whynot --json`
SOURCE_DIRECTORIES = ("src/", "apps/", "clients/", "console/src/", "editors/vscode/", "deploy/")
CPP_TOKEN = re.compile(r"""
      //[^\n]* | /\*.*?\*/ | '(?:\\.|[^'\\\n])'
    | R"(?P<delimiter>\w*)\((?P<raw>.*?)\)(?P=delimiter)"
    | (?P<literals>(?:"(?:\\.|[^"\\\n])*"\s*)+)
""", re.DOTALL | re.VERBOSE)
SCRIPT_TOKEN = re.compile(r"""
      //[^\n]* | /\*.*?\*/
    | [(=,][ ]?/(?![/*])(?:\\.|[^/\\\n])+/  # a regular expression, whose quotes need not be paired
    | (?P<quote>["'`])(?P<text>(?:\\.|[^\\])*?)(?P=quote)
""", re.DOTALL | re.VERBOSE)
NOT_PROSE = re.compile(r"""
      ^[ ]*(?P<fence>`{3,}|~{3,})[^`\n]*\n.*?^[ ]*(?P=fence)       # fenced block
    | (?<!`)(?P<ticks>`+)(?!`)(?:(?!\n\n).)+?(?<!`)(?P=ticks)(?!`)  # code span
    | \]\([^)\s]+\) | ^\[[^\]\n]+\]:[ ]\S+ | https?://\S+           # link target
""", re.DOTALL | re.MULTILINE | re.VERBOSE)


def prose(markdown: str) -> str:
    """Masks code and link targets. Line numbers are preserved, and so are backticks, which one pattern matches."""
    return NOT_PROSE.sub(lambda found: re.sub(r"[^\n`]", "#", found[0]), markdown)


def findings(text: str) -> Iterator[tuple[int, str]]:
    """The line number and a message for each nonstandard phrase in plain text."""
    for pattern, term in PATTERNS.items():
        for found in pattern.finditer(text):
            yield links.line_of(text, found.start()), f"nonstandard wording '{' '.join(found[0].split())}': write {term}"


def strings(source: str, suffix: str) -> Iterator[tuple[int, str]]:
    """The offset and text of each string literal. Adjacent C++ literals are joined."""
    if suffix in (".cpp", ".h"):
        for token in CPP_TOKEN.finditer(source):
            joined = "".join(re.findall(r'"((?:\\.|[^"\\])*)"', token["literals"] or ""))
            yield token.start(), token["raw"] or joined.replace("\\n", " ")
    else:
        yield from ((token.start(), token["text"] or "") for token in SCRIPT_TOKEN.finditer(source))


def findings_in(root: pathlib.Path, path: pathlib.Path) -> Iterator[tuple[int, str]]:
    is_test = {"test", "tests", "testing"} & set(path.parts) or path.stem.endswith(("_test", "_fuzzer", "_bench"))
    if path.suffix == ".md" and (path.name == "README.md" or "tests" not in path.parts):
        yield from findings(prose((root / path).read_text()))
    elif path.suffix in (".cpp", ".h", ".ts", ".json") and not is_test and path.as_posix().startswith(SOURCE_DIRECTORIES):
        source = (root / path).read_text()
        for offset, text in strings(source, path.suffix):
            if " " in text and text not in RELEASED_JSON_MEMBERS:  # a single word is a name, and names stay as released
                yield from ((links.line_of(source, offset) + line - 1, message) for line, message in findings(text))


def check(root: pathlib.Path) -> Iterator[str]:
    for directory, children, names in os.walk(root):
        children[:] = [child for child in children if child not in ("build", "node_modules") and not child.startswith(".")]
        for path in (pathlib.Path(directory, name).relative_to(root) for name in names):
            if path.as_posix() != RELEASED:
                yield from (f"{path.as_posix()}:{line}: {message}" for line, message in findings_in(root, path))
