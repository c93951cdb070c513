#!/usr/bin/env python3
"""A node for g-set. Twice a second, it sends its whole set to all other
nodes. If the network loses a message, the next one replaces it."""

from maelstrom import Body, Node

node = Node()
elements: dict[int, bool] = {}  # a dict keeps insertion order, oldest element first


@node.on("add")
async def add(body: Body) -> Body:
    elements[body["element"]] = True
    return {}


@node.on("read")
async def read(body: Body) -> Body:
    return {"value": list(elements)}


@node.every(0.5)
async def gossip() -> None:
    for peer in node.peers:
        node.send(peer, {"type": "merge", "value": list(elements)})


@node.on("merge")
async def merge(body: Body) -> None:
    elements.update(dict.fromkeys(body["value"], True))


if __name__ == "__main__":
    node.run()
