import { causesOf } from "./causality";
import { join, type Part, pick, type Picture, readPart } from "./picture";
import type { Run } from "./run";
import { search } from "./search";

const eventsMax = 250_000; // maximum number of arrows and ticks in view at the same time

/** Loads the parts of a run as they are needed. A run that is small enough is loaded whole. */
export class Loader {
  readonly whole: boolean;
  picture: Picture;
  from = 0; // the picture contains the messages in the time range [from, to]
  to: number;
  private shown = "";
  private searches = 0;

  constructor(private readonly run: Run) {
    this.whole = run.parts.reduce((sum, { events }) => sum + events, 0) <= eventsMax;
    this.to = run.end;
    this.picture = join(run, []);
  }

  /**
   * Loads the messages in a time range, from its start until eventsMax is reached. Returns whether the
   * picture changed.
   */
  async show(from: number, to: number): Promise<boolean> {
    const begun = ++this.searches;
    const { parts } = this.run;
    const chosen: number[] = [];
    let room = eventsMax;
    this.to = this.run.end;
    for (const [i, part] of parts.entries()) {
      if (!this.whole && (part.to < from || part.from > to)) continue;
      if (chosen.length > 0 && (room -= part.events) < 0) {
        this.to = part.from;
        break;
      }
      chosen.push(i);
    }
    this.from = chosen.length > 0 && !this.whole ? parts[chosen[0]].from : 0;
    if (this.shown === chosen.join()) return false;
    const read = await Promise.all(chosen.map((i) => readPart(this.run, i)));
    if (begun !== this.searches) return false;
    this.shown = chosen.join();
    this.picture = join(this.run, read, this.colours());
    return true;
  }

  /**
   * Searches the whole run for a text or, for a value, the period in which it spread. The resulting picture
   * contains only the matches and their causes. Returns false if a newer request superseded this one.
   */
  async find(text: string, progress: (part: number) => void): Promise<boolean> {
    const begun = ++this.searches;
    const found: Part[] = [];
    const { rows, times } = this.run.values;
    const row = rows.find(({ value }) => value === text);
    const [first, last] = row && !row.lost ? [row.at[0], row.at[row.at.length - 1]] : Object.hasOwn(times, text) ? times[text] : [row?.at[0] ?? 0, this.run.end];
    for (const [i, part] of this.run.parts.entries()) {
      if (part.from > last || part.to < first) continue;
      progress(i / this.run.parts.length);
      const p = join(this.run, [await readPart(this.run, i)]);
      if (begun !== this.searches) return false;
      const { messages } = search(p, text);
      if (messages.length > 0) found.push(pick(p, new Set(messages.slice(0, foundMax).flatMap((m) => [m, ...causesOf(p, m)]))));
    }
    this.shown = `found ${text}`;
    [this.from, this.to] = [0, this.run.end];
    this.picture = join(this.run, found, this.colours());
    return true;
  }

  private colours(): string[] {
    return this.picture.types.map((type) => this.picture.strings[type]);
  }
}

const foundMax = 2000; // maximum number of matches in one part
