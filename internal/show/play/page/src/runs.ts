import { element } from "../../../picture/page/src/words";
import { type Action, actionsText, branch, parseActions, timeText } from "./actions";
import { addressOf, opening, type Place, placeOf, sameRun, startOf } from "./address";
import { byId, messageOf, say, setText } from "./dom";
import { Film } from "./film";
import type { Playback } from "./playback";
import { type FilmData, runOf } from "./protocol";
import { sceneWords } from "./scene";
import type { State } from "./state";

/** Loads the runs that the page shows, and keeps the page's URL up to date. */
export class Runs {
  private loads = 0;
  private fetching = false;
  private edits = Promise.resolve(); // settles when all changes to the actions have been loaded
  private departures = 0; // counts the moves to other runs, which discard the changes that are still waiting

  constructor(private readonly state: State, private readonly playback: Playback, private readonly show: (film: Film, place: Place) => void) {
    state.on("moment", () => void this.fetchPart());
    state.on("rest", () => {
      if (!state.playing) this.keepAddress();
    });
  }

  /** Navigates to the run and moment in the URL. Returns null if the URL is invalid. */
  async followAddress(): Promise<Place | null> {
    const { state } = this;
    this.departures++;
    try {
      const place = placeOf(location.hash, state.hello.start);
      state.stop();
      if (state.view && sameRun(place, state.place)) {
        state.place = place;
        state.go(place.at);
        state.rest(true);
      } else {
        say(""); // The status line describes the previous run.
        if (await this.load(place)) state.rest(state.view!.film.idle.length === 0);
      }
      return place;
    } catch (why) {
      this.complain(why);
      return null;
    }
  }

  /** Loads a run and moves to a moment in it. The previous run stays visible until the new one is ready. */
  private async load(place: Place): Promise<boolean> {
    const load = ++this.loads;
    const { state } = this;
    state.tell("run");
    document.documentElement.dataset.busy = "true";
    const resume = state.pause();
    if (!state.view) setText(byId("scene"), sceneWords(place));
    try {
      const data = await state.ask<FilmData>({ do: "film", ...runOf(place) });
      if (load !== this.loads) return false;
      const film = new Film(data);
      const opens = place.at === opening;
      this.show(film, opens ? { ...place, at: film.opens } : place);
      byId("problem").hidden = true;
      if (resume || (opens && !matchMedia("(prefers-reduced-motion: reduce)").matches)) this.playback.play();
      return true;
    } catch (why) {
      if (load === this.loads) this.complain(why);
      return false;
    } finally {
      if (load === this.loads) document.documentElement.dataset.busy = "false";
    }
  }

  /** For a run with very many messages, fetches the messages around the current moment. */
  private async fetchPart(): Promise<void> {
    const { state } = this;
    const v = state.view!;
    if (this.fetching || v.film.covers(v.at)) return;
    this.fetching = true;
    const run = runOf(state.place);
    const from = Math.max(0, Math.round(v.at - 10 * v.film.flight));
    try {
      const film = new Film(await state.ask<FilmData>({ do: "film", ...run, from }), from, v.film);
      if (state.view !== v || !sameRun(run, state.place)) return;
      v.message = v.message < 0 ? -1 : film.indexOf(v.film.id[v.message]);
      v.related = new Set();
      v.film = film;
      state.tell("picture");
    } catch (why) {
      this.complain(why);
    } finally {
      this.fetching = false;
    }
    if (state.view === v && v.film.from === from) void this.fetchPart(); // The moment may have changed.
  }

  /** Navigates to another run as a link would, so that the Back button returns to this one. */
  visit(place: Place): Promise<void> {
    this.departures++;
    say(""); // The status line describes the previous run.
    return this.navigate(place);
  }

  private async navigate(place: Place): Promise<void> {
    this.keepAddress();
    const here = this.state.place;
    if (await this.load(place)) {
      if (!sameRun(here, place) || here.lesson !== place.lesson) history.pushState(null, "", addressOf(this.state.place));
      else this.keepAddress();
    }
  }

  private keepAddress(): void {
    const address = addressOf(this.state.place);
    if (address !== location.hash) history.replaceState(null, "", address);
  }

  complain(why: unknown): void {
    this.state.stop();
    say("");
    const home = byId("problem");
    home.hidden = false;
    home.textContent = messageOf(why);
    const start = element("button", "Start again");
    start.addEventListener("click", () => {
      home.hidden = true;
      void this.visit(startOf(this.state.hello.start));
    });
    if (!this.state.view) home.append(" ", start);
  }

  /**
   * Changes the actions of the run once all earlier changes have been loaded, so that it builds on them.
   * change returns null if there is nothing to load.
   */
  private edit(change: (place: Place) => Place | null): void {
    const { departures } = this;
    this.edits = this.edits.then(async () => {
      const place = departures === this.departures && change(this.state.place);
      if (place) await this.navigate(place);
    }).catch((why) => this.complain(why));
  }

  /** Applies an action at the current moment, which produces a different run from here on. */
  do(text: string): void {
    const at = Math.round(this.state.at);
    this.edit((place) => {
      const later = parseActions(place.actions).filter((a) => a.at > at).length;
      const [removed, them] = later === 1 ? ["the action", "it"] : [`the ${later} actions`, "them"];
      say(`${timeText(at)} ${text}.${later > 0 ? ` This removes ${removed} that came later; the browser's Back button brings ${them} back.` : ""}`);
      return { ...place, at, actions: branch(place.actions, at, text) };
    });
  }

  /** Undoes the action that is shown at an index. */
  undo(i: number): void {
    const shown = parseActions(this.state.place.actions)[i];
    this.remove((actions) => actions.findIndex((a) => a.at === shown?.at && a.text === shown.text));
  }

  undoLast(): void {
    this.remove((actions) => actions.length - 1);
  }

  private remove(indexIn: (actions: Action[]) => number): void {
    this.edit((place) => {
      const actions = parseActions(place.actions);
      const i = indexIn(actions);
      if (i < 0) {
        say("There is no action to undo.");
        return null;
      }
      const [undone] = actions.splice(i, 1);
      say(`Undone: ${undone.text}.`);
      return { ...place, actions: actionsText(actions) };
    });
  }
}
