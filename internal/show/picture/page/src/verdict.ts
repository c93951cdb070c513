import type { Run } from "./run";
import { element } from "./words";

/** Handlers for clicks in the page's header. */
export interface Acts {
  follow(value: string): void;
  find(id: string): void;
}

/** Shows the verdict, its warnings, what went wrong first, and the values involved in the failure. */
export function showVerdict(p: Run, acts: Acts): void {
  const { word, reason, doubt, cause, heading, total, values } = p.verdict;
  const home = document.getElementById("verdict")!;
  home.className = word;
  home.replaceChildren(element("strong", (word || "not judged").toUpperCase()), element("span", reason));
  if (doubt) home.append(element("mark", `${doubt[0].toUpperCase()}${doubt.slice(1)}.`));
  const warnings = document.getElementById("warnings")!;
  warnings.hidden = p.warnings.length === 0;
  warnings.textContent = p.warnings.join(" ");
  const told = document.getElementById("cause")!;
  told.hidden = cause === "";
  told.replaceChildren(element("b", "What went wrong first:"), " ", ...linked(p, cause, acts));
  const list = document.getElementById("values")!;
  list.setAttribute("aria-label", heading);
  list.replaceChildren(element("b", `${heading}${total > 1 ? `, ${total}` : ""}`), ...values.map((value) => {
    const button = element("button", value);
    button.dataset.value = value;
    button.title = `Follow ${value}`;
    button.addEventListener("click", () => acts.follow(value));
    return button;
  }));
  if (total > values.length) list.append(element("span", `and ${total - values.length} more`));
}

const messageID = /^[a-z][\w.-]*[\/:][\w.>-]+$/; // such as n1/17 or n1:2.1.88

/** Splits a sentence into text and buttons, so that its messages and values can be clicked. */
function linked(p: Run, sentence: string, acts: Acts): (string | HTMLElement)[] {
  const values = new Set(p.verdict.values);
  // The ID of a live node's message contains dots, as in n2.cjj7/23 or n2.cjj7:2.1.88, but a sentence's final
  // dot is not part of it.
  const parts = sentence.split(/([\w>"-]+(?:(?:\.\w+)?[/:][\w>-]+(?:\.\d+)*)*)/);
  return parts.map((part, i) => {
    const isMessage = messageID.test(part);
    const isValue = values.has(part) && parts[i - 1] === " " && ["value", "id", "key"].includes(parts[i - 2]);
    if (!isMessage && !isValue) return part;
    const button = element("button", part);
    button.title = isValue ? `Follow ${part}` : `Show ${part}`;
    button.addEventListener("click", () => (isValue ? acts.follow(part) : acts.find(part)));
    return button;
  });
}
