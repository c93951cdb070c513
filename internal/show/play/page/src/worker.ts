// This is the Web Worker of an exported page. It loads the simulator and handles requests one at a time.
import type { Said } from "./transport";

interface Scope {
  importScripts(name: string): void;
  postMessage(said: Said): void;
  onmessage: (e: MessageEvent<{ number: number; request: string }>) => void;
  // wasm_exec.js defines Go.
  Go: new () => { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };
  eddyReady(): void; // called by eddy.wasm once it can handle requests
  eddyAnswer(request: string): string; // set by eddy.wasm
}

const scope = globalThis as unknown as Scope;

const ready = new Promise<void>((done) => {
  scope.eddyReady = done;
});

scope.onmessage = async (e) => {
  await ready;
  scope.postMessage({ number: e.data.number, answer: scope.eddyAnswer(e.data.request) });
};

async function start(): Promise<void> {
  scope.importScripts("wasm_exec.js");
  const go = new scope.Go();
  const file = await fetch("eddy.wasm");
  if (!file.ok) throw new Error(`eddy.wasm cannot be loaded: ${file.status}`);
  // Compile while downloading, if the server sends the right content type.
  const streams = file.headers.get("Content-Type") === "application/wasm";
  const program = streams ? await WebAssembly.compileStreaming(file) : await WebAssembly.compile(await file.arrayBuffer());
  await go.run(await WebAssembly.instantiate(program, go.importObject));
  throw new Error("eddy.wasm has ended");
}

start().catch((why: Error) => scope.postMessage({ broken: `The simulator does not run: ${why.message}.` }));
