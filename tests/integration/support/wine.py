"""Runs a test file against the Windows executable under Wine. run.py starts it for a program that ends with `.exe`.

usage: wine.py FILE PROGRAM.exe [unittest options]

The test gets a launcher that replaces itself with Wine, so process ids and SIGKILL work as usual.
"""
import os
import pathlib
import runpy
import shlex
import signal
import subprocess
import sys
import tempfile
from typing import Any

import connectors
import program
from waiting import wait_until


def command(executable: str, *arguments: str) -> list[str]:
    return ["wine", executable, *arguments]


def windows_path(path: str | os.PathLike[str]) -> str:
    return "Z:" + os.path.abspath(path).replace("/", "\\")


def write_launcher(launcher: pathlib.Path, executable: str) -> None:
    """It contains Wine's settings, because some tests replace the environment."""
    settings = [f"{name}={value}" for name, value in os.environ.items() if name.startswith("WINE")]
    launcher.write_text(f'#!/bin/sh\nexport LC_ALL=C.UTF-8 {shlex.join(settings)}\nexec {shlex.join(command(executable))} "$@"\n')
    launcher.chmod(0o755)


def stop_with_ctrl_c(launcher: str) -> None:
    """Windows has no SIGTERM. Wine delivers SIGINT as Ctrl-C, which requests the same orderly stop."""
    send_signal, terminate = subprocess.Popen.send_signal, program.terminate

    def send_translated(process: Any, number: int) -> None:
        send_signal(process, signal.SIGINT if number == signal.SIGTERM and process.args[0] == launcher else number)

    def terminate_when_ready(process: Any) -> None:
        if process.args[0] != launcher:
            return terminate(process)
        # The program installs its handler before it starts a second thread.
        wait_until(lambda: process.poll() is not None or len(os.listdir(f"/proc/{process.pid}/task")) > 1, "the Ctrl-C handler")
        return process.terminate()

    subprocess.Popen.send_signal = send_translated
    program.terminate = connectors.terminate = terminate_when_ready


def main(file: str, executable: str, *options: str) -> None:
    if "WINEPREFIX" not in os.environ:
        sys.exit("error: WINEPREFIX is not set. Hint: `./dev windows NAME` prepares Wine and runs the matching tests")
    with tempfile.TemporaryDirectory() as directory:
        launcher = pathlib.Path(directory, "varpulis")
        os.environ["VARPULIS_EXE"] = os.path.abspath(executable)
        write_launcher(launcher, os.environ["VARPULIS_EXE"])
        stop_with_ctrl_c(str(launcher))
        sys.argv = [file, str(launcher), *options]
        runpy.run_path(os.path.abspath(file), run_name="__main__")


if __name__ == "__main__":
    main(*sys.argv[1:])
