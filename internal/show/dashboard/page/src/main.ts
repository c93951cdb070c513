// This script keeps a page in sync with the store by fetching the page again and applying the changes. Pages
// of finished runs are not refreshed.

const everyMs = 2000;

/** Updates an element to match a newer version of itself. Unchanged parts are kept, with their focus and selection. */
function update(here: Element, there: Element): void {
  if (here.isEqualNode(there)) return;
  const parts = [...there.children];
  if (parts.length === 0 || parts.some((part) => !part.id) || here.id !== there.id) {
    const chosen = new Set([...here.querySelectorAll<HTMLInputElement>("input:checked")].map((box) => box.value));
    for (const box of there.querySelectorAll<HTMLInputElement>("input")) box.checked = chosen.has(box.value);
    here.replaceWith(there);
    return;
  }
  here.toggleAttribute("data-live", there.hasAttribute("data-live"));
  const before = new Map([...here.children].map((part) => [part.id, part]));
  for (const [id, part] of before) if (!parts.some((fresh) => fresh.id === id)) part.remove();
  let place = here.firstElementChild;
  for (const fresh of parts) {
    const old = before.get(fresh.id);
    if (!old) {
      here.insertBefore(fresh, place);
      continue;
    }
    if (old !== place) here.insertBefore(old, place);
    else place = old.nextElementSibling;
    update(old, fresh);
  }
}

async function follow(): Promise<void> {
  const main = document.querySelector("main[data-live]");
  if (!main) return;
  if (!document.hidden) {
    // A server that has restarted has another token, and forbids this address.
    const page = await fetch(location.href)
      .then((answer) => (answer.status === 403 ? undefined : answer.text()))
      .catch(() => undefined);
    document.getElementById("offline")!.hidden = page !== undefined;
    const fresh = page && new DOMParser().parseFromString(page, "text/html").querySelector("main");
    const atEnd = document.getElementById("log") && scrollY + innerHeight > document.documentElement.scrollHeight - 20;
    if (fresh) update(main, document.adoptNode(fresh));
    if (atEnd) scrollTo(0, document.documentElement.scrollHeight);
  }
  setTimeout(follow, everyMs);
}

document.documentElement.dataset.ready = "true";
setTimeout(follow, everyMs);
