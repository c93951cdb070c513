import type { ScaleLinear } from "d3-scale";
import { lowerBound } from "./picture";
import type { Chart, Row, Run, Span } from "./run";
import { shadeColour } from "./strip";
import type { Theme } from "./theme";

// This file draws one chart of state over time on a canvas.

const markHeight = 15;
const linesHeight = 130;
const rowsHeight = 150; // the rows of a chart of amounts share this height, within limits

/** A chart with the rows that are shown, and their geometry in pixels. */
export interface Plot {
  chart: Chart;
  rows: Row[];
  top: number; // where the first row begins, below the marks
  rowHeight: number; // in a chart of lines, this is the height of a row's label
  height: number;
  root: boolean; // whether amounts have a square-root scale, because small ones would be invisible in thin rows
}

export function layOut(chart: Chart, whole: boolean): Plot {
  const rows = whole || chart.brief === 0 ? chart.rows : chart.rows.slice(0, chart.brief);
  const top = chart.marks.length > 0 ? markHeight : 0;
  const rowHeight = Math.max(12, Math.min(chart.kind === "amounts" ? 32 : 18, Math.floor(rowsHeight / rows.length)));
  const height = top + Math.max(rows.length * rowHeight, chart.kind === "lines" ? linesHeight : 0);
  return { chart, rows, top, rowHeight, height, root: chart.kind === "amounts" && rowHeight < 15 };
}

/** Returns the index of a row's last point at or before a time, or -1. */
export function pointAt(row: Row, at: number): number {
  return lowerBound(row.at, Math.floor(at) + 1) - 1;
}

const legendMax = 9;
const restful = ["idle", "follower"];

/** Assigns colours, so that a node has the same one in all charts. */
export class Colours {
  private readonly nodes: string[];
  private readonly classes = new Map<Chart, string[]>();

  constructor(run: Run) {
    this.nodes = run.nodes.filter((_, i) => run.isServer[i]).map(({ name }) => name);
    for (const chart of run.charts) this.classes.set(chart, [...new Set(chart.rows.flatMap((row) => row.spans.map((span) => span.class)))]);
  }

  ofRow(theme: Theme, row: Row): string {
    return row.node === "" ? theme.text : theme.types[Math.max(0, this.nodes.indexOf(row.node)) % theme.types.length];
  }

  /** Returns the classes of a chart's spans if they need a legend, because the spans' texts are more than their classes. */
  legend(chart: Chart): string[] {
    return chart.rows.some((row) => row.spans.some((span) => span.text !== span.class)) ? this.classes.get(chart)!.slice(0, legendMax) : [];
  }

  ofClass(theme: Theme, chart: Chart, name: string): string {
    if (name === "none") return theme.text;
    if (restful.includes(name)) return theme.otherType;
    const node = this.nodes.indexOf(name);
    return theme.types[(node >= 0 ? node : 1 + this.classes.get(chart)!.indexOf(name)) % theme.types.length];
  }
}

/** Draws plots for one range of time. */
export class Painter {
  private readonly width: number;

  constructor(
    private readonly c: CanvasRenderingContext2D,
    private readonly run: Run,
    private readonly x: ScaleLinear<number, number>,
    private readonly theme: Theme,
    private readonly colours: Colours,
  ) {
    this.width = x.range()[1];
  }

  /** Draws a plot. If a row of a chart of lines is lit, the others are faint. */
  draw(p: Plot, lit: Row | null): void {
    this.c.font = "11px system-ui, sans-serif";
    this.c.textBaseline = "middle";
    this.faults(p, false);
    const [low, high] = this.range(p);
    if (p.chart.kind === "lines") this.lines(p, low, high, lit);
    else {
      p.rows.forEach((row, i) => {
        const top = p.top + i * p.rowHeight;
        this.c.fillStyle = this.theme.line;
        this.c.fillRect(0, top + p.rowHeight - 1, this.width, 1);
        if (p.chart.kind === "bands") this.band(p, row, top);
        else this.amounts(p, row, top + p.rowHeight - 2, Math.max(high, -low));
      });
    }
    this.faults(p, true);
    p.chart.marks.forEach((mark, i) => this.mark(mark, p.chart.marks[i + 1]));
  }

