"""Message brokers for tests."""
import os
import pathlib
import re
import shutil
import signal
import subprocess

from waiting import wait_until

from server import Server


class Mosquitto(Server):
    """`settings` are lines of its configuration, by default for clients without a name."""
    ready = " running"
    program = shutil.which("mosquitto", path="/usr/sbin:" + os.environ["PATH"])

    def __init__(self, *settings: str) -> None:
        self.settings = settings or ("allow_anonymous true",)
        super().__init__()

    def prepare(self) -> None:
        lines = [f"listener {self.port} 127.0.0.1", "persistence true", f"persistence_location {self.data}/", "log_type all", *self.settings]
        pathlib.Path(self.home.name, "settings").write_text("\n".join(lines) + "\n")

    def command(self) -> list[str]:
        return [str(self.program), "-c", f"{self.home.name}/settings"]

    def save(self) -> None:
        """Writes down its state, which it does otherwise when a client acknowledges something, not when it publishes."""
        file = pathlib.Path(self.data, "mosquitto.db")
        before = file.stat().st_mtime_ns if file.exists() else 0
        self.process.send_signal(signal.SIGUSR1)
        wait_until(lambda: file.exists() and file.stat().st_mtime_ns != before, "mosquitto to save")

    def is_acknowledged(self) -> bool:
        """Whether the broker has a PUBACK for each delivery with QoS 1. It repeats the others after a reconnect."""
        log = pathlib.Path(self.home.name, "log").read_text()
        sent = re.findall(r"Sending PUBLISH to (\S+) \(d\d, q1, r\d, m(\d+),", log)
        return set(sent) <= set(re.findall(r"Received PUBACK from (\S+) \(Mid: (\d+),", log))

    def crash(self) -> None:
        self.process.kill()
        self.process.wait(30)

    def publish(self, topic: str, payload: str, *options: str) -> None:
        subprocess.run(["mosquitto_pub", "-p", str(self.port), "-t", topic, "-m", payload, *options], check=True, timeout=30)

    def keep_for(self, client: str, topics: str) -> None:
        """From now on the broker keeps what is published, until `fetch`."""
        subprocess.run(["mosquitto_sub", "-p", str(self.port), "-i", client, "-c", "-q", "2", "-t", topics, "-E"], check=True, timeout=30)

    def fetch(self, client: str, topics: str, count: int) -> list[str]:
        """So many messages, each as "TOPIC qos=QOS PAYLOAD"."""
        done = subprocess.run(["mosquitto_sub", "-p", str(self.port), "-i", client, "-c", "-q", "2", "-t", topics, "-C", str(count), "-W", "10", "-F", "%t qos=%q %p"],
                              capture_output=True, text=True, timeout=30, check=False)
        return done.stdout.splitlines()
