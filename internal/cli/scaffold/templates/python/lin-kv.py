#!/usr/bin/env python3
"""A node for lin-kv. It forwards each request to Maelstrom's service
lin-kv, which is linearizable."""

from maelstrom import Body, Node

node = Node()


async def forward(body: Body) -> Body:
    request = {name: value for name, value in body.items() if name != "msg_id"}
    reply = await node.rpc("lin-kv", request, timeout=0.5)  # clients wait for 1 s
    return {"value": reply["value"]} if "value" in reply else {}


for kind in ("read", "write", "cas"):
    node.on(kind)(forward)

if __name__ == "__main__":
    node.run()
