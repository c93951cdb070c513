#!/usr/bin/env python3
"""A node for «.Workload». It counts the additions and subtractions of its
own clients, and sends the counts to all other nodes. Both only grow, so
the higher of two counts is the newer one."""

from maelstrom import Body, Node

node = Node()
counts: dict[str, tuple[int, int]] = {}  # by node: ups, downs


@node.on("add")
async def add(body: Body) -> Body:
    ups, downs = counts.get(node.id, (0, 0))
    delta = body["delta"]
    counts[node.id] = (ups + max(delta, 0), downs + max(-delta, 0))
    return {}


@node.on("read")
async def read(body: Body) -> Body:
    return {"value": sum(ups - downs for ups, downs in counts.values())}


@node.every(0.5)
async def gossip() -> None:
    for peer in node.peers:
        node.send(peer, {"type": "merge", "counts": counts})


@node.on("merge")
async def merge(body: Body) -> None:
    for owner, theirs in body["counts"].items():
        ours = counts.get(owner, (0, 0))
        counts[owner] = (max(ours[0], theirs[0]), max(ours[1], theirs[1]))


if __name__ == "__main__":
    node.run()
