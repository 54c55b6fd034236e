"""Verifies binaries without running them.

Windows and macOS: the architecture, the libraries that they load, and the ad-hoc signature. Linux: the symbol versions that they need.
"""
import argparse
import hashlib
import pathlib
import re
import struct
import subprocess
from collections.abc import Collection, Iterator

MACH_O_PROCESSORS = {"macos-arm64": 0x0100000C, "macos-x86_64": 0x01000007}
TARGETS = ("windows", *MACH_O_PROCESSORS)
# glibc 2.34 and the runtime libraries of GCC 11 (docs/adr/0067-linux-baseline.md).
LINUX_BASELINE = {"GLIBC": "2.34", "GLIBCXX": "3.4.29", "CXXABI": "1.3.13", "GCC": "11.0", "ZLIB": "1.2.9"}
# Normal, lazy, weak, re-exported and upward.
LC_LOAD_DYLIB = {0xC, 0x20, 0x80000018, 0x8000001F, 0x80000023}
LC_CODE_SIGNATURE = 0x1D
MACOS_DIRECTORIES = ("/usr/lib/", "/System/Library/")
WINDOWS_LIBRARIES = {f"{name}.dll" for name in (
    "advapi32", "bcrypt", "crypt32", "iphlpapi", "kernel32", "msvcrt", "mswsock", "ntdll", "ole32", "psapi", "secur32", "shell32", "shlwapi",
    "ucrtbase", "user32", "userenv", "winmm", "ws2_32")}


def string_at(data: bytes, offset: int) -> str:
    return data[offset:data.index(0, offset)].decode()


def load_commands(data: bytes) -> Iterator[tuple[int, bytes]]:
    offset = 32
    for _ in range(struct.unpack_from("<I", data, 16)[0]):
        kind, size = struct.unpack_from("<II", data, offset)
        yield kind, data[offset:offset + size]
        offset += size


def verify_signature(data: bytes, start: int) -> None:
    """Compares each page with its hash in the code directory, as the kernel does."""
    (count,) = struct.unpack_from(">I", data, start + 8)
    slots = dict(struct.iter_unpack(">II", data[start + 12:start + 12 + 8 * count]))
    directory = start + slots[0]
    magic, flags, hashes, limit, hash_type, page_bits = struct.unpack_from(">I8xII12xIxBxB", data, directory)
    if (magic, flags & 2, hash_type, limit) != (0xFADE0C02, 2, 2, start):
        raise ValueError("has no ad-hoc SHA-256 signature of its whole content. Hint: link it again")
    page = 1 << page_bits
    expected = b"".join(hashlib.sha256(data[offset:min(offset + page, limit)]).digest() for offset in range(0, limit, page))
    if not data.startswith(expected, directory + hashes):
        raise ValueError("does not match its signature. Hint: do not edit or strip it after linking")


def mach_o_libraries(data: bytes, target: str) -> list[str]:
    if struct.unpack_from("<II", data) != (0xFEEDFACF, MACH_O_PROCESSORS[target]):
        raise ValueError(f"is not a binary for {target}. Hint: remove the build directory and run ./dev macos")
    commands = list(load_commands(data))
    if signature := dict(commands).get(LC_CODE_SIGNATURE):
        verify_signature(data, struct.unpack_from("<I", signature, 8)[0])
    elif target == "macos-arm64":
        raise ValueError("has no signature, which Apple silicon requires. Hint: do not edit or strip it after linking")
    return [string_at(command, struct.unpack_from("<I", command, 8)[0]) for kind, command in commands if kind in LC_LOAD_DYLIB]


def pe_libraries(data: bytes) -> list[str]:
    (header,) = struct.unpack_from("<I", data, 0x3C)
    if not data.startswith(b"PE\0\0\x64\x86", header):
        raise ValueError("is not a binary for Windows on x86-64. Hint: remove the build directory and run ./dev windows --build")
    count, optional_size = struct.unpack_from("<H12xH", data, header + 6)
    sections = [struct.unpack_from("<12xIII", data, header + 24 + optional_size + 40 * index) for index in range(count)]

    def offset_of(address: int) -> int:
        return int(next(offset + address - start for start, size, offset in sections if start <= address < start + size))

    names = []
    (imports,) = struct.unpack_from("<I", data, header + 144)
    while imports and (name := struct.unpack_from("<12xI", data, offset_of(imports))[0]):
        names.append(string_at(data, offset_of(name)).lower())
        imports += 20
    return names


def is_system_library(name: str) -> bool:
    return name in WINDOWS_LIBRARIES or name.startswith(("api-ms-win-", *MACOS_DIRECTORIES))


def verify(file: pathlib.Path, target: str, provided: Collection[str] = ()) -> list[str]:
    """Returns the libraries that the file loads. Each belongs to the system or is in `provided`."""
    try:
        data = file.read_bytes()
        libraries = sorted(set(pe_libraries(data) if target == "windows" else mach_o_libraries(data, target)))
    except (OSError, LookupError, StopIteration, struct.error) as error:
        raise SystemExit(f"error: cannot read the binary {file}: {error}. Hint: build it with ./dev {target.partition('-')[0]}") from error
    except ValueError as error:
        raise SystemExit(f"error: {file} {error}") from error
    if foreign := [name for name in libraries if not is_system_library(name) and name not in provided]:
        raise SystemExit(f"error: {file} needs {', '.join(foreign)}, which the system does not provide. Hint: link it statically")
    return libraries


def version_numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def verify_baseline(file: pathlib.Path) -> None:
    done = subprocess.run(["readelf", "--wide", "--dyn-syms", "--version-info", file], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"error: cannot read the binary {file}: {done.stderr.strip()}. Hint: build it with ./dev build --release")
    # A version that has no number, such as GLIBC_ABI_DT_RELR, stands for a feature of a later loader.
    newer = set(re.findall(r"GLIBC_ABI_\w+|GLIBC_PRIVATE", done.stdout))
    for symbol, library, version in re.findall(rf"(\S+)@({'|'.join(LINUX_BASELINE)})_([\d.]+)", done.stdout):
        if version_numbers(version) > version_numbers(LINUX_BASELINE[library]):
            newer.add(f"{symbol}@{library}_{version}")
    if newer:
        raise SystemExit(f"error: {file} needs {', '.join(sorted(newer))}, which the oldest supported systems lack. "
                         "Hint: avoid the function, or replace it in cmake/baseline.cmake")


def product(build: pathlib.Path, target: str) -> list[pathlib.Path]:
    """The executable, and then its plugins."""
    executable, plugins = ("varpulis.exe", "varpulis_*.dll") if target == "windows" else ("varpulis", "varpulis_*.so")
    return [build / executable, *sorted(build.glob(plugins))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("target", choices=(*TARGETS, "linux"))
    parser.add_argument("files", type=pathlib.Path, nargs="+")
    parser.add_argument("--provided", nargs="+", default=[], help="other libraries that the files may load")
    arguments = parser.parse_args()
    for file in arguments.files:
        if arguments.target == "linux":
            verify_baseline(file)
        else:
            print(f"{file}: {arguments.target}, loads {', '.join(verify(file, arguments.target, arguments.provided))}")


if __name__ == "__main__":
    main()
