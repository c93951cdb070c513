// This file reads the overview of a run that package picture has packed. The messages are stored separately,
// in parts that are loaded on demand. Times are in µs since the start of the run.

/** The verdict on the run; empty if there is none. */
export interface Verdict {
  word: string; // valid, invalid, unknown
  reason: string;
  /** A clause that says why the verdict may be wrong. */
  doubt?: string;
  cause: string; // what went wrong first, in a sentence
  heading: string; // heading for the values involved in the failure
  total: number; // total number of such values; values may hold fewer
  values: string[];
}

export interface Shade {
  kind: string; // the kind of fault
  from: number;
  to: number;
  nodes: number[]; // the nodes that were paused, killed or cut off; empty if all are affected
  label: string;
}

/** The spread of one value: from time at[i] onwards, has[i] nodes have it. */
export interface Value {
  value: string;
  lost: boolean; // whether some node is missing it at the end
  at: number[];
  has: number[];
}

/** A chart of state over time. Package chart describes its fields. */
export interface Chart {
  kind: "amounts" | "lines" | "bands";
  title: string;
  note: string;
  rows: Row[];
  brief: number;
  marks: Span[];
}

export interface Row {
  name: string;
  node: string;
  peer: string;
  hits?: Span[];
  samples: boolean;
  at: number[];
  values: (number | null)[];
  spans: Span[];
}

export interface Span {
  from: number;
  to: number;
  text: string;
  class: string;
}

/** The warnings and errors in the logs. Package loglist describes its fields. */
export interface LogList {
  title: string;
  kinds: LogKind[];
  notes: string[];
}

export interface LogKind {
  level: string;
  count: number;
  lines: LogLine[];
}

export interface LogLine {
  at: number | null;
  inferred: boolean;
  node: string;
  actor: string;
  text: string;
}

interface Overview {
  title: string;
  verdict: Verdict;
  warnings: string[];
  end: number;
  nodes: { name: string; actors: string[] }[];
  lanes: number[]; // maps a lane's number in the parts to its display position
  shades: Shade[];
  // traffic holds the number of messages between nodes and the maximum mailbox
  // depth for each span. every is the length of a span in µs.
  traffic: { every: number; sent: number[]; depth: number[] };
  // rows lists the lost and slow values first. For values without a row, only
  // their times are kept.
  values: { total: number; missing: number; cut: boolean; rows: Value[]; times: Record<string, [from: number, to: number]> };
  charts: Chart[];
  logs?: LogList; // missing if the logs have no warnings or errors
  parts: { from: number; to: number; events: number }[];
}

/** A run with derived indices. A lane is an actor; lanes are numbered across all nodes. */
export interface Run extends Overview {
  clients: number; // the node whose lanes are the clients
  isServer: boolean[]; // per node: true unless it stands for the clients or a service
  servers: number; // number of such nodes
  laneNode: number[];
  laneName: string[];
  firstLane: number[]; // index of each node's first lane
  shadeSlots: number[]; // the row for each fault's name, chosen so that names do not overlap
}

const services = ["clients", "lin-kv", "seq-kv", "lww-kv", "lin-tso"];

export async function readRun(): Promise<Run> {
  const run = await unpacked<Overview>(document.getElementById("data")!);
  const lanes = run.nodes.flatMap(({ actors }, node) => actors.map((name) => ({ node, name })));
  const isServer = run.nodes.map(({ name }) => !services.includes(name));
  let first = 0;
  return {
    ...run, clients: run.nodes.findIndex((node) => node.name === "clients"), isServer, servers: isServer.filter(Boolean).length,
    laneNode: lanes.map(({ node }) => node), laneName: lanes.map(({ name }) => name),
    firstLane: run.nodes.map(({ actors }) => (first += actors.length) - actors.length), shadeSlots: slots(run.shades),
  };
}

export async function unpacked<Content>(from: Element): Promise<Content> {
  const text = atob(from.textContent!);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = text.charCodeAt(i);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return (await new Response(stream).json()) as Content;
}

const slotsMax = 3; // rows for one kind of fault; any further faults overlap in the last one

/** Assigns a row to each fault. Faults of the same kind share a row unless they overlap. */
function slots(shades: Shade[]): number[] {
  const until: { kind: string; end: number }[] = []; // indexed by row
  const kinds = [...new Set(shades.map((shade) => shade.kind))];
  const order = shades.map((_, i) => i)
    .sort((a, b) => kinds.indexOf(shades[a].kind) - kinds.indexOf(shades[b].kind) || shades[a].from - shades[b].from);
  const slot = shades.map(() => 0);
  for (const i of order) {
    const { kind, from, to } = shades[i];
    let line = until.findIndex((each) => each.kind === kind && each.end <= from);
    if (line < 0 && until.filter((each) => each.kind === kind).length === slotsMax) line = until.length - 1;
    if (line < 0) line = until.push({ kind, end: to }) - 1;
    until[line].end = Math.max(to, until[line].end);
    slot[i] = line;
  }
  return slot;
}
