export const byId = <T extends HTMLElement>(id: string) => document.getElementById(id) as T;

/** Sets an element's text only if it differs, because a screen reader would otherwise announce it again. */
export function setText(e: Element, text: string): void {
  if (e.textContent !== text) e.textContent = text;
}

/** Shows text in the status line, which screen readers announce. */
export const say = (text: string) => setText(byId("status"), text);

/** Returns the message of a thrown value. */
export function messageOf(why: unknown): string {
  return why instanceof Error ? why.message : String(why);
}
