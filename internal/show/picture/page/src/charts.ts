import { Colours, layOut, Painter, type Plot, pointAt } from "./plot";
import type { Chart, Row, Run } from "./run";
import type { State } from "./state";
import { faultInFull } from "./strip";
import type { Theme } from "./theme";
import { element, seconds } from "./words";

/** Handlers for what the user does in the charts. */
export interface Acts {
  show(from: number, to: number): void;
  visit(at: number, node: string, text: string): void; // goes to a moment in the diagram
  changed(): void;
}

/** The elements of one chart. */
interface Section {
  plot: Plot;
  canvas: HTMLCanvasElement;
  labels: HTMLElement;
  lit: Row | null;
  drawn: string; // describes what the canvas shows
}

const dragMin = 5; // pixels; a shorter drag is a click
const reach = 3; // pixels within which the pointer is on a short span
const number = (value: number) => value.toLocaleString("en-US");

/** The charts of state over time. They use the time axis of the strip and the diagram. */
export class Charts {
  private readonly sections: Section[] = [];
  private readonly colours: Colours;
  private readonly cursor = document.getElementById("cursor")!;
  private readonly tip = document.getElementById("tip")!;
  private pressed = NaN; // where a drag began

  constructor(private readonly home: HTMLElement, private readonly run: Run, private readonly state: State, private readonly acts: Acts) {
    this.colours = new Colours(run);
    for (const chart of run.charts) this.add(chart);
    home.addEventListener("scroll", acts.changed);
  }

  /** Draws the charts that are in view and have changed. */
  draw(theme: Theme): void {
    const { width, x } = this.state;
    const view = this.home.getBoundingClientRect();
    for (const s of this.sections) {
      const box = s.canvas.getBoundingClientRect();
      const now = `${x.domain()} ${width} ${s.plot.height} ${s.lit?.name} ${theme.page}`;
      if (now === s.drawn || box.top > view.bottom || box.bottom < view.top) continue;
      s.drawn = now;
      s.canvas.width = width * devicePixelRatio;
      s.canvas.height = s.plot.height * devicePixelRatio;
      s.canvas.style.width = `${width}px`;
      const c = s.canvas.getContext("2d")!;
      c.scale(devicePixelRatio, devicePixelRatio);
      new Painter(c, this.run, x, theme, this.colours).draw(s.plot, s.lit);
      for (const swatch of s.canvas.parentElement!.querySelectorAll<HTMLElement>("h2 i")) {
        swatch.style.borderColor = this.colours.ofClass(theme, s.plot.chart, swatch.textContent);
      }
      if (s.plot.chart.kind !== "lines") continue;
      s.plot.rows.forEach((row, i) => ((s.labels.children[i] as HTMLElement).style.color = this.colours.ofRow(theme, row)));
    }
  }

  private add(chart: Chart): void {
    const [section, heading] = [element("section", ""), element("h2", "")];
    const s: Section = { plot: layOut(chart, false), canvas: element("canvas", ""), labels: element("div", ""), lit: null, drawn: "" };
    heading.append(element("b", chart.title), " ", element("span", chart.note), ...this.colours.legend(chart).map((name) => element("i", name)));
    if (chart.brief > 0) {
      const more = element("button", `Show all ${chart.rows.length}`);
      more.addEventListener("click", () => {
        more.remove();
        s.plot = layOut(chart, true);
        this.label(s);
        this.acts.changed();
      });
      heading.append(" ", more);
    }
    s.canvas.setAttribute("role", "img");
    s.canvas.setAttribute("aria-label", [chart.title, ...chart.marks.map((mark) => `${seconds(mark.from)}: ${mark.text}`)].join("; "));
    section.append(heading, s.labels, s.canvas);
    this.home.append(section);
    this.sections.push(s);
    this.label(s);
    this.wire(s);
  }

  /** Makes the names of the rows. Each is a button that leads to the row's most notable moment. */
  private label(s: Section): void {
    const { chart, rows, top, rowHeight, height } = s.plot;
    s.canvas.parentElement!.classList.toggle("root", s.plot.root);
    s.canvas.style.height = `${height}px`;
    s.labels.style.paddingTop = `${top}px`;
    s.labels.replaceChildren(...rows.map((row) => {
      const [at, summary] = notable(chart, row);
      const [button, value] = [element("button", ""), element("span", summary)];
      value.dataset.summary = summary;
      button.append(element("span", row.name), value);
      button.style.height = `${rowHeight}px`;
      button.title = `Go to ${seconds(at)} in the diagram`;
      button.addEventListener("click", () => this.visit(chart, row, at));
      for (const [event, lit] of [["mouseenter", row], ["mouseleave", null]] as const) {
        button.addEventListener(event, () => {
          s.lit = chart.kind === "lines" ? lit : null;
          this.acts.changed();
        });
      }
      return button;
    }));
  }

