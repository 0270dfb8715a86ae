"""Connects the load generator's players as browsers do: each connection goes to an address from the DNS."""

import asyncio
import collections
import contextlib
import random
import socket
import threading
import time

from datacentre import entry


class Browsers:
    """Forwards TCP from port 443 of loopback. It keeps an answer of the DNS for its whole time to live."""

    def __init__(self, time_to_live):
        self.time_to_live, self.addresses, self.expiry = time_to_live, [], 0
        # The open connections by the balancer's address.
        self.open = collections.Counter()
        listener = socket.create_server(("127.0.0.1", 443))
        threading.Thread(target=asyncio.run, args=[self.serve(listener)], daemon=True).start()

    async def serve(self, listener):
        await (await asyncio.start_server(self.forward, sock=listener)).serve_forever()

    async def connect(self):
        if time.monotonic() > self.expiry:
            self.expiry, self.addresses = time.monotonic() + self.time_to_live, list(entry())
        for address in random.sample(self.addresses, len(self.addresses)):
            with contextlib.suppress(OSError):
                return address, *await asyncio.wait_for(asyncio.open_connection(address, 443), 2)
        raise ConnectionRefusedError

    async def forward(self, client_reader, client_writer):
        with contextlib.suppress(OSError), contextlib.closing(client_writer):
            address, reader, writer = await self.connect()
            # A page notices a silent balancer by its own pings.
            for option, value in (socket.TCP_USER_TIMEOUT, 5000), (socket.TCP_KEEPIDLE, 2), (socket.TCP_KEEPINTVL, 1):
                writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, option, value)
            writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            self.open[address] += 1
            await asyncio.gather(self.copy(client_reader, writer), self.copy(reader, client_writer))
            self.open[address] -= 1

    @staticmethod
    async def copy(reader, writer):
        with contextlib.suppress(OSError), contextlib.closing(writer):
            while data := await reader.read(65536):
                writer.write(data)
