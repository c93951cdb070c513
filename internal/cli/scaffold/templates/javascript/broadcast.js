#!/usr/bin/env node
// A node for broadcast. It sends the values of its clients to all other nodes until they
// acknowledge them.
import { Node } from "./maelstrom.js";
import { Outbox } from "./outbox.js";

const node = new Node();
const outbox = new Outbox(node, "replicate");
const values = new Set();

node.on("topology", () => ({})); // this node sends its values to all nodes, whatever the topology

node.on("broadcast", ({ message }) => {
  if (!values.has(message)) {
    values.add(message);
    outbox.add(message);
  }
  return {};
});

node.on("replicate", ({ items }) => {
  for (const value of items) values.add(value);
  return {};
});

node.on("read", () => ({ messages: [...values] }));

node.run();
