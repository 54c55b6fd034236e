"""An authority for tests, and what it certifies."""
import pathlib
import subprocess

SETTINGS = """[ca]
default_ca = own
[own]
database = {folder}/{name}.index
new_certs_dir = {folder}
rand_serial = yes
unique_subject = no
default_md = sha256
policy = any
[any]
commonName = supplied
"""


class Authority:
    """Its files, and those of all that it certifies, lie in `folder`, where everybody can read them."""

    def __init__(self, folder: str, name: str) -> None:
        self.folder, self.name = folder, name
        self.certificate = f"{folder}/{name}.pem"
        pathlib.Path(folder, name + ".index").touch()
        pathlib.Path(folder, name + ".settings").write_text(SETTINGS.format(folder=folder, name=name))
        self.openssl("req", "-x509", *self.new_key(name), "-out", self.certificate, "-days", "30", "-subj", f"/CN={name}",
                     "-addext", "keyUsage=critical,keyCertSign,cRLSign")  # Python 3.13 requires it

    def openssl(self, *arguments: str) -> None:
        done = subprocess.run(["openssl", *arguments], capture_output=True, text=True, timeout=30, check=False)
        assert done.returncode == 0, done.stderr

    def new_key(self, name: str) -> list[str]:
        return ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", f"{self.folder}/{name}.key"]

    def certify(self, name: str, names: str = "IP:127.0.0.1", until: str = "20991231000000Z") -> tuple[str, str]:
        """Certificate and key."""
        path = f"{self.folder}/{name}"
        self.openssl("req", *self.new_key(name), "-out", path + ".request", "-subj", f"/CN={name}")
        pathlib.Path(path + ".names").write_text(f"subjectAltName = {names}\n")
        self.openssl("ca", "-batch", "-notext", "-config", f"{self.folder}/{self.name}.settings", "-cert", self.certificate,
                     "-keyfile", f"{self.folder}/{self.name}.key", "-in", path + ".request", "-out", path + ".pem", "-extfile", path + ".names",
                     "-startdate", "20200101000000Z", "-enddate", until)
        for file in pathlib.Path(self.folder).glob(name + ".*"):
            file.chmod(0o644)
        return path + ".pem", path + ".key"
