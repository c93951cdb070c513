"""Items that are sent to all other nodes until they acknowledge them."""

import asyncio

from maelstrom import Node, RPCError


class Outbox:
    """The items that other nodes have not acknowledged. A request contains
    all items for a node, and the next one waits for the reply. An item
    may arrive twice, so the handler must accept duplicates."""

    def __init__(self, node: Node, kind: str, every: float = 0.1) -> None:
        self.node, self.kind, self.every = node, kind, every
        self.missing: dict[str, list[object]] = {}  # by peer
        node.starters.append(self.start)

    def add(self, item: object) -> None:
        for peer in self.node.peers:
            self.missing.setdefault(peer, []).append(item)

    async def start(self) -> None:
        await asyncio.gather(*(self.send(peer) for peer in self.node.peers))

    async def send(self, peer: str) -> None:
        while True:
            await asyncio.sleep(self.every)
            batch = list(self.missing.get(peer, []))
            if not batch:
                continue
            try:
                await self.node.rpc(peer, {"type": self.kind, "items": batch})
                del self.missing[peer][: len(batch)]
            except RPCError:
                pass  # resend these items along with any new ones