  private wire(s: Section): void {
    const rowAt = (e: MouseEvent): Row | undefined =>
      s.plot.chart.kind === "lines" ? undefined : s.plot.rows[Math.floor((e.offsetY - s.plot.top) / s.plot.rowHeight)];
    const timeAt = (x: number) => this.state.x.invert(Math.max(0, Math.min(this.state.width, x)));
    s.canvas.addEventListener("pointerdown", (e) => {
      if (e.button !== 0) return;
      this.pressed = e.offsetX;
      s.canvas.setPointerCapture(e.pointerId);
    });
    s.canvas.addEventListener("pointermove", (e) => {
      const at = timeAt(e.offsetX);
      const row = rowAt(e);
      if (Math.abs(e.offsetX - this.pressed) >= dragMin) return this.point(e, this.pressed, [seconds(Math.abs(at - timeAt(this.pressed)))]);
      const marks = s.plot.chart.marks.filter(({ from, to }) => from <= at && at <= to).map(({ text }) => text);
      const faults = this.run.shades.flatMap(({ from, to }, i) => (from <= at && at <= to ? [faultInFull(this.run, i)] : []));
      this.point(e, e.offsetX, [seconds(at), ...(row ? [`${row.name}: ${this.describe(row, at, true) || "nothing"}`] : []), ...faults, ...marks]);
      this.readOut(at);
    });
    s.canvas.addEventListener("pointerup", (e) => {
      const [from, to] = [Math.min(this.pressed, e.offsetX), Math.max(this.pressed, e.offsetX)];
      this.leave();
      if (to - from >= dragMin) this.acts.show(timeAt(from), timeAt(to));
      else if (to >= from) this.visit(s.plot.chart, rowAt(e), timeAt(e.offsetX));
    });
    s.canvas.addEventListener("pointerleave", () => this.leave());
  }

  private visit(chart: Chart, row: Row | undefined, at: number): void {
    this.acts.visit(at, row?.node ?? "", row ? `${chart.title}, ${row.name}: ${this.describe(row, at, true) || "nothing"}` : chart.title);
  }

  /** Shows the cursor from a position to the pointer, and lines of text next to it. */
  private point(e: MouseEvent, from: number, lines: string[]): void {
    this.cursor.hidden = this.tip.hidden = false;
    this.cursor.style.left = `${e.clientX - e.offsetX + Math.min(from, e.offsetX)}px`;
    this.cursor.style.width = `${Math.abs(e.offsetX - from)}px`;
    this.tip.replaceChildren(...lines.map((line) => element("div", line)));
    this.tip.style.left = `${Math.max(0, Math.min(e.clientX + 12, innerWidth - this.tip.offsetWidth - 4))}px`;
    this.tip.style.top = `${Math.min(e.clientY + 16, innerHeight - this.tip.offsetHeight - 4)}px`;
  }

  private leave(): void {
    this.pressed = NaN;
    this.cursor.hidden = this.tip.hidden = true;
    this.readOut(NaN);
  }

  /** Writes each row's value at a time next to its name, or its summary if the time is NaN. */
  private readOut(at: number): void {
    for (const { plot, labels } of this.sections) {
      plot.rows.forEach((row, i) => {
        const value = labels.children[i].lastElementChild as HTMLElement;
        value.textContent = Number.isNaN(at) ? value.dataset.summary! : this.describe(row, at, false);
      });
    }
  }

  /** Describes a row at a time. */
  private describe(row: Row, at: number, inFull: boolean): string {
    const i = pointAt(row, at);
    const value = row.values[i] ?? null;
    if (value !== null) return number(value) + (inFull && row.samples ? ` at ${seconds(row.at[i])}` : "");
    const within = (slack: number) => row.spans.filter(({ from, to }) => from - slack <= at && at < to + slack);
    const spans = within(0).length > 0 ? within(0) : within(this.state.x.invert(reach) - this.state.x.invert(0));
    const texts = spans.slice(0, 3).map(({ text, from, to }) => (inFull ? `${text}, from ${seconds(from)} to ${seconds(to)}` : text));
    return texts.join("; ") + (spans.length > texts.length ? ` and ${spans.length - texts.length} more` : "");
  }
}

/** Returns the moment of a row's peak, last value or first change, and a summary of the row. */
function notable(chart: Chart, row: Row): [at: number, summary: string] {
  if (chart.kind === "bands") return [row.spans.find(({ from }) => from > 0)?.from ?? 0, ""];
  const size = (i: number) => Math.abs(row.values[i] ?? 0);
  const i = chart.kind === "lines" ? row.at.length - 1 : row.at.reduce((best, _, k) => (size(k) > size(best) ? k : best), 0);
  const value = row.values[i] ?? null;
  return [row.at[i] ?? 0, value === null ? "" : `${chart.kind === "lines" ? "last" : "peak"} ${number(value)}`];
}
