import { parseActions } from "./actions";
import { byId } from "./dom";
import type { View } from "./drawing";
import * as lists from "./lists";
import type { Runs } from "./runs";
import type { Selection } from "./selection";
import { type State, type Tab, tabs } from "./state";

/** The tabs next to the diagram, which present the same information as text. */
export class Panel {
  constructor(private readonly state: State, private readonly selection: Selection, private readonly runs: Runs) {
    state.on("tab", () => this.showTab());
    byId("filter").addEventListener("input", () => state.tell("words"));
    for (const name of tabs) byId(`tab-${name}`).addEventListener("click", () => this.open(name));
    byId("panel").querySelector<HTMLElement>("[role=tablist]")!.addEventListener("keydown", (e) => {
      const by = { ArrowRight: 1, ArrowLeft: -1 }[e.key];
      if (!by) return;
      e.stopPropagation();
      e.preventDefault();
      this.open(tabs[(tabs.indexOf(state.tab) + by + tabs.length) % tabs.length], true);
    });
  }

  open(tab: Tab, focus = false): void {
    this.state.open(tab);
    if (focus) byId(`tab-${tab}`).focus();
  }

  private showTab(): void {
    for (const name of tabs) {
      const open = name === this.state.tab;
      const button = byId(`tab-${name}`);
      button.setAttribute("aria-selected", String(open));
      button.tabIndex = open ? 0 : -1;
      byId(name).hidden = !open;
    }
  }

  /** Fills the table of the open tab. */
  show(view: View): void {
    const { film, at } = view;
    const { state, selection, runs } = this;
    const { tab } = state;
    const goTo = (t: number) => state.goAndRest(t);
    if (tab === "details") return;
    const table = byId(tab).querySelector("table")!;
    switch (tab) {
      case "nodes": {
        const name = byId<HTMLInputElement>("filter").value.trim();
        const rows = lists.nodeRows(film, at, view.chosen, name, (i) => selection.chooseNode(i, true));
        return lists.fill(table, ["Node", "State", "Coming", "Cut", "Operation"], rows, "No nodes");
      }
      case "messages":
        return lists.fill(table, ["Type", "From, to", "End"], lists.messageRows(view, (i) => selection.chooseMessage(i)), "No message is on its way.");
      case "ops":
        return lists.fill(table, ["Start", "Node", "Operation", ""], lists.opRows(film, at, goTo), "No operation has started.");
      case "actions":
        return lists.fill(table, ["Time", "Action", ""], lists.actionRows(parseActions(state.place.actions), goTo, (i) => runs.undo(i)), "There are no actions yet.");
    }
  }
}
