import type { LogKind, LogLine, LogList } from "./run";
import { element, seconds } from "./words";

/** Goes to a moment in the diagram. */
export type Visit = (at: number, node: string, text: string) => void;

/** Shows the warnings and errors of the logs, with one row for each kind. visit is null if there is no diagram. */
export function showLogs(list: LogList, visit: Visit | null): void {
  const home = document.getElementById("logs")!;
  home.querySelector("summary")!.textContent = list.title;
  home.querySelector("ol")!.replaceChildren(...list.kinds.flatMap((kind) => rowsOf(kind, visit)));
  home.querySelector("p")!.textContent = list.notes.join(" ");
  home.hidden = false;
}

/** Returns a row for each line of a kind. The first row has a button that shows the others. */
function rowsOf(kind: LogKind, visit: Visit | null): HTMLElement[] {
  const rows = kind.lines.map((line) => rowOf(kind.level, line, visit));
  const [first, ...similar] = rows;
  if (similar.length === 0) return rows;

  const all = (kind.count - 1).toLocaleString("en-US");
  const count = kind.count > rows.length ? `${similar.length} of ${all}` : all;
  const toggle = classed("more", element("button", ""));
  const expand = (open: boolean) => {
    toggle.textContent = `${open ? "Hide" : "Show"} ${count} similar`;
    toggle.setAttribute("aria-expanded", String(open));
    for (const row of similar) row.hidden = !open;
  };
  toggle.addEventListener("click", (e) => {
    e.stopPropagation();
    expand(toggle.getAttribute("aria-expanded") === "false");
  });

  expand(false);
  first.lastElementChild!.append(" ", toggle);
  for (const row of similar) row.classList.add("similar");
  return rows;
}

function rowOf(level: string, line: LogLine, visit: Visit | null): HTMLElement {
  const { at, node, actor } = line;
  const when = at === null ? "no time" : `${line.inferred ? "≈ " : ""}${seconds(at)}`;
  const leads = at !== null && visit !== null;
  const time = classed("time", element(leads ? "button" : "span", when));

  // A bdi element keeps right-to-left text from reordering its neighbours.
  const message = classed("message", element("span", ""));
  if (actor) message.append(classed("actor", element("bdi", actor)), " ");
  message.append(classed("text", element("bdi", line.text)));

  const row = classed(level, element("li", ""));
  row.append(classed("level", element("b", level)), time, classed("node", element("bdi", node)), message);
  if (!leads) return row;

  time.title = `Go to ${seconds(at)} in the diagram`;
  row.classList.add("leads");
  row.addEventListener("click", (e) => {
    const selectsText = e.target !== time && !getSelection()!.isCollapsed;
    if (!selectsText) visit(at, node, `${level} on ${node}`);
  });
  return row;
}

function classed(name: string, made: HTMLElement): HTMLElement {
  made.className = name;
  return made;
}
