"""A way to a server that can be cut and opened again, for servers that forget everything when they end.   usage: relay.py PORT SERVER-PORT BYTES RATE"""
import asyncio
import contextlib
import sys

from server import Server


class Relay(Server):
    """Stands before the port of another server on this machine. With `bytes_max` a connection stalls when the server has sent so many.
    `rate` limits the bytes per second that each connection carries to the server."""
    ready = "ready"
    account = staticmethod(dict)  # that of the test, which may read its own folder

    def __init__(self, behind: int, bytes_max: int = sys.maxsize, rate: int = 0) -> None:
        self.behind, self.bytes_max, self.rate = behind, bytes_max, rate
        super().__init__()

    def prepare(self) -> None: ...

    def command(self) -> list[str]:
        return [sys.executable, __file__, str(self.port), str(self.behind), str(self.bytes_max), str(self.rate)]


async def carry(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, bytes_left: int = sys.maxsize, rate: int = 0) -> None:
    with contextlib.suppress(ConnectionError):
        while data := await reader.read(65536):
            bytes_left -= len(data)
            if bytes_left < 0:
                return
            if rate:
                await asyncio.sleep(len(data) / rate)
            writer.write(data)
            await writer.drain()
    writer.close()


async def serve(port: int, behind: int, bytes_max: int, rate: int) -> None:
    async def connect(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        server_reader, server_writer = await asyncio.open_connection("127.0.0.1", behind)
        await asyncio.gather(carry(reader, server_writer, rate=rate), carry(server_reader, writer, bytes_max))

    server = await asyncio.start_server(connect, "127.0.0.1", port)
    print("ready", flush=True)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(*(int(word) for word in sys.argv[1:])))
