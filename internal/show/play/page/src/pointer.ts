import { select } from "d3-selection";
import { zoom, zoomIdentity, type D3ZoomEvent } from "d3-zoom";
import { groupAt, linkAt, messageAt, nodeAt, nodesIn, place, type View } from "./drawing";
import type { Runs } from "./runs";
import type { Selection } from "./selection";
import type { State } from "./state";

const clickMovesMax = 6; // maximum movement, in pixels, that still counts as a click

/** Handles mouse and touch input on the diagram: clicks, drags from node to node, and zooming. */
export class Pointer {
  private readonly zoom = zoom<HTMLCanvasElement, unknown>();
  private down: { x: number; y: number; node: number; shift: boolean } | null = null;

  constructor(private readonly canvas: HTMLCanvasElement, private readonly state: State, private readonly selection: Selection, private readonly runs: Runs) {
    this.zoom.scaleExtent([1, 40]).filter((e) => this.zooms(e as Event)).on("zoom", (e: D3ZoomEvent<HTMLCanvasElement, unknown>) => {
      const s = state.view;
      if (s) s.zoom = e.transform;
      state.tell("picture");
    });
    select(canvas).call(this.zoom);
    canvas.addEventListener("pointerdown", (e) => this.press(e));
    canvas.addEventListener("pointermove", (e) => this.move(e));
    canvas.addEventListener("pointerup", (e) => this.release(e));
    canvas.addEventListener("pointercancel", () => this.endDrag());
  }

  resize(): void {
    const corner: [number, number] = [this.canvas.clientWidth, this.canvas.clientHeight];
    this.zoom.extent([[0, 0], corner]).translateExtent([[0, 0], corner]);
  }

  showAll(): void {
    select(this.canvas).call(this.zoom.transform, zoomIdentity);
  }

  /** Zooms in or out around a node, or around the centre if node is negative. */
  zoomBy(factor: number, node: number): void {
    const s = this.state.view;
    if (s) select(this.canvas).call(this.zoom.scaleBy, factor, node >= 0 ? place(s, node) : undefined);
  }

  private inside(e: { clientX: number; clientY: number }): [number, number] {
    const box = this.canvas.getBoundingClientRect();
    return [e.clientX - box.left, e.clientY - box.top];
  }

  /** Reports whether an event zooms or pans the diagram. A drag that begins on a node does neither. */
  private zooms(e: Event): boolean {
    const s = this.state.view;
    if (!s) return false;
    if (e.type === "wheel" || e.type === "dblclick") return true;
    if ((e as MouseEvent).shiftKey) return false; // Shift-dragging selects the nodes in a rectangle.
    const touches = (e as TouchEvent).touches;
    if (touches?.length > 1) return true;
    return nodeAt(s, ...this.inside(touches ? touches[0] : (e as MouseEvent))) < 0;
  }

  private press(e: PointerEvent): void {
    const s = this.state.view;
    if (!s || e.button !== 0) return;
    const [x, y] = this.inside(e);
    this.down = { x, y, node: nodeAt(s, x, y), shift: e.shiftKey };
    if (this.down.node >= 0 || e.shiftKey) this.canvas.setPointerCapture(e.pointerId);
  }

  private move(e: PointerEvent): void {
    const s = this.state.view;
    if (!s) return;
    const [x, y] = this.inside(e);
    if (this.down && this.far(x, y)) {
      if (this.down.node >= 0 && !this.down.shift) s.drag = { from: this.down.node, x, y };
      else if (this.down.shift) s.box = { x1: this.down.x, y1: this.down.y, x2: x, y2: y };
    }
    const hover = nodeAt(s, x, y);
    if (hover !== s.hover || s.drag || s.box) {
      s.hover = hover;
      this.state.tell("picture");
    }
    const tip = tipOf(s, hover, x, y);
    if (this.canvas.title !== tip) this.canvas.title = tip;
  }

  private release(e: PointerEvent): void {
    const s = this.state.view;
    const { down } = this;
    if (!s || !down) return this.endDrag();
    const [x, y] = this.inside(e);
    const { drag, box } = s;
    const moved = this.far(x, y);
    this.endDrag();
    if (drag) {
      const to = nodeAt(s, x, y);
      if (to >= 0 && to !== drag.from) this.switchLink(s, drag.from, to);
    } else if (box) this.selection.chooseNodes([...new Set([...s.chosen, ...nodesIn(s, box)])]);
    else if (!moved) this.click(s, x, y, e.shiftKey || e.ctrlKey || e.metaKey);
  }

  private click(s: View, x: number, y: number, add: boolean): void {
    const group = groupAt(s, x, y);
    if (group) {
      const nodes = Array.from({ length: group.to - group.from }, (_, i) => group.from + i);
      return this.selection.chooseNodes(add ? [...new Set([...s.chosen, ...nodes])] : nodes);
    }
    const node = nodeAt(s, x, y);
    if (node >= 0) return this.chooseNode(node, add);
    const message = messageAt(s, x, y);
    if (message >= 0) {
      this.state.stop();
      return this.selection.chooseMessage(message);
    }
    this.selection.chooseNodes(linkAt(s, x, y) ?? []);
  }

  private chooseNode(node: number, add: boolean): void {
    this.selection.chooseNode(node, add);
    if (!add) this.state.open("details");
  }

  /** Cuts the link between two nodes, or heals it. */
  private switchLink({ film, at }: View, from: number, to: number): void {
    this.runs.do(`${film.isCut(film.standingOf(at), from, to) ? "heal" : "cut"} ${film.names[from]} ${film.names[to]}`);
  }

  private far(x: number, y: number): boolean {
    return this.down !== null && Math.hypot(x - this.down.x, y - this.down.y) > clickMovesMax;
  }

  private endDrag(): void {
    this.down = null;
    const s = this.state.view;
    if (s) s.drag = s.box = null;
    this.state.tell("picture");
  }
}

function tipOf(s: View, node: number, x: number, y: number): string {
  if (node >= 0) return s.film.names[node];
  const i = messageAt(s, x, y);
  return i < 0 ? "" : `${s.film.types[s.film.type[i]]}, ${s.film.names[s.film.src[i]]} to ${s.film.names[s.film.dst[i]]}`;
}
