// Items that are sent to all other nodes until they acknowledge them.

// Outbox holds the items that other nodes have not acknowledged. A request contains all items for a
// node, and the next one waits for the reply. An item may arrive twice, so the handler must accept
// duplicates.
export class Outbox {
  missing = new Map(); // by peer
  asked = new Set(); // peers that have not replied yet

  constructor(node, type, milliseconds = 100) {
    this.node = node;
    this.type = type;
    node.every(milliseconds, () => node.peers.forEach((peer) => this.flush(peer)));
  }

  add(item) {
    for (const peer of this.node.peers) this.missing.getOrInsert(peer, []).push(item);
  }

  async flush(peer) {
    const items = [...(this.missing.get(peer) ?? [])];
    if (items.length === 0 || this.asked.has(peer)) return;
    this.asked.add(peer);
    try {
      await this.node.rpc(peer, { type: this.type, items });
      this.missing.get(peer).splice(0, items.length);
    } catch {
      // the next request contains the items again
    } finally {
      this.asked.delete(peer);
    }
  }
}
