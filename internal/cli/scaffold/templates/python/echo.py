#!/usr/bin/env python3
"""A node for echo. It replies with the value that it receives."""

from maelstrom import Body, Node

node = Node()


@node.on("echo")
async def echo(body: Body) -> Body:
    return {"echo": body["echo"]}


if __name__ == "__main__":
    node.run()
