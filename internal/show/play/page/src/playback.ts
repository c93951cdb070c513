import { faultsBetween } from "./describe";
import { byId, say, setText } from "./dom";
import type { View } from "./drawing";
import type { Film } from "./film";
import { seconds } from "./lists";
import type { State } from "./state";

const speeds = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10];
const wordsEvery = 250; // ms between updates of the text during playback
const flightShown = 0.5e9; // minimum real time, in ns, for which a typical message is visible at the initial speed
const frameMax = 250; // maximum time step per frame, in ms, since a background page gets no frames

/** Controls the current time in a run: it plays the run, steps from event to event, and jumps. */
export class Playback {
  private chosen = 4; // index into speeds
  private lastFrame = 0;
  private lastWords = 0;
  private toldUntil = 0; // the moment up to which faults were announced

  constructor(private readonly state: State) {}

  get speed(): number {
    return speeds[this.chosen];
  }

  /** Chooses a speed at which the run's messages are easy to follow. */
  suit(film: Film): void {
    this.chosen = Math.max(0, speeds.findLastIndex((s) => film.flight / s >= flightShown));
  }

  play(): void {
    const { state } = this;
    const { view } = state;
    if (!view || state.playing) return;
    if (view.at >= view.film.end) state.go(0);
    state.playing = true;
    this.lastFrame = performance.now();
    this.toldUntil = view.at;
    setText(byId("play"), "Stop");
    state.tell("picture");
  }

  toggle(): void {
    if (this.state.playing) this.state.stop();
    else this.play();
  }

  /** Advances playback by the time that has passed since the last frame. */
  advance(now: number, view: View): void {
    if (!this.state.playing) return;
    const passed = Math.max(0, Math.min(frameMax, now - this.lastFrame));
    this.lastFrame = now;
    this.state.go(view.at + passed * 1e6 * this.speed);
    if (now - this.lastWords > wordsEvery) {
      this.lastWords = now;
      const faults = faultsBetween(view.film, this.toldUntil, view.at);
      this.toldUntil = view.at;
      if (faults) say(faults);
      this.state.tell("words");
    }
    if (view.at >= view.film.end) this.state.stop();
  }

  /** Moves to the next or the previous event. */
  step(way: 1 | -1): void {
    const { view } = this.state;
    if (!view) return;
    this.state.stop();
    const at = view.film.next(view.at, way);
    if (at === null) return say(way > 0 ? "Nothing happens after this moment." : "Nothing happened before this moment.");
    this.state.go(at);
    this.state.rest(false);
    say(`${seconds(at)}: ${view.film.happenings(at, at, 5).join("; ") || "nothing between nodes"}.`);
  }

  /** Moves forwards or backwards by a fraction of the run. */
  jump(part: number): void {
    const { view } = this.state;
    if (view) this.state.goAndRest(view.at + part * view.film.end);
  }

  changeSpeed(by: 1 | -1): void {
    this.chosen = Math.max(0, Math.min(speeds.length - 1, this.chosen + by));
    this.state.tell("picture");
    say(`Speed ${this.speed}.`);
  }
}
