import { format } from "d3-format";
import type { Run, Shade } from "./run";
import type { State } from "./state";
import type { Theme } from "./theme";
import { seconds } from "./words";

const wordsHeight = 16; // height of the caption above the chart
const chartHeight = 72; // including the caption and the axis
const axisHeight = 16;
const depthTold = 3; // minimum mailbox depth for which the depth line is drawn
const faultHeight = 15;
const barWidth = 3; // pixels

/** Returns the height of the strip, including the rows for faults. */
export function stripHeight(p: Run): number {
  return chartHeight + faultHeight * (p.shades.length > 0 ? 1 + Math.max(...p.shadeSlots) : 0);
}

/** Draws the strip above the diagram: messages per second between nodes, the longest mailbox, and the faults. */
export function drawStrip(c: CanvasRenderingContext2D, s: State, theme: Theme): void {
  c.clearRect(0, 0, s.width, stripHeight(s.picture));
  const bars = Math.ceil(s.width / barWidth);
  const seconds = (s.x.invert(barWidth) - s.x.invert(0)) / 1e6;
  const { every, sent, depth } = s.picture.traffic;
  const spanAt = (i: number) => s.x.invert(i * barWidth) / every;
  const rates = Array.from({ length: bars }, (_, i) => sumBetween(sent, spanAt(i), spanAt(i + 1)) / seconds);
  const depths = rates.map((_, i) => Math.max(0, ...depth.slice(Math.floor(spanAt(i)), Math.ceil(spanAt(i + 1)))));
  const room = chartHeight - axisHeight - wordsHeight - 2;
  const foot = chartHeight - axisHeight;
  const rateMax = Math.max(0, ...rates);
  const depthMax = Math.max(0, ...depths);
  c.fillStyle = theme.bar;
  rates.forEach((rate, i) => {
    const height = rate > 0 ? (rate / rateMax) * room : 0;
    c.fillRect(i * barWidth, foot - height, barWidth - 1, height);
  });
  if (depthMax >= depthTold) {
    c.strokeStyle = theme.depth;
    c.lineWidth = 1.5;
    c.beginPath();
    depths.forEach((depth, i) => {
      const y = foot - (depth / depthMax) * room;
      if (i === 0) c.moveTo(0, y);
      else c.lineTo(i * barWidth, y);
    });
    c.stroke();
  }
  c.font = "11px system-ui, sans-serif";
  c.textBaseline = "top";
  c.fillStyle = theme.text;
  const traffic = rateMax > 0 ? `up to ${format(",.3~r")(rateMax)} messages/s between nodes (bars)` : "no messages from node to node";
  const mailboxes = depthMax > 0 ? `, mailboxes up to ${depthMax} deep${depthMax >= depthTold ? " (line)" : ""}` : "";
  c.fillText(traffic + mailboxes, 4, 2);
  drawAxis(c, s, theme);
  drawFaults(c, s, theme);
}

/** Returns alternative labels for a fault, longest first. */
function faultWords(p: Run, i: number): string[] {
  const shade = p.shades[i];
  const names = shade.nodes.map((n) => p.nodes[n].name).join(", ");
  const label = shade.nodes.length === 0 || shade.label.includes(p.nodes[shade.nodes[0]].name) ? shade.label : `${names} ${shade.label}`;
  const brief = label.replace(/^partition: /, "");
  return [`${label}, ${seconds(shade.from)} to ${seconds(shade.to)}`, label, brief, brief.replace(/ (from|that) .*/, ""), shade.kind];
}

/** Describes a fault with its nodes and its times. */
export function faultInFull(p: Run, i: number): string {
  return faultWords(p, i)[0];
}

/** Returns the name of the fault at a point in the strip, or "" if there is none. */
export function faultAt(s: State, x: number, y: number): string {
  const { shades, shadeSlots } = s.picture;
  const slot = Math.floor((y - chartHeight) / faultHeight);
  const i = shades.findIndex((shade, i) => shadeSlots[i] === slot && s.x(shade.from) <= x && x <= Math.max(s.x(shade.to), s.x(shade.from) + 2));
  return i < 0 ? "" : faultInFull(s.picture, i);
}

/** Returns the colour of a fault. The style sheet defines it as #rrggbbaa. */
export function shadeColour(theme: Theme, shade: Pick<Shade, "kind">, opaque: boolean): string {
  return (theme.shade[shade.kind] ?? theme.otherShade).slice(0, opaque ? 7 : undefined);
}

function drawFaults(c: CanvasRenderingContext2D, s: State, theme: Theme): void {
  c.textBaseline = "middle";
  s.picture.shades.forEach((shade, i) => {
    const left = Math.max(0, s.x(shade.from));
    const width = Math.max(1, Math.min(s.width, s.x(shade.to)) - left);
    if (s.x(shade.to) < 0 || left > s.width) return;
    const top = chartHeight + s.picture.shadeSlots[i] * faultHeight;
    c.fillStyle = shadeColour(theme, shade, false);
    c.fillRect(left, top, width, faultHeight - 1);
    c.fillStyle = shadeColour(theme, shade, true);
    c.fillRect(left, top + faultHeight - 2, width, 2);
    c.fillStyle = theme.text;
    // The label of a short fault may extend to the next fault in its row.
    const { shades, shadeSlots } = s.picture;
    const next = shades.find((other, k) => shadeSlots[k] === shadeSlots[i] && k !== i && other.from >= shade.to);
    const room = Math.min(s.width, next ? s.x(next.from) : Infinity) - left;
    const fitting = room > 30 && faultWords(s.picture, i).find((words) => c.measureText(words).width + 8 <= room);
    if (fitting) c.fillText(fitting, left + 4, top + faultHeight / 2 - 1);
  });
}

function drawAxis(c: CanvasRenderingContext2D, s: State, theme: Theme): void {
  c.fillStyle = theme.faint;
  c.textBaseline = "bottom";
  const ticks = s.x.ticks(Math.max(2, s.width / 120));
  const decimals = ticks.length > 1 ? Math.max(0, Math.ceil(-Math.log10((ticks[1] - ticks[0]) / 1e6))) : 3;
  for (const tick of ticks) {
    c.fillRect(s.x(tick), chartHeight - axisHeight, 1, 4);
    const words = `${(tick / 1e6).toFixed(decimals)} s`;
    if (s.x(tick) + 3 + c.measureText(words).width <= s.width) c.fillText(words, s.x(tick) + 3, chartHeight);
  }
}

/** Returns the sum of the values between two fractional indices. The first and last values may count only in part. */
function sumBetween(values: number[], from: number, to: number): number {
  let sum = 0;
  for (let i = Math.floor(from); i < to && i < values.length; i++) sum += values[i] * (Math.min(i + 1, to) - Math.max(i, from));
  return sum;
}
