import { type Place, startOf } from "./address";
import { summary } from "./describe";
import { byId, say, setText } from "./dom";
import type { View } from "./drawing";
import type { Hello } from "./protocol";
import type { Ask } from "./transport";

export const tabs = ["details", "nodes", "messages", "ops", "actions"] as const;
export type Tab = (typeof tabs)[number];

/** The events that the parts of the page can listen for. */
export type Change =
  | "run" // another run is about to replace this one
  | "moment" // the current time has changed
  | "rest" // the current time has stopped changing
  | "picture" // the diagram must be redrawn for the same moment
  | "words" // the lists and details must be updated
  | "tab"; // a different tab was opened

/**
 * The state of the page: one moment of one run, and the selection. All parts of the page read and change it
 * through this class.
 */
export class State {
  view: View | null = null; // null until a run is loaded
  place: Place;
  playing = false;
  causeAt = -1; // the moment from which every future fails, or -1 if it is unknown
  tab: Tab = "details";
  next: { cause?: number; effect?: number } = {}; // messages that are related to the selected one

  private readonly listeners: [Change, () => void][] = [];

  constructor(readonly ask: Ask, readonly hello: Hello) {
    this.place = startOf(hello.start);
  }

  on(change: Change, listener: () => void): void {
    this.listeners.push([change, listener]);
  }

  tell(change: Change): void {
    for (const [to, listener] of this.listeners) if (to === change) listener();
  }

  get at(): number {
    return this.view?.at ?? 0;
  }

  go(at: number): void {
    if (!this.view) return;
    this.view.at = Math.max(0, Math.min(this.view.film.end, Math.round(at)));
    this.place = { ...this.place, at: this.view.at };
    this.tell("moment");
  }

  /** Settles on the current moment, which updates the URL and requests its details from eddy. */
  rest(speak: boolean): void {
    this.tell("rest");
    if (speak && this.view) say(this.playing ? "" : summary(this.view.film, this.at));
  }

  goAndRest(at: number): void {
    this.stop();
    this.go(at);
    this.rest(true);
  }

  stop(): void {
    if (!this.pause()) return;
    this.go(this.at);
    this.rest(true);
  }

  /** Pauses playback because the run is about to change. Returns whether it was playing. */
  pause(): boolean {
    const { playing } = this;
    this.playing = false;
    setText(byId("play"), "Play");
    return playing;
  }

  open(tab: Tab): void {
    this.tab = tab;
    this.tell("tab");
    this.tell("words");
  }
}