  /** Returns the pixels that a period covers, at least one, or null if it is out of view. */
  private extent(from: number, to: number): [left: number, width: number] | null {
    const [left, right] = [Math.max(0, this.x(from)), Math.min(this.width, this.x(to))];
    return right < 0 || left > this.width ? null : [left, Math.max(1, right - left)];
  }

  /** Shades the period of each fault and, more strongly, the rows that it hits. In front, it underlines those. */
  private faults(p: Plot, inFront: boolean): void {
    const { c } = this;
    const height = inFront ? 2 : p.rowHeight;
    const fillRow = (i: number, [left, width]: [number, number]) => c.fillRect(left, p.top + (i + 1) * p.rowHeight - height, width, height);
    for (const shade of this.run.shades) {
      const extent = this.extent(shade.from, shade.to);
      if (!extent) continue;
      const hit = new Set(p.chart.kind === "lines" ? [] : shade.nodes.map((node) => this.run.nodes[node].name));
      c.fillStyle = shadeColour(this.theme, shade, inFront);
      c.globalAlpha = shade.kind === "partition" ? 0.5 : 0.3;
      if (!inFront) c.fillRect(extent[0], 0, extent[1], p.height);
      c.globalAlpha = 1;
      p.rows.forEach((row, i) => {
        if (row.peer === "" && hit.has(row.node)) fillRow(i, extent);
      });
    }
    p.rows.forEach((row, i) => {
      for (const hit of row.hits ?? []) {
        const extent = this.extent(hit.from, hit.to);
        c.fillStyle = shadeColour(this.theme, { kind: hit.class }, inFront);
        if (extent) fillRow(i, extent);
      }
    });
  }

  /** Calls each with the pixels and the value of every known point in view. */
  private eachPoint(row: Row, each: (left: number, right: number, value: number) => void): void {
    const [from, to] = this.x.domain();
    const { width } = this;
    const pixels = width / (to - from); // Calling the scale for each point would be several times slower.
    for (let i = Math.max(0, pointAt(row, from)); i < row.at.length && row.at[i] <= to; i++) {
      const left = (row.at[i] - from) * pixels;
      const value = row.values[i];
      if (value === null || (row.samples && left < 0)) continue;
      if (row.samples) each(left - 1, left + 1, value);
      else each(Math.max(0, left), Math.min(width, ((row.at[i + 1] ?? this.run.end) - from) * pixels), value);
    }
  }

  /** Returns the lowest and the highest value in view. */
  private range(p: Plot): [number, number] {
    let [low, high] = [Infinity, -Infinity];
    for (const row of p.rows) {
      this.eachPoint(row, (_left, _right, value) => {
        low = Math.min(low, value);
        high = Math.max(high, value);
      });
    }
    return low > high ? [0, 1] : [low, high > low ? high : low + 1];
  }

  /** Draws a column for each pixel, with the value that is furthest from 0 in it, so that no peak is hidden. */
  private amounts(p: Plot, row: Row, foot: number, most: number): void {
    const columns = new Float64Array(Math.ceil(this.width)).fill(NaN);
    this.eachPoint(row, (left, right, value) => {
      for (let i = Math.floor(left); i < Math.max(Math.floor(left) + 1, Math.round(right)); i++) {
        if (!(Math.abs(columns[i]) >= Math.abs(value))) columns[i] = value;
      }
    });
    // Whole pixels let neighbouring columns share a rectangle.
    const heights = columns.map((value) => Math.sign(value) * Math.ceil((Math.abs(value) / most) ** (p.root ? 0.5 : 1) * (p.rowHeight - 3)));
    let colour = "";
    for (let i = 0, end = 1; i < columns.length; i = end++) {
      const value = heights[i];
      while (heights[end] === value) end++;
      if (Number.isNaN(value) || (value === 0 && !row.samples)) continue;
      const wanted = value === 0 ? this.theme.otherType : this.theme.types[value > 0 ? 0 : 3];
      if (wanted !== colour) this.c.fillStyle = colour = wanted;
      const tall = Math.max(1, Math.abs(value));
      this.c.fillRect(i, foot - tall, end - i, tall);
    }
  }

