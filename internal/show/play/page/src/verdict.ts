import { element } from "../../../picture/page/src/words";
import type { Verdict } from "./protocol";

const words = { true: "VALID", false: "INVALID", unknown: "UNKNOWN" };

/** Shows the checker's verdict on the whole run, or on the run up to a moment. */
export function showVerdict(home: HTMLElement, v: Verdict, when = ""): void {
  const parts: HTMLElement[] = [element("span", when), element("strong", words[v.valid]), element("span", (v.reasons ?? []).join("; "))];
  home.className = `verdict ${v.valid}`;
  // Update the line only if it changed, or a screen reader would announce it again.
  if (home.textContent !== parts.map((p) => p.textContent).join("")) home.replaceChildren(...parts);
}

/** Formats a metric as text, such as "median stable latency 268 ms". */
export function figure(name: string, value: number): string {
  const [, what, unit] = /^(.*?)(?:, (\w+))?$/.exec(name)!;
  return `${what} ${Number(value.toPrecision(3))}${unit ? ` ${unit}` : ""}`;
}
