/** Waits until an envelope is opened or void, and builds the receipt that proves the opened payload. */

import type { Client } from "@/extras/sdk/api";
import type { BlocksDeps } from "@/extras/sdk/blocks";
import { hasCode, pause } from "@/extras/sdk/retry";
import { createLine, type Line } from "@/extras/sdk/turns";
import { present } from "@/lib/base/assert";
import { onAbort } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";
import { malformed, notProven } from "@/lib/client/refusals";
import type { Block, Opening, Receipt } from "@/lib/client/values";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { Receipt as Proof } from "@/lib/protocol/chain/proof";
import { checkOpening, openedReceiptToText } from "@/lib/protocol/lightClient/openedReceipt";
import { receiptFromText } from "@/lib/protocol/lightClient/receipt";
import { hasEnvelope, openingsOf, pollAnswers, readAnswers } from "./opening";
import type { Sender } from "./sender";

export interface WaitDeps extends Pick<Client, "waitForReceipt"> {
  readonly reading: <T>(
    signal: AbortSignal | undefined,
    task: (table: BlocksDeps & { readonly sender: Sender }) => Promise<T>,
  ) => Promise<T>;
}

/** For blocks and for receipts each. A faulty proposer can fill the answers' namespace, so a count would bound too little. */
const KEPT_BYTES_MAX = 4 * 2 ** 20;
/** Stands for a header or an ID, and for the objects that hold it. */
const ENTRY_BYTES = 1_024;
/** As in `waitForReceipt`, the last request has time for its response too. */
const RESPONSE_MS_MIN = 1_000;

/** The envelopes of one block have the same answers, so the calls of one client share them. */
export function createWaitForOpening(
  deps: WaitDeps,
): (id: string, untilMs: number, signal?: AbortSignal) => Promise<Opening> {
  const shared = createSharedAnswers();
  return (id, untilMs, signal) =>
    waitForOpening({ ...deps, ...shared, signal }, id, untilMs).catch((error: unknown) => {
      // A block or a receipt can be valid by itself, and yet not fit the envelope.
      if (hasCode(error, "not-proven") || hasCode(error, "diverged"))
        for (const each of Object.values(shared)) each.clear();
      throw error;
    });
}

const createSharedAnswers = () => ({
  blocks: createSharedReads<number, Block>(
    ({ body }) => body.reduce((sum, { payload }) => sum + ENTRY_BYTES + payload.length, ENTRY_BYTES),
    KEPT_BYTES_MAX,
  ),
  proofs: createSharedReads<string, { readonly proof: Proof; readonly bytes: number }>(
    ({ bytes }) => bytes,
    KEPT_BYTES_MAX,
  ),
});

type Deps = WaitDeps & ReturnType<typeof createSharedAnswers> & { readonly signal: AbortSignal | undefined };

async function waitForOpening(deps: Deps, id: string, untilMs: number): Promise<Opening> {
  const { signal } = deps;
  const receiptOf = (of: string) =>
    deps.waitForReceipt({ id: of, signal, timeoutMs: Math.max(0, untilMs - Date.now()) });
  const receipt = await receiptOf(id).catch((error: unknown) => {
    if (!hasCode(error, "timeout")) throw error;
    // `waitForReceipt` advises submitting an unknown transaction again, but the gateway may be holding the envelope back.
    const advice = "it may still become final, so a second envelope could make the payload count twice";
    throw new RoundtableError("timeout", `envelope ${id} is not final in time; ${advice}`, true);
  });
  const proof = proofOf(receipt);
  const header = proof.headers.at(-1) as Header;
  const block = { header, blockId: blockIdOf(header), txIds: [id], body: [proof.tx] };
  const [opening] = await deps.reading(signal, async (table) => {
    if (!hasEnvelope(table, block)) return [];
    const get: typeof table.transport.get = (path, query) =>
      table.transport.get(path, query, Math.max(RESPONSE_MS_MIN, untilMs - Date.now()));
    const read = (height: number) => readAnswers({ ...table, transport: { ...table.transport, get } }, height);
    const look = (height: number) => deps.blocks.get(height, untilMs, () => read(height), signal);
    return openingsOf(
      table,
      block,
      pollAnswers(table.transport, () => untilMs, look),
    );
  });
  if (!opening) throw malformed(`got id ${id}, want the ID of a sealed transaction`);
  if (opening.state === "void") {
    const { reason } = opening;
    const successor =
      reason === "former-set" ? await deps.reading(signal, ({ sender }) => sender.successorOf(id)) : null;
    return successor === null ? { type: "void", id, reason, receipt } : waitForOpening(deps, successor, untilMs);
  }
  const { payload } = opening;
  async function answerOf(of: string): Promise<Proof> {
    const read = (found: Receipt) => new Map([[of, { proof: proofOf(found), bytes: found.text.length }]]);
    return present(await deps.proofs.get(of, untilMs, () => receiptOf(of).then(read), signal), "the answer's receipt")
      .proof;
  }
  const answers = await Promise.all(opening.answers.map(answerOf));
  const opened = { ...proof, opening: { payload, answers } };
  // An answer can be in the log twice, and the gateway could have given the receipt of a place that is too late.
  const found = await checkOpening(opened);
  if (!found.ok) throw notProven(found.found);
  return { type: "opened", id, payload, receipt: { ...receipt, text: openedReceiptToText(opened), opened: payload } };
}

