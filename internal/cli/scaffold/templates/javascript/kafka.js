#!/usr/bin/env node
// A node for kafka. The key of a log determines its owner. Other nodes forward requests to the
// owner. An offset is an index in the owner's list.
import { Node } from "./maelstrom.js";

const node = new Node();
const logs = new Map(); // by key: the messages
const committed = new Map(); // by key: an offset

const owner = (key) =>
  node.ids[Buffer.from(key).reduce((sum, byte) => sum + byte, 0) % node.ids.length];
const isMine = (key) => owner(key) === node.id;

// askOwners sends a request to the owners of the keys, and returns all replies. part returns the
// request for some of the keys.
function askOwners(keys, part) {
  const byOwner = Map.groupBy(keys, owner);
  return Promise.all(
    byOwner.entries().map(([dest, some]) => {
      const body = part(some);
      return dest === node.id ? node.answer(body) : node.rpc(dest, body);
    }),
  );
}

const pick = (object, keys) => Object.fromEntries(keys.map((key) => [key, object[key]]));

node.on("send", async ({ key, msg }) => {
  if (!isMine(key)) {
    const { offset } = await node.rpc(owner(key), { type: "send", key, msg });
    return { offset };
  }
  return { offset: logs.getOrInsert(key, []).push(msg) - 1 };
});

node.on("poll", async ({ offsets }) => {
  const keys = Object.keys(offsets);
  const msgs = {};
  if (keys.every(isMine)) {
    for (const key of keys) {
      const at = offsets[key];
      msgs[key] = (logs.get(key) ?? []).slice(at).map((msg, i) => [at + i, msg]);
    }
    return { msgs };
  }
  const replies = await askOwners(keys, (some) => ({ type: "poll", offsets: pick(offsets, some) }));
  return { msgs: Object.assign(msgs, ...replies.map((reply) => reply.msgs)) };
});

node.on("commit_offsets", async ({ offsets }) => {
  const keys = Object.keys(offsets);
  if (keys.every(isMine)) {
    for (const key of keys) committed.set(key, Math.max(offsets[key], committed.get(key) ?? 0));
  } else {
    await askOwners(keys, (some) => ({ type: "commit_offsets", offsets: pick(offsets, some) }));
  }
  return {};
});

node.on("list_committed_offsets", async ({ keys }) => {
  if (keys.every(isMine)) {
    return { offsets: Object.fromEntries([...committed].filter(([key]) => keys.includes(key))) };
  }
  const replies = await askOwners(keys, (some) => ({ type: "list_committed_offsets", keys: some }));
  return { offsets: Object.assign({}, ...replies.map((reply) => reply.offsets)) };
});

node.run();
