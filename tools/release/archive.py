"""Packages a build for Windows or macOS, after cross_sbom.py. The same files and time produce the same archive."""
import argparse
import gzip
import json
import pathlib
import shutil
import stat
import tarfile
import time
import zipfile

import binaries

ROOT = pathlib.Path(__file__).resolve().parents[2]
Files = dict[str, pathlib.Path]  # by the path in the archive


def tree(directory: pathlib.Path) -> Files:
    files = {str(file.relative_to(directory.parent)): file for file in directory.rglob("*") if file.is_file() and "__pycache__" not in file.parts}
    if not files:
        raise SystemExit(f"error: {directory} is missing or empty. Hint: build again")
    return files


def below(directory: str, files: Files) -> Files:
    return {f"{directory}/{name}": file for name, file in sorted(files.items())}


def contents(build: pathlib.Path, target: str) -> Files:
    executable, *others = binaries.product(build, target)
    plugins = {file.name: file for file in others}
    documents = {file.name: file for file in (ROOT / "README.md", ROOT / "CHANGELOG.md", build / "licenses.txt")} | tree(ROOT / "docs") | tree(ROOT / "examples")
    if target == "windows":
        return {executable.name: executable} | plugins | tree(build / "zoneinfo") | documents
    return {"bin/varpulis": executable} | below("lib/varpulis", plugins) | below("share/doc/varpulis", documents)


def mode_of(file: pathlib.Path) -> int:
    return 0o755 if file.stat().st_mode & stat.S_IXUSR else 0o644


def write_zip(path: pathlib.Path, top: str, files: Files, modified: int) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        for name, file in below(top, files).items():
            entry = zipfile.ZipInfo(name, time.gmtime(modified)[:6])
            entry.external_attr = (stat.S_IFREG | mode_of(file)) << 16
            archive.writestr(entry, file.read_bytes(), zipfile.ZIP_DEFLATED)


def write_tar(path: pathlib.Path, top: str, files: Files, modified: int) -> None:
    with gzip.GzipFile(path, "wb", compresslevel=6, mtime=0) as compressed, tarfile.open(fileobj=compressed, mode="w") as archive:
        for name, file in below(top, files).items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = file.stat().st_size, mode_of(file), modified
            with file.open("rb") as content:
                archive.addfile(entry, content)
        alias = tarfile.TarInfo(f"{top}/bin/varpulis-lsp")
        alias.type, alias.linkname, alias.mode, alias.mtime = tarfile.SYMTYPE, "varpulis", 0o755, modified
        archive.addfile(alias)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("target", choices=binaries.TARGETS)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("output", type=pathlib.Path, help="the directory for the archive and its SBOM")
    parser.add_argument("--time", type=int, default=int(time.time()), help="of all files, in seconds since 1970")
    arguments = parser.parse_args()

    sbom = arguments.build / "varpulis.cdx.json"
    version = json.loads(sbom.read_bytes())["metadata"]["component"]["version"]
    platform, suffix, write = ("windows-x86_64", "zip", write_zip) if arguments.target == "windows" else (arguments.target, "tar.gz", write_tar)
    name = f"varpulis-{version}-{platform}"
    arguments.output.mkdir(parents=True, exist_ok=True)
    write(arguments.output / f"{name}.{suffix}", name, contents(arguments.build, arguments.target), arguments.time)
    shutil.copyfile(sbom, arguments.output / f"{name}.cdx.json")


if __name__ == "__main__":
    main()
