#!/usr/bin/env python3
"""A node for unique-ids. An ID consists of the name of the node, a random
number per start, and a count."""

import itertools
import secrets

from maelstrom import Body, Node

node = Node()
start = secrets.token_hex(8)  # keeps IDs unique after a restart
counts = itertools.count()


@node.on("generate")
async def generate(body: Body) -> Body:
    return {"id": f"{node.id}-{start}-{next(counts)}"}


if __name__ == "__main__":
    node.run()