function proofOf({ text }: Receipt): Proof {
  const read = receiptFromText(text);
  if (!read.ok) throw notProven(read.error);
  return read.value;
}

// Lets the calls of one client share verified reads: a call joins a read that is under way, or takes a recent result. A
// failure is never shared. Callers must neither change a value nor pass it to the application.

interface SharedReads<K, V> {
  /**
   * Resolves to undefined if the read has not found the key.
   * @param untilMs until when the caller waits for another caller's read, before it reads for itself
   * @param read may find further keys too
   * @param signal ends the wait for another caller's read
   */
  get(key: K, untilMs: number, read: () => Promise<ReadonlyMap<K, V>>, signal?: AbortSignal): Promise<V | undefined>;
  /** Forgets the kept values. */
  clear(): void;
}

interface Running<T> {
  readonly result: Promise<T>;
  /** Its first place is that of the caller that reads. */
  readonly line: Line;
}

/** A longer delay overflows a timer, which then fires at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** @param bytesMax the oldest values are dropped beyond this sum of `bytesOf` */
export function createSharedReads<K, V>(bytesOf: (value: V) => number, bytesMax: number): SharedReads<K, V> {
  const kept = new Map<K, V>();
  /** Has at most one entry for each call that is under way. */
  const running = new Map<K, Running<ReadonlyMap<K, V>>>();
  let bytes = 0;

  function keep(found: ReadonlyMap<K, V>): void {
    for (const [key, value] of found) {
      if (kept.has(key)) continue;
      kept.set(key, value);
      bytes += bytesOf(value);
    }
    for (const [key, value] of kept) {
      if (bytes <= bytesMax) break;
      kept.delete(key);
      bytes -= bytesOf(value);
    }
  }

  return {
    async get(key, untilMs, read, signal) {
      if (kept.has(key)) return kept.get(key);
      const other = running.get(key);
      const joined = other && (await resultUntil(other, untilMs, signal));
      if (joined) return joined.get(key);
      const own = { result: read(), line: createLine() };
      const place = own.line();
      running.set(key, own);
      try {
        const found = await own.result;
        keep(found);
        return found.get(key);
      } finally {
        place.leave();
        if (running.get(key) === own) running.delete(key);
      }
    },
    clear() {
      kept.clear();
      bytes = 0;
    },
  };
}

/** Null if the read fails or is late, or if its caller is gone. */
function resultUntil<T>({ result, line }: Running<T>, untilMs: number, signal?: AbortSignal): Promise<T | null> {
  const over = new AbortController();
  const unlisten = onAbort(signal, () => over.abort());
  const late = pause(Math.min(Math.max(0, untilMs - Date.now()), TIMER_MS_MAX), over.signal).then(() => null);
  const { turn, leave } = line();
  return Promise.race([result.catch(() => null), late, turn.then(() => null)]).finally(() => {
    leave();
    unlisten();
    over.abort();
  });
}
