import type { CutRow, FilmData, OpRow, Verdict } from "./protocol";

/** An event at a moment: a message, an operation, or a change of a node or a link. */
export interface Happening {
  at: number;
  text: string;
}

/** The state of the nodes and links at a moment. */
export interface Standing {
  state: string[]; // per node: running, down, starting or paused
  ahead: number[]; // per node: how far its clock is ahead
  cut: Set<number>; // the cut links, identified by linkKey
}

const bucketsMax = 4096;
const flightDefault = 50e6; // flight time in ns to assume if no message between nodes has any latency

/** The timeline of a whole run. Every moment is computed from it, so moving backwards and forwards is exact. */
export class Film {
  readonly end: number;
  readonly opens: number; // the first moment of interest
  readonly nodes: number; // number of entries in names that are nodes
  readonly names: string[]; // nodes, then clients and services
  readonly types: string[];
  readonly verdict: Verdict;
  readonly command: string;
  readonly idle: string[];
  readonly from: number; // start of the time range whose messages are loaded
  readonly covered: number; // end of that range
  readonly ops: OpRow[];
  readonly cuts: CutRow[];
  readonly states: FilmData["states"];

  // Messages, sorted by when they were sent.
  readonly count: number;
  readonly id: Int32Array;
  readonly src: Int32Array;
  readonly dst: Int32Array;
  readonly sent: Float64Array;
  // For a lost message, arrives is when it would have arrived. It is Infinity
  // for a message that is still in flight at the end.
  readonly arrives: Float64Array;
  readonly type: Uint16Array;
  readonly why: Int16Array; // index in lostWords, or -1 if the message was not lost
  readonly gone: Float64Array; // when the message disappears from the diagram
  readonly lostWords: string[];

  readonly flight: number; // median flight time between nodes
  readonly typeRank: number[]; // rank of each type by frequency; 0 is the most frequent
  readonly used: Set<number>; // links that carry messages
  readonly home: Int32Array; // per name: a client's node, a node's own index, or -1 for a service

  private readonly byId = new Map<number, number>();
  private readonly bucket: number; // length of a bucket in ns
  private readonly bucketFrom: Int32Array;
  private readonly inBucket: Int32Array; // messages that are in flight at the start of each bucket
  private standing: Standing | null = null;
  private standingAt = -1; // number of changes that standing includes
  private readonly changes: { at: number; state?: FilmData["states"][number]; cut?: CutRow }[];
  private moments: Float64Array | null = null;

  /**
   * For a run with very many messages, a film holds only some of them. other is another part of the same run,
   * whose colours are kept.
   */
  constructor(data: FilmData, from = 0, other?: Film) {
    this.nodes = data.nodes.length;
    this.names = [...data.nodes, ...(data.ends ?? [])];
    this.types = data.types;
    this.verdict = data.verdict;
    this.command = data.command;
    this.idle = data.idle ?? [];
    this.lostWords = data.lost;
    this.ops = [...data.ops].sort((a, b) => a[0] - b[0]);
    this.cuts = data.cuts;
    this.states = data.states;
    this.end = Math.max(1, data.end);

    const rows = [...data.messages].sort((a, b) => a[3] - b[3] || a[0] - b[0]);
    const n = (this.count = rows.length);
    this.id = Int32Array.from(rows, (r) => r[0]);
    this.src = Int32Array.from(rows, (r) => r[1]);
    this.dst = Int32Array.from(rows, (r) => r[2]);
    this.sent = Float64Array.from(rows, (r) => r[3]);
    this.arrives = Float64Array.from(rows, (r) => (r[4] < 0 ? Infinity : r[4]));
    this.type = Uint16Array.from(rows, (r) => r[5]);
    this.why = Int16Array.from(rows, (r) => r[6]);
    this.from = from;
    this.covered = data.left ? this.sent[n - 1] : Infinity;
    this.flight = other?.flight ?? this.usualFlight();
    this.opens = Math.max(0, data.opens - this.flight / 2);
    this.gone = this.arrives.map((at, i) => (this.why[i] < 0 ? at : Math.max(at, this.sent[i] + this.flight) + this.flight));
    this.used = new Set(other?.used);
    this.home = new Int32Array(this.names.length).fill(-1);
    const times = new Array<number>(this.types.length).fill(0);
    for (let i = 0; i < n; i++) {
      this.byId.set(this.id[i], i);
      const [a, b] = [this.src[i], this.dst[i]];
      if (a < this.nodes && b < this.nodes) {
        this.used.add(this.linkKey(Math.min(a, b), Math.max(a, b)));
        times[this.type[i]]++;
      } else if (a >= this.nodes && b < this.nodes && this.home[a] < 0 && /^c\d/.test(this.names[a])) this.home[a] = b;
    }
    for (let i = 0; i < this.nodes; i++) this.home[i] = i;
    const ranked = times.map((_, i) => i).sort((a, b) => times[b] - times[a]);
    this.typeRank = other?.typeRank ?? times.map((_, i) => ranked.indexOf(i));

    this.bucket = Math.max(this.end / bucketsMax, Math.min(this.flight, this.end));
    [this.bucketFrom, this.inBucket] = this.fillBuckets();
    this.changes = [
      ...this.states.map((state) => ({ at: state[0], state })),
      ...this.cuts.map((cut) => ({ at: cut[0], cut })),
    ].sort((a, b) => a.at - b.at);
  }

