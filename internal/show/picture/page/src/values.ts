import { drawShades } from "./diagram";
import type { Run, Value } from "./run";
import type { State } from "./state";
import type { Theme } from "./theme";
import { seconds } from "./words";

/** The height of a value's row. */
export const valueHeight = 18;

/**
 * Draws a row for each value that shows how many nodes have it, until all do. The rows of lost values extend
 * to the end.
 */
export function drawValues(c: CanvasRenderingContext2D, s: State, theme: Theme): void {
  const { values, end, servers } = s.picture;
  c.clearRect(0, 0, s.width, s.height);
  drawShades(c, s, theme);
  c.font = "11px system-ui, sans-serif";
  c.textBaseline = "middle";
  for (const [i, value] of inSight(s)) {
    const foot = (i + 1) * valueHeight - s.top - 2;
    c.fillStyle = theme.line;
    c.fillRect(0, foot + 1, s.width, 1);
    const until = value.lost ? end : value.at[value.at.length - 1];
    const colour = value.lost ? theme.lost : theme.types[0];
    c.fillStyle = colour;
    value.at.forEach((at, k) => {
      const x = s.x(at);
      const height = Math.max(value.has[k] && 2, (value.has[k] / servers) * (valueHeight - 4));
      c.fillRect(x, foot - height, Math.max(1.5, s.x(value.at[k + 1] ?? until) - x), height);
    });
    const words = value.lost ? "" : `all ${servers} after ${seconds(until - value.at[0])}`;
    const x = s.x(until) + 6;
    c.fillStyle = theme.faint;
    if (x > 0 && x + c.measureText(words).width < s.width) c.fillText(words, x, foot - valueHeight / 2 + 2);
  }
  const { rows, total, cut } = values;
  const more = `${total - rows.length} more values${rows[rows.length - 1]?.lost ? "" : " reached all nodes sooner"}${cut ? "; later ones are not followed" : ""}`;
  if (total > rows.length) c.fillText(more, 4, rows.length * valueHeight - s.top + valueHeight / 2);
}

/** Returns a note that explains the red rows, and why the verdict may count fewer values, or "" if none is red. */
export function missingNote({ values: { missing }, verdict }: Run): string {
  if (missing === 0) return "";
  const red = `Red: ${missing === 1 ? "1 value" : `${missing} values`} that some node is missing at the end.`;
  if (!verdict.heading.startsWith("Lost") || verdict.total >= missing) return red;
  return `${red} The verdict counts ${verdict.total} as lost: as in Maelstrom, a value is not lost if the last read has it, even if another node does not.`;
}

/** Returns the values whose rows are visible. */
export function inSight(s: State): [number, Value][] {
  const first = Math.max(0, Math.floor(s.top / valueHeight));
  return s.picture.values.rows.slice(first, first + Math.ceil(s.height / valueHeight) + 1).map((value, i) => [first + i, value]);
}

/** Returns the value at a vertical position in the diagram. */
export function valueAt(s: State, y: number): Value | undefined {
  return s.picture.values.rows[Math.floor((y + s.top) / valueHeight)];
}

/** Returns how many nodes have a lost value at the end, as text, or "" if the value is not lost. */
export function endOf(s: State, value: Value): string {
  return value.lost ? `${value.has[value.has.length - 1]} of ${s.picture.servers}` : "";
}
