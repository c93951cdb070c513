#!/usr/bin/env node
// A node for lin-kv. It forwards each request to Maelstrom's service lin-kv, which is linearizable.
import { Node } from "./maelstrom.js";

const node = new Node();

async function forward(body) {
  const reply = await node.rpc("lin-kv", body, 500); // clients wait for 1 s
  return "value" in reply ? { value: reply.value } : {};
}

for (const type of ["read", "write", "cas"]) node.on(type, forward);

node.run();