  private usualFlight(): number {
    const flights: number[] = [];
    for (let i = 0; i < this.count && flights.length < 5000; i++) {
      if (this.src[i] < this.nodes && this.dst[i] < this.nodes && this.arrives[i] > this.sent[i]) flights.push(this.arrives[i] - this.sent[i]);
    }
    flights.sort((a, b) => a - b);
    return flights[flights.length >> 1] ?? flightDefault;
  }

  private fillBuckets(): [Int32Array, Int32Array] {
    const many = Math.ceil(this.end / this.bucket) + 1;
    const from = new Int32Array(many + 1);
    // A message is in the buckets that begin after it was sent and before it disappears.
    const each = (visit: (bucket: number, i: number) => void) => {
      for (let i = 0; i < this.count; i++) {
        const last = Math.min(many - 1, Math.ceil(this.gone[i] / this.bucket) - 1);
        for (let b = Math.floor(this.sent[i] / this.bucket) + 1; b <= last; b++) visit(b, i);
      }
    };
    each((b) => from[b + 1]++);
    for (let b = 0; b < many; b++) from[b + 1] += from[b];
    const all = new Int32Array(from[many]);
    const next = from.slice();
    each((b, i) => (all[next[b]++] = i));
    return [from, all];
  }

  covers(at: number): boolean {
    return (this.from === 0 || at >= this.from + this.flight) && at <= this.covered;
  }

  linkKey(a: number, b: number): number {
    return a * this.nodes + b;
  }

  endsOf(key: number): [number, number] {
    return [Math.floor(key / this.nodes), key % this.nodes];
  }

  indexOf(id: number): number {
    return this.byId.get(id) ?? -1;
  }

  /**
   * Visits the messages that are in flight at a moment or were lost just before it, in the order in which
   * they were sent.
   */
  inFlight(at: number, visit: (i: number) => void): void {
    const b = Math.min(this.bucketFrom.length - 2, Math.max(0, Math.floor(at / this.bucket)));
    for (let k = this.bucketFrom[b]; k < this.bucketFrom[b + 1]; k++) {
      const i = this.inBucket[k];
      if (this.gone[i] > at) visit(i);
    }
    for (let i = lowerBound(this.sent, b * this.bucket); i < this.count && this.sent[i] <= at; i++) {
      if (this.gone[i] > at) visit(i);
    }
  }

  isLost(i: number): boolean {
    return this.why[i] >= 0;
  }

  /** Returns the state of the nodes and links at a moment. */
  standingOf(at: number): Standing {
    let k = this.standingAt;
    if (!this.standing || (k > 0 && this.changes[k - 1].at > at)) {
      this.standing = { state: new Array(this.nodes).fill("running"), ahead: new Array(this.nodes).fill(0), cut: new Set() };
      k = 0;
    }
    for (; k < this.changes.length && this.changes[k].at <= at; k++) {
      const { state, cut } = this.changes[k];
      if (state?.[2] === "skewed") this.standing.ahead[state[1]] = state[3] ?? 0;
      else if (state) this.standing.state[state[1]] = state[2];
      if (cut?.[3]) this.standing.cut.add(this.linkKey(cut[1], cut[2]));
      else if (cut) this.standing.cut.delete(this.linkKey(cut[1], cut[2]));
    }
    this.standingAt = k;
    return this.standing;
  }

  isCut(s: Standing, a: number, b: number): boolean {
    return s.cut.has(this.linkKey(a, b)) || s.cut.has(this.linkKey(b, a));
  }

