import { type Run, unpacked } from "./run";

// Part holds the messages that are in view. To scale to hundreds of thousands of messages, it uses columns
// and indices instead of objects and names. An index of -1 means none.

export interface Part {
  strings: string[];
  messages: {
    id: number[]; // index into strings, as are type and body
    type: number[];
    body: number[];
    cause: number[]; // index of the message that led to this one
  };
  // A message takes several hops, between the actors of a node and over the network. Hops are sorted by send
  // time.
  hops: {
    message: number[];
    from: number[]; // lane index
    to: number[];
    sent: number[];
    got: number[]; // -1 if the message never arrived
    why: number[]; // index into strings of the reason why it was lost
  };
  // Events on the lanes, sorted by time.
  events: {
    at: number[];
    took: number[];
    lane: number[];
    kind: number[]; // index into strings
    message: number[]; // the message that was being handled
    depth: number[]; // depth of the mailbox
    text: number[]; // index into strings
  };
}

/** Some parts of a run, or the search results from them, with derived indices. */
export interface Picture extends Run, Part {
  types: number[]; // message types as indices into strings, most frequent first
  rankOf: Map<number, number>; // maps a type to its position in types
  effects: Int32Array; // messages grouped by cause; the effects of m are at effectsFrom[m] up to effectsFrom[m + 1]
  effectsFrom: Int32Array;
  hopsOf: Int32Array; // hops grouped by message, in the same form
  hopsFrom: Int32Array;
  flightMax: number; // longest flight time of any hop
}

/** Reads one part from the page and maps its lane numbers to display positions. */
export async function readPart(run: Run, i: number): Promise<Part> {
  const part = await unpacked<Part>(document.querySelectorAll("script.part")[i]);
  for (const lanes of [part.hops.from, part.hops.to, part.events.lane]) lanes.forEach((lane, k) => (lanes[k] = run.lanes[lane]));
  return part;
}

const empty = (): Part => ({
  strings: [], messages: { id: [], type: [], body: [], cause: [] }, hops: { message: [], from: [], to: [], sent: [], got: [], why: [] },
  events: { at: [], took: [], lane: [], kind: [], message: [], depth: [], text: [] },
});

/** Combines several parts into one picture. types lists the message types that must keep their colours. */
export function join(run: Run, parts: readonly Part[], types: readonly string[] = []): Picture {
  const all = parts.length === 1 ? parts[0] : empty();
  if (parts.length > 1) {
    const strings = new Map<string, number>();
    const byId = new Map<number, number>();
    for (const part of parts) append(all, part, strings, byId);
    sort(all.hops, all.hops.sent);
    sort(all.events, all.events.at);
  }
  return complete(run, all, types);
}

/** Appends a part. A message that appears in several parts gets a single index. */
function append(all: Part, part: Part, strings: Map<string, number>, byId: Map<number, number>): void {
  const text = part.strings.map((s) => {
    let i = strings.get(s);
    if (i === undefined) {
      strings.set(s, (i = all.strings.length));
      all.strings.push(s);
    }
    return i;
  });
  const textOf = (i: number) => (i < 0 ? -1 : text[i]);
  const into = all.messages;
  const number = part.messages.id.map((id) => {
    let m = byId.get(text[id]);
    if (m === undefined) {
      byId.set(text[id], (m = into.id.length));
      into.id.push(text[id]);
      into.type.push(-1);
      into.body.push(-1);
      into.cause.push(-1);
    }
    return m;
  });
  number.forEach((m, i) => {
    const { type, body, cause } = part.messages;
    if (into.type[m] < 0 || all.strings[into.type[m]] === "?") into.type[m] = text[type[i]];
    if (into.body[m] < 0) into.body[m] = textOf(body[i]);
    if (into.cause[m] < 0 && cause[i] >= 0) into.cause[m] = number[cause[i]];
  });
  const convert: Record<string, (i: number) => number> = { message: (m) => (m < 0 ? -1 : number[m]), why: textOf, kind: textOf, text: textOf };
  for (const [to, from] of [[all.hops, part.hops], [all.events, part.events]] as Record<string, number[]>[][]) {
    for (const [name, column] of Object.entries(from)) {
      const change = convert[name];
      for (const x of column) to[name].push(change ? change(x) : x);
    }
  }
}

