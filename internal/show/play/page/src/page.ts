import { readTheme } from "../../../picture/page/src/theme";
import { ActionBar } from "./actionbar";
import { opening, type Place } from "./address";
import { Details } from "./details";
import { byId, say, setText } from "./dom";
import { draw } from "./drawing";
import type { Film } from "./film";
import { wireKeys } from "./keys";
import { layoutOf } from "./layout";
import { showLegend } from "./legend";
import { Lessons } from "./lessons";
import { seconds } from "./lists";
import { Panel } from "./panel";
import { Playback } from "./playback";
import { Pointer } from "./pointer";
import type { Hello } from "./protocol";
import { Runs } from "./runs";
import { chooseScene, sceneWords } from "./scene";
import { Search } from "./search";
import { Selection } from "./selection";
import { State } from "./state";
import { drawTimeline, Timeline } from "./timeline";
import type { Ask } from "./transport";
import { showVerdict } from "./verdict";

/** Assembles the parts of the page and draws the current state. None of the parts imports this file. */
export class Page {
  private readonly cluster = byId<HTMLCanvasElement>("cluster");
  private readonly state: State;
  private readonly playback: Playback;
  private readonly runs: Runs;
  private readonly actionBar: ActionBar;
  private readonly panel: Panel;
  private readonly search: Search;
  private readonly lessons: Lessons;
  private readonly details: Details;
  private readonly pointer: Pointer;
  private readonly timeline: Timeline;
  private theme = readTheme();
  private frameAsked = false;

