"""Names for the licences in a notice. The notice itself always goes along, and is what counts."""
import re

# Each licence by words that it alone has.
WORDS = {
    "Apache-2.0": r"Apache License,? Version 2\.0",
    "MIT": r"Permission is hereby granted, free of charge",
    "BSD-3-Clause": r"Redistributions in binary form must.{0,400}(Neither the name|names? of .{0,80}may not be used)",
    "BSD-2-Clause": r"Redistributions in binary form must.{0,260}distribution\.? THIS SOFTWARE",
    "ISC": r"Permission to use, copy, modify, and(/or)? distribute this software for any purpose with or without fee",
    "MPL-2.0": r"Mozilla Public License,? v(ersion|\.) 2\.0",
}


def recognised(notice: str) -> list[str]:
    """Identifiers of SPDX."""
    text = " ".join(notice.split())
    return [name for name, words in WORDS.items() if re.search(words, text, re.IGNORECASE)]


def of_debian(notice: str) -> list[str]:
    """As a copyright file of Debian calls them. It speaks of the whole source package, so that some may be those of its tools or its manual."""
    names = re.findall(r"^License: *(\S.*?) *$", notice, re.MULTILINE) if notice.startswith("Format") else []
    return sorted(set(names or [*re.findall(r"/usr/share/common-licenses/([\w.-]*\w)", notice), *recognised(notice)]))