/** Sorts all columns by one of them. */
function sort(columns: object, by: readonly number[]): void {
  const order = by.map((_, i) => i).sort((a, b) => by[a] - by[b] || a - b);
  for (const [name, column] of Object.entries(columns as Record<string, number[]>)) (columns as Record<string, number[]>)[name] = order.map((i) => column[i]);
}

/** Returns a part that contains only the given messages, with their hops and events. */
export function pick(p: Picture, messages: ReadonlySet<number>): Part {
  const kept = [...messages];
  const number = new Map(kept.map((m, i) => [m, i]));
  const some = <Columns extends { message: number[] }>(columns: Columns): Columns => {
    const rows = [...columns.message.keys()].filter((i) => messages.has(columns.message[i]));
    return Object.fromEntries(Object.entries(columns).map(([name, column]) =>
      [name, rows.map((i) => (name === "message" ? number.get(column[i])! : column[i]))])) as unknown as Columns;
  };
  const { id, type, body, cause } = p.messages;
  const of = (column: number[]) => kept.map((m) => column[m]);
  const part = { strings: p.strings, messages: { id: of(id), type: of(type), body: of(body), cause: of(cause).map((m) => number.get(m) ?? -1) }, hops: some(p.hops), events: some(p.events) };
  return withOwnStrings(part);
}

/** Drops the strings that a part does not use. */
function withOwnStrings(part: Part): Part {
  const strings: string[] = [];
  const moved = new Map<number, number>();
  const move = (columns: number[][]) => {
    for (const column of columns) {
      column.forEach((i, row) => {
        if (i < 0) return;
        if (!moved.has(i)) moved.set(i, strings.push(part.strings[i]) - 1);
        column[row] = moved.get(i)!;
      });
    }
  };
  move([part.messages.id, part.messages.type, part.messages.body, part.hops.why, part.events.kind, part.events.text]);
  return { ...part, strings };
}

function complete(run: Run, p: Part, colours: readonly string[]): Picture {
  const count = new Map<number, number>();
  for (const m of p.hops.message) {
    const type = p.messages.type[m];
    count.set(type, (count.get(type) ?? 0) + 1);
  }
  const before = (type: number) => (colours.indexOf(p.strings[type]) + 1 || Infinity);
  const types = [...count.keys()].sort((a, b) => (before(a) === before(b) ? count.get(b)! - count.get(a)! || a - b : before(a) - before(b)));
  const [effects, effectsFrom] = grouped(p.messages.cause, p.messages.id.length);
  const [hopsOf, hopsFrom] = grouped(p.hops.message, p.messages.id.length);
  let flightMax = 0;
  for (let i = 0; i < p.hops.sent.length; i++) flightMax = Math.max(flightMax, p.hops.got[i] - p.hops.sent[i]);
  return { ...run, ...p, types, effects, effectsFrom, hopsOf, hopsFrom, flightMax, rankOf: new Map(types.map((type, rank) => [type, rank])) };
}

/** Groups the indices of keys by key. The members of group k are at positions starts[k] up to starts[k + 1]. */
function grouped(keys: number[], groups: number): [Int32Array, Int32Array] {
  const starts = new Int32Array(groups + 1);
  for (const k of keys) if (k >= 0) starts[k + 1]++;
  for (let g = 0; g < groups; g++) starts[g + 1] += starts[g];
  const next = starts.slice();
  const members = new Int32Array(starts[groups]);
  keys.forEach((k, i) => {
    if (k >= 0) members[next[k]++] = i;
  });
  return [members, starts];
}

/** Returns the first index in a sorted column whose value is at least x. */
export function lowerBound(column: ArrayLike<number>, x: number): number {
  let low = 0;
  let high = column.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (column[middle] < x) low = middle + 1;
    else high = middle;
  }
  return low;
}
