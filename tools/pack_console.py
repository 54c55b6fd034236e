"""usage: pack_console.py FOLDER SOURCE

Writes the C++ file SOURCE, which contains the files of the console as src/server/console/console_files.h describes it.
"""

import gzip
import sys
from pathlib import Path

LINE_BYTES = 1024
SOURCE = r"""// Made by tools/pack_console.py.
#include <string_view>

namespace varpulis::server {{
std::string_view built_in_console();
std::string_view built_in_console() {{
  return {{
{literal},
      {size}}};
}}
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
    # A string literal, because the directives that include a file differ between ELF, COFF and Mach-O.
    lines = (content[at:at + LINE_BYTES].hex(" ").replace(" ", r"\x") for at in range(0, len(content), LINE_BYTES))
    source.write_text(SOURCE.format(literal="\n".join(rf'"\x{line}"' for line in lines), size=len(content)))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]).resolve())
