// Maelstrom's protocol: one JSON object per line, on standard input and output.
//
// JavaScript runs one handler at a time, so handlers need no locks. But another handler may run
// during an await.
import readline from "node:readline";

// Error codes from Maelstrom's doc/protocol.md. After a timeout, the request may have taken effect.
// After the others, it has not.
export const TIMEOUT = 0;
export const NOT_SUPPORTED = 10;
export const CRASH = 13;
export const KEY_DOES_NOT_EXIST = 20;
export const PRECONDITION_FAILED = 22;
export const TXN_CONFLICT = 30;

// RPCError is a protocol error, with a code and a text.
export class RPCError extends Error {
  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

export class Node {
  id = null; // these three are known after init
  ids = [];
  peers = [];
  handlers = new Map();
  starters = [];
  waiting = new Map(); // by msg_id: the callback for the reply
  lastId = 0;

  // on sets the handler for a type of message. The handler receives the body, and returns the
  // fields of the reply. If it returns nothing, there is no reply.
  on(type, handler) {
    this.handlers.set(type, handler);
  }

  // every calls a function periodically, after init.
  every(milliseconds, act) {
    this.starters.push(() => setInterval(act, milliseconds).unref());
  }

  // send sends a message without a reply.
  send(dest, body) {
    process.stdout.write(JSON.stringify({ src: this.id, dest, body }) + "\n");
  }

  // rpc sends a request. It returns the body of the reply, or throws an RPCError.
  rpc(dest, body, timeout = 1000) {
    const msgId = ++this.lastId;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.waiting.delete(msgId);
        reject(new RPCError(TIMEOUT, `${dest} did not answer in ${timeout} ms`));
      }, timeout);
      this.waiting.set(msgId, (answer) => {
        clearTimeout(timer);
        this.waiting.delete(msgId);
        if (answer.type === "error") reject(new RPCError(answer.code, answer.text));
        else resolve(answer);
      });
      this.send(dest, { ...body, msg_id: msgId });
    });
  }

  // run runs the node until the end of its input.
  run() {
    readline.createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, body } = JSON.parse(line);
      if (body.in_reply_to === undefined) this.handle(src, body);
      else this.waiting.get(body.in_reply_to)?.(body); // a late reply is dropped
    });
  }

  async handle(src, body) {
    let reply;
    try {
      const fields = await this.answer(body);
      reply = fields && { type: body.type + "_ok", ...fields };
    } catch (e) {
      if (!(e instanceof RPCError)) console.error(body, e);
      reply = { type: "error", code: e.code ?? CRASH, text: e.message };
    }
    if (reply && body.msg_id !== undefined) this.send(src, { ...reply, in_reply_to: body.msg_id });
  }

  answer(body) {
    if (body.type === "init") {
      this.id = body.node_id;
      this.ids = body.node_ids;
      this.peers = this.ids.filter((id) => id !== this.id);
      for (const start of this.starters) start();
      return {};
    }
    const handler = this.handlers.get(body.type);
    if (!handler) {
      throw new RPCError(NOT_SUPPORTED, `this node does not support messages of type ${body.type}`);
    }
    return handler(body);
  }
}
