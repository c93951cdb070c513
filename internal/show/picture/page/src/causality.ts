import type { Picture } from "./picture";

/** The causes and effects of a message. */
export interface Light {
  message: number; // the selected message, or -1
  past: number[]; // its causes, nearest first
  future: number[]; // its effects, in breadth-first order
  lit: Uint8Array; // per message: 1 = cause, 2 = the message itself, 3 = effect, 4 = carries the same value
}

/**
 * Finds the causes and effects of a message. Causal chains stop at timers, so the caller may pass other
 * messages that carry the same value in carriers.
 */
export function light(p: Picture, message: number, carriers: readonly number[]): Light {
  const lit = new Uint8Array(p.messages.id.length);
  const past = causesOf(p, message);
  for (const m of past) lit[m] = 1;
  lit[message] = 2;
  const future: number[] = [];
  const spread = [message];
  for (let i = 0; i < spread.length; i++) {
    for (const m of effectsOf(p, spread[i])) {
      if (lit[m]) continue;
      lit[m] = 3;
      future.push(m);
      spread.push(m);
    }
  }
  for (const m of carriers) if (!lit[m]) lit[m] = 4;
  return { message, past, future, lit };
}

/** Returns the messages that led to a message, nearest first. */
export function causesOf(p: Picture, message: number): number[] {
  const causes = new Set<number>();
  for (let m = p.messages.cause[message]; m >= 0 && !causes.has(m); m = p.messages.cause[m]) causes.add(m);
  return [...causes];
}

/** Highlights the search results and, unless it is -1, the given message. */
export function spotlight(p: Picture, message: number, found: readonly number[]): Light {
  const lit = new Uint8Array(p.messages.id.length);
  for (const m of found) lit[m] = 4;
  const led = message >= 0 ? light(p, message, []) : { past: [], future: [] };
  if (message >= 0) lit[message] = 2;
  return { message, past: led.past, future: led.future, lit };
}

export function effectsOf(p: Picture, message: number): Int32Array {
  return p.effects.subarray(p.effectsFrom[message], p.effectsFrom[message + 1]);
}

export function hopsOf(p: Picture, message: number): Int32Array {
  return p.hopsOf.subarray(p.hopsFrom[message], p.hopsFrom[message + 1]);
}
