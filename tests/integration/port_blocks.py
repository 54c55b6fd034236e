"""Runs of ports, for programs that take several near the one that they are given."""
import atexit
import contextlib
import random
import socket

SIZE = 100
# Below those that the kernel hands out, where any outgoing connection could take one of them.
FIRST, END = 20000, 32000


def is_free(port: int) -> bool:
    with contextlib.suppress(OSError), socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        probe.bind(("127.0.0.1", port))
        return True
    return False


def port_block() -> int:
    """The first of 100 free ports, which no other test gets while this process lives."""
    for first in random.sample(range(FIRST, END, SIZE), (END - FIRST) // SIZE):
        claim = socket.socket(socket.AF_UNIX)
        with contextlib.suppress(OSError):
            claim.bind(f"\0varpulis-tests-ports-{first}")
            if all(is_free(port) for port in range(first, first + SIZE)):
                atexit.register(claim.close)
                return first
        claim.close()
    raise OSError(f"no {SIZE} ports in a row are free from {FIRST} to {END}")
