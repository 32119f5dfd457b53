/** Repeats a read while its result can still change, without taking much of the node's time. */

import type { EthereumNode } from "@/extras/ethereum/page/node";
import { messageOf } from "@/lib/base/messageOf";
import type { Provider } from "./rpc";

export type Reading<T> =
  | { readonly type: "loading" }
  | { readonly type: "failed"; readonly detail: string }
  | { readonly type: "read"; readonly value: T };

const PAUSE_MS_MIN = 250;
/** Up to `IDLE_MS`, the pause is this many times as long as the last read, because the same thread executes blocks. */
const PAUSE_FACTOR = 4;
/** Without a new block, a transaction can still enter or leave the node's pool. */
const IDLE_MS = 2000;

let last: { readonly provider: Provider; readonly divergedAt: number; readonly reader: Provider } | undefined;

/** Results are cached by provider (cache.ts). Those of a chain that has turned out to be wrong (E19) must not be used again. */
function readerOf(provider: Provider, divergedAt: number | null): Provider {
  if (!divergedAt) return provider;
  if (last?.provider !== provider || last.divergedAt !== divergedAt)
    last = { provider, divergedAt, reader: { ...provider } };
  return last.reader;
}

/** Reads at once, and again after new blocks or a failure, until `isFinal`. @returns a function that stops it */
export function follow<T>(
  { provider, store }: EthereumNode,
  read: (provider: Provider) => Promise<T>,
  isFinal: (value: T) => boolean,
  show: (reading: Reading<T>) => void,
): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  async function run(): Promise<void> {
    const head = store.getState().head?.hash;
    const startMs = performance.now();
    const reading = await read(readerOf(provider, store.getState().divergedAt)).then(
      (value): Reading<T> => ({ type: "read", value }),
      (error): Reading<T> => ({ type: "failed", detail: messageOf(error) }),
    );
    if (isStopped) return;
    show(reading);
    if (reading.type === "read" && isFinal(reading.value)) return;
    const endMs = performance.now();
    function check(): void {
      if (store.getState().head?.hash !== head || performance.now() - endMs >= IDLE_MS) void run();
      else timer = setTimeout(check, PAUSE_MS_MIN);
    }
    timer = setTimeout(check, Math.min(IDLE_MS, Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (endMs - startMs))));
  }
  void run();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
