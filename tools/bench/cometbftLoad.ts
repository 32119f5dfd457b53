/**
 * Submits transactions to the nodes of cometbft.ts in the same way as the demo submits them to tabs. Latency is the
 * time from sending a transaction to a node until that node reports the transaction's block as final.
 */
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import WebSocket from "ws";
import { percentiles } from "./statistics";

export interface LoadFigures {
  readonly tps: number;
  /** The number of transactions that were sent but not finalized before the timeout. */
  readonly lost: number;
  readonly finalityMs: Readonly<Record<"p50" | "p99", number | null>>;
}

const TICK_MS = 5;
/** How long to wait for pending transactions after the load has ended. The demo uses the same value. */
const DRAIN_MS = 30_000;
/** The key-value store expects `key=value`. Keys of this length are unique within a run. */
const KEY_LENGTH = 16;

export interface Load extends Readonly<Record<"rate" | "seconds" | "warmUpSeconds" | "bytes", number>> {
  /** Replaces {@link DRAIN_MS}. */
  readonly drainMs?: number;
  afterWarmUp?(): void;
}

/** The transactions of the warm-up count only if they are lost. */
export async function loadCometBft(urls: readonly string[], load: Load): Promise<LoadFigures> {
  const sockets = await Promise.all(urls.map(subscribe));
  const warmUp = await sendUntilFinal(sockets, { ...load, seconds: load.warmUpSeconds }, "_");
  load.afterWarmUp?.();
  const figures = await sendUntilFinal(sockets, load, "0");
  for (const socket of sockets) socket.terminate();
  return { ...figures, lost: warmUp.lost + figures.lost };
}

/** @param padding fills the keys, and must differ between two loads because a node drops a repeated transaction */
async function sendUntilFinal(
  sockets: readonly WebSocket[],
  { rate, seconds, bytes, drainMs = DRAIN_MS }: Load,
  padding: string,
): Promise<LoadFigures> {
  /** The node and the send time of each pending transaction, by key. */
  const sent = new Map<string, { readonly node: number; readonly atMs: number }>();
  const finalityMs: number[] = [];
  let lastMs = 0;
  for (const [node, socket] of sockets.entries())
    socket.on("message", (data) => {
      const nowMs = performance.now();
      for (const key of keysIn(String(data))) {
        const about = sent.get(key);
        if (about?.node !== node) continue;
        sent.delete(key);
        finalityMs.push(nowMs - about.atMs);
        lastMs = nowMs;
      }
    });
  const total = rate * seconds;
  const startMs = performance.now();
  for (let id = 0; id < total; await pause(TICK_MS)) {
    const due = Math.min(total, Math.floor(((performance.now() - startMs) / 1_000) * rate));
    for (; id < due; id++) {
      const [key, node] = [id.toString(36).padStart(KEY_LENGTH, padding), id % sockets.length];
      const tx = Buffer.from(`${key}=`.padEnd(bytes, "x")).toString("base64");
      sent.set(key, { node, atMs: performance.now() });
      sockets[node]?.send(JSON.stringify({ jsonrpc: "2.0", id, method: "broadcast_tx_sync", params: { tx } }));
    }
  }
  for (const endMs = performance.now() + drainMs; sent.size > 0 && performance.now() < endMs; ) await pause(TICK_MS);
  for (const socket of sockets) socket.removeAllListeners("message");
  return {
    tps: Math.round((1_000 * finalityMs.length) / Math.max(1, lastMs - startMs)),
    lost: sent.size,
    finalityMs: percentiles(finalityMs, 50, 99),
  };
}

async function subscribe(url: string): Promise<WebSocket> {
  const socket = new WebSocket(url);
  await once(socket, "open");
  const params = { query: "tm.event='NewBlock'" };
  socket.send(JSON.stringify({ jsonrpc: "2.0", id: -1, method: "subscribe", params }));
  return socket;
}

interface NewBlock {
  readonly result?: {
    readonly data?: { readonly value?: { readonly block?: { readonly data?: { readonly txs?: readonly string[] } } } };
  };
}

/** Returns the keys of the transactions in a NewBlock event, and an empty list for any other message. */
export const keysIn = (message: string): readonly string[] =>
  ((JSON.parse(message) as NewBlock).result?.data?.value?.block?.data?.txs ?? []).map((tx) =>
    Buffer.from(tx, "base64").toString("latin1", 0, KEY_LENGTH),
  );
