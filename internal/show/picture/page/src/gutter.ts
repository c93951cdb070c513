import type { State } from "./state";
import { endOf, inSight, valueHeight } from "./values";
import { seconds } from "./words";

/** The column of lane names, with buttons that show a node's actors or hide the node. */
export class Gutter {
  private shown = "";
  private readonly head = document.getElementById("head")!;

  constructor(
    private readonly home: HTMLElement,
    private readonly state: State,
    private readonly changed: () => void,
    private readonly follow: (value: string) => void,
  ) {}

  draw(): void {
    const s = this.state;
    const head = {
      state: s.picture.shades.some(({ nodes }) => nodes.length > 0) ? "A node's row is underlined while a fault hits it. Click a chart to see the messages." : "Click a chart to see the messages.",
      values: "value, and the nodes that have it", messages: "",
    }[s.view];
    if (this.head.textContent !== head) this.head.textContent = head;
    if (s.view === "state") return;
    if (s.view === "values") return this.drawValues();
    const rows = s.lanes.rows.filter((r) => r.top + r.height > s.top && r.top < s.top + s.height);
    const now = `${s.top} ${s.height} ${rows.map((r) => `${r.node},${r.lane},${r.height}`).join(" ")} ${[...s.lanes.opened].join(",")} ${s.found.path?.value}`;
    if (now === this.shown) return;
    this.shown = now;
    const focused = (document.activeElement as HTMLElement | null)?.dataset.node;
    this.home.replaceChildren(...rows.map((row) => {
      const line = document.createElement("div");
      line.className = row.lane < 0 ? "node" : "actor";
      line.style.top = `${row.top - s.top}px`;
      line.style.height = `${row.height}px`;
      if (row.lane >= 0) {
        line.textContent = s.picture.laneName[row.lane];
        line.title = line.textContent;
        return line;
      }
      const { name, actors } = s.picture.nodes[row.node];
      const open = s.lanes.opened.has(row.node);
      line.append(this.button(`${open ? "▾" : "▸"} ${name}`, `${open ? "Close" : "Open"} ${name}, ${actors.length} actors`, row.node, open, () =>
        s.lanes.toggle(s.lanes.opened, row.node)));
      const told = this.learned(row.node);
      if (told) line.append(told);
      line.append(this.button("×", `Hide ${name}`, -1, undefined, () => s.lanes.toggle(s.lanes.hidden, row.node)));
      return line;
    }));
    if (focused !== undefined) this.home.querySelector<HTMLElement>(`[data-node="${focused}"]`)?.focus();
  }

  private drawValues(): void {
    const s = this.state;
    const now = `values ${s.top} ${s.height}`;
    if (now === this.shown) return;
    this.shown = now;
    const focused = (document.activeElement as HTMLElement | null)?.dataset.value;
    this.home.replaceChildren(...inSight(s).map(([i, value]) => {
      const line = document.createElement("div");
      line.className = "value";
      line.style.top = `${i * valueHeight - s.top}px`;
      line.style.height = `${valueHeight}px`;
      const told = document.createElement("span");
      told.className = value.lost ? "never" : "when";
      told.textContent = endOf(s, value);
      const button = this.button(value.value, `Follow ${value.value}`, -1, undefined, () => this.follow(value.value));
      button.dataset.value = value.value;
      line.append(button, told);
      return line;
    }));
    if (focused !== undefined) this.home.querySelector<HTMLElement>(`[data-value=${JSON.stringify(focused)}]`)?.focus();
  }

  /** Returns a label with the time at which a node learned the value being followed. */
  private learned(node: number): HTMLElement | null {
    const { picture, found: { path } } = this.state;
    if (!path || !picture.isServer[node]) return null;
    const at = path.learned.get(node);
    const told = document.createElement("span");
    told.className = at === undefined ? "never" : "when";
    told.textContent = at === undefined ? "never" : seconds(at);
    told.title = at === undefined ? `${path.value} never got here` : `learned ${path.value} at ${seconds(at)}`;
    return told;
  }

  private button(text: string, label: string, node: number, open: boolean | undefined, act: () => void): HTMLElement {
    const button = document.createElement("button");
    button.textContent = text;
    button.title = label;
    button.setAttribute("aria-label", label);
    if (node >= 0) button.dataset.node = String(node);
    if (open !== undefined) button.setAttribute("aria-expanded", String(open));
    button.addEventListener("click", () => {
      act();
      this.changed();
    });
    return button;
  }
}
