#!/usr/bin/env node
// A node for unique-ids. An ID consists of the name of the node, a random number per start, and a
// count.
import { randomBytes } from "node:crypto";
import { Node } from "./maelstrom.js";

const node = new Node();
const start = randomBytes(8).toString("hex"); // keeps IDs unique after a restart
let count = 0;

node.on("generate", () => ({ id: `${node.id}-${start}-${count++}` }));

node.run();