  /** Returns the number of links that are cut in one or both directions. */
  cutLinks(s: Standing): number {
    let links = 0;
    for (const key of s.cut) if (!this.isOtherWay(s, key)) links++;
    return links;
  }

  /** Reports whether a cut is the second direction of a link that is cut in both directions. */
  isOtherWay(s: Standing, key: number): boolean {
    const [a, b] = this.endsOf(key);
    return a > b && s.cut.has(this.linkKey(b, a));
  }

  /** Returns the last operation of each process, if it is still open or ended within the last `shown` ns. */
  opsNear(at: number, shown: number): OpRow[] {
    const near: OpRow[] = [];
    const seen = new Set<number>();
    for (let i = lowerBound(this.ops, at + 1, (o) => o[0]) - 1, looked = 0; i >= 0 && looked < 20000; i--, looked++) {
      const op = this.ops[i];
      if (seen.has(op[2])) continue;
      seen.add(op[2]);
      if (op[1] < 0 || op[1] + shown > at) near.push(op);
      else if (op[0] + 60e9 < at) break;
      if (seen.size >= this.nodes * 4) break;
    }
    return near;
  }

  /** Returns the time of the next or previous event, or null if there is none. */
  next(at: number, way: 1 | -1): number | null {
    if (!this.moments) {
      const all = [...this.ops.flatMap((o) => [o[0], o[1]]), ...this.changes.map((c) => c.at), ...this.arrives, ...this.sent].filter((t) => t >= 0 && t <= this.end);
      this.moments = Float64Array.from(new Set(all)).sort();
    }
    const i = way > 0 ? lowerBound(this.moments, at + 1) : lowerBound(this.moments, at) - 1;
    return this.moments[i] ?? null;
  }

  /** Describes up to `most` events in a time range. */
  happenings(from: number, to: number, most: number): string[] {
    const all: Happening[] = [];
    const name = (i: number) => this.names[i];
    for (const [at, node, state, ahead] of this.states) {
      if (at < from || at > to) continue;
      all.push({ at, text: state === "skewed" ? `the clock of ${name(node)} is ${ahead ? `${(ahead / 1e9).toFixed(3)} s ahead` : "right"}` : `${name(node)} is ${state}` });
    }
    const cut = this.cuts.filter((c) => c[0] >= from && c[0] <= to);
    if (cut.length > 4) all.push({ at: cut[0][0], text: `${cut.length} links are ${cut[0][3] ? "cut" : "healed"}` });
    else for (const [at, a, b, on] of cut) all.push({ at, text: `${name(a)} to ${name(b)} is ${on ? "cut" : "healed"}` });
    for (let i = lowerBound(this.ops, from - 60e9, (o) => o[0]); i < this.ops.length && this.ops[i][0] <= to; i++) {
      const [began, done, , node, f, value, result] = this.ops[i];
      if (began >= from) all.push({ at: began, text: `${name(node)} is asked to ${f} ${value}` });
      if (done >= from && done <= to) all.push({ at: done, text: `${name(node)} answers ${f} ${value}: ${result}` });
    }
    this.inFlight(from - 1, (i) => {
      if (this.arrives[i] >= from && this.arrives[i] <= to && !this.isLost(i) && this.dst[i] < this.nodes && this.src[i] < this.nodes) {
        all.push({ at: this.arrives[i], text: `${this.types[this.type[i]]} from ${name(this.src[i])} reaches ${name(this.dst[i])}` });
      }
    });
    for (let i = lowerBound(this.sent, from); i < this.count && this.sent[i] <= to; i++) {
      if (this.src[i] >= this.nodes || this.dst[i] >= this.nodes) continue;
      all.push({ at: this.sent[i], text: `${name(this.src[i])} sends ${this.types[this.type[i]]} to ${name(this.dst[i])}${this.isLost(i) ? `, lost: ${this.lostWords[this.why[i]]}` : ""}` });
    }
    all.sort((a, b) => a.at - b.at);
    const words = all.slice(0, most).map((h) => h.text);
    if (all.length > most) words.push(`and ${all.length - most} things more`);
    return words;
  }
}

/** Returns the index of the first sorted row whose key is at least x. */
export function lowerBound<Row>(rows: ArrayLike<Row>, x: number, key: (row: Row) => number = Number): number {
  let low = 0;
  let high = rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(rows[middle]) < x) low = middle + 1;
    else high = middle;
  }
  return low;
}
