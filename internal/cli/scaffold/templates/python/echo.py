#!/usr/bin/env python3
"""A node for echo. It replies with the value that it receives."""

from maelstrom import Node

node = Node()


@node.on("echo")
async def echo(body):
    return {"echo": body["echo"]}


if __name__ == "__main__":
    node.run()
