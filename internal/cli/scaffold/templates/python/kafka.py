#!/usr/bin/env python3
"""A node for kafka. The key of a log determines its owner. Other nodes
forward requests to the owner. An offset is an index in the owner's list."""

import asyncio
from collections.abc import Iterable

from maelstrom import Body, Node

node = Node()
logs: dict[str, list[int]] = {}  # by key: the messages
committed: dict[str, int] = {}  # by key: an offset


def owner(key: str) -> str:
    return node.ids[sum(key.encode()) % len(node.ids)]


async def ask_owners(kind: str, field: str, wanted: dict[str, int] | list[str]) -> list[Body]:
    """Sends a request to the owners of the keys, and returns all replies."""
    parts: dict[str, list[str]] = {}
    for key in wanted:
        parts.setdefault(owner(key), []).append(key)
    requests = []
    for dest, keys in parts.items():
        part = {key: wanted[key] for key in keys} if isinstance(wanted, dict) else keys
        body = {"type": kind, field: part}
        requests.append(node.answer(body) if dest == node.id else node.rpc(dest, body))
    return [reply or {} for reply in await asyncio.gather(*requests)]


def mine(keys: Iterable[str]) -> bool:
    return all(owner(key) == node.id for key in keys)


@node.on("send")
async def send(body: Body) -> Body:
    key = body["key"]
    if owner(key) != node.id:
        reply = await node.rpc(owner(key), {"type": "send", "key": key, "msg": body["msg"]})
        return {"offset": reply["offset"]}
    log = logs.setdefault(key, [])
    log.append(body["msg"])
    return {"offset": len(log) - 1}


@node.on("poll")
async def poll(body: Body) -> Body:
    offsets = body["offsets"]
    if mine(offsets):
        msgs = {key: list(enumerate(logs.get(key, [])[at:], at)) for key, at in offsets.items()}
        return {"msgs": msgs}
    replies = await ask_owners("poll", "offsets", offsets)
    return {"msgs": {**reply["msgs"] for reply in replies}}


@node.on("commit_offsets")
async def commit_offsets(body: Body) -> Body:
    offsets = body["offsets"]
    if mine(offsets):
        for key, offset in offsets.items():
            committed[key] = max(offset, committed.get(key, 0))
    else:
        await ask_owners("commit_offsets", "offsets", offsets)
    return {}


@node.on("list_committed_offsets")
async def list_committed_offsets(body: Body) -> Body:
    keys = body["keys"]
    if mine(keys):
        return {"offsets": {key: committed[key] for key in keys if key in committed}}
    replies = await ask_owners("list_committed_offsets", "keys", keys)
    return {"offsets": {**reply["offsets"] for reply in replies}}


if __name__ == "__main__":
    node.run()
