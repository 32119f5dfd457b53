/** A command that uses each of the product's HTTP clients for each origin in its arguments, and prints the outcomes as JSON. */

import { httpCall } from "@/extras/bridge/l1/call";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { exchange } from "@/extras/sdk/http";
import { messageOf } from "@/lib/base/messageOf";
import { ok } from "@/lib/base/result";
import { runCommand } from "@/lib/cli/command";

const CLIENTS: Record<string, (origin: string) => Promise<unknown>> = {
  l1: (origin) => httpCall(origin)("eth_chainId"),
  sdk: async (address) =>
    (await exchange({ address, credentials: {}, accept: "*/*", signal: new AbortController().signal })).status,
  async stream(origin) {
    const { body } = await createServerFetch({ origin })(`${origin}/events`);
    return new TextDecoder().decode((await body?.getReader().read())?.value);
  },
  relay: (origin) =>
    new Promise((resolve, reject) => {
      const socket = createServerFetch({ origin, authorization: "Basic c2VydmVy" }).socket("/moved");
      socket.binaryType = "arraybuffer";
      socket.addEventListener("open", () => socket.send(Uint8Array.of(7)));
      socket.addEventListener("message", ({ data }) => resolve(new Uint8Array(data as ArrayBuffer)[0]));
      socket.addEventListener("error", (event) => reject(new Error("message" in event ? `${event.message}` : "")));
    }),
};

async function run(origins: readonly string[]): Promise<number> {
  for (const origin of origins) {
    const outcomes: Record<string, unknown> = {};
    for (const [name, use] of Object.entries(CLIENTS)) outcomes[name] = await use(origin).catch(messageOf);
    console.log(JSON.stringify(outcomes));
  }
  return 0;
}

process.exit(await runCommand({ usage: "", read: ok, run }));
