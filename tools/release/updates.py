"""Tells which Debian packages of a bill of materials have a newer version in the package sources of this machine.

News from outside is no failure, nor are sources that cannot be reached: the exit status is 0 unless the file is wrong.
"""
import argparse
import dataclasses
import json
import os
import pathlib
import re
import signal
import subprocess
import urllib.parse

from cross_libraries import SOURCES

WAIT_SECONDS_MAX = 40


@dataclasses.dataclass(frozen=True)
class Used:
    name: str
    version: str
    architecture: str
    use: str

    def comparable(self, version: str) -> str:
        """Debian's rebuild of a binary package does not change the source."""
        return re.sub(r"\+b\d+$", "", version) if self.architecture == "source" else version


def packages_in(file: pathlib.Path) -> list[Used]:
    try:
        found = [Used(each["name"], each["version"], urllib.parse.parse_qs(each["purl"].partition("?")[2])["arch"][0], each["properties"][0]["value"])
                 for each in json.loads(file.read_text(encoding="utf-8"))["components"] if each.get("purl", "").startswith("pkg:deb/")]
    except (OSError, ValueError, LookupError, TypeError) as error:
        raise SystemExit(f"error: {file} is no bill of materials as ./dev sbom writes it: {error}") from error
    if not found:
        raise SystemExit(f"error: {file} names no package of Debian")
    return [dataclasses.replace(each, name=SOURCES[each.name].binary_package) if each.architecture == "source" and each.name in SOURCES else each
            for each in found]


def fetch_lists(settings: str) -> str:
    """What went wrong, if anything did."""
    command = ["apt-get", "-c", settings, "-qq", "--error-on=any", "update"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True) as process:
        try:
            said = process.communicate(timeout=WAIT_SECONDS_MAX)[0]
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return f"no answer within {WAIT_SECONDS_MAX} s"
    return (said.strip() or "apt-get failed").splitlines()[0] if process.returncode != 0 else ""


def offers(settings: str, packages: list[Used]) -> dict[str, list[tuple[str, bool]]]:
    """The versions of each package, and whether they are in a suite of security updates."""
    told = subprocess.run(["apt-cache", "-c", settings, "madison", *(each.name for each in packages)], capture_output=True, text=True, check=False)
    found: dict[str, list[tuple[str, bool]]] = {}
    for line in told.stdout.splitlines():
        name, version, place = (part.strip() for part in line.split("|", 2))
        if place.endswith("Packages") and "-backports" not in place:
            found.setdefault(name, []).append((version, "-security" in place))
    return found


def is_newer(version: str, than: str) -> bool:
    return version != than and subprocess.run(["dpkg", "--compare-versions", version, "gt", than], check=False).returncode == 0


def tell(packages: list[Used], offered: dict[str, list[tuple[str, bool]]]) -> None:
    security = others = 0
    for each in packages:
        newer = [offer for offer in offered.get(each.name, []) if is_newer(each.comparable(offer[0]), each.version)]
        if not newer:
            continue
        # apt names the newest first. A point release takes security updates over, and has small fixes that got no advisory.
        version, is_security = next((offer for offer in newer if offer[1]), newer[0])
        remedy = "upgrade it and release again" if each.use == "linked" else "users get it from apt; make images again"
        print(f"{'security update' if is_security else 'point release'}: {each.name} {each.version} -> {version} ({each.use}: {remedy})")
        security, others = security + is_security, others + (not is_security)
    unknown = [each.name for each in packages if each.name not in offered]
    if unknown:
        print(f"the package sources know nothing of {', '.join(unknown)}")
    print(f"of {len(packages) - len(unknown)} packages, {security} have a newer security update, and {others} another newer version")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", type=pathlib.Path)
    what = parser.add_mutually_exclusive_group(required=True)
    what.add_argument("--architecture", action="store_true", help="only print for which architecture the packages are")
    what.add_argument("--apt", help="a file of settings for apt, with that architecture and lists of its own")
    arguments = parser.parse_args()
    packages = packages_in(arguments.file)
    if arguments.architecture:
        print(max({each.architecture for each in packages} - {"all", "source"}, default="amd64"))
        return
    if problem := fetch_lists(arguments.apt):
        print(f"warning: not all lists of packages could be fetched, so that updates may be missing below: {problem}")
    tell(packages, offers(arguments.apt, packages))


if __name__ == "__main__":
    main()
