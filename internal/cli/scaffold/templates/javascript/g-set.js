#!/usr/bin/env node
// A node for g-set. Twice a second, it sends its whole set to all other nodes. If the network loses
// a message, the next one replaces it.
import { Node } from "./maelstrom.js";

const node = new Node();
const elements = new Set();

node.on("add", ({ element }) => {
  elements.add(element);
  return {};
});

node.on("read", () => ({ value: [...elements] }));

node.every(500, () => {
  for (const peer of node.peers) node.send(peer, { type: "merge", value: [...elements] });
});

node.on("merge", ({ value }) => {
  for (const element of value) elements.add(element);
});

node.run();