  constructor(ask: Ask, hello: Hello) {
    const state = (this.state = new State(ask, hello));
    const selection = new Selection(state);
    this.playback = new Playback(state);
    this.runs = new Runs(state, this.playback, (film, place) => this.show(film, place));
    this.actionBar = new ActionBar(state, this.runs);
    this.panel = new Panel(state, selection, this.runs);
    this.search = new Search(state, this.runs);
    this.details = new Details(state, selection, (verdict) => this.lessons.judged(verdict));
    this.lessons = new Lessons(state, this.runs, () => {
      this.details.forget();
      void this.details.askVerdict();
    });
    this.pointer = new Pointer(this.cluster, state, selection, this.runs);
    this.timeline = new Timeline(state);
    state.on("moment", () => this.redraw());
    state.on("picture", () => this.redraw());
    state.on("words", () => this.showWords());
    state.on("rest", () => this.tell());
    this.wireButtons();
    wireKeys({ state, selection, playback: this.playback, runs: this.runs, actionBar: this.actionBar, panel: this.panel, search: this.search, lessons: this.lessons, pointer: this.pointer }, this.cluster);
    new ResizeObserver(() => this.resize()).observe(this.cluster);
    new ResizeObserver(() => this.resize()).observe(this.timeline.canvas);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
      this.theme = readTheme();
      this.redraw();
    });
    addEventListener("popstate", () => void this.followAddress());
    this.details.showChosen();
  }

  async followAddress(): Promise<void> {
    const place = await this.runs.followAddress();
    if (place) this.lessons.show(place.lesson !== "" || this.lessons.shown);
  }

  /** Shows a different run. The selection is kept where it still applies. */
  private show(film: Film, place: Place): void {
    const { state } = this;
    const before = state.view;
    const sameNodes = before && before.film.names.join() === film.names.join();
    const wasIdle = new Set(before?.film.idle);
    const id = before && before.message >= 0 ? before.film.id[before.message] : -1;
    state.place = place;
    state.view = {
      film, layout: sameNodes ? before.layout : layoutOf(film), at: 0,
      width: this.cluster.clientWidth, height: this.cluster.clientHeight,
      zoom: before?.zoom ?? { k: 1, x: 0, y: 0 },
      chosen: new Set([...(before?.chosen ?? [])].filter((i) => i < film.nodes)),
      message: sameNodes ? film.indexOf(id) : -1, related: new Set(), drag: null, box: null, hover: -1, shown: 0,
      hidden: new Set(film.types.flatMap((name, t) => (before?.hidden.has(before.film.types.indexOf(name)) ? [t] : []))),
    };
    if (!sameNodes) {
      this.pointer.showAll();
      this.playback.suit(film);
    }
    state.causeAt = -1;
    this.details.forget();
    setText(byId("scene"), sceneWords(place));
    document.title = `${sceneWords(place)}: Eddy play`;
    setText(byId("command"), film.command);
    showVerdict(byId("verdict"), film.verdict);
    this.actionBar.use(state.hello.workloads.find((w) => w.name === place.scene.workload), place.scene);
    for (const id of ["find", "cause"]) byId(id).hidden = place.scene.run !== undefined;
    showLegend(byId("types"), state.view, this.theme, () => {
      this.showWords();
      this.redraw();
    });
    for (const part of document.querySelectorAll("[inert]")) part.removeAttribute("inert");
    state.go(place.at);
    this.tell();
    const idle = film.idle.filter((text) => !wasIdle.has(text));
    if (idle.length > 0) say(idle.join(" "));
    document.documentElement.dataset.ready = "true";
  }

  private resize(): void {
    for (const canvas of [this.cluster, this.timeline.canvas]) {
      const [width, height] = [canvas.clientWidth, canvas.clientHeight];
      if (canvas.width !== Math.round(width * devicePixelRatio) || canvas.height !== Math.round(height * devicePixelRatio)) {
        canvas.width = Math.round(width * devicePixelRatio);
        canvas.height = Math.round(height * devicePixelRatio);
        canvas.getContext("2d")!.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
      }
    }
    const { view } = this.state;
    if (view) [view.width, view.height] = [this.cluster.clientWidth, this.cluster.clientHeight];
    this.pointer.resize();
    this.drawFrame(performance.now()); // Draw immediately, because resizing clears a canvas.
  }

  private redraw(): void {
    if (this.frameAsked) return;
    this.frameAsked = true;
    requestAnimationFrame((now) => {
      this.frameAsked = false;
      this.drawFrame(now);
    });
  }

  private drawFrame(now: number): void {
    const v = this.state.view;
    if (!v) return;
    this.playback.advance(now, v);
    v.shown = 0.9e9 * this.playback.speed;
    draw(this.cluster.getContext("2d")!, v, this.theme);
    drawTimeline(this.timeline.canvas.getContext("2d")!, this.timeline.content(v), this.theme);
    setText(byId("time"), `${seconds(v.at)} of ${seconds(v.film.end)}`);
    setText(byId("speed"), `× ${this.playback.speed}`);
  }

  private tell(): void {
    void this.details.askVerdict();
    this.showWords();
  }

  /** Updates the parts of the page that describe the current moment as text. */
  private showWords(): void {
    const { view, tab, playing } = this.state;
    if (!view) return;
    this.timeline.describe(view);
    this.panel.show(view);
    if (tab === "details") void this.details.askDetails();
    if (playing) void this.details.askVerdict();
    this.actionBar.show(view);
  }

  private wireButtons(): void {
    const buttons: Record<string, () => void> = {
      play: () => this.playback.toggle(),
      back: () => this.playback.step(-1),
      next: () => this.playback.step(1),
      slower: () => this.playback.changeSpeed(-1),
      faster: () => this.playback.changeSpeed(1),
      find: () => void this.search.findFailure(),
      cause: () => void this.search.findCause(),
      lessons: () => this.lessons.toggle(),
      keys: () => byId<HTMLDialogElement>("help").showModal(),
      scene: () => this.chooseScene(),
    };
    for (const [id, press] of Object.entries(buttons)) byId(id).addEventListener("click", press);
  }

  private chooseScene(): void {
    this.state.stop();
    chooseScene(this.state, (run) => {
      void this.runs.visit({ ...run, at: opening, lesson: "" }).then(() => this.lessons.show(this.lessons.shown));
    });
  }
}
