"""Replaces functions of the C library in the program, to make a system call fail or wait at a chosen point."""
import os
import subprocess

from program import Program


def preloading(test: Program, name: str, source: str) -> dict[str, str]:
    """The environment in which processes load this C source first."""
    library = test.path(f"{name}.so")
    if not os.path.exists(library):
        subprocess.run(["cc", "-shared", "-fPIC", test.path(f"{name}.c", source), "-o", library], check=True)
    return {"LD_PRELOAD": library, "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}
