"""Writes the Homebrew formula varpulis.rb and the Scoop manifest varpulis.json next to the SHA256SUMS of a release."""
import argparse
import dataclasses
import json
import pathlib
import re

DESCRIPTION = "Complex event processing engine for event streams"
# Excludes the characters that are special in a Ruby string.
URL = re.compile(r"(https?|file)://[\w.~:/%+@=-]+", re.ASCII)


@dataclasses.dataclass(frozen=True)
class Archive:
    sha256: str
    name: str
    version: str


def find(checksums: str, ending: str) -> Archive:
    found = re.findall(rf"^([0-9a-f]{{64}}) [ *](varpulis-([0-9.]+)-{re.escape(ending)})$", checksums, re.MULTILINE)
    if len(found) != 1:
        raise SystemExit(f"error: SHA256SUMS lists {len(found)} files named varpulis-*-{ending}, expected one. Hint: use the checksums of one complete release")
    return Archive(*found[0])


def formula(url: str, arm: Archive, intel: Archive) -> str:
    return f'''class Varpulis < Formula
  desc "{DESCRIPTION}"
  homepage "{url}"
  if Hardware::CPU.arm?
    url "{url}/{arm.name}"
    sha256 "{arm.sha256}"
  else
    url "{url}/{intel.name}"
    sha256 "{intel.sha256}"
  end
  version "{arm.version}"
  license any_of: ["MIT", "Apache-2.0"]

  depends_on macos: :ventura

  def install
    prefix.install "bin", "lib", "share"
    generate_completions_from_executable(bin/"varpulis", "completions")
    (man1/"varpulis.1").write Utils.safe_popen_read(bin/"varpulis", "manual")
  end

  test do
    assert_match version.to_s, shell_output("#{{bin}}/varpulis --version")
  end
end
'''


def scoop_manifest(url: str, archive: Archive) -> str:
    download = {"url": f"{url}/{archive.name}", "hash": archive.sha256, "extract_dir": archive.name.removesuffix(".zip")}
    return json.dumps({"version": archive.version, "description": DESCRIPTION, "homepage": url, "license": "MIT|Apache-2.0",
                       "architecture": {"64bit": download}, "bin": ["varpulis.exe", ["varpulis.exe", "varpulis-lsp", "lsp"]]}, indent=4) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("url", help="of the directory in which the release is published")
    parser.add_argument("checksums", type=pathlib.Path, nargs="?", help="without it, only the URL is checked")
    arguments = parser.parse_args()
    url = arguments.url.rstrip("/")
    if not URL.fullmatch(url):
        raise SystemExit(f"error: invalid URL '{arguments.url}'. Hint: use the form https://example.com/varpulis/1.0.0, and percent-encode special characters")
    if arguments.checksums is None:
        return
    try:
        checksums = arguments.checksums.read_text(encoding="utf-8", errors="replace")
    except OSError as error:
        raise SystemExit(f"error: cannot read {arguments.checksums}: {error.strerror}. Hint: pass the SHA256SUMS of a release") from error
    arm, intel, windows = (find(checksums, ending) for ending in ("macos-arm64.tar.gz", "macos-x86_64.tar.gz", "windows-x86_64.zip"))
    if len(versions := sorted({arm.version, intel.version, windows.version})) > 1:
        raise SystemExit(f"error: SHA256SUMS mixes the versions {', '.join(versions)}. Hint: use the checksums of one complete release")
    arguments.checksums.with_name("varpulis.rb").write_text(formula(url, arm, intel), encoding="utf-8")
    arguments.checksums.with_name("varpulis.json").write_text(scoop_manifest(url, windows), encoding="utf-8")


if __name__ == "__main__":
    main()
