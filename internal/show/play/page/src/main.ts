import { byId, messageOf } from "./dom";
import { Page } from "./page";
import { type Hello, wholeHello } from "./protocol";
import { transport } from "./transport";

async function start(): Promise<void> {
  const ask = transport();
  const hello = await ask<Hello>({ do: "hello" });
  await new Page(ask, wholeHello(hello)).followAddress();
}

byId("status").textContent = "The run is being made …";
start().catch((why: unknown) => {
  byId("problem").hidden = false;
  byId("problem").textContent = messageOf(why);
  byId("status").textContent = "";
});
