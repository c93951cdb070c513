#!/usr/bin/env python3
"""A node for broadcast. It sends the values of its clients to all other
nodes until they acknowledge them."""

from maelstrom import Body, Node
from outbox import Outbox

node = Node()
outbox = Outbox(node, "replicate")
values: dict[int, bool] = {}  # a dict keeps insertion order, oldest value first


@node.on("topology")
async def topology(body: Body) -> Body:
    return {}  # this node sends its values to all nodes, whatever the topology


@node.on("broadcast")
async def broadcast(body: Body) -> Body:
    if body["message"] not in values:
        values[body["message"]] = True
        outbox.add(body["message"])
    return {}


@node.on("replicate")
async def replicate(body: Body) -> Body:
    values.update(dict.fromkeys(body["items"], True))
    return {}


@node.on("read")
async def read(body: Body) -> Body:
    return {"messages": list(values)}


if __name__ == "__main__":
    node.run()
