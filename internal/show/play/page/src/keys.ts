import type { ActionBar } from "./actionbar";
import { byId } from "./dom";
import type { Lessons } from "./lessons";
import type { Panel } from "./panel";
import type { Playback } from "./playback";
import type { Pointer } from "./pointer";
import type { Runs } from "./runs";
import type { Search } from "./search";
import type { Selection } from "./selection";
import type { State } from "./state";

const smallJump = 1 / 200; // as a fraction of the run
const largeJump = 1 / 20;

/** The parts of the page that the keys control. */
interface Parts {
  state: State;
  selection: Selection;
  playback: Playback;
  runs: Runs;
  actionBar: ActionBar;
  panel: Panel;
  search: Search;
  lessons: Lessons;
  pointer: Pointer;
}

/** Sets up the keyboard: the global shortcuts, and the keys that move between nodes in the diagram. */
export function wireKeys({ state, selection, playback, runs, actionBar, panel, search, lessons, pointer }: Parts, cluster: HTMLCanvasElement): void {
  const zoom = (factor: number) => pointer.zoomBy(factor, state.view?.chosen.size ? selection.cursor : -1);
  const keys: Record<string, (shift: boolean) => void> = {
    " ": () => playback.toggle(),
    ",": () => playback.step(-1),
    ".": () => playback.step(1),
    "+": () => playback.changeSpeed(1),
    "=": () => playback.changeSpeed(1),
    "-": () => playback.changeSpeed(-1),
    ArrowLeft: (shift) => playback.jump(shift ? -largeJump : -smallJump),
    ArrowRight: (shift) => playback.jump(shift ? largeJump : smallJump),
    Home: () => playback.jump(-1),
    End: () => playback.jump(1),
    "[": () => selection.revealId(state.next.cause),
    "]": () => selection.revealId(state.next.effect),
    n: () => panel.open("nodes", true),
    m: () => panel.open("messages", true),
    o: () => panel.open("ops", true),
    e: () => panel.open("actions", true),
    x: () => actionBar.act("cut"),
    h: () => actionBar.act("heal"),
    k: () => actionBar.act("kill"),
    r: () => actionBar.act("restart"),
    p: () => actionBar.act("pause"),
    u: () => actionBar.act("resume"),
    d: () => actionBar.act("drop"),
    a: () => actionBar.act("ask"),
    z: () => runs.undoLast(),
    f: () => void search.findFailure(),
    c: () => void search.findCause(),
    s: () => byId("scene").click(),
    l: () => lessons.toggle(),
    "?": () => byId("keys").click(),
    PageUp: () => zoom(1.5),
    PageDown: () => zoom(1 / 1.5),
    "0": () => pointer.showAll(),
    Escape: () => selection.chooseNodes([]),
  };
  const withoutRun = ["s", "l", "?"]; // keys that work before a run is loaded
  let clicked: Element | null = null; // a button that has the focus only because it was clicked
  document.addEventListener("pointerdown", (e) => {
    if (!document.querySelector("dialog[open]")) clicked = (e.target as HTMLElement).closest("button");
  });
  document.addEventListener("keydown", (e) => {
    const target = e.target as HTMLElement;
    if (e.key === "Tab") clicked = null;
    if (e.ctrlKey || e.metaKey || e.altKey || document.querySelector("dialog[open]")) return;
    if (target.closest("input, select")) {
      if (e.key === "Escape") cluster.focus();
      return;
    }
    if (e.key === " " && target === clicked) target.blur(); // Some browsers would press it when the key is released.
    else if (target.closest("button") && (e.key === " " || e.key === "Enter")) return; // These keys press the button.
    if (!keys[e.key] || (!state.view && !withoutRun.includes(e.key))) return;
    e.preventDefault();
    keys[e.key](e.shiftKey);
  });
  cluster.addEventListener("keydown", (e) => {
    const { view } = state;
    const by = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[e.key];
    if (!view || e.altKey || e.metaKey) return;
    if (by) {
      const next = view.chosen.size === 0 ? selection.cursor : (selection.cursor + by + view.film.nodes) % view.film.nodes;
      if (e.shiftKey) selection.chooseNodes([...new Set([...view.chosen, next])]);
      else selection.chooseNode(next, false);
      selection.cursor = next;
    } else if (e.key === "Enter") panel.open("details", true);
    else if (e.key === "a" && e.ctrlKey) selection.chooseNodes(Array.from({ length: view.film.nodes }, (_, i) => i));
    else return;
    e.preventDefault();
    e.stopPropagation();
  });
}
