"""Code branches on codes and typed results, never on the wording of our own messages."""
from __future__ import annotations

import pathlib
import re
from collections.abc import Iterator

REMEDY = "matches the text of a message: branch on an error code, a cause code or a typed result"
SEARCH = r"\.(?:r?find|starts_with|ends_with|contains|compare|includes|startsWith|endsWith)\("
NAME = r"(?:message|cause|reason|why|failure|trouble|error|status|said)_?"
PHRASE = r"""["'](?P<phrase>[^"'\n]*[a-z] [a-zA-Z][^"'\n]*)["']"""
MATCHES = [re.compile(each) for each in (
    rf"""message\(\)\s*(?:{SEARCH}|[!=]=\s*(?="))(?:"(?P<phrase>[^"]*)")?""",
    rf"{NAME}\s*(?:{SEARCH}|[!=]==?)\s*{PHRASE}",
    rf"\.(?:test|exec)\([\w.]*{NAME}\)(?P<phrase>)",
)]
# Texts that we cannot reword, and who sends them. clients/ is not checked: it reads the errors of third-party libraries.
FOREIGN = {
    "insufficient storage": "nats-server",
    "maximum bytes": "nats-server",
    "there is no such path": "releases without moves",
    "it uses local files": "release 11c6489b",
}
SOURCES = ("src/**/*.cpp", "src/**/*.h", "apps/**/*.cpp", "apps/**/*.h", "console/src/**/*.ts", "console/src/**/*.vue", "editors/*/src/**/*.ts")


def check(root: pathlib.Path) -> Iterator[str]:
    for file in (file for pattern in SOURCES for file in root.glob(pattern)):
        path = file.relative_to(root)
        if path.stem.endswith(("_test", "_fuzzer")) or "testing" in path.parts:
            continue
        text = file.read_text()
        found = (match for pattern in MATCHES for match in pattern.finditer(text) if match["phrase"] not in FOREIGN)
        for line in sorted({text.count("\n", 0, match.start()) + 1 for match in found}):
            yield f"{path.as_posix()}:{line}: {REMEDY}"
