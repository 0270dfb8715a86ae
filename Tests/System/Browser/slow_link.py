"""A TCP relay that delays the bytes between a browser and the server, as a mobile network does."""

import asyncio
import contextlib
import threading
import time
from collections.abc import Iterator
from random import Random
from urllib.parse import urlsplit

STALL_SECONDS = 3


class SlowLink:
    def __init__(self, url: str, draw: Random) -> None:
        self.target, self.draw = urlsplit(url), draw
        self.url = ""
        # The least and the greatest round trip, in seconds. Each half of it is drawn anew for each read.
        self.round_trip = (0.0, 0.0)
        self.stalled_until = 0.0

    def stall(self) -> None:
        """Holds all bytes in both directions for a while."""
        self.stalled_until = time.monotonic() + STALL_SECONDS

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError, asyncio.CancelledError):
            server = await asyncio.open_connection(self.target.hostname, self.target.port)
            await asyncio.gather(self.pass_on(reader, server[1]), self.pass_on(server[0], writer))

    async def pass_on(self, source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
        async def deliver(data: bytes, due: float, earlier: asyncio.Task | None) -> None:
            if earlier:
                await earlier
            while (wait := max(due, self.stalled_until) - time.monotonic()) > 0:
                await asyncio.sleep(wait)
            if not data:
                sink.close()
            elif not sink.is_closing():
                sink.write(data)

        latest, data = None, None
        while data != b"":
            try:
                data = await source.read(65536)
            except OSError:
                data = b""
            due = time.monotonic() + self.draw.uniform(*self.round_trip) / 2
            latest = asyncio.create_task(deliver(data, due, latest))
        await latest


@contextlib.contextmanager
def slow_link_to(url: str, draw: Random) -> Iterator[SlowLink]:
    """The link is fast until its `round_trip` is set."""
    link = SlowLink(url, Random(draw.random()))
    with asyncio.Runner() as runner:
        listener = runner.run(asyncio.start_server(link.serve, "127.0.0.1", 0))
        link.url = f"http://127.0.0.1:{listener.sockets[0].getsockname()[1]}"
        loop = runner.get_loop()
        thread = threading.Thread(target=loop.run_forever)
        thread.start()
        try:
            yield link
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            listener.close()
