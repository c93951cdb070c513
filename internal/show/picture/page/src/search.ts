import type { Picture } from "./picture";

export interface Found {
  messages: number[]; // sorted by time
  set: ReadonlySet<number>;
  /**
   * Set if the search was for a value that nodes learned. messages then holds the messages that carry the
   * value, whether or not they arrived.
   */
  path: Path | null;
}

/** The path of a value. */
export interface Path {
  value: string;
  learned: Map<number, number>; // maps a node to the time at which it learned the value, in µs
  lost: number; // number of messages with the value that never arrived
}

export const nothingFound: Found = { messages: [], set: new Set(), path: null };

/**
 * Returns the messages that match a text, sorted by time. A value that nodes learned matches the messages
 * that carry it: those that a node was handling when it learned the value, and those that were sent to pass
 * it on. If the run's values are numbers, a number that is not among them matches only in the fields that
 * hold values. Any other number matches where it appears as a value in a body. Other text is looked for in
 * IDs, types, bodies and the actors' own records. Only whole words match, so 42 is not found in 1421.
 */
export function search(p: Picture, text: string): Found {
  const sought = text.trim();
  if (sought === "") return nothingFound;
  const found = told(p, (said) => said === `+value ${sought}`);
  let path: Path | null = null;
  if (found.size > 0) {
    for (const m of carriers(p, sought, found)) found.add(m);
    path = { value: sought, learned: learned(p, sought), lost: [...found].filter((m) => isLost(p, m)).length };
  } else if (isUnknownValue(p, sought)) {
    // Sequence numbers and the IDs of messages would look like the path of that value.
    for (const m of held(p, sought, isValueField)) found.add(m);
  } else {
    const number = isNumber(sought) ? held(p, sought, (field) => !protocolFields.has(field)) : [];
    for (const m of number.length > 0 ? number : mentioned(p, sought)) found.add(m);
  }
  const messages = [...found].sort((a, b) => timeOf(p, a) - timeOf(p, b) || a - b);
  return { messages, set: found, path };
}

const isNumber = (text: string) => /^-?\d+$/.test(text);

/** Reports whether a text is a number that no node has learned, in a run whose nodes learn numbers. */
function isUnknownValue({ values: { rows, times } }: Picture, text: string): boolean {
  const isKnown = rows.some(({ value }) => value === text) || Object.hasOwn(times, text);
  return isNumber(text) && !isKnown && rows.some(({ value }) => isNumber(value));
}

/** Returns the time at which each node first learned a value. */
function learned(p: Picture, value: string): Map<number, number> {
  const text = p.strings.indexOf(`+value ${value}`);
  const at = new Map<number, number>();
  p.events.text.forEach((t, i) => {
    const node = p.laneNode[p.events.lane[i]];
    if (t === text && !at.has(node)) at.set(node, p.events.at[i]);
  });
  return at;
}

/** Returns the messages whose handlers recorded a matching text. */
function told(p: Picture, wanted: (said: string) => boolean): Set<number> {
  const matches = p.strings.map(wanted);
  const found = new Set<number>();
  p.events.text.forEach((t, i) => {
    if (t >= 0 && matches[t] && p.events.message[i] >= 0) found.add(p.events.message[i]);
  });
  return found;
}

/**
 * Returns the messages to nodes whose bodies contain a value. Replies to clients are excluded, because they
 * deliver the value to no node. It searches the fields that usually hold values, or all fields if a node
 * learned the value from another field.
 */
function carriers(p: Picture, value: string, learnedFrom: ReadonlySet<number>): number[] {
  const bodyOf = (m: number) => (p.messages.body[m] >= 0 ? p.strings[p.messages.body[m]] : "");
  const usual = [...learnedFrom].every((m) => !bodyOf(m) || holds(bodyOf(m), value, isValueField));
  const wanted = usual ? isValueField : (field: string) => !protocolFields.has(field);
  const bodies = p.strings.map((text) => text.startsWith("{") && holds(text, value, wanted));
  const found: number[] = [];
  p.messages.body.forEach((body, m) => {
    if (body < 0 || !bodies[body]) return;
    const last = p.hopsOf[p.hopsFrom[m + 1] - 1];
    if (last === undefined || p.hopsFrom[m] === p.hopsFrom[m + 1]) return;
    if (p.laneNode[p.hops.to[last]] !== p.clients) found.push(m);
  });
  return found;
}

const protocolFields = new Set(["type", "msg_id", "in_reply_to", "topology"]);

/** Returns the messages whose bodies contain a number as a value, within the wanted fields. */
function held(p: Picture, number: string, wanted: (field: string) => boolean): number[] {
  const bodies = p.strings.map((text) => text.startsWith("{") && holds(text, number, wanted));
  return [...p.messages.body.keys()].filter((m) => p.messages.body[m] >= 0 && bodies[p.messages.body[m]]);
}

const isValueField = (field: string) => ["values", "message", "element", "value"].includes(field);

/** Reports whether a body contains a value, at any depth within the wanted fields. */
function holds(body: string, value: string, wanted: (field: string) => boolean): boolean {
  if (!body.includes(value)) return false;
  const within = (part: unknown, top: boolean): boolean => {
    if (Array.isArray(part)) return part.some((each) => within(each, false));
    if (part === null || typeof part !== "object") return part === value || JSON.stringify(part) === value;
    return Object.entries(part).some(([key, each]) => (!top && key === value) || ((!top || wanted(key)) && within(each, false)));
  };
  try {
    return within(JSON.parse(body), true);
  } catch { // The body was truncated.
    return word(value).test(body.replace(/"(type|msg_id|in_reply_to)":("[^"]*"|\d+)/g, ""));
  }
}

/** Returns a pattern that matches text as a whole word, ignoring case. */
function word(text: string): RegExp {
  const escaped = text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  return new RegExp((/^\w/.test(text) ? "(?<![\\w.])" : "") + escaped + (/\w$/.test(text) ? "(?![\\w])" : ""), "i");
}

function mentioned(p: Picture, sought: string): Set<number> {
  const pattern = word(sought);
  const found = told(p, (said) => pattern.test(said));
  const matches = p.strings.map((s) => pattern.test(s));
  const { id, type, body } = p.messages;
  for (let m = 0; m < id.length; m++) {
    if (matches[id[m]] || matches[type[m]] || (body[m] >= 0 && matches[body[m]])) found.add(m);
  }
  return found;
}

/** Reports whether a message was lost. */
function isLost(p: Picture, message: number): boolean {
  for (let i = p.hopsFrom[message]; i < p.hopsFrom[message + 1]; i++) if (p.hops.got[p.hopsOf[i]] < 0) return true;
  return false;
}

/** Returns the time at which a message was first sent. */
export function timeOf(p: Picture, message: number): number {
  const first = p.hopsFrom[message];
  return first < p.hopsFrom[message + 1] ? p.hops.sent[p.hopsOf[first]] : Infinity;
}

/** Returns the time of a message's last hop. */
export function endOf(p: Picture, message: number): number {
  let end = -Infinity;
  for (let i = p.hopsFrom[message]; i < p.hopsFrom[message + 1]; i++) {
    const hop = p.hopsOf[i];
    end = Math.max(end, p.hops.sent[hop], p.hops.got[hop]);
  }
  return end;
}
