import type { Theme } from "../../../picture/page/src/theme";
import { element } from "../../../picture/page/src/words";
import type { View } from "./drawing";

const typesShown = 11;

/** Lists the message types with their colours. Each has a checkbox that shows or hides its messages. */
export function showLegend(home: HTMLElement, view: View, theme: Theme, changed: () => void): void {
  const { film, hidden } = view;
  const used = new Set<number>();
  for (let i = 0; i < film.count; i++) if (film.arrives[i] > film.sent[i]) used.add(film.type[i]);
  const types = [...used].sort((a, b) => film.typeRank[a] - film.typeRank[b]).slice(0, typesShown).map((type) => {
    const rank = film.typeRank[type];
    const label = element("label", film.types[type]);
    label.className = `rank-${rank < theme.types.length ? rank : "other"}`;
    const box = document.createElement("input");
    box.type = "checkbox";
    box.checked = !hidden.has(type);
    box.addEventListener("change", () => {
      if (box.checked) hidden.delete(type);
      else hidden.add(type);
      changed();
    });
    label.prepend(box);
    return label;
  });
  const lost = element("span", "lost");
  lost.className = "lost";
  home.replaceChildren(...types, lost);
}
