import { sameRun } from "./address";
import { byId, messageOf, say, setText } from "./dom";
import { seconds } from "./lists";
import { type Cause, runOf, type SeekResult } from "./protocol";
import type { Runs } from "./runs";
import type { State } from "./state";

const seedsAtOnce = 1000; // maximum number of seeds per request; a request takes about a second
const labels = { find: "Find a failure", cause: "Moment of the cause" };

/**
 * Searches for a failing seed, or for the moment at which a failure became inevitable. Only one search runs
 * at a time, and pressing its button again stops it.
 */
export class Search {
  private running: keyof typeof labels | null = null;
  private count = 0;
  private known = ""; // what the search for the cause has found so far

  constructor(private readonly state: State, private readonly runs: Runs) {
    state.on("run", () => this.stop());
  }

  stop(): void {
    if (this.running) setText(byId(this.running), labels[this.running]);
    this.running = null;
    this.count++;
  }

  /**
   * Starts a search and returns a function that reports whether it is still running. If the same search was
   * already running, it stops that search and returns null.
   */
  private start(id: keyof typeof labels): (() => boolean) | null {
    const again = this.running === id;
    this.stop();
    if (again) {
      say(`The search is stopped.${id === "cause" ? this.known : ""}`);
      return null;
    }
    this.state.stop();
    this.running = id;
    setText(byId(id), "Stop the search");
    const count = this.count;
    return () => this.count === count;
  }

  async findFailure(): Promise<void> {
    const { state } = this;
    if (state.place.scene.run) return say("This run was recorded: the page cannot try other seeds of it.");
    const runs = this.start("find");
    if (!runs) return;
    const run = runOf(state.place);
    const harmless = run.actions === "" && !run.scene.flags.nemesis ? " These runs have no faults: choose some (press s), or cut a link first." : "";
    try {
      for (let tried = 0; ; ) {
        say(`Trying seeds … ${tried > 0 ? `${tried} are valid.${harmless}` : ""}`);
        const seed = String(BigInt.asUintN(64, BigInt(run.seed) + BigInt(1 + tried)));
        const found = await state.ask<SeekResult>({ do: "seek", ...run, seed, count: seedsAtOnce });
        if (!runs()) return;
        tried += found.tried;
        if (found.seed === undefined) continue;
        await this.runs.visit({ ...state.place, seed: found.seed, at: found.at ?? 0 });
        return say(`Seed ${found.seed} fails: ${(found.reasons ?? []).join("; ")}. ${tried === 1 ? "It is the first that was tried" : `${tried} seeds were tried`}.`);
      }
    } catch (why) {
      if (runs()) this.runs.complain(why);
    } finally {
      if (runs()) this.stop();
    }
  }

  async findCause(): Promise<void> {
    const { state } = this;
    if (state.place.scene.run) return say("This run was recorded: the page cannot try other futures of it.");
    const runs = this.start("cause");
    if (!runs) return;
    const run = runOf(state.place);
    this.known = "";
    say("Looking for the moment from which every future fails …");
    try {
      for (;;) {
        const cause = await state.ask<Cause>({ do: "cause", ...run });
        if (!runs() || !sameRun(run, state.place)) return;
        if (!cause.text) {
          if (cause.at > 0) this.known = ` The moment is ${seconds(cause.at)} or earlier.`;
          say(`Looking for the moment from which every future fails …${this.known} ${cause.futures} futures were tried.`);
          continue;
        }
        state.causeAt = cause.at;
        state.go(cause.at);
        state.rest(false);
        return say(cause.text);
      }
    } catch (why) {
      if (runs()) say(messageOf(why));
    } finally {
      if (runs()) this.stop();
    }
  }
}
