/**
 * Recovers the senders of large batches on a second thread, while the EVM worker executes and stores other transactions.
 * Recovery needs no state, and is the largest part of a transfer's time. The thread starts with the first such batch.
 */
import type { MessagePort } from "node:worker_threads";
import type { Engine, SignedTransaction } from "@/extras/ethereum/engine/types";
import { BATCH_REQUESTS_MAX, TRANSACTION_BYTES_MAX } from "@/extras/ethereum/rpc/limits";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { createCalls } from "@/lib/base/calls";

/** By the transaction's bytes in hexadecimal. */
type Senders = ReadonlyMap<string, Omit<SignedTransaction, "raw">>;

interface Thread {
  on(event: "message", listener: (response: [id: number, Senders]) => void): Thread;
  postMessage(request: [id: number, text: string]): void;
}

export interface Recovery {
  /** The given engine, except that it does not recover a sender that the second thread has supplied. */
  readonly engine: Engine;
  /**
   * Calls `ready`, at once unless the request is a large batch of transactions. `ready` gets a function that runs a job
   * with the request's senders, and forgets them afterwards.
   */
  prepare(text: string, ready: (withSenders: (job: () => void) => void) => void): void;
}

/** A smaller batch is not worth a thread. */
const TRANSACTIONS_MIN = 16;
const METHOD = "eth_sendRawTransaction";
/** Only a search, because the JSON-RPC server checks the request. It recovers any sender that the search misses. */
const TRANSACTION = /"params":\s*\[\s*"0x([0-9a-f]+)"/g;

/** @param spawn starts a thread that calls {@link serveRecovery}. An error of that thread also ends this thread. */
export function createRecovery(engine: Engine, spawn: () => Thread): Recovery {
  const calls = createCalls<Senders>();
  let thread: Thread | undefined;
  let supplied: Senders | undefined;
  function recover(raw: Bytes): SignedTransaction | null {
    const known = supplied?.get(toHex(raw));
    return known === undefined ? engine.recover(raw) : { raw, hash: known.hash, from: known.from };
  }
  function run(senders: Senders, job: () => void): void {
    supplied = senders;
    job();
    supplied = undefined;
  }
  return {
    engine: { ...engine, recover },
    prepare(text, ready) {
      if (text.split(METHOD, TRANSACTIONS_MIN + 1).length <= TRANSACTIONS_MIN) return ready((job) => job());
      thread ??= spawn().on("message", ([id, senders]) => calls.settle(id, senders));
      void calls.ask((id) => thread?.postMessage([id, text])).then((senders) => ready((job) => run(senders, job)));
    },
  };
}

/** Runs on the second thread, and never resolves. */
export const serveRecovery = (engine: Engine, port: MessagePort): Promise<never> =>
  new Promise(() => {
    port.on("message", ([id, text]: [number, string]) => port.postMessage([id, sendersIn(engine, text)]));
  });

function sendersIn(engine: Engine, text: string): Senders {
  const found = Array.from(text.matchAll(TRANSACTION), ([, digits = ""]) => digits).slice(0, BATCH_REQUESTS_MAX);
  return new Map(
    found.flatMap((digits) => {
      const isPossible = digits.length % 2 === 0 && digits.length <= 2 * TRANSACTION_BYTES_MAX;
      const signed = isPossible ? engine.recover(fromHex(digits)) : null;
      return signed === null ? [] : [[digits, { hash: signed.hash, from: signed.from }] as const];
    }),
  );
}
