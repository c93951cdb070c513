import { chosenWords } from "./actionbar";
import { nodeWords } from "./describe";
import { say } from "./dom";
import type { State } from "./state";

/** The selected nodes or message. The details panel describes the selection, and actions apply to it. */
export class Selection {
  cursor = 0; // the node that arrow keys start from

  constructor(private readonly state: State) {}

  /** Selects a node on its own or, if add is true, toggles it in the current selection. */
  chooseNode(node: number, add: boolean): void {
    const { chosen } = this.state.view!;
    const nodes = new Set(add ? chosen : []);
    if (add && chosen.has(node)) nodes.delete(node);
    else nodes.add(node);
    this.cursor = node;
    this.chooseNodes([...nodes]);
  }

  chooseNodes(nodes: readonly number[]): void {
    this.choose(new Set(nodes), -1);
  }

  chooseMessage(message: number): void {
    this.state.next = {};
    this.choose(new Set(), message);
    this.state.open("details");
  }

  private choose(nodes: Set<number>, message: number): void {
    const view = this.state.view!;
    [view.chosen, view.message, view.related] = [nodes, message, new Set()];
    this.state.tell("words");
    say(nodes.size === 1 ? `${nodeWords(view.film, view.at, [...nodes][0])}.` : `${chosenWords(view)} chosen.`);
    this.state.tell("picture");
  }

  /** Selects a message and moves to a moment at which it is in flight. */
  reveal(message: number): void {
    const { film, at } = this.state.view!;
    this.state.stop();
    const end = Math.min(film.arrives[message], film.end);
    if (!(at >= film.sent[message] && at < end)) this.state.go((film.sent[message] + end) / 2);
    this.chooseMessage(message);
    this.state.rest(false);
  }

  revealId(id: number | undefined): void {
    const i = id === undefined ? -1 : this.state.view!.film.indexOf(id);
    if (i >= 0) this.reveal(i);
    else say("No message leads there.");
  }
}
