import { element } from "../../../picture/page/src/words";
import { joinWords } from "./address";
import { byId, messageOf } from "./dom";
import { type Run, runOf, wholeRun } from "./protocol";
import type { State } from "./state";

const fields: [flag: string, words: string, hint: string][] = [
  ["node-count", "Nodes", "5"],
  ["rate", "Operations a second", "10"],
  ["latency", "Latency between nodes, ms", "100"],
  ["time-limit", "Operations last, s", "10"],
  ["nemesis", "Faults", "partition,kill,pause"],
  ["nemesis-interval", "A fault every, s", "10"],
];

const defaultSeed = "1";

/** Describes a run in a few words. */
export function sceneWords(r: Run): string {
  const { workload, flags, args } = r.scene;
  const words = [workload];
  if (flags["node-count"]) words.push(`${flags["node-count"]} nodes`);
  if (flags.nemesis) words.push(flags.nemesis);
  if (args.length > 0) words.push(joinWords(args));
  if (r.scene.run) return `${words.join(", ")}, recorded in ${r.scene.run}`;
  return `${words.join(", ")}, seed ${r.seed}`;
}

/** Joins words with spaces, and quotes those that a shell would change. */
function shellLine(words: readonly string[]): string {
  return words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)).join(" ");
}

/**
 * Opens the dialog in which a run is chosen. Its fields form a command line, which eddy parses. The dialog
 * stays open until eddy accepts that.
 */
export function chooseScene(state: State, done: (run: Run) => void): void {
  const home = byId("fields");
  const dialog = byId<HTMLDialogElement>("scenes");
  const refusal = byId("refusal");
  const { workloads } = state.hello;
  const now = state.place;
  const isRecorded = now.scene.run !== undefined;
  byId("recorded").hidden = !isRecorded;
  const inputs = new Map<string, HTMLInputElement>();
  home.replaceChildren();
  const row = <E extends HTMLElement>(words: string, e: E): E => {
    const label = element("label", words);
    e.id = `field-${words.toLowerCase().replace(/\W+/g, "-")}`;
    label.htmlFor = e.id;
    home.append(label, e);
    return e;
  };
  const input = (words: string, value: string, hint: string) => {
    const e = row(words, document.createElement("input"));
    e.defaultValue = value;
    e.placeholder = `such as ${hint}`; // A bare hint would look like a setting of the run.
    e.spellcheck = false;
    e.autocomplete = "off";
    return e;
  };
  const workload = row("Workload", document.createElement("select"));
  for (const w of workloads) workload.append(new Option(w.title && w.title !== w.name ? `${w.name}: ${w.title}` : w.name, w.name, false, w.name === now.scene.workload));
  const usualFlags = () => workloads.find((w) => w.name === workload.value)!.flags;
  // A recorded run has no flags of eddy sim, so the dialog offers a small simulation with as many nodes.
  const shown: Record<string, string> = isRecorded ? { ...usualFlags(), "node-count": String(state.view!.film.nodes) } : now.scene.flags;
  const seed = input("Seed", isRecorded ? defaultSeed : now.seed, defaultSeed);
  for (const [flag, words, hint] of fields) inputs.set(flag, input(words, shown[flag] ?? "", hint));
  const others = (flags: Record<string, string>) => shellLine(Object.entries(flags).filter(([flag]) => !inputs.has(flag)).map(([flag, value]) => `--${flag}=${value}`));
  const further = input("Further flags of eddy sim", others(now.actions ? { actions: now.actions, ...shown } : shown), "--p-loss 0.2");
  const args = input("Flags of the node", shellLine(now.scene.args), "--strategy flood --ack none");
  const help = element("pre", "");
  home.append(help);
  const helps = () => {
    help.textContent = workloads.find((w) => w.name === workload.value)?.help ?? "";
    help.hidden = help.textContent === "";
  };
  helps();
  workload.onchange = () => {
    // Each workload has its own flags.
    args.value = "";
    const flags = usualFlags();
    further.value = others(flags);
    for (const [flag, e] of inputs) e.value = e.defaultValue = flags[flag] ?? "";
    helps();
  };
  const line = () => {
    // A challenge has its own workload and flags, which only the fields that the user has changed override.
    const hasChallenge = /(^|\s)--challenge\b/.test(further.value);
    const words = hasChallenge && workload.value === now.scene.workload ? [] : [workload.value];
    words.push(`--seed=${seed.value.trim() || defaultSeed}`);
    for (const [flag, e] of inputs) {
      const isOverridden = hasChallenge && e.value === e.defaultValue;
      if (e.value.trim() !== "" && !isOverridden) words.push(`--${flag}=${e.value.trim()}`);
    }
    return `${shellLine(words)} ${further.value}${args.value.trim() && ` -- ${args.value}`}`;
  };
  let asks = 0;
  dialog.querySelector("form")!.onsubmit = async (e) => {
    e.preventDefault();
    const ask = ++asks;
    const isAwaited = () => ask === asks && dialog.open && seed.isConnected; // The dialog may have been opened anew.
    refusal.hidden = true;
    refusal.textContent = "";
    try {
      const run = await state.ask<Run>({ do: "parse", line: line() });
      if (!isAwaited()) return;
      dialog.close();
      done(runOf(wholeRun(run)));
    } catch (why) {
      if (!isAwaited()) return;
      refusal.textContent = messageOf(why);
      refusal.hidden = false;
    }
  };
  byId("cancel").onclick = () => dialog.close();
  refusal.hidden = true;
  dialog.showModal();
}
