import { parseTime, timeText } from "./actions";
import type { Moment, Run, Start } from "./protocol";

/** The time used if the user has not chosen one. Playback then starts at the run's first moment of interest. */
export const opening = -1;

/** The state that is stored in the page's URL. */
export interface Place extends Moment {
  lesson: string; // the lesson's ID, or "" for none
}

const own = new Set(["seed", "args", "actions", "deeds", "at", "v", "lesson", "run"]);

/** Returns the URL fragment for a moment, such as #broadcast?seed=1&node-count=5&actions=2s+cut+n0+n1&at=2.5s&v=1. */
export function addressOf(p: Place): string {
  const fields: [string, string][] = [["seed", p.seed]];
  for (const [flag, value] of Object.entries(p.scene.flags)) if (value !== "") fields.push([flag, value]);
  if (p.scene.args.length > 0) fields.push(["args", joinWords(p.scene.args)]);
  if (p.scene.run) fields.push(["run", p.scene.run]);
  if (p.actions !== "") fields.push(["actions", p.actions]);
  if (p.lesson !== "") fields.push(["lesson", p.lesson]);
  fields.push(["at", timeText(p.at)], ["v", p.scene.version]);
  return `#${readable(p.scene.workload)}?${fields.map(([name, value]) => `${name}=${readable(value)}`).join("&")}`;
}

export function startOf(start: Start): Place {
  return { ...start, at: start.at || opening, lesson: "" };
}

/** Parses a URL fragment. If it has no seed, the seed of start is used. Older URLs use "deeds" instead of "actions". */
export function placeOf(hash: string, start: Start): Place {
  const text = hash.replace(/^#/, "");
  if (text === "") return startOf(start);
  const mark = text.indexOf("?");
  const fields = new URLSearchParams(mark < 0 ? "" : text.slice(mark + 1));
  const flags: Record<string, string> = {};
  for (const [name, value] of fields) if (!own.has(name)) flags[name] = value;
  const seed = fields.get("seed");
  if (seed !== null && !isSeed(seed)) throw new Error(`The address names the seed ${JSON.stringify(seed)}: a seed is a whole number below 2^64, such as 1.`);
  const at = fields.has("at") ? parseTime(fields.get("at")!) : opening;
  if (!(at >= opening)) throw new Error(`The address names the moment ${JSON.stringify(fields.get("at"))}: a moment is a time such as 2.5s.`);
  return {
    scene: {
      version: fields.get("v") ?? start.scene.version,
      workload: decoded(mark < 0 ? text : text.slice(0, mark)),
      flags,
      args: splitWords(fields.get("args") ?? ""),
      ...(fields.get("run") ? { run: fields.get("run")! } : {}),
    },
    seed: seed === null ? start.seed : String(BigInt(seed)), actions: fields.get("actions") ?? fields.get("deeds") ?? "", at, lesson: fields.get("lesson") ?? "",
  };
}

function isSeed(text: string): boolean {
  return /^\d{1,20}$/.test(text) && BigInt(text) < 1n << 64n;
}

export function sameRun(a: Run, b: Run): boolean {
  const text = (r: Run) => JSON.stringify([r.scene.version, r.scene.workload, Object.entries(r.scene.flags).filter(([, v]) => v !== "").sort(), r.scene.args, r.scene.run ?? "", r.seed, r.actions]);
  return text(a) === text(b);
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // The name is invalid, and eddy will reject it.
  }
}

/** Percent-encodes only the characters that a URL requires, so that it stays readable. */
function readable(text: string): string {
  return encodeURIComponent(text).replace(/%20/g, "+").replace(/%(?:2C|3A|3B|2F|40|24|5B|5D|22)/g, decodeURIComponent);
}

/** Joins words with spaces. A word with a space or a quote becomes a JSON string. */
export function joinWords(words: readonly string[]): string {
  return words.map((word) => (/[\s"]/.test(word) || word === "" ? JSON.stringify(word) : word)).join(" ");
}

function splitWords(text: string): string[] {
  return (text.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []).map((word) => {
    if (!word.startsWith('"')) return word;
    try {
      return JSON.parse(word) as string;
    } catch {
      return word;
    }
  });
}
