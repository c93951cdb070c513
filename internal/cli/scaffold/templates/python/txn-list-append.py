#!/usr/bin/env python3
"""A node for txn-list-append. All lists are one value in Maelstrom's
service lin-kv. A transaction reads this value and replaces it, unless
another transaction commits first."""

import time
from typing import Any

from maelstrom import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, TXN_CONFLICT, Body, Node, RPCError

type Lists = dict[str, list[int]]  # by key
type Operation = list[Any]  # a function, a key and a value

node = Node()


@node.on("txn")
async def txn(body: Body) -> Body:
    deadline = time.monotonic() + 3  # clients wait for 5 s
    while time.monotonic() < deadline:
        before = await load()
        after, results = perform(body["txn"], before)
        if after == before or await replace(before, after):
            return {"txn": results}
    raise RPCError(TXN_CONFLICT, "other transactions kept committing first for 3 s")


def perform(operations: list[Operation], lists: Lists) -> tuple[Lists, list[Operation]]:
    lists, results = dict(lists), []
    for f, key, value in operations:
        name = str(key)  # keys of JSON objects are strings
        if f == "append":
            lists[name] = lists.get(name, []) + [value]
        else:
            value = lists.get(name)
        results.append([f, key, value])
    return lists, results


async def load() -> Lists:
    try:
        reply = await node.rpc("lin-kv", {"type": "read", "key": "lists"})
        return dict(reply["value"])
    except RPCError as e:
        if e.code == KEY_DOES_NOT_EXIST:
            return {}
        raise


async def replace(before: Lists, after: Lists) -> bool:
    cas = {"type": "cas", "key": "lists", "from": before, "to": after, "create_if_not_exists": True}
    try:
        await node.rpc("lin-kv", cas)
        return True
    except RPCError as e:
        if e.code == PRECONDITION_FAILED:
            return False
        raise


if __name__ == "__main__":
    node.run()
