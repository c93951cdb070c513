/** Sends a request to eddy and returns the reply. If eddy rejects the request, it throws an error with the reason. */
export type Ask = <Answer>(request: object) => Promise<Answer>;

/** Connects to eddy through the page's server or, in an exported page, through a Web Worker. */
export function transport(): Ask {
  const send = document.documentElement.dataset.transport === "worker" ? toWorker() : toServer;
  return async <Answer>(request: object) => {
    const answer = JSON.parse(await send(JSON.stringify(request))) as Answer & { error?: string };
    if (answer.error !== undefined) throw new Error(answer.error);
    return answer;
  };
}

async function toServer(request: string): Promise<string> {
  const answer = await fetch("ask", { method: "POST", body: request, headers: { "Content-Type": "application/json" } }).catch(() => {
    throw new Error("Eddy does not answer: start eddy play again, and open the address that it prints.");
  });
  const text = await answer.text();
  if (!answer.ok && !text.startsWith("{")) throw new Error(text.trim() || `Eddy answers ${answer.status}: open the address that eddy play prints.`);
  return text;
}

/** A message from the worker: either a reply, or the reason why it cannot handle any request. */
export type Said = { number: number; answer: string } | { broken: string };

function toWorker(): (request: string) => Promise<string> {
  const waiting = new Map<number, { done(answer: string): void; refused(why: Error): void }>();
  let broken = "";
  let last = 0;
  const breaks = (why: string) => {
    broken = `${why} The page needs a server of files, such as python3 -m http.server, and a browser with WebAssembly.`;
    for (const { refused } of waiting.values()) refused(new Error(broken));
    waiting.clear();
  };
  const worker = new Worker("worker.js");
  worker.onerror = (e) => breaks(`The simulator does not start: ${e.message || "worker.js cannot be loaded"}.`);
  worker.onmessage = (e: MessageEvent<Said>) => {
    if ("broken" in e.data) return breaks(e.data.broken);
    waiting.get(e.data.number)?.done(e.data.answer);
    waiting.delete(e.data.number);
  };
  return (request) => new Promise((done, refused) => {
    if (broken) return refused(new Error(broken));
    waiting.set(++last, { done, refused });
    worker.postMessage({ number: last, request });
  });
}
