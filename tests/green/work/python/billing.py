"""Only the holder of a lease of 3 s may send invoices."""
import asyncio
import time

import redis.asyncio

from invoices import send


class Elector:
    def __init__(self) -> None:
        self.lock = redis.asyncio.Redis(socket_timeout=1).lock("leader", 3)
        self.until = 0.0

    @property
    def is_leader(self) -> bool:
        return time.monotonic() < self.until

    async def run(self) -> None:
        while True:
            began = time.monotonic()
            try:
                if await (self.lock.reacquire() if self.is_leader else self.lock.acquire(False)):
                    self.until = began + 3
            except redis.RedisError:
                pass
            await asyncio.sleep(1)


async def remind(elector: Elector) -> None:
    if elector.is_leader:
        await send()


async def schedule(elector: Elector) -> None:
    while True:
        if elector.is_leader:  # The guard.
            await send()
            await remind(elector)
        await asyncio.sleep(1)


async def serve() -> None:
    elector = Elector()
    await asyncio.gather(asyncio.create_task(elector.run()), schedule(elector))


if __name__ == "__main__":
    asyncio.run(serve())
