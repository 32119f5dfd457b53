/** The devnet of a measurement, and the reader that checks what it delivers. */
import { randomBytes } from "node:crypto";
import type { Client } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { startEvmDevnet } from "@/tools/harness/devnet";

export const NAMESPACE = 7;
const TX_BYTES = 250;
const STALL_MS = 60_000;
/** Without an API key, the rate limit of one address would refuse the load. */
const KEY = randomBytes(16).toString("hex");

/** @param use gets a client, and a function that creates further clients */
export async function withDevnet<T>(
  seats: number,
  args: readonly string[],
  use: (client: Client, connect: () => Client) => Promise<T>,
): Promise<T> {
  const env = { API_KEYS: `bench=${KEY}` };
  const { ready, stop } = startEvmDevnet(["--seats", String(seats), "--preset", "fast", ...args], env);
  try {
    const { link } = await ready;
    const connect = (): Client => createClient({ url: link, table: link, key: KEY });
    return await use(connect(), connect);
  } finally {
    await stop();
  }
}

/** Watches the namespace, and fails unless each expected payload arrives exactly once. */
export async function startReader(client: Client) {
  const from = (await client.getHead()).header.height + 1;
  const pending = new Set<string>();
  const keyOf = (payload: Uint8Array): string => Buffer.from(payload).toString("latin1");
  let thrown: Error | null = null;
  let wake = (): void => {};
  function fail(error: Error): void {
    thrown = error;
    wake();
  }
  const stop = client.watchNamespace({
    namespace: NAMESPACE,
    from,
    onBlock({ body, voided }) {
      if (voided !== undefined) throw new Error(`An envelope is void: ${voided[0]?.reason}.`);
      if (!body.every(({ payload }) => pending.delete(keyOf(payload)))) throw new Error("Got an unexpected payload.");
      wake();
    },
    onError: fail,
  });
  return {
    from,
    stop,
    fail,
    /** Returns a new payload. */
    expect(): Uint8Array {
      const payload = randomBytes(TX_BYTES);
      pending.add(keyOf(payload));
      return payload;
    },
    untilAtMost: (count: number) =>
      new Promise<void>((done, reject) => {
        const timer = setTimeout(() => reject(new Error(`${pending.size} transactions were not read.`)), STALL_MS);
        wake = () => {
          if (thrown === null && pending.size > count) return;
          clearTimeout(timer);
          if (thrown === null) done();
          else reject(thrown);
        };
        wake();
      }),
  };
}
