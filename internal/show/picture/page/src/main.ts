import { scaleLinear } from "d3-scale";
import { select } from "d3-selection";
import { zoom, zoomIdentity, type D3ZoomEvent } from "d3-zoom";
import { effectsOf, light, spotlight } from "./causality";
import { Charts } from "./charts";
import { drawDiagram, messageAt } from "./diagram";
import { Gutter } from "./gutter";
import { Lanes } from "./lanes";
import { Loader } from "./load";
import { showLogs } from "./logs";
import { showMessage } from "./panel";
import type { Picture } from "./picture";
import { type LogList, readRun, type Run } from "./run";
import { endOf, nothingFound, search, timeOf } from "./search";
import type { State, View } from "./state";
import { drawStrip, faultAt, stripHeight } from "./strip";
import { readTheme, typeColour } from "./theme";
import { drawValues, missingNote, valueAt, valueHeight } from "./values";
import { showVerdict } from "./verdict";
import { element, seconds } from "./words";

const byId = <T extends HTMLElement>(id: string) => document.getElementById(id) as T;
const restMs = 120;
const neverNamed = 5; // maximum number of nodes named in the status line; the gutter shows them all
const momentSpan = 600_000; // time in µs that the diagram shows around a moment of a chart
const scaleMax = 1e6; // maximum zoom factor, which magnifies 30 µs to the width of 30 s

/** The page, including its mouse and keyboard handling. */
class Page {
  private readonly diagram = byId<HTMLCanvasElement>("diagram");
  private readonly strip = byId<HTMLCanvasElement>("strip");
  private readonly panel = byId("panel");
  private readonly status = byId("status");
  private readonly query = byId<HTMLInputElement>("query");
  private readonly state: State;
  private readonly gutter: Gutter;
  private readonly charts: Charts;
  private readonly loader: Loader;
  private readonly zoom = zoom<HTMLCanvasElement, unknown>();
  private readonly stripHeight: number;
  private theme = readTheme();
  private home: View; // the view to which Esc returns
  private homeSpan: [number, number]; // the time range that the charts showed before a click led to the diagram
  private asked = false; // whether an animation frame has been requested
  private resized = false; // whether the next frame must size the canvases; that clears them, so it cannot be done earlier
  private sought = ""; // the text to which state.found belongs
  private rest = 0; // timer for the full redraw after the diagram stops moving

