"""Replicas that respond in simulated time. The event loop's clock jumps directly to the next event."""

import asyncio

AFTERWARDS_S = 10


class Clock:
    """Takes the place of the event loop's selector, and advances the simulated time instead of blocking."""

    now = 0.0

    def select(self, timeout):
        if timeout is None:
            raise RuntimeError("your code is waiting for an event that will never happen")
        self.now += timeout


class Loop(asyncio.BaseEventLoop):
    """An event loop without sockets, so that it also works in the browser."""

    def __init__(self):
        super().__init__()
        self._selector = Clock()
        self.set_exception_handler(lambda *_: None)

    def time(self):
        return self._selector.now

    def _process_events(self, events):
        pass

    def _write_to_self(self):
        pass


class Replica:
    def __init__(self, name, ms, state):
        self.name, self.ms, self.state = name, ms, state
        self.items = []

    async def put(self, item):
        await asyncio.sleep(self.ms / 1000)
        if self.state in ("well", "dying"):
            self.items.append(item)
        if self.state in ("dying", "dead"):
            await asyncio.get_running_loop().create_future()
        await asyncio.sleep(self.ms / 1000)
        if self.state == "full":
            raise ConnectionError(f"{self.name} is full")


def quorum_write(module, replicas, item, w, timeout_ms):
    loop = Loop()
    try:
        result = loop.run_until_complete(module.quorum_write(replicas, item, w, timeout_ms))
        ms = round(loop.time() * 1000)
        loop.run_until_complete(asyncio.sleep(AFTERWARDS_S))
        holders = [replica.name for replica in replicas if item in replica.items]
        return [result.outcome, list(result.acks), ms, holders]
    finally:
        for task in asyncio.all_tasks(loop):
            task.cancel()
        loop.run_until_complete(asyncio.sleep(AFTERWARDS_S))
        loop.close()
