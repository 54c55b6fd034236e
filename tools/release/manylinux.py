"""Turns a Linux wheel into a manylinux wheel. The plugins bypass auditwheel, which would bundle the client libraries that they load."""
import argparse
import pathlib
import shutil
import subprocess
import sys
import tempfile

import binaries
from auditwheel.wheeltools import InWheel  # type: ignore[import-not-found, unused-ignore]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("wheel", type=pathlib.Path)
    parser.add_argument("output", type=pathlib.Path, help="a directory")
    parser.add_argument("--baseline", action="store_true", help="fail unless the wheel runs on the oldest supported systems")
    parser.add_argument("--sysroot", type=pathlib.Path, help="the libraries of a build for another processor")
    arguments = parser.parse_args()
    processor = arguments.wheel.stem.rpartition("-linux_")[2]
    platform = f"manylinux_{binaries.LINUX_BASELINE['GLIBC'].replace('.', '_')}_{processor}"
    options = ["--plat", platform, "--only-plat"] if arguments.baseline else []
    if arguments.sysroot:  # --plat accepts only the host's processor
        options = ["--ldpaths", ":".join(f"{arguments.sysroot.resolve()}/{lib}/{processor}-linux-gnu" for lib in ("lib", "usr/lib"))]
    arguments.output.mkdir(parents=True, exist_ok=True)

    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        with InWheel(arguments.wheel, scratch / arguments.wheel.name) as root:
            (plugins,) = (path.relative_to(root) for path in root.glob("*.data/data/libexec"))
            shutil.move(root / plugins, scratch / "plugins")
        subprocess.run([sys.executable, "-m", "auditwheel", "repair", *options, "--wheel-dir", scratch / "repaired", scratch / arguments.wheel.name], check=True)
        (repaired,) = (scratch / "repaired").iterdir()
        if arguments.baseline:
            if platform not in repaired.name:
                raise SystemExit(f"error: {repaired.name} is not a {platform} wheel. Hint: auditwheel show names the newer symbols")
            for plugin in scratch.glob("plugins/**/*.so"):
                binaries.verify_baseline(plugin)
        with InWheel(repaired, arguments.output / repaired.name) as root:
            shutil.copytree(scratch / "plugins", root / plugins)


if __name__ == "__main__":
    main()
