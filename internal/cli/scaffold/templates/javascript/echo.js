#!/usr/bin/env node
// A node for echo. It replies with the value that it receives.
import { Node } from "./maelstrom.js";

const node = new Node();

node.on("echo", (body) => ({ echo: body.echo }));

node.run();
