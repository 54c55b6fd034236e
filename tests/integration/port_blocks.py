"""Runs of ports, for programs that take several near the one that they are given."""
import atexit
import contextlib
import random
import socket

SIZE = 100
# Below those that the kernel hands out, where any outgoing connection could take one of them.
FIRST, END = 20000, 32000
STORED_PORTS = 28400  # this block is not handed out: states in tests/stored name ports of it
CLAIM = "\0varpulis-tests-ports"


def can_bind(port: int, reuse_address: bool) -> bool:
    with contextlib.suppress(OSError), socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, reuse_address)
        probe.bind(("127.0.0.1", port))
        return True
    return False


def is_free(port: int) -> bool:
    """No process listens on it."""
    return can_bind(port, reuse_address=True)


def is_unused(port: int) -> bool:
    """Nor has it a connection in TIME_WAIT, which keeps servers without SO_REUSEADDR out for a minute after an earlier test."""
    return can_bind(port, reuse_address=False)


def port_block() -> int:
    """The first of 100 unused ports, which no other test gets while this process lives."""
    blocks = [first for first in range(FIRST, END, SIZE) if first != STORED_PORTS]
    for first in random.sample(blocks, len(blocks)):
        claim = socket.socket(socket.AF_UNIX)
        with contextlib.suppress(OSError):
            claim.bind(f"{CLAIM}-{first}")
            if all(is_unused(port) for port in range(first, first + SIZE)):
                atexit.register(claim.close)
                return first
        claim.close()
    raise OSError(f"no {SIZE} ports in a row are free from {FIRST} to {END}")