  private lines(p: Plot, low: number, high: number, lit: Row | null): void {
    const { c } = this;
    const scale = this.x.copy().domain([low, high]).range([p.height - 3, p.top + 6]);
    for (const row of p.rows) {
      c.strokeStyle = c.fillStyle = this.colours.ofRow(this.theme, row);
      c.globalAlpha = lit && lit !== row ? 0.15 : 1;
      c.lineWidth = 1.5;
      c.setLineDash(row.node === "" ? [4, 3] : []);
      c.beginPath();
      let end = NaN;
      this.eachPoint(row, (left, right, value) => {
        const y = scale(value);
        if (row.samples) return c.fillRect(left, y - 1, 2.5, 2.5);
        if (left === end) c.lineTo(left, y);
        else c.moveTo(left, y);
        c.lineTo((end = right), y);
      });
      c.stroke();
    }
    c.globalAlpha = 1;
    c.setLineDash([]);
    for (const tick of scale.ticks(3)) {
      c.fillStyle = this.theme.otherShade;
      c.fillRect(0, Math.round(scale(tick)), this.width, 1);
      c.fillStyle = this.theme.faint;
      c.fillText(tick.toLocaleString("en-US"), 3, Math.max(p.top + 6, scale(tick) - 6));
    }
  }

  private band(p: Plot, row: Row, top: number): void {
    const { c } = this;
    const height = p.rowHeight - (p.rowHeight > 14 ? 5 : 2);
    let drawn = ""; // Many short spans may fall on the same pixel.
    for (const span of row.spans) {
      const extent = this.extent(span.from, span.to);
      if (!extent) continue;
      const [left, width] = [Math.round(extent[0]), Math.max(2, Math.round(extent[1]))];
      if (drawn === (drawn = `${left} ${width} ${span.class}`)) continue;
      c.fillStyle = this.colours.ofClass(this.theme, p.chart, span.class);
      c.fillRect(left, top + Math.floor((p.rowHeight - 1 - height) / 2), width > 4 ? width - 1 : width, height);
      if (width < 16) continue;
      const texts = [`${span.text} for ${((span.to - span.from) / 1e6).toFixed(2)} s`, span.text, span.class, /^\S+ ×/.exec(span.text)?.[0] ?? span.text];
      const fitting = texts.find((text) => c.measureText(text).width + 6 <= width);
      c.fillStyle = this.theme.page;
      if (fitting) c.fillText(fitting, left + 3, top + (p.rowHeight - 1) / 2);
    }
  }

  /** Draws a bracket from the end of a fault to the recovery, with as much of its text as fits before the next one. */
  private mark(mark: Span, next: Span | undefined): void {
    const { c } = this;
    const extent = this.extent(mark.from, mark.to);
    if (!extent) return;
    const [left, width] = extent;
    c.fillStyle = mark.class === "never" ? this.theme.lost : this.theme.text;
    c.fillRect(left, markHeight - 3, width, 1.5);
    for (const x of [left, left + width - 1]) c.fillRect(x, markHeight - 6, 1, 6);
    const room = Math.min(this.width, next ? this.x(next.from) : Infinity) - left - 6;
    const fitting = [mark.text, mark.text.replace(/.* after /, "")].find((text) => c.measureText(text).width <= room);
    if (fitting) c.fillText(fitting, left + 3, 6);
  }
}
