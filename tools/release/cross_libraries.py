"""The third parties that tools/dev/shared/cross.sh provides for Windows and macOS."""
import dataclasses
import pathlib

from components import Component, purl


@dataclasses.dataclass(frozen=True)
class Source:
    archives: tuple[str, ...]
    licence: str
    binary_package: str  # by which apt finds newer versions


SOURCES = {
    "brotli": Source(("libbrotlicommon.a", "libbrotlidec.a"), "MIT", "libbrotli-dev"),
    "expat": Source(("libexpat.a",), "MIT", "libexpat1-dev"),
    "librdkafka": Source(("librdkafka.a",), "BSD-2-Clause AND BSD-3-Clause AND MIT AND Zlib", "librdkafka-dev"),
    "libyaml": Source(("libyaml.a",), "MIT", "libyaml-dev"),
    "libzstd": Source(("libzstd.a",), "BSD-3-Clause OR GPL-2.0-only", "libzstd-dev"),
    "lz4": Source(("liblz4.a",), "BSD-2-Clause", "liblz4-dev"),
    "openssl": Source(("libcrypto.a", "libssl.a"), "Apache-2.0", "libssl-dev"),
    "re2": Source(("libre2.a",), "BSD-3-Clause", "libre2-dev"),
    "snappy": Source(("libsnappy.a",), "BSD-3-Clause", "libsnappy-dev"),
    "sqlite3": Source(("libsqlite3.a",), "blessing", "libsqlite3-dev"),
    "yaml-cpp": Source(("libyaml-cpp.a",), "MIT", "libyaml-cpp-dev"),
    "zlib": Source(("libminizip.a", "libz.a"), "Zlib", "zlib1g-dev"),
}


def joined(files: list[pathlib.Path]) -> str:
    return "\n".join(file.read_text(encoding="utf-8", errors="replace") for file in files)


def of_archive(cache: pathlib.Path, archive: pathlib.Path) -> Component:
    name = next((name for name, source in SOURCES.items() if archive.name in source.archives), None)
    if name is None:
        raise SystemExit(f"error: the build has used {archive}, whose source is unknown. Hint: add it to tools/release/cross_libraries.py")
    version = dict(line.split() for line in joined([cache / "sources/versions"]).splitlines())[name]
    directory = cache / "sources" / name
    notice = joined([directory / "debian/copyright", *directory.glob("LICENSES.txt")])
    return Component(name, version, f"{purl('deb', f'debian/{name}', version)}?arch=source&distro=debian-12", "linked", notice, SOURCES[name].licence, name)


def of_zig(cache: pathlib.Path) -> Component:
    """Its compiler runtime, libc++ and libc++abi."""
    (metadata,) = (cache / "zig").glob("ziglang-*.dist-info")
    version = metadata.stem.removeprefix("ziglang-")
    notice = joined([cache / "zig/ziglang" / file for file in ("LICENSE", "lib/libcxx/LICENSE.TXT", "lib/libcxxabi/LICENSE.TXT")])
    return Component("ziglang", version, purl("pypi", "ziglang", version), "linked", notice, "MIT AND Apache-2.0 WITH LLVM-exception")
