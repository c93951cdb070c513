import type { View } from "./drawing";
import { byId, say, setText } from "./dom";
import type { Scene, Workload } from "./protocol";
import type { Runs } from "./runs";
import type { State } from "./state";

const buttons = () => document.querySelectorAll<HTMLButtonElement>("[data-action]");

/** The buttons and fields that apply an action to the run at the current moment. */
export class ActionBar {
  private workload: Workload | undefined;
  private recorded = false; // whether the run was recorded and so cannot be changed

  constructor(private readonly state: State, private readonly runs: Runs) {
    for (const button of buttons()) button.addEventListener("click", () => this.act(button.dataset.action!));
    for (const [id, action] of [["skew", "skew"], ["delay", "delay"], ["value", "ask"], ["rate", "rate"], ["latency", "latency"]]) {
      byId(id).addEventListener("keydown", (e) => {
        if ((e as KeyboardEvent).key === "Enter") this.act(action);
      });
    }
    byId("f").addEventListener("change", () => this.hint());
  }

  act(what: string): void {
    const { view } = this.state;
    if (!view) return;
    const action = this.action(what, view);
    if ("needs" in action) say(action.needs);
    else this.runs.do(action.text);
  }

  /** Updates the bar with the operations and flags of a different run. */
  use(workload: Workload | undefined, { flags, run }: Scene): void {
    this.recorded = run !== undefined;
    const fs = byId<HTMLSelectElement>("f");
    if (this.workload !== workload) fs.replaceChildren(...(workload?.fs ?? []).map((f) => new Option(f, f)));
    this.workload = workload;
    this.hint();
    byId<HTMLInputElement>("rate").placeholder = flags.rate ?? "5";
    byId<HTMLInputElement>("latency").placeholder = flags.latency ?? "0";
  }

  private hint(): void {
    byId<HTMLInputElement>("value").placeholder = this.workload?.askHints?.[byId<HTMLSelectElement>("f").value] ?? "";
  }

  /** Shows the selection and marks the buttons that cannot act on it. Those explain why when they are pressed. */
  show(s: View): void {
    setText(byId("chosen"), chosenWords(s));
    for (const button of buttons()) button.setAttribute("aria-disabled", String("needs" in this.action(button.dataset.action!, s)));
  }

  /** Returns the action for a button, or a message about what the user must do first. */
  private action(what: string, s: View): { text: string } | { needs: string } {
    const nodes = namesOf(s);
    if (this.recorded) return { needs: "This run was recorded and cannot be changed: choose one of the simulator (press s)." };
    switch (what) {
      case "rate":
      case "latency":
        return { text: `${what} ${value(what)}` };
      case "end":
        return { text: what };
      case "drop":
      case "delay": {
        if (s.message < 0) return { needs: "Choose a message first: click it, or press m for a list." };
        const { film, message, at } = s;
        if (at < film.sent[message] || at >= film.arrives[message]) return { needs: "The message is not on its way at this moment: go to a moment between its sending and its arrival." };
        return { text: `${what} ${film.id[message]}${what === "delay" ? ` ${value("delay")}` : ""}` };
      }
      case "ask":
        if (nodes.length !== 1) return { needs: "Choose one node first: a client sends it the operation." };
        return { text: `ask ${nodes[0]} ${byId<HTMLSelectElement>("f").value} ${value("value")}`.trim() };
      case "cut":
      case "heal": {
        if (what === "heal" && nodes.length === 0) return { text: "heal" };
        if (nodes.length === 0) return { needs: "Choose the nodes to cut off first, or drag from one node to another." };
        if (nodes.length === 2) return { text: `${what} ${nodes[0]} ${nodes[1]}` };
        const rest = s.film.names.slice(0, s.film.nodes).filter((_, i) => !s.chosen.has(i));
        if (rest.length === 0) return { needs: `All nodes are chosen: leave out at least one.` };
        return { text: `${what} ${nodes.join()} ${rest.join()}` };
      }
      default:
        if (nodes.length === 0) return { needs: `Choose the nodes to ${what} first.` };
        return { text: `${what} ${nodes.join()}${what === "skew" ? ` ${value("skew")}` : ""}` };
    }
  }
}

/** Returns the text of a field, or its placeholder if the field is empty. */
function value(id: string): string {
  const field = byId<HTMLInputElement>(id);
  return field.value.trim() || field.placeholder;
}

export function namesOf(s: View): string[] {
  return [...s.chosen].sort((a, b) => a - b).map((i) => s.film.names[i]);
}

/** Describes the selection in a few words. */
export function chosenWords(s: View): string {
  if (s.message >= 0) return `message ${s.film.id[s.message]}`;
  const names = namesOf(s);
  return names.length === 0 ? "No node" : names.length > 4 ? `${names.length} nodes` : names.join(", ");
}
