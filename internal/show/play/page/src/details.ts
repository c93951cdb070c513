import { element } from "../../../picture/page/src/words";
import { namesOf } from "./actionbar";
import { sameRun } from "./address";
import { byId, messageOf } from "./dom";
import type { View } from "./drawing";
import * as inspector from "./inspector";
import { type MessageView, type NodeView, type Run, runOf, type Verdict } from "./protocol";
import type { Selection } from "./selection";
import type { State } from "./state";
import { showVerdict } from "./verdict";

const askEvery = 700; // minimum time in ms between verdict requests during playback

/**
 * Requests from eddy the details of a moment that the film does not contain: the verdict if the run ended
 * there, and the contents of the selected node or message. At most one request of each kind is in flight at a
 * time.
 */
export class Details {
  private verdict: Verdict | null = null;
  private verdictOf = ""; // identifies the verdict that is shown or has been requested
  private verdictAsked = false;
  private notBefore = 0; // earliest time for the next request during playback
  private detailsOf = "";
  private detailsAsked = false;
  private readonly verdictHome = byId("now");
  private readonly home = byId("details");

  constructor(private readonly state: State, private readonly selection: Selection, private readonly judged: (verdict: Verdict) => void) {}

  /** Forgets what was shown, because a different run has been loaded. */
  forget(): void {
    this.verdictOf = this.detailsOf = "";
  }

  async askVerdict(): Promise<void> {
    const { state } = this;
    const { view, place } = state;
    if (!view || this.verdictAsked || (state.playing && performance.now() < this.notBefore)) return;
    const run = runOf(place);
    const at = Math.round(view.at);
    // A recorded run cannot be ended early, so it has no verdict for a moment.
    this.verdictHome.hidden = run.scene.run !== undefined;
    if (this.verdictHome.hidden) return;
    const atEnd = at >= view.film.end;
    const of = JSON.stringify([run, place.lesson, atEnd ? -1 : at]);
    if (of === this.verdictOf) return;
    this.verdictOf = of;
    this.verdictAsked = true;
    this.verdictHome.classList.add("old");
    const began = performance.now();
    try {
      const lesson = place.lesson === "" ? {} : { lesson: place.lesson };
      const verdict = await state.ask<Verdict>({ do: "verdict", ...run, ...lesson, ...(atEnd ? {} : { at }) });
      if (sameRun(run, state.place)) {
        this.verdict = verdict;
        showVerdict(this.verdictHome, verdict, atEnd ? "At the end: " : "If it ended now: ");
        if (state.tab === "details") this.showChosen();
        this.judged(verdict);
      }
    } catch (why) {
      this.verdictHome.className = "verdict";
      this.verdictHome.replaceChildren(element("span", messageOf(why)));
    }
    this.verdictAsked = false;
    this.notBefore = performance.now() + Math.max(askEvery, performance.now() - began);
    if (!state.playing) void this.askVerdict(); // The moment may have changed.
  }

  async askDetails(): Promise<void> {
    const { state } = this;
    const { view, place } = state;
    if (!view || this.detailsAsked) return;
    const run = runOf(place);
    const oneNode = view.message < 0 && view.chosen.size === 1;
    const at = Math.round(view.at);
    const of = JSON.stringify([run, view.message, [...view.chosen], oneNode ? at : 0]);
    if (of === this.detailsOf) return;
    this.detailsOf = of;
    this.showChosen();
    if (view.message < 0 && !oneNode) return;
    this.detailsAsked = true;
    try {
      if (oneNode) await this.askNode(view, run, at);
      else await this.askMessage(view, run);
    } catch (why) {
      this.home.replaceChildren(element("p", messageOf(why)));
    }
    this.detailsAsked = false;
    if (!state.playing && state.tab === "details") void this.askDetails(); // The moment may have changed.
  }

  private async askNode(view: View, run: Run, at: number): Promise<void> {
    const [node] = view.chosen;
    const inside = await this.state.ask<NodeView>({ do: "look", ...run, at, node: view.film.names[node] });
    if (this.state.view === view && view.chosen.has(node)) inspector.showNode(this.home, view.film.names[node], inside);
  }

  private async askMessage(view: View, run: Run): Promise<void> {
    const m = await this.state.ask<MessageView>({ do: "message", ...run, id: view.film.id[view.message] });
    if (this.state.view !== view || view.message < 0 || view.film.id[view.message] !== m.id) return;
    inspector.showMessage(this.home, view.film, m, (i) => this.selection.reveal(i));
    view.related = new Set([...(m.causes ?? []), ...(m.effects ?? [])].map((id) => view.film.indexOf(id)));
    this.state.next = { cause: m.causes?.[0], effect: m.effects?.[0] };
    this.state.tell("picture");
  }

  /** Shows the information about the selection that needs no request. */
  showChosen(): void {
    const { view } = this.state;
    if (view && view.chosen.size > 1) inspector.showNodes(this.home, namesOf(view));
    else if (!view || (view.message < 0 && view.chosen.size === 0)) inspector.showNothing(this.home, view?.film.verdict, this.verdict);
  }
}
