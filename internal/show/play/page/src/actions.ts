/** An action and its time. */
export interface Action {
  at: number;
  text: string; // the action without its time
}

const units: Record<string, number> = { h: 3600e9, m: 60e9, s: 1e9, ms: 1e6, us: 1e3, µs: 1e3, ns: 1 };

/** Parses a Go duration, such as 1m2.5s, into nanoseconds. Returns NaN if it is invalid. */
export function parseTime(text: string): number {
  if (!/^-?(?:\d+(?:\.\d*)?(?:h|ms|m|s|us|µs|ns))+$|^0$/.test(text)) return NaN;
  let ns = 0;
  for (const [, number, unit] of text.matchAll(/(\d+(?:\.\d*)?)(h|ms|m|s|us|µs|ns)/g)) ns += Number(number) * units[unit];
  return Math.round(text.startsWith("-") ? -ns : ns);
}

/** Formats a time in seconds, so that parseTime reads it back exactly. */
export function timeText(ns: number): string {
  const whole = Math.floor(ns / 1e9);
  const rest = String(Math.round(ns - whole * 1e9)).padStart(9, "0").replace(/0+$/, "");
  return `${whole}${rest && `.${rest}`}s`;
}

/** Parses actions that are separated by semicolons, and sorts them by time. */
export function parseActions(text: string): Action[] {
  const parts = text.match(/(?:"(?:\\.|[^"\\])*"|[^;"])+/g) ?? []; // Ignore semicolons inside JSON strings.
  const actions = parts.map((part) => part.trim()).filter((part) => part !== "").map((part) => {
    const space = part.indexOf(" ");
    return { at: parseTime(space < 0 ? part : part.slice(0, space)), text: space < 0 ? "" : part.slice(space + 1).trim() };
  });
  return actions.sort((a, b) => a.at - b.at);
}

export function actionsText(actions: readonly Action[]): string {
  return actions.map((d) => `${timeText(d.at)} ${d.text}`).join("; ");
}

/** Adds actions at a moment, and removes any later ones, because they belong to a different future. */
export function branch(actions: string, at: number, ...texts: string[]): string {
  const past = parseActions(actions).filter((d) => d.at <= at);
  return actionsText([...past, ...texts.map((text) => ({ at, text }))]);
}