  constructor(private readonly run: Run) {
    const whole = scaleLinear().domain([0, run.end]);
    this.loader = new Loader(run);
    this.home = run.charts.length > 0 ? "state" : run.values.rows.length > 0 ? "values" : "messages";
    this.homeSpan = [0, run.end];
    this.state = {
      picture: this.loader.picture, lanes: new Lanes(run), x: whole, top: 0, width: 0, height: 0, hiddenTypes: new Set(), light: null, found: nothingFound,
      at: -1, follow: false, view: this.home, moment: null, loaded: [0, run.end], moving: false,
    };
    this.stripHeight = stripHeight(run);
    byId("names").style.paddingTop = `${this.stripHeight}px`;
    this.gutter = new Gutter(byId("gutter"), this.state, () => this.redraw(), (value) => void this.follow(value));
    byId("charts").style.top = `${this.stripHeight}px`;
    this.charts = new Charts(byId("charts"), run, this.state, {
      show: (from, to) => this.show(from, to), visit: (at, node, text) => this.visit(at, node, text), changed: () => this.redraw(),
    });
    byId("title").textContent = run.title;
    showVerdict(run, { follow: (value) => void this.follow(value), find: (id) => void this.showNamed(id) });
    if (run.logs) this.showLogs(run.logs);
    this.wireMouse();
    this.wireKeys();
    new ResizeObserver(() => this.resize()).observe(byId("canvas"));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
      this.theme = readTheme();
      this.redraw();
    });
    this.resize();
  }

  private get picture(): Picture {
    return this.state.picture;
  }

  /** Shows the warnings and errors. They fill the page if the run has nothing else. */
  private showLogs(list: LogList): void {
    showLogs(list, this.has("messages") ? (at, node, text) => this.visitLine(at, node, text) : null);
    document.body.classList.toggle("only-logs", !this.has("state") && !this.has("values") && !this.has("messages"));
  }

  /** Loads the messages that are in view, unless they are already loaded. */
  async load(): Promise<void> {
    const { state, loader } = this;
    if (state.follow || (state.view !== "messages" && !loader.whole)) return;
    const [from, to] = state.x.domain();
    if (await loader.show(from, to)) this.use();
    state.loaded = [loader.from, loader.to];
    this.redraw();
  }

  /** Shows the picture that was just loaded, with nothing selected. */
  private use(): void {
    this.state.picture = this.loader.picture;
    this.state.found = nothingFound;
    this.state.light = null;
    this.panel.hidden = true;
    this.legend();
    this.redraw();
  }

  private resize(): void {
    const home = byId("canvas");
    const before = this.state.width;
    this.state.width = home.clientWidth;
    this.state.height = Math.max(50, home.clientHeight - this.stripHeight);
    this.diagram.style.height = `${this.state.height}px`;
    this.strip.style.height = `${this.stripHeight}px`;
    this.resized = true;
    const area: [[number, number], [number, number]] = [[0, 0], [this.state.width, this.state.height]];
    this.zoom.extent(area).translateExtent([[0, -Infinity], [this.state.width, Infinity]]);
    if (before !== this.state.width) this.show(...(this.state.x.domain() as [number, number]));
    this.redraw();
  }

  private redraw(): void {
    if (this.asked) return;
    this.asked = true;
    requestAnimationFrame(() => {
      this.asked = false;
      const { state } = this;
      if (this.resized) {
        for (const [canvas, height] of [[this.diagram, state.height], [this.strip, this.stripHeight]] as const) {
          canvas.width = state.width * devicePixelRatio;
          canvas.height = height * devicePixelRatio;
          canvas.getContext("2d")!.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
        }
        this.resized = false;
      }
      state.lanes.fit(state.height);
      const height = state.view === "values" ? (state.picture.values.rows.length + 1) * valueHeight : state.lanes.height;
      state.top = Math.max(0, Math.min(state.top, height - state.height));
      drawStrip(this.strip.getContext("2d")!, state, this.theme);
      // The values of the verdict are also the first rows of the view of values.
      byId("values").hidden = this.run.verdict.values.length === 0 || (state.view !== "state" && this.has("values"));
      byId("charts").hidden = state.view !== "state";
      byId("gutter").hidden = state.view === "state";
      byId("note").textContent = this.drawView();
      byId("note").hidden = byId("note").textContent === "";
      this.gutter.draw();
      for (const button of document.querySelectorAll<HTMLElement>("[data-view]")) {
        button.hidden = !this.has(button.dataset.view as View);
        button.setAttribute("aria-pressed", String(state.view === button.dataset.view));
      }
      byId("follow").setAttribute("aria-pressed", String(state.follow));
      for (const id of ["follow", "legend"]) byId(id).hidden = state.view !== "messages";
      for (const button of document.querySelectorAll<HTMLElement>("#values button")) {
        button.setAttribute("aria-pressed", String(state.follow && state.found.path?.value === button.dataset.value));
      }
      byId("unhide").hidden = state.view !== "messages" || state.lanes.hidden.size === 0;
    });
  }

  /** Draws the current view. Returns the note that belongs to it, or "". */
  private drawView(): string {
    const { state, theme } = this;
    const context = this.diagram.getContext("2d")!;
    switch (state.view) {
      case "state":
        this.charts.draw(theme);
        return "";
      case "values":
        drawValues(context, state, theme);
        return missingNote(this.run);
      case "messages":
        return drawDiagram(context, state, theme);
    }
  }

  /** Shows a span of time, in µs. */
  private show(from: number, to: number): void {
    const scale = Math.min(scaleMax, this.picture.end / Math.max(1, to - from));
    const left = (from / this.picture.end) * this.state.width;
    select(this.diagram).call(this.zoom.transform, zoomIdentity.scale(scale).translate(-left, 0));
  }

  private wireMouse(): void {
    this.zoom.scaleExtent([1, scaleMax]).filter((e: MouseEvent) => !e.shiftKey && !e.button).on("zoom", (e: D3ZoomEvent<HTMLCanvasElement, unknown>) => {
      const whole = scaleLinear().domain([0, this.picture.end]).range([0, this.state.width]);
      this.state.x = e.transform.rescaleX(whole);
      if (e.sourceEvent instanceof MouseEvent && e.sourceEvent.type === "mousemove") this.state.top -= e.sourceEvent.movementY;
      this.moves();
    });
    select(this.diagram).call(this.zoom).on("dblclick.zoom", null);
    this.diagram.addEventListener("wheel", (e) => {
      if (!e.shiftKey) return;
      e.preventDefault();
      this.state.top += e.deltaY || e.deltaX;
      this.moves();
    }, { passive: false });
    this.diagram.addEventListener("click", (e) => {
      if (this.state.view === "values") {
        const value = valueAt(this.state, e.offsetY);
        if (value) void this.follow(value.value);
        return;
      }
      const message = messageAt(this.state, e.offsetX, e.offsetY);
      if (message >= 0) this.select(message);
      else this.deselect();
    });
    this.strip.addEventListener("mousemove", (e) => {
      this.strip.title = faultAt(this.state, e.offsetX, e.offsetY);
    });
    byId("keys").addEventListener("click", () => this.help());
    byId("follow").addEventListener("click", () => this.toggleFollow());
    for (const button of document.querySelectorAll<HTMLElement>("[data-view]")) {
      button.addEventListener("click", () => this.turnTo(button.dataset.view as View));
    }
    byId("unhide").addEventListener("click", () => {
      this.state.lanes.setAll(this.state.lanes.hidden, []);
      this.redraw();
    });
    this.query.addEventListener("input", () => {
      if (this.loader.whole) void this.find(this.query.value);
    });
    byId("close").addEventListener("click", () => this.deselect());
  }

  private wireKeys(): void {
    this.query.addEventListener("keydown", (e) => {
      if (e.key === "Enter") void this.findNext(e.shiftKey ? -1 : 1);
      if (e.key === "Escape") {
        this.clear();
        this.diagram.focus();
      }
    });
    document.addEventListener("keydown", (e) => {
      if (byId<HTMLDialogElement>("help").open) return; // Esc closes the dialog.
      if (e.target === this.query || e.ctrlKey || e.metaKey || e.altKey) return;
      const act = this.keys[e.key];
      if (!act) return;
      e.preventDefault();
      act();
    });
  }

  private readonly keys: Record<string, () => void> = {
    ArrowLeft: () => this.pan(-0.2),
    ArrowRight: () => this.pan(0.2),
    ArrowUp: () => this.scroll(-60),
    ArrowDown: () => this.scroll(60),
    "+": () => this.scaleBy(1.6),
    "=": () => this.scaleBy(1.6),
    "-": () => this.scaleBy(1 / 1.6),
    "0": () => this.show(0, this.picture.end),
    "/": () => {
      this.query.focus();
      this.query.select();
    },
    n: () => this.next(1),
    N: () => this.next(-1),
    "[": () => this.step(this.state.light?.past[0]),
    "]": () => this.step(this.state.light && this.state.light.message >= 0 ? effectsOf(this.picture, this.state.light.message)[0] : undefined),
    f: () => this.toggleFollow(),
    s: () => this.turnTo("state"),
    v: () => this.turnTo(this.state.view === "values" ? "messages" : "values"),
    m: () => this.turnTo("messages"),
    o: () => this.openAll(),
    "?": () => this.help(),
    Escape: () => this.clear(),
  };

  private help(): void {
    byId<HTMLDialogElement>("help").showModal();
  }

  private pan(part: number): void {
    const [from, to] = this.state.x.domain();
    const by = Math.max(-from, Math.min(this.picture.end - to, part * (to - from)));
    this.show(from + by, to + by);
  }

  private scroll(by: number): void {
    if (this.state.view === "state") return byId("charts").scrollBy(0, by);
    this.state.top += by;
    this.moves();
  }

  /** Redraws quickly now, and completely when nothing has moved for a moment. */
  private moves(): void {
    this.state.moving = true;
    clearTimeout(this.rest);
    this.rest = setTimeout(() => {
      this.state.moving = false;
      void this.load();
    }, restMs);
    this.redraw();
  }

  private scaleBy(factor: number): void {
    select(this.diagram).call(this.zoom.scaleBy, factor);
  }

  private openAll(): void {
    const { lanes } = this.state;
    lanes.setAll(lanes.opened, lanes.opened.size > 0 ? [] : this.picture.nodes.keys());
    if (this.state.light && this.state.light.message >= 0) this.scrollTo(this.state.light.message);
    this.redraw();
  }

  /** Reports whether the run has anything to show in a view. */
  private has(view: View): boolean {
    return { state: this.run.charts, values: this.run.values.rows, messages: this.run.parts }[view].length > 0;
  }

  private turnTo(view: View): void {
    if (!this.has(view)) return;
    if (view === "messages") this.state.moment = null; // The diagram stays where it is.
    else this.home = view;
    this.clear(view);
  }

  /** Shows the messages around a log line. Unlike a chart, a line can be clicked in any view and during a search. */
  private visitLine(at: number, node: string, text: string): void {
    this.clear();
    this.visit(at, node, text);
  }

  /** Shows the messages around a moment. */
  private visit(at: number, name: string, text: string): void {
    const { state } = this;
    const back = { state: "Esc returns to the charts.", values: "Esc returns to the values.", messages: "Esc zooms out again." }[this.home];
    this.status.textContent = `${seconds(at)}, ${text}. ${this.has("messages") ? back : "The run has no messages to show."}`;
    if (!this.has("messages")) return;
    const [from, to] = (this.homeSpan = state.x.domain() as [number, number]);
    const span = Math.min(to - from, momentSpan);
    const begin = Math.max(0, Math.min(this.run.end - span, at - span / 2));
    const marked = Math.max(0, Math.min(this.run.end, at)); // A node may log before the run starts, or after it ends.
    state.moment = { at: marked, node: this.run.nodes.findIndex((node) => node.name === name) };
    state.view = "messages";
    state.top = (state.lanes.nodeRow(state.moment.node)?.top ?? 0) - state.height / 2;
    this.show(begin, begin + span);
    this.diagram.focus({ preventScroll: true });
  }

  /** Follows a value, showing only its path through the nodes. */
  private async follow(value: string): Promise<void> {
    this.query.value = value;
    if (!(await this.find(value))) return;
    const { found } = this.state;
    if (found.messages.length === 0) {
      this.status.textContent = `${value}: no message with it was recorded`;
      return;
    }
    this.state.follow = true;
    this.showFound();
    this.deselect();
    this.diagram.focus({ preventScroll: true });
  }

  /** Shows the message with an ID, instead of the value that was followed. */
  private async showNamed(id: string): Promise<void> {
    this.query.value = id;
    this.state.follow = false;
    if (await this.find(id)) this.next(1);
  }

  /** Shows the time range from the first search result to the last. */
  private showFound(): void {
    const { messages } = this.state.found;
    const begin = timeOf(this.picture, messages[0]);
    if (!Number.isFinite(begin)) return;
    const end = messages.reduce((end, m) => Math.max(end, endOf(this.picture, m)), begin + 20_000);
    const margin = 0.08 * (end - begin);
    this.show(Math.max(0, begin - margin), Math.min(this.picture.end, end + 2 * margin));
    this.scrollTo(messages[0]);
  }

  /** Toggles between showing only the search results and showing everything. */
  private toggleFollow(): void {
    const { state } = this;
    if (!state.follow && state.found.messages.length === 0) {
      this.status.textContent = "Find a value first (press /), or click one above.";
      return;
    }
    state.follow = !state.follow;
    if (state.follow && state.found.path) this.showFound();
    if (!this.loader.whole) return void this.load();
    if (state.light && state.light.message >= 0) this.select(state.light.message);
    else this.deselect();
  }

  private step(to: number | undefined): void {
    if (to !== undefined) this.reveal(to);
  }

  /** Searches for a text. Returns false if a newer request superseded this one. */
  private async find(text: string): Promise<boolean> {
    const { state, loader } = this;
    if (!loader.whole && text.trim() !== "") {
      if (!(await loader.find(text, (part) => (this.status.textContent = `Looking through the run: ${Math.round(100 * part)} %`)))) return false;
      this.use();
      state.loaded = [0, this.run.end];
      state.follow = true;
    }
    if (text.trim() !== "") state.view = "messages";
    state.found = search(this.picture, text);
    this.sought = text;
    state.at = -1;
    const wasFollowing = state.follow;
    state.follow &&= state.found.messages.length > 0;
    if (wasFollowing || state.light?.message === -1) this.deselect();
    if (state.follow) this.showFound(); // Only the results are drawn, and they may be outside the time range in view.
    this.status.textContent = text.trim() === "" ? "" : `${state.found.messages.length} found`;
    this.redraw();
    return true;
  }

  /** Moves to the next result. A large run is not searched while the user types, so it may have to be searched first. */
  private async findNext(by: number): Promise<void> {
    const isCurrent = this.sought === this.query.value && this.state.found.messages.length > 0;
    if (isCurrent || (await this.find(this.query.value))) this.next(by);
  }

  private next(by: number): void {
    const found = this.state.found.messages;
    if (found.length === 0) return;
    this.state.at = this.state.at < 0 && by < 0 ? found.length - 1 : (this.state.at + by + found.length) % found.length;
    this.reveal(found[this.state.at]);
    this.status.textContent = `${this.state.at + 1} of ${found.length}: ${this.status.textContent}`;
  }

  /** Selects a message and makes it visible. */
  private reveal(message: number): void {
    const at = timeOf(this.picture, message);
    const [from, to] = this.state.x.domain();
    if (Number.isFinite(at)) {
      const span = Math.min(to - from, this.picture.end, Math.max(8 * this.picture.flightMax, 100_000));
      const begin = Math.max(0, Math.min(this.picture.end - span, at - span / 3));
      this.show(begin, begin + span);
      this.scrollTo(message);
    }
    this.select(message);
  }

  /** Scrolls to the lane of a message's sender. */
  private scrollTo(message: number): void {
    const first = this.picture.hopsOf[this.picture.hopsFrom[message]];
    const y = first === undefined ? NaN : this.state.lanes.y(this.picture.hops.from[first]);
    if (y < this.state.top || y > this.state.top + this.state.height) this.state.top = y - this.state.height / 2;
  }

  private select(message: number): void {
    const { found, follow } = this.state;
    const carriers = found.path && found.set.has(message) ? found.messages : [];
    const lit = follow ? spotlight(this.picture, message, found.messages) : light(this.picture, message, carriers);
    this.state.light = lit;
    showMessage(byId("details"), this.picture, lit, (m) => this.reveal(m));
    this.panel.hidden = false;
    const { id, type } = this.picture.messages;
    this.status.textContent = `${this.picture.strings[type[message]]} ${this.picture.strings[id[message]]} at ${seconds(timeOf(this.picture, message))}, ` +
      `${lit.past.length} led to it, it led to ${lit.future.length}` +
      (carriers.length > 0 ? `, ${this.pathInWords()}` : "");
    this.redraw();
  }

  /** Describes which nodes the found value reached. */
  private pathInWords(): string {
    const { found: { messages, path } } = this.state;
    if (!path) return "";
    const without = this.run.nodes.flatMap(({ name }, node) => (this.run.isServer[node] && !path.learned.has(node) ? [name] : []));
    const never = without.length > neverNamed ? `${without.length} nodes` : without.join(", ");
    return `${messages.length} messages carry ${path.value}` + (path.lost > 0 ? `, ${path.lost} of them lost` : "") +
      `, ${path.learned.size} of ${this.run.servers} nodes learned it` + (never && `, ${never} never`);
  }

  /** Clears the selection, but keeps following the current value. */
  private deselect(): void {
    const { state } = this;
    state.light = state.follow ? spotlight(this.picture, -1, state.found.messages) : null;
    this.panel.hidden = true;
    this.status.textContent = state.follow ? this.pathInWords() : "";
    this.redraw();
  }

  /** Clears the selection and the search. By default, it goes back to the view from which a value or a moment was chosen. */
  private clear(view: View = this.state.follow || this.state.moment ? this.home : this.state.view): void {
    const { state } = this;
    if (state.moment) this.show(...this.homeSpan);
    else if (state.follow) this.show(0, this.run.end);
    state.view = view;
    state.moment = null;
    state.follow = false;
    this.query.value = "";
    state.found = nothingFound;
    this.deselect();
    void this.load();
  }

  private legend(): void {
    const { types, strings } = this.picture;
    byId("legend").replaceChildren(...types.map((type, rank) => {
      const name = strings[type];
      const label = element("label", name === "?" ? "(no type)" : name);
      const box = document.createElement("input");
      box.type = "checkbox";
      box.checked = !this.state.hiddenTypes.has(name);
      box.style.accentColor = typeColour(this.theme, rank);
      box.addEventListener("change", () => {
        if (box.checked) this.state.hiddenTypes.delete(name);
        else this.state.hiddenTypes.add(name);
        this.redraw();
      });
      const swatch = element("span", "");
      swatch.className = "swatch";
      swatch.style.background = `var(--type-${rank < this.theme.types.length ? rank : "other"})`;
      label.prepend(box, swatch);
      return label;
    }));
  }
}

async function open(): Promise<void> {
  await new Page(await readRun()).load();
  document.documentElement.dataset.ready = "true";
}

open().catch((why) => {
  byId("status").textContent = `The picture cannot be read: ${why}`;
  throw why;
});
