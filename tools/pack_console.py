"""usage: pack_console.py FOLDER SOURCE

Packs the files of the console into SOURCE.archive, as src/server/console/console_files.h describes it, and writes the
C++ file SOURCE, which takes that in.
"""

import gzip
import hashlib
import sys
from pathlib import Path

SOURCE = r"""// Made by tools/pack_console.py.
#include <string_view>

// A compiler cache does not look into the archive: the name of the label tells one from another.
asm(".pushsection .rodata\n"
    "console_{mark}: .incbin \"{archive}\"\n"
    ".popsection");
extern "C" __attribute__((visibility("hidden"))) const char console_{mark}[];

namespace varpulis::server {{
std::string_view built_in_console();
std::string_view built_in_console() {{ return {{&console_{mark}[0], {size}}}; }}
}}  // namespace varpulis::server
"""


def packed(folder: Path) -> bytes:
    """The same files give the same bytes."""
    parts = []
    for file in sorted(each for each in folder.rglob("*") if each.is_file()):
        content = gzip.compress(file.read_bytes(), mtime=0)
        parts += [f"{file.relative_to(folder).as_posix()}\n{len(content)}\n".encode(), content]
    return b"".join(parts)


def main(folder: Path, source: Path) -> None:
    content = packed(folder)
    archive = source.with_name(source.name + ".archive")
    archive.write_bytes(content)
    source.write_text(SOURCE.format(mark=hashlib.sha256(content).hexdigest()[:16], archive=archive, size=len(content)))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]).resolve())
