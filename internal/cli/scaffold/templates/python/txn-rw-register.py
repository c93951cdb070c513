#!/usr/bin/env python3
"""A node for txn-rw-register. It executes a transaction immediately, and sends
the writes to all other nodes until they acknowledge them. The write with
the latest timestamp wins on every node."""

from collections.abc import Iterable

from maelstrom import Body, Node
from outbox import Outbox

type Stamp = tuple[int, str]  # a Lamport clock, then the node

node = Node()
outbox = Outbox(node, "replicate")
registers: dict[int, tuple[Stamp, int]] = {}  # by key: (stamp, value)
clock = 0  # Lamport clock: later than every stamp seen so far


@node.on("txn")
async def txn(body: Body) -> Body:
    global clock
    clock += 1
    stamp = (clock, node.id)
    written: dict[int, int] = {}
    results = []
    for f, key, value in body["txn"]:
        if f == "w":
            written[key] = value
        elif key in written:
            value = written[key]
        else:
            value = registers.get(key, (None, None))[1]
        results.append([f, key, value])
    if written:
        apply(stamp, written.items())
        outbox.add([stamp, list(written.items())])
    return {"txn": results}


@node.on("replicate")
async def replicate(body: Body) -> Body:
    global clock
    for (time, writer), writes in body["items"]:
        clock = max(clock, time)
        apply((time, writer), writes)
    return {}


def apply(stamp: Stamp, writes: Iterable[tuple[int, int]]) -> None:
    for key, value in writes:
        if key not in registers or registers[key][0] < stamp:
            registers[key] = (stamp, value)


if __name__ == "__main__":
    node.run()
