"""The ports that tests are given can be bound, whatever ran before."""
import pathlib
import socket
import sys
import unittest
from unittest import mock

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "integration"))

from port_blocks import SIZE, is_free, port_block

from server import free_port


def leave_in_time_wait(port: int) -> None:
    with socket.create_server(("127.0.0.1", port)) as server, socket.create_connection(("127.0.0.1", port)) as client:
        server.accept()[0].close()
        client.recv(1)


class Ports(unittest.TestCase):
    def test_a_port_with_a_closed_connection_is_passed_over(self) -> None:
        used = free_port() + 1
        leave_in_time_wait(used)
        self.assertTrue(is_free(used))
        self.assertEqual(free_port(), used + 1)

    def test_so_is_its_block(self) -> None:
        used, clean = port_block(), port_block()
        leave_in_time_wait(used + SIZE - 1)
        # This process has claimed both, so it asks for them under another name.
        with mock.patch("port_blocks.CLAIM", "\0varpulis-tests-ports-again"), mock.patch("random.sample", return_value=[used, clean]):
            self.assertEqual(port_block(), clean)
