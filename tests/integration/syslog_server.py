"""syslog-ng for tests."""
import os
import pathlib
import shutil

from server import Server


class SyslogNg(Server):
    """`driver` is `syslog`, which wants the length in front of each message, or `network`, which reads lines."""
    ready = "syslog-ng starting up"
    program = shutil.which("syslog-ng", path="/usr/sbin:" + os.environ["PATH"])

    def __init__(self, driver: str, transport: str) -> None:
        self.driver, self.transport = driver, transport
        super().__init__()

    def prepare(self) -> None:
        self.certificate, key = f"{self.data}/certificate.pem", f"{self.data}/key.pem"
        options = "flags(syslog-protocol)" if self.driver == "network" else ""
        if self.transport == "tls":
            self.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=test",
                     "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", self.certificate)
            options += f' tls(key-file("{key}") cert-file("{self.certificate}") peer-verify(optional-untrusted))'
        pathlib.Path(self.home.name, "settings").write_text(
            f'@version: current\nlog {{ source {{ {self.driver}(ip("127.0.0.1") port({self.port}) transport("{self.transport}") {options}); }};\n'
            f'destination {{ file("{self.data}/messages" template("$LEVEL $MSGID $MESSAGE\\n")); }}; }};\n')

    def command(self) -> list[str]:
        return [str(self.program), "--foreground", "--stderr", "--no-caps", "--cfgfile", f"{self.home.name}/settings", "--persist-file", f"{self.data}/persist",
                "--pidfile", f"{self.data}/pid", "--control", f"{self.data}/control"]

    def messages(self) -> list[str]:
        """Each as "SEVERITY ID TEXT"."""
        path = pathlib.Path(self.data, "messages")
        return path.read_text(encoding="utf-8").split("\n")[:-1] if path.exists() else []
