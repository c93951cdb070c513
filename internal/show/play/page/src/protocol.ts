// These types describe the page's requests and eddy's replies; see package play. Times are in ns since the
// start of a run.

/**
 * A run without its seed and actions. It consists of the flags for eddy sim and the nodes' arguments, which
 * follow --.
 */
export interface Scene {
  version: string; // protocol version
  workload: string;
  flags: Record<string, string>;
  args: string[];
  run?: string; // if set, names a stored run that cannot be reproduced
}

/** A run. The same scene, seed and actions reproduce it. */
export interface Run {
  scene: Scene;
  seed: string; // a string, because a number cannot represent values up to 2^64-1
  actions: string;
}

/** Returns only the Run fields of an object that has more. */
export function runOf(p: Run): Run {
  return { scene: p.scene, seed: p.seed, actions: p.actions };
}

/** A moment of a run. */
export interface Moment extends Run {
  at: number;
}

/** The run that the page opens, and the moment at which to open it. */
export interface Start extends Run {
  at?: number; // defaults to the run's first moment of interest
}

export interface Workload {
  name: string;
  title: string;
  fs: string[]; // the operations that clients perform
  askHints?: Record<string, string> | null; // example values, by operation
  help: string; // help text for the node program's flags
  flags: Record<string, string>; // flags for a run that is easy to follow by eye
}

export interface Lesson {
  id: string;
  title: string;
  text: string[];
  task: string;
  start: Start;
}

export interface Hello {
  version: string;
  workloads: Workload[];
  start: Start;
  lessons: Lesson[];
  local: boolean;
}

/** Fills in the flags and arguments that a reply omits when they are empty. */
export function wholeRun<R extends Run>(r: R): R {
  return { ...r, scene: { ...r.scene, flags: r.scene.flags ?? {}, args: r.scene.args ?? [] } };
}

/** Applies wholeRun to all runs of the first reply. */
export function wholeHello(h: Hello): Hello {
  return { ...h, start: wholeRun(h.start), lessons: h.lessons.map((l) => ({ ...l, start: wholeRun(l.start) })) };
}

export interface Verdict {
  valid: "true" | "false" | "unknown";
  reasons?: string[];
  lost?: string[];
  first?: string; // what went wrong first
  figures?: Record<string, number>;
  task?: { done: boolean; text: string };
}

/**
 * The columns are the ID, source, destination, send time, arrival time, type and loss reason (-1 if the
 * message was not lost). For a lost message, the arrival time is when the receiver would have taken it. It is
 * -1 for a message that is still in flight when the run ends.
 */
export type MessageRow = [number, number, number, number, number, number, number];
/** The columns are the time, the node, its state and, for a skewed clock, its offset. */
export type StateRow = [number, number, string, number?];
/**
 * A change to one direction of a link. The columns are the time, source, destination, and 1 for cut or 0 for
 * healed.
 */
export type CutRow = [number, number, number, number];
/** The columns are the start time, end time (or -1), process, node, operation, value and outcome (ok, fail or info). */
export type OpRow = [number, number, number, number, string, string, string];

export interface FilmData {
  end: number;
  opens: number; // the first moment of interest
  nodes: string[];
  ends?: string[]; // clients and services, whose indices follow the nodes' indices
  messages: MessageRow[];
  types: string[];
  lost: string[];
  states: StateRow[];
  cuts: CutRow[];
  ops: OpRow[];
  idle?: string[]; // actions that had no effect
  verdict: Verdict;
  command: string; // the command line that reproduces the run
  left?: number; // the number of messages that are left out
}

export interface NodeView {
  at: number;
  state: string;
  clockAhead: number;
  actors: { name: string; mailbox: number; handled: number; view: string }[];
  log: { at: number; level: string; text: string }[]; // at is -1 if it is unknown
  logNote?: string; // a sentence that qualifies the log
  program?: boolean; // whether the node does not use actors, so that its state is unknown
}

export interface MessageView {
  id: number;
  src: string;
  dest: string;
  body: unknown;
  sent: number;
  arrives: number;
  lost?: string;
  causes?: number[]; // the nearest first
  effects?: number[];
}

export interface SeekResult {
  tried: number;
  seed?: string;
  at?: number;
  reasons?: string[];
}

/**
 * The moment from which every future fails. text is empty while the search is in progress; repeating the
 * request continues the search.
 */
export interface Cause {
  at: number;
  text: string;
  futures: number; // number of futures tried so far
}
