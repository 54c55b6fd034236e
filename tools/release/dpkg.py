"""What dpkg knows of the files of a system: this machine, or a folder into which packages were unpacked."""
import dataclasses
import email
import os
import pathlib


@dataclasses.dataclass(frozen=True, order=True)
class Package:
    name: str
    version: str
    architecture: str
    source: str
    root: pathlib.Path

    def notice(self) -> str:
        file = self.root / "usr/share/doc" / self.name / "copyright"
        if not file.exists():
            raise SystemExit(f"error: {file} is missing, which has the licence of {self.name}: install the package again, with its documents")
        return file.read_text(encoding="utf-8", errors="replace")


class System:
    def __init__(self, root: pathlib.Path) -> None:
        self.root = root.resolve()
        self.owners: dict[str, Package] = {}
        database = self.root / "var/lib/dpkg"
        if not (database / "status").exists():
            raise SystemExit(f"error: {database} is missing: what a build has used is looked up in the packages of Debian or Ubuntu")
        for stanza in (database / "status").read_text(encoding="utf-8", errors="replace").split("\n\n"):
            fields = email.message_from_string(stanza)
            if not fields.get("Status", "").endswith(" installed"):
                continue
            name, architecture = fields["Package"], fields["Architecture"]
            package = Package(name, fields["Version"], architecture, fields.get("Source", name).split()[0], self.root)
            for file in (database / "info" / f"{name}.list", database / "info" / f"{name}:{architecture}.list"):
                if file.exists():
                    self.owners.update(dict.fromkeys(os.fsdecode(file.read_bytes()).splitlines(), package))

    def owner(self, file: pathlib.Path) -> Package | None:
        """Of a file that is given by its real path."""
        if not file.is_relative_to(self.root):
            return None
        path = f"/{file.relative_to(self.root)}"
        # /lib may be a link to /usr/lib, and packages name either.
        return self.owners.get(path) or self.owners.get(path.removeprefix("/usr"))
