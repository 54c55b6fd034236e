"""The image of deploy/docker/Dockerfile, built by buildah without a daemon and without a registry.

The packages are those of build/package, and the base is a Debian that debootstrap made. Images and layers stay in build/images for the next time."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest
from typing import Any

from namespaces import OWN_NETWORK, enter_own_network, has_namespaces
from program import main
from upgrades import OLDER

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILDAH = ["buildah", "--root", str(ROOT / "build/images/layers"), "--runroot", str(ROOT / "build/images/run")]
BASE, IMAGE = "localhost/debian", "localhost/varpulis"


def buildah(*arguments: str) -> str:
    done = subprocess.run([*BUILDAH, *arguments], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    return done.stdout.strip()


def make_base() -> None:
    if BASE not in buildah("images", "--format", "{{.Name}}").split():
        container = buildah("from", "scratch")
        buildah("add", container, "build/roots/bookworm.tar", "/")
        os.chmod(buildah("mount", container), 0o755)
        buildah("commit", "--rm", container, BASE)


def build(name: str, *options: str, base: str = BASE) -> None:
    make_base()
    # Only Docker's format has a health check.
    buildah("bud", "--isolation", "chroot", "--format", "docker", "--layers", "--pull-never", "--build-arg", f"BASE={base}", "--build-arg", f"MICROMAMBA={base}",
            "--file", "deploy/docker/Dockerfile", "--tag", name, *options, ".")


class Image:
    """Its files are at `root` until the test ends; `config` is as in `docker inspect`."""

    def __init__(self, test: unittest.TestCase, name: str = IMAGE) -> None:
        self.container = buildah("from", "--pull-never", name)
        test.addCleanup(buildah, "rm", self.container)
        self.root = pathlib.Path(buildah("mount", self.container))
        self.config: dict[str, Any] = json.loads(buildah("inspect", "--type", "image", name))["Docker"]["config"]

    def as_older(self) -> Image:
        """The same program, but for the number of its release."""
        program = self.root / "usr/bin/varpulis"
        release = subprocess.check_output([program, "--version"]).split()[1]
        program.write_bytes(program.read_bytes().replace(release + b"\0", OLDER.encode().ljust(len(release), b"0") + b"\0"))
        return self


class MachinePrograms(Image):
    """In place of an image of others, which only a registry has: the programs that are installed here, with no other file of this machine."""

    def __init__(self, folder: str, *entrypoint: str) -> None:
        self.root = pathlib.Path(folder)
        self.root.mkdir()
        for name in ("bin", "sbin", "lib", "lib64"):
            (self.root / name).symlink_to(f"usr/{name}")
        self.config = {"Entrypoint": list(entrypoint), "Cmd": [], "Env": ["PATH=/usr/sbin:/usr/bin"], "User": "65534:65534", "WorkingDir": "/", "Volumes": {}}


def main_with_image(*tools: str) -> None:
    """Builds the image while apt can be reached, and runs the tests in a network of their own."""
    if os.environ.get(OWN_NETWORK) != str(os.getpid()):
        lacking = [tool for tool in ("buildah", *tools) if not shutil.which(tool)] + ([] if has_namespaces() else ["the right to make namespaces"])
        if lacking:
            sys.exit(f"error: the trial cannot run without: {', '.join(lacking)}")
        build(IMAGE)
        enter_own_network()
    main()
