import type { Run } from "./run";

// A node's row height is chosen within this range so that, if possible, all nodes are visible.
const nodeHeightMin = 15;
const nodeHeightMax = 60;
const actorHeight = 16;

/** One row of the diagram: a node, or an actor of an expanded node. */
export interface Row {
  node: number;
  lane: number; // -1 for the node as a whole
  top: number;
  height: number;
}

/** The rows of the diagram. It tracks which nodes are expanded or hidden, and the position of each row. */
export class Lanes {
  rows: Row[] = [];
  height = 0;
  nodeHeight = nodeHeightMax;
  readonly opened = new Set<number>();
  readonly hidden = new Set<number>();
  private laneY: Float64Array;

  constructor(private readonly picture: Run) {
    this.laneY = new Float64Array(picture.laneNode.length);
    this.arrange();
  }

  /** Returns the vertical centre of a lane's row, or NaN if its node is hidden. */
  y(lane: number): number {
    return this.laneY[lane];
  }

  /** Chooses the row height so that all nodes fit in a window of the given height. */
  fit(height: number): void {
    const shown = this.picture.nodes.length - this.hidden.size;
    const wanted = Math.max(nodeHeightMin, Math.min(nodeHeightMax, Math.floor(height / Math.max(1, shown))));
    if (wanted === this.nodeHeight) return;
    this.nodeHeight = wanted;
    this.arrange();
  }

  toggle(set: Set<number>, node: number): void {
    if (!set.delete(node)) set.add(node);
    this.arrange();
  }

  setAll(set: Set<number>, nodes: Iterable<number>): void {
    set.clear();
    for (const n of nodes) set.add(n);
    this.arrange();
  }

  nodeRow(node: number): Row | undefined {
    return this.rows.find((r) => r.node === node && r.lane < 0);
  }

  private arrange(): void {
    this.rows = [];
    let top = 0;
    const add = (node: number, lane: number, height: number) => {
      this.rows.push({ node, lane, top, height });
      top += height;
    };
    this.picture.nodes.forEach((_, node) => {
      const first = this.picture.firstLane[node];
      const lanes = this.picture.nodes[node].actors.length;
      const shut = this.hidden.has(node) ? NaN : top + this.nodeHeight / 2;
      this.laneY.fill(shut, first, first + lanes);
      if (this.hidden.has(node)) return;
      add(node, -1, this.nodeHeight);
      if (!this.opened.has(node)) return;
      for (let lane = first; lane < first + lanes; lane++) {
        this.laneY[lane] = top + actorHeight / 2;
        add(node, lane, actorHeight);
      }
    });
    this.height = top;
  }
}
