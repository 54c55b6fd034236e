"""Third parties as components of CycloneDX 1.5."""
import dataclasses
import pathlib
import re
import urllib.parse
from typing import Any

import licences
from dpkg import Package

Json = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Component:
    name: str
    version: str
    purl: str
    use: str  # linked, loaded or shipped
    notice: str
    expression: str = ""  # of SPDX, where it is known
    source: str = ""  # the source package of Debian

    def json(self) -> Json:
        named = [{"license": {"name": name}} for name in licences.of_debian(self.notice) or ["as its notice says"]]
        properties = {"varpulis:use": self.use} | ({"varpulis:debian-source": self.source} if self.source else {})
        return {"type": "library", "bom-ref": self.purl, "name": self.name, "version": self.version, "purl": self.purl,
                "licenses": [{"expression": self.expression}] if self.expression else named,
                "properties": [{"name": name, "value": value} for name, value in properties.items()],
                "evidence": {"copyright": [{"text": self.notice}]}}


def purl(kind: str, name: str, version: str) -> str:
    return f"pkg:{kind}/{urllib.parse.quote(name)}@{urllib.parse.quote(version, safe=':')}"


def purl_of(package: Package) -> str:
    """With the qualifiers by which scanners find the advisories of the distribution."""
    system = dict(re.findall(r'^(\w+)="?([^"\n]*)', pathlib.Path("/etc/os-release").read_text(encoding="utf-8"), re.MULTILINE))
    qualifiers = f"arch={package.architecture}&distro={system['ID']}-{system.get('VERSION_ID', 'sid')}&upstream={urllib.parse.quote(package.source)}"
    return f"{purl('deb', system['ID'] + '/' + package.name, package.version)}?{qualifiers}"


def of_package(package: Package, use: str, expression: str = "") -> Component:
    return Component(package.name, package.version, purl_of(package), use, package.notice(), expression, package.source)


def sections(file: pathlib.Path) -> list[tuple[str, str]]:
    """Title and text of each notice in a file of them."""
    parts = re.split(r"^======== Contained[a-z ]*: (.*)\n", file.read_text(encoding="utf-8", errors="replace"), flags=re.MULTILINE)
    return [(title, text.strip()) for title, text in zip(parts[1::2], parts[2::2], strict=True)]


def of_console(folder: pathlib.Path) -> list[Component]:
    found = []
    for title, text in sections(folder / "licenses.txt"):
        name, version, licence = title.split(" ", 2)
        found.append(Component(name, version, purl("npm", name, version), "shipped", text or licence, licence[1:-1]))
    return found


def of_engine(engine: pathlib.Path) -> list[Component]:
    """The modules of a program in Go, its own one first."""
    found = []
    for title, text in sections(engine.with_name(f"{engine.name}.copyright")):
        name, version = title.split("@")
        if name == "golang.org/toolchain":
            name, version = "stdlib", re.sub(r".*-go([\d.]+)\..*", r"\1", version)
        found.append(Component(name, version, purl("golang", name, version), "shipped", text, " AND ".join(licences.recognised(text))))
    return found


def noted_in(engine: pathlib.Path) -> list[str]:
    """The modules that the linker of Go has noted in a program."""
    modules = re.findall(rb"\n(?:mod|dep)\t(\S+)\t(v\S+)\t", engine.read_bytes())
    if not modules:
        raise SystemExit(f"error: {engine} names no module, so it is no program in Go: remove it, and ./dev package builds it")
    return sorted({purl("golang", name.decode(), version.decode()) for name, version in modules})
