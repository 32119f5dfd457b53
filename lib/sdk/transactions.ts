/** How far transactions have come, and the receipts of those that are final. */
import { doubled } from "@/lib/base/doubled";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { Client } from "./api";
import { durationOf, idOf } from "./arguments";
import type { BlocksDeps } from "./blocks";
import type { Calls } from "./calls";
import { RoundtableError } from "./error";
import { openReceipt, type ReceiptDeps } from "./receipt";
import { notProven } from "./refusals";
import { read, stateForm } from "./responses";
import { pauseOrAbort } from "./retry";
import type { Receipt, TransactionState } from "./values";

export interface TransactionsDeps {
  readonly calls: Calls;
  readonly verifier: Verifier;
  readonly timeoutMs: number;
  readonly transport: BlocksDeps["transport"];
  /** Runs a read on the open table, again while the gateway is behind. */
  readonly reading: <T>(signal: AbortSignal | undefined, task: (table: ReceiptDeps) => Promise<T>) => Promise<T>;
}

const WAIT_MS = 60_000;
/** Between two looks at a transaction that waits: first, and at most. */
const LOOK_MS = [100, 1_000] as const;

export function createTransactions({
  calls,
  transport,
  verifier,
  timeoutMs,
  reading,
}: TransactionsDeps): Pick<Client, "getTransaction" | "getReceipt" | "waitForReceipt"> {
  const open = (id: string, receipt: unknown, signal?: AbortSignal) =>
    reading(signal, (table) => openReceipt(receipt, id, table, verifier));

  /** Resolves to the receipt if the transaction is final, and otherwise to its state. */
  async function look(id: string, triedMs: number, signal?: AbortSignal): Promise<Receipt | TransactionState> {
    const response = read(stateForm, await transport.until(signal).get(`transactions/${id}`, {}, triedMs));
    const { type, code, detail } = response;
    if (response.id !== id)
      throw notProven(`requested the state of transaction ${id}, but got the state of ${response.id}`);
    if (type === "final") return open(id, response.receipt, signal);
    if (type === "refused") return { type, id, code: String(code), detail: String(detail) };
    // A newer server may know more ways to wait.
    return { type: type === "unknown" || type === "proposed" || type === "attested" ? type : "pooled", id };
  }

  return {
    getTransaction: (given) =>
      calls.run(given, async (signal) => {
        const found = await look(idOf(given.id), timeoutMs, signal);
        return "type" in found ? found : { type: "final", id: found.txId, height: found.height, index: found.index };
      }),
    getReceipt: (given) =>
      calls.run(given, async (signal) => {
        const id = idOf(given.id);
        return open(id, await transport.until(signal).get(`transactions/${id}/receipt`), signal);
      }),
    waitForReceipt: (given) =>
      calls.run(given, async (signal) => {
        const { timeoutMs: waitedMs = WAIT_MS } = given;
        const id = idOf(given.id);
        const untilMs = Date.now() + durationOf(waitedMs);
        for (let waitMs: number = LOOK_MS[0]; ; waitMs = doubled(waitMs, LOOK_MS[1])) {
          // The last look has time for its response too, or a slow table would be reported as an unreachable server.
          const found = await look(id, Math.max(LOOK_MS[1], untilMs - Date.now()), signal);
          if (!("type" in found)) return found;
          if (found.type === "refused") throw new RoundtableError(found.code, found.detail);
          if (Date.now() + waitMs >= untilMs) throw timeout(found, waitedMs);
          await pauseOrAbort(waitMs, signal);
        }
      }),
  };
}

function timeout({ id, type }: TransactionState, waitedMs: number): RoundtableError {
  const next =
    type === "unknown" ? "the gateway does not know it, so submit it again" : "it is still pending, so wait again";
  return new RoundtableError("timeout", `transaction ${id} is not final after ${waitedMs} ms; ${next}`, true);
}
