import { element } from "../../../picture/page/src/words";
import { byId } from "./dom";
import type { Lesson, Verdict } from "./protocol";
import type { Runs } from "./runs";
import type { State } from "./state";

/** The lessons panel, which shows the current lesson with its task and a list of all lessons. */
export class Lessons {
  private readonly home = byId("lesson");
  private readonly done = new Set<string>(); // IDs of the completed lessons

  /** judge requests a new verdict on the task. */
  constructor(private readonly state: State, private readonly runs: Runs, private readonly judge: () => void) {}

  get shown(): boolean {
    return !this.home.hidden;
  }

  toggle(): void {
    this.show(!this.shown);
  }

  show(open: boolean): void {
    const { lessons } = this.state.hello;
    byId("lessons").hidden = lessons.length === 0;
    byId("lessons").setAttribute("aria-expanded", String(open));
    this.home.hidden = !open;
    if (!open) return;
    const id = this.state.place.lesson;
    const current = lessons.find((l) => l.id === id);
    this.home.replaceChildren(...(current ? this.task(current) : []), element("h2", current ? "All lessons" : "Lessons"), this.list(lessons, id));
  }

  private task(lesson: Lesson): HTMLElement[] {
    const task = element("p", lesson.task);
    task.className = "task";
    task.prepend(element("b", "Your task: "));
    const state = element("p", "");
    state.id = "task";
    state.setAttribute("role", "status");
    const restart = element("button", "Start this lesson again");
    restart.addEventListener("click", () => void this.open(lesson));
    return [element("h2", lesson.title), ...lesson.text.map((text) => element("p", text)), task, state, restart];
  }

  private list(lessons: readonly Lesson[], id: string): HTMLElement {
    const list = document.createElement("ol");
    for (const lesson of lessons) {
      const done = this.done.has(lesson.id);
      const button = element("button", lesson.title + (done ? " ✓" : ""));
      if (done) button.setAttribute("aria-label", `${lesson.title}, done`);
      button.setAttribute("aria-pressed", String(lesson.id === id));
      button.addEventListener("click", () => void this.open(lesson));
      const item = document.createElement("li");
      item.append(button);
      list.append(item);
    }
    return list;
  }

  private async open(lesson: Lesson): Promise<void> {
    await this.runs.visit({ ...lesson.start, at: lesson.start.at ?? 0, lesson: lesson.id });
    this.show(true);
    this.judge();
  }

  /** Shows the status of the task, as reported in a verdict. */
  judged({ task }: Verdict): void {
    if (!task) return;
    const { lesson } = this.state.place;
    if (task.done && !this.done.has(lesson)) {
      this.done.add(lesson);
      this.show(true);
    }
    const state = this.home.querySelector("#task");
    if (!state) return;
    const words = task.done ? `Done. ${task.text}`.trim() : task.text;
    if (state.textContent !== words) state.textContent = words;
    state.previousElementSibling!.classList.toggle("done", task.done);
  }
}
